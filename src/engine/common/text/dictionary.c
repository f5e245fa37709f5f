/* A slot is 0, or the top of a hash above the place of an entry. Probing is linear and begins where the hash's highest bits say, so
 * slots are nearly in the order of their hashes, and a table is copied into a larger one from end to end. */
#include "text/dictionary.h"

#include <stdlib.h>
#include <sys/random.h>

#include "base/check.h"
#include "crypto/short_hash.h"

enum { DICTIONARY_SLOT_BITS_MIN = 8, DICTIONARY_ALIGN = _Alignof(struct dictionary_entry) };
/* A place counts steps of the alignment from 1, so this is room for 256 GiB. */
#define DICTIONARY_PLACE_MASK ((UINT64_C(1) << 36) - 1)

static uint64_t dictionary_word(const uint8_t *bytes) {
    uint64_t word;
    memcpy(&word, bytes, sizeof word);
    return word;
}

/* As in wyhash, the last two words may overlap each other and those before. */
static inline uint64_t dictionary_hash(const struct dictionary *dictionary, struct slice text) {
    const uint64_t *key = dictionary->key;
    uint64_t state = short_hash_fold(key[1], text.bytes), first = 0, last = 0;
    size_t at = 0;
    for (; text.bytes - at > 16; at += 16)
        state =
            short_hash_fold(dictionary_word(text.data + at) ^ key[0], dictionary_word(text.data + at + 8) ^ state);
    if (text.bytes >= 8) {
        first = dictionary_word(text.data + (text.bytes > 16 ? text.bytes - 16 : 0));
        last = dictionary_word(text.data + text.bytes - 8);
    } else if (text.bytes > 0) {
        memcpy(&first, text.data, text.bytes);
    }
    return short_hash_fold(short_hash_fold(first ^ key[0], last ^ state), 0) & ~DICTIONARY_PLACE_MASK;
}

static size_t dictionary_entry_bytes(size_t text_bytes) {
    return (offsetof(struct dictionary_entry, text) + text_bytes + DICTIONARY_ALIGN - 1) / DICTIONARY_ALIGN *
           DICTIONARY_ALIGN;
}

static struct dictionary_entry *dictionary_at(const struct dictionary *dictionary, size_t offset) {
    return (struct dictionary_entry *)(void *)(dictionary->store + offset);
}

static struct dictionary_entry *dictionary_entry_of(const struct dictionary *dictionary, uint64_t slot) {
    return dictionary_at(dictionary, (size_t)((slot & DICTIONARY_PLACE_MASK) - 1) * DICTIONARY_ALIGN);
}

/* Slots. */

static uint64_t *dictionary_home(const struct dictionary *dictionary, uint64_t hash) {
    return &dictionary->slots[(hash & ~DICTIONARY_PLACE_MASK) >> (64 - dictionary->slot_bits)];
}

static uint64_t *dictionary_step(const struct dictionary *dictionary, const uint64_t *slot) {
    return &dictionary->slots[(size_t)(slot + 1 - dictionary->slots) & (((size_t)1 << dictionary->slot_bits) - 1)];
}

/* The first slot from there on that is free or has this hash. */
static uint64_t *dictionary_probe(const struct dictionary *dictionary, uint64_t *slot, uint64_t hash) {
    while (*slot != 0 && (*slot & ~DICTIONARY_PLACE_MASK) != hash) slot = dictionary_step(dictionary, slot);
    return slot;
}

/* memcmp would load beyond a short text, and wait for a cache line that was not asked for. */
static inline bool dictionary_holds(const struct dictionary_entry *entry, struct slice text) {
    if (entry->bytes != text.bytes || text.bytes < 8 || text.bytes > 16)
        return slice_equal(dictionary_text(entry), text);
    return dictionary_word(entry->text) == dictionary_word(text.data) &&
           dictionary_word(entry->text + text.bytes - 8) == dictionary_word(text.data + text.bytes - 8);
}

/* The text's slot, or the free one that it would get. */
static inline uint64_t *dictionary_seek(const struct dictionary *dictionary, uint64_t *from, uint64_t hash,
                                        struct slice text) {
    uint64_t *slot = dictionary_probe(dictionary, from, hash);
    while (*slot != 0 && !dictionary_holds(dictionary_entry_of(dictionary, *slot), text))
        slot = dictionary_probe(dictionary, dictionary_step(dictionary, slot), hash);
    return slot;
}

static void dictionary_grow_slots(struct dictionary *dictionary) {
    uint64_t *old = dictionary->slots;
    size_t old_count = old != NULL ? (size_t)1 << dictionary->slot_bits : 0;
    if (old == NULL) MUST(getentropy(dictionary->key, sizeof dictionary->key));
    dictionary->slot_bits = old != NULL ? dictionary->slot_bits + 1 : DICTIONARY_SLOT_BITS_MIN;
    dictionary->slots = calloc((size_t)1 << dictionary->slot_bits, sizeof *old);
    CHECK(dictionary->slots != NULL);
    for (size_t i = 0; i < old_count; i++) {
        if (old[i] == 0) continue;
        uint64_t *slot = dictionary_home(dictionary, old[i]);
        while (*slot != 0) slot = dictionary_step(dictionary, slot);
        *slot = old[i];
    }
    free(old);
}

/* Entries. */

