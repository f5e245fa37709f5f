/* Room in the state: shares, forgetting, changes of the budget, and work that is spread over blocks. */
#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>

#include <cmocka.h>

#include "../crypto/seeded.h"
#include "crypto/ed25519.h"
#include "machine/state.h"
#include "stage.h"

#define NAT    INT64_C(1000000000)
#define DAY_US (UINT64_C(86400) * 1000000)

/* Valid until the fourth call after this one. */
static const char *room_name(const char *stem, uint64_t number) {
    static char names[4][48];
    static unsigned next;
    char *name = names[next++ % 4];
    snprintf(name, sizeof names[0], "%s%llu", stem, (unsigned long long)number);
    return name;
}

static struct item room_standing(const char *subject, uint64_t lifetime_us) {
    struct item item = make_ask("standing", 2, MODE_POOL);
    item.ask.about = (struct about){.subject = slice_of_text(subject), .lifetime_us = lifetime_us};
    return item;
}

static struct item room_report(const struct stage *stage, const char *topic, const char *subject, int64_t ratio) {
    const struct item_subject name = {slice_of_text(topic), slice_of_text(subject)};
    struct question_id id;
    assert_int_equal(machine_subject_id(machine_of(stage), &name, &id), STATUS_OK);
    struct item item = ratio != 0 ? make_tell(id, "list", ratio) : make_retract(id, "list");
    *(ratio != 0 ? &item.tell.subject : &item.retract.subject) = name;
    return item;
}

/* Executes the batch that is being filled, and returns how many of its items were refused. */
static size_t room_block(struct stage *stage, uint32_t member) {
    empty_block(stage, member);
    return stage->world->refusals_count;
}

static size_t room_list(struct stage *stage, uint32_t member, const char *topic, uint32_t from, uint32_t count) {
    for (uint32_t i = from; i < from + count; i++) {
        const struct item report = room_report(stage, topic, room_name("s", i), 2 * NAT);
        book_item(stage->book, &report);
    }
    return room_block(stage, member);
}

static void room_vote(struct stage *stage, struct item item) {
    if (item.kind == ITEM_RECONFIGURE)
        item.reconfigure.epoch = membership_coming(&machine_of(stage)->membership)->epoch;
    for (uint32_t m = 0; m < quorum_size(machine_heads(machine_of(stage)), THRESHOLD_DEFAULT); m++)
        assert_int_equal(stage_say(stage, m, item, NULL), STATUS_OK);
}

static struct item room_change(struct reconfigure change) {
    return (struct item){.kind = ITEM_RECONFIGURE, .reconfigure = change};
}

static bool room_has(const struct stage *stage, struct question_id id) {
    uint64_t index;
    return machine_find_question(machine_of(stage), &id, &index) == STATUS_OK;
}

static struct record_belief room_belief(const struct stage *stage, struct question_id id) {
    struct record_belief belief;
    uint64_t index;
    assert_int_equal(machine_find_question(machine_of(stage), &id, &index), STATUS_OK);
    assert_int_equal(machine_belief_at(machine_of(stage), index, &belief), STATUS_OK);
    return belief;
}

static bool room_is_settled(const struct stage *stage) {
    struct record_state record;
    world_state(stage->world, &record);
    return record.settled_us == record.time_us;
}

/* Shares. */

/* The ways in which one member can try to take all the room. */
static void room_add_junk(struct stage *stage, uint32_t way, uint64_t number, struct question_id shared) {
    struct item item = make_tell(shared, room_name("junk", number), 1);
    if (way == 1 || way == 2) item = room_report(stage, TOPIC_THREATS, room_name("junk", number), 1);
    if (way >= 3)
        item = make_ask(room_name("junk", number), way == 3 ? 2 : HYPOTHESES_MAX, way == 5 ? MODE_PANEL : MODE_POOL);
    if (way == 5) item.ask.family = item.ask.title;
    struct question_id id = book_item_of(stage->book, 3, &item);
    if (way == 2) item = make_retract(item.tell.question, "list");
    if (way == 4) item = make_tell(id, "junk", 1);
    if (way == 4) item.tell.loglik_count = HYPOTHESES_MAX;
    if (way == 2 || way == 4) book_item(stage->book, &item);
}

