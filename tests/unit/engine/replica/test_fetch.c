/* Catching up, asking for what is missing, and what nobody has. */
#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

#include <cmocka.h>

#include "cluster.h"
#include "crypto/sha256.h"
#include "replica/state.h"

static void many_heights(struct test_cluster *cluster, struct question_id question, int heights) {
    for (int i = 0; i < heights; i++) {
        char text[32];
        snprintf(text, sizeof text, "at %llu", (unsigned long long)cluster->now_us);
        assert_int_equal(cluster_tell(cluster, (uint32_t)i % 2, question, text), STATUS_OK);
        cluster_run(cluster, 8000);
    }
}

static void member_away_for_long_then_catches_up_in_ranges(void **state) {
    (void)state;
    struct test_cluster *cluster = cluster_new(THRESHOLD_DEFAULT);
    struct question_id question = cluster_ask(cluster, 0, MODE_POOL, 1000);
    cluster_crash(cluster, 3);
    many_heights(cluster, question, 400);
    cluster_run(cluster, 1000000);
    uint64_t height = cluster_height(cluster, 0);
    assert_true(height > 300);
    memset(cluster->frames, 0, sizeof cluster->frames);
    uint64_t started = cluster->now_us;
    cluster_start(cluster, 3, MEMORY_WHOLE);
    while (cluster_height(cluster, 3) < height) cluster_run(cluster, 1000);
    /* A millisecond each way: 64 heights a range, and batches by the window. */
    assert_true(cluster->now_us - started < 300000);
    assert_in_range(cluster->frames[FRAME_RANGE], height / RANGE_BLOCKS_MAX, height / RANGE_BLOCKS_MAX + 10);
    /* Each batch is asked for once, give or take. */
    assert_true(cluster->frames[FRAME_FETCH_BATCH] < 500);
    cluster_settle(cluster, 5000000);
    assert_int_equal(cluster_items(cluster, 3, question), 400);
    cluster_free(cluster);
}

/* The newest batches come first, and by themselves; they must not take the room of the next ones. */
static void much_told_while_a_member_catches_up_then_each_batch_is_asked_for_once(void **state) {
    (void)state;
    enum { BEFORE = 1000, MEANWHILE = 320 };
    struct test_cluster *cluster = cluster_new(THRESHOLD_DEFAULT);
    struct question_id question = cluster_ask(cluster, 0, MODE_POOL, 1000);
    cluster_crash(cluster, 3);
    many_heights(cluster, question, BEFORE);
    memset(cluster->frames, 0, sizeof cluster->frames);
    cluster_start(cluster, 3, MEMORY_WHOLE);
    for (int i = 0; i < MEANWHILE; i++) {
        char text[32];
        snprintf(text, sizeof text, "meanwhile %d", i);
        assert_int_equal(cluster_tell(cluster, (uint32_t)i % 2, question, text), STATUS_OK);
        cluster_run(cluster, 50);
    }
    cluster_settle(cluster, 10000000);
    assert_int_equal(cluster_items(cluster, 3, question), BEFORE + MEANWHILE);
    assert_true(cluster->frames[FRAME_FETCH_BATCH] < (BEFORE + MEANWHILE) * 3 / 2);
    cluster_free(cluster);
}

/* Batches reach member 3 this late, as from peers that are short of processor time. */
static void fetch_test_delay_batches(struct test_cluster *cluster, uint64_t late_us) {
    static struct frame frame;
    for (size_t i = 0; i < cluster->parcels_count; i++) {
        struct parcel *parcel = &cluster->parcels[i];
        if (parcel->to == 3 && parcel->at_us == cluster->now_us + CLUSTER_DELAY_US &&
            frame_read(slice_of(parcel->data, parcel->bytes), &frame) == STATUS_OK && frame.type == FRAME_BATCH)
            parcel->at_us += late_us;
    }
}

