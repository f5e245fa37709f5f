/* Tests of ledger/snapshot.h: what is kept, what goes, and ledgers that begin late. */
#include "ledger/snapshot.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

#include <cmocka.h>

#include "files.h"
#include "ledger/check.h"
#include "ledger/database.h"
#include "ledger/scrub.h"

enum { SNAPSHOT_HEIGHT = 4, BYTES = SNAPSHOT_CHUNK_BYTES + 100 };

struct snapshot_bench {
    char path[PATH_BYTES];
    char late_path[PATH_BYTES];
    struct ledger_sample sample;
    struct ledger *ledger;
    struct ledger_seed seed; /* of the height that has the snapshot */
    uint8_t state[RECORD_STATE_BYTES_MAX];
    uint8_t bytes[BYTES]; /* no state at all: the ledger does not read it */
    struct sample_batch batch;
};

static void height(struct snapshot_bench *bench, struct ledger *ledger) {
    struct replica_storage storage = ledger_storage(ledger);
    sample_batch(&bench->sample, (uint32_t)bench->sample.height % SAMPLE_MEMBERS, &bench->batch);
    sample_persist_batch(&storage, &bench->batch);
    (void)sample_persist_view(&bench->sample, &storage);
    sample_persist_height(&bench->sample, &storage, &bench->batch, 1, true);
}

static void stored_test_put_chunks(struct snapshot_bench *bench, struct ledger *ledger) {
    ledger_persist_snapshot_chunk(ledger, slice_of(bench->bytes, SNAPSHOT_CHUNK_BYTES));
    ledger_persist_snapshot_chunk(ledger,
                                  slice_of(bench->bytes + SNAPSHOT_CHUNK_BYTES, BYTES - SNAPSHOT_CHUNK_BYTES));
}

/* What somebody who loaded the snapshot would know. */
static void fill_seed(struct snapshot_bench *bench) {
    struct ledger_seed *seed = &bench->seed;
    struct slice state;
    merkle_frontier_init(&seed->before);
    assert_int_equal(ledger_read_checkpoint(bench->ledger, SNAPSHOT_HEIGHT, &seed->checkpoint, &seed->time_us),
                     STATUS_OK);
    for (uint64_t i = 0; i < seed->checkpoint.size - 1; i++) {
        struct hash leaf;
        assert_int_equal(ledger_read_node(bench->ledger, 0, i, &leaf), STATUS_OK);
        merkle_append(&seed->before, &leaf);
    }
    assert_int_equal(ledger_read_leaf(bench->ledger, seed->checkpoint.size - 1, &state), STATUS_OK);
    memcpy(bench->state, state.data, state.bytes);
    seed->state = slice_of(bench->state, state.bytes);
    seed->block = bench->sample.parent;
    seed->record = snapshot_record_of(slice_of(bench->bytes, BYTES), SNAPSHOT_HEIGHT);
}

/* Six heights, the fourth with a snapshot. */
static int stored_test_set_up(void **state) {
    struct snapshot_bench *bench = calloc(1, sizeof *bench);
    assert_non_null(bench);
    file_make(bench->path);
    file_make(bench->late_path);
    for (size_t i = 0; i < BYTES; i++) bench->bytes[i] = (uint8_t)(i * i);
    sample_init(&bench->sample);
    bench->ledger = files_open_ledger(bench->path, &bench->sample.chain);
    struct replica_storage storage = ledger_storage(bench->ledger);
    sample_persist_genesis(&bench->sample, &storage);
    while (bench->sample.height < SNAPSHOT_HEIGHT) height(bench, bench->ledger);
    fill_seed(bench);
    ledger_persist_snapshot(bench->ledger, &bench->seed.record);
    stored_test_put_chunks(bench, bench->ledger);
    for (int i = 0; i < 2; i++) height(bench, bench->ledger);
    assert_int_equal(ledger_commit(bench->ledger), STATUS_OK);
    *state = bench;
    return 0;
}

static int stored_test_tear_down(void **state) {
    struct snapshot_bench *bench = *state;
    ledger_close(bench->ledger);
    file_remove(bench->path);
    file_remove(bench->late_path);
    free(bench);
    return 0;
}

static void stored_test_say(void *context, const char *table, int64_t row, const char *what) {
    (void)context;
    print_message("%s %lld: %s\n", table, (long long)row, what);
}

