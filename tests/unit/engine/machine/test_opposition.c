/* Dissent in the state machine: what is counted, which weights follow, and what must not lower them. */
#include <setjmp.h>
#include <stdarg.h>
#include <stdlib.h>

#include <cmocka.h>

#include "../../seed.h"
#include "belief/questions/trimmed.h"
#include "crypto/ed25519.h"
#include "machine/questions/opposition.h"
#include "machine/state.h"
#include "stage.h"

#define NAT    QUANTA_PER_NAT
#define FULL   ((uint32_t)STANDING_ONE)
#define SILENT INT64_MIN

static const uint8_t opposition_salt[COMMITMENT_SALT_BYTES];
static const int64_t last_opposes[] = {9 * NAT, 9 * NAT, 9 * NAT, -50 * NAT};
/* It takes the last member's word to decide. */
static const int64_t last_decides[] = {9 * NAT, 9 * NAT, 0, 50 * NAT};

/* Each has a title of its own, which is valid until the next call. As a canary, its answer is the second. */
static struct item opposition_item(void) {
    static char title[16];
    static uint32_t count;
    (void)snprintf(title, sizeof title, "q%u", count++);
    struct item item = make_ask(title, 2, MODE_MEDIAN);
    item.ask.cap = 0;
    item.ask.window_us = 0;
    commitment_of(opposition_salt, 1, &item.ask.commitment);
    return item;
}

static struct question_id opposition_open(struct stage *stage, uint32_t asker, struct item item) {
    struct question_id id;
    assert_int_equal(stage_say(stage, asker, item, &id), STATUS_OK);
    return id;
}

/* One block, in which the first four members report. Returns the question's record. */
static struct record_belief opposition_report(struct stage *stage, struct question_id id, const int64_t totals[4]) {
    const size_t first = stage->book->count;
    struct record_belief belief;
    char name[24];
    uint64_t index;
    (void)snprintf(name, sizeof name, "%zu", first);
    book_turn(stage->book, machine_of(stage));
    for (uint32_t m = 0; m < 4; m++) {
        struct item answer = {.kind = ITEM_ANSWER}, tell = make_tell(id, name, totals[m]);
        if (machine_challenge(machine_of(stage), m, &answer.answer.height, &answer.answer.digest) == STATUS_OK)
            book_item(stage->book, &answer);
        if (totals[m] != SILENT) book_item(stage->book, &tell);
        book_seal(stage->book, m, stage->now_us++, 0, NULL);
    }
    world_block(stage->world, first, stage->book->count, NULL);
    assert_int_equal(machine_find_question(machine_of(stage), &id, &index), STATUS_OK);
    assert_int_equal(machine_belief_at(machine_of(stage), index, &belief), STATUS_OK);
    return belief;
}

static bool opposition_decides(struct stage *stage, uint32_t asker, struct item item, const int64_t totals[4]) {
    return opposition_report(stage, opposition_open(stage, asker, item), totals).status == QUESTION_DECIDED;
}

static void opposition_repeat(struct stage *stage, uint32_t asker, uint32_t count, const int64_t totals[4]) {
    for (uint32_t i = 0; i < count; i++) assert_true(opposition_decides(stage, asker, opposition_item(), totals));
}

static uint32_t opposition_count(const struct stage *stage, uint32_t asker, uint32_t member) {
    return dissent_count(machine_dissent(machine_of(stage)), asker, member);
}

static uint32_t opposition_weight(const struct stage *stage, uint32_t owner, uint32_t member) {
    uint32_t weights[MEMBERS_MAX];
    machine_question_weights(machine_of(stage), owner, weights);
    return weights[member];
}

static void opposition_change(struct stage *stage, struct reconfigure change) {
    change.epoch = machine_roster(machine_of(stage))->epoch;
    for (uint32_t m = 0; machine_next_roster(machine_of(stage)) == NULL; m++)
        assert_int_equal(stage_say(stage, m, (struct item){.kind = ITEM_RECONFIGURE, .reconfigure = change}, NULL),
                         STATUS_OK);
    empty_block(stage, 0);
}

