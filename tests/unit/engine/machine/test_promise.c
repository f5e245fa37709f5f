/* Trimmed questions in the state machine: their promise, while members come and go and the state is saved and loaded. */
#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

#include <cmocka.h>

#include "belief/questions/trimmed.h"
#include "belief/state.h"
#include "crypto/ed25519.h"
#include "machine/questions/entry_room.h"
#include "machine/questions/forgetting.h"
#include "machine/questions/ownerless.h"
#include "machine/questions/question_entry.h"
#include "machine/state.h"
#include "stage.h"
#include "wire/snapshot.h"

#define NAT QUANTA_PER_NAT

static struct item promise_test_ask(const char *title, uint32_t hypotheses, enum question_mode mode) {
    struct item item = make_ask(title, hypotheses, mode);
    item.ask.cap = 0;
    item.ask.window_us = 0;
    return item;
}

static struct question_id promise_test_open(struct stage *stage, struct item ask) {
    struct question_id id;
    assert_int_equal(stage_say(stage, 0, ask, &id), STATUS_OK);
    return id;
}

static void promise_test_tell(struct stage *stage, struct question_id id, uint32_t member, const char *name,
                              int64_t nats) {
    assert_int_equal(stage_say(stage, member, make_tell(id, name, nats * NAT), NULL), STATUS_OK);
}

static struct record_belief promise_test_belief(const struct stage *stage, struct question_id id) {
    struct record_belief belief;
    uint64_t index;
    assert_int_equal(machine_find_question(machine_of(stage), &id, &index), STATUS_OK);
    assert_int_equal(machine_belief_at(machine_of(stage), index, &belief), STATUS_OK);
    return belief;
}

static struct promise promise_test_of(const struct stage *stage, struct question_id id) {
    const struct record_belief belief = promise_test_belief(stage, id);
    struct promise promise;
    assert_true(record_promise(&belief, &promise));
    return promise;
}

static void promise_test_change(struct stage *stage, struct reconfigure change) {
    const struct machine *machine = machine_of(stage);
    change.epoch = machine_roster(machine)->epoch;
    for (uint32_t m = 0; machine_next_roster(machine) == NULL; m++)
        if (roster_has(machine_roster(machine), m))
            assert_int_equal(
                stage_say(stage, m, (struct item){.kind = ITEM_RECONFIGURE, .reconfigure = change}, NULL), STATUS_OK);
    empty_block(stage, 0);
}

static void promise_test_add(struct stage *stage, uint32_t place, const char *name) {
    struct reconfigure change = {.change = CHANGE_ADD, .member = place, .name = slice_of_text(name)};
    uint8_t seed[ED25519_SEED_BYTES] = {(uint8_t)name[0], 9}, secret[SECRET_BYTES];
    ed25519_from_seed(seed, secret, change.key);
    promise_test_change(stage, change);
}

static void a_verdict_keeps_the_totals_that_made_it(void **state) {
    struct stage stage = stage_new(4);
    const struct question_id id = promise_test_open(&stage, promise_test_ask("q", 2, MODE_INDEPENDENT));
    (void)state;
    promise_test_tell(&stage, id, 0, "a", -40);
    promise_test_tell(&stage, id, 1, "a", 3);
    promise_test_tell(&stage, id, 2, "a", 50);
    assert_int_equal(promise_test_of(&stage, id).lead, 3 * NAT - trimmed_price(4, true));
    assert_int_equal(stage_say(&stage, 1, make_retract(id, "a"), NULL), STATUS_OK);
    assert_true(promise_test_of(&stage, id).totals[1] == PROMISE_SILENT);
    stage_check_snapshot(&stage, 1);
    promise_test_tell(&stage, id, 1, "b", 6);
    const struct promise promise = promise_test_of(&stage, id);
    assert_int_equal(promise_test_belief(&stage, id).status, QUESTION_DECIDED);
    assert_true(promise.members == 4 && promise.rival == 1 && promise.textbook[1] == -16 * NAT);
    assert_memory_equal(promise.totals, ((int64_t[]){-40 * NAT, 6 * NAT, 50 * NAT, PROMISE_SILENT}),
                        4 * sizeof(int64_t));
    stage_check_snapshot(&stage, 1);
    stage_end(&stage);
}

