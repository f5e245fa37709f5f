/* A member knows what its hosts should block. Only a host knows what it does block: it has an allow list of its own, its follower may
 * lag, and it goes on while the member is away. This answers from the follower's state, by the member's own formula
 * (sightings/blocking.h). */
#ifndef CMD_THIS_HOST_H
#define CMD_THIS_HOST_H

#include "cli/client/local.h"
#include "subject/subject.h"

/* The origin of a reason that the host has kept (follow/kept.h). */
#define THIS_HOST_KEPT "forgotten by the member"

struct this_host;

/* NULL if the follower is for another topic or, unless `chain` is NULL, for another group. `settings` is borrowed. */
struct this_host *this_host_open(const struct local_host *settings, const char *topic, const struct hash *chain);
/* Whether this machine's follower has left the member in that directory for a successor, as after a restore elsewhere. */
bool this_host_has_left(const char *directory);
/* NULL is ignored. */
void this_host_close(struct this_host *host);
/* Why its state can't be read; NULL if it can. */
const char *this_host_failure(const struct this_host *host);
/* The folder or file of its allow list; NULL: it has none. */
const char *this_host_allow_path(const struct this_host *host);

/* A Blocking; NULL after a failure. */
json_t *this_host_explain(struct this_host *host, const struct subject *subject);
/* {"topic", "troubles"} and, unless it has failed, "blocked", "by_own", "by_group", "silent_since_us", "as_of_us", "kept" and
 * "kernel" (lists_cli/lookup/wall_view.h). */
json_t *this_host_describe(struct this_host *host);

#endif
