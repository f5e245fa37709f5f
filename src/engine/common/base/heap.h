/* A binary max-heap and heapsort over an array of any type: in place, O(n log n) for every input, and with the same
 * order on every platform, none of which qsort promises. Always inlined, so that each use is compiled for its type. */
#ifndef BASE_HEAP_H
#define BASE_HEAP_H

#include <stdbool.h>
#include <stddef.h>
#include <string.h>

#include "base/check.h"

#define HEAP_INLINE static inline __attribute__((always_inline))

enum { HEAP_ELEMENT_BYTES_MAX = 32 };

typedef bool heap_less(const void *a, const void *b);

/* Fills the hole at `root` with `element`, which lies outside the heap, moving larger children up. */
HEAP_INLINE void heap_sift_down(void *heap, size_t count, size_t size, heap_less *less, size_t root,
                                const void *element) {
    char *at = heap;
    for (size_t child = 2 * root + 1; child < count; child = 2 * root + 1) {
        if (child + 1 < count && less(at + child * size, at + (child + 1) * size)) child++;
        if (!less(element, at + child * size)) break;
        memcpy(at + root * size, at + child * size, size);
        root = child;
    }
    memcpy(at + root * size, element, size);
}

HEAP_INLINE void heap_build(void *heap, size_t count, size_t size, heap_less *less) {
    _Alignas(max_align_t) char moved[HEAP_ELEMENT_BYTES_MAX];
    CHECK(size <= sizeof moved);
    for (size_t root = count / 2; root-- > 0;) {
        memcpy(moved, (char *)heap + root * size, size);
        heap_sift_down(heap, count, size, less, root, moved);
    }
}

/* Adds `element`, which lies outside the array, to a heap of `count`. The array has room for one more. */
HEAP_INLINE void heap_push(void *heap, size_t count, size_t size, heap_less *less, const void *element) {
    char *at = heap;
    for (; count > 0 && less(at + (count - 1) / 2 * size, element); count = (count - 1) / 2)
        memcpy(at + count * size, at + (count - 1) / 2 * size, size);
    memcpy(at + count * size, element, size);
}

/* Moves the largest element to the last position; the count - 1 before it remain a heap. */
HEAP_INLINE void heap_pop(void *heap, size_t count, size_t size, heap_less *less) {
    _Alignas(max_align_t) char moved[HEAP_ELEMENT_BYTES_MAX];
    CHECK(size <= sizeof moved);
    if (count < 2) return;
    char *last = (char *)heap + (count - 1) * size;
    memcpy(moved, last, size);
    memcpy(last, heap, size);
    heap_sift_down(heap, count - 1, size, less, 0, moved);
}

/* Ascending, not stable. */
HEAP_INLINE void heap_sort(void *array, size_t count, size_t size, heap_less *less) {
    heap_build(array, count, size, less);
    for (; count > 1; count--) heap_pop(array, count, size, less);
}

#endif
