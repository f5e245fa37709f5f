/* A bump allocator over the caller's region; a reset frees everything. Allocations are 16-byte aligned, not
 * zeroed. */
#ifndef BASE_ARENA_H
#define BASE_ARENA_H

#include <stddef.h>
#include <stdint.h>

struct arena {
    uint8_t *region;
    size_t capacity;
    size_t used;
};

/* `region` must outlive the arena and be aligned to 16 bytes. */
void arena_init(struct arena *arena, void *region, size_t capacity);
/* NULL when the region has no room left. */
void *arena_take(struct arena *arena, size_t bytes);
/* As arena_take, for a region sized with arena_rounded; CHECKs that there is room. */
void *arena_need(struct arena *arena, size_t bytes);

/* `bytes` rounded up to what arena_take uses: add these up to size a region. SIZE_MAX when it overflows. */
size_t arena_rounded(size_t bytes);

#endif
