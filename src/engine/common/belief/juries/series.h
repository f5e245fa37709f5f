/* The value of one round of a series (src/engine/common/belief/README.md, "Series"): the Huber location of the members' readings, with a cap of
 * half the tolerance. From rules 14 on it is held between the readings that liars, fewer than a third, can't move past the honest ones.
 *
 * Its intervals hold every value that the readings give without those of any m members. So with at most m liars among
 * them, they hold the value of the honest members alone. The round is decided if the live one is within the tolerance. */
#ifndef BELIEF_SERIES_H
#define BELIEF_SERIES_H

#include "belief/question.h"
#include "quorum/tally.h"
#include "wire/terms.h"

static inline int64_t series_cap(int64_t tolerance) { return tolerance - tolerance / 2; }

/* STATUS_BAD_VALUE unless these are a series' terms with a window, a lifetime, and the cap that goes with decide_at. */
enum status series_check(const struct topic_terms *terms) MUST_USE;

/* `values` is by place, within +-VALUE_MAX for those in `heard`. The terms must have passed the check. Returns the
 * tolerance of this round. */
int64_t series_evaluate(const struct topic_terms *terms, uint32_t rules, const struct question_context *context,
                        const struct member_set *heard, const int64_t *values, struct question_result *ret_result);

#endif
