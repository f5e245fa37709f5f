/* Collects signatures on an epoch's last checkpoint until q(base) of its members have signed, and stores the handover
 * for future light clients (docs/trust/protocol.md 8).
 *
 * Invariant: only signatures on our own checkpoint that verify under that epoch's roster count. A handover still
 * incomplete when the next epoch ends is fetched whole, and verified as a light client would: against the roster that
 * the previous one proves. */
#include "base/check.h"
#include "base/num.h"
#include "replica/state.h"
#include "wire/juries/roll_call.h"

/* Interval between requests for a missing handover. */
#define HANDOVER_US UINT64_C(1000000)
/* Unanswered requests after which those of coming epochs are given up: a peer may have invented them. */
enum { HANDOVER_TRIES = 5 };

static bool is_open(const struct replica *r) { return r->pending.is_open; }

static void keep_signature(struct replica *r, uint32_t member, const uint8_t signature[SIGNATURE_BYTES]) {
    if (!member_set_add(&r->pending.signers, member)) return;
    memcpy(r->pending.signatures[member], signature, SIGNATURE_BYTES);
}

static struct slice handover_encode(struct replica *r) {
    struct handover *handover = &r->handover;
    uint8_t roster[RECORD_EPOCH_BYTES_MAX];
    struct writer roster_writer = writer_of(roster, sizeof roster);
    struct writer writer = writer_of(r->scratch, FRAME_BYTES_MAX);
    roster_put(&roster_writer, &r->roster);
    *handover = (struct handover){.checkpoint = r->pending.checkpoint,
                                  .log = r->pending.log,
                                  .roster = writer_slice(&roster_writer),
                                  .state = slice_of(r->pending.state, r->pending.state_bytes)};
    for (uint32_t m = 0; m < r->members; m++) {
        if (!member_set_has(&r->pending.signers, m)) continue;
        struct checkpoint_signature *signature = &handover->signatures[handover->count++];
        signature->member = m;
        memcpy(signature->signature, r->pending.signatures[m], SIGNATURE_BYTES);
    }
    handover_put(&writer, handover);
    CHECK(writer_status(&writer) == STATUS_OK);
    return writer_slice(&writer);
}

static uint64_t handover_wanted_count(const struct replica *r) {
    return num_max_u64(r->roster.epoch, r->handover_tries > 0 ? r->handovers_ahead : 0);
}

/* Advances r->handovers to the oldest missing one. */
static bool is_missing_any(struct replica *r) {
    struct slice bytes, none;
    while (r->handovers < handover_wanted_count(r) &&
           r->ports.storage.read_epoch(r->ports.storage.context, r->handovers, 0, &bytes, &none) == STATUS_OK)
        r->handovers++;
    return r->handovers < handover_wanted_count(r);
}

bool replica_want_handovers(struct replica *r, uint64_t count) {
    if (count <= r->handovers) return true;
    r->handovers_ahead = num_max_u64(count, handover_wanted_count(r));
    r->handover_tries = HANDOVER_TRIES;
    return !is_missing_any(r) || count <= r->handovers;
}

static void handover_complete(struct replica *r, struct slice bytes) {
    r->pending.is_open = false;
    r->ports.storage.persist_epoch(r->ports.storage.context, r->previous.epoch, 0, bytes, slice_of(NULL, 0));
}

static void complete_when_enough(struct replica *r) {
    if (!is_open(r) || r->restoring) return;
    if (member_set_quorum(&r->pending.signers, roster_heads(&r->previous), r->previous.threshold))
        handover_complete(r, handover_encode(r));
}

/* Recreates our signature after a restart; it is deterministic. */
static void sign_again(struct replica *r) {
    uint8_t signature[SIGNATURE_BYTES];
    const uint8_t *secret = replica_secret_of_ended(r);
    if (!is_open(r) || r->recovering || secret == NULL || member_set_has(&r->pending.signers, r->self)) return;
    checkpoint_sign(&r->pending.checkpoint, &r->chain, secret, signature);
    keep_signature(r, r->self, signature);
    complete_when_enough(r);
}

void replica_handover_begin(struct replica *r, const struct checkpoint *checkpoint) {
    struct slice state;
    uint64_t index;
    enum status found = machine_state_record(r->machine, &state, &index);
    CHECK(found == STATUS_OK && state.bytes <= sizeof r->pending.state);
    r->pending = (struct pending_handover){.is_open = checkpoint->epoch >= r->handovers,
                                           .checkpoint = *checkpoint,
                                           .log = *machine_handover_log(r->machine),
                                           .state_bytes = state.bytes};
    memcpy(r->pending.state, state.data, state.bytes);
}

void replica_handover_signed(struct replica *r, uint32_t member, const struct checkpoint *checkpoint,
                             const uint8_t signature[SIGNATURE_BYTES]) {
    if (!is_open(r) || !checkpoint_equal(checkpoint, &r->pending.checkpoint)) return;
    if (!roster_has(&r->previous, member) || member_set_has(&r->pending.signers, member)) return;
    if (checkpoint_verify(&r->pending.checkpoint, &r->chain, r->previous.keys[member], signature) != STATUS_OK)
        return;
    keep_signature(r, member, signature);
    complete_when_enough(r);
}

void replica_handover_start(struct replica *r) {
    struct slice bytes, none;
    if (!is_open(r)) return;
    if (r->ports.storage.read_epoch(r->ports.storage.context, r->previous.epoch, 0, &bytes, &none) == STATUS_OK)
        r->pending.is_open = false;
}

