/* The client of a node's RPC, against a socket that answers as CometBFT does. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include <cmocka.h>

#include "abci/rpc.h"
#include "socket_bed.h"

static struct socket_bed bed;
static struct {
    struct abci_rpc *rpc;
    bool done;
    enum status status;
    char detail[128];
} sender;

static void sender_on_done(void *context, enum status status, const char *detail) {
    (void)context;
    sender.done = true;
    sender.status = status;
    (void)snprintf(sender.detail, sizeof sender.detail, "%s", detail);
}

static int sender_setup(void **state) {
    (void)state;
    socket_bed_open(&bed);
    return (int)abci_rpc_open(&bed.loop, bed.text, &(struct abci_rpc_host){.done = sender_on_done}, &sender.rpc, NULL,
                              0);
}

static int sender_teardown(void **state) {
    (void)state;
    abci_rpc_close(sender.rpc);
    (void)unlink(bed.address.file.sun_path);
    return socket_bed_close(&bed);
}

static enum status sender_await(void) {
    for (sender.done = false; !sender.done;) (void)uv_run(&bed.loop, UV_RUN_NOWAIT);
    return sender.status;
}

static enum status sender_gets(int node, const char *expected_tx, const char *reply) {
    char request[1024] = "";
    for (size_t at = 0; strstr(request, "}}") == NULL; socket_bed_turn(&bed)) {
        ssize_t bytes = recv(node, request + at, sizeof request - 1 - at, MSG_DONTWAIT);
        if (bytes > 0) at += (size_t)bytes;
    }
    assert_non_null(strstr(request, expected_tx));
    assert_true(dprintf(node, "HTTP/1.1 200 OK\r\nContent-Length: %zu\r\n\r\n%s", strlen(reply), reply) > 0);
    return sender_await();
}

static void transactions_go_in_order_and_each_gets_its_verdict(void **state) {
    int listener = socket_bed_bind(&bed), node;
    (void)state;
    assert_int_equal(listen(listener, 1), 0);
    for (const char *tx = "abcdef"; *tx != '\0'; tx++)
        assert_int_equal(abci_rpc_broadcast(sender.rpc, slice_of(tx, 1)), STATUS_OK);
    while ((node = accept(listener, NULL, NULL)) < 0) socket_bed_turn(&bed);
    assert_int_equal(sender_gets(node, "YQ==", "{\"result\":{\"code\":0,\"log\":\"\"}}"), STATUS_OK);
    assert_int_equal(sender_gets(node, "Yg==", "{\"result\":{\"code\":1,\"log\":\"STALE\"}}"), STATUS_NOT_ALLOWED);
    assert_string_equal(sender.detail, "STALE");
    assert_int_equal(sender_gets(node, "Yw==", "{\"error\":{\"data\":\"tx already exists in cache\"}}"), STATUS_OK);
    assert_int_equal(sender_gets(node, "ZA==", "{\"error\":{\"data\":\"mempool is full\"}}"), STATUS_NOT_ALLOWED);
    assert_int_equal(sender_gets(node, "ZQ==", "<html>"), STATUS_UNAVAILABLE);
    socket_bed_turn(&bed); /* the last one is under way when the client closes */
    (void)close(node);
    (void)close(listener);
}

static void rpc_queue_is_bounded_and_drains_without_a_node(void **state) {
    static uint8_t tx[FRAME_BYTES_MAX];
    (void)state;
    for (int i = 0; i < 6; i++)
        assert_int_equal(abci_rpc_broadcast(sender.rpc, slice_of(tx, sizeof tx)), i < 5 ? STATUS_OK : STATUS_BUSY);
    while (!abci_rpc_is_idle(sender.rpc)) assert_int_equal(sender_await(), STATUS_UNAVAILABLE);
    assert_int_equal(abci_rpc_broadcast(sender.rpc, slice_of(tx, sizeof tx)), STATUS_OK);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(transactions_go_in_order_and_each_gets_its_verdict, sender_setup,
                                        sender_teardown),
        cmocka_unit_test_setup_teardown(rpc_queue_is_bounded_and_drains_without_a_node, sender_setup,
                                        sender_teardown),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
