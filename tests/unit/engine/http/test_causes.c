/* What is said to be wrong with a member: each cause beside the nearest situation that is none. */
#include "diagnosis/causes.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>

#include <cmocka.h>

enum { SECOND_US = 1000000 };

/* Four members, of whom three are a quorum; this one is the first, and all is well. */
static struct roster roster;

static int fill_roster(void **state) {
    (void)state;
    roster = (struct roster){.threshold = THRESHOLD_DEFAULT, .members = 4};
    for (uint32_t m = 0; m < roster.members; m++)
        (void)snprintf(roster.names[m], sizeof roster.names[m], "m%u", (unsigned)m);
    return 0;
}

static struct situation well(void) {
    return (struct situation){.roster = &roster,
                              .status = {.is_member = true, .view = 100, .finalized_height = 50},
                              .lane = {.wall_us = 1000 * SECOND_US},
                              .now = {.mono_us = 77 * SECOND_US, .wall_us = UINT64_C(1001) * SECOND_US},
                              .height = 50,
                              .height_of_others = 50};
}

static struct member_set causes_test_set_of(uint32_t count) {
    struct member_set set = {0};
    for (uint32_t m = 1; m <= count; m++) (void)member_set_add(&set, m);
    return set;
}

/* The names of the causes with spaces between them. */
static void causes_test_expect(struct situation situation, const char *names) {
    struct cause causes[CAUSES_MAX];
    char found[512] = "";
    unsigned count = causes_judge(&situation, causes);
    for (unsigned i = 0; i < count; i++) {
        size_t bytes = strlen(found);
        (void)snprintf(found + bytes, sizeof found - bytes, "%s%s", i > 0 ? " " : "", causes[i].name);
        assert_true(strlen(causes[i].detail) > 0 && strlen(causes[i].detail) < CAUSE_DETAIL_BYTES - 1);
    }
    assert_string_equal(found, names);
}

static void all_is_well_then_no_cause(void **state) {
    (void)state;
    causes_test_expect(well(), "");
}

static void tls_near_its_end_then_named_by_its_life(void **state) {
    (void)state;
    static const struct {
        uint64_t life_days, age_days;
        const char *names;
    } rows[] = {{3650, 3619, ""},
                {3650, 3621, "tls_ending"},
                {3650, 4000, "tls_ending"},
                {90, 80, ""},
                {90, 82, "tls_ending"}};
    const uint64_t day_us = UINT64_C(86400) * SECOND_US;
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
        struct situation s = well();
        s.tls_from_us = s.now.wall_us;
        s.tls_until_us = s.tls_from_us + rows[i].life_days * day_us;
        s.now.wall_us += rows[i].age_days * day_us;
        causes_test_expect(s, rows[i].names);
    }
}

static void small_group_then_its_own_causes(void **state) {
    (void)state;
    static struct roster pair = {.threshold = {3, 4}, .members = 4, .absent = {{12}}};
    char name[MEMBER_NAME_BYTES_MAX];
    struct situation s = well();
    s.roster = &pair;
    causes_test_expect(s, "");
    s.admission = (struct machine_admission){
        .change = {.change = CHANGE_ADD, .member = 2, .name = slice_of(memset(name, 'n', sizeof name), sizeof name)},
        .height = 5};
    s.newcomer.link_up = true;
    causes_test_expect(s, "newcomer_awaited");
    s.admission.change.change = CHANGE_KEY;
    s.convicted = causes_test_set_of(1);
    causes_test_expect(s, "uncertifiable key_awaited");
    s.status.recovering = s.status.is_stranded = true;
    causes_test_expect(s, "nobody_remembers");
    s = well();
    s.status.lost_view = 7;
    causes_test_expect(s, "nobody_remembers");
}

static void disk_or_another_state_then_named(void **state) {
    (void)state;
    struct situation s = well();
    s.disk = HTTP_DISK_LOW;
    causes_test_expect(s, "disk_low");
    s.disk = HTTP_DISK_FULL;
    s.unheard = causes_test_set_of(3); /* it does not listen, so this says nothing */
    causes_test_expect(s, "disk_full");
    s.status.diverged = true;
    causes_test_expect(s, "diverged");
}

static void rules_that_it_does_not_know_then_named_before_and_after(void **state) {
    (void)state;
    struct situation s = well();
    s.rules_proposed = RULES_NEWEST;
    causes_test_expect(s, "");
    s.rules_proposed = RULES_NEWEST + 1;
    causes_test_expect(s, "rules_ahead");
    s.rules_ahead = RULES_NEWEST + 1;
    s.status.outdated = true;
    causes_test_expect(s, "outdated");
}

static void fewer_heard_than_a_quorum_then_named(void **state) {
    (void)state;
    struct situation s = well();
    s.unheard = causes_test_set_of(1);
    s.waiting_us = 60 * SECOND_US;
    causes_test_expect(s, "lane_waiting");
    s.unheard = causes_test_set_of(2);
    causes_test_expect(s, "no_quorum");
}

