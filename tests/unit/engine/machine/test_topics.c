/* Topics and their subjects: votes, lists against a plain model, forgetting, snapshots, and the move from rules 4. */
#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>

#include <cmocka.h>

#include "../crypto/seeded.h"
#include "machine/state.h"
#include "stage.h"

#define LISTED INT64_C(1386294361)
#define DAY_US (UINT64_C(86400) * 1000000)

static struct question_id topics_test_id(const struct stage *stage, const char *topic, const char *subject) {
    const struct item_subject name = {slice_of_text(topic), slice_of_text(subject)};
    struct question_id id;
    assert_int_equal(machine_subject_id(machine_of(stage), &name, &id), STATUS_OK);
    return id;
}

/* A ratio of 0 retracts. */
static struct item topics_test_item(const struct stage *stage, const char *topic, const char *subject,
                                    const char *observation, int64_t ratio) {
    struct question_id id = topics_test_id(stage, topic, subject);
    struct item item = ratio != 0 ? make_tell(id, observation, ratio) : make_retract(id, observation);
    *(ratio != 0 ? &item.tell.subject : &item.retract.subject) =
        (struct item_subject){slice_of_text(topic), slice_of_text(subject)};
    return item;
}

static enum status topics_test_report(struct stage *stage, uint32_t member, const char *subject, int64_t ratio) {
    return stage_say(stage, member, topics_test_item(stage, TOPIC_THREATS, subject, "list", ratio), NULL);
}

static void topics_test_say(struct stage *stage, uint32_t members, struct item item) {
    for (uint32_t m = 0; m < members; m++) assert_int_equal(stage_say(stage, m, item, NULL), STATUS_OK);
}

static struct item topics_test_proposal(const char *name, uint32_t min_support) {
    struct item item = {.kind = ITEM_TOPIC, .topic.name = slice_of_text(name)};
    topic_terms_threats(&item.topic.terms);
    item.topic.terms.terms.min_support = min_support;
    return item;
}

static struct machine_topic topics_test_topic(const struct stage *stage, const char *name) {
    struct machine_topic topic;
    assert_int_equal(machine_find_topic(machine_of(stage), slice_of_text(name), &topic), STATUS_OK);
    return topic;
}

static struct record_belief topics_test_belief(const struct stage *stage, struct question_id id) {
    struct record_belief belief;
    uint64_t index;
    assert_int_equal(machine_find_question(machine_of(stage), &id, &index), STATUS_OK);
    assert_int_equal(machine_belief_at(machine_of(stage), index, &belief), STATUS_OK);
    return belief;
}

static void a_quorum_adopts_changes_and_ends_a_topic(void **state) {
    (void)state;
    struct stage stage = stage_new(4);
    struct machine_topic topic;
    topics_test_say(&stage, 2, topics_test_proposal("spam", 2));
    topics_test_say(&stage, 2, topics_test_proposal("spam", 2));
    assert_int_equal(stage_say(&stage, 3, topics_test_proposal("spam", 1), NULL), STATUS_OK);
    assert_int_equal(machine_find_topic(machine_of(&stage), slice_of_text("spam"), &topic), STATUS_UNKNOWN_TOPIC);
    stage_check_snapshot(&stage, 0);
    assert_int_equal(stage_say(&stage, 2, topics_test_proposal("spam", 2), NULL), STATUS_OK);
    struct item report = topics_test_item(&stage, "spam", "a.example", "list", LISTED);
    topics_test_say(&stage, 2, report);
    assert_int_equal(topics_test_topic(&stage, "spam").listed, 0);
    topics_test_say(&stage, 2, topics_test_proposal("spam", 1));
    assert_int_equal(topics_test_topic(&stage, "spam").listed, 0);
    topics_test_say(&stage, 4, topics_test_proposal("spam", 1));
    assert_int_equal(topics_test_topic(&stage, "spam").listed, 1);
    assert_int_equal(topics_test_topic(&stage, TOPIC_THREATS).subjects, 0);
    stage_check_snapshot(&stage, 0);
    topics_test_say(&stage, 3,
                    (struct item){.kind = ITEM_TOPIC, .topic = {.name = slice_of_text("spam"), .is_end = true}});
    assert_int_equal(stage_say(&stage, 0, report, NULL), STATUS_UNKNOWN_TOPIC);
    assert_int_equal(machine_of(&stage)->pool.live, 0);
    assert_int_equal(world_count_leaves(stage.world, RECORD_VERDICT, NULL), 2);
    assert_int_equal(machine_roster(machine_of(&stage))->epoch, 0);
    stage_end(&stage);
}

