/* Amnesia: nothing is signed before q others told what they know, and then nothing twice. */
#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

#include <cmocka.h>

#include "cluster.h"

/* Member 1 said something, and lost its ledger. */
static struct test_cluster *forgotten(struct question_id *ret_question) {
    struct test_cluster *cluster = cluster_new(THRESHOLD_DEFAULT);
    *ret_question = cluster_ask(cluster, 0, MODE_POOL, 1000);
    for (int i = 0; i < 5; i++) {
        char text[32];
        snprintf(text, sizeof text, "before %d", i);
        assert_int_equal(cluster_tell(cluster, 1, *ret_question, text), STATUS_OK);
        cluster_run(cluster, 3000);
    }
    cluster_crash(cluster, 1);
    cluster_forget(cluster, 1);
    return cluster;
}

static size_t votes_of(const struct test_cluster *cluster, uint32_t member) {
    size_t count = 0;
    for (size_t i = 0; i < cluster->votes_count; i++) count += cluster->votes[i].member == member;
    return count;
}

static void too_few_answers_then_nothing_is_signed_then_all_and_it_votes(void **state) {
    (void)state;
    struct question_id question;
    struct test_cluster *cluster = forgotten(&question);
    cluster_crash(cluster, 3);
    size_t votes = votes_of(cluster, 1);
    cluster_start(cluster, 1, MEMORY_LOST);
    assert_int_equal(cluster_tell(cluster, 0, question, "meanwhile"), STATUS_OK);
    cluster_run(cluster, 10000000);
    assert_true(cluster_status(cluster, 1).recovering);
    assert_true(cluster_status(cluster, 1).forgetful);
    assert_int_equal(votes_of(cluster, 1), votes);
    assert_int_equal(cluster_status(cluster, 1).votes_from, 0);
    uint64_t view = cluster_status(cluster, 0).view;
    cluster_start(cluster, 3, MEMORY_WHOLE);
    cluster_settle(cluster, 60000000);
    assert_false(cluster_status(cluster, 1).recovering);
    assert_true(cluster_status(cluster, 1).votes_from > view);
    for (int i = 0; i < 3; i++) {
        char text[32];
        snprintf(text, sizeof text, "later %d", i);
        assert_int_equal(cluster_tell(cluster, 0, question, text), STATUS_OK);
        cluster_settle(cluster, 20000000);
    }
    assert_true(votes_of(cluster, 1) > votes);
    assert_int_equal(cluster_items(cluster, 0, question), 9);
    for (uint32_t m = 0; m < CLUSTER_MEMBERS; m++) assert_int_equal(cluster->nodes[m].events[EVENT_MISBEHAVIOUR], 0);
    cluster_free(cluster);
}

/* Member 1 hears of blocks, and gets no batches. */
static bool no_batches_to_1(void *context, uint32_t from, uint32_t to, const struct frame *frame) {
    (void)context;
    (void)from;
    return to != 1 || frame->type != FRAME_BATCH;
}

/* Blocks that wait for their batches would make it forget again at each restart, and one more member may not then. */
static void over_once_then_blocks_that_wait_are_no_reason_to_forget_again(void **state) {
    (void)state;
    struct question_id question;
    struct test_cluster *cluster = forgotten(&question);
    cluster_start(cluster, 1, MEMORY_LOST);
    cluster_settle(cluster, 60000000);
    for (int i = 0; i < 3; i++) {
        char text[32];
        snprintf(text, sizeof text, "later %d", i);
        assert_int_equal(cluster_tell(cluster, 0, question, text), STATUS_OK);
        cluster_settle(cluster, 20000000);
    }
    assert_false(cluster_status(cluster, 1).forgetful);
    cluster->carries = no_batches_to_1;
    assert_int_equal(cluster_tell(cluster, 0, question, "not here yet"), STATUS_OK);
    cluster_run(cluster, 200000);
    assert_true(cluster_status(cluster, 1).finalized_height > cluster_height(cluster, 1));
    assert_false(cluster_status(cluster, 1).forgetful);
    cluster_free(cluster);
}

