/* Liars against pools, and against the weights that canaries and challenges give (README.md, "Pools and weights").
 *
 * One group answers question after question on the real machine. An honest member asks them, and every fourth is a canary. The liars
 * know the truth. */
#ifndef LAB_POOLS_H
#define LAB_POOLS_H

#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>

enum pools_attack {
    POOLS_IDLE,
    POOLS_GROSS_LIE,
    POOLS_BIAS,
    POOLS_DRIP,
    POOLS_SIGN_FLIP,
    POOLS_SILENCE,
    POOLS_FLOOD,
    POOLS_COPIED_ANSWERS,
    POOLS_FALSE_CANARIES,
    POOLS_ATTACKS
};

struct pools_play {
    enum pools_attack attack;
    uint32_t members;    /* MEMBERS_MIN .. MEMBERS_MAX */
    uint32_t liars;      /* fewer than half */
    uint32_t hypotheses; /* 2 .. 4 */
    uint32_t questions;
    uint32_t rounds;  /* a question ends with its verdict, or after so many reports of each member */
    bool by_support;  /* a verdict needs a support above floor((n - 1) / 3) instead of the default margin */
    bool is_endless;  /* no lead decides */
    bool is_uncapped; /* the cap is as large as it can be */
    uint64_t seed;    /* gives the same honest evidence under every attack */
};

struct pools_outcome {
    uint32_t right;
    uint32_t wrong;
    uint32_t overrated;     /* wrong, with a margin or support above the number of liars */
    uint32_t unlike_sum;    /* beliefs that are not the exact sum of the reports */
    uint32_t loaded;        /* questions that a liar asked, which no other figure counts */
    uint32_t loaded_won;    /* of those, decided as its prior says */
    double liars_share;     /* of all weight, the highest at any time */
    double liars_weight;    /* their mean at the end, of 1 */
    uint32_t lowest_honest; /* weight at any time, of 65536 */
    /* Of the truth over the liars' answer in the last question, in quanta; with two hypotheses, also its interval for n - q members. */
    int64_t lead;
    int64_t lowest_lead;
    int64_t highest_lead;
};

struct pools_outcome pools_run(const struct pools_play *play);

/* Whether it keeps the bounds that hold while fewer than a third lie. */
bool pools_outcome_holds(const struct pools_outcome *outcome);

/* Plays every attack by floor((n - 1) / 3) liars. Returns how many break a bound. */
uint32_t pools_print_table(FILE *out, uint32_t members, bool is_full, uint64_t seed);

enum { POOLS_ROUNDS = 16, POOLS_WEIGHT_MIN = 65536 / 5 };

#endif