static void old_and_withdrawn_votes_do_not_count(void **state) {
    (void)state;
    struct stage stage = stage_new(4);
    struct item change = topics_test_proposal(TOPIC_THREATS, 1);
    topics_test_say(&stage, 2, change);
    topics_test_say(&stage, 1, topics_test_proposal(TOPIC_THREATS, 2));
    assert_int_equal(stage_say(&stage, 2, change, NULL), STATUS_OK);
    stage_wait(&stage, 31 * DAY_US);
    assert_int_equal(stage_say(&stage, 3, change, NULL), STATUS_OK);
    assert_int_equal(topics_test_topic(&stage, TOPIC_THREATS).record.terms.terms.min_support, 2);
    stage_end(&stage);
}

static void a_topic_keeps_its_hypotheses_and_its_marking(void **state) {
    (void)state;
    struct stage stage = stage_new(4);
    struct item item = topics_test_proposal(TOPIC_THREATS, 2);
    item.topic.terms.marking = MARKING_AMBER;
    topics_test_say(&stage, 3, item);
    assert_int_equal(stage_say(&stage, 0, topics_test_proposal(TOPIC_THREATS, 2), NULL), STATUS_NOT_ALLOWED);
    item.topic.terms.hypotheses[0] = slice_of_text("harmless");
    assert_int_equal(stage_say(&stage, 0, item, NULL), STATUS_WRONG_HYPOTHESES);
    item.topic.terms.mode = MODE_PANEL;
    assert_int_equal(stage_say(&stage, 0, item, NULL), STATUS_BAD_VALUE);
    item.topic.is_end = true;
    assert_int_equal(stage_say(&stage, 0, item, NULL), STATUS_NOT_ALLOWED);
    stage_end(&stage);
}

static void one_member_can_neither_close_nor_misname_a_subject(void **state) {
    (void)state;
    struct stage stage = stage_new(4);
    struct item forged = topics_test_item(&stage, TOPIC_THREATS, "bad.example", "list", LISTED);
    struct question_id id;
    forged.tell.subject.text = slice_of_text("good.example");
    assert_int_equal(stage_say(&stage, 3, forged, NULL), STATUS_BAD_HASH);
    assert_int_equal(stage_say(&stage, 3, make_import_ask("bad.example", 0), &id), STATUS_OK);
    assert_true(question_id_equal(&id, &forged.tell.question));
    assert_int_equal(stage_say(&stage, 3, forged, NULL), STATUS_BAD_HASH);
    assert_int_equal(stage_say(&stage, 3, make_close(id), NULL), STATUS_NOT_ALLOWED);
    assert_true(slice_equal(topics_test_belief(&stage, id).title, slice_of_text("bad.example")));
    stage_check_snapshot(&stage, SUBJECT_KEPT_US + 100);
    assert_int_equal(machine_subjects_count(machine_of(&stage)), 0);
    stage_end(&stage);
}

/* The model: members 6 and 7 say anything, and only they speak of the last four subjects. */

enum { MODEL_SUBJECTS = 12, MODEL_HONEST_SUBJECTS = 8, MODEL_MEMBERS = 8, MODEL_HONEST = 6, MODEL_SOURCES = 2 };

struct topics_model {
    struct {
        int64_t ratio;
        uint64_t told_us;
    } said[MODEL_SUBJECTS][MODEL_MEMBERS][MODEL_SOURCES];
    struct list_entry found[MODEL_SUBJECTS];
    struct trie_builder builder;
    uint32_t seen[3]; /* malicious, benign, disputed */
};

