/* Tests of ledger/tidy.h and ledger/page.h: what goes, what stays provable, and what a kill or a full disk leaves. */
#include "ledger/tidy.h"

#include "../crypto/seeded.h"
#include "bench.h"
#include "ledger/check.h"
#include "ledger/database.h"
#include "ledger/gaps.h"

static void tidy_test_height(struct ledger_bench *bench) {
    static struct sample_batch batch;
    sample_batch(&bench->sample, (uint32_t)bench->sample.height % SAMPLE_MEMBERS, &batch);
    sample_persist_batch(&bench->storage, &batch);
    (void)sample_persist_view(&bench->sample, &bench->storage);
    sample_persist_height(&bench->sample, &bench->storage, &batch, 1, true);
}

static struct slice tidy_test_page(uint64_t number, struct hash *ret_leaf) {
    static uint8_t page[SNAPSHOT_CHUNK_BYTES];
    memcpy(page, &number, sizeof number);
    merkle_leaf(slice_of(page, sizeof page), ret_leaf);
    return slice_of(page, sizeof page);
}

/* Without its bytes, this asks whether the page is there. */
static bool tidy_test_offer(struct ledger_bench *bench, uint64_t height, uint64_t number, bool has_bytes) {
    struct hash leaf;
    struct slice page = tidy_test_page(number, &leaf);
    return ledger_persist_page(bench->ledger, height, &leaf, has_bytes ? page : slice_of(NULL, 0));
}

/* The next height, with a snapshot that is this one page. */
static void tidy_test_snapshot(struct ledger_bench *bench, uint64_t number) {
    struct hash leaf;
    tidy_test_height(bench);
    const struct record_snapshot record = snapshot_record_of(tidy_test_page(number, &leaf), bench->sample.height);
    ledger_persist_snapshot(bench->ledger, &record);
    ledger_persist_shared(bench->ledger, &leaf);
}

static void tidy_test_say(void *context, const char *table, int64_t row, const char *what) {
    (void)context;
    print_message("%s %lld: %s\n", table, (long long)row, what);
}

static enum status tidy_test_kill_and_check(struct ledger_bench *bench) {
    struct ledger_checked checked;
    file_kill(bench->path, bench->ledger);
    bench_open(bench);
    ledger_close(bench->ledger);
    enum status status = ledger_check(bench->path, NULL, tidy_test_say, NULL, &checked);
    bench_open(bench);
    return status;
}

static void tidy_test_commit(struct ledger_bench *bench) {
    file_fill_disk(true);
    enum status status = ledger_commit(bench->ledger);
    file_fill_disk(false);
    assert_true(status == STATUS_DISK_FULL || status == STATUS_OK);
    assert_int_equal(ledger_commit(bench->ledger), STATUS_OK);
    struct slice genesis; /* a member reads between two steps */
    assert_int_equal(ledger_read_leaf(bench->ledger, 0, &genesis), STATUS_OK);
}

/* Bit i says whether the leaves with i as their remainder are needed. */
static bool tidy_test_needs(void *context, uint64_t index, struct slice leaf) {
    assert_true(leaf.bytes > 0);
    return (*(uint64_t *)context >> index % 61 & 1) != 0;
}

static void tidy_test_expect_log(struct ledger_bench *bench, uint64_t needed, uint64_t whole_from) {
    struct checkpoint checkpoint;
    uint64_t time_us;
    assert_int_equal(ledger_read_checkpoint(bench->ledger, bench->sample.height, &checkpoint, &time_us), STATUS_OK);
    for (uint64_t i = 1; i < checkpoint.size; i++) {
        struct hash leaf, proof[MERKLE_PROOF_MAX];
        struct slice bytes;
        size_t count;
        bool stays = i >= whole_from || (needed >> i % 61 & 1) != 0;
        assert_int_equal(ledger_read_leaf(bench->ledger, i, &bytes), stays ? STATUS_OK : STATUS_NOT_FOUND);
        if (!stays) continue;
        merkle_leaf(bytes, &leaf);
        assert_int_equal(merkle_inclusion_make(i, checkpoint.size, ledger_read_node, bench->ledger, proof, &count),
                         STATUS_OK);
        assert_int_equal(merkle_inclusion_check(&leaf, i, checkpoint.size, proof, count, &checkpoint.root),
                         STATUS_OK);
    }
}

static uint64_t tidy_test_count(struct ledger_bench *bench, const char *query) {
    uint64_t count = 0;
    assert_int_equal(database_number(bench->ledger->database, query, &count), STATUS_OK);
    return count;
}

