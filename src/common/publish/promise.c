#include "publish/promise.h"

#include <inttypes.h>
#include <math.h>

#include "base/heap.h"
#include "belief/promise_words.h"
#include "belief/trimmed.h"

void promise_render_posterior(struct text *text, const int64_t *log_odds, uint32_t count) {
    double odds[HYPOTHESES_MAX], sum = 0;
    for (uint32_t j = 0; j < count; j++) {
        odds[j] = exp((double)log_odds[j] / (double)QUANTA_PER_NAT);
        sum += odds[j];
    }
    text_put_text(text, "[");
    for (uint32_t j = 0; j < count; j++) {
        if (j > 0) text_put_text(text, ", ");
        text_put_double(text, odds[j] / sum);
    }
    text_put_text(text, "]");
}

struct placed_total {
    int64_t total;
    uint32_t place;
};

static bool promise_total_less(const void *a, const void *b) {
    const struct placed_total *x = a, *y = b;
    return x->total != y->total ? x->total < y->total : x->place < y->place;
}

/* A reveal moves the height without evaluating anything. */
static bool promise_has_names(const struct record_belief *belief, const struct roster *roster) {
    return roster != NULL &&
           (roster->height == 0 || (belief->height > roster->height && belief->opening == OPENING_NONE));
}

/* In ascending order. The silent members are not listed; they rank as zeros, after those who said 0. */
static void promise_render_totals(struct text *text, const struct promise *promise, struct trimmed_ranks kept,
                                  const struct roster *names) {
    struct placed_total totals[MEMBERS_MAX];
    uint32_t count = 0;
    for (uint32_t m = 0; m < promise->places; m++)
        if (promise->totals[m] != PROMISE_SILENT) totals[count++] = (struct placed_total){promise->totals[m], m};
    heap_sort(totals, count, sizeof *totals, promise_total_less);
    text_format(text, ", \"silent\": %" PRIu32 ", \"totals\": [", promise->members - count);
    for (uint32_t i = 0; i < count; i++) {
        uint32_t place = totals[i].place, rank = totals[i].total > 0 ? i + promise->members - count : i;
        text_format(text, "%s{\"member\": %" PRIu32 ", \"name\": ", i > 0 ? ", " : "", place);
        if (names != NULL && roster_has(names, place))
            text_put_string(text, slice_of_text(names->names[place]));
        else
            text_format(text, "\"place %" PRIu32 "\"", place);
        text_format(text, ", \"total_quanta\": %" PRId64 ", \"kept\": %s}", totals[i].total,
                    rank >= kept.first && rank < kept.end ? "true" : "false");
    }
    text_put_text(text, "]");
}

static void promise_render_textbook(struct text *text, const struct promise *promise, uint32_t count) {
    text_put_text(text, ", \"textbook\": {\"posterior\": ");
    promise_render_posterior(text, promise->textbook, count);
    text_put_text(text, ", \"log_odds_quanta\": [");
    for (uint32_t j = 0; j < count; j++) text_format(text, "%s%" PRId64, j > 0 ? ", " : "", promise->textbook[j]);
    text_put_text(text, "]}");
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
    promise_render_totals(text, &promise, trimmed_kept(promise.members, belief->mode == MODE_INDEPENDENT),
                          promise_has_names(belief, roster) ? roster : NULL);
    text_put_text(text, "}");
    promise_render_textbook(text, &promise, belief->hypotheses_count);
}
