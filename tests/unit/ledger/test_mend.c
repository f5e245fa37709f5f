/* What an end without order leaves: a log that is whole, torn at an end that was never synced, or damaged; and pages that were never
 * written because a sync failed. SQLite writes the logs and says what it takes of them; the test damages them.
 *
 * This program's writes and syncs stand in front of the C library's, so that it knows which pages of a log came to the disk. */
#include "ledger/mend.h"

#include <errno.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <cmocka.h>

#include "base/prng.h"
#include "files.h"
#include "ledger/database.h"
#include "ledger/wal.h"
#include "sample.h"

enum { SECTOR_BYTES = 512, DISK_PAGE_BYTES = 4096, DISK_PAGES = 4096, KEPT_MAX = 4096 };

/* --- a disk whose syncs can fail --- */

static struct {
    bool sync_fails;
    bool is_written[DISK_PAGES]; /* since the last sync */
    bool is_missing[DISK_PAGES]; /* was so when a sync failed: the system takes them for written */
} disk;

static bool is_log(int file) {
    char link[64], name[512] = "";
    (void)snprintf(link, sizeof link, "/proc/self/fd/%d", file);
    return readlink(link, name, sizeof name - 1) > 0 && strstr(name, "-wal") != NULL;
}

static ssize_t mend_test_write_file(int file, const void *data, size_t bytes, off_t at) {
    off_t last = is_log(file) ? (at + (off_t)bytes - 1) / DISK_PAGE_BYTES : -1;
    for (off_t page = at / DISK_PAGE_BYTES; page <= last; page++) disk.is_written[page % DISK_PAGES] = true;
    return syscall(SYS_pwrite64, file, data, bytes, at);
}

ssize_t pwrite(int file, const void *data, size_t bytes, off_t at) {
    return mend_test_write_file(file, data, bytes, at);
}

/* Under which name SQLite calls it was decided when it was built. */
static void watch_sqlite(void) {
    sqlite3_vfs *vfs = sqlite3_vfs_find(NULL);
    assert_int_equal(vfs->xSetSystemCall(vfs, "pwrite", (sqlite3_syscall_ptr)mend_test_write_file), SQLITE_OK);
    assert_int_equal(vfs->xSetSystemCall(vfs, "pwrite64", (sqlite3_syscall_ptr)mend_test_write_file), SQLITE_OK);
}

static int mend_test_sync_file(int file) {
    size_t pages = is_log(file) ? DISK_PAGES : 0;
    for (size_t page = 0; page < pages; page++) {
        if (disk.is_written[page]) disk.is_missing[page] = disk.sync_fails;
        disk.is_written[page] = false;
    }
    errno = EIO;
    return disk.sync_fails ? -1 : 0;
}

int fsync(int file) { return mend_test_sync_file(file); }
int fdatasync(int file) { return mend_test_sync_file(file); }

/* --- a member's life --- */

struct mend_bench {
    char path[PATH_BYTES];
    struct ledger_sample sample;
    struct ledger *ledger;
    struct prng prng;
    struct hash kept[KEPT_MAX]; /* batches of whom a commit said that they are durable */
    size_t kept_count;
};

static uint64_t seed;

static int mend_test_set_up(void **state) {
    struct mend_bench *bench = calloc(1, sizeof *bench);
    assert_non_null(bench);
    memset(&disk, 0, sizeof disk);
    watch_sqlite();
    bench->prng = prng_seeded(seed);
    file_make(bench->path);
    sample_init(&bench->sample);
    bench->ledger = files_open_ledger(bench->path, &bench->sample.chain);
    *state = bench;
    return 0;
}

static int mend_test_tear_down(void **state) {
    struct mend_bench *bench = *state;
    disk.sync_fails = false;
    ledger_close(bench->ledger);
    file_remove(bench->path);
    free(bench);
    return 0;
}

static void mend_test_start(struct mend_bench *bench) {
    bench->ledger = files_open_ledger(bench->path, &bench->sample.chain);
}

