/* Snapshots from others: a newcomer is handed one by whoever tells the truth, and nobody else changes anything. */
#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

#include <cmocka.h>

#include "base/region.h"
#include "cluster.h"
#include "wire/snapshot.h"

enum { INTERVAL = 32, NEWCOMER = 3, HEIGHTS = 100 };
static const uint64_t SECONDS = 1000000;

static bool has_snapshots = true;

static void arrive_test_snapshots_often(struct cluster_node *node) {
    if (has_snapshots) machine_snapshot_every(replica_machine(node->replica), INTERVAL);
}

/* What has arrived at the newcomer. */
static struct {
    struct record_snapshot record;
    uint8_t *data;
    size_t bytes;
    uint32_t begun; /* how often */
    enum status answer;
} arrived;

static enum status on_arrival(void *context, struct slice certificate, const struct record_snapshot *record) {
    (void)context;
    assert_true(certificate.bytes > 0);
    arrived.record = *record;
    arrived.bytes = 0;
    arrived.begun++;
    arrived.data = realloc(arrived.data, record->bytes);
    assert_non_null(arrived.data);
    return arrived.answer;
}

static void on_bytes(void *context, struct slice bytes) {
    (void)context;
    assert_true(bytes.bytes <= arrived.record.bytes - arrived.bytes);
    memcpy(arrived.data + arrived.bytes, bytes.data, bytes.bytes);
    arrived.bytes += bytes.bytes;
}

/* --- others who lie --- */

static struct replica_ports ports_of[CLUSTER_MEMBERS];

static enum status read_wrong(void *context, uint64_t height, uint64_t index, struct slice *ret_chunk) {
    static uint8_t copy[SNAPSHOT_CHUNK_BYTES];
    TRY(memory_ledger_read_chunk(context, height, index, ret_chunk));
    memcpy(copy, ret_chunk->data, ret_chunk->bytes);
    copy[ret_chunk->bytes / 2] ^= 1;
    ret_chunk->data = copy;
    return STATUS_OK;
}

static void restart_as_liar(struct test_cluster *cluster, uint32_t member) {
    ports_of[member] = cluster_ports(&cluster->nodes[member]);
    ports_of[member].storage.read_chunk = read_wrong;
    cluster_crash(cluster, member);
    cluster->nodes[member].ports = &ports_of[member];
    cluster_start(cluster, member, MEMORY_WHOLE);
}

/* --- the story --- */

/* A long history, of which the fourth member has nothing. */
static struct test_cluster *cluster_with_history(uint32_t heights) {
    struct test_cluster *cluster =
        cluster_new_with(THRESHOLD_DEFAULT, CLUSTER_MEMBERS, 0, arrive_test_snapshots_often);
    struct question_id question = cluster_ask(cluster, 0, MODE_POOL, 1000);
    cluster_crash(cluster, NEWCOMER);
    cluster_forget(cluster, NEWCOMER);
    for (uint32_t i = 0; cluster_height(cluster, 0) < heights; i++) {
        char text[32];
        snprintf(text, sizeof text, "observation %u", i);
        assert_int_equal(cluster_tell(cluster, i % NEWCOMER, question, text), STATUS_OK);
        cluster_run(cluster, 8000);
    }
    cluster_run(cluster, 2 * SECONDS);
    return cluster;
}

static void start_newcomer(struct test_cluster *cluster) {
    free(arrived.data);
    memset(&arrived, 0, sizeof arrived);
    ports_of[NEWCOMER] = cluster_ports(&cluster->nodes[NEWCOMER]);
    ports_of[NEWCOMER].arrives = on_arrival;
    ports_of[NEWCOMER].arrived = on_bytes;
    cluster->nodes[NEWCOMER].ports = &ports_of[NEWCOMER];
    cluster_start(cluster, NEWCOMER, MEMORY_LOST);
}