/* Tries every set of members to leave out, with the formula of docs/trust/belief.md in floating point. */
static uint32_t topics_model_support(const double *totals, double sign, bool hears_objections) {
    const double cap = 2.297559925;
    uint32_t least = MODEL_MEMBERS;
    for (uint32_t out = 0; out < 1u << MODEL_MEMBERS; out++) {
        double sum = 0, strength = 0;
        for (uint32_t m = 0; m < MODEL_MEMBERS; m++) {
            double size = totals[m] < 0 ? -totals[m] : totals[m], capped = size < cap ? size : cap;
            if ((out >> m & 1) || (!hears_objections && totals[m] < 0)) continue;
            sum += totals[m] < 0 ? -capped : capped;
            strength += capped;
        }
        if (sign * sum / (1 + 0.2 * strength / cap) < 1.945910149)
            least = (uint32_t)num_min_u64(least, (uint64_t)__builtin_popcount(out));
    }
    return least;
}

static void topics_model_check_subject(struct topics_model *model, uint32_t s, uint64_t now_us) {
    const struct list_entry *found = &model->found[s];
    double totals[MODEL_MEMBERS] = {0};
    for (uint32_t m = 0; m < MODEL_MEMBERS; m++)
        for (uint32_t o = 0; o < MODEL_SOURCES; o++)
            if (model->said[s][m][o].told_us + 180 * DAY_US > now_us)
                totals[m] += (double)model->said[s][m][o].ratio / 1e9;
    for (uint32_t kind = 0; kind < 3; kind++) {
        uint32_t support = topics_model_support(totals, kind == 1 ? -1 : 1, kind < 2);
        if (support < 2) continue;
        assert_true(s < MODEL_HONEST_SUBJECTS);
        assert_int_equal(found->support, support);
        assert_int_equal(found->is_disputed ? 2 : found->outcome, kind);
        model->seen[kind]++;
        return;
    }
    assert_int_equal(found->subject.bytes, 0);
}

static void topics_model_visit(void *context, const struct list_entry *entry, const struct question_id *id) {
    struct topics_model *model = context;
    uint8_t line[LIST_ENTRY_BYTES_MAX];
    struct writer writer = writer_of(line, sizeof line);
    struct hash key = topic_key_of_text(entry->subject);
    (void)id;
    list_entry_put(&writer, entry);
    assert_int_equal(trie_builder_add(&model->builder, &key, (struct slice[]){writer_slice(&writer)}, 1), STATUS_OK);
    model->found[entry->subject.data[0] - 'a'] = *entry;
}

static void topics_model_check(struct topics_model *model, const struct stage *stage) {
    struct hash root, list = topics_test_topic(stage, TOPIC_THREATS).record.list;
    memset(model->found, 0, sizeof model->found);
    model->builder = (struct trie_builder){.count = 0};
    assert_int_equal(machine_list_each(machine_of(stage), slice_of_text(TOPIC_THREATS), topics_model_visit, model),
                     STATUS_OK);
    trie_builder_root(&model->builder, &root);
    assert_true(hash_equal(&root, &list));
    for (uint32_t s = 0; s < MODEL_SUBJECTS; s++)
        topics_model_check_subject(model, s, machine_time_us(machine_of(stage)));
}

static void topics_model_step(struct topics_model *model, struct stage *stage, struct prng *prng) {
    static const int64_t honest[] = {0, LISTED, LISTED, LISTED, -INT64_C(2079441542)};
    uint64_t *times[16];
    uint32_t m = (uint32_t)prng_below(prng, MODEL_MEMBERS);
    for (size_t i = 0; i < sizeof times / sizeof *times; i++) {
        uint64_t s = prng_below(prng, m < MODEL_HONEST ? MODEL_HONEST_SUBJECTS : MODEL_SUBJECTS),
                 o = prng_below(prng, MODEL_SOURCES);
        int64_t ratio = m < MODEL_HONEST ? honest[prng_below(prng, 5)]
                                         : prng_between(prng, -ITEM_LIMIT_QUANTA, ITEM_LIMIT_QUANTA);
        const char subject[] = {(char)('a' + s), '\0'};
        struct item item = topics_test_item(stage, TOPIC_THREATS, subject, o == 0 ? "one" : "other", ratio);
        book_item(stage->book, &item);
        model->said[s][m][o].ratio = ratio;
        times[i] = &model->said[s][m][o].told_us;
    }
    empty_block(stage, m);
    for (size_t i = 0; i < sizeof times / sizeof *times; i++) *times[i] = machine_time_us(machine_of(stage));
}

