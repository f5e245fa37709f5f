/* The level of a member in its own lane, the raised threshold, and certificates that wait for it (docs/trust/protocol.md 6). */
#include <setjmp.h>
#include <stdarg.h>
#include <stdlib.h>

#include <cmocka.h>

#include "cluster.h"

#define SECOND_US UINT64_C(1000000)

static struct replica_reach level_test_reach_of(const struct test_cluster *cluster, uint32_t member) {
    struct replica_reach reach;
    replica_reach(cluster->nodes[member].replica, &reach);
    return reach;
}

static enum level committed(const struct test_cluster *cluster, uint32_t at, uint32_t member) {
    return machine_member(replica_machine(cluster->nodes[at].replica), member).level;
}

static struct threshold level_test_threshold_of(const struct test_cluster *cluster, uint32_t member) {
    return cluster_status(cluster, member).checkpoint.threshold;
}

/* Nothing is carried to or from member 3. */
static bool without_3(void *context, uint32_t from, uint32_t to, const struct frame *frame) {
    (void)context;
    (void)frame;
    return from != 3 && to != 3;
}

/* One absent member is an ordinary day: the rest certifies as before. */
static void member_falls_silent_then_the_others_certify_without_it(void **state) {
    (void)state;
    struct test_cluster *cluster = cluster_new(THRESHOLD_DEFAULT);
    struct question_id question = cluster_ask(cluster, 0, MODE_POOL, 1000);
    cluster->carries = without_3;
    cluster_run(cluster, 2 * SECOND_US);
    for (uint32_t m = 0; m < 3; m++) {
        struct replica_reach reach = level_test_reach_of(cluster, m);
        assert_int_equal(reach.level, LEVEL_DEGRADED);
        assert_int_equal(member_set_count(&reach.unreachable), 1);
        assert_true(member_set_has(&reach.unreachable, 3));
    }
    assert_int_equal(level_test_reach_of(cluster, 3).level, LEVEL_SEVERE);
    assert_int_equal(cluster_tell(cluster, 1, question, "seen"), STATUS_OK);
    cluster_run(cluster, SECOND_US);
    assert_int_equal(cluster_items(cluster, 0, question), 1);
    assert_int_equal(cluster_status(cluster, 0).certified_height, cluster_height(cluster, 0));
    assert_int_equal(threshold_compare(level_test_threshold_of(cluster, 0), THRESHOLD_DEFAULT), 0);
    cluster_free(cluster);
}

/* Nothing is carried to or from members 5 and 6. */
static bool without_5_and_6(void *context, uint32_t from, uint32_t to, const struct frame *frame) {
    (void)context;
    (void)frame;
    return from < 5 && to < 5;
}

/* Of seven, of whom two may be missing. */
static void two_fall_silent_then_levels_and_a_certificate_that_waits_for_them(void **state) {
    (void)state;
    enum { MEMBERS = 7, REST = 5 };
    static const struct threshold base = {7, 10}, above = {17, 20};
    struct test_cluster *cluster = cluster_new_with(base, MEMBERS, 0, NULL);
    struct question_id question = cluster_ask(cluster, 0, MODE_POOL, 1000);
    cluster->carries = without_5_and_6;
    cluster_run(cluster, 2 * SECOND_US);
    for (uint32_t m = 0; m < REST; m++) {
        assert_int_equal(level_test_reach_of(cluster, m).level, LEVEL_MAJOR);
        assert_int_equal(cluster->nodes[m].last[EVENT_LEVEL].level, LEVEL_MAJOR);
        for (uint32_t of = 0; of < REST; of++) assert_int_equal(committed(cluster, m, of), LEVEL_MAJOR);
        assert_int_equal(threshold_compare(level_test_threshold_of(cluster, m), above), 0);
        assert_int_equal(cluster->nodes[m].events[EVENT_THRESHOLD], 1);
    }
    /* Order goes on, certificates wait. */
    uint64_t certified = cluster_status(cluster, 0).certified_height;
    assert_int_equal(cluster_tell(cluster, 1, question, "seen"), STATUS_OK);
    cluster_run(cluster, 20 * SECOND_US);
    assert_int_equal(cluster_items(cluster, 0, question), 1);
    assert_int_equal(cluster_status(cluster, 0).certified_height, certified);
    struct replica_share share;
    replica_share(cluster->nodes[0].replica, certified + 1, &share);
    assert_int_equal(share.height, cluster_height(cluster, 0));
    assert_int_equal(share.needed, 6);
    assert_int_equal(member_set_count(&share.signers), REST);
    assert_int_equal(share.weight, REST * 65536);
    assert_int_equal(share.weight_total, MEMBERS * 65536);
    /* Their signatures come after the heal, without any new evidence. */
    cluster->carries = NULL;
    cluster_settle(cluster, 10 * SECOND_US);
    struct checkpoint checkpoint;
    struct checkpoint_signature signatures[MEMBERS_MAX];
    uint32_t count;
    assert_int_equal(replica_certified(cluster->nodes[0].replica, &checkpoint, signatures, &count), STATUS_OK);
    assert_in_range(count, 6, MEMBERS);
    assert_int_equal(threshold_compare(checkpoint.threshold, above), 0);
    assert_true(checkpoint.height > certified);
    cluster_run(cluster, 35 * SECOND_US);
    for (uint32_t m = 0; m < MEMBERS; m++) {
        assert_int_equal(level_test_reach_of(cluster, m).level, LEVEL_CONNECTED);
        assert_int_equal(threshold_compare(level_test_threshold_of(cluster, m), base), 0);
        assert_int_equal(committed(cluster, 0, m), LEVEL_CONNECTED);
    }
    cluster_settle(cluster, SECOND_US);
    cluster_free(cluster);
}

