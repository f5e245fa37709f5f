/* A member gives way only to a living process that has its key, and never goes on in what that one may have signed. */
#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>

#include <cmocka.h>

#include "cluster.h"

enum { VICTIM = 1 };
#define SECOND_US UINT64_C(1000000)

static bool overhear_presence(void *context, uint32_t from, uint32_t to, const struct frame *frame) {
    (void)to;
    if (frame->type == FRAME_PRESENCE && from == VICTIM) *(struct presence *)context = frame->presence;
    return true;
}

static void hand_presence(struct test_cluster *cluster, uint32_t from, const struct presence *presence) {
    cluster_inject(cluster, VICTIM, from, &(struct frame){.type = FRAME_PRESENCE, .presence = *presence});
    cluster_run(cluster, 3 * CLUSTER_DELAY_US);
}

/* What another process answers to the victim's call, under the key of `signer`. */
static struct presence answer_to_call(struct test_cluster *cluster, uint32_t signer, enum presence_rank rank) {
    struct presence call = {0};
    cluster->carries = overhear_presence;
    cluster->context = &call;
    hand_presence(cluster, 0, &(struct presence){.member = VICTIM});
    cluster->carries = NULL;
    assert_int_equal(call.step, PRESENCE_CALL);
    struct presence answer = {VICTIM, PRESENCE_ANSWER, rank, UINT64_MAX, 1, call.run, call.stamp_us, {0}};
    presence_sign(&answer, &cluster->chain, cluster->nodes[signer].secret);
    return answer;
}

static enum replica_twin twin_of_victim(const struct test_cluster *cluster) {
    struct member_set partners;
    return replica_twin(cluster->nodes[VICTIM].replica, &partners);
}

static void victim_is_heard(struct test_cluster *cluster, struct question_id question) {
    assert_int_equal(cluster_tell(cluster, VICTIM, question, "still here"), STATUS_OK);
    cluster_run(cluster, 5 * SECOND_US);
    assert_int_equal(cluster_items(cluster, 0, question), 1);
}

static void twin_outranks_it_then_silent_until_the_twin_is_gone(void **state) {
    (void)state;
    struct test_cluster *cluster = cluster_new(THRESHOLD_DEFAULT);
    struct question_id question = cluster_ask(cluster, 0, MODE_POOL, 60 * SECOND_US);
    struct presence answer = answer_to_call(cluster, VICTIM, RANK_WORKING);
    hand_presence(cluster, 0, &answer);
    assert_int_equal(twin_of_victim(cluster), TWIN_GOES_ON);
    assert_int_equal(cluster_tell(cluster, VICTIM, question, "waits"), STATUS_OK);
    cluster_run(cluster, 9 * SECOND_US);
    assert_int_equal(cluster_items(cluster, 0, question), 0);
    /* Bringing the same answer again and again does not keep it silent. */
    for (int i = 0; i < 6; i++) {
        hand_presence(cluster, 0, &answer);
        cluster_run(cluster, SECOND_US);
    }
    assert_int_equal(twin_of_victim(cluster), TWIN_NONE);
    assert_int_equal(cluster_items(cluster, 0, question), 1);
    assert_true(cluster_lane(cluster, 0, VICTIM).begun > 0);
    cluster_free(cluster);
}

static void twin_is_outranked_then_this_one_goes_on(void **state) {
    (void)state;
    struct test_cluster *cluster = cluster_new(THRESHOLD_DEFAULT);
    struct question_id question = cluster_ask(cluster, 0, MODE_POOL, 60 * SECOND_US);
    struct presence answer = answer_to_call(cluster, VICTIM, RANK_CUT_OFF);
    hand_presence(cluster, 0, &answer);
    assert_int_equal(twin_of_victim(cluster), TWIN_GIVES_WAY);
    victim_is_heard(cluster, question);
    cluster_free(cluster);
}

/* The other may be silent for good, since its ledger would convict it. */
static void twin_is_silent_too_then_this_one_takes_over(void **state) {
    (void)state;
    struct test_cluster *cluster = cluster_new(THRESHOLD_DEFAULT);
    struct question_id question = cluster_ask(cluster, 0, MODE_POOL, 60 * SECOND_US);
    for (int i = 0; i < 13; i++) {
        struct presence answer = answer_to_call(cluster, VICTIM, i == 0 ? RANK_WORKING : RANK_GAVE_WAY);
        hand_presence(cluster, 0, &answer);
        cluster_run(cluster, SECOND_US);
    }
    assert_int_equal(twin_of_victim(cluster), TWIN_GIVES_WAY);
    victim_is_heard(cluster, question);
    cluster_free(cluster);
}

