/* The slow look at the whole ledger: damage is found that nobody has read, a bounded piece at a time. */
#include "ledger/scrub.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

#include <cmocka.h>

#include "twins.h"

static struct ledger_health health_of(const struct twins *twins) {
    struct ledger_health health;
    ledger_health(twins->ledger, &health);
    return health;
}

/* To the end of the log, with the help of the others; returns how often they had to. */
static unsigned scrub_and_mend(const struct twins *twins, uint64_t wall_us) {
    const struct replica_storage storage = ledger_storage(twins->ledger);
    struct damage damage;
    unsigned helped = 0;
    bool has_ended = false;
    for (int looks = 0; !has_ended; looks++) {
        assert_true(looks < 1000);
        has_ended = ledger_scrub(twins->ledger, wall_us);
        while (storage.read_damage(storage.context, 0, &damage) == STATUS_OK) {
            twins_mend(twins, &damage);
            helped++;
        }
    }
    return helped;
}

static void any_bit_flipped_that_nobody_reads_then_found_and_mended(void **state) {
    static const struct {
        const char *table;
        const char *column;
        const char *where;
    } BLOBS[] = {
        {"leaf", "bytes", "idx = 17"},
        {"leaf", "hash", "idx = 3"},
        {"leaf", "bytes", "idx = 0"},
        {"node", "hash", "level = 1 AND idx = 2"},
        {"node", "hash", "level = 3 AND idx = 1"},
        {"batch", "hash", "id = 5"},
        {"body", "header", "batch = 5"},
        {"body", "items", "batch = 5"},
        {"content", "bytes", "batch = 5"},
        {"height", "block", "height = 4"},
        {"height", "root", "height = 4"},
        {"height", "block_hash", "height = 4"},
    };
    struct twins *twins = *state;
    for (size_t i = 0; i < sizeof BLOBS / sizeof BLOBS[0]; i++) {
        for (int round = 0; round < 8; round++) {
            int64_t bit = (int64_t)prng_below(&twins->prng, 1 << 16);
            file_flip(twins->path, BLOBS[i].table, BLOBS[i].column, BLOBS[i].where, bit);
            twins->ledger = files_open_ledger(twins->path, &twins->sample.chain);
            assert_true(scrub_and_mend(twins, 1) <= 1);
            if (health_of(twins).mended != 1) print_error("%s.%s\n", BLOBS[i].table, BLOBS[i].column);
            assert_int_equal(health_of(twins).mended, 1);
            twins_expect_whole(twins);
        }
    }
}

/* One row of each kind. Of a leaf only bytes or hash: who has lost both needs to execute it again. A second pass finds what could not be told
 * before its neighbours were mended. */
static void rows_of_all_tables_damaged_at_once_then_opened_and_mended(void **state) {
    static const char *const DAMAGES[] = {
        "UPDATE leaf SET bytes = zeroblob(length(bytes)) WHERE idx = (SELECT n % 15 * 2 FROM chance)",
        "UPDATE leaf SET hash = zeroblob(32) WHERE idx = (SELECT n % 15 * 2 + 1 FROM chance)",
        "UPDATE node SET hash = zeroblob(32) WHERE level = (SELECT 1 + n % 5 FROM chance) AND idx = 0",
        "UPDATE body SET items = zeroblob(length(items)) WHERE batch = (SELECT id FROM batch, chance WHERE height = "
        "1 + n % 9 LIMIT 1)",
        "UPDATE batch SET hash = zeroblob(32) WHERE id = (SELECT id FROM batch, chance WHERE height = 1 + n % 9 "
        "LIMIT 1)",
        "UPDATE height SET block = zeroblob(length(block)) WHERE height = (SELECT 1 + n % 9 FROM chance)",
        "UPDATE height SET block_hash = zeroblob(32) WHERE height = (SELECT 1 + n % 9 FROM chance)",
        "UPDATE height SET root = zeroblob(32) WHERE height = (SELECT 1 + n % 9 FROM chance)",
    };
    struct twins *twins = *state;
    char text[512];
    for (int round = 0; round < 10; round++) {
        for (size_t i = 0; i < sizeof DAMAGES / sizeof DAMAGES[0]; i++) {
            (void)snprintf(text, sizeof text, "WITH chance (n) AS (VALUES (%d)) %s",
                           (int)prng_below(&twins->prng, 1 << 16), DAMAGES[i]);
            file_sql(twins->path, text);
        }
        twins->ledger = files_open_ledger(twins->path, &twins->sample.chain);
        ledger_settle_doubt(twins->ledger);
        for (int pass = 0; pass < 2; pass++) (void)scrub_and_mend(twins, 1);
        twins_expect_whole(twins);
    }
}

/* Neither both hashes nor both leaves' bytes give the parent, and the parent can't say which of each is right. The
 * parent of the last pair is a peak, which only the root can confirm. */
