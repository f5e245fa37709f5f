/* Epochs: members change while the group goes on (docs/trust/protocol.md 8). */
#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

#include <cmocka.h>

#include "epochs.h"

static void quorum_proposes_another_threshold_then_the_next_epoch_has_it(void **state) {
    (void)state;
    struct test_cluster *cluster = cluster_new(THRESHOLD_DEFAULT);
    struct question_id question = cluster_ask(cluster, 0, MODE_POOL, 1000);
    for (uint32_t m = 0; m < 2; m++)
        assert_int_equal(epoch_test_propose(cluster, m, epoch_test_threshold_of(4, 5)), STATUS_OK);
    cluster_settle(cluster, 20000000);
    expect_epoch(cluster, 0);
    assert_int_equal(epoch_test_propose(cluster, 0, epoch_test_threshold_of(4, 5)), STATUS_DUPLICATE);
    assert_int_equal(epoch_test_propose(cluster, 2, epoch_test_threshold_of(4, 5)), STATUS_OK);
    cluster_settle(cluster, 20000000);
    expect_epoch(cluster, 1);
    for (uint32_t m = 0; m < CLUSTER_MEMBERS; m++) {
        assert_int_equal(cluster->nodes[m].events[EVENT_EPOCH], 1);
        assert_int_equal(cluster_tell(cluster, m, question, "in the next epoch"), STATUS_OK);
    }
    cluster_settle(cluster, 20000000);
    assert_int_equal(cluster_items(cluster, 0, question), CLUSTER_MEMBERS);
    assert_int_equal(cluster_status(cluster, 3).checkpoint.threshold.numerator, 4);
    assert_int_equal(cluster_status(cluster, 3).checkpoint.epoch, 1);
    cluster_run(cluster, 5000000);
    for (uint32_t m = 0; m < CLUSTER_MEMBERS; m++) expect_handovers(cluster, m, 1);
    epoch_test_expect_nobody_guilty(cluster);
    cluster_free(cluster);
}

/* Everybody tells all the time, so there are blocks behind the last one of the epoch. */
static void busy_group_then_nothing_of_either_epoch_is_lost(void **state) {
    (void)state;
    for (uint64_t gap_us = 500; gap_us < 8000; gap_us += 700) {
        struct test_cluster *cluster = cluster_new(THRESHOLD_DEFAULT);
        struct question_id question = cluster_ask(cluster, 0, MODE_POOL, 1000);
        uint64_t told = 0;
        for (int i = 0; i < 40; i++) {
            char text[32];
            snprintf(text, sizeof text, "seen %d", i);
            if (i >= 10 && i < 13)
                assert_int_equal(epoch_test_propose(cluster, (uint32_t)(i - 10), epoch_test_threshold_of(5, 6)),
                                 STATUS_OK);
            told += cluster_tell(cluster, (uint32_t)i % CLUSTER_MEMBERS, question, text) == STATUS_OK;
            cluster_run(cluster, gap_us);
        }
        cluster_settle(cluster, 60000000);
        expect_epoch(cluster, 1);
        assert_int_equal(told, 40);
        assert_int_equal(cluster_items(cluster, 0, question), told);
        cluster_run(cluster, 3000000);
        for (uint32_t m = 0; m < CLUSTER_MEMBERS; m++) expect_handovers(cluster, m, 1);
        epoch_test_expect_nobody_guilty(cluster);
        cluster_free(cluster);
    }
}

/* It was away while the epoch ended, and finds its way through the end of one epoch into the next. */
static void member_away_at_the_end_then_it_catches_up_over_it(void **state) {
    (void)state;
    for (uint64_t gap_us = 900; gap_us < 6000; gap_us += 1700) {
        struct test_cluster *cluster = cluster_new(THRESHOLD_DEFAULT);
        struct question_id question = cluster_ask(cluster, 0, MODE_POOL, 1000);
        cluster_crash(cluster, 3);
        for (uint32_t epoch = 0; epoch < 3; epoch++) {
            for (uint32_t m = 0; m < 3; m++) {
                char text[32];
                snprintf(text, sizeof text, "seen %u", epoch);
                struct reconfigure change =
                    epoch % 2 == 0 ? epoch_test_threshold_of(7, 10) : epoch_test_threshold_of(3, 4);
                assert_int_equal(epoch_test_propose(cluster, m, change), STATUS_OK);
                assert_int_equal(cluster_tell(cluster, m, question, text), STATUS_OK);
                cluster_run(cluster, gap_us);
            }
            cluster_settle(cluster, 60000000);
        }
        uint64_t epochs = cluster_status(cluster, 0).epoch;
        assert_int_equal(epochs, 3);
        cluster_start(cluster, 3, MEMORY_WHOLE);
        cluster_settle(cluster, 120000000);
        expect_epoch(cluster, epochs);
        assert_int_equal(cluster_tell(cluster, 3, question, "back"), STATUS_OK);
        cluster_settle(cluster, 60000000);
        assert_int_equal(cluster_items(cluster, 3, question), 10);
        epoch_test_expect_nobody_guilty(cluster);
        cluster_free(cluster);
    }
}

