/* The partition monitor: which members this one can hear, and the resulting level (docs/protocol.md 6).
 *
 * A member is missing when nothing authenticated came from it for `reach_us`. The level rises at once, and falls only
 * after MONITOR_HEAL_US at the lower level: it is the highest level that was seen in that time. So a link that comes
 * and goes keeps it where it is, and whoever cuts links at the right moments gains nothing by it.
 *
 * What counts is this member's own ears, so three things are not blamed on the others:
 * - A start. Links take time: TLS, and a dialler that waits up to 5 s before it tries again. Whoever was never heard
 *   since the start counts as missing MONITOR_GRACE_US after it, not before. Whoever was heard once is held to
 *   `reach_us` from then on.
 * - Frames that wait here. While a turn of the loop lasts, nothing is read; so silence is proven only by a turn that began
 *   after `reach_us` was over, for everything that had come by then is read in it.
 * - Slowness of this member itself (an overloaded machine, a disk that hangs): a turn counts for no more than a quarter of
 *   `reach_us`, however long it was. Whoever shares such a machine is heard once a turn at best, and has four of them. When a turn
 *   lasts more than half of `reach_us`, silence begins anew, once until the member is heard: so whoever is cut off from a
 *   member that is always slow is missed all the same.
 *
 * No clock and no memory of its own: times are the caller's monotonic microseconds; an earlier one than before counts as
 * that one. */
#ifndef PARTITION_MONITOR_H
#define PARTITION_MONITOR_H

#include "quorum/level.h"
#include "quorum/tally.h"

/* Four heartbeats. */
#define MONITOR_REACH_US UINT64_C(1000000)
/* Twice the longest pause between two attempts to connect. */
#define MONITOR_GRACE_US UINT64_C(10000000)
#define MONITOR_HEAL_US  UINT64_C(30000000)

struct monitor {
    uint32_t members; /* places */
    uint32_t self;
    struct member_set absent; /* places where nobody is: neither heard nor missing, nor counted */
    struct threshold base;    /* by which quorums are counted */
    uint64_t reach_us;
    uint64_t started_us;
    uint64_t now_us;              /* the latest time that it was told */
    uint64_t turn_us;             /* when this turn began */
    uint64_t ears_us;             /* at that time, on a clock on which no turn is longer than a quarter of reach_us */
    uint64_t read_us;             /* on that clock: all that had come by then is read */
    uint64_t due_us[MEMBERS_MAX]; /* on that clock: when each member will be missing unless it is heard */
    struct member_set spared;     /* their silence began anew already */
    struct member_set missing;
    enum level seen;          /* what that makes, without any patience */
    enum level level;         /* the highest seen within MONITOR_HEAL_US */
    uint64_t since_us;        /* when the level became what it is */
    uint64_t seen_us[LEVELS]; /* when this level or a higher one was seen last, as far as it was */
    bool has_seen[LEVELS];
    uint64_t next_us; /* on the clock of due_us: nobody becomes missing before */
};

/* Somebody is at every place and within reach, the level is connected, the threshold THRESHOLD_DEFAULT. n is 1 .. MEMBERS_MAX, self below it (checked); `reach_us` is
 * not 0. */
void monitor_init(struct monitor *monitor, uint32_t members, uint32_t self, uint64_t reach_us, uint64_t now_us);
/* Sets the vacant places and the group's threshold. A new member gets the same grace period as after a start. */
void monitor_set_group(struct monitor *monitor, const struct member_set *absent, struct threshold base,
                       uint64_t now_us);
/* Something authenticated came from `member`. O(1). */
void monitor_heard(struct monitor *monitor, uint32_t member, uint64_t now_us);
/* For how long nothing came from `member`, on the clock on which no turn is longer than a quarter of `reach_us`: a long turn of this
 * member itself is no silence of the others. O(1). */
uint64_t monitor_silence_us(const struct monitor *monitor, uint32_t member, uint64_t now_us);
/* Another turn of the loop begins: whatever had come when the last one began is read. To be called once a turn, at
 * monitor_deadline_us at the latest. True when the level has changed since the last call. O(1) mostly; O(n) when somebody
 * may have become missing, or after a long turn. */
bool monitor_tick(struct monitor *monitor, uint64_t now_us);
/* When monitor_tick is wanted, at the latest; the present moment when it takes one more turn to tell who is missing. */
uint64_t monitor_deadline_us(const struct monitor *monitor);

/* Since when nothing worse than the present level was seen, at the earliest since the start. What an earlier life of this
 * member said holds until that is MONITOR_HEAL_US ago. */
uint64_t monitor_calm_since_us(const struct monitor *monitor);

#endif
