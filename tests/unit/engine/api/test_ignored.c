/* What was told in vain: bounded, by question, and the same after it was written and read. */
#include "api/ignored.h"

#include <inttypes.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

#include <cmocka.h>

#include "base/prng.h"

static struct question_id id_of(uint32_t number) {
    struct question_id id = {{0}};
    memcpy(id.bytes, &number, sizeof number);
    id.bytes[QUESTION_ID_BYTES - 1] = 7;
    return id;
}

static void ignored_test_add(struct ignored *ignored, uint32_t question, uint64_t seq, uint32_t index,
                             const char *observation) {
    struct question_id id = id_of(question);
    struct ignored_item item = {.seq = seq, .index = index, .height = seq + 1, .why = STATUS_QUESTION_CLOSED};
    item.observation_bytes = (uint32_t)strlen(observation);
    memcpy(item.observation, observation, item.observation_bytes);
    ignored_add(ignored, &id, &item);
}

static const struct ignored_question *ignored_test_find(const struct ignored *ignored, uint32_t question) {
    struct question_id id = id_of(question);
    return ignored_find(ignored, &id);
}

static bool is_called(const struct ignored_item *item, const char *observation) {
    return slice_equal(slice_of(item->observation, item->observation_bytes), slice_of_text(observation));
}

static int ignored_test_set_up(void **state) {
    *state = calloc(2, sizeof(struct ignored));
    return *state != NULL ? 0 : -1;
}

static int ignored_test_tear_down(void **state) {
    free(*state);
    return 0;
}

static void many_of_one_question_then_all_counted_and_the_newest_named(void **state) {
    struct ignored *ignored = *state;
    char name[32];
    assert_null(ignored_test_find(ignored, 1));
    for (uint32_t i = 0; i < 9; i++) {
        (void)snprintf(name, sizeof name, "o%" PRIu32, i);
        ignored_test_add(ignored, 1, 5 + i / 3, i % 3, name);
    }
    ignored_test_add(ignored, 1, 7, 2, "o8"); /* executed again, as after a damaged height */
    ignored_test_add(ignored, 1, 6, 0, "o3");
    assert_int_equal(ignored_test_find(ignored, 1)->count, 9);
    assert_int_equal(ignored_test_find(ignored, 1)->named, IGNORED_NAMED);
    assert_true(is_called(&ignored_test_find(ignored, 1)->newest[0], "o8"));
    assert_true(is_called(&ignored_test_find(ignored, 1)->newest[IGNORED_NAMED - 1], "o5"));
    assert_null(ignored_test_find(ignored, 2));
}

static void more_questions_than_places_then_the_oldest_gives_way(void **state) {
    struct ignored *ignored = *state;
    for (uint32_t i = 0; i < IGNORED_QUESTIONS; i++) ignored_test_add(ignored, i, 10 + i, 0, "a");
    ignored_test_add(ignored, 0, 5000, 0, "b"); /* now question 1 is the oldest */
    ignored_test_add(ignored, IGNORED_QUESTIONS, 5001, 0, "a");
    assert_null(ignored_test_find(ignored, 1));
    assert_int_equal(ignored_test_find(ignored, 0)->count, 2);
    assert_int_equal(ignored_test_find(ignored, 2)->count, 1);
    assert_int_equal(ignored_test_find(ignored, IGNORED_QUESTIONS)->count, 1);
}

/* Hands all that changed in the first to the second, as a ledger does. */
static uint32_t carry_over(struct ignored *from, struct ignored *to) {
    uint32_t carried = 0;
    for (uint32_t number = ignored_changed(from); number < IGNORED_QUESTIONS;
         number = ignored_changed(from), carried++) {
        uint8_t bytes[IGNORED_BYTES];
        struct writer writer = writer_of(bytes, sizeof bytes);
        ignored_put(from, number, &writer);
        assert_int_equal(writer_status(&writer), STATUS_OK);
        assert_int_equal(ignored_take(to, number, writer_slice(&writer)), STATUS_OK);
    }
    return carried;
}

