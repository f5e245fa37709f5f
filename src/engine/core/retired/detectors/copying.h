/* Detects members who repeat reports they have seen (src/engine/core/retired/README.md, "Detectors").
 *
 * A report is a repeat if its author had provably seen another member report the same vector. sealed_report.copied,
 * from the lane's deps, also covers equal contents, so the vectors are compared again here. If evidence has few
 * distinct values everyone repeats someone, and late reporters have seen everything. Repeats are therefore compared
 * with the usual rate of equal reports, in any order:
 *
 *     base = the largest of   m, the share of the other reports that equal one of the others
 *                             M, the running mean of that share over panels (window 64)
 *                             3 p, p the share of equal pairs among the other reports
 *     S <- min(max(0, S + [repeat] - base - 1/4), 5/4 h)       a CUSUM (Page 1954), per member
 *
 * An honest member whose rate of equal reports is at most base + 1/8 has, by Hoeffding's lemma, E exp(S's
 * step) <= 1: [repeat] lies in [0, 1], so ln E exp([repeat] - its mean) <= 1/8. So h = ln(A n) gives an in-control run
 * length of at least A panels for the group (retired/detectors/cusum.h). With two labels 3 p is at least 1 in each panel of 4
 * reports or more, and no sum ever leaves 0. With continuous evidence base is near 0 and a lone copier is caught after
 * ln(A n) / (3/4) repeats.
 *
 * It misses copies altered by a quantum (see collusion), and groups so large that copying is the norm. Equality uses
 * a 32-bit hash; a collision raises the base no more than simply reporting an equal vector would. */
#ifndef STANDING_COPYING_H
#define STANDING_COPYING_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "base/outlet.h"
#include "retired/detectors/sealed_panel.h"

struct copying_detector {
    uint32_t members; /* places */
    uint32_t heads;   /* occupied places */
    uint32_t panels;  /* so far, at most the window of `usual` */
    int32_t usual;    /* M, 16 fractional bits; begins at 1 with the weight of 4 panels */
    int32_t *sum;     /* S of each member, 16 fractional bits */
};

size_t copying_bytes(uint32_t members);
/* `zeroed_memory` is aligned to 16 bytes and outlives `copying`. */
void copying_init(struct copying_detector *copying, void *zeroed_memory, uint32_t members);
/* Clears a removed member's state. */
void copying_forget(struct copying_detector *copying, uint32_t member);
/* Sets the number of occupied places; initially all are. */
void copying_resize(struct copying_detector *copying, uint32_t heads);
/* Moves to zeroed memory for more places, which start empty. */
void copying_widen(struct copying_detector *copying, void *memory, uint32_t members);
/* Skips panels with fewer than 4 reports, too few for a base rate. O(k + reports) per report. */
void copying_on_panel(struct copying_detector *copying, const struct sealed_panel *sealed);
/* S/h with 16 fractional bits, at most 5/4. O(1). */
uint32_t copying_ratio(const struct copying_detector *copying, uint32_t member, bool enhanced);

/* For snapshots. Load into a freshly initialised detector; failure leaves it unusable. */
void copying_save(const struct copying_detector *copying, struct outlet *outlet);
enum status copying_load(struct copying_detector *copying, struct reader *reader) MUST_USE;

#endif
