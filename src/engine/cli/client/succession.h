/* Finds the current members by following a running member's handovers. Each is signed by a quorum of the previous
 * members, so that member can withhold handovers but can't invent them. */
#ifndef CMD_SUCCESSION_H
#define CMD_SUCCESSION_H

#include "cli/client/client.h"
#include "wire/handover.h"

/* Large: hold it on the heap. */
struct succession {
    const struct invocation *invocation;
    struct client *client;
    const char *from;     /* the member's name in error messages */
    struct hash chain;    /* of the genesis */
    struct roster roster; /* the genesis roster at first, then the latest proven one */
    struct writer *lines; /* gets a line for each (wire/handover_file.h), or NULL */
    struct handover handover;
};

/* Checks that the member belongs to this group, then follows all its handovers. Returns COMMAND_DONE, or prints the
 * error and returns the exit status. */
int succession_follow(struct succession *succession);
/* The same without that check, for a genesis that came from this very member. A token for lists will do. */
int succession_follow_own(struct succession *succession);
/* Waits some seconds for the handover into that epoch, before which a member takes no proposal. */
void succession_await(struct client *client, uint64_t epoch);
/* The text of the trust file (home/trust.h) for the genesis that the client has, for the caller to free. It sets the rest of
 * `succession` from `invocation` and `client`. */
int succession_trust_file(struct succession *succession, bool is_own, char **ret_text);

#endif
