/* The socket on which a CometBFT node calls its application: length-prefixed requests in, responses out in the same order.
 *
 * Responses are held back until abci_server_release, so that the node never hears of anything that is not durable. ABCI has no
 * authentication: the socket is a file that only its owner may use, or a port on loopback. The server does not keep the loop running, so it
 * can outlive a restart of its owner. */
#ifndef ABCI_SERVER_H
#define ABCI_SERVER_H

#include <uv.h>

#include "abci/request.h"

/* CometBFT's largest block, and room for what comes with it. */
#define ABCI_MESSAGE_BYTES_MAX (104u * 1024 * 1024)
/* A node opens four; as many again let it restart before the old ones are seen to be closed. */
#define ABCI_CONNECTIONS_MAX 8

enum abci_outcome {
    ABCI_ANSWERED, /* `response` holds the fields of abci/response.h */
    /* `response` holds a sentence. The node prints it and stops; the rest of this connection is ignored. */
    ABCI_REFUSED,
    ABCI_HUNG_UP,   /* all connections are closed, so that the node exits */
    ABCI_POSTPONED, /* this connection waits, and abci_server_resume presents the request again */
};

struct abci_server_host {
    void *context;
    /* Every request but echo and flush. It is valid until the call returns. Calls nothing of this header. */
    enum abci_outcome (*request)(void *context, const struct abci_request *request, struct writer *response);
    /* A connection was opened or has ended, and `count` are open now. `cause` is STATUS_OK unless it sent something unreadable. */
    void (*connections)(void *context, uint32_t count, enum status cause);
};

struct abci_server;

/* `address` is as abci_address_parse takes it. A socket file that nobody listens on is replaced. On failure `ret_detail` says why. */
enum status abci_server_open(uv_loop_t *loop, const char *address, const struct abci_server_host *host,
                             struct abci_server **ret_server, char *ret_detail, size_t detail_bytes) MUST_USE;
/* Sends the responses given so far. Never calls the host. */
void abci_server_release(struct abci_server *server);
/* Presents postponed requests again. */
void abci_server_resume(struct abci_server *server);
/* Drops what is held back. The host is not called again; memory is freed as the loop runs on. NULL is allowed. */
void abci_server_close(struct abci_server *server);

#endif
