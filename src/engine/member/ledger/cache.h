/* Caches recent unexecuted batches, so executing them needs no file read. Bounded in bytes; the oldest is evicted
 * first. A batch that doesn't fit or can't be allocated is not cached. */
#ifndef LEDGER_CACHE_H
#define LEDGER_CACHE_H

#include <stdbool.h>

#include "ledger/write.h"

#define CACHE_BYTES_MAX (64u * 1024 * 1024)
/* Roughly one bucket per outstanding batch in a large group. */
enum { CACHE_BUCKETS = 4096 };

struct cache_entry {
    struct cache_entry *chain; /* same bucket */
    struct cache_entry *newer;
    struct cache_entry *older;
    size_t bytes; /* of the entry and its batch */
    struct hash hash;
    const struct write *batch; /* shared with ledger/pending.h */
};

struct cache {
    struct cache_entry *buckets[CACHE_BUCKETS];
    struct cache_entry *newest;
    struct cache_entry *oldest;
    size_t bytes;
};

/* A cache of zeros is empty. */
/* Retains a WRITE_BATCH made by pending_add; does nothing if it is already cached. */
void cache_put(struct cache *cache, const struct write *batch);
/* NULL when it is not there. Valid until the next put, drop or clear. */
const struct cache_entry *cache_get(const struct cache *cache, const struct hash *hash);
void cache_drop(struct cache *cache, const struct hash *hash);
void cache_clear(struct cache *cache);

#endif