static enum status stored_test_check(const char *path) {
    struct ledger_checked checked;
    return ledger_check(path, NULL, stored_test_say, NULL, &checked);
}

static void stored_test_reopen(struct snapshot_bench *bench) {
    ledger_close(bench->ledger);
    bench->ledger = files_open_ledger(bench->path, &bench->sample.chain);
}

static void expect_snapshot(struct snapshot_bench *bench, struct ledger *ledger) {
    struct record_snapshot record;
    uint8_t *bytes;
    assert_int_equal(ledger_find_snapshot(ledger, UINT32_MAX, &record), STATUS_OK);
    assert_memory_equal(&record, &bench->seed.record, sizeof record);
    assert_int_equal(ledger_load_snapshot(ledger, &record, NULL, NULL, &bytes), STATUS_OK);
    assert_memory_equal(bytes, bench->bytes, BYTES);
    free(bytes);
}

static void kept_then_read_back_and_checked(void **state) {
    struct snapshot_bench *bench = *state;
    struct record_snapshot record;
    struct slice chunk;
    assert_int_equal(ledger_base(bench->ledger), 1);
    expect_snapshot(bench, bench->ledger);
    assert_int_equal(ledger_find_snapshot(bench->ledger, SNAPSHOT_HEIGHT - 1, &record), STATUS_NOT_FOUND);
    assert_int_equal(ledger_read_snapshot(bench->ledger, SNAPSHOT_HEIGHT, 2, &chunk), STATUS_NOT_FOUND);
    stored_test_reopen(bench);
    expect_snapshot(bench, bench->ledger);
    ledger_close(bench->ledger);
    assert_int_equal(stored_test_check(bench->path), STATUS_OK);
    file_sql(bench->path, "UPDATE chunk SET bytes = zeroblob(length(bytes)) WHERE idx = 1");
    assert_int_equal(stored_test_check(bench->path), STATUS_CORRUPT);
    bench->ledger = files_open_ledger(bench->path, &bench->sample.chain);
}

static uint64_t heights_seen;
static enum status stored_test_count_height(void *context, uint64_t at, struct slice block, struct slice finalization,
                                            const struct checkpoint *checkpoint) {
    (void)context, (void)at, (void)block, (void)finalization, (void)checkpoint;
    heights_seen++;
    return STATUS_OK;
}

/* What is gone on purpose is not damaged. */
static void expect_nothing_to_mend(struct ledger *ledger) {
    struct ledger_health health;
    int looks = 0;
    while (!ledger_scrub(ledger, 1)) assert_true(looks++ < 1000);
    ledger_health(ledger, &health);
    assert_true(health.mended == 0 && health.damaged == 0);
}

static void pruned_then_only_what_is_older_is_gone(void **state) {
    struct snapshot_bench *bench = *state;
    struct slice block, finalization, leaf;
    struct hash hash;
    const struct ledger_visitor visitor = {.height = stored_test_count_height};
    ledger_prune(bench->ledger, SNAPSHOT_HEIGHT);
    assert_int_equal(ledger_commit(bench->ledger), STATUS_OK);
    for (int round = 0; round < 2; round++) {
        assert_int_equal(ledger_base(bench->ledger), SNAPSHOT_HEIGHT + 1);
        assert_int_equal(ledger_read_height(bench->ledger, SNAPSHOT_HEIGHT - 1, &block, &finalization),
                         STATUS_NOT_FOUND);
        assert_int_equal(ledger_read_height(bench->ledger, SNAPSHOT_HEIGHT, &block, &finalization), STATUS_OK);
        assert_int_equal(ledger_read_lane(bench->ledger, 0, 1, &hash), STATUS_NOT_FOUND);
        assert_int_equal(ledger_read_lane(bench->ledger, 0, 2, &hash), STATUS_OK);
        assert_int_equal(ledger_read_leaf(bench->ledger, 1, &leaf), STATUS_OK);
        heights_seen = 0;
        assert_int_equal(ledger_visit_from(bench->ledger, SNAPSHOT_HEIGHT + 1, &visitor), STATUS_OK);
        assert_int_equal(heights_seen, 2);
        assert_int_equal(ledger_visit(bench->ledger, &visitor), STATUS_CORRUPT);
        stored_test_reopen(bench);
    }
    height(bench, bench->ledger);
    expect_nothing_to_mend(bench->ledger);
    assert_int_equal(ledger_commit(bench->ledger), STATUS_OK);
    ledger_close(bench->ledger);
    assert_int_equal(stored_test_check(bench->path), STATUS_OK);
    file_sql(bench->path, "DELETE FROM snapshot");
    assert_int_equal(stored_test_check(bench->path), STATUS_CORRUPT);
    bench->ledger = files_open_ledger(bench->path, &bench->sample.chain);
}

