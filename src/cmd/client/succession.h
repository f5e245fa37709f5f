/* Who the members are by now: follows the handovers that a running member hands out, each signed by a quorum of the members
 * before it. So the member can hold back, and not invent. */
#ifndef CMD_SUCCESSION_H
#define CMD_SUCCESSION_H

#include "cmd/client/client.h"
#include "wire/handover.h"

/* Large: hold it on the heap. */
struct succession {
    const struct invocation *invocation;
    struct client *client;
    const char *from;     /* what the member is called in a refusal */
    struct hash chain;    /* of the genesis */
    struct roster roster; /* begins as that of the genesis; as far as it is proven */
    struct writer *lines; /* gets a line for each (wire/handover_file.h), or NULL */
    struct handover handover;
};

/* Sees to it that the member is of this group, and follows all that it has. COMMAND_DONE, or what to return after the reason was
 * said. */
int succession_follow(struct succession *succession);

#endif