static void no_way_of_filling_the_state_takes_another_members_share(void **state) {
    (void)state;
    for (uint32_t way = 0; way <= 5; way++) {
        struct stage stage = stage_under(way == 5 ? WORLD_PANEL_RULES : RULES_NEWEST, 4);
        struct question_id shared, own;
        assert_int_equal(stage_say(&stage, 0, room_standing("shared", DAY_US), &shared), STATUS_OK);
        assert_int_equal(stage_say(&stage, 0, make_tell(shared, "mine", NAT), NULL), STATUS_OK);
        uint64_t left = machine_room(machine_of(&stage), 0).left;
        size_t first = stage.book->count;
        const uint32_t filler = 3;
        for (uint64_t i = 0; i < (way == 0 ? 60000 : way < 3 ? 20000 : 3000); i++)
            room_add_junk(&stage, way, i, shared);
        book_seal(stage.book, filler, stage.now_us, 0, NULL);
        for (uint64_t i = 0; i < left / 400; i++) {
            const struct item report = room_report(&stage, TOPIC_THREATS, room_name("s", i), NAT);
            book_item(stage.book, &report);
        }
        book_seal(stage.book, 0, stage.now_us, 1, &filler);
        world_block(stage.world, first, stage.book->count, NULL);
        assert_true(stage.world->refusals_count > 0);
        for (size_t i = 0; i < stage.world->refusals_count; i++)
            assert_int_equal(stage.world->refusals[i].member, filler);
        assert_true(machine_room(machine_of(&stage), 0).used <= machine_room(machine_of(&stage), 0).budget);
        assert_int_equal(stage_say(&stage, 0, make_tell(shared, "mine", -NAT), NULL), STATUS_OK);
        assert_int_equal(stage_say(&stage, 1, make_ask("still possible", 2, MODE_POOL), &own), STATUS_OK);
        assert_int_equal(stage_say(&stage, 1, make_tell(own, "too", NAT), NULL), STATUS_OK);
        stage_check_snapshot(&stage, 0);
        stage_end(&stage);
    }
}

static void a_full_group_of_rules_4_moves_on_and_has_shares(void **state) {
    (void)state;
    struct stage stage = stage_under(4, 4);
    for (uint32_t i = 0; i < 3000; i++) {
        const struct item ask = make_ask(room_name("q", i), 2, MODE_POOL);
        (void)book_item_of(stage.book, 3, &ask);
    }
    assert_true(room_block(&stage, 3) > 0);
    assert_int_equal(stage_say(&stage, 0, make_ask("mine", 2, MODE_POOL), NULL), STATUS_STATE_FULL);
    const struct item budget = room_change((struct reconfigure){.change = CHANGE_BUDGET, .budget = 8 << 20});
    assert_int_equal(stage_say(&stage, 0, budget, NULL), STATUS_OLDER_RULES);
    room_vote(&stage, room_change((struct reconfigure){.change = CHANGE_RULES, .rules = RULES_SHARES}));
    assert_int_equal(stage_say(&stage, 0, make_ask("mine", 2, MODE_POOL), NULL), STATUS_OK);
    assert_int_equal(room_list(&stage, 1, TOPIC_THREATS, 0, 100), 0);
    stage_check_snapshot(&stage, 0);
    stage_end(&stage);
}

static void a_quorum_raises_and_lowers_the_budget(void **state) {
    (void)state;
    struct stage stage = stage_new(4);
    struct question_id id;
    assert_int_equal(stage_say(&stage, 0, room_standing("from before", DAY_US), &id), STATUS_OK);
    assert_true(room_list(&stage, 0, TOPIC_THREATS, 0, 10000) > 0);
    room_vote(&stage, room_change((struct reconfigure){.change = CHANGE_BUDGET, .budget = 64 << 20}));
    struct item same = room_change((struct reconfigure){.epoch = 1, .change = CHANGE_BUDGET, .budget = 64 << 20});
    assert_int_equal(stage_say(&stage, 0, same, NULL), STATUS_DUPLICATE);
    assert_int_equal(room_list(&stage, 0, TOPIC_THREATS, 0, 30000), 0);
    assert_int_equal(stage_say(&stage, 0, make_tell(id, "after", NAT), NULL), STATUS_OK);
    room_vote(&stage, room_change((struct reconfigure){.change = CHANGE_BUDGET, .budget = STATE_BYTES_MIN}));
    assert_int_equal(room_list(&stage, 0, TOPIC_THREATS, 29999, 2), 1);
    assert_int_equal(machine_subjects_count(machine_of(&stage)), 30000);
    stage_check_snapshot(&stage, 0);

    struct world *poor = world_new(&stage.world->genesis, stage.book);
    struct slice saved = world_save(stage.world);
    machine_supply(poor->machine, NULL);
    assert_int_equal(machine_load(poor->machine, saved), STATUS_NO_SPACE);
    free((void *)(uintptr_t)saved.data);
    world_free(poor);
    stage_end(&stage);
}

