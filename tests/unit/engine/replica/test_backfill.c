/* Whom a member asks for the log's old leaves. Its storage pretends to lack them, and checks pieces against what it
 * has. */
#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>

#include <cmocka.h>

#include "cluster.h"
#include "replica/state.h"

enum { SEEKER = 3 };
#define SECOND_US UINT64_C(1000000)

static struct {
    uint64_t end; /* the leaves below are lacking */
    uint32_t asked[CLUSTER_MEMBERS];
    struct member_set deaf;
} seeker;

static enum status backfill_test_find(void *context, struct log_gap *ret_gap) {
    (void)context;
    if (seeker.end <= LOG_GAP_FLOOR) return STATUS_NOT_FOUND;
    *ret_gap = log_gap_of(0, seeker.end);
    return STATUS_OK;
}

static enum status backfill_test_count(void *context, uint32_t level, uint64_t index, const struct hash *hash,
                                       struct slice leaf) {
    (void)level, (void)index, (void)hash;
    *(uint64_t *)context += leaf.bytes > 0;
    return STATUS_OK;
}

static enum status backfill_test_fill(void *context, uint64_t end, struct slice piece) {
    const struct log_gap gap = log_gap_of(0, seeker.end);
    struct hash claimed, top;
    uint64_t leaves = 0;
    assert_int_equal(end, seeker.end);
    TRY(log_piece_walk(piece, gap, backfill_test_count, &leaves, &claimed));
    assert_int_equal(memory_ledger_read_node(context, gap.top, (end >> gap.top) - 1, &top), STATUS_OK);
    if (!hash_equal(&claimed, &top)) return STATUS_BAD_PROOF;
    seeker.end -= leaves;
    return STATUS_OK;
}

static bool backfill_test_carries(void *context, uint32_t from, uint32_t to, const struct frame *frame) {
    (void)context, (void)from;
    if (frame->type != FRAME_FETCH_PIECE) return true;
    seeker.asked[to]++;
    return !member_set_has(&seeker.deaf, to);
}

static struct test_cluster *backfill_test_begin(uint64_t deaf) {
    static struct replica_ports ports;
    struct test_cluster *cluster = cluster_new(THRESHOLD_DEFAULT);
    struct cluster_node *node = &cluster->nodes[SEEKER];
    struct question_id question = cluster_ask(cluster, 0, MODE_POOL, SECOND_US);
    for (char name[2] = "a"; name[0] <= 'z'; name[0]++) {
        assert_int_equal(cluster_tell(cluster, 0, question, name), STATUS_OK);
        cluster_settle(cluster, SECOND_US);
    }
    memset(&seeker, 0, sizeof seeker);
    seeker.end = 47;
    seeker.deaf.words[0] = deaf;
    cluster->carries = backfill_test_carries;
    cluster_crash(cluster, SEEKER);
    ports = cluster_ports(node);
    ports.storage.find_gap = backfill_test_find;
    ports.storage.fill_gap = backfill_test_fill;
    node->ports = &ports;
    cluster_start(cluster, SEEKER, MEMORY_WHOLE);
    for (uint32_t m = 0; m < CLUSTER_MEMBERS; m++) replica_on_rules(node->replica, m, RULES_NEWEST);
    replica_want_past(node->replica, true);
    cluster_turn(node);
    return cluster;
}

static void a_silent_peer_is_asked_once_and_the_others_fill_the_gap(void **state) {
    (void)state;
    struct test_cluster *cluster = backfill_test_begin(1);
    cluster_run(cluster, 4 * SECOND_US);
    assert_int_equal(cluster->frames[FRAME_FETCH_PIECE], 1);
    cluster_run(cluster, 4 * SECOND_US);
    assert_int_equal(seeker.end, LOG_GAP_FLOOR);
    assert_int_equal(seeker.asked[0], 1);
    uint64_t requests = cluster->frames[FRAME_FETCH_PIECE];
    cluster_run(cluster, 20 * SECOND_US);
    assert_int_equal(cluster->frames[FRAME_FETCH_PIECE], requests);
    cluster_free(cluster);
}

static void a_forged_piece_is_refused_and_its_sender_left_out(void **state) {
    (void)state;
    static const uint8_t forged[] = {0x82, 0x81, 0x41, 'x', 0x80};
    const struct frame frame = {.type = FRAME_PIECE, .piece = {47, {forged, sizeof forged}}};
    struct test_cluster *cluster = backfill_test_begin(1);
    cluster_run(cluster, SECOND_US);
    cluster_inject(cluster, SEEKER, 1, &frame); /* it was not asked */
    assert_int_equal(cluster->nodes[SEEKER].events[EVENT_PEER_REFUSED], 0);
    cluster_inject(cluster, SEEKER, 0, &frame);
    assert_int_equal(cluster->nodes[SEEKER].last[EVENT_PEER_REFUSED].status, STATUS_BAD_PROOF);
    assert_int_equal(seeker.end, 47);
    cluster_run(cluster, SECOND_US);
    assert_int_equal(seeker.end, LOG_GAP_FLOOR);
    assert_int_equal(seeker.asked[0], 1);
    cluster_free(cluster);
}

static void requests_grow_rare_while_nobody_helps_and_succeed_later(void **state) {
    (void)state;
    struct test_cluster *cluster = backfill_test_begin(7);
    cluster_run(cluster, 200 * SECOND_US);
    assert_in_range(cluster->frames[FRAME_FETCH_PIECE], 6, 24);
    member_set_remove(&seeker.deaf, 2);
    cluster_run(cluster, 90 * SECOND_US);
    assert_int_equal(seeker.end, LOG_GAP_FLOOR);
    cluster_free(cluster);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_silent_peer_is_asked_once_and_the_others_fill_the_gap),
        cmocka_unit_test(a_forged_piece_is_refused_and_its_sender_left_out),
        cmocka_unit_test(requests_grow_rare_while_nobody_helps_and_succeed_later),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
