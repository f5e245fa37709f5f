/* A service is something that a member offers beside consensus, under paths and in a protocol of its own. It may read the state,
 * but execution never calls it, and a member runs without it. The program's main names the services; nothing registers itself.
 *
 * All hooks run on the member's one loop while a request's head is read or answered, so they must not block. A route that has
 * to wait uses waiting_add. Rate limits, tokens, roles and the audit log are the server's, and apply as to any route. */
#ifndef HTTP_SERVICE_H
#define HTTP_SERVICE_H

#include "http/server/router.h"

struct service {
    const char *prefix;         /* every path that begins so is the service's, also one that it has no route for */
    const struct route *routes; /* ended by a row without a method */
    size_t request_bytes;       /* of request->service_state, which is zeroed at first and freed with the request */
    bool takes_basic;           /* a token may come as a password, so no route may write */
    bool refuses_repeats;       /* of a query's argument; otherwise the last one counts */

    /* First, for a request to any path: true if it has answered a client that is meant for it, but speaks another protocol. */
    bool (*intercept)(struct request *request);
    /* For its own paths, after the rate limit and before the route is looked at. */
    enum status (*check_head)(const struct request *request, struct refusal *ret_refusal);
    /* Answers each refusal of a request to its own paths, also the server's. */
    void (*refuse)(struct request *request, const struct refusal *refusal);
};

#endif
