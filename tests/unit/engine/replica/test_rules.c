/* The rules of a group (base/rules.h): who may propose newer ones, and what becomes of a member that does not know them
 * (docs/trust/protocol.md 8). */
#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

#include <cmocka.h>

#include "cluster.h"
#include "codec/cbor.h"
#include "sim/second_signature.h"
#include "wire/proof.h"

enum { UNKNOWN_RULES = RULES_NEWEST + 1 };

static struct item rules_test_rules_of(const struct test_cluster *cluster, uint32_t member, uint32_t rules) {
    struct reconfigure change = {
        .epoch = cluster_status(cluster, member).epoch, .change = CHANGE_RULES, .rules = rules};
    return (struct item){.kind = ITEM_RECONFIGURE, .reconfigure = change};
}

static enum status rules_test_propose(struct test_cluster *cluster, uint32_t member, uint32_t rules) {
    struct item item = rules_test_rules_of(cluster, member, rules);
    return cluster_submit(cluster, member, &item, slice_of(NULL, 0));
}

/* What the daemon does with each link. */
static void tell_rules(struct test_cluster *cluster, uint32_t about, uint32_t newest) {
    for (uint32_t m = 0; m < CLUSTER_MEMBERS; m++) replica_on_rules(cluster->nodes[m].replica, about, newest);
}

static void newer_rules_proposed_then_refused_until_every_member_is_known_to_know_them(void **state) {
    (void)state;
    struct test_cluster *cluster = cluster_new_by(RULES_FIRST);
    struct question_id question = cluster_ask(cluster, 0, MODE_POOL, 1000);
    assert_int_equal(rules_test_propose(cluster, 0, 2), STATUS_OLDER_RELEASE);
    for (uint32_t m = 0; m < CLUSTER_MEMBERS; m++) tell_rules(cluster, m, m == 2 ? 1 : 2);
    struct member_set unready = replica_unready(cluster->nodes[0].replica, 2);
    assert_int_equal(member_set_count(&unready), 1);
    assert_true(member_set_has(&unready, 2));
    assert_int_equal(rules_test_propose(cluster, 0, 2), STATUS_OLDER_RELEASE);
    tell_rules(cluster, 2, RULES_NEWEST + 1); /* of a release that is newer than this one */
    assert_int_equal(rules_test_propose(cluster, 0, UNKNOWN_RULES), STATUS_NEWER_RULES);
    assert_int_equal(rules_test_propose(cluster, 0, 2), STATUS_OK);
    assert_int_equal(rules_test_propose(cluster, 0, 2), STATUS_DUPLICATE);
    cluster_settle(cluster, 20000000);
    assert_int_equal(rules_test_propose(cluster, 0, 2), STATUS_DUPLICATE);
    for (uint32_t m = 1; m < 3; m++) assert_int_equal(rules_test_propose(cluster, m, 2), STATUS_OK);
    cluster_settle(cluster, 20000000);
    for (uint32_t m = 0; m < CLUSTER_MEMBERS; m++) {
        assert_int_equal(cluster_status(cluster, m).epoch, 1);
        assert_int_equal(replica_roster(cluster->nodes[m].replica)->rules, 2);
        assert_int_equal(rules_test_propose(cluster, m, 2), STATUS_DUPLICATE);
        assert_int_equal(cluster_tell(cluster, m, question, "by rules 2"), STATUS_OK);
    }
    cluster_settle(cluster, 20000000);
    assert_int_equal(cluster_items(cluster, 3, question), CLUSTER_MEMBERS);
    cluster_free(cluster);
}

/* The next batch of the member's lane, with this one item. */
static void forge_item(const struct test_cluster *cluster, uint32_t member, const struct item *item,
                       enum cose_algorithm algorithm, struct forged *forged) {
    struct replica_lane tip = cluster_lane(cluster, member, member);
    forge(cluster, member, &tip, tip.wall_us + 1, (struct question_id){{0}}, NULL, forged);
    struct writer body = writer_of(forged->body, sizeof forged->body);
    cbor_put_array(&body, 1);
    item_put(&body, item);
    forged->body_size = forged->header.bytes = (uint32_t)body.bytes;
    forged->header.count = 1;
    forged->header.algorithm = algorithm;
    assert_int_equal(items_check(writer_slice(&body), 1, &forged->header.root), STATUS_OK);
    forge_sign(cluster, forged);
}

/* Put into the member's ledger as a newer release of it has left it there. */
static void leave_proposal(struct test_cluster *cluster, uint32_t member, uint32_t rules) {
    struct forged forged;
    struct item item = rules_test_rules_of(cluster, member, rules);
    struct replica_ports ports = cluster_ports(&cluster->nodes[member]);
    forge_item(cluster, member, &item, COSE_EDDSA, &forged);
    cluster_crash(cluster, member);
    ports.storage.persist_batch(ports.storage.context, &forged.header, &forged.hash, forged.frame.batch.header,
                                forged.frame.batch.body, forged.frame.batch.contents);
    assert_int_equal(memory_ledger_commit(cluster->nodes[member].ledger), STATUS_OK);
    cluster_start(cluster, member, MEMORY_WHOLE);
}

