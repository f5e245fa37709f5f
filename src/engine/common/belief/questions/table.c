#include "belief/questions/table.h"

#include <string.h>

#include "base/check.h"
#include "base/num.h"
#include "base/probe.h"
#include "crypto/short_hash.h"

enum { CHUNK_ENTRIES = 16, SLOTS_FIRST = 16, CHUNKS_FIRST = 4, PIECE_BYTES_MAX = 1 << 26 };
_Static_assert(TABLE_ENTRIES_MAX == PIECE_BYTES_MAX / sizeof(uint64_t) / 4 * 3, "the slots limit the entries");

void *holder_take(struct holder holder, size_t bytes) {
    if (bytes == 0 || bytes > PIECE_BYTES_MAX) return NULL;
    void *piece = pool_take(holder.pool, bytes);
    if (piece != NULL) *holder.charge += pool_rounded(bytes);
    return piece;
}

void holder_give(struct holder holder, void *piece, size_t bytes) {
    if (piece == NULL) return;
    *holder.charge -= pool_rounded(bytes);
    pool_give(holder.pool, piece, bytes);
}

void table_init(struct table *table, size_t entry_bytes) {
    CHECK(entry_bytes >= sizeof(struct table_entry) && entry_bytes % 8 == 0);
    *table = (struct table){.entry_bytes = entry_bytes};
}

static uint32_t chunk_count(const struct table *table) { return (table->count + CHUNK_ENTRIES - 1) / CHUNK_ENTRIES; }

static size_t table_chunk_bytes(const struct table *table) { return CHUNK_ENTRIES * table->entry_bytes; }

/* Clones have the layout and the charge of a full copy, but fetch chunks and blocks of slots at their first use. */

enum { TABLE_BLOCK_SLOTS = 512 };

struct table_source {
    struct table table;
    struct pool *pool;
    bool is_fetched[]; /* for each block of slots */
};

static size_t table_source_bytes(const struct table *original) {
    return sizeof(struct table_source) + original->slot_count / TABLE_BLOCK_SLOTS + 1;
}

static bool table_shares_chunk(const struct table *table, uint32_t chunk) {
    return table->source != NULL && chunk < table->source->table.chunk_capacity && table->chunks[chunk] != NULL &&
           table->chunks[chunk] == table->source->table.chunks[chunk];
}

static void table_fetch_chunk(const struct table *table, uint32_t chunk) {
    uint8_t *own = pool_take_raw(table->source->pool, table_chunk_bytes(table));
    CHECK(own != NULL);
    table->chunks[chunk] = memcpy(own, table->chunks[chunk], table_chunk_bytes(table));
}

/* An index that has grown was fetched whole. */
static bool table_shares_slots(const struct table *table) {
    return table->source != NULL && table->slot_count == table->source->table.slot_count;
}

static uint64_t table_fetch_slot(const struct table *table, uint32_t at) {
    uint32_t block = at / TABLE_BLOCK_SLOTS, first = block * TABLE_BLOCK_SLOTS;
    size_t bytes = num_min_size(TABLE_BLOCK_SLOTS, table->slot_count) * sizeof *table->slots;
    if (!table->source->is_fetched[block]) memcpy(&table->slots[first], &table->source->table.slots[first], bytes);
    table->source->is_fetched[block] = true;
    return table->slots[at];
}

/* The slots that finding, adding or removing can touch: from the hash's own up to the first empty one. */
static void table_fetch_cluster(const struct table *table, uint32_t hash) {
    while (table_shares_slots(table) && table_fetch_slot(table, hash & (table->slot_count - 1)) != 0) hash++;
}

void table_free(struct table *table, struct holder holder) {
    size_t chunk_charge = pool_rounded(table_chunk_bytes(table));
    for (uint32_t i = 0; i < table->chunk_capacity; i++) {
        if (table_shares_chunk(table, i))
            *holder.charge -= chunk_charge;
        else
            holder_give(holder, table->chunks[i], table_chunk_bytes(table));
    }
    holder_give(holder, table->chunks, table->chunk_capacity * sizeof *table->chunks);
    holder_give(holder, table->slots, table->slot_count * sizeof *table->slots);
    if (table->source != NULL) pool_give(holder.pool, table->source, table_source_bytes(&table->source->table));
    table_init(table, table->entry_bytes);
}

