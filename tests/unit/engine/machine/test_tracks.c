/* Topics of questions in the state machine: the promises under any reports, votes, corrections, draws, delays and changes, and then what
 * only rules 13 do, room, members and snapshots. test_polls.c has the situations of rules 14. */
#include "track_rig.h"

/* Any reports, answers, corrections and delays. */

static uint32_t rig_truth_of(const struct rig *rig, uint32_t number) {
    return (number * 2654435761u >> 16) % (uint32_t)num_min_u64(rig->proposal.topic.terms.hypotheses_count, 3);
}

/* `errors` is how many questions in 64 mislead all honest members at once. */
static void rig_report_at_random(struct rig *rig, struct prng *prng, uint64_t errors) {
    const uint32_t first = rig->next, count = rig->proposal.topic.terms.hypotheses_count;
    const uint64_t misleading = prng_next(prng), absence = prng_chance(prng, 1, 8) ? 3 : 50;
    rig->next += (uint32_t)prng_between(prng, 1, 40);
    for (uint32_t m = 0; m < rig->members; m++) {
        for (uint32_t number = first; number < rig->next; number++) {
            struct item item = rig_report(rig, number);
            const bool is_wrong =
                member_set_has(&rig->liars, m) ? prng_chance(prng, 1, 2) : (misleading + number * 37) % 64 < errors;
            for (uint32_t h = 0; h < count; h++) item.tell.loglik[h] = prng_between(prng, -7 * QUANTA_PER_NAT, 0);
            item.tell.loglik[(rig_truth_of(rig, number) + is_wrong) % count] +=
                prng_between(prng, 4 * QUANTA_PER_NAT, 20 * QUANTA_PER_NAT);
            if (!prng_chance(prng, 1, absence)) rig_add(rig, item);
        }
        (void)rig_send(rig, m, prng_below(prng, 1000000));
    }
}

static void rig_vote_at_random(struct rig *rig, struct prng *prng, uint32_t member, uint64_t slips) {
    const bool is_correction = prng_chance(prng, 1, 3),
               has_outages = machine_roster(machine_of(&rig->stage))->rules >= RULES_STAKES;
    for (uint32_t number = rig->next - (uint32_t)prng_below(prng, num_min_u64(rig->next, 300) + 1);
         number <= rig->next; number++) {
        int32_t value = has_outages && number % 29 == 0 ? TRUTH_OUTAGE : (int32_t)rig_truth_of(rig, number);
        if (prng_chance(prng, slips, 64)) value = (int32_t)prng_between(prng, TRUTH_OUTAGE + !has_outages, 3);
        if (prng_chance(prng, 31, 32))
            rig_add(rig, rig_truth(rig, number, value, is_correction && !truth_is_draw(value)));
    }
    (void)rig_send(rig, member, 0);
}

/* Where several vote, the liars say anything. */
static void rig_answer_at_random(struct rig *rig, struct prng *prng, uint64_t slips) {
    const struct track_roles roles = *machine_track_roles(machine_of(&rig->stage), slice_of_text("t"));
    for (uint32_t m = 0; m < rig->members; m++)
        if (prng_chance(prng, member_set_has(&roles.checkers, m) ? 14 : 1, 16))
            rig_vote_at_random(rig, prng, m, roles.needed > 1 && member_set_has(&rig->liars, m) ? 48 : slips);
}

static void rig_change_roles_at_random(struct rig *rig, struct prng *prng) {
    struct track_terms *terms = &rig->proposal.topic.terms.track;
    const uint32_t all = (1u << rig->members) - 1;
    terms->checkers = (struct name_list){0};
    if (!prng_chance(prng, 1, 2)) {
        const uint64_t some = prng_next(prng);
        terms->checkers = rig_names(rig, (uint32_t)(some | prng_next(prng)) & all);
    }
    terms->answers_needed = (uint32_t)prng_below(prng, num_min_u64(terms->checkers.count, 3) + 1);
    terms->stations = prng_chance(prng, 3, 4) ? (struct name_list){0} : rig_names(rig, all >> prng_below(prng, 3));
    terms->restarts += prng_chance(prng, 1, 8);
    if (prng_chance(prng, 1, 2)) terms->waiting_max = 0;
    if (prng_chance(prng, 1, 4)) rig_name_checker(rig, (uint32_t)prng_below(prng, rig->members));
    if (track_lone_checker(terms).bytes == 0) terms->check_one_in = 1;
}

