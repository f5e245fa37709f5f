/* Lives of lanes: after amnesia, or behind a clock that was ahead, a lane begins again by itself; nothing is signed twice
 * and nothing that anybody still has is lost. */
#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

#include <cmocka.h>

#include "base/region.h"
#include "cluster.h"
#include "codec/cbor.h"
#include "ledger/restorer.h"
#include "machine/questions/track_reads.h"
#include "machine/topic_reads.h"
#include "wire/juries/round.h"
#include "wire/lists/observation.h"

static const uint64_t SECONDS = 1000000;

static void renew_test_expect_nobody_guilty(const struct test_cluster *cluster) {
    for (uint32_t m = 0; m < CLUSTER_MEMBERS; m++) assert_int_equal(cluster->nodes[m].events[EVENT_MISBEHAVIOUR], 0);
}

static void tell_and_expect_order(struct test_cluster *cluster, uint32_t member, struct question_id question,
                                  const char *text) {
    uint64_t items = cluster_items(cluster, 0, question);
    assert_int_equal(cluster_tell(cluster, member, question, text), STATUS_OK);
    cluster_run(cluster, 3 * SECONDS);
    assert_int_equal(cluster_items(cluster, 0, question), items + 1);
}

static void ledgers_lost_in_turn_in_an_idle_group_then_it_goes_on(void **state) {
    (void)state;
    struct test_cluster *cluster = cluster_new(THRESHOLD_DEFAULT);
    struct question_id question = cluster_ask(cluster, 0, MODE_POOL, 1000);
    uint64_t lives[CLUSTER_MEMBERS] = {0};
    for (uint32_t i = 0; i < 3 * CLUSTER_MEMBERS; i++) {
        uint32_t member = (3 * i + i / CLUSTER_MEMBERS) % CLUSTER_MEMBERS;
        cluster_lose_ledger(cluster, member);
        cluster_run(cluster, 6 * SECONDS);
        struct replica_status status = cluster_status(cluster, member);
        assert_false(status.recovering || status.lane_closed);
        assert_true(cluster_lane(cluster, 0, member).begun > lives[member]);
        lives[member] = cluster_lane(cluster, 0, member).begun;
        assert_int_equal(cluster_status(cluster, (member + 1) % CLUSTER_MEMBERS).checkpoint.height,
                         status.checkpoint.height);
    }
    for (uint32_t m = 0; m < CLUSTER_MEMBERS; m++) tell_and_expect_order(cluster, m, question, "after it all");
    renew_test_expect_nobody_guilty(cluster);
    cluster_free(cluster);
}

static void old_copy_started_as_always_then_it_finds_out_and_goes_on(void **state) {
    (void)state;
    struct test_cluster *cluster = cluster_new(THRESHOLD_DEFAULT);
    struct question_id question = cluster_ask(cluster, 0, MODE_POOL, 1000);
    tell_and_expect_order(cluster, 1, question, "last week");
    struct memory_ledger *copy = memory_ledger_clone(cluster->nodes[1].ledger);
    for (int i = 0; i < 5; i++) {
        char text[32];
        snprintf(text, sizeof text, "this week %d", i);
        tell_and_expect_order(cluster, 1, question, text);
    }
    cluster_crash(cluster, 1);
    memory_ledger_close(cluster->nodes[1].ledger);
    cluster->nodes[1].ledger = copy;
    cluster_start(cluster, 1, MEMORY_WHOLE);
    cluster_run(cluster, 6 * SECONDS);
    assert_false(cluster_status(cluster, 1).lane_closed);
    assert_int_equal(cluster->nodes[1].events[EVENT_LANE], 2); /* closed, and begun again */
    tell_and_expect_order(cluster, 1, question, "after the copy");
    assert_int_equal(cluster_items(cluster, 1, question), 7);
    renew_test_expect_nobody_guilty(cluster);
    cluster_free(cluster);
}

/* Another process with the key of member 1 speaks, and its lane comes back to it. */
static void speak_as(struct test_cluster *cluster, struct question_id question, const char *text) {
    static struct forged f;
    struct replica_lane tip = cluster_lane(cluster, 0, 1);
    forge(cluster, 1, &tip, CLUSTER_EPOCH_US + cluster->now_us, question, text, &f);
    forge_sign(cluster, &f);
    cluster_inject(cluster, 1, 0, &f.frame);
}

