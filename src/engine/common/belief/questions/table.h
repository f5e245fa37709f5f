/* A question's evidence, indexed by (observation, member) or by observation alone.
 *
 * Retracted, sealed and void entries are needed to refuse repeats, so most questions only add entries. Standing
 * questions reuse expired ones; the table never shrinks. Entries live in chunks, never move, and are found through an
 * open-addressing index. The index layout and entry numbers affect only speed. All memory comes from the caller's
 * pool and is charged. */
#ifndef BELIEF_TABLE_H
#define BELIEF_TABLE_H

#include <stddef.h>
#include <stdint.h>

#include "base/bytes.h"
#include "base/pool.h"
#include "base/status.h"

/* A pool with a running total of allocations. */
struct holder {
    struct pool *pool;
    size_t *charge; /* pool_rounded bytes alive */
};

/* Returns zeroed memory, or NULL if the pool is full or the size exceeds any pool's limit. */
void *holder_take(struct holder holder, size_t bytes);
/* NULL is ignored. */
void holder_give(struct holder holder, void *piece, size_t bytes);

/* The common prefix of all entries. The question's mode defines `state` and what follows. */
struct table_entry {
    struct hash observation;
    uint32_t member; /* 0 where entries are per observation */
    uint32_t state;
};

#define TABLE_NONE UINT32_MAX
/* Three quarters of the slots that one piece of a pool holds. */
enum { TABLE_ENTRIES_MAX = 3 << 21 };

struct table {
    size_t entry_bytes; /* whole size of an entry, a multiple of 8 */
    uint64_t *slots;    /* high half: hash, low half: entry number + 1; 0 is empty */
    uint32_t slot_count;
    uint32_t count; /* entries, including free ones */
    uint8_t **chunks;
    uint32_t chunk_capacity;
    /* Head of the free list, as entry number + 1, linked through `member`; 0 if empty. */
    uint32_t free;
    const struct hash *key;      /* that of the pool in which it got its first slots */
    struct table_source *source; /* of a clone, otherwise NULL */
};

/* Marks a free entry; no mode uses this state. */
#define TABLE_FREE UINT32_MAX

void table_init(struct table *table, size_t entry_bytes);
/* Leaves an empty table. */
void table_free(struct table *table, struct holder holder);
/* A lazy copy; the pool must have room for a full one. The original is never written to, and must not change while
 * the copy is in use. */
void table_clone(const struct table *table, struct holder holder, struct table *copy);

/* The number of the entry, or TABLE_NONE. */
uint32_t table_find(const struct table *table, const struct hash *observation, uint32_t member);
/* Makes sure that the next table_add has room. STATUS_STATE_FULL. */
enum status table_reserve(struct table *table, struct holder holder) MUST_USE;
/* What that adds to the charge, besides a chunk and the first slots. */
size_t table_doubling_bytes(const struct table *table);
/* Reserves all entries of an empty table at once, with the same result as reserving them one by one. */
enum status table_expect(struct table *table, struct holder holder, uint32_t count) MUST_USE;
/* Adds free entries, up to `count` in total, to an empty table that has reserved that many. */
enum status table_widen(struct table *table, struct holder holder, uint32_t count) MUST_USE;
/* Prefetches a key's slots. Lookups are otherwise dominated by cache misses. */
void table_foresee(const struct table *table, const uint8_t observation[HASH_BYTES], uint32_t member);
/* Adds an entry that is not there yet, after table_reserve; what follows its key is zero. */
uint32_t table_add(struct table *table, const struct hash *observation, uint32_t member);
/* The next table_add reuses its number. */
void table_remove(struct table *table, uint32_t number);
/* Valid until the table is freed. */
struct table_entry *table_entry(const struct table *table, uint32_t number);

#endif
