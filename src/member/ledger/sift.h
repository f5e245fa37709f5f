/* A quick look into a batch's items, for a search through many batches. A read verifies every hash, which costs ten times as much. */
#ifndef LEDGER_SIFT_H
#define LEDGER_SIFT_H

#include "ledger/ledger.h"

/* False only if the stored items of this executed batch don't have these bytes. Nothing is verified, so read the batch before you
 * believe a match. It ends what was borrowed from the ledger. */
bool ledger_may_hold(struct ledger *ledger, uint32_t member, uint64_t seq, struct slice bytes);

#endif
