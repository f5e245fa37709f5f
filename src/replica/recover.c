/* Recovery: at every start, before signing anything, a member asks the others for anything it signed that is newer
 * than its ledger (docs/protocol.md 2). Usually there is nothing and it carries on. If a peer shows a batch or vote
 * that it does not remember, or it detects a loss itself, it has amnesia.
 *
 * Votes: it signed in its last view w because of a certificate of w - 1 or of w, which q members signed. Any q
 * answers share an honest member with those, whose view is at least w - 1. So nothing was signed above the largest
 * view answered plus one, and signing starts above that. An answer counts only when its sender's view is proven by
 * certificates that were seen here, so nobody can keep this member silent for good by naming a view far ahead. A
 * sender that forgot itself once names the view up to which it may have signed, too: at most one more for each member
 * that forgot. So does one that restarted, and may have lost a vote in a reserved view.
 *
 * The lane: a batch may have reached nobody who answers, or liars alone, so no number of answers tells which places
 * are free. Nothing is signed in it any more, until it begins again at places that are (renew.c). What was sent goes on: an answer comes with the newest own batch that its
 * sender has, and counts only when that one is back in the lane. Those who are slower than the first q are waited for,
 * too, for a while.
 *
 * Invariant: a restart is safe without asking again only when nothing below that view can be voted for any more
 * (replica_status.forgetful). */
#include "base/check.h"
#include "base/num.h"
#include "base/planted_bug.h"
#include "replica/state.h"

#define RECOVER_US   UINT64_C(500000)
#define ASKS_LONG_US UINT64_C(2000000)
/* So long own batches that wait for others may still get them. */
#define HELD_LONG_US UINT64_C(3000000)

uint64_t replica_nonce(const struct replica *r) {
    uint64_t nonce = r->now.mono_us ^ r->now.wall_us << 20 ^ r->self;
    return nonce != 0 ? nonce : 1;
}

/* Above this view nothing was signed before the loss. */
static uint64_t signed_view(const struct replica *r) { return r->recover_view == 0 ? 0 : r->recover_view + 1; }

bool replica_is_forgetful(const struct replica *r) {
    if (r->recovering) return r->forgot;
    /* Only what is executed is final after a restart. */
    return signed_view(r) > 0 && (r->queue_count > 0 || agreement_final_view(r->agreement) < signed_view(r));
}

/* Whoever had voted in the next epoch would have been told of this one's last view at least: q members had signed there. That holds for
 * one that was told in an earlier life, and only makes sure in this one. */
bool replica_signed_before(const struct replica *r, uint64_t view) { return !r->forgot && signed_view(r) < view; }

/* Once there, it stays there: blocks that wait to be executed later are no reason to forget again. */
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
        if (m != r->self && r->known[m].link_up && !r->peers[m].recovered) return false;
    }
    return true;
}

/* Who only makes sure is one of the quorum itself: with fewer than that nothing could be decided anyway. Who forgot counts
 * for nothing; n - 1 others are all there are, so with a quorum of everybody all of them have to answer. */
static uint32_t answers_needed(const struct replica *r) {
    return r->forgot && r->quorum < r->heads ? r->quorum : r->quorum - 1;
}

static void finish_when_ready(struct replica *r) {
    if (recover_answer_count(r) < answers_needed(r)) return;
    if (r->recover_done_us == 0) r->recover_done_us = r->now.mono_us;
    if (!all_answered(r) && r->now.mono_us < r->recover_done_us + RECOVER_US) return;
    r->recovering = false;
    r->lanes_moved = true;
    uint64_t votes_from = signed_view(r) + !PLANTED_BUG(VOTES_TOO_EARLY_AFTER_AMNESIA);
    agreement_unmute(r->agreement, r->now.mono_us, r->forgot ? votes_from : 0);
    r->forgot = false;
    replica_resubmit(r);
}

void replica_forget(struct replica *r) {
    r->forgot = r->lane_closed = true;
    r->recovering = true;
    r->recover_view = r->recover_done_us = 0;
    r->recover_at_us = r->recover_since_us = r->now.mono_us;
    for (uint32_t m = 0; m < r->members; m++) r->peers[m].recovered = false;
    agreement_mute(r->agreement);
}

