/* Delivery: lines of JSON on their way to the member, and what became of them. */
#ifndef CMD_DELIVER_H
#define CMD_DELIVER_H

#include "cmd/client/client.h"
#include "cmd/terminal/progress.h"

struct delivery {
    const struct invocation *invocation;
    struct client *client;
    const char *ack; /* how safe everything is to be */
    struct progress progress;
    uint64_t accepted;
    uint64_t duplicates; /* told before, in the same words */
    uint64_t refused;    /* taken into the lane, but of no effect when they were executed */
    char why[256];       /* of the first of those */
    bool enough;         /* as safe as `ack` asked for, all of them */
};

struct delivery deliver_begin(const struct invocation *invocation, struct client *client, const char *ack);

/* Posts lines to /v1/`path`, and waits while the member has no room for them. Any answer is COMMAND_DONE, also a refusal; give it to reply_free. */
int deliver_post(struct delivery *delivery, const char *path, struct slice lines, struct reply *ret_reply);
static inline bool deliver_is_taken(const struct reply *reply) {
    return reply->status >= 200 && reply->status <= 299;
}
/* Adds up what was taken; `bytes` of the progress are done. */
void deliver_count(struct delivery *delivery, const struct reply *reply, size_t bytes);
/* Says what became of all. COMMAND_REFUSED when it is less than was asked for. */
int deliver_report(const struct delivery *delivery);

#endif
