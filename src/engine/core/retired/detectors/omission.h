/* Detects members who skip panels while their lane stays active (src/engine/core/retired/README.md, "Detectors").
 *
 * A CUSUM of missed panels
 *
 *     S <- max(0, S + theta * (missed - reference))
 *
 * with p the usual share of missed panels, reference = p + 1/4 (1 - p), and theta the exact solution of E exp(theta
 * (missed - reference)) = 1 for misses of probability p (scripts/detector-constants). p is the median over the group
 * of running shares, but at least 1/8: sensors fail in bursts, and a member may miss a panel in eight for ever
 * without suspicion. Panels missed by half or more of the active members are ignored.
 *
 * A member whose lane did not advance is absent, and its sum is unchanged. J = n. */
#ifndef STANDING_OMISSION_H
#define STANDING_OMISSION_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "base/outlet.h"
#include "retired/detectors/sealed_panel.h"

struct omission {
    uint32_t members; /* places */
    uint32_t heads;   /* occupied places */
    uint32_t panels;
    int32_t usual;  /* the group's share of missed panels, 16 fractional bits */
    int32_t *sum;   /* by member */
    int32_t *share; /* of missed panels, 24 fractional bits */
    int32_t *count; /* panels that the member reported on or missed */
};

/* Memory for one family: 12 bytes a member. */
size_t omission_bytes(uint32_t members);
/* `memory` is zeroed, aligned to 16 bytes, and outlives the omission. */
void omission_init(struct omission *omission, void *memory, uint32_t members);
/* Clears a removed member's state. */
void omission_forget(struct omission *omission, uint32_t member);
/* Sets the number of occupied places; initially all are. */
void omission_resize(struct omission *omission, uint32_t heads);
/* Moves to zeroed memory for more places, which start empty. */
void omission_widen(struct omission *omission, void *memory, uint32_t members);
/* O(n), plus every GROUP_INTERVAL panels a median. */
void omission_on_panel(struct omission *omission, const struct sealed_panel *sealed);
/* S/h of the member, 16 fractional bits, at most 5/4. O(1). */
uint32_t omission_ratio(const struct omission *omission, uint32_t member, bool enhanced);

/* For snapshots. Load into a freshly initialised detector; failure leaves it unusable. */
void omission_save(const struct omission *omission, struct outlet *outlet);
enum status omission_load(struct omission *omission, struct reader *reader) MUST_USE;

#endif
