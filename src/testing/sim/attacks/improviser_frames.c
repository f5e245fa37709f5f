/* The improviser's frames. What needs others' signatures starts from a real frame; the rest from the witness's state. */
#include "sim/attacks/improviser.h"

#include "base/num.h"
#include "crypto/sha256.h"
#include "sim/second_signature.h"
#include "wire/proof.h"

static uint64_t improvise_height(struct improviser *x) {
    return improvise_number(x, improvise_status(x).checkpoint.height);
}
static uint64_t improvise_view(struct improviser *x) {
    return num_max_u64(1, improvise_number(x, improvise_status(x).view));
}
static uint64_t improvise_epoch(struct improviser *x) { return improvise_number(x, improvise_status(x).epoch); }

static struct tip improvise_any_tip(struct improviser *x) {
    return improvise_tip(x, improvise_member(x, (uint32_t)improvise_below(x, x->attacker->members)));
}

static uint32_t improvise_tips(struct improviser *x, struct tip ret_tips[MEMBERS_MAX]) {
    uint32_t count = 0;
    for (uint32_t m = 0; m <= x->attacker->members && m < MEMBERS_MAX; m++) {
        const struct replica_lane lane = improvise_lane(x, m);
        if ((lane.tip.seq > lane.committed_seq) != improvise_is_odd(x)) ret_tips[count++] = improvise_tip(x, m);
    }
    return count;
}

/* A second signature is known to split the log of older rules (docs/operate/upgrading.md). */
static bool improvise_copy_of_batch(struct improviser *x, struct frame *frame) {
    const struct tip tip = improvise_any_tip(x);
    struct replica_batch old;
    if (improvise_is_odd(x) && replica_batch(x->witness->replica, tip.member, tip.seq, &old) == STATUS_OK)
        *frame = (struct frame){.type = FRAME_BATCH, .batch = {.header = old.header, .body = old.body}};
    if (frame->batch.header.bytes == 0) return false;
    size_t from = x->pieces.bytes;
    const struct slice header = improvise_bytes(x, frame->batch.header);
    bool is_own = header_verify(header, &x->sim->chain, x->secret + SECRET_BYTES - KEY_BYTES) == STATUS_OK;
    if (x->sim->config.rules >= RULES_UNSIGNED_LEAVES && is_own && improvise_is_odd(x))
        second_signature_put(x->pieces.data + from, header.bytes, &x->sim->chain, x->secret);
    frame->batch.header = header;
    frame->batch.body = improvise_bytes(x, frame->batch.body);
    frame->batch.contents =
        improvise_below(x, 2) == 0 ? slice_of(NULL, 0) : improvise_bytes(x, frame->batch.contents);
    return true;
}

static struct vote improvise_vote(struct improviser *x, struct hash block) {
    struct vote vote = {.kind = IMPROVISE_AMONG(x, enum vote_kind, VOTE_NOTARIZE, VOTE_NULLIFY, VOTE_FINALIZE)};
    vote.member = improvise_member(x, x->attacker->number);
    vote.epoch = improvise_epoch(x);
    vote.view = improvise_view(x);
    if (vote.kind != VOTE_NULLIFY) vote.block = hash_is_zero(&block) ? x->sim->chain : block;
    vote_sign(&vote, &x->sim->chain, improvise_secret(x));
    return vote;
}

static bool improvise_vote_frame(struct improviser *x, struct vote *vote) {
    if (x->mood.is_reckless && improvise_below(x, 2) == 0) *vote = improvise_vote(x, improvise_hash(x, vote->block));
    improvise_signature(x, vote->signature);
    return vote->view > 0;
}

static struct slice improvise_proof(struct improviser *x) {
    struct slice halves[2];
    if (improvise_below(x, 2) == 0) return improvise_fork_proof(x);
    struct vote vote = improvise_vote(x, x->sim->chain);
    for (int i = 0; i < 2; i++) {
        size_t from = x->pieces.bytes;
        vote_sign(&vote, &x->sim->chain, x->secret);
        vote_put(&x->pieces, &vote);
        halves[i] = improvise_piece(x, from);
        vote.block = attack_random_hash(x->attacker);
        if (vote.kind == VOTE_NULLIFY) vote.kind = VOTE_FINALIZE;
    }
    size_t from = x->pieces.bytes;
    proof_put(&x->pieces, PROOF_VOTE, halves[0], halves[1]);
    return improvise_piece(x, from);
}