/* In an epoch in which the own key does not stand, what comes of the own place is somebody else's, or of a key that was given up. */
void replica_reminded(struct replica *r) {
    if (r->restoring || r->forgot || r->signer == NULL) return;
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

/* Sends the newest batch that is held of the lane of `to`, and all that is on hold of it: that was signed as well,
 * and can be had from nobody's ledger. */
static enum status send_lane(struct replica *r, uint32_t to, struct tip *ret_tip) {
    struct cut_tip tip = lanes_tip(&r->lanes, to);
    /* A lane that began again with another key before anything stood in it begins after no batch. */
    *ret_tip = hash_is_zero(&tip.hash) ? (struct tip){.member = to} : (struct tip){to, tip.seq, tip.hash};
    enum status sent = ret_tip->seq > 0 ? replica_on_fetch_batch(r, to, ret_tip) : STATUS_OK;
    /* What was pruned is in the snapshot that the asker began with, or is no help to it. */
    if (sent != STATUS_OK && sent != STATUS_NOT_FOUND) return sent;
    for (uint32_t i = 0; i < HELD_LANE_MAX; i++) {
        const struct held *held = &r->holds[to].places[i];
        if (held->header == NULL) continue;
        replica_send_held(r, to, held);
        if (held->header->seq > ret_tip->seq) *ret_tip = (struct tip){to, held->header->seq, held->hash};
    }
    return STATUS_OK;
}

/* Whoever starts asks once or twice; who goes on asking has forgotten what it signed, or hears too few. */
static void note_question(struct replica *r, uint32_t from) {
    struct peer_state *peer = &r->peers[from];
    if (peer->asked_us == 0 || r->now.mono_us > peer->asked_us + 3 * RECOVER_US) peer->asks_since_us = r->now.mono_us;
    peer->asked_us = r->now.mono_us;
    if (r->now.mono_us >= peer->asks_since_us + ASKS_LONG_US) r->known[from].forgot_us = r->now.mono_us;
}

enum status replica_on_recover(struct replica *r, uint32_t from, uint64_t nonce) {
    note_question(r, from);
    if (r->forgot) return STATUS_BUSY; /* who has forgotten itself can't remind others */
    struct peer_state *peer = &r->peers[from];
    if (peer->recover_answered_us != 0 && r->now.mono_us < peer->recover_answered_us + RECOVER_US / 2)
        return STATUS_BUSY;
    peer->recover_answered_us = r->now.mono_us;
    struct tip tip;
    TRY(send_lane(r, from, &tip));
    agreement_remind(r->agreement, from);
    agreement_prove_view(r->agreement, from);
    uint64_t view = agreement_view(r->agreement);
    r->out->type = FRAME_RECOVERED;
    r->out->recovered.nonce = nonce;
    r->out->recovered.tip = tip;
    r->out->recovered.epoch = r->roster.epoch;
    r->out->recovered.view = view;
    r->out->recovered.signed_view =
        num_max_u64(num_max_u64(view, signed_view(r)), agreement_abstains_to(r->agreement));
    replica_send_frame(r, from, r->out);
    return STATUS_OK;
}

/* Whether the own lane is back up to this batch. One that it left behind does not come back, and one that waits for what nobody has any
 * more is here, at least, after a while: it is said again in the next life. */
static bool lane_is_back(const struct replica *r, const struct tip *tip) {
    if (tip->seq == 0 || r->lanes.lanes[r->self].sealed || lanes_skipped(&r->lanes, r->self, tip->seq)) return true;
    if (lanes_holds(&r->lanes, r->self, tip->seq, &tip->hash)) return true;
    return r->now.mono_us >= r->recover_since_us + HELD_LONG_US && replica_held(r, tip) != NULL;
}

/* Whether an answer says all that it can of the votes: those in views that are final for its sender are held no more. Whoever only makes sure
 * has to be as far itself, for in those views it votes no more, and no member that comes back with an old ledger can remind it of them
 * later, when it has just forgotten itself. */
static bool tells_of_votes(const struct replica *r, uint64_t view, uint64_t voted) {
    uint64_t own_view = agreement_view(r->agreement);
    if (!r->forgot) return !agreement_is_behind(r->agreement, view);
    return view <= own_view && voted <= own_view + r->members;
}

enum status replica_on_recovered(struct replica *r, uint32_t from, const struct frame *frame) {
    if (!r->recovering || frame->recovered.nonce != r->recover_nonce) return STATUS_STALE;
    const struct tip *tip = &frame->recovered.tip;
    if (frame->recovered.epoch < r->roster.epoch) return STATUS_STALE;
    if (frame->recovered.epoch > r->roster.epoch) return STATUS_MISSING;
    if (tip->member != r->self) return STATUS_BAD_VALUE;
    uint64_t view = frame->recovered.view;
    uint64_t voted = num_max_u64(view, frame->recovered.signed_view);
    /* What the answer speaks of is on its way, or not true. The next question will be answered again. */
    if (!lane_is_back(r, tip)) {
        replica_want_up_to(r, tip, from, 0);
        return STATUS_MISSING;
    }
    if (r->engine->is_native && !tells_of_votes(r, view, voted)) return STATUS_MISSING;
    r->peers[from].recovered = true;
    if (r->engine->is_native && r->forgot) r->recover_view = num_max_u64(r->recover_view, voted);
    finish_when_ready(r);
    return STATUS_OK;
}
