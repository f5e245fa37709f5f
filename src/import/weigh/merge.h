/* The list that a group would certify if each of its members made the claims of one source. */
#ifndef IMPORT_MERGE_H
#define IMPORT_MERGE_H

#include "import/weigh/claims.h"
#include "publish/blocklist.h"
#include "publish/overlap.h"

/* Fewer sources count as a group of so many, whose other members are silent. */
enum { MERGE_HEADS_MIN = 4 };

struct merged {
    uint32_t witnesses;      /* that an entry takes */
    struct member_set spent; /* the sources whose objections hold back all that they may */
};

/* Adds the entries of 1 to MEMBERS_MAX sources of equal weight to `list`, which has none yet, and all their subjects to `overlap`. The
 * terms have two hypotheses and pass listing_check. If the list takes only the best, they are those for sources[own], which
 * may be one more after the `count` that are witnesses. */
struct merged merge_sources(const struct claims *sources, uint32_t count, uint32_t own,
                            const struct topic_terms *terms, struct blocklist *list, struct overlap *overlap);

#endif
