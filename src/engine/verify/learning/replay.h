/* One station's way through a dataset: it gets the readings period by period, reports, and learns each answer when that arrives. */
#ifndef LEARNING_REPLAY_H
#define LEARNING_REPLAY_H

#include "base/num.h"
#include "learning/dataset.h"

/* The end of the batch that this period is in. Batches of so many periods count from 1970, so that stations whose files begin at different
 * times agree on them. */
static inline uint64_t replay_batch_end_us(struct period period, uint64_t start_us, uint32_t periods) {
    const uint64_t length_us = period_length_us(period);
    const uint128 end_us = start_us + (uint128)length_us * (periods - start_us / length_us % periods);
    return end_us < INT64_MAX ? (uint64_t)end_us : INT64_MAX;
}

/* Lists the questions that any station would report on, with their truths, and when those arrive. The dataset is settled.
 * STATUS_TOO_MANY, STATUS_BAD_VALUE for an asset's name, or STATUS_NO_SPACE; `ret_fault` says more. */
enum status replay_find_questions(struct credimus_dataset *dataset, const struct credimus_trial *trial,
                                  const char **ret_fault) MUST_USE;

/* Writes a report for each question, as credimus_backtest_pack does. Several stations may replay one dataset at once. The same errors. */
enum status replay_station(const struct credimus_dataset *dataset, const struct credimus_trial *trial,
                           const uint32_t *columns, uint32_t count, uint8_t *ret_reports,
                           const char **ret_fault) MUST_USE;

#endif
