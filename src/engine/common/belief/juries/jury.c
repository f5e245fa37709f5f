#include "belief/juries/jury.h"

#include "base/check.h"
#include "belief/state.h"

static struct question_parameters jury_parameters(const struct topic_terms *topic, int64_t cap) {
    const struct terms *terms = &topic->terms;
    struct question_parameters parameters = {
        .hypotheses = topic->hypotheses_count,
        .mode = QUESTION_POOL,
        .cap = cap,
        .decide_at = terms->decide_at,
        .min_margin = terms->min_margin,
        .rho_thousandths = terms->rho_thousandths,
        .window_us = terms->window_us,
        .lifetime_us = topic->lifetime_us,
        .min_support = terms->min_support,
        .min_contributors = 1,
    };
    memcpy(parameters.prior, terms->prior, topic->hypotheses_count * sizeof terms->prior[0]);
    return parameters;
}

enum status jury_check(const struct topic_terms *terms) {
    if (!topic_is_jury(terms) || terms->lifetime_us == 0 || terms->terms.window_us == 0) return STATUS_BAD_VALUE;
    if (terms->terms.deadline_us > 0 || terms->terms.cap > ITEM_LIMIT_QUANTA) return STATUS_BAD_VALUE;
    if (topic_is_calibrated(terms)) return STATUS_OK;
    struct question_parameters parameters = jury_parameters(terms, terms->terms.cap);
    return question_parameters_check(&parameters);
}

int64_t jury_strength_of(const struct topic_terms *terms, struct slice name) {
    struct reader reader = reader_of(terms->jury.strengths);
    struct slice named;
    int64_t strength;
    for (uint32_t i = 0; i < terms->jury.strengths_count; i++) {
        MUST(jury_strength_take(&reader, &named, &strength));
        if (slice_equal(named, name)) return strength;
    }
    return terms->terms.cap;
}

void jury_evaluate(const struct topic_terms *terms, const struct question_context *context, const int64_t *strengths,
                   const int64_t *votes, struct question_result *ret_result) {
    uint32_t k = terms->hypotheses_count, weights[MEMBERS_MAX], live[MEMBERS_MAX], voters = 0;
    int64_t totals[MEMBERS_MAX * JURY_HYPOTHESES_MAX], strongest = 1;
    CHECK(k <= JURY_HYPOTHESES_MAX && context->members <= MEMBERS_MAX);
    for (uint32_t m = 0; m < context->members; m++)
        if (context->weights[m] > 0 && strengths[m] > strongest) strongest = strengths[m];
    for (uint32_t m = 0; m < context->members; m++) {
        weights[m] = (uint32_t)((context->weights[m] * strengths[m] + strongest / 2) / strongest);
        live[m] = votes[m] >= 0;
        voters += live[m] && context->weights[m] > 0;
        for (uint32_t j = 0; j < k; j++)
            totals[m * k + j] = live[m] ? (j == votes[m] ? k - 1 : -INT64_C(1)) * strongest : 0;
    }
    const struct question pool = {.parameters = jury_parameters(terms, strongest),
                                  .pooling = {totals, live, context->members}};
    struct question_context weighed = *context;
    weighed.weights = weights;
    question_evaluate(&pool, &weighed, ret_result);
    ret_result->contributors = voters;
    ret_result->decided = ret_result->decided && voters >= terms_contributors_wanted(&terms->terms, context->quorum);
}
