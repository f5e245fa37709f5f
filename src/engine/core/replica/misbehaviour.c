/* Misbehaviour: two signed statements of one member that no honest member makes. Proofs are kept, told to everyone,
 * carried in a block, and from then on judged by the state (docs/trust/protocol.md 2, 3, 4). */
#include "base/check.h"
#include "base/planted_bug.h"
#include "crypto/sha256.h"
#include "replica/state.h"
#include "wire/report.h"

static struct stored_proof *find_proof(struct replica *r, uint32_t member, const struct hash *hash) {
    for (uint32_t i = 0; i < r->peers[member].proofs; i++) {
        if (hash_equal(&r->peers[member].proof[i].hash, hash)) return &r->peers[member].proof[i];
    }
    return NULL;
}

static struct stored_proof *misbehaviour_stored(struct replica *r, struct slice bytes) {
    struct proof proof;
    struct hash hash;
    if (proof_read(bytes, &r->chain, &proof) != STATUS_OK || proof.member >= r->members) return NULL;
    sha256_of(bytes, &hash);
    return find_proof(r, proof.member, &hash);
}

/* Fixed-size slots and a quota per member, so the pool can't run out. */
size_t replica_proofs_bytes(uint32_t members) {
    return (size_t)members * PROOFS_PER_MEMBER_MAX * pool_rounded(PROOF_BYTES_MAX);
}

/* Stores a verified proof, up to PROOFS_PER_MEMBER_MAX. One slot is reserved for a fork, which alone seals a lane. */
static enum status misbehaviour_keep_proof(struct replica *r, const struct proof *proof, struct slice bytes,
                                           const struct hash *hash) {
    struct peer_state *peer = &r->peers[proof->member];
    bool forked = proof->kind == PROOF_FORK;
    for (uint32_t i = 0; i < peer->proofs; i++) forked = forked || peer->proof[i].fork;
    if (peer->proofs + (forked ? 0u : 1u) >= PROOFS_PER_MEMBER_MAX) return STATUS_TOO_MANY;
    uint8_t *copy = pool_take_raw(&r->pool, PROOF_BYTES_MAX);
    CHECK(copy != NULL);
    memcpy(copy, bytes.data, bytes.bytes);
    peer->proof[peer->proofs++] =
        (struct stored_proof){.bytes = slice_of(copy, bytes.bytes), .hash = *hash, .fork = proof->kind == PROOF_FORK};
    return STATUS_OK;
}

/* The state would not count an earlier one, and a later one would pass for a forgery once the key is replaced. */
enum status replica_check_proof_epoch(const struct replica *r, struct slice bytes) {
    struct proof proof;
    struct vote vote;
    TRY(proof_read(bytes, &r->chain, &proof));
    if (!keyring_has(&r->keyring, proof.member)) return STATUS_UNKNOWN_MEMBER;
    if (PLANTED_BUG(PROOF_OUTSIDE_KEY_RANGE)) return STATUS_OK;
    uint64_t since = seq_epoch(r->lanes.lanes[proof.member].base.seq);
    if (proof.kind == PROOF_FORK)
        return proof.at <= seq_base(since) ? STATUS_STALE : replica_check_seq_epoch(r, proof.member, proof.at);
    struct reader reader = reader_of(proof.a);
    TRY(vote_take(&reader, &vote));
    if (vote.epoch < since || !machine_votes_bind(r->machine, vote.epoch)) return STATUS_STALE;
    return vote.epoch > r->roster.epoch ? STATUS_WRONG_EPOCH : STATUS_OK;
}

static void misbehaviour_send(struct replica *r, uint32_t to, struct slice bytes) {
    r->out->type = FRAME_PROOF;
    r->out->proof = bytes;
    replica_send_frame(r, to, r->out);
}

void replica_send_proofs(struct replica *r, uint32_t to) {
    for (const struct peer_state *peer = r->peers; peer < r->peers + r->members; peer++)
        for (uint32_t i = 0; i < peer->proofs; i++)
            if (!peer->proof[i].in_chain) misbehaviour_send(r, to, peer->proof[i].bytes);
}

enum status replica_take_proof(struct replica *r, struct slice bytes, bool forward) {
    struct proof proof;
    struct hash hash;
    sha256_of(bytes, &hash);
    TRY(proof_read(bytes, &r->chain, &proof));
    if (!keyring_has(&r->keyring, proof.member)) return STATUS_UNKNOWN_MEMBER;
    if (find_proof(r, proof.member, &hash) != NULL) return STATUS_DUPLICATE;
    /* A stored one is verified in any case, to notice damage. */
    enum status timely = replica_check_proof_epoch(r, bytes);
    if (timely == STATUS_OK || r->restoring) TRY(proof_verify(bytes, &r->chain, &r->keyring, &proof));
    TRY(timely);
    TRY(misbehaviour_keep_proof(r, &proof, bytes, &hash));
    if (proof.kind == PROOF_FORK) lanes_fork(&r->lanes, proof.member);
    r->lanes_moved = true;
    if (r->restoring) return STATUS_OK;
    r->ports.storage.persist_proof(r->ports.storage.context, proof.member, bytes);
    replica_event(r, &(struct replica_event){.kind = EVENT_MISBEHAVIOUR, .member = proof.member, .seq = proof.at});
    if (forward) misbehaviour_send(r, REPLICA_EVERYONE, bytes);
    return STATUS_OK;
}

