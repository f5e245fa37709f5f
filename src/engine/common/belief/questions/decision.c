/* Decision: the belief of a question, whether it is enough, and how many liars it would take to undo it
 * (docs/trust/belief.md, "Decision", "Flip margin" and "Support").
 *
 * The bounds treat hypotheses separately: over every coalition of m members the lead of a over b is at least
 * k * (prior_a - prior_b) + low_a(m) - high_b(m). This bound may not be tight. */
#include "base/check.h"
#include "belief/huber.h"
#include "belief/state.h"

void question_rank(struct question_result *result) {
    uint32_t top = 0;
    for (uint32_t j = 1; j < result->hypotheses; j++) {
        if (result->posterior[j] > result->posterior[top]) top = j;
    }
    uint32_t runner_up = top == 0 ? 1 : 0;
    for (uint32_t j = runner_up + 1; j < result->hypotheses; j++) {
        if (j != top && result->posterior[j] > result->posterior[runner_up]) runner_up = j;
    }
    result->top = top;
    result->runner_up = runner_up;
    result->lead = result->posterior[top] - result->posterior[runner_up];
}

/* At scale k. */
static int128 lead_wanted(const struct question *question) {
    return (int128)question->parameters.hypotheses * question->parameters.decide_at;
}

static struct span span_of(const struct question *question, const struct question_context *context, uint32_t turned,
                           uint32_t hypothesis) {
    if (question_is_panel(&question->parameters)) return panel_span(question, turned, hypothesis);
    return pooling_span(question, context, turned, hypothesis);
}

static struct span decision_span_without(const struct question *question, const struct question_context *context,
                                         uint32_t left_out, uint32_t hypothesis) {
    if (question_is_panel(&question->parameters)) return panel_span_without(question, left_out, hypothesis);
    return pooling_span_without(question, context, left_out, hypothesis);
}

static int128 decision_prior_lead(const struct question *question, uint32_t a, uint32_t b) {
    const struct question_parameters *parameters = &question->parameters;
    return (int128)parameters->hypotheses * (parameters->prior[a] - parameters->prior[b]);
}

int64_t question_lead_owed(const struct question *question, const struct question_context *context, uint32_t top,
                           uint32_t rival) {
    const struct question_parameters *parameters = &question->parameters;
    int64_t owed = parameters->decide_at - (parameters->prior[top] - parameters->prior[rival]);
    return context->reports_must_lead && owed < 1 ? 1 : owed;
}

/* What some number of members can do to a hypothesis: span_of by lying, decision_span_without by being left out. */
typedef struct span decision_spanner(const struct question *question, const struct question_context *context,
                                     uint32_t size, uint32_t hypothesis);

/* Whether `size` members might bring the lead of the top over some rival below what is wanted. */
static bool may_flip(const struct question *question, const struct question_context *context, decision_spanner *span,
                     uint32_t top, uint32_t size) {
    uint32_t k = question->parameters.hypotheses;
    struct span own = span(question, context, size, top);
    if (own.low_unbounded) return true;
    for (uint32_t j = 0; j < k; j++) {
        if (j == top) continue;
        struct span rival = span(question, context, size, j);
        if (rival.high_unbounded) return true;
        if (own.low - rival.high < (int128)k * question_lead_owed(question, context, top, j)) return true;
    }
    return false;
}

/* Bisects for the smallest size that may flip, since the bounds widen with size. Returns `most` + 1 if there is
 * none. */
static uint32_t least_flip(const struct question *question, const struct question_context *context,
                           decision_spanner *span, uint32_t top, uint32_t most) {
    uint32_t low = 1;
    uint32_t high = most + 1;
    while (low < high) {
        uint32_t middle = low + (high - low) / 2;
        if (may_flip(question, context, span, top, middle))
            high = middle;
        else
            low = middle + 1;
    }
    return low;
}

static void decision_find_margin_and_support(const struct question *question, const struct question_context *context,
                                             struct question_result *result) {
    result->margin_is_exact = question->parameters.mode == QUESTION_POOL_1 && result->hypotheses == 2;
    if (result->lead < lead_wanted(question) || result->contributors == 0) return;
    if (context->reports_must_lead && may_flip(question, context, span_of, result->top, 0)) return;
    result->support = least_flip(question, context, decision_span_without, result->top, result->contributors - 1);
    if (result->margin_is_exact) {
        result->flip_margin = pooling_flip(question, context, result->top);
        return;
    }
    uint32_t margin = least_flip(question, context, span_of, result->top, (context->heads - 1) / 2);
    result->flip_margin = margin < result->contributors ? margin : result->contributors;
}

static struct question_interval decision_interval(const struct question *question,
                                                  const struct question_context *context,
                                                  const struct question_result *result, uint32_t turned) {
    struct span top = span_of(question, context, turned, result->top);
    struct span rival = span_of(question, context, turned, result->runner_up);
    int128 prior = decision_prior_lead(question, result->top, result->runner_up);
    struct question_interval interval = {
        .turned = turned,
        .low_unbounded = top.low_unbounded || rival.high_unbounded,
        .high_unbounded = top.high_unbounded || rival.low_unbounded,
    };
    if (!interval.low_unbounded) interval.low = prior + top.low - rival.high;
    if (!interval.high_unbounded) interval.high = prior + top.high - rival.low;
    return interval;
}