/* The group is idle again after the levels were told: no more than a few batches for each change. */
static void level_told_then_silence(void **state) {
    (void)state;
    struct test_cluster *cluster = cluster_new(THRESHOLD_DEFAULT);
    (void)cluster_ask(cluster, 0, MODE_POOL, 1000);
    cluster->carries = without_3;
    cluster_run(cluster, 5 * SECOND_US);
    uint64_t height = cluster_height(cluster, 0);
    uint64_t batches = cluster->frames[FRAME_BATCH];
    cluster_run(cluster, 60 * SECOND_US);
    assert_int_equal(cluster_height(cluster, 0), height);
    assert_int_equal(cluster->frames[FRAME_BATCH], batches);
    for (uint32_t m = 0; m < 3; m++) assert_int_equal(cluster_lane(cluster, m, m).tip.seq, m == 0 ? 2 : 1);
    /* The one that is alone has said severe, once or by way of major, and can't be heard. */
    assert_true(cluster_lane(cluster, 3, 3).tip.seq <= 2);
    cluster_free(cluster);
}

/* A restart forgets what was seen, but what was said stands for as long as it would have without. */
static void restart_at_a_level_then_it_falls_no_earlier(void **state) {
    (void)state;
    struct test_cluster *cluster = cluster_new(THRESHOLD_DEFAULT);
    (void)cluster_ask(cluster, 0, MODE_POOL, 1000);
    cluster->carries = without_3;
    cluster_run(cluster, 3 * SECOND_US);
    cluster->carries = NULL;
    cluster_run(cluster, 2 * SECOND_US);
    cluster_crash(cluster, 1);
    cluster_start(cluster, 1, MEMORY_WHOLE);
    cluster_run(cluster, 20 * SECOND_US);
    assert_int_equal(level_test_reach_of(cluster, 1).level, LEVEL_CONNECTED);
    assert_int_equal(committed(cluster, 0, 1), LEVEL_DEGRADED);
    cluster_run(cluster, 15 * SECOND_US);
    assert_int_equal(committed(cluster, 0, 1), LEVEL_CONNECTED);
    cluster_free(cluster);
}

/* One that hears nobody since it started has a grace; the others, who heard it once, have none. */
static void start_without_links_then_connected_until_the_grace_is_over(void **state) {
    (void)state;
    struct test_cluster *cluster = cluster_new(THRESHOLD_DEFAULT);
    (void)cluster_ask(cluster, 0, MODE_POOL, 1000);
    cluster_crash(cluster, 3);
    cluster->carries = without_3;
    cluster_start(cluster, 3, MEMORY_WHOLE);
    cluster_run(cluster, 9 * SECOND_US);
    assert_int_equal(level_test_reach_of(cluster, 3).level, LEVEL_CONNECTED);
    assert_int_equal(level_test_reach_of(cluster, 0).level, LEVEL_DEGRADED);
    cluster_run(cluster, 2 * SECOND_US);
    assert_int_equal(level_test_reach_of(cluster, 3).level, LEVEL_SEVERE);
    cluster_free(cluster);
}

/* Member 3 does not hear member 0 any more, but is heard by it. */
static bool not_from_0_to_3(void *context, uint32_t from, uint32_t to, const struct frame *frame) {
    (void)context;
    (void)frame;
    return from != 0 || to != 3;
}

