/* Relaying: what a member says reaches those who do not hear it, once, over somebody who does. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "cluster.h"

enum { MEMBERS = 7, SPEAKER = 1, DEAF = 6 };

struct relay_test_watch {
    bool is_cut; /* DEAF hears nothing of SPEAKER */
    uint32_t batches, votes, proposals;
};

/* What of SPEAKER comes to DEAF over others. */
static bool watch_words(void *context, uint32_t from, uint32_t to, const struct frame *frame) {
    struct relay_test_watch *watch = context;
    if (to != DEAF) return true;
    if (from == SPEAKER) return !watch->is_cut;
    watch->batches += frame->type == FRAME_BATCH;
    watch->votes += frame->type == FRAME_VOTE && frame->vote.member == SPEAKER;
    watch->proposals += frame->type == FRAME_PROPOSAL;
    return true;
}

static struct test_cluster *with_watch(struct relay_test_watch *watch, struct question_id *ret_question) {
    struct test_cluster *cluster = cluster_new_with(THRESHOLD_DEFAULT, MEMBERS, 0, NULL);
    *ret_question = cluster_ask(cluster, 0, MODE_POOL, 1000);
    cluster_run(cluster, 2000000);
    cluster->context = watch;
    cluster->carries = watch_words;
    return cluster;
}

static void member_is_not_heard_then_each_of_its_words_comes_once_over_others(void **state) {
    (void)state;
    struct relay_test_watch watch = {.is_cut = true};
    struct question_id question;
    struct test_cluster *cluster = with_watch(&watch, &question);
    cluster_run(cluster, 2000000); /* it is missed after a second, and says so */
    watch = (struct relay_test_watch){.is_cut = true};
    uint64_t height = cluster_height(cluster, DEAF);
    assert_int_equal(cluster_tell(cluster, SPEAKER, question, "seen"), STATUS_OK);
    cluster_run(cluster, 50000);
    assert_int_equal(cluster_items(cluster, DEAF, question), 1);
    assert_int_equal(watch.batches, 1);
    uint64_t blocks = cluster_height(cluster, DEAF) - height;
    assert_in_range(watch.votes, blocks, 2 * blocks); /* a leader's notarize vote is its proposal */
    cluster_free(cluster);
}

static void everybody_is_heard_then_nothing_is_passed_on(void **state) {
    (void)state;
    struct relay_test_watch watch = {0};
    struct question_id question;
    struct test_cluster *cluster = with_watch(&watch, &question);
    assert_int_equal(cluster_tell(cluster, SPEAKER, question, "seen"), STATUS_OK);
    cluster_run(cluster, 50000);
    assert_int_equal(cluster_items(cluster, DEAF, question), 1);
    assert_int_equal(watch.batches + watch.votes, 0);
    cluster_free(cluster);
}

/* Nothing forged is carried, and nothing that is asked for again and again. */
static void forged_words_then_not_passed_on(void **state) {
    (void)state;
    struct relay_test_watch watch = {.is_cut = true};
    struct question_id question;
    struct test_cluster *cluster = with_watch(&watch, &question);
    cluster_run(cluster, 2000000);
    watch = (struct relay_test_watch){.is_cut = true};
    struct frame vote = {.type = FRAME_VOTE,
                         .vote = {.view = cluster_status(cluster, 0).view, .kind = VOTE_NULLIFY, .member = SPEAKER}};
    static struct forged f;
    struct replica_lane tip = cluster_lane(cluster, 0, SPEAKER);
    forge(cluster, SPEAKER, &tip, CLUSTER_EPOCH_US + cluster->now_us, question, "never said", &f);
    forge_sign(cluster, &f);
    f.header_bytes[f.header_size - 1] ^= 1;
    for (uint32_t m = 0; m < MEMBERS; m++) {
        if (m == SPEAKER || m == DEAF) continue;
        cluster_inject(cluster, m, SPEAKER, &vote);
        cluster_inject(cluster, m, SPEAKER, &f.frame);
    }
    cluster_run(cluster, 50000);
    assert_int_equal(watch.batches + watch.votes, 0);
    cluster_free(cluster);
}

/* Keeps the view notarized but not final, and takes SPEAKER's vote away. */
static bool relay_test_takes_vote(void *context, uint32_t from, uint32_t to, const struct frame *frame) {
    if (frame->type != FRAME_VOTE) return from != SPEAKER || to != DEAF;
    if (from == SPEAKER && frame->vote.kind == VOTE_NOTARIZE) *(struct vote *)context = frame->vote;
    return from != SPEAKER && frame->vote.kind != VOTE_FINALIZE;
}

static void forged_vote_beyond_the_quorum_then_not_passed_on_unread(void **state) {
    (void)state;
    struct relay_test_watch watch = {.is_cut = true};
    struct question_id question;
    struct test_cluster *cluster = with_watch(&watch, &question);
    struct frame late = {.type = FRAME_VOTE};
    cluster_run(cluster, 2000000);
    cluster->context = &late.vote;
    cluster->carries = relay_test_takes_vote;
    assert_int_equal(cluster_tell(cluster, 0, question, "seen"), STATUS_OK);
    cluster_run(cluster, 50000);
    assert_in_range(late.vote.view, 1, cluster_status(cluster, 0).view - 1);
    late.vote.signature[0] ^= 1;
    for (uint32_t m = 0; m < DEAF; m++)
        if (m != SPEAKER) cluster_inject(cluster, m, SPEAKER, &late);
    cluster->carries = NULL;
    cluster_run(cluster, 50000);
    assert_int_equal(cluster->nodes[0].last[EVENT_PEER_REFUSED].status, STATUS_BAD_SIGNATURE);
    assert_int_equal(cluster->nodes[DEAF].events[EVENT_PEER_REFUSED], 0);
    cluster_free(cluster);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(member_is_not_heard_then_each_of_its_words_comes_once_over_others),
        cmocka_unit_test(everybody_is_heard_then_nothing_is_passed_on),
        cmocka_unit_test(forged_vote_beyond_the_quorum_then_not_passed_on_unread),
        cmocka_unit_test(forged_words_then_not_passed_on),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
