/* GET /v1/topics/{topic}/entries: a list's subjects with their witnesses, for a table that people filter and page through.
 * No order is kept anywhere, so each page goes through all subjects (http/lists/witnesses.h), and keeps the first that follow its
 * cursor: the most witnesses first, then by id. */
#ifndef HTTP_ENTRIES_H
#define HTTP_ENTRIES_H

#include "http/server/router.h"
#include "wire/item.h"

enum entries_standing { ENTRIES_LISTED, ENTRIES_DISPUTED, ENTRIES_NEARLY, ENTRIES_REPORTED, ENTRIES_STANDINGS };

struct entries_key {
    uint32_t witnesses;
    struct question_id id;
};

/* A request, between its portions. */
struct entries_run {
    enum entries_standing standing;
    uint64_t matched;
    uint64_t following;       /* those of them that come after the cursor */
    struct entries_key *page; /* owned; in order */
};

extern const struct argument_kind entries_standing;
void entries_handle(struct request *request);

#endif
