/* Publisher: brings the TAXII collection in line with the certified verdicts (docs/clients/taxii.md). It works when a
 * subscriber asks, in passes over the catalog, a portion in each turn of the loop.
 *
 * It compares the state with what was published instead of following events, so it doesn't matter whether the member
 * was down in between or started from a snapshot. */
#ifndef INDEX_PUBLISHER_H
#define INDEX_PUBLISHER_H

#include "index/catalog.h"
#include "index/collection.h"
#include "index/recap.h"
#include "index/trimming.h"

struct index;

struct publisher {
    struct sidecar collection;
    char chain[2 * HASH_BYTES + 1];
    uint64_t passes; /* finished since the start */
    uint64_t passes_wanted;
    uint64_t start_height;
    uint64_t done_height; /* verdicts up to here need no second look */
    uint64_t pass_height; /* the same, once the current pass is finished */
    uint64_t renewed_us;  /* when the last pass began that looked for indicators to renew */
    struct recap recap;
    struct trimming trimming;
    uint64_t trimmed_height; /* of the state when trimming last began; 0: it is due */
    bool is_trimming;        /* the rest of the pass is done */
    bool has_stepped;
    bool is_in_pass;
    bool is_renewing;
    struct catalog_place after;           /* the last verdict of this pass */
    char live[COLLECTION_QUESTION_BYTES]; /* the last published question that this pass has looked for in the state */
};

void publisher_start(struct index *index);
/* Asks for a pass that begins now or later. It is finished when `passes` has reached the result. */
uint64_t publisher_request(struct publisher *publisher);
/* Does one portion. True while there is more. A failure ends all passes, and stays in the sidecar until the next
 * publisher_request. */
bool publisher_step(struct index *index);
/* Old verdicts have been found, so the next pass looks at all. */
void publisher_start_over(struct index *index);

#endif
