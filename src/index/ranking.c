/* Two heaps that meet at an offset (index/ranking.h). */
#include "index/ranking.h"

#include <stdlib.h>
#include <string.h>

#include "base/check.h"

bool ranking_precedes(const struct ranking_entry *a, const struct ranking_entry *b) {
    if (a->key != b->key) return a->key < b->key;
    int by_words = a->words != NULL && b->words != NULL ? strcmp(a->words, b->words) : 0;
    return by_words != 0 ? by_words < 0 : a->index > b->index;
}

/* Heaps. */

static bool ranking_is_above(struct ranking *ranking, const struct ranking_heap *heap, const struct ranking_entry *a,
                             const struct ranking_entry *b) {
    ranking->comparisons++;
    return ranking_precedes(a, b) == (heap == &ranking->remaining);
}

static void ranking_place(struct ranking *ranking, struct ranking_heap *heap, uint32_t at,
                          const struct ranking_entry *entry) {
    heap->entries[at] = *entry;
    ranking->places[entry->index] = at;
}

/* Fills the vacant leaf `at`. */
static void ranking_sift_up(struct ranking *ranking, struct ranking_heap *heap, uint32_t at,
                            const struct ranking_entry *entry) {
    for (; at > 0 && ranking_is_above(ranking, heap, entry, &heap->entries[(at - 1) / 2]); at = (at - 1) / 2)
        ranking_place(ranking, heap, at, &heap->entries[(at - 1) / 2]);
    ranking_place(ranking, heap, at, entry);
}

/* Bottom-up deletion: the gap sinks to a leaf, at one comparison a level, and the last entry fills it. */
static struct ranking_entry ranking_extract(struct ranking *ranking, struct ranking_heap *heap, uint32_t at) {
    CHECK(at < heap->count);
    const struct ranking_entry *entries = heap->entries, extracted = entries[at];
    uint32_t last = --heap->count;
    for (uint32_t child; (child = 2 * at + 1) < last; at = child) {
        if (child + 1 < last && ranking_is_above(ranking, heap, &entries[child + 1], &entries[child])) child++;
        ranking_place(ranking, heap, at, &entries[child]);
    }
    if (at < last) ranking_sift_up(ranking, heap, at, &entries[last]);
    return extracted;
}

/* Entries. */

void ranking_add(struct ranking *ranking, const struct ranking_entry *entry) {
    struct ranking_heap *heap = ranking_precedes(entry, &ranking->border) ? &ranking->skipped : &ranking->remaining;
    ranking_sift_up(ranking, heap, heap->count++, entry);
}

void ranking_remove(struct ranking *ranking, uint32_t index) {
    uint32_t at = ranking->places[index];
    bool is_skipped = at < ranking->skipped.count && ranking->skipped.entries[at].index == index;
    struct ranking_entry removed = ranking_extract(ranking, is_skipped ? &ranking->skipped : &ranking->remaining, at);
    CHECK(removed.index == index);
}

bool ranking_seek(struct ranking *ranking, uint64_t offset) {
    bool is_forward = ranking->skipped.count < offset;
    struct ranking_heap *from = is_forward ? &ranking->remaining : &ranking->skipped;
    struct ranking_heap *to = is_forward ? &ranking->skipped : &ranking->remaining;
    if (ranking->skipped.count == offset || from->count == 0) return false;
    ranking->border = ranking_extract(ranking, from, 0);
    ranking_sift_up(ranking, to, to->count++, &ranking->border);
    return true;
}

struct ranking_entry ranking_take(struct ranking *ranking) {
    return ranking_extract(ranking, &ranking->remaining, 0);
}

/* Memory. */

void ranking_reserve(struct ranking *ranking, uint32_t capacity) {
    struct ranking_entry *skipped = realloc(ranking->skipped.entries, capacity * sizeof *skipped);
    struct ranking_entry *remaining = realloc(ranking->remaining.entries, capacity * sizeof *remaining);
    uint32_t *places = realloc(ranking->places, capacity * sizeof *places);
    CHECK(skipped != NULL && remaining != NULL && places != NULL);
    ranking->skipped.entries = skipped;
    ranking->remaining.entries = remaining;
    ranking->places = places;
}

void ranking_reset(struct ranking *ranking, const struct ranking_entry *border) {
    ranking->skipped.count = ranking->remaining.count = 0;
    ranking->border = border != NULL ? *border : (struct ranking_entry){.index = UINT32_MAX};
}

void ranking_free(struct ranking *ranking) {
    free(ranking->skipped.entries);
    free(ranking->remaining.entries);
    free(ranking->places);
}