/* On its way it signs the heights of epochs that the others have long left. */
static void member_two_epochs_behind_then_nothing_of_it_is_refused(void **state) {
    (void)state;
    struct test_cluster *cluster = cluster_new(THRESHOLD_DEFAULT);
    (void)cluster_ask(cluster, 0, MODE_POOL, 1000);
    cluster_settle(cluster, 20000000);
    cluster_crash(cluster, 3);
    for (uint64_t epoch = 0; epoch < 3; epoch++) {
        struct reconfigure change = epoch % 2 == 0 ? epoch_test_threshold_of(7, 10) : epoch_test_threshold_of(3, 4);
        for (uint32_t m = 0; m < 3; m++) assert_int_equal(epoch_test_propose(cluster, m, change), STATUS_OK);
        cluster_run(cluster, 5000000);
    }
    expect_epoch(cluster, 3);
    cluster_start(cluster, 3, MEMORY_WHOLE);
    cluster_settle(cluster, 60000000);
    expect_epoch(cluster, 3);
    for (uint32_t m = 0; m < 3; m++) assert_int_equal(cluster_status(cluster, m).counters.frames_refused, 0);
    cluster_free(cluster);
}

/* Its lane began with its key, and nothing stands in it that it could be reminded of. */
static void newcomer_that_told_nothing_forgets_then_the_others_answer(void **state) {
    (void)state;
    struct test_cluster *cluster = cluster_new_with(THRESHOLD_DEFAULT, 4, 1, NULL);
    uint8_t key[KEY_BYTES];
    cluster_key(4, cluster->nodes[4].secret, key);
    agree_on(cluster, epoch_test_add_of(4, "newcomer"), 3);
    cluster_start(cluster, 4, MEMORY_WHOLE);
    cluster_settle(cluster, 60000000);
    cluster_lose_ledger(cluster, 4);
    cluster_run(cluster, 10000000);
    assert_false(cluster_status(cluster, 4).recovering);
    assert_false(cluster_status(cluster, 4).lane_closed);
    epoch_test_expect_nobody_guilty(cluster);
    cluster_free(cluster);
}

/* Nothing of who signed what gets to member 3. */
static bool carries_no_signatures_to_3(void *context, uint32_t from, uint32_t to, const struct frame *frame) {
    (void)from;
    bool is_open = *(const bool *)context;
    return is_open || to != 3 || (frame->type != FRAME_ATTESTATION && frame->type != FRAME_HANDOVER);
}

/* Three epochs end before it has the first handover; each of them is needed for its certificates. */
static void epochs_end_faster_than_handovers_come_then_all_are_fetched(void **state) {
    (void)state;
    struct test_cluster *cluster = cluster_new(THRESHOLD_DEFAULT);
    bool is_open = false;
    cluster->carries = carries_no_signatures_to_3;
    cluster->context = &is_open;
    for (uint64_t epoch = 0; epoch < 3; epoch++) {
        struct reconfigure change = epoch % 2 == 0 ? epoch_test_threshold_of(7, 10) : epoch_test_threshold_of(3, 4);
        for (uint32_t m = 0; m < 3; m++) assert_int_equal(epoch_test_propose(cluster, m, change), STATUS_OK);
        for (int i = 0; i < 1000 && cluster_status(cluster, 3).epoch == epoch; i++) cluster_run(cluster, 10000);
        cluster_run(cluster, 2000000);
    }
    expect_epoch(cluster, 3);
    struct slice bytes;
    for (uint64_t epoch = 0; epoch < 3; epoch++) {
        assert_int_equal(replica_handover(cluster->nodes[0].replica, epoch, &bytes), STATUS_OK);
        assert_int_equal(replica_handover(cluster->nodes[3].replica, epoch, &bytes), STATUS_NOT_FOUND);
    }
    is_open = true;
    cluster_run(cluster, 6000000);
    expect_handovers(cluster, 3, 3);
    epoch_test_expect_nobody_guilty(cluster);
    /* Nobody asks when there is nothing to ask for, after a restart neither. */
    for (uint32_t m = 0; m < CLUSTER_MEMBERS; m++) {
        cluster_crash(cluster, m);
        cluster_start(cluster, m, MEMORY_WHOLE);
    }
    cluster_run(cluster, 1000000);
    uint64_t asked = cluster->frames[FRAME_FETCH_HANDOVER];
    cluster_run(cluster, 5000000);
    assert_int_equal(cluster->frames[FRAME_FETCH_HANDOVER], asked);
    cluster_free(cluster);
}

static void restart_in_a_later_epoch_then_it_goes_on_there(void **state) {
    (void)state;
    struct test_cluster *cluster = cluster_new(THRESHOLD_DEFAULT);
    struct question_id question = cluster_ask(cluster, 0, MODE_POOL, 1000);
    agree_on(cluster, epoch_test_threshold_of(4, 5), 3);
    for (uint32_t m = 0; m < CLUSTER_MEMBERS; m++) cluster_crash(cluster, m);
    for (uint32_t m = 0; m < CLUSTER_MEMBERS; m++) cluster_start(cluster, m, MEMORY_WHOLE);
    expect_epoch(cluster, 1);
    for (uint32_t m = 0; m < CLUSTER_MEMBERS; m++)
        assert_int_equal(cluster_tell(cluster, m, question, "after"), STATUS_OK);
    cluster_settle(cluster, 60000000);
    assert_int_equal(cluster_items(cluster, 2, question), CLUSTER_MEMBERS);
    cluster_run(cluster, 3000000);
    for (uint32_t m = 0; m < CLUSTER_MEMBERS; m++) expect_handovers(cluster, m, 1);
    cluster_free(cluster);
}