static struct slice improvise_certificate(struct improviser *x, struct slice usual) {
    struct vote_certificate certificate;
    struct reader reader = reader_of(usual);
    if (!improvise_is_odd(x) || vote_certificate_take(&reader, &certificate) != STATUS_OK)
        return improvise_bytes(x, usual);
    certificate.epoch = improvise_number(x, certificate.epoch);
    certificate.view = num_max_u64(1, improvise_number(x, certificate.view));
    certificate.count -= (uint32_t)improvise_below(x, certificate.count);
    size_t from = x->pieces.bytes;
    vote_certificate_put(&x->pieces, &certificate);
    return improvise_piece(x, from);
}

/* Leaves its fields in the attacker's block. Empty if `usual` is no block. */
static struct slice improvise_block(struct improviser *x, struct slice usual) {
    struct block *block = x->attacker->block;
    struct hash hash;
    if (usual.bytes == 0 || block_read(usual, &x->sim->chain, block, &hash) != STATUS_OK) return slice_of(NULL, 0);
    if (improvise_is_odd(x)) {
        block->epoch = improvise_epoch(x);
        block->view = improvise_view(x);
        block->height = num_max_u64(1, improvise_number(x, block->height));
        block->parent = improvise_hash(x, block->parent);
    }
    if (improvise_is_odd(x)) block->entries_count = improvise_tips(x, block->entries);
    if (block->renewals_count == 0 && improvise_is_odd(x))
        block->renewals[block->renewals_count++] = improvise_renewal(x);
    if (block->proofs_count == 0 && x->mood.is_reckless && improvise_is_odd(x))
        block->proofs[block->proofs_count++] = improvise_proof(x);
    size_t from = x->pieces.bytes;
    block_put(&x->pieces, block, &x->sim->chain);
    return improvise_piece(x, from);
}

static bool improvise_proposal(struct improviser *x, struct frame *frame) {
    const struct slice block =
        x->mood.is_reckless ? improvise_block(x, frame->proposal.block) : frame->proposal.block;
    if (block.bytes == 0) return false;
    if (!slice_equal(block, frame->proposal.block)) {
        struct vote vote = {
            .epoch = x->attacker->block->epoch, .view = x->attacker->block->view, .kind = VOTE_NOTARIZE};
        sha256_of(block, &vote.block);
        vote_sign(&vote, &x->sim->chain, improvise_secret(x));
        memcpy(frame->proposal.signature, vote.signature, SIGNATURE_BYTES);
        frame->proposal.block = block;
    }
    improvise_signature(x, frame->proposal.signature);
    frame->proposal.parent =
        improvise_is_odd(x) ? slice_of(NULL, 0) : improvise_certificate(x, frame->proposal.parent);
    if (improvise_is_odd(x)) frame->proposal.nullifications_count /= 2;
    for (uint32_t i = 0; i < frame->proposal.nullifications_count; i++)
        frame->proposal.nullifications[i] = improvise_certificate(x, frame->proposal.nullifications[i]);
    return true;
}

static bool improvise_range(struct improviser *x, struct frame *frame) {
    if (frame->range.count == 0 || improvise_is_odd(x)) {
        frame->range.count = 1;
        if (x->witness->storage.read_height(x->witness->disk, improvise_height(x), frame->range.blocks,
                                            &frame->range.finalization) != STATUS_OK)
            return false;
    }
    if (improvise_is_odd(x)) frame->range.count = (frame->range.count + 1) / 2;
    frame->range.blocks[0] = improvise_block(x, frame->range.blocks[0]);
    frame->range.finalization = improvise_certificate(x, frame->range.finalization);
    return frame->range.blocks[0].bytes > 0 && frame->range.finalization.bytes > 0;
}

static void improvise_attestation(struct improviser *x, struct frame *frame) {
    struct checkpoint *checkpoint = &frame->attestation.checkpoint;
    *checkpoint = improvise_status(x).checkpoint;
    checkpoint->height = improvise_height(x);
    checkpoint->epoch = improvise_number(x, checkpoint->epoch);
    checkpoint->size = improvise_number(x, checkpoint->size);
    checkpoint->root = improvise_hash(x, checkpoint->root);
    const struct threshold usual = checkpoint->threshold, unreduced = {2 * usual.numerator, 2 * usual.denominator},
                           all = {1, 1};
    if (improvise_is_odd(x)) checkpoint->threshold = IMPROVISE_AMONG(x, struct threshold, unreduced, all);
    if (threshold_check(checkpoint->threshold) != STATUS_OK) checkpoint->threshold = usual;
    checkpoint_sign(checkpoint, &x->sim->chain, improvise_secret(x), frame->attestation.signature);
}

static void improvise_recovered(struct improviser *x, struct frame *frame) {
    frame->recovered.tip = improvise_tip(x, improvise_member(x, frame->recovered.tip.member));
    if (hash_is_zero(&frame->recovered.tip.hash)) frame->recovered.tip.seq = 0;
    frame->recovered.epoch = improvise_epoch(x);
    frame->recovered.view = improvise_view(x);
    frame->recovered.signed_view = improvise_view(x);
}