static void the_log_keeps_exactly_the_needed_leaves_and_proves_them(void **state) {
    struct ledger_bench *bench = *state;
    struct prng prng = seeded_prng();
    uint64_t needed = prng_next(&prng), time_us;
    needed |= prng_next(&prng);
    struct checkpoint base;
    sample_persist_genesis(&bench->sample, &bench->storage);
    for (uint32_t round = 0; round < 8; round++, needed &= round < 7 ? prng_next(&prng) : 0) {
        for (uint64_t i = prng_below(&prng, 20); i > 0; i--) tidy_test_height(bench);
        assert_true(tidy_test_offer(bench, bench->sample.height + 1, round, true));
        tidy_test_snapshot(bench, round);
        uint64_t height = bench->sample.height;
        tidy_test_height(bench);
        if (height == 1) continue;
        ledger_prune(bench->ledger, height);
        ledger_forget_snapshots(bench->ledger, 0, height);
        while (round % 2 == 1 && ledger_tidy(bench->ledger, NULL, NULL)) tidy_test_commit(bench);
        while (ledger_tidy(bench->ledger, tidy_test_needs, &needed)) tidy_test_commit(bench);
        assert_int_equal(tidy_test_kill_and_check(bench), STATUS_OK);
        assert_int_equal(ledger_read_checkpoint(bench->ledger, height, &base, &time_us), STATUS_OK);
        tidy_test_expect_log(bench, needed, base.size - 1);
    }
    assert_int_equal(tidy_test_count(bench, "SELECT count(*) FROM height"), 2);
    assert_int_equal(tidy_test_count(bench, "SELECT count(*) FROM batch"), 1);
    assert_int_equal(tidy_test_count(bench, "SELECT count(*) FROM chunk WHERE height = 0"), 1);
    assert_true(tidy_test_count(bench, "SELECT count(*) FROM node") < 16);
    ledger_close(bench->ledger);
    file_sql(bench->path, "DELETE FROM node WHERE idx = 0 AND level = (SELECT max(level) FROM node) - 1;"
                          "UPDATE node SET hash = zeroblob(32) WHERE level > 2");
    struct ledger_checked checked;
    assert_int_equal(ledger_check(bench->path, NULL, tidy_test_say, NULL, &checked), STATUS_CORRUPT);
    bench->ledger = NULL;
}

/* An archive's copy of the log. */
enum { TIDY_TEST_LEAVES = 4096, TIDY_TEST_LEAF_BYTES = 1024 };
static struct {
    size_t bytes;
    uint8_t data[TIDY_TEST_LEAF_BYTES];
} archived[TIDY_TEST_LEAVES];

static enum status tidy_test_archived_leaf(void *context, uint64_t index, struct slice *ret_bytes) {
    (void)context;
    *ret_bytes = slice_of(archived[index].data, archived[index].bytes);
    return STATUS_OK;
}

static enum status tidy_test_archived_node(void *context, uint32_t level, uint64_t index, struct hash *ret_hash) {
    struct merkle_frontier frontier;
    (void)context;
    merkle_frontier_init(&frontier);
    for (uint64_t i = index << level; i < (index + 1) << level; i++) {
        merkle_leaf(slice_of(archived[i].data, archived[i].bytes), ret_hash);
        merkle_append(&frontier, ret_hash);
    }
    merkle_frontier_root(&frontier, ret_hash);
    return STATUS_OK;
}

static void tidy_test_fill_gap(struct ledger_bench *bench, struct prng *prng, struct log_gap gap) {
    static uint8_t bytes[LOG_PIECE_BYTES_MAX];
    const struct log_source source = {NULL, tidy_test_archived_leaf, tidy_test_archived_node};
    struct writer writer = writer_of(bytes, sizeof bytes);
    uint32_t leaves;
    assert_int_equal(log_piece_make(&source, gap, &writer, &leaves), STATUS_OK);
    for (int i = 0; i < 20; i++) {
        size_t at = (size_t)prng_below(prng, i < 10 ? 4 : writer.bytes);
        uint8_t change = (uint8_t)(1 + prng_below(prng, 255));
        bytes[at] ^= change;
        assert_int_not_equal(ledger_fill_gap(bench->ledger, gap.end, writer_slice(&writer)), STATUS_OK);
        bytes[at] ^= change;
        assert_int_not_equal(ledger_fill_gap(bench->ledger, gap.end, slice_of(bytes, at)), STATUS_OK);
    }
    assert_int_equal(ledger_fill_gap(bench->ledger, gap.end, writer_slice(&writer)), STATUS_OK);
    assert_int_equal(ledger_fill_gap(bench->ledger, gap.end, writer_slice(&writer)), STATUS_STALE);
}

