/* What must hold when the replica does something that it can't take back: a signature, a certificate, an executed height, a commit.
 * A bug then stops the member where it begins, before a peer or the ledger sees its result.
 *
 * Each check is about this member's own state, after all input was judged. No frame of a peer can make one fail, however many lie. */
#include "base/check.h"
#include "replica/state.h"

/* A secret ends with its public key (crypto/ed25519.h). */
void replica_assert_signer(const struct replica *r) {
    CHECK(r->signer != NULL && roster_has(&r->roster, r->self));
    CHECK(memcmp(r->signer + SECRET_BYTES - KEY_BYTES, r->roster.keys[r->self], KEY_BYTES) == 0);
}

/* A second batch for one position would be a proof against us. */
void replica_assert_batch(const struct replica *r, const struct header *header) {
    const struct lane *lane = &r->lanes.lanes[r->self];
    replica_assert_signer(r);
    CHECK(!r->recovering && !r->lane_closed); /* we know all that we have signed */
    CHECK(!r->diverged && !lane->forked && !lane->sealed);
    CHECK(header->member == r->self && header->seq > r->executed_cut.tips[r->self].seq);
}

void replica_assert_attestation(const struct replica *r, const struct checkpoint *checkpoint) {
    struct checkpoint computed;
    machine_checkpoint(r->machine, &computed);
    replica_assert_signer(r);
    CHECK(checkpoint_equal(checkpoint, &computed));
    CHECK(checkpoint->epoch == r->roster.epoch);
}

/* The count is judged without quorum/quorum.h, whose arithmetic has chosen it. */
void replica_assert_certificate(const struct replica *r, const struct checkpoint *checkpoint,
                                const struct checkpoint_signature *signatures, uint32_t count) {
    const struct roster *roster = replica_roster_of(r, checkpoint->epoch);
    CHECK(roster != NULL && 3 * count > 2 * roster_heads(roster));
    CHECK(checkpoint->height <= machine_height(r->machine));
    CHECK(checkpoint->height >= r->certified.height); /* what is final stays so */
    for (uint32_t i = 0; i < count; i++) {
        const uint32_t member = signatures[i].member;
        const struct attestation *its = &r->attestations[checkpoint->height % ATTESTED_HEIGHTS * r->members + member];
        CHECK(roster_has(roster, member) && (i == 0 || member > signatures[i - 1].member));
        CHECK(its->verified && checkpoint_equal(&its->checkpoint, checkpoint));
    }
}

void replica_assert_height(const struct replica *r, const struct checkpoint *before, const struct checkpoint *after) {
    CHECK(after->height == before->height + 1 && after->height == machine_height(r->machine));
    CHECK(after->size > before->size); /* at least by its state record */
    CHECK(after->epoch == r->roster.epoch);
    for (size_t i = 0; i < r->batches_count; i++)
        CHECK(r->batches[i].seq > r->executed_cut.tips[r->batches[i].member].seq); /* no batch counts twice */
}

/* A restart must be able to execute all that the ledger says is certified. */
void replica_assert_commit(const struct replica *r) {
    CHECK(r->certified.height <= machine_height(r->machine));
    CHECK(r->queue_count <= EXECUTION_QUEUE_MAX);
    CHECK(r->heads == roster_heads(&r->roster) && 3 * r->quorum > 2 * r->heads && r->quorum <= r->heads);
    if (r->signer != NULL) replica_assert_signer(r);
}