/* As if all the texts were new. At most three quarters of the slots are used. */
static void dictionary_make_room(struct dictionary *dictionary, const struct slice *texts, size_t count) {
    _Static_assert(4 * DICTIONARY_BATCH_MAX <= 3 << DICTIONARY_SLOT_BITS_MIN, "growing once is enough");
    size_t bytes = dictionary->store_bytes;
    CHECK(count <= DICTIONARY_BATCH_MAX);
    if (dictionary->slots == NULL || 4 * (dictionary->count + count) > (size_t)3 << dictionary->slot_bits)
        dictionary_grow_slots(dictionary);
    for (size_t i = 0; i < count; i++) {
        CHECK(texts[i].bytes <= UINT16_MAX);
        bytes += dictionary_entry_bytes(texts[i].bytes);
    }
    CHECK(bytes / DICTIONARY_ALIGN < DICTIONARY_PLACE_MASK);
    if (bytes <= dictionary->store_capacity) return;
    dictionary->store_capacity = 2 * bytes;
    dictionary->store = realloc(dictionary->store, dictionary->store_capacity);
    CHECK(dictionary->store != NULL);
}

/* Returns its place. */
static uint64_t dictionary_append(struct dictionary *dictionary, struct slice text) {
    size_t offset = dictionary->store_bytes;
    struct dictionary_entry *entry = dictionary_at(dictionary, offset);
    entry->value = 0;
    entry->bytes = (uint16_t)text.bytes;
    if (text.bytes > 0) memcpy(entry->text, text.data, text.bytes);
    dictionary->store_bytes += dictionary_entry_bytes(text.bytes);
    dictionary->count++;
    return offset / DICTIONARY_ALIGN + 1;
}

/* Each pass asks for the memory that the next one needs. */
static inline void dictionary_approach(const struct dictionary *dictionary, const struct slice *texts, size_t count,
                                       uint64_t *hashes, uint64_t **slots) {
    for (size_t i = 0; i < count; i++) {
        hashes[i] = dictionary_hash(dictionary, texts[i]);
        slots[i] = dictionary_home(dictionary, hashes[i]);
        __builtin_prefetch(slots[i]);
    }
    for (size_t i = 0; i < count; i++) {
        slots[i] = dictionary_probe(dictionary, slots[i], hashes[i]);
        if (*slots[i] != 0) __builtin_prefetch(dictionary_entry_of(dictionary, *slots[i]));
    }
}

void dictionary_enter(struct dictionary *dictionary, const struct slice *texts, size_t count,
                      struct dictionary_entry **ret_entries) {
    uint64_t hashes[DICTIONARY_BATCH_MAX], *slots[DICTIONARY_BATCH_MAX];
    dictionary_make_room(dictionary, texts, count);
    dictionary_approach(dictionary, texts, count, hashes, slots);
    for (size_t i = 0; i < count; i++) {
        uint64_t *slot = dictionary_seek(dictionary, slots[i], hashes[i], texts[i]);
        if (*slot == 0) *slot = hashes[i] | dictionary_append(dictionary, texts[i]);
        ret_entries[i] = dictionary_entry_of(dictionary, *slot);
    }
}

const struct dictionary_entry *dictionary_find(const struct dictionary *dictionary, struct slice text) {
    if (dictionary->slots == NULL) return NULL;
    uint64_t hash = dictionary_hash(dictionary, text);
    uint64_t slot = *dictionary_seek(dictionary, dictionary_home(dictionary, hash), hash, text);
    return slot != 0 ? dictionary_entry_of(dictionary, slot) : NULL;
}

void dictionary_find_all(const struct dictionary *dictionary, const struct slice *texts, size_t count,
                         const struct dictionary_entry **ret_entries) {
    uint64_t hashes[DICTIONARY_BATCH_MAX], *slots[DICTIONARY_BATCH_MAX];
    const bool is_empty = dictionary->slots == NULL;
    CHECK(count <= DICTIONARY_BATCH_MAX);
    if (!is_empty) dictionary_approach(dictionary, texts, count, hashes, slots);
    for (size_t i = 0; i < count; i++) {
        const uint64_t slot = is_empty ? 0 : *dictionary_seek(dictionary, slots[i], hashes[i], texts[i]);
        ret_entries[i] = slot != 0 ? dictionary_entry_of(dictionary, slot) : NULL;
    }
}

const struct dictionary_entry *dictionary_next(const struct dictionary *dictionary,
                                               const struct dictionary_entry *entry) {
    size_t offset = entry != NULL
                        ? (size_t)((const uint8_t *)entry - dictionary->store) + dictionary_entry_bytes(entry->bytes)
                        : 0;
    return offset < dictionary->store_bytes ? dictionary_at(dictionary, offset) : NULL;
}

void dictionary_free(struct dictionary *dictionary) {
    free(dictionary->store);
    free(dictionary->slots);
    *dictionary = (struct dictionary){0};
}

char *dictionary_dissolve(struct dictionary *dictionary, uint64_t **ret_offsets) {
    uint64_t *offsets = reallocarray(dictionary->slots, dictionary->count + 1, sizeof *offsets);
    char *texts = (char *)dictionary->store;
    CHECK(offsets != NULL);
    offsets[0] = 0;
    for (size_t i = 0, from = 0; i < dictionary->count; i++) {
        const struct slice text = dictionary_text(dictionary_at(dictionary, from));
        memmove(texts + offsets[i], text.data, text.bytes);
        offsets[i + 1] = offsets[i] + text.bytes;
        from += dictionary_entry_bytes(text.bytes);
    }
    *dictionary = (struct dictionary){0};
    *ret_offsets = offsets;
    return texts;
}