/* The new key is kept ready, so the member goes on at once, without a restart. */
static void key_replaced_then_its_lane_goes_on_under_the_new_one(void **state) {
    (void)state;
    struct test_cluster *cluster = cluster_new(THRESHOLD_DEFAULT);
    struct question_id question = cluster_ask(cluster, 0, MODE_POOL, 1000);
    uint8_t key[KEY_BYTES];
    struct cluster_node *node = &cluster->nodes[1];
    cluster_key(40, node->next_secret, key);
    node->has_next_secret = true;
    cluster_crash(cluster, 1);
    cluster_start(cluster, 1, MEMORY_WHOLE);
    for (uint32_t m = 0; m < CLUSTER_MEMBERS; m++)
        assert_int_equal(cluster_tell(cluster, m, question, "before"), STATUS_OK);
    cluster_settle(cluster, 20000000);
    agree_on(cluster, epoch_test_key_of(1, 40), 3);
    assert_true(cluster_status(cluster, 1).is_member);
    for (uint32_t m = 0; m < CLUSTER_MEMBERS; m++)
        assert_int_equal(cluster_tell(cluster, m, question, "after"), STATUS_OK);
    cluster_settle(cluster, 20000000);
    assert_int_equal(cluster_lane(cluster, 0, 1).tip.seq, (UINT64_C(1) << 32) + 1);
    assert_int_equal(cluster_items(cluster, 3, question), 2 * CLUSTER_MEMBERS);
    /* A key that was used before never comes back. */
    assert_int_not_equal(epoch_test_propose(cluster, 0, epoch_test_key_of(1, 1)), STATUS_OK);
    cluster_run(cluster, 3000000);
    expect_handovers(cluster, 1, 1);
    epoch_test_expect_nobody_guilty(cluster);
    for (uint32_t m = 0; m < CLUSTER_MEMBERS; m++) {
        cluster_crash(cluster, m);
        cluster_start(cluster, m, MEMORY_WHOLE);
    }
    cluster_settle(cluster, 20000000);
    assert_int_equal(cluster_tell(cluster, 1, question, "restarted"), STATUS_OK);
    cluster_settle(cluster, 20000000);
    cluster_free(cluster);
}

/* Batches that were on their way under the old key: they are void, and what they say is said again. */
static void evidence_on_its_way_when_the_key_changes_then_none_of_it_is_lost(void **state) {
    (void)state;
    for (uint64_t gap_us = 300; gap_us < 6000; gap_us += 900) {
        struct test_cluster *cluster = cluster_new(THRESHOLD_DEFAULT);
        struct question_id question = cluster_ask(cluster, 0, MODE_POOL, 1000);
        uint8_t key[KEY_BYTES];
        struct cluster_node *node = &cluster->nodes[1];
        cluster_crash(cluster, 1);
        cluster_key(42, node->next_secret, key);
        node->has_next_secret = true;
        cluster_start(cluster, 1, MEMORY_WHOLE);
        cluster_run(cluster, 3000000);
        for (int i = 0; i < 30; i++) {
            char text[32];
            snprintf(text, sizeof text, "seen %d", i);
            if (i % 4 == 0 && i < 12)
                assert_int_equal(
                    epoch_test_propose(cluster, i == 0 ? 0 : (uint32_t)i / 4 + 1, epoch_test_key_of(1, 42)),
                    STATUS_OK);
            assert_int_equal(cluster_tell(cluster, 1, question, text), STATUS_OK);
            cluster_run(cluster, gap_us);
        }
        cluster_settle(cluster, 60000000);
        expect_epoch(cluster, 1);
        assert_int_equal(cluster_items(cluster, 3, question), 30);
        epoch_test_expect_nobody_guilty(cluster);
        cluster_free(cluster);
    }
}

/* By the first rules a member that forgot itself can't have its lane back under its old key. */
static void lane_closed_by_amnesia_then_open_under_another_key(void **state) {
    (void)state;
    struct test_cluster *cluster = cluster_new_by(1);
    struct question_id question = cluster_ask(cluster, 0, MODE_POOL, 1000);
    assert_int_equal(cluster_tell(cluster, 1, question, "before"), STATUS_OK);
    cluster_settle(cluster, 20000000);
    uint8_t key[KEY_BYTES];
    cluster_crash(cluster, 1);
    cluster_forget(cluster, 1);
    cluster_key(41, cluster->nodes[1].next_secret, key);
    cluster->nodes[1].has_next_secret = true;
    cluster_start(cluster, 1, MEMORY_LOST);
    cluster_settle(cluster, 60000000);
    assert_int_equal(cluster_tell(cluster, 1, question, "too early"), STATUS_LANE_CLOSED);
    for (uint32_t m = 0; m < CLUSTER_MEMBERS; m++) {
        if (m != 1) assert_int_equal(epoch_test_propose(cluster, m, epoch_test_key_of(1, 41)), STATUS_OK);
    }
    cluster_settle(cluster, 60000000);
    expect_epoch(cluster, 1);
    assert_false(cluster_status(cluster, 1).lane_closed);
    assert_int_equal(cluster_tell(cluster, 1, question, "open again"), STATUS_OK);
    cluster_settle(cluster, 60000000);
    assert_int_equal(cluster_items(cluster, 0, question), 2);
    epoch_test_expect_nobody_guilty(cluster);
    cluster_free(cluster);
}

static bool carries_no_answers(void *context, uint32_t from, uint32_t to, const struct frame *frame) {
    (void)context;
    (void)from;
    (void)to;
    return frame->type != FRAME_RECOVERED;
}