/* For the first time it may have been forgotten. */
static void something_newer_comes_after_it_made_sure_then_its_key_is_used_elsewhere(void **state) {
    (void)state;
    struct test_cluster *cluster = cluster_new(THRESHOLD_DEFAULT);
    struct question_id question = cluster_ask(cluster, 0, MODE_POOL, 1000);
    tell_and_expect_order(cluster, 1, question, "its own");
    speak_as(cluster, question, "forgotten, perhaps");
    assert_true(cluster_status(cluster, 1).lane_closed);
    assert_false(cluster_status(cluster, 1).is_copied);
    cluster_run(cluster, 6 * SECONDS);
    assert_false(cluster_status(cluster, 1).lane_closed);
    speak_as(cluster, question, "surely another's");
    assert_true(cluster_status(cluster, 1).is_copied);
    cluster_run(cluster, 61 * SECONDS);
    assert_false(cluster_status(cluster, 1).lane_closed || cluster_status(cluster, 1).is_copied);
    cluster_free(cluster);
}

/* Nobody takes batches from the future, nor what follows them. */
static void clock_was_an_hour_ahead_then_what_was_told_is_ordered_within_seconds(void **state) {
    (void)state;
    struct test_cluster *cluster = cluster_new(THRESHOLD_DEFAULT);
    struct question_id question = cluster_ask(cluster, 0, MODE_POOL, 1000);
    cluster->nodes[1].clock_us = 3600 * (int64_t)SECONDS;
    assert_int_equal(cluster_tell(cluster, 1, question, "from the future"), STATUS_OK);
    cluster_run(cluster, SECONDS);
    assert_int_equal(cluster_items(cluster, 0, question), 0);
    cluster->nodes[1].clock_us = 0;
    cluster_run(cluster, 5 * SECONDS);
    assert_int_equal(cluster_items(cluster, 0, question), 1);
    tell_and_expect_order(cluster, 1, question, "with the right clock");
    renew_test_expect_nobody_guilty(cluster);
    cluster_free(cluster);
}

/* A bit of its place can have flipped, and then it is no leftover at all. */
static void leftover_in_the_ledger_then_its_signature_has_to_hold(void **state) {
    (void)state;
    struct test_cluster *cluster = cluster_new(THRESHOLD_DEFAULT);
    struct question_id question = cluster_ask(cluster, 0, MODE_POOL, 1000);
    cluster_lose_ledger(cluster, 1);
    cluster_run(cluster, 6 * SECONDS);
    struct replica_lane tip = cluster_lane(cluster, 0, 1);
    assert_true(tip.begun > 2);
    tip.tip = (struct tip){1, tip.begun - 2, {{1}}};
    static struct forged f;
    forge(cluster, 1, &tip, CLUSTER_EPOCH_US, question, "of a former life", &f);
    forge_sign(cluster, &f);
    cluster_crash(cluster, 0);
    void *memory = region_take(cluster->replica_bytes);
    struct replica_config config = cluster->config;
    struct replica_ports ports = cluster_ports(&cluster->nodes[0]);
    config.self = 0;
    config.secret = cluster->nodes[0].secret;
    struct replica *replica = replica_init(memory, cluster->replica_bytes, &config, &ports);
    const struct ledger_visitor visitor = ledger_restorer(replica);
    assert_int_equal(memory_ledger_visit(cluster->nodes[0].ledger, &visitor), STATUS_OK);
    static const uint8_t no_contents[] = {0x80};
    struct slice header = slice_of(f.header_bytes, f.header_size), body = slice_of(f.body, f.body_size);
    struct slice contents = slice_of(no_contents, sizeof no_contents);
    assert_int_equal(replica_restore_batch(replica, header, body, contents), STATUS_OK);
    f.header_bytes[f.header_size - 1] ^= 1;
    assert_int_equal(replica_restore_batch(replica, header, body, contents), STATUS_CORRUPT);
    region_give(memory, cluster->replica_bytes);
    cluster_free(cluster);
}