/* The group doubles its places on the way. */
static void newcomers_are_neither_heard_nor_waited_for(void **state) {
    struct stage stage = stage_new(4);
    struct item waiting = promise_test_ask("all", 2, MODE_MEDIAN);
    waiting.ask.waits_for_all = true;
    const struct question_id ids[] = {promise_test_open(&stage, promise_test_ask("q", 2, MODE_MEDIAN)),
                                      promise_test_open(&stage, waiting)};
    (void)state;
    promise_test_tell(&stage, ids[0], 0, "a", 9);
    promise_test_tell(&stage, ids[1], 0, "a", 9);
    promise_test_add(&stage, 4, "e");
    promise_test_add(&stage, 5, "f");
    promise_test_add(&stage, 6, "g");
    stage_check_snapshot(&stage, 1);
    for (uint32_t i = 0; i < 2; i++) {
        assert_int_equal(stage_say(&stage, 5, make_tell(ids[i], "a", NAT), NULL), STATUS_NOT_ALLOWED);
        for (uint32_t m = 1; m < 3 + i; m++) {
            assert_int_equal(promise_test_belief(&stage, ids[i]).status, QUESTION_OPEN);
            promise_test_tell(&stage, ids[i], m, "a", 9);
        }
        assert_int_equal(promise_test_belief(&stage, ids[i]).status, QUESTION_DECIDED);
        assert_int_equal(promise_test_of(&stage, ids[i]).members, 4);
    }
    assert_int_equal(
        promise_test_of(&stage, promise_test_open(&stage, promise_test_ask("new", 2, MODE_MEDIAN))).members, 7);
    stage_end(&stage);
}

static void a_member_that_left_is_silent_and_its_successor_is_a_newcomer(void **state) {
    struct stage stage = stage_new(7);
    const struct question_id id = promise_test_open(&stage, promise_test_ask("q", 2, MODE_MEDIAN));
    (void)state;
    for (uint32_t m = 3; m < 7; m++) promise_test_tell(&stage, id, m, "a", 9);
    assert_int_equal(promise_test_of(&stage, id).lead, 9 * NAT - trimmed_price(7, false));
    promise_test_change(&stage, (struct reconfigure){.change = CHANGE_REMOVE, .member = 6});
    const struct promise promise = promise_test_of(&stage, id);
    assert_true(promise.members == 7 && promise.totals[6] == PROMISE_SILENT &&
                promise.lead == -trimmed_price(7, false));
    promise_test_add(&stage, 6, "heir");
    stage_check_snapshot(&stage, 1);
    assert_int_equal(stage_say(&stage, 6, make_tell(id, "b", NAT), NULL), STATUS_NOT_ALLOWED);
    promise_test_tell(&stage, id, 0, "a", 9);
    promise_test_tell(&stage, id, 1, "a", -1);
    assert_int_equal(promise_test_belief(&stage, id).status, QUESTION_DECIDED);
    stage_end(&stage);
}

static void at_the_deadline_a_quorum_is_enough_and_without_a_lead_it_ends_undecided(void **state) {
    (void)state;
    for (int64_t nats = 5; nats <= 6; nats++) {
        struct stage stage = stage_new(4);
        struct item ask = promise_test_ask("q", 2, MODE_MEDIAN);
        ask.ask.waits_for_all = true;
        ask.ask.deadline_us = 1000;
        ask.ask.prior[1] = NAT / 2;
        const struct question_id id = promise_test_open(&stage, ask);
        for (uint32_t m = 0; m < 3; m++) promise_test_tell(&stage, id, m, "a", nats);
        assert_int_equal(promise_test_belief(&stage, id).status, QUESTION_OPEN);
        stage_check_snapshot(&stage, 2000);
        assert_int_equal(promise_test_belief(&stage, id).status, nats == 6 ? QUESTION_DECIDED : QUESTION_UNDECIDED);
        stage_end(&stage);
    }
}

