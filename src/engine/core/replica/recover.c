/* Recovery: at every start, before signing anything, a member asks the others for anything it signed that is newer
 * than its ledger (docs/trust/protocol.md 2). Usually there is nothing and it carries on. If a peer shows a batch or vote
 * that it does not remember, or it detects a loss itself, it has amnesia.
 *
 * Votes: it last signed in some view w, on a certificate for w - 1 or w. The q signers and any q repliers share an
 * honest member, whose view is at least w - 1. So it signed nothing above the highest reported view plus one, and
 * resumes above that. A reply counts only once certificates seen here prove its view, so a liar cannot silence the
 * member by claiming a distant one. A peer that had amnesia itself also reports the last view it may have signed in,
 * which adds at most one view per such member. So does a restarted peer that may have lost an early vote.
 *
 * The lane: a batch may have reached only liars or peers that don't reply, so no number of replies shows which seqs
 * are unused. The lane stays closed until it is renewed (renew.c). Sent batches survive: each reply carries the
 * newest one that the peer holds, and counts only once that is back, or can't be (lane_is_back). After q replies, the member waits
 * briefly for the rest.
 *
 * A small group has no certificate without this member, so it must go on voting where the others are. That is safe while
 * one honest member remembers, since every certificate holds its vote; and conflicting votes convict nobody there. All the
 * others must reply, if only that they forgot too, and the member first executes all that those who remember have. Alone,
 * it has nobody to ask, and waits for a successor.
 *
 * There, a single peer may be all that could expose an old copy. If a peer has lost its own ledger and not yet renewed its
 * lane, it says so, and a member that starts meanwhile renews its lane too.
 *
 * Invariant: a restart may skip amnesia only once no forgotten view can still be voted in
 * (replica_status.forgetful). */
#include "base/check.h"
#include "base/num.h"
#include "base/planted_bug.h"
#include "replica/state.h"

#define RECOVER_US   UINT64_C(500000)
#define ASKS_LONG_US UINT64_C(2000000)
/* How long our batches on hold may wait for their deps. */
#define HELD_LONG_US UINT64_C(3000000)

uint64_t replica_nonce(const struct replica *r) {
    uint64_t nonce = r->now.mono_us ^ r->now.wall_us << 20 ^ r->self;
    return nonce != 0 ? nonce : 1;
}

/* The highest view that may hold a forgotten vote. */
static uint64_t signed_view(const struct replica *r) { return r->recover_view == 0 ? 0 : r->recover_view + 1; }

bool replica_is_forgetful(const struct replica *r) {
    if (r->recovering) return r->forgot;
    if (quorum_is_small(r->heads)) return false;
    /* Only executed blocks stay final across a restart. */
    return signed_view(r) > 0 && (r->queue_count > 0 || agreement_final_view(r->agreement) < signed_view(r));
}

/* Had we voted in the next epoch, replies would have reported at least this epoch's last view, since q members signed
 * there. That also holds if the replies came before an ordinary restart. */
bool replica_signed_before(const struct replica *r, uint64_t view) { return !r->forgot && signed_view(r) < view; }

/* Latches, so that a later execution backlog does not bring amnesia back. */
void replica_recover_settle(struct replica *r) {
    if (r->recover_view != 0 && !replica_is_forgetful(r)) r->recover_view = 0;
}

static uint32_t recover_answer_count(const struct replica *r) {
    uint32_t count = 0;
    for (uint32_t m = 0; m < r->members; m++) count += r->peers[m].recovered;
    return count;
}

static bool all_answered(const struct replica *r) {
    for (uint32_t m = 0; m < r->members; m++) {
        if (m != r->self && r->known[m].link_up && !r->peers[m].recovered && !replica_admits(r, m)) return false;
    }
    return true;
}

/* On an ordinary start we count towards the quorum; with fewer, nothing could be decided anyway. With amnesia we
 * don't count, except that if q = n the n - 1 others must do. */
static uint32_t answers_needed(const struct replica *r) {
    return r->forgot && r->quorum < r->heads ? r->quorum : r->quorum - 1;
}

/* Whether the group could go on from our ledger alone, should a peer in `view` lose its own next. The newest certificate
 * is not enough: a proposal needs those of all views since its parent's. */
static bool recover_can_stand_in(struct replica *r, uint64_t view) {
    return !agreement_is_behind(r->agreement, view) && r->queue_count == 0 &&
           agreement_seek_gap(r->agreement, r->now.mono_us) == 0;
}

/* A founder that replays its group's history is alone at first, and would fork it by going on from there. */
static bool recover_suffices_in_small(struct replica *r) {
    if (r->roster.epoch < r->learned_epoch) return false;
    for (uint32_t m = 0; m < r->members; m++)
        if (m != r->self && roster_has(&r->roster, m) && !r->peers[m].recovered && !r->peers[m].forgot_too)
            return false;
    return !r->forgot || (recover_answer_count(r) > 0 && recover_can_stand_in(r, agreement_view(r->agreement)));
}

