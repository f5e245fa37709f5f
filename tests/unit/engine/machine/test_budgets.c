/* What a minority can do to a list and to the room under rules 7, each beside what rules 6 go on answering. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "../crypto/seeded.h"
#include "list_stage.h"

enum { V4_HOLES = 27648 / 22, RESTING_COMMON = 49152 / 2, RESTING_SHARES = 16384 / 2 };
static const struct report_marks by_hand = {.is_by_hand = true};

static void budgets_test_by_hand(struct stage *stage, uint32_t from, uint32_t to, const char *subject,
                                 int64_t ratio) {
    covers_test_all(stage, from, to, covers_test_tell(stage, subject, "hand", ratio, by_hand));
}

static const struct budget_use *budgets_test_use(const struct stage *stage, uint32_t member) {
    return &machine_budgets(machine_of(stage), slice_of_text(TOPIC_THREATS))->of[member];
}

static void budgets_test_settle(struct stage *stage) {
    while (machine_of(stage)->sweep.passes > 0) empty_block(stage, 0);
}

static void budgets_test_many(struct stage *stage, uint32_t member, uint32_t from, uint32_t to, int64_t ratio) {
    for (; from < to; from += 8192)
        covers_test_many(stage, member, from, (uint32_t)num_min_u64(from + 8192, to), ratio);
    budgets_test_settle(stage);
}

/* Objections. */

static void strong_reports_overrule_an_objection_only_under_rules_6(void **state) {
    (void)state;
    for (uint32_t rules = RULES_WITNESSES; rules <= RULES_BUDGETS; rules++) {
        struct stage stage = stage_under(rules, 8);
        covers_test_say(&stage, 0, 3, "198.64.0.1", PLAIN);
        covers_test_say(&stage, 6, 8, "198.64.0.0/10", STRONG);
        covers_test_say(&stage, 3, 4, "198.64.0.1", -STRONG);
        assert_int_equal(covers_test_place(&stage, "198.64.0.1"),
                         rules < RULES_BUDGETS ? LIST_LISTED : LIST_DISPUTED);
        covers_test_say(&stage, 4, 5, "198.64.0.1", PLAIN);
        assert_int_equal(covers_test_place(&stage, "198.64.0.1"), LIST_LISTED);
        stage_end(&stage);
    }
}

static void an_objection_by_hand_yields_only_to_enough_who_insist(void **state) {
    (void)state;
    struct stage stage = stage_new(16);
    covers_test_say(&stage, 0, 16, "a.example", PLAIN);
    budgets_test_by_hand(&stage, 0, 1, "a.example", -STRONG);
    assert_int_equal(covers_test_place(&stage, "a.example"), LIST_DISPUTED);
    covers_test_say(&stage, 11, 16, "a.example", -1); /* so the objectors are no minority */
    assert_int_equal(covers_test_place(&stage, "a.example"), LIST_DISPUTED);
    budgets_test_by_hand(&stage, 11, 16, "a.example", STRONG);
    assert_int_equal(covers_test_place(&stage, "a.example"), LIST_DISPUTED);
    stage_check_snapshot(&stage, 0);
    budgets_test_by_hand(&stage, 1, 2, "a.example", PLAIN);
    assert_int_equal(covers_test_place(&stage, "a.example"), LIST_LISTED);
    assert_int_equal(covers_test_held(&stage, 0), 0);
    stage_end(&stage);
}

static void a_wide_network_is_freed_only_by_more_than_a_minority(void **state) {
    (void)state;
    static const char *const networks[][2] = {{"198.64.0.0/23", "198.64.0.0/24"}, {"2001:db8::/47", "2001:db8::/48"}};
    struct stage stage = stage_new(16);
    for (size_t i = 0; i < 2; i++) {
        covers_test_say(&stage, 0, 16, networks[i][0], STRONG / 2);
        budgets_test_by_hand(&stage, 11, 16, networks[i][0], -STRONG);
        budgets_test_by_hand(&stage, 15, 16, networks[i][1], -STRONG);
        assert_int_equal(covers_test_place(&stage, networks[i][0]), LIST_LISTED);
        assert_int_equal(covers_test_place(&stage, networks[i][1]), LIST_DISPUTED);
        budgets_test_by_hand(&stage, 0, 1, networks[i][0], -STRONG);
        assert_int_equal(covers_test_place(&stage, networks[i][0]), LIST_DISPUTED);
    }
    assert_int_equal(budgets_test_use(&stage, 1)->area[AREA_V4_ADDRESSES], 512);
    assert_int_equal(budgets_test_use(&stage, 1)->area[AREA_V6_SITES], 2);
    struct prng prng = seeded_prng();
    assert_true(stage_damage_snapshot(&stage, &prng, 200) > 0);
    stage_end(&stage);
}

