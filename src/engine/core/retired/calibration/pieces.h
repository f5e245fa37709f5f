/* Allocates arrays from an arena. An arena without a region only adds up the sizes and returns NULL, so one function
 * can both measure and lay out this room's memory. */
#ifndef CALIBRATION_PIECES_H
#define CALIBRATION_PIECES_H

#include <stddef.h>

#include "base/arena.h"
#include "base/check.h"

/* The sizes come from a checked input, so they cannot overflow; running out of memory is a bug of ours. */
static inline void *pieces_take(struct arena *arena, size_t count, size_t bytes_each) {
    if (arena->region == NULL) {
        arena->used += arena_rounded(count * bytes_each);
        return NULL;
    }
    void *piece = arena_take(arena, count * bytes_each);
    CHECK(piece != NULL);
    return piece;
}

/* Allocates `count` elements of the type of *pointer. */
#define PIECES(arena, pointer, count) pieces_take(arena, count, sizeof *(pointer))

#endif
