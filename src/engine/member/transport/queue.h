/* Length-prefixed frames awaiting encryption, as a chunked byte stream. Small frames share a chunk, and so a TLS
 * record; a large one gets its own, which other queues can share. */
#ifndef TRANSPORT_QUEUE_H
#define TRANSPORT_QUEUE_H

#include "base/bytes.h"

/* The length before each frame, big-endian. */
enum { FRAME_PREFIX_BYTES = 4 };

struct queue_chunk;

/* All zeros is an empty queue. */
struct send_queue {
    struct queue_chunk *head;
    struct queue_chunk *tail;
    size_t bytes;      /* waiting, prefixes included */
    size_t frame_left; /* bytes left of a partly sent frame; 0 between frames */
};

/* Copies a frame in. BUSY when it would bring the queue above `bytes_max`, or there is no memory for it. `frame`
 * holds 1 .. FRAME_BYTES_MAX bytes. */
enum status queue_put(struct send_queue *queue, struct slice frame, size_t bytes_max) MUST_USE;
/* The same for a frame that was just added to `other`, unless that is NULL. A large one is not copied again. */
enum status queue_share(struct send_queue *queue, const struct send_queue *other, struct slice frame,
                        size_t bytes_max) MUST_USE;

/* The contiguous bytes at the front, at most `bytes_max`; empty when the queue is. Valid until queue_drop. */
struct slice queue_front(const struct send_queue *queue, size_t bytes_max);

/* Drops the first `bytes`, at most what queue_front returned, and updates `frame_left`. */
void queue_drop(struct send_queue *queue, size_t bytes);

void queue_clear(struct send_queue *queue);

#endif
