/* Members that are switched off look like a partition, and would keep the threshold raised for ever. So each member gives each peer
 * an allowance of time, the group's `raise-for`. A partition is an **outage** once all whom it hides have spent theirs
 * (docs/trust/protocol.md 6).
 *
 * A peer spends its allowance while it is cut off at the level major. A short return gains it nothing, so flapping can't keep the
 * threshold up. It earns the time back while it is heard and the group has been at its base threshold for MONITOR_HEAL_US. */
#ifndef PARTITION_OUTAGE_H
#define PARTITION_OUTAGE_H

#include "partition/monitor.h"

/* So much is earned back at once, so that every new partition raises the threshold. */
#define OUTAGE_ANEW_US UINT64_C(60000000)

/* What the state says. */
struct outage_terms {
    uint64_t raise_for_us; /* UINT64_MAX: for ever */
    bool is_raised;
    bool is_told; /* this member has committed an outage, perhaps before a restart */
};

struct outage {
    uint64_t ears_us;  /* the monitor's capped clock, at the last tick */
    uint64_t earns_us; /* no time is earned back before this */
    uint64_t left_us;  /* at the level major, until it is an outage; otherwise UINT64_MAX */
    bool has_debts;
    uint64_t spent_us[MEMBERS_MAX];
};

static inline void outage_init(struct outage *outage) { *outage = (struct outage){.left_us = UINT64_MAX}; }
/* Call it after each monitor_tick. O(1), or O(n) while time is being spent or earned. */
void outage_tick(struct outage *outage, const struct monitor *monitor, struct outage_terms terms);

#endif
