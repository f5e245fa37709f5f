/* An item is represented by two 64-bit hashes, of its key and of its content. A client that finds a collision
 * confuses only its own member. */
#include "index/dedup.h"

#include <stdlib.h>
#include <string.h>

#include "api/finding.h"
#include "base/check.h"
#include "base/limits.h"
#include "base/probe.h"
#include "base/region.h"
#include "wire/juries/round.h"

_Static_assert(BATCH_ITEMS_MAX <= 1 << 16, "an index fits the low bits of a place");

enum { SLOTS_FIRST = 1024 };

bool dedup_remembers(enum item_kind kind) {
    return kind == ITEM_TELL || kind == ITEM_RETRACT || kind == ITEM_CLOSE || kind == ITEM_RECONFIGURE ||
           kind == ITEM_TRUTH;
}

bool dedup_is_report_on_case(const struct item_tell *tell) {
    return tell->loglik_count > 1 && tell->loglik_count <= TRACK_HYPOTHESES_MAX && tell->subject.topic.bytes > 0 &&
           slice_equal(tell->observation, slice_of_text(ROUND_REPORT));
}

/* The member reports for its hosts by comparing with the state, so there is no retry to recognise. */
static bool dedup_is_of_hosts(const struct item *item) {
    return item->kind == ITEM_TELL && item->tell.subject.text.bytes > 0 &&
           slice_equal(item->tell.observation, slice_of_text(HOSTS_OBSERVATION));
}

/* 0 for an item that is not remembered. A member proposes one thing at a time in an epoch. */
static uint64_t dedup_key_of(const struct hashed_item *hashed) {
    enum item_kind kind = hashed->item->kind;
    if (kind == ITEM_RECONFIGURE) return hashed_key_of_number(kind, hashed->item->reconfigure.epoch);
    return dedup_remembers(kind) && !dedup_is_of_hosts(hashed->item) ? hashed_item_key(hashed) : 0;
}

static uint64_t dedup_pack_place(struct dedup_place place) { return place.seq << 16 | place.index; }

/* Tables. */

static struct probe_table dedup_slots(const struct dedup_table *table) {
    return (struct probe_table){(uint64_t *)table->entries, table->slots, sizeof *table->entries / sizeof(uint64_t)};
}

static struct dedup_entry *entry_of(const struct dedup_table *table, uint64_t key) {
    return (struct dedup_entry *)probe_find(dedup_slots(table), key);
}

static const struct dedup_entry *dedup_find_entry(const struct dedup_table *table, uint64_t key) {
    if (table->slots == 0) return NULL;
    const struct dedup_entry *entry = entry_of(table, key);
    return entry->key == key ? entry : NULL;
}

static size_t dedup_table_bytes(const struct dedup_table *table) { return table->slots * sizeof *table->entries; }

static void dedup_free_table(const struct dedup_table *table) {
    region_give(table->entries, dedup_table_bytes(table));
}

/* False when memory runs out: then nothing more is remembered. A generation ends only between requests, so the last one may fill
 * its table beyond a half. */
static bool dedup_make_room(struct dedup_table *table, uint32_t generation) {
    if (table->count < (table->count < generation ? table->slots / 2 : table->slots / 8 * 7)) return true;
    struct dedup_table wider = {.slots = table->slots == 0 ? SLOTS_FIRST : 2 * table->slots};
    wider.entries = region_take(dedup_table_bytes(&wider));
    if (wider.entries == NULL) return false;
    region_populate(wider.entries, dedup_table_bytes(&wider));
    probe_copy_all(dedup_slots(table), dedup_slots(&wider));
    wider.count = table->count;
    dedup_free_table(table);
    *table = wider;
    return true;
}

static void dedup_erase_key(struct dedup_table *table, uint64_t key) {
    if (dedup_find_entry(table, key) == NULL) return;
    probe_remove(dedup_slots(table), key);
    table->count--;
}

static void grow_old(struct dedup_table *young, struct dedup_table *old) {
    dedup_free_table(old);
    *old = *young;
    *young = (struct dedup_table){0};
}

static void dedup_journal_key(struct dedup *dedup, uint64_t key) {
    if (dedup->journal_count == dedup->journal_capacity) {
        size_t capacity = dedup->journal_capacity == 0 ? 64 : 2 * dedup->journal_capacity;
        uint64_t *journal = realloc(dedup->journal, capacity * sizeof *journal);
        CHECK(journal != NULL);
        dedup->journal = journal;
        dedup->journal_capacity = capacity;
    }
    dedup->journal[dedup->journal_count++] = key;
}

void dedup_foresee(const struct dedup *dedup, const struct hashed_item *hashed) {
    const struct dedup_table *table = dedup->passing.count > 0 ? &dedup->passing : &dedup->young;
    if (hashed->item->kind == ITEM_TELL &&
        (hashed->item->tell.odds > 0 || dedup_is_report_on_case(&hashed->item->tell)))
        table = &dedup->young_ballots;
    if (table->slots > 0) PROBE_FORESEE(dedup_slots(table), dedup_key_of(hashed));
}

static void dedup_add_to(struct dedup *dedup, struct dedup_table *table, const struct hashed_item *hashed,
                         struct dedup_place place) {
    uint64_t key = dedup_key_of(hashed);
    if (key == 0 || !dedup_make_room(table, table == &dedup->young_ballots ? DEDUP_BALLOTS : DEDUP_GENERATION))
        return;
    struct dedup_entry *entry = entry_of(table, key);
    /* A later item was accepted because the earlier one was refused. */
    if (entry->key == key && entry->place >= dedup_pack_place(place)) return;
    table->count += entry->key == 0;
    *entry = (struct dedup_entry){key, hashed_item_digest(hashed), dedup_pack_place(place)};
    dedup_journal_key(dedup, key);
}

