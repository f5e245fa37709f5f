/* Carries frames between members over TCP and TLS 1.3, on the caller's libuv loop. It starts no threads and must be
 * called only from the loop's.
 *
 * Each end presents a self-signed certificate for its Ed25519 member key (RFC 8410), and the other compares that key
 * byte for byte. Nothing else in it is trusted. The transport only identifies a frame's sender: anything that must
 * convince a third party is signed at a higher layer (protocol section 2 and 4).
 *
 * Each pair has one link, dialled by the lower-numbered member. After a few seconds without one the other dials too, in
 * case the first lacks its address or can't dial out. A newly authenticated connection replaces the old link, unless
 * it comes from another process while that link is alive (transport/waiting.h).
 *
 * Inside TLS, the acceptor first sends a greeting of four zero bytes to confirm that it accepted the dialler's key,
 * which a TLS 1.3 client can't otherwise know. Both then send frames: a 4-byte big-endian length, 1 .. FRAME_BYTES_MAX,
 * and that many bytes. Anything else ends the link.
 *
 * The process must ignore SIGPIPE, which writing to a reset connection raises; libuv does not handle it.
 *
 * Frames arrive whole, at most once and in order, except that urgent ones overtake the rest. They may be lost when a
 * link goes down; the protocol above resends. */
#ifndef TRANSPORT_TRANSPORT_H
#define TRANSPORT_TRANSPORT_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <uv.h>

#include "base/bytes.h"
#include "base/limits.h"
#include "base/status.h"
#include "transport/scope.h"

/* Default limit of a peer's bulk queue: four maximum-size frames. */
#define TRANSPORT_QUEUE_BYTES ((size_t)4 * FRAME_BYTES_MAX)
/* Limit of a peer's urgent queue, whose frames are small. It holds seconds of the largest group's votes and
 * certificates; a peer further behind is not reading. */
#define TRANSPORT_URGENT_BYTES     ((size_t)2 * FRAME_BYTES_MAX)
#define TRANSPORT_RECONNECT_MIN_MS 100
#define TRANSPORT_RECONNECT_MAX_MS 5000
/* Enough for every message that transport_open writes. */
#define TRANSPORT_DETAIL_BYTES 256

struct transport;

/* A member as the others reach it. `number` < MEMBERS_MAX. `host` is a numeric address or a name, copied; `port` 0,
 * or `host` NULL, means not reachable: it is never dialled, but may dial. */
struct transport_member {
    uint32_t number;
    uint8_t key[KEY_BYTES];
    const char *host;
    uint16_t port;
    bool is_unaware; /* it may not know where to dial, so we dial first whatever its number */
};

/* Called on the loop, never from inside transport_send. A callback may call anything of this header, transport_close
 * and transport_set_members included; after transport_close only its own `closed` is called. NULL ones are skipped.
 */
struct transport_callbacks {
    void *context;
    /* One whole frame; its bytes are the transport's and go away when the callback returns. */
    void (*on_frame)(void *context, uint32_t from, struct slice frame);
    /* A link came up (mutually authenticated) or went down. Strictly alternates per member; a replacement reports down,
     * then up. */
    void (*on_link)(void *context, uint32_t member, bool up);
    /* A connection was refused or dropped; for metrics and logging. `peer_address` is "address port". Reasons:
     *   UNKNOWN_MEMBER  not a member's key               CONFLICT     the dialled member has another key
     *   BAD_KEY         wrong kind of certificate        NOT_ALLOWED  our own key, or the peer rejected us
     *   BAD_FORMAT      not our TLS 1.3 profile
     *   TRUNCATED       closed before authenticating     TOO_MANY     too many bytes before authenticating
     *   UNAVAILABLE     authentication timed out         BUSY         evicted by newer connections
     *   TOO_LARGE       a frame above FRAME_BYTES_MAX    BAD_VALUE    an empty frame, or no greeting
     *   DUPLICATE       it waits, since another process with its key has the link
     *   OLDER_RELEASE   it runs a release before OLDEST_PEER_RELEASE */
    void (*on_refused)(void *context, const char *peer_address, enum status why);
};