static void slow_peers_are_not_asked_again_and_again(void **state) {
    (void)state;
    enum { BATCHES = 200 };
    struct test_cluster *cluster = cluster_new(THRESHOLD_DEFAULT);
    struct question_id question = cluster_ask(cluster, 0, MODE_POOL, 1000);
    cluster_crash(cluster, 3);
    many_heights(cluster, question, BATCHES);
    cluster_run(cluster, 1000000);
    uint64_t height = cluster_height(cluster, 0);
    cluster_start(cluster, 3, MEMORY_WHOLE);
    for (int ms = 0; cluster_height(cluster, 3) < height; ms++) {
        assert_true(ms < 30000);
        cluster_run(cluster, CLUSTER_DELAY_US);
        fetch_test_delay_batches(cluster, 700500);
    }
    assert_in_range(cluster_status(cluster, 3).counters.fetches, BATCHES, BATCHES * 3 / 2);
    cluster_free(cluster);
}

static bool fetch_test_member_1_serves_nothing(void *context, uint32_t from, uint32_t to, const struct frame *frame) {
    (void)context;
    (void)to;
    return from != 1 || frame->type != FRAME_BATCH;
}

/* Member 1 is the first in turn for the lane of member 0. */
static void a_peer_that_claims_batches_and_sends_none_does_not_set_the_pace(void **state) {
    (void)state;
    enum { BATCHES = 200 };
    struct test_cluster *cluster = cluster_new(THRESHOLD_DEFAULT);
    struct question_id question = cluster_ask(cluster, 0, MODE_POOL, 1000);
    cluster_crash(cluster, 3);
    many_heights(cluster, question, BATCHES);
    cluster_run(cluster, 1000000);
    uint64_t height = cluster_height(cluster, 0);
    cluster->carries = fetch_test_member_1_serves_nothing;
    cluster_start(cluster, 3, MEMORY_WHOLE);
    cluster_run(cluster, 1000000);
    assert_true(cluster_height(cluster, 3) >= height);
    assert_in_range(cluster_status(cluster, 3).counters.fetches, BATCHES, BATCHES * 5 / 4);
    cluster_free(cluster);
}

static void a_peer_is_not_blamed_for_a_batch_that_it_never_claimed(void **state) {
    (void)state;
    struct test_cluster *cluster = cluster_new(THRESHOLD_DEFAULT);
    struct replica *fetcher = cluster->nodes[3].replica;
    const struct tip withheld = {.member = 0, .seq = cluster_lane(cluster, 3, 0).tip.seq + 1};
    cluster_crash(cluster, 0);
    replica_want(fetcher, &withheld, WANTED_BY_ACK, 0);
    cluster_run(cluster, 500000);
    assert_true(replica_asked_for(fetcher, &withheld));
    for (uint32_t peer = 0; peer < 3; peer++) replica_answered(fetcher, peer, &withheld, 1);
    for (uint32_t peer = 0; peer < 3; peer++) assert_int_equal(fetcher->peers[peer].lag_us, 0);
    cluster_free(cluster);
}

static void large_batches_are_served_one_a_turn_and_a_repeated_request_once(void **state) {
    (void)state;
    enum { BATCHES = 3 };
    static uint8_t content[CONTENT_BYTES_MAX];
    struct test_cluster *cluster = cluster_new(THRESHOLD_DEFAULT);
    struct item item = cluster_make_tell(cluster_ask(cluster, 0, MODE_POOL, 1000), "");
    struct replica *server = cluster->nodes[0].replica;
    uint64_t first = cluster_lane(cluster, 0, 0).tip.seq + 1;
    item.tell.has_content = true;
    sha256_of(slice_of(content, sizeof content), &item.tell.content);
    for (unsigned batch = 0; batch < BATCHES; batch++) {
        for (unsigned i = 0; i * sizeof content < 600 * 1024; i++) {
            char name[32];
            uint8_t bytes[ITEM_BYTES_MAX];
            struct writer writer = writer_of(bytes, sizeof bytes);
            uint64_t seq;
            uint32_t index;
            item.tell.observation = slice_of(name, (size_t)snprintf(name, sizeof name, "%u %u", batch, i));
            item_put(&writer, &item);
            assert_int_equal(replica_submit(server, cluster_time(&cluster->nodes[0]), writer_slice(&writer),
                                            slice_of(content, sizeof content), &seq, &index),
                             STATUS_OK);
        }
        cluster_turn(&cluster->nodes[0]);
        cluster_settle(cluster, 1000000);
    }
    memset(cluster->frames, 0, sizeof cluster->frames);
    for (unsigned i = 0; i < 3 * BATCHES; i++)
        cluster_inject(
            cluster, 0, 3,
            &(struct frame){.type = FRAME_FETCH_BATCH, .fetch_batch = {.seq = first + (i + 2) / 3 % BATCHES}});
    assert_int_equal(cluster->frames[FRAME_BATCH], 1);
    cluster_run(cluster, 100000);
    /* The first was asked for again after it had been sent. */
    assert_int_equal(cluster->frames[FRAME_BATCH], BATCHES + 1);
    cluster_free(cluster);
}

