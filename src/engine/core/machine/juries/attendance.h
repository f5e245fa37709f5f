/* A jury can run without a fault and still decide nothing, because too few of its members vote in time. From RULES_INQUORATE on, the
 * state notes both ways in which that happens, so that every member can warn of it. No verdict or weight depends on this.
 *
 * A case is **inquorate** if it is sealed or lapses without a quorum. The first such case starts a **shortfall**, which counts them until
 * the jury has recovered. A few cases with a quorum don't end it, since liars can let those through.
 *
 * A member votes **alone** if its cases don't even begin. */
#ifndef MACHINE_ATTENDANCE_H
#define MACHINE_ATTENDANCE_H

#include "machine/row.h"

/* A shortfall ends once as many cases in a row have had their quorum as it has lost, and at least this many. After a day without a loss,
 * one is enough. */
enum { ATTENDANCE_RUN_MIN = 100 };
#define ATTENDANCE_QUIET_US (UINT64_C(86400) * 1000000)

/* After a ballot has gone into its row. */
void attendance_on_ballot(struct machine *machine, const struct row *row, uint32_t member);
/* When a begun case is sealed, or lapses. */
void attendance_on_end(struct machine *machine, const struct row *row, bool has_quorum);

void attendance_save(const struct machine *machine, uint32_t slot, struct outlet *outlet);
enum status attendance_load(struct machine *machine, uint32_t slot, struct reader *reader) MUST_USE;

#endif