static void rig_change_at_random(struct rig *rig, struct prng *prng) {
    struct topic_terms *terms = &rig->proposal.topic.terms;
    terms->track.answer_within_us = (uint64_t)prng_between(prng, 1, 12) * RIG_HOUR_US;
    terms->track.waiting_max = 8u << prng_below(prng, 6);
    terms->track.check_one_in = (uint32_t)prng_between(prng, 1, 2);
    terms->jury.deadline_us = RIG_HOUR_US;
    if (prng_chance(prng, 1, 4)) terms->terms.one_in = (uint32_t)prng_between(prng, 2, 40);
    if (machine_roster(machine_of(&rig->stage))->rules >= RULES_STAKES) rig_change_roles_at_random(rig, prng);
    rig_agree(rig, rig->proposal);
}

/* Members come and go at the last place, so the places also double. */
static void rig_change_members_at_random(struct rig *rig, struct prng *prng) {
    if (rig->members > MEMBERS_MIN && prng_chance(prng, 1, 2))
        rig_reconfigure(rig, (struct reconfigure){.change = CHANGE_REMOVE, .member = rig->members - 1});
    else
        rig_admit(rig, rig->members);
    member_set_clear(&rig->liars);
    while (member_set_count(&rig->liars) < quorum_minority(rig->members))
        (void)member_set_add(&rig->liars, (uint32_t)prng_below(prng, rig->members));
}

static void rig_play_at_random(struct rig *rig, struct prng *prng, bool moves_on) {
    uint64_t errors = 0, slips = 0;
    while (member_set_count(&rig->liars) < quorum_minority(rig->members))
        (void)member_set_add(&rig->liars, (uint32_t)prng_below(prng, rig->members));
    for (uint32_t step = 0; step < 60; step++) {
        if (step == 25 && moves_on)
            rig_reconfigure(rig, (struct reconfigure){.change = CHANGE_RULES, .rules = RULES_STAKES});
        if (step % 30 == 0 || prng_chance(prng, 1, 30)) rig_change_at_random(rig, prng);
        if (rig->members >= MEMBERS_MIN && prng_chance(prng, 1, 20)) rig_change_members_at_random(rig, prng);
        if (prng_chance(prng, 1, 4)) errors = prng_chance(prng, 1, 5) ? 32 : prng_below(prng, 3);
        if (prng_chance(prng, 1, 4)) slips = prng_chance(prng, 1, 5) ? 16 : 0;
        rig_report_at_random(rig, prng, errors);
        (void)rig_send(rig, 0, prng_below(prng, (prng_chance(prng, 1, 12) ? 24 : 1) * RIG_HOUR_US));
        if (prng_chance(prng, 3, 4)) rig_answer_at_random(rig, prng, slips);
    }
}

/* A third of the runs begin under rules 13, and half of those move on. */
static void no_verdict_breaks_a_promise_and_no_minority_makes_an_answer(void **state) {
    static const uint32_t sizes[] = {1, 3, 4, 7, 10}, hypotheses[] = {2, 2, 3, TRACK_HYPOTHESES_MAX};
    struct prng prng = seeded_prng();
    struct track_oracle_tally all = {.records = 0};
    (void)state;
    for (uint32_t run = 0; run < 20; run++) {
        struct rig rig = rig_new(run % 3 == 0 ? RULES_TRACKS : RULES_NEWEST, sizes[run % 5], hypotheses[run % 4]);
        rig_play_at_random(&rig, &prng, run % 6 == 0);
        const struct track_oracle_tally tally = track_oracle_tally(rig.oracle);
        for (size_t reason = 0; reason < TRACK_REASONS; reason++) all.sealed[reason] += tally.sealed[reason];
        all.corrections += tally.corrections;
        all.late_answers += tally.late_answers;
        all.passed_over += tally.passed_over;
        all.outages += tally.outages;
        all.undone += tally.undone;
        stage_check_snapshot(&rig.stage, RIG_WEEK_US);
        rig_end(&rig);
    }
    for (size_t reason = 0; reason < TRACK_REASONS; reason++) assert_true(all.sealed[reason] > 0);
    assert_true(all.sealed[REASON_NONE] > 1000 && all.corrections > 0 && all.late_answers > 0 && all.passed_over > 0);
    assert_true(all.outages > 0 && all.undone > 0);
}

