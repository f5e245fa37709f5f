/* Tests of http/server/shares.h. */
#include "http/server/shares.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdlib.h>

#include <cmocka.h>

#include "http/http.h"

#define MEGABYTE    ((size_t)1024 * 1024)
#define MILLISECOND UINT64_C(1000000)

enum { SHARES_TEST_HELD_MAX = 1 << 16 };

static struct share_quotas quotas;
static struct share held[SHARES_TEST_HELD_MAX];
static size_t held_count;

static void shares_test_begin(uint32_t connections) {
    while (held_count > 0) share_leave(&held[--held_count]);
    for (size_t role = 0; role < SHARE_ROLES; role++) {
        const struct share_account *all = &quotas.quotas[role].all;
        assert_true(all->places == 0 && all->bytes == 0 && all->answers == NULL);
    }
    memset(&quotas, 0, sizeof quotas);
    shares_init(&quotas, connections, HTTP_BODY_BYTES_MAX);
}

static struct share *shares_test_join(enum share_role role, uint64_t key) {
    assert_true(held_count < SHARES_TEST_HELD_MAX);
    held[held_count] = share_join(&quotas, role, key, 0);
    return &held[held_count++];
}

static uint32_t shares_test_take_all(enum share_role role, uint64_t key) {
    uint32_t places = 0;
    while (shares_test_join(role, key)->has_place) places++;
    return places;
}

static void caller_takes_all_places_that_it_may_then_half_is_left(void **state) {
    (void)state;
    shares_test_begin(shares_connections_wanted());
    assert_int_equal(shares_test_take_all(SHARE_LIST, 1), HTTP_FOLLOWERS_MAX);
    assert_int_equal(shares_test_take_all(SHARE_LIST, 2), HTTP_FOLLOWERS_MAX / 2);
    assert_int_equal(shares_test_take_all(SHARE_READ, 1), HTTP_WAITING_MAX);
    assert_int_equal(shares_test_take_all(SHARE_STREAM, 1), HTTP_STREAMS_MAX);
    assert_int_equal(shares_test_take_all(SHARE_WRITE, 1), HTTP_WAITING_MAX);
    assert_int_equal(shares_test_take_all(SHARE_GUEST, 1), 0);
    shares_test_begin(16384 - HTTP_FILES_SPARED);
    assert_int_equal(shares_test_take_all(SHARE_STREAM, 1), HTTP_STREAMS_MAX);
}

static void everybody_else_takes_everything_then_writes_have_connections(void **state) {
    (void)state;
    for (uint32_t connections = 128; connections <= 32768; connections *= 2) {
        uint32_t taken = 0;
        shares_test_begin(connections);
        for (enum share_role role = SHARE_PUBLIC; role > SHARE_WRITE; role--)
            for (uint64_t key = 1; key <= 20; key++) taken += shares_test_take_all(role, key);
        assert_in_range(taken, 1, connections - connections / 8);
        assert_true(shares_test_join(SHARE_WRITE, 1)->has_place);
    }
}

static void answer_that_many_are_sent_then_it_counts_once(void **state) {
    static const char file;
    (void)state;
    shares_test_begin(shares_connections_wanted());
    for (uint64_t i = 0; i < 1000; i++)
        assert_true(share_hold_answer(shares_test_join(SHARE_LIST, i % 100), &file, 500 * MEGABYTE));
    assert_int_equal(quotas.quotas[SHARE_LIST].all.bytes, 500 * MEGABYTE);
}

static void caller_holds_many_answers_then_only_it_is_refused(void **state) {
    static const char files[64];
    size_t count = 0;
    (void)state;
    shares_test_begin(shares_connections_wanted());
    while (share_hold_answer(shares_test_join(SHARE_LIST, 1), &files[count], 8 * MEGABYTE)) count++;
    assert_int_equal(count * 8 * MEGABYTE, quotas.quotas[SHARE_LIST].bytes / 2);
    assert_true(share_hold_answer(shares_test_join(SHARE_LIST, 1), &files[count], SHARE_SMALL_BYTES));
    assert_true(share_hold_answer(shares_test_join(SHARE_LIST, 2), &files[count], 8 * MEGABYTE));
    assert_false(share_hold_answer(shares_test_join(SHARE_LIST, 1), &files[count], 8 * MEGABYTE));
    assert_false(share_hold_body(shares_test_join(SHARE_LIST, 1), 1));
    share_leave(&held[0]);
    share_leave(&held[1]);
    assert_true(share_hold_answer(shares_test_join(SHARE_LIST, 1), &files[count], 8 * MEGABYTE));
}

static void readers_hold_all_bodies_that_they_may_then_a_write_has_room(void **state) {
    (void)state;
    shares_test_begin(shares_connections_wanted());
    for (uint64_t key = 0; key < 100; key++)
        (void)share_hold_body(shares_test_join(SHARE_READ, key), HTTP_BODY_BYTES_MAX);
    assert_int_equal(quotas.quotas[SHARE_READ].all.bytes, quotas.quotas[SHARE_READ].bytes);
    assert_true(share_hold_body(shares_test_join(SHARE_WRITE, 1), HTTP_BODY_BYTES_MAX));
}

/* The percentage of 1,000 seconds that these callers get when they work whenever they may. */
static uint64_t shares_test_work(enum share_role role, uint64_t callers) {
    uint64_t worked = 0;
    shares_test_begin(shares_connections_wanted());
    for (uint64_t key = 0; key < callers; key++) (void)shares_test_join(role, key);
    for (uint64_t ms = 0; ms < 1000000; ms++) {
        const struct share *share = &held[worked % callers];
        if (!share_has_time(share, SHARE_LONG, ms * MILLISECOND)) continue;
        share_spend(share, SHARE_LONG, ms * MILLISECOND, (ms + 1) * MILLISECOND);
        worked++;
    }
    return worked / 10000;
}

static void callers_work_all_the_time_then_each_gets_its_part(void **state) {
    (void)state;
    assert_int_equal(shares_test_work(SHARE_READ, 1), 100);
    assert_int_equal(shares_test_work(SHARE_PUBLIC, 50), 25);
    assert_int_equal(shares_test_work(SHARE_LIST, 50), 50);
    assert_int_equal(shares_test_work(SHARE_LIST, 1), 25);
    assert_true(share_has_time(&held[0], SHARE_QUICK, 1000000 * MILLISECOND));
    assert_true(share_has_time(shares_test_join(SHARE_LIST, 7), SHARE_LONG, 1000000 * MILLISECOND));
}

static void more_callers_than_accounts_then_the_quota_holds(void **state) {
    (void)state;
    shares_test_begin(shares_connections_wanted());
    for (uint64_t key = 0; key < 10 * SHARE_ACCOUNTS_MAX; key++) (void)shares_test_join(SHARE_PUBLIC, key << 32);
    assert_in_range(quotas.quotas[SHARE_PUBLIC].all.places, HTTP_FOLLOWERS_MAX - 8, HTTP_FOLLOWERS_MAX);
    shares_test_begin(1);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(caller_takes_all_places_that_it_may_then_half_is_left),
        cmocka_unit_test(everybody_else_takes_everything_then_writes_have_connections),
        cmocka_unit_test(answer_that_many_are_sent_then_it_counts_once),
        cmocka_unit_test(caller_holds_many_answers_then_only_it_is_refused),
        cmocka_unit_test(readers_hold_all_bodies_that_they_may_then_a_write_has_room),
        cmocka_unit_test(callers_work_all_the_time_then_each_gets_its_part),
        cmocka_unit_test(more_callers_than_accounts_then_the_quota_holds),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
