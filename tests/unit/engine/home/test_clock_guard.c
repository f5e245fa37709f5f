/* The guard on a machine of the test's own, whose clock is set, and which is rebooted. */
#include "home/clock_guard.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdint.h>
#include <stdio.h>

#include <cmocka.h>

#define GUARD_SECOND_US INT64_C(1000000)
#define GUARD_DAY_US    (86400 * GUARD_SECOND_US)

static struct clock_guard guard;
static struct clock_reading machine;

static int guard_test_boot(void **state) {
    (void)state;
    machine = (struct clock_reading){UINT64_C(1800000000000000), 100 * GUARD_SECOND_US, 7};
    return clock_guard_open(&guard, slice_of(NULL, 0), machine);
}

static uint64_t guard_test_pass(int64_t time_us, int64_t jump_us) {
    machine.uptime_us += (uint64_t)time_us;
    machine.wall_us += (uint64_t)(time_us + jump_us);
    return clock_guard_read(&guard, machine);
}

/* `boot` may be the same. */
static void guard_test_restart(uint64_t boot, uint64_t uptime_us, int64_t later_us) {
    uint8_t text[CLOCK_GUARD_TEXT_BYTES];
    struct writer writer = writer_of(text, sizeof text);
    clock_guard_put(&guard, &writer);
    machine = (struct clock_reading){machine.wall_us + (uint64_t)later_us, uptime_us, boot};
    assert_true(clock_guard_open(&guard, writer_slice(&writer), machine));
}

static void small_steps_are_followed_and_jumps_are_not(void **state) {
    for (int sign = -1; sign <= 1; sign += 2) {
        (void)guard_test_boot(state);
        uint64_t before_us = guard_test_pass(1, sign * CLOCK_GUARD_STEP_US);
        assert_int_equal(before_us, machine.wall_us);
        assert_int_equal(guard_test_pass(5, sign * (CLOCK_GUARD_STEP_US + 1)), before_us + 5);
        assert_true(guard.is_in_doubt);
        assert_false(clock_guard_is_convinced(&guard, true));
        (void)guard_test_pass(5, -sign * (CLOCK_GUARD_STEP_US + 1));
        assert_true(clock_guard_is_convinced(&guard, false));
        assert_int_equal(clock_guard_believe(&guard).by_us, 0);
    }
}

static void a_jump_is_believed_once_it_has_lasted_and_most_agree(void **state) {
    (void)state;
    uint64_t from_us = guard_test_pass(0, GUARD_DAY_US);
    (void)guard_test_pass(CLOCK_GUARD_SETTLE_US - 1, 0);
    clock_guard_hear(&guard, "web", machine.wall_us);
    assert_false(clock_guard_is_convinced(&guard, true));
    uint64_t to_us = guard_test_pass(1, 0);
    assert_true(clock_guard_is_convinced(&guard, false));
    clock_guard_hear(&guard, "mail", to_us);
    clock_guard_hear(&guard, "web", machine.wall_us);
    assert_false(clock_guard_is_convinced(&guard, false));
    assert_true(clock_guard_is_convinced(&guard, true));
    const struct clock_move move = clock_guard_believe(&guard);
    assert_true(move.from_us == from_us && move.to_us == to_us && move.by_us == GUARD_DAY_US);
    assert_int_equal(clock_guard_read(&guard, machine), machine.wall_us);
}

static void old_dates_move_after_a_slow_clock_but_not_after_a_pause(void **state) {
    for (int was_slow = 0; was_slow <= 1; was_slow++) {
        (void)guard_test_boot(state);
        clock_guard_hear(&guard, "web", machine.wall_us + (uint64_t)(was_slow * GUARD_DAY_US));
        uint64_t doubted_us = guard_test_pass(GUARD_SECOND_US, GUARD_DAY_US);
        for (int i = 0; i < 2; i++) clock_guard_hear(&guard, "web", machine.wall_us);
        assert_int_equal(clock_guard_believe(&guard).from_us, was_slow ? 1 : doubted_us);
    }
}

