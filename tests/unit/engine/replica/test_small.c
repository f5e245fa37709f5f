/* Amnesia in a group of two or three: it goes on while one member remembers, and says so when none does. */
#include <setjmp.h>
#include <stdarg.h>
#include <stdlib.h>

#include <cmocka.h>

#include "cluster.h"

#define SECONDS UINT64_C(1000000)

/* Which frames are lost. */
struct small_losses {
    uint32_t types;      /* a bit for each frame type */
    uint32_t votes;      /* a bit for each kind of vote */
    uint64_t view_of_m0; /* member 0's votes in this view */
};

static bool small_carries(void *context, uint32_t from, uint32_t to, const struct frame *frame) {
    const struct small_losses *losses = context;
    (void)to;
    if (losses->types >> frame->type & 1) return false;
    if (frame->type != FRAME_VOTE) return true;
    return !(losses->votes >> frame->vote.kind & 1) && !(from == 0 && frame->vote.view == losses->view_of_m0);
}

/* With one question, so that it rests in view 2. Member 0 leads that view in a group of two. */
static struct test_cluster *small_new(uint32_t members, struct small_losses *losses,
                                      struct question_id *ret_question) {
    struct test_cluster *cluster = cluster_new_with(THRESHOLD_DEFAULT, members, CLUSTER_MEMBERS - members, NULL);
    *ret_question = cluster_ask(cluster, 0, MODE_POOL, 1000 * SECONDS);
    assert_int_equal(cluster_status(cluster, 0).view, 2);
    *losses = (struct small_losses){0};
    cluster->carries = small_carries;
    cluster->context = losses;
    cluster->lies = true; /* votes may be contradicted here */
    return cluster;
}

static void small_await_recovery(struct test_cluster *cluster, uint32_t member) {
    for (int ms = 0; ms < 5000 && cluster_status(cluster, member).recovering; ms++) cluster_run(cluster, 1000);
    assert_false(cluster_status(cluster, member).recovering);
}

static void small_go_back(struct test_cluster *cluster, uint32_t member, struct memory_ledger *copy) {
    cluster_crash(cluster, member);
    memory_ledger_close(cluster->nodes[member].ledger);
    cluster->nodes[member].ledger = copy;
}

/* Nothing is lost any more, and what member 0 says now is executed. */
static void small_expect_progress(struct test_cluster *cluster, struct question_id question) {
    cluster->carries = NULL;
    cluster_run(cluster, 30 * SECONDS);
    uint64_t items = cluster_items(cluster, 1, question);
    assert_int_equal(cluster_tell(cluster, 0, question, "afterwards"), STATUS_OK);
    cluster_settle(cluster, 10 * SECONDS);
    assert_int_equal(cluster_items(cluster, 1, question), items + 1);
    assert_int_equal(cluster->nodes[0].events[EVENT_MISBEHAVIOUR] + cluster->nodes[1].events[EVENT_MISBEHAVIOUR], 0);
    cluster_free(cluster);
}

static struct vote small_nullify(const struct test_cluster *cluster, uint32_t member, uint64_t view) {
    struct vote vote = {.view = view, .kind = VOTE_NULLIFY, .member = member};
    vote_sign(&vote, &cluster->chain, cluster->nodes[member].secret);
    return vote;
}

static void both_forget_in_turn_after_failed_views_then_no_certificate_is_lost(void **state) {
    (void)state;
    struct small_losses losses;
    struct question_id question;
    struct test_cluster *cluster = small_new(2, &losses, &question);
    losses.types = 1 << FRAME_PROPOSAL;
    assert_int_equal(cluster_tell(cluster, 1, question, "in vain"), STATUS_OK);
    cluster_run(cluster, 3 * SECONDS);
    assert_true(cluster_status(cluster, 0).view > 4);
    losses.votes = 1 << VOTE_NULLIFY; /* only certificates tell of those views */
    losses.types |= 1 << FRAME_FETCH_VIEWS;
    cluster_lose_ledger(cluster, 0);
    cluster_run(cluster, 2 * SECONDS);
    assert_true(cluster_status(cluster, 0).recovering);
    losses.types = 1 << FRAME_PROPOSAL;
    small_await_recovery(cluster, 0);
    cluster_lose_ledger(cluster, 1);
    small_expect_progress(cluster, question);
}

static void restart_with_a_returned_vote_of_a_later_view_then_the_earlier_one_still_ends(void **state) {
    (void)state;
    struct small_losses losses;
    struct question_id question;
    struct test_cluster *cluster = small_new(2, &losses, &question);
    losses = (struct small_losses){.types = 1 << FRAME_PROPOSAL | 1 << FRAME_CERTIFICATE, .view_of_m0 = 2};
    assert_int_equal(cluster_tell(cluster, 1, question, "in vain"), STATUS_OK);
    cluster_run(cluster, 2 * SECONDS);
    assert_int_equal(cluster_status(cluster, 0).view, 3);
    assert_int_equal(cluster_status(cluster, 1).view, 2);
    losses.types = 1 << FRAME_RECOVERED;
    cluster_lose_ledger(cluster, 0);
    cluster_run(cluster, SECONDS);
    cluster_crash(cluster, 0);
    cluster_start(cluster, 0, MEMORY_LOST);
    small_expect_progress(cluster, question);
}

