/* Ports for a replica that only replays a ledger: frames and events are dropped. */
#ifndef REPLICA_SILENT_H
#define REPLICA_SILENT_H

#include "replica/ports.h"

static inline void silent_send(void *context, uint32_t to, struct slice frame) {
    (void)context;
    (void)to;
    (void)frame;
}

static inline void silent_event(void *context, const struct replica_event *event) {
    (void)context;
    (void)event;
}

#endif
