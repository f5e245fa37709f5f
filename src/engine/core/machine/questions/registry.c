#include "machine/questions/registry.h"

#include "base/check.h"
#include "crypto/merkle.h"
#include "crypto/short_hash.h"

/* Every byte that an entry takes in these tables is covered by its charge; slots are at most four to an entry. Only open
 * questions, which are charged much more, take slots as rounds. */
_Static_assert(sizeof(struct question_entry) + 2 * HASH_BYTES + 32 + 16 + 8 + 1 <= ENTRY_CHARGE,
               "the charge covers the tables");

/* At least two slots to an entry, so probes stay short. */
static size_t slots_of(uint32_t capacity) {
    size_t slots = 2;
    while (slots < 2 * (size_t)capacity) slots *= 2;
    return slots;
}

size_t registry_bytes(uint32_t capacity) {
    CHECK(capacity >= 1 && capacity <= QUESTIONS_MAX);
    return arena_rounded(capacity * sizeof(struct question_entry)) +
           2 * arena_rounded(slots_of(capacity) * sizeof(uint64_t)) + arena_rounded(due_bytes(capacity)) +
           arena_rounded(bitset_bytes(capacity)) + arena_rounded(merkle_tree_bytes(capacity)) +
           arena_rounded(capacity * sizeof(uint64_t));
}

static struct probe_table registry_table_of(struct arena *arena, uint32_t capacity) {
    return (struct probe_table){arena_need(arena, slots_of(capacity) * sizeof(uint64_t)), slots_of(capacity), 1};
}

void registry_init(struct registry *registry, struct arena *arena, uint32_t capacity) {
    registry->entries = arena_need(arena, capacity * sizeof(struct question_entry));
    registry->numbers = arena_need(arena, capacity * sizeof(uint64_t));
    registry->next_number = 0;
    registry->count = registry->standing = 0;
    registry->capacity = capacity;
    registry->ids = registry_table_of(arena, capacity);
    registry->rounds = registry_table_of(arena, capacity);
    due_init(&registry->due, arena_need(arena, due_bytes(capacity)), capacity);
    bitset_init(&registry->touched, arena_need(arena, bitset_bytes(capacity)), capacity);
    merkle_tree_init(&registry->tree, arena_need(arena, merkle_tree_bytes(capacity)), capacity);
}

/* The tables. */

static uint64_t registry_slot(const struct registry *registry, const struct question_id *id, uint32_t index) {
    return short_hash_of_digest(&registry->key, short_hash_fold_16(id->bytes)) << 32 | (index + 1);
}

static bool registry_search(const struct registry *registry, bool is_round, const struct question_id *id,
                            uint32_t *ret_index) {
    if (registry->count == 0) return false; /* a group with only subjects need not touch the tables */
    struct probe_table table = is_round ? registry->rounds : registry->ids;
    uint64_t hash = registry_slot(registry, id, 0) >> 32, slot;
    for (size_t at = hash; (slot = *probe_slot(table, at)) != 0; at++) {
        const struct question_entry *entry = &registry->entries[(uint32_t)slot - 1];
        if (slot >> 32 != hash || !question_id_equal(is_round ? &entry->first_round : &entry->id, id)) continue;
        *ret_index = (uint32_t)slot - 1;
        return true;
    }
    return false;
}

bool registry_find(const struct registry *registry, const struct question_id *id, uint32_t *ret_index) {
    if (registry->recent >= registry->count || !question_id_equal(&registry->entries[registry->recent].id, id))
        return registry_search(registry, false, id, ret_index);
    *ret_index = registry->recent;
    return true;
}

bool registry_find_round(const struct registry *registry, const struct question_id *first, uint32_t *ret_index) {
    return registry_search(registry, true, first, ret_index);
}

static void registry_unlist_round(struct registry *registry, uint32_t index) {
    const struct question_id *first = &registry->entries[index].first_round;
    uint32_t listed;
    if (registry_find_round(registry, first, &listed) && listed == index)
        probe_remove(registry->rounds, registry_slot(registry, first, index));
}