static void mend_test_end(struct mend_bench *bench) {
    ledger_close(bench->ledger);
    bench->ledger = NULL;
}

static void kill_it(struct mend_bench *bench) {
    file_kill(bench->path, bench->ledger);
    bench->ledger = NULL;
}

/* One transaction with some batches of another member. */
static enum status write_some(struct mend_bench *bench) {
    const struct replica_storage storage = ledger_storage(bench->ledger);
    struct hash hashes[8];
    size_t count = 1 + prng_below(&bench->prng, 8);
    for (size_t i = 0; i < count; i++) {
        struct sample_batch batch;
        sample_batch(&bench->sample, 2, &batch);
        sample_persist_batch(&storage, &batch);
        hashes[i] = batch.hash;
    }
    enum status status = ledger_commit(bench->ledger);
    for (size_t i = 0; status == STATUS_OK && i < count && bench->kept_count < KEPT_MAX; i++)
        bench->kept[bench->kept_count++] = hashes[i];
    return status;
}

static void write_well(struct mend_bench *bench, int times) {
    for (int i = 0; i < times; i++) assert_int_equal(write_some(bench), STATUS_OK);
}

static void check_kept(const struct mend_bench *bench) {
    struct slice header, body, contents;
    for (size_t i = 0; i < bench->kept_count; i++)
        assert_int_equal(ledger_read_batch(bench->ledger, &bench->kept[i], &header, &body, &contents), STATUS_OK);
}

static bool mend_test_is_in_doubt(const struct mend_bench *bench) { return ledger_doubt(bench->ledger)[0] != '\0'; }

/* --- what the log looks like --- */

static uint32_t word(const uint8_t *at) {
    return (uint32_t)at[0] << 24 | (uint32_t)at[1] << 16 | (uint32_t)at[2] << 8 | at[3];
}

/* Where the transaction begins that has `later` others behind it. */
static size_t transaction_at(struct file_log log, int later) {
    size_t frame = 24 + word(log.data + 8), ends[512], count = 0;
    for (size_t at = 32; at + frame <= log.bytes; at += frame)
        if (word(log.data + at + 4) != 0 && memcmp(log.data + at + 8, log.data + 16, 8) == 0)
            ends[count++ % 512] = at + frame;
    assert_true(count > (size_t)later + 1);
    return ends[(count - 2 - (size_t)later) % 512];
}

static void flip(struct file_log log, struct prng *prng, size_t from, size_t to) {
    log.data[from + prng_below(prng, to - from)] ^= (uint8_t)(1u << prng_below(prng, 8));
}

/* --- the tests --- */

static void killed_then_no_doubt_and_everything_there(void **state) {
    struct mend_bench *bench = *state;
    for (int life = 0; life < 5; life++) {
        write_well(bench, 3);
        kill_it(bench);
        mend_test_start(bench);
        assert_false(mend_test_is_in_doubt(bench));
        check_kept(bench);
    }
}

/* Of the transaction that was being written when the power went, any sectors may have come to the disk; the others are as they were. */
static void lose_power(struct mend_bench *bench) {
    struct file_log before = file_read_log(bench->path);
    size_t kept = bench->kept_count;
    write_well(bench, 1);
    bench->kept_count = kept;
    kill_it(bench);
    struct file_log after = file_read_log(bench->path);
    uint64_t parts = prng_below(&bench->prng, 5);
    for (size_t at = 0; at < after.bytes; at += SECTOR_BYTES) {
        size_t bytes = after.bytes - at < SECTOR_BYTES ? after.bytes - at : SECTOR_BYTES;
        size_t old = before.bytes <= at ? 0 : before.bytes - at < bytes ? before.bytes - at : bytes;
        if (!prng_chance(&bench->prng, parts, 4)) continue;
        memset(after.data + at, 0, bytes);
        if (old > 0) memcpy(after.data + at, before.data + at, old);
    }
    if (prng_chance(&bench->prng, 1, 4)) after.bytes = before.bytes;
    file_write_log(bench->path, after);
    free(before.data);
    free(after.data);
}

