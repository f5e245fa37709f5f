/* A simulated member's ports: its disk, wrapped with checkers and crash injection.
 *
 * A crash at a write takes effect at the end of the step. Sends wait for the commit, so nothing done in between
 * reaches anyone. A torn step commits the writes up to the chosen one and drops the rest, except that the ledger
 * never splits a height.
 *
 * A disk in memory keeps what it has handed out valid for ever, and the real ledger only until its next read or write.
 * So reads return a copy, which is wiped then. */
#include <stdlib.h>

#include "base/check.h"
#include "sim/hosts/hosts.h"
#include "sim/world.h"

static void port_end_loan(struct sim_member *body) {
    if (body->loan == NULL) return;
    explicit_bzero(body->loan, body->loan_bytes);
    free(body->loan);
    body->loan = NULL;
}

/* Moves the slices of a successful read into a new loan. `slices` ends with NULL. */
static enum status port_lend(struct sim_member *body, enum status read, struct slice *const *slices) {
    port_end_loan(body);
    if (read != STATUS_OK || *slices == NULL) return read;
    body->loan_bytes = 0;
    for (size_t i = 0; slices[i] != NULL; i++) body->loan_bytes += slices[i]->bytes;
    uint8_t *at = body->loan = malloc(body->loan_bytes + 1);
    CHECK(at != NULL);
    for (; *slices != NULL; slices++) {
        struct slice *slice = *slices;
        if (slice->bytes > 0) slice->data = memcpy(at, slice->data, slice->bytes);
        at += slice->bytes;
    }
    return STATUS_OK;
}

static void after_write(struct sim_member *body) {
    port_end_loan(body);
    if (body->doomed_write == 0 || ++body->writes != body->doomed_write) return;
    body->doomed = true;
    if (body->doom != FAULT_CRASH_TORN || body->in_height) return;
    enum status committed = body->sim->disk->commit(body->disk);
    (void)committed; /* a failed commit just loses the whole step */
}

static void port_height(void *context, uint64_t height, const struct hash *block_hash, struct slice block,
                        struct slice finalization, uint64_t time_us, const struct checkpoint *checkpoint) {
    struct sim_member *body = context;
    body->storage.persist_height(body->disk, height, block_hash, block, finalization, time_us, checkpoint);
    body->in_height = false;
    sim_jury_check_height(body);
    sim_tracks_check_height(body);
    sim_check_model_height(body);
    if (sim_honest(body)) sim_audit_executed(body, finalization);
    if (sim_honest(body)) sim_check_height(body, height, block_hash, block, checkpoint);
    after_write(body);
}

static void port_certified(void *context, const struct checkpoint *checkpoint,
                           const struct checkpoint_signature *signatures, uint32_t count) {
    struct sim_member *body = context;
    body->storage.persist_certified(body->disk, checkpoint, signatures, count);
    if (sim_honest(body)) sim_check_certified(body, checkpoint, signatures, count);
    after_write(body);
}

static void port_batch(void *context, const struct header *header, const struct hash *hash, struct slice bytes,
                       struct slice body_bytes, struct slice contents) {
    struct sim_member *body = context;
    body->storage.persist_batch(body->disk, header, hash, bytes, body_bytes, contents);
    sim_audit_kept(body, header, hash);
    sim_evidence_kept(body, header->member, hash);
    after_write(body);
}

/* The genesis is a leaf outside any height. */
static void port_leaf(void *context, uint64_t index, struct slice bytes, const struct hash *hash) {
    struct sim_member *body = context;
    body->in_height = index > 0;
    sim_check_round_leaf(body, index, bytes);
    sim_check_model_leaf(body, bytes);
    body->storage.persist_leaf(body->disk, index, bytes, hash);
    after_write(body);
}

static void port_executed(void *context, const struct hash *batch, uint64_t height) {
    struct sim_member *body = context;
    body->in_height = true;
    body->storage.persist_executed(body->disk, batch, height);
    if (sim_honest(body)) sim_evidence_executed(body, batch);
    after_write(body);
}

