#include "index/priority.h"

#include <stdlib.h>
#include <string.h>

#include "base/check.h"

static uint8_t *priority_at(const struct priority_queue *queue, size_t at) {
    return queue->entries + at * queue->entry_bytes;
}

/* Fills the vacant leaf `at`. */
static void priority_sift_up(struct priority_queue *queue, size_t at, const void *entry) {
    for (; at > 0 && queue->is_above(entry, priority_at(queue, (at - 1) / 2)); at = (at - 1) / 2)
        memcpy(priority_at(queue, at), priority_at(queue, (at - 1) / 2), queue->entry_bytes);
    memcpy(priority_at(queue, at), entry, queue->entry_bytes);
}

void priority_push(struct priority_queue *queue, const void *entry) {
    if (queue->count == queue->capacity) {
        queue->capacity = queue->capacity == 0 ? 64 : 2 * queue->capacity;
        uint8_t *entries = realloc(queue->entries, queue->capacity * queue->entry_bytes);
        CHECK(entries != NULL);
        queue->entries = entries;
    }
    priority_sift_up(queue, queue->count++, entry);
}

const void *priority_top(const struct priority_queue *queue) { return queue->count > 0 ? queue->entries : NULL; }

/* Bottom-up deletion: the gap sinks to a leaf, at one comparison a level, and the last entry fills it. */
void priority_pop(struct priority_queue *queue, void *ret_entry) {
    CHECK(queue->count > 0);
    size_t at = 0, last = --queue->count;
    memcpy(ret_entry, queue->entries, queue->entry_bytes);
    for (size_t child; (child = 2 * at + 1) < last; at = child) {
        if (child + 1 < last && queue->is_above(priority_at(queue, child + 1), priority_at(queue, child))) child++;
        memcpy(priority_at(queue, at), priority_at(queue, child), queue->entry_bytes);
    }
    if (at < last) priority_sift_up(queue, at, priority_at(queue, last));
}

void priority_free(struct priority_queue *queue) {
    free(queue->entries);
    *queue = (struct priority_queue){.entry_bytes = queue->entry_bytes, .is_above = queue->is_above};
}
