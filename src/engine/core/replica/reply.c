/* Limits how much a peer can make this member send: requests are small, but batches, ranges and certificates are not.
 * Each peer has a token bucket of bytes (sized in base/limits.h) that pays for everything sent to it alone. Requests
 * beyond it are dropped; an honest peer asks another member, and retries here soon.
 *
 * Invariant: in any time t, a peer gets at most REPLY_BURST_BYTES + t * REPLY_BYTES_PER_S plus one reply. Each reply
 * costs at least REPLY_BYTES_MIN. Buckets are independent. */
#include "base/num.h"
#include "replica/state.h"

static void reply_refill_allowance(struct peer_state *peer, uint64_t now_us) {
    const uint64_t full_us = (uint64_t)2 * REPLY_BURST_BYTES * 1000000 / REPLY_BYTES_PER_S;
    uint64_t elapsed_us = now_us - num_min_u64(peer->allowance_us, now_us);
    bool first = peer->allowance_us == 0;
    peer->allowance_us = now_us;
    if (first) peer->allowance = REPLY_BURST_BYTES;
    /* full_us refills from any debt, and the cap avoids overflow. */
    int64_t added = (int64_t)(num_min_u64(elapsed_us, full_us) * REPLY_BYTES_PER_S / 1000000);
    peer->allowance += added;
    if (peer->allowance > REPLY_BURST_BYTES) peer->allowance = REPLY_BURST_BYTES;
}

bool replica_may_reply(struct replica *r, uint32_t from) {
    struct peer_state *peer = &r->peers[from];
    reply_refill_allowance(peer, r->now.mono_us);
    if (peer->allowance <= 0) {
        r->counters.replies_withheld++;
        return false;
    }
    peer->allowance -= REPLY_BYTES_MIN;
    return true;
}

void replica_charge(struct replica *r, uint32_t to, size_t bytes) {
    if (to < r->members) r->peers[to].allowance -= (int64_t)bytes;
}

/* Sending extra heartbeats does not earn a peer extra replies. */
bool replica_may_reply_to_heartbeat(struct replica *r, uint32_t from) {
    struct peer_state *peer = &r->peers[from];
    if (peer->heartbeat_replied_us != 0 && r->now.mono_us < peer->heartbeat_replied_us + r->heartbeat_us / 2)
        return false;
    if (!replica_may_reply(r, from)) return false;
    peer->heartbeat_replied_us = r->now.mono_us;
    return true;
}
