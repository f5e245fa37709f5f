/* Questions ordered by the block time at which they are next due (docs/trust/protocol.md 5). An indexed binary heap: a time
 * changes in O(log n), and a block visits only the questions that are due. */
#ifndef MACHINE_DUE_H
#define MACHINE_DUE_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#define DUE_NEVER UINT64_MAX

struct due {
    uint64_t *time_us; /* by question, while it waits */
    uint32_t *heap;    /* question numbers, as a min-heap by time */
    uint32_t *place;   /* by question: heap index plus 1, or 0 if not scheduled */
    uint32_t count;
    uint32_t capacity;
};

/* Bytes that due_init needs for the questions 0 .. capacity - 1. */
size_t due_bytes(uint32_t capacity);
/* Starts empty. `memory` must be zeroed, aligned to 8, and outlive it. */
void due_init(struct due *due, void *memory, uint32_t capacity);
/* Schedules question `number` for `time_us`; DUE_NEVER cancels. */
void due_set(struct due *due, uint32_t number, uint64_t time_us);
/* The earliest scheduled time, or DUE_NEVER. */
uint64_t due_next_us(const struct due *due);
/* Removes the earliest question, if it is due by `now_us`. Ties go by number. */
bool due_take(struct due *due, uint64_t now_us, uint32_t *ret_number);

#endif
