/* Rounds of juries and series: closing, secret ballots, sealing, forgetting and snapshots. With the argument "year", a
 * series runs for one. */
#include "../crypto/seeded.h"
#include "belief/juries/series.h"
#include "machine/juries/round_reads.h"
#include "machine/state.h"
#include "stage.h"
#include "standing/penalties.h"
#include "wire/juries/round.h"

#define ROUNDS_MINUTE_US UINT64_C(60000000)

static uint64_t rounds_minutes = 300;

static struct item rounds_proposal(enum question_mode mode, bool is_secret) {
    struct item item = {.kind = ITEM_TOPIC, .topic.name = slice_of_text("t")};
    topic_terms_default(mode, &item.topic.terms);
    item.topic.terms.jury.is_secret = is_secret;
    if (mode != MODE_NUMBER) return item;
    item.topic.terms.terms.decide_at = 10;
    item.topic.terms.terms.cap = series_cap(10);
    return item;
}

static void rounds_adopt(struct stage *stage, struct item proposal) {
    for (uint32_t m = 0; m < machine_heads(machine_of(stage)); m++)
        assert_int_equal(stage_say(stage, m, proposal, NULL), STATUS_OK);
}

static struct stage rounds_stage(uint32_t members, enum question_mode mode, bool is_secret) {
    struct stage stage = stage_new(members);
    rounds_adopt(&stage, rounds_proposal(mode, is_secret));
    return stage;
}

static struct item rounds_tell(const struct stage *stage, struct slice subject, int64_t value) {
    struct item item = {.kind = ITEM_TELL,
                        .tell = {.subject = {slice_of_text("t"), subject},
                                 .observation = slice_of_text("salt"),
                                 .is_value = true,
                                 .loglik_count = 1,
                                 .loglik = {value}}};
    assert_int_equal(machine_subject_id(machine_of(stage), &item.tell.subject, &item.tell.question), STATUS_OK);
    return item;
}

/* In a secret jury, this opens a ballot. */
static enum status rounds_vote(struct stage *stage, uint32_t member, int64_t vote) {
    return stage_say(stage, member, rounds_tell(stage, slice_of_text("c1"), vote), NULL);
}

static enum status rounds_commit(struct stage *stage, uint32_t member, uint32_t author, int64_t vote) {
    struct item item = rounds_tell(stage, slice_of_text("c1"), BALLOT_ABSTAINS);
    item.tell.has_content = true;
    item.tell.content = ballot_commitment(author, &item.tell.question, vote, item.tell.observation);
    return stage_say(stage, member, item, NULL);
}

static struct record_belief rounds_belief(const struct stage *stage, struct slice subject) {
    struct item item = rounds_tell(stage, subject, 0);
    struct record_belief belief;
    uint64_t index;
    assert_int_equal(machine_find_question(machine_of(stage), &item.tell.question, &index), STATUS_OK);
    assert_int_equal(machine_belief_at(machine_of(stage), index, &belief), STATUS_OK);
    return belief;
}

static struct record_belief rounds_verdict(const struct stage *stage) {
    return rounds_belief(stage, slice_of_text("c1"));
}

static void any_order_of_the_same_votes_gives_the_same_verdict(void **state) {
    struct prng prng = seeded_prng();
    struct record_belief first = {.top = 0};
    (void)state;
    for (int trial = 0; trial < 6; trial++) {
        struct stage stage = rounds_stage(8, MODE_PANEL, false);
        uint32_t step = 2 * (uint32_t)prng_below(&prng, 4) + 1, start = (uint32_t)prng_below(&prng, 8);
        for (uint32_t i = 0; i < 8; i++) {
            uint32_t m = (start + i * step) % 8;
            assert_int_equal(rounds_vote(&stage, m, m >= 6), STATUS_OK);
            assert_int_equal(rounds_verdict(&stage).status, i < 7 ? QUESTION_OPEN : QUESTION_DECIDED);
        }
        struct record_belief belief = rounds_verdict(&stage);
        if (trial == 0) first = belief;
        assert_true(belief.log_odds[1] == first.log_odds[1] && belief.log_odds[1] < 0);
        assert_true(belief.flip_margin == first.flip_margin && belief.support == first.support);
        assert_int_equal(world_count_leaves(stage.world, RECORD_VERDICT, NULL), 1);
        stage_end(&stage);
    }
}

