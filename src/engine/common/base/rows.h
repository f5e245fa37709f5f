/* Tables with a column for each member, when a group gets more places. */
#ifndef BASE_ROWS_H
#define BASE_ROWS_H

#include <stddef.h>
#include <stdint.h>
#include <string.h>

/* Copies `rows` rows of `old_columns` cells to the start of as many longer ones. Returns `to`. */
static inline void *rows_widen(void *to, const void *from, size_t rows, size_t old_columns, size_t columns,
                               size_t cell_bytes) {
    for (size_t row = 0; row < rows; row++)
        memcpy((uint8_t *)to + row * columns * cell_bytes, (const uint8_t *)from + row * old_columns * cell_bytes,
               old_columns * cell_bytes);
    return to;
}

#endif
