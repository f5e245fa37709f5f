/* A power cut during a fold, on a disk that spoils every block that it was writing. */
#include "ledger/neighbours.h"

#include <errno.h>
#include <fcntl.h>
#include <setjmp.h>
#include <stdarg.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <cmocka.h>

#include "bench.h"
#include "disk/gather.h"
#include "ledger/database.h"
#include "ledger/fold.h"

enum { NEIGHBOURS_TEST_BLOCKS = 4096 };

static struct {
    bool refuses_file, refuses_log;
    bool is_log_unsynced, was_log_late;
    bool is_spoiled[NEIGHBOURS_TEST_BLOCKS];
    unsigned file_writes;
} disk;

static bool neighbours_test_is_log(int file) {
    char link[64], name[512] = "";
    (void)snprintf(link, sizeof link, "/proc/self/fd/%d", file);
    return readlink(link, name, sizeof name - 1) > 0 && strstr(name, "-wal") != NULL;
}

static ssize_t neighbours_test_write(int file, const void *data, size_t bytes, off_t at) {
    bool is_log = neighbours_test_is_log(file);
    errno = ENOSPC;
    if (is_log ? disk.refuses_log : disk.refuses_file) return -1;
    disk.is_log_unsynced |= is_log;
    disk.was_log_late |= !is_log && disk.is_log_unsynced;
    disk.file_writes += !is_log;
    for (off_t block = at / GATHER_BLOCK_BYTES; !is_log && block * GATHER_BLOCK_BYTES < at + (off_t)bytes; block++)
        disk.is_spoiled[block % NEIGHBOURS_TEST_BLOCKS] = true;
    return syscall(SYS_pwrite64, file, data, bytes, at);
}

int fsync(int file) {
    if (neighbours_test_is_log(file)) disk.is_log_unsynced = false;
    return 0;
}

int fdatasync(int file) { return fsync(file); }

static void neighbours_test_live(struct ledger_bench *bench, int heights) {
    for (int i = 0; i < heights; i++) {
        struct sample_batch batch;
        sample_batch(&bench->sample, (uint32_t)i % SAMPLE_MEMBERS, &batch);
        sample_persist_batch(&bench->storage, &batch);
        (void)sample_persist_view(&bench->sample, &bench->storage);
        sample_persist_height(&bench->sample, &bench->storage, &batch, 1, true);
        assert_int_equal(ledger_commit(bench->ledger), STATUS_OK);
    }
}

static int neighbours_test_set_up(void **state) {
    sqlite3_vfs *vfs = sqlite3_vfs_find(NULL);
    assert_int_equal(vfs->xSetSystemCall(vfs, "pwrite", (sqlite3_syscall_ptr)neighbours_test_write), SQLITE_OK);
    assert_int_equal(vfs->xSetSystemCall(vfs, "pwrite64", (sqlite3_syscall_ptr)neighbours_test_write), SQLITE_OK);
    memset(&disk, 0, sizeof disk);
    (void)set_up_empty(state);
    struct ledger_bench *bench = *state;
    sample_persist_genesis(&bench->sample, &bench->storage);
    neighbours_test_live(bench, 30);
    ledger_close(bench->ledger);
    bench_open(bench);
    memset(&disk, 0, sizeof disk);
    return 0;
}

static void neighbours_test_cut_power(struct ledger_bench *bench) {
    static const uint8_t ZEROS[GATHER_BLOCK_BYTES];
    bool is_spoiled[NEIGHBOURS_TEST_BLOCKS];
    memcpy(is_spoiled, disk.is_spoiled, sizeof is_spoiled);
    assert_false(disk.was_log_late);
    file_kill(bench->path, bench->ledger);
    bench->ledger = NULL;
    int file = open(bench->path, O_WRONLY | O_CLOEXEC);
    for (off_t block = 0; block < NEIGHBOURS_TEST_BLOCKS; block++)
        if (is_spoiled[block])
            assert_int_equal(pwrite(file, ZEROS, sizeof ZEROS, block * GATHER_BLOCK_BYTES), sizeof ZEROS);
    assert_int_equal(close(file), 0);
    memset(&disk, 0, sizeof disk);
    bench_open(bench);
}

