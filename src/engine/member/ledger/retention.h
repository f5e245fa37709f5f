/* How much history a member keeps (docs/trust/protocol.md 9). History can end only at a certified snapshot, so a few old ones
 * are kept for it to end at.
 *
 * Invariant: the member can start from its ledger alone, whatever was pruned. */
#ifndef LEDGER_RETENTION_H
#define LEDGER_RETENTION_H

#include "ledger/ledger.h"
#include "machine/machine.h"

/* Call it when the machine has just taken a snapshot. Forgets older ones, and returns whether ledger_base has moved. */
bool ledger_retain(struct ledger *ledger, struct retention retention, const struct machine *machine,
                   uint64_t certified_height);
/* One step of ledger_tidy. The log keeps the verdicts and calibrations that the machine refers to, and the
 * cases within their lifetime (machine/juries/case_lifetime.h). */
bool ledger_retain_step(struct ledger *ledger, struct retention retention, struct machine *machine);
/* Whether the log is pruned too, and not only blocks and batches. */
bool retention_drops_log(struct retention retention);

#endif
