/* The persist ports (replica/ports.h). Nothing is synced before the next commit (ledger/commit.h), which is the group commit that
 * docs/trust/protocol.md 2 and 4 ask for before anything is sent. */
#include "ledger/database.h"
#include "ledger/ledger.h"

#include "base/check.h"
#include "ledger/commit.h"
#include "ledger/damage.h"
#include "ledger/gaps.h"
#include "ledger/snapshot.h"
#include "ledger/write.h"

void ledger_persist(struct ledger *ledger, const struct write *write) {
    static const char *const WHAT[WRITE_KINDS] = {
        [WRITE_BATCH] = "keeping a batch",
        [WRITE_WAITING] = "keeping an own item",
        [WRITE_NOT_WAITING] = "forgetting own items",
        [WRITE_RESUBMITTED] = "noting a resubmitted batch",
        [WRITE_VOTE] = "keeping an own vote",
        [WRITE_CERTIFICATE] = "keeping a certificate of votes",
        [WRITE_BLOCK] = "keeping a candidate block",
        [WRITE_LEAF] = "keeping a leaf of the log",
        [WRITE_EXECUTED] = "noting an executed batch",
        [WRITE_HEIGHT] = "keeping an executed height",
        [WRITE_CERTIFIED] = "keeping a certificate",
        [WRITE_PROOF] = "keeping a misbehaviour proof",
        [WRITE_EPOCH] = "keeping the end of an epoch",
        [WRITE_SNAPSHOT] = "keeping a snapshot",
        [WRITE_CHUNK] = "keeping a snapshot",
        [WRITE_PAGE] = "keeping a page of the state",
        [WRITE_SHARED] = "keeping a snapshot",
        [WRITE_DROP_PAGE] = "dropping a damaged page",
        [WRITE_FORGET] = "forgetting older snapshots",
        [WRITE_PRUNE] = "pruning",
        [WRITE_MARK] = "looking for unused pages",
        [WRITE_TIDY] = "pruning",
        [WRITE_GAP] = "pruning the log",
        [WRITE_PIECE] = "filling a gap of the log",
        [WRITE_SEED] = "beginning with a snapshot",
        [WRITE_NODE] = "mending the log",
        [WRITE_ROOT] = "mending the root of a height",
        [WRITE_HASH] = "mending the hash of a batch",
        [WRITE_DROP] = "dropping a damaged batch",
        [WRITE_COVERED] = "dropping a damaged finalization",
        [WRITE_MEND] = "mending a damaged row",
        [WRITE_SCRUB] = "noting how far the search for damage is",
        [WRITE_NOTE] = "keeping a note",
    };
    if (ledger->failure != STATUS_OK) return;
    for (size_t i = 0; i < WRITE_PIECES; i++) ledger->tidy.written_bytes += write->pieces[i].bytes;
    enum status status = commit_take_write(ledger, write);
    if (status != STATUS_OK) ledger_fail(ledger, status, WHAT[write->kind]);
}

static void ledger_persist_batch(void *context, const struct header *header, const struct hash *hash,
                                 struct slice header_bytes, struct slice body, struct slice contents) {
    ledger_persist(context, &(struct write){.kind = WRITE_BATCH,
                                            .batch = {.seq = header->seq,
                                                      .wall_us = header->wall_us,
                                                      .member = header->member,
                                                      .items = header->count,
                                                      .items_bytes = header->bytes,
                                                      .hash = *hash},
                                            .pieces = {header_bytes, body, contents}});
}

static void ledger_persist_waiting(void *context, uint64_t number, struct slice item, struct slice content) {
    ledger_persist(context, &(struct write){.kind = WRITE_WAITING, .waiting = {number}, .pieces = {item, content}});
}

static void ledger_forget_waiting(void *context, uint64_t number) {
    ledger_persist(context, &(struct write){.kind = WRITE_NOT_WAITING, .waiting = {number}});
}

static void ledger_persist_resubmitted(void *context, const struct hash *batch) {
    ledger_persist(context, &(struct write){.kind = WRITE_RESUBMITTED, .resubmitted = *batch});
}

static void ledger_persist_vote(void *context, const struct vote *vote) {
    ledger_persist(context, &(struct write){.kind = WRITE_VOTE, .vote = *vote});
}

static void ledger_persist_certificate(void *context, uint64_t view, enum vote_kind kind, struct slice certificate) {
    ledger_persist(context,
                   &(struct write){.kind = WRITE_CERTIFICATE, .certificate = {view, kind}, .pieces = {certificate}});
}

static void ledger_persist_block(void *context, const struct hash *hash, uint64_t view, struct slice block) {
    ledger_persist(context, &(struct write){.kind = WRITE_BLOCK, .block = {view, *hash}, .pieces = {block}});
}

/* A member that could not load its whole ledger re-executes heights that are already stored. */
static void ledger_persist_leaf(void *context, uint64_t index, struct slice bytes, const struct hash *leaf_hash) {
    if (index > 0 && index < ledger_leaves(context)) {
        damage_recall_leaf(context, index, bytes, leaf_hash);
        bytes = slice_of(NULL, 0); /* no longer valid; the hash is enough to compare leaves */
    }
    ledger_persist(context, &(struct write){.kind = WRITE_LEAF, .leaf = {index, *leaf_hash}, .pieces = {bytes}});
}

static void ledger_persist_executed(void *context, const struct hash *batch, uint64_t height) {
    ledger_persist(context, &(struct write){.kind = WRITE_EXECUTED, .executed = {height, *batch}});
}