static void liars_do_not_list_an_unblocked_network_again_in_parts(void **state) {
    (void)state;
    struct stage stage = stage_new(7);
    covers_test_say(&stage, 0, 3, "198.64.0.0/24", PLAIN);
    budgets_test_by_hand(&stage, 3, 4, "198.64.0.0/24", -STRONG);
    budgets_test_by_hand(&stage, 5, 7, "198.64.0.0/25", STRONG);
    assert_int_equal(covers_test_place(&stage, "198.64.0.1"), LIST_DISPUTED);
    covers_test_say(&stage, 0, 3, "198.64.0.1", PLAIN);
    assert_int_equal(covers_test_place(&stage, "198.64.0.1"), LIST_LISTED);
    stage_end(&stage);
}

static void a_neutral_report_gets_no_verdict_inside_an_unblocked_network(void **state) {
    (void)state;
    for (uint32_t rules = RULES_WITNESSES; rules <= RULES_BUDGETS; rules++) {
        struct stage stage = stage_under(rules, 7);
        struct record_belief belief;
        covers_test_say(&stage, 0, 3, "198.64.0.0/24", PLAIN);
        budgets_test_by_hand(&stage, 3, 4, "198.64.0.0/24", -STRONG);
        covers_test_say(&stage, 6, 7, "198.64.0.1", 0);
        const struct machine_finding finding = covers_test_find(&stage, "198.64.0.1");
        assert_int_equal(finding.place, LIST_DISPUTED);
        assert_int_equal(machine_belief_at(machine_of(&stage), finding.subjects[0], &belief), STATUS_OK);
        assert_int_equal(list_place_of(&belief), rules < RULES_BUDGETS ? LIST_LISTED : LIST_DISPUTED);
        stage_end(&stage);
    }
}

static void a_url_on_a_free_host_shares_the_dispute_of_its_domain(void **state) {
    (void)state;
    const struct report_marks below = {.reach = REACH_ONLY_BELOW}, below_by_hand = {REACH_ONLY_BELOW, true, 0};
    struct stage stage = stage_new(7);
    covers_test_all(&stage, 0, 3, covers_test_tell(&stage, "a.example", "list", PLAIN, below));
    covers_test_say(&stage, 0, 1, "b.a.example", 0);
    covers_test_say(&stage, 3, 4, "http://b.a.example/p", PLAIN);
    assert_int_equal(covers_test_place(&stage, "http://b.a.example/p"), LIST_LISTED);
    covers_test_all(&stage, 6, 7, covers_test_tell(&stage, "a.example", "hand", -STRONG, below_by_hand));
    assert_int_equal(covers_test_place(&stage, "http://b.a.example/p"), LIST_DISPUTED);
    stage_end(&stage);
}

/* The liar's blanket objection makes a hole of each imported one. */
static void an_objection_by_hand_holds_when_liars_have_used_up_its_holes(void **state) {
    (void)state;
    struct stage stage = covers_test_roomy(RULES_BUDGETS, 5);
    covers_test_say(&stage, 1, 4, "198.64.0.0/16", PLAIN);
    covers_test_say(&stage, 4, 5, "198.64.0.0/10", -STRONG);
    budgets_test_many(&stage, 0, 0, V4_HOLES + 10, -STRONG);
    assert_int_equal(budgets_test_use(&stage, 0)->holes, V4_HOLES);
    budgets_test_by_hand(&stage, 0, 1, "198.64.255.1", -STRONG);
    assert_int_equal(covers_test_place(&stage, "198.64.255.1"), LIST_DISPUTED);
    assert_int_equal(covers_test_held(&stage, 0), 1);
    stage_check_snapshot(&stage, 0);
    stage_end(&stage);
}

