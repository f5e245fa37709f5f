/* Execution: final blocks wait here until all their batches are held, then the machine runs them, one height at a
 * time (docs/trust/protocol.md 5). Everything of one height reaches the ledger in one transaction. */
#include "base/check.h"
#include "replica/state.h"

/* So many changed beliefs are 20 to 50 ms of work. The rest is for the several turns that an answer to a client takes. */
enum { REST_AFTER_CHANGES = 2048, REST_US = 1000 };

/* Three size classes (blocks without proofs, blocks with them, certificates) keep freed memory reusable, so a full
 * queue always fits. */
static size_t execute_block_bytes(uint32_t members, size_t bytes) {
    return bytes <= block_plain_bytes(members) ? block_plain_bytes(members) : BLOCK_BYTES_ENCODED_MAX;
}

static size_t execute_certificate_bytes(uint32_t members) { return (size_t)members * 72 + 80; }

size_t replica_queue_bytes(uint32_t members) {
    return EXECUTION_QUEUE_MAX * (pool_rounded(block_plain_bytes(members)) + pool_rounded(BLOCK_BYTES_ENCODED_MAX) +
                                  pool_rounded(execute_certificate_bytes(members)));
}

static struct kept execute_copy_bytes(struct replica *r, struct slice bytes, size_t size) {
    if (bytes.bytes == 0) return (struct kept){NULL, 0};
    CHECK(bytes.bytes <= size);
    uint8_t *copy = pool_take_raw(&r->pool, size);
    CHECK(copy != NULL);
    memcpy(copy, bytes.data, bytes.bytes);
    return (struct kept){copy, bytes.bytes};
}

/* Every entry must advance an unsealed lane. */
static enum status execute_check_entries(const struct replica *r, const struct block *block,
                                         const struct member_set *seals) {
    for (uint32_t i = 0; i < block->entries_count; i++) {
        const struct tip *entry = &block->entries[i];
        if (entry->member >= r->members) return STATUS_UNKNOWN_MEMBER;
        if (entry->seq <= r->final_cut.tips[entry->member].seq) return STATUS_STALE;
        if (member_set_has(seals, entry->member) || member_set_has(&r->final_cut.sealed, entry->member))
            return STATUS_FORKED;
    }
    return replica_check_renewals(r, &r->final_cut, block, seals);
}

enum status replica_queue_block(struct replica *r, const struct hash *hash, const struct block *block,
                                struct slice bytes, struct slice finalization) {
    struct member_set seals;
    TRY(replica_lanes_sealed_by(r, block, &seals));
    TRY(execute_check_entries(r, block, &seals));
    CHECK(r->queue_count < EXECUTION_QUEUE_MAX); /* the backlog is bounded where messages come in (on_frame.c) */
    cut_apply(&r->final_cut, block, &seals);
    for (uint32_t i = 0; i < block->proofs_count; i++) replica_proof_final(r, block->proofs[i]);
    r->queue[(r->queue_first + r->queue_count++) % EXECUTION_QUEUE_MAX] = (struct queued_block){
        .hash = *hash,
        .view = block->view,
        .height = block->height,
        .bytes = execute_copy_bytes(r, bytes, execute_block_bytes(r->members, bytes.bytes)),
        .finalization = execute_copy_bytes(r, finalization, execute_certificate_bytes(r->members))};
    return STATUS_OK;
}

/* A quorum validated every final block, so an invalid one means more liars than the group tolerates. This member then
 * stops, keeps its ledger and reports divergence. */
void replica_finalized(void *context, const struct agreement_block *block, struct slice finalization) {
    struct replica *r = context;
    struct hash hash;
    if (r->diverged) return;
    enum status status = block_read(block->bytes, &r->chain, r->block, &hash);
    CHECK(status == STATUS_OK);
    status = replica_queue_block(r, &hash, r->block, block->bytes, finalization);
    /* An external engine has saved its own votes before it decides. */
    if (r->must_commit && machine_genesis(r->machine)->engine == ENGINE_NATIVE) r->hasty_height = block->height;
    r->lanes_moved = true;
    r->retry = true;
    if (status == STATUS_OK) return;
    r->diverged = true;
    replica_event(r, &(struct replica_event){.kind = EVENT_DIVERGED, .height = block->height, .status = status});
}

/* --- the machine's ports --- */

struct execution {
    struct replica *replica;
    uint64_t height;
};

static enum status execute_read_batch(void *context, const struct hash *hash, struct slice *ret_header,
                                      struct slice *ret_body) {
    struct replica *r = ((struct execution *)context)->replica;
    struct slice contents;
    return r->ports.storage.read_batch(r->ports.storage.context, hash, ret_header, ret_body, &contents);
}

static void execute_on_leaf(void *context, uint64_t index, struct slice bytes, const struct hash *leaf_hash) {
    struct replica *r = ((struct execution *)context)->replica;
    if (r->restoring) {
        replica_recall_leaf(r, index, bytes, leaf_hash);
    } else {
        r->ports.storage.persist_leaf(r->ports.storage.context, index, bytes, leaf_hash);
    }
}

