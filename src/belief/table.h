/* A question's evidence, indexed by (observation, member) or by observation alone.
 *
 * What was retracted, sealed or void must stay known to be refused, so most questions only add entries. Standing ones remove what has aged,
 * and its place is taken by the next one: the table is as large as it ever had to be. Entries stay in chunks and never move; an
 * open-addressing index of hashes finds them. Neither the layout of the index nor the numbers of entries have an influence
 * on anything but time. Everything lives in a pool of the caller's, and every byte is charged. */
#ifndef BELIEF_TABLE_H
#define BELIEF_TABLE_H

#include <stddef.h>
#include <stdint.h>

#include "base/bytes.h"
#include "base/pool.h"
#include "base/status.h"

/* Pieces of a pool, and what they add up to. */
struct holder {
    struct pool *pool;
    size_t *charge; /* pool_rounded bytes alive */
};

/* NULL when the pool has no room or the piece would be too large for any pool. Cleared. */
void *holder_take(struct holder holder, size_t bytes);
/* NULL is ignored. */
void holder_give(struct holder holder, void *piece, size_t bytes);

/* How every entry begins. `state` and what follows it belong to the mode of the question. */
struct table_entry {
    struct hash observation;
    uint32_t member; /* 0 where entries are per observation */
    uint32_t state;
};

#define TABLE_NONE UINT32_MAX

struct table {
    size_t entry_bytes; /* whole size of an entry, a multiple of 8 */
    uint64_t *slots;    /* high half: hash, low half: entry number + 1; 0 is empty */
    uint32_t slot_count;
    uint32_t count; /* entries, the free places included */
    uint8_t **chunks;
    uint32_t chunk_capacity;
    /* A free place, its number + 1, each with the next one in `member`; 0: there is none. */
    uint32_t free;
    struct table_source *source; /* of a clone, otherwise NULL */
};

/* The state of a free place; no mode has it. */
#define TABLE_FREE UINT32_MAX

void table_init(struct table *table, size_t entry_bytes);
/* Gives everything back and leaves an empty table. */
void table_free(struct table *table, struct holder holder);
/* A lazy copy. The original is never written to, and must stay as it is while the copy is used; the pool has room for all of it. */
void table_clone(const struct table *table, struct holder holder, struct table *copy);

/* The number of the entry, or TABLE_NONE. */
uint32_t table_find(const struct table *table, const struct hash *observation, uint32_t member);
/* Makes sure that the next table_add has room. STATUS_STATE_FULL. */
enum status table_reserve(struct table *table, struct holder holder) MUST_USE;
/* Reserves all entries of an empty table at once, with the same result as reserving them one by one. */
enum status table_expect(struct table *table, struct holder holder, uint32_t count) MUST_USE;
/* Adds free places, up to `count` in all, to an empty table that has reserved that many. */
enum status table_widen(struct table *table, struct holder holder, uint32_t count) MUST_USE;
/* This key is looked for soon: a hint for the processor's cache, without which most of the time would go by waiting for memory. */
void table_foresee(const struct table *table, const uint8_t observation[HASH_BYTES], uint32_t member);
/* Adds an entry that is not there yet, after table_reserve; what follows its key is zero. */
uint32_t table_add(struct table *table, const struct hash *observation, uint32_t member);
/* Takes it out; its number is the next one's that is added. */
void table_remove(struct table *table, uint32_t number);
/* Valid until the table is freed. */
struct table_entry *table_entry(const struct table *table, uint32_t number);

#endif
