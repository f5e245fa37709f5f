/* The belief of a jury about one subject (belief/README.md, "Plain juries"). A vote adds its member's strength, times its weight,
 * to one hypothesis. That is a capped pool in which every vote is at the cap and weighs what it is worth beside the
 * strongest, so margin and support are exact, and a liar can do no more than change its own vote. */
#ifndef BELIEF_JURY_H
#define BELIEF_JURY_H

#include "belief/question.h"
#include "wire/terms.h"

/* STATUS_BAD_VALUE unless these are a jury's terms with a window, a lifetime and no deadline. */
enum status jury_check(const struct topic_terms *terms) MUST_USE;

/* What the vote of the member with this name is worth, in quanta. */
int64_t jury_strength_of(const struct topic_terms *terms, struct slice name);

/* `strengths` and `votes` are by place. A vote is the index of a hypothesis, or negative for none. Whoever votes and has
 * weight is a contributor, even without strength. The terms must have passed the check; their own strengths are not read. */
void jury_evaluate(const struct topic_terms *terms, const struct question_context *context, const int64_t *strengths,
                   const int64_t *votes, struct question_result *ret_result);

#endif
