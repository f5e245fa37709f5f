/* The proposals that wait for one member's vote, in words and with the command that casts it: changes of the group
 * (docs/trust/protocol.md 8), then of topics.
 *
 * Invariant: a command is safe to paste into a shell, although the proposer chooses the names in it. */
#ifndef API_AWAITED_H
#define API_AWAITED_H

#include "machine/machine.h"
#include "quorum/tally.h"
#include "text/text.h"

/* Quoting makes at most four bytes of one. */
enum { AWAITED_TEXT_BYTES = 4 * MEMBER_NAME_BYTES_MAX + 2 * KEY_BYTES + 96 };

struct awaited {
    bool is_topic;
    char what[AWAITED_TEXT_BYTES];    /* "add the member eagle" */
    char command[AWAITED_TEXT_BYTES]; /* with MEMBER_DIR for the directory */
    struct member_set proposers;
    uint32_t needed; /* votes in all */
};

typedef void awaited_visit(void *context, const struct awaited *awaited);
/* Visits each distinct proposal that lacks the vote of `member`; none if its place is vacant. */
void awaited_each(const struct machine *machine, uint32_t member, awaited_visit *visit, void *context);
/* Appends the field "awaiting_vote". */
void awaited_put(struct text *text, const struct machine *machine, uint32_t member);

#endif