static bool no_finality(void *context, uint32_t from, uint32_t to, const struct frame *frame) {
    (void)from;
    (void)to;
    struct vote_certificate certificate;
    struct reader reader = reader_of(frame->certificate);
    if (!*(const bool *)context) return true;
    if (frame->type == FRAME_VOTE) return frame->vote.kind != VOTE_FINALIZE;
    if (frame->type != FRAME_CERTIFICATE) return true;
    assert_int_equal(vote_certificate_take(&reader, &certificate), STATUS_OK);
    return certificate.kind != VOTE_FINALIZE;
}

/* Blocks are notarized one after another and nothing becomes final, until one finalization covers more heights than a range carries.
 * Whoever was away gets them all the same, from the last one down, and what came after in ranges as usual. */
static void one_finalization_covers_more_heights_than_a_range_then_still_caught_up(void **state) {
    (void)state;
    struct test_cluster *cluster = cluster_new(THRESHOLD_DEFAULT);
    struct question_id question = cluster_ask(cluster, 0, MODE_POOL, 1000);
    cluster_settle(cluster, 5000000);
    uint64_t before = cluster_height(cluster, 0);
    bool lost = true;
    cluster->carries = no_finality;
    cluster->context = &lost;
    cluster_crash(cluster, 3);
    many_heights(cluster, question, 150);
    assert_int_equal(cluster_height(cluster, 0), before);
    lost = false;
    cluster_run(cluster, 5000000);
    uint64_t after = cluster_height(cluster, 0);
    assert_true(after > before + 2 * RANGE_BLOCKS_MAX);
    struct slice block, finalization;
    for (uint64_t height = before + 1; height <= before + RANGE_BLOCKS_MAX; height++) {
        assert_int_equal(memory_ledger_read_height(cluster->nodes[0].ledger, height, &block, &finalization),
                         STATUS_OK);
        assert_int_equal(finalization.bytes, 0);
    }
    many_heights(cluster, question, 30);
    cluster_run(cluster, 1000000);
    cluster_start(cluster, 3, MEMORY_WHOLE);
    cluster_settle(cluster, 20000000);
    assert_true(cluster_height(cluster, 3) >= after);
    assert_int_equal(cluster_items(cluster, 3, question), 180);
    cluster_free(cluster);
}

/* A new member starts from nothing, and a second one can catch up from it: what it was told by ranges it can tell. */
static void caught_up_member_then_others_can_catch_up_from_it(void **state) {
    (void)state;
    struct test_cluster *cluster = cluster_new(THRESHOLD_DEFAULT);
    struct question_id question = cluster_ask(cluster, 0, MODE_POOL, 1000);
    many_heights(cluster, question, 100);
    cluster_settle(cluster, 5000000);
    cluster_lose_ledger(cluster, 3);
    cluster_settle(cluster, 10000000);
    cluster_crash(cluster, 2);
    cluster_forget(cluster, 2);
    cluster_crash(cluster, 0);
    cluster_crash(cluster, 1);
    cluster_start(cluster, 2, MEMORY_LOST);
    cluster_run(cluster, 10000000);
    assert_int_equal(cluster_height(cluster, 2), cluster_height(cluster, 3));
    assert_int_equal(cluster_items(cluster, 2, question), 100);
    cluster_free(cluster);
}

/* As long as a lane gets when each turn ends with a batch. */
enum { LONG_LANE = LANE_OUTSTANDING_MAX / 2 };

