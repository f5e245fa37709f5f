/* The partition monitor: which members this one can hear, and the resulting level (docs/trust/protocol.md 6).
 *
 * A member is missing after `reach_us` without an authenticated frame. The level is the highest seen in the last
 * MONITOR_HEAL_US, so it rises at once and falls slowly. Flapping links, even deliberately timed, cannot make it
 * oscillate.
 *
 * Congestion stalls single links for seconds, whereas a cut hides a member from a whole side. So for MONITOR_STALL_US, a
 * missing member does not count if the owner has grounds to believe that it is only slow.
 *
 * Three local delays are not blamed on peers:
 * - Startup. Links need a TLS handshake, and diallers back off for up to 5 s. A peer gets MONITOR_GRACE_US to be
 *   heard the first time, and `reach_us` after that.
 * - Unread frames. Nothing is read in the middle of a turn of the loop, so only a turn that began after `reach_us`
 *   expired can prove silence.
 * - Our own slowness, such as overload or a hung disk. A turn counts as at most `reach_us` / 4, so a peer on the same
 *   machine, heard once a turn at best, gets four turns. A turn longer than `reach_us` / 2 restarts each peer's
 *   timeout, but only once per silence, so a member that is always slow still notices a lost peer.
 *
 * It reads no clock and allocates nothing. Times are the caller's monotonic microseconds, clamped to never go
 * back. */
#ifndef PARTITION_MONITOR_H
#define PARTITION_MONITOR_H

#include "quorum/level.h"
#include "quorum/tally.h"

/* Four heartbeats. */
#define MONITOR_REACH_US UINT64_C(1000000)
/* Twice the longest pause between two attempts to connect. */
#define MONITOR_GRACE_US UINT64_C(10000000)
#define MONITOR_HEAL_US  UINT64_C(30000000)
/* Longer than TCP takes to recover from a few losses in a row across the world. */
#define MONITOR_STALL_US UINT64_C(10000000)

struct monitor {
    uint32_t members; /* places */
    uint32_t self;
    struct member_set absent; /* vacant places, which are not counted */
    struct threshold base;    /* for quorum sizes */
    uint64_t reach_us;
    uint64_t started_us;
    uint64_t now_us;              /* the latest time passed in */
    uint64_t turn_us;             /* when this turn began */
    uint64_t ears_us;             /* the same on the capped clock, where a turn lasts at most reach_us / 4 */
    uint64_t read_us;             /* capped clock: all earlier frames have been read */
    uint64_t due_us[MEMBERS_MAX]; /* capped clock: when each member times out */
    struct member_set spared;     /* timeout already restarted */
    struct member_set missing;
    struct member_set met;           /* heard since the start */
    uint64_t healed_us[MEMBERS_MAX]; /* MONITOR_HEAL_US after each member last counted as cut off */
    enum level seen;                 /* instantaneous level */
    enum level level;                /* the highest seen within MONITOR_HEAL_US */
    uint64_t since_us;               /* last level change */
    uint64_t seen_us[LEVELS];        /* when this level or higher was last seen, if has_seen */
    bool has_seen[LEVELS];
    uint64_t next_us; /* capped clock: no timeout before this */
    /* Whether only the link to a missing member seems stalled. The owner sets both; NULL: never. */
    bool (*is_stalled)(const void *context, uint32_t member);
    const void *context;
};

/* Starts connected, with no vacant places and THRESHOLD_DEFAULT. Checks that `members` is 1 .. MEMBERS_MAX and
 * `reach_us` is not 0. */
void monitor_init(struct monitor *monitor, uint32_t members, uint32_t self, uint64_t reach_us, uint64_t now_us);
/* Adds vacant places, up to `members`. */
void monitor_widen(struct monitor *monitor, uint32_t members);
/* Sets the vacant places and the group's threshold. A new member gets the same grace period as after a start. */
void monitor_set_group(struct monitor *monitor, const struct member_set *absent, struct threshold base,
                       uint64_t now_us);
/* Something authenticated came from `member`. O(1). */
void monitor_heard(struct monitor *monitor, uint32_t member, uint64_t now_us);
/* How long `member` has been silent, on the capped clock, which discounts our own long turns. 0 for a vacant
 * place: one who has left is still heard for a while, but nothing is expected of it. O(1). */
uint64_t monitor_silence_us(const struct monitor *monitor, uint32_t member, uint64_t now_us);
/* Starts a turn of the loop; all frames that arrived before the previous one must have been read. Call once per turn,
 * by monitor_deadline_us. True if the level changed. O(1), or O(n) while somebody is missing, on a possible
 * timeout or after a long turn. */
bool monitor_tick(struct monitor *monitor, uint64_t now_us);
/* The deadline for monitor_tick; now, if one more turn is needed to confirm a timeout. */
uint64_t monitor_deadline_us(const struct monitor *monitor);

/* When a worse level was last seen, or else the start. A level announced before a restart stands until
 * MONITOR_HEAL_US after that. */
uint64_t monitor_calm_since_us(const struct monitor *monitor);

#endif
