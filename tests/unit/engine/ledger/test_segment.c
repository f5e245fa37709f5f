/* Bodies in segments keep the promises of bodies in rows. Here every body counts as large.
 *
 * This program's fdatasync stands in front of the C library's: it notes which file is synced, and fails when told to. Its
 * pwritev can refuse direct writes. */
#include "ledger/segment.h"

#include <errno.h>
#include <fcntl.h>
#include <setjmp.h>
#include <stdalign.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <unistd.h>

#include <cmocka.h>

#include "../../skips.h"
#include "files.h"
#include "ledger/backup.h"
#include "ledger/database.h"
#include "ledger/erase.h"
#include "ledger/fold.h"
#include "ledger/pending.h"
#include "ledger/snapshot.h"

static struct {
    char path[PATH_BYTES];
    char other[PATH_BYTES + 8];
    struct ledger_sample sample;
    struct ledger *ledger;
    struct replica_storage storage;
    char syncs[16]; /* 's' for the segment, 'l' for the log */
    bool sync_fails;
    bool refuses_direct_writes;
    unsigned direct_writes;
} shelf;

int fdatasync(int file) {
    bool is_segment = shelf.ledger != NULL && file == shelf.ledger->segment.file;
    size_t count = strlen(shelf.syncs);
    if (count + 1 < sizeof shelf.syncs) shelf.syncs[count] = is_segment ? 's' : 'l';
    if (!is_segment || !shelf.sync_fails) return (int)syscall(SYS_fdatasync, file);
    errno = ENOSPC;
    return -1;
}

int fsync(int file) { return fdatasync(file); }

ssize_t pwritev(int file, const struct iovec *pieces, int count, off_t at) {
    bool is_direct = (fcntl(file, F_GETFL) & O_DIRECT) != 0;
    shelf.direct_writes += is_direct;
    if (!is_direct || !shelf.refuses_direct_writes) return syscall(SYS_pwritev, file, pieces, count, at, 0);
    errno = EINVAL;
    return -1;
}

static void shelf_open(const char *path) {
    shelf.ledger = files_open_ledger(path, &shelf.sample.chain);
    shelf.ledger->segment.body_bytes_min = 1;
    shelf.storage = ledger_storage(shelf.ledger);
}

static void shelf_close(void) {
    ledger_close(shelf.ledger);
    shelf.ledger = NULL;
}

static void shelf_commit(enum status expected) {
    memset(shelf.syncs, 0, sizeof shelf.syncs);
    assert_int_equal(ledger_commit(shelf.ledger), expected);
}

static int shelf_set_up(void **state) {
    (void)state;
    memset(&shelf, 0, sizeof shelf);
    file_make(shelf.path);
    (void)snprintf(shelf.other, sizeof shelf.other, "%s.other", shelf.path);
    sample_init(&shelf.sample);
    shelf_open(shelf.path);
    sample_persist_genesis(&shelf.sample, &shelf.storage);
    shelf_commit(STATUS_OK);
    return 0;
}

static int shelf_tear_down(void **state) {
    (void)state;
    shelf_close();
    (void)unlink(shelf.other);
    segment_remove_all(shelf.other);
    segment_remove_all(shelf.path);
    file_remove(shelf.path);
    return 0;
}

/* A height with one batch, not committed. An executed batch has left the cache. */
static void shelf_execute(struct sample_batch *ret_batch) {
    sample_batch(&shelf.sample, 0, ret_batch);
    sample_persist_batch(&shelf.storage, ret_batch);
    (void)sample_persist_view(&shelf.sample, &shelf.storage);
    sample_persist_height(&shelf.sample, &shelf.storage, ret_batch, 1, true);
}

static void shelf_expect(const struct sample_batch *batch, enum status expected) {
    struct slice header, body, contents;
    assert_int_equal(ledger_read_batch(shelf.ledger, &batch->hash, &header, &body, &contents), expected);
    assert_true(expected != STATUS_OK || slice_equal(body, sample_slice(&batch->body)));
}