static void long_lane_then_fetched_by_the_window(void **state) {
    (void)state;
    struct test_cluster *cluster = cluster_new(THRESHOLD_DEFAULT);
    struct question_id question = cluster_ask(cluster, 0, MODE_POOL, 1000);
    cluster_crash(cluster, 2);
    cluster_crash(cluster, 3);
    for (int i = 0; i < LONG_LANE; i++) {
        char text[32];
        snprintf(text, sizeof text, "seen %d", i);
        assert_int_equal(cluster_tell(cluster, 1, question, text), STATUS_OK);
    }
    cluster_run(cluster, 100000);
    memset(cluster->frames, 0, sizeof cluster->frames);
    uint64_t started = cluster->now_us;
    cluster_start(cluster, 2, MEMORY_WHOLE);
    while (cluster_lane(cluster, 2, 1).tip.seq < LONG_LANE) cluster_run(cluster, 1000);
    assert_true(cluster->now_us - started < 500000);
    assert_true(cluster->frames[FRAME_FETCH_BATCH] < LONG_LANE * 13 / 10);
    cluster_free(cluster);
}

/* The member whose turn it is does not answer; another one does. */
static bool silent_3(void *context, uint32_t from, uint32_t to, const struct frame *frame) {
    (void)context;
    (void)to;
    return !(from == 3 && (frame->type == FRAME_RANGE || frame->type == FRAME_BATCH));
}

static void member_that_claims_much_and_answers_nothing_then_another_one_is_asked(void **state) {
    (void)state;
    struct test_cluster *cluster = cluster_new(THRESHOLD_DEFAULT);
    struct question_id question = cluster_ask(cluster, 0, MODE_POOL, 1000);
    cluster_crash(cluster, 2);
    many_heights(cluster, question, 60);
    cluster->carries = silent_3;
    cluster_start(cluster, 2, MEMORY_WHOLE);
    for (int i = 0; i < 100; i++) {
        struct frame claim = {.type = FRAME_HEARTBEAT, .heartbeat = {1, UINT64_MAX, UINT64_MAX}};
        cluster_inject(cluster, 2, 3, &claim);
        struct frame ack = {.type = FRAME_ACK};
        ack.ack.count = 4;
        for (uint32_t m = 0; m < 4; m++) ack.ack.tips[m] = (struct tip){m, UINT64_MAX, {{1}}};
        cluster_inject(cluster, 2, 3, &ack);
        cluster_run(cluster, 50000);
    }
    assert_true(cluster_height(cluster, 2) >= 50);
    assert_int_equal(cluster_items(cluster, 2, question), 60);
    cluster_free(cluster);
}

/* What a peer says of its height decides whom to ask, and nothing else. Everybody else is up to date and goes on voting; the claim is
 * dropped when the peer says something else; and what it costs meanwhile is a question now and then. */
static void claimed_height_that_nobody_has_then_it_is_asked_for_and_not_believed(void **state) {
    (void)state;
    struct test_cluster *cluster = cluster_new(THRESHOLD_DEFAULT);
    struct question_id question = cluster_ask(cluster, 0, MODE_POOL, 1000);
    cluster_settle(cluster, 5000000);
    cluster_crash(cluster, 3); /* its link stays, as far as the others can tell */
    uint64_t height = cluster_height(cluster, 0);
    struct frame hello = {.type = FRAME_HELLO, .hello = {cluster->chain, 3, UINT64_MAX}};
    struct frame claim = {.type = FRAME_HEARTBEAT, .heartbeat = {1, UINT64_MAX, UINT64_MAX}};
    memset(cluster->frames, 0, sizeof cluster->frames);
    for (int i = 0; i < 20; i++) {
        char text[32];
        snprintf(text, sizeof text, "seen %d", i);
        for (uint32_t m = 0; m < 3; m++) {
            struct replica_time now = cluster_time(&cluster->nodes[m]);
            replica_on_link(cluster->nodes[m].replica, now, 3, true);
            cluster_inject(cluster, m, 3, i == 0 ? &hello : &claim);
        }
        assert_int_equal(cluster_tell(cluster, (uint32_t)i % 3, question, text), STATUS_OK);
        cluster_run(cluster, 500000);
    }
    for (uint32_t m = 0; m < 3; m++) {
        struct replica_peer peer;
        assert_true(cluster_height(cluster, m) >= height + 15);
        assert_int_equal(cluster_status(cluster, m).finalized_height, cluster_height(cluster, m));
        assert_int_equal(cluster_items(cluster, m, question), 20);
        replica_peer(cluster->nodes[m].replica, 3, &peer);
        assert_true(peer.height == UINT64_MAX);
        claim.heartbeat.height = height;
        cluster_inject(cluster, m, 3, &claim);
        replica_peer(cluster->nodes[m].replica, 3, &peer);
        assert_int_equal(peer.height, height);
    }
    /* Once in RANGE_DELTAS, ten seconds long, by three members. */
    assert_in_range(cluster->frames[FRAME_FETCH_RANGE], 1, 3 * 10 * 1000 / 400 + 3);
    cluster_free(cluster);
}

