/* Replicas under an external engine (replica/external.h). */
#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

#include <cmocka.h>

#include "base/prng.h"
#include "crypto/sha256.h"
#include "orderer.h"
#include "sim/second_signature.h"

#define SECOND_US UINT64_C(1000000)

static struct orderer *orderer;
static struct test_cluster *group;
static struct question_id question;
static struct forged first, second;

static int external_set_up(void **state) {
    (void)state;
    orderer = orderer_new(4, 1);
    group = orderer->cluster;
    question = cluster_submit_ask(group, 0, MODE_POOL, SECOND_US);
    orderer_run(orderer, SECOND_US / 10);
    return 0;
}

static int external_tear_down(void **state) {
    (void)state;
    assert_int_equal(group->frames[FRAME_VOTE] + group->frames[FRAME_PROPOSAL] + group->frames[FRAME_FETCH_RANGE], 0);
    orderer_free(orderer);
    return 0;
}

static bool external_carries_other(void *context, uint32_t from, uint32_t to, const struct frame *frame) {
    (void)from;
    (void)to;
    return frame->type != *(const enum frame_type *)context;
}

static void external_drop(enum frame_type type) {
    static enum frame_type dropped;
    dropped = type;
    group->carries = external_carries_other;
    group->context = &dropped;
}

static void external_expect_certified(uint64_t items) {
    for (uint32_t m = 0; m < group->places; m++) {
        if (group->nodes[m].replica == NULL) continue;
        assert_int_equal(cluster_items(group, m, question), items);
        assert_int_equal(cluster_status(group, m).certified_height, cluster_height(group, m));
    }
}

static struct machine_member external_standing(uint32_t member) {
    return machine_member(replica_machine(group->nodes[0].replica), member);
}

/* The next batch of a lane, as member 0 sees it. */
static void external_forge(uint32_t member, const char *text, struct forged *ret_forged) {
    const struct replica_lane lane = cluster_lane(group, 0, member);
    uint64_t wall_us = cluster_time(&group->nodes[0]).wall_us;
    forge(group, member, &lane, wall_us > lane.wall_us ? wall_us : lane.wall_us + 1, question, text, ret_forged);
    forge_sign(group, ret_forged);
}

static void external_depend(struct forged *forged, struct tip dep) {
    forged->header.deps_count = 1;
    forged->header.deps[0] = dep;
    forge_sign(group, forged);
}

static enum status external_check(struct slice transaction, bool is_recheck) {
    return replica_check_transaction(group->nodes[0].replica, cluster_time(&group->nodes[0]), transaction,
                                     is_recheck);
}

/* A block of these two is refused when it is proposed and when it is decided, and leaves nothing behind. */
static void external_expect_refused(const struct frame *one, const struct frame *other, enum status status) {
    const struct replica_status before = cluster_status(group, 0);
    orderer_draft(orderer);
    orderer_add(orderer, one);
    if (other != NULL) orderer_add(orderer, other);
    assert_int_equal(orderer_judge(orderer, 0), status);
    assert_int_equal(orderer_present(orderer, 0, orderer->height + 1), status);
    assert_int_equal(cluster_height(group, 0), before.checkpoint.height);
    assert_int_equal(cluster_status(group, 0).counters.batches, before.counters.batches);
}

static void external_decide_one(const struct frame *frame) {
    orderer_draft(orderer);
    orderer_add(orderer, frame);
    orderer_decide(orderer);
}

static void extensions_alone_certify_and_then_the_chain_rests(void **state) {
    (void)state;
    external_drop(FRAME_ATTESTATION);
    uint64_t height = orderer->height;
    assert_int_equal(cluster_tell(group, 1, question, "a"), STATUS_OK);
    orderer_run(orderer, 3 * SECOND_US);
    external_expect_certified(1);
    assert_int_equal(orderer->height, height + 2);
    assert_int_equal(cluster_height(group, 0), 2);
}

static void signatures_that_the_engine_drops_come_over_the_links(void **state) {
    (void)state;
    external_drop(FRAME_HEARTBEAT);
    assert_int_equal(cluster_tell(group, 1, question, "a"), STATUS_OK);
    orderer_round(orderer, 1);
    cluster_run(group, 10000);
    assert_int_equal(cluster_status(group, 0).certified_height, 1);
    for (uint32_t m = 0; m < 4; m++) assert_int_equal(orderer_present(orderer, m, orderer->height + 1), STATUS_OK);
    cluster_run(group, 10000);
    external_expect_certified(1);
}