static void two_leaves_and_their_parent_damaged_then_mended(void **state) {
    static const char *const NODES[] = {
        "level = 1 AND idx = (SELECT n >> 1 FROM place)",
        "level = 1 AND idx >> 1 = (SELECT n >> 2 FROM place)",
        "level > 0 AND idx = (SELECT n >> level FROM place)",
    };
    struct twins *twins = *state;
    const int paired = (int)(twins->sample.log.count & ~UINT64_C(1));
    char text[512];
    assert_int_equal(paired % 4, 2);
    for (size_t i = 0; i < sizeof NODES / sizeof NODES[0]; i++) {
        for (int leaf = paired - 8; leaf < paired; leaf++) {
            (void)snprintf(text, sizeof text,
                           "UPDATE leaf SET bytes = zeroblob(length(bytes)) WHERE idx = %d;"
                           "UPDATE leaf SET hash = zeroblob(32) WHERE idx = %d;"
                           "WITH place (n) AS (VALUES (%d)) UPDATE node SET hash = zeroblob(32) WHERE %s",
                           leaf, leaf ^ 1, leaf, NODES[i]);
            file_sql(twins->path, text);
            twins->ledger = files_open_ledger(twins->path, &twins->sample.chain);
            assert_int_equal(scrub_and_mend(twins, 1), 1);
            twins_expect_whole(twins);
        }
    }
}

/* Others have it, and that of a later height covers it. */
static void finalization_damaged_then_dropped_unless_it_is_the_newest(void **state) {
    struct twins *twins = *state;
    char where[32];
    for (uint64_t height = 1; height <= ledger_height(twins->whole); height++) {
        bool is_newest = height == ledger_height(twins->whole);
        (void)snprintf(where, sizeof where, "height = %d", (int)height);
        file_flip(twins->path, "height", "finalization", where, (int64_t)prng_below(&twins->prng, 1 << 16));
        twins->ledger = files_open_ledger(twins->path, &twins->sample.chain);
        assert_int_equal(scrub_and_mend(twins, 1), 0);
        assert_int_equal(health_of(twins).mended, !is_newest);
        if (!is_newest) twins_expect_whole(twins);
    }
}

/* The leaf of batch 1 has the signature, and that of batch 5 does not. */
static void signature_damaged_then_mended_from_the_leaf_or_by_the_others(void **state) {
    struct twins *twins = *state;
    file_sql(twins->path,
             "UPDATE body SET header = CAST(substr(header, 1, length(header) - 8) || 'rotrotro' AS BLOB) "
             "WHERE batch IN (1, 5)");
    twins->ledger = files_open_ledger(twins->path, &twins->sample.chain);
    assert_int_equal(scrub_and_mend(twins, 1), 1);
    assert_int_equal(health_of(twins).mended, 2);
    twins_expect_whole(twins);
}

/* The stored header then equals its leaf. */
static void signature_zeroed_then_mended_by_the_others(void **state) {
    struct twins *twins = *state;
    file_sql(twins->path, "UPDATE body SET header = (SELECT bytes FROM leaf WHERE idx = 3) WHERE batch = 5");
    twins->ledger = files_open_ledger(twins->path, &twins->sample.chain);
    assert_int_equal(scrub_and_mend(twins, 1), 1);
    twins_expect_whole(twins);
}

static void whole_ledger_then_nothing_is_mended(void **state) {
    struct twins *twins = *state;
    twins->ledger = files_open_ledger(twins->path, &twins->sample.chain);
    assert_int_equal(scrub_and_mend(twins, 1), 0);
    assert_int_equal(health_of(twins).mended, 0);
    twins_expect_whole(twins);
}

static void one_call_then_one_bounded_piece(void **state) {
    struct twins *twins = *state;
    twins->ledger = files_open_ledger(twins->path, &twins->sample.chain);
    for (uint64_t before = 0; !ledger_scrub(twins->ledger, 1); before = health_of(twins).scrubbed) {
        assert_true(health_of(twins).scrubbed > before);
        assert_true(health_of(twins).scrubbed <= before + SCRUB_ROWS);
    }
    assert_int_equal(health_of(twins).scrubbed, 0);
}

static void opened_again_then_it_goes_on_where_it_was(void **state) {
    struct twins *twins = *state;
    file_sql(twins->path, "INSERT INTO meta (key, value) VALUES ('patrol', 20)");
    file_flip(twins->path, "leaf", "bytes", "idx = 19", 9);
    twins->ledger = files_open_ledger(twins->path, &twins->sample.chain);
    assert_int_equal(health_of(twins).scrubbed, 20);
    assert_int_equal(health_of(twins).scrub_ended_us, 0);
    assert_int_equal(scrub_and_mend(twins, 77), 0);
    assert_int_equal(ledger_commit(twins->ledger), STATUS_OK);
    ledger_close(twins->ledger);
    twins->ledger = files_open_ledger(twins->path, &twins->sample.chain);
    assert_int_equal(health_of(twins).scrubbed, 0);
    assert_int_equal(health_of(twins).scrub_ended_us, 77);
    assert_int_equal(scrub_and_mend(twins, 78), 1);
    twins_expect_whole(twins);
}

#define CASE(name) cmocka_unit_test_setup_teardown(name, twins_set_up, twins_tear_down)

int main(void) {
    const struct CMUnitTest tests[] = {
        CASE(any_bit_flipped_that_nobody_reads_then_found_and_mended),
        CASE(rows_of_all_tables_damaged_at_once_then_opened_and_mended),
        CASE(two_leaves_and_their_parent_damaged_then_mended),
        CASE(finalization_damaged_then_dropped_unless_it_is_the_newest),
        CASE(signature_damaged_then_mended_from_the_leaf_or_by_the_others),
        CASE(signature_zeroed_then_mended_by_the_others),
        CASE(whole_ledger_then_nothing_is_mended),
        CASE(one_call_then_one_bounded_piece),
        CASE(opened_again_then_it_goes_on_where_it_was),
    };
    return cmocka_run_group_tests_name("the slow look at a ledger", tests, NULL, NULL);
}