static void power_lost_again_and_again_then_no_doubt_and_nothing_lost(void **state) {
    struct mend_bench *bench = *state;
    write_well(bench, 1); /* the header of the log is synced before its first page */
    for (int life = 0; life < 60; life++) {
        lose_power(bench);
        mend_test_start(bench);
        assert_false(mend_test_is_in_doubt(bench));
        check_kept(bench);
        write_well(bench, (int)prng_below(&bench->prng, 3));
        if (!prng_chance(&bench->prng, 1, 8)) continue;
        mend_test_end(bench);
        mend_test_start(bench);
        write_well(bench, 1);
    }
}

static void damage_at(struct mend_bench *bench, void (*harm)(struct file_log log, struct prng *prng)) {
    write_well(bench, 4);
    kill_it(bench);
    struct file_log log = file_read_log(bench->path);
    harm(log, &bench->prng);
    file_write_log(bench->path, log);
    free(log.data);
    mend_test_start(bench);
    assert_true(mend_test_is_in_doubt(bench));
}

/* Up to the last two transactions: of those the log itself can't tell whether they were ever synced. */
static void flip_a_synced_bit(struct file_log log, struct prng *prng) { flip(log, prng, 0, transaction_at(log, 1)); }
static void flip_a_header_bit(struct file_log log, struct prng *prng) { flip(log, prng, 0, WAL_HEADER_BYTES); }
static void zero_all(struct file_log log, struct prng *prng) {
    (void)prng;
    memset(log.data, 0, log.bytes);
}
static void zero_a_page(struct file_log log, struct prng *prng) {
    size_t page = prng_below(prng, transaction_at(log, 1)) / DISK_PAGE_BYTES * DISK_PAGE_BYTES;
    memset(log.data + page, 0, DISK_PAGE_BYTES);
}

static void synced_bytes_damaged_then_doubt_until_somebody_has_acted_on_it(void **state) {
    static void (*const HARMS[])(struct file_log log, struct prng * prng) = {flip_a_synced_bit, flip_a_header_bit,
                                                                             zero_all, zero_a_page};
    struct mend_bench *bench = *state;
    for (int i = 0; i < 40; i++) {
        damage_at(bench, HARMS[i % 4]);
        /* Whoever looks at the ledger first folds the damaged log away, and the doubt stays. */
        mend_test_end(bench);
        mend_test_start(bench);
        assert_true(mend_test_is_in_doubt(bench));
        assert_non_null(strstr(ledger_doubt(bench->ledger), "its log is damaged"));
        write_well(bench, 1);
        kill_it(bench);
        mend_test_start(bench);
        assert_true(mend_test_is_in_doubt(bench));
        ledger_settle_doubt(bench->ledger);
        assert_false(mend_test_is_in_doubt(bench));
        write_well(bench, 1);
        kill_it(bench);
        mend_test_start(bench);
        assert_false(mend_test_is_in_doubt(bench));
    }
}

/* SQLite itself says how many frames of a log it takes. */
static uint64_t taken_by_sqlite(const char *path) {
    sqlite3 *database = NULL;
    sqlite3_stmt *statement = NULL;
    assert_int_equal(sqlite3_open(path, &database), SQLITE_OK);
    assert_int_equal(sqlite3_db_config(database, SQLITE_DBCONFIG_NO_CKPT_ON_CLOSE, 1, NULL), SQLITE_OK);
    assert_int_equal(sqlite3_prepare_v2(database, "PRAGMA wal_checkpoint", -1, &statement, NULL), SQLITE_OK);
    assert_int_equal(sqlite3_step(statement), SQLITE_ROW);
    uint64_t taken = (uint64_t)sqlite3_column_int64(statement, 1);
    assert_int_equal(sqlite3_finalize(statement), SQLITE_OK);
    assert_int_equal(sqlite3_close(database), SQLITE_OK);
    return taken;
}

