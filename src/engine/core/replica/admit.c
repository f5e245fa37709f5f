/* The last step of an admission to a small group (docs/trust/protocol.md 8). Whoever holds the admitted key signs that it is
 * ready. A member does so for its own next key. A newcomer has no lane yet, so the first member passes its word on.
 *
 * Invariant: a key is said to be ready only by a process that could sign the next block with it. */
#include "replica/state.h"

/* A busy group moves on between two heartbeats. */
enum { READY_HEIGHTS_BEHIND = 8 };
/* A newcomer can make a member verify and write this often. */
#define READY_SAY_US UINT64_C(1000000)

bool replica_admits(const struct replica *r, uint32_t place) {
    struct machine_admission admission;
    return machine_admission(r->machine, &admission) && admission.change.change == CHANGE_ADD &&
           admission.change.member == place;
}

static void admit_say(struct replica *r, const struct readiness *readiness) {
    if (r->ready_said_us != 0 && r->now.mono_us < r->ready_said_us + READY_SAY_US) return;
    r->ready_said_us = r->now.mono_us;
    replica_say(r, &(struct item){
                       .kind = ITEM_RECONFIGURE,
                       .reconfigure = {.epoch = r->roster.epoch, .change = CHANGE_READY, .readiness = *readiness}});
}

enum status replica_on_ready(struct replica *r, uint32_t from, const struct frame *frame) {
    if (!replica_admits(r, from)) return STATUS_STALE;
    admit_say(r, &frame->ready);
    return STATUS_OK;
}

/* Attestations are not relayed, so a certificate takes a link of its own to every member. */
static bool admit_keeps_up(const struct replica *r) {
    for (uint32_t m = 0; m < r->members; m++) {
        const struct replica_peer *peer = &r->known[m];
        if (m == r->self || !roster_has(&r->roster, m)) continue;
        if (!peer->link_up || peer->heard_us == 0 || member_set_has(&r->monitor.missing, m)) return false;
        if (peer->height > machine_height(r->machine) + READY_HEIGHTS_BEHIND) return false;
    }
    return !r->recovering && r->handovers >= r->roster.epoch;
}

void replica_admit_tick(struct replica *r) {
    struct machine_admission admission;
    if (!machine_admission(r->machine, &admission) || admission.change.member != r->self) return;
    const uint8_t *secret = replica_secret_of(r, admission.change.key);
    if (secret == NULL || !admit_keeps_up(r)) return;
    const struct readiness readiness = readiness_sign((struct readiness_subject){&r->chain, r->roster.epoch, r->self},
                                                      machine_height(r->machine), secret);
    if (admission.change.change == CHANGE_KEY) {
        admit_say(r, &readiness);
    } else {
        uint32_t first = 0;
        while (!roster_has(&r->roster, first)) first++;
        r->out->type = FRAME_READY;
        r->out->ready = readiness;
        replica_send_frame(r, first, r->out);
    }
}
