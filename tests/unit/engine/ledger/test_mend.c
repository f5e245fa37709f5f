/* What an end without order leaves: files that are whole, spoilt wherever they were being written, or damaged; and blocks that were
 * never written because a sync failed.
 *
 * This program's writes and syncs stand in front of the C library's, so that it knows which blocks came to the disk. */
#include "ledger/mend.h"

#include <errno.h>
#include <fcntl.h>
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
#include "ledger/backup.h"
#include "ledger/check.h"
#include "ledger/database.h"
#include "ledger/fold.h"
#include "sample.h"

enum { DISK_BLOCK_BYTES = 4096, DISK_BLOCKS = 8192, KEPT_MAX = 16384 };

/* --- a disk whose syncs can fail, and whose power can go --- */

static struct {
    bool sync_fails;
    bool is_written[FILE_PARTS_COUNT][DISK_BLOCKS]; /* since the last sync */
    bool is_missing[FILE_PARTS_COUNT][DISK_BLOCKS]; /* was so when a sync failed: the system takes them for written */
    unsigned syncs_left;                            /* the power goes instead of the last of them; 0: it stays */
    void (*on_cut)(void);
} disk;

static enum file_part mend_test_part_of(int file) {
    char link[64], name[512] = "";
    (void)snprintf(link, sizeof link, "/proc/self/fd/%d", file);
    const char *base = readlink(link, name, sizeof name - 1) > 0 ? strstr(name, "/" LEDGER_FILE) : NULL;
    enum file_part part = 0;
    while (part < FILE_PARTS_COUNT && (base == NULL || strcmp(base + sizeof LEDGER_FILE, FILE_PARTS[part]) != 0))
        part++;
    return part;
}

static ssize_t mend_test_write_file(int file, const void *data, size_t bytes, off_t at) {
    const enum file_part part = mend_test_part_of(file);
    const off_t last = part < FILE_PARTS_COUNT ? (at + (off_t)bytes - 1) / DISK_BLOCK_BYTES : -1;
    assert_true(last < DISK_BLOCKS);
    for (off_t block = at / DISK_BLOCK_BYTES; block <= last; block++) disk.is_written[part][block] = true;
    return syscall(SYS_pwrite64, file, data, bytes, at);
}

/* Under which name SQLite calls it was decided when it was built. */
static void watch_sqlite(void) {
    sqlite3_vfs *vfs = sqlite3_vfs_find(NULL);
    assert_int_equal(vfs->xSetSystemCall(vfs, "pwrite", (sqlite3_syscall_ptr)mend_test_write_file), SQLITE_OK);
    assert_int_equal(vfs->xSetSystemCall(vfs, "pwrite64", (sqlite3_syscall_ptr)mend_test_write_file), SQLITE_OK);
}

