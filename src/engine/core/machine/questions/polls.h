/* The checkers' votes on the questions that wait, and the list of the answers that they make (machine/README.md, "Track records").
 *
 * Invariants: no vote is taken before the seal. An answer takes at least the votes that the present terms and members call for. Between
 * blocks, each question's answer is the last that the list has of it, unless rules 13 have given it. */
#ifndef MACHINE_POLLS_H
#define MACHINE_POLLS_H

#include "machine/questions/track_reads.h"

/* A hypothesis, TRACK_UNKNOWN or TRACK_OUTAGE. Not for a draw. */
static inline uint32_t polls_value_of(const struct item_truth *truth) {
    return truth->value == TRUTH_UNKNOWN  ? TRACK_UNKNOWN
           : truth->value == TRUTH_OUTAGE ? TRACK_OUTAGE
                                          : (uint32_t)truth->value;
}

/* STATUS_UNKNOWN_QUESTION, STATUS_NOT_SEALED, STATUS_NOT_DUE, STATUS_NOT_CHECKER and STATUS_UNKNOWN_HYPOTHESIS; STATUS_NOT_ALLOWED for
 * a convicted member. STATUS_DUPLICATE if it would change nothing, STATUS_ANSWERED for another vote that is no correction, and
 * STATUS_CORRECTED_ENOUGH. */
enum status polls_check(const struct machine *machine, uint32_t member, const struct item_truth *truth) MUST_USE;
enum status polls_execute(struct machine *machine, uint32_t member, const struct item_truth *truth) MUST_USE;
/* Once in a block, before any question leaves: logs the answers that its votes have made or changed, oldest question first. */
void polls_log(struct machine *machine, uint32_t slot, const struct machine_ports *ports);

#endif
