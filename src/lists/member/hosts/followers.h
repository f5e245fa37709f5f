/* An operator wants to know which firewalls have stopped following, and which lag. So a member remembers each follower's last
 * visit: any admitted request with `since`. A follower is a token at an address, for one topic. Its height is what it claims.
 * A host that asks for the own list also says what it has applied, and what troubles it. Any follower with a token says in a
 * header why it does not apply the group's list. One that keeps asking for what it lacks is **stuck**, whatever it says.
 *
 * Visits are in memory, and bounded. Callers without a token have a table of their own, so they can push nobody else out. */
#ifndef HOSTS_FOLLOWERS_H
#define HOSTS_FOLLOWERS_H

#include <netinet/in.h>

#include "diagnosis/upkeep.h"
#include "publish/overrides.h"
#include "sightings/benefit.h"
#include "text/text.h"

struct http;
struct request;

struct follower_name {
    char topic[TOPIC_NAME_BYTES_MAX + 1];
    char token[TOKEN_NAME_BYTES_MAX + 1]; /* empty: none */
    char address[INET6_ADDRSTRLEN];       /* empty: unknown */
};

enum { FOLLOWER_TROUBLE_BYTES = 256 };

struct follower_progress {
    uint64_t height, dropped_packets;
    bool is_applied;                      /* its outlets have all that it has fetched */
    char trouble[FOLLOWER_TROUBLE_BYTES]; /* printable ASCII; empty: none */
    struct overrides_held held;
};

struct follower_visit {
    struct follower_name name; /* filled up with zeros */
    uint64_t height;
    uint64_t first_us; /* by the wall clock */
    uint64_t last_us;
    uint64_t last_mono_us;
    uint64_t visits;
    /* Of its last request for the group's list. */
    uint64_t asked_height, list_mono_us;
    char unapplied[FOLLOWER_TROUBLE_BYTES]; /* its header, as printable ASCII; empty: none */
    /* Monotonic: the first of its requests that have found it lacking, and no further than the one before; 0: there is none. */
    uint64_t list_stalled_us, own_stalled_us;
    /* Of its last request for the own list. */
    bool is_host; /* there was one */
    uint64_t own_position, overrides_position;
    uint64_t applied_position, applied_overrides; /* the last that its outlets had */
    uint64_t own_mono_us;
    struct follower_progress progress;
    struct drop_counter drops;
};

/* A follower has a slot in one set, which its hash chooses. */
enum { FOLLOWERS_SET_SLOTS = 16, FOLLOWERS_NAMED_SETS = 512, FOLLOWERS_ANONYMOUS_SETS = 128 };
enum { FOLLOWERS_MAX = FOLLOWERS_SET_SLOTS * (FOLLOWERS_NAMED_SETS + FOLLOWERS_ANONYMOUS_SETS) };

/* Starts zeroed. */
struct followers {
    struct follower_visit *slots[FOLLOWERS_MAX]; /* owned, or NULL */
    uint64_t forgotten;                          /* to make room */
};

/* For a request for a whole list or a delta. */
void followers_note(const struct request *request);
void followers_keep_trouble(char ret_trouble[FOLLOWER_TROUBLE_BYTES], const char *text);
struct followers_health followers_look(struct http *http);
void followers_note_own(const struct request *request);
/* For a host that is retired or replaced. */
void followers_forget(struct followers *followers, const char *token);
/* What it says; NULL: nothing. */
const char *followers_trouble(const struct follower_visit *visit);
const char *followers_state_name(struct http *http, const struct follower_visit *visit);
bool followers_is_stuck(struct http *http, const struct follower_visit *visit);
bool followers_is_ahead(struct http *http, const struct follower_visit *visit);
/* Whether the group has certified changes that the follower lacks, or it has a list from elsewhere. */
bool followers_lacks_list(struct http *http, const struct follower_visit *visit);
/* GET /v1/followers */
void followers_handle(struct request *request);
void followers_put_metrics(struct text *text, struct http *http);
void followers_free(struct followers *followers);

#endif
