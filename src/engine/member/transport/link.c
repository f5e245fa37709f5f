#include "transport/link.h"

#include <netinet/tcp.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/socket.h>

#include "base/check.h"
#include "base/rules.h"
#include "transport/listener.h"
#include "transport/peers.h"
#include "transport/state.h"
#include "transport/waiting.h"

/* The protocol's heartbeats notice a silent peer first; these only make the kernel drop a dead connection. */
#define KEEPALIVE_SECONDS 15
#define UNACKNOWLEDGED_MS 30000
/* TCP backs off during a partition, so links would stay silent long after it heals. This caps the retransmission
 * timeout where supported (Linux 6.15; libc may lack the constant). */
#define RETRY_MS 1000
#ifndef TCP_RTO_MAX_MS
#define TCP_RTO_MAX_MS 44
#endif
#define GREETING_BYTES FRAME_PREFIX_BYTES

static const uint8_t greeting[GREETING_BYTES];

static void link_on_deadline(uv_timer_t *timer) {
    struct link *link = timer->data;
    if (link->state == LINK_CONNECTING && link->dialled) link->peer->info.trouble = TROUBLE_SILENT;
    link_end(link, link->state == LINK_CONNECTING ? STATUS_OK : STATUS_UNAVAILABLE);
}

struct link *link_new(struct transport *transport, struct transport_peer *peer) {
    struct link *link = calloc(1, sizeof *link);
    if (link == NULL) return NULL;
    link->transport = transport;
    link->peer = peer;
    link->dialled = peer != NULL;
    link->opened_at_ms = uv_now(transport->loop);
    link->tcp.data = link->deadline.data = link->connect.data = link->resolve.data = link->write.data = link;
    MUST(uv_tcp_init(transport->loop, &link->tcp));
    MUST(uv_timer_init(transport->loop, &link->deadline));
    MUST(uv_timer_start(&link->deadline, link_on_deadline, HANDSHAKE_TIMEOUT_MS, 0));
    link->parts = 2;
    transport->parts += 1;
    return link;
}

void link_release(struct link *link) {
    link->parts -= 1;
    if (link->parts > 0) return;
    struct transport *transport = link->transport;
    SSL_free(link->session);
    pipe_clear(&link->pipe);
    queue_clear(&link->urgent);
    queue_clear(&link->bulk);
    frames_clear(&link->frames);
    free(link->writing);
    free(link);
    transport_release(transport);
}

static void link_on_closed(uv_handle_t *handle) { link_release(handle->data); }

enum status link_break_status(const struct link *link) {
    bool proving = link->state == LINK_HANDSHAKING || link->state == LINK_GREETING;
    return proving ? STATUS_TRUNCATED : STATUS_OK;
}

/* Sends a final error alert or close_notify, if that doesn't block. */
static void link_say_goodbye(struct link *link, enum status why) {
    if (link->session == NULL || link->writing != NULL) return;
    if (link->state == LINK_UP && why == STATUS_OK) {
        tls_forget_errors();
        (void)SSL_shutdown(link->session);
    }
    if (link->pipe.output_bytes == 0) return;
    uv_buf_t words = uv_buf_init((char *)link->pipe.output, (unsigned int)link->pipe.output_bytes);
    (void)uv_try_write((uv_stream_t *)&link->tcp, &words, 1);
}

/* The identity for the next connection in this direction. */
static enum tls_identity *link_next_identity(const struct link *link) {
    return link->dialled ? &link->peer->identity : &link->transport->identity;
}

/* The other end may know this member by its other key. A stranger can trigger this switch too, but that only costs a
 * member one more attempt: both keys are public, and authentication is unchanged. */
static void link_change_identity(const struct link *link, enum link_state before, enum status why) {
    bool proving = before == LINK_HANDSHAKING || before == LINK_GREETING;
    bool refused = why == STATUS_NOT_ALLOWED || (why == STATUS_TRUNCATED && link->dialled);
    if (!proving || !refused || link->verdict != STATUS_OK || !tls_has_spare(&link->transport->tls)) return;
    *link_next_identity(link) = link->identity == TLS_OWN ? TLS_SPARE : TLS_OWN;
}

/* Records why an outgoing handshake failed. The dialler handles earlier failures. */
static void link_note_trouble(const struct link *link, enum link_state before, enum status why) {
    bool proving = before == LINK_HANDSHAKING || before == LINK_GREETING;
    if (!link->dialled || !proving || why == STATUS_OK || why == STATUS_OLDER_RELEASE) return;
    /* We learn that our key was rejected only after our side of the handshake. */
    bool is_refused = why == STATUS_NOT_ALLOWED || before == LINK_GREETING;
    link->peer->info.trouble = why == STATUS_CONFLICT ? TROUBLE_OTHER_KEY
                               : is_refused           ? TROUBLE_REFUSED
                                                      : TROUBLE_STRANGER;
}