/* With its new key it has forgotten nothing, and whoever forgets next needs its answer. */
static void another_key_while_it_asks_what_it_signed_then_it_answers_others(void **state) {
    (void)state;
    struct test_cluster *cluster = cluster_new(THRESHOLD_DEFAULT);
    uint8_t key[KEY_BYTES];
    cluster_ask(cluster, 0, MODE_POOL, 1000);
    cluster_crash(cluster, 1);
    cluster_forget(cluster, 1);
    cluster_key(41, cluster->nodes[1].next_secret, key);
    cluster->nodes[1].has_next_secret = true;
    cluster->carries = carries_no_answers;
    cluster_start(cluster, 1, MEMORY_LOST);
    cluster_run(cluster, 5000000);
    assert_true(cluster_status(cluster, 1).recovering);
    for (uint32_t m = 0; m < CLUSTER_MEMBERS; m++) {
        if (m != 1) assert_int_equal(epoch_test_propose(cluster, m, epoch_test_key_of(1, 41)), STATUS_OK);
    }
    cluster_settle(cluster, 20000000);
    expect_epoch(cluster, 1);
    cluster->carries = NULL;
    cluster_lose_ledger(cluster, 2);
    assert_true(cluster_status(cluster, 2).recovering);
    cluster_run(cluster, 20000000);
    assert_false(cluster_status(cluster, 2).recovering);
    epoch_test_expect_nobody_guilty(cluster);
    cluster_free(cluster);
}

/* Votes of the epoch that runs are among what it forgot, though it gets there anew; once it was told, it remembers in its next life. */
static void amnesia_in_a_later_epoch_then_it_is_told_of_that_one_and_once(void **state) {
    (void)state;
    struct test_cluster *cluster = cluster_new(THRESHOLD_DEFAULT);
    struct question_id question = cluster_ask(cluster, 0, MODE_POOL, 1000);
    agree_on(cluster, epoch_test_threshold_of(7, 10), 3);
    assert_int_equal(cluster_tell(cluster, 2, question, "in epoch 1"), STATUS_OK);
    cluster_settle(cluster, 20000000);
    cluster_lose_ledger(cluster, 1);
    assert_true(cluster_status(cluster, 1).recovering);
    cluster_settle(cluster, 60000000);
    expect_epoch(cluster, 1);
    for (int i = 0; i < 4; i++) {
        char text[32];
        snprintf(text, sizeof text, "later %d", i);
        assert_int_equal(cluster_tell(cluster, 0, question, text), STATUS_OK);
        cluster_settle(cluster, 20000000);
    }
    cluster_crash(cluster, 1);
    cluster_start(cluster, 1, MEMORY_LANE_LOST);
    assert_false(cluster_status(cluster, 1).recovering);
    assert_true(cluster_status(cluster, 1).is_asking);
    cluster_settle(cluster, 60000000);
    assert_int_equal(cluster_items(cluster, 1, question), 5);
    cluster_free(cluster);
}

static void tell_and_settle(struct test_cluster *cluster, uint32_t member, struct question_id question, int times) {
    static int told;
    for (int i = 0; i < times; i++) {
        char text[32];
        snprintf(text, sizeof text, "word %d", told++);
        assert_int_equal(cluster_tell(cluster, member, question, text), STATUS_OK);
        cluster_settle(cluster, 60000000);
    }
}

/* Member 1 was told what it had signed, and its lane is still closed, when it is restarted. Had it to be told again, it and the one that has just
 * forgotten would wait for each other for ever. */
static void expect_another_may_forget(uint32_t epochs_before, uint32_t epochs_meanwhile) {
    struct test_cluster *cluster = cluster_new_by(1);
    struct question_id question = cluster_ask(cluster, 0, MODE_POOL, 1000);
    for (uint32_t i = 0; i < epochs_before; i++) agree_on(cluster, epoch_test_threshold_of(7 + i % 2, 10 + i % 2), 3);
    cluster_lose_ledger(cluster, 1);
    cluster_settle(cluster, 60000000);
    tell_and_settle(cluster, 0, question, 4);
    assert_true(cluster_status(cluster, 1).lane_closed);
    assert_false(cluster_status(cluster, 1).forgetful);
    cluster_crash(cluster, 1);
    for (uint32_t i = 0; i < epochs_meanwhile; i++) {
        for (uint32_t m = 0; m < CLUSTER_MEMBERS; m++)
            if (m != 1) assert_int_equal(epoch_test_propose(cluster, m, epoch_test_threshold_of(7, 10)), STATUS_OK);
        cluster_settle(cluster, 60000000);
    }
    cluster_lose_ledger(cluster, 2);
    cluster_start(cluster, 1, MEMORY_LANE_LOST);
    cluster_settle(cluster, 60000000);
    expect_epoch(cluster, epochs_before + epochs_meanwhile);
    tell_and_settle(cluster, 0, question, 4);
    assert_false(cluster_status(cluster, 1).is_asking || cluster_status(cluster, 2).is_asking);
    assert_int_equal(cluster_items(cluster, 2, question), 8);
    epoch_test_expect_nobody_guilty(cluster);
    cluster_free(cluster);
}

static void lane_closed_in_a_later_epoch_and_restarted_then_another_may_forget(void **state) {
    (void)state;
    expect_another_may_forget(1, 0);
}

static void lane_closed_and_away_when_an_epoch_ends_then_another_may_forget(void **state) {
    (void)state;
    expect_another_may_forget(0, 1);
}

