/* An operator wants to know which firewalls have stopped following, and which lag. So a member remembers each follower's last
 * visit: any admitted request with `since`. A follower is a token at an address, for one topic. Its height is what it claims.
 * A host that asks for the own list also says what it has applied, and what troubles it. Any follower with a token says in a
 * header why it does not apply the group's list. One that keeps asking for what it lacks is **stuck**, whatever it says.
 *
 * Visits are in memory, and bounded. Callers without a token have a table of their own, so they can push nobody else out. */
#ifndef HOSTS_FOLLOWERS_H
#define HOSTS_FOLLOWERS_H

#include "diagnosis/upkeep.h"
#include "text/text.h"

struct http;
struct request;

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