bool replica_is_stranded(const struct replica *r) {
    if (r->roster.epoch < r->learned_epoch) return r->learned_alone;
    if (!quorum_is_small(r->heads) || r->signer == NULL) return false;
    for (uint32_t m = 0; m < r->members; m++)
        if (m != r->self && roster_has(&r->roster, m) && !r->peers[m].forgot_too) return false;
    return r->forgot || (r->is_unread && r->heads == 1);
}

/* A restarted member signs its newest height again when a peer lacks that signature, and a lone one has no peer. The
 * height at which a successor was founded is certified with its first block. */
static bool recover_lacks_own_certificate(const struct replica *r) {
    return r->heads == 1 && machine_height(r->machine) > num_max_u64(r->certified.height, r->genesis.after.height);
}

static void finish_when_ready(struct replica *r) {
    if (quorum_is_small(r->heads) ? !recover_suffices_in_small(r) : recover_answer_count(r) < answers_needed(r))
        return;
    if (r->recover_done_us == 0) r->recover_done_us = r->now.mono_us;
    if (!all_answered(r) && r->now.mono_us < r->recover_done_us + RECOVER_US) return;
    r->recovering = false;
    r->lanes_moved = true;
    if (r->lane_doubted) replica_renew_tick(r); /* before our votes let the peer's renewal through */
    uint64_t votes_from = signed_view(r) + !PLANTED_BUG(VOTES_TOO_EARLY_AFTER_AMNESIA);
    agreement_unmute(r->agreement, r->now.mono_us, r->forgot ? votes_from : 0);
    r->forgot = false;
    if (recover_lacks_own_certificate(r)) (void)replica_own_attestation(r);
    if (lanes_outstanding(&r->lanes, r->self) > 0) replica_ack_again(r); /* those have waited */
    replica_resubmit(r);
}

void replica_forget(struct replica *r) {
    r->forgot = r->lane_closed = true;
    r->recovering = true;
    r->recover_view = r->recover_done_us = 0;
    r->recover_at_us = r->recover_since_us = r->now.mono_us;
    for (uint32_t m = 0; m < r->members; m++) r->peers[m].recovered = r->peers[m].forgot_too = false;
    agreement_mute(r->agreement);
}

/* If our key is not in the roster, signatures from our place belong to someone else or to a retired key. */
void replica_reminded(struct replica *r) {
    if (r->restoring || r->forgot || r->is_unread || r->signer == NULL) return;
    if (r->is_sure) r->copied_us = r->now.mono_us;
    replica_forget(r);
    replica_event(r, &(struct replica_event){.kind = EVENT_LANE, .member = r->self});
}

void replica_recover_tick(struct replica *r) {
    if (r->now.mono_us < r->recover_at_us) return;
    r->recover_at_us = r->now.mono_us + RECOVER_US;
    r->out->type = FRAME_RECOVER;
    r->out->recover.nonce = r->recover_nonce;
    replica_send_frame(r, REPLICA_EVERYONE, r->out);
    finish_when_ready(r);
}

/* --- answering --- */

void replica_send_held(struct replica *r, uint32_t to, const struct held *held) {
    r->out->type = FRAME_BATCH;
    r->out->batch.header = held->header_bytes;
    r->out->batch.body = held->body;
    r->out->batch.contents = held->contents;
    replica_send_frame(r, to, r->out);
}

/* Sends the peer its lane's newest batch, plus any on hold: those were signed too, and are in nobody's ledger. */
static enum status send_lane(struct replica *r, uint32_t to, struct tip *ret_tip) {
    struct cut_tip tip = lanes_tip(&r->lanes, to);
    /* A lane whose key changed before its first batch has no tip. */
    *ret_tip = hash_is_zero(&tip.hash) ? (struct tip){.member = to} : (struct tip){to, tip.seq, tip.hash};
    enum status sent = ret_tip->seq > 0 ? replica_on_fetch_batch(r, to, ret_tip) : STATUS_OK;
    /* A pruned batch is either in the peer's snapshot or of no use to it. */
    if (sent != STATUS_OK && sent != STATUS_NOT_FOUND) return sent;
    for (uint32_t i = 0; i < HELD_LANE_MAX; i++) {
        const struct held *held = &r->holds[to].places[i];
        if (held->header == NULL) continue;
        replica_send_held(r, to, held);
        if (held->header->seq > ret_tip->seq) *ret_tip = (struct tip){to, held->header->seq, held->hash};
    }
    return STATUS_OK;
}

/* A normal start asks once or twice. A peer that keeps asking has amnesia or hears too few members. */
static void note_question(struct replica *r, uint32_t from) {
    struct peer_state *peer = &r->peers[from];
    if (peer->asked_us == 0 || r->now.mono_us > peer->asked_us + 3 * RECOVER_US) peer->asks_since_us = r->now.mono_us;
    peer->asked_us = r->now.mono_us;
    if (r->now.mono_us >= peer->asks_since_us + ASKS_LONG_US) r->known[from].forgot_us = r->now.mono_us;
}