/* What was asked and answered holds for the next epoch: two who asked again at one time would wait for each other for ever. */
static void lanes_of_two_closed_when_an_epoch_ends_then_the_group_goes_on(void **state) {
    (void)state;
    struct test_cluster *cluster = cluster_new_by(1);
    struct question_id question = cluster_ask(cluster, 0, MODE_POOL, 1000);
    for (uint32_t m = 1; m <= 2; m++) {
        assert_int_equal(epoch_test_propose(cluster, m, epoch_test_threshold_of(7, 10)), STATUS_OK);
        cluster_settle(cluster, 20000000);
        cluster_lose_ledger(cluster, m);
        cluster_settle(cluster, 60000000);
        for (int i = 0; i < 4; i++) {
            char text[32];
            snprintf(text, sizeof text, "after %u %d", (unsigned)m, i);
            assert_int_equal(cluster_tell(cluster, 0, question, text), STATUS_OK);
            cluster_settle(cluster, 20000000);
        }
        assert_true(cluster_status(cluster, m).lane_closed);
    }
    agree_on(cluster, epoch_test_threshold_of(7, 10), 1);
    expect_epoch(cluster, 1);
    assert_int_equal(cluster_tell(cluster, 3, question, "in the next epoch"), STATUS_OK);
    cluster_settle(cluster, 60000000);
    for (uint32_t m = 0; m < CLUSTER_MEMBERS; m++) assert_int_equal(cluster_items(cluster, m, question), 9);
    epoch_test_expect_nobody_guilty(cluster);
    cluster_free(cluster);
}

/* The key that the epoch brings has signed before the ledger was lost, though the member gets there anew. */
static void key_of_a_later_epoch_signed_before_amnesia_then_its_lane_begins_elsewhere(void **state) {
    (void)state;
    struct test_cluster *cluster = cluster_new(THRESHOLD_DEFAULT);
    struct question_id question = cluster_ask(cluster, 0, MODE_POOL, 1000);
    uint8_t key[KEY_BYTES];
    struct cluster_node *node = &cluster->nodes[1];
    cluster_key(43, node->next_secret, key);
    replica_set_next_secret(node->replica, node->next_secret);
    agree_on(cluster, epoch_test_key_of(1, 43), 3);
    assert_int_equal(cluster_tell(cluster, 1, question, "under the new key"), STATUS_OK);
    cluster_settle(cluster, 20000000);
    cluster_crash(cluster, 1);
    cluster_forget(cluster, 1);
    memcpy(node->secret, node->next_secret, SECRET_BYTES);
    cluster_start(cluster, 1, MEMORY_LOST);
    cluster_settle(cluster, 60000000);
    expect_epoch(cluster, 1);
    assert_true(cluster_status(cluster, 1).is_member);
    assert_true(cluster_status(cluster, 1).lane_closed);
    assert_int_equal(cluster_tell(cluster, 1, question, "not at a place that is taken"), STATUS_OK);
    assert_int_equal(cluster_tell(cluster, 0, question, "the rest goes on"), STATUS_OK);
    cluster_settle(cluster, 60000000);
    assert_int_equal(cluster_items(cluster, 1, question), 3);
    epoch_test_expect_nobody_guilty(cluster);
    cluster_free(cluster);
}

/* On its way to the epoch of its key it passes epochs of keys that it has no more. */
static void key_replaced_twice_then_ledger_lost_then_its_lane_begins_elsewhere(void **state) {
    (void)state;
    struct test_cluster *cluster = cluster_new(THRESHOLD_DEFAULT);
    struct question_id question = cluster_ask(cluster, 0, MODE_POOL, 1000);
    uint8_t key[KEY_BYTES];
    struct cluster_node *node = &cluster->nodes[1];
    for (uint32_t i = 0; i < 2; i++) {
        cluster_key(43 + i, node->next_secret, key);
        replica_set_next_secret(node->replica, node->next_secret);
        agree_on(cluster, epoch_test_key_of(1, 43 + i), 3);
    }
    assert_int_equal(cluster_tell(cluster, 1, question, "under the third key"), STATUS_OK);
    cluster_settle(cluster, 20000000);
    cluster_crash(cluster, 1);
    cluster_forget(cluster, 1);
    memcpy(node->secret, node->next_secret, SECRET_BYTES);
    cluster_start(cluster, 1, MEMORY_LOST);
    cluster_settle(cluster, 60000000);
    expect_epoch(cluster, 2);
    assert_true(cluster_status(cluster, 1).is_member);
    assert_true(cluster_status(cluster, 1).lane_closed);
    assert_int_equal(cluster_tell(cluster, 1, question, "not at a place that is taken"), STATUS_OK);
    cluster_settle(cluster, 60000000);
    assert_int_equal(cluster_items(cluster, 0, question), 2);
    epoch_test_expect_nobody_guilty(cluster);
    cluster_free(cluster);
}

/* On its way it passes an epoch in which nobody had its place. */
static void added_again_then_ledger_lost_then_its_lane_begins_elsewhere(void **state) {
    (void)state;
    struct test_cluster *cluster = cluster_new_with(THRESHOLD_DEFAULT, 5, 0, NULL);
    struct question_id question = cluster_ask(cluster, 0, MODE_POOL, 1000);
    struct cluster_node *node = &cluster->nodes[4];
    struct reconfigure back = epoch_test_add_of(4, "again");
    cluster_settle(cluster, 20000000);
    cluster_crash(cluster, 4);
    cluster_forget(cluster, 4);
    node->is_removed = true;
    agree_on(cluster, epoch_test_remove_of(4), 4);
    cluster_run(cluster, 5000000);
    cluster_key(43, node->secret, back.key);
    agree_on(cluster, back, 3);
    node->is_removed = false;
    cluster_start(cluster, 4, MEMORY_WHOLE);
    cluster_settle(cluster, 60000000);
    assert_int_equal(cluster_tell(cluster, 4, question, "back"), STATUS_OK);
    cluster_settle(cluster, 20000000);
    cluster_lose_ledger(cluster, 4);
    cluster_settle(cluster, 60000000);
    expect_epoch(cluster, 2);
    assert_true(cluster_status(cluster, 4).lane_closed);
    assert_int_equal(cluster_tell(cluster, 4, question, "not at a place that is taken"), STATUS_OK);
    cluster_settle(cluster, 60000000);
    assert_int_equal(cluster_items(cluster, 0, question), 2);
    epoch_test_expect_nobody_guilty(cluster);
    cluster_free(cluster);
}

