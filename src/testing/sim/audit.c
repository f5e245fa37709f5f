/* Audits what members signed, and how much of it honest members could have seen.
 *
 * An honest key never equivocates, even across restarts. Votes are checked when sent, since even one that reached
 * nobody must not be contradicted after amnesia. Batches are checked on arrival, since a member that lost its disk
 * may re-sign what nobody remembers. An honest member that has seen a liar equivocate since its last start must hold
 * a proof; this is checked as frames reach it. */
#include <stdlib.h>

#include "base/check.h"
#include "sim/world.h"

/* No run gets this far; liars' positions beyond are ignored. */
enum { NUMBERS_MAX = 1 << 20, EPOCHS_MAX = 1 << 10 };

static bool is_followed(uint64_t place) { return (uint32_t)place < NUMBERS_MAX && place >> 32 < EPOCHS_MAX; }

static struct stretch *audit_find_stretch(const struct places *places, uint64_t epoch) {
    for (size_t i = 0; i < places->count; i++) {
        if (places->stretches[i].epoch == epoch) return &places->stretches[i];
    }
    return NULL;
}

/* The hash recorded at a position, or NULL. */
static struct hash *known_at(const struct places *places, uint64_t place) {
    const struct stretch *stretch = audit_find_stretch(places, place >> 32);
    if (stretch == NULL || (uint32_t)place >= stretch->count) return NULL;
    struct hash *known = &stretch->hashes[(uint32_t)place];
    return hash_is_zero(known) ? NULL : known;
}

static void audit_record(struct places *places, uint64_t place, const struct hash *hash) {
    struct stretch *stretch = audit_find_stretch(places, place >> 32);
    if (stretch == NULL) {
        places->stretches = realloc(places->stretches, (places->count + 1) * sizeof *places->stretches);
        CHECK(places->stretches != NULL);
        stretch = &places->stretches[places->count++];
        *stretch = (struct stretch){.epoch = place >> 32};
    }
    uint32_t number = (uint32_t)place;
    if (number >= stretch->count) {
        size_t count = (size_t)number + 64;
        stretch->hashes = realloc(stretch->hashes, count * sizeof *stretch->hashes);
        CHECK(stretch->hashes != NULL);
        memset(stretch->hashes + stretch->count, 0, (count - stretch->count) * sizeof *stretch->hashes);
        stretch->count = count;
    }
    stretch->hashes[number] = *hash;
}

/* Records the hash if the position is new. True if it conflicts with an earlier one. */
static bool audit_contradicts(struct places *places, uint64_t place, const struct hash *hash) {
    const struct hash *known = known_at(places, place);
    if (known != NULL) return !hash_equal(known, hash);
    audit_record(places, place, hash);
    return false;
}

static bool is_set(const struct places *places, uint64_t place) { return known_at(places, place) != NULL; }

static void audit_forget(struct said *said) {
    struct places *all[] = {&said->batches, &said->notarized, &said->finalized, &said->nullified};
    for (size_t i = 0; i < sizeof all / sizeof *all; i++) {
        for (size_t s = 0; s < all[i]->count; s++) free(all[i]->stretches[s].hashes);
        free(all[i]->stretches);
    }
    *said = (struct said){0};
}

static bool vote_is_followed(const struct vote *vote) { return vote->view < NUMBERS_MAX && vote->epoch < EPOCHS_MAX; }

static uint64_t audit_place_of(const struct vote *vote) { return vote->epoch << 32 | vote->view; }

/* An independent implementation of vote_conflicts. */
static bool vote_contradicts(struct said *said, const struct vote *vote) {
    static const struct hash something = {{1}};
    switch (vote->kind) {
    case VOTE_NOTARIZE: return audit_contradicts(&said->notarized, audit_place_of(vote), &vote->block);
    case VOTE_FINALIZE:
        return audit_contradicts(&said->finalized, audit_place_of(vote), &vote->block) ||
               is_set(&said->nullified, audit_place_of(vote));
    case VOTE_NULLIFY:
        return audit_contradicts(&said->nullified, audit_place_of(vote), &something) ||
               is_set(&said->finalized, audit_place_of(vote));
    }
    return false;
}

/* --- reading frames, only those that matter --- */

static bool type_is(struct slice frame, enum frame_type type) { return frame.bytes >= 2 && frame.data[1] == type; }

static bool read_vote(struct slice bytes, struct vote *ret_vote) {
    struct frame frame;
    if (!type_is(bytes, FRAME_VOTE) || frame_read(bytes, &frame) != STATUS_OK) return false;
    *ret_vote = frame.vote;
    return vote_is_followed(ret_vote);
}

/* The leader's signature of a proposal is its vote. */
static bool read_proposal(struct sim *sim, struct slice bytes, struct vote *ret_vote) {
    struct frame frame;
    struct block block;
    struct hash hash;
    if (!type_is(bytes, FRAME_PROPOSAL) || frame_read(bytes, &frame) != STATUS_OK) return false;
    if (block_read(frame.proposal.block, &sim->chain, &block, &hash) != STATUS_OK) return false;
    *ret_vote = (struct vote){.epoch = block.epoch, .view = block.view, .kind = VOTE_NOTARIZE, .block = hash};
    memcpy(ret_vote->signature, frame.proposal.signature, SIGNATURE_BYTES);
    if (!vote_is_followed(ret_vote)) return false;
    ret_vote->member = sim_leader(sim, block.epoch, block.view);
    return true;
}

