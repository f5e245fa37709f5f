/* Draws honest evidence from a seed, using only integers so that runs are reproducible.
 *
 * Each log-likelihood has a mean for the true hypothesis, 0 for the others, and noise of its own, a sum of 48 uniform numbers. The ratio
 * of the truth to another has a spread of 3 nats and a mean of 4.5, half its variance, so it is well calibrated. */
#ifndef LAB_EVIDENCE_H
#define LAB_EVIDENCE_H

#include "base/limits.h"
#include "base/prng.h"

#define EVIDENCE_SPREAD_QUANTA (3 * QUANTA_PER_NAT)
#define EVIDENCE_SIGNAL_QUANTA (9 * QUANTA_PER_NAT / 2)

/* Draws honest reports on one observation into ret_loglik[member * hypotheses + j], in quanta. */
void evidence_draw(struct prng *prng, uint32_t members, uint32_t hypotheses, uint32_t truth, int64_t *ret_loglik);

#endif
