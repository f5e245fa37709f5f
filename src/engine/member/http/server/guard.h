/* Stops slow or greedy clients from using up the server's connections and time.
 *
 * - A connection has GUARD_HEAD_MS from its beginning, or from its last answer, to the end of a request's head, however
 *   little by little the bytes come, and GUARD_BODY_MS for the body; libmicrohttpd alone would only see that they come.
 * - When nearly all connections are taken, the one that has waited longest without a request makes room for a new one. A
 *   request without a place (http/server/shares.h) counts as none.
 * - Requests and TLS handshakes of one address are counted in buckets that fill at a rate.
 *
 * A connection is ended with shutdown(), so libmicrohttpd sees it as closed by the client. */
#ifndef HTTP_GUARD_H
#define HTTP_GUARD_H

#include <stdbool.h>
#include <stdint.h>
#include <sys/socket.h>

#define GUARD_HEAD_MS UINT64_C(30000)
/* Enough for 16 MiB at 56 kB/s; slower links must send smaller bodies. */
#define GUARD_BODY_MS UINT64_C(300000)
/* Connections that are kept free for new ones. */
enum { GUARD_SPARE = 32 };
/* Addresses with the same remainder share a bucket, and its limit. */
enum { GUARD_BUCKETS = 1024 };

/* A connection. In a list while it waits for a head or a body. */
struct guard_link {
    struct guard_link *next;
    struct guard_link *previous;
    struct links *list; /* NULL: in none */
    uint64_t since_ms;
    int fd;
    struct handshake *handshake; /* NULL without TLS */
    uint8_t user;                /* the peer process's enum origin_user, or 0 if not checked yet */
};

/* Ascending by since_ms. */
struct links {
    struct guard_link *first;
    struct guard_link *last;
};

struct bucket {
    uint64_t at_ms;
    uint64_t spent; /* thousandths of a request; decays over time */
};

struct guard {
    struct links heads;
    struct links bodies;
    uint32_t count; /* connections */
    uint32_t most;
    uint32_t requests_per_second; /* per address; 0: local ones are unlimited */
    uint64_t ended;               /* connections that were shut down, for metrics */
    uint64_t limited;             /* requests that came too often */
    struct bucket buckets[GUARD_BUCKETS];
    struct bucket handshakes[GUARD_BUCKETS];
};

void guard_init(struct guard *guard, uint32_t most, uint32_t requests_per_second);
/* Starts watching a connection. NULL if memory runs out; it is then not watched. */
struct guard_link *guard_begin(struct guard *guard, int fd, uint64_t now_ms);
/* It ended; frees the link. NULL is ignored. */
void guard_end(struct guard *guard, struct guard_link *link);
/* It waits for a head, for the body of its request, or for neither. NULL is ignored. */
void guard_expect_head(struct guard *guard, struct guard_link *link, uint64_t now_ms);
void guard_expect_body(struct guard *guard, struct guard_link *link, uint64_t now_ms);
void guard_expect_nothing(struct guard *guard, struct guard_link *link);
/* Closes the connections that have timed out, in time proportional to their number. */
void guard_sweep(struct guard *guard, uint64_t now_ms);
/* Ends this one; NULL is ignored. */
void guard_shut(struct guard *guard, struct guard_link *link);

/* An IPv4 address, or the /64 prefix of an IPv6 one, since a client controls its whole prefix. 0 for NULL. */
uint64_t guard_number_of(const struct sockaddr *address);
/* Counts one request; false if the address is over its rate. `is_local`: the address is this machine's. */
bool guard_admits(struct guard *guard, const struct sockaddr *address, bool is_local, uint64_t now_ms);
/* The same for a new TLS connection: 100 a second from another machine, or more if its requests may exceed the default. */
bool guard_admits_handshake(struct guard *guard, const struct sockaddr *address, uint64_t now_ms);

#endif
