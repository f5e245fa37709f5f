/* A command may report success only for what has reached the hosts, and the member's answer comes before that. So `unban`, `why`,
 * `allow` and `unblock` ask the member what its hosts say of themselves (hosts/applied.h). */
#ifndef CMD_UNAPPLIED_H
#define CMD_UNAPPLIED_H

#include <stdio.h>

#include "client/connection.h"

/* Waits so long for the hosts to free these subjects, and returns the array of those that have not. NULL if the member refuses. */
json_t *unapplied_await(struct client *client, const char *topic, struct slice lines, uint64_t wait_ms);
/* A sentence for each host of such an array, which begins with `before` and its name. NULL is ignored. */
void unapplied_print(FILE *stream, const json_t *hosts, const char *before);

/* How many entries the hosts keep that the member has forgotten, added up; 0 if it can't tell. */
long long unapplied_count_kept(struct client *client);
/* Waits some seconds for that count to fall below `before`, and returns whether it has. Nothing is asked if that is 0. */
bool unapplied_await_release(struct client *client, long long before);
/* The "kept" of this_host_describe. NULL is ignored. */
void unapplied_print_kept(const json_t *kept);

#endif