/* Forgetting. */

static void room_ask_and_close(struct stage *stage, uint32_t member, uint32_t from, uint32_t count,
                               bool in_families) {
    for (uint32_t i = from; i < from + count; i++) {
        struct item item = make_ask(room_name("q", i), 2, MODE_PANEL);
        if (in_families) item.ask.family = item.ask.title;
        struct item close = make_close(book_item_of(stage->book, member, &item));
        if (in_families) close = (struct item){.kind = ITEM_CLOSE_FAMILY, .close_family.family = item.ask.title};
        book_item(stage->book, &close);
    }
    assert_int_equal(room_block(stage, member), 0);
}

static void ended_questions_and_families_pass_through_without_end(void **state) {
    (void)state;
    struct stage stage = stage_under(WORLD_PANEL_RULES, 4);
    struct question_id kept, canary;
    assert_int_equal(stage_say(&stage, 1, make_ask("another member's", 2, MODE_POOL), &kept), STATUS_OK);
    assert_int_equal(stage_say(&stage, 1, make_close(kept), NULL), STATUS_OK);
    assert_int_equal(stage_say(&stage, 0, make_ask("still to be revealed", 2, MODE_POOL), &canary), STATUS_OK);
    assert_int_equal(stage_say(&stage, 1, make_tell(canary, "seen", NAT), NULL), STATUS_OK);
    assert_int_equal(stage_say(&stage, 0, make_close(canary), NULL), STATUS_OK);
    for (uint32_t i = 0; i < 20000; i += 500) room_ask_and_close(&stage, 0, i, 500, false);
    for (uint32_t i = 0; i < FAMILIES_MAX + 100; i += 50) room_ask_and_close(&stage, 0, 20000 + i, 50, true);
    assert_true(room_has(&stage, kept) && room_has(&stage, canary));
    stage_check_snapshot(&stage, 8 * DAY_US);
    stage_wait(&stage, SPENT_KEPT_US - 9 * DAY_US);
    assert_true(room_has(&stage, kept));
    stage_wait(&stage, 10 * DAY_US);
    assert_int_equal(machine_questions_count(machine_of(&stage)), 0);
    assert_int_equal(machine_families_count(machine_of(&stage)), 0);
    assert_int_equal(machine_room(machine_of(&stage), 0).used + machine_room(machine_of(&stage), 0).held, 0);
    assert_int_equal(machine_of(&stage)->pool.live, 0);
    stage_end(&stage);
}

static void subjects_without_reports_give_way_oldest_first(void **state) {
    (void)state;
    struct stage stage = stage_new(4);
    struct question_id ids[40];
    for (uint32_t wave = 0; wave < 40; wave++) {
        for (uint32_t i = 0; i < 500; i++) {
            const struct item ask = make_import_ask(room_name("s", 500 * wave + i), 0);
            ids[wave] = book_item_of(stage.book, 0, &ask);
        }
        assert_int_equal(room_block(&stage, 0), 0);
    }
    assert_true(!room_has(&stage, ids[0]) && room_has(&stage, ids[38]));
    stage_check_snapshot(&stage, SUBJECT_KEPT_US);
    stage_end(&stage);
}