static void patience_ends_a_doubt_unless_witnesses_disagree(void **state) {
    (void)state;
    (void)guard_test_pass(0, -GUARD_DAY_US);
    uint64_t true_us = guard_test_pass(CLOCK_GUARD_PATIENCE_US - 1, 0);
    assert_false(clock_guard_is_convinced(&guard, false));
    clock_guard_hear(&guard, "web", true_us);
    (void)guard_test_pass(CLOCK_GUARD_HEARD_US, 0);
    assert_false(clock_guard_is_convinced(&guard, false));
    (void)guard_test_pass(1, 0);
    assert_true(clock_guard_is_convinced(&guard, false));
    (void)guard_test_pass(1, -GUARD_DAY_US);
    assert_false(clock_guard_is_convinced(&guard, false));
    assert_int_equal(clock_guard_believe(&guard).from_us, machine.wall_us);
}

static void a_restart_hides_no_jump_and_makes_none(void **state) {
    (void)state;
    guard_test_restart(7, machine.uptime_us + 30 * GUARD_DAY_US, 30 * GUARD_DAY_US);
    assert_false(guard.is_in_doubt);
    uint64_t true_us = machine.wall_us;
    for (int i = 0; i < 2; i++) {
        guard_test_restart(7, machine.uptime_us, CLOCK_GUARD_ABSENCE_US / 4);
        assert_true(guard.is_in_doubt && !guard.was_off && guard.doubted_us == true_us);
        assert_int_equal(clock_guard_time_us(&guard), true_us);
    }
}

static void a_long_absence_needs_one_witness(void **state) {
    (void)state;
    guard_test_restart(8, 0, CLOCK_GUARD_ABSENCE_US);
    assert_false(guard.is_in_doubt);
    guard_test_restart(9, 0, CLOCK_GUARD_ABSENCE_US + 1);
    guard_test_restart(9, 0, 0);
    assert_true(guard.is_in_doubt);
    assert_false(clock_guard_is_convinced(&guard, false));
    assert_true(clock_guard_is_convinced(&guard, true));
}

static void a_board_without_a_battery_counts_on_from_its_last_run(void **state) {
    (void)state;
    uint64_t last_us = machine.wall_us;
    guard_test_restart(8, GUARD_SECOND_US, GUARD_SECOND_US - (int64_t)last_us);
    assert_true(guard.is_in_doubt);
    assert_int_equal(clock_guard_time_us(&guard), last_us + GUARD_SECOND_US);
}

static void a_container_reboots_while_its_uptime_runs_on(void **state) {
    (void)state;
    (void)guard_test_pass(GUARD_DAY_US, 0);
    guard_test_restart(8, machine.uptime_us + GUARD_SECOND_US, GUARD_SECOND_US);
    assert_false(guard.is_in_doubt);
    assert_int_equal(clock_guard_time_us(&guard), machine.wall_us);
}

static void witnesses_are_bounded(void **state) {
    (void)state;
    char name[16];
    for (int i = 0; i < 3 * CLOCK_GUARD_WITNESSES_MAX; i++) {
        (void)snprintf(name, sizeof name, "h%d", i);
        clock_guard_hear(&guard, name, i < 2 * CLOCK_GUARD_WITNESSES_MAX ? UINT64_MAX : machine.wall_us);
        (void)guard_test_pass(1, 0);
    }
    assert_int_equal(clock_guard_count(&guard).agree, CLOCK_GUARD_WITNESSES_MAX);
    assert_int_equal(clock_guard_count(&guard).disagree, 0);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(small_steps_are_followed_and_jumps_are_not),
        cmocka_unit_test_setup(a_jump_is_believed_once_it_has_lasted_and_most_agree, guard_test_boot),
        cmocka_unit_test(old_dates_move_after_a_slow_clock_but_not_after_a_pause),
        cmocka_unit_test_setup(patience_ends_a_doubt_unless_witnesses_disagree, guard_test_boot),
        cmocka_unit_test_setup(a_restart_hides_no_jump_and_makes_none, guard_test_boot),
        cmocka_unit_test_setup(a_long_absence_needs_one_witness, guard_test_boot),
        cmocka_unit_test_setup(a_board_without_a_battery_counts_on_from_its_last_run, guard_test_boot),
        cmocka_unit_test_setup(a_container_reboots_while_its_uptime_runs_on, guard_test_boot),
        cmocka_unit_test_setup(witnesses_are_bounded, guard_test_boot),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
