/* Where this member's reports come from, and whether each of those still works: imports and feeds (sightings/source_book.h), and
 * hosts (hosts/hosts.h). Private to this room.
 *
 * The size of an imported source is counted in the group's state, so it is right after an expiry, a retraction by hand or a
 * restore. That goes through all subjects, in portions, and the result is reused for many times as long as it took. */
#ifndef HOSTS_SOURCES_H
#define HOSTS_SOURCES_H

#include <jansson.h>

#include "http/server/router.h"
#include "sightings/source_book.h"

struct http;
struct situation;

struct sources {
    struct source_book book;
    uv_timer_t timer; /* runs during a count; the service opens and closes it */
    struct sources_count {
        bool is_running;
        bool has_last;
        struct question_id last;
        uint64_t work;
        uint64_t others;
    } count;
    bool is_counted; /* every source of the book, since its last run */
    bool has_sizes;  /* from any count since the start */
    uint64_t height; /* at which the last count began */
    uint64_t fresh_until_us;
    uint64_t others; /* this member's reports in lists that are of no source in the book and of no host */
};

/* GET /v1/sources */
void sources_handle_list(struct request *request);
/* Adds the feeds that have stopped, unless one of their lists is a trouble already. */
void sources_judge(struct http *http, const struct situation *situation, json_t *troubles);
/* POST /v1/topics/{topic}/sources */
void sources_handle_run(struct request *request);
void sources_put_metrics(struct text *text, struct http *http);
/* Adds the lists that do not count. */
void sources_look(struct http *http, struct situation *situation);

/* invitation.c */
void invitation_handle(struct request *request);

#endif
