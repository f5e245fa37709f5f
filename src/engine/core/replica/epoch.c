/* The transition from one epoch to the next (docs/trust/protocol.md 8).
 *
 * Invariants: old-epoch blocks after the last one are void and dropped; no lane position is signed with two keys; a
 * key signs only in epochs whose roster lists it. */
#include "base/check.h"
#include "base/planted_bug.h"
#include "crypto/secret.h"
#include "crypto/sha256.h"
#include "replica/state.h"

/* A secret ends with its public key (crypto/ed25519.h). */
static bool is_key_of(const uint8_t secret[SECRET_BYTES], const uint8_t key[KEY_BYTES]) {
    return memcmp(secret + SECRET_BYTES - KEY_BYTES, key, KEY_BYTES) == 0;
}

const uint8_t *replica_secret_of(const struct replica *r, const uint8_t key[KEY_BYTES]) {
    if (is_key_of(r->secret, key)) return r->secret;
    return r->has_next_secret && is_key_of(r->next_secret, key) ? r->next_secret : NULL;
}

const uint8_t *replica_secret_in(const struct replica *r, const struct roster *roster) {
    return roster_has(roster, r->self) ? replica_secret_of(r, roster->keys[r->self]) : NULL;
}

const uint8_t *replica_secret_of_ended(const struct replica *r) {
    const uint8_t *secret = replica_secret_in(r, &r->previous);
    if (secret != NULL || !roster_has(&r->previous, r->self)) return secret;
    return r->has_old_secret && is_key_of(r->old_secret, r->previous.keys[r->self]) ? r->old_secret : NULL;
}

void replica_take_roster(struct replica *r, const struct roster *roster) {
    r->roster = *roster;
    r->keyring = roster_keyring(&r->roster);
    r->keyring.tables = r->key_tables;
    r->heads = roster_heads(&r->roster);
    if (r->quorum == 0 || !PLANTED_BUG(QUORUM_KEPT_FOR_NEWCOMER))
        r->quorum = quorum_size(r->heads, r->roster.threshold);
    r->signer = replica_secret_in(r, &r->roster);
    r->lanes.places = roster->members;
}

static void fill_slot(uint8_t slot[SECRET_BYTES], const uint8_t *secret) {
    if (secret != NULL)
        memcpy(slot, secret, SECRET_BYTES);
    else
        crypto_wipe(slot, SECRET_BYTES);
}

void replica_set_old_secret(struct replica *r, const uint8_t *secret) {
    fill_slot(r->old_secret, secret);
    r->has_old_secret = secret != NULL;
}

/* The handover may still need a signature of the replaced key when a further key takes its slot. */
static void keep_replaced_secret(struct replica *r) {
    const uint8_t *replaced = replica_secret_in(r, &r->previous);
    if (replaced != NULL && replaced != r->signer) replica_set_old_secret(r, replaced);
}

/* Keys are never reused, so once the next key is active, the old one's slot is free. */
void replica_set_next_secret(struct replica *r, const uint8_t *secret) {
    bool took_next = r->has_next_secret && r->signer == r->next_secret;
    fill_slot(took_next ? r->secret : r->next_secret, secret);
    r->has_next_secret = took_next || secret != NULL;
}

static void drop_if(struct replica *r, uint8_t secret[SECRET_BYTES], const uint8_t key[KEY_BYTES]) {
    if (is_key_of(secret, key) && secret != r->signer) crypto_wipe(secret, SECRET_BYTES);
}

/* Secrets are used in place, so the old one may be in any of the three slots. */
void replica_drop_secret(struct replica *r, const uint8_t key[KEY_BYTES]) {
    r->has_old_secret = r->has_old_secret && !is_key_of(r->old_secret, key);
    r->has_next_secret = r->has_next_secret && (r->signer == r->next_secret || !is_key_of(r->next_secret, key));
    drop_if(r, r->secret, key);
    drop_if(r, r->next_secret, key);
    drop_if(r, r->old_secret, key);
}

const struct roster *replica_roster_of(const struct replica *r, uint64_t epoch) {
    if (epoch == r->roster.epoch) return &r->roster;
    return epoch == r->previous.epoch ? &r->previous : NULL;
}

/* --- void blocks --- */

/* Stores the void blocks up to the finalization that covers the epoch's last block. Latecomers need them as proof. */
static void keep_tail(struct replica *r) {
    if (r->restoring) return;
    for (uint32_t i = 0; i < r->queue_count; i++) {
        const struct queued_block *queued = &r->queue[(r->queue_first + i) % EXECUTION_QUEUE_MAX];
        r->ports.storage.persist_epoch(r->ports.storage.context, r->roster.epoch, i + 1, slice_of_kept(queued->bytes),
                                       slice_of_kept(queued->finalization));
        if (queued->finalization.bytes > 0) return;
    }
}

/* Proofs that only a void block carries are not in the chain. */
static void forget_proofs(struct replica *r, struct slice block) {
    struct hash hash;
    enum status read = block_read(block, &r->chain, r->block, &hash);
    CHECK(read == STATUS_OK);
    for (uint32_t i = 0; i < r->block->proofs_count; i++) replica_proof_void(r, r->block->proofs[i]);
}

static void drop_queue(struct replica *r) {
    while (r->queue_count > 0) {
        struct queued_block *queued = &r->queue[r->queue_first];
        forget_proofs(r, slice_of_kept(queued->bytes));
        replica_queue_drop_first(r);
    }
    cut_copy(&r->final_cut, &r->executed_cut);
    memset(r->goals, 0, sizeof r->goals);
    r->saving_height = r->saved_height = machine_height(r->machine);
}