static void port_vote(void *context, const struct vote *vote) {
    struct sim_member *body = context;
    body->storage.persist_vote(body->disk, vote);
    sim_accidents_voted(body, vote);
    sim_watch_vote(body, vote);
    after_write(body);
}

static void port_certificate(void *context, uint64_t view, enum vote_kind kind, struct slice bytes) {
    struct sim_member *body = context;
    body->storage.persist_certificate(body->disk, view, kind, bytes);
    sim_watch_certificate(body, view, kind, bytes);
    if (sim_honest(body)) sim_check_votes(body, bytes);
    after_write(body);
}

#define FORWARD(name, parameters, arguments)                                                                         \
    static void port_##name parameters {                                                                             \
        struct sim_member *body = context;                                                                           \
        body->storage.persist_##name arguments;                                                                      \
        after_write(body);                                                                                           \
    }
FORWARD(block, (void *context, const struct hash *hash, uint64_t view, struct slice bytes),
        (body->disk, hash, view, bytes))
FORWARD(proof, (void *context, uint32_t guilty, struct slice bytes), (body->disk, guilty, bytes))
FORWARD(epoch, (void *context, uint64_t epoch, uint32_t position, struct slice bytes, struct slice finalization),
        (body->disk, epoch, position, bytes, finalization))
FORWARD(waiting, (void *context, uint64_t number, struct slice item, struct slice content),
        (body->disk, number, item, content))
#undef FORWARD

/* Part of the write of their height. */
static void port_snapshot(void *context, const struct record_snapshot *record) {
    struct sim_member *body = context;
    body->storage.persist_snapshot(body->disk, record);
}

static void port_chunk(void *context, struct slice chunk) {
    struct sim_member *body = context;
    body->storage.persist_chunk(body->disk, chunk);
}

static bool port_page(void *context, uint64_t height, const struct hash *leaf, struct slice bytes) {
    struct sim_member *body = context;
    return body->storage.persist_page(body->disk, height, leaf, bytes);
}

static void port_shared(void *context, const struct hash *leaf) {
    struct sim_member *body = context;
    body->storage.persist_shared(body->disk, leaf);
}

static void port_resubmitted(void *context, const struct hash *batch) {
    struct sim_member *body = context;
    body->storage.persist_resubmitted(body->disk, batch);
    after_write(body);
}

static void port_forget_waiting(void *context, uint64_t number) {
    struct sim_member *body = context;
    body->storage.forget_waiting(body->disk, number);
    after_write(body);
}

/* The last arguments are the slices that the read returns, and NULL. */
#define READ(name, parameters, arguments, ...)                                                                       \
    static enum status port_read_##name parameters {                                                                 \
        struct sim_member *body = context;                                                                           \
        return port_lend(body, body->storage.read_##name arguments, (struct slice *const[]){__VA_ARGS__});           \
    }
READ(batch,
     (void *context, const struct hash *hash, struct slice *header, struct slice *batch, struct slice *contents),
     (body->disk, hash, header, batch, contents), header, batch, contents, NULL)
READ(next, (void *context, uint32_t lane, uint64_t seq, uint64_t *next), (body->disk, lane, seq, next), NULL)
READ(height, (void *context, uint64_t height, struct slice *block, struct slice *finalization),
     (body->disk, height, block, finalization), block, finalization, NULL)
READ(epoch, (void *context, uint64_t epoch, uint32_t position, struct slice *bytes, struct slice *finalization),
     (body->disk, epoch, position, bytes, finalization), bytes, finalization, NULL)
READ(leaf, (void *context, uint64_t index, struct slice *bytes), (body->disk, index, bytes), bytes, NULL)
READ(snapshot, (void *context, uint64_t most, struct record_snapshot *record), (body->disk, most, record), NULL)
READ(node, (void *context, uint32_t level, uint64_t index, struct hash *hash), (body->disk, level, index, hash), NULL)
READ(chunk, (void *context, uint64_t height, uint64_t index, struct slice *chunk), (body->disk, height, index, chunk),
     chunk, NULL)