/* Such a group has no lives of lanes: the lane is closed for good, in the next lives of the member, too. */
static void group_of_rules_1_then_the_lane_stays_closed(void **state) {
    (void)state;
    struct test_cluster *cluster = cluster_new_by(1);
    struct question_id question = cluster_ask(cluster, 0, MODE_POOL, 1000);
    assert_int_equal(cluster_tell(cluster, 1, question, "before"), STATUS_OK);
    cluster_settle(cluster, 20000000);
    cluster_lose_ledger(cluster, 1);
    cluster_run(cluster, 10000000);
    for (int life = 0; life < 2; life++) {
        assert_false(cluster_status(cluster, 1).recovering);
        assert_true(cluster_status(cluster, 1).lane_closed);
        assert_int_equal(cluster_lane(cluster, 1, 1).tip.seq, 1);
        assert_int_equal(cluster_tell(cluster, 1, question, "after"), STATUS_LANE_CLOSED);
        cluster_crash(cluster, 1);
        cluster_start(cluster, 1, MEMORY_LANE_LOST);
        cluster_run(cluster, 10000000);
    }
    assert_int_equal(cluster->frames[FRAME_RENEWAL] + cluster->frames[FRAME_WAIT], 0);
    cluster_free(cluster);
}

/* Two of four forget themselves, and one may: whoever forgot can't remind others, so none of the two ever hears q answers. By design all
 * stands still, for two forgotten members could make a second history. It is said, by those two, and what the others take stays safe. */
static void more_members_than_may_fail_forget_then_nothing_moves_and_they_say_so(void **state) {
    (void)state;
    struct question_id question;
    struct test_cluster *cluster = forgotten(&question);
    cluster_settle(cluster, 5000000);
    cluster_crash(cluster, 3);
    cluster_forget(cluster, 3);
    cluster_start(cluster, 1, MEMORY_LOST);
    cluster_start(cluster, 3, MEMORY_LOST);
    size_t votes[] = {votes_of(cluster, 1), votes_of(cluster, 3)};
    uint64_t height = cluster_height(cluster, 0);
    assert_int_equal(cluster_tell(cluster, 0, question, "meanwhile"), STATUS_OK);
    cluster_run(cluster, 60000000);
    for (uint32_t m = 1; m < CLUSTER_MEMBERS; m += 2) {
        assert_true(cluster_status(cluster, m).recovering);
        assert_true(cluster_status(cluster, m).forgetful);
        assert_int_equal(votes_of(cluster, m), votes[m / 2]);
    }
    for (uint32_t m = 0; m < CLUSTER_MEMBERS; m += 2) {
        assert_false(cluster_status(cluster, m).recovering);
        assert_int_equal(cluster_height(cluster, m), height);
        assert_int_equal(cluster_lane(cluster, m, 0).tip.seq, cluster_lane(cluster, 0, 0).tip.seq);
    }
    assert_int_equal(cluster_status(cluster, 0).outstanding, 1);
    /* Everybody hears who asks, and who asks knows whose answers it has. */
    for (uint32_t m = 0; m < CLUSTER_MEMBERS; m++) {
        for (uint32_t other = 0; other < CLUSTER_MEMBERS; other++) {
            struct replica_peer peer;
            if (other == m) continue;
            replica_peer(cluster->nodes[m].replica, other, &peer);
            assert_int_equal(peer.forgot_us + 1000000 > cluster->now_us, other % 2 == 1);
            assert_int_equal(peer.has_reminded, m % 2 == 1 && other % 2 == 0);
        }
    }
    cluster_free(cluster);
}

