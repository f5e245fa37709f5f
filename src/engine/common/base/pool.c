#include "base/pool.h"

#include <string.h>

#include "base/check.h"

enum { POOL_MAX_BITS = 26 };
enum { POOL_LINE_BYTES = 64, POOL_SLAB_BYTES = 1 << 14, POOL_AMPLE_BYTES = 1 << 22, POOL_STRIDE_BYTES = 1 << 18 };
/* In a pool that splits, a large piece that is given back may become the spare, from which small ones are cut. Otherwise
 * a table that doubles would leave as much unused memory behind as it has. The spare is at most a share of the region,
 * and its last crumb is lost; the class that is never used leaves room for both. */
enum { POOL_CRUMB_BYTES = 1 << 12, POOL_SPARE_BYTES_MIN = 1 << 18, POOL_SPARE_SHARE = 128 };

/* Class 2i is 16 * 2^i bytes, class 2i + 1 is 24 * 2^i rounded up to the alignment. */
static size_t class_bytes(size_t class) {
    size_t power = (size_t)POOL_MIN_BYTES << (class / 2);
    if (class % 2 == 0) return power;
    return (power + power / 2 + 15) & ~(size_t)15;
}

static size_t class_of(size_t bytes) {
    /* The class of the largest power of two below `bytes` is too small, so at most two steps remain. */
    size_t class = bytes > POOL_MIN_BYTES ? 2 * (size_t)(63 - __builtin_clzll((bytes - 1) / POOL_MIN_BYTES)) : 0;
    while (class_bytes(class) < bytes) class ++;
    return class;
}

void pool_init(struct pool *pool, void *region, size_t capacity) {
    *pool = (struct pool){.live = 0};
    pool_continue(pool, region, capacity);
}

void pool_continue(struct pool *pool, void *region, size_t capacity) {
    CHECK(region != NULL && (uintptr_t)region % 16 == 0);
    pool->region = region;
    pool->capacity = capacity;
    pool->used = 0;
    pool->announced = POOL_AMPLE_BYTES + -(uintptr_t)region % POOL_STRIDE_BYTES;
}

/* Extends the used part of the region, which has the room. */
static void pool_use(struct pool *pool, size_t bytes) {
    pool->used += bytes;
    if (pool->announce == NULL || pool->used <= pool->announced) return;
    size_t strides = (pool->used - pool->announced - 1) / POOL_STRIDE_BYTES + 1, ahead = strides * POOL_STRIDE_BYTES;
    if (ahead > pool->capacity - pool->announced) return;
    pool->announce(pool->region + pool->announced, ahead);
    pool->announced += ahead;
}

/* Pieces of one cache line, such as the nodes of tries, are cut many at a time. Each then takes one line and not two, and
 * they share few pages. The class that is never used, the third, leaves room for what this wastes. */
static void pool_cut_lines(struct pool *pool, size_t class) {
    if (pool->capacity - pool->used < POOL_AMPLE_BYTES) return;
    pool_use(pool, -(uintptr_t)(pool->region + pool->used) % POOL_LINE_BYTES + POOL_SLAB_BYTES);
    for (size_t back = POOL_LINE_BYTES; back <= POOL_SLAB_BYTES; back += POOL_LINE_BYTES) {
        uint8_t *piece = pool->region + pool->used - back;
        memcpy(piece, &pool->free[class], sizeof(void *));
        pool->free[class] = piece;
    }
}

void *pool_take_raw(struct pool *pool, size_t bytes) {
    CHECK(bytes > 0 && bytes <= (size_t)1 << POOL_MAX_BITS);
    size_t class = class_of(bytes);
    size_t size = class_bytes(class);
    if (size == POOL_LINE_BYTES && pool->free[class] == NULL) pool_cut_lines(pool, class);
    void *piece = pool->free[class];
    if (piece != NULL) {
        memcpy(&pool->free[class], piece, sizeof(void *));
        __builtin_prefetch(pool->free[class]);
    } else if (size <= POOL_CRUMB_BYTES && size <= pool->spare_bytes) {
        piece = pool->spare;
        pool->spare += size;
        pool->spare_bytes -= size;
    } else {
        if (size > pool->capacity - pool->used) return NULL;
        piece = pool->region + pool->used;
        pool_use(pool, size);
    }
    pool->live += size;
    return piece;
}

void *pool_take(struct pool *pool, size_t bytes) {
    void *piece = pool_take_raw(pool, bytes);
    if (piece != NULL) memset(piece, 0, bytes);
    return piece;
}

static bool pool_wants_spare(const struct pool *pool, size_t size) {
    return size >= POOL_SPARE_BYTES_MIN && pool->splits && size <= pool->capacity / POOL_SPARE_SHARE &&
           pool->spare_bytes < POOL_CRUMB_BYTES;
}

void pool_give(struct pool *pool, void *piece, size_t bytes) {
    if (piece == NULL) return;
    size_t class = class_of(bytes);
    size_t size = class_bytes(class);
    CHECK(pool->live >= size);
    pool->live -= size;
    if (pool_wants_spare(pool, size)) {
        pool->spare = piece;
        pool->spare_bytes = size;
        return;
    }
    memcpy(piece, &pool->free[class], sizeof(void *));
    pool->free[class] = piece;
}

size_t pool_region_bytes(size_t live_bytes) {
    /* A class holds at most live_bytes at its own peak, and only classes up to live_bytes can be used at all. */
    size_t classes =
        class_of(live_bytes < ((size_t)1 << POOL_MAX_BITS) ? live_bytes : (size_t)1 << POOL_MAX_BITS) + 1;
    return live_bytes * classes;
}
