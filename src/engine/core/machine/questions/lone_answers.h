/* Rules 13 only: a topic's one checker gives the answers, and the credit is that of retired/credit. Stored blocks must go on giving the
 * same roots, so change nothing here that changes a result. */
#ifndef MACHINE_LONE_ANSWERS_H
#define MACHINE_LONE_ANSWERS_H

#include "machine/questions/track_reads.h"

/* As polls_check, polls_execute, track_expire and the forfeit of a verdict. */
enum status lone_answers_check(const struct machine *machine, uint32_t member, const struct item_truth *truth,
                               const struct waiting_question *one) MUST_USE;
void lone_answers_execute(struct machine *machine, const struct item_truth *truth, struct waiting_question *one);
bool lone_answers_expire(struct track *track, struct track_question *question);
void lone_answers_forfeit(struct track *track, struct track_question *question);

#endif
