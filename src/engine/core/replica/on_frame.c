/* Decodes frames from other members strictly, and dispatches them by type. */
#include "base/check.h"
#include "base/num.h"
#include "base/planted_bug.h"
#include "replica/state.h"

void replica_send(struct replica *r, uint32_t to, struct slice frame) {
    enum frame_type type = frame_type_of(frame);
    if (replica_is_silent(r) && type != FRAME_PRESENCE) return;
    replica_defer_frame(r, type);
    r->ports.send(r->ports.context, to, frame);
}

struct slice replica_encode(struct replica *r, const struct frame *frame) {
    struct writer writer = writer_of(r->buffer, FRAME_BYTES_MAX);
    frame_put(&writer, frame);
    CHECK(writer_status(&writer) == STATUS_OK);
    return writer_slice(&writer);
}

void replica_send_frame(struct replica *r, uint32_t to, const struct frame *frame) {
    struct slice bytes = replica_encode(r, frame);
    replica_charge(r, to, bytes.bytes);
    replica_send(r, to, bytes);
}

void replica_event(struct replica *r, const struct replica_event *event) {
    if (r->restoring && r->ports.replayed != NULL) r->ports.replayed(r->ports.context, event);
    if (r->restoring) return;
    replica_follow_queue(r);
    replica_defer_event(r, event->kind);
    r->ports.event(r->ports.context, event);
}

static enum status frame_on_hello(struct replica *r, uint32_t from, const struct frame *frame) {
    if (!hash_equal(&frame->hello.chain, &r->chain)) return STATUS_WRONG_CHAIN;
    if (frame->hello.member != from) return STATUS_UNKNOWN_MEMBER;
    r->known[from].height = frame->hello.height;
    replica_arrive_tick(r);
    replica_ask_range(r);
    if (!replica_may_reply(r, from)) return STATUS_OK;
    replica_ack_to(r, from);
    replica_send_attestation(r, from);
    /* A release without rules 14 would hold a proof against a removed member against us. */
    if (r->roster.rules >= 14) replica_send_proofs(r, from);
    return STATUS_OK;
}

static enum status frame_on_ack(struct replica *r, uint32_t from, const struct frame *frame) {
    for (uint32_t i = 0; i < frame->ack.count; i++) {
        const struct tip *tip = &frame->ack.tips[i];
        if (tip->member >= r->members) return STATUS_UNKNOWN_MEMBER;
        lanes_ack(&r->lanes, from, tip);
        if (tip->member == from) replica_taken_back(r, tip);
        /* No peer has more of our lane than we do, unless we lost the ledger. */
        if (tip->member == r->self && !r->recovering) continue;
        /* Non-owners get an ack only when the batch should already have arrived. */
        replica_want_lane(r, tip->member, tip->seq, replica_transit_us(r));
    }
    return STATUS_OK;
}

static enum status frame_on_heartbeat(struct replica *r, uint32_t from, const struct frame *frame) {
    struct replica_peer *peer = &r->known[from];
    peer->view = frame->heartbeat.view;
    uint64_t least = PLANTED_BUG(CLAIMED_HEIGHT_BELIEVED) ? peer->height : 0;
    peer->height = num_max_u64(frame->heartbeat.height, least);
    peer->certified = frame->heartbeat.certified;
    bool answered = replica_may_reply_to_heartbeat(r, from);
    if (answered)
        agreement_on_heartbeat(r->agreement, r->now.mono_us, from, frame->heartbeat.view, frame->heartbeat.height);
    replica_ask_range(r);
    if (answered && peer->certified < machine_height(r->machine)) replica_send_attestation(r, from);
    return STATUS_OK;
}

static enum status frame_on_proposal(struct replica *r, uint32_t from, const struct frame *frame) {
    r->counters.proposals++;
    return agreement_on_proposal(r->agreement, r->now.mono_us, from, frame);
}

static enum status frame_on_vote(struct replica *r, uint32_t from, const struct frame *frame) {
    const uint32_t member = frame->vote.member;
    /* A vote to be relayed is verified at once, so that its sender pays for a forgery. */
    if (replica_own_word(r, from) == 0 && agreement_shelve_vote(r->agreement, from, &frame->vote)) return STATUS_OK;
    enum status status = agreement_on_vote(r->agreement, r->now.mono_us, from, &frame->vote);
    if (status == STATUS_OK && member != from && member != r->self) replica_was_carried(r, member);
    return status;
}

