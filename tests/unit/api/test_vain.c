/* What was told in vain: bounded, by question, and the same after it was written and read. */
#include "api/vain.h"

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

static void ignored_test_add(struct vain *vain, uint32_t question, uint64_t seq, uint32_t index,
                             const char *observation) {
    struct question_id id = id_of(question);
    struct vain_item item = {.seq = seq, .index = index, .height = seq + 1, .why = STATUS_QUESTION_CLOSED};
    item.observation_bytes = (uint32_t)strlen(observation);
    memcpy(item.observation, observation, item.observation_bytes);
    vain_add(vain, &id, &item);
}

static const struct vain_question *ignored_test_find(const struct vain *vain, uint32_t question) {
    struct question_id id = id_of(question);
    return vain_find(vain, &id);
}

static bool is_called(const struct vain_item *item, const char *observation) {
    return slice_equal(slice_of(item->observation, item->observation_bytes), slice_of_text(observation));
}

static int ignored_test_set_up(void **state) {
    *state = calloc(2, sizeof(struct vain));
    return *state != NULL ? 0 : -1;
}

static int ignored_test_tear_down(void **state) {
    free(*state);
    return 0;
}

static void many_of_one_question_then_all_counted_and_the_newest_named(void **state) {
    struct vain *vain = *state;
    char name[32];
    assert_null(ignored_test_find(vain, 1));
    for (uint32_t i = 0; i < 9; i++) {
        (void)snprintf(name, sizeof name, "o%" PRIu32, i);
        ignored_test_add(vain, 1, 5 + i / 3, i % 3, name);
    }
    ignored_test_add(vain, 1, 7, 2, "o8"); /* executed again, as after a damaged height */
    ignored_test_add(vain, 1, 6, 0, "o3");
    assert_int_equal(ignored_test_find(vain, 1)->count, 9);
    assert_int_equal(ignored_test_find(vain, 1)->named, VAIN_NAMED);
    assert_true(is_called(&ignored_test_find(vain, 1)->newest[0], "o8"));
    assert_true(is_called(&ignored_test_find(vain, 1)->newest[VAIN_NAMED - 1], "o5"));
    assert_null(ignored_test_find(vain, 2));
}

static void more_questions_than_places_then_the_oldest_gives_way(void **state) {
    struct vain *vain = *state;
    for (uint32_t i = 0; i < VAIN_QUESTIONS; i++) ignored_test_add(vain, i, 10 + i, 0, "a");
    ignored_test_add(vain, 0, 5000, 0, "b"); /* now question 1 is the oldest */
    ignored_test_add(vain, VAIN_QUESTIONS, 5001, 0, "a");
    assert_null(ignored_test_find(vain, 1));
    assert_int_equal(ignored_test_find(vain, 0)->count, 2);
    assert_int_equal(ignored_test_find(vain, 2)->count, 1);
    assert_int_equal(ignored_test_find(vain, VAIN_QUESTIONS)->count, 1);
}

/* Hands all that changed in the first to the second, as a ledger does. */
static uint32_t carry_over(struct vain *from, struct vain *to) {
    uint32_t carried = 0;
    for (uint32_t number = vain_changed(from); number < VAIN_QUESTIONS; number = vain_changed(from), carried++) {
        uint8_t bytes[VAIN_BYTES];
        struct writer writer = writer_of(bytes, sizeof bytes);
        vain_put(from, number, &writer);
        assert_int_equal(writer_status(&writer), STATUS_OK);
        assert_int_equal(vain_take(to, number, writer_slice(&writer)), STATUS_OK);
    }
    return carried;
}

static void written_and_read_then_the_same(void **state) {
    struct vain *vain = *state, *other = vain + 1;
    char longest[OBSERVATION_BYTES_MAX + 1];
    memset(longest, 'x', OBSERVATION_BYTES_MAX);
    longest[OBSERVATION_BYTES_MAX] = '\0';
    for (uint32_t i = 0; i < VAIN_NAMED; i++) ignored_test_add(vain, 3, UINT64_MAX - 9, UINT32_MAX - 9 + i, longest);
    ignored_test_add(vain, 4, 1, 0, "a");
    assert_int_equal(carry_over(vain, other), 2);
    assert_int_equal(carry_over(vain, other), 0);
    assert_memory_equal(ignored_test_find(vain, 3), ignored_test_find(other, 3), sizeof(struct vain_question));
    assert_int_equal(ignored_test_find(other, 4)->count, 1);
    struct question_id id;
    assert_ptr_equal(vain_at(other, 1, 0, &id), &ignored_test_find(other, 4)->newest[0]);
    assert_null(vain_at(other, 1, 1, &id));
}

static void damaged_by_chance_then_refused_or_in_bounds(void **state) {
    struct vain *vain = *state;
    uint8_t bytes[VAIN_BYTES], damaged[VAIN_BYTES];
    struct writer writer = writer_of(bytes, sizeof bytes);
    struct prng prng = prng_seeded(1);
    uint32_t refused = 0;
    ignored_test_add(vain, 3, 1, 0, "first");
    ignored_test_add(vain, 3, 2, 0, "second");
    vain_put(vain, 0, &writer);
    for (int i = 0; i < 20000; i++) {
        struct vain *other = vain + 1;
        size_t size = 1 + prng_below(&prng, writer.bytes);
        memset(other, 0, sizeof *other);
        memcpy(damaged, bytes, writer.bytes);
        damaged[prng_below(&prng, size)] ^= (uint8_t)(1u << prng_below(&prng, 8));
        enum status status = vain_take(other, 0, slice_of(damaged, size));
        refused += status != STATUS_OK;
        assert_true(other->questions[0].named <= VAIN_NAMED &&
                    other->questions[0].named <= other->questions[0].count);
        if (status != STATUS_OK) assert_int_equal(other->taken, 0);
    }
    assert_true(refused > 10000);
    assert_int_equal(vain_take(vain, VAIN_QUESTIONS, writer_slice(&writer)), STATUS_BAD_VALUE);
    assert_int_equal(vain_take(vain, 1, writer_slice(&writer)), STATUS_DUPLICATE);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(many_of_one_question_then_all_counted_and_the_newest_named,
                                        ignored_test_set_up, ignored_test_tear_down),
        cmocka_unit_test_setup_teardown(more_questions_than_places_then_the_oldest_gives_way, ignored_test_set_up,
                                        ignored_test_tear_down),
        cmocka_unit_test_setup_teardown(written_and_read_then_the_same, ignored_test_set_up, ignored_test_tear_down),
        cmocka_unit_test_setup_teardown(damaged_by_chance_then_refused_or_in_bounds, ignored_test_set_up,
                                        ignored_test_tear_down),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
