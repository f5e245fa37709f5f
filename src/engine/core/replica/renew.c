/* Lane renewal: if the owner no longer knows what it signed, or its newest batches can't be ordered, the lane starts
 * a new life at sequence numbers that were never signed (docs/trust/protocol.md 2).
 *
 * The owner first lets the batches that others hold be ordered, then broadcasts a signed request naming the current
 * life. The block that includes it ends that life at the parent's cut. Unordered items are resubmitted.
 *
 * Invariant: nothing is signed in a life until the block that starts it is executed here. After amnesia, the nonce
 * must also show that we requested that life since. */
#include "base/check.h"
#include "base/num.h"
#include "base/planted_bug.h"
#include "replica/state.h"

#define SAY_US UINT64_C(500000)
/* After this long without progress, the rest of the old life is abandoned and resubmitted. */
#define RENEW_PATIENCE_US UINT64_C(1000000)
/* Renew if our newest batch is this far ahead of our clock; otherwise wait it out. */
#define AHEAD_US UINT64_C(2000000)
/* Initial delay and number of attempts for returning a void batch to its owner. */
#define LEFTOVER_US UINT64_C(1000000)
enum { LEFTOVER_ATTEMPTS = 12 };

static bool has_lives(const struct replica *r) { return r->roster.rules >= 2; }

/* --- requests --- */

enum status replica_check_renewals(const struct replica *r, const struct cut *cut, const struct block *block,
                                   const struct member_set *seals) {
    if (block->renewals_count > 0 && !has_lives(r)) return STATUS_BAD_VALUE;
    for (uint32_t i = 0; i < block->renewals_count; i++) {
        const struct renewal *renewal = &block->renewals[i];
        if (!keyring_has(&r->keyring, renewal->member)) return STATUS_UNKNOWN_MEMBER;
        if (member_set_has(seals, renewal->member)) return STATUS_FORKED;
        if (!cut_may_renew(cut, renewal->member, renewal->begun)) return STATUS_STALE;
        TRY(renewal_verify(renewal, &r->chain, &r->keyring));
    }
    return STATUS_OK;
}

void replica_add_renewals(const struct replica *r, const struct cut *cut, const struct member_set *seals,
                          struct block *block) {
    for (uint32_t m = 0; m < r->members && block->renewals_count < BLOCK_RENEWALS_MAX; m++) {
        const struct peer_state *peer = &r->peers[m];
        if (!peer->has_renewal || member_set_has(seals, m) || !cut_may_renew(cut, m, peer->renewal.begun)) continue;
        block->renewals[block->renewals_count++] = peer->renewal;
    }
}

static void send_renewal(struct replica *r, const struct renewal *renewal) {
    r->out->type = FRAME_RENEWAL;
    r->out->renewal = *renewal;
    replica_send_frame(r, REPLICA_EVERYONE, r->out);
}

static void keep_renewal(struct replica *r, const struct renewal *renewal) {
    r->peers[renewal->member].renewal = *renewal;
    r->peers[renewal->member].has_renewal = true;
    r->lanes_moved = true;
}

/* The first request for a life is forwarded once, in case a link is down. A later one from the owner replaces it. */
enum status replica_on_renewal(struct replica *r, uint32_t from, const struct frame *frame) {
    const struct renewal renewal = frame->renewal;
    if (!has_lives(r)) return STATUS_WRONG_EPOCH;
    if (renewal.member >= r->members) return STATUS_UNKNOWN_MEMBER;
    if (renewal.begun < r->executed_cut.lives[renewal.member].begun) return STATUS_STALE;
    /* A later life may belong to another key. An owner that is ahead of us repeats its request. */
    if (renewal.begun > r->executed_cut.lives[renewal.member].begun && !PLANTED_BUG(RENEWAL_OUTLIVES_KEY))
        return STATUS_BUSY;
    const struct peer_state *peer = &r->peers[renewal.member];
    bool is_known = peer->has_renewal && peer->renewal.begun == renewal.begun;
    if (is_known && peer->renewal.nonce == renewal.nonce) return STATUS_DUPLICATE;
    if (is_known && from != renewal.member) return STATUS_STALE;
    TRY(renewal_verify(&renewal, &r->chain, &r->keyring));
    keep_renewal(r, &renewal);
    if (!is_known && from == renewal.member) send_renewal(r, &renewal);
    return STATUS_OK;
}

