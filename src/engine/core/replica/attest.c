/* Each member signs the checkpoint of every height it executes. A certificate takes a quorum of these attestations at
 * the checkpoint's threshold, which must also satisfy signers_suffice (quorum/tally.h; docs/trust/protocol.md 5). */
#include "base/check.h"
#include "base/num.h"
#include "base/planted_bug.h"
#include "quorum/tally.h"
#include "replica/state.h"

static struct attestation *attestation_of(struct replica *r, uint32_t member, uint64_t height) {
    return &r->attestations[height % ATTESTED_HEIGHTS * r->members + member];
}

/* Our checkpoint at a height; NULL if not executed yet, or too old. */
static const struct checkpoint *own_checkpoint(const struct replica *r, uint64_t height) {
    const struct checkpoint *own = &r->checkpoints[height % ATTESTED_HEIGHTS];
    return height != 0 && own->height == height ? own : NULL;
}

/* The signers' weight and the proven liars at a remembered height. */
static struct signers signers_at(const struct replica *r, uint64_t height, const struct member_set *who) {
    struct signers signers = {.who = *who};
    for (uint32_t m = 0; m < r->members; m++) {
        const struct machine_member *its = &r->standing[height % ATTESTED_HEIGHTS][m];
        if (its->proof != 0) member_set_add(&signers.guilty, m);
        if (member_set_has(who, m)) signers.weight += its->weight;
        signers.weight_total += its->weight;
    }
    return signers;
}

static bool attest_has_quorum(const struct replica *r, const struct checkpoint *checkpoint,
                              const struct member_set *signers) {
    const struct roster *roster = replica_roster_of(r, checkpoint->epoch);
    if (roster == NULL) return false;
    const struct signers worth = signers_at(r, checkpoint->height, signers);
    uint32_t heads = roster_heads(roster);
    return member_set_quorum(signers, heads, checkpoint->threshold) &&
           signers_suffice(&worth, roster->rules, heads, roster->threshold, checkpoint->threshold);
}

void replica_save_certified(struct replica *r) {
    if (!r->certified_is_unsaved) return;
    r->certified_is_unsaved = false;
    r->ports.storage.persist_certified(r->ports.storage.context, &r->certified, r->certified_signatures,
                                       r->certified_count);
}

/* Makes a height's valid attestations the newest certificate, if they suffice and improve on it. Surplus signatures
 * are not worth a sync each, so they are saved with the next heartbeat. */
static void attest_certify(struct replica *r, uint64_t height) {
    const struct checkpoint *own = own_checkpoint(r, height);
    if (own == NULL || (height < r->certified.height && !PLANTED_BUG(CERTIFICATE_GOES_BACK))) return;
    struct member_set signers = {0};
    struct checkpoint_signature signatures[MEMBERS_MAX];
    uint32_t count = 0;
    for (uint32_t m = 0; m < r->members; m++) {
        const struct attestation *a = attestation_of(r, m, height);
        if (!a->verified || a->checkpoint.height != height) continue;
        member_set_add(&signers, m);
        signatures[count].member = m;
        memcpy(signatures[count++].signature, a->signature, SIGNATURE_BYTES);
    }
    if (height == r->certified.height && count <= r->certified_count) return;
    if (!attest_has_quorum(r, own, &signers)) return;
    replica_assert_certificate(r, own, signatures, count);
    bool newer = height > r->certified.height;
    r->certified = *own;
    r->certified_count = count;
    memcpy(r->certified_signatures, signatures, count * sizeof *signatures);
    memcpy(r->certified_standing, r->standing[height % ATTESTED_HEIGHTS], sizeof r->certified_standing);
    r->certified_parameters = r->parameters[height % ATTESTED_HEIGHTS];
    r->certified_is_unsaved = !r->restoring;
    if (!newer) return;
    replica_save_certified(r);
    replica_event(r, &(struct replica_event){.kind = EVENT_CERTIFIED, .height = height});
}