/* Single situations, under rules 13. */

static void a_hypothesis_takes_fifty_confirmed_calls_of_its_own(void **state) {
    struct rig rig = rig_new(RULES_TRACKS, 4, 2);
    (void)state;
    rig_earn(&rig, 49, 0);
    assert_false(rig_decide(&rig, 0));
    rig_earn(&rig, 1, 0);
    assert_true(rig_decide(&rig, 0));
    assert_false(rig_decide(&rig, 1));
    rig_end(&rig);
}

static void a_bad_answer_is_refused_by_name_and_changes_nothing(void **state) {
    struct rig rig = rig_new(RULES_TRACKS, 4, 2);
    (void)state;
    rig_earn(&rig, 1, 0);
    const uint32_t due = rig_call(&rig, 1, 0), inquorate = 10, open = 11;
    for (uint32_t m = 0; m < 2; m++) {
        rig_add(&rig, rig_report(&rig, inquorate));
        assert_int_equal(rig_send(&rig, m, 0), STATUS_OK);
    }
    rig_add(&rig, rig_report(&rig, open));
    assert_int_equal(rig_send(&rig, 0, 25 * RIG_HOUR_US), STATUS_OK);
    const struct {
        uint32_t member, number;
        int32_t value;
        enum status why;
    } answers[] = {{1, due, 0, STATUS_NOT_CHECKER},
                   {0, open, 0, STATUS_NOT_SEALED},
                   {0, 12, 0, STATUS_UNKNOWN_QUESTION},
                   {0, due, 2, STATUS_UNKNOWN_HYPOTHESIS},
                   {0, 0, 1, STATUS_ANSWERED},
                   {0, 0, TRUTH_UNKNOWN, STATUS_ANSWERED},
                   {0, 0, 0, STATUS_DUPLICATE},
                   {0, inquorate, 0, STATUS_NOT_DUE},
                   {0, due, TRUTH_PASSED_OVER, STATUS_DUPLICATE}};
    static struct track before;
    memcpy(&before, rig_track(&rig), sizeof before);
    for (size_t i = 0; i < sizeof answers / sizeof *answers; i++) {
        const struct item item = rig_truth(&rig, answers[i].number, answers[i].value, false);
        assert_int_equal(polls_check(machine_of(&rig.stage), answers[i].member, &item.truth), answers[i].why);
        rig_add(&rig, item);
        assert_int_equal(rig_send(&rig, answers[i].member, 0), answers[i].why);
        assert_memory_equal(&before, rig_track(&rig), sizeof before);
    }
    rig_end(&rig);
}

static void a_report_needs_every_hypothesis_and_the_rules_for_it(void **state) {
    struct rig rig = rig_new(RULES_TRACKS, 4, 2);
    struct stage older = rig_stage(RULES_TRACKS - 1, 4, STATE_BYTES_MIN);
    struct item item = rig_report(&rig, 0);
    (void)state;
    item.tell.loglik_count = 1;
    assert_int_equal(stage_say(&rig.stage, 0, item, NULL), STATUS_WRONG_HYPOTHESES);
    item.tell.is_value = true;
    assert_int_equal(stage_say(&rig.stage, 0, item, NULL), STATUS_WANTS_HYPOTHESES);
    assert_int_equal(stage_say(&older, 0, rig.proposal, NULL), STATUS_OLDER_RULES);
    rig.proposal.topic.terms.jury.deadline_us = 0;
    assert_int_equal(stage_say(&rig.stage, 0, rig.proposal, NULL), STATUS_BAD_VALUE);
    stage_end(&older);
    rig_end(&rig);
}

