/* An item is represented by two 64-bit hashes, of its key and of its content. A client that finds a collision
 * confuses only its own member. */
#include "api/told.h"

#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "base/limits.h"
#include "base/probe.h"

_Static_assert(BATCH_ITEMS_MAX <= 1 << 16, "an index fits the low bits of a place");

enum { SLOTS_FIRST = 1024 };

/* 0 for a kind that is not remembered. A member proposes one thing at a time in an epoch. */
static uint64_t told_key_of(const struct hashed_item *hashed) {
    enum item_kind kind = hashed->item->kind;
    if (kind == ITEM_RECONFIGURE) return hashed_key_of_number(kind, hashed->item->reconfigure.epoch);
    return kind == ITEM_TELL || kind == ITEM_RETRACT || kind == ITEM_CLOSE ? hashed_item_key(hashed) : 0;
}

static uint64_t dedup_pack_place(struct told_place place) { return place.seq << 16 | place.index; }

/* Tables. */

static struct probe_table told_slots(const struct told_table *table) {
    return (struct probe_table){(uint64_t *)table->entries, table->slots, sizeof *table->entries / sizeof(uint64_t)};
}

static struct told_entry *entry_of(const struct told_table *table, uint64_t key) {
    return (struct told_entry *)probe_find(told_slots(table), key);
}

static const struct told_entry *dedup_find_entry(const struct told_table *table, uint64_t key) {
    if (table->slots == 0) return NULL;
    const struct told_entry *entry = entry_of(table, key);
    return entry->key == key ? entry : NULL;
}

/* False when memory runs out: then nothing more is remembered. */
static bool dedup_make_room(struct told_table *table) {
    if (table->count < table->slots / 2) return true;
    struct told_table wider = {.slots = table->slots == 0 ? SLOTS_FIRST : 2 * table->slots};
    wider.entries = calloc(wider.slots, sizeof *wider.entries);
    if (wider.entries == NULL) return false;
    probe_copy_all(told_slots(table), told_slots(&wider));
    wider.count = table->count;
    free(table->entries);
    *table = wider;
    return true;
}

static void dedup_erase_key(struct told_table *table, uint64_t key) {
    if (dedup_find_entry(table, key) == NULL) return;
    probe_remove(told_slots(table), key);
    table->count--;
}

static void grow_old(struct told *told) {
    free(told->old.entries);
    told->old = told->young;
    told->young = (struct told_table){0};
}

static void dedup_journal_key(struct told *told, uint64_t key) {
    if (told->journal_count == told->journal_capacity) {
        size_t capacity = told->journal_capacity == 0 ? 64 : 2 * told->journal_capacity;
        uint64_t *journal = realloc(told->journal, capacity * sizeof *journal);
        CHECK(journal != NULL);
        told->journal = journal;
        told->journal_capacity = capacity;
    }
    told->journal[told->journal_count++] = key;
}

void told_foresee(const struct told *told, const struct hashed_item *hashed) {
    if (told->young.slots > 0) PROBE_FORESEE(told_slots(&told->young), told_key_of(hashed));
}

void told_add(struct told *told, const struct hashed_item *hashed, struct told_place place) {
    uint64_t key = told_key_of(hashed);
    if (key == 0 || !dedup_make_room(&told->young)) return;
    struct told_entry *entry = entry_of(&told->young, key);
    /* A later item was accepted because the earlier one was refused. */
    if (entry->key == key && entry->place >= dedup_pack_place(place)) return;
    told->young.count += entry->key == 0;
    *entry = (struct told_entry){key, hashed_item_digest(hashed), dedup_pack_place(place)};
    dedup_journal_key(told, key);
}

void told_mark(struct told *told) {
    told->journal_count = 0;
    if (told->young.count >= TOLD_GENERATION) grow_old(told);
}

void told_rewind(struct told *told) {
    for (size_t i = 0; i < told->journal_count; i++) dedup_erase_key(&told->young, told->journal[i]);
    told->journal_count = 0;
}

static size_t refused_slot(uint64_t place) {
    return (size_t)(place * UINT64_C(0x9e3779b97f4a7c15) >> 40) % TOLD_REFUSED_SLOTS;
}

void told_refused(struct told *told, struct told_place place) {
    told->refused[refused_slot(dedup_pack_place(place))] = dedup_pack_place(place);
}

static const struct told_entry *dedup_look_up(const struct told *told, uint64_t key) {
    const struct told_entry *young = key != 0 ? dedup_find_entry(&told->young, key) : NULL;
    const struct told_entry *old = key != 0 ? dedup_find_entry(&told->old, key) : NULL;
    const struct told_entry *entry = young != NULL && (old == NULL || young->place > old->place) ? young : old;
    if (entry == NULL || told->refused[refused_slot(entry->place)] == entry->place) return NULL;
    return entry;
}

static bool is_retracted(const struct told *told, const struct hashed_item *hashed) {
    return hashed->item->kind == ITEM_TELL &&
           dedup_look_up(told, hashed_key_of(ITEM_RETRACT, &hashed->item->tell.question, &hashed->observation)) !=
               NULL;
}

enum told_answer told_find(const struct told *told, const struct hashed_item *hashed, struct told_place *ret_place) {
    const struct told_entry *entry = dedup_look_up(told, told_key_of(hashed));
    if (entry == NULL) return TOLD_UNKNOWN;
    *ret_place = (struct told_place){entry->place >> 16, (uint32_t)(entry->place & 0xffff)};
    if (entry->digest != hashed_item_digest(hashed)) return TOLD_OTHERWISE;
    return is_retracted(told, hashed) ? TOLD_RETRACTED : TOLD_SAME;
}

void told_free(struct told *told) {
    free(told->young.entries);
    free(told->old.entries);
    free(told->journal);
    *told = (struct told){0};
}