static enum status frame_on_certificate(struct replica *r, uint32_t from, const struct frame *frame) {
    return agreement_on_certificate(r->agreement, r->now.mono_us, from, frame->certificate);
}

static enum status frame_on_fetch_batch(struct replica *r, uint32_t from, const struct frame *frame) {
    return replica_serve(r, from, &frame->fetch_batch);
}

enum { UNASKED_BLOCKS_MAX = 8 };

static enum status frame_on_fetch_block(struct replica *r, uint32_t from, const struct frame *frame) {
    enum status status = agreement_on_fetch_block(r->agreement, from, &frame->fetch_block);
    if (status != STATUS_NOT_FOUND) return status;
    /* The block may already be final here, so send a range. A peer that lacks many asks one member at a time for them. It asks
     * everybody for a block, and often, so long answers would drown it on a slow link. */
    uint64_t height = machine_height(r->machine);
    if (height - num_min_u64(height, r->known[from].height) > UNASKED_BLOCKS_MAX) return STATUS_NOT_FOUND;
    return replica_send_range(r, from, r->known[from].height + 1);
}

static enum status frame_on_block(struct replica *r, uint32_t from, const struct frame *frame) {
    (void)from;
    if (replica_heal_block(r, frame->block)) return STATUS_OK;
    return agreement_on_block(r->agreement, r->now.mono_us, frame->block);
}

static enum status frame_on_fetch_range(struct replica *r, uint32_t from, const struct frame *frame) {
    return replica_on_fetch_range(r, from, frame->fetch_range);
}

static enum status frame_on_range(struct replica *r, uint32_t from, const struct frame *frame) {
    uint32_t healed = 0;
    for (uint32_t i = 0; i < frame->range.count; i++) healed += replica_heal_block(r, frame->range.blocks[i]);
    if (healed > 0) return STATUS_OK;
    TRY(agreement_on_range(r->agreement, r->now.mono_us, frame->range.blocks, frame->range.count,
                           frame->range.finalization));
    replica_got_range(r, from);
    return STATUS_OK;
}

static enum status frame_on_fetch_views(struct replica *r, uint32_t from, const struct frame *frame) {
    return agreement_on_fetch_views(r->agreement, from, frame->fetch_views.from, frame->fetch_views.to);
}

static enum status frame_on_recover(struct replica *r, uint32_t from, const struct frame *frame) {
    return replica_on_recover(r, from, frame->recover.nonce);
}

static enum status frame_on_proof(struct replica *r, uint32_t from, const struct frame *frame) {
    if (!proof_fits(frame->proof, r->roster.rules)) return STATUS_WRONG_EPOCH;
    const enum status status = replica_take_proof(r, frame->proof, true);
    /* A sender that is behind may not know that the offender has been removed. */
    const bool is_behind = r->known[from].height < machine_height(r->machine);
    return status == STATUS_UNKNOWN_MEMBER && is_behind ? STATUS_STALE : status;
}

static enum status frame_on_fetch_handover(struct replica *r, uint32_t from, const struct frame *frame) {
    return replica_on_fetch_handover(r, from, frame->fetch_handover);
}

static enum status frame_on_handover(struct replica *r, uint32_t from, const struct frame *frame) {
    (void)from;
    return replica_on_handover(r, frame->handover);
}

static enum status frame_on_fetch_leaf(struct replica *r, uint32_t from, const struct frame *frame) {
    return replica_on_fetch_leaf(r, from, frame->fetch_leaf);
}

