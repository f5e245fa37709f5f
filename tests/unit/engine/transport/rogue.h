/* Someone who speaks TCP, and TLS when it has a session, without being a transport. */
#ifndef TESTS_TRANSPORT_ROGUE_H
#define TESTS_TRANSPORT_ROGUE_H

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdlib.h>

#include <cmocka.h>
#include <openssl/err.h>

#include "nodes.h"
#include "transport/pipe.h"
#include "transport/tls.h"

struct rogue {
    uv_tcp_t tcp;
    uv_connect_t connect;
    uv_write_t write;
    struct tls tls;
    struct pipe pipe;
    SSL *session;
    struct slice words; /* said once connected, or once the handshake is over */
    bool deaf;          /* reads nothing once the handshake is over */
    bool proved;
    bool ended; /* by the other end */
    bool gone;
    uint8_t input[65536];
};

static inline enum status believe_anyone(void *session_context, const uint8_t *key) {
    (void)session_context;
    return key != NULL ? STATUS_OK : STATUS_BAD_KEY;
}

static inline void rogue_say(struct rogue *rogue, struct slice words) {
    /* libuv's buffers serve reading too, hence not const; writing leaves them alone. */
    uv_buf_t buffer = uv_buf_init(NULL, (unsigned int)words.bytes);
    memcpy(&buffer.base, &words.data, sizeof buffer.base);
    int written = uv_try_write((uv_stream_t *)&rogue->tcp, &buffer, 1);
    if (written >= 0) assert_int_equal(written, words.bytes);
}

static inline void rogue_advance(struct rogue *rogue) {
    if (rogue->session == NULL) return;
    ERR_clear_error();
    if (!rogue->proved && SSL_do_handshake(rogue->session) == 1) {
        rogue->proved = true;
        if (rogue->words.bytes > 0) {
            assert_int_equal(SSL_write(rogue->session, rogue->words.data, (int)rogue->words.bytes),
                             rogue->words.bytes);
        }
        if (rogue->deaf) uv_read_stop((uv_stream_t *)&rogue->tcp);
    }
    rogue_say(rogue, slice_of(rogue->pipe.output, rogue->pipe.output_bytes));
    rogue->pipe.output_bytes = 0;
}

static inline void rogue_on_room(uv_handle_t *handle, size_t suggested, uv_buf_t *ret_room) {
    (void)suggested;
    struct rogue *rogue = handle->data;
    *ret_room = uv_buf_init((char *)rogue->input, sizeof rogue->input);
}

static inline void rogue_on_read(uv_stream_t *stream, ssize_t bytes, const uv_buf_t *room) {
    struct rogue *rogue = stream->data;
    if (bytes < 0) {
        rogue->ended = true;
        uv_read_stop(stream);
        return;
    }
    rogue->pipe.input = slice_of(room->base, (size_t)bytes);
    rogue_advance(rogue);
}

static inline void rogue_on_connected(uv_connect_t *request, int result) {
    struct rogue *rogue = request->data;
    if (result == UV_ECANCELED) return;
    assert_int_equal(result, 0);
    uv_read_start((uv_stream_t *)&rogue->tcp, rogue_on_room, rogue_on_read);
    if (rogue->session == NULL && rogue->words.bytes > 0) rogue_say(rogue, rogue->words);
    rogue_advance(rogue);
}

static inline struct rogue *rogue_new(void) {
    struct rogue *rogue = calloc(1, sizeof *rogue);
    rogue->tcp.data = rogue->connect.data = rogue;
    assert_int_equal(uv_tcp_init(&loop, &rogue->tcp), 0);
    return rogue;
}

/* One with a TLS client, identified by the key of `as`. */
static inline struct rogue *rogue_as(const struct test_node *as) {
    struct rogue *rogue = rogue_new();
    assert_int_equal(tls_open(&rogue->tls, as->secret, NULL, believe_anyone), STATUS_OK);
    rogue->session = tls_session(&rogue->tls, TLS_OWN, &rogue->pipe, true, rogue);
    assert_non_null(rogue->session);
    return rogue;
}

static inline void rogue_dial(struct rogue *rogue, const struct test_node *node) {
    struct sockaddr_in address;
    assert_int_equal(uv_ip4_addr("127.0.0.1", transport_port(node->transport), &address), 0);
    assert_int_equal(
        uv_tcp_connect(&rogue->connect, &rogue->tcp, (const struct sockaddr *)&address, rogue_on_connected), 0);
}

static inline void rogue_on_gone(uv_handle_t *handle) { ((struct rogue *)handle->data)->gone = true; }

static inline bool rogue_is_gone(const void *context) { return ((const struct rogue *)context)->gone; }

static inline bool rogue_is_ended(const void *context) { return ((const struct rogue *)context)->ended; }

static inline bool rogue_is_proved(const void *context) { return ((const struct rogue *)context)->proved; }

static inline void rogue_free(struct rogue *rogue) {
    uv_close((uv_handle_t *)&rogue->tcp, rogue_on_gone);
    run_until(rogue_is_gone, rogue);
    SSL_free(rogue->session);
    tls_close(&rogue->tls);
    pipe_clear(&rogue->pipe);
    free(rogue);
}

#endif
