/* Detects members who push in one direction over a long time (src/engine/core/retired/README.md, "Detectors").
 *
 * A two-sided CUSUM (Page 1954) of residuals in two frames: per hypothesis, which shows a constant push, and relative
 * to the outcome, which shows members that always oppose it. In each frame there are two scales, with reference
 * k = 3/10 for large biases and k = 1/10 for small ones:
 *
 *     S <- max(0, S + theta * (y - m - k))        and the same for -(y - m)
 *
 * - y in [-1, 1] is the residual in units of the cap. The outcome is that of the others: for each report the hypothesis
 *   that leads without it.
 * - m is a typical member's residual: the median over the group of running means. It is 0 without liars;
 *   with them it follows the shift of the location, so that the liars' sums grow and the honest members'
 *   sums do not. Fewer than half of the members cannot move it out of the honest members' range.
 * - theta(v) is the largest that is safe for any residual of variance v (Bennett's two-point distribution,
 *   scripts/detector-constants), with v the larger of the member's own running variance and the median of the group's.
 *   Increments are in nats, so the sum stays valid when v changes.
 *
 * Towards the outcome only the fast scale applies, because skilled members also lean slightly that way.
 *
 * S is capped at 5/4 of the threshold ln(A * J). J counts, for each of n members, 3 streams for the outcome and 4 per
 * hypothesis (only one hypothesis for k = 2, by symmetry). S changes only when the member reports. */
#ifndef STANDING_DRIFT_H
#define STANDING_DRIFT_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "base/outlet.h"
#include "retired/detectors/sealed_panel.h"

/* The outcome, then the hypotheses. */
#define DRIFT_FRAMES (1 + HYPOTHESES_MAX)

struct drift {
    uint32_t members; /* places */
    uint32_t heads;   /* occupied places */
    uint32_t frames;  /* the most used by any panel so far */
    uint32_t panels;
    int32_t threshold;              /* for the normal run length */
    int32_t offset[DRIFT_FRAMES];   /* m, 16 fractional bits */
    int32_t variance[DRIFT_FRAMES]; /* the group's, 16 fractional bits */
    int32_t *streams;
};

/* Memory for one family: 28 bytes per member and frame. */
size_t drift_bytes(uint32_t members);
/* `memory` is zeroed, aligned to 16 bytes, and outlives the drift. Only frames that occur are touched. */
void drift_init(struct drift *drift, void *memory, uint32_t members);
/* Clears a removed member's state. */
void drift_forget(struct drift *drift, uint32_t member);
/* Sets the number of occupied places; initially all are. */
void drift_resize(struct drift *drift, uint32_t heads);
/* Moves to zeroed memory for more places, which start empty. */
void drift_widen(struct drift *drift, void *memory, uint32_t members);
/* O(k) per report, about 20 ns per frame, plus two medians per frame every GROUP_INTERVAL panels. */
void drift_on_panel(struct drift *drift, const struct sealed_panel *sealed);
/* The largest S/h of the member, 16 fractional bits, at most 5/4. O(k). */
uint32_t drift_ratio(const struct drift *drift, uint32_t member, bool enhanced);

/* For snapshots. Load into a freshly initialised detector; failure leaves it unusable. */
void drift_save(const struct drift *drift, struct outlet *outlet);
enum status drift_load(struct drift *drift, struct reader *reader) MUST_USE;

#endif