static void opposition_takes_the_odds_of_a_verdict_and_a_question_that_has_them(void **state) {
    struct stage stage = stage_new(4);
    struct item lax = opposition_item();
    (void)state;
    lax.ask.decide_at = QUESTION_DECIDE_AT_DEFAULT - 1;
    assert_true(opposition_decides(&stage, 0, lax, last_opposes));
    opposition_repeat(&stage, 0, 1, (int64_t[]){9 * NAT, 9 * NAT, 9 * NAT, 1 - QUESTION_DECIDE_AT_DEFAULT});
    assert_int_equal(opposition_count(&stage, 0, 3), 0);
    assert_int_equal(dissent_questions(machine_dissent(machine_of(&stage)), 0), 1);
    opposition_repeat(&stage, 0, 1, (int64_t[]){9 * NAT, 9 * NAT, 9 * NAT, -QUESTION_DECIDE_AT_DEFAULT});
    assert_int_equal(opposition_count(&stage, 0, 3), 1);
    const struct question_id id = opposition_open(&stage, 0, opposition_item());
    opposition_report(&stage, id, (int64_t[]){9 * NAT, 9 * NAT, SILENT, -50 * NAT});
    assert_int_equal(stage_say(&stage, 0, make_close(id), NULL), STATUS_OK);
    assert_int_equal(opposition_count(&stage, 0, 3), 1);
    assert_int_equal(entry_opposing_total(3), QUESTION_DECIDE_AT_DEFAULT + 693147181);
    stage_end(&stage);
}

static void one_asker_takes_the_weight_only_on_its_own_questions(void **state) {
    struct stage stage = stage_new(4);
    (void)state;
    opposition_repeat(&stage, 0, 12, last_opposes);
    stage_check_snapshot(&stage, 1);
    assert_false(opposition_decides(&stage, 0, opposition_item(), last_decides));
    assert_true(opposition_decides(&stage, 1, opposition_item(), last_decides));
    struct item shared = opposition_item();
    shared.ask.about.subject = shared.ask.title;
    assert_true(opposition_decides(&stage, 0, shared, last_decides));
    assert_int_equal(world_count_leaves(stage.world, RECORD_SUSPICION, NULL), 0);
    opposition_repeat(&stage, 1, 100, last_opposes);
    assert_int_equal(world_count_leaves(stage.world, RECORD_SUSPICION, NULL), 1);
    assert_int_equal(machine_of(&stage)->sweep.passes, 0);
    assert_false(opposition_decides(&stage, 2, opposition_item(), last_decides));
    assert_int_equal(stage_weight_of(&stage, 3), FULL);
    stage_check_snapshot(&stage, 1);
    assert_true(machine_next_due_us(machine_of(&stage)) <= stage.now_us + DISSENT_LIFETIME_US);
    stage_check_snapshot(&stage, DISSENT_LIFETIME_US);
    assert_true(opposition_decides(&stage, 0, opposition_item(), last_decides));
    stage_end(&stage);
}

static void a_member_without_weight_still_opposes_contributes_and_is_waited_for(void **state) {
    struct stage stage = stage_new(4);
    (void)state;
    opposition_repeat(&stage, 0, 12, last_opposes);
    struct item item = opposition_item();
    item.ask.mode = MODE_INDEPENDENT;
    const struct record_belief belief = opposition_report(&stage, opposition_open(&stage, 0, item),
                                                          (int64_t[]){50 * NAT, 6 * NAT, -3 * NAT, -3 * NAT});
    assert_true(belief.status == QUESTION_OPEN && belief.contributors == 4);
    item = opposition_item();
    item.ask.waits_for_all = true;
    const struct question_id id = opposition_open(&stage, 0, item);
    assert_int_equal(opposition_report(&stage, id, (int64_t[]){9 * NAT, 9 * NAT, 9 * NAT, SILENT}).status,
                     QUESTION_OPEN);
    assert_int_equal(opposition_report(&stage, id, (int64_t[]){SILENT, SILENT, SILENT, 0}).status, QUESTION_DECIDED);
    stage_end(&stage);
}

static void a_shared_question_gets_one_slot_with_each_member_that_asks_it(void **state) {
    struct stage stage = stage_new(4);
    struct item item = opposition_item();
    (void)state;
    item.ask.about.subject = item.ask.title;
    const struct question_id id = opposition_open(&stage, 3, item);
    for (uint32_t i = 0; i < 2; i++) {
        assert_int_equal(machine_would_count_ask(machine_of(&stage), 1, &id), i == 0);
        assert_int_equal(stage_say(&stage, 1, item, NULL), STATUS_QUESTION_EXISTS);
    }
    stage_check_snapshot(&stage, 1);
    opposition_report(&stage, id, last_opposes);
    assert_int_equal(stage_say(&stage, 2, item, NULL), STATUS_QUESTION_EXISTS);
    for (uint32_t asker = 0; asker < 4; asker++) {
        assert_int_equal(opposition_count(&stage, asker, 3), asker % 2);
        assert_int_equal(dissent_questions(machine_dissent(machine_of(&stage)), asker), asker % 2);
    }
    stage_end(&stage);
}

