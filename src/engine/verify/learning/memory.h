/* libcredimus has no heap of its own, so what learns takes memory from the caller's (credimus/station.h). Any request can fail. */
#ifndef LEARNING_MEMORY_H
#define LEARNING_MEMORY_H

#include "base/bytes.h"
#include "base/num.h"
#include "credimus/station.h"

#define MEMORY_FAULT "heap: it has too little memory"

/* Uninitialised, so that untouched pages cost nothing. NULL on failure, and then `memory` stays as it was. */
static inline void *memory_resize(const struct credimus_heap *heap, void *memory, size_t count, size_t each) {
    size_t bytes;
    return num_mul_size(count, each, &bytes) ? heap->resize(memory, bytes > 0 ? bytes : 1) : NULL;
}

static inline void *memory_zeroed(const struct credimus_heap *heap, size_t count, size_t each) {
    void *memory = memory_resize(heap, NULL, count, each);
    return memory != NULL ? memset(memory, 0, count * each) : NULL;
}

/* Makes room for the element at `count` in the array that `array` points to, which grows by half. False on failure. */
static inline bool memory_grow(const struct credimus_heap *heap, void *array, size_t *capacity, size_t count,
                               size_t each) {
    void *elements;
    if (count < *capacity) return true;
    memcpy(&elements, array, sizeof elements);
    elements = memory_resize(heap, elements, count + count / 2 + 16, each);
    if (elements == NULL) return false;
    memcpy(array, &elements, sizeof elements);
    *capacity = count + count / 2 + 16;
    return true;
}

#endif