struct transport_config {
    uv_loop_t *loop;                        /* outlives the transport */
    uint32_t self;                          /* this member's number */
    const uint8_t *secret;                  /* SECRET_BYTES: seed || public key; not kept, not changed */
    const uint8_t *spare_secret;            /* the same of transport_set_identity's spare; NULL: none */
    const struct transport_member *members; /* copied; this member itself may be among them */
    size_t members_count;                   /* 0 .. MEMBERS_MAX */
    const char *listen_host;                /* numeric or a name; NULL: every IPv4 address of the machine */
    uint16_t listen_port;                   /* 0: any free one, see transport_port */
    const char *words;                      /* as transport_set_words; NULL: none */
    size_t queue_bytes_max;                 /* bulky, a peer; 0: TRANSPORT_QUEUE_BYTES; at least one largest frame */
    uint64_t reconnect_min_ms;              /* 0: TRANSPORT_RECONNECT_MIN_MS */
    uint64_t reconnect_max_ms;              /* 0: TRANSPORT_RECONNECT_MAX_MS */
    uint64_t fallback_ms; /* how long the accepting side waits before it dials too; 0: 30 minimum backoffs */
    bool hides_run;       /* so that partners can't tell this process from another that does the same */
    struct transport_callbacks callbacks;
};

/* Counters of one member since the transport was opened. Bytes are those of frames, without their length prefixes. */
struct transport_stats {
    uint64_t frames_in;
    uint64_t bytes_in;
    uint64_t frames_out; /* taken into the queue */
    uint64_t bytes_out;
    uint64_t frames_dropped;     /* refused by transport_send: queue full or link down */
    uint64_t bytes_lost;         /* waiting when their link went down, prefixes included */
    uint64_t links;              /* times the link came up: all but the first are reconnects */
    uint64_t handshake_failures; /* this member dialled or dialling, without success */
    size_t queued_bytes;         /* not yet written to the socket, encrypted or not */
};

/* Listens and starts dialling. On failure nothing listens, and `ret_detail` (NUL-terminated, truncated to
 * `detail_bytes`; may be NULL with 0) gives the cause: "port 7000 of 0.0.0.0 is in use". The loop must then run once
 * more to release its handles before it can be closed.
 *   BAD_VALUE    a number, count or bound is out of range, or a required pointer is NULL
 *   BAD_KEY      the secret's halves do not match, or it is not this member's
 *   DUPLICATE    two members share a number or key
 *   UNAVAILABLE  the address is in use, not local, or does not resolve
 *   IO           any other system or OpenSSL error */
enum status transport_open(const struct transport_config *config, struct transport **ret_transport, char *ret_detail,
                           size_t detail_bytes) MUST_USE;

/* The port it listens on. */
uint16_t transport_port(const struct transport *transport);

/* Replaces the members (protocol section 8: a new epoch). Links of members that are gone or have another key go down;
 * new ones are dialled; a changed address counts from the next dial. BAD_VALUE, DUPLICATE, BAD_KEY as
 * transport_open: nothing changes. */
enum status transport_set_members(struct transport *transport, const struct transport_member *members,
                                  size_t members_count) MUST_USE;

/* Sets the address that a member itself has announced; port 0: none. It is dialled in turn with the one in the member
 * list, and no more often than that one alone would be. It outlasts changes of the list. */
enum { TRANSPORT_HOST_BYTES = 272 };
void transport_set_announced(struct transport *transport, uint32_t member, const char *host, uint16_t port);
/* Announced addresses are dialled only within these scopes; at first in none. With `follows_links`, the scopes in which
 * members have proved their keys count as well. */
void transport_set_scopes(struct transport *transport, unsigned scopes, bool follows_links);

/* Sets the keys for new connections; existing links stay up. `spare` may be NULL. Around a key change, peers know this
 * member by its old or new key depending on their epoch, so after one is refused the next connection presents the
 * other. BAD_KEY, IO as transport_open: nothing changes. */
