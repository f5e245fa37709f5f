/* Calibrated juries in the state machine: verdicts, dockets, the members' records, room and snapshots. With the argument "year",
 * the year has 1,000 cases a day in a twentieth of the default budget, and the liars get 100,000 cases. */
#include <stdio.h>

#include "../crypto/seeded.h"
#include "base/region.h"
#include "machine/state.h"
#include "stage.h"
#include "wire/juries/roll_call.h"
#include "wire/juries/round.h"

#define JURORS_WINDOW_US UINT64_C(600000000)
#define JURORS_DAY_US    UINT64_C(86400000000)

/* Seven members at 1 in 20 need four ballots with odds of 50. */
enum { JURORS = 7, JURORS_ONE_IN = 20, JURORS_NEEDED = 50 };

static bool jurors_are_at_scale;
static uint32_t jurors_rules;

static struct item jurors_proposal(uint32_t one_in) {
    struct item item = {.kind = ITEM_TOPIC, .topic.name = slice_of_text("t")};
    topic_terms_default(MODE_PANEL, &item.topic.terms);
    item.topic.terms.terms = (struct terms){.window_us = JURORS_WINDOW_US, .one_in = one_in};
    return item;
}

static void jurors_agree(struct stage *stage, struct item item) {
    for (uint32_t m = 0; m < 6; m++) assert_int_equal(stage_say(stage, m, item, NULL), STATUS_OK);
}

static struct stage jurors_stage_under(uint32_t rules, uint64_t budget) {
    struct stage stage = stage_new(JURORS);
    struct genesis genesis;
    world_genesis(JURORS, budget, &genesis);
    genesis.rules = rules;
    world_free(stage.world);
    stage.world = world_new_with_interval(&genesis, stage.book, SNAPSHOT_INTERVAL);
    jurors_agree(&stage, jurors_proposal(JURORS_ONE_IN));
    return stage;
}

static struct stage jurors_stage(uint64_t budget) { return jurors_stage_under(jurors_rules, budget); }

/* Valid until the next. */
static struct item jurors_ballot(const struct stage *stage, uint32_t number, int64_t vote, uint32_t odds) {
    static char subject[16];
    (void)snprintf(subject, sizeof subject, "tx%08u", number);
    struct item item = {.kind = ITEM_TELL,
                        .tell = {.subject = {slice_of_text("t"), slice_of_text(subject)},
                                 .observation = slice_of_text(ROUND_VOTE),
                                 .is_value = true,
                                 .odds = odds,
                                 .loglik_count = 1,
                                 .loglik = {vote}}};
    assert_int_equal(machine_subject_id(machine_of(stage), &item.tell.subject, &item.tell.question), STATUS_OK);
    return item;
}

static void jurors_add(struct stage *stage, uint32_t number, int64_t vote, uint32_t odds) {
    const struct item item = jurors_ballot(stage, number, vote, odds);
    book_item(stage->book, &item);
}

/* With the answer to a challenge, as a running member would. Returns how many items were refused. */
static size_t jurors_send(struct stage *stage, uint32_t member) {
    struct item answer = {.kind = ITEM_ANSWER};
    if (machine_challenge(machine_of(stage), member, &answer.answer.height, &answer.answer.digest) == STATUS_OK)
        book_item(stage->book, &answer);
    stage->world->refusals_count = 0;
    book_seal(stage->book, member, stage->now_us += 1000, 0, NULL);
    world_block(stage->world, stage->book->count - 1, stage->book->count, NULL);
    return stage->world->refusals_count;
}

static size_t jurors_cast(struct stage *stage, uint32_t member, uint32_t first, uint32_t end, int64_t vote) {
    for (uint32_t i = first; i < end; i++) jurors_add(stage, i, vote, i % 3 == 2 ? JURORS_NEEDED - 1 : JURORS_NEEDED);
    return jurors_send(stage, member);
}

static const struct docket *jurors_docket(const struct stage *stage) {
    return machine_docket(machine_of(stage), slice_of_text("t"));
}

static const struct juror *jurors_record(const struct stage *stage, uint32_t member) {
    return machine_juror(machine_of(stage), slice_of_text("t"), member);
}

/* A bit for each member. */
static unsigned jurors_named(const struct stage *stage) {
    struct juror_dissent dissent;
    unsigned named = 0;
    for (uint32_t m = 0; m < JURORS; m++)
        if (juror_is_silent(jurors_record(stage, m)) ||
            juror_dissents(jurors_record(stage, m), (struct juror_terms){JURORS_ONE_IN, JURORS_NEEDED}, &dissent))
            named |= 1u << m;
    return named;
}

/* Follows the links in the log from the newest case. */
static struct record_belief jurors_verdict(const struct stage *stage, uint64_t number,
                                           struct docket_entry *ret_entry) {
    uint64_t at = jurors_docket(stage)->sealed.number, leaf = docket_leaf(jurors_docket(stage), at);
    for (;;) {
        const struct leaf *kept = &stage->world->leaves[leaf];
        struct record_belief belief;
        enum record_kind kind;
        assert_int_equal(record_belief_read(slice_of(kept->bytes, kept->bytes_count), &kind, &belief), STATUS_OK);
        assert_int_equal(docket_entry_of(&belief, ret_entry), STATUS_OK);
        assert_int_equal(ret_entry->before.number + 1, at);
        if (at == number) return belief;
        leaf = docket_skip(at) >= number ? ret_entry->skip_leaf : ret_entry->previous_leaf;
        at = docket_skip(at) >= number ? docket_skip(at) : at - 1;
    }
}