/* Holes. */

static void a_hole_in_a_domain_pays_for_each_label(void **state) {
    (void)state;
    const struct report_marks below = {.reach = REACH_AND_BELOW};
    struct stage stage = stage_new(4);
    covers_test_all(&stage, 1, 4, covers_test_tell(&stage, "ads.example", "list", PLAIN, below));
    covers_test_say(&stage, 3, 4, "a.b.c.d.e.f.g.h.i.ads.example", 0);
    assert_int_equal(budgets_test_use(&stage, 3)->hole_lines, 20);
    stage_end(&stage);
}

/* Else a liar could undo an unblock for a sweep at a time, or spend its budget again in every block of one. */
static void a_large_hole_stays_and_is_paid_for_until_the_sweep_has_passed(void **state) {
    (void)state;
    struct stage stage = covers_test_roomy(RULES_BUDGETS, 4);
    covers_test_say(&stage, 1, 4, "198.64.0.0/10", PLAIN);
    covers_test_say(&stage, 3, 4, "198.64.0.0/16", 0);
    budgets_test_many(&stage, 1, 0, COVERS_STEP + 8, PLAIN);
    budgets_test_by_hand(&stage, 0, 1, "198.64.255.2", -STRONG);
    covers_test_all(&stage, 3, 4, covers_test_retract(&stage, "198.64.0.0/16", "list"));
    assert_int_equal(covers_test_place(&stage, "198.64.255.2"), LIST_ABSENT);
    assert_int_equal(budgets_test_use(&stage, 3)->holes, 1);
    stage_check_snapshot(&stage, 0);
    while (covers_test_place(&stage, "198.64.255.1") != LIST_LISTED) empty_block(&stage, 0);
    assert_int_equal(budgets_test_use(&stage, 3)->holes, 0);
    assert_int_equal(covers_test_place(&stage, "198.64.255.2"), LIST_DISPUTED);
    stage_end(&stage);
}

static void beyond_its_exceptions_a_members_covers_stop_counting(void **state) {
    (void)state;
    struct stage stage = covers_test_roomy(RULES_BUDGETS, 4);
    covers_test_say(&stage, 1, 4, "198.64.0.0/16", PLAIN);
    covers_test_say(&stage, 1, 4, "203.0.113.1", PLAIN);
    budgets_test_many(&stage, 0, 0, 2 * V4_HOLES, 0); /* without a cover, these are no exceptions */
    assert_int_equal(budgets_test_use(&stage, 0)->exception_lines, 0);
    covers_test_say(&stage, 1, 4, "198.65.0.0/16", PLAIN);
    budgets_test_many(&stage, 3, 65536, 65536 + V4_HOLES, 0);
    assert_int_equal(budgets_test_use(&stage, 3)->holes, V4_HOLES);
    assert_int_equal(covers_test_place(&stage, "198.65.255.1"), LIST_LISTED);
    covers_test_say(&stage, 3, 4, "198.65.255.2", 0);
    assert_int_equal(covers_test_place(&stage, "198.65.255.2"), LIST_ABSENT);
    stage_check_snapshot(&stage, 0);
    budgets_test_settle(&stage);
    assert_int_equal(covers_test_topic(&stage).record.entries, 1);
    covers_test_all(&stage, 3, 4, covers_test_retract(&stage, "198.65.255.2", "list"));
    budgets_test_settle(&stage);
    assert_int_equal(covers_test_topic(&stage).record.entries, 3 + V4_HOLES);
    stage_end(&stage);
}

static void weak_listings_cut_no_more_holes_than_exceptions(void **state) {
    (void)state;
    struct stage stage = covers_test_roomy(RULES_BUDGETS, 4);
    covers_test_say(&stage, 1, 4, "198.64.0.0/16", PLAIN);
    budgets_test_many(&stage, 3, 0, 3 * V4_HOLES, 1);
    assert_int_equal(covers_test_topic(&stage).record.entries, 1 + V4_HOLES);
    covers_test_say(&stage, 3, 4, "198.64.255.2", 0);
    assert_int_equal(covers_test_place(&stage, "198.64.255.2"), LIST_ABSENT);
    stage_end(&stage);
}