static bool audit_read_batch(const struct sim *sim, struct slice bytes, struct header *ret_header,
                             struct hash *ret_hash, struct frame *ret_frame) {
    if (!type_is(bytes, FRAME_BATCH) || frame_read(bytes, ret_frame) != STATUS_OK) return false;
    if (header_read(ret_frame->batch.header, &sim->chain, ret_header, ret_hash) != STATUS_OK) return false;
    return ret_header->member < sim->config.members && is_followed(ret_header->seq);
}

/* --- what honest members sign --- */

/* Whether the frame carries its sender's vote. */
static bool read_own_vote(const struct sim_member *body, struct slice bytes, struct vote *ret_vote) {
    bool is_vote = read_vote(bytes, ret_vote) || read_proposal(body->sim, bytes, ret_vote);
    return is_vote && ret_vote->member == body->number;
}

/* The ordering contract (src/engine/core/replica/README.md, "Ordering contract"), written down a second time. */
static bool audit_may_leave(const struct sim_member *body, const struct vote *vote) {
    const uint64_t *durable = body->durable_votes;
    uint64_t place = audit_place_of(vote);
    if (place <= durable[vote->kind - 1]) return true;
    return vote->kind == VOTE_NOTARIZE &&
           (place <= durable[VOTE_NULLIFY - 1] + 1 || place <= durable[VOTE_FINALIZE - 1] + 1);
}

void sim_audit_sent(struct sim_member *body, struct slice bytes) {
    struct vote vote;
    if (!read_own_vote(body, bytes, &vote)) return;
    if (!audit_may_leave(body, &vote))
        sim_violation(body->sim, "a vote leaves before it is durable or reserved", "member %u in view %llu",
                      body->number, (unsigned long long)vote.view);
    bool is_excused = body->sim->lost[body->number] && quorum_is_small(sim_epoch(body->sim, vote.epoch)->heads);
    if (vote_contradicts(&body->sim->said[body->number], &vote) && !is_excused)
        sim_violation(body->sim, "an honest member contradicts itself", "member %u in view %llu", body->number,
                      (unsigned long long)vote.view);
}

/* A crash now would undo the finalization. A second block at its height also takes a liar and several lost frames, which chance
 * hardly ever brings together, so the opening itself is the violation. */
void sim_audit_executed(struct sim_member *body, struct slice finalization) {
    struct vote_certificate certificate;
    struct reader reader = reader_of(finalization);
    uint32_t others = 0;
    if (body->unsaved_finalize == 0 || vote_certificate_take(&reader, &certificate) != STATUS_OK) return;
    if ((certificate.epoch << 32 | certificate.view) < body->unsaved_finalize) return;
    for (uint32_t i = 0; i < certificate.count; i++) others += certificate.votes[i].member != body->number;
    const struct sim_epoch *epoch = sim_epoch(body->sim, certificate.epoch);
    if (!quorum_met(others, epoch->heads, epoch->base))
        sim_violation(body->sim, "a block is executed before the vote that makes it final is durable",
                      "member %u in view %llu", body->number, (unsigned long long)certificate.view);
}

void sim_audit_said(struct sim_member *body, struct sim_member *receiver, struct slice bytes) {
    struct sim *sim = body->sim;
    struct frame frame;
    struct header header;
    struct vote vote;
    struct hash hash;
    struct said *said = &sim->said[body->number];
    if (read_own_vote(body, bytes, &vote)) {
        sim_accidents_heard(receiver, &vote);
    } else if (audit_read_batch(sim, bytes, &header, &hash, &frame)) {
        if (header.member == body->number && audit_contradicts(&said->batches, header.seq, &hash))
            sim_violation(sim, "an honest member forks its lane", "member %u at batch %llu", body->number,
                          (unsigned long long)header.seq);
    }
}

const struct hash *sim_said_batch(const struct sim *sim, uint32_t member, uint64_t seq) {
    return known_at(&sim->said[member].batches, seq);
}

/* --- what honest members hear of liars --- */

static bool audit_holds_proof(const struct sim_member *body, uint32_t guilty) {
    struct replica_peer peer;
    replica_peer(body->replica, guilty, &peer);
    return body->proven[guilty] || peer.proofs > 0;
}

/* Seq 0 of `batches` marks that a proof is due. One that was restored from the ledger meets that at once: it may be
 * dropped with its key before the next frame. */
static void audit_owe_proof(struct sim_member *body, uint32_t guilty) {
    static const struct hash due = {{1}};
    if (!audit_holds_proof(body, guilty)) audit_contradicts(&body->heard_since[guilty].batches, 0, &due);
}

static void expect_proof(struct sim_member *body, uint32_t guilty, const char *of) {
    if (audit_holds_proof(body, guilty)) return;
    sim_violation(body->sim, "a contradiction that an honest member saw is no proof", "member %u about %u: %s",
                  body->number, guilty, of);
}