static void a_verdict_takes_a_majority_at_the_needed_odds_through_any_snapshot(void **state) {
    struct stage stage = jurors_stage(STATE_BYTES_MIN);
    struct prng prng = seeded_prng();
    struct docket_entry entry;
    (void)state;
    for (uint32_t number = 1; number <= 30; number++) {
        uint32_t backers[2] = {0}, count = 6 + (uint32_t)prng_below(&prng, 2);
        for (uint32_t i = 0; i < count; i++) {
            int64_t vote = prng_below(&prng, 2) == 0 ? number % 2 : (int64_t)prng_below(&prng, 3) - 1;
            uint32_t odds = vote < 0 ? 0 : JURORS_NEEDED - 1 + (uint32_t)prng_below(&prng, 5);
            if (odds >= JURORS_NEEDED) backers[vote]++;
            assert_int_equal(jurors_docket(&stage)->sealed.number, number - 1);
            jurors_add(&stage, number, vote, odds);
            assert_int_equal(jurors_send(&stage, (number + i) % JURORS), 0);
            if (prng_below(&prng, 8) == 0) stage_check_snapshot(&stage, 1);
        }
        stage_check_snapshot(&stage, JURORS_WINDOW_US);
        const struct record_belief verdict = jurors_verdict(&stage, number, &entry);
        for (uint32_t j = 0; j < 2; j++)
            assert_int_equal(verdict.status == QUESTION_DECIDED && verdict.top == j, backers[j] >= 4);
        assert_true(verdict.items == count && entry.ballots_count == count && verdict.heads == JURORS);
    }
    stage_end(&stage);
}

static void only_a_calibrated_jury_takes_odds_and_only_under_its_rules(void **state) {
    struct stage stage = jurors_stage(STATE_BYTES_MIN), older = stage_under(RULES_CALIBRATED - 1, JURORS);
    struct item plain = jurors_proposal(0);
    (void)state;
    topic_terms_default(MODE_PANEL, &plain.topic.terms);
    assert_int_equal(stage_say(&stage, 0, jurors_ballot(&stage, 1, 0, 0), NULL), STATUS_WANTS_VOTE);
    assert_int_equal(stage_say(&stage, 0, jurors_ballot(&stage, 1, BALLOT_ABSTAINS, 9), NULL), STATUS_WANTS_VOTE);
    assert_int_equal(stage_say(&stage, 0, plain, NULL), STATUS_CONFLICT);
    assert_int_equal(stage_say(&older, 0, jurors_proposal(JURORS_ONE_IN), NULL), STATUS_OLDER_RULES);
    jurors_agree(&older, plain);
    assert_int_equal(stage_say(&older, 0, jurors_ballot(&older, 1, 0, 9), NULL), STATUS_WANTS_VOTE);
    stage_end(&stage);
    stage_end(&older);
}

static void open_cases_follow_new_terms_and_members_and_expire(void **state) {
    struct stage stage = jurors_stage(STATE_BYTES_MIN);
    struct docket_entry entry;
    (void)state;
    for (uint32_t m = 2; m < JURORS; m++) assert_int_equal(jurors_cast(&stage, m, 0, 2, 1), 0);
    jurors_agree(&stage, jurors_proposal(31));
    stage_check_snapshot(&stage, 1);
    jurors_agree(&stage,
                 (struct item){.kind = ITEM_RECONFIGURE, .reconfigure = {.change = CHANGE_REMOVE, .member = 6}});
    for (uint32_t m = 0; m < 2; m++) assert_int_equal(jurors_cast(&stage, m, 0, 1, 1), 0);
    const struct record_belief verdict = jurors_verdict(&stage, 1, &entry);
    assert_true(verdict.status == QUESTION_UNDECIDED && verdict.odds == 30 && verdict.heads == 6 &&
                verdict.items == 6);
    stage_check_snapshot(&stage, 31 * JURORS_DAY_US);
    assert_true(machine_subjects_count(machine_of(&stage)) == 0 && jurors_docket(&stage)->sealed.number == 1);
    stage_end(&stage);
}

static void a_damaged_snapshot_of_cases_is_refused_or_harmless(void **state) {
    struct stage stage = jurors_stage(STATE_BYTES_MIN);
    struct prng prng = seeded_prng();
    (void)state;
    for (uint32_t m = 0; m < JURORS; m++) assert_int_equal(jurors_cast(&stage, m, 0, m < 6 ? 2 : 1, 1), 0);
    stage.now_us += JURORS_WINDOW_US;
    assert_true(stage_damage_snapshot(&stage, &prng, 800) > 0);
    stage_end(&stage);
}