/* Uses the member's key in the checkpoint's epoch. */
static enum status attest_verify_signature(const struct replica *r, uint32_t member, const struct attestation *a) {
    const struct roster *roster = replica_roster_of(r, a->checkpoint.epoch);
    if (roster == NULL) return STATUS_STALE; /* a peer that is catching up attests old epochs */
    const struct keyring keyring = roster == &r->roster ? r->keyring : roster_keyring(roster);
    return checkpoint_verify_member(&a->checkpoint, &r->chain, &keyring, member, a->signature);
}

/* If q others sign a different state, ours is wrong: stop, keep the ledger and report it. */
static void look_for_divergence(struct replica *r, uint64_t height) {
    const struct checkpoint *own = own_checkpoint(r, height);
    if (own == NULL) return;
    uint32_t others = 0;
    for (uint32_t m = 0; m < r->members; m++) {
        const struct attestation *a = attestation_of(r, m, height);
        if (m == r->self || a->checkpoint.height != height || checkpoint_equal(&a->checkpoint, own)) continue;
        others += attest_verify_signature(r, m, a) == STATUS_OK;
    }
    if (others < r->quorum) return;
    r->diverged = true;
    replica_event(r, &(struct replica_event){.kind = EVENT_DIVERGED, .height = height, .status = STATUS_DIVERGED});
}

/* Checks a member's stored attestation for an executed height. */
static enum status attest_check_member(struct replica *r, uint32_t member, uint64_t height) {
    struct attestation *a = attestation_of(r, member, height);
    const struct checkpoint *own = own_checkpoint(r, height);
    if (own == NULL || a->checkpoint.height != height || a->verified) return STATUS_OK;
    if (!checkpoint_equal(&a->checkpoint, own)) {
        look_for_divergence(r, height);
        return STATUS_CONFLICT;
    }
    /* 6/8 equals 3/4, but a certificate needs signatures of one text. */
    if (!PLANTED_BUG(ATTESTED_IN_OTHER_WORDS)) a->checkpoint = *own;
    TRY(attest_verify_signature(r, member, a));
    a->verified = true;
    return STATUS_OK;
}

const struct frame *replica_signature_frame(struct replica *r, const struct checkpoint *checkpoint,
                                            const uint8_t signature[SIGNATURE_BYTES]) {
    r->out->type = FRAME_ATTESTATION;
    r->out->attestation.checkpoint = *checkpoint;
    memcpy(r->out->attestation.signature, signature, SIGNATURE_BYTES);
    return r->out;
}

void replica_send_signature(struct replica *r, uint32_t to, const struct checkpoint *checkpoint,
                            const uint8_t signature[SIGNATURE_BYTES]) {
    replica_send_frame(r, to, replica_signature_frame(r, checkpoint, signature));
}

/* Signs the checkpoint of a height that was just executed, in the epoch that executed it. */
static void attest_sign_checkpoint(struct replica *r, const struct checkpoint *checkpoint) {
    if (r->signer == NULL) return;
    replica_assert_attestation(r, checkpoint);
    struct attestation *own = attestation_of(r, r->self, checkpoint->height);
    own->checkpoint = *checkpoint;
    own->verified = true;
    checkpoint_sign(checkpoint, &r->chain, r->signer, own->signature);
    /* An external engine carries it with the next vote. */
    if (!r->recovering && r->engine->is_native)
        replica_send_signature(r, REPLICA_EVERYONE, checkpoint, own->signature);
}

void replica_attest(struct replica *r, const struct checkpoint *checkpoint) {
    uint64_t height = checkpoint->height;
    r->checkpoints[height % ATTESTED_HEIGHTS] = *checkpoint;
    for (uint32_t m = 0; m < r->members; m++)
        r->standing[height % ATTESTED_HEIGHTS][m] = machine_member(r->machine, m);
    machine_parameters(r->machine, &r->parameters[height % ATTESTED_HEIGHTS]);
    if (r->restoring) return;
    attest_sign_checkpoint(r, checkpoint);
    for (uint32_t m = 0; m < r->members; m++) {
        if (m == r->self) continue;
        enum status judged = attest_check_member(r, m, height);
        (void)judged; /* a bad one just doesn't count; conflicts are tallied separately */
        if (r->diverged) return;
    }
    attest_certify(r, height);
}