/* Resting entries. */

static void a_move_takes_away_the_resting_entries_beyond_the_budget(void **state) {
    (void)state;
    enum { PADDING = RESTING_COMMON + 1000 };
    const struct item move = {.kind = ITEM_RECONFIGURE,
                              .reconfigure = {.change = CHANGE_RULES, .rules = RULES_BUDGETS}};
    struct stage stage = covers_test_roomy(RULES_WITNESSES, 4);
    covers_test_say(&stage, 0, 2, "198.64.0.0/10", PLAIN);
    covers_test_say(&stage, 2, 3, "198.127.0.1", PLAIN);
    budgets_test_many(&stage, 3, 0, PADDING, PLAIN);
    assert_int_equal(covers_test_topic(&stage).listed, 1 + PADDING);
    covers_test_all(&stage, 0, 3, move);
    empty_block(&stage, 0);
    stage_check_snapshot(&stage, 0);
    budgets_test_settle(&stage);
    assert_int_equal(covers_test_topic(&stage).listed, 1 + RESTING_COMMON);
    assert_int_equal(covers_test_place(&stage, "198.127.0.1"), LIST_LISTED);
    covers_test_adopt(&stage, (struct list_terms){WITNESSES_AUTO, false, OBJECTIONS_DEFAULT});
    budgets_test_settle(&stage);
    assert_int_equal(covers_test_topic(&stage).listed, 1 + PADDING);
    stage_end(&stage);
}

static void a_blanket_leaves_a_share_under_each_honest_cover(void **state) {
    (void)state;
    enum { SHARES = 2 * (RESTING_SHARES / 7) };
    struct stage stage = covers_test_roomy(RULES_BUDGETS, 7);
    covers_test_say(&stage, 5, 7, "198.64.0.0/16", PLAIN);
    budgets_test_many(&stage, 0, 0, RESTING_COMMON + 100, PLAIN);
    assert_int_equal(budgets_test_use(&stage, 0)->resting, RESTING_COMMON);
    covers_test_say(&stage, 1, 3, "198.65.0.0/16", PLAIN);
    budgets_test_many(&stage, 0, 65536, 65536 + SHARES + 100, PLAIN);
    assert_int_equal(covers_test_topic(&stage).listed, RESTING_COMMON + SHARES);
    stage_check_snapshot(&stage, 0);
    /* Few enough to be settled at once, so only the room that they free brings a sweep. */
    covers_test_say(&stage, 6, 7, "198.64.0.0/19", 0);
    budgets_test_settle(&stage);
    assert_int_equal(covers_test_topic(&stage).listed, RESTING_COMMON + SHARES + 200 - 8192);
    stage_end(&stage);
}

/* Room. */

static enum status budgets_test_try(struct stage *stage, uint32_t member, uint32_t address,
                                    struct report_marks marks) {
    return stage_say(stage, member, covers_test_tell(stage, covers_test_address(address), "list", -PLAIN, marks),
                     NULL);
}

/* Returns how many reports it has added. */
static uint32_t budgets_test_fill(struct stage *stage, uint32_t member, struct report_marks marks) {
    const struct account *account = &machine_of(stage)->accounts.of[member];
    uint32_t before = account->subjects;
    do {
        for (uint32_t i = 0; i < 500; i++) {
            const char *address = covers_test_address((member << 16) + account->subjects + i);
            struct item item = covers_test_tell(stage, address, "list", -PLAIN, marks);
            book_item(stage->book, &item);
        }
        covers_test_block(stage, member);
    } while (world_last_refusal(stage->world) == STATUS_OK);
    return account->subjects - before;
}

static struct stage budgets_test_cramped(uint32_t rules, uint32_t members) {
    return covers_test_within(rules, members, UINT64_C(4) << 20);
}