static void a_member_that_breaks_is_named_within_200_cases_and_a_silent_one_after_a_window(void **state) {
    struct stage stage = jurors_stage(STATE_BYTES_DEFAULT);
    (void)state;
    for (uint32_t m = 0; m < JURORS; m++) (void)jurors_cast(&stage, m, 0, 3000, 0);
    assert_int_equal(jurors_named(&stage), 0);
    for (uint32_t m = 0; m < 6; m++) (void)jurors_cast(&stage, m, 3000, 3200, m == 2);
    assert_int_equal(jurors_named(&stage), 0);
    stage_check_snapshot(&stage, JURORS_WINDOW_US);
    assert_int_equal(jurors_named(&stage), 1 << 2 | 1 << 6);
    assert_true(jurors_record(&stage, 6)->answered == 3000 && jurors_record(&stage, 6)->missed == 200);
    assert_int_equal(jurors_record(&stage, 2)->contradicted, 134);
    for (uint32_t m = 0; m < JURORS; m++) (void)jurors_cast(&stage, m, 3200, 4200, 0);
    assert_int_equal(jurors_named(&stage), 0);
    stage_end(&stage);
}

/* The truth is 0, and the five honest members err as often as their odds allow. Member 0 is the victim, and lacks a few rows. The
 * others err in pairs, so that the liars can make each of those a verdict. Returns a bit for each member that errs. */
static unsigned jurors_draw_mistakes(struct prng *prng) {
    static const unsigned mistakes[] = {1, 2 | 4, 8 | 16};
    uint64_t draw = prng_below(prng, JURORS_NEEDED);
    return draw < 3 ? mistakes[draw] : 0;
}

static void liars_who_seal_only_the_worst_cases_get_no_honest_member_named(void **state) {
    enum { DAILY = 2000, LACKED = 10, HONEST = 31 };
    struct stage stage = jurors_stage(STATE_BYTES_DEFAULT);
    struct prng prng = seeded_prng();
    unsigned mistakes[DAILY];
    (void)state;
    for (uint32_t first = 0; first < (jurors_are_at_scale ? 100000 : 3 * DAILY); first += DAILY) {
        for (uint32_t i = 0; i < DAILY; i++) mistakes[i] = jurors_draw_mistakes(&prng);
        for (uint32_t m = 0; m < JURORS; m++) {
            for (uint32_t i = m == 0 ? LACKED : 0; i < DAILY; i++) {
                if (m < 5) jurors_add(&stage, first + i, mistakes[i] >> m & 1, JURORS_NEEDED);
                if (m >= 5 && (mistakes[i] > 0 || i < LACKED))
                    jurors_add(&stage, first + i, mistakes[i] > 1, UINT32_MAX);
            }
            assert_int_equal(jurors_send(&stage, m), 0);
            assert_int_equal(jurors_named(&stage) & HONEST, 0);
        }
        stage_wait(&stage, JURORS_WINDOW_US);
        assert_int_equal(jurors_named(&stage) & HONEST, 0);
    }
    assert_true(jurors_record(&stage, 0)->contradicted == jurors_record(&stage, 0)->answered);
    assert_true(jurors_record(&stage, 0)->answered > 0 && jurors_record(&stage, 0)->missed > 0);
    stage_end(&stage);
}

/* A budget and a day are scaled down alike. */
static uint32_t jurors_scale(void) { return jurors_are_at_scale ? 20 : 1000; }

static void a_flood_of_invented_cases_keeps_no_honest_case_from_its_verdict(void **state) {
    struct stage stage = jurors_stage(STATE_BYTES_DEFAULT / jurors_scale());
    uint32_t daily = 20000 / jurors_scale(), invented = 50000000;
    (void)state;
    for (uint32_t day = 0; day < 20; day++) {
        for (uint32_t m = 0; m < 6; m++) {
            do invented += daily;
            while (jurors_cast(&stage, 6, invented, invented + daily, 1) == 0);
            assert_int_equal(jurors_cast(&stage, m, day * daily, (day + 1) * daily, 0), 0);
        }
        stage_wait(&stage, JURORS_DAY_US);
        assert_int_equal(jurors_docket(&stage)->sealed.number, (day + 1) * daily);
    }
    stage_end(&stage);
}

static void a_year_of_cases_leaves_the_state_level_and_its_first_day_provable(void **state) {
    struct stage stage = jurors_stage(STATE_BYTES_DEFAULT / jurors_scale());
    uint32_t daily = 20000 / jurors_scale();
    struct docket_position reached = {0};
    struct docket_entry entry;
    uint64_t level = 0;
    (void)state;
    for (uint32_t day = 0; day < 365; day++) {
        for (uint32_t m = 0; m < JURORS; m++)
            assert_int_equal(jurors_cast(&stage, m, day * daily, (day + 1) * daily, 0), 0);
        const struct machine_room room = machine_room(machine_of(&stage), 0);
        if (day == 31) level = room.used;
        assert_true(room.used < room.budget / 4 && (day < 31 || room.used == level));
        stage_wait(&stage, JURORS_DAY_US);
    }
    assert_int_equal(jurors_docket(&stage)->sealed.number - jurors_docket(&stage)->decided, 365 * daily / 3);
    for (uint32_t number = 1; number <= daily + 1; number++) {
        const struct record_belief verdict = jurors_verdict(&stage, number, &entry);
        assert_memory_equal(&entry.before, &reached, sizeof reached);
        reached = docket_position_after(&entry, &verdict);
    }
    world_check_included(stage.world, entry.previous_leaf);
    stage_end(&stage);
}

/* From RULES_DOCKETS on. */