static void ledger_persist_height(void *context, uint64_t height, const struct hash *block_hash, struct slice block,
                                  struct slice finalization, uint64_t time_us, const struct checkpoint *checkpoint) {
    ledger_persist(context, &(struct write){.kind = WRITE_HEIGHT,
                                            .height = {height, time_us, *block_hash, *checkpoint},
                                            .pieces = {block, finalization}});
}

static void ledger_persist_certified(void *context, const struct checkpoint *checkpoint,
                                     const struct checkpoint_signature *signatures, uint32_t count) {
    uint8_t bytes[MEMBERS_MAX * SIGNATURE_ENTRY_BYTES];
    struct writer writer = writer_of(bytes, sizeof bytes);
    for (uint32_t i = 0; i < count; i++) {
        writer_put_u32(&writer, signatures[i].member);
        writer_put(&writer, signatures[i].signature, SIGNATURE_BYTES);
    }
    CHECK(writer_status(&writer) == STATUS_OK); /* at most MEMBERS_MAX signatures */
    ledger_persist(context, &(struct write){.kind = WRITE_CERTIFIED,
                                            .certified = {count, *checkpoint},
                                            .pieces = {writer_slice(&writer)}});
}

static void ledger_persist_proof(void *context, uint32_t member, struct slice proof) {
    ledger_persist(context, &(struct write){.kind = WRITE_PROOF, .proof = {member}, .pieces = {proof}});
}

static void ledger_persist_epoch(void *context, uint64_t epoch, uint32_t position, struct slice bytes,
                                 struct slice finalization) {
    ledger_persist(context,
                   &(struct write){.kind = WRITE_EPOCH, .epoch = {epoch, position}, .pieces = {bytes, finalization}});
}

struct replica_storage ledger_storage(struct ledger *ledger) {
    return (struct replica_storage){.context = ledger,
                                    .persist_batch = ledger_persist_batch,
                                    .persist_waiting = ledger_persist_waiting,
                                    .forget_waiting = ledger_forget_waiting,
                                    .persist_resubmitted = ledger_persist_resubmitted,
                                    .persist_vote = ledger_persist_vote,
                                    .persist_certificate = ledger_persist_certificate,
                                    .persist_block = ledger_persist_block,
                                    .persist_leaf = ledger_persist_leaf,
                                    .persist_executed = ledger_persist_executed,
                                    .persist_height = ledger_persist_height,
                                    .persist_certified = ledger_persist_certified,
                                    .persist_proof = ledger_persist_proof,
                                    .persist_epoch = ledger_persist_epoch,
                                    .persist_snapshot = ledger_persist_snapshot,
                                    .persist_chunk = ledger_persist_snapshot_chunk,
                                    .mend = damage_mend,
                                    .recall_leaf = damage_recall_leaf,
                                    .persist_page = ledger_persist_page,
                                    .persist_shared = ledger_persist_shared,
                                    .hold_snapshot = ledger_hold_snapshot,
                                    .read_batch = ledger_read_batch,
                                    .read_lane = ledger_read_lane,
                                    .read_next = ledger_read_next,
                                    .read_height = ledger_read_height,
                                    .read_epoch = ledger_read_epoch,
                                    .read_leaf = ledger_read_leaf,
                                    .read_snapshot = ledger_find_snapshot,
                                    .read_chunk = ledger_read_snapshot,
                                    .read_node = ledger_read_node,
                                    .read_damage = damage_read,
                                    .find_gap = ledger_find_gap,
                                    .fill_gap = ledger_fill_gap};
}

/* --- snapshots --- */

void ledger_persist_snapshot(void *context, const struct record_snapshot *record) {
    struct ledger *ledger = context;
    struct record_snapshot kept;
    bool is_kept = ledger_find_snapshot(ledger, record->height, &kept) == STATUS_OK && kept.height == record->height;
    ledger->announced = is_kept || record->height < ledger->now.height ? 0 : record->height;
    ledger->next_chunk = 0;
    if (ledger->announced == 0) return; /* re-executed: skip its chunks */
    ledger_persist(ledger, &(struct write){.kind = WRITE_SNAPSHOT, .snapshot = *record});
}

void ledger_persist_snapshot_chunk(void *context, struct slice chunk) {
    struct ledger *ledger = context;
    if (ledger->announced == 0) return;
    ledger_persist(
        ledger,
        &(struct write){.kind = WRITE_CHUNK, .chunk = {ledger->announced, ledger->next_chunk++}, .pieces = {chunk}});
}

void ledger_forget_snapshots(struct ledger *ledger, uint64_t from, uint64_t below) {
    if (from < below) ledger_persist(ledger, &(struct write){.kind = WRITE_FORGET, .forget = {from, below}});
}

void ledger_prune(struct ledger *ledger, uint64_t height) {
    ledger_persist(ledger, &(struct write){.kind = WRITE_PRUNE, .below = height});
}

void ledger_seed(struct ledger *ledger, const struct ledger_seed *seed) {
    CHECK(ledger->now.height == 0 && ledger->now.frontier.count == 0);
    ledger->segment.body_bytes_min = SIZE_MAX; /* it is built under another name, and renamed as one file */
    struct slice before = slice_of((const uint8_t *)&seed->before, sizeof seed->before);
    ledger_persist(ledger,
                   &(struct write){.kind = WRITE_SEED,
                                   .height = {seed->record.height, seed->time_us, seed->block, seed->checkpoint},
                                   .pieces = {seed->state, before}});
    ledger_persist_snapshot(ledger, &seed->record);
}

void ledger_keep_note(struct ledger *ledger, uint32_t number, struct slice bytes) {
    ledger_persist(ledger, &(struct write){.kind = WRITE_NOTE, .note = {number}, .pieces = {bytes}});
}
