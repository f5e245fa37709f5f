/* A background scrub of everything the log refers to, to find damaged rows before they are needed. It uses ordinary
 * reads, so a row that fails its hash is repaired, or listed until peers supply it (ledger_health).
 *
 * For each leaf it checks the bytes, the nodes it completes, and its batch or height. Beside that it checks the newest
 * snapshot's pages. Everything else is read at each start or constantly rewritten. */
#ifndef LEDGER_SCRUB_H
#define LEDGER_SCRUB_H

#include "wire/header.h"
#include "wire/roster.h"

struct ledger;

/* One call stops after the leaf that reaches one of these; a signature counts as a row. */
enum { SCRUB_ROWS = 16, SCRUB_BYTES = 256 * 1024 };

struct scrub {
    uint64_t next;       /* leaf */
    uint64_t next_chunk; /* of the newest snapshot */
    uint64_t ended_us;   /* wall clock, when it last came to the end of the log; 0: never */
    bool has_roster;
    struct roster roster; /* last used to verify a signature */
};

/* Continues the scrub; a restart repeats at most SCRUB_KEPT_EVERY leaves. Returns true at the end of the log, and
 * starts over on the next call. Pauses while the list of damaged rows is full. */
enum { SCRUB_KEPT_EVERY = 4096 };
bool ledger_scrub(struct ledger *ledger, uint64_t wall_us);

/* Verifies the signature of a stored header, which no hash covers. `header` must not be borrowed from the ledger.
 * STATUS_CORRUPT: the batch is now remembered as damaged. STATUS_UNAVAILABLE: its author's key can't be read. */
enum status ledger_check_signature(struct ledger *ledger, const struct tip *batch, struct slice header) MUST_USE;

/* Loads the saved position. Private to this room. */
enum status scrub_load(struct ledger *ledger) MUST_USE;

#endif
