/* Topics of questions under rules 14, situation by situation: votes, stakes, stations, periods, and the move from rules 13. */
#include "track_rig.h"

static struct rig polls_earned(uint32_t members) {
    struct rig rig = rig_new(RULES_STAKES, members, 2);
    rig_earn(&rig, 100, 0);
    rig_earn(&rig, 100, 1);
    return rig;
}

static uint32_t polls_answer(const struct rig *rig, uint32_t number) {
    return rig_waiting(rig, number).question.answer;
}

static uint64_t polls_listed(const struct rig *rig) { return rig_track(rig)->record.listed; }

/* Votes. */

static void liars_alone_neither_make_nor_change_an_answer(void **state) {
    struct rig rig = rig_new(RULES_STAKES, 7, 2);
    const uint32_t asked = rig_call(&rig, 1, 0);
    (void)state;
    for (uint32_t liar = 5; liar < 7; liar++) assert_int_equal(rig_vote(&rig, liar, asked, 1, 1, false), STATUS_OK);
    assert_true(polls_answer(&rig, asked) == TRACK_NONE && polls_listed(&rig) == 0);
    assert_int_equal(rig_answer(&rig, asked, 1, 0, false), STATUS_OK);
    const int32_t lies[] = {TRUTH_OUTAGE, TRUTH_UNKNOWN, 1};
    for (size_t i = 0; i < TRUTH_CORRECTIONS_MAX; i++)
        for (uint32_t liar = 5; liar < 7; liar++)
            assert_int_equal(rig_vote(&rig, liar, asked, 1, lies[i], true), STATUS_OK);
    assert_true(polls_answer(&rig, asked) == 0 && polls_listed(&rig) == 1);
    assert_int_equal(rig_vote(&rig, 5, asked, 1, 0, true), STATUS_CORRECTED_ENOUGH);
    rig_end(&rig);
}

static void a_liar_that_joins_an_answer_and_leaves_it_costs_no_stake(void **state) {
    struct rig rig = polls_earned(4);
    const uint32_t asked = rig_call(&rig, 30, 0);
    (void)state;
    assert_int_equal(rig_vote(&rig, 3, asked, 30, 0, false), STATUS_OK);
    assert_int_equal(rig_vote(&rig, 0, asked, 30, 0, false), STATUS_OK);
    const int64_t credit = rig_track(&rig)->record.of[0].credit;
    assert_int_equal(rig_vote(&rig, 3, asked, 30, 1, true), STATUS_OK);
    assert_true(polls_answer(&rig, asked) == 0 && rig_track(&rig)->record.of[0].credit == credit);
    assert_true(rig_decide(&rig, 0) && rig_decide(&rig, 1));
    assert_int_equal(rig_vote(&rig, 0, asked, 1, TRUTH_UNKNOWN, true), STATUS_OK);
    assert_int_equal(polls_answer(&rig, asked), TRACK_UNKNOWN);
    rig_end(&rig);
}

static void a_tie_leaves_no_truth_and_abstentions_outvote_nobody(void **state) {
    struct rig rig = rig_new(RULES_STAKES, 4, 2);
    const uint32_t tied = rig_call(&rig, 3, 0), known = tied + 1, unknown = tied + 2;
    (void)state;
    for (uint32_t m = 0; m < 4; m++) {
        assert_int_equal(rig_vote(&rig, m, tied, 1, m < 2, false), STATUS_OK);
        assert_int_equal(rig_vote(&rig, m, known, 1, m < 2 ? TRUTH_UNKNOWN : 1, false), STATUS_OK);
        assert_int_equal(polls_answer(&rig, unknown), m < 3 ? TRACK_NONE : TRACK_UNKNOWN);
        assert_int_equal(rig_vote(&rig, m, unknown, 1, TRUTH_UNKNOWN, false), STATUS_OK);
    }
    assert_true(polls_answer(&rig, tied) == TRACK_UNKNOWN && polls_answer(&rig, known) == 1);
    assert_int_equal(rig_track(&rig)->answers, 2);
    rig_end(&rig);
}