static void opposition_reveal(struct stage *stage, uint32_t asker, struct question_id id) {
    const struct item reveal = {.kind = ITEM_REVEAL, .reveal = {.question = id, .hypothesis = 1}};
    assert_int_equal(stage_say(stage, asker, reveal, NULL), STATUS_OK);
}

static void false_canaries_count_only_in_their_askers_window(void **state) {
    struct stage stage = stage_new(4);
    (void)state;
    for (uint32_t i = 0; i < 40; i++) {
        const struct question_id id = opposition_open(&stage, 3, opposition_item());
        opposition_report(&stage, id, (int64_t[]){6 * NAT, SILENT, SILENT, SILENT});
        assert_int_equal(stage_say(&stage, 3, make_close(id), NULL), STATUS_OK);
        opposition_reveal(&stage, 3, id);
    }
    assert_true(stage_weight_of(&stage, 0) < FULL / 2);
    assert_true(opposition_weight(&stage, 3, 0) < FULL);
    for (uint32_t owner = 0; owner < 3; owner++) assert_int_equal(opposition_weight(&stage, owner, 0), FULL);
    assert_true(opposition_decides(&stage, 1, opposition_item(), (int64_t[]){6 * NAT, 7 * NAT, 8 * NAT, -50 * NAT}));
    stage_check_snapshot(&stage, 1);
    stage_end(&stage);
}

static void a_canary_overrules_a_wrong_verdict(void **state) {
    struct stage stage = stage_new(4);
    const struct question_id id = opposition_open(&stage, 0, opposition_item());
    (void)state;
    opposition_report(&stage, id, last_opposes);
    opposition_reveal(&stage, 0, id);
    for (uint32_t m = 0; m < 4; m++) assert_int_equal(opposition_count(&stage, 0, m), m < 3);
    stage_end(&stage);
}

static void an_answer_that_leaders_held_back_makes_up_for_its_miss(void **state) {
    struct stage stage = stage_new(4);
    struct item answer = {.kind = ITEM_ANSWER};
    (void)state;
    empty_blocks_until(&stage, CHALLENGE_INTERVAL);
    assert_int_equal(machine_challenge(machine_of(&stage), 0, &answer.answer.height, &answer.answer.digest),
                     STATUS_OK);
    stage.now_us += CHALLENGE_PATIENCE_US;
    empty_blocks_until(&stage, UINT64_C(2) * CHALLENGE_INTERVAL);
    assert_int_equal(opposition_weight(&stage, DISSENT_NO_OWNER, 0), FULL * 8 / 9);
    stage_check_snapshot(&stage, 1);
    assert_int_equal(stage_say(&stage, 0, answer, NULL), STATUS_EXPIRED);
    assert_int_equal(opposition_weight(&stage, DISSENT_NO_OWNER, 0), FULL);
    stage_end(&stage);
}

static void other_members_clear_the_counts_and_other_epochs_keep_them(void **state) {
    struct stage stage = stage_new(4);
    struct reconfigure add = {.change = CHANGE_ADD, .member = 4, .name = slice_of_text("new")};
    uint8_t secret[SECRET_BYTES];
    (void)state;
    ed25519_from_seed((uint8_t[ED25519_SEED_BYTES]){9, 9}, secret, add.key);
    opposition_repeat(&stage, 0, 12, last_opposes);
    opposition_change(&stage, (struct reconfigure){.change = CHANGE_BUDGET, .budget = STATE_BYTES_MIN * 2});
    assert_int_equal(opposition_count(&stage, 0, 3), 12);
    opposition_change(&stage, add);
    assert_int_equal(opposition_count(&stage, 0, 3), 0);
    assert_true(opposition_weight(&stage, 0, 4) < FULL * 3 / 5);
    opposition_repeat(&stage, 0, 12, last_opposes);
    stage_check_snapshot(&stage, 1);
    opposition_change(&stage, (struct reconfigure){.change = CHANGE_REMOVE, .member = 4});
    assert_int_equal(opposition_weight(&stage, 0, 3), FULL);
    stage_check_snapshot(&stage, 1);
    stage_end(&stage);
}

static void questions_that_were_open_at_the_move_keep_their_rule(void **state) {
    struct stage stage = stage_under(RULES_DISSENT - 1, 4);
    (void)state;
    opposition_repeat(&stage, 0, 12, last_opposes);
    const struct question_id ids[] = {opposition_open(&stage, 0, opposition_item()),
                                      opposition_open(&stage, 0, opposition_item())};
    opposition_change(&stage, (struct reconfigure){.change = CHANGE_RULES, .rules = RULES_DISSENT});
    stage_check_snapshot(&stage, 1);
    assert_int_equal(opposition_report(&stage, ids[0], last_opposes).status, QUESTION_DECIDED);
    assert_int_equal(opposition_count(&stage, 0, 3), 0);
    opposition_repeat(&stage, 0, 12, last_opposes);
    assert_false(opposition_decides(&stage, 0, opposition_item(), last_decides));
    assert_int_equal(opposition_report(&stage, ids[1], last_decides).status, QUESTION_DECIDED);
    stage_end(&stage);
}

