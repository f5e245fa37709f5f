/* Explains why evidence does not count (docs/trust/belief.md, "Questions and evidence" and "Decision"). */
#ifndef API_LATE_H
#define API_LATE_H

#include "machine/machine.h"
#include "text/refusal.h"

#define LATE_NEWCOMER "only those who were members when the question was asked can report on it"

/* Explains a refused report or retraction from the question's current state. Returns `why`. */
enum status late_explain(const struct machine *machine, const struct question_id *id, bool is_retract,
                         enum status why, struct refusal *ret_refusal);
/* Whether a current member has zero weight, and why. */
bool late_is_weightless(const struct machine *machine, uint32_t member, struct refusal *ret_refusal);
/* How many members have to report on an observation of a panel for it to count. */
uint32_t late_quorum(const struct machine *machine);

#endif