/* --- lanes --- */

static void clear_lane(struct replica *r, uint32_t member) {
    replica_release_all(r, member);
    replica_drop_wants(r, member);
    replica_drop_proofs(r, member);
    replica_drop_leftovers(r, member);
}

/* The new key has signed nothing yet. */
static void reopen_lane(struct replica *r, uint32_t member) {
    r->known[member].rules = 0;
    uint64_t seq = seq_base(r->roster.epoch);
    clear_lane(r, member);
    lanes_reopen(&r->lanes, member, seq);
    cut_reopen(&r->final_cut, member, seq);
    cut_reopen(&r->executed_cut, member, seq);
}

static void close_lane(struct replica *r, uint32_t member) {
    clear_lane(r, member);
    lanes_vacate(&r->lanes, member);
    member_set_add(&r->final_cut.sealed, member);
    member_set_add(&r->executed_cut.sealed, member);
}

static void change_lanes(struct replica *r) {
    for (uint32_t m = 0; m < r->members; m++) {
        bool before = roster_has(&r->previous, m), after = roster_has(&r->roster, m);
        if (before && !after) close_lane(r, m);
        if (after && memcmp(r->previous.keys[m], r->roster.keys[m], KEY_BYTES) != 0) reopen_lane(r, m);
        if (quorum_is_small(r->heads)) replica_drop_vote_proofs(r, m);
    }
}

static bool has_new_key(const struct replica *r) {
    return memcmp(r->previous.keys[r->self], r->roster.keys[r->self], KEY_BYTES) != 0;
}

/* A key held in reserve has never signed, so nothing can have been forgotten. The key we started with may have signed
 * in this epoch before the ledger was lost, so recovery must run again before voting. Epochs without our current key
 * say nothing about it. */
static bool is_unused(const struct replica *r) { return r->signer != NULL && r->signer == r->next_secret; }

/* `last_view` is the view of the previous epoch's last block. */
static void look_at_memory(struct replica *r, uint64_t last_view) {
    if (has_new_key(r)) {
        if (is_unused(r) && !r->is_unread) r->lane_closed = r->recovering = r->forgot = false;
        r->is_sure = false;
        r->copied_us = 0;
        replica_lane_began(r);
        r->available_seq = r->lanes.lanes[r->self].base.seq;
    }
    /* A small group's replies may all come from members that left with this epoch. */
    if (r->lane_closed && (roster_is_small(&r->previous) || !replica_signed_before(r, last_view)))
        replica_forget(r);
    else
        r->recover_view = 0;
}

/* Seeds the handover with the attestations already held: ours, and those of faster members. */
static void take_signatures(struct replica *r, uint64_t height) {
    struct checkpoint checkpoint;
    machine_checkpoint(r->machine, &checkpoint);
    replica_handover_begin(r, &checkpoint);
    for (uint32_t m = 0; m < r->members; m++) {
        const struct attestation *a = &r->attestations[height % ATTESTED_HEIGHTS * r->members + m];
        if (a->checkpoint.height == height) replica_handover_signed(r, m, &a->checkpoint, a->signature);
    }
}

/* Stops before an epoch with unknown rules. The ledger ends at the old epoch's last block and nothing is signed in
 * the new one, so a newer release can resume from there. */
static void stop_outdated(struct replica *r, uint64_t height) {
    r->diverged = r->outdated = true;
    replica_event(r, &(struct replica_event){.kind = EVENT_OUTDATED, .height = height, .status = STATUS_NEWER_RULES});
}

void replica_end_epoch(struct replica *r, const struct queued_block *last, bool is_proven) {
    const struct roster *next = machine_next_roster(r->machine);
    CHECK(next != NULL && next->epoch == r->roster.epoch + 1);
    uint64_t height = last->height, last_view = last->view;
    struct hash hash = last->hash;
    if (!roster_has(&r->roster, r->self)) r->abandoned.first_epoch = next->epoch;
    /* Replacing our key voids the batches that this epoch left unexecuted. */
    if (memcmp(r->roster.keys[r->self], next->keys[r->self], KEY_BYTES) != 0) replica_resubmit_collect(r);
    if (!is_proven) keep_tail(r);
    if (!rules_known(next->rules)) {
        stop_outdated(r, height);
        return;
    }
    drop_queue(r);
    MUST(replica_make_places(r, next->members));
    r->previous = r->roster;
    replica_take_roster(r, next);
    keep_replaced_secret(r);
    replica_watch_roster(r);
    change_lanes(r);
    for (uint32_t m = 0; m < r->members; m++) r->peers[m].waits_for = 0; /* views begin again */
    look_at_memory(r, last_view);
    struct agreement_epoch epoch = {.epoch = r->roster.epoch,
                                    .threshold = r->roster.threshold,
                                    .keyring = r->keyring,
                                    .height = height,
                                    .hash = hash,
                                    .secret = replica_voter(r)};
    agreement_begin_epoch(r->agreement, r->now.mono_us, &epoch, r->recovering);
    take_signatures(r, height);
    if (r->roster.members > r->previous.members && !r->restoring) replica_look_at_links(r);
    r->lanes_moved = true;
    r->retry = true;
    replica_event(r, &(struct replica_event){.kind = EVENT_EPOCH, .height = height});
    replica_resubmit(r);
}
