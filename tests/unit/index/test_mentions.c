/* The index of mentions against a plain scan of the batches. */
#include "index/mentions.h"

#include <inttypes.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stdlib.h>

#include <cmocka.h>

#include "base/prng.h"

enum { LANES = 2, BATCHES = 40, ITEMS = 6, QUESTIONS = 12, RESTART = 25 };

static struct mentions mentions;
static struct {
    struct item items[ITEMS];
    uint32_t count;
    uint32_t questions; /* a set */
} batches[LANES][BATCHES + 1];

/* Many share a slot of `recent`. */
static struct question_id mentions_test_id(uint32_t question) {
    return (struct question_id){{(uint8_t)(question % 2), 0, (uint8_t)question}};
}

static struct item mentions_test_item(enum item_kind kind, uint32_t question) {
    struct question_id id = mentions_test_id(question);
    if (kind == ITEM_CLOSE) return (struct item){.kind = kind, .close = {id}};
    if (kind == ITEM_RETRACT)
        return (struct item){.kind = kind, .retract = {.question = id, .observation = slice_of_text("o")}};
    return (struct item){.kind = kind,
                         .tell = {.question = id, .observation = slice_of_text("o"), .loglik_count = 1}};
}

static void mentions_test_execute(struct prng *prng, uint32_t member, uint64_t seq) {
    struct item *items = batches[member][seq].items;
    uint32_t count = batches[member][seq].count = (uint32_t)prng_below(prng, ITEMS + 1);
    batches[member][seq].questions = 0;
    for (uint32_t i = 0; i < count; i++) {
        uint32_t question = (uint32_t)prng_below(prng, QUESTIONS);
        items[i] = mentions_test_item((enum item_kind)prng_between(prng, ITEM_TELL, ITEM_CLOSE), question);
        if (items[i].kind != ITEM_CLOSE) batches[member][seq].questions |= 1u << question;
    }
    if (seq < RESTART) return;
    mentions_note_executed(&mentions, member, seq, items, count / 2);
    mentions_note_executed(&mentions, member, seq, items + count / 2, count - count / 2);
}

static void mentions_test_read(uint32_t member, uint64_t seq) {
    uint8_t body[ITEMS * 64];
    struct writer writer = writer_of(body, sizeof body);
    uint32_t count = batches[member][seq].count;
    for (uint32_t i = 0; i < count; i++) item_put(&writer, &batches[member][seq].items[i]);
    mentions_note_read(&mentions, member, seq, (struct item_cursor){reader_of(writer_slice(&writer)), count});
}

/* Walks like a page, and returns how many batches it read in vain. */
static unsigned mentions_test_walk(struct prng *prng, uint32_t member, uint64_t seq, uint64_t last) {
    uint32_t question = (uint32_t)prng_below(prng, QUESTIONS);
    struct question_id id = mentions_test_id(question);
    unsigned in_vain = 0;
    while (seq <= last) {
        uint64_t next = mentions_skip(&mentions, member, seq, &id);
        assert_in_range(next, seq, BATCHES + 1);
        if (next == seq) {
            in_vain += (batches[member][seq].questions >> question & 1) == 0;
            mentions_test_read(member, seq++);
        }
        for (; seq < next; seq++) assert_false(batches[member][seq].questions >> question & 1);
    }
    return in_vain;
}

static void any_readers_then_nothing_missed_and_no_second_scan(void **state) {
    const char *given = getenv("SEED");
    uint64_t seed = given != NULL ? strtoull(given, NULL, 10) : 1;
    struct prng prng = prng_seeded(seed);
    (void)state;
    print_message("SEED=%" PRIu64 "\n", seed);
    for (int round = 0; round < 500; round++) {
        for (uint32_t i = 0; i < LANES * BATCHES; i++) mentions_test_execute(&prng, i % LANES, 1 + i / LANES);
        for (uint32_t i = 0; i < 8; i++)
            (void)mentions_test_walk(&prng, i % LANES, 1 + prng_below(&prng, BATCHES), prng_below(&prng, BATCHES));
        for (uint32_t member = 0; member < LANES; member++) {
            assert_int_equal(mentions_test_walk(&prng, member, RESTART, BATCHES), 0);
            (void)mentions_test_walk(&prng, member, 1, BATCHES);
            assert_int_equal(mentions_test_walk(&prng, member, 1, BATCHES), 0);
        }
        mentions_free(&mentions);
        assert_int_equal(mentions.bytes[MENTIONS_EXECUTED] + mentions.bytes[MENTIONS_READ], 0);
    }
}

static void endless_lane_then_memory_and_work_are_bounded(void **state) {
    const uint64_t last = MENTIONS_BYTES_MAX / 16 + 1000;
    const struct question_id id = mentions_test_id(0);
    (void)state;
    mentions_note_executed(&mentions, 0, 1, NULL, 0);
    for (uint64_t seq = 1; seq <= last; seq++) {
        mentions_note_executed(&mentions, 1, seq, NULL, 0);
        mentions_note_read(&mentions, 2, seq, (struct item_cursor){.left = 0});
    }
    assert_int_equal(mentions_skip(&mentions, 0, 1, &id), 2);
    assert_int_equal(mentions_skip(&mentions, 1, 1, &id), 1);
    assert_int_equal(mentions_skip(&mentions, 1, last, &id), last + 1);
    assert_int_equal(mentions_skip(&mentions, 2, 1, &id), 1 + MENTIONS_SKIP_WORK);
    assert_int_equal(mentions_skip(&mentions, 2, last, &id), last);
    mentions_free(&mentions);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(any_readers_then_nothing_missed_and_no_second_scan),
        cmocka_unit_test(endless_lane_then_memory_and_work_are_bounded),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
