/* Early votes (src/engine/core/replica/README.md, "Ordering contract"): reserved views, and notarizations of blocks that may be lost. */
#include "agreement/state.h"
#include "alone.h"

static void available_notarize(struct net *net, uint64_t view, const struct hash *block) {
    assert_int_equal(net_give_certificate(net, 0, net_certificate(net, 1, 3, view, VOTE_NOTARIZE, block)), STATUS_OK);
}

static void notarized_block_is_missing_then_finalized_only_with_it_and_its_batch(void **state) {
    (void)state;
    struct net *net = alone(0);
    struct hash hash;
    struct slice block = net_block(net, 1, 1, &net->chain, 3, 1, &hash);
    available_notarize(net, 1, &hash);
    assert_int_equal(agreement_on_block(alone_of(net, 0), net->now_us, block), STATUS_OK);
    assert_int_equal(net->members[0].missed[3], 1);
    assert_int_equal(net_voted(net, 0, 1, VOTE_FINALIZE), 0);
    assert_int_equal(agreement_view(alone_of(net, 0)), 1);
    net_hold(net, 0, 3);
    assert_int_equal(net_voted(net, 0, 1, VOTE_FINALIZE), 1);
    assert_int_equal(agreement_view(alone_of(net, 0)), 2);
    net_free(net);
}

static void notarized_block_never_comes_then_its_view_is_nullified(void **state) {
    (void)state;
    struct net *net = alone(0);
    available_notarize(net, 1, &(struct hash){{1}});
    run_to_deadline(net, 0);
    assert_int_equal(net_voted(net, 0, 1, VOTE_NULLIFY), 1);
    net_free(net);
}

static void lost_blocks_are_pending_then_the_one_between_them_gets_its_turn(void **state) {
    (void)state;
    struct net *net = alone(0);
    struct hash hash;
    struct slice block = net_block(net, 2, 1, &net->chain, 0, 0, &hash);
    available_notarize(net, 1, &(struct hash){{1}});
    available_notarize(net, 2, &hash);
    available_notarize(net, 3, &(struct hash){{3}});
    run_to_deadline(net, 0);
    assert_int_equal(agreement_on_block(alone_of(net, 0), net->now_us, block), STATUS_OK);
    assert_int_equal(agreement_view(alone_of(net, 0)), 3);
    net_free(net);
}

static bool available_is_reserved(struct net *net, uint64_t view, enum vote_kind kind) {
    return agreement_is_reserved(alone_of(net, 0), &(struct vote){.view = view, .kind = kind});
}

static void finalize_vote_reserves_one_view_then_a_restart_abstains_in_that_one(void **state) {
    (void)state;
    struct net *net = alone(0);
    struct hash first = propose_first(net, 0), hash;
    assert_false(available_is_reserved(net, 1, VOTE_NOTARIZE));
    available_notarize(net, 1, &first);
    assert_true(available_is_reserved(net, 2, VOTE_NOTARIZE));
    assert_false(available_is_reserved(net, 2, VOTE_FINALIZE) || available_is_reserved(net, 3, VOTE_NOTARIZE));
    net_stop(net, 0);
    net_start(net, 0);
    for (uint64_t view = 2; view <= 3; view++) {
        assert_int_equal(net_give_proposal(net, 0, net_block(net, view, 2, &first, 0, 0, &hash), none, NULL, 0),
                         STATUS_OK);
        assert_int_equal(net_voted(net, 0, view, VOTE_NOTARIZE), view == 3);
        assert_int_equal(net_voted(net, 0, view, VOTE_NULLIFY), view == 2);
        nullify_views(net, 0, view, view);
    }
    net_free(net);
}

/* A block of view 4 whose parent, the first block, is of `parent_view`. */
static enum chain available_chain_of(uint64_t parent_view, bool is_parent_held) {
    struct net *net = alone(0);
    struct agreement *a = alone_of(net, 0);
    struct hash parent, child, missing;
    struct slice first = net_block(net, parent_view, 1, &net->chain, 0, 0, &parent);
    if (is_parent_held) assert_int_equal(agreement_restore_block(a, first), STATUS_OK);
    assert_int_equal(agreement_restore_block(a, net_block(net, 4, 2, &parent, 0, 0, &child)), STATUS_OK);
    enum chain chain = agreement_chain(a, agreement_find(a, &child), &missing);
    net_free(net);
    return chain;
}

static void parent_is_in_any_view_then_it_is_found_and_only_an_earlier_one_links(void **state) {
    (void)state;
    for (uint64_t view = 1; view <= 7; view++) {
        assert_int_equal(available_chain_of(view, true), view < 4 ? CHAIN_HELD : CHAIN_BROKEN);
        assert_int_equal(available_chain_of(view, false), CHAIN_MISSING);
    }
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(notarized_block_is_missing_then_finalized_only_with_it_and_its_batch),
        cmocka_unit_test(notarized_block_never_comes_then_its_view_is_nullified),
        cmocka_unit_test(lost_blocks_are_pending_then_the_one_between_them_gets_its_turn),
        cmocka_unit_test(finalize_vote_reserves_one_view_then_a_restart_abstains_in_that_one),
        cmocka_unit_test(parent_is_in_any_view_then_it_is_found_and_only_an_earlier_one_links),
    };
    return cmocka_run_group_tests_name("agreement available", tests, NULL, NULL);
}
