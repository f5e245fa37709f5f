/* How long the scrub rests after a step. The ledger and the stopwatch are stand-ins. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "node/state.h"

static uint64_t stopwatch_ns, step_ms;

// NOLINTBEGIN(bugprone-reserved-identifier,cert-dcl37-c,cert-dcl51-cpp): the linker's names.
uint64_t __wrap_uv_hrtime(void);
uint64_t __wrap_uv_hrtime(void) { return stopwatch_ns; }

bool __wrap_ledger_scrub(struct ledger *ledger, uint64_t wall_us);
bool __wrap_ledger_scrub(struct ledger *ledger, uint64_t wall_us) {
    (void)ledger, (void)wall_us;
    stopwatch_ns += step_ms * 1000000;
    return false;
}
// NOLINTEND(bugprone-reserved-identifier,cert-dcl37-c,cert-dcl51-cpp)

/* A rest ends on a beat, which adds up to a second. */
static uint64_t rest_ms_after(uint64_t took_ms) {
    static struct node node;
    static uv_loop_t loop;
    assert_int_equal(uv_loop_init(&loop), 0);
    node.loop = &loop;
    node.turn.state = TURN_OPEN;
    node_scrub_open(&node);
    node.closing = true; /* keeps the watch over the files from starting */
    node_scrub_begin(&node);
    node.closing = false;
    step_ms = took_ms;
    node.scrub.timer_cb(&node.scrub); /* the loop's time stands still meanwhile */
    uint64_t rest_ms = uv_timer_get_due_in(&node.scrub);
    uv_close((uv_handle_t *)&node.scrub, NULL);
    uv_close((uv_handle_t *)&node.watch, NULL);
    assert_int_equal(uv_run(&loop, UV_RUN_DEFAULT), 0);
    assert_int_equal(uv_loop_close(&loop), 0);
    return rest_ms;
}

static void it_rests_a_hundred_times_as_long_as_it_worked(void **state) {
    (void)state;
    assert_in_range(rest_ms_after(10), 1001, 2000);
}

static void a_process_that_was_held_up_rests_only_briefly(void **state) {
    (void)state;
    assert_in_range(rest_ms_after(5000), 2001, 3000);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(it_rests_a_hundred_times_as_long_as_it_worked),
        cmocka_unit_test(a_process_that_was_held_up_rests_only_briefly),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