static void an_open_round_is_found_when_those_before_it_are_forgotten(void **state) {
    (void)state;
    struct stage stage = stage_new(4);
    struct item ask = room_standing("a.example", DAY_US);
    struct question_id first, second, found;
    assert_int_equal(stage_say(&stage, 0, ask, &first), STATUS_OK);
    assert_int_equal(stage_say(&stage, 0, make_close(first), NULL), STATUS_OK);
    ask.ask.round = 1;
    assert_int_equal(stage_say(&stage, 1, ask, &second), STATUS_OK);
    stage_wait(&stage, SPENT_KEPT_US);
    assert_false(room_has(&stage, first));
    struct slice saved = world_save(stage.world);
    enum status status;
    struct world *twin = world_load(stage.world, saved, &status);
    assert_true(machine_find_round(twin->machine, &first, &found) && question_id_equal(&found, &second));
    assert_true(machine_find_round(machine_of(&stage), &first, &found) && question_id_equal(&found, &second));
    assert_int_equal(stage_say(&stage, 1, make_close(second), NULL), STATUS_OK);
    assert_false(machine_find_round(machine_of(&stage), &first, &found));
    free((void *)(uintptr_t)saved.data);
    world_free(twin);
    stage_end(&stage);
}

static void a_number_takes_readings_without_end(void **state) {
    (void)state;
    struct stage stage = stage_new(4);
    struct item ask = make_ask("level", 0, MODE_NUMBER);
    struct question_id id;
    uint64_t used = 0;
    ask.ask.about = (struct about){.is_number = true, .lifetime_us = 1000 * DAY_US};
    ask.ask.window_us = DAY_US;
    assert_int_equal(stage_say(&stage, 0, ask, &id), STATUS_OK);
    for (uint32_t from = 0; from < 6000; from += 500) {
        for (uint32_t m = 0; m < (from < 4000 ? 4 : 1); m++) {
            for (uint32_t i = from; i < from + 500; i++) {
                struct item tell = make_tell(id, room_name("t", i), i);
                tell.tell.is_value = true;
                book_item(stage.book, &tell);
            }
            assert_int_equal(room_block(&stage, m), 0);
        }
        stage_wait(&stage, DAY_US);
        if (from == 2000) used = machine_room(machine_of(&stage), 0).used;
    }
    assert_int_equal(machine_room(machine_of(&stage), 0).used, used);
    assert_int_equal(room_belief(&stage, id).value, 3999);
    stage_check_snapshot(&stage, 0);
    stage_end(&stage);
}

/* Steps. */

static void a_removed_members_reports_leave_in_steps_before_its_place_is_refilled(void **state) {
    (void)state;
    struct stage stage = stage_new(5);
    struct item add = room_change((struct reconfigure){.epoch = 1, .change = CHANGE_ADD, .member = 4});
    uint8_t seed[ED25519_SEED_BYTES] = {99}, secret[SECRET_BYTES];
    ed25519_from_seed(seed, secret, add.reconfigure.key);
    add.reconfigure.name = slice_of_text("newcomer");
    assert_int_equal(room_list(&stage, 4, TOPIC_THREATS, 0, 2 * SETTLE_STEP + 10), 0);
    room_vote(&stage, room_change((struct reconfigure){.change = CHANGE_REMOVE, .member = 4}));
    assert_int_equal(stage_say(&stage, 0, add, NULL), STATUS_HANDING_OVER);
    assert_int_equal(machine_subjects_count(machine_of(&stage)), SETTLE_STEP + 10);
    assert_false(room_is_settled(&stage));
    stage_check_snapshot(&stage, 0);
    stage_wait(&stage, 1);
    assert_true(room_is_settled(&stage));
    assert_int_equal(machine_room(machine_of(&stage), 4).used, 0);
    assert_int_equal(stage_say(&stage, 0, add, NULL), STATUS_OK);
    stage_end(&stage);
}

