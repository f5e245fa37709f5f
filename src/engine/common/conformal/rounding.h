/* A number must round alike whether it comes as text or as a double. printf and Python round its exact value, but a product
 * has been rounded once already, and may seem to lie halfway when it does not. */
#ifndef CONFORMAL_ROUNDING_H
#define CONFORMAL_ROUNDING_H

#include <math.h>

/* The whole number nearest to the exact product, halves to even. The product is below 2^53 in size. */
static inline double rounding_product(double number, double factor) {
    const double product = number * factor, whole = rint(product);
    if (fabs(product - whole) < 0.5) return whole;
    const double lost = fma(number, factor, -product);
    return lost == 0 ? whole : product + copysign(0.5, lost);
}

#endif