#undef READ

static enum status port_read_lane(void *context, uint32_t lane, uint64_t seq, struct hash *ret_hash) {
    struct sim_member *body = context;
    port_end_loan(body);
    return seq <= body->pruned[lane] ? STATUS_NOT_FOUND : body->storage.read_lane(body->disk, lane, seq, ret_hash);
}

static void port_event(void *context, const struct replica_event *event) {
    struct sim_member *body = context;
    struct sim *sim = body->sim;
    sim_fleet_hear(body, event);
    sim_trimmed_hear(body, event);
    if (event->kind == EVENT_MISBEHAVIOUR) sim_audit_proof(body, event->member);
    if (event->kind == EVENT_BELIEF && sim_honest(body)) sim_evidence_changed(body, event->change);
    if (event->kind == EVENT_DIVERGED && sim_honest(body))
        sim_violation(sim, "an honest member diverged", "member %u at height %llu", body->number,
                      (unsigned long long)event->height);
    if (event->kind == EVENT_LEVEL) sim_trace(sim, "m%u stands at %s", body->number, level_name(event->level));
    if (event->kind == EVENT_PEER_REFUSED)
        sim_trace(sim, "m%u refuses a frame of m%u: %s", body->number, event->member, status_text(event->status));
    if (event->kind == EVENT_PEER_IGNORED)
        sim_trace(sim, "m%u listens to m%u no more for a while", body->number, event->member);
    if (event->kind == EVENT_PEER_IGNORED && sim_honest(body) && !sim->liar[event->member])
        sim_violation(sim, "an honest member is not listened to", "member %u, by member %u", event->member,
                      body->number);
    /* Members still in the previous epoch don't know a new member. */
    bool is_early = sim->config.changes > 0 && event->status == STATUS_UNKNOWN_MEMBER;
    bool is_framed = event->status == STATUS_BAD_SIGNATURE && sim_honest(body) && !sim->liar[event->member];
    if (event->kind == EVENT_PEER_REFUSED && (is_framed || (sim->liars == 0 && !is_early)))
        sim_violation(sim, "an honest member's frame was refused",
                      "member %u refused one of type %u of member %u: %s", body->number, sim->hearing, event->member,
                      status_text(event->status));
}

static void port_items(void *context, uint32_t member, uint64_t seq, const struct item *items, uint32_t count) {
    sim_trimmed_executed(context, member, seq, items, count);
    for (uint32_t i = 0; i < count; i++) {
        sim_jury_executed(context, member, &items[i]);
        sim_tracks_executed(context, member, &items[i]);
    }
}

struct replica_ports sim_ports_of(struct sim_member *body) {
    const struct replica_storage storage = {.context = body,
                                            .persist_batch = port_batch,
                                            .persist_waiting = port_waiting,
                                            .forget_waiting = port_forget_waiting,
                                            .persist_resubmitted = port_resubmitted,
                                            .persist_vote = port_vote,
                                            .persist_certificate = port_certificate,
                                            .persist_block = port_block,
                                            .persist_leaf = port_leaf,
                                            .persist_executed = port_executed,
                                            .persist_height = port_height,
                                            .persist_certified = port_certified,
                                            .persist_proof = port_proof,
                                            .persist_epoch = port_epoch,
                                            .persist_snapshot = port_snapshot,
                                            .persist_chunk = port_chunk,
                                            .persist_page = port_page,
                                            .persist_shared = port_shared,
                                            .read_epoch = port_read_epoch,
                                            .read_batch = port_read_batch,
                                            .read_lane = port_read_lane,
                                            .read_next = port_read_next,
                                            .read_height = port_read_height,
                                            .read_leaf = port_read_leaf,
                                            .read_snapshot = port_read_snapshot,
                                            .read_chunk = port_read_chunk,
                                            .read_node = port_read_node};
    return (struct replica_ports){
        .storage = storage, .context = body, .send = sim_port_send, .event = port_event, .executed = port_items};
}