static void voting_closes_one_window_after_a_quorum_however_early_the_first_vote(void **state) {
    struct stage stage = rounds_stage(4, MODE_PANEL, false);
    (void)state;
    assert_int_equal(rounds_vote(&stage, 0, 0), STATUS_OK);
    stage_wait(&stage, 100 * ROUNDS_MINUTE_US);
    assert_int_equal(rounds_vote(&stage, 0, 1), STATUS_DUPLICATE_OBSERVATION);
    assert_int_equal(rounds_vote(&stage, 1, 2), STATUS_WANTS_VOTE);
    for (uint32_t m = 1; m < 3; m++) assert_int_equal(rounds_vote(&stage, m, 0), STATUS_OK);
    stage_check_snapshot(&stage, 9 * ROUNDS_MINUTE_US);
    assert_int_equal(rounds_verdict(&stage).status, QUESTION_OPEN);
    stage_wait(&stage, 10 * ROUNDS_MINUTE_US);
    assert_int_equal(rounds_verdict(&stage).status, QUESTION_DECIDED);
    assert_int_equal(rounds_vote(&stage, 3, 1), STATUS_QUESTION_CLOSED);
    assert_int_equal(stage_say(&stage, 0, make_retract(rounds_verdict(&stage).question, "salt"), NULL),
                     STATUS_NOT_ALLOWED);
    stage_check_snapshot(&stage, UINT64_C(31) * 1440 * ROUNDS_MINUTE_US);
    stage_wait(&stage, UINT64_C(31) * 1440 * ROUNDS_MINUTE_US);
    assert_int_equal(machine_subjects_count(machine_of(&stage)), 0);
    assert_int_equal(world_count_leaves(stage.world, RECORD_VERDICT, NULL), 1);
    stage_end(&stage);
}

static void a_copied_or_mismatched_ballot_is_an_abstention(void **state) {
    struct stage stage = rounds_stage(8, MODE_PANEL, true);
    (void)state;
    for (uint32_t m = 0; m < 7; m++) assert_int_equal(rounds_commit(&stage, m, m, 1), STATUS_OK);
    assert_int_equal(rounds_vote(&stage, 0, 1), STATUS_TOO_EARLY);
    assert_int_equal(rounds_commit(&stage, 0, 0, 0), STATUS_DUPLICATE_OBSERVATION);
    assert_int_equal(rounds_verdict(&stage).contributors, 0);
    assert_int_equal(rounds_commit(&stage, 7, 0, 1), STATUS_OK);
    stage_check_snapshot(&stage, 0);
    for (uint32_t m = 0; m < 6; m++) assert_int_equal(rounds_vote(&stage, m, 1), STATUS_OK);
    assert_int_equal(rounds_vote(&stage, 6, 0), STATUS_WRONG_OPENING);
    assert_int_equal(rounds_vote(&stage, 7, 1), STATUS_WRONG_OPENING);
    assert_int_equal(rounds_verdict(&stage).status, QUESTION_OPEN);
    stage_wait(&stage, 10 * ROUNDS_MINUTE_US);
    struct record_belief belief = rounds_verdict(&stage);
    assert_true(belief.status == QUESTION_DECIDED && belief.top == 1 && belief.contributors == 6 &&
                belief.items == 8);
    assert_int_equal(machine_of(&stage)->subjects.opening.count, 0);
    stage_end(&stage);
}

static void nobody_commits_once_ballots_are_being_opened(void **state) {
    struct stage stage = rounds_stage(4, MODE_PANEL, true);
    (void)state;
    for (uint32_t m = 0; m < 3; m++) assert_int_equal(rounds_commit(&stage, m, m, 0), STATUS_OK);
    stage_wait(&stage, 10 * ROUNDS_MINUTE_US);
    assert_int_equal(rounds_vote(&stage, 0, 0), STATUS_OK);
    assert_int_equal(rounds_commit(&stage, 3, 3, 0), STATUS_QUESTION_CLOSED);
    assert_int_equal(rounds_vote(&stage, 3, 0), STATUS_UNKNOWN_OBSERVATION);
    rounds_adopt(&stage, (struct item){.kind = ITEM_TOPIC, .topic = {.name = slice_of_text("t"), .is_end = true}});
    assert_int_equal(machine_of(&stage)->pool.live, 0);
    assert_int_equal(world_count_leaves(stage.world, RECORD_VERDICT, NULL), 0);
    stage_end(&stage);
}

