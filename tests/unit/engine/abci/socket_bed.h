/* A loop, and the address of a socket file in a directory of its own. Include it after cmocka.h. */
#ifndef TESTS_ABCI_SOCKET_BED_H
#define TESTS_ABCI_SOCKET_BED_H

#include <uv.h>

#include "home/address.h"

struct socket_bed {
    uv_loop_t loop;
    uv_idle_t awake;
    char directory[32];
    char text[64];
    struct abci_address address;
};

static inline void socket_bed_on_idle(uv_idle_t *idle) { (void)idle; }

static inline void socket_bed_open(struct socket_bed *bed) {
    *bed = (struct socket_bed){.directory = "/tmp/credimus-abci-XXXXXX"};
    assert_non_null(mkdtemp(bed->directory));
    (void)snprintf(bed->text, sizeof bed->text, "unix://%s/socket", bed->directory);
    assert_int_equal(abci_address_parse(bed->text, &bed->address, NULL, 0), STATUS_OK);
    assert_int_equal(uv_loop_init(&bed->loop), 0);
    assert_int_equal(uv_idle_init(&bed->loop, &bed->awake), 0);
    assert_int_equal(uv_idle_start(&bed->awake, socket_bed_on_idle), 0);
}

/* Local sockets deliver at once, so a few rounds do all that can be done. */
static inline void socket_bed_turn(struct socket_bed *bed) {
    for (int i = 0; i < 8; i++) (void)uv_run(&bed->loop, UV_RUN_NOWAIT);
}

static inline int socket_bed_bind(const struct socket_bed *bed) {
    int bound = socket(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK, 0);
    assert_int_equal(bind(bound, &bed->address.any, bed->address.bytes), 0);
    return bound;
}

/* Fails if a handle or the socket file is left. */
static inline int socket_bed_close(struct socket_bed *bed) {
    uv_close((uv_handle_t *)&bed->awake, NULL);
    socket_bed_turn(bed);
    return uv_loop_close(&bed->loop) | rmdir(bed->directory);
}

#endif
