/* Gaps are compared by the test of Kolmogorov and Smirnov, and answers by Hoeffding's inequality, which has the same threshold. */
#include "conformal/shift.h"

#include <math.h>

#include "base/heap.h"

#define SHIFT_FALSE_ALARMS 0.001
/* Large samples tell apart shares that are too close to matter. */
#define SHIFT_DIFFERENCE_MIN 0.05

static bool shift_is_less_sure(const void *a, const void *b) {
    return ((const struct conformal_guess *)a)->gap < ((const struct conformal_guess *)b)->gap;
}

static inline void shift_count(const struct shift *shift, struct conformal_guess guess, struct shift_sample *sample) {
    const double *edges = shift->edges;
    uint32_t below = shift->below[conformal_bin(guess.gap)];
    while (below < SHIFT_EDGES && edges[below] < guess.gap) below++;
    const uint32_t band = 2 * below + (below < SHIFT_EDGES && edges[below] == guess.gap);
    sample->all[band]++;
    if (!conformal_guess_abstains(guess)) sample->of[guess.answer][band]++;
}

void shift_begin(struct conformal_guess *known, size_t count, struct shift *ret_shift) {
    heap_sort(known, count, sizeof *known, shift_is_less_sure);
    *ret_shift = (struct shift){.edges = {0}};
    for (size_t i = 0; i < SHIFT_EDGES && count > 0; i++)
        ret_shift->edges[i] = known[count * (i + 1) / (SHIFT_EDGES + 1)].gap;
    for (size_t i = 0; i < SHIFT_EDGES; i++)
        for (uint32_t bin = conformal_bin(ret_shift->edges[i]) + 1; bin < CONFORMAL_BINS; bin++)
            ret_shift->below[bin]++;
    for (size_t at = 0; at < count; at++) shift_count(ret_shift, known[at], &ret_shift->known);
}

void shift_add(struct shift *shift, struct conformal_guess guess) { shift_count(shift, guess, &shift->fresh); }

static double shift_sum(const uint32_t *bands, uint32_t count) {
    double sum = 0;
    for (uint32_t band = 0; band < count; band++) sum += bands[band];
    return sum;
}

struct shift_search {
    struct credimus_doubt clearest;
    double surprise; /* that another has to beat, in nats */
};

/* The finding has counts, which are parts of these samples. */
static void shift_consider(struct shift_search *search, struct credimus_doubt finding, const uint32_t *known_bands,
                           const uint32_t *fresh_bands) {
    const double known = shift_sum(known_bands, SHIFT_BANDS), fresh = shift_sum(fresh_bands, SHIFT_BANDS);
    if (known == 0 || fresh == 0) return;
    finding.against /= known;
    finding.found /= fresh;
    const double difference = finding.found - finding.against;
    const double surprise = 2 * difference * difference * known * fresh / (known + fresh);
    if (finding.code == CREDIMUS_DOUBT_LESS_SURE && difference < 0)
        finding =
            (struct credimus_doubt){CREDIMUS_DOUBT_SURER, finding.answer, 1 - finding.found, 1 - finding.against};
    if (fabs(difference) >= SHIFT_DIFFERENCE_MIN && surprise > search->surprise)
        *search = (struct shift_search){finding, surprise};
}

static void shift_compare_gaps(struct shift_search *search, int32_t answer, const uint32_t *known,
                               const uint32_t *fresh) {
    for (uint32_t band = 1; band < SHIFT_BANDS; band++)
        shift_consider(
            search,
            (struct credimus_doubt){CREDIMUS_DOUBT_LESS_SURE, answer, shift_sum(fresh, band), shift_sum(known, band)},
            known, fresh);
}

struct credimus_doubt shift_find(const struct shift *shift, uint32_t classes, bool is_by_class) {
    const struct shift_sample *known = &shift->known, *fresh = &shift->fresh;
    struct shift_search search = {.surprise = log(2.0 * (2 * classes + 1) / SHIFT_FALSE_ALARMS)};
    if (!is_by_class) shift_compare_gaps(&search, -1, known->all, fresh->all);
    for (int32_t answer = 0; answer < (int32_t)classes; answer++) {
        const struct credimus_doubt shares = {CREDIMUS_DOUBT_OTHER_ANSWERS, answer,
                                              shift_sum(fresh->of[answer], SHIFT_BANDS),
                                              shift_sum(known->of[answer], SHIFT_BANDS)};
        shift_compare_gaps(&search, answer, known->of[answer], fresh->of[answer]);
        if (!is_by_class) shift_consider(&search, shares, known->all, fresh->all);
    }
    return search.clearest;
}