static void a_slip_that_names_an_unseen_hypothesis_is_undone_by_its_correction(void **state) {
    struct rig rig = rig_new(RULES_TRACKS, 4, 3);
    (void)state;
    rig_earn(&rig, 100, 0);
    const uint32_t slip = rig_call(&rig, 1, 0);
    assert_int_equal(rig_answer(&rig, slip, 1, 2, false), STATUS_OK);
    assert_int_equal(rig_track(&rig)->record.of[0].credit, 96);
    assert_false(rig_decide(&rig, 0));
    assert_int_equal(rig_answer(&rig, slip, 1, 0, true), STATUS_OK);
    assert_int_equal(rig_track(&rig)->record.of[0].credit, 100);
    assert_true(rig_decide(&rig, 0));
    assert_int_equal(rig_send(&rig, 0, RIG_WEEK_US + RIG_HOUR_US), STATUS_OK);
    assert_int_equal(rig_answer(&rig, slip, 1, 1, true), STATUS_NOT_DUE);
    rig_end(&rig);
}

static void corrections_give_back_no_credit_that_was_never_lost(void **state) {
    struct rig rig = rig_new(RULES_TRACKS, 4, 2);
    (void)state;
    const uint32_t first = rig_call(&rig, 20, 0);
    assert_int_equal(rig_answer(&rig, first, 20, 1, false), STATUS_OK);
    assert_int_equal(rig_answer(&rig, first, 20, 0, true), STATUS_OK);
    assert_int_equal(rig_track(&rig)->record.of[0].credit, 20);
    rig_end(&rig);
}

static void an_overdue_verdict_counts_as_wrong_until_its_answer_comes(void **state) {
    struct rig rig = rig_new(RULES_TRACKS, 4, 2);
    (void)state;
    rig_earn(&rig, 100, 0);
    rig_earn(&rig, 19, 1);
    const uint32_t first = rig_call(&rig, 2, 0);
    const struct machine *machine = machine_of(&rig.stage);
    struct waiting_question one = {.link = 0};
    assert_true(machine_find_waiting(machine, &(struct item[]){rig_report(&rig, first)}[0].tell.question, &one));
    const uint64_t until_us = machine_waiting_until_us(machine, &one);
    assert_int_equal(rig_send(&rig, 0, until_us - 1 - rig.stage.now_us), STATUS_OK);
    assert_int_equal(rig_track(&rig)->record.of[0].overdue, 0);
    assert_int_equal(machine_next_due_us(machine), until_us);
    assert_int_equal(rig_send(&rig, 0, 0), STATUS_OK);
    assert_int_equal(rig_track(&rig)->record.of[0].overdue, 2);
    assert_false(rig_decide(&rig, 0));
    assert_int_equal(rig_send(&rig, 0, 10 * RIG_WEEK_US), STATUS_OK);
    assert_int_equal(rig_answer(&rig, first, 1, TRUTH_UNKNOWN, false), STATUS_OK);
    assert_false(rig_decide(&rig, 0));
    assert_int_equal(rig_answer(&rig, first + 1, 1, 0, false), STATUS_OK);
    assert_true(rig_decide(&rig, 0));
    assert_int_equal(rig_track(&rig)->record.of[0].forfeited, 1);
    rig_end(&rig);
}

static void another_bound_or_checker_begins_a_new_record_and_other_terms_do_not(void **state) {
    struct rig rig = rig_new(RULES_TRACKS, 4, 2);
    struct topic_terms *terms = &rig.proposal.topic.terms;
    (void)state;
    for (uint32_t change = 0; change < 3; change++) {
        rig_earn(&rig, 50, 0);
        const uint32_t waiting = rig_call(&rig, 1, 0);
        terms->track.waiting_max += change == 0;
        terms->terms.one_in += change == 1;
        if (change == 2) rig_name_checker(&rig, 1);
        rig_agree(&rig, rig.proposal);
        assert_int_equal(rig_track(&rig)->record.since_height == machine_height(machine_of(&rig.stage)), change > 0);
        assert_int_equal(rig_decide(&rig, 0), change == 0);
        assert_int_equal(rig_vote(&rig, 0, waiting, 1, 0, false), change == 0 ? STATUS_OK : STATUS_NOT_DUE);
    }
    rig_end(&rig);
}