static struct item jurors_timing(uint64_t deadline_us, bool is_early) {
    struct item item = jurors_proposal(JURORS_ONE_IN);
    item.topic.terms.jury = (struct jury_terms){.deadline_us = deadline_us, .is_early = is_early};
    return item;
}

static void jurors_change(struct stage *stage, struct reconfigure change) {
    jurors_agree(stage, (struct item){.kind = ITEM_RECONFIGURE, .reconfigure = change});
    stage_wait(stage, 1);
}

static struct machine_topic jurors_topic(const struct stage *stage) {
    struct machine_topic topic;
    assert_int_equal(machine_find_topic(machine_of(stage), slice_of_text("t"), &topic), STATUS_OK);
    return topic;
}

static bool jurors_have(const struct stage *stage, uint64_t sealed, uint64_t pending, uint64_t lapsed) {
    const struct caseload load = jurors_topic(stage).record.caseload;
    return load.sealed == sealed && load.pending == pending && load.lapsed == lapsed;
}

static uint64_t jurors_stalled_for(const struct stage *stage, uint32_t member) {
    return machine_stalled_for(machine_of(stage), slice_of_text("t"), member);
}

/* Case i gets 7 - i ballots. */
static void jurors_cast_fewer_and_fewer(struct stage *stage) {
    for (uint32_t m = 0; m < JURORS; m++) assert_int_equal(jurors_cast(stage, m, 0, JURORS - m, 1), 0);
}

static void each_begun_case_is_sealed_pending_or_lapsed_and_those_of_a_minority_are_not(void **state) {
    struct stage stage = jurors_stage(STATE_BYTES_MIN);
    (void)state;
    jurors_cast_fewer_and_fewer(&stage);
    assert_true(jurors_have(&stage, 1, 4, 0) && jurors_stalled_for(&stage, 6) == 0);
    stage_check_snapshot(&stage, JURORS_WINDOW_US);
    assert_true(jurors_have(&stage, 2, 3, 0));
    for (uint32_t m = 2; m < 6; m++) assert_int_equal(jurors_stalled_for(&stage, m), m - 2);
    assert_int_equal(jurors_cast(&stage, 6, 2, 4, 1), 0);
    assert_true(jurors_stalled_for(&stage, 5) == 2 && jurors_stalled_for(&stage, 6) == 1);
    stage_check_snapshot(&stage, 30 * JURORS_DAY_US);
    stage_check_snapshot(&stage, 1);
    assert_true(jurors_have(&stage, 3, 0, 2) && machine_subjects_count(machine_of(&stage)) == 0);
    for (uint32_t m = 0; m < JURORS; m++) assert_int_equal(jurors_stalled_for(&stage, m), 0);
    stage_end(&stage);
}

static void a_roll_call_marks_a_member_from_its_proof_on(void **state) {
    struct stage stage = jurors_stage(STATE_BYTES_MIN);
    struct hash running = {{0}};
    (void)state;
    for (uint32_t number = 0; number < 2; number++) {
        struct docket_entry entry;
        struct roll_seal seal;
        if (number == 1) standing_on_proof(machine_of(&stage)->standing, 2, STANDING_PROOF_FORK);
        for (uint32_t m = 0; m < JURORS; m++) (void)jurors_cast(&stage, m, number, number + 1, 0);
        const struct record_belief verdict = jurors_verdict(&stage, number + 1, &entry);
        assert_int_equal(roll_seal_of(&verdict, &seal), STATUS_OK);
        assert_int_equal(member_set_count(&seal.guilty), number);
        assert_int_equal(member_set_has(&seal.guilty, 2), number);
        assert_true(hash_equal(&seal.before, &running));
        running = roll_hash_after(&seal, &entry);
    }
    stage_end(&stage);
}

static void a_deadline_gives_each_begun_case_a_row_but_no_verdict_without_a_quorum(void **state) {
    struct stage stage = jurors_stage(STATE_BYTES_MIN);
    struct docket_entry entry;
    (void)state;
    jurors_agree(&stage, jurors_timing(JURORS_WINDOW_US / 2, false));
    jurors_cast_fewer_and_fewer(&stage);
    stage_check_snapshot(&stage, JURORS_WINDOW_US / 4);
    assert_true(jurors_have(&stage, 1, 4, 0));
    stage_check_snapshot(&stage, JURORS_WINDOW_US / 4);
    assert_true(jurors_have(&stage, 5, 0, 0));
    for (uint32_t number = 1; number <= 5; number++) {
        const struct record_belief verdict = jurors_verdict(&stage, number, &entry);
        assert_int_equal(verdict.odds, verdict.items >= 6 ? JURORS_ONE_IN : 0);
    }
    assert_int_equal(jurors_cast(&stage, 6, 1, 7, 1), 4);
    stage_end(&stage);
}

static void liars_who_join_one_members_old_case_get_nobody_named(void **state) {
    struct stage stage = jurors_stage(STATE_BYTES_MIN);
    (void)state;
    jurors_agree(&stage, jurors_timing(JURORS_WINDOW_US, false));
    for (uint32_t m = 0; m < JURORS; m++) (void)jurors_cast(&stage, m, 0, m == 0 ? 3 : 1, 1);
    for (uint32_t m = 5; m < JURORS; m++) (void)jurors_cast(&stage, m, 1, 3, 1);
    stage_wait(&stage, JURORS_WINDOW_US);
    assert_true(jurors_have(&stage, 3, 0, 0) && jurors_named(&stage) == 0);
    stage_end(&stage);
}

