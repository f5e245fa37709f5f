#include "base/upper_bound.h"

#include "base/num.h"

enum { BOUND_LOG_BITS = 56, BOUND_LN2_BITS = 30 };
/* ln 2 in quanta, times 2^30, rounded up. */
#define BOUND_LN2 UINT64_C(744261117954893018)

/* The mantissa is at least BOUND_ONE. */
static struct upper_bound upper_bound_normalise(uint128 mantissa, uint32_t exponent) {
    for (; mantissa >= 2 * BOUND_ONE; exponent++) mantissa = (mantissa + 1) / 2;
    return (struct upper_bound){(uint64_t)mantissa, exponent};
}

struct upper_bound upper_bound_times(struct upper_bound x, uint32_t above, uint32_t below) {
    return upper_bound_normalise(((uint128)x.mantissa * above + below - 1) / below, x.exponent);
}

/* Each squaring gives one more bit of the binary logarithm, and what is left is below the last bit. */
int64_t upper_bound_logarithm(struct upper_bound x) {
    uint128 log2 = x.exponent;
    for (int bit = 0; bit < BOUND_LOG_BITS; bit++) {
        x = upper_bound_normalise(((uint128)x.mantissa * x.mantissa + BOUND_ONE - 1) >> BOUND_BITS, 0);
        log2 = 2 * log2 + x.exponent;
    }
    const uint128 unit = (uint128)1 << (BOUND_LOG_BITS + BOUND_LN2_BITS);
    return (int64_t)(((log2 + (x.mantissa > BOUND_ONE)) * BOUND_LN2 + unit - 1) / unit);
}

int64_t upper_bound_logarithm_of(uint32_t whole) {
    return whole == 1 ? 0 : upper_bound_logarithm(upper_bound_times((struct upper_bound){BOUND_ONE, 0}, whole, 1));
}