static void extension_of_somebody_else_does_not_count(void **state) {
    (void)state;
    struct cluster_node *node = &group->nodes[0];
    assert_int_equal(cluster_tell(group, 1, question, "a"), STATUS_OK);
    orderer_round(orderer, 1);
    struct slice extension = replica_extend_vote(group->nodes[1].replica);
    const enum status expected[] = {STATUS_OK,
                                    STATUS_OK,
                                    STATUS_BAD_SIGNATURE,
                                    STATUS_BAD_SIGNATURE,
                                    STATUS_UNKNOWN_MEMBER,
                                    STATUS_UNKNOWN_MEMBER};
    for (uint32_t m = 0; m < 6; m++)
        assert_int_equal(replica_take_extension(node->replica, cluster_time(node), m, extension), expected[m]);
    assert_int_equal(cluster_status(group, 0).certified_height, 1);
}

static size_t external_content_bytes(uint32_t member, uint32_t lane) {
    const struct replica_storage storage = memory_ledger_storage(group->nodes[member].ledger);
    const struct replica_lane held = cluster_lane(group, member, lane);
    struct slice header, body, contents;
    assert_int_equal(storage.read_batch(storage.context, &held.tip.hash, &header, &body, &contents), STATUS_OK);
    return contents.bytes;
}

static void batch_travels_as_a_transaction_and_its_content_follows_over_a_link(void **state) {
    (void)state;
    static const uint8_t content[1000];
    struct item item = cluster_make_tell(question, "a");
    item.tell.has_content = true;
    sha256_of(slice_of(content, sizeof content), &item.tell.content);
    external_drop(FRAME_BATCH);
    assert_int_equal(cluster_submit(group, 1, &item, slice_of(content, sizeof content)), STATUS_OK);
    orderer_run(orderer, SECOND_US / 10);
    external_expect_certified(1);
    assert_int_equal(external_content_bytes(2, 1), 1);
    group->carries = NULL;
    orderer_run(orderer, SECOND_US);
    assert_true(external_content_bytes(2, 1) > sizeof content);
}

static uint32_t external_count_offers(uint32_t member, uint32_t seconds) {
    struct cluster_node *node = &group->nodes[member];
    struct slice transaction;
    uint32_t offers = 0;
    for (uint32_t step = 0; step < 10 * seconds; step++) {
        cluster_run(group, SECOND_US / 10);
        offers += replica_next_transaction(node->replica, cluster_time(node), &transaction);
    }
    return offers;
}

static void offers_do_not_pile_up_while_blocks_are_slow(void **state) {
    (void)state;
    assert_int_equal(cluster_tell(group, 3, question, "a"), STATUS_OK);
    assert_in_range(external_count_offers(0, 16), 3, 5);
    orderer_round(orderer, 3);
    assert_int_equal(cluster_tell(group, 3, question, "b"), STATUS_OK);
    assert_int_equal(external_count_offers(0, 12), 0);
    assert_int_equal(external_count_offers(0, 12), 1);
}

static void batch_of_a_member_that_died_is_offered_by_the_others(void **state) {
    (void)state;
    assert_int_equal(cluster_tell(group, 3, question, "a"), STATUS_OK);
    cluster_crash(group, 3);
    orderer_run(orderer, SECOND_US * 3 / 4);
    external_expect_certified(1);
}

static void mempool_keeps_only_what_can_be_ordered(void **state) {
    (void)state;
    external_forge(3, "a", &first);
    external_forge(2, "b", &second);
    external_depend(&second, (struct tip){3, 7, first.hash});
    struct slice good = orderer_add(orderer, &first.frame), stuck = orderer_add(orderer, &second.frame);
    assert_int_equal(external_check(good, false), STATUS_OK);
    assert_int_equal(external_check(good, true), STATUS_OK);
    assert_int_equal(external_check(stuck, false), STATUS_OK);
    assert_int_equal(external_check(stuck, true), STATUS_MISSING);
    external_decide_one(&first.frame);
    assert_int_equal(external_check(good, false), STATUS_STALE);
}

