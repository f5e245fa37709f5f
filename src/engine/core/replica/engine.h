/* The engine: what puts blocks in order. Lanes, execution, certificates and links are the same under each. Private to this room.
 *
 * Under an external engine the agreement has no key and gets no messages. It only records the newest final block. */
#ifndef REPLICA_ENGINE_H
#define REPLICA_ENGINE_H

#include "replica/replica.h"
#include "wire/frame.h"

typedef enum status frame_handler(struct replica *r, uint32_t from, const struct frame *frame);

struct replica_engine {
    /* Whether members vote, and hand each other blocks and snapshots, over their own links. */
    bool is_native;
    void (*tick)(struct replica *r);
    uint64_t (*deadline_us)(const struct replica *r);
    /* There may be something new to order. */
    void (*lanes_moved)(struct replica *r);
    /* Overrides for the handlers in on_frame.c. */
    frame_handler *handlers[FRAME_TYPE_COUNT];
};

extern const struct replica_engine native_engine, external_engine;

/* Size of the external engine's state; 0 for a group that has none. */
size_t external_bytes(const struct genesis *genesis, uint32_t places);

#endif
