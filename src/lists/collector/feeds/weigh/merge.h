/* The list that a group would certify if each of its members made the claims of one source. */
#ifndef IMPORT_MERGE_H
#define IMPORT_MERGE_H

#include "feeds/weigh/claims.h"
#include "import/input.h"
#include "publish/blocklist.h"
#include "publish/overlap.h"

/* Fewer sources count as a group of so many, whose other members are silent. */
enum { MERGE_HEADS_MIN = 4 };

#define MERGE_UNRANKED UINT32_MAX
/* For at most 32 sources: an entry's rank has a bit for each that lists it, itself or by a cover. */
#define MERGE_BY_WITNESSES (UINT32_MAX - 1)

/* It copies what it needs, so only one source's file has to be in memory at a time. */
struct merger;
/* For 1 to MEMBERS_MAX witnesses of equal weight. The terms have two hypotheses and pass listing_check. Entries are ranked for the
 * source `own`, which may be one more after the witnesses, or one of the above. */
struct merger *merger_open(uint32_t count, uint32_t own, const struct topic_terms *terms);
/* Adds the next source. Fails as claims_of does, and can then only be closed. */
enum status merger_add(struct merger *merger, const struct reports *reports, const struct model *model,
                       uint32_t *ret_unexplained, struct blame *ret_blame) MUST_USE;
/* Reads and frees a loaded file of reports, adds it as the next source by the default model, and says on standard error what it
 * left out. An empty list is a source without claims. */
enum status input_merge(struct importer *importer, struct input *input, struct merger *merger);

/* Where the earlier source lists a subject and counts, the later one is no further witness. Both are below 32. */
void merger_relate(struct merger *merger, uint32_t earlier, uint32_t later);

struct merged {
    uint32_t witnesses;      /* that an entry takes */
    uint32_t speaking;       /* witnesses that claim anything */
    struct member_set spent; /* the sources whose objections hold back all that they may */
};

/* Once, after the last source: adds the entries to `list`, which has none yet, and all the witnesses' subjects to `overlap`,
 * unless that is NULL. */
struct merged merger_list(struct merger *merger, struct blocklist *list, struct overlap *overlap);
void merger_close(struct merger *merger);

#endif
