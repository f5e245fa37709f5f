/* Restores from a ledger (replica/replica.h). Everything is replayed and verified, so corruption is caught here
 * rather than by peers. */
#include "base/check.h"
#include "base/planted_bug.h"
#include "crypto/sha256.h"
#include "replica/state.h"

/* Offers one batch of an executed block to its lane again; STATUS_MISSING until its ancestors and deps are in. */
static enum status restore_batch(struct replica *r, const struct hash *hash, uint32_t member, uint64_t seq) {
    struct slice header_bytes, body, contents;
    struct hash read_hash, rival;
    struct batch *batch;
    struct tip missing;
    if (r->ports.storage.read_batch(r->ports.storage.context, hash, &header_bytes, &body, &contents) != STATUS_OK)
        return STATUS_CORRUPT;
    if (replica_check_batch(r, header_bytes, body, contents, true, r->header, &read_hash) != STATUS_OK)
        return STATUS_CORRUPT;
    if (!hash_equal(hash, &read_hash) || r->header->member != member || r->header->seq != seq) return STATUS_CORRUPT;
    enum status status = r->engine->is_native
                             ? lanes_offer(&r->lanes, r->header, &read_hash, UINT64_MAX, &batch, &missing, &rival)
                             : lanes_adopt(&r->lanes, r->header, &read_hash, &batch, &rival);
    return status == STATUS_DUPLICATE ? STATUS_OK : status;
}

/* One pass over the block's lanes, advancing each as far as its deps allow. */
static enum status restore_pass(struct replica *r, const struct tip *entries, uint32_t count, bool *ret_done,
                                bool *ret_moved) {
    *ret_done = true;
    *ret_moved = false;
    for (uint32_t i = 0; i < count; i++) {
        uint32_t member = entries[i].member;
        uint64_t seq = lanes_tip(&r->lanes, member).seq;
        while (seq < entries[i].seq) {
            struct hash hash;
            if (r->ports.storage.read_lane(r->ports.storage.context, member, seq + 1, &hash) != STATUS_OK)
                return STATUS_CORRUPT;
            enum status status = restore_batch(r, &hash, member, seq + 1);
            if (status == STATUS_MISSING) {
                *ret_done = false;
                break;
            }
            if (status != STATUS_OK) return STATUS_CORRUPT;
            *ret_moved = true;
            seq++;
        }
    }
    return STATUS_OK;
}

/* A height without its own finalization is covered by that of a later one. */
static enum status check_finalization(const struct replica *r, struct slice bytes, uint64_t view,
                                      const struct hash *block) {
    struct vote_certificate finalization;
    struct reader reader = reader_of(bytes);
    if (bytes.bytes == 0) return STATUS_OK;
    TRY(vote_certificate_take(&reader, &finalization));
    TRY(reader_end(&reader));
    bool fits =
        finalization.kind == VOTE_FINALIZE && finalization.view == view && hash_equal(&finalization.block, block);
    if (!fits) return STATUS_CORRUPT;
    return vote_certificate_verify(&finalization, &r->chain, &r->keyring, r->roster.threshold);
}

_Static_assert(MACHINE_LANE_HASHES == LANE_HISTORY, "the state remembers what the lanes do");

/* Resumes a lane from its executed position in the state. */
static void take_up_lane(struct replica *r, uint32_t member) {
    struct machine_lane lane;
    uint64_t frontier[MEMBERS_MAX];
    machine_lane(r->machine, member, &lane);
    for (uint32_t other = 0; other < r->members; other++)
        frontier[other] = machine_lane_seen(r->machine, member, other);
    const struct cut_tip tip = {lane.seq, lane.hash};
    const struct lane_start start = {tip, lane.begun, lane.wall_us, frontier, lane.is_sealed};
    lanes_take_up(&r->lanes, member, &start);
    struct hash hash;
    for (uint64_t seq = lane.seq; machine_lane_hash(r->machine, member, seq, &hash) == STATUS_OK; seq--)
        lanes_remember(&r->lanes, member, seq, &hash);
    r->executed_cut.tips[member] = tip;
    r->executed_cut.lives[member] = (struct cut_life){lane.begun, lane.begun};
    if (lane.is_sealed) member_set_add(&r->executed_cut.sealed, member);
}

void replica_pruned(struct replica *r) { lanes_forget(&r->lanes); }

void replica_restore_past(struct replica *r) {
    CHECK(r->restoring);
    lanes_recall(&r->lanes);
}

static enum status restore_machine_from_snapshot(struct replica *r, struct slice bytes,
                                                 const struct record_snapshot *certified) {
    struct snapshot_head head;
    struct reader reader = reader_of(bytes);
    TRY(snapshot_head_take(&reader, &r->chain, &head));
    if (head.height != certified->height) return STATUS_CONFLICT;
    return machine_load_proven(r->machine, certified, bytes);
}