static void a_bad_vote_is_refused_by_name_and_changes_nothing(void **state) {
    struct rig rig = rig_new(RULES_STAKES, 4, 2);
    static struct track before;
    const uint32_t due = rig_call(&rig, 1, 0), open = 7;
    (void)state;
    rig.proposal.topic.terms.track.checkers = rig_names(&rig, 7);
    rig_agree(&rig, rig.proposal);
    rig_add(&rig, rig_report(&rig, open));
    assert_int_equal(rig_vote(&rig, 0, due, 1, 0, false), STATUS_OK);
    const struct {
        uint32_t member, number;
        int32_t value;
        enum status why;
    } votes[] = {{3, due, 0, STATUS_NOT_CHECKER},        {1, open, 0, STATUS_NOT_SEALED},
                 {1, due, 2, STATUS_UNKNOWN_HYPOTHESIS}, {0, due, 0, STATUS_DUPLICATE},
                 {0, due, 1, STATUS_ANSWERED},           {1, due, TRUTH_PASSED_OVER, STATUS_NOT_CHECKER}};
    memcpy(&before, rig_track(&rig), sizeof before);
    for (size_t i = 0; i < sizeof votes / sizeof *votes; i++) {
        assert_int_equal(rig_vote(&rig, votes[i].member, votes[i].number, 1, votes[i].value, false), votes[i].why);
        assert_memory_equal(&before, rig_track(&rig), sizeof before);
    }
    rig_end(&rig);
}

static void a_convicted_members_votes_stop_counting_where_there_is_no_answer(void **state) {
    struct rig rig = rig_new(RULES_STAKES, 4, 2);
    const uint32_t answered = rig_call(&rig, 2, 0), open = answered + 1;
    (void)state;
    assert_int_equal(rig_vote(&rig, 3, answered, 2, 0, false), STATUS_OK);
    assert_int_equal(rig_vote(&rig, 0, answered, 1, 0, false), STATUS_OK);
    standing_on_proof(machine_of(&rig.stage)->standing, 3, STANDING_PROOF_VOTE);
    assert_int_equal(rig_send(&rig, 0, 0), STATUS_OK);
    assert_int_equal(rig_vote(&rig, 0, open, 1, 0, false), STATUS_OK);
    assert_int_equal(rig_vote(&rig, 1, answered, 1, 1, false), STATUS_OK);
    assert_int_equal(rig_vote(&rig, 3, answered, 1, 1, true), STATUS_NOT_ALLOWED);
    assert_true(polls_answer(&rig, open) == TRACK_NONE && polls_answer(&rig, answered) == 0);
    rig_end(&rig);
}

/* Its questions were sealed when one vote was enough. */
static void those_who_follow_a_lone_checker_cannot_answer_alone(void **state) {
    struct rig rig = rig_new(RULES_STAKES, 4, 2);
    struct track_terms *terms = &rig.proposal.topic.terms.track;
    (void)state;
    rig_name_checker(&rig, 0);
    rig_agree(&rig, rig.proposal);
    const uint32_t answered = rig_call(&rig, 2, 0), open = answered + 1;
    assert_int_equal(rig_vote(&rig, 0, answered, 1, 0, false), STATUS_OK);
    terms->checkers = (struct name_list){0};
    rig_agree(&rig, rig.proposal);
    assert_int_equal(rig_vote(&rig, 3, answered, 2, 1, true), STATUS_OK);
    assert_true(polls_answer(&rig, answered) == 0 && polls_answer(&rig, open) == TRACK_NONE);
    /* Nor can one join the inherited answer, and take it along when it leaves. */
    assert_int_equal(rig_vote(&rig, 3, answered, 1, 0, true), STATUS_OK);
    terms->checkers = rig_names(&rig, 1 << 1 | 1 << 2 | 1 << 3);
    terms->answers_needed = 0;
    rig_agree(&rig, rig.proposal);
    assert_int_equal(rig_vote(&rig, 2, answered, 1, TRUTH_UNKNOWN, false), STATUS_OK);
    assert_int_equal(rig_vote(&rig, 3, answered, 1, TRUTH_UNKNOWN, true), STATUS_OK);
    assert_int_equal(polls_answer(&rig, answered), 0);
    rig_end(&rig);
}