static int mend_test_sync_file(int file) {
    const enum file_part part = mend_test_part_of(file);
    if (disk.syncs_left > 0 && --disk.syncs_left == 0) disk.on_cut();
    for (size_t block = 0; part < FILE_PARTS_COUNT && block < DISK_BLOCKS; block++) {
        if (disk.is_written[part][block]) disk.is_missing[part][block] = disk.sync_fails;
        disk.is_written[part][block] = false;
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
    uint64_t filings_in_8;
};

static uint64_t seed;

static int mend_test_set_up(void **state) {
    struct mend_bench *bench = calloc(1, sizeof *bench);
    assert_non_null(bench);
    memset(&disk, 0, sizeof disk);
    watch_sqlite();
    file_writer = mend_test_write_file;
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
    /* That has no place in the redo log. */
    if (prng_chance(&bench->prng, bench->filings_in_8, 8)) storage.persist_resubmitted(storage.context, &hashes[0]);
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

/* The files as the power leaves them, and how many batches were durable by then. */
static struct {
    struct mend_bench *bench;
    struct file_log parts[FILE_PARTS_COUNT];
    size_t kept_count;
} cut;

/* Some or all of these blocks turn to junk, also their bytes that nobody has written. */
static struct file_log mend_test_spoil(struct mend_bench *bench, enum file_part part, const bool *blocks,
                                       bool is_all) {
    const struct file_log file = file_read_part(bench->path, part);
    for (size_t at = 0; at < file.bytes; at += DISK_BLOCK_BYTES)
        if (blocks[at / DISK_BLOCK_BYTES] && (is_all || prng_chance(&bench->prng, 1, 3)))
            memset(file.data + at, 0xa5, file.bytes - at < DISK_BLOCK_BYTES ? file.bytes - at : DISK_BLOCK_BYTES);
    return file;
}

static void mend_test_cut(void) {
    const bool is_all = prng_chance(&cut.bench->prng, 1, 2);
    cut.kept_count = cut.bench->kept_count;
    for (enum file_part part = 0; part < FILE_PARTS_COUNT; part++)
        cut.parts[part] = mend_test_spoil(cut.bench, part, disk.is_written[part], is_all);
}

static void mend_test_restore_power(struct mend_bench *bench) {
    if (bench->ledger != NULL) mend_test_end(bench);
    for (enum file_part part = 0; part < FILE_PARTS_COUNT; part++) {
        file_write_part(bench->path, part, cut.parts[part]);
        free(cut.parts[part].data);
    }
    bench->kept_count = cut.kept_count;
    memset(disk.is_written, 0, sizeof disk.is_written);
}

/* The power goes in an append, a filing, a fold, a close, or the recovery from the cut before. */
static void mend_test_cut_again_and_again(struct mend_bench *bench) {
    cut.bench = bench;
    disk.on_cut = mend_test_cut;
    mend_test_end(bench);
    for (int life = 0; life < 150; life++) {
        disk.syncs_left = 1 + (unsigned)prng_below(&bench->prng, 24);
        bench->filings_in_8 = prng_below(&bench->prng, 6);
        while (disk.syncs_left > 0) {
            if (bench->ledger == NULL) mend_test_start(bench);
            assert_string_equal(ledger_doubt(bench->ledger), "");
            bench->ledger->fold_pages = 30;
            write_well(bench, 1);
            if (prng_chance(&bench->prng, 1, 16)) mend_test_end(bench);
        }
        mend_test_restore_power(bench);
        if (prng_chance(&bench->prng, 1, 2)) continue;
        mend_test_start(bench);
        check_kept(bench);
    }
    if (bench->ledger == NULL) mend_test_start(bench);
    check_kept(bench);
}

static void power_cut_spoils_blocks_then_no_doubt_and_nothing_lost(void **state) {
    mend_test_cut_again_and_again(*state);
}

static void the_same_with_pages_that_share_a_block(void **state) {
    struct mend_bench *bench = *state;
    mend_test_end(bench);
    file_sql(bench->path, "PRAGMA journal_mode = DELETE; PRAGMA page_size = 1024; VACUUM; PRAGMA journal_mode = WAL");
    mend_test_start(bench);
    mend_test_cut_again_and_again(bench);
}

static void small_commits_then_a_block_each_and_a_filing_once_the_log_is_full(void **state) {
    struct mend_bench *bench = *state;
    const struct replica_storage storage = ledger_storage(bench->ledger);
    write_well(bench, 1);
    const uint64_t filings = bench->ledger->redo.filing.number;
    for (uint64_t view = 1; view <= REDO_BYTES_MAX / REDO_BLOCK_BYTES; view++) {
        struct vote vote;
        assert_int_equal(bench->ledger->redo.filing.number, filings);
        assert_int_equal(bench->ledger->redo.end, view * REDO_BLOCK_BYTES);
        sample_signed_vote(&bench->sample, view, VOTE_NULLIFY, &(struct hash){{0}}, &vote);
        storage.persist_vote(storage.context, &vote);
        assert_int_equal(ledger_commit(bench->ledger), STATUS_OK);
    }
    assert_int_equal(bench->ledger->redo.filing.number, filings + 1);
}

/* An earlier release knows no such version, and so can't open the tables alone. */
static void killed_then_marked_as_lagging_until_it_is_closed(void **state) {
    struct mend_bench *bench = *state;
    uint64_t version = 0;
    write_well(bench, 2);
    assert_int_equal(database_number(bench->ledger->database, "PRAGMA user_version", &version), STATUS_OK);
    assert_int_equal(version, SCHEMA_VERSION | SCHEMA_LAGGING);
    kill_it(bench);
    mend_test_start(bench);
    assert_int_equal(database_number(bench->ledger->database, "PRAGMA user_version", &version), STATUS_OK);
    assert_int_equal(version, SCHEMA_VERSION);
    assert_null(file_read_part(bench->path, FILE_REDO).data);
}

/* SQLite does that after an error of the disk, even in a read. */
static void transaction_rolled_back_unasked_then_committed_writes_stay(void **state) {
    struct mend_bench *bench = *state;
    write_well(bench, 4);
    assert_int_equal(database_execute(bench->ledger->database, "ROLLBACK"), STATUS_OK);
    check_kept(bench);
    write_well(bench, 1);
    assert_int_equal(database_execute(bench->ledger->database, "ROLLBACK"), STATUS_OK);
    write_well(bench, 1);
    check_kept(bench);
    mend_test_end(bench);
    mend_test_start(bench);
    check_kept(bench);
}

static void mend_test_read_spoilt_page(struct mend_bench *bench) {
    uint64_t count;
    assert_int_equal(database_number(bench->ledger->database, "SELECT max(bytes) FROM epoch", &count),
                     STATUS_CORRUPT);
}

/* SQLite then takes no more writes in that transaction, which is nearly always open. */
static void read_meets_a_spoilt_page_then_commits_go_on(void **state) {
    struct mend_bench *bench = *state;
    const struct replica_storage storage = ledger_storage(bench->ledger);
    uint64_t page = 0;
    assert_int_equal(
        database_number(bench->ledger->database, "SELECT rootpage FROM sqlite_schema WHERE name = 'epoch'", &page),
        STATUS_OK);
    assert_int_equal(fold_and_truncate(bench->ledger), STATUS_OK);
    const struct file_log whole = file_read_part(bench->path, FILE_TABLES);
    const uint8_t junk[DISK_BLOCK_BYTES] = {0xa5};
    const int file = open(bench->path, O_WRONLY | O_CLOEXEC);
    const off_t at = (off_t)(page - 1) * DISK_BLOCK_BYTES;
    assert_int_equal(pwrite(file, junk, sizeof junk, at), sizeof junk);
    ledger_drop_cache(bench->ledger);
    write_well(bench, 2);
    for (unsigned i = 0; i < 12; i++) {
        struct sample_batch batch;
        if (i % 2 == 0) mend_test_read_spoilt_page(bench);
        sample_batch(&bench->sample, 2, &batch);
        sample_persist_batch(&storage, &batch);
        if (i % 3 == 0) storage.persist_resubmitted(storage.context, &batch.hash);
        mend_test_read_spoilt_page(bench);
        assert_int_equal(ledger_commit(bench->ledger), STATUS_OK);
        bench->kept[bench->kept_count++] = batch.hash;
        check_kept(bench);
    }
    mend_test_read_spoilt_page(bench);
    mend_test_end(bench);
    assert_true(ledger_is_one_file(bench->path));
    assert_int_equal(pwrite(file, whole.data + at, DISK_BLOCK_BYTES, at), DISK_BLOCK_BYTES);
    assert_int_equal(close(file), 0);
    free(whole.data);
    mend_test_start(bench);
    check_kept(bench);
}

static void closed_on_a_full_disk_then_not_one_file(void **state) {
    struct mend_bench *bench = *state;
    write_well(bench, 2);
    file_fill_disk(true);
    mend_test_end(bench);
    file_fill_disk(false);
    assert_false(ledger_is_one_file(bench->path));
    mend_test_start(bench);
    check_kept(bench);
}

enum mend_test_harm { HARM_WAL_BIT, HARM_WAL_GONE, HARM_REDO_BIT, HARM_REDO_GONE, HARMS };

/* Of the last record, the log can't tell whether it was ever synced. */
static void mend_test_damage(struct mend_bench *bench, enum mend_test_harm harm) {
    const enum file_part part = harm <= HARM_WAL_GONE ? FILE_WAL : FILE_REDO;
    bench->filings_in_8 = 8;
    write_well(bench, 3);
    bench->filings_in_8 = 0;
    write_well(bench, 4);
    kill_it(bench);
    const struct file_log log = file_read_part(bench->path, part);
    const size_t at =
        part == FILE_WAL ? prng_below(&bench->prng, log.bytes / 2) : REDO_BLOCK_BYTES + prng_below(&bench->prng, 200);
    log.data[at] ^= (uint8_t)(1u << prng_below(&bench->prng, 8));
    file_write_part(bench->path, part, harm == HARM_WAL_GONE || harm == HARM_REDO_GONE ? (struct file_log){0} : log);
    free(log.data);
}

static void synced_bytes_damaged_then_doubt_until_somebody_has_acted_on_it(void **state) {
    struct mend_bench *bench = *state;
    mend_test_end(bench);
    mend_test_start(bench);
    for (unsigned i = 0; i < 40; i++) {
        struct ledger_checked checked;
        mend_test_damage(bench, i % HARMS);
        assert_int_equal(ledger_check(bench->path, NULL, NULL, NULL, &checked), STATUS_CORRUPT);
        mend_test_start(bench);
        assert_true(mend_test_is_in_doubt(bench));
        /* Whoever looks at the ledger first files the damaged log away, and the doubt stays. */
        mend_test_end(bench);
        mend_test_start(bench);
        assert_non_null(strstr(ledger_doubt(bench->ledger), i % HARMS == HARM_REDO_GONE ? "missing" : "damaged"));
        write_well(bench, 1);
        kill_it(bench);
        mend_test_start(bench);
        assert_true(mend_test_is_in_doubt(bench));
        write_well(bench, 1);
        ledger_settle_doubt(bench->ledger);
        assert_false(mend_test_is_in_doubt(bench));
        write_well(bench, 1);
        kill_it(bench);
        mend_test_start(bench);
        assert_false(mend_test_is_in_doubt(bench));
    }
}

/* A sync fails, the process ends, and the next one reads from memory what is not on the disk. Later the power goes. */
static void sync_failed_and_power_lost_later_then_no_doubt_and_nothing_lost(void **state) {
    struct mend_bench *bench = *state;
    for (int round = 0; round < 10; round++) {
        bench->filings_in_8 = round % 2 == 0 ? 0 : 8;
        write_well(bench, 2);
        disk.sync_fails = true;
        assert_int_equal(write_some(bench), STATUS_IO);
        kill_it(bench);
        disk.sync_fails = false;
        mend_test_start(bench);
        write_well(bench, 3);
        kill_it(bench);
        for (enum file_part part = 0; part < FILE_PARTS_COUNT; part++) {
            const struct file_log file = mend_test_spoil(bench, part, disk.is_missing[part], true);
            file_write_part(bench->path, part, file);
            free(file.data);
        }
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
        CASE(power_cut_spoils_blocks_then_no_doubt_and_nothing_lost),
        CASE(the_same_with_pages_that_share_a_block),
        CASE(small_commits_then_a_block_each_and_a_filing_once_the_log_is_full),
        CASE(killed_then_marked_as_lagging_until_it_is_closed),
        CASE(transaction_rolled_back_unasked_then_committed_writes_stay),
        CASE(read_meets_a_spoilt_page_then_commits_go_on),
        CASE(closed_on_a_full_disk_then_not_one_file),
        CASE(synced_bytes_damaged_then_doubt_until_somebody_has_acted_on_it),
        CASE(sync_failed_and_power_lost_later_then_no_doubt_and_nothing_lost),
        CASE(log_that_can_not_be_synced_then_doubt),
    };
    return cmocka_run_group_tests_name("what an end without order leaves", tests, NULL, NULL);
}
