/* Estimates this member's clock skew from the timestamps on other members' batches (docs/trust/protocol.md 2).
 *
 * An unsolicited batch is fresh, so its date shows its author's clock minus the transit time. Delay only makes a
 * clock look slow, so the sample furthest ahead within CLOCKS_SPAN_US counts. The result is the median over peers:
 * half must be wrong or lying to discredit a good clock. No agreed state depends on it.
 *
 * Invariant: samples are relative to our monotonic clock, so correcting our wall clock takes effect at once. */
#ifndef PARTITION_CLOCKS_H
#define PARTITION_CLOCKS_H

#include "quorum/tally.h"

#define CLOCKS_SPAN_US UINT64_C(60000000)

struct clocks {
    struct member_set known;
    int64_t ahead_us[MEMBERS_MAX]; /* its wall clock minus our monotonic one */
    uint64_t heard_us[MEMBERS_MAX];
};

/* Records an unsolicited batch received from its author. `clocks` starts zeroed. */
void clocks_heard(struct clocks *clocks, uint32_t member, uint64_t dated_us, uint64_t mono_us);
/* How far `wall_us` is ahead of the peers' clocks; negative if behind. False unless at least half of `others`, the
 * other current members, have been sampled. */
bool clocks_ahead_us(const struct clocks *clocks, const struct member_set *others, uint64_t mono_us, uint64_t wall_us,
                     int64_t *ret_ahead_us);
/* The latest date, relative to our monotonic clock, that is already past for `takers` members: this one and some of
 * `others`. Peers without a sample are assumed to accept any date. */
int64_t clocks_taken_us(const struct clocks *clocks, const struct member_set *others, uint32_t takers);

#endif