static void rules_7_refuse_it_and_say_nothing_of_a_cap(void **state) {
    struct stage stage = stage_under(RULES_TRIMMED - 1, 4);
    const struct item ask = promise_test_ask("q", 2, MODE_MEDIAN);
    const struct question_id pool = promise_test_open(&stage, make_ask("pool", 2, MODE_POOL));
    (void)state;
    assert_int_equal(item_rules(&ask), RULES_TRIMMED);
    assert_int_equal(stage_say(&stage, 0, ask, NULL), STATUS_OLDER_RULES);
    promise_test_tell(&stage, pool, 1, "a", 3);
    promise_test_tell(&stage, pool, 2, "a", 2);
    const struct record_belief before = promise_test_belief(&stage, pool);
    assert_int_equal(before.later.count, 0);
    promise_test_change(&stage, (struct reconfigure){.change = CHANGE_RULES, .rules = RULES_TRIMMED});
    const struct record_belief after = promise_test_belief(&stage, pool);
    assert_true(record_capped(&after) == 1 && after.log_odds[1] == before.log_odds[1]);
    stage_check_snapshot(&stage, 1);
    (void)promise_test_open(&stage, ask);
    stage_end(&stage);
}

static void every_term_of_the_older_modes_is_invalid(void **state) {
    struct item asks[8];
    (void)state;
    for (size_t i = 0; i < 8; i++) asks[i] = promise_test_ask("q", 2, MODE_INDEPENDENT);
    assert_int_equal(item_valid(&asks[0]), STATUS_OK);
    asks[0].ask.cap = 1;
    asks[1].ask.rho_thousandths = 1;
    asks[2].ask.min_margin = 1;
    asks[3].ask.min_support = 1;
    asks[4].ask.window_us = 1;
    asks[5].ask.about.lifetime_us = 1;
    asks[6].ask.family = slice_of_text("f");
    asks[7].ask.is_first_pool = true;
    for (size_t i = 0; i < 8; i++) assert_int_equal(item_valid(&asks[i]), STATUS_BAD_VALUE);
}

/* Members abort if a record outgrows its room, so every field has its longest encoding here. */
static void the_longest_record_fits_its_room(void **state) {
    static char text[TITLE_BYTES_MAX + HYPOTHESES_MAX];
    static uint8_t later[PROMISE_BYTES_MAX], bytes[RECORD_BELIEF_BYTES_MAX];
    const struct record_interval range = {MEMBERS_MAX, INT64_MIN, INT64_MAX};
    (void)state;
    for (size_t i = 0; i < sizeof text; i++) text[i] = (char)('!' + i % 90);
    for (uint32_t k = 2; k <= HYPOTHESES_MAX; k += 31) {
        struct promise promise = {.members = MEMBERS_MAX, .lead = INT64_MIN, .rival = k - 2, .places = MEMBERS_MAX};
        struct record_belief belief = {.title = slice_of(text, TITLE_BYTES_MAX),
                                       .hypotheses_count = k,
                                       .mode = MODE_MEDIAN,
                                       .status = QUESTION_UNDECIDED,
                                       .top = k - 1,
                                       .contributors = MEMBERS_MAX,
                                       .items = UINT64_MAX,
                                       .flip_margin = MEMBERS_MAX,
                                       .live = range,
                                       .safe = range,
                                       .threshold = {THRESHOLD_DENOMINATOR_MAX - 1, THRESHOLD_DENOMINATOR_MAX},
                                       .height = UINT64_MAX,
                                       .opening = k - 1,
                                       .about.subject = slice_of(text, SUBJECT_BYTES_MAX),
                                       .has_terms = true,
                                       .support = MEMBERS_MAX,
                                       .terms = {.decide_at = PARAMETER_LIMIT_QUANTA,
                                                 .min_contributors = TERMS_ALL_MEMBERS,
                                                 .deadline_us = UINT64_MAX}};
        struct item_ask ask = {
            .title = belief.title, .hypotheses_count = k, .mode = belief.mode, .about = belief.about};
        struct writer writer = writer_of(later, sizeof later), record = writer_of(bytes, sizeof bytes);
        for (uint32_t j = 0; j < k; j++) {
            ask.hypotheses[j] = belief.hypotheses[j] = slice_of(text + j, HYPOTHESIS_BYTES_MAX);
            promise.textbook[j] = belief.log_odds[j] = j == belief.top ? 0 : INT64_MIN;
            belief.terms.prior[j] = PARAMETER_LIMIT_QUANTA;
        }
        for (uint32_t m = 0; m < MEMBERS_MAX; m++) promise.totals[m] = INT64_MAX;
        promise_put(&writer, &promise, k);
        uint8_t dated[sizeof later + RECORD_END_TIME_BYTES];
        belief.later = (struct later_fields){1, writer_slice(&writer)};
        record_add_end_time(&belief, UINT64_MAX, dated);
        assert_true(record_verdict_time_us(&belief) == UINT64_MAX && !record_is_ownerless(&belief));
        record_belief_put(&record, RECORD_QUESTION, &belief);
        assert_int_equal(writer_status(&record), STATUS_OK);
        assert_in_range(record.bytes, 1, entry_record_capacity(&ask, true, MEMBERS_MAX));
    }
}

