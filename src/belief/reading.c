/* Numeric questions: the newest observation, fused with the same estimator as panels (docs/belief.md, "Numbers").
 *
 * The panel already bounds the location for each coalition size. That gives the intervals, and the margin: the fewest
 * members who could move the answer by more than the tolerance. */
#include "belief/state.h"

static struct question_interval reading_coalition_interval(const struct question *question, uint32_t turned) {
    struct span span = panel_span(question, turned, 0);
    return (struct question_interval){.turned = turned,
                                      .low_unbounded = span.low_unbounded,
                                      .high_unbounded = span.high_unbounded,
                                      .low = span.low,
                                      .high = span.high};
}

static bool stays_within(const struct question *question, int64_t value, struct span span) {
    int64_t tolerance = question->parameters.decide_at;
    if (span.low_unbounded || span.high_unbounded) return false;
    return span.low >= value - tolerance && span.high <= value + tolerance;
}

uint32_t reading_support(const struct question *question, int64_t value) {
    uint32_t contributors = member_set_count(&question->panel.contributors), support = 0;
    while (support < contributors && stays_within(question, value, panel_span_without(question, support, 0)))
        support++;
    return support;
}

void reading_evaluate(const struct question *question, const struct question_context *context,
                      struct question_result *result) {
    uint32_t most = (context->heads - 1) / 2;
    result->contributors = member_set_count(&question->panel.contributors);
    result->live = reading_coalition_interval(question, result->live.turned);
    result->safe = reading_coalition_interval(question, result->safe.turned);
    if (result->contributors == 0) return;
    result->value = question->panel.sum[0];
    result->support = reading_support(question, result->value);
    for (result->flip_margin = 1; result->flip_margin <= most; result->flip_margin++)
        if (!stays_within(question, result->value, panel_span(question, result->flip_margin, 0))) break;
    if (result->flip_margin > result->contributors) result->flip_margin = result->contributors;
}