static void an_early_jury_calls_only_a_member_silent_that_does_not_vote(void **state) {
    struct stage stage = jurors_stage(STATE_BYTES_MIN);
    (void)state;
    jurors_agree(&stage, jurors_timing(0, true));
    for (uint32_t m = 0; m < 6; m++) (void)jurors_cast(&stage, m, 0, 3, 1);
    assert_true(jurors_have(&stage, 3, 0, 0) && jurors_named(&stage) == 0);
    stage_check_snapshot(&stage, 1);
    assert_int_equal(jurors_cast(&stage, 6, 0, 3, 0), 0);
    assert_int_equal(jurors_cast(&stage, 6, 0, 3, 0), 3);
    assert_true(jurors_record(&stage, 6)->answered == 3 && jurors_record(&stage, 6)->contradicted == 2);
    for (uint32_t m = 0; m < 6; m++) (void)jurors_cast(&stage, m, 3, 4, 1);
    stage_check_snapshot(&stage, JURORS_WINDOW_US);
    assert_int_equal(jurors_named(&stage), 0);
    for (uint32_t m = 0; m < 6; m++) (void)jurors_cast(&stage, m, 4, 5, 1);
    stage_check_snapshot(&stage, JURORS_WINDOW_US);
    assert_int_equal(jurors_named(&stage), 1 << 6);
    struct item note = jurors_ballot(&stage, 3, 1, 9);
    assert_int_equal(stage_say(&stage, 6, note, NULL), STATUS_QUESTION_CLOSED);
    note.tell.observation = slice_of_text(ROUND_LATE);
    note.tell.loglik[0] = 2;
    assert_int_equal(stage_say(&stage, 6, note, NULL), STATUS_WANTS_VOTE);
    note.tell.loglik[0] = 1;
    assert_int_equal(stage_say(&stage, 6, note, NULL), STATUS_OK);
    assert_true(jurors_named(&stage) == 0 && machine_subjects_count(machine_of(&stage)) == 0);
    stage_end(&stage);
}

static void a_damaged_snapshot_of_cases_at_every_stage_is_refused_or_harmless(void **state) {
    struct stage stage = jurors_stage(STATE_BYTES_MIN);
    struct prng prng = seeded_prng();
    (void)state;
    jurors_agree(&stage, jurors_timing(2 * JURORS_WINDOW_US, true));
    for (uint32_t m = 0; m < 3; m++) (void)jurors_cast(&stage, m, 9, 10, 1);
    stage_wait(&stage, JURORS_WINDOW_US);
    for (uint32_t m = 0; m < JURORS; m++) (void)jurors_cast(&stage, m, 0, m < 6 ? 2 : 1, 1);
    stage.now_us += JURORS_WINDOW_US;
    assert_true(stage_damage_snapshot(&stage, &prng, 800) > 0);
    stage_end(&stage);
}

static void a_window_that_has_begun_ends_with_a_row_whatever_changes(void **state) {
    struct stage stage = jurors_stage(STATE_BYTES_MIN);
    struct item brief = jurors_proposal(JURORS_ONE_IN);
    struct docket_entry entry;
    (void)state;
    for (uint32_t m = 0; m < 6; m++) (void)jurors_cast(&stage, m, 0, 1, 1);
    brief.topic.terms.lifetime_us = 1;
    jurors_agree(&stage, brief);
    jurors_change(&stage, (struct reconfigure){.change = CHANGE_THRESHOLD, .threshold = {1, 1}});
    stage_check_snapshot(&stage, JURORS_WINDOW_US);
    assert_true(jurors_have(&stage, 1, 0, 0));
    assert_int_equal(jurors_verdict(&stage, 1, &entry).status, QUESTION_UNDECIDED);
    stage_end(&stage);
}

static void the_move_to_these_rules_counts_the_open_cases_and_keeps_the_sealed_ones(void **state) {
    struct stage stage = jurors_stage_under(RULES_CALIBRATED, STATE_BYTES_MIN);
    (void)state;
    jurors_cast_fewer_and_fewer(&stage);
    assert_int_equal(stage_say(&stage, 0, jurors_timing(1, false), NULL), STATUS_OLDER_RULES);
    jurors_change(&stage, (struct reconfigure){.change = CHANGE_RULES, .rules = RULES_DOCKETS});
    assert_true(jurors_have(&stage, 1, 4, 0));
    stage_check_snapshot(&stage, JURORS_WINDOW_US);
    assert_true(jurors_have(&stage, 2, 3, 0));
    jurors_agree(&stage, jurors_timing(1, false));
    stage_check_snapshot(&stage, 1);
    assert_true(jurors_have(&stage, 5, 0, 0) && jurors_topic(&stage).subjects == JURORS - 2);
    assert_int_equal(jurors_cast(&stage, 6, 0, 5, 0), 5);
    stage_end(&stage);
}