enum status replica_on_attestation(struct replica *r, uint32_t from, const struct frame *frame) {
    const struct checkpoint *checkpoint = &frame->attestation.checkpoint;
    replica_handover_signed(r, from, checkpoint, frame->attestation.signature);
    uint64_t own_height = machine_height(r->machine);
    if (checkpoint->height + ATTESTED_HEIGHTS <= own_height) return STATUS_STALE;
    /* A future height only fills the sender's own slot, and is checked once we execute it. */
    struct attestation *a = attestation_of(r, from, checkpoint->height);
    if (a->checkpoint.height == checkpoint->height && a->verified) return STATUS_DUPLICATE;
    if (a->checkpoint.height > checkpoint->height && a->checkpoint.height <= own_height) return STATUS_STALE;
    a->checkpoint = *checkpoint;
    a->verified = false;
    memcpy(a->signature, frame->attestation.signature, SIGNATURE_BYTES);
    if (checkpoint->height > own_height) return STATUS_OK;
    TRY(attest_check_member(r, from, checkpoint->height));
    attest_certify(r, checkpoint->height);
    return STATUS_OK;
}

const struct attestation *replica_own_attestation(struct replica *r) {
    uint64_t height = machine_height(r->machine);
    if (height == 0 || r->recovering) return NULL;
    struct attestation *own = attestation_of(r, r->self, height);
    if (own->checkpoint.height != height) {
        /* After a restart: signing the checkpoint again gives the same signature. */
        const struct checkpoint *checkpoint = own_checkpoint(r, height);
        if (checkpoint == NULL || r->signer == NULL || checkpoint->epoch != r->roster.epoch) return NULL;
        replica_assert_attestation(r, checkpoint);
        own->checkpoint = *checkpoint;
        own->verified = true;
        checkpoint_sign(checkpoint, &r->chain, r->signer, own->signature);
        attest_certify(r, height);
    }
    return own;
}

/* For a member that lacks signatures: a later certificate covers every earlier height. */
void replica_send_attestation(struct replica *r, uint32_t to) {
    const struct attestation *own = replica_own_attestation(r);
    if (own != NULL) replica_send_signature(r, to, &own->checkpoint, own->signature);
}

static void signers_of(const struct replica *r, uint64_t height, struct member_set *ret_signers) {
    member_set_clear(ret_signers);
    for (uint32_t m = 0; m < r->members; m++) {
        const struct attestation *a = &r->attestations[height % ATTESTED_HEIGHTS * r->members + m];
        if (a->verified && a->checkpoint.height == height) member_set_add(ret_signers, m);
    }
}

void replica_share(const struct replica *r, uint64_t height, struct replica_share *ret_share) {
    uint64_t newest = machine_height(r->machine);
    uint64_t oldest = newest >= ATTESTED_HEIGHTS ? newest - ATTESTED_HEIGHTS + 1 : 1;
    *ret_share = (struct replica_share){0};
    for (uint64_t h = num_max_u64(height, oldest); h <= newest; h++) {
        const struct checkpoint *own = own_checkpoint(r, h);
        struct member_set signers;
        if (own == NULL) continue;
        signers_of(r, h, &signers);
        if (member_set_count(&signers) < member_set_count(&ret_share->signers)) continue;
        *ret_share = (struct replica_share){.height = h, .threshold = own->threshold, .signers = signers};
    }
    if (ret_share->height == 0) return;
    const struct checkpoint *shared = own_checkpoint(r, ret_share->height);
    const struct roster *roster = replica_roster_of(r, shared->epoch);
    ret_share->needed = quorum_size(roster != NULL ? roster_heads(roster) : r->heads, ret_share->threshold);
    const struct signers worth = signers_at(r, ret_share->height, &ret_share->signers);
    ret_share->weight = worth.weight;
    ret_share->weight_total = worth.weight_total;
}