static bool execute_on_page(void *context, uint64_t height, const struct hash *leaf, struct slice bytes) {
    const struct replica_storage *storage = &((struct execution *)context)->replica->ports.storage;
    return storage->persist_page(storage->context, height, leaf, bytes);
}

static enum status execute_read_leaf(void *context, uint64_t index, struct slice *ret_bytes) {
    struct replica *r = ((struct execution *)context)->replica;
    return r->ports.storage.read_leaf(r->ports.storage.context, index, ret_bytes);
}

static void execute_on_refused(void *context, uint32_t member, uint64_t seq, uint32_t item, enum status why) {
    struct execution *e = context;
    if (member != e->replica->self) return;
    replica_event(
        e->replica,
        &(struct replica_event){
            .kind = EVENT_REFUSED, .member = member, .seq = seq, .height = e->height, .item = item, .status = why});
}

static void execute_on_changed(void *context, const struct machine_change *change) {
    struct execution *e = context;
    e->replica->changed++;
    replica_event(e->replica, &(struct replica_event){.kind = EVENT_BELIEF, .height = e->height, .change = change});
}

static void execute_add_batch(void *context, const struct batch *batch) {
    struct replica *r = context;
    CHECK(r->batches_count < (size_t)r->members * LANE_OUTSTANDING_MAX);
    r->batches[r->batches_count++] = (struct machine_batch){.member = batch->member,
                                                            .seq = batch->seq,
                                                            .hash = batch->hash,
                                                            .wall_us = batch->wall_us,
                                                            .deps = batch->deps,
                                                            .deps_count = batch->deps_count};
}

static void execute_on_run(void *context, const struct machine_batch *batch, const struct hashed_run *run) {
    struct replica *r = ((struct execution *)context)->replica;
    /* Our executed items are no longer in flight. */
    if (batch->member == r->self && r->own.keys_count > 0) own_forget(&r->own, run);
    if (batch->member == r->self) replica_resubmit_note_run(r, run);
    if (r->ports.executed != NULL)
        r->ports.executed(r->ports.context, batch->member, batch->seq, run->items, run->count);
}

static void after_batch(void *context, const struct batch *batch) {
    struct execution *e = context;
    struct replica *r = e->replica;
    if (!r->restoring) r->ports.storage.persist_executed(r->ports.storage.context, &batch->hash, e->height);
}

/* Reports our batches above `seq`, which this block executed. */
static void tell_own_executed(struct replica *r, uint64_t seq, uint64_t height) {
    uint64_t last = cut_newest(&r->executed_cut, r->self).seq;
    if (seq < last) replica_resubmit_executed(r, seq + 1);
    while (++seq <= last) {
        replica_event(r, &(struct replica_event){
                             .kind = EVENT_BATCH_EXECUTED, .member = r->self, .seq = seq, .height = height});
    }
}

/* Fetches the missing batches of final blocks by seq, up to one window ahead. */
static void want_final(struct replica *r) {
    for (uint32_t m = 0; m < r->members; m++) replica_want_lane(r, m, r->final_cut.tips[m].seq, 0);
}

/* A failed ledger drops later writes and reports that at its next commit. Execution must not go on meanwhile. */
static bool all_readable(struct replica *r) {
    struct slice header, body, contents;
    if (r->restoring) return true; /* each was just read to restore its lane */
    for (size_t i = 0; i < r->batches_count; i++) {
        enum status read =
            r->ports.storage.read_batch(r->ports.storage.context, &r->batches[i].hash, &header, &body, &contents);
        if (read == STATUS_NOT_FOUND || read == STATUS_CORRUPT) return false;
    }
    return true;
}

/* Likewise for leaves that the end of the block may read. heal.c fetches damaged ones. */
static bool leaves_readable(struct replica *r, const struct queued_block *queued) {
    struct slice leaf;
    uint64_t index;
    for (uint32_t i = 0; machine_asks_for(r->machine, queued->height, &queued->hash, i, &index); i++)
        if (r->ports.storage.read_leaf(r->ports.storage.context, index, &leaf) != STATUS_OK) return false;
    return true;
}

/* Collects the block's batches if all are held; otherwise fetches the missing ones. */
static bool execute_gather_batches(struct replica *r, const struct block *block) {
    bool held = true;
    for (uint32_t i = 0; i < block->entries_count; i++) {
        const struct tip *entry = &block->entries[i];
        if (lanes_find(&r->lanes, entry->member, entry->seq, &entry->hash) != NULL) continue;
        held = false;
        replica_want_final(r, entry);
    }
    if (!held) want_final(r);
    if (!held) return false;
    r->batches_count = 0;
    lanes_each_included(&r->lanes, &r->executed_cut, block, execute_add_batch, r);
    return all_readable(r);
}

