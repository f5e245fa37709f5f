/* Sends JSON Lines to the member and tracks the outcome. */
#ifndef CMD_DELIVER_H
#define CMD_DELIVER_H

#include "cmd/client/client.h"
#include "cmd/terminal/progress.h"

/* A request that fills batches, yet takes little of the member's memory. */
enum { DELIVER_BYTES = 4 << 20, DELIVER_LINES = 4096 };

struct delivery {
    const struct invocation *invocation;
    struct client *client;
    const char *ack; /* how safe everything is to be */
    /* Each request waits until it is committed, whatever `ack` is, for as long as the group keeps up. */
    bool is_paced;
    struct progress progress;
    uint64_t retracted;
    uint64_t accepted;
    uint64_t duplicates; /* told before, in the same words */
    uint64_t refused;    /* accepted, but had no effect when executed */
    char why[256];       /* of the first of those */
    bool enough;         /* all items reached `ack` */
};

struct delivery deliver_begin(const struct invocation *invocation, struct client *client, const char *ack);

/* Posts lines to /v1/`path`, waiting while the member is full. Any reply, even a refusal, gives COMMAND_DONE; release
 * it with reply_free. */
int deliver_post(struct delivery *delivery, const char *path, struct slice lines, struct reply *ret_reply);
static inline bool deliver_is_taken(const struct reply *reply) {
    return reply->status >= 200 && reply->status <= 299;
}
/* Adds up what was accepted; `bytes` is for the progress bar. */
void deliver_count(struct delivery *delivery, const struct reply *reply, size_t bytes);
/* Posts lines with the delivery's `ack` and counts them if they are taken; returns as deliver_post does. */
enum delivery_kind { DELIVER_EVIDENCE, DELIVER_RETRACTIONS };
int deliver_send(struct delivery *delivery, enum delivery_kind kind, struct slice lines, struct reply *ret_reply);
/* How a message about a refused request ends. */
const char *deliver_so_far(const struct delivery *delivery);
/* Prints the totals. Returns COMMAND_REFUSED if they fall short of what was requested. */
int deliver_report(const struct delivery *delivery);

#endif