/* Of several rounds that are open at once, only one is listed, so that none can make a search long. */
static void registry_relist_round(struct registry *registry, uint32_t index) {
    const struct question_entry *entry = &registry->entries[index];
    uint32_t listed;
    if (question_id_equal(&entry->first_round, &entry->id)) return;
    if (entry->question == NULL) {
        registry_unlist_round(registry, index);
    } else if (!registry_find_round(registry, &entry->first_round, &listed)) {
        uint64_t slot = registry_slot(registry, &entry->first_round, index);
        *probe_find(registry->rounds, slot) = slot;
    }
}

static void registry_place(struct registry *registry, uint32_t index, const struct question_entry *entry,
                           uint64_t number) {
    uint64_t slot = registry_slot(registry, &entry->id, index);
    registry->entries[index] = *entry;
    registry->numbers[index] = number;
    registry->standing += entry->is_standing;
    *probe_find(registry->ids, slot) = slot;
    registry_relist_round(registry, index);
}

static void registry_vacate(struct registry *registry, uint32_t index) {
    const struct question_entry *entry = &registry->entries[index];
    if (!question_id_equal(&entry->first_round, &entry->id)) registry_unlist_round(registry, index);
    probe_remove(registry->ids, registry_slot(registry, &entry->id, index));
    due_set(&registry->due, index, DUE_NEVER);
    registry->standing -= entry->is_standing;
}

/* Entries. */

static void record_leaf(const struct question_entry *entry, struct hash *ret_hash) {
    merkle_leaf(slice_of(entry->record, entry->record_bytes), ret_hash);
}

static void registry_append(struct registry *registry, const struct question_entry *entry, uint64_t number) {
    struct hash leaf;
    uint32_t index;
    bool is_there = registry_find(registry, &entry->id, &index);
    CHECK(!registry_is_full(registry) && !is_there);
    index = registry->count++;
    registry_place(registry, index, entry, number);
    record_leaf(entry, &leaf);
    MUST(merkle_tree_append(&registry->tree, &leaf));
    bitset_set(&registry->touched, index);
}

void registry_add(struct registry *registry, const struct question_entry *entry) {
    registry_append(registry, entry, registry->next_number++);
}

void registry_move(struct registry *registry, struct arena *arena, uint32_t capacity) {
    const struct registry old = *registry;
    uint32_t index;
    registry_init(registry, arena, capacity);
    registry->next_number = old.next_number;
    for (uint32_t i = 0; i < old.count; i++) registry_append(registry, &old.entries[i], old.numbers[i]);
    while (bitset_take(&registry->touched, &index)) registry_schedule(registry, index);
}

void registry_remove(struct registry *registry, uint32_t index) {
    uint32_t last = registry->count - 1;
    registry_vacate(registry, index);
    if (index != last) {
        registry_vacate(registry, last);
        registry_place(registry, index, &registry->entries[last], registry->numbers[last]);
        registry_update(registry, index);
    }
    merkle_tree_truncate(&registry->tree, --registry->count);
}

void registry_sift(struct registry *registry, bool (*release)(void *context, uint32_t index), void *context) {
    uint32_t count = registry->count, index;
    while (bitset_take(&registry->touched, &index)) continue;
    for (uint32_t i = 0; i < count; i++) registry_vacate(registry, i);
    registry->count = 0;
    merkle_tree_truncate(&registry->tree, 0);
    for (uint32_t i = 0; i < count; i++) {
        if (release(context, i)) continue;
        struct question_entry entry = registry->entries[i];
        registry_append(registry, &entry, registry->numbers[i]);
    }
}

void registry_touch_due(struct registry *registry, uint64_t now_us, uint32_t most) {
    uint32_t index;
    for (; most > 0 && due_take(&registry->due, now_us, &index); most--) bitset_set(&registry->touched, index);
}

void registry_schedule(struct registry *registry, uint32_t index) {
    due_set(&registry->due, index, entry_next_due_us(&registry->entries[index]));
}

void registry_update(struct registry *registry, uint32_t index) {
    CHECK(index < registry->count);
    struct hash leaf;
    record_leaf(&registry->entries[index], &leaf);
    merkle_tree_set(&registry->tree, index, &leaf);
    registry_schedule(registry, index);
    registry_relist_round(registry, index);
}