static const char *shelf_segment(unsigned number) {
    static char name[PATH_BYTES + 32];
    (void)snprintf(name, sizeof name, "%s-bodies-%06u", shelf.path, number);
    return name;
}

static off_t shelf_segment_bytes(unsigned number) {
    struct stat found;
    return stat(shelf_segment(number), &found) == 0 ? found.st_size : -1;
}

static uint64_t shelf_version(void) {
    uint32_t version = 0;
    assert_int_equal(database_version(shelf.ledger->database, &version), STATUS_OK);
    return version;
}

static void shelf_check(enum status expected) {
    struct ledger_checked checked;
    shelf_close();
    assert_int_equal(ledger_check(shelf.path, &shelf.sample.chain, NULL, NULL, &checked), expected);
    shelf_open(shelf.path);
}

static void only_a_large_body_costs_a_sync_and_a_new_version(void **state) {
    (void)state;
    struct sample_batch small, large;
    shelf.ledger->segment.body_bytes_min = SEGMENT_BODY_BYTES_MIN;
    shelf_execute(&small);
    shelf_commit(STATUS_OK);
    assert_string_equal(shelf.syncs, "l");
    assert_int_equal(shelf_version(), SCHEMA_VERSION);
    assert_int_equal(shelf_segment_bytes(1), -1);
    shelf.ledger->segment.body_bytes_min = 1;
    shelf_execute(&large);
    shelf_expect(&large, STATUS_OK);
    shelf_commit(STATUS_OK);
    assert_string_equal(shelf.syncs, "sl");
    sample_persist_waiting(&shelf.storage, 1);
    shelf_commit(STATUS_OK);
    assert_string_equal(shelf.syncs, "l");
    shelf_check(STATUS_OK);
    assert_int_equal(shelf_version(), SCHEMA_VERSION_SEGMENTS);
    shelf_expect(&small, STATUS_OK);
    shelf_expect(&large, STATUS_OK);
}

static void a_kill_keeps_committed_bodies_only(void **state) {
    (void)state;
    struct sample_batch kept, lost, later;
    struct sample_digest digest = {.batches = 0};
    sample_batch(&shelf.sample, 2, &kept);
    sample_persist_batch(&shelf.storage, &kept);
    shelf_commit(STATUS_OK);
    sample_batch(&shelf.sample, 2, &lost);
    sample_persist_batch(&shelf.storage, &lost);
    file_kill(shelf.path, shelf.ledger);
    shelf.ledger = NULL;
    shelf_open(shelf.path);
    const struct ledger_visitor visitor = sample_visitor(&digest);
    assert_int_equal(ledger_visit(shelf.ledger, &visitor), STATUS_OK);
    assert_int_equal(digest.batches, 1);
    shelf_execute(&later);
    shelf_commit(STATUS_OK);
    shelf_expect(&kept, STATUS_OK);
    shelf_expect(&lost, STATUS_NOT_FOUND);
    shelf_expect(&later, STATUS_OK);
}

static void direct_and_buffered_bodies_of_any_length_lie_side_by_side(void **state) {
    (void)state;
    enum { DIRECT = SEGMENT_DIRECT_BYTES_MIN, COUNT = 8 };
    static const size_t lengths[COUNT] = {5, DIRECT, DIRECT - 1, DIRECT + 1, 4097, BATCH_BYTES_MAX - 3, DIRECT, 1};
    static const size_t starts[COUNT] = {1, 0, 2, 4096, 3, 8192, 5, 6}; /* only aligned ones can be direct */
    static alignas(SEGMENT_BLOCK_BYTES) uint8_t bytes[BATCH_BYTES_MAX + 8192];
    static uint8_t found[BATCH_BYTES_MAX];
    uint64_t places[COUNT];
    for (size_t i = 0; i < sizeof bytes; i++) bytes[i] = (uint8_t)(i % 251);
    for (size_t i = 0; i < COUNT; i++)
        assert_true(segment_append(&shelf.ledger->segment, slice_of(bytes + starts[i], lengths[i]), &places[i]));
    int file = open(shelf_segment(1), O_RDONLY | O_CLOEXEC);
    for (size_t i = 0; i < COUNT; i++) {
        assert_int_equal(places[i] >> 32, 1);
        assert_int_equal(pread(file, found, lengths[i], (off_t)(places[i] & UINT32_MAX)), lengths[i]);
        assert_memory_equal(found, bytes + starts[i], lengths[i]);
    }
    (void)close(file);
}

