/* Entries that wait in memory to become a run (index/runs.h). */
#ifndef INDEX_GATHERED_H
#define INDEX_GATHERED_H

#include "index/chunk.h"

/* All zeros is empty. */
struct gathered {
    struct gathered_room *room; /* owned */
    size_t count;
    size_t taken;
    size_t value_bytes;
    const uint16_t *order; /* once it is sorted */
};

/* Copies the entry. False if there is no room until all are taken. */
bool gathered_add(struct gathered *gathered, const struct chunk_entry *entry) MUST_USE;
void gathered_sort(struct gathered *gathered);
/* After sorting: the next entry, without repeating a key. False at the end, which leaves it empty. */
bool gathered_take(struct gathered *gathered, struct chunk_entry *ret_entry);
void gathered_free(struct gathered *gathered);

#endif