static void *table_take_raw(struct holder holder, size_t bytes) {
    if (bytes == 0) return NULL;
    void *piece = pool_take_raw(holder.pool, bytes);
    CHECK(piece != NULL);
    *holder.charge += pool_rounded(bytes);
    return piece;
}

void table_clone(const struct table *table, struct holder holder, struct table *copy) {
    struct table_source *source = pool_take(holder.pool, table_source_bytes(table));
    CHECK(source != NULL && table->source == NULL);
    source->table = *copy = *table;
    source->pool = holder.pool;
    copy->source = source;
    copy->slots = table_take_raw(holder, table->slot_count * sizeof *copy->slots);
    copy->chunks = table_take_raw(holder, table->chunk_capacity * sizeof *copy->chunks);
    if (copy->chunks == NULL) return;
    memcpy(copy->chunks, table->chunks, table->chunk_capacity * sizeof *copy->chunks);
    uint32_t chunks = chunk_count(table);
    if (chunks < table->chunk_capacity && table->chunks[chunks] != NULL) chunks++; /* reserved, and still empty */
    *holder.charge += chunks * pool_rounded(table_chunk_bytes(table));
}

/* Entries. */

/* The result differs between members; only the layout of the index depends on it. */
static uint32_t key_hash(const struct table *table, const struct hash *observation, uint32_t member) {
    uint64_t words[HASH_BYTES / sizeof(uint64_t)];
    memcpy(words, observation->bytes, sizeof words);
    uint64_t folded = words[0] ^ words[1] ^ words[2] ^ words[3] ^ member;
    return (uint32_t)short_hash_of_digest(table->key, folded);
}

struct table_entry *table_entry(const struct table *table, uint32_t number) {
    CHECK(number < table->count);
    if (table_shares_chunk(table, number / CHUNK_ENTRIES)) table_fetch_chunk(table, number / CHUNK_ENTRIES);
    uint8_t *chunk = table->chunks[number / CHUNK_ENTRIES];
    return (struct table_entry *)(void *)(chunk + (number % CHUNK_ENTRIES) * table->entry_bytes);
}

uint32_t table_find(const struct table *table, const struct hash *observation, uint32_t member) {
    if (table->slot_count == 0) return TABLE_NONE;
    uint32_t hash = key_hash(table, observation, member);
    uint32_t mask = table->slot_count - 1;
    table_fetch_cluster(table, hash);
    for (uint32_t at = hash & mask; table->slots[at] != 0; at = (at + 1) & mask) {
        if ((uint32_t)(table->slots[at] >> 32) != hash) continue;
        uint32_t number = (uint32_t)table->slots[at] - 1;
        const struct table_entry *entry = table_entry(table, number);
        if (entry->member == member && hash_equal(&entry->observation, observation)) return number;
    }
    return TABLE_NONE;
}

static struct probe_table table_index(const struct table *table) {
    return (struct probe_table){table->slots, table->slot_count, 1};
}

/* What the index holds for an entry. */
static uint64_t table_slot_of(const struct table *table, const struct table_entry *entry, uint32_t number) {
    return (uint64_t)key_hash(table, &entry->observation, entry->member) << 32 | (number + 1);
}

static enum status grow_slots(struct table *table, struct holder holder) {
    uint32_t wider = table->slot_count == 0 ? SLOTS_FIRST : table->slot_count * 2;
    uint64_t *slots = holder_take(holder, wider * sizeof *slots);
    if (slots == NULL) return STATUS_STATE_FULL;
    for (uint32_t at = 0; table_shares_slots(table) && at < table->slot_count; at += TABLE_BLOCK_SLOTS)
        (void)table_fetch_slot(table, at);
    probe_copy_all(table_index(table), (struct probe_table){slots, wider, 1});
    holder_give(holder, table->slots, table->slot_count * sizeof *table->slots);
    if (table->slot_count == 0) table->key = holder.pool->table_key;
    table->slots = slots;
    table->slot_count = wider;
    return STATUS_OK;
}

enum status table_expect(struct table *table, struct holder holder, uint32_t count) {
    CHECK(table->slot_count == 0);
    uint64_t slots = SLOTS_FIRST;
    if (count == 0) return STATUS_OK;
    while ((uint64_t)count * 4 > slots * 3) slots *= 2;
    if (slots > PIECE_BYTES_MAX / sizeof *table->slots) return STATUS_STATE_FULL;
    table->slots = holder_take(holder, slots * sizeof *table->slots);
    if (table->slots == NULL) return STATUS_STATE_FULL;
    table->slot_count = (uint32_t)slots;
    table->key = holder.pool->table_key;
    return STATUS_OK;
}