static void transaction_that_is_cut_changed_or_oversized_is_refused(void **state) {
    (void)state;
    static uint8_t bytes[TRANSACTION_BYTES_MAX + 1];
    external_forge(3, "a", &first);
    struct slice good = orderer_add(orderer, &first.frame);
    assert_int_equal(external_check(good, false), STATUS_OK);
    for (size_t i = 0; i < good.bytes; i++) {
        memcpy(bytes, good.data, good.bytes);
        bytes[i] ^= 1;
        assert_int_not_equal(external_check(slice_of(bytes, i), false), STATUS_OK);
        assert_int_not_equal(external_check(slice_of(bytes, good.bytes), false), STATUS_OK);
    }
    assert_int_equal(external_check(slice_of(bytes, sizeof bytes), false), STATUS_TOO_LARGE);
}

static void invalid_block_is_refused_whole(void **state) {
    (void)state;
    static struct frame other = {.type = FRAME_HEARTBEAT, .heartbeat.view = 1};
    external_forge(3, "a", &first);
    external_forge(2, "b", &second);
    external_expect_refused(&first.frame, &other, STATUS_BAD_TYPE);
    external_expect_refused(&first.frame, &first.frame, STATUS_NOT_LINKED);
    other = second.frame;
    other.batch.contents = slice_of("\x81\x82\x00\x41x", 5);
    external_expect_refused(&first.frame, &other, STATUS_NOT_ALLOWED);
    other = (struct frame){.type = FRAME_RENEWAL, .renewal = {.member = 3, .nonce = 1}};
    external_expect_refused(&other, NULL, STATUS_BAD_SIGNATURE);
    renewal_sign(&other.renewal, &group->chain, group->nodes[3].secret);
    external_expect_refused(&first.frame, &other, STATUS_FORKED);
    external_expect_refused(&other, &other, STATUS_NOT_CANONICAL);
    external_depend(&second, (struct tip){0, 1, first.hash});
    external_expect_refused(&first.frame, &second.frame, STATUS_INCONSISTENT_CUT);
    external_depend(&second, (struct tip){3, 1, group->chain});
    external_expect_refused(&first.frame, &second.frame, STATUS_INCONSISTENT_CUT);
    external_depend(&second, (struct tip){9, 1, first.hash});
    external_expect_refused(&first.frame, &second.frame, STATUS_UNKNOWN_MEMBER);
    external_depend(&second, (struct tip){3, 1, first.hash});
    cluster_inject(group, 0, 3, &first.frame); /* holding it changes nothing */
    external_expect_refused(&second.frame, &first.frame, STATUS_INCONSISTENT_CUT);
    external_decide_one(&first.frame);
    external_decide_one(&second.frame);
    external_forge(2, "c", &second);
    external_depend(&second, (struct tip){3, 1, first.hash});
    external_expect_refused(&second.frame, NULL, STATUS_DEPS_BACKWARDS);
    second.header.wall_us = 1;
    forge_sign(group, &second);
    external_expect_refused(&second.frame, NULL, STATUS_CLOCK_BACKWARDS);
}

static void future_batch_gets_no_vote_but_is_executed_once_decided(void **state) {
    (void)state;
    external_forge(3, "a", &first);
    orderer_add(orderer, &first.frame);
    group->nodes[0].clock_us = -10 * (int64_t)SECOND_US;
    assert_int_equal(orderer_judge(orderer, 0), STATUS_CLOCK_AHEAD);
    assert_int_equal(orderer_present(orderer, 0, orderer->height + 1), STATUS_OK);
    assert_int_equal(cluster_items(group, 0, question), 1);
}

static void all_clocks_step_forward_then_a_batch_that_a_quorum_holds_is_proposed(void **state) {
    (void)state;
    for (uint32_t m = 0; m < CLUSTER_MEMBERS; m++) assert_int_equal(cluster_tell(group, m, question, "a"), STATUS_OK);
    orderer_run(orderer, 3 * SECOND_US);
    for (uint32_t m = 0; m < CLUSTER_MEMBERS; m++) group->nodes[m].clock_us = 60 * (int64_t)SECOND_US;
    assert_int_equal(cluster_tell(group, 1, question, "b"), STATUS_OK);
    cluster_run(group, SECOND_US);
    orderer_round(orderer, 1);
    assert_int_equal(cluster_items(group, 0, question), CLUSTER_MEMBERS + 1);
}