static void gaps_take_only_the_true_leaves_and_a_kill_loses_none(void **state) {
    struct ledger_bench *bench = *state;
    struct prng prng = seeded_prng();
    uint64_t sparse = UINT64_MAX;
    for (int i = 0; i < 3; i++) sparse &= prng_next(&prng);
    uint64_t kept[] = {0, sparse | 2};
    struct log_gap gap;
    struct slice leaf;
    sample_persist_genesis(&bench->sample, &bench->storage);
    for (uint32_t round = 0; round < 2; round++) {
        for (uint64_t i = round == 0 ? 50 + prng_below(&prng, 100) : 0; i > 0; i--) tidy_test_height(bench);
        assert_true(tidy_test_offer(bench, bench->sample.height + 1, round, true));
        tidy_test_snapshot(bench, round);
        for (uint64_t i = 0; i < ledger_leaves(bench->ledger); i++) {
            if (ledger_read_leaf(bench->ledger, i, &leaf) != STATUS_OK) continue;
            assert_true(i < TIDY_TEST_LEAVES && leaf.bytes <= TIDY_TEST_LEAF_BYTES);
            memcpy(archived[i].data, leaf.data, archived[i].bytes = leaf.bytes);
        }
        ledger_prune(bench->ledger, bench->sample.height);
        while (ledger_tidy(bench->ledger, tidy_test_needs, &kept[round])) tidy_test_commit(bench);
        assert_int_equal(ledger_find_gap(bench->ledger, &gap), STATUS_OK);
        for (enum status status; (status = ledger_find_gap(bench->ledger, &gap)) != STATUS_NOT_FOUND;) {
            assert_int_equal(status, STATUS_OK);
            tidy_test_fill_gap(bench, &prng, gap);
            if (prng_chance(&prng, 7, 8)) tidy_test_commit(bench);
            if (!prng_chance(&prng, 1, 4) || ledger_height(bench->ledger) != bench->ledger->committed.height)
                continue;
            assert_int_equal(tidy_test_kill_and_check(bench), STATUS_OK);
        }
        tidy_test_commit(bench);
        assert_int_equal(tidy_test_kill_and_check(bench), STATUS_OK);
        tidy_test_expect_log(bench, 0, LOG_GAP_FLOOR);
    }
}

static void a_long_history_goes_in_steps_and_a_kill_between_them_changes_nothing(void **state) {
    struct ledger_bench *bench = *state;
    uint64_t needed = 0;
    uint32_t steps = 0;
    sample_persist_genesis(&bench->sample, &bench->storage);
    while (bench->sample.height < 6000) tidy_test_height(bench);
    assert_true(tidy_test_offer(bench, 6001, 1, true));
    tidy_test_snapshot(bench, 1);
    ledger_prune(bench->ledger, 6001);
    assert_int_equal(ledger_commit(bench->ledger), STATUS_OK);
    uint64_t used_bytes = ledger_used_bytes(bench->ledger);
    for (; tidy_test_count(bench, "SELECT (SELECT count(*) FROM leaf) + count(*) FROM batch") > 2; steps++) {
        assert_int_equal(tidy_test_kill_and_check(bench), STATUS_OK);
        assert_int_equal(ledger_base(bench->ledger), 6002);
        assert_true(ledger_tidy(bench->ledger, tidy_test_needs, &needed));
        assert_int_equal(ledger_commit(bench->ledger), STATUS_OK);
    }
    assert_true(steps >= 3);
    assert_in_range(ledger_used_bytes(bench->ledger), 1, used_bytes / 10);
}

static void a_page_waits_for_the_next_snapshot_and_goes_if_that_omits_it(void **state) {
    struct ledger_bench *bench = *state;
    sample_persist_genesis(&bench->sample, &bench->storage);
    for (uint64_t number = 1; number <= 2; number++) assert_true(tidy_test_offer(bench, 1, number, true));
    tidy_test_snapshot(bench, 1);
    assert_true(tidy_test_offer(bench, 2, 3, true));
    tidy_test_height(bench);
    ledger_forget_snapshots(bench->ledger, 0, 1);
    while (ledger_tidy(bench->ledger, NULL, NULL)) tidy_test_commit(bench);
    assert_int_equal(tidy_test_kill_and_check(bench), STATUS_OK);
    assert_true(tidy_test_offer(bench, 3, 1, false));
    assert_false(tidy_test_offer(bench, 3, 2, false));
    assert_true(tidy_test_offer(bench, 3, 3, false));
    tidy_test_snapshot(bench, 3);
    assert_true(tidy_test_offer(bench, 1, 2, true)); /* a replay brings back nothing that is over */
    assert_false(tidy_test_offer(bench, 4, 2, false));
}