/* Many batches that were never executed come back, with their items. */
static void long_lane_that_is_not_final_then_put_back_together(void **state) {
    (void)state;
    struct test_cluster *cluster = cluster_new(THRESHOLD_DEFAULT);
    struct question_id question = cluster_ask(cluster, 0, MODE_POOL, 1000);
    cluster_crash(cluster, 2);
    cluster_crash(cluster, 3);
    for (int i = 0; i < 120; i++) {
        char text[32];
        snprintf(text, sizeof text, "before %d", i);
        assert_int_equal(cluster_tell(cluster, 1, question, text), STATUS_OK);
    }
    cluster_run(cluster, 20000);
    cluster_crash(cluster, 1);
    cluster_forget(cluster, 1);
    cluster_start(cluster, 2, MEMORY_WHOLE);
    cluster_start(cluster, 3, MEMORY_WHOLE);
    cluster_start(cluster, 1, MEMORY_LOST);
    uint64_t started = cluster->now_us;
    while (cluster_status(cluster, 1).recovering) cluster_run(cluster, 10000);
    assert_true(cluster->now_us - started < 5000000);
    cluster_settle(cluster, 60000000);
    assert_int_equal(cluster_items(cluster, 1, question), 120);
    cluster_free(cluster);
}

/* Its clock was ahead, so that its batches were on hold with everybody: they were signed all the same. */
static void own_batches_on_hold_elsewhere_then_they_come_back_too(void **state) {
    (void)state;
    struct test_cluster *cluster = cluster_new(THRESHOLD_DEFAULT);
    struct question_id question = cluster_ask(cluster, 0, MODE_POOL, 1000);
    cluster->nodes[1].clock_us = 60000000;
    assert_int_equal(cluster_tell(cluster, 1, question, "from the future"), STATUS_OK);
    assert_int_equal(cluster_tell(cluster, 1, question, "as well"), STATUS_OK);
    cluster_run(cluster, 100000);
    assert_int_equal(cluster_lane(cluster, 0, 1).tip.seq, 0);
    cluster_crash(cluster, 1);
    cluster_forget(cluster, 1);
    cluster->nodes[1].clock_us = 0;
    cluster_start(cluster, 1, MEMORY_LOST);
    cluster_run(cluster, 5000000);
    assert_false(cluster_status(cluster, 1).recovering);
    /* They are said again in the next life, and nobody waits for their time to come. */
    assert_int_equal(cluster_items(cluster, 0, question), 2);
    cluster_run(cluster, 60000000);
    cluster_settle(cluster, 5000000);
    assert_int_equal(cluster_items(cluster, 0, question), 2);
    cluster_free(cluster);
}

static void own_batch_waits_for_what_nobody_has_then_recovery_ends_and_it_is_said_again(void **state) {
    (void)state;
    static struct forged orphan;
    struct test_cluster *cluster = cluster_new(THRESHOLD_DEFAULT);
    struct question_id question = cluster_ask(cluster, 0, MODE_POOL, 1000);
    const struct replica_lane lane = cluster_lane(cluster, 0, 1);
    forge(cluster, 1, &lane, cluster_time(&cluster->nodes[1]).wall_us, question, "an orphan", &orphan);
    orphan.header.deps_count = 1;
    orphan.header.deps[0] = (struct tip){2, cluster_lane(cluster, 0, 2).tip.seq + 1, {{1}}};
    forge_sign(cluster, &orphan);
    cluster_inject(cluster, 0, 1, &orphan.frame);
    cluster_lose_ledger(cluster, 1);
    cluster_run(cluster, 8000000);
    assert_false(cluster_status(cluster, 1).recovering);
    assert_int_equal(cluster_items(cluster, 0, question), 1);
    cluster_free(cluster);
}

/* A liar names a view that would keep the asker silent for ever, or would wrap around. */
static bool only_liars_answer(void *context, uint32_t from, uint32_t to, const struct frame *frame) {
    (void)context;
    return !(frame->type == FRAME_RECOVERED && to == 1 && from == 3);
}

