/* A ledger with pages of 1 KiB, as 0.9.0 made it, is rewritten whole or not at all. */
#include "ledger/repage.h"

#include <errno.h>
#include <fcntl.h>
#include <setjmp.h>
#include <stdarg.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cmocka.h>

#include "bench.h"
#include "ledger/backup.h"
#include "ledger/database.h"
#include "ledger/fold.h"

enum repage_test_fault { REPAGE_TEST_KILL, REPAGE_TEST_NO_ROOM, REPAGE_TEST_BAD_DISK, REPAGE_TEST_FAULTS };
enum { REPAGE_TEST_OLD_BYTES = 1024, REPAGE_TEST_WAS_HIT = 7, REPAGE_TEST_WENT_ON = 8 };

static enum repage_test_fault fault;
static unsigned steps, faulty_step; /* writes, truncations and syncs */
static struct sample_digest whole;

static bool repage_test_step_fails(void) {
    if (++steps != faulty_step) return false;
    if (fault == REPAGE_TEST_KILL) _exit(REPAGE_TEST_WAS_HIT);
    errno = fault == REPAGE_TEST_NO_ROOM ? ENOSPC : EIO;
    return true;
}

static ssize_t repage_test_write(int file, const void *data, size_t bytes, off_t at) {
    return repage_test_step_fails() ? -1 : syscall(SYS_pwrite64, file, data, bytes, at);
}

static int repage_test_truncate(int file, off_t bytes) {
    return repage_test_step_fails() ? -1 : ftruncate(file, bytes);
}

int fsync(int file) {
    (void)file;
    return repage_test_step_fails() ? -1 : 0;
}

int fdatasync(int file) { return fsync(file); }

static uint64_t repage_test_number(struct ledger_bench *bench, const char *text) {
    uint64_t number = 0;
    assert_int_equal(database_number(bench->ledger->database, text, &number), STATUS_OK);
    return number;
}

static struct sample_digest repage_test_digest(struct ledger_bench *bench) {
    struct sample_digest digest = {0};
    const struct ledger_visitor visitor = sample_visitor(&digest);
    assert_int_equal(ledger_visit(bench->ledger, &visitor), STATUS_OK);
    return digest;
}

static void repage_test_expect_whole(struct ledger_bench *bench) {
    struct sample_digest digest = repage_test_digest(bench);
    assert_memory_equal(&digest, &whole, sizeof digest);
    assert_string_equal(ledger_doubt(bench->ledger), "");
    assert_int_equal(repage_test_number(bench, "SELECT integrity_check = 'ok' FROM pragma_integrity_check"), 1);
    assert_int_equal(repage_test_number(bench, "SELECT journal_mode = 'wal' FROM pragma_journal_mode"), 1);
}

static void repage_test_live(struct ledger_bench *bench) {
    struct sample_batch batch;
    sample_batch(&bench->sample, SAMPLE_SELF, &batch);
    sample_persist_batch(&bench->storage, &batch);
    sample_persist_height(&bench->sample, &bench->storage, &batch, 1, true);
    (void)sample_persist_view(&bench->sample, &bench->storage);
    sample_persist_waiting(&bench->storage, ++bench->sample.waiting);
    assert_int_equal(ledger_commit(bench->ledger), STATUS_OK);
    whole = repage_test_digest(bench);
}

/* Leaves it closed, with its newest vote in the WAL alone. */
static void repage_test_make_old(struct ledger_bench *bench) {
    ledger_close(bench->ledger);
    file_sql(bench->path,
             "DELETE FROM meta WHERE key = 'note 1'; PRAGMA journal_mode = DELETE; PRAGMA page_size = 1024; VACUUM");
    bench_open(bench);
    struct vote vote;
    sample_signed_vote(&bench->sample, ++bench->sample.view, VOTE_NULLIFY, &(struct hash){{0}}, &vote);
    bench->storage.persist_vote(bench->storage.context, &vote);
    assert_int_equal(ledger_commit(bench->ledger), STATUS_OK);
    whole = repage_test_digest(bench);
    file_kill(bench->path, bench->ledger);
    bench->ledger = NULL;
}