static void no_case_is_judged_twice_within_its_lifetime_and_then_its_id_goes(void **state) {
    enum { PAGES = TOMBSTONES_MAX / SEALED_PAGE_IDS + 1, STEP = SEALED_PAGE_IDS / 2 };
    struct stage stage = jurors_stage(STATE_BYTES_DEFAULT);
    (void)state;
    for (uint32_t first = 0; first <= PAGES * SEALED_PAGE_IDS; first += STEP)
        for (uint32_t m = 0; m < JURORS; m++) assert_int_equal(jurors_cast(&stage, m, first, first + STEP, 1), 0);
    assert_int_equal(machine_room(machine_of(&stage), 0).used, 0);
    assert_int_equal(jurors_topic(&stage).subjects, jurors_docket(&stage)->sealed.number);
    jurors_agree(&stage, jurors_proposal(31));
    stage_check_snapshot(&stage, 29 * JURORS_DAY_US);
    assert_int_equal(jurors_cast(&stage, 0, 0, 10, 0), 10);
    stage_check_snapshot(&stage, JURORS_DAY_US);
    stage_check_snapshot(&stage, 1);
    assert_int_equal(jurors_topic(&stage).subjects, 0);
    for (uint32_t page = 0; page <= PAGES; page++)
        assert_int_equal(jurors_cast(&stage, 0, page * SEALED_PAGE_IDS, page * SEALED_PAGE_IDS + 1, 0), page > 0);
    stage_end(&stage);
}

/* Other terms, the jury's end, newer rules, or a member less. */
static struct item jurors_draw_change(const struct stage *stage, struct prng *prng) {
    const struct roster *roster = machine_roster(machine_of(stage));
    uint64_t deadline_us = prng_below(prng, 4) * JURORS_WINDOW_US / 2, draw = prng_below(prng, 8);
    struct item item = jurors_timing(deadline_us, prng_chance(prng, 2, 3));
    item.topic.terms.lifetime_us = (1 + prng_below(prng, 4)) * JURORS_WINDOW_US;
    item.topic.terms.terms.one_in += (uint32_t)prng_below(prng, 2);
    item.topic.is_end = draw == 0;
    if (roster->rules >= RULES_DOCKETS && draw != 1) return item;
    item = (struct item){.kind = ITEM_RECONFIGURE, .reconfigure = {.change = CHANGE_RULES, .rules = RULES_DOCKETS}};
    if (draw == 1) item.reconfigure = (struct reconfigure){.change = CHANGE_REMOVE, .member = JURORS - 1};
    item.reconfigure.epoch = roster->epoch;
    return item;
}

/* One block, in which a change may come between the ballots. */
static void jurors_play_block(struct stage *stage, struct prng *prng, uint32_t first_case) {
    const struct item change = jurors_draw_change(stage, prng);
    const bool has_change = prng_chance(prng, 1, 4);
    const size_t first = stage->book->count;
    struct machine_topic topic;
    bool has_jury = machine_find_topic(machine_of(stage), slice_of_text("t"), &topic) == STATUS_OK;
    for (uint32_t m = 0; m < machine_heads(machine_of(stage)); m++) {
        if (has_change || !has_jury) book_item(stage->book, &change);
        for (uint32_t i = first_case; has_jury && i < first_case + 8; i++)
            if (prng_chance(prng, 1 + i % 3, 6)) jurors_add(stage, i, prng_chance(prng, 1, 5), JURORS_NEEDED);
        book_seal(stage->book, m, stage->now_us += 1000, 0, NULL);
    }
    stage->world->refusals_count = 0;
    world_block(stage->world, first, stage->book->count, NULL);
    if (machine_next_roster(machine_of(stage)) != NULL) stage_wait(stage, 1);
}

static uint64_t jurors_begun(const struct stage *stage) {
    struct machine_topic topic;
    if (machine_find_topic(machine_of(stage), slice_of_text("t"), &topic) != STATUS_OK) return 0;
    assert_true(machine_stalled(machine_of(stage), topic.record.name) <= topic.record.caseload.pending &&
                topic.record.caseload.pending <= machine_subjects_count(machine_of(stage)));
    return topic.record.caseload.sealed + topic.record.caseload.pending + topic.record.caseload.lapsed;
}

static void jurors_refound_without_the_first(struct stage *stage) {
    struct genesis heir;
    machine_heir(machine_of(stage), &heir);
    memset(heir.keys[0], 0, sizeof heir.keys[0]);
    memset(heir.member_names[0], 0, sizeof heir.member_names[0]);
    machine_refound(machine_of(stage), &heir);
    const struct slice saved = world_save(stage->world);
    heir.after.state_bytes = saved.bytes;
    heir.after.state = snapshot_record_of(saved, heir.after.height).root;
    world_free(stage->world);
    stage->world = world_new(&heir, stage->book);
    assert_int_equal(machine_found(machine_of(stage), saved), STATUS_OK);
    free((void *)(uintptr_t)saved.data);
}

static void no_change_or_snapshot_or_successor_loses_a_begun_case(void **state) {
    struct prng prng = seeded_prng();
    uint64_t inherited = 0;
    (void)state;
    for (uint32_t game = 0; game < 8; game++) {
        struct stage stage = jurors_stage_under(RULES_CALIBRATED, STATE_BYTES_MIN);
        uint64_t begun = 0;
        for (uint32_t turn = 0; turn < 30; turn++) {
            struct machine_topic topic;
            jurors_play_block(&stage, &prng, 2 * turn);
            stage_check_snapshot(&stage, prng_below(&prng, JURORS_WINDOW_US / 2));
            assert_true(jurors_begun(&stage) >= begun ||
                        machine_find_topic(machine_of(&stage), slice_of_text("t"), &topic) != STATUS_OK);
            begun = jurors_begun(&stage);
        }
        jurors_refound_without_the_first(&stage);
        assert_true(jurors_begun(&stage) >= begun);
        inherited += begun;
        stage_end(&stage);
    }
    assert_true(inherited > 0);
}