/* Names of batches that do not exist: bounded, given up after a while, and no hindrance for real ones. */
static void hashes_that_never_come_then_given_up(void **state) {
    (void)state;
    struct test_cluster *cluster = cluster_new(THRESHOLD_DEFAULT);
    struct question_id question = cluster_ask(cluster, 0, MODE_POOL, 1000);
    cluster_crash(cluster, 3);
    struct frame ack = {.type = FRAME_ACK};
    ack.ack.count = 4;
    for (uint32_t m = 0; m < 4; m++) ack.ack.tips[m] = (struct tip){m, 1000000 + m, {{1}}};
    cluster_inject(cluster, 0, 3, &ack);
    static struct forged f;
    struct replica_lane tip = cluster_lane(cluster, 0, 3);
    for (uint32_t i = 0; i < 500; i++) {
        forge(cluster, 3, &tip, CLUSTER_EPOCH_US + cluster->now_us, question, "seen", &f);
        f.header.deps_count = 1;
        f.header.deps[0] = (struct tip){1, 1 + i, {{(uint8_t)i, (uint8_t)(i >> 8), 1}}};
        f.header.wall_us += i;
        forge_sign(cluster, &f);
        cluster_inject(cluster, 0, 3, &f.frame);
    }
    assert_int_equal(cluster_tell(cluster, 1, question, "real"), STATUS_OK);
    cluster_run(cluster, 1000000);
    assert_int_equal(cluster_items(cluster, 0, question), 1);
    /* Member 3's batches wait for ever, and go on being asked for now and then; nothing else is. */
    cluster_run(cluster, 60000000);
    memset(cluster->frames, 0, sizeof cluster->frames);
    cluster_run(cluster, 10000000);
    assert_true(cluster->frames[FRAME_FETCH_BATCH] < 2 * (FETCH_WINDOW + 1) * WANT_ATTEMPTS_MAX);
    cluster_free(cluster);
}

/* A forged answer to a question for a batch must not end the asking. */
static bool no_batches(void *context, uint32_t from, uint32_t to, const struct frame *frame) {
    (void)context;
    (void)from;
    return !(to == 0 && frame->type == FRAME_BATCH);
}

static void forged_answer_then_still_asked_for(void **state) {
    (void)state;
    static struct forged f;
    struct test_cluster *cluster = cluster_new(THRESHOLD_DEFAULT);
    struct question_id question = cluster_ask(cluster, 0, MODE_POOL, 1000);
    cluster->carries = no_batches;
    struct replica_lane tip = cluster_lane(cluster, 0, 1);
    assert_int_equal(cluster_tell(cluster, 1, question, "seen"), STATUS_OK);
    cluster_run(cluster, 3000);
    cluster->carries = NULL;
    forge(cluster, 1, &tip, CLUSTER_EPOCH_US + cluster->now_us, question, "not seen", &f);
    forge_sign(cluster, &f);
    f.header_bytes[f.header_size - 1] ^= 1;
    uint64_t started = cluster->now_us;
    while (cluster_lane(cluster, 0, 1).tip.seq == 0 && cluster->now_us < started + 2000000) {
        cluster_inject(cluster, 0, 3, &f.frame);
        cluster_run(cluster, 500);
    }
    assert_int_equal(cluster_lane(cluster, 0, 1).tip.seq, 1);
    assert_true(cluster->now_us - started < 300000);
    cluster_free(cluster);
}

/* Final blocks come faster than the batches of one of them: the backlog is bounded, and then worked off. */
static bool batches_blocked;
static bool no_batches_for_3(void *context, uint32_t from, uint32_t to, const struct frame *frame) {
    (void)context;
    (void)from;
    return !(batches_blocked && to == 3 && frame->type == FRAME_BATCH);
}