static void expect_outdated(struct test_cluster *cluster, uint64_t height) {
    for (uint32_t m = 0; m < CLUSTER_MEMBERS; m++) {
        struct replica_status status = cluster_status(cluster, m);
        assert_true(status.outdated);
        assert_false(status.diverged);
        assert_int_equal(status.epoch, 0);
        assert_int_equal(status.checkpoint.height, height);
        assert_int_equal(machine_next_roster(replica_machine(cluster->nodes[m].replica))->rules, UNKNOWN_RULES);
        assert_int_equal(rules_test_propose(cluster, m, 2), STATUS_NEWER_RULES);
    }
}

/* Everybody does the same with them, and nobody goes where it can't compute what the others will. */
static void unknown_rules_decided_then_this_release_stops_before_them_and_keeps_its_ledger(void **state) {
    (void)state;
    struct test_cluster *cluster = cluster_new(THRESHOLD_DEFAULT);
    (void)cluster_ask(cluster, 0, MODE_POOL, 1000);
    for (uint32_t m = 0; m < 3; m++) {
        assert_false(cluster_status(cluster, m).outdated);
        leave_proposal(cluster, m, UNKNOWN_RULES);
        cluster_run(cluster, 5000000);
    }
    uint64_t height = cluster_height(cluster, 0);
    expect_outdated(cluster, height);
    for (uint32_t m = 0; m < CLUSTER_MEMBERS; m++) {
        assert_int_equal(cluster->nodes[m].events[EVENT_OUTDATED], 1);
        assert_int_equal(cluster->nodes[m].last[EVENT_OUTDATED].height, height);
        cluster_crash(cluster, m);
        cluster_start(cluster, m, MEMORY_WHOLE);
    }
    cluster_run(cluster, 5000000);
    expect_outdated(cluster, height);
    cluster_free(cluster);
}

static bool is_taken_under(uint32_t rules, const struct item *item, enum cose_algorithm algorithm) {
    struct test_cluster *cluster = cluster_new_by(rules);
    struct forged forged;
    forge_item(cluster, 3, item, algorithm, &forged);
    cluster_inject(cluster, 0, 3, &forged.frame);
    bool is_taken = cluster_lane(cluster, 0, 3).tip.seq == 1;
    /* Its sender may be an epoch ahead. */
    assert_int_equal(cluster->nodes[0].events[EVENT_PEER_REFUSED], 0);
    cluster_free(cluster);
    return is_taken;
}

static void batch_that_older_releases_cannot_read_then_taken_under_its_rules_only(void **state) {
    (void)state;
    struct item plain = cluster_make_tell((struct question_id){{1}}, "seen"), value = plain;
    value.tell.is_value = true;
    value.tell.loglik_count = 1;
    struct item number = {.kind = ITEM_ASK,
                          .ask = {.title = slice_of_text("How warm?"),
                                  .mode = MODE_NUMBER,
                                  .cap = 1,
                                  .decide_at = 1,
                                  .window_us = 1,
                                  .about.is_number = true}};
    for (uint32_t rules = RULES_FIRST; rules <= RULES_NEWEST; rules++) {
        assert_true(is_taken_under(rules, &plain, COSE_EDDSA));
        assert_int_equal(is_taken_under(rules, &plain, COSE_ED25519), rules >= 3);
        assert_int_equal(is_taken_under(rules, &value, COSE_EDDSA), rules >= 3);
        assert_int_equal(is_taken_under(rules, &number, COSE_EDDSA), rules >= 3);
    }
}

static void proof_that_older_releases_cannot_read_then_taken_under_its_rules_only(void **state) {
    (void)state;
    struct item item = cluster_make_tell((struct question_id){{1}}, "seen");
    for (uint32_t rules = 2; rules <= 3; rules++) {
        struct test_cluster *cluster = cluster_new_by(rules);
        struct forged a, b;
        uint8_t bytes[PROOF_BYTES_MAX];
        struct writer proof = writer_of(bytes, sizeof bytes);
        forge_item(cluster, 3, &item, COSE_EDDSA, &a);
        forge_item(cluster, 3, &item, COSE_ED25519, &b);
        proof_put(&proof, PROOF_FORK, a.frame.batch.header, b.frame.batch.header);
        cluster_inject(cluster, 0, 3, &(struct frame){.type = FRAME_PROOF, .proof = writer_slice(&proof)});
        assert_int_equal(cluster->nodes[0].events[EVENT_MISBEHAVIOUR], rules == 3);
        cluster_free(cluster);
    }
}

