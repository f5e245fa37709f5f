/* A link is one TLS connection over TCP. It can end in any state:
 *
 *   connecting -> handshaking -> greeting (the dialler only) -> up -> ended
 *
 * Frames flow only while it is up, which requires the peer's key to be checked and proven. An ended link is freed once
 * libuv has released it. */
#ifndef TRANSPORT_LINK_H
#define TRANSPORT_LINK_H

#include <uv.h>

#include "transport/frames.h"
#include "transport/pipe.h"
#include "transport/queue.h"
#include "transport/scope.h"
#include "transport/tls.h"

struct transport_peer;
struct transport;

/* Covers everything from name resolution to mutual authentication. */
#define HANDSHAKE_TIMEOUT_MS 5000
/* The most an unauthenticated peer may send: a handshake takes about 1 KiB. */
#define UNPROVED_BYTES_MAX ((size_t)32 * 1024)

enum { LINK_ADDRESS_BYTES = 64 };

enum link_state { LINK_CONNECTING, LINK_HANDSHAKING, LINK_GREETING, LINK_UP, LINK_ENDED };

struct link {
    struct transport *transport;
    struct transport_peer *peer; /* dialled, or claimed by an accepted connection; NULL before it claims one */
    enum link_state state;
    bool dialled;        /* by this member */
    bool is_announced;   /* dialled at the address that the peer announced */
    enum scope scope;    /* of the other end, once connected */
    enum status verdict; /* on the peer's key, when it was refused */
    enum tls_identity identity;
    uint64_t opened_at_ms;
    uint64_t run;            /* of the other end, once up (transport/certificate.h) */
    uint64_t heard_us;       /* waiting_note_life; 0: never */
    uint64_t waits_since_us; /* 0: it never had to */
    uint64_t knocks;         /* sent while it waits */
    size_t parts;            /* open libuv handles and requests; the last frees the link */
    size_t unproved_bytes;   /* received during the handshake */
    size_t greeting_bytes;   /* of the greeting, received */
    uv_tcp_t tcp;
    uv_timer_t deadline; /* of the handshake; then for knocks */
    uv_connect_t connect;
    uv_getaddrinfo_t resolve;
    uv_write_t write;
    uint8_t *writing; /* owned; being written by libuv, or NULL */
    size_t writing_bytes;
    SSL *session;
    uint64_t records; /* encrypted under the present key */
    struct pipe pipe;
    struct send_queue urgent;
    struct send_queue bulk;
    struct frames frames;
    struct link *older; /* among accepted connections that are not up */
    struct link *newer;
    char address[LINK_ADDRESS_BYTES];
};

/* A link in state connecting, its deadline running; with `peer` a dialled one, with NULL one to accept into. NULL
 * when there is no memory. */
struct link *link_new(struct transport *transport, struct transport_peer *peer);

/* Starts the handshake once connected. */
void link_begin(struct link *link);

/* Ends the link. STATUS_OK: closed cleanly or just lost; any other status is reported as a refusal. */
void link_end(struct link *link, enum status why);

/* The status for a broken connection: lost if it was up, otherwise refused as truncated. */
enum status link_break_status(const struct link *link);

/* Drops one of `parts`. May free the link. */
void link_release(struct link *link);

/* Encrypts and writes queued frames until the socket is full. */
void link_flush(struct link *link);

/* Writes pending TLS output, leaving to libuv whatever would block. */
void link_push(struct link *link);

/* Bytes that wait to be encrypted. */
size_t link_queued_bytes(const struct link *link);

/* Bytes that have not reached the system: queued, or encrypted. */
size_t link_waiting_bytes(const struct link *link);

/* The tls_judge for all sessions; `session_context` is a link. */
enum status link_judge_key(void *session_context, const uint8_t *key);

#endif
