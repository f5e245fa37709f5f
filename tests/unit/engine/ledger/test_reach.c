#include "ledger/reach.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdlib.h>

#include <cmocka.h>

#include "base/prng.h"
#include "bench.h"

static int reach_test_set_up(void **state) {
    (void)set_up_empty(state);
    struct ledger_bench *bench = *state;
    sample_persist_genesis(&bench->sample, &bench->storage);
    return 0;
}

static struct ledger_reach reach_test_reach_of(const struct ledger_bench *bench) {
    struct ledger_reach reach;
    ledger_reach(bench->ledger, &reach);
    return reach;
}

static void vote(struct ledger_bench *bench, uint64_t view, enum vote_kind kind) {
    const struct hash block = {{kind != VOTE_NULLIFY}};
    struct vote vote;
    sample_signed_vote(&bench->sample, view, kind, &block, &vote);
    bench->storage.persist_vote(bench->storage.context, &vote);
}

static void each_thing_signed_then_it_reaches_further_once_committed(void **state) {
    struct ledger_bench *bench = *state;
    struct sample_batch own, others;
    assert_int_equal(ledger_commit(bench->ledger), STATUS_OK);
    struct ledger_reach before = reach_test_reach_of(bench);
    assert_true(before.view == 0 && before.votes == 0 && before.seq == 0 && before.height == 0);
    sample_batch(&bench->sample, 2, &others);
    sample_persist_batch(&bench->storage, &others);
    assert_int_equal(ledger_commit(bench->ledger), STATUS_OK);
    struct ledger_reach after = reach_test_reach_of(bench);
    assert_true(ledger_reach_equal(&before, &after));
    sample_batch(&bench->sample, SAMPLE_SELF, &own);
    sample_persist_batch(&bench->storage, &own);
    vote(bench, 7, VOTE_NOTARIZE);
    after = reach_test_reach_of(bench);
    assert_true(ledger_reach_equal(&before, &after));
    assert_int_equal(ledger_commit(bench->ledger), STATUS_OK);
    after = reach_test_reach_of(bench);
    assert_true(after.view == 7 && after.votes == 1 << VOTE_NOTARIZE && after.seq == 1);
    vote(bench, 7, VOTE_FINALIZE);
    vote(bench, 6, VOTE_NULLIFY);
    assert_int_equal(ledger_commit(bench->ledger), STATUS_OK);
    after = reach_test_reach_of(bench);
    assert_true(after.view == 7 && after.votes == (1 << VOTE_NOTARIZE | 1 << VOTE_FINALIZE));
}

/* Whatever is executed and forgotten meanwhile, what the tables say is what was kept account of. */
static void opened_again_at_any_time_then_it_reaches_as_far(void **state) {
    struct ledger_bench *bench = *state;
    const char *given = getenv("SEED");
    uint64_t seed = given != NULL ? strtoull(given, NULL, 10) : 1;
    print_message("SEED=%llu\n", (unsigned long long)seed);
    struct prng prng = prng_seeded(seed);
    struct ledger_reach last = {0};
    for (int i = 0; i < 100; i++) {
        struct sample_batch batch;
        sample_batch(&bench->sample, (uint32_t)prng_below(&prng, SAMPLE_MEMBERS), &batch);
        sample_persist_batch(&bench->storage, &batch);
        if (prng_chance(&prng, 1, 2)) (void)sample_persist_view(&bench->sample, &bench->storage);
        if (bench->sample.view > 0 && prng_chance(&prng, 1, 3))
            sample_persist_height(&bench->sample, &bench->storage, &batch, 1, true);
        if (prng_chance(&prng, 1, 3))
            vote(bench, bench->sample.view + 1, prng_chance(&prng, 1, 2) ? VOTE_NULLIFY : VOTE_FINALIZE);
        if (prng_chance(&prng, 1, 2)) bench->sample.view++;
        assert_int_equal(ledger_commit(bench->ledger), STATUS_OK);
        struct ledger_reach reach = reach_test_reach_of(bench);
        assert_true(ledger_reach_covers(&reach, &last));
        ledger_close(bench->ledger);
        bench_open(bench);
        last = reach_test_reach_of(bench);
        assert_true(ledger_reach_equal(&reach, &last));
    }
    assert_true(last.seq > 5 && last.height > 5 && last.view > 5);
}

static void less_in_any_respect_then_not_covered(void **state) {
    (void)state;
    const struct ledger_reach known = {.epoch = 2, .view = 30, .votes = 6, .seq = 4, .height = 9};
    const struct ledger_reach enough[] = {{2, 30, 6, 4, 9}, {2, 30, 14, 5, 10}, {2, 31, 2, 4, 9}, {3, 1, 0, 4, 9}};
    const struct ledger_reach less[] = {
        {1, 99, 14, 4, 9}, {2, 29, 14, 4, 9}, {2, 30, 2, 4, 9}, {2, 30, 10, 4, 9}, {2, 30, 6, 3, 9}, {3, 1, 0, 4, 8},
    };
    for (size_t i = 0; i < sizeof enough / sizeof enough[0]; i++)
        assert_true(ledger_reach_covers(&enough[i], &known));
    for (size_t i = 0; i < sizeof less / sizeof less[0]; i++) assert_false(ledger_reach_covers(&less[i], &known));
}

/* The second byte of a vote is its epoch. */
static void epoch_of_an_own_vote_damaged_then_the_ledger_is_in_doubt(void **state) {
    struct ledger_bench *bench = *state;
    struct sample_digest digest = {.votes = 0};
    const struct ledger_visitor visitor = sample_visitor(&digest);
    vote(bench, 7, VOTE_NOTARIZE);
    assert_int_equal(ledger_commit(bench->ledger), STATUS_OK);
    ledger_close(bench->ledger);
    file_flip(bench->path, "vote", "bytes", "view = 7", 8);
    bench->ledger = files_open_ledger(bench->path, &bench->sample.chain);
    assert_int_equal(ledger_visit(bench->ledger, &visitor), STATUS_OK);
    assert_string_not_equal(ledger_doubt(bench->ledger), "");
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(epoch_of_an_own_vote_damaged_then_the_ledger_is_in_doubt, reach_test_set_up,
                                        bench_tear_down),
        cmocka_unit_test_setup_teardown(each_thing_signed_then_it_reaches_further_once_committed, reach_test_set_up,
                                        bench_tear_down),
        cmocka_unit_test_setup_teardown(opened_again_at_any_time_then_it_reaches_as_far, reach_test_set_up,
                                        bench_tear_down),
        cmocka_unit_test(less_in_any_respect_then_not_covered),
    };
    return cmocka_run_group_tests_name("how far a member has signed", tests, NULL, NULL);
}
