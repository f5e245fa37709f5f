/* Recovers the last state of a halted chain from a ledger or snapshot, for `refound`. */
#ifndef RECOVERY_LAST_STATE_H
#define RECOVERY_LAST_STATE_H

#include "home/config.h"
#include "ledger/ledger.h"
#include "machine/machine.h"

/* Zero it and set `detail` and `genesis`; release it with last_state_free. */
struct last_state {
    struct config_detail *detail;  /* says why a function has failed */
    const struct genesis *genesis; /* of that chain */
    uint64_t as_of_us;             /* 0, or the state is that of the last block that is dated no later */
    void *memory;
    size_t memory_bytes;
    struct machine *machine; /* it stands there */
    uint64_t newest;         /* the ledger's height; above the machine's if the rest is uncertified */
};

/* Loads the newest certified height or, with `uncertified`, the newest of all; the ledger may be modified. Blocks are
 * replayed from the latest snapshot and compared with what was signed. `what` names the source in errors. */
enum status last_state_of_ledger(struct last_state *state, const char *what, struct ledger *ledger, uint32_t member,
                                 bool uncertified) MUST_USE;
/* The same from a verified snapshot. */
struct proven_snapshot {
    const struct record_snapshot *proof;
    struct slice bytes;
    uint64_t height;
};
enum status last_state_of_snapshot(struct last_state *state, const char *what,
                                   const struct proven_snapshot *snapshot) MUST_USE;
void last_state_free(struct last_state *state);

#endif