static void a_newcomer_has_a_vote_of_its_own_on_earlier_questions(void **state) {
    struct rig rig = rig_new(RULES_STAKES, 5, 2);
    const uint32_t asked = rig_call(&rig, 1, 0);
    (void)state;
    assert_int_equal(rig_vote(&rig, 4, asked, 1, 1, false), STATUS_OK);
    rig_reconfigure(&rig, (struct reconfigure){.change = CHANGE_REMOVE, .member = 4});
    for (uint32_t m = 4; m < 7; m++) rig_admit(&rig, m);
    for (uint32_t m = 4; m < 7; m++) {
        assert_int_equal(polls_answer(&rig, asked), TRACK_NONE);
        assert_int_equal(rig_vote(&rig, m, asked, 1, 0, false), STATUS_OK);
    }
    assert_int_equal(polls_answer(&rig, asked), 0);
    stage_check_snapshot(&rig.stage, RIG_WEEK_US);
    rig_end(&rig);
}

/* The record. */

static void a_deputy_keeps_the_record_and_is_named_until_a_new_one_begins(void **state) {
    struct rig rig = polls_earned(4);
    struct topic_terms *terms = &rig.proposal.topic.terms;
    const struct track_record *record = &rig_track(&rig)->record;
    const uint32_t backlog = rig_call(&rig, 1, 0), reputation = rig_track(&rig)->reputations[0];
    (void)state;
    assert_int_equal(record->trusted.count, 0);
    rig_name_checker(&rig, 2);
    terms->terms.one_in++;
    rig_agree(&rig, rig.proposal);
    assert_true(rig_decide(&rig, 0) && rig_track(&rig)->reputations[0] == reputation);
    assert_int_equal(rig_vote(&rig, 2, backlog, 1, 0, false), STATUS_OK);
    assert_int_equal(polls_answer(&rig, backlog), 0);
    terms->track.checkers = (struct name_list){0};
    rig_agree(&rig, rig.proposal);
    assert_true(rig_decide(&rig, 0) && slice_equal(record->trusted.encoded, rig_names(&rig, 1 << 2).encoded));
    stage_check_snapshot(&rig.stage, 1);
    const uint64_t listed = polls_listed(&rig);
    terms->track.restarts++;
    rig_agree(&rig, rig.proposal);
    assert_true(!rig_decide(&rig, 0) && record->trusted.count == 0 && polls_listed(&rig) == listed);
    rig_end(&rig);
}

static void a_running_record_goes_through_the_move_from_rules_13(void **state) {
    struct rig rig = rig_on(rig_stage(RULES_TRACKS, 4, 16 * STATE_BYTES_MIN), 2);
    const struct track_record *record = &rig_track(&rig)->record;
    (void)state;
    rig_earn(&rig, 60, 0);
    rig_earn(&rig, 60, 1);
    rig_earn(&rig, 150, 0);
    const uint32_t waiting = rig_call(&rig, 3000, 0);
    const uint64_t since_height = record->since_height;
    rig_dismiss_oracle(&rig);
    rig_reconfigure(&rig, (struct reconfigure){.change = CHANGE_RULES, .rules = RULES_STAKES});
    assert_true(record->has_stakes && record->since_height == since_height && record->trusted.count == 1);
    assert_true(record->of[0].confirmed == 150 && record->of[1].confirmed == 60);
    assert_true(record->of[0].staked == 3000 && record->of[0].awaited == TRACK_WAITING_DEFAULT_13);
    stage_check_snapshot(&rig.stage, 1);
    assert_int_equal(rig_vote(&rig, 0, 0, 1, 1, false), STATUS_ANSWERED);
    assert_int_equal(rig_vote(&rig, 0, waiting, 3000, 0, false), STATUS_OK);
    assert_true(rig_decide(&rig, 0) && rig_decide(&rig, 1) && polls_listed(&rig) == 3000);
    rig_end(&rig);
}

/* Stakes. */

static void a_verdict_takes_credit_and_a_rival_that_has_been_seen(void **state) {
    struct rig rig = rig_new(RULES_STAKES, 4, 2);
    (void)state;
    rig_earn(&rig, 19, 1);
    rig_earn(&rig, 40, 0);
    assert_false(rig_decide(&rig, 0));
    rig_earn(&rig, 1, 1);
    assert_true(rig_decide(&rig, 0));
    const uint64_t before = rig_track(&rig)->record.waiting;
    (void)rig_call(&rig, 10, 1);
    assert_int_equal(rig_track(&rig)->record.waiting - before, TRACK_CREDIT_NEEDED / TRACK_STAKE);
    rig_end(&rig);
}