void table_foresee(const struct table *table, const uint8_t observation[HASH_BYTES], uint32_t member) {
    struct hash key;
    if (table->slot_count == 0) return;
    memcpy(key.bytes, observation, HASH_BYTES);
    size_t home = key_hash(table, &key, member);
    __builtin_prefetch(probe_slot(table_index(table), home));
    __builtin_prefetch(probe_slot(table_index(table), home + 8)); /* a search often runs into the next cache line */
}

static enum status grow_chunks(struct table *table, struct holder holder) {
    uint32_t wider = table->chunk_capacity == 0 ? CHUNKS_FIRST : table->chunk_capacity * 2;
    uint8_t **chunks = holder_take(holder, wider * sizeof *chunks);
    if (chunks == NULL) return STATUS_STATE_FULL;
    if (table->chunk_capacity > 0) memcpy(chunks, table->chunks, table->chunk_capacity * sizeof *chunks);
    holder_give(holder, table->chunks, table->chunk_capacity * sizeof *chunks);
    table->chunks = chunks;
    table->chunk_capacity = wider;
    return STATUS_OK;
}

static enum status reserve_chunk(struct table *table, struct holder holder) {
    if (table->count < chunk_count(table) * CHUNK_ENTRIES) return STATUS_OK;
    uint32_t chunk = table->count / CHUNK_ENTRIES;
    if (chunk == table->chunk_capacity) TRY(grow_chunks(table, holder));
    if (table->chunks[chunk] != NULL) return STATUS_OK;
    table->chunks[chunk] = holder_take(holder, table_chunk_bytes(table));
    return table->chunks[chunk] == NULL ? STATUS_STATE_FULL : STATUS_OK;
}

static bool table_lacks_slots(const struct table *table) {
    return (uint64_t)(table->count + 1) * 4 > (uint64_t)table->slot_count * 3;
}

size_t table_doubling_bytes(const struct table *table) {
    if (table->free != 0) return 0;
    bool lacks_chunks = table->count == table->chunk_capacity * CHUNK_ENTRIES;
    return (table_lacks_slots(table) ? table->slot_count * sizeof *table->slots : 0) +
           (lacks_chunks ? table->chunk_capacity * sizeof *table->chunks : 0);
}

enum status table_reserve(struct table *table, struct holder holder) {
    if (table->free != 0) return STATUS_OK;
    if (table_lacks_slots(table)) TRY(grow_slots(table, holder));
    return reserve_chunk(table, holder);
}

static void table_free_place(struct table *table, uint32_t number) {
    struct table_entry *entry = table_entry(table, number);
    entry->state = TABLE_FREE;
    entry->member = table->free;
    table->free = number + 1;
}

enum status table_widen(struct table *table, struct holder holder, uint32_t count) {
    while (table->count < count) {
        TRY(reserve_chunk(table, holder));
        table_free_place(table, table->count++);
    }
    return STATUS_OK;
}

/* Returns a cleared free entry, or appends one. */
static uint32_t table_take_place(struct table *table) {
    if (table->free == 0) {
        CHECK((uint64_t)(table->count + 1) * 4 <= (uint64_t)table->slot_count * 3);
        return table->count++;
    }
    uint32_t number = table->free - 1;
    struct table_entry *entry = table_entry(table, number);
    table->free = entry->member;
    memset(entry, 0, table->entry_bytes);
    return number;
}

uint32_t table_add(struct table *table, const struct hash *observation, uint32_t member) {
    uint32_t number = table_take_place(table);
    struct table_entry *entry = table_entry(table, number);
    entry->observation = *observation;
    entry->member = member;
    uint64_t slot = table_slot_of(table, entry, number);
    table_fetch_cluster(table, (uint32_t)(slot >> 32));
    *probe_find(table_index(table), slot) = slot;
    return number;
}

void table_remove(struct table *table, uint32_t number) {
    struct table_entry *entry = table_entry(table, number);
    CHECK(entry->state != TABLE_FREE);
    uint64_t slot = table_slot_of(table, entry, number);
    table_fetch_cluster(table, (uint32_t)(slot >> 32));
    probe_remove(table_index(table), slot);
    table_free_place(table, number);
}