static void the_scrub_finds_a_damaged_or_missing_page_in_the_newest_snapshot(void **state) {
    static const char *const HARMS[] = {"UPDATE chunk SET bytes = zeroblob(length(bytes)) WHERE height = 0",
                                        "DELETE FROM chunk WHERE height = 0"};
    struct ledger_bench *bench = *state;
    struct damage damage;
    struct hash leaf;
    sample_persist_genesis(&bench->sample, &bench->storage);
    assert_true(tidy_test_offer(bench, 1, 1, true));
    for (size_t i = 0; i < sizeof HARMS / sizeof *HARMS; i++) {
        tidy_test_snapshot(bench, 1);
        assert_int_equal(ledger_commit(bench->ledger), STATUS_OK);
        ledger_close(bench->ledger);
        file_sql(bench->path, HARMS[i]);
        bench_open(bench);
        while (!ledger_scrub(bench->ledger, 1)) continue;
        tidy_test_snapshot(bench, 1);
        const struct slice pieces[3] = {tidy_test_page(1, &leaf)};
        assert_int_equal(bench->storage.read_damage(bench->ledger, 0, &damage), STATUS_OK);
        assert_true(damage.kind == DAMAGE_PAGE && damage.number == bench->sample.height && damage.member == 0);
        assert_true(hash_equal(&damage.hash, &leaf));
        bench->storage.mend(bench->ledger, &damage, pieces);
        assert_int_equal(bench->storage.read_damage(bench->ledger, 0, &damage), STATUS_NOT_FOUND);
        tidy_test_commit(bench);
        assert_int_equal(tidy_test_kill_and_check(bench), STATUS_OK);
    }
}

static void a_held_snapshot_outlives_newer_ones_for_a_while(void **state) {
    struct ledger_bench *bench = *state;
    struct record_snapshot oldest;
    sample_persist_genesis(&bench->sample, &bench->storage);
    assert_true(tidy_test_offer(bench, 1, 1, true));
    for (uint64_t height = 1; height <= 80; height++) {
        tidy_test_snapshot(bench, 1);
        if (height <= 40 && height % 10 == 2) ledger_hold_snapshot(bench->ledger, 3, 2);
        ledger_thin_snapshots(bench->ledger, height, 0);
        assert_int_equal(ledger_next_snapshot(bench->ledger, 2, &oldest), height > 1 ? STATUS_OK : STATUS_NOT_FOUND);
        if (height > 1 && height <= 50) assert_int_equal(oldest.height, 2);
    }
    assert_int_equal(oldest.height, 79);
}

static void an_older_ledger_is_migrated_with_its_pages_or_not_at_all(void **state) {
    struct ledger_bench *bench = *state;
    struct slice chunk;
    sample_persist_genesis(&bench->sample, &bench->storage);
    assert_true(tidy_test_offer(bench, 1, 1, true));
    tidy_test_snapshot(bench, 1);
    assert_int_equal(ledger_commit(bench->ledger), STATUS_OK);
    ledger_close(bench->ledger);
    file_sql(bench->path, "DROP TABLE page; DROP TABLE waiting; PRAGMA user_version = 2");
    bench_open(bench);
    for (int is_committed = 0; is_committed <= 1; is_committed++) {
        assert_int_equal(bench->ledger->now.version, SCHEMA_VERSION);
        assert_int_equal(ledger_read_snapshot(bench->ledger, 1, 0, &chunk), STATUS_OK);
        assert_true(tidy_test_offer(bench, 2, 2, true));
        if (is_committed) tidy_test_commit(bench);
        assert_int_equal(tidy_test_kill_and_check(bench), STATUS_OK);
    }
    assert_int_equal(bench->ledger->now.version, SCHEMA_VERSION_PAGES);
    assert_true(tidy_test_offer(bench, 2, 1, false));
}

int main(void) {
#define TIDY_TEST(name) cmocka_unit_test_setup_teardown(name, set_up_empty, bench_tear_down)
    const struct CMUnitTest tests[] = {
        TIDY_TEST(the_log_keeps_exactly_the_needed_leaves_and_proves_them),
        TIDY_TEST(gaps_take_only_the_true_leaves_and_a_kill_loses_none),
        TIDY_TEST(a_long_history_goes_in_steps_and_a_kill_between_them_changes_nothing),
        TIDY_TEST(a_page_waits_for_the_next_snapshot_and_goes_if_that_omits_it),
        TIDY_TEST(the_scrub_finds_a_damaged_or_missing_page_in_the_newest_snapshot),
        TIDY_TEST(a_held_snapshot_outlives_newer_ones_for_a_while),
        TIDY_TEST(an_older_ledger_is_migrated_with_its_pages_or_not_at_all),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
