/* Everything that members must compute identically is versioned, so a group can run a newer release and then switch
 * to newer rules together, at the end of an epoch (docs/protocol.md 8).
 *
 * | rules | what is new                                                                                            |
 * |-------|--------------------------------------------------------------------------------------------------------|
 * | 1     | everything as it was before rules had a number; a genesis and a roster that name none mean these       |
 * | 2     | lanes begin again (wire/renewal.h); a certificate needs q members against whom nothing is proven,      |
 * |       | whatever they weigh; a snapshot comes sooner when much was executed since the last one; pools add up   |
 * |       | capped words (belief/capped.c); families are calibrated by version 2 (calibration/README.md), and from |
 * |       | what too few told for a panel, too                                                                     |
 * | 3     | questions about a subject, standing ones, and numbers (wire/about.h); COSE algorithm -19               |
 * | 4     | a batch's leaf leaves out the header's signature (wire/header.h)                                       |
 *
 * A change to what members compute comes with the next number, or belongs to one that no release knows yet. What an older
 * number did stays, in functions that are named for it, until no group goes by it any more. */
#ifndef BASE_RULES_H
#define BASE_RULES_H

#include <stdbool.h>
#include <stdint.h>

enum { RULES_FIRST = 1, RULES_UNSIGNED_LEAVES = 4, RULES_NEWEST = 4 };

/* Whether this release supports them. */
static inline bool rules_known(uint32_t rules) { return rules >= RULES_FIRST && rules <= RULES_NEWEST; }

#endif