static void a_quiet_engine_is_stuck_only_while_the_others_are_ahead(void **state) {
    (void)state;
    struct situation s = well();
    s.engine_quiet_us = 20 * SECOND_US;
    causes_test_expect(s, "");
    assert_false(causes_engine_is_down(&s));
    s.height_of_others = s.height + 1000;
    causes_test_expect(s, "engine_stuck");
    assert_true(causes_engine_is_down(&s));
    s.engine_quiet_us--;
    causes_test_expect(s, "behind");
}

static bool lists_nobody(const struct situation *situation, unsigned number) {
    struct cause causes[CAUSES_MAX];
    assert_true(causes_judge(situation, causes) > number);
    return member_set_count(&causes[number].members) == 0;
}

static void forgotten_then_what_is_waited_for(void **state) {
    (void)state;
    struct situation s = well();
    s.forgetful = causes_test_set_of(1);
    causes_test_expect(s, "");
    s.status.recovering = s.status.lane_closed = true;
    s.forgetful = causes_test_set_of(0);
    s.unreminded = causes_test_set_of(3);
    s.waiting_us = 60 * SECOND_US;
    causes_test_expect(s, "recovering lane_closed");
    struct situation behind = s;
    behind.height_of_others = s.height + 1000;
    causes_test_expect(behind, "recovering lane_closed behind");
    assert_true(lists_nobody(&behind, 0)); /* they did answer */
    assert_false(lists_nobody(&s, 0));
    s.status.recovering = false;
    s.status.votes_from = s.status.view + 1;
    causes_test_expect(s, "votes_later lane_closed");
    s.status.votes_from = s.status.view;
    causes_test_expect(s, "lane_closed");
}

static void somebody_else_has_the_key_then_told_beside_what_comes_of_it(void **state) {
    (void)state;
    struct situation s = well();
    s.status.is_copied = true;
    causes_test_expect(s, "key_copied");
    s.status.recovering = s.status.lane_closed = true;
    causes_test_expect(s, "key_copied recovering lane_closed");
    s.twin = TWIN_GOES_ON;
    causes_test_expect(s, "key_copied");
    s.twin = TWIN_CONTRADICTS;
    causes_test_expect(s, "ledger_conflicts");
}

static void a_group_that_is_starting_has_lost_nothing(void **state) {
    (void)state;
    struct situation s = well();
    s.forgetful = causes_test_set_of(2);
    s.started_us = s.block_time_us + 1;
    causes_test_expect(s, "");
    s.level_us = 600 * SECOND_US;
    causes_test_expect(s, "memory_lost");
    s.height = s.height_of_others = s.status.finalized_height = 0;
    causes_test_expect(s, "");
    s.status.recovering = true;
    causes_test_expect(s, "memory_lost");
}

/* As the replica does (replica/recover.c): who forgot reminds nobody, and q answers are needed, or all others'. */
static void more_forgot_than_may_then_memory_is_lost(void **state) {
    (void)state;
    struct situation s = well();
    s.forgetful = causes_test_set_of(2);
    s.waiting_us = 60 * SECOND_US;
    causes_test_expect(s, "memory_lost");
    s.unheard = causes_test_set_of(2); /* who may remember */
    causes_test_expect(s, "no_quorum");
    s.unheard = causes_test_set_of(0);
    s.waiting_us = 0;
    s.forgetful = causes_test_set_of(1);
    s.status.recovering = true;
    causes_test_expect(s, "memory_lost");
    roster.threshold = (struct threshold){1, 1};
    causes_test_expect(s, "memory_lost");
    s.forgetful = causes_test_set_of(0);
    causes_test_expect(s, "recovering");
    roster.threshold = THRESHOLD_DEFAULT;
}

static void evidence_held_up_then_by_what(void **state) {
    (void)state;
    struct situation s = well();
    s.waiting_us = 9 * SECOND_US;
    causes_test_expect(s, "");
    s.waiting_us = 10 * SECOND_US;
    causes_test_expect(s, "lane_waiting");
    s.is_acknowledged = true;
    causes_test_expect(s, "not_ordered");
    s.lane.forked = true;
    causes_test_expect(s, "lane_forked");
}

static void newest_batch_dated_ahead_then_the_clock(void **state) {
    (void)state;
    struct situation s = well();
    s.waiting_us = 60 * SECOND_US;
    s.lane.wall_us = s.now.wall_us + CLOCK_AHEAD_MAX_US;
    causes_test_expect(s, "lane_waiting");
    s.lane.wall_us++;
    causes_test_expect(s, "clock_ahead");
}

static void last_block_dated_ahead_then_the_clock_is_behind(void **state) {
    (void)state;
    struct situation s = well();
    s.lane.wall_us = s.block_time_us = s.now.wall_us + UINT64_C(5) * SECOND_US;
    causes_test_expect(s, "");
    s.block_time_us++;
    causes_test_expect(s, "clock_behind");
}

