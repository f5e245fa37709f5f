/* The gathering VFS: few writes for a commit, and the same data whatever SQLite does with its log in between. */
#include "disk/gather.h"

#include <errno.h>
#include <setjmp.h>
#include <stdarg.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <cmocka.h>

#include "bench.h"
#include "ledger/database.h"
#include "ledger/fold.h"

/* Some pages a row, so several times what is gathered at once. */
static const char FILL[] = "WITH n(i) AS (VALUES (1) UNION ALL SELECT i + 1 FROM n WHERE i < 200) "
                           "INSERT INTO meta SELECT 'row ' || i, printf('%4000d', i) FROM n";
static const char ADD_ONE[] = "UPDATE meta SET value = printf('%4000d', value + 1) WHERE key LIKE 'row %'";
enum { FILL_SUM = 200 * 201 / 2 };

static unsigned reads, writes, failing_write;
static size_t most_bytes; /* of one write */

static ssize_t gather_test_read(int file, void *data, size_t bytes, off_t at) {
    reads++;
    return syscall(SYS_pread64, file, data, bytes, at);
}

static ssize_t gather_test_write(int file, const void *data, size_t bytes, off_t at) {
    if (bytes > most_bytes) most_bytes = bytes;
    if (++writes != failing_write) return syscall(SYS_pwrite64, file, data, bytes, at);
    errno = ENOSPC;
    return -1;
}

static void gather_test_watch(unsigned failing) {
    sqlite3_vfs *vfs = sqlite3_vfs_find(NULL);
    assert_int_equal(vfs->xSetSystemCall(vfs, "pwrite", (sqlite3_syscall_ptr)gather_test_write), SQLITE_OK);
    assert_int_equal(vfs->xSetSystemCall(vfs, "pwrite64", (sqlite3_syscall_ptr)gather_test_write), SQLITE_OK);
    writes = 0;
    most_bytes = 0;
    failing_write = failing;
}

static uint64_t gather_test_sum_after_kill(struct ledger_bench *bench) {
    uint64_t sum = 0;
    gather_test_watch(0);
    file_kill(bench->path, bench->ledger);
    bench->ledger = files_open_ledger(bench->path, &bench->sample.chain);
    assert_string_equal(ledger_doubt(bench->ledger), "");
    assert_int_equal(
        database_number(bench->ledger->database, "SELECT total(value) FROM meta WHERE key LIKE 'row %'", &sum),
        STATUS_OK);
    return sum;
}

/* SQLite writes the end of a commit's padding after the sync, and later reads that page from there. */
static void any_write_of_a_small_commit_fails_then_it_is_reported_and_later_commits_stay(void **state) {
    struct ledger_bench *bench = *state;
    unsigned failing = 1;
    for (bool has_failed = true; has_failed; failing++) {
        sqlite3 *database = bench->ledger->database;
        assert_int_equal(database_execute(database, "REPLACE INTO meta VALUES ('other', random())"), STATUS_OK);
        gather_test_watch(failing);
        const enum status status = database_execute(database, "REPLACE INTO meta VALUES ('other', random())");
        has_failed = writes >= failing;
        assert_int_equal(status, has_failed ? STATUS_DISK_FULL : STATUS_OK);
        gather_test_watch(0);
        assert_int_equal(database_execute(database, "INSERT INTO meta VALUES ('row ' || random(), 1)"), STATUS_OK);
        assert_int_equal(gather_test_sum_after_kill(bench), failing);
    }
    assert_true(failing > 3);
}

