/* The way of a ban in the simulator: it is really gone, it replays, and its checkers see a host that differs from the model. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "cmd/try/memory_disk.h"
#include "sim/hosts/state.h"

/* One member, with its vacant places. */
static struct sim_config hosts_test_config(uint32_t faults) {
    uint32_t vacant = genesis_vacant_for(1, 0);
    return (struct sim_config){.members = 1 + vacant,
                               .vacant = vacant,
                               .seed = 1,
                               .hosts = 2,
                               .run_us = 40 * SIM_SECOND_US,
                               .faults.per_minute = faults};
}

static void hosts_with_faults_twice_then_the_same_bans_reach_firewalls(void **state) {
    const struct sim_config config = hosts_test_config(90);
    struct sim_report first, second;
    (void)state;
    assert_true(sim_run(&config, memory_disk(), &first));
    assert_true(sim_run(&config, memory_disk(), &second));
    assert_true(first.bans > 0 && first.deltas > 0 && first.refused > 0 && first.blocks > 0 && first.crashes > 0);
    assert_memory_equal(&first.root, &second.root, sizeof first.root);
    assert_int_equal(first.events, second.events);
    assert_int_equal(first.blocks, second.blocks);
}

static void a_bystander_in_a_firewall_then_a_violation(void **state) {
    const struct sim_config config = hosts_test_config(0);
    struct sim *sim = sim_open(&config, memory_disk());
    (void)state;
    assert_true(sim_run_until(sim, 5 * SIM_SECOND_US) && sim_settle(sim, 60 * SIM_SECOND_US));
    prefixes_add(&sim->hosts->hosts[1].firewall, prefix_of(MODEL_BYSTANDER));
    assert_false(sim_hosts_settle(sim));
    assert_string_equal(sim->report.violation, "a host blocks what is lifted, allowed or over");
    sim_close(sim);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(hosts_with_faults_twice_then_the_same_bans_reach_firewalls),
        cmocka_unit_test(a_bystander_in_a_firewall_then_a_violation),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