/* A store of pages, which counts the bytes that it had to take. */
static struct {
    struct hash leaves[256];
    size_t count, new_bytes;
    struct snapshot_hasher hasher;
} store;

static bool promise_test_store_page(void *context, uint64_t height, const struct hash *leaf, struct slice bytes) {
    (void)context;
    (void)height;
    for (size_t i = 0; i < store.count; i++)
        if (hash_equal(&store.leaves[i], leaf)) return true;
    assert_true(store.count < 256);
    if (bytes.bytes > 0) store.leaves[store.count++] = *leaf;
    store.new_bytes += bytes.bytes;
    return bytes.bytes > 0;
}

static void promise_test_store_chunk(void *hasher, struct slice chunk) {
    store.new_bytes += chunk.bytes;
    snapshot_hash_chunk(hasher, chunk);
}

static void promise_test_share_page(void *hasher, const struct hash *leaf) { snapshot_hash_leaf(hasher, leaf); }

/* What is handed over must be the snapshot. */
static size_t promise_test_keep(const struct stage *stage) {
    store.new_bytes = 0;
    snapshot_hasher_init(&store.hasher);
    machine_keep(machine_of(stage), promise_test_store_chunk, promise_test_store_page, promise_test_share_page,
                 &store.hasher);
    const struct record_snapshot record = snapshot_hasher_record(&store.hasher, machine_height(machine_of(stage)));
    const struct slice saved = world_save(stage->world);
    assert_int_equal(snapshot_check(&record, saved), STATUS_OK);
    free((void *)(uintptr_t)saved.data);
    return store.new_bytes;
}

static void a_snapshot_of_many_questions_stores_only_the_runs_that_have_changed(void **state) {
    struct stage stage = {.book = book_new(), .now_us = 1000};
    struct question_id ids[3 * PAGES_QUESTIONS_RUN];
    struct genesis genesis;
    (void)state;
    world_genesis(4, 64 << 20, &genesis);
    genesis.rules = RULES_NEWEST;
    stage.world = world_new_with_interval(&genesis, stage.book, 1 << 20);
    for (size_t i = 0; i < sizeof ids / sizeof *ids; i++) {
        char title[32];
        (void)snprintf(title, sizeof title, "q%zu", i);
        assert_int_equal(stage_say(&stage, (uint32_t)i % 4, promise_test_ask(title, 2, MODE_MEDIAN), &ids[i]),
                         STATUS_OK);
    }
    const size_t whole = promise_test_keep(&stage);
    promise_test_tell(&stage, ids[0], 1, "a", 3);
    assert_in_range(promise_test_keep(&stage), 1, whole / 2);
    stage_check_snapshot(&stage, 1000);
    stage_end(&stage);
}

static void a_damaged_snapshot_is_refused_or_runs_on(void **state) {
    struct stage stage = stage_with_vacant(4, 2);
    struct prng prng = prng_seeded(1);
    const struct question_id id = promise_test_open(&stage, promise_test_ask("q", 2, MODE_MEDIAN));
    (void)state;
    promise_test_tell(&stage, id, 1, "a", 3);
    const struct slice saved = world_save(stage.world);
    assert_true(stage_damage_snapshot(&stage, &prng, saved.bytes < 1500 ? saved.bytes : 1500) > 0);
    free((void *)(uintptr_t)saved.data);
    stage_end(&stage);
}

#define PROMISE_TEST_HOUR_US UINT64_C(3600000000)

static struct item promise_test_ownerless(const struct stage *stage, const char *title) {
    struct item item = promise_test_ask(title, 2, MODE_MEDIAN);
    item.ask.is_ownerless = true;
    item.ask.about.subject = slice_of_text("pump 7");
    item.ask.deadline_us = PROMISE_TEST_HOUR_US;
    ownerless_commitment(machine_of(stage), &item.ask.commitment);
    return item;
}

