#include "transport/queue.h"

#include <stdlib.h>

#include "base/check.h"
#include "base/limits.h"
#include "base/num.h"

/* Several TLS records of small frames. */
#define CHUNK_BYTES ((size_t)64 * 1024)
/* Above this a frame that does not fit the last chunk gets one of exactly its size: less than a quarter is wasted. */
#define CHUNK_OWN_BYTES ((size_t)16 * 1024)

struct queue_chunk {
    struct queue_chunk *next;
    struct queue_chunk *keeper; /* whose `data` holds the bytes: this chunk, or one of another queue */
    size_t users;               /* queued chunks whose keeper this is */
    size_t start;
    size_t end;
    size_t capacity;
    uint8_t data[];
};

static void queue_link_chunk(struct send_queue *queue, struct queue_chunk *chunk) {
    chunk->keeper->users++;
    if (queue->tail == NULL) {
        queue->head = chunk;
    } else {
        queue->tail->next = chunk;
    }
    queue->tail = chunk;
}

static struct queue_chunk *queue_add_chunk(struct send_queue *queue, size_t needed) {
    size_t capacity = needed > CHUNK_OWN_BYTES ? needed : CHUNK_BYTES;
    struct queue_chunk *chunk = malloc(sizeof *chunk + capacity);
    if (chunk == NULL) return NULL;
    *chunk = (struct queue_chunk){.keeper = chunk, .capacity = capacity};
    queue_link_chunk(queue, chunk);
    return chunk;
}

static void queue_free_chunk(struct queue_chunk *chunk) {
    struct queue_chunk *keeper = chunk->keeper;
    if (chunk != keeper) free(chunk);
    if (--keeper->users == 0) free(keeper);
}

static bool queue_has_room(const struct send_queue *queue, size_t needed, size_t bytes_max) {
    return needed <= bytes_max && queue->bytes <= bytes_max - needed;
}

enum status queue_put(struct send_queue *queue, struct slice frame, size_t bytes_max) {
    CHECK(frame.bytes >= 1 && frame.bytes <= FRAME_BYTES_MAX);
    size_t needed = FRAME_PREFIX_BYTES + frame.bytes;
    if (!queue_has_room(queue, needed, bytes_max)) return STATUS_BUSY;
    struct queue_chunk *chunk = queue->tail;
    if (chunk == NULL || needed > chunk->capacity - chunk->end) chunk = queue_add_chunk(queue, needed);
    if (chunk == NULL) return STATUS_BUSY;
    struct writer writer = writer_of(chunk->data + chunk->end, needed);
    writer_put_u32(&writer, (uint32_t)frame.bytes);
    writer_put(&writer, frame.data, frame.bytes);
    CHECK(writer_status(&writer) == STATUS_OK);
    chunk->end += needed;
    queue->bytes += needed;
    return STATUS_OK;
}

enum status queue_share(struct send_queue *queue, const struct send_queue *other, struct slice frame,
                        size_t bytes_max) {
    size_t needed = FRAME_PREFIX_BYTES + frame.bytes;
    if (other == NULL || other->tail->capacity != needed) return queue_put(queue, frame, bytes_max);
    struct queue_chunk *chunk = queue_has_room(queue, needed, bytes_max) ? malloc(sizeof *chunk) : NULL;
    if (chunk == NULL) return STATUS_BUSY;
    *chunk = (struct queue_chunk){.keeper = other->tail->keeper, .end = needed, .capacity = needed};
    queue_link_chunk(queue, chunk);
    queue->bytes += needed;
    return STATUS_OK;
}

struct slice queue_front(const struct send_queue *queue, size_t bytes_max) {
    const struct queue_chunk *chunk = queue->head;
    if (chunk == NULL) return slice_of(NULL, 0);
    return slice_of(chunk->keeper->data + chunk->start, num_min_size(bytes_max, chunk->end - chunk->start));
}

/* A frame and its prefix never span chunks. */
static size_t frame_bytes_at(const struct queue_chunk *chunk) {
    struct reader reader = reader_of(slice_of(chunk->keeper->data + chunk->start, chunk->end - chunk->start));
    uint32_t length = 0;
    MUST(reader_u32(&reader, &length));
    return FRAME_PREFIX_BYTES + (size_t)length;
}

void queue_drop(struct send_queue *queue, size_t bytes) {
    struct queue_chunk *chunk = queue->head;
    CHECK(chunk != NULL && bytes <= chunk->end - chunk->start);
    queue->bytes -= bytes;
    while (bytes > 0) {
        if (queue->frame_left == 0) queue->frame_left = frame_bytes_at(chunk);
        size_t dropped = num_min_size(bytes, queue->frame_left);
        chunk->start += dropped;
        queue->frame_left -= dropped;
        bytes -= dropped;
    }
    if (chunk->start < chunk->end) return;
    queue->head = chunk->next;
    if (queue->head == NULL) queue->tail = NULL;
    queue_free_chunk(chunk);
}

void queue_clear(struct send_queue *queue) {
    while (queue->head != NULL) {
        struct queue_chunk *chunk = queue->head;
        queue->head = chunk->next;
        queue_free_chunk(chunk);
    }
    *queue = (struct send_queue){0};
}
