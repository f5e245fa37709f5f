/* Where a jury's ballot boxes and spot checks stand, for the daemon that takes part in them and for those who read them. All pointers are
 * valid until the next execution. */
#ifndef MACHINE_CHECK_READS_H
#define MACHINE_CHECK_READS_H

#include "machine/juries/jury_reads.h"
#include "wire/juries/group_check.h"

/* The newest end of linked records (wire/juries/jury_link.h). Its leaves are as in struct docket. */
struct jury_chain {
    uint64_t count;
    uint64_t leaves[64];
};
static inline uint64_t jury_chain_leaf(const struct jury_chain *chain, uint64_t number) {
    return number > 0 ? chain->leaves[docket_leaves_count(number) - 1] : 0;
}

/* For these, the topic must exist (checked). */
const struct jury_chain *machine_boxes(const struct machine *machine, struct slice topic);
/* Those that have ended. */
const struct jury_chain *machine_checks(const struct machine *machine, struct slice topic);
/* How many cases the next check would have. */
uint32_t machine_unchecked(const struct machine *machine, struct slice topic);
/* A time by which some case had come that no check has taken, even if it is too old by now. Under older rules, and for the
 * cases that a check had no room for, it is up to an eighth of a lifetime late.
 * UINT64_MAX: none is known, or they are too few for a sample. */
uint64_t machine_unchecked_since_us(const struct machine *machine, struct slice topic);

/* Whether the member at this place may open the jury's checks. */
bool machine_is_checker(const struct machine *machine, const struct record_topic *jury, uint32_t member);

struct open_check {
    struct group_check record;
    uint64_t lapses_us;
    uint64_t turn_ends_us;        /* of those who reveal before the checker; 0: too few have */
    struct member_set gone;       /* places whose key has changed since the draw began */
    struct member_set abandoning; /* those who have voted to let it lapse */
    struct member_set summed;
    struct hash summaries[MEMBERS_MAX]; /* by place: the SHA-256 of theirs */
};

/* NULL if it has none, or if there is no such topic. */
const struct open_check *machine_open_check(const struct machine *machine, struct slice topic);
/* Goes through those of all juries; `*place` begins at 0. NULL after the last. */
const struct open_check *machine_open_check_next(const struct machine *machine, uint32_t *place);
/* Whether it would take a step from this member now, and which. */
bool open_check_awaits(const struct open_check *open, uint32_t member, enum check_step *ret_step);

/* Whether a leaf is a ballot box or a spot check that pruning has to spare. */
bool machine_needs_linked(const struct machine *machine, struct slice leaf);
/* A number that changes whenever one of a topic's is no longer needed. */
uint64_t machine_linked_digest(const struct machine *machine, struct slice topic);

#endif
