/* Connects the index (index/index.h) to the ledger, the clock and the disk. */
#include "ledger/gaps.h"
#include "ledger/retention.h"
#include "ledger/snapshot.h"
#include "node/state.h"

static bool indexing_has_room(void *context) { return node_disk(context) == HTTP_DISK_ROOM; }

static bool indexing_has_erased(void *context, const struct hash *batch, uint32_t item) {
    return ledger_has_erased(((struct node *)context)->ledger, batch, item);
}

static enum status indexing_leaf(void *context, uint64_t index, struct slice *ret_bytes) {
    return ledger_read_leaf(((struct node *)context)->ledger, index, ret_bytes);
}

static enum status indexing_leaf_before(void *context, uint64_t end, uint64_t *ret_index) {
    return ledger_leaf_before(((struct node *)context)->ledger, end, ret_index);
}

static void indexing_keep_note(void *context, uint32_t number, struct slice bytes) {
    ledger_keep_note(((struct node *)context)->ledger, number, bytes);
}

static void indexing_each_note(void *context, void (*note)(void *user, uint32_t number, struct slice bytes),
                               void *user) {
    ledger_each_note(((struct node *)context)->ledger, note, user);
}

static void indexing_log(void *context, enum index_log_level level, const char *message) {
    (void)context;
    node_log(level == INDEX_LOG_WARNING ? LOG_WARNING : LOG_INFO, "%s", message);
}

void node_index_open(struct node *node) {
    const struct index_source source = {.context = node,
                                        .chain = node->config->chain,
                                        .self = node->config->member,
                                        .replica = node_replica,
                                        .now = node_time_now,
                                        .has_room = indexing_has_room,
                                        .leaf = indexing_leaf,
                                        .leaf_before = indexing_leaf_before,
                                        .has_erased = indexing_has_erased,
                                        .keep_note = indexing_keep_note,
                                        .each_note = indexing_each_note,
                                        .log = indexing_log};
    node->index = index_open(&source, node->config->directory);
}

/* Retention by blocks leaves the log whole, and with it the side files. */
void node_index_prune(struct node *node) {
    struct checkpoint checkpoint;
    uint64_t base = ledger_base(node->ledger), time_us;
    bool is_pruned = retention_drops_log(node->config->retain) && base > 1 &&
                     ledger_read_checkpoint(node->ledger, base - 1, &checkpoint, &time_us) == STATUS_OK;
    pruning_forget(node->index, base, is_pruned ? time_us : 0);
}

/* Before rules 5 the state has every verdict. */
void node_index_seek_past(struct node *node) {
    bool lacks_past =
        retention_drops_log(node->config->retain) ? follow_lacks_cases(node->index) : index_lacks_past(node->index);
    replica_want_past(node->replica, lacks_past && node_disk(node) == HTTP_DISK_ROOM);
    if (lacks_past == node->lacked_past) return;
    node->lacked_past = lacks_past;
    if (lacks_past)
        node_log(LOG_INFO, "fetching the earlier log from the others, for the verdicts that the state has forgotten");
    else if (!retention_drops_log(node->config->retain))
        node_log(LOG_INFO, "this member now has all earlier verdicts");
}
