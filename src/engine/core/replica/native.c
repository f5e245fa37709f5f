/* The native engine: the agreement, driven by the replica's own timers and frames. */
#include "replica/state.h"

static void native_tick(struct replica *r) { agreement_on_tick(r->agreement, r->now.mono_us); }

static uint64_t native_deadline_us(const struct replica *r) { return agreement_deadline_us(r->agreement); }

static void native_lanes_moved(struct replica *r) {
    agreement_payload_changed(r->agreement, r->now.mono_us);
    replica_look_for_work(r);
}

const struct replica_engine native_engine = {
    .is_native = true,
    .tick = native_tick,
    .deadline_us = native_deadline_us,
    .lanes_moved = native_lanes_moved,
};
