/* The inside of a dataset (credimus/dataset.h), for the trial and for the readers of files, which fill it a row at a time. */
#ifndef LEARNING_DATASET_H
#define LEARNING_DATASET_H

#include "arrays/backtest.h"
#include "learning/column.h"
#include "learning/truths.h"

/* The questions of a trial, in the order of sealing. */
struct dataset_questions {
    size_t count, capacity;
    uint64_t *starts_us;
    uint32_t *assets;
    int8_t *truths, *verdicts;
    uint8_t *reasons;
    uint32_t *arrivals, *order; /* as in struct backtest_plan */
};

struct credimus_dataset {
    struct timeline truths; /* with the terms */
    bool is_settled, is_spent;
    uint32_t columns_count;
    size_t columns_capacity;
    struct dataset_column *columns;
    struct dataset_questions questions;
    struct credimus_backtest_record record;
};

/* Adds it, and those before it, if it is new. NULL without memory, or beyond the limit. It moves when another is added. */
struct dataset_column *dataset_column_at(struct credimus_dataset *dataset, uint32_t column);
/* Of all columns and the truths, unless the caller has done that. Their errors. Nothing can be added after it. */
enum status dataset_settle(struct credimus_dataset *dataset, uint64_t *ret_conflict_us,
                           const char **ret_fault) MUST_USE;

#endif