enum jurors_habit { JURORS_LATE, JURORS_SILENT, JURORS_LYING, JURORS_PICKING, JURORS_HABITS };

/* Ten cases, and the last `bad` members have this habit. Those who pick vote on one case. */
static void jurors_play_habit(struct item terms, enum jurors_habit habit, uint32_t bad) {
    struct stage stage = jurors_stage(STATE_BYTES_MIN);
    const uint32_t in_time = habit == JURORS_LYING ? 10 : habit == JURORS_PICKING;
    const bool has_deadline = terms.topic.terms.jury.deadline_us > 0;
    const uint32_t lacking = bad > 1 ? 10 - in_time : 0, lost = habit == JURORS_LATE && !has_deadline ? 0 : lacking;
    jurors_agree(&stage, (struct item){.kind = ITEM_TOPIC, .topic = {.name = terms.topic.name, .is_end = true}});
    stage_wait(&stage, 1);
    jurors_agree(&stage, terms);
    for (uint32_t m = 0; m < JURORS - bad; m++) assert_int_equal(jurors_cast(&stage, m, 0, 10, 0), 0);
    for (uint32_t m = JURORS - bad; m < JURORS && in_time > 0; m++) (void)jurors_cast(&stage, m, 0, in_time, 1);
    stage_wait(&stage, 3 * JURORS_WINDOW_US);
    assert_int_equal(
        jurors_docket(&stage)->attendance.shortfall + machine_stalled(machine_of(&stage), terms.topic.name), lacking);
    for (uint32_t m = JURORS - bad; m < JURORS && habit == JURORS_LATE; m++) (void)jurors_cast(&stage, m, 0, 10, 0);
    stage_check_snapshot(&stage, 31 * JURORS_DAY_US);
    assert_int_equal(jurors_docket(&stage)->attendance.shortfall, lost);
    assert_int_equal(jurors_docket(&stage)->decided, lost > 0 ? in_time : 7);
    for (uint32_t m = 0; m < JURORS; m++)
        assert_int_equal(jurors_record(&stage, m)->shortfall, m < JURORS - bad ? 0 : lost);
    stage_end(&stage);
}

static void under_any_terms_each_case_without_a_quorum_is_counted_against_those_it_lacked(void **state) {
    static const uint64_t deadlines_us[] = {0, JURORS_WINDOW_US / 2, 2 * JURORS_WINDOW_US};
    (void)state;
    for (uint32_t choice = 0; choice < 3 * 4; choice++) {
        struct item terms = jurors_timing(deadlines_us[choice / 4], (choice & 1) != 0);
        terms.topic.terms.terms.is_by_class = (choice & 2) != 0;
        for (enum jurors_habit habit = 0; habit < JURORS_HABITS; habit++)
            for (uint32_t bad = 1; bad <= 2; bad++) jurors_play_habit(terms, habit, bad);
    }
}

static void a_shortfall_ends_after_as_many_cases_with_a_quorum_or_after_a_quiet_day(void **state) {
    static const struct {
        uint32_t cases, voters, windows, shortfall;
    } steps[] = {{150, 5, 1, 150}, {149, 7, 1, 150}, {1, 7, 1, 0}, {1, 5, 1, 1}, {50, 7, 144, 1}, {1, 7, 1, 0}};
    struct stage stage = jurors_stage(16 * STATE_BYTES_MIN);
    (void)state;
    jurors_agree(&stage, jurors_timing(JURORS_WINDOW_US / 2, false));
    for (uint32_t i = 0; i < sizeof steps / sizeof *steps; i++) {
        for (uint32_t m = 0; m < steps[i].voters; m++)
            (void)jurors_cast(&stage, m, 200 * i, 200 * i + steps[i].cases, 0);
        stage_check_snapshot(&stage, steps[i].windows * JURORS_WINDOW_US);
        assert_int_equal(jurors_docket(&stage)->attendance.shortfall, steps[i].shortfall);
        assert_int_equal(jurors_record(&stage, 6)->shortfall, steps[i].shortfall);
    }
    assert_int_equal(jurors_docket(&stage)->attendance.inquorate, 151);
    stage_end(&stage);
}

static bool jurors_first_is_alone_after(struct stage *stage, uint64_t wait_us) {
    struct machine_topic topic;
    stage_check_snapshot(stage, wait_us);
    assert_int_equal(machine_find_topic(machine_of(stage), slice_of_text("t"), &topic), STATUS_OK);
    return machine_alone_since_us(machine_of(stage), &topic.record, 0) > 0;
}