static void bodies_are_buffered_where_direct_writes_are_refused(void **state) {
    shelf.refuses_direct_writes = true;
    direct_and_buffered_bodies_of_any_length_lie_side_by_side(state);
    if (shelf.direct_writes == 0) SKIP_BECAUSE("this file system refuses direct writes");
}

static void large_pending_bodies_are_aligned_for_direct_writes(void **state) {
    (void)state;
    static uint8_t body[SEGMENT_DIRECT_BYTES_MIN];
    memset(body, 1, sizeof body);
    const struct write write = {.pieces = {slice_of_text("odd"), slice_of(body, sizeof body), slice_of_text("end")}};
    const struct write *copy;
    struct pending pending = {0};
    assert_int_equal(pending_add(&pending, &write, &copy), STATUS_OK);
    assert_int_equal((uintptr_t)copy->pieces[1].data % SEGMENT_BLOCK_BYTES, 0);
    for (size_t i = 0; i < WRITE_PIECES; i++) assert_true(slice_equal(copy->pieces[i], write.pieces[i]));
    pending_clear(&pending);
}

static void a_failed_sync_of_a_segment_is_final(void **state) {
    (void)state;
    struct sample_batch batch;
    shelf_execute(&batch);
    shelf.sync_fails = true;
    shelf_commit(STATUS_IO);
    shelf.sync_fails = false;
    shelf_commit(STATUS_IO);
    shelf_check(STATUS_OK);
    shelf_expect(&batch, STATUS_NOT_FOUND);
}

static void a_full_disk_loses_no_body_and_repeats_none(void **state) {
    (void)state;
    struct sample_batch first, second;
    shelf_execute(&first);
    file_fill_disk(true);
    shelf_commit(STATUS_DISK_FULL);
    shelf_commit(STATUS_DISK_FULL);
    shelf_expect(&first, STATUS_OK);
    file_fill_disk(false);
    shelf_commit(STATUS_OK);
    assert_int_equal(shelf_segment_bytes(1), first.body.bytes);
    assert_int_equal(shelf_version(), SCHEMA_VERSION_SEGMENTS);
    (void)close(shelf.ledger->segment.file);
    shelf.ledger->segment.file = open("/dev/full", O_WRONLY | O_CLOEXEC);
    shelf_execute(&second);
    shelf_commit(STATUS_OK);
    shelf_check(STATUS_OK);
    shelf_expect(&second, STATUS_OK);
}

static void changed_cut_and_lost_segments_are_found_and_mended(void **state) {
    (void)state;
    struct sample_batch batches[3];
    shelf.ledger->segment.bytes_max = 1;
    for (size_t i = 0; i < 3; i++) {
        shelf_execute(&batches[i]);
        shelf_commit(STATUS_OK);
    }
    assert_int_equal(truncate(shelf_segment(1), (off_t)batches[0].body.bytes - 1), 0);
    assert_int_equal(truncate(shelf_segment(1), (off_t)batches[0].body.bytes), 0);
    assert_int_equal(truncate(shelf_segment(2), 10), 0);
    assert_int_equal(unlink(shelf_segment(3)), 0);
    for (size_t i = 0; i < 3; i++) {
        const struct slice pieces[3] = {sample_slice(&batches[i].header_bytes), sample_slice(&batches[i].body)};
        struct damage damage;
        shelf_check(STATUS_CORRUPT);
        shelf_expect(&batches[i], STATUS_CORRUPT);
        assert_int_equal(damage_read(shelf.ledger, 0, &damage), STATUS_OK);
        damage_mend(shelf.ledger, &damage, pieces);
        shelf_commit(STATUS_OK);
    }
    shelf_check(STATUS_OK);
}

