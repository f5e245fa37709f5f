/* Reports and look-ups in the list of threats, for the tests that put one on a stage. Include cmocka first. */
#ifndef TESTS_MACHINE_LIST_STAGE_H
#define TESTS_MACHINE_LIST_STAGE_H

#include <stdio.h>

#include "machine/state.h"
#include "stage.h"

#define PLAIN  INT64_C(1386294361)
#define STRONG ITEM_LIMIT_QUANTA

static const struct report_marks no_marks;

static inline struct item_subject covers_test_name(const char *subject) {
    return (struct item_subject){slice_of_text(TOPIC_THREATS), slice_of_text(subject)};
}

static inline struct item covers_test_tell(const struct stage *stage, const char *subject, const char *source,
                                           int64_t ratio, struct report_marks marks) {
    struct item_subject name = covers_test_name(subject);
    struct question_id id;
    assert_int_equal(machine_subject_id(machine_of(stage), &name, &id), STATUS_OK);
    struct item item = make_tell(id, source, ratio);
    item.tell.subject = name;
    item.tell.marks = marks;
    return item;
}

static inline struct item covers_test_retract(const struct stage *stage, const char *subject, const char *source) {
    struct item item = make_retract(covers_test_tell(stage, subject, source, 0, no_marks).tell.question, source);
    item.retract.subject = covers_test_name(subject);
    return item;
}

static inline void covers_test_all(struct stage *stage, uint32_t from, uint32_t to, struct item item) {
    for (uint32_t m = from; m < to; m++) assert_int_equal(stage_say(stage, m, item, NULL), STATUS_OK);
}

static inline void covers_test_say(struct stage *stage, uint32_t from, uint32_t to, const char *subject,
                                   int64_t ratio) {
    covers_test_all(stage, from, to, covers_test_tell(stage, subject, "list", ratio, no_marks));
}

/* Executes what was put into the book as one batch of the member. */
static inline void covers_test_block(struct stage *stage, uint32_t member) {
    book_seal(stage->book, member, stage->now_us++, 0, NULL);
    world_block(stage->world, stage->book->count - 1, stage->book->count, NULL);
}

/* Of the addresses that are counted from 198.64.0.0. */
static inline const char *covers_test_address(uint32_t i) {
    static char text[24];
    (void)snprintf(text, sizeof text, "198.%u.%u.%u", 64 + (i >> 16), i >> 8 & 255, i & 255);
    return text;
}

static inline void covers_test_many(struct stage *stage, uint32_t member, uint32_t from, uint32_t to, int64_t ratio) {
    for (uint32_t i = from; i < to; i++) {
        struct item item = covers_test_tell(stage, covers_test_address(i), "list", ratio, no_marks);
        book_item(stage->book, &item);
    }
    covers_test_block(stage, member);
}

static inline struct machine_finding covers_test_find(const struct stage *stage, const char *subject) {
    struct item_subject name = covers_test_name(subject);
    struct machine_finding finding;
    assert_int_equal(machine_list_find(machine_of(stage), &name, &finding), STATUS_OK);
    return finding;
}

static inline enum list_place covers_test_place(const struct stage *stage, const char *subject) {
    return covers_test_find(stage, subject).place;
}

static inline struct machine_topic covers_test_topic(const struct stage *stage) {
    struct machine_topic topic;
    assert_int_equal(machine_find_topic(machine_of(stage), slice_of_text(TOPIC_THREATS), &topic), STATUS_OK);
    return topic;
}

static inline uint32_t covers_test_held(const struct stage *stage, uint32_t member) {
    return machine_objections_held(machine_of(stage), slice_of_text(TOPIC_THREATS), member);
}

static inline void covers_test_adopt(struct stage *stage, struct list_terms list) {
    struct item item = {.kind = ITEM_TOPIC, .topic.name = slice_of_text(TOPIC_THREATS)};
    topic_terms_threats(&item.topic.terms);
    item.topic.terms.list = list;
    covers_test_all(stage, 0, machine_of(stage)->setting.context.quorum, item);
}

static inline struct stage covers_test_within(uint32_t rules, uint32_t members, uint64_t budget) {
    struct stage stage = {.book = book_new(), .now_us = 1000};
    struct genesis genesis;
    world_genesis(members, budget, &genesis);
    genesis.rules = rules;
    stage.world = world_new_with_interval(&genesis, stage.book, SNAPSHOT_INTERVAL);
    return stage;
}

static inline struct stage covers_test_roomy(uint32_t rules, uint32_t members) {
    return covers_test_within(rules, members, UINT64_C(128) << 20);
}

#endif
