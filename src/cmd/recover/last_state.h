/* The last state of a chain that can't go on, from what is left of it: a ledger or a snapshot. What `refound` begins with. */
#ifndef CMD_LAST_STATE_H
#define CMD_LAST_STATE_H

#include "cmd/recover/snapshot_case.h"
#include "ledger/ledger.h"
#include "machine/machine.h"

/* Begins as zeros, with invocation and genesis; last_state_free gives back what the rest holds. */
struct last_state {
    const struct invocation *invocation;
    const struct genesis *genesis; /* of that chain */
    void *memory;
    size_t memory_bytes;
    struct machine *machine; /* it stands there */
    uint64_t newest; /* height that the ledger has; more than that of the machine when the rest is not certified */
};

/* From a ledger that is the caller's to write to: the newest certified height, or with `uncertified` the newest one. Everything is
 * executed again from the newest snapshot on and compared with what was signed. COMMAND_DONE, or what to return after the reason was said;
 * `what` is called by that name then. */
int last_state_of_ledger(struct last_state *state, const char *what, struct ledger *ledger, uint32_t member,
                         bool uncertified);
/* From a snapshot that was judged. As above. */
int last_state_of_snapshot(struct last_state *state, const struct snapshot_case *judged);
void last_state_free(struct last_state *state);

#endif
