/* Shares out the penalties that rest on no proof, so that they can't be used to capture the weight (docs/trust/belief.md,
 * "Weight").
 *
 * Liars can lower an honest member's reputation with false canaries, and raise its suspicion by shadowing it. So with
 * F = floor((n - 1) / 3), whatever the reputations and suspicions are:
 * - at most F members lose weight, and each keeps a fifth;
 * - no F members, counting all with a proof against them, hold half of the weight. */
#ifndef STANDING_PENALTIES_H
#define STANDING_PENALTIES_H

#include <stdint.h>

/* A fifth, rounded up. */
#define PENALTIES_SHARE_MIN UINT32_C(13108)

/* A member with no proof against it. Fractions have 16 bits. */
struct penalty_case {
    uint32_t member;
    uint32_t weight;     /* in: from a half to 1, by its probation; out: after its penalty */
    uint32_t reputation; /* above 0 */
    uint32_t suspicion;  /* out: 0 if it is spared */
    uint32_t ratio;      /* of its most suspicious detector */
};

/* `count` of the group's `heads` members have no proof against them. */
void penalties_apply(struct penalty_case *cases, uint32_t count, uint32_t heads);

#endif
