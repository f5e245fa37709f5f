#include "machine/registry.h"

#include "base/check.h"
#include "crypto/merkle.h"
#include "crypto/short_hash.h"

/* Every byte that an entry takes in these tables is covered by its charge; slots are at most four to an entry. */
_Static_assert(sizeof(struct question_entry) + 2 * HASH_BYTES + 16 + 16 + 8 + 1 <= ENTRY_CHARGE,
               "the charge covers the tables");

/* At least two slots to an entry, so probes stay short. */
static uint32_t slots_of(uint32_t capacity) {
    uint32_t slots = 2;
    while (slots < 2 * capacity) slots *= 2;
    return slots;
}

size_t registry_bytes(uint32_t capacity) {
    CHECK(capacity >= 1 && capacity <= QUESTIONS_MAX);
    return arena_rounded(capacity * sizeof(struct question_entry)) +
           arena_rounded(slots_of(capacity) * sizeof(uint32_t)) + arena_rounded(due_bytes(capacity)) +
           arena_rounded(bitset_bytes(capacity)) + arena_rounded(merkle_tree_bytes(capacity)) +
           arena_rounded(capacity * sizeof(uint64_t));
}

void registry_init(struct registry *registry, struct arena *arena, uint32_t capacity) {
    registry->entries = arena_need(arena, capacity * sizeof(struct question_entry));
    registry->numbers = arena_need(arena, capacity * sizeof(uint64_t));
    registry->next_number = 0;
    registry->count = 0;
    registry->capacity = capacity;
    registry->slots = arena_need(arena, slots_of(capacity) * sizeof(uint32_t));
    registry->slot_mask = slots_of(capacity) - 1;
    due_init(&registry->due, arena_need(arena, due_bytes(capacity)), capacity);
    bitset_init(&registry->touched, arena_need(arena, bitset_bytes(capacity)), capacity);
    merkle_tree_init(&registry->tree, arena_need(arena, merkle_tree_bytes(capacity)), capacity);
}

static uint32_t first_slot(const struct registry *registry, const struct question_id *id) {
    return (uint32_t)short_hash(&registry->key, slice_of(id->bytes, sizeof id->bytes)) & registry->slot_mask;
}

/* The slot of the question, or the empty one where it would go. */
static uint32_t registry_slot_of(const struct registry *registry, const struct question_id *id) {
    uint32_t at = first_slot(registry, id);
    while (registry->slots[at] != 0 && !question_id_equal(&registry->entries[registry->slots[at] - 1].id, id))
        at = (at + 1) & registry->slot_mask;
    return at;
}

bool registry_find(const struct registry *registry, const struct question_id *id, uint32_t *ret_index) {
    uint32_t found = registry->slots[registry_slot_of(registry, id)];
    if (found == 0) return false;
    *ret_index = found - 1;
    return true;
}

static void record_leaf(const struct question_entry *entry, struct hash *ret_hash) {
    merkle_leaf(slice_of(entry->record, entry->record_bytes), ret_hash);
}

static void registry_append(struct registry *registry, const struct question_entry *entry, uint64_t number) {
    struct hash leaf;
    uint32_t slot = registry_slot_of(registry, &entry->id);
    CHECK(!registry_is_full(registry) && registry->slots[slot] == 0);
    uint32_t index = registry->count++;
    registry->entries[index] = *entry;
    registry->numbers[index] = number;
    registry->slots[slot] = index + 1;
    record_leaf(entry, &leaf);
    MUST(merkle_tree_append(&registry->tree, &leaf));
    bitset_set(&registry->touched, index);
}

void registry_add(struct registry *registry, const struct question_entry *entry) {
    registry_append(registry, entry, registry->next_number++);
}

void registry_sift(struct registry *registry, bool (*release)(void *context, struct question_entry *entry),
                   void *context) {
    uint32_t count = registry->count, index;
    while (bitset_take(&registry->touched, &index)) continue;
    memset(registry->slots, 0, (registry->slot_mask + (size_t)1) * sizeof *registry->slots);
    merkle_tree_init(&registry->tree, registry->tree.nodes, registry->capacity);
    registry->count = 0;
    for (uint32_t i = 0; i < count; i++) {
        struct question_entry entry = registry->entries[i];
        due_set(&registry->due, i, DUE_NEVER);
        if (!release(context, &entry)) registry_append(registry, &entry, registry->numbers[i]);
    }
}

void registry_touch_due(struct registry *registry, uint64_t now_us) {
    uint32_t index;
    while (due_take(&registry->due, now_us, &index)) bitset_set(&registry->touched, index);
}

void registry_update(struct registry *registry, uint32_t index) {
    CHECK(index < registry->count);
    const struct question_entry *entry = &registry->entries[index];
    struct hash leaf;
    record_leaf(entry, &leaf);
    merkle_tree_set(&registry->tree, index, &leaf);
    due_set(&registry->due, index, entry_next_due_us(entry));
}