static void new_terms_never_reach_a_sealed_round(void **state) {
    struct stage stage = rounds_stage(4, MODE_PANEL, false);
    struct item proposal = rounds_proposal(MODE_PANEL, false);
    (void)state;
    for (uint32_t m = 0; m < 4; m++) assert_int_equal(rounds_vote(&stage, m, 0), STATUS_OK);
    assert_int_equal(stage_say(&stage, 0, rounds_proposal(MODE_PANEL, true), NULL), STATUS_CONFLICT);
    assert_int_equal(stage_say(&stage, 0, rounds_proposal(MODE_POOL, false), NULL), STATUS_CONFLICT);
    proposal.topic.terms.terms.accuracy = (struct measured_accuracy){100, 99};
    rounds_adopt(&stage, proposal);
    assert_int_equal(machine_subjects_count(machine_of(&stage)), 0);
    assert_int_equal(world_count_leaves(stage.world, RECORD_VERDICT, NULL), 1);
    stage_end(&stage);
}

static struct slice rounds_minute(uint64_t time_us, uint8_t ret_bytes[SUBJECT_BYTES_MAX]) {
    struct writer writer = writer_of(ret_bytes, SUBJECT_BYTES_MAX);
    round_subject_put(&writer, slice_of_text("tide"), time_us - time_us % ROUNDS_MINUTE_US);
    return writer_slice(&writer);
}

static enum status rounds_read_at(struct stage *stage, uint32_t member, uint64_t time_us, int64_t value) {
    uint8_t bytes[SUBJECT_BYTES_MAX];
    return stage_say(stage, member, rounds_tell(stage, rounds_minute(time_us, bytes), value), NULL);
}

static void a_round_waits_for_its_own_end_and_none_lies_in_the_future(void **state) {
    struct stage stage = rounds_stage(4, MODE_NUMBER, false);
    uint8_t bytes[SUBJECT_BYTES_MAX];
    (void)state;
    stage_wait(&stage, ROUNDS_MINUTE_US);
    uint64_t next_us = stage.now_us + 2 * ROUNDS_MINUTE_US;
    assert_int_equal(rounds_read_at(&stage, 0, next_us + ROUND_EARLY_US, 1), STATUS_CLOCK_AHEAD);
    assert_int_equal(
        stage_say(&stage, 0, rounds_tell(&stage, slice_of_text("tide at 1970-01-01T00:01:01Z"), 1), NULL),
        STATUS_BAD_FORMAT);
    for (uint32_t m = 0; m < 3; m++) assert_int_equal(rounds_read_at(&stage, m, next_us, 100 + m), STATUS_OK);
    assert_int_equal(rounds_read_at(&stage, 0, next_us, 7), STATUS_DUPLICATE_OBSERVATION);
    stage_wait(&stage, 2 * ROUNDS_MINUTE_US);
    assert_int_equal(rounds_belief(&stage, rounds_minute(next_us, bytes)).status, QUESTION_OPEN);
    stage_check_snapshot(&stage, 0);
    stage_wait(&stage, 2 * ROUNDS_MINUTE_US);
    struct record_belief belief = rounds_belief(&stage, rounds_minute(next_us, bytes));
    assert_true(belief.status == QUESTION_DECIDED && belief.verdict == 101 && belief.live.low >= 100 &&
                belief.live.high <= 102);
    assert_int_equal(belief.observed_us, next_us - next_us % ROUNDS_MINUTE_US);
    assert_true(slice_equal(belief.about.subject, slice_of_text("tide")));
    stage_check_snapshot(&stage, 0);
    stage_end(&stage);
}

static void a_damaged_snapshot_of_rounds_is_refused_or_usable(void **state) {
    struct prng prng = seeded_prng();
    struct stage jury = rounds_stage(4, MODE_PANEL, true), series = rounds_stage(4, MODE_NUMBER, false);
    (void)state;
    for (uint32_t m = 0; m < 4; m++) assert_int_equal(rounds_commit(&jury, m, m, 0), STATUS_OK);
    assert_int_equal(rounds_vote(&jury, 0, 0), STATUS_OK);
    assert_true(stage_damage_snapshot(&jury, &prng, 450) > 100);
    for (uint32_t m = 0; m < 7; m++)
        assert_int_equal(rounds_read_at(&series, m % 4, (1 + m / 4) * ROUNDS_MINUTE_US, m), STATUS_OK);
    assert_true(stage_damage_snapshot(&series, &prng, 350) > 100);
    stage_end(&jury);
    stage_end(&series);
}

