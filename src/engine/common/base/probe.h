/* Open addressing with linear probing, in the caller's memory. A slot is one or more 64-bit words. The first is its
 * key: 0 marks a free slot, and the upper half, which must be well mixed, says where the search starts. The caller
 * keeps at least one slot free. */
#ifndef BASE_PROBE_H
#define BASE_PROBE_H

#include <stddef.h>
#include <stdint.h>
#include <string.h>

struct probe_table {
    uint64_t *words;
    size_t slots; /* a power of two */
    size_t slot_words;
};

/* The index wraps around. */
static inline uint64_t *probe_slot(struct probe_table table, size_t index) {
    return table.words + (index & (table.slots - 1)) * table.slot_words;
}

static inline size_t probe_index(struct probe_table table, uint64_t key) {
    size_t at = key >> 32;
    while (*probe_slot(table, at) != 0 && *probe_slot(table, at) != key) at++;
    return at;
}

/* The slot with this key, or the free one where it belongs. */
static inline uint64_t *probe_find(struct probe_table table, uint64_t key) {
    return probe_slot(table, probe_index(table, key));
}

/* A hint for the processor's cache: this key will be looked for soon. A macro, because gcc drops calls of a function
 * that only prefetches. */
#define PROBE_FORESEE(table, key) __builtin_prefetch(probe_slot(table, (key) >> 32))

/* The key is there. Later slots move up where their search would end at the hole (Knuth, The Art of Computer
 * Programming 3, 6.4, algorithm R). */
static inline void probe_remove(struct probe_table table, uint64_t key) {
    size_t mask = table.slots - 1, hole = probe_index(table, key);
    for (size_t at = hole + 1; *probe_slot(table, at) != 0; at++) {
        size_t home = *probe_slot(table, at) >> 32;
        if (((at - home) & mask) < at - hole) continue;
        memcpy(probe_slot(table, hole), probe_slot(table, at), table.slot_words * sizeof key);
        hole = at;
    }
    *probe_slot(table, hole) = 0;
}

static inline void probe_copy_all(struct probe_table from, struct probe_table to) {
    for (size_t i = 0; i < from.slots; i++) {
        const uint64_t *slot = probe_slot(from, i);
        if (*slot != 0) memcpy(probe_find(to, *slot), slot, from.slot_words * sizeof *slot);
    }
}

#endif
