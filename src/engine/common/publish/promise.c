#include "publish/promise.h"

#include <inttypes.h>
#include <math.h>

#include "belief/questions/promise_totals.h"
#include "belief/questions/promise_words.h"
#include "belief/questions/trimmed.h"

/* The leading hypothesis has 0 and none is above it: nothing overflows, and the sum is at least 1. */
void promise_posterior(const int64_t *log_odds, uint32_t count, double *ret_posterior) {
    double sum = 0;
    for (uint32_t j = 0; j < count; j++) {
        ret_posterior[j] = exp((double)log_odds[j] / (double)QUANTA_PER_NAT);
        sum += ret_posterior[j];
    }
    for (uint32_t j = 0; j < count; j++) ret_posterior[j] /= sum;
}

void promise_render_posterior(struct text *text, const int64_t *log_odds, uint32_t count) {
    double posterior[HYPOTHESES_MAX];
    promise_posterior(log_odds, count, posterior);
    text_put_text(text, "[");
    for (uint32_t j = 0; j < count; j++) {
        if (j > 0) text_put_text(text, ", ");
        text_put_double(text, posterior[j]);
    }
    text_put_text(text, "]");
}

static void promise_render_totals(struct text *text, const struct record_belief *belief,
                                  const struct promise *promise, const struct roster *roster) {
    struct ranked_total totals[MEMBERS_MAX];
    uint32_t count = promise_totals_rank(promise, belief->mode == MODE_INDEPENDENT, totals);
    text_format(text, ", \"silent\": %" PRIu32 ", \"totals\": [", promise->members - count);
    for (uint32_t i = 0; i < count; i++) {
        const char *name = promise_totals_name(belief, roster, totals[i].place);
        text_format(text, "%s{\"member\": %" PRIu32 ", \"name\": ", i > 0 ? ", " : "", totals[i].place);
        if (name != NULL)
            text_put_string(text, slice_of_text(name));
        else
            text_format(text, "\"place %" PRIu32 "\"", totals[i].place);
        text_format(text, ", \"total_quanta\": %" PRId64 ", \"kept\": %s}", totals[i].total,
                    totals[i].is_kept ? "true" : "false");
    }
    text_put_text(text, "]");
}

static void promise_render_textbook(struct text *text, const struct record_belief *belief,
                                    const struct promise *promise) {
    int64_t sum[HYPOTHESES_MAX];
    uint32_t told = 0;
    for (uint32_t m = 0; m < promise->places; m++) told += promise->totals[m] != PROMISE_SILENT;
    trimmed_textbook_sum(promise->textbook, belief->terms.prior, belief->hypotheses_count,
                         belief->mode == MODE_INDEPENDENT ? 1 : told, sum);
    text_put_text(text, ", \"textbook\": {\"sum\": {\"posterior\": ");
    promise_render_posterior(text, sum, belief->hypotheses_count);
    text_put_text(text, ", \"log_odds_quanta\": [");
    for (uint32_t j = 0; j < belief->hypotheses_count; j++)
        text_format(text, "%s%" PRId64, j > 0 ? ", " : "", sum[j]);
    text_put_text(text, "]}}");
}

void promise_render(struct text *text, const struct record_belief *belief, const struct roster *roster) {
    char sentence[PROMISE_SENTENCE_BYTES];
    struct promise promise;
    if (!record_promise(belief, &promise)) return;
    text_format(text,
                ", \"promise\": {\"one_in\": %" PRIu32 ", \"liars\": %" PRIu32 ", \"members\": %" PRIu32
                ", \"text\": \"%s\", \"assumption\": \"%s\", \"lead_quanta\": %" PRId64 ", \"leader\": ",
                trimmed_one_in(belief->terms.decide_at), quorum_minority(promise.members), promise.members,
                promise_sentence(belief, promise.members, sentence), promise_assumption(belief->mode), promise.lead);
    text_put_string(text, belief->hypotheses[belief->top]);
    text_put_text(text, ", \"rival\": ");
    text_put_string(text, belief->hypotheses[promise.rival]);
    promise_render_totals(text, belief, &promise, roster);
    if (record_is_ownerless(belief)) text_put_text(text, ", \"ownerless\": true");
    text_put_text(text, "}");
    promise_render_textbook(text, belief, &promise);
}
