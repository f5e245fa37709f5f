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

/* What matters besides the terms. */
struct reach_setting {
    uint32_t hypotheses_count;
    uint32_t heads; /* 1 .. MEMBERS_MAX */
    bool is_capped; /* QUESTION_POOL; every other mode takes a location, which has no limit */
    bool reports_must_lead;
};

/* `terms` must be valid. */
struct reach reach_under(const struct terms *terms, struct reach_setting setting);

#endif