/* Eight jurors, under terms that one of them would meet. */
static struct stage rounds_lax_jury(uint32_t rules) {
    struct stage stage = stage_under(rules, 8);
    struct item proposal = rounds_proposal(MODE_PANEL, false);
    proposal.topic.terms.terms.min_contributors = 1;
    proposal.topic.terms.terms.rho_thousandths = 0;
    rounds_adopt(&stage, proposal);
    return stage;
}

static void a_minority_neither_seals_nor_decides_a_round(void **state) {
    (void)state;
    for (uint32_t rules = RULES_ONE_VERDICT - 1; rules <= RULES_ONE_VERDICT; rules++) {
        struct stage stage = rounds_lax_jury(rules);
        for (uint32_t m = 6; m < 8; m++) assert_int_equal(rounds_vote(&stage, m, 0), STATUS_OK);
        stage_wait(&stage, 100 * ROUNDS_MINUTE_US);
        assert_int_equal(rounds_verdict(&stage).status, rules < RULES_ONE_VERDICT ? QUESTION_DECIDED : QUESTION_OPEN);
        if (rules == RULES_ONE_VERDICT) {
            assert_int_equal(rounds_vote(&stage, 0, 1), STATUS_OK);
            stage_wait(&stage, 11 * ROUNDS_MINUTE_US);
            assert_int_equal(rounds_verdict(&stage).status, QUESTION_UNDECIDED);
        }
        stage_end(&stage);
    }
}

static void two_liars_and_one_station_decide_no_value(void **state) {
    struct stage stage = stage_new(8);
    struct item proposal = rounds_proposal(MODE_NUMBER, false);
    uint8_t bytes[SUBJECT_BYTES_MAX];
    (void)state;
    proposal.topic.terms.terms.min_contributors = proposal.topic.terms.terms.min_support = 1;
    rounds_adopt(&stage, proposal);
    for (uint32_t m = 0; m < 3; m++)
        assert_int_equal(rounds_read_at(&stage, m, ROUNDS_MINUTE_US, m < 2 ? 990 : 21), STATUS_OK);
    stage_wait(&stage, 10 * ROUNDS_MINUTE_US);
    assert_int_equal(rounds_belief(&stage, rounds_minute(ROUNDS_MINUTE_US, bytes)).status, QUESTION_UNDECIDED);
    stage_end(&stage);
}

static void a_round_that_has_left_the_state_stays_sealed(void **state) {
    (void)state;
    for (uint32_t rules = RULES_ONE_VERDICT - 1; rules <= RULES_ONE_VERDICT; rules++) {
        struct stage stage = rounds_lax_jury(rules);
        for (uint32_t m = 0; m < 8; m++) assert_int_equal(rounds_vote(&stage, m, 1), STATUS_OK);
        rounds_adopt(&stage, rounds_proposal(MODE_PANEL, false));
        assert_int_equal(machine_subjects_count(machine_of(&stage)), 0);
        stage_check_snapshot(&stage, 0);
        assert_int_equal(rounds_vote(&stage, 0, 0), rules < RULES_ONE_VERDICT ? STATUS_OK : STATUS_QUESTION_CLOSED);
        stage_end(&stage);
    }
}

static struct question_id rounds_numbered(uint32_t number) {
    struct question_id id = {{(uint8_t)number, (uint8_t)(number >> 8 & 7)}};
    memcpy(id.bytes + 2, &number, sizeof number);
    return id;
}

static void rounds_collect(void *writer, struct slice piece) { writer_put(writer, piece.data, piece.bytes); }

static void the_newest_tombstones_stay_also_through_a_snapshot(void **state) {
    static struct tombstones all[2];
    static uint8_t saved[4 + TOMBSTONES_MAX * QUESTION_ID_BYTES];
    const uint32_t count = 2 * TOMBSTONES_MAX + 77;
    struct writer writer = writer_of(saved, sizeof saved);
    struct outlet outlet;
    uint8_t piece[512];
    (void)state;
    for (uint32_t n = 0; n < count; n++) {
        const struct question_id id = rounds_numbered(n);
        tombstones_add(&all[0], &id);
    }
    outlet_open(&outlet, piece, sizeof piece, rounds_collect, &writer);
    tombstones_save(&all[0], &outlet);
    outlet_close(&outlet);
    struct reader reader = reader_of(writer_slice(&writer));
    assert_int_equal(tombstones_load(&all[1], &reader), STATUS_OK);
    for (uint32_t n = 0; n < count + 100; n++) {
        const struct question_id id = rounds_numbered(n);
        for (int i = 0; i < 2; i++)
            assert_int_equal(tombstones_have(&all[i], &id), n >= count - TOMBSTONES_MAX && n < count);
    }
}