/* --- our lane --- */

/* A batch dated by a fast clock blocks the lane until that time comes. */
static bool is_ahead(const struct replica *r) {
    return lanes_outstanding(&r->lanes, r->self) > 0 &&
           lanes_tip_wall_us(&r->lanes, r->self) > r->now.wall_us + AHEAD_US;
}

static bool is_wanted(const struct replica *r) {
    const struct lane *lane = &r->lanes.lanes[r->self];
    if (!has_lives(r) || r->signer == NULL || r->recovering || lane->forked || lane->sealed) return false;
    return !r->leaves_lane_alone && (r->lane_closed || r->lane_doubted || is_ahead(r));
}

/* Whether the old life appears to have nothing left that can be ordered. */
static bool is_at_rest(struct replica *r) {
    uint64_t executed = r->executed_cut.tips[r->self].seq;
    if (r->renewing.since_us == 0 || r->renewing.executed != executed) {
        r->renewing.since_us = r->now.mono_us;
        r->renewing.executed = executed;
    }
    if (lanes_outstanding(&r->lanes, r->self) == 0 && r->holds[r->self].count == 0) return true;
    return r->now.mono_us >= r->renewing.since_us + RENEW_PATIENCE_US;
}

/* Reports the clock as the cause. */
static void tell_clock(struct replica *r) {
    if (r->renewing.nonce == 0 && !r->lane_closed && !r->lane_doubted)
        replica_event(r,
                      &(struct replica_event){.kind = EVENT_LANE, .member = r->self, .status = STATUS_CLOCK_AHEAD});
}

static void renew_request(struct replica *r) {
    struct peer_state *own = &r->peers[r->self];
    uint64_t begun = r->executed_cut.lives[r->self].begun;
    if (r->renewing.nonce == 0 || !own->has_renewal || own->renewal.begun != begun) {
        struct renewal renewal = {.member = r->self, .begun = begun, .nonce = replica_nonce(r)};
        r->renewal_nonce = r->renewing.nonce = renewal.nonce;
        replica_assert_signer(r);
        renewal_sign(&renewal, &r->chain, r->signer);
        keep_renewal(r, &renewal);
    }
    r->renewing.say_us = r->now.mono_us + SAY_US;
    send_renewal(r, &own->renewal);
}

void replica_renew_tick(struct replica *r) {
    if (!is_wanted(r)) {
        r->renewing = (struct renewing){0};
        return;
    }
    if (r->now.mono_us >= r->renewing.say_us && r->queue_count == 0 && is_at_rest(r)) {
        tell_clock(r);
        renew_request(r);
    }
}

static void begin_own_life(struct replica *r, const struct renewal *renewal) {
    replica_resubmit_collect(r);
    lanes_reopen(&r->lanes, r->self, r->executed_cut.lives[r->self].begun);
    replica_lane_began(r);
    r->available_seq = r->lanes.lanes[r->self].base.seq;
    /* After amnesia, a life started by an older request may contain forgotten batches. */
    if (r->renewing.nonce == renewal->nonce) {
        r->is_sure |= r->lane_closed;
        r->lane_closed = r->lane_doubted = false;
    }
    /* A twin has asked for this life, and may have signed in it. */
    if (r->renewal_nonce != renewal->nonce && r->heads > 1 && !r->restoring && replica_is_guarded(r))
        r->lane_closed = true;
    r->renewing = (struct renewing){0};
    replica_event(r, &(struct replica_event){.kind = EVENT_LANE, .member = r->self});
    replica_resubmit(r);
}

/* --- renewed lanes --- */

