/* The pure part of honesty challenges (docs/trust/protocol.md, section 7). The beacon selects 16 log leaves and a synthetic
 * panel. The answer is derived from the leaves' bytes, the panel's location and the member's number.
 *
 * The beacon is the hash of a newly finalized block, so answers can't be precomputed. Leaves enter as SHA-256(prefix
 * || beacon || bytes), so keeping only the Merkle hashes is not enough. An answer is bound to its member and can't be
 * copied.
 *
 * The caller computes the location with belief/huber.h, using the weights and cap given here. The answer includes the
 * exact fraction in lowest terms.
 *
 * Cost of an answer: 16 leaves hashed (a leaf is at most a batch header or a verdict, a few KiB), one location of 16
 * values, one short hash. Checking the answers of n members: the leaves and the location once, then n hashes of about
 * 600 bytes. */
#ifndef STANDING_CHALLENGE_H
#define STANDING_CHALLENGE_H

#include <stdint.h>

#include "base/bytes.h"
#include "base/limits.h"
#include "base/num.h"

#define CHALLENGE_LEAVES  16
#define CHALLENGE_MEMBERS 16
/* The panel's cap: 2 nats. Its values are spread over 8 nats to either side, so that some are clipped. */
#define CHALLENGE_CAP   (2 * QUANTA_PER_NAT)
#define CHALLENGE_RANGE (8 * QUANTA_PER_NAT)

/* The index of the i-th challenged leaf, for i < CHALLENGE_LEAVES. `size` >= 1 is the log size when the beacon's
 * block was executed (both checked). Leaves may repeat. Reducing 128 hash bits modulo the size biases the choice by
 * at most one part in 2^64. */
uint64_t challenge_leaf_index(const struct hash *beacon, uint64_t size, uint32_t i);

/* The panel: CHALLENGE_MEMBERS values in [-CHALLENGE_RANGE, CHALLENGE_RANGE] and weights in [1, 65536]. */
void challenge_panel(const struct hash *beacon, int64_t *ret_values, uint32_t *ret_weights);

/* The hashed leaves, shared by all members' answers. */
struct challenge_digest {
    struct hash beacon;
    struct hash leaves[CHALLENGE_LEAVES];
    uint32_t count;
};
void challenge_begin(struct challenge_digest *digest, const struct hash *beacon);
/* The raw bytes of the next leaf, in the order of challenge_leaf_index; exactly CHALLENGE_LEAVES times (checked). */
void challenge_add_leaf(struct challenge_digest *digest, struct slice leaf);
/* The answer of one member; may be called for many. numerator / denominator is the panel's location; the denominator
 * is positive (checked). */
void challenge_finish(const struct challenge_digest *digest, int128 numerator, int64_t denominator, uint32_t member,
                      struct hash *ret_answer);

#endif
