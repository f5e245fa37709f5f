/* The state of the hosts' service, the routes by which the member's own hosts report, and the timer that drives their fleet
 * (sightings/fleet.h). Private to this
 * room. */
#ifndef HOSTS_HOSTS_H
#define HOSTS_HOSTS_H

#include <uv.h>

#include "hosts/allow_upkeep.h"
#include "hosts/bans.h"
#include "hosts/host_records.h"
#include "hosts/lists.h"
#include "hosts/own_lists.h"
#include "hosts/sources.h"
#include "http/server/router.h"
#include "sightings/fleet.h"

struct http;

struct hosts {
    struct fleet fleet;
    uv_timer_t timer;
    const struct token_table *tokens; /* for the allow list, as looked for in the second `tokens_s` */
    uint64_t tokens_s;
    uint64_t stamped; /* the last round in which the declarations of living hosts were renewed */
    struct host_records records;
    struct followers followers;
    struct sources sources;
    struct lists lists;
    struct allow_upkeep upkeep;
    char allow_trouble[OWN_ALLOWLIST_SENTENCE_BYTES]; /* of the last situation */
};

/* Of one request. */
struct hosts_wanted {
    uint64_t for_s;
    bool is_auto;
    bool has_jails;
    uint8_t ipv6_bits;
    char name[TOKEN_NAME_BYTES_MAX + 1];
    bool forgets;
    struct text answer; /* until the record is durable */
};

struct hosts_request {
    struct hosts_wanted hosts;
    struct own_answer own;
    struct own_wanted own_wanted;
    struct lists_wanted list;
    struct bans_run bans;
};

/* service.c, routes.c */
struct hosts *hosts_of(const struct http *http);
/* Only of a request to one of these routes. */
struct hosts_request *hosts_part(const struct request *request);
extern const struct route hosts_routes[];
/* The timer holds the server until it is closed, with hosts_on_closed. */
void hosts_open_timer(struct http *http, uv_timer_t *timer);
void hosts_on_closed(uv_handle_t *handle);

/* hosts.c. The service opens and closes the timer. */
void hosts_open(struct http *http);
void hosts_wake(struct http *http, uint64_t wait_ms);
/* The ledger has been committed. */
void hosts_on_commit(struct http *http);

extern const struct argument_kind hosts_for, hosts_forget, hosts_ipv6, hosts_jails;
route_key hosts_key;
void hosts_handle_sightings(struct request *request);
void hosts_handle_unbans(struct request *request);
void hosts_put_metrics(struct text *text, const struct http *http);
void hosts_handle_take_back(struct request *request);
/* False: it can't be used, and the request is answered. */
bool hosts_have_record(struct request *request);

/* enrolment.c */
void enrolment_handle(struct request *request);
void enrolment_handle_check_in(struct request *request);

#endif
