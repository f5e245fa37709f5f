/* Gaps are compared by the test of Kolmogorov and Smirnov, and answers by Hoeffding's inequality, which has the same threshold. */
#include "fit/shift.h"

#include <math.h>

#include "text/array.h"

#define SHIFT_FALSE_ALARMS 0.001
/* Large samples tell apart shares that are too close to matter. */
#define SHIFT_DIFFERENCE_MIN 0.05

static int shift_ascending(const void *a, const void *b) {
    const double *left = a, *right = b;
    return (*left > *right) - (*left < *right);
}

static inline void shift_count(const struct shift *shift, struct conformal_guess guess, struct shift_sample *sample) {
    const double *edges = shift->edges;
    uint32_t below = shift->below[lineup_bin(guess.gap)];
    while (below < SHIFT_EDGES && edges[below] < guess.gap) below++;
    const uint32_t band = 2 * below + (below < SHIFT_EDGES && edges[below] == guess.gap);
    sample->all[band]++;
    if (!conformal_guess_abstains(guess)) sample->of[guess.answer][band]++;
}

void shift_begin(const struct lineup *lineup, const struct lineup_judge *judge, struct shift *ret_shift) {
    double *gaps = NULL;
    size_t count = 0;
    for (size_t at = 0; at < lineup->count; at++) {
        if (!lineup_is_known(lineup, judge, at)) continue;
        gaps = array_extended(gaps, count, sizeof *gaps);
        gaps[count++] = lineup_guess(judge, at).gap;
    }
    array_sort(gaps, count, sizeof *gaps, shift_ascending);
    *ret_shift = (struct shift){.edges = {0}};
    for (size_t i = 0; i < SHIFT_EDGES && count > 0; i++)
        ret_shift->edges[i] = gaps[count * (i + 1) / (SHIFT_EDGES + 1)];
    free(gaps);
    for (size_t i = 0; i < SHIFT_EDGES; i++)
        for (uint32_t bin = lineup_bin(ret_shift->edges[i]) + 1; bin < LINEUP_BINS; bin++) ret_shift->below[bin]++;
    for (size_t at = 0; at < lineup->count; at++)
        if (lineup_is_known(lineup, judge, at)) shift_count(ret_shift, lineup_guess(judge, at), &ret_shift->known);
}

void shift_add(struct shift *shift, struct conformal_guess guess) { shift_count(shift, guess, &shift->fresh); }

static double shift_sum(const uint32_t *bands, uint32_t count) {
    double sum = 0;
    for (uint32_t band = 0; band < count; band++) sum += bands[band];
    return sum;
}

struct shift_search {
    struct shift_finding clearest;
    double surprise; /* that another has to beat, in nats */
};

/* The finding has counts, which are parts of these samples. */
static void shift_consider(struct shift_search *search, struct shift_finding finding, const uint32_t *known_bands,
                           const uint32_t *fresh_bands) {
    const double known = shift_sum(known_bands, SHIFT_BANDS), fresh = shift_sum(fresh_bands, SHIFT_BANDS);
    if (known == 0 || fresh == 0) return;
    finding.known /= known;
    finding.fresh /= fresh;
    const double difference = finding.fresh - finding.known;
    const double surprise = 2 * difference * difference * known * fresh / (known + fresh);
    if (finding.kind == SHIFT_LESS_SURE && difference < 0)
        finding = (struct shift_finding){SHIFT_SURER, finding.answer, 1 - finding.known, 1 - finding.fresh};
    if (fabs(difference) >= SHIFT_DIFFERENCE_MIN && surprise > search->surprise)
        *search = (struct shift_search){finding, surprise};
}

static void shift_compare_gaps(struct shift_search *search, int32_t answer, const uint32_t *known,
                               const uint32_t *fresh) {
    for (uint32_t band = 1; band < SHIFT_BANDS; band++)
        shift_consider(
            search, (struct shift_finding){SHIFT_LESS_SURE, answer, shift_sum(known, band), shift_sum(fresh, band)},
            known, fresh);
}

struct shift_finding shift_find(const struct shift *shift, uint32_t classes, bool is_by_class) {
    const struct shift_sample *known = &shift->known, *fresh = &shift->fresh;
    struct shift_search search = {.surprise = log(2.0 * (2 * classes + 1) / SHIFT_FALSE_ALARMS)};
    if (!is_by_class) shift_compare_gaps(&search, -1, known->all, fresh->all);
    for (int32_t answer = 0; answer < (int32_t)classes; answer++) {
        const struct shift_finding shares = {SHIFT_ANSWERS, answer, shift_sum(known->of[answer], SHIFT_BANDS),
                                             shift_sum(fresh->of[answer], SHIFT_BANDS)};
        shift_compare_gaps(&search, answer, known->of[answer], fresh->of[answer]);
        if (!is_by_class) shift_consider(&search, shares, known->all, fresh->all);
    }
    return search.clearest;
}
