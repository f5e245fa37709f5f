/* A bound on average says little about the one table at hand. Go through a table's mistakes, surest first: whether each is among the
 * `tested` cases or the `others` is like drawing from an urn. So it is unlikely that many others come before the first few tested ones.
 *
 * `risk` is the chance that is left for that. No result is rounded in its own favour. */
#ifndef CONFORMAL_URN_H
#define CONFORMAL_URN_H

#include <stdint.h>

struct urn {
    uint32_t tested, others;
    double risk;
};

/* The last tested mistake, counted from 1, that at most `wrong` others come before; 0 if there is none. */
uint32_t urn_depth(struct urn urn, uint32_t wrong);
/* How many others come before the tested mistake at that depth, at most. */
uint32_t urn_limit(struct urn urn, uint32_t depth);

#endif
