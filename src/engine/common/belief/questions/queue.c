#include "belief/questions/queue.h"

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
