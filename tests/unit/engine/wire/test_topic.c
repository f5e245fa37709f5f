/* Tests of wire/terms.h, wire/topic.h and wire/later.h, and of the fields that they add to records. */
#include "wire/topic.h"

#include <setjmp.h>
#include <stdarg.h>

#include <cmocka.h>

#include "sample.h"

/* 7, ["x", null] */
static const struct later_fields two_later = {2, {(const uint8_t *)"\x07\x82\x61x\xf6", 5}};

static enum status topic_test_rewrite(void *context, struct slice bytes, struct writer *ret_again) {
    (void)context;
    return sample_rewrite_growing(bytes, ret_again);
}

/* Also empties the writer. */
static void topic_test_check_strict(struct writer *writer) {
    assert_int_equal(writer_status(writer), STATUS_OK);
    sample_check_strict(writer_slice(writer), topic_test_rewrite, NULL);
    writer->bytes = 0;
}

static struct record_belief topic_test_subject(void) {
    struct topic_terms threats;
    topic_terms_threats(&threats);
    return (struct record_belief){
        .title = slice_of_text("a"),
        .hypotheses_count = 2,
        .hypotheses = {threats.hypotheses[0], threats.hypotheses[1]},
        .mode = MODE_POOL,
        .threshold = {3, 4},
        .opening = OPENING_NONE,
        .about = {.subject = slice_of_text("a"), .lifetime_us = 1},
        .has_terms = true,
        .terms = threats.terms,
        .support = 3,
        .topic = slice_of_text("t"),
    };
}

static void records_have_one_encoding_with_and_without_later_fields(void **state) {
    uint8_t bytes[1024];
    struct writer writer = writer_of(bytes, sizeof bytes);
    struct prng prng = sample_prng();
    struct record_belief belief = topic_test_subject();
    struct record_topic topic = {.name = slice_of_text("a-1")};
    struct record_state block = {.height = 1, .has_topics = true};
    (void)state;
    topic_terms_threats(&topic.terms);
    for (uint32_t i = 0; i < 2 * MARKINGS; i++) {
        topic.terms.marking = (enum marking)(i % MARKINGS);
        topic.list = block.topics = sample_hash(&prng);
        topic.entries = block.settled_us = block.time_us = belief.terms.deadline_us = sample_u64(&prng);
        belief.is_disputed = i % 2 == 1;
        if (i == MARKINGS) topic.later = block.later = belief.later = two_later;
        record_topic_put(&writer, &topic);
        topic_test_check_strict(&writer);
        record_state_put(&writer, &block);
        topic_test_check_strict(&writer);
        record_belief_put(&writer, RECORD_QUESTION, &belief);
        topic_test_check_strict(&writer);
    }
}

static void only_an_open_subject_of_a_topic_can_be_disputed(void **state) {
    (void)state;
    for (uint32_t i = 0; i < 3; i++) {
        uint8_t bytes[1024];
        struct writer writer = writer_of(bytes, sizeof bytes);
        struct record_belief belief = topic_test_subject();
        enum record_kind kind;
        if (i == 1) belief.status = QUESTION_DECIDED;
        if (i == 2) belief.topic.bytes = 0;
        record_belief_put(&writer, RECORD_QUESTION, &belief);
        bytes[writer.bytes - 1] = 1;
        assert_int_equal(record_belief_read(writer_slice(&writer), &kind, &belief),
                         i == 0 ? STATUS_OK : STATUS_BAD_VALUE);
    }
}

static void each_term_is_read_at_its_limit_and_refused_beyond(void **state) {
    (void)state;
    for (uint32_t over = 0; over < 2; over++) {
        const int64_t most = PARAMETER_LIMIT_QUANTA + over;
        const struct terms rows[] = {
            {.cap = most, .decide_at = 1},
            {.cap = 1 - over, .decide_at = 1},
            {.cap = 1, .decide_at = most},
            {.cap = 1, .decide_at = 1 - over},
            {.cap = 1, .decide_at = 1, .prior = {most}},
            {.cap = 1, .decide_at = 1, .prior = {0, -most}},
            {.cap = 1, .decide_at = 1, .rho_thousandths = 1000 + over},
            {.cap = 1, .decide_at = 1, .min_margin = MEMBERS_MAX + over},
            {.cap = 1, .decide_at = 1, .min_support = MEMBERS_MAX + over},
            {.cap = 1, .decide_at = 1, .min_contributors = MEMBERS_MAX + over},
        };
        for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
            uint8_t bytes[TERMS_BYTES_MAX];
            struct writer writer = writer_of(bytes, sizeof bytes);
            struct terms read;
            terms_put(&writer, &rows[i], 2);
            struct reader reader = reader_of(writer_slice(&writer));
            assert_int_equal(terms_take(&reader, MODE_POOL, 2, &read), over ? STATUS_BAD_VALUE : STATUS_OK);
            if (!over) assert_memory_equal(&read, &rows[i], sizeof read);
        }
    }
}

