/* Tests whether a belief reaches a required probability. Probabilities are the softmax of a record's log-odds. A gate
 * must not depend on floating-point rounding, so this uses integers and counts the error bound against the belief. */
#ifndef VERIFIER_PROBABILITY_H
#define VERIFIER_PROBABILITY_H

#include <stdbool.h>
#include <stdint.h>

#include "wire/record.h"

/* A probability of 1. */
#define PROBABILITY_ONE INT64_C(1000000000000000000)
/* Decimal places allowed in a required probability (base/decimal.h). */
enum { PROBABILITY_SCALE = 18 };

/* Whether the leading hypothesis has a probability of at least `least` (0 to PROBABILITY_ONE), that is,
 * sum(exp(log_odds)) <= 1 / least. `belief` must have passed record_belief_read. There are no false positives. A
 * false negative needs a margin below one part in 10^11, which quantized log-odds don't hit by chance. Equality is
 * possible only if all log-odds are zero, and that case is exact. */
bool probability_reaches(const struct record_belief *belief, int64_t least);

#endif
