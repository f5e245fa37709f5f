#include "belief/questions/reach.h"

#include "belief/huber.h"
#include "belief/state.h"

void question_terms(const struct question_parameters *parameters, struct terms *ret_terms) {
    *ret_terms = (struct terms){
        .cap = parameters->cap,
        .decide_at = parameters->decide_at,
        .rho_thousandths = parameters->rho_thousandths,
        .min_margin = parameters->min_margin,
        .min_support = parameters->min_support,
        .min_contributors = parameters->waits_for_all ? TERMS_ALL_MEMBERS : parameters->min_contributors,
        .window_us = parameters->window_us,
        .deadline_us = parameters->deadline_us,
        .is_first_pool = parameters->mode == QUESTION_POOL_1,
    };
    memcpy(ret_terms->prior, parameters->prior, parameters->hypotheses * sizeof parameters->prior[0]);
}

/* Certain members are equally far from every rival, so only the two largest priors matter. */
static void reach_narrow_prior(const struct terms *terms, uint32_t hypotheses_count, int64_t ret_prior[2]) {
    struct question_result ranked = {.hypotheses = hypotheses_count};
    for (uint32_t j = 0; j < hypotheses_count; j++) ranked.posterior[j] = terms->prior[j];
    question_rank(&ranked);
    ret_prior[0] = terms->prior[ranked.top];
    ret_prior[1] = terms->prior[ranked.runner_up];
}

static struct reach reach_of_pool(const struct question_parameters *parameters, struct reach_setting setting) {
    uint32_t heads = setting.heads, weights[MEMBERS_MAX], live[MEMBERS_MAX];
    int64_t totals[2 * MEMBERS_MAX];
    struct question_result result;
    for (size_t m = 0; m < heads; m++) {
        weights[m] = HUBER_WEIGHT_ONE;
        live[m] = 1;
        totals[2 * m] = parameters->cap;
        totals[2 * m + 1] = -parameters->cap;
    }
    const struct question question = {.parameters = *parameters, .pooling = {totals, live, heads}};
    const struct question_context context = {.members = heads,
                                             .heads = heads,
                                             .quorum = heads,
                                             .weights = weights,
                                             .reports_must_lead = setting.reports_must_lead};
    question_evaluate(&question, &context, &result);
    return (struct reach){result.flip_margin, result.support, question_margin_wanted(parameters, heads)};
}

struct reach reach_under(const struct terms *terms, struct reach_setting setting) {
    uint32_t heads = setting.heads;
    struct question_parameters parameters = {
        .hypotheses = 2,
        .mode = setting.is_capped ? QUESTION_POOL : QUESTION_PANEL,
        .cap = terms->cap,
        .decide_at = terms->decide_at,
        .min_margin = terms->min_margin,
        .rho_thousandths = terms->rho_thousandths,
        .min_support = terms->min_support,
    };
    /* Half of the members can move a location anywhere. */
    if (!setting.is_capped)
        return (struct reach){(heads - 1) / 2 + 1, heads, question_margin_wanted(&parameters, heads)};
    reach_narrow_prior(terms, setting.hypotheses_count, parameters.prior);
    return reach_of_pool(&parameters, setting);
}
