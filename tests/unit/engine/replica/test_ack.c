/* Acknowledgements: who is told of a batch, and when. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "cluster.h"

/* Acknowledgements by sender and receiver; proposals are lost. */
struct ack_test_heard {
    uint32_t acks[CLUSTER_MEMBERS][CLUSTER_MEMBERS];
    bool no_blocks;
};

static bool count(void *context, uint32_t from, uint32_t to, const struct frame *frame) {
    struct ack_test_heard *heard = context;
    heard->acks[from][to] += frame->type == FRAME_ACK;
    return !heard->no_blocks || frame->type != FRAME_PROPOSAL;
}

static struct test_cluster *with_question(struct ack_test_heard *heard, struct question_id *ret_question) {
    struct test_cluster *cluster = cluster_new(THRESHOLD_DEFAULT);
    *ret_question = cluster_ask(cluster, 0, MODE_POOL, 1000);
    cluster_settle(cluster, 5000000);
    cluster_run(cluster, 2000000);
    cluster->context = heard;
    cluster->carries = count;
    return cluster;
}

static void batch_is_executed_soon_then_its_owner_alone_is_told(void **state) {
    (void)state;
    struct ack_test_heard heard = {0};
    struct question_id question;
    struct test_cluster *cluster = with_question(&heard, &question);
    assert_int_equal(cluster_tell(cluster, 1, question, "seen"), STATUS_OK);
    cluster_run(cluster, 3000000);
    assert_int_equal(cluster_items(cluster, 2, question), 1);
    for (uint32_t from = 0; from < CLUSTER_MEMBERS; from++)
        for (uint32_t to = 0; to < CLUSTER_MEMBERS; to++)
            assert_int_equal(heard.acks[from][to], from != 1 && to == 1 ? 1 : 0);
    assert_int_equal(cluster->nodes[1].events[EVENT_BATCH_AVAILABLE], cluster->nodes[1].executed_seq);
    cluster_free(cluster);
}

static void no_block_takes_a_batch_then_everybody_is_told_after_delta(void **state) {
    (void)state;
    struct ack_test_heard heard = {.no_blocks = true};
    struct question_id question;
    struct test_cluster *cluster = with_question(&heard, &question);
    assert_int_equal(cluster_tell(cluster, 1, question, "seen"), STATUS_OK);
    cluster_run(cluster, 90000);
    assert_int_equal(heard.acks[2][1], 1);
    assert_int_equal(heard.acks[2][3], 0);
    cluster_run(cluster, 30000);
    for (uint32_t to = 0; to < CLUSTER_MEMBERS; to++)
        if (to != 2) assert_int_equal(heard.acks[2][to], to == 1 ? 2 : 1);
    cluster_free(cluster);
}

/* Whoever did not get it from its owner learns of it by the others. */
static bool lost_on_one_link(void *context, uint32_t from, uint32_t to, const struct frame *frame) {
    (void)context;
    return frame->type != FRAME_PROPOSAL && !(from == 1 && to == 3);
}

static void batch_is_lost_on_its_link_then_had_from_somebody_else(void **state) {
    (void)state;
    struct ack_test_heard heard = {0};
    struct question_id question;
    struct test_cluster *cluster = with_question(&heard, &question);
    cluster->carries = lost_on_one_link;
    assert_int_equal(cluster_tell(cluster, 1, question, "seen"), STATUS_OK);
    uint64_t seq = cluster_lane(cluster, 1, 1).tip.seq;
    cluster_run(cluster, 100000);
    assert_true(cluster_lane(cluster, 3, 1).tip.seq < seq);
    cluster_run(cluster, 100000);
    assert_int_equal(cluster_lane(cluster, 3, 1).tip.seq, seq);
    cluster_free(cluster);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(batch_is_executed_soon_then_its_owner_alone_is_told),
        cmocka_unit_test(no_block_takes_a_batch_then_everybody_is_told_after_delta),
        cmocka_unit_test(batch_is_lost_on_its_link_then_had_from_somebody_else),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
