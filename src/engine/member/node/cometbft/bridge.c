#include "node/cometbft/bridge.h"

#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>

#include "node/cometbft/methods.h"

enum { BRIDGE_SENTENCE_BYTES = 512 };

static bridge_method *const bridge_methods[ABCI_METHOD_END] = {
    [ABCI_INFO] = handshake_info,
    [ABCI_INIT_CHAIN] = handshake_init_chain,
    [ABCI_QUERY] = validators_filter_peer,
    [ABCI_CHECK_TX] = consensus_check_tx,
    [ABCI_PREPARE_PROPOSAL] = consensus_prepare,
    [ABCI_PROCESS_PROPOSAL] = consensus_process,
    [ABCI_EXTEND_VOTE] = consensus_extend,
    [ABCI_VERIFY_VOTE_EXTENSION] = consensus_verify,
    [ABCI_FINALIZE_BLOCK] = consensus_finalize,
    [ABCI_COMMIT] = consensus_commit,
    [ABCI_LIST_SNAPSHOTS] = state_sync_list,
    [ABCI_LOAD_SNAPSHOT_CHUNK] = state_sync_load,
    [ABCI_OFFER_SNAPSHOT] = state_sync_offer,
    [ABCI_APPLY_SNAPSHOT_CHUNK] = state_sync_apply,
};

enum abci_outcome bridge_refuse(struct writer *response, const char *format, ...) {
    char sentence[BRIDGE_SENTENCE_BYTES];
    va_list arguments;
    va_start(arguments, format);
    (void)vsnprintf(sentence, sizeof sentence, format, arguments);
    va_end(arguments);
    for (char *at = sentence; *at != '\0'; at++)
        if (*at < ' ' || *at > '~') *at = '?';
    node_log(LOG_ERROR, "refused the CometBFT node: %s", sentence);
    writer_put_text(response, sentence);
    return ABCI_REFUSED;
}

static enum abci_outcome bridge_on_request(void *context, const struct abci_request *request,
                                           struct writer *response) {
    struct bridge *bridge = context;
    struct node *node = bridge->node;
    if (node == NULL || node->arrival.is_whole || !turn_is_open(&node->turn)) return ABCI_POSTPONED;
    if (bridge->is_outdated) {
        bridge->is_outdated = false;
        return ABCI_HUNG_UP;
    }
    if (request->method == ABCI_FINALIZE_BLOCK || request->method == ABCI_APPLY_SNAPSHOT_CHUNK)
        bridge->moved_us = node_now(node).mono_us;
    turn_touched(&node->turn);
    return bridge_methods[request->method](node, request, response);
}

/* A node that cannot reach the height that Info announced just hangs up. */
static void bridge_note_disconnect(struct bridge *bridge) {
    if (bridge->announced > 0 && bridge->finalized == 0)
        node_log(LOG_ERROR,
                 "the CometBFT node left without resuming from its height %" PRIu64
                 ": this member may be ahead of its node, or behind the node's oldest block; see the node's log",
                 bridge->announced);
    else
        node_log(LOG_WARNING, "the CometBFT node has disconnected: no block is executed until it is back");
    bridge->announced = bridge->finalized = 0;
}

static void bridge_on_connections(void *context, uint32_t count, enum status cause) {
    struct bridge *bridge = context;
    if (cause != STATUS_OK) node_log(LOG_ERROR, "refused an ABCI request: %s", status_text(cause));
    if (bridge->connections == 0) node_log(LOG_INFO, "the CometBFT node has connected");
    if (bridge->connections == 0 && bridge->node != NULL) bridge->moved_us = node_now(bridge->node).mono_us;
    if (count == 0) bridge_note_disconnect(bridge);
    bridge->connections = count;
    bridge->committed = 0;
}

/* A stale transaction was ordered in the meantime. */
static void bridge_on_broadcast(void *context, enum status status, const char *detail) {
    struct bridge *bridge = context;
    bool is_failing = status != STATUS_OK && strstr(detail, status_name(STATUS_STALE)) == NULL;
    if (is_failing && !bridge->is_rpc_failing)
        node_log(LOG_WARNING, "the CometBFT node did not take a transaction (%s): retrying", detail);
    bridge->is_rpc_failing = is_failing;
    if (bridge->node != NULL) turn_touched(&bridge->node->turn);
}

static enum status bridge_open(struct bridge *bridge, struct node *node, char ret_detail[BRIDGE_SENTENCE_BYTES]) {
    const struct abci_server_host server = {bridge, bridge_on_request, bridge_on_connections};
    const struct abci_rpc_host rpc = {bridge, bridge_on_broadcast, node->launch->libcurl};
    char address[CONFIG_SOCKET_BYTES];
    config_socket_resolve(node->config, node->config->cometbft.rpc, address);
    TRY(abci_rpc_open(node->loop, address, &rpc, &bridge->rpc, ret_detail, BRIDGE_SENTENCE_BYTES));
    if (bridge->server != NULL) return STATUS_OK;
    config_socket_resolve(node->config, node->config->cometbft.abci, address);
    TRY(abci_server_open(node->loop, address, &server, &bridge->server, ret_detail, BRIDGE_SENTENCE_BYTES));
    node_log(LOG_INFO, "waiting for the CometBFT node at %s", address);
    return STATUS_OK;
}

enum status bridge_attach(struct bridge *bridge, struct node *node) {
    char detail[BRIDGE_SENTENCE_BYTES];
    if (node->config->genesis.engine != ENGINE_COMETBFT) return STATUS_OK;
    enum status status = bridge_open(bridge, node, detail);
    if (status == STATUS_OK)
        bridge->node = node;
    else
        node_log(LOG_ERROR, "%s", detail);
    return status;
}

void bridge_resume(struct bridge *bridge) {
    if (bridge->node != NULL) abci_server_resume(bridge->server);
}

void bridge_release(struct bridge *bridge) {
    struct node *node = bridge->node;
    struct slice transaction;
    if (node == NULL) return;
    abci_server_release(bridge->server);
    muting_follow(bridge);
    if (bridge->connections == 0 || !abci_rpc_is_idle(bridge->rpc)) return;
    if (!replica_next_transaction(node->replica, node_now(node), &transaction)) return;
    enum status status = abci_rpc_broadcast(bridge->rpc, transaction);
    if (status != STATUS_OK) node_log(LOG_WARNING, "can't queue a transaction: %s", status_text(status));
}

void bridge_detach(struct bridge *bridge) {
    abci_rpc_close(bridge->rpc);
    if (bridge->node == NULL || !bridge->node->begins_again) bridge_close(bridge);
    bridge->rpc = NULL;
    bridge->node = NULL;
}

void bridge_close(struct bridge *bridge) {
    abci_server_close(bridge->server);
    bridge->server = NULL;
}