static bool only_6_hears_of_1(void *context, uint32_t from, uint32_t to, const struct frame *frame) {
    (void)context;
    return from != 1 || to == 6 || frame->type != FRAME_BATCH;
}

/* It was acknowledged, and the only one who has it sleeps while its owner forgets and begins again. */
static void batch_that_only_a_sleeper_has_then_said_again_when_it_wakes(void **state) {
    (void)state;
    struct test_cluster *cluster = cluster_new_with((struct threshold){67, 100}, 7, 0, NULL);
    struct question_id question = cluster_ask(cluster, 0, MODE_POOL, 1000);
    cluster->carries = only_6_hears_of_1;
    assert_int_equal(cluster_tell(cluster, 1, question, "member 6 has this"), STATUS_OK);
    cluster_run(cluster, 1500);
    assert_int_equal(cluster_lane(cluster, 6, 1).tip.seq, 1);
    cluster_crash(cluster, 6);
    cluster_crash(cluster, 1);
    cluster->carries = NULL;
    cluster_forget(cluster, 1);
    cluster_start(cluster, 1, MEMORY_LOST);
    cluster_run(cluster, 6 * SECONDS);
    assert_false(cluster_status(cluster, 1).lane_closed);
    assert_int_equal(cluster_items(cluster, 0, question), 0);
    cluster_start(cluster, 6, MEMORY_WHOLE);
    cluster_run(cluster, 6 * SECONDS);
    assert_int_equal(cluster_items(cluster, 0, question), 1);
    renew_test_expect_nobody_guilty(cluster);
    cluster_free(cluster);
}

/* --- reports that replace each other --- */

/* Member 1 reports so many nats on a subject, or retracts with 0. */
static struct item renew_test_report(struct test_cluster *cluster, int64_t nats) {
    const struct item_subject subject = {slice_of_text(TOPIC_THREATS), slice_of_text("shop.example")};
    struct item item = {.kind = ITEM_TELL,
                        .tell = {.subject = subject, .observation = slice_of_text("feed"), .loglik_count = 2}};
    item.tell.loglik[0] = nats * QUANTA_PER_NAT;
    assert_int_equal(machine_subject_id(replica_machine(cluster->nodes[0].replica), &subject, &item.tell.question),
                     STATUS_OK);
    if (nats != 0) return item;
    return (struct item){.kind = ITEM_RETRACT, .retract = {item.tell.question, item.tell.observation, subject}};
}

static void renew_test_say(struct test_cluster *cluster, int64_t nats, uint64_t then_us) {
    const struct item item = renew_test_report(cluster, nats);
    assert_int_equal(cluster_submit(cluster, 1, &item, slice_of(NULL, 0)), STATUS_OK);
    cluster_run(cluster, then_us);
}

static int64_t renew_test_counted(struct test_cluster *cluster) {
    const struct machine *machine = replica_machine(cluster->nodes[0].replica);
    const struct item item = renew_test_report(cluster, 1);
    struct machine_report report;
    uint64_t index;
    if (machine_find_question(machine, &item.tell.question, &index) != STATUS_OK ||
        machine_subject(machine, index).reports == 0)
        return 0;
    machine_subject_report(machine, index, 0, &report);
    return report.ratios[0] / QUANTA_PER_NAT;
}

static void a_resubmitted_report_that_was_retracted_stays_away_after_a_restart(void **state) {
    (void)state;
    struct test_cluster *cluster = cluster_new(THRESHOLD_DEFAULT);
    cluster->nodes[1].clock_us = 3600 * (int64_t)SECONDS;
    renew_test_say(cluster, 2, SECONDS);
    cluster->nodes[1].clock_us = 0;
    cluster_run(cluster, 5 * SECONDS);
    assert_int_equal(renew_test_counted(cluster), 2);
    renew_test_say(cluster, 0, SECONDS);
    cluster_crash(cluster, 1);
    cluster_start(cluster, 1, MEMORY_WHOLE);
    cluster_run(cluster, 5 * SECONDS);
    assert_int_equal(renew_test_counted(cluster), 0);
    cluster_free(cluster);
}

