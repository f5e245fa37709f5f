/* A chained hash table and a list by age. Keys are SHA-256 hashes of signed headers, so their first bytes spread
 * well; a member that grinds collisions gets at most LANE_OUTSTANDING_MAX batches into the table. */
#include "ledger/cache.h"

#include <stdlib.h>

#include "ledger/pending.h"

static struct cache_entry **cache_bucket_of(struct cache *cache, const struct hash *hash) {
    uint32_t index = (uint32_t)hash->bytes[0] << 8 | hash->bytes[1];
    return &cache->buckets[index % CACHE_BUCKETS];
}

const struct cache_entry *cache_get(const struct cache *cache, const struct hash *hash) {
    uint32_t index = (uint32_t)hash->bytes[0] << 8 | hash->bytes[1];
    const struct cache_entry *entry = cache->buckets[index % CACHE_BUCKETS];
    while (entry != NULL && !hash_equal(&entry->hash, hash)) entry = entry->chain;
    return entry;
}

void cache_drop(struct cache *cache, const struct hash *hash) {
    struct cache_entry **link = cache_bucket_of(cache, hash);
    while (*link != NULL && !hash_equal(&(*link)->hash, hash)) link = &(*link)->chain;
    struct cache_entry *entry = *link;
    if (entry == NULL) return;
    *link = entry->chain;
    if (entry->newer != NULL) entry->newer->older = entry->older;
    if (entry->older != NULL) entry->older->newer = entry->newer;
    if (cache->newest == entry) cache->newest = entry->older;
    if (cache->oldest == entry) cache->oldest = entry->newer;
    cache->bytes -= entry->bytes;
    pending_release(entry->batch);
    free(entry);
}

void cache_put(struct cache *cache, const struct write *batch) {
    const struct hash *hash = &batch->batch.hash;
    size_t bytes = sizeof(struct cache_entry) + sizeof *batch;
    for (size_t i = 0; i < WRITE_PIECES; i++) bytes += batch->pieces[i].bytes;
    if (bytes > CACHE_BYTES_MAX || cache_get(cache, hash) != NULL) return;
    while (cache->bytes + bytes > CACHE_BYTES_MAX) {
        struct hash oldest = cache->oldest->hash;
        cache_drop(cache, &oldest);
    }
    struct cache_entry *entry = malloc(sizeof *entry);
    if (entry == NULL) return;
    struct cache_entry **bucket = cache_bucket_of(cache, hash);
    *entry = (struct cache_entry){.chain = *bucket, .older = cache->newest, .bytes = bytes, .hash = *hash};
    entry->batch = batch;
    pending_retain(batch);
    *bucket = entry;
    if (cache->newest != NULL) cache->newest->newer = entry;
    if (cache->oldest == NULL) cache->oldest = entry;
    cache->newest = entry;
    cache->bytes += bytes;
}

void cache_clear(struct cache *cache) {
    struct cache_entry *entry = cache->newest;
    while (entry != NULL) {
        struct cache_entry *older = entry->older;
        pending_release(entry->batch);
        free(entry);
        entry = older;
    }
    *cache = (struct cache){.bytes = 0};
}
