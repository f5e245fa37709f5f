/* The member knows what its hosts should block, but an owner who is locked out needs to know what they do block. This compares the
 * owner's last word with what each host says it has applied (http/lists/followers.h). Private to this room. */
#ifndef HTTP_APPLIED_H
#define HTTP_APPLIED_H

#include "http/lists/followers.h"

struct own_topic;

/* For a request for the own list. */
void applied_note(const struct request *request, struct follower_visit *visit);
/* Whether such a request should wait only briefly, so that the host soon says what it has applied. One of 0.4.0 would not tell by
 * itself when it has applied the group's next list. */
bool applied_is_awaited(struct request *request, const struct own_topic *topic);
/* Whether hosts follow the request's topic, and a lift frees an address from the group's list on all of them. */
bool applied_all_know_ends(struct request *request);
/* , "unapplied": [...], with the hosts that may do otherwise than the member says of some subjects. `is_outranked`: it has freed one
 * that the group's state lists. `is_blocked`: it blocks one. */
void applied_put_missing(struct text *text, struct request *request, bool is_outranked, bool is_blocked);

/* The host that keeps the most of what this member has forgotten, or NULL. Valid until the next request. */
const struct follower_visit *applied_find_keeper(struct http *http);
/* , "kept": {...}, if it keeps anything. */
void applied_put_kept(struct text *text, const struct follower_visit *visit);

#endif