static void a_report_that_a_sleeper_returns_does_not_overrule_a_newer_one(void **state) {
    (void)state;
    for (int64_t newer = 0; newer <= 3; newer += 3) {
        struct test_cluster *cluster = cluster_new_with((struct threshold){67, 100}, 7, 0, NULL);
        cluster_run(cluster, SECONDS);
        cluster->carries = only_6_hears_of_1;
        renew_test_say(cluster, 2, 1500);
        cluster_crash(cluster, 6);
        cluster->carries = NULL;
        cluster_lose_ledger(cluster, 1);
        cluster_run(cluster, 6 * SECONDS);
        if (newer != 0) renew_test_say(cluster, newer, SECONDS);
        cluster_start(cluster, 6, MEMORY_WHOLE);
        cluster_run(cluster, 6 * SECONDS);
        assert_int_equal(renew_test_counted(cluster), newer != 0 ? newer : 2);
        cluster_free(cluster);
    }
}

static void renew_test_object(struct test_cluster *cluster, int64_t nats, uint64_t then_us) {
    struct item item = renew_test_report(cluster, nats);
    *(nats != 0 ? &item.tell.observation : &item.retract.observation) = slice_of_text(OBSERVATION_UNBLOCK);
    assert_int_equal(cluster_submit(cluster, 1, &item, slice_of(NULL, 0)), STATUS_OK);
    cluster_run(cluster, then_us);
}

static void a_withdrawal_that_is_returned_after_a_restart_ends_only_an_older_objection(void **state) {
    (void)state;
    for (int64_t newer = 0; newer >= -3; newer -= 3) {
        struct test_cluster *cluster = cluster_new_with((struct threshold){67, 100}, 7, 0, NULL);
        cluster_run(cluster, SECONDS);
        renew_test_object(cluster, -2, SECONDS);
        cluster->carries = only_6_hears_of_1;
        renew_test_object(cluster, 0, 1500);
        cluster_crash(cluster, 6);
        cluster->carries = NULL;
        cluster_lose_ledger(cluster, 1);
        cluster_run(cluster, 6 * SECONDS);
        assert_int_equal(renew_test_counted(cluster), -2);
        if (newer != 0) renew_test_object(cluster, newer, SECONDS);
        cluster_crash(cluster, 1);
        cluster_start(cluster, 1, MEMORY_WHOLE);
        cluster_start(cluster, 6, MEMORY_WHOLE);
        cluster_run(cluster, 20 * SECONDS);
        assert_int_equal(renew_test_counted(cluster), newer);
        cluster_free(cluster);
    }
}

/* The newest batch of member 1, as a peer would return it. */
static struct parcel renew_test_copy_newest(struct test_cluster *cluster) {
    const struct replica_storage storage = cluster_ports(&cluster->nodes[1]).storage;
    const struct tip tip = cluster_lane(cluster, 1, 1).tip;
    struct frame frame = {.type = FRAME_BATCH};
    assert_int_equal(
        storage.read_batch(storage.context, &tip.hash, &frame.batch.header, &frame.batch.body, &frame.batch.contents),
        STATUS_OK);
    struct parcel copy = {.data = malloc(FRAME_BYTES_MAX)};
    struct writer writer = writer_of(copy.data, FRAME_BYTES_MAX);
    frame_put(&writer, &frame);
    copy.bytes = writer.bytes;
    return copy;
}

static void renew_test_return(struct test_cluster *cluster, struct parcel copy) {
    cluster_inject_bytes(cluster, 1, 0, slice_of(copy.data, copy.bytes));
    free(copy.data);
}