static void new_terms_and_the_end_of_a_topic_reach_its_subjects_in_steps(void **state) {
    (void)state;
    enum { COUNT = SETTLE_STEP + 100 };
    struct stage stage = stage_new(4);
    struct item proposal = {.kind = ITEM_TOPIC, .topic.name = slice_of_text("spam")};
    struct machine_topic topic;
    topic_terms_threats(&proposal.topic.terms);
    room_vote(&stage, proposal);
    for (uint32_t m = 0; m < 3; m++) assert_int_equal(room_list(&stage, m, "spam", 0, COUNT), 0);
    proposal.topic.terms.terms.min_support = 4;
    room_vote(&stage, proposal);
    assert_int_equal(machine_find_topic(machine_of(&stage), proposal.topic.name, &topic), STATUS_OK);
    assert_int_equal(topic.listed, 100);
    assert_false(room_is_settled(&stage));
    assert_int_equal(machine_check_item(machine_of(&stage), 0, &proposal, slice_of(NULL, 0)), STATUS_BUSY);
    stage_check_snapshot(&stage, 1);
    assert_int_equal(machine_find_topic(machine_of(&stage), proposal.topic.name, &topic), STATUS_OK);
    assert_true(topic.listed == 0 && room_is_settled(&stage));

    room_vote(&stage, (struct item){.kind = ITEM_TOPIC, .topic = {.name = proposal.topic.name, .is_end = true}});
    assert_int_equal(machine_find_topic(machine_of(&stage), proposal.topic.name, &topic), STATUS_UNKNOWN_TOPIC);
    assert_int_equal(machine_of(&stage)->topics.trie.count, 1);
    assert_int_equal(machine_subjects_count(machine_of(&stage)), 100);
    assert_int_equal(machine_check_item(machine_of(&stage), 0, &proposal, slice_of(NULL, 0)), STATUS_BUSY);
    stage_check_snapshot(&stage, 1);
    assert_int_equal(machine_of(&stage)->pool.live, 0);
    room_vote(&stage, proposal);
    stage_end(&stage);
}

static void deadlines_that_fall_together_end_in_steps(void **state) {
    (void)state;
    struct stage stage = stage_new(4);
    room_vote(&stage, room_change((struct reconfigure){.change = CHANGE_BUDGET, .budget = 64 << 20}));
    assert_int_equal(machine_next_due_us(machine_of(&stage)), machine_time_us(machine_of(&stage)) + 1);
    stage_wait(&stage, 1);
    for (uint32_t i = 0; i < SETTLE_STEP + 7; i++) {
        struct item ask = make_ask(room_name("q", i), 2, MODE_POOL);
        ask.ask.deadline_us = DAY_US;
        (void)book_item_of(stage.book, 0, &ask);
    }
    assert_int_equal(room_block(&stage, 0), 0);
    stage_wait(&stage, 2 * DAY_US);
    assert_int_equal(world_count_leaves(stage.world, RECORD_VERDICT, NULL), SETTLE_STEP);
    assert_false(room_is_settled(&stage));
    assert_int_equal(machine_next_due_us(machine_of(&stage)), machine_time_us(machine_of(&stage)) + 1);
    stage_check_snapshot(&stage, 1);
    assert_int_equal(world_count_leaves(stage.world, RECORD_VERDICT, NULL), SETTLE_STEP + 7);
    stage_end(&stage);
}

static void a_lost_weight_reaches_the_questions_that_rest_on_it_and_no_others(void **state) {
    (void)state;
    struct stage stage = stage_under(WORLD_PANEL_RULES, 4);
    struct item reveal = {.kind = ITEM_REVEAL};
    struct question_id resting, other;
    assert_int_equal(stage_say(&stage, 0, room_standing("resting", DAY_US), &resting), STATUS_OK);
    assert_int_equal(stage_say(&stage, 0, make_ask("a panel", 2, MODE_PANEL), &other), STATUS_OK);
    assert_int_equal(stage_say(&stage, 2, make_tell(resting, "seen", NAT), NULL), STATUS_OK);
    uint64_t height = room_belief(&stage, other).height;
    assert_int_equal(room_belief(&stage, resting).contributors, 1);
    assert_int_equal(stage_say(&stage, 2, make_ask("a canary", 2, MODE_POOL), &reveal.reveal.question), STATUS_OK);
    assert_int_equal(stage_say(&stage, 2, reveal, NULL), STATUS_WRONG_OPENING);
    assert_int_equal(machine_next_due_us(machine_of(&stage)), machine_time_us(machine_of(&stage)) + 1);
    stage_wait(&stage, 1);
    assert_int_equal(room_belief(&stage, resting).contributors, 0);
    assert_int_equal(room_belief(&stage, other).height, height);
    stage_end(&stage);
}

/* Everything at random. */

