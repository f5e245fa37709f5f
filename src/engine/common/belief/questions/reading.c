/* Numeric questions: the newest observation, fused with the same estimator as panels (docs/trust/belief.md, "Numbers").
 *
 * The panel already bounds the location for each coalition size. That gives the intervals, and the margin: the fewest
 * members who could move the answer by more than the tolerance. */
#include "belief/questions/panel.h"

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

void reading_measure(const struct question *question, const struct question_context *context, int64_t value,
                     struct question_result *result) {
    uint32_t most = (context->heads - 1) / 2;
    result->support = reading_support(question, value);
    for (result->flip_margin = 1; result->flip_margin <= most; result->flip_margin++)
        if (!stays_within(question, value, panel_span(question, result->flip_margin, 0))) break;
    if (result->flip_margin > result->contributors) result->flip_margin = result->contributors;
}

/* Halves the range of times, which needs no memory. Reports from before dates_readings may lie in the future. */
uint64_t reading_time_us(const struct question *question, const struct voices *voices) {
    uint64_t low_us = 0, high_us = question->now_us;
    while (low_us < high_us) {
        uint64_t middle_us = low_us + (high_us - low_us) / 2;
        uint32_t earlier = 0;
        for (uint32_t i = 0; i < voices->count; i++) earlier += voices->report[i]->clock_us <= middle_us;
        if (2 * earlier >= voices->count)
            high_us = middle_us;
        else
            low_us = middle_us + 1;
    }
    return low_us;
}

void reading_evaluate(const struct question *question, const struct question_context *context,
                      struct question_result *result) {
    const struct panel *panel = &question->panel;
    struct voices voices;
    result->contributors = member_set_count(&panel->contributors);
    result->live = reading_coalition_interval(question, result->live.turned);
    result->safe = reading_coalition_interval(question, result->safe.turned);
    if (result->contributors == 0) return;
    result->value = panel->sum[0];
    reading_measure(question, context, result->value, result);
    if (!context->dates_readings) return;
    panel_collect_kept(question, observation_at(question, panel->answer)->reports, &voices);
    result->observed_us = reading_time_us(question, &voices);
    result->counted_us = panel->answer_us;
}
