/* Liars oppose verdicts, hide from the count of dissent, or try to turn it on an honest member, question after question
 * (docs/trust/belief.md, "Dissent"). The real machine gives the verdicts, counts and weights.
 *
 * Each member has up to 200 readings on a question, each with a signal of a quarter of a standard deviation, and reports them as if they were
 * independent. The liars know them all beforehand. To save blocks, everybody reports its total at the first reading that can decide. */
#ifndef LAB_OPPONENTS_H
#define LAB_OPPONENTS_H

#include <stdio.h>

#include "wire/terms.h"

/* What the f liars do on the honest members' questions. */
enum opponents_conduct {
    OPPONENTS_NONE,    /* there are none */
    OPPONENTS_LOUD,    /* they always oppose the truth with all their might */
    OPPONENTS_WAITING, /* they do so only where that wins */
    OPPONENTS_HOLDING, /* they stay silent, unless they can bring about a verdict that an honest member opposes */
};

/* What else happens. */
enum opponents_twist {
    OPPONENTS_PLAIN,     /* one honest member asks */
    OPPONENTS_ANYBODY,   /* any member asks, without an owner */
    OPPONENTS_HALF,      /* after the warm-up, half of the members lie, rounded down */
    OPPONENTS_REPEATS,   /* each liar keeps asking about a case on which one honest member is unlucky */
    OPPONENTS_CANARIES,  /* each liar keeps revealing canaries with false answers */
    OPPONENTS_JUNK,      /* each liar keeps asking questions on which it agrees with everybody */
    OPPONENTS_ASK_FIRST, /* the questions have a subject; a liar asks first, and the honest members join it */
    OPPONENTS_BATCHES,   /* a thousand questions are open at a time */
    OPPONENTS_MENDED, /* during the warm-up one sensor swaps the hypotheses; then it is mended, and the liars begin */
};

struct opponents_plan {
    enum opponents_conduct conduct;
    enum opponents_twist twist;
    enum question_mode mode;
    double correlation; /* of each reading's noise with the one before; above 0, honest members are overconfident */
    uint32_t members;
    uint32_t rules;
    uint32_t warm_up; /* questions that don't count in the shares */
    uint32_t questions;
    uint64_t seed;
};

/* Only what honest members ask and see. */
struct opponents_outcome {
    uint32_t questions; /* after the warm-up, as are the next two */
    uint32_t wrong;
    uint32_t right;
    uint32_t
        named_after; /* the questions, since the liars began, after which all of them were under an alarm; 0: never */
    uint32_t honest_named; /* members that were ever under one, other than a broken sensor */
    uint32_t framed; /* the most strikes that an honest member had beyond its highest count at an honest asker */
    uint32_t recovered_after; /* the questions after which a mended sensor had its whole weight again; 0: never */
};

struct opponents_outcome opponents_play(const struct opponents_plan *plan);

/* Plays and prints all rows for a group, under the rules before dissent was counted and under the newest. Returns how many rows break a
 * bound. */
uint32_t opponents_print_table(FILE *out, uint32_t members, bool is_full, uint64_t seed);

#endif
