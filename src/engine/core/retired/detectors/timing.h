/* Detects members that report together unusually often (src/engine/core/retired/README.md, "Detectors").
 *
 * A report's value is its rank in the panel, from -1 (first) to 1 (last), with ties sharing their mean rank. Ranks
 * remove panel-wide effects, such as a slow day, which would make habitually late members look like accomplices. Each
 * member's own mean is subtracted, since always being late is not collusion. If all report in the same 1/65536 of the
 * window, all ranks are 0.
 *
 * Honest members may share a feed or office hours, so a correlation of 1/8 + 2/(n - 1) is allowed. It misses liars
 * that keep a fixed rank or add independent jitter, but they then gain nothing from timing. Times are self-reported;
 * a false one only hides the reporter's timing.
 *
 * Panels must be independent draws, so standing.c passes only one of those that were uploaded together. */
#ifndef STANDING_TIMING_H
#define STANDING_TIMING_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "base/outlet.h"
#include "retired/detectors/pairs.h"
#include "retired/detectors/sealed_panel.h"

struct timing {
    struct pairs pairs;
};

size_t timing_bytes(uint32_t members);
/* `zeroed_memory` is aligned to 16 bytes and outlives `timing`. */
void timing_init(struct timing *timing, void *zeroed_memory, uint32_t members);
/* Clears a removed member's state. */
void timing_forget(struct timing *timing, uint32_t member);
/* Sets the number of occupied places; initially all are. */
void timing_resize(struct timing *timing, uint32_t heads);
/* Moves to zeroed memory for more places, which start empty. */
void timing_widen(struct timing *timing, void *memory, uint32_t members);
/* Skips panels with fewer than 3 reports. O(reports) comparisons per report; all pairs are evaluated every 64 panels
 * (retired/detectors/pairs.h). */
void timing_on_panel(struct timing *timing, const struct sealed_panel *sealed);
/* S/h with 16 fractional bits, at most 5/4. O(1). */
uint32_t timing_ratio(const struct timing *timing, uint32_t member, bool enhanced);

/* For snapshots. Load into a freshly initialised detector; failure leaves it unusable. */
void timing_save(const struct timing *timing, struct outlet *outlet);
enum status timing_load(struct timing *timing, struct reader *reader) MUST_USE;

#endif
