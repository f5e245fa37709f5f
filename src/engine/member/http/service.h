/* A service is something that a member offers beside consensus. It may read the state and submit items, but execution never calls
 * it, and a member runs without it. The program's main names the services; nothing registers itself.
 *
 * Any hook may be NULL. Services are called in the order of their array, on the member's one loop, which also votes. So a hook takes
 * microseconds unless it says otherwise. A route that has to wait uses waiting_add, and longer work is done in portions, from a timer
 * of the service's own. Rate limits, tokens, roles and the audit log are the server's, and apply as to any route. */
#ifndef HTTP_SERVICE_H
#define HTTP_SERVICE_H

#include <jansson.h>

#include "http/server/router.h"

struct clock_move;
struct situation;

/* Who has proven that it holds a named token, or another member's key. All is borrowed for the call. */
struct service_visitor {
    const struct api_token *token; /* NULL: it is a member, */
    uint32_t member;               /* with this place */
    const char *name;              /* and name */
    const char *address;           /* NULL: a token's is unknown, or a proxy's */
};

struct service {
    /* Ended by a row without a method. No path is also the server's or another service's. */
    const struct route *routes;
    const char
        *prefix; /* every path that begins so is the service's, also one without a route; NULL: only its routes are */
    size_t state_bytes;   /* of http_service_state, which is zeroed at first and freed with the server */
    size_t request_bytes; /* of request->service_state, likewise with a request to its own paths */
    bool takes_basic;     /* a token may come as a password, so no route may write */
    bool refuses_repeats; /* of a query's argument; otherwise the last one counts */

    /* Its life. Both may read and write its files. */

    /* Before the first request and the replica's start. It can't fail: what is unusable becomes a trouble. */
    void (*open)(struct http *http, const struct http_config *config);
    /* After the last request, also if the server has failed to start. It closes its handles (http_hold). */
    void (*close)(struct http *http);

    /* Requests. */

    /* For a request to any path, after the rate limit and before its route and token are looked at. True if it has answered it. */
    bool (*screen)(struct request *request);
    /* Answers each refusal of a request to its own paths, also the server's. NULL: they get the API's problems. */
    void (*refuse)(struct request *request, const struct refusal *refusal);
    /* A request to its own paths is over, answered or not. Frees what request->service_state owns. */
    void (*end_request)(struct request *request);
    /* A named token was admitted to any route, or the link to a member has come up. It may read a few small files. */
    void (*on_visitor)(struct http *http, const struct service_visitor *visitor);
    /* An admitted request asks for a certified list or its changes, and is not answered yet. Not again while it waits. */
    void (*on_follower)(const struct request *request);

    /* Writes. Nothing of them is durable yet. */

    /* The owner retracts anything, or objects by hand. A refusal ends the request at that item. Words on objections come at the
     * request's end, and only if they count. It may read or write its files. */
    enum status (*on_word)(struct http *http, const struct item *item, struct refusal *ret_refusal);
    /* A report that lists a subject has entered this member's lane to stay. The state does not have it yet. */
    void (*on_report)(struct http *http, const struct item_tell *tell);

    /* The member. These only take note, and leave the work to a timer. */

    /* Each event of the replica, from within its step, so nothing may be submitted. What it tells of is not durable yet. */
    void (*on_event)(struct http *http, const struct replica_event *event);
    /* The ledger has been committed: all events so far are durable. Waiting requests are answered afterwards. */
    void (*on_commit)(struct http *http);
    /* The member's time has moved otherwise than by passing. */
    void (*on_clock)(struct http *http, const struct clock_move *move);

    /* Monitoring, for a request to /v1/status, /v1/health or /metrics. Each may take some milliseconds, and read its files. */

    /* Adds facts, by which the causes are judged (diagnosis/causes.h). They are borrowed until the request's handler returns. */
    void (*look)(struct http *http, struct situation *situation);
    /* Appends its troubles, which come after the member's. It adds the names of the hosts that it has judged to the object `judged`,
     * so that no cause repeats their troubles. */
    void (*add_troubles)(struct http *http, const struct situation *situation, json_t *judged, json_t *troubles);
    /* Appends whole families of metrics. */
    void (*put_metrics)(struct text *text, struct http *http);
};

/* Of a service that the server has. */
void *http_service_state(const struct http *http, const struct service *service);
/* The server, with all services' states, is freed only when each hold has been released. A service holds it for each handle on the loop. */
void http_hold(struct http *http);
void http_release(struct http *http);

#endif
