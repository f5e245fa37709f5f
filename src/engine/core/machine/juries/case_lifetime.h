/* The state keeps only the id of a sealed case, yet its verdict must stay for its jury's lifetime. So the ledger and the index spare it
 * when they prune, and both ask here. No result that members must agree on depends on this.
 *
 * Each jury has a **horizon**, and keeps the cases that were sealed since. So what stays of a docket has no holes. A horizon moves in
 * eighths of the lifetime, because each move makes pruning read again all that it has spared. */
#ifndef MACHINE_CASE_LIFETIME_H
#define MACHINE_CASE_LIFETIME_H

#include "machine/topic_reads.h"

/* UINT64_MAX unless it is a calibrated jury under RULES_DOCKETS. */
uint64_t case_horizon_us(const struct record_topic *topic, uint64_t now_us);
/* Whether this is a sealed case within its jury's horizon. */
bool case_is_alive(const struct machine *machine, const struct record_belief *verdict, uint64_t now_us);
/* A number that changes whenever some case that was sealed up to `until_us` may have come to its end, or a ballot box has. */
uint64_t case_horizons_digest(const struct machine *machine, uint64_t until_us, uint64_t now_us);

#endif