static void the_largest_topic_fits_its_bound_and_more_later_bytes_are_refused(void **state) {
    static uint8_t bytes[RECORD_TOPIC_BYTES_MAX + 1], texts[HYPOTHESES_MAX][HYPOTHESIS_BYTES_MAX],
        zeros[LATER_BYTES_MAX + 1];
    const int64_t most = PARAMETER_LIMIT_QUANTA;
    struct record_topic read,
        topic = {.name = slice_of(texts[0], TOPIC_NAME_BYTES_MAX), .height = UINT64_MAX, .entries = UINT64_MAX};
    (void)state;
    topic.terms =
        (struct topic_terms){.hypotheses_count = HYPOTHESES_MAX, .mode = MODE_POOL, .lifetime_us = UINT64_MAX};
    topic.terms.terms = (struct terms){
        {0},         most,        most,       1000,       MEMBERS_MAX,
        MEMBERS_MAX, MEMBERS_MAX, UINT64_MAX, UINT64_MAX, {ACCURACY_VERDICTS_MAX, ACCURACY_VERDICTS_MAX},
        false,       0,           false};
    memset(texts, 'a', sizeof texts);
    for (uint32_t i = 0; i < HYPOTHESES_MAX; i++) {
        texts[i][i] = 'b';
        topic.terms.hypotheses[i] = slice_of(texts[i], HYPOTHESIS_BYTES_MAX);
        topic.terms.terms.prior[i] = most;
    }
    for (uint32_t over = 0; over < 2; over++) {
        struct writer writer = writer_of(bytes, RECORD_TOPIC_BYTES_MAX + over);
        topic.later = (struct later_fields){LATER_BYTES_MAX + over, slice_of(zeros, LATER_BYTES_MAX + over)};
        record_topic_put(&writer, &topic);
        assert_int_equal(record_topic_read(writer_slice(&writer), &read), over ? STATUS_TOO_LARGE : STATUS_OK);
    }
}

static void a_topic_has_a_plain_name_and_distinct_hypotheses(void **state) {
    static const char *const names[] = {"",    "1a",  "-a",  "A",
                                        "a_b", "a/b", "a b", "a23456789012345678901234567890123"};
    struct topic_terms terms;
    (void)state;
    assert_true(topic_name_valid(slice_of_text("a-345678901234567890123456789012")));
    for (size_t i = 0; i < sizeof names / sizeof *names; i++) assert_false(topic_name_valid(slice_of_text(names[i])));
    topic_terms_threats(&terms);
    terms.hypotheses[1] = terms.hypotheses[0];
    assert_int_equal(topic_terms_valid(&terms), STATUS_DUPLICATE);
    terms.hypotheses_count = 1;
    assert_int_equal(topic_terms_valid(&terms), STATUS_BAD_VALUE);
}

static void an_entry_has_one_spelling(void **state) {
    static const char *const good[] = {"a\t0\t0\tfree\tby=0", "a.b\t0\t2\tdisputed\tby=256\tbelow=decided,2,3\tlater",
                                       "a\t63\t256\tdecided", "\"a\"; {b}\t0\t0\tdisputed",
                                       "a\t0\t2\tdecided\tx\ty z"};
    static const char *const bad[] = {
        "",
        "a",
        "a\t0\t2",
        "\t0\t2\tdecided",
        "a\t64\t2\tdecided",
        "a\t0\t257\tdecided",
        "a\t1\t2\tdisputed",
        "a\t00\t2\tdecided",
        "a\t0\t2\topen",
        "a\t0\t2\tdecided\t",
        "a\t0\t2\tdecided\t\r",
        "a\nb\t0\t2\tdecided",
        "\xff\t0\t2\tdecided",
        "a\t0\t0\tfree",
        "a\t1\t0\tfree\tby=0",
        "a\t0\t2\tdecided\tby=257",
        "a\t0\t2\tdecided\tby=03",
        "a\t0\t2\tdecided\tby=3\tbelow=",
        "a\t0\t2\tdecided\tby=3\tbelow=free,0",
        "a\t0\t2\tdecided\tby=3\tbelow=free,0,257",
        "a\t0\t2\tdecided\tby=3\tbelow=free,0,0,0",
    };
    struct list_entry entry;
    (void)state;
    for (size_t i = 0; i < sizeof good / sizeof *good; i++) {
        assert_int_equal(list_entry_read(slice_of_text(good[i]), &entry), STATUS_OK);
        sample_require_strict(slice_of_text(good[i]), topic_test_rewrite, NULL);
    }
    for (size_t i = 0; i < sizeof bad / sizeof *bad; i++)
        assert_int_not_equal(list_entry_read(slice_of_text(bad[i]), &entry), STATUS_OK);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(records_have_one_encoding_with_and_without_later_fields),
        cmocka_unit_test(only_an_open_subject_of_a_topic_can_be_disputed),
        cmocka_unit_test(each_term_is_read_at_its_limit_and_refused_beyond),
        cmocka_unit_test(the_largest_topic_fits_its_bound_and_more_later_bytes_are_refused),
        cmocka_unit_test(a_topic_has_a_plain_name_and_distinct_hypotheses),
        cmocka_unit_test(an_entry_has_one_spelling),
    };
    return cmocka_run_group_tests_name("topic", tests, NULL, NULL);
}
