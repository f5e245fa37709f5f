/* This member's reports and retractions that execution ignored, by question. The client has been acknowledged by
 * then, so they are shown with the question (api/notes.h).
 *
 * Bounded: IGNORED_QUESTIONS questions, of each the newest IGNORED_NAMED items by name and the number of all. The one that was added to
 * longest ago gives way. Each question has a number, under which the member's ledger keeps it (ignored_put). */
#ifndef API_IGNORED_H
#define API_IGNORED_H

#include <stdbool.h>
#include <stdint.h>

#include "base/bytes.h"
#include "base/limits.h"
#include "base/status.h"
#include "wire/item.h"

/* At most a megabyte, used only as it fills. */
enum { IGNORED_QUESTIONS = 1024, IGNORED_NAMED = 4, IGNORED_BYTES = 1024 };

struct ignored_item {
    uint64_t seq; /* where it stands in this member's lane */
    uint32_t index;
    uint64_t height; /* of the block that refused it */
    enum status why;
    bool is_retract;
    uint32_t observation_bytes;
    uint8_t observation[OBSERVATION_BYTES_MAX];
};

struct ignored_question {
    uint64_t count; /* of all; 0: the place is free */
    uint32_t named;
    struct ignored_item newest[IGNORED_NAMED]; /* the newest first */
};

struct ignored {
    uint32_t taken;                                       /* slots ever used, counted from the first */
    struct question_id ids[IGNORED_QUESTIONS];            /* kept separately for fast scans */
    struct ignored_question questions[IGNORED_QUESTIONS]; /* likewise */
    uint64_t changed[IGNORED_QUESTIONS / 64];             /* since ignored_changed named them */
};

/* Call in lane order; an item no later than its question's newest is already known. */
void ignored_add(struct ignored *ignored, const struct question_id *id, const struct ignored_item *item);
/* NULL: nothing. */
const struct ignored_question *ignored_find(const struct ignored *ignored, const struct question_id *id);

/* The item at a position in this member's lane, and its question; NULL if it is not listed. */
const struct ignored_item *ignored_at(const struct ignored *ignored, uint64_t seq, uint32_t index,
                                      struct question_id *ret_id);

/* False only if the item at this position, which is about that question, has certainly not been added. */
bool ignored_may_have(const struct ignored *ignored, const struct question_id *id, uint64_t seq, uint32_t index);

/* Returns each changed question once, then IGNORED_QUESTIONS. */
uint32_t ignored_changed(struct ignored *ignored);
/* Its encoding, IGNORED_BYTES at most:
 *     [id, count, [[seq, index, height, is_retract, "QUESTION_CLOSED", observation], ...]] */
void ignored_put(const struct ignored *ignored, uint32_t number, struct writer *writer);
/* What ignored_put wrote; anything else is refused, and the place stays free. */
enum status ignored_take(struct ignored *ignored, uint32_t number, struct slice bytes) MUST_USE;

#endif
