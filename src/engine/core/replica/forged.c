/* Rate-limits invalid frames. Even a 100-byte vote costs a verification, so garbage could keep a core busy. Each
 * member has a small allowance that refills over time; past it, the member is ignored for a second, doubling with
 * each repeat. Meanwhile its valid messages still arrive through other members (relay.c).
 *
 * Invariant: honest members are never hit. Messages under a future or retired key are refused by epoch before
 * verification, and don't count. */
#include "base/num.h"
#include "replica/state.h"

/* Larger frames can hold more signatures and cost more, but no single frame exhausts the allowance. */
enum { BYTES_PER_MORE = 1024, COST_MAX = FORGED_BURST / 4 };

static void forged_decay(struct forgeries *forged, uint64_t now_us) {
    uint64_t forgotten = (now_us - forged->since_us) / FORGED_BACK_US;
    bool is_all = forgotten >= forged->spent;
    forged->spent = is_all ? 0 : forged->spent - forgotten;
    forged->since_us = is_all ? now_us : forged->since_us + forgotten * FORGED_BACK_US;
}

/* The backoff resets once the peer has behaved for as long as its last pause. */
static void forged_mute_member(struct replica *r, uint32_t member) {
    struct forgeries *forged = &r->peers[member].forged;
    uint64_t last_us = FORGED_PAUSE_US << forged->pauses;
    bool goes_on = forged->ignored_until_us != 0 && r->now.mono_us < forged->ignored_until_us + last_us;
    forged->pauses = goes_on ? (uint32_t)num_min_u64(forged->pauses + 1, FORGED_DOUBLINGS_MAX) : 0;
    forged->ignored_until_us = r->now.mono_us + (FORGED_PAUSE_US << forged->pauses);
    forged->spent = 0;
    replica_event(r, &(struct replica_event){.kind = EVENT_PEER_IGNORED, .member = member});
    replica_look_at_links(r);
}

static void forged_charge(struct replica *r, uint32_t from, uint64_t cost) {
    struct forgeries *forged = &r->peers[from].forged;
    forged_decay(forged, r->now.mono_us);
    forged->spent += num_min_u64(cost, COST_MAX);
    if (forged->spent > FORGED_BURST) forged_mute_member(r, from);
}

void replica_forged(struct replica *r, uint32_t from, size_t bytes) {
    r->known[from].forged++;
    forged_charge(r, from, 1 + bytes / BYTES_PER_MORE);
}

void replica_wasted(struct replica *r, uint32_t from, size_t bytes) {
    forged_charge(r, from, bytes / BYTES_PER_MORE);
}

bool replica_ignores(const struct replica *r, uint32_t member) {
    return r->now.mono_us < r->peers[member].forged.ignored_until_us;
}
