/* A handover that lacks signatures holds up every later change, so members have to sign it again, whatever became of their
 * keys (docs/trust/protocol.md 8). */
#include "epochs.h"

static bool without_signatures(void *context, uint32_t from, uint32_t to, const struct frame *frame) {
    (void)from, (void)to;
    return !*(const bool *)context || frame->type != FRAME_ATTESTATION;
}

static void change_before_the_handover_is_complete_then_it_is_refused_until_it_is(void **state) {
    (void)state;
    bool lost = true;
    struct test_cluster *cluster = cluster_new(THRESHOLD_DEFAULT);
    (void)cluster_ask(cluster, 0, MODE_POOL, 1000);
    cluster->carries = without_signatures;
    cluster->context = &lost;
    for (uint32_t m = 0; m < 3; m++)
        assert_int_equal(epoch_test_propose(cluster, m, epoch_test_threshold_of(7, 10)), STATUS_OK);
    cluster_run(cluster, 5000000);
    expect_epoch(cluster, 1);
    assert_int_equal(epoch_test_propose(cluster, 0, epoch_test_threshold_of(3, 4)), STATUS_HANDING_OVER);
    lost = false;
    cluster_run(cluster, 10000000);
    agree_on(cluster, epoch_test_threshold_of(3, 4), 3);
    expect_epoch(cluster, 2);
    cluster_free(cluster);
}

/* Nobody hears the others' signatures under the end of the epoch, and everybody restarts: each signs it again. */
static void all_restart_before_the_handover_is_signed_then_it_is_signed_again(void **state) {
    (void)state;
    bool lost = true;
    struct test_cluster *cluster = cluster_new(THRESHOLD_DEFAULT);
    (void)cluster_ask(cluster, 0, MODE_POOL, 1000);
    cluster->carries = without_signatures;
    cluster->context = &lost;
    for (uint32_t m = 0; m < 3; m++)
        assert_int_equal(epoch_test_propose(cluster, m, epoch_test_threshold_of(7, 10)), STATUS_OK);
    cluster_run(cluster, 5000000);
    expect_epoch(cluster, 1);
    for (uint32_t m = 0; m < CLUSTER_MEMBERS; m++) cluster_crash(cluster, m);
    lost = false;
    for (uint32_t m = 0; m < CLUSTER_MEMBERS; m++) cluster_start(cluster, m, MEMORY_WHOLE);
    cluster_run(cluster, 10000000);
    for (uint32_t m = 0; m < CLUSTER_MEMBERS; m++) expect_handovers(cluster, m, 1);
    epoch_test_expect_nobody_guilty(cluster);
    cluster_free(cluster);
}

/* All are down in the epoch that gave member 1 its next key, and none has heard a signature of the handover. */
static struct test_cluster *stopped_after_a_change_of_key(void) {
    bool lost = true;
    uint8_t key[KEY_BYTES];
    struct test_cluster *cluster = cluster_new(THRESHOLD_DEFAULT);
    struct cluster_node *node = &cluster->nodes[1];
    (void)cluster_ask(cluster, 0, MODE_POOL, 1000);
    cluster->carries = without_signatures;
    cluster->context = &lost;
    cluster_key(43, node->next_secret, key);
    replica_set_next_secret(node->replica, node->next_secret);
    for (uint32_t m = 0; m < 3; m++)
        assert_int_equal(epoch_test_propose(cluster, m, epoch_test_key_of(1, 43)), STATUS_OK);
    cluster_run(cluster, 5000000);
    expect_epoch(cluster, 1);
    for (uint32_t m = 0; m < CLUSTER_MEMBERS; m++) cluster_crash(cluster, m);
    cluster->carries = NULL;
    cluster->context = NULL;
    return cluster;
}

/* The one whose key the epoch changed signs with the key before: without it they would be too few. */
static void restart_with_another_key_before_the_handover_is_signed_then_it_is_signed_with_the_one_before(
    void **state) {
    (void)state;
    struct test_cluster *cluster = stopped_after_a_change_of_key();
    struct cluster_node *node = &cluster->nodes[1];
    memcpy(node->old_secret, node->secret, SECRET_BYTES);
    memcpy(node->secret, node->next_secret, SECRET_BYTES);
    node->has_old_secret = true;
    for (uint32_t m = 0; m < 3; m++) cluster_start(cluster, m, MEMORY_WHOLE);
    cluster_run(cluster, 10000000);
    for (uint32_t m = 0; m < 3; m++) expect_handovers(cluster, m, 1);
    epoch_test_expect_nobody_guilty(cluster);
    cluster_free(cluster);
}

static void old_key_comes_back_after_the_start_then_it_signs_the_handover(void **state) {
    (void)state;
    uint8_t first[SECRET_BYTES];
    struct slice handover;
    struct test_cluster *cluster = stopped_after_a_change_of_key();
    struct cluster_node *node = &cluster->nodes[1];
    memcpy(first, node->secret, SECRET_BYTES);
    memcpy(node->secret, node->next_secret, SECRET_BYTES);
    for (uint32_t m = 0; m < 3; m++) cluster_start(cluster, m, MEMORY_WHOLE);
    cluster_run(cluster, 10000000);
    assert_int_equal(replica_handover(node->replica, 0, &handover), STATUS_NOT_FOUND);
    replica_set_old_secret(node->replica, first);
    cluster_run(cluster, 10000000);
    for (uint32_t m = 0; m < 3; m++) expect_handovers(cluster, m, 1);
    cluster_free(cluster);
}

/* It stopped before it had renamed its keys, so it learns only from its ledger that the first one is replaced. */
static void third_key_before_the_handover_is_signed_again_then_it_is_signed_with_the_first(void **state) {
    (void)state;
    uint8_t third[SECRET_BYTES], key[KEY_BYTES];
    struct test_cluster *cluster = stopped_after_a_change_of_key();
    cluster->nodes[1].has_next_secret = true;
    for (uint32_t m = 0; m < 3; m++) cluster_start(cluster, m, MEMORY_WHOLE);
    cluster_key(44, third, key);
    replica_set_next_secret(cluster->nodes[1].replica, third);
    cluster_run(cluster, 10000000);
    for (uint32_t m = 0; m < 3; m++) expect_handovers(cluster, m, 1);
    epoch_test_expect_nobody_guilty(cluster);
    cluster_free(cluster);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(change_before_the_handover_is_complete_then_it_is_refused_until_it_is),
        cmocka_unit_test(all_restart_before_the_handover_is_signed_then_it_is_signed_again),
        cmocka_unit_test(
            restart_with_another_key_before_the_handover_is_signed_then_it_is_signed_with_the_one_before),
        cmocka_unit_test(old_key_comes_back_after_the_start_then_it_signs_the_handover),
        cmocka_unit_test(third_key_before_the_handover_is_signed_again_then_it_is_signed_with_the_first),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