static uint64_t taken_by_wal(struct file_log log) {
    struct wal wal;
    if (wal_begin(&wal, log.data) != STATUS_OK) return 0;
    for (size_t at = WAL_HEADER_BYTES; at + wal.frame_bytes <= log.bytes; at += wal.frame_bytes)
        wal_frame(&wal, log.data + at);
    return wal.taken;
}

static void any_bit_flipped_then_as_much_is_taken_as_sqlite_takes(void **state) {
    struct mend_bench *bench = *state;
    write_well(bench, 6);
    kill_it(bench);
    struct file_log log = file_read_log(bench->path);
    assert_int_equal(taken_by_wal(log), taken_by_sqlite(bench->path));
    assert_true(taken_by_wal(log) > 0);
    for (int i = 0; i < 200; i++) {
        struct file_log changed = {log.bytes, malloc(log.bytes)};
        assert_non_null(changed.data);
        memcpy(changed.data, log.data, log.bytes);
        flip(changed, &bench->prng, 0, prng_chance(&bench->prng, 1, 4) ? WAL_HEADER_BYTES : log.bytes);
        if (prng_chance(&bench->prng, 1, 3)) changed.bytes = WAL_HEADER_BYTES + prng_below(&bench->prng, log.bytes);
        if (changed.bytes > log.bytes) changed.bytes = log.bytes;
        file_write_log(bench->path, changed);
        assert_int_equal(taken_by_wal(changed), taken_by_sqlite(bench->path));
        free(changed.data);
    }
    file_write_log(bench->path, log);
    free(log.data);
    mend_test_start(bench);
}

/* A sync fails, the process ends, and the next one reads from memory what is not on the disk. Later the power goes. */
static void sync_failed_and_power_lost_later_then_no_doubt_and_nothing_lost(void **state) {
    struct mend_bench *bench = *state;
    for (int round = 0; round < 10; round++) {
        write_well(bench, 2);
        disk.sync_fails = true;
        assert_int_equal(write_some(bench), STATUS_IO);
        kill_it(bench);
        disk.sync_fails = false;
        mend_test_start(bench);
        write_well(bench, 3);
        kill_it(bench);
        struct file_log log = file_read_log(bench->path);
        for (size_t at = 0; at < log.bytes; at += DISK_PAGE_BYTES) {
            size_t bytes = log.bytes - at < DISK_PAGE_BYTES ? log.bytes - at : DISK_PAGE_BYTES;
            if (disk.is_missing[at / DISK_PAGE_BYTES % DISK_PAGES]) memset(log.data + at, 0, bytes);
        }
        file_write_log(bench->path, log);
        free(log.data);
        mend_test_start(bench);
        assert_false(mend_test_is_in_doubt(bench));
        check_kept(bench);
    }
}

static void log_that_can_not_be_synced_then_doubt(void **state) {
    struct mend_bench *bench = *state;
    write_well(bench, 2);
    kill_it(bench);
    disk.sync_fails = true;
    mend_test_start(bench);
    assert_string_equal(ledger_doubt(bench->ledger), "its log can't be made durable");
    check_kept(bench);
}

#define CASE(name) cmocka_unit_test_setup_teardown(name, mend_test_set_up, mend_test_tear_down)

int main(void) {
    const char *given = getenv("SEED");
    seed = given != NULL ? strtoull(given, NULL, 10) : 1;
    print_message("SEED=%llu\n", (unsigned long long)seed);
    const struct CMUnitTest tests[] = {
        CASE(killed_then_no_doubt_and_everything_there),
        CASE(power_lost_again_and_again_then_no_doubt_and_nothing_lost),
        CASE(synced_bytes_damaged_then_doubt_until_somebody_has_acted_on_it),
        CASE(any_bit_flipped_then_as_much_is_taken_as_sqlite_takes),
        CASE(sync_failed_and_power_lost_later_then_no_doubt_and_nothing_lost),
        CASE(log_that_can_not_be_synced_then_doubt),
    };
    return cmocka_run_group_tests_name("what an end without order leaves", tests, NULL, NULL);
}