static void make_proof(struct replica *r, enum proof_kind kind, struct slice a, struct slice b) {
    struct proof proof;
    uint8_t bytes[PROOF_BYTES_MAX];
    struct writer writer = writer_of(bytes, sizeof bytes);
    proof_put(&writer, kind, a, b);
    CHECK(writer_status(&writer) == STATUS_OK);
    if (proof_read(writer_slice(&writer), &r->chain, &proof) == STATUS_OK &&
        replica_check_proof_epoch(r, writer_slice(&writer)) == STATUS_OK && replica_withholds_proof(r, proof.member))
        return;
    enum status taken = replica_take_proof(r, writer_slice(&writer), true);
    /* One half may come from the ledger, whose signatures are checked only by the scrub. */
    CHECK(taken != STATUS_NOT_PROOF);
}

/* A verified header has a rival at its own position. */
void replica_fork_seen(struct replica *r, struct slice header, const struct hash *rival) {
    struct slice rival_header, body, contents;
    uint8_t copy[HEADER_BYTES_MAX];
    if (header.bytes > sizeof copy) return;
    memcpy(copy, header.data, header.bytes);
    if (r->ports.storage.read_batch(r->ports.storage.context, rival, &rival_header, &body, &contents) != STATUS_OK)
        return;
    uint8_t other[HEADER_BYTES_MAX];
    if (rival_header.bytes > sizeof other) return;
    memcpy(other, rival_header.data, rival_header.bytes);
    make_proof(r, PROOF_FORK, slice_of(copy, header.bytes), slice_of(other, rival_header.bytes));
}

void replica_votes_seen(void *context, const struct vote *a, const struct vote *b) {
    struct replica *r = context;
    uint8_t first[VOTE_BYTES_MAX], second[VOTE_BYTES_MAX];
    struct writer wa = writer_of(first, sizeof first), wb = writer_of(second, sizeof second);
    vote_put(&wa, a);
    vote_put(&wb, b);
    CHECK(writer_status(&wa) == STATUS_OK && writer_status(&wb) == STATUS_OK);
    make_proof(r, PROOF_VOTE, writer_slice(&wa), writer_slice(&wb));
}

/* The proof is in a final block and need not be proposed again. */
void replica_proof_final(struct replica *r, struct slice bytes) {
    enum status status = replica_take_proof(r, bytes, false);
    if (status != STATUS_OK && status != STATUS_DUPLICATE) return;
    struct stored_proof *stored = misbehaviour_stored(r, bytes);
    if (stored != NULL) stored->in_chain = true;
}

void replica_proof_void(struct replica *r, struct slice bytes) {
    struct stored_proof *stored = misbehaviour_stored(r, bytes);
    if (stored != NULL) stored->in_chain = false;
}

bool replica_proof_waits(struct replica *r, struct slice bytes) {
    const struct stored_proof *stored = misbehaviour_stored(r, bytes);
    return stored != NULL && !stored->in_chain;
}

bool replica_is_report(const struct replica *r, struct slice bytes) {
    struct offence_report report;
    return !r->engine->is_native && offence_report_read(bytes, &report) == STATUS_OK;
}

/* Inferred from the state: a fork proof seals the lane, and any proof convicts the member. If a different proof did
 * so, this one is redundant. */
void replica_proof_restored(struct replica *r, struct slice bytes) {
    struct proof proof;
    struct hash hash;
    sha256_of(bytes, &hash);
    if (!r->took_up || proof_read(bytes, &r->chain, &proof) != STATUS_OK || proof.member >= r->members) return;
    struct stored_proof *stored = find_proof(r, proof.member, &hash);
    if (stored == NULL || stored->in_chain) return;
    stored->in_chain = proof.kind == PROOF_FORK ? member_set_has(&r->executed_cut.sealed, proof.member)
                                                : machine_member(r->machine, proof.member).proof != 0;
}

void replica_drop_proofs(struct replica *r, uint32_t member) {
    struct peer_state *peer = &r->peers[member];
    while (peer->proofs > 0)
        pool_give(&r->pool, (void *)(uintptr_t)peer->proof[--peer->proofs].bytes.data, PROOF_BYTES_MAX);
}

void replica_drop_vote_proofs(struct replica *r, uint32_t member) {
    struct peer_state *peer = &r->peers[member];
    for (uint32_t i = peer->proofs; i-- > 0;) {
        if (peer->proof[i].fork || peer->proof[i].in_chain) continue;
        pool_give(&r->pool, (void *)(uintptr_t)peer->proof[i].bytes.data, PROOF_BYTES_MAX);
        peer->proof[i] = peer->proof[--peer->proofs];
    }
}

void replica_pass_over_liars(struct replica *r) {
    const struct machine_member *standing = r->standing[machine_height(r->machine) % ATTESTED_HEIGHTS];
    struct member_set liars = {0};
    for (uint32_t m = 0; m < r->members; m++)
        if (roster_has(&r->roster, m) && standing[m].proof != 0) member_set_add(&liars, m);
    agreement_pass_over(r->agreement, &liars);
}
