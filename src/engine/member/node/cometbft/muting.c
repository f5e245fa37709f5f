/* A node whose record of its votes is in doubt follows the chain, but signs nothing until its member's lane has been
 * renewed (src/engine/member/abci/README.md, "A node's amnesia").
 *
 * Invariant: a muted record is replaced only by one above the height of a renewal that this process has requested. */
#include <inttypes.h>

#include "node/cometbft/methods.h"
#include "node/signing_record.h"

static enum status muting_set(struct node *node, uint64_t height) {
    struct config_detail detail;
    enum status status = signing_record_set(node->config->directory, height, &detail);
    if (status != STATUS_OK) node_log(LOG_ERROR, "%s", detail.text);
    return status;
}

enum status bridge_look_for_amnesia(struct bridge *bridge, bool has_started, bool is_old_copy) {
    struct node *node = bridge->node;
    struct config_detail detail;
    if (node == NULL) return STATUS_OK;
    if (!has_started && signing_record_found(node->config->directory, &detail) != STATUS_OK) {
        node_log(LOG_ERROR, "%s", detail.text);
        return STATUS_IO;
    }
    enum signing_record record = signing_record_look(node->config->directory);
    /* A whole member without a home has its node elsewhere, or none yet. */
    bool is_trusted = record == SIGNING_RECORD_HOMELESS ? !node->forgetful : record == SIGNING_RECORD_KEPT;
    if (!has_started && record == SIGNING_RECORD_LOST) is_trusted = true; /* the supervisor is writing it */
    bridge->is_muted = !is_trusted || is_old_copy;
    replica_engine_remembers(node->replica, !bridge->is_muted);
    if (!bridge->is_muted) return STATUS_OK;
    node_log(LOG_WARNING,
             "the CometBFT node's record of its votes is lost or old: it signs nothing until the lane reopens");
    node->forgetful = true;
    bridge->is_outdated |= record == SIGNING_RECORD_KEPT;
    return muting_set(node, SIGNING_RECORD_NEVER);
}

void muting_follow(struct bridge *bridge) {
    struct node *node = bridge->node;
    struct replica_status status;
    if (!bridge->is_muted) return;
    replica_status(node->replica, &status);
    uint64_t height = replica_executed_view(node->replica) + 1;
    if (status.lane_closed || muting_set(node, height) != STATUS_OK) return;
    node_log(LOG_INFO, "the CometBFT node may sign from its height %" PRIu64 " on; it has to restart for that",
             height);
    replica_engine_remembers(node->replica, true);
    bridge->is_muted = false;
    bridge->is_outdated = true;
}
