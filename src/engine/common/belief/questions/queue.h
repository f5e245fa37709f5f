/* Table entries in order of expiry: of an open observation's window, or of a standing question's evidence. All
 * entries in a queue wait equally long and time never goes backwards, so first in is first due. */
#ifndef BELIEF_QUEUE_H
#define BELIEF_QUEUE_H

#include "belief/questions/table.h"

/* The last field of every queueable entry. */
struct wait {
    uint64_t until_us;
    uint32_t older;
    uint32_t newer;
};

struct expiry_queue {
    uint32_t oldest; /* entry numbers; TABLE_NONE if empty */
    uint32_t newest;
    uint32_t count;
};

#define QUEUE_EMPTY ((struct expiry_queue){TABLE_NONE, TABLE_NONE, 0})

static inline struct wait *queue_wait(const struct table *table, uint32_t number) {
    uint8_t *entry = (uint8_t *)table_entry(table, number);
    return (struct wait *)(void *)(entry + table->entry_bytes - sizeof(struct wait));
}

/* `until_us` must not precede the newest entry's (checked). */
void queue_push(struct expiry_queue *queue, const struct table *table, uint32_t number, uint64_t until_us);
void queue_take(struct expiry_queue *queue, const struct table *table, uint32_t number);

/* UINT64_MAX: never. */
static inline uint64_t queue_next_us(const struct expiry_queue *queue, const struct table *table) {
    return queue->oldest == TABLE_NONE ? UINT64_MAX : queue_wait(table, queue->oldest)->until_us;
}

/* Whether the oldest is due at `now_us`. */
static inline bool queue_is_due(const struct expiry_queue *queue, const struct table *table, uint64_t now_us) {
    return queue->oldest != TABLE_NONE && queue_next_us(queue, table) <= now_us;
}

#endif
