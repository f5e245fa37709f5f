/* Collection: the first and last version of every STIX object that this member has served over TAXII, in the sidecar taxii.db.
 *
 * Invariants: a version never changes, and each is added in a later millisecond than the one before, whatever the clock
 * does. So a subscriber that asks for what came after its last object misses nothing and gets nothing twice, even if it
 * keeps only milliseconds. */
#ifndef INDEX_COLLECTION_H
#define INDEX_COLLECTION_H

#include <jansson.h>

#include "base/bytes.h"
#include "index/sidecar.h"

extern const struct sidecar_layout collection_layout;

/* Everything below runs inside a transaction (sidecar_begin), and leaves its failure in the sidecar. */

enum { COLLECTION_QUESTION_BYTES = 33 };

/* Where an object comes from. */
struct collection_origin {
    const char *question; /* in hex; NULL for the group's identity */
    uint64_t height;      /* of the verdict */
};

/* Adds the object as the latest version of its id, unless this version is there already. */
void collection_add(struct sidecar *collection, const json_t *object, struct collection_origin origin,
                    uint64_t now_us);
/* The object last added for a question, as a new reference, with its height. NULL: there is none. */
json_t *collection_latest(struct sidecar *collection, const char *question, uint64_t *ret_height);
/* Moves `question` on to the next one, in hex, that has an indicator in force. Empty: from the start. False at the end. */
bool collection_next_live(struct sidecar *collection, char question[COLLECTION_QUESTION_BYTES]);
/* When the newest object was added; 0: there is none. */
uint64_t collection_newest_us(struct sidecar *collection);
/* Looks at up to `limit` objects that were added after `*added_us` and before `before_us`, and moves `*added_us` on.
 * Of each that is a revocation, all versions are dropped. True while there are more. */
bool collection_forget(struct sidecar *collection, uint64_t before_us, unsigned limit, uint64_t *added_us);
/* The greatest height of any origin. */
uint64_t collection_height(struct sidecar *collection);

/* A set of questions that is not saved. Returns whether the question was in it. */
bool collection_mark(struct sidecar *collection, const char *question, bool is_marked);
void collection_clear_marks(struct sidecar *collection);

/* The filters of TAXII 2.1, section 3.4. The texts are lists with commas between the values; NULL: any. */
struct collection_filter {
    uint64_t added_after_us;
    const char *ids;
    const char *types;
    const char *spec_versions;
    const char *versions; /* first, last, all, or timestamps */
};
/* Whether this is a list of versions. */
bool collection_versions_valid(const char *versions);

/* Borrowed for the duration of the visit. */
struct collection_entry {
    uint64_t added_us;
    uint64_t version_us;
    struct slice id;
    struct slice json;
};
typedef void collection_visit(void *context, const struct collection_entry *entry);
/* Visits up to `limit` matches in the order in which they were added. True when there are more. */
bool collection_select(struct sidecar *collection, const struct collection_filter *filter, uint64_t limit,
                       collection_visit *visit, void *context);

#endif