static void a_newcomer_learns_nothing_from_the_reports_of_its_place_before_it(void **state) {
    struct rig rig = rig_new(RULES_TRACKS, 5, 2);
    struct item change = {.kind = ITEM_RECONFIGURE, .reconfigure = {.change = CHANGE_REMOVE, .member = 4}};
    const struct machine *machine = machine_of(&rig.stage);
    (void)state;
    rig_dismiss_oracle(&rig);
    rig_earn(&rig, 60, 0);
    const uint32_t first = rig_call(&rig, 2, 0), earned = rig_track(&rig)->reputations[4];
    assert_true(earned > TRACK_REPUTATION_FIRST);
    rig_agree(&rig, change);
    empty_blocks_until(&rig.stage, machine_height(machine) + 4);
    change.reconfigure =
        (struct reconfigure){.epoch = 1, .change = CHANGE_ADD, .member = 4, .name = slice_of_text("newcomer")};
    struct genesis larger;
    world_genesis(6, STATE_BYTES_MIN, &larger);
    memcpy(change.reconfigure.key, larger.keys[5], KEY_BYTES);
    rig_agree(&rig, change);
    empty_block(&rig.stage, 0);
    assert_int_equal(machine_heads(machine), 5);
    stage_check_snapshot(&rig.stage, 1);
    assert_int_equal(rig_answer(&rig, first, 2, 1, false), STATUS_OK);
    assert_true(rig_track(&rig)->reputations[3] < earned);
    assert_int_equal(rig_track(&rig)->reputations[4], TRACK_REPUTATION_FIRST);
    assert_int_equal(rig_track(&rig)->record.of[0].right, 0);
    assert_int_equal(rig_track(&rig)->record.of[1].wrong, 2);
    rig_end(&rig);
}

/* Each page of questions has one verdict, which must not keep the page. */
static void a_checker_who_vanishes_stops_the_verdicts_and_fills_no_memory(void **state) {
    struct rig rig = rig_new(RULES_TRACKS, 4, TRACK_HYPOTHESES_MAX);
    const struct waiting *waiting = &machine_of(&rig.stage)->subjects.waiting;
    (void)state;
    rig_dismiss_oracle(&rig);
    rig_earn(&rig, 100, 0);
    for (uint32_t day = 0; day < 30; day++) {
        assert_int_equal(rig_decide(&rig, 0), day < 8);
        (void)rig_call(&rig, 700, 1);
        assert_int_equal(rig_send(&rig, 0, 24 * RIG_HOUR_US - 1000), STATUS_OK);
        assert_in_range(waiting->pages_count, 1, 10);
    }
    assert_int_equal(rig_send(&rig, 0, RIG_WEEK_US), STATUS_OK);
    assert_int_equal(rig_send(&rig, 0, 0), STATUS_OK);
    assert_true(waiting->count == 8 && waiting->pages_count <= 2 && rig_track(&rig)->record.of[0].overdue == 8);
    stage_check_snapshot(&rig.stage, RIG_WEEK_US);
    rig_end(&rig);
}

/* Every question gets a verdict, until those that became overdue early have used up the bound. */
static void when_the_pages_run_out_the_oldest_questions_leave_early_and_verdicts_stay_counted(void **state) {
    struct rig rig = rig_new(RULES_TRACKS, 16, TRACK_HYPOTHESES_MAX);
    const struct waiting *waiting = &machine_of(&rig.stage)->subjects.waiting;
    (void)state;
    rig_dismiss_oracle(&rig);
    rig.proposal.topic.terms.track.waiting_max = TRACK_WAITING_MAX;
    rig_agree(&rig, rig.proposal);
    rig_earn(&rig, 100, 0);
    const struct track_record *record = &rig_track(&rig)->record;
    while (record->of[0].overdue == 0) (void)rig_call(&rig, 400, 0);
    const uint64_t verdicts = machine_docket(machine_of(&rig.stage), slice_of_text("t"))->decided;
    while (waiting->pages_count < waiting->pages_max && rig.next < 40000) (void)rig_call(&rig, 400, 0);
    assert_int_equal(machine_docket(machine_of(&rig.stage), slice_of_text("t"))->decided, verdicts);
    assert_int_equal(record->waiting + record->of[0].forfeited, verdicts);
    assert_int_equal(rig_answer(&rig, 100, 1, 0, false), STATUS_OK);
    stage_check_snapshot(&rig.stage, 1);
    rig_end(&rig);
}

