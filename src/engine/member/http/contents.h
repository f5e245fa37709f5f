/* The supporting content of reports (docs/clients/api.md, "Content"). A report's place is its member, the seq of its batch and
 * its index there. */
#ifndef HTTP_CONTENTS_H
#define HTTP_CONTENTS_H

#include "api/cursor.h"
#include "http/server/router.h"
#include "replica/replica.h"
#include "wire/frame.h"

struct index;

/* Goes through the contents of one batch, and borrows from it. */
struct contents_walk {
    const struct index *index;
    struct hash batch;
    struct frame_contents rest;
    uint32_t item; /* whose content is next; UINT32_MAX after the last */
    struct slice content;
};
struct contents_walk contents_walk_of(const struct index *index, const struct replica_batch *batch);
/* Whether the walk has come to a content of this item. Items must ascend. */
bool contents_seek(struct contents_walk *walk, uint64_t item);
/* , "attachment": {"state", "bytes", "url"} for a tell that names a content. Places must ascend. */
void contents_put_attachment(struct text *text, struct contents_walk *walk, const struct cursor *place);

struct contents_search {
    struct question_id question;
    uint32_t member;
    uint32_t mentions; /* what the search has cost */
    uint64_t bytes;
};
/* The content of the member's newest report with that tag; empty if it is not found. Borrowed until the next read of a batch. */
struct slice contents_find(struct index *index, struct contents_search *search,
                           const uint8_t tag[OBSERVATION_TAG_BYTES]);

route_key contents_key;
void contents_handle(struct request *request);

#endif
