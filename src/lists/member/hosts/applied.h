/* The member knows what its hosts should block, but an owner who is locked out needs to know what they do block. This compares the
 * owner's last word with what each host says it has applied (hosts/followers.h). Private to this room. */
#ifndef HOSTS_APPLIED_H
#define HOSTS_APPLIED_H

#include "hosts/followers.h"

/* For a request for the own list. */
void applied_note(struct follower_visit *visit);
/* Whether a host obeys the member in the request's topic, so that a lift frees an address from the group's list there. */
bool applied_has_host(struct request *request);
/* , "unapplied": [...], with the hosts that may do otherwise than the member says of some subjects. `is_blocked`: it blocks one. */
void applied_put_missing(struct text *text, struct request *request, bool is_blocked);

/* The host that keeps the most of what this member has forgotten, or NULL. Valid until the next request. */
const struct follower_visit *applied_find_keeper(struct http *http);
/* , "kept": {...}, if it keeps anything. */
void applied_put_kept(struct text *text, const struct follower_visit *visit);

#endif