static int repage_test_set_up(void **state) {
    sqlite3_vfs *vfs = sqlite3_vfs_find(NULL);
    assert_int_equal(vfs->xSetSystemCall(vfs, "pwrite", (sqlite3_syscall_ptr)repage_test_write), SQLITE_OK);
    assert_int_equal(vfs->xSetSystemCall(vfs, "pwrite64", (sqlite3_syscall_ptr)repage_test_write), SQLITE_OK);
    assert_int_equal(vfs->xSetSystemCall(vfs, "ftruncate", (sqlite3_syscall_ptr)repage_test_truncate), SQLITE_OK);
    (void)set_up_empty(state);
    struct ledger_bench *bench = *state;
    sample_persist_genesis(&bench->sample, &bench->storage);
    (void)sample_persist_view(&bench->sample, &bench->storage);
    for (int i = 0; i < 3; i++) repage_test_live(bench);
    repage_test_make_old(bench);
    bench_open(bench);
    return 0;
}

static void repage_test_expect(struct ledger_bench *bench, bool is_expected, uint64_t page_bytes) {
    bool is_rewritten = !is_expected;
    assert_int_equal(ledger_repage(bench->ledger, &is_rewritten), STATUS_OK);
    assert_int_equal(is_rewritten, is_expected);
    assert_int_equal(repage_test_number(bench, "PRAGMA page_size"), page_bytes);
}

static void old_ledger_then_rewritten_once_and_goes_on(void **state) {
    struct ledger_bench *bench = *state;
    char journal[PATH_BYTES + 16];
    struct ledger_reach before, after;
    ledger_reach(bench->ledger, &before);
    uint64_t version = repage_test_number(bench, "PRAGMA user_version");
    repage_test_expect(bench, true, REPAGE_PAGE_BYTES);
    repage_test_expect(bench, false, REPAGE_PAGE_BYTES);
    repage_test_expect_whole(bench);
    assert_int_equal(repage_test_number(bench, "PRAGMA user_version"), version);
    assert_int_equal(repage_test_number(bench, "PRAGMA synchronous"), 2);
    assert_int_equal(repage_test_number(bench, "PRAGMA cache_spill"), 0);
    /* It would keep contents that are erased later. */
    (void)snprintf(journal, sizeof journal, "%s-journal", bench->path);
    assert_int_not_equal(access(journal, F_OK), 0);
    file_kill(bench->path, bench->ledger);
    bench_open(bench);
    ledger_reach(bench->ledger, &after);
    assert_true(ledger_reach_equal(&before, &after));
    repage_test_live(bench);
    file_kill(bench->path, bench->ledger);
    bench_open(bench);
    repage_test_expect_whole(bench);
}

static void rewritten_then_still_locked(void **state) {
    struct ledger_bench *bench = *state;
    sqlite3 *other = NULL;
    repage_test_expect(bench, true, REPAGE_PAGE_BYTES);
    assert_int_equal(sqlite3_open(bench->path, &other), SQLITE_OK);
    assert_int_equal(sqlite3_exec(other, "SELECT * FROM vote", NULL, NULL, NULL), SQLITE_BUSY);
    assert_int_equal(sqlite3_close(other), SQLITE_OK);
}

static void copied_or_in_doubt_or_large_then_left_as_it_is(void **state) {
    struct ledger_bench *bench = *state;
    int copy = open(bench->path, O_RDONLY | O_CLOEXEC);
    assert_true(fold_lock(copy, F_RDLCK));
    repage_test_expect(bench, false, REPAGE_TEST_OLD_BYTES);
    assert_int_equal(close(copy), 0);
    ledger_raise_doubt(bench->ledger, "of a test");
    repage_test_expect(bench, false, REPAGE_TEST_OLD_BYTES);
    ledger_settle_doubt(bench->ledger);
    assert_int_equal(database_execute(bench->ledger->database, "INSERT INTO meta VALUES ('x', zeroblob(64 << 20))"),
                     STATUS_OK);
    repage_test_expect(bench, false, REPAGE_TEST_OLD_BYTES);
}

