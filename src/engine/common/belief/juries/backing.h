/* Terms can ask for so few members that liars meet them alone. So from RULES_ONE_VERDICT on, a round's outcome also needs
 * backing, whatever the terms: more members than a minority (quorum_minority) have reported, and more than that many have
 * said the outcome themselves. At least one of those is honest (src/engine/common/belief/README.md, "Backing").
 *
 * Arrays are by place, and members without weight don't count. */
#ifndef BELIEF_BACKING_H
#define BELIEF_BACKING_H

#include "belief/question.h"
#include "quorum/quorum.h"
#include "quorum/tally.h"
#include "wire/terms.h"

/* The reports that a round takes. */
static inline uint32_t backing_wanted(const struct terms *terms, const struct question_context *context) {
    uint32_t wanted = terms_contributors_wanted(terms, context->quorum), minority = quorum_minority(context->heads);
    return wanted > minority ? wanted : minority + 1;
}

/* For what jury_evaluate gave. Fewer voters will do if a quorum has given them more than half of all strength. */
bool backing_of_verdict(const struct question_context *context, const int64_t *strengths, const int64_t *votes,
                        const struct question_result *result);

/* For what series_evaluate gave. A reading backs a value within the tolerance, and at least half of them must: among two or
 * three sensors, no range shows that they disagree. */
bool backing_of_value(const struct question_context *context, const struct member_set *heard, const int64_t *values,
                      int64_t tolerance, const struct question_result *result);

/* What the `count` strongest of `members` hold. */
int64_t backing_of_strongest(const int64_t *strengths, uint32_t members, uint32_t count);

#endif
