/* Finds pairs of members that are more correlated than the rest. Used for collusion and timing (docs/trust/belief.md,
 * "Detectors").
 *
 * Every panel gives each reporter one value x in spreads, bounded by a limit and centred by the reporter's own running
 * mean (one for each slot, so that skill and a constant bias, which drift sees, do not count as agreement). Panels
 * are collected in blocks of 64. At the end of a block the products of all pairs enter exponentially weighted means on
 * two scales, of about 256 panels (recent effects) and about 2048 (weak effects), over the panels on which both
 * reported; and all pairs are re-evaluated:
 *
 *     c_ij = EW mean of x_i * x_j        V_i = c_ii        v = median of the V_i
 *     m = median of all c_ij             r_i = median over j of c_ij, less m
 *     e_ij = (c_ij - m - max(0, r_i + r_j)) / max(v, (V_i + V_j) / 2, 1/16) - allowance
 *
 * The medians remove what all pairs, or all of a member's pairs, share through the common location. If liars move it,
 * all honest residuals move the other way together, and without r_i honest pairs would stand out. The allowance
 * covers the remaining correlation between honest members of unequal skill, which falls as 1/n. The denominator stops
 * a noisy pair from standing out by its own noise, or a precise pair by that of the location.
 *
 * The surprise S is -ln of the probability that the mean of W panels of honest products reaches e (Bernstein's
 * inequality; Boucheron, Lugosi & Massart 2013, 2.8), with g the sum of the squared weights of the mean times W, kappa
 * how much more the products of a panel vary than independent steady values would, and B the largest product:
 *
 *     pair:  S = W e^2 / (2 (g kappa + B e / 3)) - ln(4 (n - 1))
 *     star:  S = W (sum of the k largest e of a row)^2 / (2 k g kappa B) - ln C(n - 1, k) - ln(4 (n - 1)),
 *            k = 2, 4, 8 .. (n - 1)/2
 *
 * The star finds a coalition whose every pair stays below the pair's threshold; B (Hoeffding 1963) and the binomial
 * (a union bound over all subsets of size k) make it hold for the largest of many. The last term corrects for the
 * tests that a member takes part in, two with each other member on two scales. Its S is the largest of them and h =
 * ln(A n), as for every detector: by Bonferroni the chance of any alarm within A panels, A/64 evaluations, is at most
 * 1/128.
 *
 * Pairs with a weighted count of fewer than 64 common panels are ignored. In integers: values have 11 fractional
 * bits, products 22, shares 16. Cost: O(1) per value; an evaluation is O(n^2) multiplications of 64 int16 and O(n^2)
 * divisions, amortised over 64 panels. */
#ifndef STANDING_PAIRS_H
#define STANDING_PAIRS_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "base/outlet.h"
#include "retired/detectors/sealed_panel.h"

/* Panels per block: one per bit of a word. */
#define PAIRS_BLOCK 64
/* One spread; values are limited to at most two. */
#define PAIRS_SPREAD    2048
#define PAIRS_VALUE_MAX (2 * PAIRS_SPREAD)
/* Separate centring means per member. */
#define PAIRS_SLOTS  4
#define PAIRS_SCALES 2

/* One time scale. Arrays are triangular: row i holds j = 0 .. i, including the diagonal. */
struct pairs_scale {
    int32_t *product; /* EW sum of x_i x_j over a block, divided by 64 */
    int32_t *common;  /* EW sum of panels with both, 8 fractional bits */
    int64_t panels;   /* EW sum of panels, 8 fractional bits */
    int64_t square;   /* EW sum of a panel's mean of x^2, 14 fractional bits */
    int64_t fourth;   /* EW sum of a panel's mean of (x_i x_j)^2, 28 fractional bits */
};

struct pairs {
    uint32_t members;   /* places */
    uint32_t heads;     /* occupied places */
    uint32_t own;       /* the allowance passed to pairs_init */
    uint32_t allowance; /* including the term for n; 16 fractional bits */
    uint32_t panels;    /* in the open block, below PAIRS_BLOCK */
    int32_t limit;      /* bound on |x| in this block; older bounds decay */
    int32_t *mean;      /* mean[member][slot], 8 fractional bits beyond those of a value */
    uint8_t *count;     /* values in each mean, at most 64 */
    int16_t *value;     /* value[member][panel]; 0 where absent */
    uint64_t *present;  /* one bit a panel */
    struct pairs_scale scale[PAIRS_SCALES];
    int32_t *excess;      /* triangular scratch */
    int32_t *surprise;    /* each member's latest S, 16 fractional bits */
    uint16_t *cluster;    /* lowest member connected by flagged pairs at the last evaluation */
    int32_t star_cost[8]; /* ln C(n - 1, m), m = 2^level; 16 fractional bits */
};

/* 20 bytes per pair and 162 per member. */
size_t pairs_bytes(uint32_t members);
/* `zeroed_memory` is aligned to 16 bytes and outlives `pairs`. allowance: what honest pairs may show, 16 fractional
 * bits, to which 2/(n - 1) + 3/(n - 1)^2 is added. */
void pairs_init(struct pairs *pairs, void *zeroed_memory, uint32_t members, uint32_t allowance);

/* Clears a removed member's state, including its pairs. O(n). */
void pairs_forget(struct pairs *pairs, uint32_t member);
/* Sets the number of occupied places; initially all are. */
void pairs_resize(struct pairs *pairs, uint32_t heads);
/* Moves to zeroed memory for more places, which start empty. */
void pairs_widen(struct pairs *pairs, void *memory, uint32_t members);

/* Adds a value to the current panel, at most once per member. |value| <= limit <= PAIRS_VALUE_MAX, and it is clamped
 * to the limit again after centring. slot < PAIRS_SLOTS. */
void pairs_add(struct pairs *pairs, uint32_t member, int32_t value, int32_t limit, uint32_t slot);
/* Ends the panel; evaluates all pairs every PAIRS_BLOCK panels. */
void pairs_end_panel(struct pairs *pairs);

/* S/h at the last evaluation, at most 5/4. */
uint32_t pairs_ratio(const struct pairs *pairs, uint32_t member, bool enhanced);
/* The smallest member of the connected component of flagged pairs (S >= h, not enhanced), itself when alone. The
 * centre of a flagged star is paired with those that show at least half of the star's mean. */
uint32_t pairs_cluster(const struct pairs *pairs, uint32_t member);

/* Same contract as the detectors' save and load. */
void pairs_save(const struct pairs *pairs, struct outlet *outlet);
enum status pairs_load(struct pairs *pairs, struct reader *reader) MUST_USE;

#endif