static void replay_changes_nothing_and_other_heights_are_refused(void **state) {
    (void)state;
    uint64_t view = replica_executed_view(group->nodes[0].replica);
    cluster_crash(group, 0);
    orderer_restart(orderer, 0, MEMORY_WHOLE);
    assert_int_equal(orderer_present(orderer, 0, view - 1), STATUS_STALE);
    assert_int_equal(orderer_present(orderer, 0, orderer->height + 2), STATUS_MISSING);
    orderer->height = view - 1;
    orderer_draft(orderer);
    assert_int_equal(orderer_present(orderer, 0, view), STATUS_CONFLICT);
    external_forge(0, "a", &first);
    orderer_add(orderer, &first.frame);
    assert_int_equal(orderer_present(orderer, 0, view), STATUS_CONFLICT);
    assert_int_equal(cluster_height(group, 0), 1);
}

static void decided_version_of_a_fork_wins_and_the_lane_is_sealed(void **state) {
    (void)state;
    cluster_crash(group, 3);
    external_forge(3, "a", &first);
    external_forge(3, "b", &second);
    cluster_inject(group, 1, 3, &second.frame);
    assert_int_equal(cluster_tell(group, 1, question, "depends on the other version"), STATUS_OK);
    external_decide_one(&first.frame);
    orderer_run(orderer, 3 * SECOND_US);
    external_expect_certified(2);
    assert_int_equal(external_standing(3).proof, STANDING_PROOF_FORK);
    external_forge(3, "c", &first);
    external_expect_refused(&first.frame, NULL, STATUS_FORKED);
    cluster_crash(group, 1);
    orderer_restart(orderer, 1, MEMORY_WHOLE);
}

static void header_with_two_signatures_gives_one_root(void **state) {
    (void)state;
    cluster_crash(group, 3);
    external_forge(3, "a", &first);
    external_forge(3, "a", &second);
    second_signature_put(second.header_bytes, second.header_size, &group->chain, group->nodes[3].secret);
    cluster_inject(group, 1, 3, &second.frame);
    assert_int_equal(cluster_lane(group, 1, 3).tip.seq, 1);
    external_decide_one(&first.frame);
    cluster_crash(group, 1);
    orderer_restart(orderer, 1, MEMORY_WHOLE);
}

static void report_of_the_engine_takes_weight_and_nobody_else_can_make_one(void **state) {
    (void)state;
    static const struct offence_report report = {.offences[2] = OFFENCE_DUPLICATE_VOTE, .heights[2] = 2};
    static struct frame frame = {.type = FRAME_PROOF};
    static uint8_t bytes[OFFENCE_REPORT_BYTES_MAX];
    struct writer writer = writer_of(bytes, sizeof bytes);
    offence_report_put(&writer, &report);
    frame.proof = writer_slice(&writer);
    assert_true(slice_equal(frame.proof, slice_of("\x82\x03\x81\x83\x02\x01\x02", 7)));
    external_expect_refused(&frame, NULL, STATUS_BAD_VALUE);
    cluster_inject(group, 0, 1, &frame);
    orderer_round(orderer, 0);
    assert_int_equal(external_standing(2).proof, STANDING_PROOF_NONE);
    orderer_draft(orderer)->report = report;
    orderer_decide(orderer);
    cluster_crash(group, 0);
    orderer_restart(orderer, 0, MEMORY_WHOLE);
    assert_int_equal(external_standing(2).proof, STANDING_PROOF_VOTE);
    assert_int_equal(external_standing(2).weight, 0);
    assert_int_not_equal(external_standing(1).weight, 0);
}

static void native_vote_is_refused_under_an_external_engine(void **state) {
    (void)state;
    static struct frame frame = {.type = FRAME_VOTE, .vote = {.view = 3, .kind = VOTE_NULLIFY, .member = 1}};
    vote_sign(&frame.vote, &group->chain, group->nodes[1].secret);
    cluster_inject(group, 0, 1, &frame);
    assert_int_equal(group->nodes[0].last[EVENT_PEER_REFUSED].status, STATUS_NOT_ALLOWED);
}

static void newcomer_replays_the_chain_and_takes_part(void **state) {
    (void)state;
    struct item item = {.kind = ITEM_RECONFIGURE,
                        .reconfigure = {.change = CHANGE_ADD, .member = 4, .name = slice_of_text("new")}};
    struct slice handover;
    cluster_key(4, group->nodes[4].secret, item.reconfigure.key);
    external_drop(FRAME_ATTESTATION);
    for (uint32_t m = 0; m < 3; m++) assert_int_equal(cluster_submit(group, m, &item, slice_of(NULL, 0)), STATUS_OK);
    orderer_run(orderer, SECOND_US / 10);
    assert_int_equal(replica_handover(group->nodes[0].replica, 0, &handover), STATUS_OK);
    orderer_restart(orderer, 4, MEMORY_NEW);
    assert_int_equal(cluster_tell(group, 4, question, "a"), STATUS_OK);
    orderer_run(orderer, SECOND_US);
    external_expect_certified(1);
}