static void packing_loses_no_step_and_zeros_add_silent_places(void **state) {
    struct prng prng = seeded_prng();
    (void)state;
    for (uint32_t count = HYPOTHESES_MIN; count <= TRACK_HYPOTHESES_MAX; count++) {
        for (uint32_t places = 1; places < MEMBERS_MAX; places += 1 + places / 8) {
            uint8_t steps[MEMBERS_MAX * TRACK_HYPOTHESES_MAX] = {0}, back[sizeof steps],
                                        room[PACKED_STEPS_BYTES_MAX] = {0};
            for (uint32_t i = 0; i < places * count; i++) steps[i] = (uint8_t)prng_below(&prng, TRACK_STEPS_MAX + 1);
            for (size_t m = 0; m < places; m++) steps[m * count + prng_below(&prng, count)] = 0;
            assert_int_equal(packed_steps_places(packed_steps_of(steps, places, count, room).bytes, count), places);
            packed_steps_unpack(slice_of(room, packed_steps_bytes(places + 1, count)), count, back);
            assert_memory_equal(back, steps, (size_t)(places + 1) * count);
        }
    }
}

static void rig_damage_snapshot(uint32_t rules) {
    struct rig rig = rig_new(rules, 4, 2);
    struct prng prng = seeded_prng();
    uint32_t refused = 0;
    rig_earn(&rig, 52, 0);
    const uint32_t first = rig_call(&rig, 4, 0);
    assert_int_equal(rig_answer(&rig, first, 1, 1, false), STATUS_OK);
    const struct slice saved = world_save(rig.stage.world);
    uint8_t *bytes = (uint8_t *)(uintptr_t)saved.data;
    const size_t page = saved.bytes - SNAPSHOT_CHUNK_BYTES, entries = 56 * (size_t)(rules < RULES_STAKES ? 34 : 41);
    size_t end = page;
    while (bytes[end - 1] == 0) end--;
    for (uint32_t number = 0; number < first + 4; number++) rig_add(&rig, rig_truth(&rig, number, 1, true));
    book_seal(rig.stage.book, 0, rig.stage.now_us + 2 * RIG_WEEK_US, 0, NULL);
    for (uint32_t round = 0; round < 600; round++) {
        const size_t at = round % 2 == 0 ? page + prng_below(&prng, entries) : end - 1 - prng_below(&prng, 3800);
        const uint8_t flip = (uint8_t)(1u << prng_below(&prng, 8));
        enum status status;
        bytes[at] ^= flip;
        struct world *world = world_load(rig.stage.world, saved, &status);
        if (status == STATUS_OK) world_block(world, rig.stage.book->count - 1, rig.stage.book->count, NULL);
        refused += status != STATUS_OK;
        world_free(world);
        bytes[at] ^= flip;
    }
    assert_true(refused > 0);
    free(bytes);
    rig_end(&rig);
}

static void a_damaged_snapshot_is_refused_or_harmless(void **state) {
    (void)state;
    rig_damage_snapshot(RULES_TRACKS);
    rig_damage_snapshot(RULES_STAKES);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(no_verdict_breaks_a_promise_and_no_minority_makes_an_answer),
        cmocka_unit_test(a_hypothesis_takes_fifty_confirmed_calls_of_its_own),
        cmocka_unit_test(a_bad_answer_is_refused_by_name_and_changes_nothing),
        cmocka_unit_test(a_report_needs_every_hypothesis_and_the_rules_for_it),
        cmocka_unit_test(a_slip_that_names_an_unseen_hypothesis_is_undone_by_its_correction),
        cmocka_unit_test(corrections_give_back_no_credit_that_was_never_lost),
        cmocka_unit_test(an_overdue_verdict_counts_as_wrong_until_its_answer_comes),
        cmocka_unit_test(another_bound_or_checker_begins_a_new_record_and_other_terms_do_not),
        cmocka_unit_test(a_newcomer_learns_nothing_from_the_reports_of_its_place_before_it),
        cmocka_unit_test(a_checker_who_vanishes_stops_the_verdicts_and_fills_no_memory),
        cmocka_unit_test(when_the_pages_run_out_the_oldest_questions_leave_early_and_verdicts_stay_counted),
        cmocka_unit_test(packing_loses_no_step_and_zeros_add_silent_places),
        cmocka_unit_test(a_damaged_snapshot_is_refused_or_harmless),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
