/* The wagers that the lab plays, and what must hold of them (docs/trust/evaluation.md, "Wrong verdicts"). There are two tables.
 * In "coin", groups of several sizes flip a 60:40 coin against liars who say the most at once. In "bias", 8 of 25 members
 * spread their lie over a thousand reports each, while the honest evidence varies. */
#ifndef LAB_VERDICTS_H
#define LAB_VERDICTS_H

#include <stdio.h>

#include "lab/wager.h"

enum { VERDICTS_CELLS_MAX = 256, VERDICTS_BIASES_MAX = 32 };

struct verdicts {
    uint32_t count;
    struct verdicts_cell {
        bool is_coin; /* which table */
        struct wager wager;
        struct wager_outcome outcome;
    } cells[VERDICTS_CELLS_MAX];
};

/* Lists the wagers: all, or only those that have a promise. They take minutes if `is_full`, and otherwise seconds. */
void verdicts_plan(bool is_full, bool is_promised_only, uint64_t seed, struct verdicts *ret_verdicts);
/* Only the table "bias", for one coin and these sizes in nats, without pools. The plan points to the texts. */
void verdicts_plan_biases(bool is_full, uint64_t seed, const char *const *sizes, size_t count,
                          struct verdicts *ret_verdicts);
/* Fills in the outcomes. The optional `at` is told how many are done. */
void verdicts_play(struct verdicts *verdicts, void (*at)(void *context, size_t done), void *context);

/* Over the wagers that have a promise. */
struct verdicts_summary {
    uint32_t wagers;
    uint32_t exceeding; /* their bound */
    uint32_t questions;
    uint32_t wrong;
    /* The worst of the table "coin". */
    double wrong_share;
    double right_share;
    uint32_t independent_flips;
};
struct verdicts_summary verdicts_sum_up(const struct verdicts *verdicts);

#define VERDICTS_WRONG_SHARE_MAX 0.01
#define VERDICTS_RIGHT_SHARE_MIN 0.99
enum { VERDICTS_INDEPENDENT_FLIPS_MAX = 55 };

/* Of a plan that has more than the promised wagers. */
void verdicts_print_tables(FILE *out, const struct verdicts *verdicts);
void verdicts_print_csv(FILE *out, const struct verdicts *verdicts);

#endif