static frame_handler *const handlers[FRAME_TYPE_COUNT] = {
    [FRAME_HELLO] = frame_on_hello,
    [FRAME_BATCH] = replica_on_batch,
    [FRAME_ACK] = frame_on_ack,
    [FRAME_HEARTBEAT] = frame_on_heartbeat,
    [FRAME_PROPOSAL] = frame_on_proposal,
    [FRAME_VOTE] = frame_on_vote,
    [FRAME_CERTIFICATE] = frame_on_certificate,
    [FRAME_ATTESTATION] = replica_on_attestation,
    [FRAME_FETCH_BATCH] = frame_on_fetch_batch,
    [FRAME_FETCH_BLOCK] = frame_on_fetch_block,
    [FRAME_BLOCK] = frame_on_block,
    [FRAME_FETCH_RANGE] = frame_on_fetch_range,
    [FRAME_RANGE] = frame_on_range,
    [FRAME_FETCH_VIEWS] = frame_on_fetch_views,
    [FRAME_RECOVER] = frame_on_recover,
    [FRAME_RECOVERED] = replica_on_recovered,
    [FRAME_PROOF] = frame_on_proof,
    [FRAME_FETCH_HANDOVER] = frame_on_fetch_handover,
    [FRAME_HANDOVER] = frame_on_handover,
    [FRAME_RENEWAL] = replica_on_renewal,
    [FRAME_WAIT] = replica_on_wait,
    [FRAME_MISSED] = replica_on_missed,
    [FRAME_FETCH_SNAPSHOT] = replica_on_fetch_snapshot,
    [FRAME_SNAPSHOT] = replica_on_snapshot,
    [FRAME_FETCH_LEAF] = frame_on_fetch_leaf,
    [FRAME_LEAF] = replica_on_leaf,
    [FRAME_FETCH_PIECE] = replica_on_fetch_piece,
    [FRAME_PIECE] = replica_on_piece,
    [FRAME_READY] = replica_on_ready,
    [FRAME_PRESENCE] = replica_on_presence,
};

/* Refuses frames that could finalize blocks while the execution backlog is full, or a snapshot is expected. The
 * blocks are fetched later. */
static bool too_early(const struct replica *r, enum frame_type type) {
    switch (type) {
    case FRAME_PROPOSAL:
    case FRAME_VOTE:
    case FRAME_CERTIFICATE:
    case FRAME_BLOCK:
    case FRAME_RANGE: return r->queue_count >= EXECUTION_BACKLOG_MAX || replica_awaits_snapshot(r);
    default: return false;
    }
}

/* Planted bug: trusts a peer's claimed height forever, and sits out until it has caught up. */
static bool believes_to_be_behind(const struct replica *r) {
    for (uint32_t m = 0; m < r->members; m++) {
        if (r->known[m].height > agreement_final_height(r->agreement) + RANGE_BLOCKS_MAX) return true;
    }
    return false;
}

/* Pure requests. */
static bool is_question(enum frame_type type) {
    switch (type) {
    case FRAME_FETCH_BATCH:
    case FRAME_FETCH_BLOCK:
    case FRAME_FETCH_RANGE:
    case FRAME_FETCH_VIEWS:
    case FRAME_FETCH_HANDOVER:
    case FRAME_FETCH_SNAPSHOT:
    case FRAME_FETCH_LEAF:
    case FRAME_FETCH_PIECE:
    case FRAME_RECOVER: return true;
    default: return false;
    }
}

/* Whether the frame was valid, even if it is of no use here yet. */
static bool is_worth_passing_on(enum status status) {
    return status == STATUS_OK || status == STATUS_DUPLICATE || status == STATUS_MISSING ||
           status == STATUS_CLOCK_AHEAD;
}

static enum status frame_dispatch(struct replica *r, uint32_t from) {
    CHECK(r->frame->type < FRAME_TYPE_COUNT && handlers[r->frame->type] != NULL);
    if (PLANTED_BUG(CLAIMED_HEIGHT_BELIEVED) && r->frame->type == FRAME_PROPOSAL && believes_to_be_behind(r))
        return STATUS_BUSY;
    if (too_early(r, r->frame->type)) return STATUS_BUSY;
    if (is_question(r->frame->type) && !replica_may_reply(r, from)) return STATUS_BUSY;
    frame_handler *special = r->engine->handlers[r->frame->type];
    return (special != NULL ? special : handlers[r->frame->type])(r, from, r->frame);
}

/* Late, repeated or early messages are no fault of their sender. */
static bool frame_is_blameless(enum status status) {
    return status == STATUS_OK || status == STATUS_STALE || status == STATUS_DUPLICATE || status == STATUS_MISSING ||
           status == STATUS_BUSY || status == STATUS_TOO_MANY || status == STATUS_CLOCK_AHEAD ||
           status == STATUS_NOT_FOUND || status == STATUS_WRONG_EPOCH || status == STATUS_CORRUPT;
}

/* The sender may be in an epoch with more places. */
static bool frame_may_name_new_place(const struct replica *r, uint32_t from, enum status status) {
    return status == STATUS_UNKNOWN_MEMBER &&
           (r->known[from].height > machine_height(r->machine) || replica_growth_is_proposed(r));
}

