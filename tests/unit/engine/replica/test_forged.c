/* Signatures that do not hold: a member that sends many of them is not listened to for a while. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "cluster.h"

static struct replica_peer peer_of(const struct test_cluster *cluster, uint32_t member) {
    struct replica_peer peer;
    replica_peer(cluster->nodes[0].replica, member, &peer);
    return peer;
}

/* Each another vote, of a view that is kept, with a signature of nobody. Returns how many were looked at. */
static uint64_t send_garbage(struct test_cluster *cluster, uint32_t from, uint32_t count) {
    uint64_t before = peer_of(cluster, from).forged;
    struct frame frame = {.type = FRAME_VOTE, .vote = {.kind = VOTE_NOTARIZE, .member = from}};
    frame.vote.view = cluster_status(cluster, 0).view;
    for (uint32_t i = 0; i < count; i++) {
        frame.vote.block = (struct hash){{(uint8_t)i, (uint8_t)(i >> 8), 1}};
        cluster_inject(cluster, 0, from, &frame);
    }
    return peer_of(cluster, from).forged - before;
}

static struct test_cluster *forged_test_calm(struct question_id *ret_question) {
    struct test_cluster *cluster = cluster_new(THRESHOLD_DEFAULT);
    *ret_question = cluster_ask(cluster, 0, MODE_POOL, 1000);
    cluster_settle(cluster, 5000000);
    cluster_run(cluster, 1000000);
    return cluster;
}

static void garbage_without_end_then_hardly_any_of_it_is_verified(void **state) {
    (void)state;
    struct question_id question;
    struct test_cluster *cluster = forged_test_calm(&question);
    assert_int_equal(send_garbage(cluster, 3, 10000), FORGED_BURST + 1);
    assert_true(peer_of(cluster, 3).is_ignored);
    assert_int_equal(cluster->nodes[0].events[EVENT_PEER_IGNORED], 1);
    assert_false(peer_of(cluster, 2).is_ignored);
    assert_int_equal(cluster_tell(cluster, 1, question, "the others go on"), STATUS_OK);
    cluster_run(cluster, 500000);
    assert_int_equal(cluster_items(cluster, 0, question), 1);
    cluster_run(cluster, 800000);
    assert_false(peer_of(cluster, 3).is_ignored);
    cluster_free(cluster);
}

static void member_goes_on_with_it_then_each_pause_is_twice_as_long(void **state) {
    (void)state;
    struct question_id question;
    struct test_cluster *cluster = forged_test_calm(&question);
    for (uint32_t pause = 0; pause < 4; pause++) {
        assert_int_equal(send_garbage(cluster, 3, 1000), FORGED_BURST + 1);
        cluster_run(cluster, (FORGED_PAUSE_US << pause) - 300000);
        assert_true(peer_of(cluster, 3).is_ignored);
        cluster_run(cluster, 600000);
        assert_false(peer_of(cluster, 3).is_ignored);
    }
    cluster_run(cluster, 20 * FORGED_PAUSE_US); /* it behaves, and is taken back as if nothing had been */
    assert_int_equal(send_garbage(cluster, 3, 1000), FORGED_BURST + 1);
    cluster_run(cluster, FORGED_PAUSE_US + 300000);
    assert_false(peer_of(cluster, 3).is_ignored);
    cluster_free(cluster);
}

static void some_now_and_then_then_it_is_listened_to(void **state) {
    (void)state;
    struct question_id question;
    struct test_cluster *cluster = forged_test_calm(&question);
    for (int i = 0; i < 20; i++) {
        assert_int_equal(send_garbage(cluster, 3, FORGED_BURST / 2), FORGED_BURST / 2);
        cluster_run(cluster, FORGED_BURST / 2 * FORGED_BACK_US);
    }
    assert_int_equal(cluster->nodes[0].events[EVENT_PEER_IGNORED], 0);
    cluster_free(cluster);
}

/* Who is an epoch ahead signs with a key that is not known here yet. */
static void batches_of_a_key_to_come_then_nobody_is_blamed(void **state) {
    (void)state;
    struct question_id question;
    struct test_cluster *cluster = forged_test_calm(&question);
    static struct forged f;
    struct replica_lane tip = cluster_lane(cluster, 0, 3);
    for (uint32_t i = 0; i < 3 * FORGED_BURST; i++) {
        forge(cluster, 3, &tip, CLUSTER_EPOCH_US + cluster->now_us, question, "under the next key", &f);
        f.header.seq = seq_base(1) + 1 + i;
        f.header.prev = (struct hash){{1}};
        forge_sign(cluster, &f);
        f.header_bytes[f.header_size - 1] ^= 1; /* as good as another key */
        cluster_inject(cluster, 0, 3, &f.frame);
    }
    assert_int_equal(peer_of(cluster, 3).forged, 0);
    assert_false(peer_of(cluster, 3).is_ignored);
    cluster_free(cluster);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(garbage_without_end_then_hardly_any_of_it_is_verified),
        cmocka_unit_test(member_goes_on_with_it_then_each_pause_is_twice_as_long),
        cmocka_unit_test(some_now_and_then_then_it_is_listened_to),
        cmocka_unit_test(batches_of_a_key_to_come_then_nobody_is_blamed),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