/* Copies first: renewing may overwrite the block. */
static void renew_lanes(struct replica *r, const struct block *block) {
    struct renewal renewals[BLOCK_RENEWALS_MAX];
    uint32_t count = block->renewals_count;
    memcpy(renewals, block->renewals, count * sizeof renewals[0]);
    for (uint32_t i = 0; i < count; i++) replica_renewed(r, &renewals[i]);
}

/* Stores this height's snapshot, if it has one, for our restarts and for peers. */
static void execute_keep_snapshot(const struct replica *r) {
    const struct replica_storage *storage = &r->ports.storage;
    struct record_snapshot record;
    machine_snapshot(r->machine, &record);
    if (record.height != machine_height(r->machine)) return;
    storage->persist_snapshot(storage->context, &record);
    machine_keep(r->machine, storage->persist_chunk, storage->persist_page, storage->persist_shared,
                 storage->context);
}

static void execute_finish_height(struct replica *r, const struct queued_block *queued,
                                  const struct checkpoint *checkpoint) {
    struct execution e = {r, queued->height};
    struct member_set seals;
    struct block *block = r->block;
    uint64_t own_seq = r->executed_cut.tips[r->self].seq;
    lanes_each_included(&r->lanes, &r->executed_cut, block, after_batch, &e);
    if (!r->restoring)
        r->ports.storage.persist_height(r->ports.storage.context, queued->height, &queued->hash,
                                        slice_of_kept(queued->bytes), slice_of_kept(queued->finalization),
                                        machine_time_us(r->machine), checkpoint);
    if (!r->restoring) execute_keep_snapshot(r);
    enum status sealed = replica_lanes_sealed_by(r, block, &seals);
    CHECK(sealed == STATUS_OK);
    lanes_execute(&r->lanes, block);
    cut_apply(&r->executed_cut, block, &seals);
    for (uint32_t m = member_set_next(&seals, 0); m < r->members; m = member_set_next(&seals, m + 1))
        lanes_seal(&r->lanes, m);
    renew_lanes(r, block);
    r->counters.blocks++;
    tell_own_executed(r, own_seq, queued->height);
    /* Attesting may complete this height's certificate, and observers must see the execution first. */
    replica_event(r, &(struct replica_event){.kind = EVENT_EXECUTED, .height = queued->height});
    replica_watch_threshold(r, checkpoint);
    replica_attest(r, checkpoint);
    r->lanes_moved = true;
}

void replica_queue_drop_first(struct replica *r) {
    struct queued_block *queued = &r->queue[r->queue_first];
    pool_give(&r->pool, queued->bytes.data, execute_block_bytes(r->members, queued->bytes.bytes));
    pool_give(&r->pool, queued->finalization.data, execute_certificate_bytes(r->members));
    r->queue_first = (r->queue_first + 1) % EXECUTION_QUEUE_MAX;
    r->queue_count--;
}

/* The others can finalize several large blocks without us. Between those, clients and peers get their turn. An external
 * engine hands over one block at a time, and waits for it. */
bool replica_is_resting(const struct replica *r) { return r->engine->is_native && r->changed >= REST_AFTER_CHANGES; }

/* Only a later input can tell when the block was done. */
void replica_rest_tick(struct replica *r) {
    if (replica_is_resting(r) && r->rest_until_us == 0) r->rest_until_us = r->now.mono_us + REST_US;
    if (r->now.mono_us >= r->rest_until_us) r->changed = r->rest_until_us = 0;
}

/* Executes the next final block when its batches are here. False: nothing was done. */
bool replica_execute_next(struct replica *r) {
    if (r->queue_count == 0 || r->diverged || r->arriving.is_needed) return false;
    struct queued_block *queued = &r->queue[r->queue_first];
    if (replica_saves_first(r, queued->height)) return false;
    struct hash hash;
    enum status status = block_read(slice_of_kept(queued->bytes), &r->chain, r->block, &hash);
    CHECK(status == STATUS_OK);
    CHECK(queued->height == machine_height(r->machine) + 1);
    if (!execute_gather_batches(r, r->block) || !leaves_readable(r, queued)) return false;
    struct execution e = {r, queued->height};
    struct machine_ports ports = {.context = &e,
                                  .read_batch = execute_read_batch,
                                  .leaf = execute_on_leaf,
                                  .read_leaf = execute_read_leaf,
                                  .refused = execute_on_refused,
                                  .changed = execute_on_changed,
                                  .executed = execute_on_run,
                                  .page = execute_on_page};
    struct checkpoint before, checkpoint;
    machine_checkpoint(r->machine, &before);
    machine_execute(r->machine, r->block, &queued->hash, r->batches, r->batches_count, &ports, &checkpoint);
    replica_assert_height(r, &before, &checkpoint);
    execute_finish_height(r, queued, &checkpoint);
    struct queued_block last = *queued;
    replica_queue_drop_first(r);
    r->retry = true;
    if (machine_next_roster(r->machine) != NULL && !r->diverged)
        replica_end_epoch(r, &last, last.finalization.bytes > 0);
    replica_pass_over_liars(r);
    return true;
}