static void improvise_snapshot(struct improviser *x, struct frame *frame) {
    struct record_snapshot record;
    machine_snapshot(replica_machine(x->witness->replica), &record);
    uint64_t height = improvise_number(x, IMPROVISE_AMONG(x, uint64_t, 0, record.height)),
             index = improvise_number(x, 0);
    if (frame->type == FRAME_FETCH_SNAPSHOT)
        *frame = (struct frame){.type = FRAME_FETCH_SNAPSHOT, .fetch_snapshot = {height, index}};
    else
        *frame = (struct frame){.type = FRAME_SNAPSHOT,
                                .snapshot = {height, index, improvise_bytes(x, frame->snapshot.bytes)}};
}

static bool improvise_set(struct slice *field, struct slice bytes) {
    *field = bytes;
    return bytes.bytes > 0;
}

bool improvise_frame(struct improviser *x, struct frame *frame) {
    switch (frame->type) {
    case FRAME_BATCH: return improvise_copy_of_batch(x, frame);
    case FRAME_PROPOSAL: return improvise_proposal(x, frame);
    case FRAME_VOTE: return improvise_vote_frame(x, &frame->vote);
    case FRAME_RANGE: return improvise_range(x, frame);
    case FRAME_CERTIFICATE: return improvise_set(&frame->certificate, improvise_certificate(x, frame->certificate));
    case FRAME_BLOCK: return improvise_set(&frame->block, improvise_block(x, frame->block));
    case FRAME_PROOF:
        return improvise_set(&frame->proof,
                             x->mood.is_reckless ? improvise_proof(x) : improvise_bytes(x, frame->proof));
    case FRAME_HANDOVER: return improvise_set(&frame->handover, improvise_bytes(x, frame->handover));
    case FRAME_LEAF: return improvise_set(&frame->leaf.bytes, improvise_bytes(x, frame->leaf.bytes));
    case FRAME_HELLO:
        frame->hello.chain = improvise_hash(x, x->sim->chain);
        frame->hello.member = improvise_member(x, x->attacker->number);
        frame->hello.height = improvise_height(x);
        break;
    case FRAME_HEARTBEAT:
        frame->heartbeat.view = improvise_view(x);
        frame->heartbeat.height = improvise_height(x);
        frame->heartbeat.certified = improvise_height(x);
        break;
    case FRAME_FETCH_VIEWS:
        frame->fetch_views.from = improvise_view(x);
        frame->fetch_views.to = num_max_u64(frame->fetch_views.from, improvise_view(x));
        break;
    case FRAME_RENEWAL:
        if (frame->renewal.nonce == 0 || improvise_below(x, 2) == 0) frame->renewal = improvise_renewal(x);
        break;
    case FRAME_ACK: frame->ack.count = improvise_tips(x, frame->ack.tips); break;
    case FRAME_ATTESTATION: improvise_attestation(x, frame); break;
    case FRAME_FETCH_BATCH: frame->fetch_batch = improvise_any_tip(x); break;
    case FRAME_FETCH_BLOCK: frame->fetch_block = improvise_hash(x, frame->fetch_block); break;
    case FRAME_FETCH_RANGE: frame->fetch_range = improvise_height(x); break;
    case FRAME_FETCH_HANDOVER: frame->fetch_handover = improvise_epoch(x) - 1; break;
    case FRAME_FETCH_LEAF: frame->fetch_leaf = improvise_number(x, improvise_status(x).checkpoint.size - 1); break;
    case FRAME_RECOVER: frame->recover.nonce = improvise_number(x, frame->recover.nonce); break;
    case FRAME_RECOVERED: improvise_recovered(x, frame); break;
    case FRAME_WAIT: frame->wait = improvise_view(x) + 1; break;
    case FRAME_MISSED: member_set_add(&frame->missed, improvise_any_tip(x).member); break;
    case FRAME_FETCH_SNAPSHOT:
    case FRAME_SNAPSHOT: improvise_snapshot(x, frame); break;
    case FRAME_FETCH_PIECE:
        frame->fetch_piece =
            log_gap_of(0, LOG_GAP_FLOOR + 1 + improvise_number(x, improvise_status(x).checkpoint.size) % INT32_MAX);
        break;
    case FRAME_PIECE: frame->piece.end = improvise_number(x, frame->piece.end); break;
    case FRAME_READY:
        frame->ready.height = 1 + improvise_number(x, improvise_status(x).checkpoint.height) % INT64_MAX;
        break;
    case FRAME_PRESENCE: /* sim/twins.c lies about these */
    case FRAME_TYPE_COUNT: return false;
    }
    return true;
}