enum status transport_set_identity(struct transport *transport, const uint8_t *secret, const uint8_t *spare) MUST_USE;

/* Sets the self-description that new connections show to the peer's operator: printable ASCII, truncated to
 * TRANSPORT_WORDS_BYTES - 1. */
enum { TRANSPORT_WORDS_BYTES = 512, TRANSPORT_VERSION_BYTES = 32 };
void transport_set_words(struct transport *transport, const char *words);

/* Why there is no link to a member. */
enum transport_trouble {
    TROUBLE_NONE,         /* there is one, or nothing is known yet */
    TROUBLE_NO_ADDRESS,   /* no known address, and it has not dialled us */
    TROUBLE_NO_HOST,      /* its name does not resolve */
    TROUBLE_CLOSED,       /* its host answers, and nobody listens on the port */
    TROUBLE_SILENT,       /* no answer at all */
    TROUBLE_STRANGER,     /* something else listens there */
    TROUBLE_OTHER_KEY,    /* the listener has a different key */
    TROUBLE_REFUSED,      /* it rejects this member's key */
    TROUBLE_OUT_OF_SCOPE, /* the address that it announced may not be dialled */
    TROUBLE_OLDER,        /* it runs a release before OLDEST_PEER_RELEASE */
};
struct transport_peer_info {
    enum transport_trouble trouble;
    bool is_announced;                 /* the trouble is with the announced address */
    bool has_words;                    /* the next two are those of the last link */
    int64_t ahead_us;                  /* how far its clock was ahead of this one's, less the time of the handshake */
    char words[TRANSPORT_WORDS_BYTES]; /* its self-description */
    char version[TRANSPORT_VERSION_BYTES]; /* the release it claimed last, safe in any output; empty if none */
};
/* All zeros for a non-member. */
void transport_peer_info(const struct transport *transport, uint32_t member, struct transport_peer_info *ret_info);

/* A frame's priority. Each peer has a separate bounded queue for each. */
enum transport_haste {
    /* Short and latency-sensitive: overtakes bulk frames at the next frame boundary. */
    TRANSPORT_URGENT,
    TRANSPORT_BULK,
};

/* Copies a frame into the member's queue; it leaves with the others at the end of this turn of the loop, or at
 * transport_flush.
 *   UNAVAILABLE  the link is down: dropped          BUSY       the queue is full: dropped
 *   BAD_VALUE    an empty frame                     TOO_LARGE  above FRAME_BYTES_MAX
 *   UNKNOWN_MEMBER  no such member, or this one itself */
enum status transport_send(struct transport *transport, uint32_t member, enum transport_haste haste,
                           struct slice frame) MUST_USE;
/* The same for all peers numbered below `members`, whose queues share one copy of a large frame. Drops are only counted. */
void transport_broadcast(struct transport *transport, uint32_t members, enum transport_haste haste,
                         struct slice frame);

/* Encrypts and writes queued frames until the sockets are full; the rest follows later. */
void transport_flush(struct transport *transport);

/* Whether frames can be sent to the member now. */
bool transport_link_up(const struct transport *transport, uint32_t member);

/* The numeric address at the other end of its link, at which its key has therefore answered. False without a link. */
bool transport_link_address(const struct transport *transport, uint32_t member,
                            char ret_address[TRANSPORT_HOST_BYTES]);

/* The newest rules (base/rules.h) that the member advertised on its last link; 0 if it never connected. */
uint32_t transport_rules(const struct transport *transport, uint32_t member);

/* UNKNOWN_MEMBER: no such member, or this one itself. */
enum status transport_stats(const struct transport *transport, uint32_t member,
                            struct transport_stats *ret_stats) MUST_USE;

/* Flushes what the system takes at once, ends every link and frees everything, over the next turns of the loop; then
 * calls `closed` (may be NULL). The transport must not be used after this call. */
void transport_close(struct transport *transport, void (*closed)(void *context), void *context);

#endif