void link_end(struct link *link, enum status why) {
    if (link->state == LINK_ENDED) return;
    link_say_goodbye(link, why);
    enum link_state before = link->state;
    link->state = LINK_ENDED;
    link_change_identity(link, before, why);
    link_note_trouble(link, before, why);
    if (!link->dialled && before != LINK_UP) listener_forget(link);
    uv_close((uv_handle_t *)&link->tcp, link_on_closed);
    uv_close((uv_handle_t *)&link->deadline, link_on_closed);
    /* Fails when there is no look-up or it cannot be stopped any more; its callback then finds the link ended. */
    if (before == LINK_CONNECTING && link->parts > 2) (void)uv_cancel((uv_req_t *)&link->resolve);
    peers_on_link_end(link, before);
    if (why != STATUS_OK) transport_tell_refused(link->transport, link->address, why);
}

static void link_note_address(struct link *link) {
    struct sockaddr_storage name;
    int name_bytes = sizeof name;
    char host[INET6_ADDRSTRLEN] = "unknown";
    unsigned int port = 0;
    if (uv_tcp_getpeername(&link->tcp, (struct sockaddr *)&name, &name_bytes) == 0) {
        const struct sockaddr_in *ip4 = (const struct sockaddr_in *)&name;
        const struct sockaddr_in6 *ip6 = (const struct sockaddr_in6 *)&name;
        bool is_ip6 = name.ss_family == AF_INET6;
        (void)(is_ip6 ? uv_ip6_name(ip6, host, sizeof host) : uv_ip4_name(ip4, host, sizeof host));
        if (is_ip6 && IN6_IS_ADDR_V4MAPPED(&ip6->sin6_addr))
            (void)uv_inet_ntop(AF_INET, ip6->sin6_addr.s6_addr + 12, host, sizeof host);
        port = ntohs(is_ip6 ? ip6->sin6_port : ip4->sin_port);
        link->scope = scope_of((const struct sockaddr *)&name);
    }
    (void)snprintf(link->address, sizeof link->address, "%s %u", host, port);
}

/* None of these is needed for correctness, so errors are ignored. */
static void link_set_options(struct link *link) {
    (void)uv_tcp_nodelay(&link->tcp, 1);
    (void)uv_tcp_keepalive(&link->tcp, 1, KEEPALIVE_SECONDS);
#ifdef TCP_USER_TIMEOUT
    uv_os_fd_t socket;
    unsigned int timeout_ms = UNACKNOWLEDGED_MS;
    int retry_ms = RETRY_MS;
    if (uv_fileno((const uv_handle_t *)&link->tcp, &socket) == 0) {
        (void)setsockopt(socket, IPPROTO_TCP, TCP_USER_TIMEOUT, &timeout_ms, sizeof timeout_ms);
        (void)setsockopt(socket, IPPROTO_TCP, TCP_RTO_MAX_MS, &retry_ms, sizeof retry_ms);
    }
#endif
}

enum status link_judge_key(void *session_context, const uint8_t *key) {
    struct link *link = session_context;
    link->verdict = peers_judge_key(link, key);
    return link->verdict;
}

/* Why TLS failed; our own verdict takes precedence over the peer's alert. */
static enum status link_failure_status(const struct link *link) {
    if (link->verdict != STATUS_OK) return link->verdict;
    if (tls_peer_refused()) return link->state == LINK_UP ? STATUS_OK : STATUS_NOT_ALLOWED;
    return STATUS_BAD_FORMAT;
}

/* After a failed OpenSSL call: waits for more input or ends the link. */
static void link_on_stall(struct link *link, int result) {
    int error = SSL_get_error(link->session, result);
    if (error == SSL_ERROR_WANT_READ) return;
    link_end(link, error == SSL_ERROR_ZERO_RETURN ? link_break_status(link) : link_failure_status(link));
}

static void link_come_up(struct link *link) {
    link->state = LINK_UP;
    link->run = tls_peer_run(link->session);
    (void)uv_timer_stop(&link->deadline);
    if (!link->dialled) listener_forget(link);
    peers_on_link_up(link);
}

