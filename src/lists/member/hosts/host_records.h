/* A host shows itself in four places: its token, its bans, its follower and its addresses on the allow list. None of them tells a
 * quiet host from a broken one, or a host from its clone. A **host record** joins them, with what the host says of itself when it
 * **checks in** each minute. Private to this room.
 *
 * What is kept here is in memory, and back within a minute of a start. A host's word about itself changes no list. */
#ifndef HOSTS_HOST_RECORDS_H
#define HOSTS_HOST_RECORDS_H

#include <jansson.h>

#include "hosts/followers.h"

struct host_record {
    struct hash token;
    uint64_t heard_us; /* monotonic, as all times here */
    /* The last two machines that have enrolled or checked in with the token, the newer one first. */
    struct host_caller {
        uint64_t machine; /* 0: it doesn't say */
        uint64_t called_us;
    } callers[2];
    uint64_t shared_us; /* when two machines have last taken turns; 0: never */
    char enrolled_from[INET6_ADDRSTRLEN];
    uint64_t enrolled_us;
    uint64_t checked_us; /* 0: never */
    char trouble[FOLLOWER_TROUBLE_BYTES];
    bool observes;
    struct hash declared;           /* of what it has last declared */
    uint64_t changes_paid_until_us; /* for the limit on their rate */
};

/* Starts zeroed. There are no more than there can be tokens. */
struct host_records {
    struct host_record *at;
    size_t count;
};

/* A request with a host's token has come. The record is valid until the next. */
struct host_record *host_records_hear(struct http *http, const struct api_token *token);
/* NULL if that token has not called since the start. */
const struct host_record *host_records_find(const struct http *http, const struct hash *token);
void host_record_note_caller(struct host_record *record, uint64_t machine, uint64_t now_us);
/* What the host has lately said is wrong with it, or NULL. `record` may be NULL. */
const char *host_record_trouble(const struct http *http, const struct host_record *record);
/* Whether the member has started so lately that a living host may not have called yet. */
bool host_records_may_return(const struct http *http, const struct api_token *token);
/* Whether a machine other than the caller, which has these addresses, lives by that token. */
bool host_records_is_elsewhere(const struct request *request, const struct api_token *token, uint64_t machine,
                               const char *const *addresses, size_t count);

/* Adds every host's name to the object, and their troubles to the list. */
void host_records_judge(struct http *http, json_t *names, json_t *troubles);
/* GET /v1/hosts */
void host_records_handle(struct request *request);

#endif