static void pruned_where_no_snapshot_is_then_refused_and_nothing_changed(void **state) {
    struct snapshot_bench *bench = *state;
    struct slice block, finalization;
    ledger_prune(bench->ledger, SNAPSHOT_HEIGHT + 1);
    assert_int_equal(ledger_commit(bench->ledger), STATUS_CONFLICT);
    stored_test_reopen(bench);
    assert_int_equal(ledger_base(bench->ledger), 1);
    assert_int_equal(ledger_read_height(bench->ledger, 1, &block, &finalization), STATUS_OK);
}

static void forgotten_snapshots_then_the_one_that_a_pruned_ledger_begins_with_stays(void **state) {
    struct snapshot_bench *bench = *state;
    struct record_snapshot record;
    ledger_prune(bench->ledger, SNAPSHOT_HEIGHT);
    ledger_forget_snapshots(bench->ledger, 0, SNAPSHOT_HEIGHT + 2);
    assert_int_equal(ledger_commit(bench->ledger), STATUS_OK);
    assert_int_equal(ledger_base_snapshot(bench->ledger, &record), STATUS_OK);
    assert_int_equal(record.height, SNAPSHOT_HEIGHT);
    expect_snapshot(bench, bench->ledger);
}

/* Certified is what the newest certificate covers, as long as that speaks of the log that is here. */
static void start_then_only_with_a_certified_snapshot(void **state) {
    struct snapshot_bench *bench = *state;
    struct replica_storage storage = ledger_storage(bench->ledger);
    struct record_snapshot record;
    assert_int_equal(ledger_start_snapshot(bench->ledger, UINT64_MAX, &record), STATUS_NOT_FOUND);
    sample_persist_certified(&bench->sample, &storage, 3);
    assert_int_equal(ledger_commit(bench->ledger), STATUS_OK);
    assert_int_equal(ledger_start_snapshot(bench->ledger, UINT64_MAX, &record), STATUS_OK);
    assert_int_equal(record.height, SNAPSHOT_HEIGHT);
    assert_int_equal(ledger_start_snapshot(bench->ledger, SNAPSHOT_HEIGHT, &record), STATUS_NOT_FOUND);
    ledger_close(bench->ledger);
    file_sql(bench->path, "UPDATE certified SET height = 3");
    bench->ledger = files_open_ledger(bench->path, &bench->sample.chain);
    assert_int_equal(ledger_start_snapshot(bench->ledger, UINT64_MAX, &record), STATUS_CORRUPT);
}

/* A snapshot of one chunk of its own, then a page. */
static void keep_with_page(struct snapshot_bench *bench, const struct hash *leaf, struct slice page, bool is_known,
                           struct record_snapshot *ret_record) {
    uint8_t all[2 * SNAPSHOT_CHUNK_BYTES];
    height(bench, bench->ledger);
    memset(all, (int)bench->sample.height, SNAPSHOT_CHUNK_BYTES);
    memcpy(all + SNAPSHOT_CHUNK_BYTES, page.data, page.bytes);
    *ret_record = snapshot_record_of(slice_of(all, sizeof all), bench->sample.height);
    ledger_persist_snapshot(bench->ledger, ret_record);
    ledger_persist_snapshot_chunk(bench->ledger, slice_of(all, SNAPSHOT_CHUNK_BYTES));
    assert_int_equal(ledger_persist_page(bench->ledger, ret_record->height, leaf, slice_of(NULL, 0)), is_known);
    if (!is_known) assert_true(ledger_persist_page(bench->ledger, ret_record->height, leaf, page));
    ledger_persist_shared(bench->ledger, leaf);
    assert_int_equal(ledger_commit(bench->ledger), STATUS_OK);
}

