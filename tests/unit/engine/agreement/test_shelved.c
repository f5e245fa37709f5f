/* Notarize votes beyond the quorum: kept unread, and verified before anything is done with them. */
#include "alone.h"

static struct net *net;
static struct hash block;
static const struct hash other = {{7}};

/* Members 0, 1 and 2 notarize view 1; member 3 is late. */
static int shelved_set_up(void **state) {
    (void)state;
    net = alone(0);
    block = propose_first(net, 0);
    struct vote vote = net_vote(net, 2, 1, VOTE_NOTARIZE, &block);
    assert_false(agreement_shelve_vote(alone_of(net, 0), 2, &vote));
    assert_int_equal(net_give_vote(net, 0, &vote), STATUS_OK);
    return 0;
}

static int shelved_tear_down(void **state) {
    (void)state;
    net_free(net);
    return 0;
}

static bool shelved_offer(uint32_t from, struct vote vote) {
    return agreement_shelve_vote(alone_of(net, 0), from, &vote);
}

static void shelved_late_vote(bool is_forged) {
    struct vote vote = net_vote(net, 3, 1, VOTE_NOTARIZE, &block);
    vote.signature[0] ^= is_forged;
    assert_true(shelved_offer(3, vote));
}

static enum status shelved_vote_for(const struct hash *hash) {
    struct vote vote = net_vote(net, 3, 1, VOTE_NOTARIZE, hash);
    assert_false(shelved_offer(3, vote));
    return net_give_vote(net, 0, &vote);
}

static void vote_that_may_matter_then_not_shelved(void **state) {
    (void)state;
    assert_false(shelved_offer(2, net_vote(net, 3, 1, VOTE_NOTARIZE, &block)));
    assert_false(shelved_offer(2, net_vote(net, 2, 1, VOTE_NOTARIZE, &block)));
    assert_false(shelved_offer(3, net_vote(net, 3, 1, VOTE_NOTARIZE, &other)));
    assert_false(shelved_offer(3, net_vote(net, 3, 1, VOTE_FINALIZE, &block)));
    assert_false(shelved_offer(3, net_vote(net, 3, 2, VOTE_NOTARIZE, &block)));
}

static void shelved_and_contradicted_then_a_proof(void **state) {
    (void)state;
    shelved_late_vote(false);
    assert_int_equal(shelved_vote_for(&other), STATUS_CONFLICT);
    assert_int_equal(net->misbehaved[3], 1);
}

static void shelved_and_contradicted_in_a_certificate_then_a_proof(void **state) {
    (void)state;
    shelved_late_vote(false);
    assert_int_equal(net_give_certificate(net, 0, net_certificate(net, 1, 3, 1, VOTE_NOTARIZE, &other)),
                     STATUS_CONFLICT);
    assert_int_equal(net->misbehaved[3], 1);
}

static void shelved_forgery_contradicted_then_no_proof(void **state) {
    (void)state;
    shelved_late_vote(true);
    assert_int_equal(shelved_vote_for(&other), STATUS_OK);
    assert_int_equal(net->misbehaved[3], 0);
}

static void shelved_and_repeated_then_its_sender_gets_the_certificate(void **state) {
    (void)state;
    shelved_late_vote(false);
    assert_int_equal(shelved_vote_for(&block), STATUS_DUPLICATE);
    assert_int_equal(net->sent_to[3][FRAME_CERTIFICATE], 1);
}

static void shelved_then_in_a_reminder_unless_forged(void **state) {
    (void)state;
    for (uint32_t valid = 0; valid < 2; valid++) {
        shelved_late_vote(valid == 0);
        agreement_remind(alone_of(net, 0), 3);
        assert_int_equal(net->sent_to[3][FRAME_VOTE], valid);
    }
}

#define CASE(name) cmocka_unit_test_setup_teardown(name, shelved_set_up, shelved_tear_down)

int main(void) {
    const struct CMUnitTest tests[] = {
        CASE(vote_that_may_matter_then_not_shelved),
        CASE(shelved_and_contradicted_then_a_proof),
        CASE(shelved_and_contradicted_in_a_certificate_then_a_proof),
        CASE(shelved_forgery_contradicted_then_no_proof),
        CASE(shelved_and_repeated_then_its_sender_gets_the_certificate),
        CASE(shelved_then_in_a_reminder_unless_forged),
    };
    return cmocka_run_group_tests_name("shelved votes", tests, NULL, NULL);
}
