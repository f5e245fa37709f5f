/* How far the sources of a list overlap, be they files or members (docs/use/lists.md, "Overlap"). */
#ifndef PUBLISH_OVERLAP_H
#define PUBLISH_OVERLAP_H

#include <jansson.h>

#include "base/limits.h"
#include "quorum/tally.h"

/* The usual name of the source under which members report what public lists have (docs/use/public-lists.md). */
#define SOURCE_COMMON "public"

/* Starts zeroed. Too large for the stack. */
struct overlap {
    uint64_t subjects[MEMBERS_MAX + 1]; /* by the number of sources that list them */
    uint64_t alone[MEMBERS_MAX];
    uint64_t shared[MEMBERS_MAX][MEMBERS_MAX]; /* with itself: all that a source lists */
};

/* Counts subjects that exactly these sources list. */
void overlap_add(struct overlap *overlap, const struct member_set *sources, uint64_t subjects);
/* A new reference, as the schema Overlap of web/openapi.yaml. Names are UTF-8, or NULL for a vacant place. */
json_t *overlap_json(const struct overlap *overlap, const char *const names[MEMBERS_MAX]);

#endif
