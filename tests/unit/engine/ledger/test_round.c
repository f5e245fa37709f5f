/* Obsolete votes, certificates and blocks are deleted late, but never seen again and never many. */
#include "ledger/round.h"

#include <setjmp.h>
#include <stdarg.h>

#include <cmocka.h>

#include "bench.h"

static uint64_t round_test_count(struct ledger_bench *bench, const char *text) {
    uint64_t count = 0;
    assert_int_equal(database_number(bench->ledger->database, text, &count), STATUS_OK);
    return count;
}

static void round_test_expect(struct ledger_bench *bench, uint64_t views) {
    struct sample_digest seen = {0};
    const struct ledger_visitor visitor = sample_visitor(&seen);
    assert_int_equal(ledger_visit(bench->ledger, &visitor), STATUS_OK);
    assert_int_equal(seen.blocks, views);
    assert_int_equal(seen.certificates, views);
    assert_int_equal(seen.votes, views);
}

static void many_views_then_few_rows_and_none_of_them_visited(void **state) {
    struct ledger_bench *bench = *state;
    static const char ROWS[] =
        "SELECT (SELECT count(*) FROM vote) + (SELECT count(*) FROM block) + count(*) FROM certificate";
    sample_persist_genesis(&bench->sample, &bench->storage);
    for (int view = 0; view < 40; view++) {
        (void)sample_persist_view(&bench->sample, &bench->storage);
        if (view % 2 == 0) round_test_expect(bench, 1);
        assert_int_equal(ledger_commit(bench->ledger), STATUS_OK);
        round_test_expect(bench, 1);
        uint64_t rows = round_test_count(bench, ROWS);
        assert_in_range(rows, 3, 20);
        sample_persist_height(&bench->sample, &bench->storage, NULL, 0, true);
        assert_int_equal(ledger_commit(bench->ledger), STATUS_OK);
        assert_in_range(round_test_count(bench, ROWS), 0, rows);
        round_test_expect(bench, 0);
    }
    file_kill(bench->path, bench->ledger);
    bench->ledger = files_open_ledger(bench->path, &bench->sample.chain);
    round_test_expect(bench, 0);
}

static void view_column_of_a_live_vote_damaged_then_still_visited(void **state) {
    struct ledger_bench *bench = *state;
    (void)sample_persist_view(&bench->sample, &bench->storage);
    assert_int_equal(database_execute(bench->ledger->database, "UPDATE vote SET view = 0"), STATUS_OK);
    round_test_expect(bench, 1);
}

static void certificate_obsolete_by_its_commit_then_not_written(void **state) {
    struct ledger_bench *bench = *state;
    sample_persist_genesis(&bench->sample, &bench->storage);
    (void)sample_persist_view(&bench->sample, &bench->storage);
    sample_persist_height(&bench->sample, &bench->storage, NULL, 0, true);
    uint64_t next = sample_persist_view(&bench->sample, &bench->storage);
    file_fill_disk(true);
    assert_int_equal(ledger_commit(bench->ledger), STATUS_DISK_FULL);
    file_fill_disk(false);
    assert_int_equal(ledger_commit(bench->ledger), STATUS_OK);
    assert_int_equal(round_test_count(bench, "SELECT min(view) FROM certificate"), next);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(many_views_then_few_rows_and_none_of_them_visited, set_up_empty,
                                        bench_tear_down),
        cmocka_unit_test_setup_teardown(certificate_obsolete_by_its_commit_then_not_written, set_up_empty,
                                        bench_tear_down),
        cmocka_unit_test_setup_teardown(view_column_of_a_live_vote_damaged_then_still_visited, set_up_empty,
                                        bench_tear_down),
    };
    return cmocka_run_group_tests_name("round", tests, NULL, NULL);
}
