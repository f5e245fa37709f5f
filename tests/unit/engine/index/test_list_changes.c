/* Tests of index/list_changes.h, with a stand-in for the machine: one list, whose entries are an array of supports. */
#include "index/list_changes.h"

#include <inttypes.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

#include <cmocka.h>

#include "../../seed.h"
#include "base/prng.h"
#include "machine/topic_reads.h"
#include "wire/lists/delta.h"

enum { SUBJECTS = 64, HEIGHTS = 400 };

static struct list_changes changes;
static uint64_t height;
static bool has_topic;
static uint8_t terms;
static uint8_t lists[HEIGHTS + 1][SUBJECTS]; /* by height; 0: no entry */

#define NAME slice_of_text("a")

// NOLINTBEGIN(bugprone-reserved-identifier,cert-dcl37-c,cert-dcl51-cpp): the linker's names.
__typeof__(machine_height) __wrap_machine_height;
__typeof__(machine_find_topic) __wrap_machine_find_topic;
__typeof__(machine_topic_next) __wrap_machine_topic_next;
__typeof__(machine_topic_proof) __wrap_machine_topic_proof;

uint64_t __wrap_machine_height(const struct machine *machine) {
    (void)machine;
    return height;
}

enum status __wrap_machine_find_topic(const struct machine *machine, struct slice name,
                                      struct machine_topic *ret_topic) {
    (void)machine;
    *ret_topic = (struct machine_topic){.record = {.name = name, .terms.mode = MODE_POOL}};
    return has_topic ? STATUS_OK : STATUS_UNKNOWN_TOPIC;
}

bool __wrap_machine_topic_next(const struct machine *machine, struct slice after, struct machine_topic *ret_topic) {
    return after.bytes == 0 && __wrap_machine_find_topic(machine, NAME, ret_topic) == STATUS_OK;
}

enum status __wrap_machine_topic_proof(const struct machine *machine, struct slice topic, struct writer *ret_record,
                                       struct trie_path *ret_path) {
    (void)machine, (void)topic;
    writer_put_u8(ret_record, terms);
    ret_path->count = 0;
    return STATUS_OK;
}
// NOLINTEND(bugprone-reserved-identifier,cert-dcl37-c,cert-dcl51-cpp)

static void changes_test_end_block(void) {
    if (++height < HEIGHTS) memcpy(lists[height + 1], lists[height], SUBJECTS);
    list_changes_end_block(&changes, NULL, height - 1);
    assert_true(changes.bytes <= LIST_CHANGES_BYTES_MAX);
}

/* A subject is its number, in as many digits. */
static void changes_test_set(uint32_t number, int digits, uint8_t support) {
    char text[SUBJECT_BYTES_MAX + 1];
    uint8_t *kept = &lists[height + 1][number];
    (void)snprintf(text, sizeof text, "%0*" PRIu32, digits, number);
    const struct record_belief belief = {.topic = NAME};
    const struct list_entry before = {slice_of_text(text), .support = *kept},
                            after = {before.subject, .support = support};
    const struct machine_change change = {&belief, .before = *kept > 0 ? &before : NULL,
                                          .after = support > 0 ? &after : NULL};
    list_changes_note(&changes, height + 1, &change);
    *kept = support;
}

static int changes_test_reset(void **state) {
    (void)state;
    list_changes_free(&changes);
    memset(lists, 0, sizeof lists);
    has_topic = true;
    height = 0;
    list_changes_end_block(&changes, NULL, 0);
    return 0;
}

static enum status changes_test_span(uint64_t since, struct list_span *ret_span) {
    return list_changes_span(&changes, NAME, since, height, ret_span);
}

/* The delta must turn the list of `from` into that of its height. */
static void changes_test_apply(const struct list_span *span, uint64_t from) {
    uint8_t copy[SUBJECTS];
    struct text text = {0};
    struct hash previous = {{0}};
    memcpy(copy, lists[from], SUBJECTS);
    list_changes_put(&changes, NAME, span, &text);
    text_put(&text, "", 1);
    struct slice rest = slice_of_text(strchr(strchr(text.data, '\n') + 1, '\n') + 1);
    assert_int_equal(span->has_news, rest.bytes > 0);
    while (rest.bytes > 0) {
        struct delta_change change;
        assert_int_equal(delta_next_change(&rest, &change), STATUS_OK);
        assert_true(memcmp(previous.bytes, change.key.bytes, HASH_BYTES) < 0);
        previous = change.key;
        copy[strtoul((const char *)change.subject.data, NULL, 10)] = (uint8_t)change.entry.support;
    }
    assert_memory_equal(copy, lists[span->height], SUBJECTS);
    text_free(&text);
}

