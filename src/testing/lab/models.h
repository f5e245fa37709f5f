/* A bound that holds on coins may fail on real models, which are overconfident and err together. So this plays a table of their
 * predictions through a calibrated jury in the state machine: honestly, and then with every set of f members lying. The liars know
 * the truth and all ballots, and claim the highest odds for the wrong answer that is nearest to a verdict. */
#ifndef LAB_MODELS_H
#define LAB_MODELS_H

#include "conformal/guess.h"

enum { MODELS_MEMBERS_MAX = 10 };

/* Borrowed. */
struct models_table {
    uint32_t members; /* from MEMBERS_MIN */
    uint32_t classes;
    uint32_t rows;
    uint32_t known; /* the first rows, on which each member calibrates; the others are the cases */
    const struct conformal_guess *guesses; /* [row * members + member] */
    const uint32_t *truths;
};

struct models_outcome {
    uint32_t decided, wrong;   /* while nobody lies */
    uint32_t wrong_with_liars; /* of the worst set */
};

struct models_outcome models_attack(const struct models_table *table, uint32_t one_in);

#endif