static void an_executed_report_that_is_returned_during_a_replay_is_not_said_again(void **state) {
    (void)state;
    struct test_cluster *cluster = cluster_new(THRESHOLD_DEFAULT);
    cluster_lose_ledger(cluster, 1);
    cluster_run(cluster, 6 * SECONDS);
    renew_test_say(cluster, 2, SECONDS);
    const struct parcel report = renew_test_copy_newest(cluster);
    renew_test_say(cluster, 0, SECONDS);
    assert_int_equal(cluster_tell(cluster, 1, cluster_ask(cluster, 0, MODE_POOL, 1000), "later"), STATUS_OK);
    cluster_run(cluster, SECONDS);
    cluster_lose_ledger(cluster, 1);
    renew_test_return(cluster, report);
    cluster_run(cluster, 10 * SECONDS);
    assert_false(cluster_status(cluster, 1).lane_closed);
    assert_int_equal(cluster->nodes[1].events[EVENT_ITEM_MOVED], 0);
    assert_int_equal(renew_test_counted(cluster), 0);
    cluster_free(cluster);
}

static bool nobody_hears_of_1(void *context, uint32_t from, uint32_t to, const struct frame *frame) {
    (void)context;
    (void)to;
    return from != 1 || frame->type != FRAME_BATCH;
}

/* A batch is lost for good, so those after it stay on hold. */
static void reports_that_are_returned_in_reverse_are_said_again_in_order(void **state) {
    (void)state;
    struct test_cluster *cluster = cluster_new(THRESHOLD_DEFAULT);
    struct question_id question = cluster_ask(cluster, 0, MODE_POOL, 1000);
    renew_test_say(cluster, 1, SECONDS);
    cluster->carries = nobody_hears_of_1;
    assert_int_equal(cluster_tell(cluster, 1, question, "lost"), STATUS_OK);
    cluster_run(cluster, 2 * SECONDS);
    renew_test_say(cluster, 2, 2 * SECONDS);
    const struct parcel older = renew_test_copy_newest(cluster);
    renew_test_say(cluster, 0, 2 * SECONDS);
    const struct parcel newer = renew_test_copy_newest(cluster);
    assert_int_equal(cluster_lane(cluster, 1, 1).tip.seq, 4);
    cluster_lose_ledger(cluster, 1);
    cluster->carries = NULL;
    renew_test_return(cluster, newer);
    renew_test_return(cluster, older);
    cluster_run(cluster, 10 * SECONDS);
    assert_int_equal(renew_test_counted(cluster), 0);
    cluster_free(cluster);
}

/* --- corrections, which replace each other too --- */

static void renew_test_submit_everywhere(struct test_cluster *cluster, const struct item *item) {
    for (uint32_t m = 0; m < cluster->places; m++)
        assert_int_equal(cluster_submit(cluster, m, item, slice_of(NULL, 0)), STATUS_OK);
    cluster_run(cluster, 3 * SECONDS);
}

static void renew_test_answer(struct test_cluster *cluster, struct item_truth truth, uint64_t then_us) {
    const struct item item = {.kind = ITEM_TRUTH, .truth = truth};
    assert_int_equal(cluster_submit(cluster, 1, &item, slice_of(NULL, 0)), STATUS_OK);
    cluster_run(cluster, then_us);
}

/* Member 1 is the checker of a topic with three hypotheses, and has answered two questions with the first. */
static void renew_test_track(struct test_cluster *cluster, struct question_id ret_questions[2]) {
    const struct machine *machine = replica_machine(cluster->nodes[0].replica);
    struct item proposal = {.kind = ITEM_TOPIC, .topic.name = slice_of_text("t")};
    struct topic_terms *terms = &proposal.topic.terms;
    topic_terms_default(MODE_TRACKED, terms);
    terms->hypotheses_count = 3;
    for (uint32_t h = 0; h < 3; h++) terms->hypotheses[h] = slice_of(&"abc"[h], 1);
    uint8_t name[MEMBER_NAME_BYTES_MAX + 2];
    struct writer checker = writer_of(name, sizeof name);
    cbor_put_text(&checker, slice_of_text(machine_roster(machine)->names[1]));
    terms->track.checkers = (struct name_list){1, writer_slice(&checker)};
    terms->track.answers_needed = 1;
    renew_test_submit_everywhere(cluster, &proposal);
    for (uint32_t i = 0; i < 2; i++) {
        struct item report = {.kind = ITEM_TELL,
                              .tell = {.subject = {proposal.topic.name, slice_of(&"xy"[i], 1)},
                                       .observation = slice_of_text(ROUND_REPORT),
                                       .loglik_count = 3}};
        assert_int_equal(machine_subject_id(machine, &report.tell.subject, &report.tell.question), STATUS_OK);
        renew_test_submit_everywhere(cluster, &report);
        ret_questions[i] = report.tell.question;
        renew_test_answer(cluster, (struct item_truth){ret_questions[i], 0, false}, SECONDS);
    }
}