static void log_used_for_the_first_time_then_written_by_blocks_and_folded_in_few_reads(void **state) {
    struct ledger_bench *bench = *state;
    sqlite3_vfs *vfs = sqlite3_vfs_find(NULL);
    gather_test_watch(0);
    assert_int_equal(database_execute(bench->ledger->database, FILL), STATUS_OK);
    assert_int_equal(most_bytes, GATHER_BLOCK_BYTES);
    assert_int_equal(vfs->xSetSystemCall(vfs, "pread", (sqlite3_syscall_ptr)gather_test_read), SQLITE_OK);
    assert_int_equal(vfs->xSetSystemCall(vfs, "pread64", (sqlite3_syscall_ptr)gather_test_read), SQLITE_OK);
    reads = 0;
    assert_int_equal(fold_and_truncate(bench->ledger), STATUS_OK);
    assert_in_range(reads, 1, 200 / 4);
    assert_int_equal(gather_test_sum_after_kill(bench), FILL_SUM);
}

static void any_write_of_a_large_commit_fails_then_none_of_it_stays(void **state) {
    struct ledger_bench *bench = *state;
    unsigned failing = 1;
    for (;; failing += 17) { /* a new log is written by blocks */
        gather_test_watch(failing);
        enum status status = database_execute(bench->ledger->database, FILL);
        if (writes < failing) break;
        assert_int_equal(status, STATUS_DISK_FULL);
        assert_int_equal(gather_test_sum_after_kill(bench), 0);
    }
    assert_in_range(failing, 200, 300);
    assert_int_equal(gather_test_sum_after_kill(bench), FILL_SUM);
}

/* The commit after the fold begins the log anew, if SQLite takes the fold for complete. */
static void a_fold_loses_nothing_whichever_of_its_writes_fails(void **state) {
    struct ledger_bench *bench = *state;
    unsigned round = 0;
    for (bool has_failed = true; has_failed; round++) {
        unsigned failing = 1 + round * round; /* the first are single blocks, the last are long runs */
        sqlite3 *database = bench->ledger->database;
        fold_neglect(bench->ledger);
        assert_int_equal(database_execute(database, failing == 1 ? FILL : ADD_ONE), STATUS_OK);
        gather_test_watch(failing);
        int code = sqlite3_wal_checkpoint_v2(database, NULL, SQLITE_CHECKPOINT_PASSIVE, NULL, NULL);
        has_failed = writes >= failing;
        assert_int_equal(code, has_failed ? SQLITE_FULL : SQLITE_OK);
        gather_test_watch(0);
        assert_int_equal(database_execute(database, "REPLACE INTO meta VALUES ('other', random())"), STATUS_OK);
        assert_int_equal(gather_test_sum_after_kill(bench), FILL_SUM + round * 200);
    }
    assert_true(round > 5);
}

static void pages_read_back_and_rewritten_before_the_commit_then_whole(void **state) {
    struct ledger_bench *bench = *state;
    const char *const steps[] = {"PRAGMA cache_size = 5; PRAGMA cache_spill = ON; BEGIN", FILL,
                                 "UPDATE meta SET value = printf('%4000d', 2 * value) WHERE key LIKE 'row %'",
                                 "COMMIT"};
    for (size_t i = 0; i < sizeof steps / sizeof steps[0]; i++)
        assert_int_equal(database_execute(bench->ledger->database, steps[i]), STATUS_OK);
    assert_int_equal(gather_test_sum_after_kill(bench), 2 * FILL_SUM);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(any_write_of_a_small_commit_fails_then_it_is_reported_and_later_commits_stay,
                                        set_up_empty, bench_tear_down),
        cmocka_unit_test_setup_teardown(log_used_for_the_first_time_then_written_by_blocks_and_folded_in_few_reads,
                                        set_up_empty, bench_tear_down),
        cmocka_unit_test_setup_teardown(any_write_of_a_large_commit_fails_then_none_of_it_stays, set_up_empty,
                                        bench_tear_down),
        cmocka_unit_test_setup_teardown(a_fold_loses_nothing_whichever_of_its_writes_fails, set_up_empty,
                                        bench_tear_down),
        cmocka_unit_test_setup_teardown(pages_read_back_and_rewritten_before_the_commit_then_whole, set_up_empty,
                                        bench_tear_down),
    };
    return cmocka_run_group_tests_name("gather", tests, NULL, NULL);
}
