#include "belief/queue.h"

#include "base/check.h"

void queue_push(struct expiry_queue *queue, const struct table *table, uint32_t number, uint64_t until_us) {
    *queue_wait(table, number) = (struct wait){until_us, queue->newest, TABLE_NONE};
    if (queue->newest == TABLE_NONE) {
        queue->oldest = number;
    } else {
        struct wait *newest = queue_wait(table, queue->newest);
        CHECK(newest->until_us <= until_us);
        newest->newer = number;
    }
    queue->newest = number;
    queue->count++;
}

void queue_take(struct expiry_queue *queue, const struct table *table, uint32_t number) {
    const struct wait *wait = queue_wait(table, number);
    if (wait->older == TABLE_NONE)
        queue->oldest = wait->newer;
    else
        queue_wait(table, wait->older)->newer = wait->newer;
    if (wait->newer == TABLE_NONE)
        queue->newest = wait->older;
    else
        queue_wait(table, wait->newer)->older = wait->older;
    queue->count--;
}

uint64_t queue_next_us(const struct expiry_queue *queue, const struct table *table) {
    return queue->oldest == TABLE_NONE ? UINT64_MAX : queue_wait(table, queue->oldest)->until_us;
}

bool queue_is_due(const struct expiry_queue *queue, const struct table *table, uint64_t now_us) {
    return queue->oldest != TABLE_NONE && queue_next_us(queue, table) <= now_us;
}
