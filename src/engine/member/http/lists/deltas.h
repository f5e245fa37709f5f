/* GET /v1/topics/{topic}/certificate?since=HEIGHT: what has changed in a list (wire/lists/delta.h).
 *
 * A thousand followers may wait for the same change. So a delta is built once, and all whose lists were the same share it. */
#ifndef HTTP_DELTAS_H
#define HTTP_DELTAS_H

#include "http/http.h"
#include "http/server/router.h"

/* The part of a request. */
struct deltas_wanted {
    bool has_since;
    uint64_t since;
    bool may_wait;
    enum {
        DELTAS_BEGUN,
        DELTAS_AWAITS_NEWS,
        DELTAS_IS_DUE, /* it has waited long enough, and takes an empty delta */
        DELTAS_IS_WHOLE,
    } stage;
};

/* Followers are at few different heights at any moment. Those that are far behind are few, and their deltas aren't kept. */
enum { DELTAS_KEPT_MAX = 64, DELTAS_KEPT_BYTES_MAX = 256 * 1024 };

/* The part of the server. Starts zeroed. */
struct deltas {
    struct deltas_kept {
        char topic[TOPIC_NAME_BYTES_MAX + 1];
        struct list_span span;
        uint64_t first_epoch;
        struct ready *ready; /* held; NULL: the slot is free */
    } kept[DELTAS_KEPT_MAX];
    uint64_t built;
    uint64_t sent;
    uint64_t whole; /* lists that were asked for in place of a delta */
};

extern const struct argument_kind deltas_since, deltas_wait;
/* For a request with `since` about a list. False: the whole list has to be sent instead. */
bool deltas_handle(struct request *request);
void deltas_free(struct deltas *deltas);

#endif
