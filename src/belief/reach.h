/* A question's parameters as terms, and the most that evidence can achieve under them. */
#ifndef BELIEF_REACH_H
#define BELIEF_REACH_H

#include "belief/question.h"
#include "wire/terms.h"

void question_terms(const struct question_parameters *parameters, struct terms *ret_terms);

/* If every member, at full weight, is certain of the hypothesis that the prior favours. */
struct reach {
    uint32_t margin; /* 0: the lead stays below decide_at */
    uint32_t support;
    uint32_t margin_wanted; /* min_margin, or its default */
};

/* `terms` must be valid, and `heads` from 1 to MEMBERS_MAX. A pool is a capped one, as from rules 2 on. */
struct reach reach_of(const struct terms *terms, uint32_t hypotheses_count, enum question_mode mode, uint32_t heads);

#endif