void replica_handover_tick(struct replica *r) {
    if (r->now.mono_us < replica_handover_deadline_us(r)) return;
    sign_again(r);
    if (!is_missing_any(r)) return;
    r->pending.ask_us = r->now.mono_us + HANDOVER_US;
    r->handover_tries -= r->handover_tries > 0;
    r->out->type = FRAME_FETCH_HANDOVER;
    r->out->fetch_handover = r->handovers;
    replica_send_frame(r, REPLICA_EVERYONE, r->out);
}

uint64_t replica_handover_deadline_us(const struct replica *r) {
    return r->handovers < handover_wanted_count(r) ? r->pending.ask_us : UINT64_MAX;
}

/* Sends our signature on that epoch's last checkpoint, if we have it or still have the key. */
static enum status send_own_signature(struct replica *r, uint32_t from, uint64_t epoch) {
    sign_again(r);
    bool mine = is_open(r) && epoch == r->previous.epoch && member_set_has(&r->pending.signers, r->self);
    if (!mine) return STATUS_NOT_FOUND;
    replica_send_signature(r, from, &r->pending.checkpoint, r->pending.signatures[r->self]);
    return STATUS_OK;
}

enum status replica_on_fetch_handover(struct replica *r, uint32_t from, uint64_t epoch) {
    struct slice bytes, none;
    if (r->ports.storage.read_epoch(r->ports.storage.context, epoch, 0, &bytes, &none) != STATUS_OK)
        return send_own_signature(r, from, epoch);
    r->out->type = FRAME_HANDOVER;
    r->out->handover = bytes;
    replica_send_frame(r, from, r->out);
    return STATUS_OK;
}

/* Epoch 0 uses the genesis; any other, the previous epoch's stored handover. */
enum status replica_roster_at(struct replica *r, uint64_t epoch, struct roster *ret_roster) {
    struct slice bytes, none;
    if (epoch == 0) {
        roster_of(&r->genesis, ret_roster);
        return STATUS_OK;
    }
    TRY(r->ports.storage.read_epoch(r->ports.storage.context, epoch - 1, 0, &bytes, &none));
    TRY(handover_read(bytes, &r->handover));
    return roster_read(r->handover.roster, ret_roster);
}

static bool handover_is_sealed_by(const struct roster *roster, const struct roll_seal *seal) {
    uint8_t text[ROLL_JURORS_BYTES_MAX];
    struct writer jurors = writer_of(text, sizeof text);
    struct hash hash;
    roll_put_jurors(&jurors, roster, &seal->guilty);
    sha256_of(writer_slice(&jurors), &hash);
    return hash_equal(&hash, &seal->jurors);
}

enum status replica_jurors(struct replica *r, const struct record_belief *verdict, struct roster *ret_roster) {
    const uint64_t height = verdict->verdict_height;
    struct roll_seal seal;
    const bool has_seal = roll_seal_of(verdict, &seal) == STATUS_OK;
    uint64_t epoch = 0;
    *ret_roster = *machine_roster(replica_machine(r));
    if (height > ret_roster->height) return STATUS_OK;
    for (uint64_t later = ret_roster->epoch; epoch + 1 < later;) {
        const uint64_t middle = epoch + (later - epoch) / 2;
        struct slice bytes;
        TRY(replica_handover(r, middle - 1, &bytes));
        TRY(handover_read(bytes, &r->handover));
        *(r->handover.checkpoint.height < height ? &epoch : &later) = middle;
    }
    TRY(replica_roster_at(r, epoch, ret_roster));
    return height > ret_roster->height || (has_seal && handover_is_sealed_by(ret_roster, &seal)) ? STATUS_OK
                                                                                                 : STATUS_NOT_FOUND;
}

enum status replica_roster_before(struct replica *r, struct roster *ret_roster) {
    struct slice bytes, none;
    uint64_t before = r->roster.epoch - 1;
    TRY(r->ports.storage.read_epoch(r->ports.storage.context, before, 0, &bytes, &none));
    return replica_roster_at(r, before, ret_roster);
}

/* A handover other than the one that this member is collecting. */
static enum status handover_take_other(struct replica *r, struct slice bytes) {
    struct roster roster;
    uint64_t epoch = r->handover.checkpoint.epoch;
    if (!is_missing_any(r) || epoch != r->handovers) return STATUS_STALE;
    TRY(replica_roster_at(r, epoch, &roster));
    TRY(handover_read(bytes, &r->handover));
    TRY(handover_verify(&r->handover, &r->chain, &roster, &roster));
    r->ports.storage.persist_epoch(r->ports.storage.context, epoch, 0, bytes, slice_of(NULL, 0));
    r->pending.ask_us = r->now.mono_us; /* for the next one */
    if (r->handover_tries > 0) r->handover_tries = HANDOVER_TRIES;
    return STATUS_OK;
}

enum status replica_on_handover(struct replica *r, struct slice bytes) {
    struct roster next;
    TRY(handover_read(bytes, &r->handover));
    if (!is_open(r) || r->handover.checkpoint.epoch != r->previous.epoch) return handover_take_other(r, bytes);
    if (!checkpoint_equal(&r->handover.checkpoint, &r->pending.checkpoint)) return STATUS_STALE;
    TRY(handover_verify(&r->handover, &r->chain, &r->previous, &next));
    handover_complete(r, bytes);
    return STATUS_OK;
}

enum status replica_handover(struct replica *r, uint64_t epoch, struct slice *ret_bytes) {
    struct slice none;
    return r->ports.storage.read_epoch(r->ports.storage.context, epoch, 0, ret_bytes, &none);
}

const struct roster *replica_certified_roster(const struct replica *r) {
    return replica_roster_of(r, r->certified.epoch);
}

const struct roster *replica_previous_roster(const struct replica *r) { return &r->previous; }

const struct roster *replica_parting_roster(const struct replica *r) { return is_open(r) ? &r->previous : NULL; }
