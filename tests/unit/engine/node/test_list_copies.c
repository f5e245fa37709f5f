/* Tests of node/list_copies.h, with a stand-in for the machine's list. */
#include "node/list_copies.h"

#include <setjmp.h>
#include <stdarg.h>

#include <cmocka.h>

#include "machine/topic_reads.h"

static uint32_t version;
static uint32_t walks;
static uint64_t now_ms, walk_ms;
static struct list_copies copies;

// NOLINTBEGIN(bugprone-reserved-identifier,cert-dcl37-c,cert-dcl51-cpp): the linker's names.
__typeof__(uv_hrtime) __wrap_uv_hrtime;
__typeof__(machine_find_topic) __wrap_machine_find_topic;
__typeof__(machine_list_each) __wrap_machine_list_each;
__typeof__(machine_room) __wrap_machine_room;

uint64_t __wrap_uv_hrtime(void) { return now_ms * 1000000; }

enum status __wrap_machine_find_topic(const struct machine *machine, struct slice name,
                                      struct machine_topic *ret_topic) {
    (void)machine;
    *ret_topic = (struct machine_topic){.record = {.name = name, .list = {{(uint8_t)version}}, .entries = 1}};
    return STATUS_OK;
}

enum status __wrap_machine_list_each(const struct machine *machine, struct slice topic, machine_list_visit *visit,
                                     void *context) {
    (void)machine;
    walks++;
    now_ms += walk_ms;
    visit(context, &(struct list_entry){.subject = topic, .support = version}, NULL);
    return STATUS_OK;
}

struct machine_room __wrap_machine_room(const struct machine *machine, uint32_t member) {
    (void)machine;
    (void)member;
    return (struct machine_room){.budget = STATE_BYTES_DEFAULT};
}
// NOLINTEND(bugprone-reserved-identifier,cert-dcl37-c,cert-dcl51-cpp)

static enum status copies_test_get(struct http_list **ret_list) {
    return list_copies_get(&copies, NULL, slice_of_text("a"), ret_list);
}

static int copies_test_reset(void **state) {
    (void)state;
    list_copies_free(&copies);
    walk_ms = walks = version = 0;
    return 0;
}

static void an_unchanged_list_is_copied_again_only_after_nobody_asked(void **state) {
    struct http_list *list;
    (void)state;
    for (uint32_t i = 0; i <= 10; i++) {
        now_ms += i < 10 ? 59000 : 61000;
        list_copies_expire(&copies);
        assert_int_equal(copies_test_get(&list), STATUS_OK);
        assert_int_equal(walks, i < 10 ? 1 : 2);
    }
}

static void slow_callers_keep_their_lists_but_only_so_many(void **state) {
    struct http_list *held[LIST_COPIES_MAX], *list;
    (void)state;
    for (version = 0; version < LIST_COPIES_MAX; version++) {
        assert_int_equal(copies_test_get(&held[version]), STATUS_OK);
        held[version]->holders++;
    }
    assert_int_equal(copies_test_get(&list), STATUS_BUSY);
    http_list_release(held[0]);
    assert_int_equal(copies_test_get(&list), STATUS_OK);
    list_copies_free(&copies);
    assert_true(slice_equal(slice_of(held[7]->lines, held[7]->bytes), slice_of_text("entry a\t0\t7\tdecided\n")));
    for (uint32_t i = 1; i < LIST_COPIES_MAX; i++) http_list_release(held[i]);
}

static void downloads_of_outdated_lists_take_no_room(void **state) {
    struct http_list *held[2 * LIST_COPIES_MAX];
    (void)state;
    for (version = 0; version < 2 * LIST_COPIES_MAX; version++) {
        assert_int_equal(copies_test_get(&held[version]), STATUS_OK);
        held[version]->holders++;
        held[version]->downloads++;
    }
    list_copies_free(&copies);
    for (uint32_t i = 0; i < 2 * LIST_COPIES_MAX; i++) http_list_release(held[i]);
}

static void copying_a_changing_list_takes_a_bounded_share_of_the_time(void **state) {
    struct http_list *list;
    (void)state;
    for (walk_ms = 10; walk_ms <= 1000; walk_ms *= 10) {
        walks = 0;
        for (uint64_t end_ms = now_ms + 1000000; now_ms < end_ms; now_ms += 10)
            if (copies_test_get(&list) == STATUS_OK) version++;
        assert_in_range(walks * walk_ms, 95000, walk_ms < 1000 ? 105000 : 340000);
    }
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_teardown(an_unchanged_list_is_copied_again_only_after_nobody_asked, copies_test_reset),
        cmocka_unit_test_teardown(slow_callers_keep_their_lists_but_only_so_many, copies_test_reset),
        cmocka_unit_test_teardown(downloads_of_outdated_lists_take_no_room, copies_test_reset),
        cmocka_unit_test_teardown(copying_a_changing_list_takes_a_bounded_share_of_the_time, copies_test_reset),
    };
    return cmocka_run_group_tests_name("list_copies", tests, NULL, NULL);
}