static void without_an_owner_liars_neither_end_it_nor_bring_it_back(void **state) {
    struct stage stage = stage_new(7);
    const struct item ask = promise_test_ownerless(&stage, "q");
    const struct question_id id = promise_test_open(&stage, ask);
    (void)state;
    assert_int_equal(stage_say(&stage, 0, (struct item){.kind = ITEM_CLOSE, .close.question = id}, NULL),
                     STATUS_NOT_ALLOWED);
    promise_test_tell(&stage, id, 0, "a", 9);
    promise_test_tell(&stage, id, 0, "b", 9);
    promise_test_tell(&stage, id, 1, "a", 9);
    stage_check_snapshot(&stage, 9 * PROMISE_TEST_HOUR_US);
    promise_test_tell(&stage, id, 2, "a", 1);
    assert_int_equal(stage_say(&stage, 1, make_retract(id, "a"), NULL), STATUS_OK);
    stage_check_snapshot(&stage, PROMISE_TEST_HOUR_US / 2);
    promise_test_tell(&stage, id, 1, "b", 9);
    stage_check_snapshot(&stage, PROMISE_TEST_HOUR_US / 2);
    const struct record_belief belief = promise_test_belief(&stage, id);
    assert_true(belief.status == QUESTION_UNDECIDED && record_is_ownerless(&belief));
    assert_in_range(record_verdict_time_us(&belief), PROMISE_TEST_HOUR_US, machine_time_us(machine_of(&stage)));
    assert_int_equal(stage_say(&stage, 0, (struct item){.kind = ITEM_REVEAL, .reveal.question = id}, NULL),
                     STATUS_NOT_ALLOWED);
    stage_check_snapshot(&stage, SPENT_KEPT_US);
    assert_int_equal(machine_questions_count(machine_of(&stage)), 0);
    stage_check_snapshot(&stage, 1);
    assert_int_equal(stage_say(&stage, 0, ask, NULL), STATUS_QUESTION_CLOSED);
    stage_end(&stage);
}

static void without_an_owner_it_is_shared_only_by_the_same_words_and_members(void **state) {
    struct stage stage = stage_under(RULES_OWNERLESS - 1, 5);
    const struct item stale = promise_test_ownerless(&stage, "stale");
    (void)state;
    assert_int_equal(stage_say(&stage, 0, stale, NULL), STATUS_OLDER_RULES);
    promise_test_change(&stage, (struct reconfigure){.change = CHANGE_RULES, .rules = RULES_OWNERLESS});
    (void)promise_test_open(&stage, promise_test_ownerless(&stage, "q"));
    (void)promise_test_open(&stage, promise_test_ownerless(&stage, "other words"));
    promise_test_change(&stage, (struct reconfigure){.change = CHANGE_THRESHOLD, .threshold = {4, 5}});
    assert_int_equal(stage_say(&stage, 1, promise_test_ownerless(&stage, "q"), NULL), STATUS_QUESTION_EXISTS);
    promise_test_change(&stage, (struct reconfigure){.change = CHANGE_REMOVE, .member = 4});
    promise_test_add(&stage, 4, machine_genesis(machine_of(&stage))->member_names[4]);
    stage_check_snapshot(&stage, 1);
    assert_int_equal(stage_say(&stage, 0, stale, NULL), STATUS_WRONG_EPOCH);
    promise_test_tell(&stage, promise_test_open(&stage, promise_test_ownerless(&stage, "q")), 4, "a", 1);
    stage_end(&stage);
}

