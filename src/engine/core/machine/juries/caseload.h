/* Liars choose which cases get their quorum, so the sealed ones alone say little. From RULES_DOCKETS on, a calibrated jury accounts
 * for every case that an honest member has voted on (docs/trust/protocol.md 5, "Cases").
 *
 * A case begins with the ballot that makes more than a minority. From then on it has exactly one end. It is sealed a window after its
 * quorum, or at its deadline. With neither, it lapses after a lifetime. No change of members or terms takes back a beginning or a
 * window, but a verdict always takes the present quorum.
 *
 * Invariant: between blocks, each begun case is among its jury's sealed, pending or lapsed ones. */
#ifndef MACHINE_CASELOAD_H
#define MACHINE_CASELOAD_H

#include "machine/row.h"

/* When the rules first have caseloads, has the open cases counted by the next block. O(rows). */
void caseload_convert(struct machine *machine);
/* Adds a row to its jury's pending and stalled cases, as far as it is one, or takes it out before it changes. */
void caseload_count(struct machine *machine, const struct row *row, bool is_added);
/* Once in a block, before its rows are settled: lets the ids of old cases go. */
void caseload_expire(struct machine *machine);

/* Whether the item says that its member came too late for a case of an early jury (ROUND_LATE). */
bool caseload_is_late_note(const struct machine *machine, const struct item *item);
/* After a ballot has gone into its row, under any rules. */
void caseload_on_ballot(struct machine *machine, const struct row *row, uint32_t member);
/* For a touched case, unless older rules have sealed it. `is_unrevised`: its record has the former terms. Without ports, none is sealed. */
void caseload_settle(struct machine *machine, struct row *row, bool is_unrevised, const struct machine_ports *ports);

#endif
