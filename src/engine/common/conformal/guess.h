/* Models state their confidence as probabilities, as logarithms, beside a label, or not at all. A guess is what all of
 * these have in common: an answer, and a gap by which it can be ranked among the same model's other answers. */
#ifndef CONFORMAL_GUESS_H
#define CONFORMAL_GUESS_H

#include <stdbool.h>
#include <stdint.h>

struct conformal_guess {
    double gap;     /* to six decimals, from 0 to infinity; 0 abstains */
    int32_t answer; /* the index of a class; negative: the row can't be read */
};

enum conformal_scale { CONFORMAL_PROBABILITIES, CONFORMAL_LOGARITHMS };

/* The first of the likeliest classes, of at least two, and its natural logarithm less the next one's. Only ratios of
 * probabilities and differences of logarithms matter. A row can't be read if it has NaN, or a negative or infinite probability, or if it
 * calls every class impossible. */
struct conformal_guess conformal_guess_scores(const double *scores, uint32_t classes, enum conformal_scale scale);

/* That gap, from the two highest scores of a row that can be read. */
double conformal_gap(double best, double second, enum conformal_scale scale);

/* The confidence is the gap. It can't be read if it is NaN or negative. */
struct conformal_guess conformal_guess_confident(int32_t label, double confidence);

/* Bare labels all have one gap, so their odds are the judge's plain record. */
static inline struct conformal_guess conformal_guess_label(int32_t label) {
    return (struct conformal_guess){1, label};
}

static inline bool conformal_guess_abstains(struct conformal_guess guess) {
    return guess.answer < 0 || !(guess.gap > 0);
}

/* A table by bins saves most of a search among gaps. A larger gap is never in a lower bin. */
enum { CONFORMAL_BINS = 8192, CONFORMAL_BINS_PER_NAT = 512 };
static inline uint32_t conformal_bin(double gap) {
    const double bin = gap * CONFORMAL_BINS_PER_NAT;
    return (uint32_t)(bin < CONFORMAL_BINS - 1 ? bin : CONFORMAL_BINS - 1);
}

#endif
