/* The judges' strengths that explain known answers best (credimus-fit(1), "The model").
 *
 * A vote adds its judge's strength to one hypothesis, and probabilities are the softmax of these sums, as in a jury. That
 * is logistic regression without an intercept. Fitted together, judges who err together share one strength between them. */
#ifndef FIT_REGRESSION_H
#define FIT_REGRESSION_H

#include "fit/cases.h"

/* The loss is the cases' negative log-likelihood plus this times half the sum of the squared strengths. */
#define REGRESSION_PENALTY 2.0

/* Minimises the loss over strengths, in nats, that are not negative and of which none is more than `share` of their sum.
 * A judge without a vote gets none, and a share below an equal one among the others counts as that. All are 0 if no such strengths do better than chance. */
void regression_fit(const struct cases *cases, double share, double *ret_strengths);

#endif