static void arrive_test_finish(struct test_cluster *cluster) {
    cluster_free(cluster);
    free(arrived.data);
    memset(&arrived, 0, sizeof arrived);
}

/* It is the newest that all have, and a machine can go on from it. */
static void expect_arrived(struct test_cluster *cluster) {
    const struct cluster_node *node = &cluster->nodes[NEWCOMER];
    struct record_snapshot newest, held;
    machine_snapshot(replica_machine(cluster->nodes[0].replica), &newest);
    assert_int_equal(node->events[EVENT_SNAPSHOT], 1);
    assert_int_equal(node->last[EVENT_SNAPSHOT].height, newest.height);
    assert_int_equal(arrived.bytes, newest.bytes);
    size_t bytes = machine_bytes(&cluster->genesis);
    void *memory = region_take(bytes);
    assert_non_null(memory);
    struct machine *machine = machine_init(memory, bytes, &cluster->genesis);
    machine_snapshot_every(machine, INTERVAL);
    assert_int_equal(machine_load_proven(machine, &newest, slice_of(arrived.data, arrived.bytes)), STATUS_OK);
    machine_snapshot(machine, &held);
    assert_true(record_snapshot_equal(&held, &newest));
    region_give(memory, bytes);
}

static void newcomer_then_the_newest_snapshot_arrives_instead_of_the_history(void **state) {
    (void)state;
    struct test_cluster *cluster = cluster_with_history(HEIGHTS);
    start_newcomer(cluster);
    cluster_run(cluster, 50000);
    expect_arrived(cluster);
    /* An owner that does nothing about it has the history all the same. */
    cluster_settle(cluster, 30 * SECONDS);
    arrive_test_finish(cluster);
}

static void short_history_or_no_snapshot_then_the_history_at_once(void **state) {
    (void)state;
    struct test_cluster *cluster = cluster_with_history(HEIGHTS / 2);
    start_newcomer(cluster);
    cluster_settle(cluster, 5 * SECONDS);
    assert_int_equal(cluster->frames[FRAME_FETCH_SNAPSHOT], 0);
    arrive_test_finish(cluster);
    has_snapshots = false;
    cluster = cluster_with_history(HEIGHTS);
    start_newcomer(cluster);
    cluster_settle(cluster, 5 * SECONDS);
    assert_int_equal(cluster->frames[FRAME_FETCH_SNAPSHOT], 3);
    assert_int_equal(arrived.begun, 0);
    has_snapshots = true;
    arrive_test_finish(cluster);
}

static void one_lies_then_another_one_is_believed(void **state) {
    (void)state;
    for (uint32_t liar = 0; liar < NEWCOMER; liar++) {
        struct test_cluster *cluster = cluster_with_history(HEIGHTS);
        restart_as_liar(cluster, liar);
        cluster_run(cluster, 2 * SECONDS);
        start_newcomer(cluster);
        cluster_run(cluster, SECONDS);
        expect_arrived(cluster);
        assert_in_range(arrived.begun, 1, 2);
        assert_int_equal(cluster->nodes[NEWCOMER].events[EVENT_PEER_REFUSED], arrived.begun - 1);
        arrive_test_finish(cluster);
    }
}

static bool without_bytes_of(void *context, uint32_t from, uint32_t to, const struct frame *frame) {
    (void)to;
    bool has_bytes = frame->type == FRAME_SNAPSHOT && frame->snapshot.height > 0;
    return !has_bytes || from != *(const uint32_t *)context;
}

static void one_stops_then_another_one_goes_on(void **state) {
    (void)state;
    for (uint32_t silent = 0; silent < NEWCOMER; silent++) {
        struct test_cluster *cluster = cluster_with_history(HEIGHTS);
        cluster->carries = without_bytes_of;
        cluster->context = &silent;
        start_newcomer(cluster);
        cluster_run(cluster, 8 * SECONDS);
        expect_arrived(cluster);
        arrive_test_finish(cluster);
    }
}

