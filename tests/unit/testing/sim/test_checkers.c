/* A checker that never fires is worth nothing: a disk that forgets what was committed has to be found out, and the faults that show it have to
 * be few. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "cmd/try/memory_disk.h"
#include "machine/topic_reads.h"
#include "sim/sim.h"
#include "sim/world.h"

enum { SEEDS = 60 };

/* A ledger that comes up empty and says that it is whole. */

static enum status restore_nothing(void *disk, struct replica *replica, bool is_quick) {
    (void)is_quick;
    (void)disk;
    (void)replica;
    return STATUS_OK;
}

/* A commit that is none: after a crash all is as it was before the first one. */
static enum status commit_nothing(void *disk) {
    (void)disk;
    return STATUS_OK;
}

static const char *checkers_test_find(const struct sim_disk *disk, struct sim_config *config) {
    for (config->seed = 1; config->seed <= SEEDS; config->seed++) {
        struct sim_report report;
        if (!sim_run(config, disk, &report)) {
            print_message("seed %llu: %s\n", (unsigned long long)config->seed, report.violation);
            return report.violation;
        }
    }
    return NULL;
}

static struct sim_config checkers_test_config_of(void) {
    return (struct sim_config){.members = 4,
                               .submit_every_us = 300000,
                               .run_us = 10000000,
                               .faults = {.per_minute = 60, .loss_thousandths = 20}};
}

static void commits_write_nothing_then_a_checker_fires(void **state) {
    (void)state;
    struct sim_disk disk = *memory_disk();
    struct sim_config config = checkers_test_config_of();

    disk.commit = commit_nothing;
    assert_non_null(checkers_test_find(&disk, &config));
}

static void nothing_is_restored_then_a_checker_fires_and_few_faults_suffice(void **state) {
    (void)state;
    static struct sim_fault faults[SIM_FAULTS_MAX];
    static uint32_t which[SIM_FAULTS_MAX];
    struct sim_disk disk = *memory_disk();
    struct sim_config config = checkers_test_config_of();
    disk.restore = restore_nothing;
    const char *violation = checkers_test_find(&disk, &config);
    assert_non_null(violation);
    struct sim *sim = sim_open(&config, &disk);
    uint32_t count;
    const struct sim_fault *drawn = sim_schedule_of(sim, &count);
    for (uint32_t i = 0; i < count; i++) faults[i] = drawn[i];
    sim_close(sim);
    uint32_t left = sim_shrink(&config, &disk, violation, faults, which, count, 100);
    assert_in_range(left, 1, count - 1);
    for (uint32_t i = 1; i < left; i++) assert_true(which[i - 1] < which[i]);
}

static void a_key_is_replaced_while_its_member_has_no_ledger_then_its_last_batch_is_not_owed(void **state) {
    (void)state;
    uint32_t holder;
    struct sim *sim = sim_open(&(struct sim_config){.members = 4, .seed = 1, .accidents = 1}, memory_disk());
    assert_true(sim_run_until(sim, 2000000));
    sim_crash(sim, 2);
    sim_crash(sim, 3);
    assert_int_equal(sim_ask(sim, 0, "never ordered", 0), STATUS_OK);
    assert_true(sim_run_until(sim, 3000000));
    sim_crash(sim, 0);
    sim_body_replace_disk(&sim->members[0], sim->disk->open(&sim->chain));
    assert_false(sim_evidence_is_whole(sim, &holder));
    assert_int_equal(holder, 1);
    while (sim_epoch(sim, sim->newest_epoch)->generations[0] == 0) sim->newest_epoch++;
    assert_true(sim_evidence_is_whole(sim, &holder));
    sim_close(sim);
}

static void a_disk_that_keeps_its_word_then_no_checker_fires(void **state) {
    (void)state;
    struct sim_config config = checkers_test_config_of();
    config.seed = 1;
    struct sim_report report;
    assert_true(sim_run(&config, memory_disk(), &report));
}

static void checkers_test_run(struct sim *sim, uint64_t duration_us) {
    assert_true(sim_run_until(sim, sim_now(sim) + duration_us));
}

/* A report that gives only an id, as the opening of a secret ballot does, can't count once its subject has left the
 * state. One that names its subject still can, and so is missed. Nobody hears member 3, which writes both. */
static void subject_has_left_then_only_a_report_that_names_it_is_missed(void **state) {
    (void)state;
    const struct sim_config config = {.members = 4, .seed = 1, .accidents = 1};
    struct sim *sim = sim_open(&config, memory_disk());
    struct item vote = {.kind = ITEM_TOPIC, .topic.name = slice_of_text("brief")};
    struct item named = {.kind = ITEM_TELL,
                         .tell = {.subject = {vote.topic.name, slice_of_text("a.example")},
                                  .observation = slice_of_text("seen"),
                                  .loglik_count = 1,
                                  .loglik = {QUANTA_PER_NAT}}};
    uint32_t holder;
    uint64_t index;
    topic_terms_threats(&vote.topic.terms);
    vote.topic.terms.lifetime_us = 5000000;
    checkers_test_run(sim, 1000000);
    for (uint32_t m = 0; m < 4; m++) assert_int_equal(sim_submit(sim, m, &vote), STATUS_OK);
    checkers_test_run(sim, 1000000);
    const struct machine *machine = replica_machine(sim->members[3].replica);
    assert_int_equal(machine_subject_id(machine, &named.tell.subject, &named.tell.question), STATUS_OK);
    assert_int_equal(sim_submit(sim, 0, &named), STATUS_OK);
    checkers_test_run(sim, 1000000);

    struct item by_id = named;
    by_id.tell.subject = (struct item_subject){0};
    by_id.tell.observation = slice_of_text("seen before");
    for (uint32_t m = 0; m < 3; m++) sim_block_link(sim, 3, m, true);
    assert_int_equal(sim_submit(sim, 3, &by_id), STATUS_OK);
    checkers_test_run(sim, 20000000);
    assert_int_equal(machine_find_question(machine, &named.tell.question, &index), STATUS_UNKNOWN_QUESTION);
    assert_true(sim_evidence_is_whole(sim, &holder));

    assert_int_equal(sim_submit(sim, 3, &named), STATUS_OK);
    checkers_test_run(sim, 1000000);
    assert_false(sim_evidence_is_whole(sim, &holder));
    assert_int_equal(holder, 3);
    sim_close(sim);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(commits_write_nothing_then_a_checker_fires),
        cmocka_unit_test(nothing_is_restored_then_a_checker_fires_and_few_faults_suffice),
        cmocka_unit_test(a_key_is_replaced_while_its_member_has_no_ledger_then_its_last_batch_is_not_owed),
        cmocka_unit_test(a_disk_that_keeps_its_word_then_no_checker_fires),
        cmocka_unit_test(subject_has_left_then_only_a_report_that_names_it_is_missed),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