static void too_few_answer_then_it_lapses_and_can_be_asked_again(void **state) {
    struct stage stage = stage_under(RULES_LAPSING - 1, 7);
    const struct item ask = promise_test_ownerless(&stage, "q");
    const struct question_id id = promise_test_open(&stage, ask);
    (void)state;
    promise_test_tell(&stage, id, 0, "a", 9);
    stage_check_snapshot(&stage, 99 * PROMISE_TEST_HOUR_US);
    promise_test_change(&stage, (struct reconfigure){.change = CHANGE_RULES, .rules = RULES_LAPSING});
    stage_check_snapshot(&stage, 9 * PROMISE_TEST_HOUR_US);
    promise_test_tell(&stage, id, 1, "a", 9);
    stage_check_snapshot(&stage, 9 * PROMISE_TEST_HOUR_US);
    assert_int_equal(stage_say(&stage, 1, make_tell(id, "a", NAT), NULL), STATUS_DUPLICATE_OBSERVATION);
    stage_check_snapshot(&stage, PROMISE_TEST_HOUR_US);
    assert_int_equal(machine_questions_count(machine_of(&stage)), 0);
    for (uint32_t m = 0; m < 2; m++) assert_int_equal(machine_room(machine_of(&stage), m).held, 0);
    assert_int_equal(promise_test_belief(&stage, promise_test_open(&stage, ask)).items, 0);
    stage_end(&stage);
}

static void without_a_deadline_it_lapses_after_a_year_unless_enough_have_ever_answered(void **state) {
    (void)state;
    for (uint32_t answers = 1; answers <= 2; answers++) {
        struct stage stage = stage_new(4);
        struct item ask = promise_test_ownerless(&stage, "q");
        ask.ask.deadline_us = 0;
        const struct question_id id = promise_test_open(&stage, ask);
        for (uint32_t m = 0; m < answers; m++) promise_test_tell(&stage, id, m, "a", 1);
        stage_check_snapshot(&stage, SPENT_KEPT_US - PROMISE_TEST_HOUR_US);
        assert_int_equal(stage_say(&stage, 0, make_retract(id, "a"), NULL), STATUS_OK);
        stage_check_snapshot(&stage, PROMISE_TEST_HOUR_US);
        assert_int_equal(machine_questions_count(machine_of(&stage)), answers - 1);
        stage_end(&stage);
    }
}

/* Millions of reports would take too long, so the counts are set as they would leave them. */
static void one_member_has_almost_filled_a_table_then_the_rest_is_kept_for_the_others(void **state) {
    (void)state;
    for (uint32_t rules = RULES_OWN_ROOM - 1; rules <= RULES_OWN_ROOM; rules++) {
        struct stage stage = stage_under(rules, 4);
        const struct hash next = {{1}};
        promise_test_tell(&stage, promise_test_open(&stage, promise_test_ask("q", 2, MODE_MEDIAN)), 3, "a", 1);
        const struct setting *setting = &machine_of(&stage)->setting;
        struct question_entry *entry = machine_of(&stage)->registry.entries;
        entry->paid[3] = TABLE_ENTRIES_MAX / 2 * entry->question->table.entry_bytes;
        assert_int_equal(entry_check_room(setting, entry, 3, &next), STATUS_OK);
        entry->question->table.count = TABLE_ENTRIES_MAX / 16 * 15;
        assert_int_equal(entry_check_room(setting, entry, 3, &next),
                         rules == RULES_OWN_ROOM ? STATUS_STATE_FULL : STATUS_OK);
        assert_int_equal(entry_check_room(setting, entry, 0, &next), STATUS_OK);
        stage_end(&stage);
    }
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_verdict_keeps_the_totals_that_made_it),
        cmocka_unit_test(newcomers_are_neither_heard_nor_waited_for),
        cmocka_unit_test(a_member_that_left_is_silent_and_its_successor_is_a_newcomer),
        cmocka_unit_test(at_the_deadline_a_quorum_is_enough_and_without_a_lead_it_ends_undecided),
        cmocka_unit_test(rules_7_refuse_it_and_say_nothing_of_a_cap),
        cmocka_unit_test(every_term_of_the_older_modes_is_invalid),
        cmocka_unit_test(without_an_owner_liars_neither_end_it_nor_bring_it_back),
        cmocka_unit_test(without_an_owner_it_is_shared_only_by_the_same_words_and_members),
        cmocka_unit_test(too_few_answer_then_it_lapses_and_can_be_asked_again),
        cmocka_unit_test(without_a_deadline_it_lapses_after_a_year_unless_enough_have_ever_answered),
        cmocka_unit_test(one_member_has_almost_filled_a_table_then_the_rest_is_kept_for_the_others),
        cmocka_unit_test(the_longest_record_fits_its_room),
        cmocka_unit_test(a_snapshot_of_many_questions_stores_only_the_runs_that_have_changed),
        cmocka_unit_test(a_damaged_snapshot_is_refused_or_runs_on),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
