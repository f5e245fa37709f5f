/* Files without ids are joined by the places of their rows. If both have a column such as a date or a prompt, it shows whether they are in the
 * same order. This keeps enough of such a column to tell, in fixed memory. Private to this room. */
#ifndef READER_ROW_ORDER_H
#define READER_ROW_ORDER_H

#include "base/bytes.h"

enum { ROW_ORDER_MARKS = 2048 };

/* All zeros is empty. */
struct row_order {
    uint64_t rows;
    uint64_t values, pairs; /* sums of hashes: of the values, and of each with its place */
    /* The rows whose value's hash begins with so many zeros. Every file thus keeps the same values. */
    unsigned zeros;
    uint32_t count;
    struct row_mark {
        uint64_t value, place, line;
    } marks[ROW_ORDER_MARKS];
};

uint64_t row_order_hash(struct slice text);
void row_order_add(struct row_order *order, struct slice value, uint64_t place, uint64_t line);
/* After the last row. */
void row_order_finish(struct row_order *order);

/* Whether `later` has the values of `earlier` in other places. Values that merely differ, as two models' remarks do, prove nothing. Nor do
 * repeated ones, unless the column `is_telling` and has each as often. `ret_line` gets a moved row's, if one was kept. */
bool row_order_differs(const struct row_order *earlier, const struct row_order *later, bool is_telling,
                       uint64_t *ret_line);

#endif
