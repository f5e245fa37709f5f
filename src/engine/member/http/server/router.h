/* Maps a method and path to a route. Each route is fully described by one row in routes.c, or in a service's table. */
#ifndef HTTP_ROUTER_H
#define HTTP_ROUTER_H

#include <stdbool.h>

#include "home/tokens.h"
#include "http/http.h"
#include "text/refusal.h"

struct request;

/* Reads one {variable} of a path into the request. */
typedef enum status route_key(struct request *request, struct slice key, struct refusal *ret_refusal);

/* A kind of value in a query string. */
struct argument_kind {
    enum status (*read)(struct request *request, const char *value); /* `value` lives as long as the request */
    const char *expected;                                            /* completes "NAME: expected ..." */
};

struct route_argument {
    const char *name; /* NULL ends the list */
    const struct argument_kind *kind;
    const char *fallback; /* the default, as a client would write it; NULL: none */
};

enum { ROUTE_KEYS_MAX = 2, ROUTE_ARGUMENTS_MAX = 13 };

/* What a route has for a token that reads or writes only some topics. */
enum route_scope {
    SCOPE_CLOSED,
    SCOPE_TOPIC,    /* one topic, which the request names */
    SCOPE_QUESTION, /* one question, which may be of a topic */
    SCOPE_SIFTED,   /* its handler goes by the caller's topics */
    SCOPE_GROUP,    /* nothing of any topic */
};

struct route {
    const char *method; /* GET answers HEAD as well */
    /* {name} is one segment; {+name} may contain slashes (RFC 6570); a final slash is optional. */
    const char *path;
    enum role role;                          /* the least that is needed; ROLE_LIST only if it shows no report */
    void (*handle)(struct request *request); /* answers it or lets it wait; a waiting read is handled again */
    route_key *keys[ROUTE_KEYS_MAX];
    struct route_argument arguments[ROUTE_ARGUMENTS_MAX];
    enum route_scope scope;
    bool has_body;    /* it keeps its body until it is answered */
    bool is_volatile; /* its answers get no ETag */
    bool takes_basic; /* a read by appliances that can send a token only as a password */
    bool is_stream;   /* its answer has no end */
    bool is_probe;    /* for monitoring: never rate-limited, and open to the services of this machine */
    /* Of a write. One that takes something back must not wait for room. */
    enum http_disk worst_disk; /* with which it is still taken */
    bool uses_reserve;         /* home/reserve.h */
};

/* Ended by a row without a method. */
extern const struct route routes[];

struct route_match {
    const struct route *route;
    struct slice keys[ROUTE_KEYS_MAX]; /* borrowed from the path; those that the route has are not empty */
};

/* STATUS_NOT_FOUND: no such path. STATUS_USAGE: the path exists, with another method. */
enum status router_find(const struct route *table, const char *method, const char *path,
                        struct route_match *ret_match) MUST_USE;

/* The methods of a path, for the Allow header: "GET, HEAD, POST". */
enum { ROUTER_METHODS_BYTES = 32 };
void router_methods(const struct route *table, const char *path, char ret_methods[ROUTER_METHODS_BYTES]);

/* Decodes %XX in place (RFC 3986, section 2.1) and returns the new length. Text with a bad escape, or with %00, which
 * would hide the rest, is left unchanged and so matches nothing. */
size_t router_unescape(char *text);

/* NULL when the route takes no argument of this name. */
const struct route_argument *router_argument(const struct route *route, const char *name);

#endif
