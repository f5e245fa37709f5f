/* A million short texts cost more in pointers, allocations and cache misses than in bytes. A **dictionary** packs distinct texts
 * one after another, each with a number, and finds them by a table that holds enough of each hash to reach a text only if it is
 * almost surely the right one, and to grow without reading any. The hash has a random key, so no publisher can make texts collide. */
#ifndef TEXT_DICTIONARY_H
#define TEXT_DICTIONARY_H

#include "base/bytes.h"

/* Enough to hide the wait for memory. */
enum { DICTIONARY_BATCH_MAX = 64 };

struct dictionary_entry {
    uint32_t value; /* the caller's; 0 at first */
    uint16_t bytes;
    uint8_t text[];
};

/* All zeros is an empty one. */
struct dictionary {
    size_t count;
    /* Private. */
    uint8_t *store;
    size_t store_bytes, store_capacity;
    uint64_t *slots;
    unsigned slot_bits;
    uint64_t key[2];
};

/* Finds or adds up to DICTIONARY_BATCH_MAX texts of at most UINT16_MAX bytes, in their order. Entries stay where they are until
 * the next call. */
void dictionary_enter(struct dictionary *dictionary, const struct slice *texts, size_t count,
                      struct dictionary_entry **ret_entries);
/* NULL if it is not there. */
const struct dictionary_entry *dictionary_find(const struct dictionary *dictionary, struct slice text);
/* The same for up to DICTIONARY_BATCH_MAX texts. */
void dictionary_find_all(const struct dictionary *dictionary, const struct slice *texts, size_t count,
                         const struct dictionary_entry **ret_entries);
/* In the order in which they were added; from the start if `entry` is NULL, and NULL after the last. */
const struct dictionary_entry *dictionary_next(const struct dictionary *dictionary,
                                               const struct dictionary_entry *entry);
void dictionary_free(struct dictionary *dictionary);
/* Frees all but the texts, and returns them in that order with nothing between them. The offsets are where each begins, and the last
 * one ends. The caller frees both. */
char *dictionary_dissolve(struct dictionary *dictionary, uint64_t **ret_offsets);

static inline struct slice dictionary_text(const struct dictionary_entry *entry) {
    return slice_of(entry->text, entry->bytes);
}

#endif
