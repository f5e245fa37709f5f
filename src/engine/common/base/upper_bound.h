/* A promise must never be rounded in its own favour, and its binomial coefficients can have 170 bits. So products are kept as
 * upper bounds in floating form, and logarithms are rounded up, in integers that every machine computes alike. */
#ifndef BASE_UPPER_BOUND_H
#define BASE_UPPER_BOUND_H

#include <stdbool.h>
#include <stdint.h>

enum { BOUND_BITS = 61 };
#define BOUND_ONE (UINT64_C(1) << BOUND_BITS)

/* mantissa / BOUND_ONE * 2^exponent, with the mantissa from BOUND_ONE to below twice that. */
struct upper_bound {
    uint64_t mantissa;
    uint32_t exponent;
};

/* Times above / below, which is at least 1. */
struct upper_bound upper_bound_times(struct upper_bound x, uint32_t above, uint32_t below);
/* In quanta, rounded up. `whole` is at least 1. */
int64_t upper_bound_logarithm(struct upper_bound x);
int64_t upper_bound_logarithm_of(uint32_t whole);

/* Whether a lead stands for these odds. It gets one quantum more, since it is a rounded logarithm itself. */
static inline bool upper_bound_reaches_odds(int64_t lead, uint32_t odds) {
    return upper_bound_logarithm_of(odds) - 1 <= lead;
}

#endif
