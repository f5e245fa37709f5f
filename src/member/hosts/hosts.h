/* The routes by which the member's own hosts report, and the timer that drives their fleet (sightings/fleet.h). Private to this
 * room. */
#ifndef HOSTS_HOSTS_H
#define HOSTS_HOSTS_H

#include <uv.h>

#include "hosts/host_records.h"
#include "hosts/own_lists.h"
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
};

/* Of one request. */
struct hosts_wanted {
    uint64_t for_s;
    bool is_auto;
    bool has_jails;
    uint8_t ipv6_bits;
    char name[TOKEN_NAME_BYTES_MAX + 1];
    bool forgets;
    bool awaits_record;
    struct text answer; /* until then */
};

/* hosts.c. The server opens and closes the timer. */
void hosts_open(struct http *http, const char *directory);
void hosts_wake(struct http *http, uint64_t wait_ms);
/* The ledger has been committed. */
void hosts_on_commit(struct http *http);
/* For a request that awaits the record. The timer answers it, unless it is late. */
void hosts_resume(struct request *request);

extern const struct argument_kind hosts_for, hosts_forget, hosts_ipv6, hosts_jails;
route_key hosts_key;
void hosts_handle_sightings(struct request *request);
void hosts_handle_unbans(struct request *request);
/* What the member keeps beside the state must not bring the report back. So a pending objection is withdrawn too, and the retraction
 * of a live ban is refused with STATUS_CONFLICT. */
enum status hosts_hear_retraction(struct http *http, const struct item *item, struct refusal *ret_refusal) MUST_USE;
void hosts_put_metrics(struct text *text, const struct http *http);
void hosts_handle_take_back(struct request *request);
/* False: it can't be used, and the request is answered. */
bool hosts_have_record(struct request *request);

/* enrolment.c */
void enrolment_handle(struct request *request);
void enrolment_handle_check_in(struct request *request);

#endif
