/* Restores a replica from its ledger: loads the newest certified snapshot and replays what follows, checking every
 * hash, signature and root on the way (docs/trust/protocol.md 9).
 *
 * Invariant: the state, and all that is answered and signed later, is the same as after a full replay. */
#include <inttypes.h>

#include <stdlib.h>

#include "base/region.h"
#include "ledger/snapshot.h"
#include "node/state.h"

struct restoring {
    struct node *node;
    struct log_pace pace;
    uint64_t bytes; /* of the snapshot that is being read */
    uint64_t heights;
    uint64_t batches;
    bool mends;          /* a snapshot was damaged */
    bool has_lost_bytes; /* of the last snapshot that was tried */
    bool is_behind;      /* a height is damaged: it and all later ones are refetched */
    /* Replay gave a different state from the stored one, which can't be repaired. */
    bool is_another;
};

/* Reports to the log and the service manager, once a second. */
static void restore_report_progress(struct restoring *restoring, const char *what, uint64_t done, uint64_t all) {
    if (!log_pace_due(&restoring->pace, uv_hrtime() / 1000)) return;
    node_log(LOG_INFO, "starting: %s %" PRIu64 " of %" PRIu64, what, done, all);
    notify_status("starting: %s %" PRIu64 " of %" PRIu64, what, done, all);
}

static void restore_on_read(void *context, uint64_t done) {
    struct restoring *restoring = context;
    restore_report_progress(restoring, "reading the snapshot, MB", done / 1000000, restoring->bytes / 1000000);
}

static enum status restore_log_failure(enum status status, const char *what, uint64_t at) {
    if (status != STATUS_OK)
        node_log(LOG_ERROR, "the ledger's %s %" PRIu64 " is refused: %s", what, at, status_text(status));
    return status;
}

static enum status restore_on_height(void *context, uint64_t height, struct slice block, struct slice finalization,
                                     const struct checkpoint *checkpoint) {
    struct restoring *restoring = context;
    restoring->heights++;
    restore_report_progress(restoring, "executed block", height, ledger_height(restoring->node->ledger));
    struct replica *replica = restoring->node->replica;
    enum status status = replica_restore_height(replica, height, block, finalization, checkpoint);
    if (status == STATUS_CORRUPT && finalization.bytes > 0) {
        status = replica_restore_height(replica, height, block, slice_of(NULL, 0), checkpoint);
        if (status == STATUS_OK) ledger_drop_finalization(restoring->node->ledger, height);
    }
    restoring->is_another = status != STATUS_OK && machine_height(replica_machine(replica)) == height;
    return restore_log_failure(status, "height", height);
}

/* Damaged data that peers also have, or nobody needs, does not prevent a start. Nor does anything after a height that
 * must be refetched. */
static enum status restore_skip(const struct restoring *restoring, enum status status, const char *what,
                                uint64_t at) {
    if (restoring->is_behind) return STATUS_OK;
    return restore_log_failure(status, what, at) == STATUS_CORRUPT ? STATUS_OK : status;
}

static enum status restore_on_batch(void *context, struct slice header, struct slice body, struct slice contents) {
    struct restoring *restoring = context;
    const struct node_config *config = restoring->node->config;
    struct header fields;
    struct hash hash;
    enum status status = restore_log_failure(replica_restore_batch(restoring->node->replica, header, body, contents),
                                             "waiting batch", ++restoring->batches);
    if (status != STATUS_CORRUPT) return status;
    if (header_read(header, &config->chain, &fields, &hash) != STATUS_OK || fields.member == config->member)
        ledger_raise_doubt(restoring->node->ledger, "a batch of its own is damaged");
    return STATUS_OK;
}

/* A damaged queued item can't be refetched, but does not prevent a start: log it and continue. */
static enum status restore_on_waiting(void *context, uint64_t number, const struct hash *hash, struct slice item,
                                      struct slice content) {
    struct replica *replica = ((struct restoring *)context)->node->replica;
    enum status status =
        restore_log_failure(replica_restore_waiting(replica, number, hash, item, content), "waiting item", number);
    if (status == STATUS_BAD_HASH) status = replica_restore_waiting(replica, number, hash, item, slice_of(NULL, 0));
    return status == STATUS_CORRUPT ? STATUS_OK : status;
}

static enum status restore_on_block(void *context, const struct hash *hash, struct slice block) {
    struct restoring *restoring = context;
    return restore_skip(restoring, replica_restore_block(restoring->node->replica, hash, block),
                        "candidate block after height", restoring->heights);
}

static enum status restore_on_certificate(void *context, struct slice certificate) {
    struct restoring *restoring = context;
    return restore_skip(restoring, replica_restore_certificate(restoring->node->replica, certificate),
                        "certificate after height", restoring->heights);
}

static enum status restore_on_vote(void *context, const struct vote *vote) {
    struct restoring *restoring = context;
    enum status status = replica_restore_vote(restoring->node->replica, vote);
    if (status == STATUS_CORRUPT)
        ledger_raise_doubt(restoring->node->ledger, "one of this member's votes in it is damaged");
    return restore_skip(restoring, status, "own vote in view", vote->view);
}