static void expect_whole(struct snapshot_bench *bench, const struct record_snapshot *record) {
    uint8_t *bytes;
    assert_int_equal(ledger_load_snapshot(bench->ledger, record, NULL, NULL, &bytes), STATUS_OK);
    assert_int_equal(snapshot_check(record, slice_of(bytes, record->bytes)), STATUS_OK);
    free(bytes);
}

static void page_of_two_snapshots_then_kept_once_until_the_last_is_forgotten(void **state) {
    struct snapshot_bench *bench = *state;
    static uint8_t page[SNAPSHOT_CHUNK_BYTES] = {1, 2, 3};
    struct record_snapshot first, second;
    struct hash leaf, other;
    merkle_leaf(slice_of(page, sizeof page), &leaf);
    keep_with_page(bench, &leaf, slice_of(page, sizeof page), false, &first);
    keep_with_page(bench, &leaf, slice_of(page, sizeof page), true, &second);
    expect_whole(bench, &first);
    ledger_forget_snapshots(bench->ledger, 0, second.height);
    assert_int_equal(ledger_commit(bench->ledger), STATUS_OK);
    stored_test_reopen(bench);
    expect_whole(bench, &second);
    /* Another page whose leaf begins alike takes the next place. */
    other = leaf;
    other.bytes[HASH_BYTES - 1] ^= 1;
    page[5] ^= 1;
    keep_with_page(bench, &other, slice_of(page, sizeof page), false, &first);
    expect_whole(bench, &first);
    expect_whole(bench, &second);
    page[5] ^= 1;
    ledger_forget_snapshots(bench->ledger, 0, first.height);
    while (ledger_tidy(bench->ledger, NULL, NULL)) continue;
    assert_int_equal(ledger_commit(bench->ledger), STATUS_OK);
    assert_false(ledger_persist_page(bench->ledger, first.height, &leaf, slice_of(NULL, 0)));
    expect_whole(bench, &first);
}

static void damaged_page_then_dropped_and_put_back(void **state) {
    struct snapshot_bench *bench = *state;
    static uint8_t page[SNAPSHOT_CHUNK_BYTES] = {3, 2, 1};
    struct record_snapshot first, second;
    uint8_t *bytes;
    struct hash leaf;
    merkle_leaf(slice_of(page, sizeof page), &leaf);
    keep_with_page(bench, &leaf, slice_of(page, sizeof page), false, &first);
    assert_int_equal(ledger_drop_damaged_pages(bench->ledger), 0);
    ledger_close(bench->ledger);
    file_sql(bench->path, "UPDATE chunk SET bytes = zeroblob(length(bytes)) WHERE height = 0");
    bench->ledger = files_open_ledger(bench->path, &bench->sample.chain);
    assert_int_equal(ledger_load_snapshot(bench->ledger, &first, NULL, NULL, &bytes), STATUS_OK);
    assert_int_equal(snapshot_check(&first, slice_of(bytes, first.bytes)), STATUS_BAD_HASH);
    free(bytes);
    assert_int_equal(ledger_drop_damaged_pages(bench->ledger), 1);
    assert_false(ledger_persist_page(bench->ledger, first.height, &leaf, slice_of(NULL, 0)));
    assert_true(ledger_persist_page(bench->ledger, first.height, &leaf, slice_of(page, sizeof page)));
    expect_whole(bench, &first);
    keep_with_page(bench, &leaf, slice_of(page, sizeof page), true, &second);
    expect_whole(bench, &second);
}