static void link_on_proved(struct link *link) {
    CHECK(link->peer != NULL);
    if (!tls_speaks_credimus(link->session)) {
        link_end(link, STATUS_BAD_FORMAT);
        return;
    }
    if (tls_peer_rules(link->session) < OLDEST_PEER_RULES) {
        if (link->peer->link == NULL) link->peer->info.trouble = TROUBLE_OLDER;
        link_end(link, STATUS_OLDER_RELEASE);
        return;
    }
    if (link->dialled) {
        link->state = LINK_GREETING;
        return;
    }
    tls_forget_errors();
    if (SSL_write(link->session, greeting, GREETING_BYTES) != GREETING_BYTES) {
        link_end(link, STATUS_BAD_FORMAT);
        return;
    }
    link_come_up(link);
}

static void link_handshake(struct link *link) {
    tls_forget_errors();
    int result = SSL_do_handshake(link->session);
    if (result == 1) {
        link_on_proved(link);
    } else {
        link_on_stall(link, result);
    }
}

static void link_take_greeting(struct link *link) {
    uint8_t received[GREETING_BYTES];
    while (link->greeting_bytes < GREETING_BYTES) {
        tls_forget_errors();
        int result = SSL_read(link->session, received, (int)(GREETING_BYTES - link->greeting_bytes));
        if (result <= 0) {
            link_on_stall(link, result);
            return;
        }
        if (memcmp(received, greeting, (size_t)result) != 0) {
            link_end(link, STATUS_BAD_VALUE);
            return;
        }
        link->greeting_bytes += (size_t)result;
    }
    link_come_up(link);
}

static void link_deliver(struct link *link) {
    enum status status = STATUS_OK;
    while (link->state == LINK_UP) {
        struct slice frame;
        status = frames_next(&link->frames, &frame);
        if (status != STATUS_OK) break;
        if (!waiting_admits(link, frame)) continue;
        link->peer->stats.frames_in += 1;
        link->peer->stats.bytes_in += frame.bytes;
        transport_tell_frame(link->transport, link->peer->number, frame);
    }
    if (link->frames.end > link->frames.start) waiting_note_life(link);
    if (status != STATUS_OK && status != STATUS_MISSING) link_end(link, status);
}

static void link_receive(struct link *link) {
    while (link->state == LINK_UP) {
        uint8_t *room;
        size_t room_bytes;
        if (frames_reserve(&link->frames, &room, &room_bytes) != STATUS_OK) {
            link_end(link, STATUS_OK);
            return;
        }
        tls_forget_errors();
        int result = SSL_read(link->session, room, (int)room_bytes);
        if (result <= 0) {
            link_on_stall(link, result);
            return;
        }
        frames_commit(&link->frames, (size_t)result);
        link_deliver(link);
        if (link->state == LINK_UP && link->pipe.input.bytes == 0 && SSL_has_pending(link->session) == 0) return;
    }
}

static void link_advance(struct link *link) {
    if (link->state == LINK_HANDSHAKING) link_handshake(link);
    if (link->state == LINK_GREETING) link_take_greeting(link);
    if (link->state == LINK_UP) link_receive(link);
    link_push(link);
}

static void link_on_room(uv_handle_t *handle, size_t suggested, uv_buf_t *ret_room) {
    (void)suggested;
    struct link *link = handle->data;
    *ret_room = uv_buf_init((char *)link->transport->input, (unsigned int)INPUT_BYTES);
}

static void link_on_read(uv_stream_t *stream, ssize_t bytes, const uv_buf_t *room) {
    struct link *link = stream->data;
    if (bytes == 0 || link->state == LINK_ENDED) return;
    if (bytes < 0) {
        link_end(link, link_break_status(link));
        return;
    }
    if (link->state == LINK_HANDSHAKING) {
        link->unproved_bytes += (size_t)bytes;
        if (link->unproved_bytes > UNPROVED_BYTES_MAX) {
            link_end(link, STATUS_TOO_MANY);
            return;
        }
    }
    link->pipe.input = slice_of(room->base, (size_t)bytes);
    link_advance(link);
    link->pipe.input = slice_of(NULL, 0);
}

void link_begin(struct link *link) {
    CHECK(link->state == LINK_CONNECTING);
    link_note_address(link);
    link_set_options(link);
    link->identity = *link_next_identity(link);
    link->session = tls_session(&link->transport->tls, link->identity, &link->pipe, link->dialled, link);
    if (link->session == NULL || uv_read_start((uv_stream_t *)&link->tcp, link_on_room, link_on_read) != 0) {
        link_end(link, STATUS_OK);
        return;
    }
    link->state = LINK_HANDSHAKING;
    link_advance(link);
}
