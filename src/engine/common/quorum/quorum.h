/* Quorum arithmetic: how many members or how much weight a threshold t requires, and what it tolerates.
 *
 * With n members and q = ceil(n * t), any two quorums share at least 2q - n members. With fewer liars than that,
 * conflicting decisions cannot both get a quorum (safe). With at most n - q missing, a quorum remains (live). t > 2/3
 * keeps the group safe even if a third lie.
 *
 * All arithmetic is exact, in integers. Only this room counts members or weight. */
#ifndef QUORUM_QUORUM_H
#define QUORUM_QUORUM_H

#include <stdbool.h>
#include <stdint.h>

#include "base/bytes.h"
#include "base/limits.h"
#include "base/status.h"

/* A share of the members, or of their weight: numerator / denominator. */
struct threshold {
    uint32_t numerator;
    uint32_t denominator;
};

#define THRESHOLD_DEFAULT         ((struct threshold){3, 4})
#define THRESHOLD_DENOMINATOR_MAX 1000

/* STATUS_BAD_VALUE unless 2/3 < t <= 1 and the denominator is 1 .. THRESHOLD_DENOMINATOR_MAX. It need not be in
 * lowest terms. */
enum status threshold_check(struct threshold threshold) MUST_USE;

/* Reads "3/4": two decimal numbers without sign, space or leading zero. STATUS_BAD_FORMAT for any other text,
 * STATUS_BAD_VALUE when threshold_check refuses the value. The numbers are kept as written. */
enum status threshold_parse(struct slice text, struct threshold *ret_threshold) MUST_USE;

/* Three-way comparison by value: 3/4 equals 6/8. */
int threshold_compare(struct threshold a, struct threshold b);

/* The threshold during a partition: min(9/10, base + 15/100) in lowest terms, or `base` unchanged if it is 9/10 or
 * more. If the denominator would exceed THRESHOLD_DENOMINATOR_MAX, the sum is rounded up to a thousandth, so the
 * result always passes threshold_check. */
struct threshold threshold_raised(struct threshold base);

/* Below, n must be 1 .. MEMBERS_MAX and `threshold`, raised or not, must pass threshold_check. */

/* q = ceil(n * t). */
uint32_t quorum_size(uint32_t n, struct threshold threshold);
/* The minimum overlap of two quorums: 2q - n. */
uint32_t quorum_available(uint32_t n, struct threshold threshold);
/* Liars tolerated without conflicting decisions: the largest f < 2q - n. */
uint32_t quorum_safe(uint32_t n, struct threshold threshold);
/* Members that may be missing while the others still decide: n - q. */
uint32_t quorum_live(uint32_t n, struct threshold threshold);

/* A small group has fewer than four members. Every threshold then asks for all of them. */
static inline bool quorum_is_small(uint32_t n) { return n < MEMBERS_MIN; }
/* The most members that are fewer than a third; at least n - q, whatever the threshold. */
static inline uint32_t quorum_minority(uint32_t n) { return (n - 1) / 3; }
/* Whether `heads` distinct members, no more than n, are a quorum of n. */
bool quorum_met(uint32_t heads, uint32_t n, struct threshold threshold);
/* Whether weight / total >= t, exactly, for all 64-bit values. False if `total` is 0. */
bool quorum_weight_met(uint64_t weight, uint64_t total, struct threshold threshold);

#endif
