/* Arrays on the heap that grow by one element at a time. */
#ifndef TEXT_ARRAY_H
#define TEXT_ARRAY_H

#include <stdlib.h>

#include "base/check.h"

/* Returns the array with room for the element at `count`. It doubles at each power of two, so no capacity is kept. */
static inline void *array_extended(void *array, size_t count, size_t each) {
    if ((count & (count - 1)) == 0) array = reallocarray(array, count == 0 ? 1 : 2 * count, each);
    CHECK(array != NULL);
    return array;
}

static inline void array_sort(void *array, size_t count, size_t each, int (*compare)(const void *, const void *)) {
    if (count > 1) qsort(array, count, each, compare);
}

#endif