/* Resumes the snapshot's epoch; an epoch's last block never takes one. The previous roster is loaded only if its
 * handover is complete. Otherwise the handover is fetched whole from peers. */
static void resume_epoch(struct replica *r, const struct hash *block) {
    replica_take_roster(r, machine_roster(r->machine));
    if (r->roster.epoch == 0 || replica_roster_before(r, &r->previous) != STATUS_OK) r->previous = r->roster;
    replica_watch_roster(r);
    const struct agreement_epoch epoch = {.epoch = r->roster.epoch,
                                          .threshold = r->roster.threshold,
                                          .keyring = r->keyring,
                                          .height = machine_height(r->machine),
                                          .hash = *block,
                                          .secret = replica_voter(r)};
    if (r->roster.epoch > 0) agreement_begin_epoch(r->agreement, r->now.mono_us, &epoch, r->recovering);
}

enum status replica_restore_snapshot(struct replica *r, struct slice bytes, const struct record_snapshot *certified,
                                     struct slice finalization) {
    CHECK(r->restoring && machine_height(r->machine) == 0);
    struct checkpoint checkpoint;
    struct hash block;
    uint64_t view;
    uint8_t copy[VOTE_CERTIFICATE_BYTES_MAX]; /* it is borrowed from the ledger, which is read again below */
    if (finalization.bytes > sizeof copy) return STATUS_CORRUPT;
    if (finalization.bytes > 0) finalization.data = memcpy(copy, finalization.data, finalization.bytes);
    TRY(restore_machine_from_snapshot(r, bytes, certified));
    TRY(replica_make_places(r, machine_members(r->machine)));
    r->took_up = true;
    machine_block(r->machine, &block, &view);
    resume_epoch(r, &block);
    if (check_finalization(r, finalization, view, &block) != STATUS_OK) return STATUS_CORRUPT;
    for (uint32_t m = 0; m < r->members; m++) take_up_lane(r, m);
    cut_copy(&r->final_cut, &r->executed_cut);
    agreement_restore_final(r->agreement, view, machine_height(r->machine), &block, finalization);
    machine_checkpoint(r->machine, &checkpoint);
    replica_watch_threshold(r, &checkpoint);
    replica_attest(r, &checkpoint);
    replica_pass_over_liars(r);
    replica_recall_state(r);
    return STATUS_OK;
}

enum status replica_restore_height(struct replica *r, uint64_t height, struct slice bytes, struct slice finalization,
                                   const struct checkpoint *expected) {
    CHECK(r->restoring);
    struct hash hash;
    struct tip entries[MEMBERS_MAX];
    if (block_read(bytes, &r->chain, r->block, &hash) != STATUS_OK) return STATUS_CORRUPT;
    /* The machine would treat this as a broken invariant. */
    if (r->block->epoch != r->roster.epoch) return STATUS_CORRUPT;
    if (r->block->height != height || height != agreement_final_height(r->agreement) + 1) return STATUS_CORRUPT;
    if (!hash_equal(&r->block->parent, agreement_final_hash(r->agreement))) return STATUS_CORRUPT;
    uint32_t count = r->block->entries_count;
    uint64_t view = r->block->view;
    if (check_finalization(r, finalization, view, &hash) != STATUS_OK) return STATUS_CORRUPT;
    memcpy(entries, r->block->entries, count * sizeof *entries);
    for (uint32_t i = 0; i < count; i++) {
        if (entries[i].member >= r->members) return STATUS_CORRUPT;
    }
    for (bool done = false, moved = true; !done;) {
        if (!moved) return STATUS_CORRUPT;
        TRY(restore_pass(r, entries, count, &done, &moved));
    }
    if (block_read(bytes, &r->chain, r->block, &hash) != STATUS_OK) return STATUS_CORRUPT;
    if (replica_queue_block(r, &hash, r->block, bytes, finalization) != STATUS_OK) return STATUS_CORRUPT;
    if (view <= agreement_final_view(r->agreement)) return STATUS_CORRUPT;
    agreement_restore_final(r->agreement, view, height, &hash, finalization);
    if (!replica_execute_next(r)) return STATUS_CORRUPT;
    struct checkpoint checkpoint;
    machine_checkpoint(r->machine, &checkpoint);
    bool same = checkpoint.size == expected->size && checkpoint.height == expected->height &&
                hash_equal(&checkpoint.root, &expected->root);
    return same ? STATUS_OK : STATUS_CORRUPT;
}

static enum status corrupt_unless_ok(enum status status) { return status == STATUS_OK ? STATUS_OK : STATUS_CORRUPT; }

