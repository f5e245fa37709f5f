/* A priority queue of entries of one size: a binary heap that grows as needed. */
#ifndef INDEX_PRIORITY_H
#define INDEX_PRIORITY_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/* Set the first two fields and leave the rest zero. */
struct priority_queue {
    size_t entry_bytes;
    bool (*is_above)(const void *a, const void *b);
    uint8_t *entries;
    size_t count;
    size_t capacity;
};

void priority_push(struct priority_queue *queue, const void *entry);
/* The others follow it, in no order. Borrowed until the queue changes; NULL if it is empty. */
const void *priority_top(const struct priority_queue *queue);
/* There must be an entry (checked). */
void priority_pop(struct priority_queue *queue, void *ret_entry);
/* Leaves it empty and usable. */
void priority_free(struct priority_queue *queue);

#endif
