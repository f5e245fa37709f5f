/* The TLS side of connections.
 *
 * libmicrohttpd takes a socket for readable until its handshake is over, so one slow client would keep the loop
 * spinning. A connection whose handshake needs more bytes is therefore suspended, and the loop watches its socket. */
#include <gnutls/gnutls.h>
#include <stdlib.h>

#include "http/server/state.h"

struct handshake {
    struct handshake *next;  /* among the unfinished ones */
    struct handshake **from; /* what points to it; NULL: it is finished */
    struct http *http;
    struct MHD_Connection *connection;
    gnutls_session_t session;
    struct https_identity *identity; /* held until the connection ends */
    uv_poll_t *poll;                 /* while it is suspended */
    int fd;
};

static void handshake_unlist(struct handshake *handshake) {
    if (handshake->from == NULL) return;
    *handshake->from = handshake->next;
    if (handshake->next != NULL) handshake->next->from = handshake->from;
    handshake->from = NULL;
}

struct handshake *handshake_begin(struct http *http, struct MHD_Connection *connection, int fd) {
    const union MHD_ConnectionInfo *info = MHD_get_connection_info(connection, MHD_CONNECTION_INFO_GNUTLS_SESSION);
    struct handshake *handshake = info != NULL ? malloc(sizeof *handshake) : NULL;
    if (handshake == NULL) return NULL;
    *handshake = (struct handshake){.next = http->handshakes,
                                    .from = &http->handshakes,
                                    .http = http,
                                    .connection = connection,
                                    .session = info->tls_session,
                                    .identity = https_identity_hold(http->identity),
                                    .fd = fd};
    if (http->handshakes != NULL) http->handshakes->from = &handshake->next;
    http->handshakes = handshake;
    https_identity_present(handshake->identity, handshake->session);
    return handshake;
}

void handshake_free(struct handshake *handshake) {
    if (handshake == NULL) return;
    handshake_unlist(handshake);
    https_identity_release(handshake->identity);
    free(handshake);
}

static void handshake_on_closed(uv_handle_t *poll) { free(poll); }

static void handshake_resume(struct handshake *handshake) {
    if (handshake->poll == NULL) return;
    uv_close((uv_handle_t *)handshake->poll, handshake_on_closed);
    handshake->poll = NULL;
    MHD_resume_connection(handshake->connection);
}

static void handshake_on_ready(uv_poll_t *poll, int status, int events) {
    struct handshake *handshake = poll->data;
    (void)status;
    (void)events;
    handshake_resume(handshake);
    http_pump(handshake->http);
}

/* Without memory it just goes on unsuspended. */
static void handshake_suspend(struct handshake *handshake) {
    uv_poll_t *poll = malloc(sizeof *poll);
    if (poll == NULL || uv_poll_init(handshake->http->loop, poll, handshake->fd) != 0) {
        free(poll);
        return;
    }
    poll->data = handshake;
    handshake->poll = poll;
    MHD_suspend_connection(handshake->connection);
    int event = gnutls_record_get_direction(handshake->session) == 0 ? UV_READABLE : UV_WRITABLE;
    if (uv_poll_start(poll, event, handshake_on_ready) != 0) handshake_resume(handshake);
}

/* GnuTLS describes a session only after its handshake. */
static bool handshake_is_over(const struct handshake *handshake) {
    char *description = gnutls_session_get_desc(handshake->session);
    bool is_over = description != NULL;
    gnutls_free(description);
    return is_over;
}

void handshake_suspend_all(struct http *http) {
    for (struct handshake *handshake = http->handshakes; handshake != NULL; handshake = handshake->next) {
        if (handshake->poll != NULL) continue;
        if (handshake_is_over(handshake))
            handshake_unlist(handshake);
        else
            handshake_suspend(handshake);
    }
}

void handshake_resume_all(struct http *http) {
    for (struct handshake *handshake = http->handshakes; handshake != NULL; handshake = handshake->next)
        handshake_resume(handshake);
}