/* Only the hash can reveal damage: altered bytes would pass as another block that nobody proposed. */
enum status replica_restore_block(struct replica *r, const struct hash *hash, struct slice block) {
    struct hash found;
    sha256_of(block, &found);
    if (!hash_equal(&found, hash)) return STATUS_CORRUPT;
    return corrupt_unless_ok(agreement_restore_block(r->agreement, block));
}

enum status replica_restore_certificate(struct replica *r, struct slice certificate) {
    return corrupt_unless_ok(agreement_restore_certificate(r->agreement, certificate));
}

enum status replica_restore_vote(struct replica *r, const struct vote *vote) {
    if (PLANTED_BUG(OWN_VOTES_NOT_RESTORED)) return STATUS_OK;
    /* Votes of the previous epoch bind nobody, but this could be a current one with a damaged epoch. */
    if (vote->epoch < r->roster.epoch && vote->epoch == r->previous.epoch) {
        const struct keyring keyring = roster_keyring(&r->previous);
        return corrupt_unless_ok(vote_verify(vote, &r->chain, &keyring));
    }
    return corrupt_unless_ok(agreement_restore_vote(r->agreement, vote));
}

/* Whether the proof concerns a replaced key or a removed member, and so is moot. */
static bool is_of_former_key(const struct replica *r, struct slice bytes) {
    struct proof proof;
    struct vote vote;
    if (PLANTED_BUG(DAMAGED_PROOF_DROPPED)) return true;
    if (proof_read(bytes, &r->chain, &proof) != STATUS_OK || proof.member >= r->members) return false;
    /* Damage to one half can make it name a vacant place. */
    if (proof_verify(bytes, &r->chain, &r->keyring, &proof) == STATUS_NOT_PROOF) return false;
    uint64_t epoch = seq_epoch(proof.at), since = seq_epoch(r->executed_cut.tips[proof.member].seq);
    struct reader reader = reader_of(proof.a);
    if (proof.kind == PROOF_VOTE) epoch = vote_take(&reader, &vote) == STATUS_OK ? vote.epoch : since;
    return !keyring_has(&r->keyring, proof.member) || epoch < since;
}

enum status replica_restore_proof(struct replica *r, struct slice proof) {
    enum status status = replica_take_proof(r, proof, false);
    bool is_judged = status != STATUS_UNKNOWN_MEMBER && status != STATUS_BAD_SIGNATURE;
    if (!is_judged && is_of_former_key(r, proof)) return STATUS_OK;
    if (status == STATUS_OK) replica_proof_restored(r, proof);
    /* Proofs from executed blocks came first and may have filled the slots. */
    bool is_moot = status == STATUS_STALE || status == STATUS_WRONG_EPOCH;
    return is_moot || status == STATUS_DUPLICATE || status == STATUS_TOO_MANY ? STATUS_OK : corrupt_unless_ok(status);
}

enum status replica_restore_certified(struct replica *r, const struct checkpoint *checkpoint,
                                      const struct checkpoint_signature *signatures, uint32_t count) {
    if (count == 0 || count > r->members || checkpoint->height > machine_height(r->machine)) return STATUS_CORRUPT;
    const struct checkpoint *own = &r->checkpoints[checkpoint->height % ATTESTED_HEIGHTS];
    if (own->height == checkpoint->height && !hash_equal(&own->root, &checkpoint->root)) return STATUS_CORRUPT;
    const struct roster *roster = replica_roster_of(r, checkpoint->epoch);
    if (roster == NULL) return checkpoint->epoch < r->roster.epoch ? STATUS_OK : STATUS_CORRUPT;
    struct member_set seen = {0};
    for (uint32_t i = 0; i < count; i++) {
        uint32_t m = signatures[i].member;
        if (!roster_has(roster, m) || !member_set_add(&seen, m)) return STATUS_CORRUPT;
        enum status good = checkpoint_verify(checkpoint, &r->chain, roster->keys[m], signatures[i].signature);
        if (good != STATUS_OK) return STATUS_CORRUPT;
    }
    if (!member_set_quorum(&seen, roster_heads(roster), checkpoint->threshold)) return STATUS_CORRUPT;
    r->certified = *checkpoint;
    r->certified_count = count;
    memcpy(r->certified_signatures, signatures, count * sizeof *signatures);
    /* For an old height this slot has been reused, so no file can be built until the next certificate. */
    memcpy(r->certified_standing, r->standing[checkpoint->height % ATTESTED_HEIGHTS], sizeof r->certified_standing);
    r->certified_parameters = r->parameters[checkpoint->height % ATTESTED_HEIGHTS];
    return STATUS_OK;
}