static uint32_t renew_test_answered(struct test_cluster *cluster, struct question_id question) {
    struct waiting_question one;
    assert_true(machine_find_waiting(replica_machine(cluster->nodes[0].replica), &question, &one));
    return one.question.answer;
}

/* Each is lost with a ledger. */
static void two_corrections_that_are_returned_together_leave_the_newer(void **state) {
    (void)state;
    struct test_cluster *cluster = cluster_new(THRESHOLD_DEFAULT);
    struct question_id questions[2];
    renew_test_track(cluster, questions);
    cluster->carries = nobody_hears_of_1;
    renew_test_answer(cluster, (struct item_truth){questions[0], 1, true}, SECONDS);
    const struct parcel older = renew_test_copy_newest(cluster);
    cluster_lose_ledger(cluster, 1);
    cluster_run(cluster, 6 * SECONDS);
    renew_test_answer(cluster, (struct item_truth){questions[0], 2, true}, SECONDS);
    const struct parcel newer = renew_test_copy_newest(cluster);
    cluster_lose_ledger(cluster, 1);
    cluster->carries = NULL;
    cluster_run(cluster, 6 * SECONDS);
    assert_int_equal(renew_test_answered(cluster, questions[0]), 0);
    renew_test_return(cluster, older);
    renew_test_return(cluster, newer);
    cluster_run(cluster, 6 * SECONDS);
    assert_int_equal(renew_test_answered(cluster, questions[0]), 2);
    cluster_free(cluster);
}

static void a_returned_correction_does_not_overrule_a_newer_one_of_its_question(void **state) {
    static const struct {
        uint32_t question; /* of the newer one */
        uint64_t flight_us;
        bool restarts;
    } cases[] = {{0, 1000000, false}, {0, 0, false}, {0, 1000000, true}, {1, 1000000, false}, {1, 1000000, true}};
    (void)state;
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        struct test_cluster *cluster = cluster_new(THRESHOLD_DEFAULT);
        struct question_id questions[2];
        renew_test_track(cluster, questions);
        cluster->carries = nobody_hears_of_1;
        renew_test_answer(cluster, (struct item_truth){questions[0], 1, true}, SECONDS);
        const struct parcel older = renew_test_copy_newest(cluster);
        cluster_lose_ledger(cluster, 1);
        cluster->carries = NULL;
        cluster_run(cluster, (cases[i].restarts ? 70 : 6) * SECONDS);
        renew_test_answer(cluster, (struct item_truth){questions[cases[i].question], 2, true}, cases[i].flight_us);
        if (cases[i].restarts) {
            cluster_crash(cluster, 1);
            cluster_start(cluster, 1, MEMORY_WHOLE);
            cluster_run(cluster, 6 * SECONDS);
        }
        renew_test_return(cluster, older);
        cluster_run(cluster, 6 * SECONDS);
        assert_int_equal(renew_test_answered(cluster, questions[0]), cases[i].question == 0 ? 2 : 1);
        cluster_free(cluster);
    }
}

/* --- requests --- */

static void ask_for(struct test_cluster *cluster, uint32_t member, uint64_t begun, uint64_t nonce, uint32_t signer,
                    struct frame *ret_frame) {
    *ret_frame = (struct frame){.type = FRAME_RENEWAL, .renewal = {.member = member, .begun = begun, .nonce = nonce}};
    renewal_sign(&ret_frame->renewal, &cluster->chain, cluster->nodes[signer].secret);
}