static void a_verdict_carries_the_record_of_its_own_answer(void **state) {
    struct item proposal = rounds_proposal(MODE_PANEL, false);
    const struct measured_accuracy answers[] = {{58, 20}, {342, 337}};
    (void)state;
    proposal.topic.terms.terms.accuracy = (struct measured_accuracy){400, 357};
    memcpy(proposal.topic.terms.jury.answers, answers, sizeof answers);
    assert_int_equal(item_rules(&proposal), RULES_ANSWER_RECORDS);
    for (uint32_t vote = 0; vote < 2; vote++) {
        struct stage stage = stage_new(4);
        rounds_adopt(&stage, proposal);
        for (uint32_t m = 0; m < 4; m++)
            assert_int_equal(rounds_vote(&stage, m, m == 0 ? 1 - vote : vote), STATUS_OK);
        const struct record_belief belief = rounds_verdict(&stage);
        assert_memory_equal(&belief.terms.accuracy, &answers[vote], sizeof *answers);
        stage_check_snapshot(&stage, 0);
        stage_end(&stage);
    }
    proposal.topic.terms.jury.answers[0].right++;
    assert_int_equal(topic_terms_valid(&proposal.topic.terms), STATUS_BAD_VALUE);
}

/* The last of four stations is off by `error` in these minutes. */
static void rounds_measure(struct stage *stage, uint64_t from, uint64_t to, int64_t error) {
    for (uint64_t minute = from; minute < to; minute++) {
        stage_wait(stage, ROUNDS_MINUTE_US);
        for (uint32_t m = 0; m < 4; m++)
            assert_int_equal(rounds_read_at(stage, m, (1 + minute) * ROUNDS_MINUTE_US, m == 3 ? 100 + error : 100),
                             STATUS_OK);
    }
}

/* Three witnesses, which is all that it takes, and the station is one of them. */
static struct hash rounds_list_root(struct stage *stage, const char *reported) {
    struct item item = {.kind = ITEM_TELL,
                        .tell = {.subject = {slice_of_text(TOPIC_THREATS), slice_of_text(reported)},
                                 .observation = slice_of_text("feed"),
                                 .loglik_count = 1,
                                 .loglik = {1400000000}}};
    struct machine_topic topic;
    assert_int_equal(machine_subject_id(machine_of(stage), &item.tell.subject, &item.tell.question), STATUS_OK);
    for (uint32_t m = 1; m < 4; m++) assert_int_equal(stage_say(stage, m, item, NULL), STATUS_OK);
    assert_int_equal(machine_find_topic(machine_of(stage), item.tell.subject.topic, &topic), STATUS_OK);
    assert_true(topic.listed > 0);
    return topic.record.list;
}

static void a_station_that_is_off_loses_weight_but_no_entry_and_recovers(void **state) {
    struct stage stage = rounds_stage(4, MODE_NUMBER, false), sound = rounds_stage(4, MODE_NUMBER, false);
    struct machine_stray found = {0};
    (void)state;
    struct hash before = rounds_list_root(&stage, "a.example");
    rounds_measure(&stage, 0, 40, 10);
    assert_int_equal(stage_standing_of(&stage, 3).ratio, 0);
    rounds_measure(&stage, 40, 80, 25);
    assert_true(stage_standing_of(&stage, 3).alarmed && stage_weight_of(&stage, 3) == PENALTIES_SHARE_MIN);
    assert_int_equal(world_count_leaves(stage.world, RECORD_SUSPICION, NULL), 1);
    assert_true(machine_stray_next(machine_of(&stage), &found) && found.member == 3 && found.stray->missed == 40);
    assert_false(machine_stray_next(machine_of(&stage), &found));
    stage_check_snapshot(&stage, 0);
    assert_true(hash_equal(&before, (struct hash[]){rounds_list_root(&stage, "a.example")}));
    (void)rounds_list_root(&sound, "a.example");
    assert_true(hash_equal((struct hash[]){rounds_list_root(&sound, "b.example")},
                           (struct hash[]){rounds_list_root(&stage, "b.example")}));
    rounds_measure(&stage, 80, 110, 0);
    assert_true(!stage_standing_of(&stage, 3).alarmed && stage_weight_of(&stage, 3) == STANDING_ONE);
    rounds_measure(&stage, 110, 120, -25);
    assert_true(stage_weight_of(&stage, 3) < STANDING_ONE);
    stage_wait(&stage, ROUND_MISSES_KEPT_US);
    assert_int_equal(stage_weight_of(&stage, 3), STANDING_ONE);
    stage_end(&stage);
    stage_end(&sound);
}