static bool without_history(void *context, uint32_t from, uint32_t to, const struct frame *frame) {
    (void)context;
    (void)from;
    return to != NEWCOMER || frame->type == FRAME_HELLO || frame->type == FRAME_HEARTBEAT ||
           frame->type == FRAME_SNAPSHOT;
}

static void short_history_that_nobody_serves_then_a_snapshot_after_a_minute(void **state) {
    (void)state;
    struct test_cluster *cluster = cluster_with_history(HEIGHTS / 2);
    cluster->carries = without_history;
    start_newcomer(cluster);
    cluster_run(cluster, 55 * SECONDS);
    assert_int_equal(cluster->frames[FRAME_FETCH_SNAPSHOT], 0);
    cluster_run(cluster, 20 * SECONDS);
    expect_arrived(cluster);
    arrive_test_finish(cluster);
}

static void paused_while_a_little_behind_then_the_history(void **state) {
    (void)state;
    struct test_cluster *cluster = cluster_with_history(HEIGHTS / 2);
    cluster->carries = without_history;
    start_newcomer(cluster);
    cluster_run(cluster, SECONDS);
    struct replica *paused = cluster->nodes[NEWCOMER].replica;
    cluster->nodes[NEWCOMER].replica = NULL;
    cluster_run(cluster, 70 * SECONDS);
    cluster->nodes[NEWCOMER].replica = paused;
    cluster->carries = NULL;
    cluster_settle(cluster, 30 * SECONDS);
    assert_int_equal(cluster->frames[FRAME_FETCH_SNAPSHOT], 0);
    arrive_test_finish(cluster);
}

/* The history only once a snapshot has begun to arrive, and none of its bytes. */
static bool with_late_history(void *context, uint32_t from, uint32_t to, const struct frame *frame) {
    if (frame->type == FRAME_SNAPSHOT) return frame->snapshot.height == 0;
    return arrived.begun > 0 || without_history(context, from, to, frame);
}

static void history_overtakes_the_snapshot_then_no_step_back(void **state) {
    (void)state;
    struct test_cluster *cluster = cluster_with_history(HEIGHTS / 2);
    cluster->config.wants_history = true;
    cluster->carries = with_late_history;
    start_newcomer(cluster);
    for (int i = 0; i < 800 && cluster_height(cluster, NEWCOMER) < INTERVAL; i++) cluster_run(cluster, SECONDS / 10);
    assert_int_equal(arrived.begun, 1);
    assert_in_range(arrived.record.height, 1, cluster_height(cluster, NEWCOMER));
    cluster->carries = NULL;
    cluster_run(cluster, 20 * SECONDS);
    assert_int_equal(cluster->nodes[NEWCOMER].events[EVENT_SNAPSHOT], 0);
    arrive_test_finish(cluster);
}

static void no_room_then_the_history(void **state) {
    (void)state;
    struct test_cluster *cluster = cluster_with_history(HEIGHTS);
    start_newcomer(cluster);
    arrived.answer = STATUS_NO_SPACE;
    cluster_settle(cluster, 30 * SECONDS);
    assert_int_equal(arrived.begun, 1);
    assert_int_equal(cluster->nodes[NEWCOMER].events[EVENT_SNAPSHOT], 0);
    arrive_test_finish(cluster);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(newcomer_then_the_newest_snapshot_arrives_instead_of_the_history),
        cmocka_unit_test(short_history_or_no_snapshot_then_the_history_at_once),
        cmocka_unit_test(one_lies_then_another_one_is_believed),
        cmocka_unit_test(one_stops_then_another_one_goes_on),
        cmocka_unit_test(short_history_that_nobody_serves_then_a_snapshot_after_a_minute),
        cmocka_unit_test(paused_while_a_little_behind_then_the_history),
        cmocka_unit_test(history_overtakes_the_snapshot_then_no_step_back),
        cmocka_unit_test(no_room_then_the_history),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