static struct item room_any_item(struct stage *stage, struct prng *prng, uint32_t member) {
    const struct machine *machine = machine_of(stage);
    struct record_belief belief = {.title = {0}};
    uint64_t count = machine_questions_count(machine), kind = prng_below(prng, count > 0 ? 12 : 5);
    if (count > 0) assert_int_equal(machine_belief_at(machine, prng_below(prng, count), &belief), STATUS_OK);
    const char *name = room_name("n", prng_below(prng, 3000));
    struct slice family = slice_of_text(room_name("f", 20 * member + prng_below(prng, 20)));
    struct item item =
        kind == 0 ? room_standing(name, DAY_US) : make_ask(name, 2, kind == 1 ? MODE_POOL : MODE_PANEL);
    if (kind == 0) item.ask.round = (uint32_t)prng_below(prng, 2);
    if (kind == 1) item.ask.deadline_us = 3 * DAY_US;
    if (kind == 2) item.ask.family = family;
    if (kind <= 2) return item;
    if (kind <= 4) return room_report(stage, TOPIC_THREATS, name, prng_chance(prng, 1, 3) ? 0 : NAT);
    if (kind <= 7) return make_tell(belief.question, room_name("o", prng_below(prng, 3)), NAT);
    if (kind == 8) return make_retract(belief.question, "o0");
    if (kind == 9 && prng_chance(prng, 1, 8))
        return (struct item){.kind = ITEM_CLOSE_FAMILY, .close_family = {family}};
    return make_close(belief.question);
}

/* Nothing that fits a share is refused, and a machine from a snapshot has the same accounts and goes on alike. */
static void a_crowded_group_keeps_its_promises_whatever_happens(void **state) {
    (void)state;
    struct prng prng = seeded_prng();
    struct stage stage = stage_under(WORLD_PANEL_RULES, 5);
    uint64_t refused = 0;
    room_vote(&stage, room_change((struct reconfigure){.change = CHANGE_BUDGET, .budget = STATE_BYTES_MIN}));
    stage_wait(&stage, 1);
    for (uint32_t step = 0; step < 600; step++) {
        uint32_t member = (uint32_t)prng_below(&prng, machine_heads(machine_of(&stage)));
        uint64_t left = machine_room(machine_of(&stage), member).left, price = 0;
        uint32_t count = (uint32_t)prng_between(&prng, 1, member == 0 || member == 4 ? 300 : 6), covered = 0;
        for (uint32_t i = 0; i < count; i++) {
            const struct item item = room_any_item(&stage, &prng, member);
            (void)book_item_of(stage.book, member, &item);
            price += machine_price(machine_of(&stage), &item);
            covered += price <= left;
        }
        for (size_t i = room_block(&stage, member); i-- > 0;) {
            if (stage.world->refusals[i].why != STATUS_STATE_FULL) continue;
            assert_true(stage.world->refusals[i].item >= covered);
            refused++;
        }
        assert_true(machine_room(machine_of(&stage), 0).used <= STATE_BYTES_MIN + STATE_BYTES_MIN / 8);
        if (step == 400) room_vote(&stage, room_change((struct reconfigure){.change = CHANGE_REMOVE, .member = 4}));
        if (step == 400) stage_wait(&stage, 1);
        if (step % 10 == 0) stage_check_snapshot(&stage, prng_below(&prng, 40 * DAY_US));
    }
    assert_true(refused > 0 &&
                machine_of(&stage)->registry.next_number > 2 * machine_questions_count(machine_of(&stage)));
    stage_end(&stage);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(no_way_of_filling_the_state_takes_another_members_share),
        cmocka_unit_test(a_full_group_of_rules_4_moves_on_and_has_shares),
        cmocka_unit_test(a_quorum_raises_and_lowers_the_budget),
        cmocka_unit_test(ended_questions_and_families_pass_through_without_end),
        cmocka_unit_test(subjects_without_reports_give_way_oldest_first),
        cmocka_unit_test(an_open_round_is_found_when_those_before_it_are_forgotten),
        cmocka_unit_test(a_number_takes_readings_without_end),
        cmocka_unit_test(a_removed_members_reports_leave_in_steps_before_its_place_is_refilled),
        cmocka_unit_test(new_terms_and_the_end_of_a_topic_reach_its_subjects_in_steps),
        cmocka_unit_test(deadlines_that_fall_together_end_in_steps),
        cmocka_unit_test(a_lost_weight_reaches_the_questions_that_rest_on_it_and_no_others),
        cmocka_unit_test(a_crowded_group_keeps_its_promises_whatever_happens),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
