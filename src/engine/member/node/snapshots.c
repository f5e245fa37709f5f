/* Applies `retain` at each snapshot (ledger/retention.h), and has the ledger delete what that frees, a step a turn. */
#include <inttypes.h>

#include "base/check.h"
#include "base/num.h"
#include "base/region.h"
#include "ledger/retention.h"
#include "ledger/snapshot.h"
#include "ledger/tidy.h"
#include "node/state.h"

enum { TIDY_REST_MS = 10 };

static void snapshots_on_tidy(uv_timer_t *timer) {
    struct node *node = timer->data;
    if (!turn_is_open(&node->turn)) return;
    if (ledger_retain_step(node->ledger, node->config->retain, replica_machine(node->replica)))
        turn_touched(&node->turn);
    else
        MUST(uv_timer_stop(timer));
}

void node_tidy_soon(struct node *node) {
    if (!node->closing) MUST(uv_timer_start(&node->tidy, snapshots_on_tidy, TIDY_REST_MS, TIDY_REST_MS));
}

/* What a size leaves for the ledger. Replaced ledgers hold the oldest history, so they go first. */
static struct retention snapshots_retention(struct node *node) {
    struct retention retention = node->config->retain;
    if (retention.unit != RETAIN_BYTES) return retention;
    retention.amount -= num_min_u64(retention.amount, index_used_bytes(node->index));
    if (ledger_used_bytes(node->ledger) + node_replaced_bytes(node) > retention.amount) node_remove_replaced(node);
    return retention;
}

void node_snapshot_executed(struct node *node) {
    const struct machine *machine = replica_machine(node->replica);
    struct record_snapshot record;
    struct replica_status status;
    machine_snapshot(machine, &record);
    if (record.height == 0 || record.height != machine_height(machine)) return;
    node_log(LOG_INFO, "snapshot of height %" PRIu64 ": %" PRIu64 " bytes", record.height, record.bytes);
    if (record.bytes >= REGION_MUCH_BYTES) region_expect_much(node->memory, node->memory_bytes);
    replica_status(node->replica, &status);
    node_tidy_soon(node);
    if (!ledger_retain(node->ledger, snapshots_retention(node), machine, status.certified_height)) return;
    if (node->config->retain.unit == RETAIN_SECONDS) node_remove_replaced(node);
    replica_pruned(node->replica);
    node_index_prune(node);
    node_log(LOG_INFO, "pruned the blocks below height %" PRIu64 " and their batches", ledger_base(node->ledger) - 1);
}