void dedup_add(struct dedup *dedup, const struct hashed_item *hashed, struct dedup_place place) {
    dedup_add_to(dedup, &dedup->young, hashed, place);
}

void dedup_add_passing(struct dedup *dedup, const struct hashed_item *hashed, struct dedup_place place) {
    dedup_add_to(dedup, &dedup->passing, hashed, place);
}

void dedup_add_ballot(struct dedup *dedup, const struct hashed_item *hashed, struct dedup_place place) {
    dedup_add_to(dedup, &dedup->young_ballots, hashed, place);
}

void dedup_remove(struct dedup *dedup, const struct hashed_item *hashed) {
    struct dedup_table *tables[] = {&dedup->young, &dedup->old, &dedup->passing, &dedup->young_ballots,
                                    &dedup->old_ballots};
    uint64_t key = dedup_key_of(hashed);
    for (size_t i = 0; key != 0 && i < sizeof tables / sizeof *tables; i++) {
        const struct dedup_entry *entry = dedup_find_entry(tables[i], key);
        if (entry != NULL && entry->digest == hashed_item_digest(hashed)) dedup_erase_key(tables[i], key);
    }
}

void dedup_mark(struct dedup *dedup) {
    dedup->journal_count = 0;
    if (dedup->young.count >= DEDUP_GENERATION) grow_old(&dedup->young, &dedup->old);
    if (dedup->young_ballots.count >= DEDUP_BALLOTS) grow_old(&dedup->young_ballots, &dedup->old_ballots);
}

void dedup_rewind(struct dedup *dedup) {
    for (size_t i = 0; i < dedup->journal_count; i++) {
        dedup_erase_key(&dedup->young, dedup->journal[i]);
        dedup_erase_key(&dedup->young_ballots, dedup->journal[i]);
        dedup_erase_key(&dedup->passing, dedup->journal[i]);
    }
    dedup->journal_count = 0;
}

static void dedup_sift(struct dedup_table *table, uint64_t first_place) {
    struct dedup_table kept = {.slots = SLOTS_FIRST};
    for (size_t i = 0; i < table->slots; i++)
        kept.count += table->entries[i].key != 0 && table->entries[i].place >= first_place;
    if (kept.count == table->count) return;
    while (kept.count > kept.slots / 2) kept.slots *= 2;
    kept.entries = region_take(dedup_table_bytes(&kept));
    if (kept.entries == NULL) return;
    for (const struct dedup_entry *entry = table->entries; entry < table->entries + table->slots; entry++)
        if (entry->key != 0 && entry->place >= first_place) *entry_of(&kept, entry->key) = *entry;
    dedup_free_table(table);
    *table = kept;
}

void dedup_forget_before(struct dedup *dedup, uint64_t seq) {
    struct dedup_table *tables[] = {&dedup->young, &dedup->old, &dedup->young_ballots, &dedup->old_ballots};
    for (size_t i = 0; i < sizeof tables / sizeof *tables; i++)
        dedup_sift(tables[i], dedup_pack_place((struct dedup_place){seq, 0}));
}

void dedup_forget_passing(struct dedup *dedup, uint64_t seq) {
    dedup_sift(&dedup->passing, dedup_pack_place((struct dedup_place){seq, 0}));
}

void dedup_refused(struct dedup *dedup, struct dedup_place place) {
    refusals_add(&dedup->refused, dedup_pack_place(place));
}

bool dedup_may_have_forgotten(const struct dedup *dedup, struct dedup_place place) {
    return dedup_pack_place(place) < dedup->refused.whole_from;
}

static const struct dedup_entry *dedup_look_up(const struct dedup *dedup, uint64_t key) {
    const struct dedup_table *tables[] = {&dedup->old, &dedup->young, &dedup->passing, &dedup->old_ballots,
                                          &dedup->young_ballots};
    const struct dedup_entry *entry = NULL;
    for (size_t i = 0; key != 0 && i < sizeof tables / sizeof *tables; i++) {
        const struct dedup_entry *found = dedup_find_entry(tables[i], key);
        if (found != NULL && (entry == NULL || found->place > entry->place)) entry = found;
    }
    if (entry == NULL || refusals_has(&dedup->refused, entry->place)) return NULL;
    return entry;
}

static bool is_retracted(const struct dedup *dedup, const struct hashed_item *hashed) {
    return hashed->item->kind == ITEM_TELL &&
           dedup_look_up(dedup, hashed_key_of(ITEM_RETRACT, &hashed->item->tell.question, &hashed->observation)) !=
               NULL;
}

enum dedup_answer dedup_find(const struct dedup *dedup, const struct hashed_item *hashed,
                             struct dedup_place *ret_place) {
    const struct dedup_entry *entry = dedup_look_up(dedup, dedup_key_of(hashed));
    if (entry == NULL) return DEDUP_UNKNOWN;
    *ret_place = (struct dedup_place){entry->place >> 16, (uint32_t)(entry->place & 0xffff)};
    if (entry->digest != hashed_item_digest(hashed)) return DEDUP_DIFFERENT;
    return is_retracted(dedup, hashed) ? DEDUP_RETRACTED : DEDUP_SAME;
}

void dedup_free(struct dedup *dedup) {
    dedup_free_table(&dedup->young);
    dedup_free_table(&dedup->old);
    dedup_free_table(&dedup->passing);
    dedup_free_table(&dedup->young_ballots);
    dedup_free_table(&dedup->old_ballots);
    free(dedup->journal);
    *dedup = (struct dedup){0};
}