static void a_member_votes_alone_if_nobody_follows_but_not_for_some_further_rows(void **state) {
    struct stage stage = jurors_stage(STATE_BYTES_MIN);
    (void)state;
    for (uint32_t m = JURORS; m-- > 0;) (void)jurors_cast(&stage, m, 0, m == 0 ? 8 : 5, 0);
    assert_false(jurors_first_is_alone_after(&stage, JURORS_DAY_US));
    for (uint32_t i = 0; i < 2; i++) {
        (void)jurors_cast(&stage, 0, 10 + i, 11 + i, 0);
        assert_int_equal(jurors_first_is_alone_after(&stage, JURORS_WINDOW_US * 2 / 3), i);
    }
    for (uint32_t m = 1; m < 3; m++) (void)jurors_cast(&stage, m, 10, 12, 0);
    assert_false(jurors_first_is_alone_after(&stage, 1));
    stage_end(&stage);
}

static struct question_id jurors_id(uint64_t number) {
    const uint64_t words[] = {number * UINT64_C(0x9e3779b97f4a7c15), ~number * UINT64_C(0xd1b54a32d192ed03)};
    struct question_id id;
    memcpy(id.bytes, words, sizeof id.bytes);
    return id;
}

/* Every tenth id is of a second jury, with a longer lifetime. */
static void when_ids_fill_their_memory_those_that_end_soonest_go_until_the_budget_grows(void **state) {
    static const struct hash key = {{1}};
    const size_t bytes = sealed_ids_bytes(STATE_BYTES_MIN) + sealed_ids_bytes(2 * STATE_BYTES_MIN);
    void *memory = region_take(bytes);
    struct sealed_ids set = {0};
    struct arena arena;
    (void)state;
    arena_init(&arena, memory, bytes);
    sealed_ids_move(&set, &arena, STATE_BYTES_MIN, &key);
    const uint64_t most = (uint64_t)set.pages_max * SEALED_PAGE_IDS, full = most + most / 8,
                   all = full + SEALED_PAGE_IDS;
    uint64_t gone = 0;
    for (uint64_t n = 0; n < all; n++) {
        const struct question_id id = jurors_id(n);
        if (n == full) gone = n - set.count;
        if (n == full) sealed_ids_move(&set, &arena, 2 * STATE_BYTES_MIN, &key);
        sealed_ids_add(&set, n % 10 == 9, &id, n % 10 == 9 ? all + n : n, true);
    }
    assert_true(gone >= full - most && set.count == all - gone);
    for (uint64_t n = 0; n < all; n++) {
        const struct question_id id = jurors_id(n);
        assert_int_equal(sealed_ids_have(&set, &id), n % 10 == 9 || n - n / 10 >= gone);
    }
    region_give(memory, bytes);
}

int main(int count, char **arguments) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_verdict_takes_a_majority_at_the_needed_odds_through_any_snapshot),
        cmocka_unit_test(only_a_calibrated_jury_takes_odds_and_only_under_its_rules),
        cmocka_unit_test(open_cases_follow_new_terms_and_members_and_expire),
        cmocka_unit_test(a_damaged_snapshot_of_cases_is_refused_or_harmless),
        cmocka_unit_test(a_member_that_breaks_is_named_within_200_cases_and_a_silent_one_after_a_window),
        cmocka_unit_test(liars_who_seal_only_the_worst_cases_get_no_honest_member_named),
        cmocka_unit_test(a_flood_of_invented_cases_keeps_no_honest_case_from_its_verdict),
        cmocka_unit_test(a_year_of_cases_leaves_the_state_level_and_its_first_day_provable),
    };
    const struct CMUnitTest newer[] = {
        cmocka_unit_test(a_roll_call_marks_a_member_from_its_proof_on),
        cmocka_unit_test(each_begun_case_is_sealed_pending_or_lapsed_and_those_of_a_minority_are_not),
        cmocka_unit_test(a_deadline_gives_each_begun_case_a_row_but_no_verdict_without_a_quorum),
        cmocka_unit_test(liars_who_join_one_members_old_case_get_nobody_named),
        cmocka_unit_test(an_early_jury_calls_only_a_member_silent_that_does_not_vote),
        cmocka_unit_test(a_damaged_snapshot_of_cases_at_every_stage_is_refused_or_harmless),
        cmocka_unit_test(a_window_that_has_begun_ends_with_a_row_whatever_changes),
        cmocka_unit_test(the_move_to_these_rules_counts_the_open_cases_and_keeps_the_sealed_ones),
        cmocka_unit_test(no_case_is_judged_twice_within_its_lifetime_and_then_its_id_goes),
        cmocka_unit_test(no_change_or_snapshot_or_successor_loses_a_begun_case),
        cmocka_unit_test(under_any_terms_each_case_without_a_quorum_is_counted_against_those_it_lacked),
        cmocka_unit_test(a_shortfall_ends_after_as_many_cases_with_a_quorum_or_after_a_quiet_day),
        cmocka_unit_test(a_member_votes_alone_if_nobody_follows_but_not_for_some_further_rows),
        cmocka_unit_test(when_ids_fill_their_memory_those_that_end_soonest_go_until_the_budget_grows),
    };
    jurors_are_at_scale = count > 1 && strcmp(arguments[1], "year") == 0;
    jurors_rules = RULES_CALIBRATED;
    int failed = cmocka_run_group_tests(tests, NULL, NULL);
    jurors_rules = RULES_NEWEST;
    failed += cmocka_run_group_tests(tests, NULL, NULL);
    return failed + cmocka_run_group_tests(newer, NULL, NULL);
}