static void blocks_without_their_batches_then_the_backlog_is_bounded(void **state) {
    (void)state;
    struct test_cluster *cluster = cluster_new(THRESHOLD_DEFAULT);
    struct question_id question = cluster_ask(cluster, 0, MODE_POOL, 1000);
    cluster->carries = no_batches_for_3;
    batches_blocked = true;
    uint64_t height = cluster_height(cluster, 3);
    uint64_t told = 0;
    while (cluster_height(cluster, 0) < height + 2 * EXECUTION_BACKLOG_MAX) {
        char text[32];
        snprintf(text, sizeof text, "seen %llu", (unsigned long long)told++);
        assert_int_equal(cluster_tell(cluster, (uint32_t)told % 2, question, text), STATUS_OK);
        cluster_run(cluster, 50000);
    }
    assert_int_equal(cluster_height(cluster, 3), height);
    assert_in_range(cluster_status(cluster, 3).finalized_height, height + EXECUTION_BACKLOG_MAX / 2,
                    height + EXECUTION_QUEUE_MAX);
    batches_blocked = false;
    cluster_settle(cluster, 30000000);
    assert_int_equal(cluster_items(cluster, 3, question), told);
    cluster_free(cluster);
}

/* Nothing was executed before this life, so its first batch links to none. A forked lane's batches are asked for one after the other, down from the
 * one that is final; whoever went on asking for what is before the first would never ask for the next. */
static void first_batch_of_a_life_waits_in_a_forked_lane_then_the_next_is_asked_for_all_the_same(void **state) {
    (void)state;
    static struct forged first;
    struct test_cluster *cluster = cluster_new(THRESHOLD_DEFAULT);
    struct question_id question = cluster_ask(cluster, 0, MODE_POOL, 1000);
    cluster_lose_ledger(cluster, 3);
    cluster_run(cluster, 6000000);
    const struct replica_lane lane = cluster_lane(cluster, 0, 3);
    assert_true(lane.begun > 0 && hash_is_zero(&lane.tip.hash));
    forge(cluster, 3, &lane, CLUSTER_EPOCH_US + cluster->now_us, question, "first", &first);
    forge_sign(cluster, &first);
    struct replica *r = cluster->nodes[0].replica;
    lanes_fork(&r->lanes, 3);
    replica_want_final(r, &(struct tip){3, lane.begun + 1, first.hash});
    replica_goal_came(r, &first.header, &first.hash, STATUS_MISSING);
    const struct tip next = {3, lane.begun + 2, {{7}}};
    replica_want_final(r, &next);
    assert_int_equal(r->goals[3].seq, next.seq);
    cluster_free(cluster);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(member_away_for_long_then_catches_up_in_ranges),
        cmocka_unit_test(much_told_while_a_member_catches_up_then_each_batch_is_asked_for_once),
        cmocka_unit_test(slow_peers_are_not_asked_again_and_again),
        cmocka_unit_test(a_peer_that_claims_batches_and_sends_none_does_not_set_the_pace),
        cmocka_unit_test(a_peer_is_not_blamed_for_a_batch_that_it_never_claimed),
        cmocka_unit_test(large_batches_are_served_one_a_turn_and_a_repeated_request_once),
        cmocka_unit_test(one_finalization_covers_more_heights_than_a_range_then_still_caught_up),
        cmocka_unit_test(caught_up_member_then_others_can_catch_up_from_it),
        cmocka_unit_test(long_lane_then_fetched_by_the_window),
        cmocka_unit_test(member_that_claims_much_and_answers_nothing_then_another_one_is_asked),
        cmocka_unit_test(claimed_height_that_nobody_has_then_it_is_asked_for_and_not_believed),
        cmocka_unit_test(hashes_that_never_come_then_given_up),
        cmocka_unit_test(forged_answer_then_still_asked_for),
        cmocka_unit_test(first_batch_of_a_life_waits_in_a_forked_lane_then_the_next_is_asked_for_all_the_same),
        cmocka_unit_test(blocks_without_their_batches_then_the_backlog_is_bounded),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