/* Votes in or near the current view are kept, so a conflicting one must yield a proof. That is checked at the next
 * frame, after this one is processed. */
static void heard_vote(struct sim_member *body, const struct vote *vote) {
    struct sim *sim = body->sim;
    if (vote->member >= sim->config.members || !sim->liar[vote->member]) return;
    struct replica_status status;
    replica_status(body->replica, &status);
    if (vote->epoch != status.epoch || vote->view < status.view || vote->view >= status.view + VIEWS_AHEAD_MAX)
        return;
    if (roster_is_small(replica_roster(body->replica))) return;
    if (status.finalized_height >= status.checkpoint.height + EXECUTION_BACKLOG_MAX) return;
    const struct keyring keyring = roster_keyring(replica_roster(body->replica));
    if (vote_verify(vote, &sim->chain, &keyring) != STATUS_OK) return;
    struct said *heard = &body->heard_since[vote->member];
    if (is_set(&heard->batches, 0)) expect_proof(body, vote->member, "votes");
    if (vote_contradicts(heard, vote)) audit_owe_proof(body, vote->member);
}

/* A position voided by a lane restart: no version counts, and members no longer compare them. */
static bool audit_is_void(const struct sim_member *body, const struct header *header) {
    struct replica_lane lane;
    struct replica_batch batch;
    replica_lane(body->replica, header->member, &lane);
    return header->seq <= lane.begun &&
           replica_batch(body->replica, header->member, header->seq, &batch) == STATUS_NOT_FOUND;
}

/* Detects a rival of a stored batch. */
static void heard_batch(struct sim_member *body, const struct header *header, const struct hash *hash,
                        const struct frame *frame) {
    struct sim *sim = body->sim;
    if (!sim->liar[header->member]) return;
    struct said *heard = &body->heard_since[header->member];
    if (is_set(&heard->batches, 0)) expect_proof(body, header->member, "batches");
    const struct hash *known = known_at(&heard->batches, header->seq);
    if (known == NULL || hash_equal(known, hash) || audit_is_void(body, header)) return;
    uint32_t rules = replica_roster(body->replica)->rules;
    const uint8_t *key = replica_roster(body->replica)->keys[header->member];
    bool whole =
        memcmp(key, sim_epoch(sim, seq_epoch(header->seq))->keys[header->member], KEY_BYTES) == 0 &&
        header_verify(frame->batch.header, &sim->chain, key) == STATUS_OK &&
        frame->batch.body.bytes == header->bytes &&
        items_expect_within(frame->batch.body, header->count, BATCH_CHANGES_MAX, &header->root) == STATUS_OK &&
        header_valid(header) == STATUS_OK && cose_algorithm_fits(header->algorithm, rules) &&
        items_fit(frame->batch.body, header->count, rules);
    if (whole && frame_contents_check(frame->batch.contents, frame->batch.body, header->count) == STATUS_OK)
        audit_owe_proof(body, header->member);
}

void sim_audit_heard(struct sim_member *body, uint32_t from, struct slice bytes) {
    struct sim *sim = body->sim;
    struct frame frame;
    struct header header;
    struct vote vote;
    struct hash hash;
    struct replica_peer sender;
    replica_peer(body->replica, from, &sender);
    if (sim->liars == 0 || sender.is_ignored || !roster_has(replica_roster(body->replica), from)) return;
    if (!sim->config.is_external && read_vote(bytes, &vote)) {
        heard_vote(body, &vote);
    } else if (audit_read_batch(sim, bytes, &header, &hash, &frame)) {
        heard_batch(body, &header, &hash, &frame);
    }
}

void sim_audit_kept(struct sim_member *body, const struct header *header, const struct hash *hash) {
    struct sim *sim = body->sim;
    if (!sim_honest(body) || !sim->liar[header->member] || !is_followed(header->seq)) return;
    struct places *batches = &body->heard_since[header->member].batches;
    if (!is_set(batches, header->seq)) audit_record(batches, header->seq, hash);
}

void sim_audit_proof(struct sim_member *body, uint32_t guilty) {
    struct sim *sim = body->sim;
    if (!sim->liar[guilty])
        sim_violation(sim, "an honest member looks guilty", "member %u, told by %u", guilty, body->number);
    if (!body->proven[guilty] && sim_honest(body)) {
        sim->report.proofs++;
        if (sim->watch != WATCH_NOTHING) sim_trace(sim, "m%u has a proof against m%u", body->number, guilty);
    }
    body->proven[guilty] = true;
}

/* What it heard before the crash may not have been persisted. */
void sim_audit_crash(struct sim_member *body) {
    body->unsaved_finalize = 0;
    for (uint32_t m = 0; m < body->sim->config.members; m++) audit_forget(&body->heard_since[m]);
    memset(body->proven, 0, body->sim->config.members * sizeof *body->proven);
}

void sim_audit_close(struct sim *sim) {
    for (uint32_t m = 0; m < sim->config.members; m++) audit_forget(&sim->said[m]);
}
