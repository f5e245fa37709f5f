/* A quick look into the items of stored batches, for a search through many. A read verifies every hash, which takes far longer. */
#ifndef LEDGER_SIFT_H
#define LEDGER_SIFT_H

#include "ledger/ledger.h"

/* Goes through a few of a lane's executed batches from `*seq` on, and leaves `*seq` at the last one. False only if none of them has these
 * bytes; otherwise the last one may. Nothing is verified, so read that batch before you believe it. */
bool ledger_sift(struct ledger *ledger, uint32_t member, struct slice bytes, uint64_t *seq);

#endif
