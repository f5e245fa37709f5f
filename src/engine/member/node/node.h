/* The node: one running member. Joins replica, ledger, transport and http in one libuv loop (docs/ARCHITECTURE.md).
 *
 * In each turn of the loop, all input goes to the replica, which writes to the ledger's open transaction and queues
 * frames in the outbox. One commit covers the turn; only then are frames sent and clients answered. This is the
 * ordering contract of replica/ports.h, and gives group commit for free. On a full disk the member serves only reads
 * until space is freed (node/turn.h). */
#ifndef NODE_NODE_H
#define NODE_NODE_H

#include <stdbool.h>

struct service;

struct node_launch {
    const char *directory;
    /* As in struct http_config. */
    const struct service *const *services;
    bool recover;       /* its ledger may be older than what it signed, so it asks the others before it signs again */
    bool wants_history; /* a newcomer fetches the full history, not a snapshot */
    const char *commands; /* a path that leads to this version of credimus even after an upgrade */
    const char *libcurl;  /* the file to load on CometBFT; NULL: the system's */
};

/* Runs the member in the foreground until SIGINT or SIGTERM. Logs to standard error. Returns the exit status: 0, or 1 when it
 * could not start or had to stop. */
int node_run(const struct node_launch *launch);

#endif