/* Each next key takes the place of the one before the last. */
static void key_replaced_twice_without_a_restart_then_it_goes_on(void **state) {
    (void)state;
    struct test_cluster *cluster = cluster_new(THRESHOLD_DEFAULT);
    struct question_id question = cluster_ask(cluster, 0, MODE_POOL, 1000);
    uint8_t secret[SECRET_BYTES], key[KEY_BYTES];
    for (uint32_t round = 0; round < 3; round++) {
        char text[32];
        snprintf(text, sizeof text, "round %u", round);
        cluster_key(44 + round, secret, key);
        replica_set_next_secret(cluster->nodes[1].replica, secret);
        agree_on(cluster, epoch_test_key_of(1, 44 + round), 3);
        assert_true(cluster_status(cluster, 1).is_member);
        assert_int_equal(cluster_tell(cluster, 1, question, text), STATUS_OK);
        cluster_settle(cluster, 20000000);
        replica_set_next_secret(cluster->nodes[1].replica, NULL);
    }
    assert_int_equal(cluster_tell(cluster, 1, question, "with none kept ready"), STATUS_OK);
    cluster_settle(cluster, 20000000);
    assert_int_equal(cluster_items(cluster, 0, question), 4);
    agree_on(cluster, epoch_test_key_of(1, 50), 3);
    assert_false(cluster_status(cluster, 1).is_member);
    epoch_test_expect_nobody_guilty(cluster);
    cluster_free(cluster);
}

static void third_key_is_withdrawn_then_it_signs_nothing(void **state) {
    (void)state;
    struct test_cluster *cluster = cluster_new(THRESHOLD_DEFAULT);
    uint8_t secret[SECRET_BYTES], key[KEY_BYTES];
    (void)cluster_ask(cluster, 0, MODE_POOL, 1000);
    cluster_key(43, secret, key);
    replica_set_next_secret(cluster->nodes[1].replica, secret);
    agree_on(cluster, epoch_test_key_of(1, 43), 3);
    cluster_key(44, secret, key);
    replica_set_next_secret(cluster->nodes[1].replica, secret);
    replica_set_next_secret(cluster->nodes[1].replica, NULL);
    agree_on(cluster, epoch_test_key_of(1, 44), 3);
    assert_false(cluster_status(cluster, 1).is_member);
    cluster_free(cluster);
}

static void member_removed_then_the_others_go_on_without_it(void **state) {
    (void)state;
    struct test_cluster *cluster = cluster_new_with(THRESHOLD_DEFAULT, 5, 0, NULL);
    struct question_id question = cluster_ask(cluster, 0, MODE_POOL, 1000);
    for (uint32_t m = 0; m < 5; m++) assert_int_equal(cluster_tell(cluster, m, question, "before"), STATUS_OK);
    cluster_settle(cluster, 20000000);
    agree_on(cluster, epoch_test_remove_of(4), 4);
    assert_int_equal(roster_heads(replica_roster(cluster->nodes[0].replica)), 4);
    cluster->nodes[4].is_removed = true;
    cluster_run(cluster, 1000000);
    assert_false(cluster_status(cluster, 4).is_member);
    assert_int_equal(cluster_tell(cluster, 4, question, "let me in"), STATUS_NOT_ALLOWED);
    for (uint32_t m = 0; m < 4; m++) assert_int_equal(cluster_tell(cluster, m, question, "after"), STATUS_OK);
    cluster_settle(cluster, 20000000);
    /* What it had told leaves an open question with it. */
    assert_int_equal(cluster_items(cluster, 0, question), 8);
    /* Three may be left. */
    assert_int_equal(epoch_test_propose(cluster, 0, epoch_test_remove_of(3)), STATUS_OK);
    epoch_test_expect_nobody_guilty(cluster);
    cluster_free(cluster);
}

static void proof_against_a_removed_member_comes_from_one_that_is_behind_then_no_fault(void **state) {
    (void)state;
    struct test_cluster *cluster = cluster_new_with(THRESHOLD_DEFAULT, 5, 0, NULL);
    uint8_t votes[2][VOTE_BYTES_MAX], bytes[1024];
    struct writer halves[2], proof = writer_of(bytes, sizeof bytes);
    for (uint8_t i = 0; i < 2; i++) {
        struct vote vote = {.view = 9, .kind = VOTE_NOTARIZE, .member = 4, .block.bytes = {i + 1}};
        vote_sign(&vote, &cluster->chain, cluster->nodes[4].secret);
        halves[i] = writer_of(votes[i], sizeof votes[i]);
        vote_put(&halves[i], &vote);
    }
    proof_put(&proof, PROOF_VOTE, writer_slice(&halves[0]), writer_slice(&halves[1]));
    agree_on(cluster, epoch_test_remove_of(4), 4);
    cluster_inject(cluster, 0, 1,
                   &(struct frame){.type = FRAME_HELLO, .hello = {.chain = cluster->chain, .member = 1}});
    const uint64_t refused = cluster->nodes[0].events[EVENT_PEER_REFUSED];
    cluster_inject(cluster, 0, 1, &(struct frame){.type = FRAME_PROOF, .proof = writer_slice(&proof)});
    assert_int_equal(cluster->nodes[0].events[EVENT_PEER_REFUSED], refused);
    cluster_free(cluster);
}