/* If the ledger is said to work, a commit must be as durable as ever. */
static _Noreturn void repage_test_try(struct ledger_bench *bench, unsigned step) {
    bool is_rewritten;
    bench_open(bench);
    steps = 0;
    faulty_step = step;
    enum status status = ledger_repage(bench->ledger, &is_rewritten);
    bool was_hit = steps >= step;
    faulty_step = 0;
    ledger_keep_note(bench->ledger, 1, slice_of_text("later"));
    if ((ledger_commit(bench->ledger) == STATUS_OK) != (status == STATUS_OK)) _exit(1);
    _exit(!was_hit ? 0 : status == STATUS_OK ? REPAGE_TEST_WENT_ON : REPAGE_TEST_WAS_HIT);
}

static unsigned repage_test_count_steps(struct ledger_bench *bench) {
    repage_test_make_old(bench);
    bench_open(bench);
    steps = 0;
    repage_test_expect(bench, true, REPAGE_PAGE_BYTES);
    return steps;
}

/* Before the next start. */
static void repage_test_expect_no_damage(const struct ledger_bench *bench) {
    char path[PATH_BYTES + 8];
    struct ledger_checked checked;
    struct ledger_copied copied;
    (void)snprintf(path, sizeof path, "%s.copy", bench->path);
    const struct ledger_copy copy = {
        .source = bench->path, .path = path, .member = MEMBERS_MAX, .is_temporary = true};
    assert_int_equal(ledger_copy(&copy, &copied, NULL, 0), STATUS_OK);
    assert_int_equal(copied.height, bench->sample.height);
    assert_int_equal(unlink(path), 0);
    const enum status status = ledger_check(bench->path, NULL, NULL, NULL, &checked);
    assert_true(status == STATUS_OK || status == STATUS_BUSY);
}

static void any_write_or_sync_fails_or_is_the_last_then_nothing_is_lost(void **state) {
    struct ledger_bench *bench = *state;
    for (fault = 0; fault < REPAGE_TEST_FAULTS; fault++) {
        const unsigned all_steps = repage_test_count_steps(bench);
        unsigned step = 0, went_on = 0;
        for (int ended = 1; ended != 0;) {
            repage_test_make_old(bench);
            /* The journal takes three writes for each page. */
            step += step >= 16 && step + 32 < all_steps ? 17 : 1;
            pid_t child = fork();
            if (child == 0) repage_test_try(bench, step);
            assert_int_equal(waitpid(child, &ended, 0), child);
            assert_true(WIFEXITED(ended) && (ended == 0 || WEXITSTATUS(ended) >= REPAGE_TEST_WAS_HIT));
            if (fault == REPAGE_TEST_KILL) repage_test_expect_no_damage(bench);
            bench_open(bench);
            assert_int_equal(repage_test_number(bench, "SELECT count(*) FROM meta WHERE key = 'note 1'"),
                             WEXITSTATUS(ended) != REPAGE_TEST_WAS_HIT);
            went_on += WEXITSTATUS(ended) == REPAGE_TEST_WENT_ON;
            repage_test_expect_whole(bench);
        }
        assert_true(step > 40 && (fault == REPAGE_TEST_KILL || went_on > 10));
        assert_int_equal(repage_test_number(bench, "PRAGMA page_size"), REPAGE_PAGE_BYTES);
    }
}

#define CASE(name) cmocka_unit_test_setup_teardown(name, repage_test_set_up, bench_tear_down)

int main(void) {
    const struct CMUnitTest tests[] = {
        CASE(old_ledger_then_rewritten_once_and_goes_on),
        CASE(rewritten_then_still_locked),
        CASE(copied_or_in_doubt_or_large_then_left_as_it_is),
        CASE(any_write_or_sync_fails_or_is_the_last_then_nothing_is_lost),
    };
    return cmocka_run_group_tests_name("repage", tests, NULL, NULL);
}
