/* Which reports each feed has served, so that a full read shows what the server has deleted without a word.
 *
 * A feed is read in parts: a collection is one, a folder of events has one for each. Each reading of a part has a new
 * stamp. A report is missing if it lacks the stamp of its part, or the part is gone. */
#ifndef IMPORT_SERVED_H
#define IMPORT_SERVED_H

#include <jansson.h>

#include "import/store/past.h"

struct served_place {
    uint64_t feed;    /* 0: a file, of which nothing is noted */
    const char *part; /* empty if the feed is one part */
    uint64_t stamp;
};

void served_note(struct past *past, const struct served_place *place, struct slice id, int64_t now_s);

/* The part's stamp, or 0. */
uint64_t served_stamp(struct past *past, uint64_t feed, const char *part);
void served_set_stamp(struct past *past, const struct served_place *place);
/* Forgets the parts that are not keys of `parts`. */
void served_keep_parts(struct past *past, uint64_t feed, const json_t *parts);

struct served_counts {
    uint64_t all;
    uint64_t missing;
};
/* A report that another feed still serves does not count as missing, here or below. */
struct served_counts served_count(struct past *past, uint64_t feed, int64_t now_s);
/* A new object with up to `most` missing ids that follow `after`, in order. Each maps to [its object, what it is about]. */
json_t *served_missing(struct past *past, uint64_t feed, const char *after, size_t most, int64_t now_s);
void served_forget(struct past *past, uint64_t feed, struct slice id);

#endif