static void one_direction_lost_then_one_level_and_no_raise(void **state) {
    (void)state;
    struct test_cluster *cluster = cluster_new(THRESHOLD_DEFAULT);
    struct question_id question = cluster_ask(cluster, 0, MODE_POOL, 1000);
    cluster->carries = not_from_0_to_3;
    cluster_run(cluster, 9 * SECOND_US); /* the others vouch for member 0, so it may be a stall */
    assert_int_equal(level_test_reach_of(cluster, 3).level, LEVEL_CONNECTED);
    cluster_run(cluster, 2 * SECOND_US);
    assert_int_equal(level_test_reach_of(cluster, 3).level, LEVEL_DEGRADED);
    assert_int_equal(level_test_reach_of(cluster, 0).level, LEVEL_CONNECTED);
    assert_int_equal(committed(cluster, 1, 3), LEVEL_DEGRADED);
    assert_int_equal(threshold_compare(level_test_threshold_of(cluster, 1), THRESHOLD_DEFAULT), 0);
    assert_int_equal(cluster_tell(cluster, 1, question, "seen"), STATUS_OK);
    cluster_run(cluster, SECOND_US);
    assert_int_equal(cluster_status(cluster, 1).certified_height, cluster_height(cluster, 1));
    cluster_free(cluster);
}

static void level_on_its_way_then_a_second_one_is_refused(void **state) {
    (void)state;
    struct test_cluster *cluster = cluster_new(THRESHOLD_DEFAULT);
    struct item item = {.kind = ITEM_LEVEL, .level = LEVEL_SEVERE};
    const struct slice none = slice_of(NULL, 0);
    assert_int_equal(cluster_submit(cluster, 2, &item, none), STATUS_OK);
    assert_int_equal(cluster_submit(cluster, 2, &item, none), STATUS_DUPLICATE);
    item.level = LEVEL_MAJOR;
    assert_int_equal(cluster_submit(cluster, 2, &item, none), STATUS_DUPLICATE);
    cluster_run(cluster, SECOND_US);
    assert_int_equal(committed(cluster, 0, 2), LEVEL_SEVERE);
    item.level = LEVEL_SEVERE;
    assert_int_equal(cluster_submit(cluster, 2, &item, none), STATUS_DUPLICATE);
    item.level = LEVEL_MAJOR;
    assert_int_equal(cluster_submit(cluster, 2, &item, none), STATUS_OK);
    cluster_free(cluster);
}

/* Its clock is an hour ahead or behind: it can tell from what the others date their batches, and they know that theirs are right. */
static void clock_an_hour_off_then_its_owner_knows(void **state) {
    (void)state;
    for (int way = -1; way <= 1; way += 2) {
        struct test_cluster *cluster = cluster_new(THRESHOLD_DEFAULT);
        struct question_id question = cluster_ask(cluster, 0, MODE_POOL, 1000);
        assert_false(level_test_reach_of(cluster, 0).knows_clocks);
        cluster->nodes[3].clock_us = way * 3600 * (int64_t)SECOND_US;
        cluster_run(cluster, SECOND_US);
        for (uint32_t m = 0; m < CLUSTER_MEMBERS; m++)
            assert_int_equal(cluster_tell(cluster, m, question, "seen"), STATUS_OK);
        cluster_run(cluster, SECOND_US);
        for (uint32_t m = 0; m < CLUSTER_MEMBERS; m++) {
            struct replica_reach reach = level_test_reach_of(cluster, m);
            int64_t wrong_us = m == 3 ? cluster->nodes[3].clock_us : 0;
            assert_true(reach.knows_clocks);
            assert_in_range(reach.clock_ahead_us - wrong_us, 0, CLUSTER_DELAY_US);
        }
        cluster_free(cluster);
    }
}

/* What a member brings that was away is old, and was asked for. */
static void old_batches_asked_for_then_they_say_nothing_of_clocks(void **state) {
    (void)state;
    struct test_cluster *cluster = cluster_new(THRESHOLD_DEFAULT);
    struct question_id question = cluster_ask(cluster, 0, MODE_POOL, 1000);
    cluster->carries = without_3;
    for (uint32_t m = 0; m < 3; m++) assert_int_equal(cluster_tell(cluster, m, question, "seen"), STATUS_OK);
    cluster_run(cluster, 60 * SECOND_US);
    cluster->carries = NULL;
    cluster_run(cluster, 5 * SECOND_US);
    assert_int_equal(cluster_items(cluster, 3, question), 3);
    struct replica_reach reach = level_test_reach_of(cluster, 3);
    if (reach.knows_clocks) assert_in_range(reach.clock_ahead_us, 0, CLUSTER_DELAY_US);
    cluster_free(cluster);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(member_falls_silent_then_the_others_certify_without_it),
        cmocka_unit_test(two_fall_silent_then_levels_and_a_certificate_that_waits_for_them),
        cmocka_unit_test(level_told_then_silence),
        cmocka_unit_test(restart_at_a_level_then_it_falls_no_earlier),
        cmocka_unit_test(start_without_links_then_connected_until_the_grace_is_over),
        cmocka_unit_test(one_direction_lost_then_one_level_and_no_raise),
        cmocka_unit_test(clock_an_hour_off_then_its_owner_knows),
        cmocka_unit_test(old_batches_asked_for_then_they_say_nothing_of_clocks),
        cmocka_unit_test(level_on_its_way_then_a_second_one_is_refused),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