static void recover_say_forgot_too(struct replica *r, uint32_t to, uint64_t nonce) {
    r->out->type = FRAME_RECOVERED;
    r->out->recovered.nonce = nonce;
    r->out->recovered.tip = (struct tip){.member = to};
    r->out->recovered.epoch = r->roster.epoch;
    r->out->recovered.view = r->out->recovered.signed_view = 0;
    replica_send_frame(r, to, r->out);
}

enum status replica_on_recover(struct replica *r, uint32_t from, uint64_t nonce) {
    note_question(r, from);
    if (r->forgot && quorum_is_small(r->heads)) recover_say_forgot_too(r, from, nonce);
    if ((r->forgot && !r->engine_remembers) || r->is_unread)
        return STATUS_BUSY; /* we don't know how far we were ourselves */
    struct peer_state *peer = &r->peers[from];
    if (peer->recover_answered_us != 0 && r->now.mono_us < peer->recover_answered_us + RECOVER_US / 2)
        return STATUS_BUSY;
    peer->recover_answered_us = r->now.mono_us;
    struct tip tip;
    TRY(send_lane(r, from, &tip));
    agreement_remind(r->agreement, from);
    uint64_t proven = agreement_prove_view(r->agreement, from), view = agreement_view(r->agreement);
    r->out->type = FRAME_RECOVERED;
    r->out->recovered.nonce = nonce;
    r->out->recovered.tip = tip;
    r->out->recovered.epoch = r->roster.epoch;
    r->out->recovered.view = proven;
    r->out->recovered.signed_view =
        num_max_u64(num_max_u64(view, signed_view(r)), agreement_abstains_to(r->agreement));
    if (r->lane_closed && quorum_is_small(r->heads)) r->out->recovered.signed_view = 0;
    replica_send_frame(r, from, r->out);
    return STATUS_OK;
}

/* Whether our lane is restored up to this batch. Void batches don't need to be. One stuck on hold for lost deps
 * counts after a while, and is resubmitted in the next life. So does one that finds no place behind such batches, once no
 * block waits that could free them: each peer may hold others, and together more than we can. That takes a closed lane,
 * since otherwise the unseen batch may be all that would show our amnesia. */
static bool lane_is_back(const struct replica *r, const struct tip *tip) {
    if (tip->seq == 0 || r->lanes.lanes[r->self].sealed || lanes_skipped(&r->lanes, r->self, tip->seq)) return true;
    if (lanes_holds(&r->lanes, r->self, tip->seq, &tip->hash)) return true;
    if (r->now.mono_us < r->recover_since_us + HELD_LONG_US) return false;
    return replica_held(r, tip) != NULL ||
           (r->lane_closed && replica_hold_is_full(r, r->self) && r->queue_count == 0);
}

/* Whether a reply accounts for our votes. Peers drop the votes of final views, so on an ordinary start we must first
 * finalize as much as the sender. Then we cannot vote in those views, nor be reminded of them later by a peer that
 * returns with an old ledger and has amnesia itself. */
static bool tells_of_votes(struct replica *r, uint64_t view, uint64_t voted) {
    uint64_t own_view = agreement_view(r->agreement);
    if (!r->forgot) return !agreement_is_behind(r->agreement, view);
    if (view > own_view) return false;
    return quorum_is_small(r->heads) ? recover_can_stand_in(r, view) : voted <= own_view + r->members;
}

enum status replica_on_recovered(struct replica *r, uint32_t from, const struct frame *frame) {
    if (!r->recovering || r->is_unread || frame->recovered.nonce != r->recover_nonce) return STATUS_STALE;
    if (PLANTED_BUG(STUCK_IN_RECOVERY) && r->forgot) return STATUS_STALE;
    const struct tip *tip = &frame->recovered.tip;
    if (frame->recovered.view == 0 && quorum_is_small(r->heads)) {
        r->peers[from].forgot_too = r->forgot;
        /* An earlier reply may have come from an old copy that had not noticed yet. */
        r->peers[from].recovered = false;
        return STATUS_OK;
    }
    r->peers[from].forgot_too = false;
    if (frame->recovered.epoch < r->roster.epoch) return STATUS_STALE;
    if (frame->recovered.epoch > r->roster.epoch) return STATUS_MISSING;
    if (tip->member != r->self) return STATUS_BAD_VALUE;
    uint64_t view = frame->recovered.view;
    uint64_t voted = num_max_u64(view, frame->recovered.signed_view);
    /* The batch it names is in transit, or the reply is false. We will ask again. */
    if (!lane_is_back(r, tip)) {
        replica_want_up_to(r, tip, from, 0);
        return STATUS_MISSING;
    }
    if (r->engine->is_native && !tells_of_votes(r, view, voted)) return STATUS_MISSING;
    r->peers[from].recovered = true;
    if (frame->recovered.signed_view == 0 && quorum_is_small(r->heads)) r->lane_doubted = true;
    /* A small group votes on at once, so a distant claim need not be refused there. */
    voted = num_min_u64(voted, agreement_view(r->agreement) + r->members);
    if (r->engine->is_native && r->forgot) r->recover_view = num_max_u64(r->recover_view, voted);
    finish_when_ready(r);
    return STATUS_OK;
}
