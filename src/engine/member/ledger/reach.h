/* Tracks how far this member has signed (struct ledger_reach in ledger/ledger.h). Private to this room. */
#ifndef LEDGER_REACH_H
#define LEDGER_REACH_H

#include <sqlite3.h>

#include "ledger/ledger.h"
#include "wire/block.h"

/* Loads it from the tables. Unreadable rows are ignored, so it may fall short of what was signed. */
enum status reach_load(struct ledger *ledger) MUST_USE;
/* Adds that member's votes and batches. */
enum status reach_read_own(sqlite3 *database, uint64_t member, struct ledger_reach *reach) MUST_USE;
/* Call after each write. */
void reach_batch(struct ledger_reach *reach, uint64_t own_seq);
void reach_vote(struct ledger_reach *reach, const struct vote *vote);

#endif