static enum status restore_on_certified(void *context, const struct checkpoint *checkpoint,
                                        const struct checkpoint_signature *signatures, uint32_t count) {
    struct restoring *restoring = context;
    return restore_skip(restoring, replica_restore_certified(restoring->node->replica, checkpoint, signatures, count),
                        "certificate of height", checkpoint->height);
}

static enum status restore_on_proof(void *context, struct slice proof) {
    struct restoring *restoring = context;
    return restore_skip(restoring, replica_restore_proof(restoring->node->replica, proof), "misbehaviour proof of",
                        proof.bytes);
}

/* The loaded state must have the root that the ledger stores for its height. */
static enum status restore_load_state(struct node *node, const struct record_snapshot *record, struct slice bytes) {
    struct checkpoint expected, loaded;
    uint64_t time_us;
    struct slice block, finalization;
    if (ledger_read_height(node->ledger, record->height, &block, &finalization) != STATUS_OK)
        finalization = slice_of(NULL, 0);
    TRY(replica_restore_snapshot(node->replica, bytes, record, finalization));
    TRY(ledger_read_checkpoint(node->ledger, record->height, &expected, &time_us));
    machine_checkpoint(replica_machine(node->replica), &loaded);
    return checkpoint_equal(&loaded, &expected) ? STATUS_OK : STATUS_CORRUPT;
}

static enum status restore_load_snapshot(struct restoring *restoring, const struct record_snapshot *record) {
    struct node *node = restoring->node;
    uint8_t *bytes = NULL;
    restoring->bytes = record->bytes;
    if (record->bytes >= REGION_MUCH_BYTES) region_expect_much(node->memory, node->memory_bytes);
    enum status status = ledger_load_snapshot(node->ledger, record, restore_on_read, restoring, &bytes);
    restoring->has_lost_bytes = status == STATUS_CORRUPT;
    if (status == STATUS_OK) status = restore_load_state(node, record, slice_of(bytes, record->bytes));
    restoring->has_lost_bytes |= status == STATUS_BAD_HASH;
    free(bytes);
    if (status != STATUS_OK) return status;
    if (ledger_base(node->ledger) <= 1) replica_restore_past(node->replica);
    node_log(LOG_INFO, "started from the snapshot of height %" PRIu64, record->height);
    return STATUS_OK;
}

static void *restore_take_region(size_t bytes) {
    void *region = region_take(bytes);
    if (region == NULL)
        node_log(
            LOG_ERROR,
            "can't reserve %zu GiB of address space (mostly never used) for the group's budget and places: raise the limit (ulimit -v)",
            bytes >> 30);
    return region;
}

void node_release_replica(struct node *node) {
    if (node->replica != NULL) machine_give_back(replica_machine(node->replica), region_give);
    region_give(node->memory, node->memory_bytes);
    node->replica = NULL;
    node->memory = NULL;
}

/* Creates an empty replica. */
static enum status restore_make_replica(struct node *node) {
    struct replica_config config = {.genesis = &node->config->genesis,
                                    .self = node->config->member,
                                    .secret = node->config->secret,
                                    .learned = &node->config->learned,
                                    .wants_key_tables = true,
                                    .is_unguarded = config_is_unguarded(),
                                    .wants_history = node->wants_history};
    if (node->config->has_next_secret) config.next_secret = node->config->next_secret;
    if (node->config->has_old_secret) config.old_secret = node->config->old_secret;
    struct replica_ports ports = node_ports(node);
    node_release_replica(node);
    node->memory_bytes = replica_bytes(&config);
    node->memory = restore_take_region(node->memory_bytes);
    if (node->memory == NULL) return STATUS_IO;
    node->replica = replica_init(node->memory, node->memory_bytes, &config, &ports);
    machine_supply(replica_machine(node->replica), restore_take_region);
    machine_announce_pages(replica_machine(node->replica), region_populate);
    return STATUS_OK;
}

/* This means amnesia, so it is only for damage on the disk: a fault of the program could strike many members at once.
 * The ledger stays, so that the snapshot's arrival carries over what is pending (node/arrival.c). */
static enum status restore_without_state(struct restoring *restoring, uint64_t *ret_next) {
    struct node *node = restoring->node;
    ledger_raise_doubt(node->ledger,
                       "its snapshots are damaged and its history is pruned; fetching a snapshot from the others");
    restoring->is_behind = true;
    *ret_next = ledger_height(node->ledger) + 1;
    TRY(restore_make_replica(node));
    replica_need_snapshot(node->replica);
    return STATUS_OK;
}

/* A crash may leave the index just behind the newest snapshot. One more interval of replay is less work than rebuilding it. */
static uint64_t restore_snapshots_below(struct node *node) {
    struct record_snapshot newest, previous;
    uint64_t indexed = index_height(node->index);
    bool goes_back = ledger_start_snapshot(node->ledger, UINT64_MAX, &newest) == STATUS_OK &&
                     indexed < newest.height &&
                     ledger_start_snapshot(node->ledger, newest.height, &previous) == STATUS_OK &&
                     previous.height <= indexed && newest.height - previous.height <= SNAPSHOT_INTERVAL;
    return goes_back ? newest.height : UINT64_MAX;
}

