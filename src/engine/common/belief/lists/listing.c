#include "belief/lists/listing.h"

#include "base/check.h"
#include "belief/state.h"

struct listing {
    struct question question; /* without a table: only its totals are there */
    uint32_t live[MEMBERS_MAX];
    int64_t totals[MEMBERS_MAX * HYPOTHESES_MAX];
};

size_t listing_bytes(void) { return sizeof(struct listing); }

static struct question_parameters listing_parameters(const struct topic_terms *topic) {
    const struct terms *terms = &topic->terms;
    struct question_parameters parameters = {
        .hypotheses = topic->hypotheses_count,
        .mode = QUESTION_POOL,
        .cap = terms->cap,
        .decide_at = terms->decide_at,
        .min_margin = terms->min_margin,
        .rho_thousandths = terms->rho_thousandths,
        .lifetime_us = topic->lifetime_us,
        .min_support = terms->min_support,
        .min_contributors = terms->min_contributors,
    };
    memcpy(parameters.prior, terms->prior, topic->hypotheses_count * sizeof terms->prior[0]);
    return parameters;
}

enum status listing_check(const struct topic_terms *terms) {
    if (terms->mode != MODE_POOL || terms->lifetime_us == 0) return STATUS_BAD_VALUE;
    if (terms->terms.window_us > 0 || terms->terms.deadline_us > 0 || terms->terms.accuracy.verdicts > 0)
        return STATUS_BAD_VALUE;
    struct question_parameters parameters = listing_parameters(terms);
    return question_parameters_check(&parameters);
}

void listing_begin(struct listing *listing, const struct topic_terms *terms, uint32_t members) {
    CHECK(members <= MEMBERS_MAX);
    listing->question = (struct question){.parameters = listing_parameters(terms),
                                          .deadline_us = UINT64_MAX,
                                          .counting = QUEUE_EMPTY,
                                          .panel.open = QUEUE_EMPTY,
                                          .pooling = {listing->totals, listing->live, members}};
    memset(listing->live, 0, members * sizeof listing->live[0]);
    memset(listing->totals, 0, (size_t)members * terms->hypotheses_count * sizeof listing->totals[0]);
}

void listing_add(struct listing *listing, uint32_t member, const int64_t *ratios) {
    uint32_t k = listing->question.parameters.hypotheses;
    CHECK(member < listing->question.pooling.members);
    int64_t *totals = listing->totals + (size_t)member * k, sum = 0;
    for (uint32_t j = 0; j + 1 < k; j++) sum += ratios[j];
    for (uint32_t j = 0; j + 1 < k; j++) totals[j] += (int64_t)k * ratios[j] - sum;
    totals[k - 1] -= sum;
    listing->live[member]++;
    listing->question.counts.told++;
}

int64_t listing_lead(const struct listing *listing, uint32_t member) {
    const struct question_parameters *parameters = &listing->question.parameters;
    const int64_t *totals = pooling_told_by(&listing->question, member);
    if (totals == NULL) return 0;
    int64_t rival = totals[1], cap = parameters->cap * parameters->hypotheses;
    for (uint32_t j = 2; j < parameters->hypotheses; j++)
        if (totals[j] > rival) rival = totals[j];
    int64_t lead = totals[0] - rival;
    return lead > cap ? cap : lead < -cap ? -cap : lead;
}

bool listing_objects(const struct listing *listing, uint32_t member) { return listing_lead(listing, member) < 0; }

const struct question *listing_question(const struct listing *listing) { return &listing->question; }

/* Those members keep their weight, which the margin counts on. Not inlined: its frame is large. */
__attribute__((noinline)) static void listing_evaluate_without(const struct listing *listing,
                                                               const struct question_context *context,
                                                               const struct member_set *members, bool do_contribute,
                                                               int64_t lead_max, struct question_result *ret_belief) {
    struct listing rest;
    uint32_t k = listing->question.parameters.hypotheses;
    rest.question = listing->question;
    rest.question.pooling.totals = rest.totals;
    rest.question.pooling.live = rest.live;
    for (uint32_t m = 0; m < rest.question.pooling.members; m++) {
        bool is_left_out = member_set_has(members, m);
        rest.live[m] = is_left_out && !do_contribute ? 0 : listing->live[m];
        for (uint32_t j = m * k; j < (m + 1) * k; j++) rest.totals[j] = is_left_out ? 0 : listing->totals[j];
        for (uint32_t j = m * k + 1; j < (m + 1) * k && lead_max > 0; j++) {
            int64_t least = rest.totals[(size_t)m * k] - lead_max * k;
            if (rest.totals[j] < least) rest.totals[j] = least;
        }
    }
    question_evaluate(&rest.question, context, ret_belief);
}

void listing_evaluate_muted(const struct listing *listing, const struct question_context *context,
                            const struct member_set *muted, int64_t lead_max, struct question_result *ret_belief) {
    listing_evaluate_without(listing, context, muted, true, lead_max, ret_belief);
}

void listing_evaluate(const struct listing *listing, const struct question_context *context,
                      struct listing_result *ret_result) {
    struct member_set objectors = {{0}};
    struct question_result without;
    question_evaluate(&listing->question, context, &ret_result->belief);
    ret_result->is_disputed = false;
    ret_result->support = ret_result->belief.support;
    for (uint32_t m = 0; m < context->members && !ret_result->belief.decided; m++)
        if (listing_objects(listing, m)) (void)member_set_add(&objectors, m);
    if (member_set_count(&objectors) == 0) return;
    listing_evaluate_without(listing, context, &objectors, false, 0, &without);
    ret_result->is_disputed = without.decided && without.top == 0;
    if (ret_result->is_disputed) ret_result->support = without.support;
}