static void random_changes_beyond_its_room_then_each_delta_fits_or_none_is_given(void **state) {
    const uint64_t seed = seed_of_run();
    unsigned missed = 0;
    (void)state;
    struct prng prng = prng_seeded(seed);
    while (height < HEIGHTS) {
        struct list_span span;
        for (uint64_t i = prng_below(&prng, 3) * 70; i > 0; i--)
            changes_test_set((uint32_t)prng_below(&prng, SUBJECTS), 300, (uint8_t)prng_below(&prng, 4));
        changes_test_end_block();
        missed += changes_test_span(0, &span) == STATUS_NOT_FOUND;
        uint64_t until = height - prng_below(&prng, 2),
                 since = until - prng_below(&prng, (until < 20 ? until : 20) + 1);
        assert_int_equal(list_changes_span(&changes, NAME, since, until, &span), STATUS_OK);
        assert_true(span.since <= since);
        changes_test_apply(&span, span.since + prng_below(&prng, until - span.since + 1));
    }
    assert_true(missed > 0);
}

static void block_with_too_many_changes_then_no_delta_crosses_it(void **state) {
    struct list_span span;
    (void)state;
    for (int digits = 2; digits <= 300; digits += 298) {
        for (uint32_t i = 0; i <= DELTA_CHANGES_MAX; i++)
            changes_test_set(0, digits, (uint8_t)(1 + (i + height) % 2));
        changes_test_end_block();
        assert_int_equal(changes_test_span(height - 1, &span), STATUS_NOT_FOUND);
        assert_int_equal(changes_test_span(height, &span), STATUS_OK);
    }
}

static void days_pass_then_a_large_journal_keeps_only_the_last(void **state) {
    struct list_span span;
    (void)state;
    for (uint32_t day = 1; day <= 12; day++) {
        for (uint32_t i = 0; i < (day < 4 ? 1 : 1000); i++) changes_test_set(0, 300, (uint8_t)(1 + (i + day) % 2));
        changes_test_end_block();
        list_changes_age(&changes, day * LIST_CHANGES_PERIOD_US);
        assert_int_equal(changes_test_span(0, &span), day < 4 ? STATUS_OK : STATUS_NOT_FOUND);
        assert_int_equal(changes_test_span(height - 1, &span), STATUS_OK);
        changes_test_apply(&span, height - 1);
        assert_true(changes.bytes / 2 < LIST_CHANGES_SMALL_BYTES);
    }
}

static void quiet_heights_then_followers_at_any_of_them_share_a_span(void **state) {
    struct list_span span;
    (void)state;
    changes_test_set(1, 2, 1);
    for (int i = 0; i < 5; i++) changes_test_end_block();
    assert_true(changes_test_span(4, &span) == STATUS_OK && span.since == 1 && !span.has_news);
    terms++;
    changes_test_end_block();
    assert_true(changes_test_span(3, &span) == STATUS_OK && span.since == 1 && span.has_news);
}

static void topic_ends_or_heights_are_skipped_then_nothing_before_is_told(void **state) {
    struct list_span span;
    (void)state;
    for (int i = 0; i < 3; i++) {
        has_topic = i != 1;
        changes_test_end_block();
    }
    assert_int_equal(changes_test_span(2, &span), STATUS_NOT_FOUND);
    assert_int_equal(changes_test_span(3, &span), STATUS_OK);
    height += 10;
    changes_test_end_block();
    assert_int_equal(changes_test_span(3, &span), STATUS_NOT_FOUND);
    list_changes_free(&changes);
    assert_int_equal(changes.bytes, 0);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup(random_changes_beyond_its_room_then_each_delta_fits_or_none_is_given,
                               changes_test_reset),
        cmocka_unit_test_setup(block_with_too_many_changes_then_no_delta_crosses_it, changes_test_reset),
        cmocka_unit_test_setup(days_pass_then_a_large_journal_keeps_only_the_last, changes_test_reset),
        cmocka_unit_test_setup(quiet_heights_then_followers_at_any_of_them_share_a_span, changes_test_reset),
        cmocka_unit_test_setup(topic_ends_or_heights_are_skipped_then_nothing_before_is_told, changes_test_reset),
    };
    return cmocka_run_group_tests_name("list_changes", tests, NULL, NULL);
}