static void answer_with_a_view_far_ahead_then_it_does_not_count(void **state) {
    (void)state;
    struct question_id question;
    struct test_cluster *cluster = forgotten(&question);
    cluster->carries = only_liars_answer;
    cluster_start(cluster, 1, MEMORY_LOST);
    struct replica_time now = cluster_time(&cluster->nodes[1]);
    struct frame lie = {.type = FRAME_RECOVERED};
    lie.recovered.nonce = now.mono_us ^ now.wall_us << 20 ^ 1;
    lie.recovered.tip.member = 1;
    lie.recovered.view = lie.recovered.signed_view = UINT64_MAX;
    cluster_run(cluster, 2000000);
    assert_true(cluster_status(cluster, 1).recovering);
    cluster_inject(cluster, 1, 3, &lie);
    lie.recovered.view = 1;
    cluster_inject(cluster, 1, 3, &lie);
    cluster_run(cluster, 2000000);
    assert_true(cluster_status(cluster, 1).recovering);
    /* A tip that this member never signed does not count either, nor does somebody else's. */
    lie.recovered.signed_view = 1;
    lie.recovered.tip = (struct tip){1, 77, {{7}}};
    cluster_inject(cluster, 1, 3, &lie);
    lie.recovered.tip = (struct tip){2, 0, {{0}}};
    cluster_inject(cluster, 1, 3, &lie);
    assert_int_equal(cluster->nodes[1].last[EVENT_PEER_REFUSED].status, STATUS_BAD_VALUE);
    cluster_run(cluster, 2000000);
    assert_true(cluster_status(cluster, 1).recovering);
    cluster->carries = NULL;
    cluster_run(cluster, 2000000);
    assert_false(cluster_status(cluster, 1).recovering);
    assert_int_equal(cluster_tell(cluster, 0, question, "after"), STATUS_OK);
    cluster_settle(cluster, 20000000);
    assert_int_equal(cluster_items(cluster, 1, question), 6);
    cluster_free(cluster);
}

static bool recover_note_view(void *view, uint32_t from, uint32_t to, const struct frame *frame) {
    if (from == 0 && to == 1 && frame->type == FRAME_RECOVERED) *(uint64_t *)view = frame->recovered.view;
    return true;
}

static void in_a_view_without_a_certificate_then_it_answers_with_one_that_it_can_prove(void **state) {
    (void)state;
    struct test_cluster *cluster = cluster_new(THRESHOLD_DEFAULT);
    (void)cluster_ask(cluster, 0, MODE_POOL, 1000);
    cluster_run(cluster, 2000000);
    uint64_t proven = cluster_status(cluster, 0).view, answered = 0;
    struct vote vote = {.view = proven + 2, .kind = VOTE_NULLIFY};
    vote_sign(&vote, &cluster->chain, cluster->nodes[0].secret);
    assert_int_equal(replica_restore_vote(cluster->nodes[0].replica, &vote), STATUS_OK);
    assert_int_equal(cluster_status(cluster, 0).view, vote.view);
    cluster->carries = recover_note_view;
    cluster->context = &answered;
    cluster_lose_ledger(cluster, 1);
    cluster_run(cluster, 100000);
    assert_int_equal(answered, proven);
    cluster_free(cluster);
}

/* A restart in the middle, or right after, must ask again: nothing durable says yet what was signed. */
static void forgetful_until_a_later_view_is_final(void **state) {
    (void)state;
    struct question_id question;
    struct test_cluster *cluster = forgotten(&question);
    cluster_start(cluster, 1, MEMORY_LOST);
    while (cluster_status(cluster, 1).recovering) cluster_run(cluster, 10000);
    assert_true(cluster_status(cluster, 1).forgetful);
    for (int i = 0; i < 6; i++) {
        char text[32];
        snprintf(text, sizeof text, "after %d", i);
        assert_int_equal(cluster_tell(cluster, 0, question, text), STATUS_OK);
        cluster_settle(cluster, 20000000);
    }
    assert_false(cluster_status(cluster, 1).forgetful);
    cluster_crash(cluster, 1);
    cluster_start(cluster, 1, MEMORY_WHOLE);
    assert_false(cluster_status(cluster, 1).forgetful);
    cluster_free(cluster);
}

