/* All past readings of one sensor, on all assets. They are added as a file has them, and then put in order. */
#ifndef LEARNING_COLUMN_H
#define LEARNING_COLUMN_H

#include "base/status.h"
#include "credimus/dataset.h"
#include "wire/questions/period.h"

/* All zeros is empty. */
struct dataset_column {
    struct credimus_dataset_reading *readings;
    size_t count, capacity;
    /* By their fate: how many were left out, and the time of the first. */
    uint64_t left_out[CREDIMUS_READING_FATES], first_us[CREDIMUS_READING_FATES];
};

/* False without memory. */
bool column_add(struct dataset_column *column, struct period period, struct credimus_dataset_reading reading,
                const struct credimus_heap *heap) MUST_USE;
/* Sorts by time and asset, and leaves out repeated readings and hours. STATUS_CONFLICT: two readings with that time differ.
 * STATUS_NO_SPACE. */
enum status column_settle(struct dataset_column *column, const struct credimus_heap *heap,
                          uint64_t *ret_conflict_us) MUST_USE;

/* Several settled columns, read period by period. */
struct column_cursor {
    const struct credimus_dataset_reading *at, *end;
};
static inline struct column_cursor column_cursor_of(const struct dataset_column *column) {
    return (struct column_cursor){column->readings,
                                  column->count > 0 ? column->readings + column->count : column->readings};
}
/* The start of the earliest period that has a reading left. False if there is none. */
bool column_next_period(const struct column_cursor *cursors, uint32_t count, struct period period,
                        uint64_t *ret_start_us);

#endif