static void member_away_while_the_rules_rose_then_it_takes_the_newer_batches_later(void **state) {
    (void)state;
    struct test_cluster *cluster = cluster_new_by(2);
    struct question_id question = cluster_ask(cluster, 0, MODE_POOL, 1000);
    for (uint32_t m = 0; m < CLUSTER_MEMBERS; m++) tell_rules(cluster, m, 3);
    for (uint32_t m = 0; m < 3; m++) assert_int_equal(rules_test_propose(cluster, m, 3), STATUS_OK);
    cluster_crash(cluster, 3);
    for (uint32_t round = 0; round < 2; round++) {
        cluster_settle(cluster, 20000000);
        for (uint32_t m = 0; m < 3; m++)
            assert_int_equal(cluster_tell(cluster, m, question, round ? "b" : "a"), STATUS_OK);
    }
    cluster_start(cluster, 3, MEMORY_WHOLE);
    cluster_settle(cluster, 20000000);
    assert_int_equal(replica_roster(cluster->nodes[3].replica)->rules, 3);
    assert_int_equal(cluster_items(cluster, 3, question), 6);
    cluster_free(cluster);
}

/* Member 3 gives member 0 one signature of its next batch and the others another, and goes silent. */
static void sign_twice(struct test_cluster *cluster, struct question_id question) {
    struct item item = cluster_make_tell(question, "signed twice");
    struct forged forged;
    forge_item(cluster, 3, &item, COSE_ED25519, &forged);
    cluster_crash(cluster, 3);
    cluster_inject(cluster, 0, 3, &forged.frame);
    second_signature_put(forged.header_bytes, forged.header_size, &cluster->chain, cluster->nodes[3].secret);
    for (uint32_t m = 1; m < 3; m++) cluster_inject(cluster, m, 3, &forged.frame);
}

static bool roots_agree(struct test_cluster *cluster, struct question_id question) {
    cluster_run(cluster, 10000000);
    for (uint32_t m = 0; m < 3; m++) {
        assert_int_equal(cluster_items(cluster, m, question), 1);
        assert_int_equal(cluster->nodes[m].events[EVENT_MISBEHAVIOUR], 0);
    }
    struct checkpoint a = cluster_status(cluster, 0).checkpoint, b = cluster_status(cluster, 1).checkpoint;
    assert_int_equal(a.height, b.height);
    return hash_equal(&a.root, &b.root);
}

static void header_signed_twice_then_roots_agree_from_rules_4_on(void **state) {
    (void)state;
    for (uint32_t rules = 3; rules <= RULES_NEWEST; rules++) {
        struct test_cluster *cluster = cluster_new_by(rules);
        struct question_id question = cluster_ask(cluster, 0, MODE_POOL, 1000);
        sign_twice(cluster, question);
        assert_int_equal(roots_agree(cluster, question), rules >= 4);
        cluster_free(cluster);
    }
}

/* The batch arrives when the last block of rules 3 is proposed but not final. */
static void header_signed_twice_while_the_rules_rise_then_roots_agree_and_replay(void **state) {
    (void)state;
    struct test_cluster *cluster = cluster_new_by(3);
    struct question_id question = cluster_ask(cluster, 0, MODE_POOL, 1000);
    for (uint32_t m = 0; m < CLUSTER_MEMBERS; m++) tell_rules(cluster, m, 4);
    for (uint32_t m = 0; m < 3; m++) {
        cluster_settle(cluster, 20000000);
        assert_int_equal(rules_test_propose(cluster, m, 4), STATUS_OK);
    }
    uint64_t votes = cluster->frames[FRAME_VOTE];
    for (int i = 0; i < 1000 && cluster->frames[FRAME_VOTE] == votes; i++) cluster_run(cluster, CLUSTER_DELAY_US);
    for (uint32_t m = 0; m < 3; m++) assert_int_equal(replica_roster(cluster->nodes[m].replica)->rules, 3);
    sign_twice(cluster, question);
    assert_true(roots_agree(cluster, question));
    cluster_crash(cluster, 0);
    cluster_start(cluster, 0, MEMORY_WHOLE);
    assert_true(roots_agree(cluster, question));
    assert_int_equal(replica_roster(cluster->nodes[0].replica)->rules, 4);
    cluster_free(cluster);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(newer_rules_proposed_then_refused_until_every_member_is_known_to_know_them),
        cmocka_unit_test(unknown_rules_decided_then_this_release_stops_before_them_and_keeps_its_ledger),
        cmocka_unit_test(batch_that_older_releases_cannot_read_then_taken_under_its_rules_only),
        cmocka_unit_test(proof_that_older_releases_cannot_read_then_taken_under_its_rules_only),
        cmocka_unit_test(member_away_while_the_rules_rose_then_it_takes_the_newer_batches_later),
        cmocka_unit_test(header_signed_twice_then_roots_agree_from_rules_4_on),
        cmocka_unit_test(header_signed_twice_while_the_rules_rise_then_roots_agree_and_replay),
    };
    return cmocka_run_group_tests_name("rules", tests, NULL, NULL);
}
