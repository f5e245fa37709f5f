/* A vote names the likeliest class, and a rare class may never be that, however well a model tells it from the others. Divided by
 * the classes' **base rates**, probabilities say which class a case speaks for, as if all were equally common. */
#ifndef READER_BASE_RATES_H
#define READER_BASE_RATES_H

#include <jansson.h>

#include "base/limits.h"
#include "reader/evidence/prediction.h"
#include "reader/field/guide.h"

struct base_rates {
    uint32_t classes; /* 0: none are given */
    double shares[HYPOTHESES_MAX];
};

/* Whether it is CLASS=SHARE,... with shares between 0 and 1. */
bool base_rates_valid(const char *text);
/* Those of the guide, if any. One class may be left out, and has the rest. STATUS_BAD_VALUE. */
enum status base_rates_of(const struct guide *guide, const json_t *hypotheses, struct base_rates *ret_rates,
                          struct blame *ret_blame) MUST_USE;
/* Changes a prediction's numbers and its vote. `scores` are its own. STATUS_CONFLICT: it has no number for each class. */
enum status base_rates_divide(const struct base_rates *rates, struct prediction *prediction, double *scores,
                              struct blame *ret_blame) MUST_USE;

#endif
