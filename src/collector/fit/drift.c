/* Gaps are compared by the test of Kolmogorov and Smirnov, and answers by Hoeffding's inequality, which has the same threshold. */
#include "fit/drift.h"

#include <math.h>

#include "text/array.h"

#define DRIFT_FALSE_ALARMS 0.001
/* Large samples tell apart shares that are too close to matter. */
#define DRIFT_DIFFERENCE_MIN 0.05

static int drift_ascending(const void *a, const void *b) {
    const double *left = a, *right = b;
    return (*left > *right) - (*left < *right);
}

static void drift_count(const double edges[DRIFT_EDGES], struct conformal_guess guess, struct drift_sample *sample) {
    uint32_t below = 0;
    for (uint32_t step = (DRIFT_EDGES + 1) / 2; step > 0; step /= 2)
        below += (edges[below + step - 1] < guess.gap) * step;
    const uint32_t band = 2 * below + (below < DRIFT_EDGES && edges[below] == guess.gap);
    sample->all[band]++;
    if (!conformal_guess_abstains(guess)) sample->of[guess.answer][band]++;
}

void drift_begin(const struct lineup *lineup, const struct lineup_judge *judge, struct drift *ret_drift) {
    double *gaps = NULL;
    size_t count = 0;
    for (size_t at = 0; at < lineup->count; at++) {
        if (!lineup_is_known(lineup, judge, at)) continue;
        gaps = array_extended(gaps, count, sizeof *gaps);
        gaps[count++] = lineup_guess(judge, at).gap;
    }
    array_sort(gaps, count, sizeof *gaps, drift_ascending);
    *ret_drift = (struct drift){.edges = {0}};
    for (size_t i = 0; i < DRIFT_EDGES && count > 0; i++)
        ret_drift->edges[i] = gaps[count * (i + 1) / (DRIFT_EDGES + 1)];
    free(gaps);
    for (size_t at = 0; at < lineup->count; at++)
        if (lineup_is_known(lineup, judge, at))
            drift_count(ret_drift->edges, lineup_guess(judge, at), &ret_drift->known);
}

void drift_add(struct drift *drift, struct conformal_guess guess) { drift_count(drift->edges, guess, &drift->fresh); }

static double drift_sum(const uint32_t *bands, uint32_t count) {
    double sum = 0;
    for (uint32_t band = 0; band < count; band++) sum += bands[band];
    return sum;
}

struct drift_search {
    struct drift_finding clearest;
    double surprise; /* that another has to beat, in nats */
};

/* The finding has counts, which are parts of these samples. */
static void drift_consider(struct drift_search *search, struct drift_finding finding, const uint32_t *known_bands,
                           const uint32_t *fresh_bands) {
    const double known = drift_sum(known_bands, DRIFT_BANDS), fresh = drift_sum(fresh_bands, DRIFT_BANDS);
    if (known == 0 || fresh == 0) return;
    finding.known /= known;
    finding.fresh /= fresh;
    const double difference = finding.fresh - finding.known;
    const double surprise = 2 * difference * difference * known * fresh / (known + fresh);
    if (finding.kind == DRIFT_LESS_SURE && difference < 0)
        finding = (struct drift_finding){DRIFT_SURER, finding.answer, 1 - finding.known, 1 - finding.fresh};
    if (fabs(difference) >= DRIFT_DIFFERENCE_MIN && surprise > search->surprise)
        *search = (struct drift_search){finding, surprise};
}

static void drift_compare_gaps(struct drift_search *search, int32_t answer, const uint32_t *known,
                               const uint32_t *fresh) {
    for (uint32_t band = 1; band < DRIFT_BANDS; band++)
        drift_consider(
            search, (struct drift_finding){DRIFT_LESS_SURE, answer, drift_sum(known, band), drift_sum(fresh, band)},
            known, fresh);
}

struct drift_finding drift_find(const struct drift *drift, uint32_t classes, bool is_by_class) {
    const struct drift_sample *known = &drift->known, *fresh = &drift->fresh;
    struct drift_search search = {.surprise = log(2.0 * (2 * classes + 1) / DRIFT_FALSE_ALARMS)};
    if (!is_by_class) drift_compare_gaps(&search, -1, known->all, fresh->all);
    for (int32_t answer = 0; answer < (int32_t)classes; answer++) {
        const struct drift_finding shares = {DRIFT_ANSWERS, answer, drift_sum(known->of[answer], DRIFT_BANDS),
                                             drift_sum(fresh->of[answer], DRIFT_BANDS)};
        drift_compare_gaps(&search, answer, known->of[answer], fresh->of[answer]);
        if (!is_by_class) drift_consider(&search, shares, known->all, fresh->all);
    }
    return search.clearest;
}