/* Each run ends before unanswered challenges can move a weight. */
static void the_list_follows_from_the_current_reports_alone(void **state) {
    (void)state;
    struct prng prng = seeded_prng();
    struct topics_model model = {.seen = {0}};
    for (int run = 0; run < 20; run++) {
        struct stage stage = stage_under(RULES_TOPICS, MODEL_MEMBERS);
        memset(model.said, 0, sizeof model.said);
        for (int step = 1; step <= 45; step++) {
            topics_model_step(&model, &stage, &prng);
            if (step % 5 == 0) stage_check_snapshot(&stage, prng_below(&prng, 120 * DAY_US));
            topics_model_check(&model, &stage);
        }
        stage_wait(&stage, 181 * DAY_US);
        assert_int_equal(machine_of(&stage)->setting.charged, 0);
        stage_end(&stage);
    }
    assert_true(model.seen[0] > 0 && model.seen[1] > 0 && model.seen[2] > 0);
}

/* Limits. */

static void topics_test_list_many(struct stage *stage, uint32_t member, uint32_t count) {
    for (uint32_t i = 0; i < count; i++) {
        char subject[16];
        (void)snprintf(subject, sizeof subject, "s%u", i);
        struct item item = topics_test_item(stage, TOPIC_THREATS, subject, "list", LISTED);
        book_item(stage->book, &item);
    }
    empty_block(stage, member);
}

static bool topics_test_is_settled(const struct stage *stage) {
    struct record_state record;
    world_state(stage->world, &record);
    assert_int_equal(record.settled_us < record.time_us,
                     machine_next_due_us(machine_of(stage)) == record.time_us + 1);
    return record.settled_us == record.time_us;
}

static void lost_weight_and_expiry_are_settled_in_steps(void **state) {
    (void)state;
    struct stage stage = stage_new(4);
    struct item reveal = {.kind = ITEM_REVEAL};
    for (uint32_t m = 0; m < 3; m++) topics_test_list_many(&stage, m, SETTLE_STEP + 10);
    assert_int_equal(stage_say(&stage, 2, make_ask("a canary", 2, MODE_POOL), &reveal.reveal.question), STATUS_OK);
    assert_int_equal(stage_say(&stage, 2, reveal, NULL), STATUS_WRONG_OPENING);
    stage_wait(&stage, 10);
    assert_int_equal(topics_test_topic(&stage, TOPIC_THREATS).listed, 11); /* the canary took one step */
    assert_false(topics_test_is_settled(&stage));
    stage_check_snapshot(&stage, 10);
    assert_int_equal(topics_test_topic(&stage, TOPIC_THREATS).listed, 0);
    assert_true(topics_test_is_settled(&stage));
    stage_wait(&stage, 181 * DAY_US);
    assert_int_equal(machine_subjects_count(machine_of(&stage)), 10);
    assert_false(topics_test_is_settled(&stage));
    stage_check_snapshot(&stage, 10);
    assert_int_equal(machine_next_due_us(machine_of(&stage)),
                     machine_time_us(machine_of(&stage)) + SUBJECTS_PULSE_US);
    stage_end(&stage);
}

static void an_empty_list_stays_fresh_on_rules_5(void **state) {
    (void)state;
    struct stage stage = stage_under(RULES_TOPICS, 4);
    assert_true(machine_next_due_us(machine_of(&stage)) == UINT64_MAX);
    stage_wait(&stage, 10);
    assert_int_equal(machine_next_due_us(machine_of(&stage)),
                     machine_time_us(machine_of(&stage)) + SUBJECTS_PULSE_US);
    stage_end(&stage);
}

