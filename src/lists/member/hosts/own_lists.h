/* Serves the member's own lists (sightings/own_lists.h) to its hosts, whole or as changes. Private to this room. */
#ifndef HOSTS_OWN_LISTS_H
#define HOSTS_OWN_LISTS_H

#include "hosts/followers.h"
#include "http/server/router.h"
#include "sightings/own_answer.h"

/* Of one request. */
struct own_wanted {
    struct follower_progress progress;
    bool undoes, reaches_below;
};

extern const struct argument_kind own_lists_since, own_lists_version, own_lists_overrides, own_lists_height,
    own_lists_dropped, own_lists_applied, own_lists_trouble;
void own_lists_handle(struct request *request);
/* The own list of the request's topic, which begins to fill if it is new. */
struct own_topic *own_lists_open(struct request *request);

/* unblocks.c */
extern const struct argument_kind unblocks_undo, unblocks_below;
void unblocks_handle_list(struct request *request);
void unblocks_handle_say(struct request *request);

#endif
