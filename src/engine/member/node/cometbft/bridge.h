/* The bridge between a member and its CometBFT node: the ABCI socket in, the node's mempool out (src/engine/member/abci/README.md).
 *
 * It outlives a member that restarts from a snapshot, because the node exits when its connections close. With the
 * native engine every function does nothing. Invariant: no response and no transaction leaves before the turn that made
 * it is durable. */
#ifndef NODE_COMETBFT_BRIDGE_H
#define NODE_COMETBFT_BRIDGE_H

#include "abci/rpc.h"
#include "abci/server.h"

struct node;

/* All zeros before the first bridge_attach. */
struct bridge {
    struct node *node; /* NULL while no member runs: requests wait */
    struct abci_server *server;
    struct abci_rpc *rpc;
    bool is_rpc_failing;
    bool is_muted;    /* the node's record keeps it from signing */
    bool is_outdated; /* a node may be running with a record that has been replaced since */
    uint32_t connections;
    uint64_t moved_us; /* when the node connected, or last brought a block or a part of a snapshot */
    /* CometBFT's heights, since the node connected; 0: none. */
    uint64_t announced; /* in answer to Info */
    uint64_t finalized;
    uint64_t committed;
    uint64_t offered; /* of the snapshot that is arriving */
    /* The ledger's base, and CometBFT's height that goes with it. */
    uint64_t base;
    uint64_t base_view;
};

/* Logs the cause of a failure. */
enum status bridge_attach(struct bridge *bridge, struct node *node) MUST_USE;
/* At a start, before the markers are written. If the node's record of its votes can't be trusted, mutes the node and
 * sets `forgetful` in the member. Logs the cause of a failure. */
enum status bridge_look_for_amnesia(struct bridge *bridge, bool has_started, bool is_old_copy) MUST_USE;
/* Before the end of a turn: presents the requests that had to wait. */
void bridge_resume(struct bridge *bridge);
/* The turn is durable. */
void bridge_release(struct bridge *bridge);
/* The member stops. */
void bridge_detach(struct bridge *bridge);
/* Final; the loop must run once more. */
void bridge_close(struct bridge *bridge);

#endif
