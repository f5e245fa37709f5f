/* Estimates this member's clock skew from the timestamps on other members' batches (docs/protocol.md 2).
 *
 * A batch that comes unasked was written a moment ago: its date beside the moment of its arrival is its author's clock, less the time that it
 * took. Delays make a clock look behind and never ahead, so of several batches within CLOCKS_SPAN_US the one that is furthest ahead
 * counts. The answer is that of the middle member: it takes half of the others to be wrong, or lying, to call a good clock bad.
 * Nothing that members agree on depends on it.
 *
 * Invariant: what is kept is the others' time on this member's monotonic clock, so an own clock that is set right is right at once. */
#ifndef PARTITION_CLOCKS_H
#define PARTITION_CLOCKS_H

#include "quorum/tally.h"

#define CLOCKS_SPAN_US UINT64_C(60000000)

struct clocks {
    struct member_set known;
    int64_t ahead_us[MEMBERS_MAX]; /* its wall clock less our monotonic one */
    uint64_t heard_us[MEMBERS_MAX];
};

/* A batch dated `dated_us` came from its author, who was not asked for it. All zeros are the beginning. */
void clocks_heard(struct clocks *clocks, uint32_t member, uint64_t dated_us, uint64_t mono_us);
/* How far this member's clock, which says `wall_us`, is ahead of the others'; negative: behind. False, and nothing is known, unless a
 * batch of at least half of `others` came: the other members of the group as it is. */
bool clocks_ahead_us(const struct clocks *clocks, const struct member_set *others, uint64_t mono_us, uint64_t wall_us,
                     int64_t *ret_ahead_us);
/* How far a date may be ahead of the monotonic clock so that `takers` members, this one among them, have it behind them: by the clocks of
 * `others`, those who may take it. Nobody knows more of whoever sent no batch: it has any date behind it. */
int64_t clocks_taken_us(const struct clocks *clocks, const struct member_set *others, uint32_t takers);

#endif