static void the_one_who_remembers_has_a_vote_far_beyond_its_certificates_then_its_reply_counts(void **state) {
    (void)state;
    struct small_losses losses;
    struct question_id question;
    struct test_cluster *cluster = small_new(2, &losses, &question);
    cluster_lose_ledger(cluster, 1);
    cluster_inject(cluster, 1, 0, &(struct frame){.type = FRAME_VOTE, .vote = small_nullify(cluster, 1, 12)});
    cluster_run(cluster, 5 * SECONDS);
    cluster_crash(cluster, 1);
    cluster_start(cluster, 1, MEMORY_WHOLE);
    cluster_run(cluster, SECONDS);
    cluster_lose_ledger(cluster, 0);
    small_expect_progress(cluster, question);
}

static void a_certificate_contradicts_the_vote_in_an_old_ledger_then_that_is_no_damage(void **state) {
    (void)state;
    struct small_losses losses;
    struct question_id question;
    struct test_cluster *cluster = small_new(2, &losses, &question);
    losses.types = 1 << FRAME_PROPOSAL | 1 << FRAME_BATCH;
    assert_int_equal(cluster_tell(cluster, 0, question, "proposed to nobody"), STATUS_OK);
    cluster_run(cluster, 10000);
    struct memory_ledger *copy = memory_ledger_clone(cluster->nodes[0].ledger);
    cluster_lose_ledger(cluster, 0);
    losses = (struct small_losses){.votes = 1 << VOTE_FINALIZE};
    while (cluster_status(cluster, 1).view == 2) cluster_run(cluster, 1000);
    small_go_back(cluster, 0, copy);
    losses.types = 1 << FRAME_RECOVERED;
    cluster_start(cluster, 0, MEMORY_LOST);
    cluster_run(cluster, SECONDS);
    assert_int_equal(cluster_status(cluster, 0).view, 3);
    cluster_crash(cluster, 0);
    cluster_start(cluster, 0, MEMORY_LOST);
    small_expect_progress(cluster, question);
}

/* A crash would lose that vote, and the partner may lose its own. */
static void its_own_vote_makes_a_block_final_then_it_is_executed_only_after_the_commit(void **state) {
    (void)state;
    struct small_losses losses;
    struct question_id question;
    struct test_cluster *cluster = small_new(2, &losses, &question);
    losses = (struct small_losses){.types = 1 << FRAME_CERTIFICATE, .votes = 1 << VOTE_NOTARIZE};
    assert_int_equal(cluster_tell(cluster, 0, question, "at once"), STATUS_OK);
    cluster_run(cluster, 10000);
    struct frame frame = {.type = FRAME_VOTE};
    for (const struct vote *vote = cluster->votes; vote < cluster->votes + cluster->votes_count; vote++)
        if (vote->member == 1 && vote->view == 2 && vote->kind == VOTE_NOTARIZE) frame.vote = *vote;
    uint8_t bytes[VOTE_BYTES_MAX + 16];
    struct writer writer = writer_of(bytes, sizeof bytes);
    frame_put(&writer, &frame);
    struct cluster_node *node = &cluster->nodes[0];
    replica_on_frame(node->replica, cluster_time(node), 1, writer_slice(&writer));
    assert_int_equal(cluster_status(cluster, 0).finalized_height, 2);
    assert_int_equal(cluster_height(cluster, 0), 1);
    cluster_turn(node);
    cluster_run(cluster, 0);
    assert_int_equal(cluster_height(cluster, 0), 2);
    cluster_free(cluster);
}

static bool small_only_m1_gets_batches(void *context, uint32_t from, uint32_t to, const struct frame *frame) {
    (void)context;
    return frame->type != FRAME_BATCH || (from == 0 && to == 1);
}

static void a_void_batch_is_returned_and_lost_again_then_it_is_returned_again(void **state) {
    (void)state;
    struct test_cluster *cluster = cluster_new(THRESHOLD_DEFAULT);
    struct question_id question = cluster_ask(cluster, 0, MODE_POOL, 1000 * SECONDS);
    cluster_crash(cluster, 2);
    cluster_crash(cluster, 3);
    assert_int_equal(cluster_tell(cluster, 1, question, "only member 0 has this"), STATUS_OK);
    cluster_run(cluster, 10000);
    cluster->carries = small_only_m1_gets_batches;
    cluster_start(cluster, 2, MEMORY_WHOLE);
    cluster_start(cluster, 3, MEMORY_WHOLE);
    cluster_lose_ledger(cluster, 1);
    cluster_run(cluster, 10 * SECONDS);
    assert_true(cluster->nodes[1].events[EVENT_ITEM_MOVED] > 0);
    assert_int_equal(cluster_items(cluster, 0, question), 0);
    cluster_lose_ledger(cluster, 1);
    cluster->carries = NULL;
    cluster_run(cluster, 30 * SECONDS);
    assert_int_equal(cluster_items(cluster, 0, question), 1);
    cluster_free(cluster);
}

