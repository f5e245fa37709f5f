/* Applies `retain` at each snapshot (ledger/retention.h), and has the ledger delete what that frees, a step a turn. */
#include <inttypes.h>

#include "base/check.h"
#include "base/region.h"
#include "ledger/snapshot.h"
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
    if (!ledger_retain(node->ledger, node->config->retain, machine, status.certified_height)) return;
    replica_pruned(node->replica);
    node_index_prune(node);
    node_log(LOG_INFO, "pruned the blocks below height %" PRIu64 " and their batches", ledger_base(node->ledger) - 1);
}
