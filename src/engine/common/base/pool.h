/* An allocator over the caller's region, for blocks of many sizes that are freed individually.
 *
 * Sizes are rounded up to a class (powers of two and the steps half-way between them), each class keeps a list of free
 * pieces. Whether an allocation succeeds depends on which classes were used before, so it must never affect replicated
 * state. Instead, the state charges live `pool_rounded` bytes to its own budget, and the region is sized so that the
 * budget always runs out first (pool_region_bytes). */
#ifndef BASE_POOL_H
#define BASE_POOL_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

enum { POOL_CLASSES = 48 };

struct pool {
    uint8_t *region;
    size_t capacity;
    size_t used; /* high-water mark of the region, bytes */
    size_t live; /* bytes handed out and not given back, rounded */
    /* Keys the hash tables that grow in it, so that nobody can choose names that collide. Borrowed; NULL: a known key. */
    const struct hash *table_key;
    /* Once the pool is large, this is told of the region's pages before their first use, many at a time. May be NULL. */
    void (*announce)(void *pages, size_t bytes);
    size_t announced; /* up to where in the region */
    bool splits;      /* may be set if the region is sized by pool_region_bytes, which leaves the room */
    uint8_t *spare;   /* the rest of a large piece that was given back */
    size_t spare_bytes;
    void *free[POOL_CLASSES]; /* lists of pieces given back, by class */
};

/* `region` must outlive the pool and be aligned to 16 bytes. */
void pool_init(struct pool *pool, void *region, size_t capacity);
/* Takes new pieces from another such region. Those of the old one stay valid, and are reused. */
void pool_continue(struct pool *pool, void *region, size_t capacity);
/* A piece of at least `bytes` (1 .. 2^26), cleared to zeros, aligned to 16 bytes; NULL when the region is used up. */
void *pool_take(struct pool *pool, size_t bytes);
/* The same without zeroing, so untouched pages cost nothing. Write before reading. */
void *pool_take_raw(struct pool *pool, size_t bytes);
/* Frees a block; `bytes` must match the allocation. NULL is ignored. */
void pool_give(struct pool *pool, void *piece, size_t bytes);

enum { POOL_MIN_BYTES = 16 };

/* What pool_take uses for `bytes`, the number that budgets are counted in: the next multiple of half the power of two
 * below, and of the alignment. */
static inline size_t pool_rounded(size_t bytes) {
    if (bytes <= POOL_MIN_BYTES) return POOL_MIN_BYTES;
    size_t mask = (((size_t)1 << (62 - __builtin_clzll(bytes - 1))) - 1) | (POOL_MIN_BYTES - 1);
    return (bytes + mask) & ~mask;
}

/* A region of this size never runs out while no more than `live_bytes` (rounded) are alive at any time. Mostly
 * untouched address space: each class may reach its peak at another time. */
size_t pool_region_bytes(size_t live_bytes);

#endif
