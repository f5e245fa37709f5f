/* Acknowledges the newest batch of each lane held with all its ancestors and deps (docs/trust/protocol.md 2).
 *
 * The owner is told at once, since its clients may be waiting. Others care only if the batch is not executed soon, to
 * learn who can serve it and whether many are holding it back. They are told after delta, then periodically. Executed
 * batches need no acknowledgement, as members fetch them with the blocks.
 *
 * Invariant: once everything is executed, no acknowledgements are sent. */
#include "base/num.h"
#include "replica/state.h"

static struct member_set ack_unexecuted_lanes(const struct replica *r) {
    struct member_set lanes = {0};
    for (uint32_t m = 0; m < r->members; m++) {
        if (!r->lanes.lanes[m].sealed && lanes_tip(&r->lanes, m).seq > r->executed_cut.tips[m].seq)
            member_set_add(&lanes, m);
    }
    return lanes;
}

static void send_acks(struct replica *r, uint32_t to, const struct member_set *lanes) {
    r->out->type = FRAME_ACK;
    r->out->ack.count = 0;
    for (uint32_t m = member_set_next(lanes, 0); m < r->members; m = member_set_next(lanes, m + 1)) {
        struct cut_tip tip = lanes_tip(&r->lanes, m);
        /* Until the others have replied, a twin may have signed in place of our newest batches. */
        if (m == r->self && r->recovering) continue;
        if (tip.seq > 0) r->out->ack.tips[r->out->ack.count++] = (struct tip){m, tip.seq, tip.hash};
    }
    if (r->out->ack.count > 0) replica_send_frame(r, to, r->out);
}

/* Rechecks the current tips after delta. */
static void ack_arm_timer(struct replica *r) {
    r->acks.due_us = r->now.mono_us + r->delta_us;
    for (uint32_t m = 0; m < r->members; m++) r->acks.seen[m] = lanes_tip(&r->lanes, m).seq;
}

void replica_ack(struct replica *r) {
    const struct member_set moved = r->dirty;
    member_set_clear(&r->dirty);
    for (uint32_t m = member_set_next(&moved, 0); m < r->members; m = member_set_next(&moved, m + 1)) {
        struct member_set lane = {0};
        member_set_add(&lane, m);
        if (m != r->self) send_acks(r, m, &lane);
        if (r->acks.due_us == 0) ack_arm_timer(r);
    }
}

void replica_ack_tick(struct replica *r) {
    if (r->acks.due_us == 0 || r->now.mono_us < r->acks.due_us) return;
    struct member_set left = ack_unexecuted_lanes(r), late = {0};
    bool is_any_new = false;
    for (uint32_t m = member_set_next(&left, 0); m < r->members; m = member_set_next(&left, m + 1)) {
        bool waited = r->acks.seen[m] > r->executed_cut.tips[m].seq && r->acks.seen[m] > r->acks.told[m];
        if (waited) member_set_add(&late, m);
        if (waited) r->acks.told[m] = lanes_tip(&r->lanes, m).seq;
        is_any_new = is_any_new || lanes_tip(&r->lanes, m).seq > r->acks.told[m];
    }
    send_acks(r, REPLICA_EVERYONE, &late);
    r->acks.due_us = 0;
    if (is_any_new) ack_arm_timer(r);
}

void replica_ack_again(struct replica *r) {
    struct member_set lanes = ack_unexecuted_lanes(r);
    send_acks(r, REPLICA_EVERYONE, &lanes);
}

/* Includes the peer's lane, which it may have lost. */
void replica_ack_to(struct replica *r, uint32_t member) {
    struct member_set lanes = ack_unexecuted_lanes(r);
    member_set_add(&lanes, member);
    send_acks(r, member, &lanes);
}

uint64_t replica_ack_deadline_us(const struct replica *r) {
    return r->acks.due_us != 0 ? r->acks.due_us : UINT64_MAX;
}
