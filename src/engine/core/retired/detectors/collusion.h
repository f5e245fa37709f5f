/* Detects members whose residuals move together (src/engine/core/retired/README.md, "Detectors").
 *
 * Each report yields its leave-one-out residual for one hypothesis. With two hypotheses that is the top one, which
 * the other mirrors. With more, panels alternate between the top and each rival in turn, so a push for one rival
 * shows at full strength on its turn. Using whole vectors would multiply the cost per pair by k.
 *
 * Residuals are clipped at two spreads. A spread is 1.4826 times the running median of all |residuals|, tracked in
 * steps of 1/32; a minority can only shift a median to another honest quantile. The member's own mean is subtracted,
 * separately for even and odd tops and for tops and rivals. This removes skill and label bias, which honest members
 * share.
 *
 * It misses constant pushes (see drift), members that take turns pushing, and correlation below 1/16 + 2/(n - 1),
 * which honest members of unequal skill also show. Copying an honest member's residuals makes it look like an
 * accomplice, but suspicion is always bounded. */
#ifndef STANDING_COLLUSION_H
#define STANDING_COLLUSION_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "base/outlet.h"
#include "retired/detectors/pairs.h"
#include "retired/detectors/sealed_panel.h"

struct collusion {
    struct pairs pairs;
    int32_t typical; /* running median of |residual| / cap, 16 fractional bits */
    uint32_t turn;   /* panels so far, modulo twice the rivals of the last one */
};

size_t collusion_bytes(uint32_t members);
/* `zeroed_memory` is aligned to 16 bytes and outlives `collusion`. */
void collusion_init(struct collusion *collusion, void *zeroed_memory, uint32_t members);
/* Clears a removed member's state. */
void collusion_forget(struct collusion *collusion, uint32_t member);
/* Sets the number of occupied places; initially all are. */
void collusion_resize(struct collusion *collusion, uint32_t heads);
/* Moves to zeroed memory for more places, which start empty. */
void collusion_widen(struct collusion *collusion, void *memory, uint32_t members);
/* O(1) per report; all pairs are evaluated every 64 panels (retired/detectors/pairs.h). */
void collusion_on_panel(struct collusion *collusion, const struct sealed_panel *sealed);
/* S/h with 16 fractional bits, at most 5/4. O(1). */
uint32_t collusion_ratio(const struct collusion *collusion, uint32_t member, bool enhanced);
/* The lowest member in this one's cluster of flagged pairs; itself if alone. For display only. */
uint32_t collusion_cluster(const struct collusion *collusion, uint32_t member);

/* For snapshots. Load into a freshly initialised detector; failure leaves it unusable. */
void collusion_save(const struct collusion *collusion, struct outlet *outlet);
enum status collusion_load(struct collusion *collusion, struct reader *reader) MUST_USE;

#endif