/* The genesis, and from the seed on what everybody has: the same root, and proofs of whatever comes later. */
static void begun_with_a_snapshot_then_the_log_goes_on(void **state) {
    struct snapshot_bench *bench = *state;
    struct ledger_sample later = bench->sample;
    struct ledger *late = files_open_ledger(bench->late_path, &bench->sample.chain);
    struct slice genesis, block, finalization;
    struct hash leaf, proof[MERKLE_PROOF_MAX], root;
    size_t count;
    late->segment.body_bytes_min = 1;
    ledger_seed(late, &bench->seed);
    assert_int_equal(ledger_read_leaf(bench->ledger, 0, &genesis), STATUS_OK);
    merkle_leaf(genesis, &leaf);
    ledger_storage(late).persist_leaf(late, 0, genesis, &leaf);
    stored_test_put_chunks(bench, late);
    assert_int_equal(ledger_commit(late), STATUS_OK);
    bench->sample.height = SNAPSHOT_HEIGHT;
    bench->sample.log = bench->seed.before;
    merkle_leaf(bench->seed.state, &leaf);
    merkle_append(&bench->sample.log, &leaf);
    bench->sample.parent = bench->seed.block;
    for (int i = 0; i < 5; i++) height(bench, late);
    assert_int_equal(ledger_commit(late), STATUS_OK);
    assert_false(late->now.version >= SCHEMA_VERSION_SEGMENTS);
    for (int round = 0; round < 2; round++) {
        assert_int_equal(ledger_base(late), SNAPSHOT_HEIGHT + 1);
        assert_int_equal(ledger_read_height(late, SNAPSHOT_HEIGHT, &block, &finalization), STATUS_NOT_FOUND);
        assert_int_equal(ledger_read_height(late, SNAPSHOT_HEIGHT + 1, &block, &finalization), STATUS_OK);
        expect_snapshot(bench, late);
        for (uint64_t i = bench->seed.checkpoint.size - 1; i < ledger_leaves(late); i++) {
            assert_int_equal(ledger_read_node(late, 0, i, &leaf), STATUS_OK);
            assert_int_equal(merkle_inclusion_make(i, ledger_leaves(late), ledger_read_node, late, proof, &count),
                             STATUS_OK);
            assert_int_equal(
                merkle_inclusion_check(&leaf, i, ledger_leaves(late), proof, count, &bench->sample.checkpoint.root),
                STATUS_OK);
        }
        merkle_frontier_root(&bench->sample.log, &root);
        assert_memory_equal(&root, &bench->sample.checkpoint.root, sizeof root);
        expect_nothing_to_mend(late);
        ledger_close(late);
        late = files_open_ledger(bench->late_path, &bench->sample.chain);
    }
    ledger_close(late);
    assert_int_equal(stored_test_check(bench->late_path), STATUS_OK);
    file_sql(bench->late_path, "UPDATE node SET hash = zeroblob(32) WHERE level = (SELECT max(level) FROM node)");
    assert_int_equal(stored_test_check(bench->late_path), STATUS_CORRUPT);
    bench->sample = later;
}

static void seed_that_does_not_fit_its_root_then_refused(void **state) {
    struct snapshot_bench *bench = *state;
    struct ledger *late = files_open_ledger(bench->late_path, &bench->sample.chain);
    bench->seed.checkpoint.root.bytes[0] ^= 1;
    ledger_seed(late, &bench->seed);
    assert_int_equal(ledger_commit(late), STATUS_CONFLICT);
    ledger_close(late);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(kept_then_read_back_and_checked, stored_test_set_up, stored_test_tear_down),
        cmocka_unit_test_setup_teardown(pruned_then_only_what_is_older_is_gone, stored_test_set_up,
                                        stored_test_tear_down),
        cmocka_unit_test_setup_teardown(pruned_where_no_snapshot_is_then_refused_and_nothing_changed,
                                        stored_test_set_up, stored_test_tear_down),
        cmocka_unit_test_setup_teardown(forgotten_snapshots_then_the_one_that_a_pruned_ledger_begins_with_stays,
                                        stored_test_set_up, stored_test_tear_down),
        cmocka_unit_test_setup_teardown(page_of_two_snapshots_then_kept_once_until_the_last_is_forgotten,
                                        stored_test_set_up, stored_test_tear_down),
        cmocka_unit_test_setup_teardown(damaged_page_then_dropped_and_put_back, stored_test_set_up,
                                        stored_test_tear_down),
        cmocka_unit_test_setup_teardown(start_then_only_with_a_certified_snapshot, stored_test_set_up,
                                        stored_test_tear_down),
        cmocka_unit_test_setup_teardown(begun_with_a_snapshot_then_the_log_goes_on, stored_test_set_up,
                                        stored_test_tear_down),
        cmocka_unit_test_setup_teardown(seed_that_does_not_fit_its_root_then_refused, stored_test_set_up,
                                        stored_test_tear_down),
    };
    return cmocka_run_group_tests_name("ledger_snapshot", tests, NULL, NULL);
}