/* A member of five is dead for good: the four others are a quorum, and are all there are afterwards. */
static void dead_member_removed_then_the_rest_can_bear_a_loss_again(void **state) {
    (void)state;
    struct test_cluster *cluster = cluster_new_with(THRESHOLD_DEFAULT, 5, 0, NULL);
    struct question_id question = cluster_ask(cluster, 0, MODE_POOL, 1000);
    cluster_crash(cluster, 4);
    cluster->nodes[4].is_removed = true;
    agree_on(cluster, epoch_test_remove_of(4), 4);
    cluster_run(cluster, 40000000);
    cluster_crash(cluster, 3);
    for (uint32_t m = 0; m < 3; m++) assert_int_equal(cluster_tell(cluster, m, question, "three left"), STATUS_OK);
    cluster_settle(cluster, 60000000);
    assert_int_equal(cluster_items(cluster, 0, question), 3);
    expect_handovers(cluster, 0, 1);
    cluster_free(cluster);
}

static void member_added_then_it_catches_up_and_takes_part(void **state) {
    (void)state;
    struct test_cluster *cluster = cluster_new_with(THRESHOLD_DEFAULT, 4, 2, NULL);
    struct question_id question = cluster_ask(cluster, 0, MODE_POOL, 1000);
    uint8_t key[KEY_BYTES];
    cluster_key(4, cluster->nodes[4].secret, key);
    for (uint32_t m = 0; m < 4; m++) assert_int_equal(cluster_tell(cluster, m, question, "before"), STATUS_OK);
    cluster_settle(cluster, 20000000);
    agree_on(cluster, epoch_test_add_of(4, "newcomer"), 3);
    assert_int_equal(roster_heads(replica_roster(cluster->nodes[0].replica)), 5);
    cluster_start(cluster, 4, MEMORY_WHOLE);
    cluster_settle(cluster, 60000000);
    assert_true(cluster_status(cluster, 4).is_member);
    for (uint32_t m = 0; m < 5; m++) assert_int_equal(cluster_tell(cluster, m, question, "after"), STATUS_OK);
    cluster_settle(cluster, 60000000);
    assert_int_equal(cluster_items(cluster, 4, question), 9);
    cluster_run(cluster, 3000000);
    expect_handovers(cluster, 4, 1);
    epoch_test_expect_nobody_guilty(cluster);
    /* Two of five may not be missing. */
    cluster_crash(cluster, 0);
    assert_int_equal(cluster_tell(cluster, 1, question, "four left"), STATUS_OK);
    cluster_settle(cluster, 60000000);
    cluster_free(cluster);
}

/* What its predecessor said passes by while it catches up, and none of it is its own. */
static void newcomer_at_a_place_where_somebody_spoke_then_it_has_forgotten_nothing(void **state) {
    (void)state;
    struct test_cluster *cluster = cluster_new_with(THRESHOLD_DEFAULT, 5, 0, NULL);
    struct question_id question = cluster_ask(cluster, 0, MODE_POOL, 1000);
    struct cluster_node *node = &cluster->nodes[4];
    struct reconfigure add = epoch_test_add_of(4, "newcomer");
    assert_int_equal(cluster_tell(cluster, 4, question, "from its predecessor"), STATUS_OK);
    cluster_settle(cluster, 20000000);
    node->is_removed = true;
    agree_on(cluster, epoch_test_remove_of(4), 4);
    cluster_run(cluster, 5000000);
    cluster_crash(cluster, 4);
    cluster_forget(cluster, 4);
    cluster_key(43, node->secret, add.key);
    agree_on(cluster, add, 3);
    node->is_removed = false;
    uint64_t lanes = node->events[EVENT_LANE];
    cluster_start(cluster, 4, MEMORY_WHOLE);
    cluster_settle(cluster, 60000000);
    assert_true(cluster_status(cluster, 4).is_member);
    assert_int_equal(node->events[EVENT_LANE], lanes);
    assert_int_equal(cluster_status(cluster, 4).votes_from, 0);
    cluster_free(cluster);
}

/* Member 4 never hears the last block, and only its signatures arrive, so the others' handover stays open. */
static bool epoch_test_strands_leaver(void *context, uint32_t from, uint32_t to, const struct frame *frame) {
    (void)context;
    if (to == 4) return frame->type == FRAME_HELLO || frame->type == FRAME_HEARTBEAT;
    return from == 4 || frame->type != FRAME_ATTESTATION;
}

/* It answers each greeting with its signature, which must not earn it the next. */
static void removed_member_does_not_know_yet_then_nobody_keeps_greeting_it(void **state) {
    (void)state;
    struct test_cluster *cluster = cluster_new_with(THRESHOLD_DEFAULT, 5, 0, NULL);
    (void)cluster_ask(cluster, 0, MODE_POOL, 1000);
    cluster->carries = epoch_test_strands_leaver;
    for (uint32_t m = 0; m < 4; m++)
        assert_int_equal(epoch_test_propose(cluster, m, epoch_test_remove_of(4)), STATUS_OK);
    cluster_run(cluster, 8000000);
    assert_non_null(replica_parting_roster(cluster->nodes[0].replica));
    assert_int_equal(cluster_status(cluster, 4).epoch, 0);
    uint64_t greetings = cluster->frames[FRAME_HELLO];
    const struct frame hello = {.type = FRAME_HELLO, .hello = {.chain = cluster->chain}};
    cluster_inject(cluster, 4, 0, &hello);
    cluster_run(cluster, 1000000);
    assert_int_equal(cluster->frames[FRAME_HELLO], greetings);
    cluster_free(cluster);
}

