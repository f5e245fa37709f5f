/* Hands transactions to the mempool of the member's own CometBFT node (JSON-RPC, broadcast_tx_sync) without blocking the loop.
 *
 * They go one at a time and in order. Nothing is tried twice: a mempool forgets at every restart, so the owner has to offer again
 * whatever stays out of the blocks in any case. */
#ifndef ABCI_RPC_H
#define ABCI_RPC_H

#include <uv.h>

#include "base/bytes.h"
#include "base/limits.h"

/* Of requests that wait, in base64: several of the largest batches. */
#define ABCI_RPC_QUEUE_BYTES_MAX (8 * (size_t)FRAME_BYTES_MAX)

struct abci_rpc_host {
    void *context;
    /* Once for each transaction that was queued. STATUS_OK: the node has it, or had it already. STATUS_UNAVAILABLE: no answer.
     * STATUS_NOT_ALLOWED: the node or the application refused it. `detail` is their reason. May queue more; may not close. */
    void (*done)(void *context, enum status status, const char *detail);
    const char *libcurl; /* the file to load; NULL: the system's */
};

struct abci_rpc;

/* `address` is as abci_address_parse takes it. The node need not be running. */
enum status abci_rpc_open(uv_loop_t *loop, const char *address, const struct abci_rpc_host *host,
                          struct abci_rpc **ret_rpc, char *ret_detail, size_t detail_bytes) MUST_USE;
/* Queues a copy of `tx`; STATUS_BUSY if the queue is full. Never calls the host. */
enum status abci_rpc_broadcast(struct abci_rpc *rpc, struct slice tx) MUST_USE;
/* Whether every queued transaction is done. */
bool abci_rpc_is_idle(const struct abci_rpc *rpc);
/* Drops the queue. The host is not called again; memory is freed as the loop runs on. NULL is allowed. */
void abci_rpc_close(struct abci_rpc *rpc);

#endif