static void a_full_state_still_replaces_retracts_and_votes(void **state) {
    (void)state;
    struct stage stage = stage_new(4);
    topics_test_list_many(&stage, 0, 13000);
    assert_int_equal(topics_test_report(&stage, 0, "s20000", LISTED), STATUS_STATE_FULL);
    assert_int_equal(topics_test_report(&stage, 0, "s1", -LISTED), STATUS_OK);
    topics_test_say(&stage, 3, topics_test_proposal("spam", 2));
    assert_int_equal(topics_test_report(&stage, 0, "s1000", 0), STATUS_OK);
    assert_int_equal(topics_test_report(&stage, 0, "s20000", LISTED), STATUS_OK);
    stage_check_snapshot(&stage, 0);
    stage_end(&stage);
}

static void a_flood_of_reports_displaces_only_its_authors_weakest(void **state) {
    (void)state;
    struct stage stage = stage_new(4);
    assert_int_equal(topics_test_report(&stage, 0, "a", 1), STATUS_OK);
    assert_int_equal(topics_test_report(&stage, 1, "a", LISTED), STATUS_OK);
    for (int i = 0; i < 2 * SUBJECT_VALUES_MAX; i++) {
        char name[16];
        (void)snprintf(name, sizeof name, "%d", i);
        struct item item = topics_test_item(&stage, TOPIC_THREATS, "a", name, 2);
        book_item(stage.book, &item);
    }
    empty_block(&stage, 1);
    assert_int_equal(topics_test_belief(&stage, topics_test_id(&stage, TOPIC_THREATS, "a")).items,
                     SUBJECT_VALUES_MAX + 1);
    stage_check_snapshot(&stage, 0);
    topics_test_say(&stage, 2, topics_test_item(&stage, TOPIC_THREATS, "a", "list", 0));
    stage_end(&stage);
}

static void a_removed_member_takes_its_reports_and_votes_along(void **state) {
    (void)state;
    struct stage stage = stage_new(5);
    for (uint32_t m = 2; m < 5; m++) assert_int_equal(topics_test_report(&stage, m, "a", LISTED), STATUS_OK);
    assert_int_equal(topics_test_report(&stage, 4, "b", LISTED), STATUS_OK);
    assert_int_equal(stage_say(&stage, 4, topics_test_proposal(TOPIC_THREATS, 1), NULL), STATUS_OK);
    topics_test_say(&stage, 4,
                    (struct item){.kind = ITEM_RECONFIGURE, .reconfigure = {.change = CHANGE_REMOVE, .member = 4}});
    topics_test_say(&stage, 2, topics_test_proposal(TOPIC_THREATS, 1));
    assert_int_equal(topics_test_topic(&stage, TOPIC_THREATS).listed, 0);
    assert_int_equal(topics_test_topic(&stage, TOPIC_THREATS).subjects, 1);
    stage_check_snapshot(&stage, 0);
    stage_end(&stage);
}

/* The move to rules 5. */

/* "a" and the second round of "b" have three listings each, and a family's questions lie behind them. */
static struct stage topics_test_under_rules_4(struct question_id ret_ids[3]) {
    struct stage stage = stage_under(4, 4);
    assert_int_equal(stage_say(&stage, 0, make_import_ask("a", 0), &ret_ids[0]), STATUS_OK);
    assert_int_equal(stage_say(&stage, 0, make_import_ask("b", 0), &ret_ids[2]), STATUS_OK);
    topics_test_say(&stage, 1, make_close(ret_ids[2]));
    assert_int_equal(stage_say(&stage, 0, make_import_ask("b", 1), &ret_ids[1]), STATUS_OK);
    for (int i = 0; i < 2; i++) {
        struct item ask = make_ask(i == 0 ? "first" : "second", 2, MODE_PANEL);
        ask.ask.family = slice_of_text("birds");
        topics_test_say(&stage, 1, ask);
        topics_test_say(&stage, 3, make_tell(ret_ids[i], "list", LISTED));
        assert_int_equal(topics_test_belief(&stage, ret_ids[i]).status, QUESTION_OPEN);
    }
    return stage;
}