static void waited_for_in_one_epoch_then_waited_for_in_the_next(void **state) {
    (void)state;
    static struct frame wait = {.type = FRAME_WAIT};
    struct test_cluster *cluster = cluster_new(THRESHOLD_DEFAULT);
    for (uint64_t epoch = 0; epoch <= 1; epoch++) {
        if (epoch == 1) agree_on(cluster, epoch_test_threshold_of(7, 10), 3);
        expect_epoch(cluster, epoch);
        wait.wait = cluster_status(cluster, 0).view + 4;
        for (uint32_t m = 0; m < 3; m++) cluster_inject(cluster, m, 3, &wait);
        cluster_run(cluster, 1000000);
        assert_int_equal(cluster_status(cluster, 0).view, wait.wait);
    }
    cluster_free(cluster);
}

static void stored_vote_has_a_damaged_epoch_then_it_does_not_pass_for_an_old_one(void **state) {
    (void)state;
    struct test_cluster *cluster = cluster_new(THRESHOLD_DEFAULT);
    struct vote vote = {.epoch = 1, .view = 9, .kind = VOTE_NULLIFY};
    agree_on(cluster, epoch_test_threshold_of(7, 10), 3);
    vote_sign(&vote, &cluster->chain, cluster->nodes[0].secret);
    vote.epoch = 0;
    assert_int_equal(replica_restore_vote(cluster->nodes[0].replica, &vote), STATUS_CORRUPT);
    vote_sign(&vote, &cluster->chain, cluster->nodes[0].secret);
    assert_int_equal(replica_restore_vote(cluster->nodes[0].replica, &vote), STATUS_OK);
    cluster_free(cluster);
}

/* It gets the batch while it replays the first epoch, in which its place is another member's. */
static void predecessor_left_a_void_batch_then_the_newcomer_does_not_say_it(void **state) {
    (void)state;
    static struct forged left;
    struct test_cluster *cluster = cluster_new_with(THRESHOLD_DEFAULT, 5, 0, NULL);
    struct question_id question = cluster_ask(cluster, 0, MODE_POOL, 1000);
    struct reconfigure add = epoch_test_add_of(4, "heir");
    const struct replica_lane lane = cluster_lane(cluster, 0, 4);
    forge(cluster, 4, &lane, cluster_time(&cluster->nodes[4]).wall_us, question, "never ordered", &left);
    forge_sign(cluster, &left);
    cluster_crash(cluster, 4);
    agree_on(cluster, epoch_test_remove_of(4), 4);
    cluster_forget(cluster, 4);
    cluster_key(43, cluster->nodes[4].secret, add.key);
    agree_on(cluster, add, 3);
    cluster_start(cluster, 4, MEMORY_WHOLE);
    cluster_inject(cluster, 4, 0, &left.frame);
    cluster_settle(cluster, 60000000);
    cluster_run(cluster, 5000000);
    assert_true(cluster_status(cluster, 4).is_member);
    assert_int_equal(cluster_items(cluster, 0, question), 0);
    cluster_free(cluster);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(waited_for_in_one_epoch_then_waited_for_in_the_next),
        cmocka_unit_test(stored_vote_has_a_damaged_epoch_then_it_does_not_pass_for_an_old_one),
        cmocka_unit_test(quorum_proposes_another_threshold_then_the_next_epoch_has_it),
        cmocka_unit_test(busy_group_then_nothing_of_either_epoch_is_lost),
        cmocka_unit_test(member_away_at_the_end_then_it_catches_up_over_it),
        cmocka_unit_test(member_two_epochs_behind_then_nothing_of_it_is_refused),
        cmocka_unit_test(newcomer_that_told_nothing_forgets_then_the_others_answer),
        cmocka_unit_test(epochs_end_faster_than_handovers_come_then_all_are_fetched),
        cmocka_unit_test(restart_in_a_later_epoch_then_it_goes_on_there),
        cmocka_unit_test(key_replaced_then_its_lane_goes_on_under_the_new_one),
        cmocka_unit_test(evidence_on_its_way_when_the_key_changes_then_none_of_it_is_lost),
        cmocka_unit_test(lane_closed_by_amnesia_then_open_under_another_key),
        cmocka_unit_test(another_key_while_it_asks_what_it_signed_then_it_answers_others),
        cmocka_unit_test(amnesia_in_a_later_epoch_then_it_is_told_of_that_one_and_once),
        cmocka_unit_test(lane_closed_in_a_later_epoch_and_restarted_then_another_may_forget),
        cmocka_unit_test(lane_closed_and_away_when_an_epoch_ends_then_another_may_forget),
        cmocka_unit_test(lanes_of_two_closed_when_an_epoch_ends_then_the_group_goes_on),
        cmocka_unit_test(key_of_a_later_epoch_signed_before_amnesia_then_its_lane_begins_elsewhere),
        cmocka_unit_test(key_replaced_twice_then_ledger_lost_then_its_lane_begins_elsewhere),
        cmocka_unit_test(added_again_then_ledger_lost_then_its_lane_begins_elsewhere),
        cmocka_unit_test(key_replaced_twice_without_a_restart_then_it_goes_on),
        cmocka_unit_test(third_key_is_withdrawn_then_it_signs_nothing),
        cmocka_unit_test(member_removed_then_the_others_go_on_without_it),
        cmocka_unit_test(proof_against_a_removed_member_comes_from_one_that_is_behind_then_no_fault),
        cmocka_unit_test(removed_member_does_not_know_yet_then_nobody_keeps_greeting_it),
        cmocka_unit_test(dead_member_removed_then_the_rest_can_bear_a_loss_again),
        cmocka_unit_test(member_added_then_it_catches_up_and_takes_part),
        cmocka_unit_test(newcomer_at_a_place_where_somebody_spoke_then_it_has_forgotten_nothing),
        cmocka_unit_test(predecessor_left_a_void_batch_then_the_newcomer_does_not_say_it),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