static void under_older_rules_no_station_loses_weight(void **state) {
    struct stage stage = stage_under(RULES_STRAYING - 1, 4);
    (void)state;
    rounds_adopt(&stage, rounds_proposal(MODE_NUMBER, false));
    rounds_measure(&stage, 0, 30, 1000);
    assert_int_equal(stage_standing_of(&stage, 3).ratio, 0);
    stage_end(&stage);
}

/* Of 200 series, every `step`-th is off. */
static void good_sensors_hide_no_bad_one_and_bad_ones_not_each_other(void **state) {
    (void)state;
    for (uint32_t step = 1; step <= 200; step *= 5) {
        struct straying straying = {0};
        for (uint32_t i = 0; i < 200 * STRAYING_THRESHOLD; i++) {
            const uint8_t name = (uint8_t)(i % 200);
            straying_add(&straying,
                         &(struct judged_reading){slice_of_text("t"), slice_of(&name, 1), name % step == 0, 1});
        }
        assert_int_equal(straying_ratio(&straying), STANDING_ONE);
    }
}

/* One sensor is dead, and in every tenth minute another is, which leaves a round without a quorum. */
static void the_state_of_a_series_stays_flat(void **state) {
    struct stage stage = stage_new(4);
    struct item proposal = rounds_proposal(MODE_NUMBER, false);
    uint64_t most[2] = {0, 0};
    (void)state;
    proposal.topic.terms.lifetime_us = 60 * ROUNDS_MINUTE_US;
    rounds_adopt(&stage, proposal);
    for (uint64_t minute = 0; minute < rounds_minutes; minute++) {
        stage_wait(&stage, ROUNDS_MINUTE_US - stage.now_us % ROUNDS_MINUTE_US);
        for (uint32_t m = minute % 10 == 0; m < 3; m++)
            assert_int_equal(rounds_read_at(&stage, m, stage.now_us, 100), STATUS_OK);
        most[minute >= 150] = num_max_u64(most[minute >= 150], machine_of(&stage)->setting.charged);
    }
    print_message("%llu bytes at most in the first 150 minutes, and %llu in all %llu\n", (unsigned long long)most[0],
                  (unsigned long long)most[1], (unsigned long long)rounds_minutes);
    assert_true(most[1] <= most[0]);
    assert_in_range(world_count_leaves(stage.world, RECORD_VERDICT, NULL), rounds_minutes / 10 * 9 - 2,
                    rounds_minutes / 10 * 9);
    stage_end(&stage);
}

int main(int count, char **arguments) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(any_order_of_the_same_votes_gives_the_same_verdict),
        cmocka_unit_test(voting_closes_one_window_after_a_quorum_however_early_the_first_vote),
        cmocka_unit_test(a_copied_or_mismatched_ballot_is_an_abstention),
        cmocka_unit_test(nobody_commits_once_ballots_are_being_opened),
        cmocka_unit_test(new_terms_never_reach_a_sealed_round),
        cmocka_unit_test(a_round_waits_for_its_own_end_and_none_lies_in_the_future),
        cmocka_unit_test(a_damaged_snapshot_of_rounds_is_refused_or_usable),
        cmocka_unit_test(a_minority_neither_seals_nor_decides_a_round),
        cmocka_unit_test(two_liars_and_one_station_decide_no_value),
        cmocka_unit_test(a_round_that_has_left_the_state_stays_sealed),
        cmocka_unit_test(the_newest_tombstones_stay_also_through_a_snapshot),
        cmocka_unit_test(a_verdict_carries_the_record_of_its_own_answer),
        cmocka_unit_test(a_station_that_is_off_loses_weight_but_no_entry_and_recovers),
        cmocka_unit_test(under_older_rules_no_station_loses_weight),
        cmocka_unit_test(good_sensors_hide_no_bad_one_and_bad_ones_not_each_other),
        cmocka_unit_test(the_state_of_a_series_stays_flat),
    };
    if (count > 1 && strcmp(arguments[1], "year") == 0) rounds_minutes = UINT64_C(365) * 1440;
    return cmocka_run_group_tests(tests, NULL, NULL);
}