static void neighbours_test_expect_whole(struct ledger_bench *bench) {
    struct sample_digest seen = {0};
    const struct ledger_visitor visitor = sample_visitor(&seen);
    struct ledger_health health;
    uint64_t is_sound = 0;
    assert_string_equal(ledger_doubt(bench->ledger), "");
    assert_int_equal(database_number(bench->ledger->database,
                                     "SELECT integrity_check = 'ok' FROM pragma_integrity_check", &is_sound),
                     STATUS_OK);
    assert_int_equal(is_sound, 1);
    assert_int_equal(ledger_visit(bench->ledger, &visitor), STATUS_OK);
    assert_int_equal(seen.heights, bench->sample.height);
    ledger_health(bench->ledger, &health);
    assert_int_equal(health.damaged + health.mended, 0);
}

static void neighbours_test_fold(struct ledger_bench *bench) {
    bench->ledger->fold_pages = 1;
    neighbours_test_live(bench, 1);
    fold_attend(bench->ledger);
}

static void every_block_of_a_fold_spoiled_then_nothing_is_lost(void **state) {
    struct ledger_bench *bench = *state;
    for (int life = 0; life < 20; life++) {
        neighbours_test_live(bench, life % 7);
        neighbours_test_fold(bench);
        assert_true(disk.file_writes > 0);
        neighbours_test_cut_power(bench);
        neighbours_test_expect_whole(bench);
        if (life % 3 == 0) continue; /* the next life goes on behind the copies */
        assert_int_equal(fold_and_truncate(bench->ledger), STATUS_OK);
        memset(&disk, 0, sizeof disk);
    }
}

static void fold_of_a_close_spoiled_then_nothing_is_lost_even_right_after_a_recovery(void **state) {
    struct ledger_bench *bench = *state;
    for (int life = 0; life < 2; life++) {
        neighbours_test_live(bench, 2);
        if (life == 1) neighbours_test_cut_power(bench);
        fold_before_close(bench->ledger);
        assert_int_equal(sqlite3_wal_checkpoint(bench->ledger->database, NULL), SQLITE_OK);
        neighbours_test_cut_power(bench);
        neighbours_test_expect_whole(bench);
        assert_int_equal(fold_and_truncate(bench->ledger), STATUS_OK);
        memset(&disk, 0, sizeof disk);
    }
}

static void folds_fail_then_later_commits_overwrite_the_copies(void **state) {
    struct ledger_bench *bench = *state;
    for (int life = 0; life < 12; life++) {
        disk.refuses_file = true;
        for (int i = 0; i <= life % 3; i++) neighbours_test_fold(bench);
        neighbours_test_live(bench, life % 4);
        disk.refuses_file = false;
        neighbours_test_cut_power(bench);
        neighbours_test_expect_whole(bench);
        assert_int_equal(fold_and_truncate(bench->ledger), STATUS_OK);
        memset(&disk, 0, sizeof disk);
    }
}

static void no_room_for_the_copies_then_folded_all_the_same(void **state) {
    struct ledger_bench *bench = *state;
    neighbours_test_live(bench, 2);
    disk.refuses_log = true;
    assert_int_equal(neighbours_copy(bench->ledger->database, (uint32_t)bench->ledger->log_pages), STATUS_DISK_FULL);
    assert_int_equal(fold_and_truncate(bench->ledger), STATUS_OK);
    disk.refuses_log = false;
    neighbours_test_expect_whole(bench);
}

static void wrong_number_of_frames_then_nothing_is_written(void **state) {
    struct ledger_bench *bench = *state;
    neighbours_test_live(bench, 3);
    uint32_t frames = (uint32_t)bench->ledger->log_pages;
    for (uint32_t wrong = 1; wrong < frames + 3; wrong++)
        if (wrong != frames) assert_int_equal(neighbours_copy(bench->ledger->database, wrong), STATUS_CONFLICT);
    assert_false(disk.is_log_unsynced);
}

#define CASE(name) cmocka_unit_test_setup_teardown(name, neighbours_test_set_up, bench_tear_down)

int main(void) {
    const struct CMUnitTest tests[] = {
        CASE(every_block_of_a_fold_spoiled_then_nothing_is_lost),
        CASE(fold_of_a_close_spoiled_then_nothing_is_lost_even_right_after_a_recovery),
        CASE(folds_fail_then_later_commits_overwrite_the_copies),
        CASE(no_room_for_the_copies_then_folded_all_the_same),
        CASE(wrong_number_of_frames_then_nothing_is_written),
    };
    return cmocka_run_group_tests_name("neighbours", tests, NULL, NULL);
}