static void member_that_lost_its_ledger_renews_its_lane(void **state) {
    (void)state;
    assert_int_equal(cluster_tell(group, 0, question, "a"), STATUS_OK);
    cluster_crash(group, 0);
    cluster_forget(group, 0);
    orderer_restart(orderer, 0, MEMORY_LOST);
    assert_int_equal(cluster_tell(group, 0, question, "b"), STATUS_OK);
    orderer_run(orderer, 5 * SECOND_US);
    external_expect_certified(2);
    assert_false(cluster_status(group, 0).forgetful);
    assert_int_not_equal(cluster_lane(group, 1, 0).begun, 0);
    assert_int_equal(external_standing(0).proof, STANDING_PROOF_NONE);
}

static bool external_carries_most(void *context, uint32_t from, uint32_t to, const struct frame *frame) {
    (void)from;
    (void)to;
    return frame->type == FRAME_HEARTBEAT || prng_below(context, 4) > 0;
}

static void crashes_lost_frames_and_small_blocks_lose_nothing(void **state) {
    (void)state;
    enum { TELLS = 150 };
    const char *given = getenv("SEED");
    uint64_t seed = given != NULL ? strtoull(given, NULL, 10) : 1;
    struct prng prng = prng_seeded(seed);
    print_message("SEED=%llu\n", (unsigned long long)seed);
    group->carries = external_carries_most;
    group->context = &prng;
    for (int i = 0; i < TELLS; i++) {
        char text[16];
        uint32_t member = (uint32_t)prng_below(&prng, 4);
        bool crashes = prng_below(&prng, 16) == 0;
        snprintf(text, sizeof text, "%d", i);
        assert_int_equal(cluster_tell(group, member, question, text), STATUS_OK);
        if (crashes) cluster_crash(group, member);
        orderer->count_max = 1 + (uint32_t)prng_below(&prng, 3);
        orderer_run(orderer, prng_below(&prng, 3) * SECOND_US / 20);
        if (crashes) orderer_restart(orderer, member, MEMORY_WHOLE);
    }
    group->carries = NULL;
    orderer_run(orderer, 8 * SECOND_US);
    external_expect_certified(TELLS);
    for (uint32_t m = 0; m < 4; m++) assert_int_equal(external_standing(m).proof, STANDING_PROOF_NONE);
}

#define EXTERNAL_TEST(name) cmocka_unit_test_setup_teardown(name, external_set_up, external_tear_down)

int main(void) {
    const struct CMUnitTest tests[] = {
        EXTERNAL_TEST(extensions_alone_certify_and_then_the_chain_rests),
        EXTERNAL_TEST(signatures_that_the_engine_drops_come_over_the_links),
        EXTERNAL_TEST(extension_of_somebody_else_does_not_count),
        EXTERNAL_TEST(batch_travels_as_a_transaction_and_its_content_follows_over_a_link),
        EXTERNAL_TEST(offers_do_not_pile_up_while_blocks_are_slow),
        EXTERNAL_TEST(batch_of_a_member_that_died_is_offered_by_the_others),
        EXTERNAL_TEST(mempool_keeps_only_what_can_be_ordered),
        EXTERNAL_TEST(transaction_that_is_cut_changed_or_oversized_is_refused),
        EXTERNAL_TEST(invalid_block_is_refused_whole),
        EXTERNAL_TEST(future_batch_gets_no_vote_but_is_executed_once_decided),
        EXTERNAL_TEST(all_clocks_step_forward_then_a_batch_that_a_quorum_holds_is_proposed),
        EXTERNAL_TEST(replay_changes_nothing_and_other_heights_are_refused),
        EXTERNAL_TEST(decided_version_of_a_fork_wins_and_the_lane_is_sealed),
        EXTERNAL_TEST(header_with_two_signatures_gives_one_root),
        EXTERNAL_TEST(report_of_the_engine_takes_weight_and_nobody_else_can_make_one),
        EXTERNAL_TEST(native_vote_is_refused_under_an_external_engine),
        EXTERNAL_TEST(newcomer_replays_the_chain_and_takes_part),
        EXTERNAL_TEST(member_that_lost_its_ledger_renews_its_lane),
        EXTERNAL_TEST(crashes_lost_frames_and_small_blocks_lose_nothing),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