static void neither_a_correction_nor_a_late_answer_raises_the_credit(void **state) {
    struct rig rig = polls_earned(4);
    const struct track_counts *of = &rig_track(&rig)->record.of[0];
    const uint32_t slip = rig_call(&rig, 2, 0), late = slip + 1;
    (void)state;
    assert_int_equal(rig_answer(&rig, slip, 1, 1, false), STATUS_OK);
    assert_int_equal(rig_answer(&rig, slip, 1, 0, true), STATUS_OK);
    assert_true(of->credit == 96 && of->mistaken == 0 && of->confirmed == 101 && rig_track(&rig)->answers == 201);
    assert_int_equal(rig_send(&rig, 0, RIG_WEEK_US + RIG_HOUR_US), STATUS_OK);
    assert_int_equal(rig_answer(&rig, late, 1, 0, false), STATUS_OK);
    assert_true(of->credit == 92 && of->overdue == 0 && of->confirmed == 102);
    rig_end(&rig);
}

static void an_outage_costs_its_stake_and_is_no_wrong_verdict(void **state) {
    struct rig rig = polls_earned(4);
    const struct track_record *record = &rig_track(&rig)->record;
    (void)state;
    assert_int_equal(rig_answer(&rig, rig_call(&rig, 10, 0), 10, TRUTH_OUTAGE, false), STATUS_OK);
    assert_true(record->of[0].excused == 10 && record->of[0].credit == 60 &&
                track_record_errors(record, 1).wrong == 0);
    assert_true(rig_decide(&rig, 0));
    rig_end(&rig);
}

static void checkers_who_vanish_stop_the_verdicts(void **state) {
    struct rig rig = polls_earned(4);
    (void)state;
    (void)rig_call(&rig, 200, 0);
    assert_int_equal(rig_track(&rig)->record.waiting, 100 / TRACK_STAKE);
    assert_int_equal(rig_send(&rig, 0, 2 * RIG_WEEK_US), STATUS_OK);
    assert_false(rig_decide(&rig, 0));
    rig_end(&rig);
}

/* Stations. */

static uint64_t polls_sealed(const struct rig *rig) {
    return machine_docket(machine_of(&rig->stage), slice_of_text("t"))->sealed.number;
}

static void nobody_waits_for_a_member_that_is_no_station(void **state) {
    struct rig rig = rig_new(RULES_STAKES, 4, 2);
    (void)state;
    rig.proposal.topic.terms.track.stations = rig_names(&rig, 7);
    rig_agree(&rig, rig.proposal);
    rig.members = 3;
    (void)rig_call(&rig, 1, 0);
    assert_int_equal(polls_sealed(&rig), 1);
    assert_int_equal(machine_juror(machine_of(&rig.stage), slice_of_text("t"), 3)->missed, 0);
    rig_add(&rig, rig_report(&rig, 9));
    assert_int_equal(rig_send(&rig, 3, 0), STATUS_NOT_STATION);
    rig.members = 2;
    const uint32_t short_of_one = rig_call(&rig, 1, 0);
    assert_int_equal(rig_send(&rig, 0, RIG_HOUR_US), STATUS_OK);
    assert_int_equal(polls_answer(&rig, short_of_one), TRACK_NONE);
    rig_end(&rig);
}

/* Periods. */

enum { POLLS_PERIOD_S = 60, POLLS_PERIODS = SETTLE_STEP + 500 };

static struct rig polls_with_period(void) {
    struct rig rig = rig_on(rig_stage(RULES_STAKES, 4, 16 * STATE_BYTES_MIN), 2);
    rig_dismiss_oracle(&rig);
    rig.proposal.topic.name = slice_of_text("timed");
    rig.proposal.topic.terms.track.period = (struct period){POLLS_PERIOD_S, 7};
    rig.proposal.topic.terms.terms.window_us = 1000000;
    rig_agree(&rig, rig.proposal);
    assert_int_equal(rig_send(&rig, 0, RIG_WEEK_US), STATUS_OK);
    return rig;
}

/* On the period so many seconds after the start of the present one. */
static void polls_report_at(struct rig *rig, int64_t after_s) {
    uint8_t subject[SUBJECT_BYTES_MAX];
    struct writer writer = writer_of(subject, sizeof subject);
    struct item item = rig_report(rig, 0);
    uint64_t start_us;
    assert_int_equal(period_start_of(rig->proposal.topic.terms.track.period, rig->stage.now_us, &start_us),
                     STATUS_OK);
    period_subject_put(&writer, slice_of_text("pump"), start_us + (uint64_t)after_s * 1000000);
    item.tell.subject = (struct item_subject){slice_of_text("timed"), writer_slice(&writer)};
    assert_int_equal(machine_subject_id(machine_of(&rig->stage), &item.tell.subject, &item.tell.question), STATUS_OK);
    rig_add(rig, item);
}

