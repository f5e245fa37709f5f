/* Snapshot retention and pruning: history older than `retain` blocks is dropped once a certified snapshot covers it
 * (docs/protocol.md 9).
 *
 * Invariant: this member can start from its ledger alone, whatever was pruned. */
#include <inttypes.h>

#include "base/num.h"
#include "ledger/snapshot.h"
#include "node/state.h"

/* Snapshots kept per `retain` blocks, so that pruning never waits long for one. */
enum { STEPS = 8 };

static uint64_t snapshots_certified_height(const struct node *node) {
    struct replica_status status;
    replica_status(node->replica, &status);
    return status.certified_height;
}

/* Uncertified blocks stay: they may have to be replayed. */
static void snapshots_prune(struct node *node, uint64_t height) {
    struct record_snapshot base;
    uint64_t retain = node->config->retain;
    if (retain == 0 || height <= retain) return;
    uint64_t most = num_min_u64(height - retain, snapshots_certified_height(node));
    if (ledger_find_snapshot(node->ledger, most, &base) != STATUS_OK || base.height < ledger_base(node->ledger))
        return;
    ledger_prune(node->ledger, base.height);
    ledger_forget_snapshots(node->ledger, 0, base.height);
    replica_pruned(node->replica);
    node_log(LOG_INFO, "pruned the blocks below height %" PRIu64 " and their batches", base.height);
}

void node_snapshot_executed(struct node *node) {
    uint64_t retain = node->config->retain;
    const struct machine *machine = replica_machine(node->replica);
    struct record_snapshot record;
    machine_snapshot(machine, &record);
    if (record.height == 0 || record.height != machine_height(machine)) return;
    node_log(LOG_INFO, "snapshot of height %" PRIu64 ": %" PRIu64 " bytes", record.height, record.bytes);
    ledger_thin_snapshots(node->ledger, snapshots_certified_height(node), retain > 0 ? retain / STEPS : 0);
    snapshots_prune(node, record.height);
}
