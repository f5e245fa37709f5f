/* Ranking: finds a page at any offset of a sorted list, in small steps between which entries may come and go.
 *
 * Two binary heaps meet at a border, which is moved to the offset. Invariant: no skipped entry sorts after the
 * border, and no remaining one before it. */
#ifndef INDEX_RANKING_H
#define INDEX_RANKING_H

#include <stdbool.h>
#include <stdint.h>

/* Sorted by key, then by words if there are any, then by descending index. */
struct ranking_entry {
    uint64_t key;
    const char *words; /* borrowed */
    uint32_t index;    /* unique, and below the capacity */
};

struct ranking_heap {
    struct ranking_entry *entries;
    uint32_t count;
};

/* Start with all zeros, then reserve and reset. */
struct ranking {
    struct ranking_heap skipped;   /* the last on top */
    struct ranking_heap remaining; /* the first on top */
    struct ranking_entry border;
    uint32_t *places; /* by index: where an entry is in its heap */
    uint64_t comparisons;
};

bool ranking_precedes(const struct ranking_entry *a, const struct ranking_entry *b);

/* Grows, keeping the entries. */
void ranking_reserve(struct ranking *ranking, uint32_t capacity);
/* Removes all entries. The closer `border` is to the offset, the less there is to seek; NULL: the beginning. */
void ranking_reset(struct ranking *ranking, const struct ranking_entry *border);
void ranking_free(struct ranking *ranking);

/* These take logarithmic time. */
void ranking_add(struct ranking *ranking, const struct ranking_entry *entry);
/* The entry must be there (checked). */
void ranking_remove(struct ranking *ranking, uint32_t index);
/* Moves the border by one entry towards `offset`. False if it is there already, or at the end. */
bool ranking_seek(struct ranking *ranking, uint64_t offset);
/* Removes the first entry after the border. There must be one (checked). */
struct ranking_entry ranking_take(struct ranking *ranking);

#endif