static void evaluate_locations(const struct question *question, const struct question_context *context,
                               struct question_result *result) {
    if (question_is_panel(&question->parameters))
        panel_posterior(question, result);
    else
        pooling_posterior(question, context, result);
    question_rank(result);
    decision_find_margin_and_support(question, context, result);
    result->live = decision_interval(question, context, result, result->live.turned);
    result->safe = decision_interval(question, context, result, result->safe.turned);
}

uint32_t question_margin_wanted(const struct question_parameters *parameters, uint32_t heads) {
    if (question_is_trimmed(parameters)) return 0;
    if (parameters->min_margin > 0 || parameters->min_support > 0) return parameters->min_margin;
    return parameters->mode == QUESTION_POOL ? heads / 6 + 1 : heads / 3 + 1;
}

/* Members who came too late to be asked are not waited for. */
static uint32_t decision_quorum(const struct question_parameters *parameters,
                                const struct question_context *context) {
    if (!question_is_trimmed(parameters)) return context->quorum;
    uint32_t asked = member_set_count(&parameters->asked), spare = context->heads - context->quorum;
    return asked > spare ? asked - spare : 1;
}

uint32_t question_contributors_wanted(const struct question *question, const struct question_context *context) {
    const struct question_parameters *parameters = &question->parameters;
    uint32_t all = 0, quorum = decision_quorum(parameters, context);
    if (parameters->min_contributors > 0) return parameters->min_contributors;
    if (!parameters->waits_for_all || question->now_us >= question->deadline_us) return quorum;
    for (uint32_t m = 0; m < context->members; m++) all += context->weights[m] > 0 && question_asks(parameters, m);
    return all > quorum ? all : quorum;
}

static bool decision_is_reached(const struct question *question, const struct question_context *context,
                                const struct question_result *result) {
    const struct question_parameters *parameters = &question->parameters;
    bool leads = question_is_number(parameters) || result->lead >= lead_wanted(question);
    return leads && result->contributors >= question_contributors_wanted(question, context) &&
           result->support >= parameters->min_support &&
           result->flip_margin >= question_margin_wanted(parameters, context->heads);
}

void question_evaluate(const struct question *question, const struct question_context *context,
                       struct question_result *ret_result) {
    const struct question_parameters *parameters = &question->parameters;
    CHECK(context->members <= MEMBERS_MAX && context->heads >= 1 && context->heads <= context->members);
    CHECK(context->quorum <= context->heads);
    uint32_t n = context->heads;
    uint32_t q = context->quorum;
    *ret_result = (struct question_result){
        .hypotheses = parameters->hypotheses,
        .live = {.turned = n - q},
        .safe = {.turned = 2 * q > n ? 2 * q - n - 1 : 0},
    };
    if (question_is_number(parameters))
        reading_evaluate(question, context, ret_result);
    else if (question_is_trimmed(parameters))
        trimming_evaluate(question, context, ret_result);
    else if (parameters->mode == QUESTION_POOL)
        capped_evaluate(question, context, ret_result);
    else
        evaluate_locations(question, context, ret_result);
    ret_result->decided = decision_is_reached(question, context, ret_result);
}

void question_evaluate_around(const struct question *question, const struct question_context *context, int64_t value,
                              struct question_result *result) {
    reading_measure(question, context, value, result);
    result->decided = decision_is_reached(question, context, result);
}

/* Whether half of the lead is owed neither to a few members nor, where that is ruled out, to the prior. */
static bool decision_half_is_supported(const struct question *question, const struct question_context *context,
                                       const struct question_result *result) {
    uint32_t wanted = question->parameters.min_support;
    if (wanted == 0 && context->reports_must_lead) wanted = 1;
    if (result->support >= wanted) return true;
    struct question halved = *question; /* shares the evidence, which is only read */
    struct question_result easier;
    halved.parameters.decide_at -= halved.parameters.decide_at / 2;
    question_evaluate(&halved, context, &easier);
    return easier.support >= wanted;
}

bool question_keeps(const struct question *question, const struct question_context *context,
                    const struct question_result *result, uint32_t top, int64_t value) {
    if (result->contributors <= context->heads - context->quorum) return false;
    if (!question_is_number(&question->parameters))
        return result->top == top && 2 * result->lead >= lead_wanted(question) &&
               decision_half_is_supported(question, context, result);
    int64_t tolerance = question->parameters.decide_at;
    return result->value >= value - tolerance && result->value <= value + tolerance &&
           reading_support(question, value) >= question->parameters.min_support;
}

static int64_t decision_saturate(int128 value) {
    if (value > INT64_MAX) return INT64_MAX;
    return value < INT64_MIN ? INT64_MIN : (int64_t)value;
}

int64_t question_log_odds(const struct question_result *result, uint32_t hypothesis) {
    CHECK(hypothesis < result->hypotheses);
    int128 behind = result->posterior[hypothesis] - result->posterior[result->top];
    return decision_saturate(ratio_round((struct ratio){behind, 1}, 1, result->hypotheses));
}

static int128 decision_floor_divide(int128 value, int64_t divisor) {
    int128 quotient = value / divisor;
    return quotient * divisor > value ? quotient - 1 : quotient;
}

void question_interval_quanta(const struct question_interval *interval, uint32_t scale, int64_t *ret_low,
                              int64_t *ret_high) {
    CHECK(scale >= 1 && scale <= HYPOTHESES_MAX);
    *ret_low = interval->low_unbounded ? INT64_MIN : decision_saturate(decision_floor_divide(interval->low, scale));
    *ret_high =
        interval->high_unbounded ? INT64_MAX : decision_saturate(-decision_floor_divide(-interval->high, scale));
}
