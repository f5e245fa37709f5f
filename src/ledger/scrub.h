/* A background scrub of everything the log refers to, to find damaged rows before they are needed. It uses ordinary
 * reads, so a row that fails its hash is repaired, or listed until peers supply it (ledger_health).
 *
 * It goes leaf by leaf: the bytes, the nodes that the leaf completes, the batch or the height that it stands for. Everything else in a
 * ledger is read at each start, or written anew all the time. */
#ifndef LEDGER_SCRUB_H
#define LEDGER_SCRUB_H

#include "wire/header.h"
#include "wire/roster.h"

struct ledger;

/* One call ends behind the leaf that reaches one of these; a signature counts as a row. */
enum { SCRUB_ROWS = 16, SCRUB_BYTES = 256 * 1024 };

struct scrub {
    uint64_t next;     /* leaf */
    uint64_t ended_us; /* wall clock, when it last came to the end of the log; 0: never */
    bool has_roster;
    struct roster roster; /* under which it has checked a signature last */
};

/* Goes on where the last call ended; after a restart at most SCRUB_KEPT_EVERY leaves before that. True at the end of the log: the next call
 * begins with the first leaf. While more rows are damaged than can be remembered it waits for their mending. */
enum { SCRUB_KEPT_EVERY = 4096 };
bool ledger_scrub(struct ledger *ledger, uint64_t wall_us);

/* Verifies the signature of a stored header, which no hash covers. `header` must not be borrowed from the ledger.
 * STATUS_CORRUPT: the batch is now remembered as damaged. STATUS_UNAVAILABLE: its author's key can't be read. */
enum status ledger_check_signature(struct ledger *ledger, const struct tip *batch, struct slice header) MUST_USE;

/* Inside this room: where it was, from the ledger. */
enum status scrub_load(struct ledger *ledger) MUST_USE;

#endif
