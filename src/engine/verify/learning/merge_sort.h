/* A stable sort for rows that are mostly in order already, as a logger's are: those cost one comparison each. Always inlined, as
 * base/heap.h is. */
#ifndef LEARNING_MERGE_SORT_H
#define LEARNING_MERGE_SORT_H

#include "base/heap.h"
#include "learning/memory.h"

/* Merges the sorted runs before and from `middle`. `spare` has room for the first. */
HEAP_INLINE void merge_runs(char *begin, const char *middle, const char *end, size_t size, heap_less *less,
                            char *spare) {
    const char *left = memcpy(spare, begin, (size_t)(middle - begin)), *left_end = spare + (middle - begin);
    for (const char *right = middle; left < left_end; begin += size) {
        const bool takes_right = right < end && less(right, left);
        memcpy(begin, takes_right ? right : left, size);
        right += takes_right ? size : 0;
        left += takes_right ? 0 : size;
    }
}

/* False without memory. */
HEAP_INLINE bool merge_sort(void *array, size_t count, size_t size, heap_less *less,
                            const struct credimus_heap *heap) {
    char *all = array, *spare = NULL;
    for (size_t run = 1; run < count; run *= 2)
        for (size_t first = 0; first + run < count; first += 2 * run) {
            char *middle = all + (first + run) * size;
            if (!less(middle, middle - size)) continue;
            if (spare == NULL && (spare = memory_resize(heap, NULL, count, size)) == NULL) return false;
            merge_runs(all + first * size, middle, all + num_min_size(first + 2 * run, count) * size, size, less,
                       spare);
        }
    heap->release(spare);
    return true;
}

#endif