static void a_period_takes_only_its_own_subjects_and_none_ahead(void **state) {
    struct rig rig = polls_with_period();
    (void)state;
    polls_report_at(&rig, -1);
    assert_int_equal(rig_send(&rig, 0, 0), STATUS_WANTS_PERIOD);
    polls_report_at(&rig, POLLS_PERIOD_S);
    assert_int_equal(rig_send(&rig, 0, 0), STATUS_CLOCK_AHEAD);
    for (uint32_t m = 0; m < 3; m++) {
        polls_report_at(&rig, 0);
        assert_int_equal(rig_send(&rig, m, 0), STATUS_OK);
    }
    const struct docket *docket = machine_docket(machine_of(&rig.stage), slice_of_text("timed"));
    assert_int_equal(rig_send(&rig, 0, 1000000), STATUS_OK);
    assert_int_equal(docket->sealed.number, 0);
    stage_check_snapshot(&rig.stage, UINT64_C(1000000) * (POLLS_PERIOD_S + 1));
    assert_int_equal(docket->sealed.number, 1);
    rig.proposal.topic.terms.track.period.offset_s++;
    assert_int_equal(stage_say(&rig.stage, 0, rig.proposal, NULL), STATUS_CONFLICT);
    rig_end(&rig);
}

/* They are more than one block settles, and are reported newest first. */
static void a_window_seals_the_oldest_period_first(void **state) {
    struct rig rig = polls_with_period();
    const struct world *world = rig.stage.world;
    uint64_t last_us = 0, count = 0;
    (void)state;
    for (uint32_t m = 0; m < 3; m++) {
        for (int64_t back = 1; back <= POLLS_PERIODS; back++) polls_report_at(&rig, -back * POLLS_PERIOD_S);
        assert_int_equal(rig_send(&rig, m, 0), STATUS_OK);
    }
    for (int block = 0; block < 2; block++) assert_int_equal(rig_send(&rig, 0, RIG_HOUR_US), STATUS_OK);
    for (size_t i = 0; i < world->leaves_count; i++) {
        struct record_belief verdict;
        enum record_kind kind;
        struct slice asset;
        uint64_t start_us;
        if (record_belief_read(slice_of(world->leaves[i].bytes, world->leaves[i].bytes_count), &kind, &verdict) !=
            STATUS_OK)
            continue;
        assert_int_equal(period_subject_split(verdict.about.subject, &asset, &start_us), STATUS_OK);
        assert_true(start_us > last_us);
        last_us = start_us;
        count++;
    }
    assert_int_equal(count, POLLS_PERIODS);
    rig_end(&rig);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(liars_alone_neither_make_nor_change_an_answer),
        cmocka_unit_test(a_liar_that_joins_an_answer_and_leaves_it_costs_no_stake),
        cmocka_unit_test(a_tie_leaves_no_truth_and_abstentions_outvote_nobody),
        cmocka_unit_test(a_bad_vote_is_refused_by_name_and_changes_nothing),
        cmocka_unit_test(a_convicted_members_votes_stop_counting_where_there_is_no_answer),
        cmocka_unit_test(those_who_follow_a_lone_checker_cannot_answer_alone),
        cmocka_unit_test(a_newcomer_has_a_vote_of_its_own_on_earlier_questions),
        cmocka_unit_test(a_deputy_keeps_the_record_and_is_named_until_a_new_one_begins),
        cmocka_unit_test(a_running_record_goes_through_the_move_from_rules_13),
        cmocka_unit_test(a_verdict_takes_credit_and_a_rival_that_has_been_seen),
        cmocka_unit_test(neither_a_correction_nor_a_late_answer_raises_the_credit),
        cmocka_unit_test(an_outage_costs_its_stake_and_is_no_wrong_verdict),
        cmocka_unit_test(checkers_who_vanish_stop_the_verdicts),
        cmocka_unit_test(nobody_waits_for_a_member_that_is_no_station),
        cmocka_unit_test(a_period_takes_only_its_own_subjects_and_none_ahead),
        cmocka_unit_test(a_window_seals_the_oldest_period_first),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