/* HYPOTHESES_MAX if there is no verdict. */
static uint32_t opposition_verdict(const struct question *question, const struct question_context *context,
                                   struct question_result *ret_result) {
    question_evaluate(question, context, ret_result);
    return ret_result->decided ? ret_result->top : HYPOTHESES_MAX;
}

static struct question *opposition_draw_question(struct prng *prng, struct pool *pool,
                                                 const struct question_context *context) {
    const uint32_t k = 2 + (uint32_t)prng_below(prng, 3);
    struct question_parameters terms =
        question_parameters_default(k, prng_chance(prng, 1, 2) ? QUESTION_MEDIAN : QUESTION_INDEPENDENT);
    struct question *question;
    terms.has_own_weights = terms.tracks_support = true;
    terms.waits_for_all = prng_chance(prng, 1, 3);
    terms.heads = context->heads;
    terms.prior[0] = prng_between(prng, -2 * NAT, 2 * NAT);
    for (uint32_t m = 0; m < context->heads; m++) member_set_add(&terms.asked, m);
    assert_int_equal(question_create(pool, &terms, 1, &question), STATUS_OK);
    for (uint32_t m = 0; m < context->heads; m++) {
        int64_t loglik[HYPOTHESES_MAX];
        const struct question_evidence evidence = {.member = m, .observation = &(struct hash){{1}}, .loglik = loglik};
        for (uint32_t j = 0; j < k; j++) loglik[j] = prng_between(prng, 0, (j == 0 ? 40 : 16) * NAT);
        if (prng_chance(prng, 9, 10))
            assert_int_equal(question_tell(question, pool, context, &evidence, 1), STATUS_OK);
    }
    return question;
}

/* Weights go down step by step, many to nothing. A verdict may go, but never come or change. */
static void no_lower_weight_ever_makes_a_verdict(void **state) {
    enum { POOL_BYTES = 1 << 22 };
    struct prng prng = prng_seeded(seed_of_run());
    void *memory = calloc(1, POOL_BYTES);
    uint32_t kept = 0, lost = 0;
    struct pool pool;
    (void)state;
    pool_init(&pool, memory, POOL_BYTES);
    for (uint32_t run = 0; run < 10000; run++) {
        const uint32_t heads = 1 + (uint32_t)prng_below(&prng, 25);
        uint32_t weights[25], own[25];
        const struct question_context context = {.members = heads,
                                                 .heads = heads,
                                                 .quorum = quorum_size(heads, THRESHOLD_DEFAULT),
                                                 .weights = weights,
                                                 .own_weights = own};
        struct question_result result;
        for (uint32_t m = 0; m < heads; m++) weights[m] = own[m] = FULL;
        struct question *question = opposition_draw_question(&prng, &pool, &context);
        uint32_t before = opposition_verdict(question, &context, &result);
        for (uint32_t step = 0; step < 8; step++) {
            const uint32_t m = (uint32_t)prng_below(&prng, heads), contributors = result.contributors;
            own[m] = prng_chance(&prng, 1, 2) ? 0 : (uint32_t)prng_below(&prng, own[m] + 1);
            const uint32_t after = opposition_verdict(question, &context, &result);
            assert_true(after == before || after == HYPOTHESES_MAX);
            assert_int_equal(result.contributors, contributors);
            kept += after != HYPOTHESES_MAX;
            lost += after != before;
            before = after;
        }
        question_free(question, &pool);
    }
    assert_true(kept > 1000 && lost > 1000);
    free(memory);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(opposition_takes_the_odds_of_a_verdict_and_a_question_that_has_them),
        cmocka_unit_test(one_asker_takes_the_weight_only_on_its_own_questions),
        cmocka_unit_test(a_member_without_weight_still_opposes_contributes_and_is_waited_for),
        cmocka_unit_test(a_shared_question_gets_one_slot_with_each_member_that_asks_it),
        cmocka_unit_test(false_canaries_count_only_in_their_askers_window),
        cmocka_unit_test(a_canary_overrules_a_wrong_verdict),
        cmocka_unit_test(an_answer_that_leaders_held_back_makes_up_for_its_miss),
        cmocka_unit_test(other_members_clear_the_counts_and_other_epochs_keep_them),
        cmocka_unit_test(questions_that_were_open_at_the_move_keep_their_rule),
        cmocka_unit_test(no_lower_weight_ever_makes_a_verdict),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
