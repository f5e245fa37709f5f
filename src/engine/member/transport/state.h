/* State shared within this room: the transport and its peers, indexed by member number. A peer's link, if any, is
 * authenticated. */
#ifndef TRANSPORT_STATE_H
#define TRANSPORT_STATE_H

#include "transport/link.h"
#include "transport/tls.h"
#include "transport/transport.h"

/* Unauthenticated connections allowed beyond one per member. The oldest is dropped first. */
#define HALF_OPEN_SPARE 16
/* One read of a socket; shared by all links, since what is read is consumed before the next read. */
#define INPUT_BYTES ((size_t)256 * 1024)

/* Where a peer may be dialled. */
struct transport_way {
    char host[TRANSPORT_HOST_BYTES];
    uint16_t port;      /* 0: nowhere */
    unsigned int dials; /* a name's addresses are tried in turn */
};

struct transport_peer {
    struct transport *transport;
    uint32_t number;
    bool is_to_dial; /* by us, rather than the other way round */
    bool known;      /* a member now */
    bool stale;      /* its connections date from an older member list */
    uint8_t key[KEY_BYTES];
    struct transport_way listed;
    struct transport_way announced;
    bool announced_is_next; /* if it has both */
    struct link *link;      /* up, or NULL */
    struct link *attempt;   /* being dialled, or NULL */
    struct link *waiting;   /* up, but of another process than `link` (transport/waiting.h); or NULL */
    struct transport_peer_info info;
    uint32_t rules;             /* newest supported, as of its last link; 0: never linked */
    uint64_t up_at_ms;          /* when the link came up, by the loop's clock */
    uint64_t backoff_ms;        /* before the next dial but one */
    enum tls_identity identity; /* to be shown with the next dial */
    uv_timer_t redial;
    bool redial_ready; /* the timer has been handed to libuv */
    struct transport_stats stats;
};

struct transport {
    uv_loop_t *loop;
    uint32_t self;
    uint8_t key[KEY_BYTES];
    size_t queue_bytes_max;
    uint64_t reconnect_min_ms;
    uint64_t fallback_ms;
    uint64_t reconnect_max_ms;
    struct transport_callbacks callbacks;
    struct tls tls;
    enum tls_identity identity; /* presented to the next caller */
    uv_tcp_t listener;
    uv_prepare_t flusher;
    bool unaccepted;    /* a connection waits for memory */
    uint32_t unflushed; /* frames wait only for members below this number */
    size_t parts;       /* handles and links that libuv still knows; the last one frees the transport */
    bool closing;
    void (*closed)(void *context);
    void *closed_context;
    struct link *half_open_oldest;
    struct link *half_open_newest;
    size_t half_open;
    size_t members_count; /* other members */
    unsigned scopes;      /* transport_set_scopes */
    unsigned link_scopes;
    bool follows_links;
    bool resolves_announced; /* such a look-up is under way */
    uint8_t input[INPUT_BYTES];
    struct transport_peer peers[MEMBERS_MAX];
};

/* Drops one of `parts`. May free the transport. */
void transport_release(struct transport *transport);

/* The callbacks, unless the transport is closing. */
void transport_tell_frame(struct transport *transport, uint32_t from, struct slice frame);
void transport_tell_link(struct transport *transport, uint32_t member, bool up);
void transport_tell_refused(struct transport *transport, const char *peer_address, enum status why);

#endif