static void a_backup_is_one_file_without_segments(void **state) {
    (void)state;
    struct sample_batch batches[2];
    struct ledger_copied copied;
    const struct ledger_copy copy = {
        .source = shelf.path, .path = shelf.other, .chain = &shelf.sample.chain, .member = SAMPLE_SELF};
    for (size_t i = 0; i < 2; i++) shelf_execute(&batches[i]);
    shelf_commit(STATUS_OK);
    assert_int_equal(ledger_copy(&copy, &copied, NULL, 0), STATUS_OK);
    shelf_close();
    segment_remove_all(shelf.path);
    shelf_open(shelf.other);
    for (size_t i = 0; i < 2; i++) shelf_expect(&batches[i], STATUS_OK);
    shelf_close();
    assert_int_equal(unlink(shelf.other), 0);
    assert_int_equal(ledger_copy(&copy, &copied, NULL, 0), STATUS_CORRUPT);
}

static void pruning_removes_unused_segments_once_nobody_copies(void **state) {
    (void)state;
    struct sample_batch waiting, pruned;
    shelf.ledger->segment.bytes_max = 1;
    sample_batch(&shelf.sample, 2, &waiting);
    sample_persist_batch(&shelf.storage, &waiting);
    shelf_commit(STATUS_OK);
    for (size_t i = 0; i < 2; i++) shelf_execute(&pruned);
    ledger_persist_snapshot(shelf.ledger, &(struct record_snapshot){.height = 2, .bytes = 1});
    shelf_commit(STATUS_OK);
    int copier = open(shelf.path, O_RDONLY | O_CLOEXEC);
    assert_true(fold_lock(copier, F_RDLCK));
    ledger_prune(shelf.ledger, 2);
    shelf_commit(STATUS_OK);
    assert_true(shelf_segment_bytes(2) > 0);
    (void)close(copier);
    shelf_commit(STATUS_OK);
    assert_int_equal(shelf_segment_bytes(2), -1);
    assert_int_equal(shelf_segment_bytes(1), waiting.body.bytes);
}

static void segments_follow_their_ledger_and_erasing_reads_them(void **state) {
    (void)state;
    struct sample_batch batch;
    struct ledger_erased erased;
    const struct ledger_erasure erasure = {
        .question = {{1}}, .observation = slice_of_text("first"), .member = MEMBERS_MAX};
    shelf_execute(&batch);
    shelf_commit(STATUS_OK);
    shelf_close();
    assert_int_equal(segment_link_all(shelf.path, shelf.other), STATUS_OK);
    assert_int_equal(rename(shelf.path, shelf.other), 0);
    segment_remove_all(shelf.path);
    shelf_open(shelf.other);
    assert_int_equal(ledger_erase(shelf.ledger, &erasure, &erased), STATUS_OK);
    assert_int_equal(erased.contents, 1);
    shelf_expect(&batch, STATUS_OK);
}

#define SHELF_TEST(name) cmocka_unit_test_setup_teardown(name, shelf_set_up, shelf_tear_down)

int main(void) {
    const struct CMUnitTest tests[] = {
        SHELF_TEST(only_a_large_body_costs_a_sync_and_a_new_version),
        SHELF_TEST(a_kill_keeps_committed_bodies_only),
        SHELF_TEST(direct_and_buffered_bodies_of_any_length_lie_side_by_side),
        SHELF_TEST(bodies_are_buffered_where_direct_writes_are_refused),
        cmocka_unit_test(large_pending_bodies_are_aligned_for_direct_writes),
        SHELF_TEST(a_failed_sync_of_a_segment_is_final),
        SHELF_TEST(a_full_disk_loses_no_body_and_repeats_none),
        SHELF_TEST(changed_cut_and_lost_segments_are_found_and_mended),
        SHELF_TEST(a_backup_is_one_file_without_segments),
        SHELF_TEST(pruning_removes_unused_segments_once_nobody_copies),
        SHELF_TEST(segments_follow_their_ledger_and_erasing_reads_them),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