static void written_and_read_then_the_same(void **state) {
    struct ignored *ignored = *state, *other = ignored + 1;
    char longest[OBSERVATION_BYTES_MAX + 1];
    memset(longest, 'x', OBSERVATION_BYTES_MAX);
    longest[OBSERVATION_BYTES_MAX] = '\0';
    for (uint32_t i = 0; i < IGNORED_NAMED; i++)
        ignored_test_add(ignored, 3, UINT64_MAX - 9, UINT32_MAX - 9 + i, longest);
    ignored_test_add(ignored, 4, 1, 0, "a");
    assert_int_equal(carry_over(ignored, other), 2);
    assert_int_equal(carry_over(ignored, other), 0);
    assert_memory_equal(ignored_test_find(ignored, 3), ignored_test_find(other, 3), sizeof(struct ignored_question));
    assert_int_equal(ignored_test_find(other, 4)->count, 1);
    struct question_id id;
    assert_ptr_equal(ignored_at(other, 1, 0, &id), &ignored_test_find(other, 4)->newest[0]);
    assert_null(ignored_at(other, 1, 1, &id));
}

static void damaged_by_chance_then_refused_or_in_bounds(void **state) {
    struct ignored *ignored = *state;
    uint8_t bytes[IGNORED_BYTES], damaged[IGNORED_BYTES];
    struct writer writer = writer_of(bytes, sizeof bytes);
    struct prng prng = prng_seeded(1);
    uint32_t refused = 0;
    ignored_test_add(ignored, 3, 1, 0, "first");
    ignored_test_add(ignored, 3, 2, 0, "second");
    ignored_put(ignored, 0, &writer);
    for (int i = 0; i < 20000; i++) {
        struct ignored *other = ignored + 1;
        size_t size = 1 + prng_below(&prng, writer.bytes);
        memset(other, 0, sizeof *other);
        memcpy(damaged, bytes, writer.bytes);
        damaged[prng_below(&prng, size)] ^= (uint8_t)(1u << prng_below(&prng, 8));
        enum status status = ignored_take(other, 0, slice_of(damaged, size));
        refused += status != STATUS_OK;
        assert_true(other->questions[0].named <= IGNORED_NAMED &&
                    other->questions[0].named <= other->questions[0].count);
        if (status != STATUS_OK) assert_int_equal(other->taken, 0);
    }
    assert_true(refused > 10000);
    assert_int_equal(ignored_take(ignored, IGNORED_QUESTIONS, writer_slice(&writer)), STATUS_BAD_VALUE);
    assert_int_equal(ignored_take(ignored, 1, writer_slice(&writer)), STATUS_DUPLICATE);
}

static bool ignored_test_may_have(const struct ignored *ignored, uint32_t question, uint64_t seq, uint32_t index) {
    struct question_id id = id_of(question);
    return ignored_may_have(ignored, &id, seq, index);
}

static void an_item_is_ruled_out_only_if_nothing_was_forgotten_around_it(void **state) {
    struct ignored *ignored = *state;
    for (uint32_t i = 1; i <= IGNORED_NAMED; i++) ignored_test_add(ignored, 0, 5, 2 * i, "o");
    for (uint32_t i = 0; i < 20; i++)
        assert_int_equal(ignored_test_may_have(ignored, 0, 5, i), i % 2 == 0 && i >= 2 && i <= 2 * IGNORED_NAMED);
    ignored_test_add(ignored, 0, 6, 0, "o");
    assert_true(ignored_test_may_have(ignored, 0, 5, 2) && ignored_test_may_have(ignored, 0, 5, 3));
    assert_false(ignored_test_may_have(ignored, 0, 5, 5) || ignored_test_may_have(ignored, 1, 5, 2));
    for (uint32_t question = 1; question <= IGNORED_QUESTIONS; question++)
        ignored_test_add(ignored, question, 6 + question / 2, question, "o");
    assert_null(ignored_test_find(ignored, 0));
    assert_true(ignored_test_may_have(ignored, 0, 6, 0));
    assert_false(ignored_test_may_have(ignored, 0, 7, 0));
    ignored_test_add(ignored, 0, 9999, 0, "o");
    assert_true(ignored_test_may_have(ignored, 0, 6, 0));
    assert_false(ignored_test_may_have(ignored, 0, 9998, 0));
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(many_of_one_question_then_all_counted_and_the_newest_named,
                                        ignored_test_set_up, ignored_test_tear_down),
        cmocka_unit_test_setup_teardown(more_questions_than_places_then_the_oldest_gives_way, ignored_test_set_up,
                                        ignored_test_tear_down),
        cmocka_unit_test_setup_teardown(an_item_is_ruled_out_only_if_nothing_was_forgotten_around_it,
                                        ignored_test_set_up, ignored_test_tear_down),
        cmocka_unit_test_setup_teardown(written_and_read_then_the_same, ignored_test_set_up, ignored_test_tear_down),
        cmocka_unit_test_setup_teardown(damaged_by_chance_then_refused_or_in_bounds, ignored_test_set_up,
                                        ignored_test_tear_down),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