static void imported_questions_become_subjects_with_verdicts(void **state) {
    (void)state;
    struct question_id ids[3];
    struct stage stage = topics_test_under_rules_4(ids);
    stage_wait(&stage, 100 * DAY_US);
    topics_test_say(
        &stage, 3,
        (struct item){.kind = ITEM_RECONFIGURE, .reconfigure = {.change = CHANGE_RULES, .rules = RULES_TOPICS}});
    topics_test_say(&stage, 1, (struct item){.kind = ITEM_CLOSE_FAMILY, .close_family = {slice_of_text("birds")}});
    assert_int_equal(topics_test_topic(&stage, TOPIC_THREATS).listed, 2);
    assert_true(topics_test_belief(&stage, ids[2]).is_closed);
    assert_int_equal(machine_question(machine_of(&stage), 2).number, 4);
    assert_null(machine_question(machine_of(&stage), 2).evidence);
    assert_int_equal(topics_test_report(&stage, 0, "b", 0), STATUS_OK);
    assert_int_equal(topics_test_belief(&stage, ids[1]).items, 2);
    stage_check_snapshot(&stage, 79 * DAY_US);
    assert_int_equal(topics_test_belief(&stage, ids[0]).status, QUESTION_DECIDED);
    stage_wait(&stage, 2 * DAY_US);
    assert_int_equal(machine_subjects_count(machine_of(&stage)), 0);
    stage_end(&stage);
}

static void a_successor_begins_with_the_list_of_what_was_imported(void **state) {
    (void)state;
    struct question_id ids[3];
    struct stage stage = topics_test_under_rules_4(ids);
    struct genesis heir;
    machine_heir(machine_of(&stage), &heir);
    machine_refound(machine_of(&stage), &heir);
    struct slice saved = world_save(stage.world);
    heir.after.state_bytes = saved.bytes;
    heir.after.state = snapshot_record_of(saved, heir.after.height).root;
    world_free(stage.world);
    stage.world = world_new(&heir, stage.book);
    assert_int_equal(machine_found(machine_of(&stage), saved), STATUS_OK);
    assert_int_equal(topics_test_topic(&stage, TOPIC_THREATS).listed, 2);
    free((void *)(uintptr_t)saved.data);
    stage_end(&stage);
}

static void a_damaged_snapshot_of_topics_is_refused_or_usable(void **state) {
    (void)state;
    struct stage stage = stage_new(4);
    struct prng prng = seeded_prng();
    topics_test_say(&stage, 1, topics_test_proposal("spam", 2));
    for (uint32_t m = 0; m < 3; m++) topics_test_list_many(&stage, m, 1 + m / 2);
    assert_true(stage_damage_snapshot(&stage, &prng, 450) > 100);
    stage_end(&stage);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_quorum_adopts_changes_and_ends_a_topic),
        cmocka_unit_test(old_and_withdrawn_votes_do_not_count),
        cmocka_unit_test(a_topic_keeps_its_hypotheses_and_its_marking),
        cmocka_unit_test(one_member_can_neither_close_nor_misname_a_subject),
        cmocka_unit_test(the_list_follows_from_the_current_reports_alone),
        cmocka_unit_test(lost_weight_and_expiry_are_settled_in_steps),
        cmocka_unit_test(an_empty_list_stays_fresh_on_rules_5),
        cmocka_unit_test(a_full_state_still_replaces_retracts_and_votes),
        cmocka_unit_test(a_flood_of_reports_displaces_only_its_authors_weakest),
        cmocka_unit_test(a_removed_member_takes_its_reports_and_votes_along),
        cmocka_unit_test(imported_questions_become_subjects_with_verdicts),
        cmocka_unit_test(a_successor_begins_with_the_list_of_what_was_imported),
        cmocka_unit_test(a_damaged_snapshot_of_topics_is_refused_or_usable),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