/* Amnesia at any point of a busy time: the cluster watches that nobody contradicts itself. */
static void ledger_lost_at_any_time_then_no_second_vote_and_no_fork(void **state) {
    (void)state;
    for (uint64_t after_us = 500; after_us < 25000; after_us += 1500) {
        struct test_cluster *cluster = cluster_new(THRESHOLD_DEFAULT);
        struct question_id question = cluster_ask(cluster, 0, MODE_POOL, 1000);
        for (uint32_t m = 0; m < CLUSTER_MEMBERS; m++)
            assert_int_equal(cluster_tell(cluster, m, question, "seen"), STATUS_OK);
        cluster_run(cluster, 1000 + after_us);
        cluster_lose_ledger(cluster, 1);
        cluster_settle(cluster, 60000000);
        assert_int_equal(cluster_tell(cluster, 0, question, "seen later"), STATUS_OK);
        cluster_settle(cluster, 20000000);
        /* Its own may have left nobody's hands before the loss. */
        uint64_t items = cluster_items(cluster, 1, question);
        assert_true(items == CLUSTER_MEMBERS || items == CLUSTER_MEMBERS + 1);
        for (uint32_t m = 0; m < CLUSTER_MEMBERS; m++)
            assert_int_equal(cluster->nodes[m].events[EVENT_MISBEHAVIOUR], 0);
        cluster_free(cluster);
    }
}

/* Member 1 hears what the others have decided since, but gets none of it. */
static bool no_blocks_to_1(void *context, uint32_t from, uint32_t to, const struct frame *frame) {
    (void)context;
    (void)from;
    return to != 1 || (frame->type != FRAME_BLOCK && frame->type != FRAME_RANGE && frame->type != FRAME_PROPOSAL);
}

static const struct vote *last_vote_of(const struct test_cluster *cluster, uint32_t member) {
    for (size_t i = cluster->votes_count; i-- > 0;)
        if (cluster->votes[i].member == member) return &cluster->votes[i];
    fail_msg("member %u has not voted", (unsigned)member);
    return NULL;
}

/* The others keep no votes of views that are final for them, so none of them can tell a member with an old copy of its ledger what it voted
 * there. Somebody who comes back with an old ledger itself does; that must not be amnesia when nobody else may forget. */
static void old_ledger_lacks_votes_in_final_views_then_it_is_sure_only_when_they_are_final_there(void **state) {
    (void)state;
    struct test_cluster *cluster = cluster_new(THRESHOLD_DEFAULT);
    struct question_id question = cluster_ask(cluster, 0, MODE_POOL, 1000);
    struct memory_ledger *copy = memory_ledger_clone(cluster->nodes[1].ledger);
    assert_int_equal(cluster_tell(cluster, 0, question, "it votes for this"), STATUS_OK);
    cluster_settle(cluster, 20000000);
    const struct vote forgotten = *last_vote_of(cluster, 1);
    cluster_crash(cluster, 1);
    assert_int_equal(cluster_tell(cluster, 0, question, "and is away"), STATUS_OK);
    cluster_settle(cluster, 20000000);
    memory_ledger_close(cluster->nodes[1].ledger);
    cluster->nodes[1].ledger = copy;
    cluster->carries = no_blocks_to_1;
    cluster_start(cluster, 1, MEMORY_WHOLE);
    cluster_run(cluster, 5000000);
    assert_true(cluster_status(cluster, 1).is_asking);
    cluster->carries = NULL;
    cluster_run(cluster, 2000000);
    assert_false(cluster_status(cluster, 1).is_asking);
    cluster_inject(cluster, 1, 2, &(struct frame){.type = FRAME_VOTE, .vote = forgotten});
    assert_false(cluster_status(cluster, 1).is_asking || cluster_status(cluster, 1).lane_closed);
    cluster_free(cluster);
}

