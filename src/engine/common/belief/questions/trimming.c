/* Applies belief/questions/trimmed.h to a question whose members come and go. It keeps its totals as a pool does.
 *
 * Invariant: n stays that of the time of asking, and only members who were there then, and still are, have a total. A newcomer
 * would otherwise be one more than the promise counts. */
#include "base/planted_bug.h"
#include "belief/huber.h"
#include "belief/questions/trimmed.h"
#include "belief/state.h"

_Static_assert((int)TRIMMED_WEIGHT_ONE == (int)HUBER_WEIGHT_ONE, "weights have one unit");

/* A member with a proof against it counts as silent. One whose own weight is 0 does not: losing its opposition would make verdicts. */
static const int64_t *trimming_totals_of(const struct question *question, const struct question_context *context,
                                         uint32_t member) {
    return member < context->members && context->weights[member] > 0 ? pooling_told_by(question, member) : NULL;
}

/* The rows ascend by place. */
static void trimming_fill_table(const struct question *question, const struct question_context *context,
                                struct trimmed_table *ret_table) {
    const struct question_parameters *parameters = &question->parameters;
    const uint32_t *weights = parameters->has_own_weights ? context->own_weights : context->weights;
    ret_table->is_independent = parameters->mode == QUESTION_INDEPENDENT;
    ret_table->heads = PLANTED_BUG(TRIMMED_BY_TODAYS_HEADS) ? context->heads : parameters->heads;
    ret_table->hypotheses = ret_table->scale = parameters->hypotheses;
    ret_table->prior = parameters->prior;
    ret_table->decide_at = parameters->decide_at;
    ret_table->count = 0;
    for (uint32_t m = 0; m < context->members; m++) {
        const int64_t *totals = trimming_totals_of(question, context, m);
        uint32_t weight = PLANTED_BUG(TRIMMED_WITHOUT_WEIGHTS) ? TRIMMED_WEIGHT_ONE : weights[m];
        if (totals != NULL) ret_table->rows[ret_table->count++] = (struct trimmed_row){totals, weight};
    }
}

static struct question_interval trimming_interval_of(struct trimmed_range range, uint32_t scale) {
    bool has_low = range.low != INT64_MIN, has_high = range.high != INT64_MAX;
    return (struct question_interval){range.turned, !has_low, !has_high, has_low ? (int128)range.low * scale : 0,
                                      has_high ? (int128)range.high * scale : 0};
}

void trimming_evaluate(const struct question *question, const struct question_context *context,
                       struct question_result *result) {
    const uint32_t k = result->hypotheses;
    struct trimmed_table table;
    struct trimmed_result judged = {.ranges = {{.turned = result->live.turned}, {.turned = result->safe.turned}}};
    trimming_fill_table(question, context, &table);
    result->top = trimmed_leader(&table);
    trimmed_judge(&table, result->top, &judged);
    for (uint32_t j = 0; j < k; j++) result->posterior[j] = j == result->top ? 0 : -(int128)judged.log_odds * k;
    result->runner_up = judged.rival;
    result->lead = (int128)judged.lead * k;
    result->contributors = table.count;
    result->flip_margin = judged.margin;
    result->margin_is_exact = true;
    result->support = judged.support;
    result->live = trimming_interval_of(judged.ranges[0], k);
    result->safe = trimming_interval_of(judged.ranges[1], k);
}

void question_promise(const struct question *question, const struct question_context *context,
                      const struct question_result *result, struct promise *promise) {
    struct trimmed_table table;
    uint32_t row = 0;
    trimming_fill_table(question, context, &table);
    promise->members = table.heads;
    promise->lead = (int64_t)(result->lead / result->hypotheses);
    promise->rival = result->runner_up;
    trimmed_textbook(&table, promise->textbook);
    for (uint32_t m = 0; m < promise->places; m++)
        promise->totals[m] = trimming_totals_of(question, context, m) != NULL
                                 ? trimmed_total(&table, row++, result->top, result->runner_up)
                                 : PROMISE_SILENT;
}

bool question_leads_if_independent(const struct question *question, const struct question_context *context) {
    struct trimmed_table table;
    struct trimmed_result judged = {0};
    trimming_fill_table(question, context, &table);
    table.is_independent = true;
    trimmed_judge(&table, trimmed_leader(&table), &judged);
    return judged.lead >= table.decide_at;
}

struct member_set question_opposers(const struct question *question, uint32_t hypothesis, int64_t least) {
    const uint32_t k = question->parameters.hypotheses;
    struct member_set opposers = {{0}};
    for (uint32_t m = 0; m < question->pooling.members; m++) {
        const int64_t *totals = pooling_told_by(question, m);
        for (uint32_t rival = 0; rival < k && totals != NULL; rival++)
            if (totals[rival] - totals[hypothesis] >= least * k) member_set_add(&opposers, m);
    }
    return opposers;
}
