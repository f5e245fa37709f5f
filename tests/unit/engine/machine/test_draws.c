/* The draw of a group's spot check, block by block. Daemons take its steps too fast for a test of a cluster to come between them. */
#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>

#include <cmocka.h>

#include "codec/cbor.h"
#include "machine/state.h"
#include "stage.h"
#include "wire/juries/round.h"

enum { DRAWS_MEMBERS = 7, DRAWS_CASES = 20 };

static const struct open_check *draws_open_check(const struct stage *stage) {
    const struct open_check *open = machine_open_check(machine_of(stage), slice_of_text("t"));
    assert_non_null(open);
    return open;
}

static void draws_agree(struct stage *stage, struct item item) {
    const uint32_t quorum = machine_of(stage)->setting.context.quorum;
    for (uint32_t m = 0; m < quorum; m++) assert_int_equal(stage_say(stage, m, item, NULL), STATUS_OK);
}

static void draws_judge(struct stage *stage, uint32_t number) {
    char subject[16];
    (void)snprintf(subject, sizeof subject, "case %u", number);
    struct item item = {.kind = ITEM_TELL,
                        .tell = {.subject = {slice_of_text("t"), slice_of_text(subject)},
                                 .observation = slice_of_text(ROUND_VOTE),
                                 .is_value = true,
                                 .odds = 1,
                                 .loglik_count = 1}};
    assert_int_equal(machine_subject_id(machine_of(stage), &item.tell.subject, &item.tell.question), STATUS_OK);
    for (uint32_t m = 0; m < DRAWS_MEMBERS; m++) assert_int_equal(stage_say(stage, m, item, NULL), STATUS_OK);
}

/* The first member has opened a check. */
static struct stage draws_stage(uint32_t rules) {
    struct stage stage = stage_under(rules, DRAWS_MEMBERS);
    uint8_t names[CHECKERS_BYTES_MAX];
    struct writer writer = writer_of(names, sizeof names);
    struct item item = {.kind = ITEM_TOPIC, .topic.name = slice_of_text("t")};
    struct machine_topic jury;
    cbor_put_text(&writer, slice_of_text(machine_roster(machine_of(&stage))->names[0]));
    topic_terms_default(MODE_PANEL, &item.topic.terms);
    item.topic.terms.terms = (struct terms){.window_us = 600000000, .one_in = 10};
    item.topic.terms.jury.checkers = (struct checkers){1, writer_slice(&writer), CHECK_LIMIT_DEFAULT_US};
    draws_agree(&stage, item);
    for (uint32_t i = 0; i < DRAWS_CASES; i++) draws_judge(&stage, i);
    assert_int_equal(machine_find_topic(machine_of(&stage), slice_of_text("t"), &jury), STATUS_OK);
    item = (struct item){.kind = ITEM_CHECK,
                         .check = {.topic = slice_of_text("t"),
                                   .jury = jury.record.caseload.since_height,
                                   .number = 1,
                                   .step = CHECK_OPEN,
                                   .size = DRAWS_CASES,
                                   .value = slice_of(&(struct hash){{1}}, HASH_BYTES)}};
    assert_int_equal(stage_say(&stage, 0, item, NULL), STATUS_OK);
    return stage;
}

/* Returns the stage of the check afterwards. */
static enum check_stage draws_commit(struct stage *stage, uint32_t member) {
    const struct hash commitment = {{2}};
    const struct item item =
        group_check_item(&draws_open_check(stage)->record, CHECK_COMMIT, slice_of(&commitment, HASH_BYTES));
    assert_int_equal(stage_say(stage, member, item, NULL), STATUS_OK);
    return draws_open_check(stage)->record.stage;
}

/* Seven bear two liars, and six bear one. */
static void a_member_leaves_then_the_draw_spares_only_the_present_liars(void **state) {
    (void)state;
    for (uint32_t rules = RULES_SPOT_CHECKS; rules <= RULES_LASTING_CHECKS; rules++) {
        struct stage stage = draws_stage(rules);
        uint32_t committed = 0;
        draws_agree(&stage, (struct item){.kind = ITEM_RECONFIGURE,
                                          .reconfigure = {.change = CHANGE_REMOVE, .member = DRAWS_MEMBERS - 1}});
        stage_wait(&stage, 1);
        stage_check_snapshot(&stage, 1);
        while (draws_commit(&stage, ++committed) == CHECK_COMMITTING) continue;
        assert_int_equal(committed, rules < RULES_LASTING_CHECKS ? 3 : 4);
        stage_end(&stage);
    }
}

int main(void) {
    const struct CMUnitTest tests[] = {cmocka_unit_test(a_member_leaves_then_the_draw_spares_only_the_present_liars)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
