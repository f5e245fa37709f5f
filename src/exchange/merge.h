/* The list that a group would certify if each of its members made the claims of one source. */
#ifndef EXCHANGE_MERGE_H
#define EXCHANGE_MERGE_H

#include "exchange/blocklist.h"
#include "exchange/claims.h"
#include "exchange/overlap.h"

/* Adds the entries of 1 to MEMBERS_MAX sources of equal weight to `list`, and all their subjects to `overlap`. The
 * terms have two hypotheses and pass listing_check. */
void merge_sources(const struct claims *sources, uint32_t count, const struct topic_terms *terms,
                   struct blocklist *list, struct overlap *overlap);

#endif
