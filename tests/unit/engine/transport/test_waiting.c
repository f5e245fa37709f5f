/* A second process with a member's key gets the link only when the first has fallen silent. Node 2 is the twin of node 0. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

#include "nodes.h"
#include "transport/state.h"
#include "wire/frame.h"

static struct test_node *const first = &nodes[0], *const partner = &nodes[1], *const second = &nodes[2];

static void say_to_partner(const struct test_node *node, struct slice frame) {
    assert_int_equal(transport_send(node->transport, partner->number, TRANSPORT_URGENT, frame), STATUS_OK);
    transport_flush(node->transport);
}

static void await_frames(const struct test_node *node, size_t frames) {
    run_until(has_arrived, &(struct test_arrival){node, frames});
}

/* However slow this machine is. */
static void first_was_heard(bool is_recent) {
    partner->transport->peers[0].link->heard_us = is_recent ? UINT64_MAX / 2 : 1;
}

static void second_calls(void) {
    open_linked(2);
    second->number = first->number;
    memcpy(second->key, first->key, KEY_BYTES);
    memcpy(second->secret, first->secret, SECRET_BYTES);
    first_was_heard(true);
    node_open(second, 0);
    node_introduce(second, 2);
    await_frames(second, 1); /* a knock */
}

static void first_is_alive_then_only_presences_pass(void **state) {
    (void)state;
    uint8_t bytes[256];
    struct writer writer = writer_of(bytes, sizeof bytes);
    frame_put(&writer, &(struct frame){.type = FRAME_PRESENCE, .presence = {.step = PRESENCE_CALL, .run = 1}});
    second_calls();
    say_to_partner(second, slice_of_text("dropped"));
    say_to_partner(second, writer_slice(&writer));
    await_frames(first, 1);
    assert_int_equal(first->sizes[0], writer.bytes);
    assert_int_equal(partner->frames, 0);
    assert_int_equal(partner->downs[0], 0);
}

static void first_is_silent_then_the_second_takes_over_with_its_first_frame(void **state) {
    (void)state;
    second_calls();
    first_was_heard(false);
    say_to_partner(second, slice_of_text("taken"));
    await_frames(partner, 1);
    assert_int_equal(partner->ups[0], 2);
    assert_true(partner->transport->peers[0].link->run == second->transport->tls.run);
}

static void partner_has_not_read_the_first_then_that_is_no_silence(void **state) {
    (void)state;
    second_calls();
    first_was_heard(false);
    say_to_partner(second, slice_of_text("dropped"));
    say_to_partner(first, slice_of_text("alive"));
    await_frames(partner, 1);
    assert_int_equal(partner->sizes[0], strlen("alive"));
    assert_int_equal(partner->downs[0], 0);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(first_is_alive_then_only_presences_pass, setup, teardown),
        cmocka_unit_test_setup_teardown(first_is_silent_then_the_second_takes_over_with_its_first_frame, setup,
                                        teardown),
        cmocka_unit_test_setup_teardown(partner_has_not_read_the_first_then_that_is_no_silence, setup, teardown),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
