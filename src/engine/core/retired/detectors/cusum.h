/* Shared by the detectors: cumulative sums with thresholds, running means and group medians.
 *
 * A sum S starts at 0, takes one increment per report, and never falls below 0 (Page 1954). Increments are logarithms
 * of an honest supermartingale with mean 1 (scripts/detector-constants), so the sum over all J streams of
 * Shiryaev-Roberts statistics, which dominate exp S, grows by at most J per panel in expectation; with a threshold of
 * ln(A * J) the mean time to the first false alarm of the group is at least A, however the streams are correlated
 * (Lorden 1971; Pollak 1985). Sums and thresholds have 16 fractional bits. */
#ifndef STANDING_CUSUM_H
#define STANDING_CUSUM_H

#include <stdbool.h>
#include <stdint.h>

#include "base/check.h"
#include "retired/detectors/constants.h"
#include "retired/detectors/sealed_panel.h"

/* Running means use power-of-two windows. Group medians are updated every GROUP_INTERVAL panels of a family, and need
 * GROUP_MEMBERS members with GROUP_REPORTS reports. */
#define GROUP_INTERVAL 16
#define GROUP_MEMBERS  4
#define GROUP_REPORTS  16

/* ln(A * members * streams), where `streams` is per member. */
static inline int32_t cusum_threshold(uint32_t members, uint32_t streams, bool enhanced) {
    CHECK(members > 0 && members < sizeof LN / sizeof LN[0] && streams > 0 && streams < sizeof LN / sizeof LN[0]);
    return (enhanced ? LN_RUN_LENGTH_ENHANCED : LN_RUN_LENGTH) + LN[members] + LN[streams];
}

/* Sums are capped at 5/4 of the threshold so that they can recover. */
static inline int32_t cusum_cap(int32_t threshold) { return threshold + threshold / 4; }

static inline int32_t cusum_add(int32_t sum, int64_t increment, int32_t cap) {
    int64_t next = sum + increment;
    if (next < 0) return 0;
    return next < cap ? (int32_t)next : cap;
}

/* S/h, at most 5/4. */
static inline uint32_t cusum_ratio(int32_t sum, int32_t threshold) {
    uint32_t ratio = (uint32_t)((uint64_t)sum * (uint64_t)STANDING_ONE / (uint64_t)threshold);
    uint32_t most = (uint32_t)STANDING_ONE + (uint32_t)STANDING_ONE / 4;
    return ratio < most ? ratio : most;
}

/* Updates a running mean of `count` values, whose initial value counts `prior` times. It is a plain mean until the
 * window fills, then exponential. */
static inline int32_t running_mean(int32_t mean, int32_t value, uint32_t count, uint32_t prior, uint32_t window) {
    if (count + prior < window) return mean + (value - mean) / (int32_t)(count + prior + 1);
    return mean + (value - mean) / (int32_t)window;
}

/* Insertion sort: runs rarely, on at most MEMBERS_MAX values. */
static inline void cusum_sort(int32_t *values, uint32_t count) {
    for (uint32_t i = 1; i < count; i++) {
        int32_t value = values[i];
        uint32_t j = i;
        for (; j > 0 && values[j - 1] > value; j--) values[j] = values[j - 1];
        values[j] = value;
    }
}

static inline int32_t cusum_clamp(int32_t value, int32_t limit) {
    if (value > limit) return limit;
    return value < -limit ? -limit : value;
}

#endif