void replica_left_over(struct replica *r, const struct tip *tip) {
    r->leftovers.of[r->leftovers.next].tip = *tip;
    r->leftovers.of[r->leftovers.next].attempts = 0;
    r->leftovers.of[r->leftovers.next].due_us = 0;
    r->leftovers.next = (r->leftovers.next + 1) % LEFTOVERS_MAX;
}

void replica_taken_back(struct replica *r, const struct tip *tip) {
    if (tip->seq > r->lanes.lanes[tip->member].begun) return;
    for (uint32_t i = 0; i < LEFTOVERS_MAX; i++) {
        struct tip *left = &r->leftovers.of[i].tip;
        if (left->member == tip->member && left->seq == tip->seq && hash_equal(&left->hash, &tip->hash))
            left->seq = 0;
    }
}

void replica_drop_leftovers(struct replica *r, uint32_t member) {
    for (uint32_t i = 0; i < LEFTOVERS_MAX; i++)
        if (r->leftovers.of[i].tip.member == member) r->leftovers.of[i].tip.seq = 0;
}

/* Resends void batches with backoff until their owners acknowledge them. Owners resubmit any items that are new, and
 * acknowledge once those are executed, so a lane that has moved cuts the wait short. */
void replica_leftovers_tick(struct replica *r) {
    for (uint32_t i = 0; i < LEFTOVERS_MAX; i++) {
        const struct tip *tip = &r->leftovers.of[i].tip;
        if (tip->seq == 0) continue;
        uint64_t executed = r->executed_cut.tips[tip->member].seq;
        bool is_due = r->now.mono_us >= r->leftovers.of[i].due_us || executed != r->leftovers.of[i].executed;
        if (!is_due || !r->known[tip->member].link_up || !replica_may_reply(r, tip->member)) continue;
        r->leftovers.of[i].executed = executed;
        enum status sent = replica_on_fetch_batch(r, tip->member, tip);
        r->leftovers.of[i].due_us = r->now.mono_us + (LEFTOVER_US << r->leftovers.of[i].attempts++);
        if (sent != STATUS_OK || r->leftovers.of[i].attempts == LEFTOVER_ATTEMPTS) r->leftovers.of[i].tip.seq = 0;
    }
}

/* Records the old life's unexecuted batches. Those on hold are in no ledger, so they are returned at once. */
static void note_leftovers(struct replica *r, uint32_t member) {
    const struct lane *lane = &r->lanes.lanes[member];
    for (const struct batch *b = lane->tip; b != NULL; b = b->parent)
        replica_left_over(r, &(struct tip){member, b->seq, b->hash});
    for (uint32_t i = 0; i < HELD_LANE_MAX; i++) {
        const struct held *held = &r->holds[member].places[i];
        if (held->header != NULL) replica_send_held(r, member, held);
    }
}

/* Persists, for resubmission, our returned batches that are stuck on hold for lost deps. */
static void keep_held(struct replica *r) {
    const struct replica_storage *storage = &r->ports.storage;
    for (uint32_t i = 0; i < HELD_LANE_MAX; i++) {
        const struct held *held = &r->holds[r->self].places[i];
        if (held->header == NULL) continue;
        storage->persist_batch(storage->context, held->header, &held->hash, held->header_bytes, held->body,
                               held->contents);
        replica_resubmit_note(r, &(struct tip){r->self, held->header->seq, held->hash});
    }
}

void replica_renewed(struct replica *r, const struct renewal *renewal) {
    uint32_t member = renewal->member;
    r->peers[member].has_renewal = false;
    r->goals[member] = (struct tip){0};
    if (!r->restoring) member == r->self ? keep_held(r) : note_leftovers(r, member);
    replica_release_all(r, member);
    replica_drop_wants(r, member);
    if (member == r->self) {
        begin_own_life(r, renewal);
    } else {
        lanes_reopen(&r->lanes, member, r->executed_cut.lives[member].begun);
    }
    /* A fork proof not yet in a block survives the renewal. */
    for (uint32_t i = 0; i < r->peers[member].proofs; i++)
        if (r->peers[member].proof[i].fork) lanes_fork(&r->lanes, member);
}