/* That its lane is closed since an earlier loss says nothing of a new one. */
static void lane_closed_and_its_ledger_is_an_old_copy_then_that_is_amnesia_again(void **state) {
    (void)state;
    struct test_cluster *cluster = cluster_new_by(1);
    struct question_id question = cluster_ask(cluster, 0, MODE_POOL, 1000);
    cluster_lose_ledger(cluster, 1);
    for (int i = 0; i < 4; i++) {
        char text[32];
        snprintf(text, sizeof text, "later %d", i);
        assert_int_equal(cluster_tell(cluster, 0, question, text), STATUS_OK);
        cluster_run(cluster, 5000000);
    }
    assert_true(cluster_status(cluster, 1).lane_closed && !cluster_status(cluster, 1).forgetful);
    struct memory_ledger *copy = memory_ledger_clone(cluster->nodes[1].ledger);
    /* Two of four go on voting, in vain. */
    cluster_crash(cluster, 2);
    cluster_crash(cluster, 3);
    assert_int_equal(cluster_tell(cluster, 0, question, "not decided"), STATUS_OK);
    cluster_run(cluster, 5000000);
    cluster_crash(cluster, 1);
    memory_ledger_close(cluster->nodes[1].ledger);
    cluster->nodes[1].ledger = copy;
    cluster_start(cluster, 1, MEMORY_LANE_LOST);
    cluster_run(cluster, 100000);
    assert_true(cluster_status(cluster, 1).recovering && cluster_status(cluster, 1).forgetful);
    cluster_start(cluster, 2, MEMORY_WHOLE);
    cluster_start(cluster, 3, MEMORY_WHOLE);
    cluster_settle(cluster, 60000000);
    assert_int_equal(cluster_items(cluster, 1, question), 5);
    cluster_free(cluster);
}

/* It was signed, it left, and nobody who answers has it: somebody may show it later all the same. */
static bool no_batch_of_member_1(void *context, uint32_t from, uint32_t to, const struct frame *frame) {
    (void)context;
    (void)to;
    return from != 1 || frame->type != FRAME_BATCH;
}

static void batch_that_nobody_who_answers_has_then_its_place_is_not_signed_again(void **state) {
    (void)state;
    struct test_cluster *cluster = cluster_new(THRESHOLD_DEFAULT);
    struct question_id question = cluster_ask(cluster, 0, MODE_POOL, 1000);
    cluster->carries = no_batch_of_member_1;
    assert_int_equal(cluster_tell(cluster, 1, question, "nobody has this"), STATUS_OK);
    cluster_run(cluster, 3000);
    cluster_crash(cluster, 1);
    cluster_forget(cluster, 1);
    cluster->carries = NULL;
    cluster_start(cluster, 1, MEMORY_LOST);
    cluster_settle(cluster, 60000000);
    assert_false(cluster_status(cluster, 1).recovering);
    cluster_run(cluster, 5000000);
    /* The cluster fails the test when two different batches of one place leave a member. */
    assert_int_equal(cluster_tell(cluster, 1, question, "another"), STATUS_OK);
    cluster_run(cluster, 5000000);
    assert_int_equal(cluster_items(cluster, 0, question), 1);
    cluster_free(cluster);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(too_few_answers_then_nothing_is_signed_then_all_and_it_votes),
        cmocka_unit_test(over_once_then_blocks_that_wait_are_no_reason_to_forget_again),
        cmocka_unit_test(group_of_rules_1_then_the_lane_stays_closed),
        cmocka_unit_test(more_members_than_may_fail_forget_then_nothing_moves_and_they_say_so),
        cmocka_unit_test(long_lane_that_is_not_final_then_put_back_together),
        cmocka_unit_test(own_batches_on_hold_elsewhere_then_they_come_back_too),
        cmocka_unit_test(own_batch_waits_for_what_nobody_has_then_recovery_ends_and_it_is_said_again),
        cmocka_unit_test(answer_with_a_view_far_ahead_then_it_does_not_count),
        cmocka_unit_test(in_a_view_without_a_certificate_then_it_answers_with_one_that_it_can_prove),
        cmocka_unit_test(forgetful_until_a_later_view_is_final),
        cmocka_unit_test(old_ledger_lacks_votes_in_final_views_then_it_is_sure_only_when_they_are_final_there),
        cmocka_unit_test(lane_closed_and_its_ledger_is_an_old_copy_then_that_is_amnesia_again),
        cmocka_unit_test(batch_that_nobody_who_answers_has_then_its_place_is_not_signed_again),
        cmocka_unit_test(ledger_lost_at_any_time_then_no_second_vote_and_no_fork),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