static void all_partners_claim_a_twin_then_only_the_status_changes(void **state) {
    (void)state;
    struct test_cluster *cluster = cluster_new(THRESHOLD_DEFAULT);
    struct question_id question = cluster_ask(cluster, 0, MODE_POOL, 60 * SECOND_US);
    struct presence of_former_run = answer_to_call(cluster, VICTIM, RANK_WORKING);
    cluster_crash(cluster, VICTIM);
    cluster_start(cluster, VICTIM, MEMORY_WHOLE);
    hand_presence(cluster, 0, &of_former_run);
    for (int i = 0; i < 5; i++) {
        struct presence forged = answer_to_call(cluster, 0, RANK_WORKING);
        hand_presence(cluster, 0, &forged);
        cluster_run(cluster, SECOND_US);
    }
    assert_int_equal(twin_of_victim(cluster), TWIN_NONE);
    for (uint32_t i = 0; i < 5 * CLUSTER_MEMBERS; i++)
        hand_presence(cluster, i % CLUSTER_MEMBERS, &(struct presence){.member = VICTIM});
    assert_int_equal(twin_of_victim(cluster), TWIN_ALLEGED);
    victim_is_heard(cluster, question);
    assert_int_equal(cluster_lane(cluster, 0, VICTIM).begun, 0);
    cluster_free(cluster);
}

static void knocks_without_end_then_few_are_answered(void **state) {
    (void)state;
    struct test_cluster *cluster = cluster_new(THRESHOLD_DEFAULT);
    for (int i = 0; i < 100; i++) hand_presence(cluster, 0, &(struct presence){.member = VICTIM});
    assert_in_range(cluster->frames[FRAME_PRESENCE], 1, 8);
    cluster_free(cluster);
}

static void twin_has_renewed_the_lane_then_nothing_is_signed_in_that_life(void **state) {
    (void)state;
    struct test_cluster *cluster = cluster_new(THRESHOLD_DEFAULT);
    struct question_id question = cluster_ask(cluster, 0, MODE_POOL, 60 * SECOND_US);
    struct frame frame = {.type = FRAME_RENEWAL, .renewal = {.member = VICTIM, .nonce = 7}};
    renewal_sign(&frame.renewal, &cluster->chain, cluster->nodes[VICTIM].secret);
    cluster_inject(cluster, 0, VICTIM, &frame);
    while (cluster_lane(cluster, VICTIM, VICTIM).begun == 0) cluster_run(cluster, CLUSTER_DELAY_US);
    uint64_t begun = cluster_lane(cluster, VICTIM, VICTIM).begun;
    victim_is_heard(cluster, question);
    assert_true(cluster_lane(cluster, 0, VICTIM).begun > begun);
    cluster_free(cluster);
}

static bool nothing_of_victim(void *context, uint32_t from, uint32_t to, const struct frame *frame) {
    (void)context, (void)to, (void)frame;
    return from != VICTIM;
}

static void twin_signed_in_place_of_what_never_left_then_no_proof(void **state) {
    (void)state;
    static struct forged of_twin;
    struct test_cluster *cluster = cluster_new(THRESHOLD_DEFAULT);
    struct question_id question = cluster_ask(cluster, 0, MODE_POOL, 60 * SECOND_US);
    const struct replica_lane tip = cluster_lane(cluster, 0, VICTIM);
    cluster->lies = true;
    cluster->carries = nothing_of_victim;
    assert_int_equal(cluster_tell(cluster, VICTIM, question, "never left"), STATUS_OK);
    cluster_run(cluster, 3 * CLUSTER_DELAY_US);
    cluster_crash(cluster, VICTIM);
    cluster->carries = NULL;
    forge(cluster, VICTIM, &tip, cluster_time(&cluster->nodes[0]).wall_us, question, "of the twin", &of_twin);
    forge_sign(cluster, &of_twin);
    cluster_inject(cluster, 0, VICTIM, &of_twin.frame);
    cluster_run(cluster, 5 * SECOND_US);
    for (int start = 0; start < 2; start++) {
        cluster_start(cluster, VICTIM, MEMORY_WHOLE);
        cluster_run(cluster, 5 * SECOND_US);
        assert_int_equal(twin_of_victim(cluster), TWIN_CONTRADICTS);
        cluster_crash(cluster, VICTIM);
    }
    for (uint32_t m = 0; m < CLUSTER_MEMBERS; m++) assert_int_equal(cluster->nodes[m].events[EVENT_MISBEHAVIOUR], 0);
    cluster_free(cluster);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(twin_outranks_it_then_silent_until_the_twin_is_gone),
        cmocka_unit_test(twin_is_outranked_then_this_one_goes_on),
        cmocka_unit_test(twin_is_silent_too_then_this_one_takes_over),
        cmocka_unit_test(all_partners_claim_a_twin_then_only_the_status_changes),
        cmocka_unit_test(knocks_without_end_then_few_are_answered),
        cmocka_unit_test(twin_has_renewed_the_lane_then_nothing_is_signed_in_that_life),
        cmocka_unit_test(twin_signed_in_place_of_what_never_left_then_no_proof),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
