/* How much a group says for each block, by its size. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "cmd/try/memory_disk.h"
#include "sim/sim.h"

/* With ten submissions a second of all members together. */
static uint64_t bytes_a_block_and_link(uint32_t members) {
    struct sim_config config = {.members = members, .seed = 1, .submit_every_us = members * UINT64_C(100000)};
    struct sim *sim = sim_open(&config, memory_disk());
    struct sim_report before, after;
    assert_true(sim_run_until(sim, 1000000)); /* links came up, everybody made sure */
    sim_report(sim, &before);
    assert_true(sim_run_until(sim, 4000000));
    sim_report(sim, &after);
    sim_close(sim);
    assert_true(after.heights > before.heights + 10);
    return (after.bytes - before.bytes) / (after.heights - before.heights) / members / (members - 1);
}

/* So a block costs the square of the members at most. */
static void members_are_three_times_as_many_then_a_link_carries_no_more_for_a_block(void **state) {
    (void)state;
    uint64_t few = bytes_a_block_and_link(4), many = bytes_a_block_and_link(12);
    print_message("%llu bytes with 4 members, %llu with 12\n", (unsigned long long)few, (unsigned long long)many);
    assert_true(many <= few);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(members_are_three_times_as_many_then_a_link_carries_no_more_for_a_block),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