static void the_only_witness_of_an_old_copy_forgets_then_the_copy_signs_no_position_twice(void **state) {
    (void)state;
    struct small_losses losses;
    struct question_id question;
    struct test_cluster *cluster = small_new(3, &losses, &question);
    struct memory_ledger *copy = memory_ledger_clone(cluster->nodes[0].ledger);
    cluster_crash(cluster, 2);
    assert_int_equal(cluster_tell(cluster, 0, question, "member 1 has this"), STATUS_OK);
    cluster_run(cluster, 10000);
    uint64_t signed_seq = cluster_lane(cluster, 1, 0).tip.seq;
    small_go_back(cluster, 0, copy);
    cluster_lose_ledger(cluster, 1);
    cluster_start(cluster, 2, MEMORY_WHOLE);
    cluster_start(cluster, 0, MEMORY_WHOLE);
    assert_int_equal(cluster_tell(cluster, 0, question, "another"), STATUS_OK);
    cluster_run(cluster, 10 * SECONDS);
    assert_true(cluster_lane(cluster, 1, 0).begun > signed_seq);
    small_expect_progress(cluster, question);
}

static void one_who_has_replied_says_that_it_forgot_too_then_its_reply_is_void(void **state) {
    (void)state;
    struct small_losses losses;
    struct question_id question;
    struct test_cluster *cluster = small_new(3, &losses, &question);
    cluster_crash(cluster, 2);
    cluster_lose_ledger(cluster, 0);
    cluster_run(cluster, 2 * SECONDS);
    cluster_lose_ledger(cluster, 1);
    cluster_run(cluster, 2 * SECONDS);
    cluster_forget(cluster, 2);
    cluster_start(cluster, 2, MEMORY_LOST);
    size_t votes = cluster->votes_count;
    cluster_run(cluster, 20 * SECONDS);
    for (uint32_t m = 0; m < 3; m++) assert_true(cluster_status(cluster, m).is_stranded);
    assert_int_equal(cluster->votes_count, votes);
    cluster_free(cluster);
}

/* Puts a nullification into the ledger of a member that is down. */
static void small_store_nullification(struct test_cluster *cluster, uint32_t member, uint64_t view) {
    static struct vote_certificate certificate;
    uint8_t bytes[VOTE_CERTIFICATE_BYTES_MAX];
    struct writer writer = writer_of(bytes, sizeof bytes);
    certificate = (struct vote_certificate){.view = view, .kind = VOTE_NULLIFY, .count = 2};
    for (uint32_t m = 0; m < 2; m++) {
        const struct vote vote = small_nullify(cluster, m, view);
        certificate.votes[m].member = m;
        memcpy(certificate.votes[m].signature, vote.signature, SIGNATURE_BYTES);
    }
    vote_certificate_put(&writer, &certificate);
    struct memory_ledger *ledger = cluster->nodes[member].ledger;
    memory_ledger_storage(ledger).persist_certificate(ledger, view, VOTE_NULLIFY, writer_slice(&writer));
    assert_int_equal(memory_ledger_commit(ledger), STATUS_OK);
}

/* As release 0.4.0 could leave it. */
static void nobody_has_the_certificate_of_a_view_then_all_say_so_while_they_hear_each_other(void **state) {
    (void)state;
    struct small_losses losses;
    struct question_id question;
    struct test_cluster *cluster = small_new(2, &losses, &question);
    for (uint32_t m = 0; m < 2; m++) {
        cluster_crash(cluster, m);
        small_store_nullification(cluster, m, 3);
    }
    for (uint32_t m = 0; m < 2; m++) cluster_start(cluster, m, MEMORY_WHOLE);
    cluster_run(cluster, 5 * SECONDS);
    assert_int_equal(cluster_status(cluster, 0).lost_view, 0);
    cluster_run(cluster, 6 * SECONDS);
    for (uint32_t m = 0; m < 2; m++) assert_int_equal(cluster_status(cluster, m).lost_view, 2);
    cluster_crash(cluster, 1);
    cluster_run(cluster, SECONDS);
    assert_int_equal(cluster_status(cluster, 0).lost_view, 0);
    cluster_free(cluster);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(both_forget_in_turn_after_failed_views_then_no_certificate_is_lost),
        cmocka_unit_test(restart_with_a_returned_vote_of_a_later_view_then_the_earlier_one_still_ends),
        cmocka_unit_test(the_one_who_remembers_has_a_vote_far_beyond_its_certificates_then_its_reply_counts),
        cmocka_unit_test(a_certificate_contradicts_the_vote_in_an_old_ledger_then_that_is_no_damage),
        cmocka_unit_test(its_own_vote_makes_a_block_final_then_it_is_executed_only_after_the_commit),
        cmocka_unit_test(a_void_batch_is_returned_and_lost_again_then_it_is_returned_again),
        cmocka_unit_test(the_only_witness_of_an_old_copy_forgets_then_the_copy_signs_no_position_twice),
        cmocka_unit_test(one_who_has_replied_says_that_it_forgot_too_then_its_reply_is_void),
        cmocka_unit_test(nobody_has_the_certificate_of_a_view_then_all_say_so_while_they_hear_each_other),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
