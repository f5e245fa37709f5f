/* Finds segments (ledger/segment.h) that vanish or shrink while the ledger is open, and lists their batches as damaged,
 * so that the replica fetches them again. The scrub would take hours to get there. */
#ifndef LEDGER_LOST_H
#define LEDGER_LOST_H

#include <stdbool.h>
#include <stdint.h>

struct ledger;

struct lost {
    /* The segments from `first` to `last` are suspect; 0: none. */
    uint32_t first;
    uint32_t last;
    uint64_t next_id; /* of the batch that the search goes on with */
};

/* Compares the files with those that were written, or takes a bounded step of the search. */
void ledger_watch_segments(struct ledger *ledger);
/* Whether a search is under way. */
bool ledger_seeks_lost(const struct ledger *ledger);

#endif
