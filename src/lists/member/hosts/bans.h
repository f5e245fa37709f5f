/* GET /v1/topics/{topic}/bans and POST /v1/topics/{topic}/bans/lookup: what this member's hosts block, and why
 * (sightings/fleet_blocking.h). Private to this room. */
#ifndef HOSTS_BANS_H
#define HOSTS_BANS_H

#include "text/text.h"

struct request;

/* A request, between its portions. */
struct bans_run {
    struct ban_survey *survey; /* owned, or NULL */
    struct text text;          /* the subjects so far */
    struct slice rest;
    bool is_blocked; /* one of them is */
};

void bans_handle(struct request *request);
void bans_free(struct bans_run *run);

#endif