static void clock_ahead_of_the_others_then_named_once_evidence_waits(void **state) {
    (void)state;
    struct situation s = well();
    s.knows_clocks = true;
    s.clock_ahead_us = CLOCK_AHEAD_MAX_US + 1;
    causes_test_expect(s, "");
    s.waiting_us = SECOND_US;
    causes_test_expect(s, "clock_ahead");
    s.is_acknowledged = true;
    causes_test_expect(s, "");
    s.is_acknowledged = false;
    s.clock_ahead_us--;
    causes_test_expect(s, "");
    s.waiting_us = 60 * SECOND_US;
    causes_test_expect(s, "lane_waiting");
}

static void others_further_then_it_catches_up(void **state) {
    (void)state;
    struct situation s = well();
    s.height_of_others = 60;
    causes_test_expect(s, "");
    assert_false(causes_state_is_old(&s));
    s.height_of_others = 61;
    causes_test_expect(s, "behind");
    assert_true(causes_state_is_old(&s));
    s.height_of_others = 50;
    s.status.finalized_height = 61;
    causes_test_expect(s, "behind");
}

/* Whoever has no token learns what, and not who. */
static void causes_told_then_with_names_or_without(void **state) {
    (void)state;
    static const char with[] =
        ", \"causes\": [{\"cause\": \"no_quorum\", \"detail\": \"2 of 4 members are reachable, and 3 "
        "have to agree\", \"members\": [{\"member\": 1, \"name\": \"m1\"}, {\"member\": 2, "
        "\"name\": \"m2\"}]}]";
    static const char without[] =
        ", \"causes\": [{\"cause\": \"no_quorum\", \"detail\": \"2 of 4 members are reachable, and "
        "3 have to agree\"}]";
    struct situation s = well();
    struct text text = {0};
    s.unheard = causes_test_set_of(2);
    causes_put(&text, &s, true);
    assert_true(slice_equal(slice_of(text.data, text.bytes), slice_of_text(with)));
    text.bytes = 0;
    causes_put(&text, &s, false);
    assert_true(slice_equal(slice_of(text.data, text.bytes), slice_of_text(without)));
    text.bytes = 0;
    s = well();
    causes_put(&text, &s, true);
    assert_true(slice_equal(slice_of(text.data, text.bytes), slice_of_text(", \"causes\": []")));
    text_free(&text);
}

static void history_without_a_bound_then_named_in_time(void **state) {
    (void)state;
    static const struct {
        enum http_history history;
        uint64_t used_mb, free_mb;
        const char *names;
    } cases[] = {
        {HTTP_HISTORY_BY_DEFAULT, 999, 50000, ""}, {HTTP_HISTORY_BY_DEFAULT, 1000, 50000, "history_grows"},
        {HTTP_HISTORY_BY_CHOICE, 9000, 50000, ""}, {HTTP_HISTORY_BY_CHOICE, 300, 600, "history_grows"},
        {HTTP_HISTORY_BY_DEFAULT, 40, 70, ""},     {HTTP_HISTORY_BOUNDED, 9000, 100, ""},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        struct situation s = well();
        s.upkeep.kept = (struct http_kept){.history = cases[i].history,
                                           .used_bytes = cases[i].used_mb * 1000000,
                                           .free_bytes = cases[i].free_mb * 1000000};
        causes_test_expect(s, cases[i].names);
    }
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(all_is_well_then_no_cause),
        cmocka_unit_test(a_quiet_engine_is_stuck_only_while_the_others_are_ahead),
        cmocka_unit_test(tls_near_its_end_then_named_by_its_life),
        cmocka_unit_test(history_without_a_bound_then_named_in_time),
        cmocka_unit_test(small_group_then_its_own_causes),
        cmocka_unit_test(disk_or_another_state_then_named),
        cmocka_unit_test(rules_that_it_does_not_know_then_named_before_and_after),
        cmocka_unit_test(fewer_heard_than_a_quorum_then_named),
        cmocka_unit_test(forgotten_then_what_is_waited_for),
        cmocka_unit_test(somebody_else_has_the_key_then_told_beside_what_comes_of_it),
        cmocka_unit_test(a_group_that_is_starting_has_lost_nothing),
        cmocka_unit_test(more_forgot_than_may_then_memory_is_lost),
        cmocka_unit_test(evidence_held_up_then_by_what),
        cmocka_unit_test(newest_batch_dated_ahead_then_the_clock),
        cmocka_unit_test(last_block_dated_ahead_then_the_clock_is_behind),
        cmocka_unit_test(clock_ahead_of_the_others_then_named_once_evidence_waits),
        cmocka_unit_test(others_further_then_it_catches_up),
        cmocka_unit_test(causes_told_then_with_names_or_without),
    };
    return cmocka_run_group_tests(tests, fill_roster, NULL);
}