/* Starts from the newest intact certified snapshot; failing that, from the full history, the base snapshot or,
 * at last, the others. */
static enum status restore_begin(struct restoring *restoring, uint64_t *ret_next) {
    struct node *node = restoring->node;
    struct record_snapshot record = {.height = restore_snapshots_below(node)};
    TRY(restore_make_replica(node));
    while (ledger_start_snapshot(node->ledger, record.height, &record) == STATUS_OK) {
        *ret_next = record.height + 1;
        enum status status = restore_load_snapshot(restoring, &record);
        if (status == STATUS_OK) return STATUS_OK;
        node_log(LOG_WARNING, "skipping the snapshot of height %" PRIu64 ": %s", record.height, status_text(status));
        uint32_t dropped = restoring->mends ? 0 : ledger_drop_damaged_pages(node->ledger);
        if (dropped > 0) node_log(LOG_WARNING, "%" PRIu32 " stored pages of the state are damaged", dropped);
        restoring->mends = true;
        TRY(restore_make_replica(node));
    }
    *ret_next = 1;
    if (node_lacks_founding(node)) replica_need_snapshot(node->replica);
    if (ledger_base(node->ledger) <= 1) return STATUS_OK;
    enum status status = ledger_base_snapshot(node->ledger, &record);
    if (status == STATUS_OK) status = restore_load_snapshot(restoring, &record);
    if (status == STATUS_NOT_FOUND) status = STATUS_CORRUPT;
    *ret_next = ledger_base(node->ledger);
    bool can_fetch = node->takes_snapshots && node->config->genesis.engine == ENGINE_NATIVE;
    if (can_fetch && restoring->has_lost_bytes) return restore_without_state(restoring, ret_next);
    return restore_log_failure(status, "snapshot behind height", ledger_base(node->ledger) - 1);
}

static void restore_drop_shared(void *context, const struct hash *leaf) {
    (void)context;
    (void)leaf;
}

/* Restores the pages of open questions from the replayed state. Those of rows came with the replay. */
static void mend_pages(struct node *node) {
    struct machine *machine = replica_machine(node->replica);
    if (machine_height(machine) == 0 || machine_next_roster(machine) != NULL) return;
    machine_keep(machine, NULL, ledger_persist_page, restore_drop_shared, node->ledger);
}

/* Replays the stored heights, as far as they can be read. */
static enum status restore_heights(struct restoring *restoring, uint64_t next) {
    struct ledger *ledger = restoring->node->ledger;
    const struct ledger_visitor visitor = {.context = restoring, .height = restore_on_height};
    enum status status = ledger_visit_heights(ledger, next, &visitor);
    if (status == STATUS_OK) (void)node_mending_begin(restoring->node, 0);
    if (status != STATUS_CORRUPT || restoring->is_another) return status;
    restoring->is_behind = true;
    uint64_t damaged = machine_height(replica_machine(restoring->node->replica)) + 1;
    if (node_mending_begin(restoring->node, damaged)) return STATUS_OK;
    ledger_raise_doubt(ledger, "one of its heights is damaged; fetching it and all later ones from the others");
    return STATUS_OK;
}

/* An external engine's blocks carry the signed headers, so its members agree on them under any rules. */
static void restore_warn_of_old_rules(const struct node *node) {
    uint32_t rules = replica_roster(node->replica)->rules;
    if (rules >= RULES_UNSIGNED_LEAVES || node->config->genesis.engine != ENGINE_NATIVE) return;
    node_log(LOG_WARNING,
             "this group uses rules %" PRIu32 ", under which one dishonest member can split its log. "
             "Upgrade every member, then have a quorum run: credimus member propose DIR rules %d",
             rules, RULES_NEWEST);
}

enum status node_restore(struct node *node) {
    struct restoring restoring = {.node = node, .pace = log_pace_from(uv_hrtime() / 1000)};
    uint64_t next;
    TRY(restore_begin(&restoring, &next));
    TRY(restore_heights(&restoring, next));
    const struct ledger_visitor visitor = {.context = &restoring,
                                           .batch = restore_on_batch,
                                           .waiting = restore_on_waiting,
                                           .block = restore_on_block,
                                           .certificate = restore_on_certificate,
                                           .vote = restore_on_vote,
                                           .certified = restore_on_certified,
                                           .proof = restore_on_proof};
    /* Batches and votes can only be judged on top of the last height. */
    const struct ledger_visitor queue_only = {.context = &restoring, .waiting = restore_on_waiting};
    enum status status = ledger_visit_from(node->ledger, next, node->mending->height > 0 ? &queue_only : &visitor);
    if (status != STATUS_OK) return status;
    if (restoring.mends) mend_pages(node);
    node_log(LOG_INFO, "restored %" PRIu64 " heights and %" PRIu64 " waiting batches from the ledger",
             restoring.heights, restoring.batches);
    restore_warn_of_old_rules(node);
    return STATUS_OK;
}