/* What a member that is behind needs, and can check whoever sends it. */
static bool frame_brings_history(enum frame_type type) {
    switch (type) {
    case FRAME_HELLO:
    case FRAME_HEARTBEAT:
    case FRAME_BATCH:
    case FRAME_CERTIFICATE:
    case FRAME_BLOCK:
    case FRAME_RANGE:
    case FRAME_HANDOVER:
    case FRAME_SNAPSHOT: return true;
    default: return false;
    }
}

/* Three kinds of peers are heard although the roster lacks them, and nothing that they say is counted. A member that has
 * just left gives its signature on the handover, and asks for the last blocks. An admitted newcomer catches up. And all of
 * a later epoch's members may have come after ours. */
static bool frame_is_from_guest(struct replica *r, uint32_t from, struct slice bytes) {
    const struct roster *parting = replica_parting_roster(r);
    bool is_parting = parting != NULL && roster_has(parting, from) && !PLANTED_BUG(LEAVER_NOT_HEARD);
    bool is_admitted = replica_admits(r, from), is_ahead = from < r->members && r->roster.epoch < r->learned_epoch;
    if ((!is_parting && !is_admitted && !is_ahead) || frame_read(bytes, r->frame) != STATUS_OK) return false;
    enum frame_type type = r->frame->type;
    if (is_parting && (type == FRAME_ATTESTATION || type == FRAME_HANDOVER || is_question(type))) return true;
    if (is_admitted && (type == FRAME_HELLO || type == FRAME_HEARTBEAT || type == FRAME_READY || is_question(type)))
        return true;
    return is_ahead && frame_brings_history(type);
}

void replica_on_frame(struct replica *r, struct replica_time now, uint32_t from, struct slice bytes) {
    if (from == r->self || r->diverged) return;
    /* It convinces whoever brings it, and is no sign that the sender serves this process. */
    if (from < MEMBERS_MAX && frame_read_presence(bytes, &r->frame->presence) == STATUS_OK) {
        r->now = now;
        (void)replica_on_presence(r, from, r->frame);
        return;
    }
    if (replica_is_silent(r)) return;
    if (!keyring_has(&r->keyring, from) && !frame_is_from_guest(r, from, bytes)) return;
    r->now = now;
    r->counters.frames_in++;
    if (replica_ignores(r, from)) {
        monitor_heard(&r->monitor, from, now.mono_us); /* it is still reachable */
        return;
    }
    replica_watch_heard(r, from);
    member_set_add(&r->twin.served_by, from);
    enum status status = frame_read(bytes, r->frame);
    const char *name = status == STATUS_OK ? frame_name(r->frame->type) : NULL;
    uint64_t word = status == STATUS_OK ? replica_own_word(r, from) : 0;
    if (status == STATUS_OK)
        status = frame_dispatch(r, from);
    else
        replica_wasted(r, from, bytes.bytes);
    if (word != 0 && is_worth_passing_on(status)) status = replica_pass_on(r, from, word, bytes);
    if (status == STATUS_BAD_SIGNATURE) replica_forged(r, from, bytes.bytes);
    if (!frame_is_blameless(status) && !frame_may_name_new_place(r, from, status)) {
        r->counters.frames_refused++;
        replica_event(
            r, &(struct replica_event){.kind = EVENT_PEER_REFUSED, .member = from, .status = status, .frame = name});
    }
    replica_settle(r);
}

static void look_for_available(struct replica *r) {
    uint32_t needed = quorum_available(r->heads, r->roster.threshold);
    uint64_t tip = lanes_tip(&r->lanes, r->self).seq;
    while (r->available_seq < tip && lanes_holders(&r->lanes, r->self, r->self, r->available_seq + 1) >= needed) {
        r->available_seq++;
        replica_event(
            r, &(struct replica_event){.kind = EVENT_BATCH_AVAILABLE, .member = r->self, .seq = r->available_seq});
    }
}

/* Each round may enable more work. Any left after this many waits for the next input. */
enum { SETTLE_ROUNDS_MAX = 8 };

void replica_settle(struct replica *r) {
    if (r->restoring) return;
    for (int round = 0; round < SETTLE_ROUNDS_MAX && !r->diverged; round++) {
        if (r->retry) replica_retry_held(r);
        while (!replica_is_resting(r) && replica_execute_next(r)) {
        }
        if (r->diverged || !r->lanes_moved) break;
        r->lanes_moved = false;
        r->engine->lanes_moved(r);
    }
    if (r->diverged) return;
    replica_recover_settle(r);
    replica_follow_queue(r);
    look_for_available(r);
    replica_ask_range(r);
}
