/* A confined child (tables_cli/confined/confined.h) can reach neither its member nor the member's directory. Its parent is the
 * broker: it holds the token and the connection, forwards the routes of tables_cli/confined/forwarded.h, and opens imports.db
 * and its journal. In the child, client_open and past_open go through the broker. */
#ifndef CMD_BROKER_H
#define CMD_BROKER_H

#include "cli/client/client.h"
#include "import/store/past.h"
#include "tables_cli/confined/confined.h"

/* It points into itself, so it must not be copied. */
struct broker {
    struct confined_job job;              /* for the member of the first argument */
    const struct forwarded_route *routes; /* at first, forwarded_routes */
    struct client *client;
    bool writes; /* the client was opened for that */
    char past[PAST_PATH_BYTES];
    bool has_past;
};

void broker_begin(const struct invocation *invocation, struct broker *ret_broker);
/* In the parent: opens the member unless that is done. Returns as client_open does. */
int broker_connect(struct broker *broker, bool writes);
/* As confined_run, once the job has its files. It may be called again, for a new child. */
int broker_run(struct broker *broker, int (*work)(const struct invocation *invocation));
void broker_end(struct broker *broker);

/* In the child: whether the member answers at all, without a token. */
bool broker_probe(struct config_detail *ret_detail);

#endif
