/* The attack on rounding: five of sixteen members shift a great many reports by the same tiny amount, from 1e-13
 * nat up. Measures the effect on the real machine, and what an operator would see
 * (README.md, "Tiny lies"). */
#ifndef LAB_PRECISION_H
#define LAB_PRECISION_H

#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>

enum { PRECISION_MEMBERS = 16, PRECISION_LIARS = 5 };

/* A pool. Each liar has `pieces` items whose honest sum is the cap, so every shift shows. The others report one
 * nat. */
struct precision_pool {
    int64_t amount; /* quanta per piece, against the truth */
    int64_t lead;   /* of the truth, quanta */
    int64_t sum;    /* the same by a plain sum of all pieces */
    uint32_t status;
    uint32_t margin;
    uint32_t alarms;
    uint32_t lowest_weight; /* of a liar at the end, of 65536 */
    int64_t low;            /* the machine's safe interval for the lead, */
    int64_t high;           /* which covers 7 members */
};
void precision_pool(int64_t amount, uint32_t pieces, struct precision_pool *ret_row);

/* Panels: the liars shift their report on every observation. */
struct precision_panel {
    int64_t amount;
    double moved;       /* shift of the lead per observation in an endless question, quanta */
    uint64_t sum_wrong; /* questions that ended with a plain sum wrong by decide-at */
    uint64_t right;
    uint64_t wrong;
    uint64_t undecided;
    uint64_t first_alarm; /* median over liars, in observations; UINT64_MAX: most were undetected */
    double weight;        /* of a liar at the end, of 1 */
};
void precision_panel(int64_t amount, uint64_t panels, struct precision_panel *ret_row);

/* Prints both tables and returns how many rows violate README.md. The optional `at` is called before each
 * row. */
uint32_t precision_run(FILE *out, bool is_full, void (*at)(void *context, const char *what), void *context);
uint32_t precision_rows(void);

#endif