static void requests_that_are_forged_stale_or_repeated_then_refused_and_nothing_changes(void **state) {
    (void)state;
    struct test_cluster *cluster = cluster_new(THRESHOLD_DEFAULT);
    struct question_id question = cluster_ask(cluster, 0, MODE_POOL, 1000);
    struct frame frame;
    uint64_t height = cluster_height(cluster, 0);
    ask_for(cluster, 1, 0, 7, 2, &frame);
    cluster_inject(cluster, 0, 2, &frame);
    assert_int_equal(cluster->nodes[0].last[EVENT_PEER_REFUSED].status, STATUS_BAD_SIGNATURE);
    frame.renewal.member = 200;
    cluster_inject(cluster, 0, 2, &frame);
    assert_int_equal(cluster->nodes[0].last[EVENT_PEER_REFUSED].status, STATUS_UNKNOWN_MEMBER);
    /* A life that never began is never ended. */
    ask_for(cluster, 3, 5 * SEQ_STRIDE, 7, 3, &frame);
    cluster_inject(cluster, 0, 3, &frame);
    cluster_run(cluster, 3 * SECONDS);
    assert_int_equal(cluster_height(cluster, 0), height);
    /* A good one works once, and is stale for ever after. This process has not made it, and so renews once more. */
    ask_for(cluster, 3, 0, 8, 3, &frame);
    cluster_inject(cluster, 0, 3, &frame);
    cluster_run(cluster, 3 * SECONDS);
    for (uint32_t m = 0; m < CLUSTER_MEMBERS; m++)
        assert_int_equal(cluster_lane(cluster, m, 3).begun, 2 * SEQ_STRIDE);
    height = cluster_height(cluster, 0);
    cluster_inject(cluster, 0, 3, &frame);
    cluster_inject(cluster, 1, 3, &frame);
    cluster_run(cluster, 3 * SECONDS);
    assert_int_equal(cluster_height(cluster, 0), height);
    tell_and_expect_order(cluster, 3, question, "in another life");
    renew_test_expect_nobody_guilty(cluster);
    cluster_free(cluster);
}

/* A liar that says so all the time keeps nobody busy. */
static void somebody_waits_for_a_view_again_and_again_then_the_group_turns_once(void **state) {
    (void)state;
    struct test_cluster *cluster = cluster_new(THRESHOLD_DEFAULT);
    (void)cluster_ask(cluster, 0, MODE_POOL, 1000);
    for (int i = 0; i < 50; i++) {
        struct frame frame = {.type = FRAME_WAIT, .wait = cluster_status(cluster, 0).view + 3};
        for (uint32_t m = 0; m < 3; m++) cluster_inject(cluster, m, 3, &frame);
        cluster_run(cluster, SECONDS);
    }
    assert_true(cluster_status(cluster, 0).view < 20);
    cluster_free(cluster);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(ledgers_lost_in_turn_in_an_idle_group_then_it_goes_on),
        cmocka_unit_test(old_copy_started_as_always_then_it_finds_out_and_goes_on),
        cmocka_unit_test(something_newer_comes_after_it_made_sure_then_its_key_is_used_elsewhere),
        cmocka_unit_test(clock_was_an_hour_ahead_then_what_was_told_is_ordered_within_seconds),
        cmocka_unit_test(leftover_in_the_ledger_then_its_signature_has_to_hold),
        cmocka_unit_test(batch_that_only_a_sleeper_has_then_said_again_when_it_wakes),
        cmocka_unit_test(a_resubmitted_report_that_was_retracted_stays_away_after_a_restart),
        cmocka_unit_test(an_executed_report_that_is_returned_during_a_replay_is_not_said_again),
        cmocka_unit_test(reports_that_are_returned_in_reverse_are_said_again_in_order),
        cmocka_unit_test(a_report_that_a_sleeper_returns_does_not_overrule_a_newer_one),
        cmocka_unit_test(a_withdrawal_that_is_returned_after_a_restart_ends_only_an_older_objection),
        cmocka_unit_test(two_corrections_that_are_returned_together_leave_the_newer),
        cmocka_unit_test(a_returned_correction_does_not_overrule_a_newer_one_of_its_question),
        cmocka_unit_test(requests_that_are_forged_stale_or_repeated_then_refused_and_nothing_changes),
        cmocka_unit_test(somebody_waits_for_a_view_again_and_again_then_the_group_turns_once),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
