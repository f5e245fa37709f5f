/* People keep the truth as moments, intervals, events or a reference's numbers (credimus/dataset.h). This makes one truth of those for
 * each period of each asset. `credimus answer` and a backtest both look them up here, so they agree. */
#ifndef LEARNING_TRUTHS_H
#define LEARNING_TRUTHS_H

#include "base/status.h"
#include "credimus/dataset.h"
#include "wire/questions/period.h"

/* What one row says of one period; once they are settled, what is true of it. */
struct truths_piece {
    uint64_t start_us; /* of the period */
    uint64_t at_us, span_us;
    uint64_t known_us;
    double number;
    uint32_t asset;
    int32_t truth;
};

/* Zeros and the terms is empty. */
struct timeline {
    struct credimus_dataset_terms terms;
    bool has_known_times;
    struct truths_piece *pieces;
    size_t count, capacity;
};

/* STATUS_BAD_VALUE: it ends before it starts, or is outside the years 1970 to 9999. STATUS_TOO_MANY periods. STATUS_NO_SPACE. */
enum status truths_add(struct timeline *truths, const struct credimus_dataset_truth *truth) MUST_USE;
/* Leaves one piece for each period and asset that has a truth, in that order. STATUS_CONFLICT: two rows differ about this time.
 * STATUS_NO_SPACE. */
enum status truths_settle(struct timeline *truths, uint64_t *ret_conflict_us) MUST_USE;
/* Of any period and asset, once they are settled. The truth is CREDIMUS_NO_ANSWER if there is none. */
struct truths_piece truths_look_up(const struct timeline *truths, uint64_t start_us, uint32_t asset);
/* The end of the last period that the truths speak of, or 0. */
uint64_t truths_end_us(const struct timeline *truths);

static inline struct period truths_period(const struct timeline *truths) {
    return (struct period){truths->terms.period_s, truths->terms.offset_s};
}

#endif