static void those_who_hold_most_run_out_of_room_first(void **state) {
    (void)state;
    for (uint32_t rules = RULES_WITNESSES; rules <= RULES_FAIR_ROOM; rules++) {
        struct stage stage = budgets_test_cramped(rules, 7);
        covers_test_many(&stage, 0, 0, 800, PLAIN); /* two shares */
        (void)budgets_test_fill(&stage, 6, no_marks);
        (void)budgets_test_fill(&stage, 5, no_marks);
        assert_int_equal(budgets_test_fill(&stage, 0, no_marks) > 100, rules >= RULES_FAIR_ROOM);
        assert_int_equal(budgets_test_try(&stage, 6, 65000, no_marks), STATUS_STATE_FULL);
        stage_end(&stage);
    }
}

static void liars_who_hold_little_do_not_take_the_last_step(void **state) {
    (void)state;
    struct stage stage = budgets_test_cramped(RULES_FAIR_ROOM, 16);
    covers_test_many(&stage, 0, 0, 250, PLAIN); /* a share and a half */
    (void)budgets_test_fill(&stage, 15, no_marks);
    for (uint32_t m = 11; m < 15; m++) covers_test_many(&stage, m, m << 16, (m << 16) + 250, PLAIN);
    assert_int_equal(budgets_test_try(&stage, 0, 65000, no_marks), STATUS_OK);
    for (uint32_t m = 11; m < 16; m++) (void)budgets_test_fill(&stage, m, no_marks);
    for (uint32_t m = 11; m < 16; m++) (void)budgets_test_fill(&stage, m, by_hand);
    assert_true(budgets_test_fill(&stage, 0, no_marks) > 250);
    stage_end(&stage);
}

static void reports_by_hand_have_room_of_their_own(void **state) {
    (void)state;
    struct stage stage = budgets_test_cramped(RULES_FAIR_ROOM, 4);
    for (uint32_t m = 0; m < 4; m++) (void)budgets_test_fill(&stage, m, no_marks);
    assert_int_equal(budgets_test_try(&stage, 0, 65000, by_hand), STATUS_OK);
    assert_int_equal(budgets_test_try(&stage, 0, 65000, no_marks), STATUS_STATE_FULL);
    for (uint32_t m = 0; m < 4; m++) assert_in_range(budgets_test_fill(&stage, m, by_hand), OBJECTIONS_DEFAULT, 400);
    stage_check_snapshot(&stage, 0);
    stage_wait(&stage, UINT64_C(181) * 86400 * 1000000);
    while (covers_test_topic(&stage).subjects > 0) empty_block(&stage, 0);
    for (uint32_t m = 0; m < 4; m++) assert_int_equal(machine_of(&stage)->accounts.of[m].by_hand, 0);
    stage_end(&stage);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(strong_reports_overrule_an_objection_only_under_rules_6),
        cmocka_unit_test(an_objection_by_hand_yields_only_to_enough_who_insist),
        cmocka_unit_test(a_wide_network_is_freed_only_by_more_than_a_minority),
        cmocka_unit_test(liars_do_not_list_an_unblocked_network_again_in_parts),
        cmocka_unit_test(a_neutral_report_gets_no_verdict_inside_an_unblocked_network),
        cmocka_unit_test(an_objection_by_hand_holds_when_liars_have_used_up_its_holes),
        cmocka_unit_test(a_url_on_a_free_host_shares_the_dispute_of_its_domain),
        cmocka_unit_test(a_hole_in_a_domain_pays_for_each_label),
        cmocka_unit_test(a_large_hole_stays_and_is_paid_for_until_the_sweep_has_passed),
        cmocka_unit_test(beyond_its_exceptions_a_members_covers_stop_counting),
        cmocka_unit_test(weak_listings_cut_no_more_holes_than_exceptions),
        cmocka_unit_test(a_move_takes_away_the_resting_entries_beyond_the_budget),
        cmocka_unit_test(a_blanket_leaves_a_share_under_each_honest_cover),
        cmocka_unit_test(those_who_hold_most_run_out_of_room_first),
        cmocka_unit_test(liars_who_hold_little_do_not_take_the_last_step),
        cmocka_unit_test(reports_by_hand_have_room_of_their_own),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
