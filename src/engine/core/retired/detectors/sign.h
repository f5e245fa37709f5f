/* Detects members whose residuals, however small, nearly always have the same sign (src/engine/core/retired/README.md, "Detectors").
 *
 * A member that copies the group and adds a little escapes drift, but its residuals all have one sign. A CUSUM of
 * signs finds such runs, even with occasional breaks:
 *
 *     S <- max(0, S + theta * (hit - reference)),        hit = 1 for the watched sign, 0 for the other
 *
 * where p is that sign's share in this panel, reference = p + 3/4 (1 - p), and theta exactly solves E exp(theta (hit
 * - reference)) = 1 for hits of probability p (scripts/detector-constants). Given the share, exchangeable members
 * each hit with probability p, whatever the evidence. So the test is exact, and easy panels make nobody suspicious.
 * At p = 1/2 a hit adds 0.69 nats, so an unbroken run raises an alarm when p^length falls below 1 / (A J), and a miss
 * cancels seven hits.
 *
 * A share below 1/2 counts as 1/2, so that liars who skew the shares can't make honest members' signs count for more.
 * Zero residuals are ignored, as are panels with fewer than four nonzero ones.
 *
 * Frames: both signs for each hypothesis (only one for k = 2), and the sign against the outcome, since skilled
 * members lean towards it. J = n * (2 per hypothesis + 1). */
#ifndef STANDING_SIGN_H
#define STANDING_SIGN_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "base/outlet.h"
#include "retired/detectors/sealed_panel.h"

/* The outcome, then the hypotheses. */
#define SIGN_FRAMES (1 + HYPOTHESES_MAX)

struct sign {
    uint32_t members;  /* places */
    uint32_t heads;    /* occupied places */
    uint32_t frames;   /* the most used by any panel so far */
    int32_t threshold; /* for the normal run length */
    int32_t *sums;
};

/* Memory for one family: 8 bytes per member and frame. */
size_t sign_bytes(uint32_t members);
/* `memory` is zeroed, aligned to 16 bytes, and outlives the sign. Only frames that occur are touched. */
void sign_init(struct sign *sign, void *memory, uint32_t members);
/* Clears a removed member's state. */
void sign_forget(struct sign *sign, uint32_t member);
/* Sets the number of occupied places; initially all are. */
void sign_resize(struct sign *sign, uint32_t heads);
/* Moves to zeroed memory for more places, which start empty. */
void sign_widen(struct sign *sign, void *memory, uint32_t members);
/* O(k) per report. */
void sign_on_panel(struct sign *sign, const struct sealed_panel *sealed);
/* The largest S/h of the member, 16 fractional bits, at most 5/4. O(k). */
uint32_t sign_ratio(const struct sign *sign, uint32_t member, bool enhanced);

/* For snapshots. Load into a freshly initialised detector; failure leaves it unusable. */
void sign_save(const struct sign *sign, struct outlet *outlet);
enum status sign_load(struct sign *sign, struct reader *reader) MUST_USE;

#endif
