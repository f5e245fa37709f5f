/* After amnesia a member may vote only in views above any it might have voted in (recover.c), which an idle group
 * would never reach. So it announces the view it needs, and the others skip empty views (docs/trust/protocol.md 2).
 *
 * Invariant: a liar can't keep the group busy, since it gets one request per height, for at most places + 2 views. */
#include "base/num.h"
#include "replica/state.h"

enum { VIEWS_MORE = 2 };

enum status replica_on_wait(struct replica *r, uint32_t from, const struct frame *frame) {
    struct peer_state *peer = &r->peers[from];
    uint64_t view = agreement_view(r->agreement);
    uint64_t height = machine_height(r->machine);
    if (frame->wait <= view || peer->waits_for > view) return STATUS_STALE;
    if (frame->wait > view + r->members + VIEWS_MORE) return STATUS_BUSY;
    if (peer->waits_for != 0 && peer->waited_height == height) return STATUS_BUSY;
    peer->waits_for = frame->wait;
    peer->waited_height = height;
    agreement_turn(r->agreement, r->now.mono_us, frame->wait);
    return STATUS_OK;
}

void replica_wait_tick(struct replica *r) {
    uint64_t view = agreement_signs_from(r->agreement);
    if (r->roster.rules < 2 || r->recovering || view <= agreement_view(r->agreement)) return;
    r->out->type = FRAME_WAIT;
    r->out->wait = view;
    replica_send_frame(r, REPLICA_EVERYONE, r->out);
}
