/* Bits that a disk has flipped: nothing that does not match its hash is read any more. What the rest of the ledger tells is mended at once;
 * of the rest the ledger says what it needs, and a second ledger, which is whole, stands for the other members. */
#include "ledger/damage.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

#include <cmocka.h>

#include "base/prng.h"
#include "crypto/sha256.h"
#include "twins.h"

/* --- everything that can be read --- */

static void damage_test_fold(struct hash *digest, struct slice bytes) {
    struct sha256 sha;
    sha256_begin(&sha);
    sha256_add(&sha, digest->bytes, HASH_BYTES);
    sha256_add(&sha, bytes.data, bytes.bytes);
    sha256_end(&sha, digest);
}

static enum status read_log(struct ledger *ledger, struct hash *digest) {
    struct slice leaf;
    struct hash node;
    for (uint64_t i = 0; i < ledger_leaves(ledger); i++) {
        TRY(ledger_read_leaf(ledger, i, &leaf));
        damage_test_fold(digest, leaf);
    }
    for (uint32_t level = 0; ledger_leaves(ledger) >> level > 0; level++) {
        for (uint64_t i = 0; i < ledger_leaves(ledger) >> level; i++) {
            TRY(ledger_read_node(ledger, level, i, &node));
            damage_test_fold(digest, slice_of(node.bytes, HASH_BYTES));
        }
    }
    return STATUS_OK;
}

static enum status read_lane(struct ledger *ledger, uint32_t member, struct hash *digest) {
    struct slice header, body, contents;
    struct hash batch;
    enum status status;
    for (uint64_t seq = 0; (status = ledger_read_next(ledger, member, seq, &seq)) == STATUS_OK;) {
        TRY(ledger_read_lane(ledger, member, seq, &batch));
        TRY(ledger_read_batch(ledger, &batch, &header, &body, &contents));
        damage_test_fold(digest, header);
        damage_test_fold(digest, body);
        damage_test_fold(digest, contents);
    }
    return status == STATUS_NOT_FOUND ? STATUS_OK : status;
}

static enum status read_all(struct ledger *ledger, struct hash *ret_digest) {
    struct slice block, finalization;
    struct checkpoint checkpoint;
    uint64_t time_us;
    *ret_digest = (struct hash){{0}};
    TRY(read_log(ledger, ret_digest));
    for (uint64_t height = 1; height <= ledger_height(ledger); height++) {
        TRY(ledger_read_height(ledger, height, &block, &finalization));
        damage_test_fold(ret_digest, block);
        TRY(ledger_read_checkpoint(ledger, height, &checkpoint, &time_us));
        damage_test_fold(ret_digest, slice_of(checkpoint.root.bytes, HASH_BYTES));
    }
    for (uint32_t member = 0; member < SAMPLE_MEMBERS; member++) TRY(read_lane(ledger, member, ret_digest));
    return STATUS_OK;
}

/* --- the tests --- */

/* Reads all of it; how often others had to help. */
static unsigned read_and_mend(struct twins *bench, struct hash *ret_digest) {
    const struct replica_storage storage = ledger_storage(bench->ledger);
    unsigned helped = 0;
    enum status status;
    while ((status = read_all(bench->ledger, ret_digest)) == STATUS_CORRUPT) {
        struct damage damage;
        assert_true(helped++ < 100);
        assert_int_equal(storage.read_damage(storage.context, 0, &damage), STATUS_OK);
        twins_mend(bench, &damage);
        assert_int_equal(storage.read_damage(storage.context, 0, &damage), STATUS_NOT_FOUND);
    }
    assert_int_equal(status, STATUS_OK);
    return helped;
}

static void any_bit_flipped_then_never_read_and_mended(void **state) {
    static const struct {
        const char *table;
        const char *column;
        const char *where;
        bool is_told_by_the_rest;
        int64_t bits; /* from the beginning; 0: all. The hash of a header does not cover its signature */
    } BLOBS[] = {
        {"leaf", "hash", "idx = 3", true, 0},
        {"leaf", "hash", "idx = 0", true, 0},
        {"node", "hash", "level = 1 AND idx = 2", true, 0},
        {"node", "hash", "level = 3 AND idx = 1", true, 0},
        {"height", "block_hash", "height = 4", true, 0},
        {"batch", "hash", "id = 5", true, 0},
        {"height", "root", "height = 4", true, 0},
        {"height", "root", "height = 9", true, 0},
        {"leaf", "bytes", "idx = 0", false, 0},
        {"leaf", "bytes", "idx = 17", false, 0},
        {"body", "header", "batch = 5", false, 640},
        {"body", "items", "batch = 5", false, 0},
        {"content", "bytes", "batch = 5", false, 0},
        {"height", "block", "height = 4", false, 0},
    };
    struct twins *bench = *state;
    struct hash expected, found;
    assert_int_equal(read_all(bench->whole, &expected), STATUS_OK);
    for (size_t i = 0; i < sizeof BLOBS / sizeof BLOBS[0]; i++) {
        for (int round = 0; round < 8; round++) {
            int64_t bit = (int64_t)prng_below(&bench->prng, BLOBS[i].bits != 0 ? (uint64_t)BLOBS[i].bits : 1 << 16);
            struct ledger_health health;
            file_flip(bench->path, BLOBS[i].table, BLOBS[i].column, BLOBS[i].where, bit);
            bench->ledger = files_open_ledger(bench->path, &bench->sample.chain);
            unsigned helped = read_and_mend(bench, &found);
            if (helped != !BLOBS[i].is_told_by_the_rest) print_error("%s.%s\n", BLOBS[i].table, BLOBS[i].column);
            assert_int_equal(helped, !BLOBS[i].is_told_by_the_rest);
            assert_true(hash_equal(&found, &expected));
            ledger_health(bench->ledger, &health);
            assert_true(health.damaged == 0 && health.mended == 1);
            twins_expect_whole(bench);
        }
    }
}

static void a_damaged_newest_block_raises_no_doubt_and_is_mended(void **state) {
    struct twins *bench = *state;
    struct hash expected, found;
    assert_int_equal(read_all(bench->whole, &expected), STATUS_OK);
    file_flip(bench->path, "height", "block", "height = 9", 100);
    bench->ledger = files_open_ledger(bench->path, &bench->sample.chain);
    assert_string_equal(ledger_doubt(bench->ledger), "");
    assert_int_equal(read_and_mend(bench, &found), 1);
    assert_true(hash_equal(&found, &expected));
    twins_expect_whole(bench);
}

static uint64_t damage_test_count_waiting(struct ledger *ledger) {
    struct sample_digest digest = {.batches = 0};
    const struct ledger_visitor visitor = sample_visitor(&digest);
    assert_int_equal(ledger_visit(ledger, &visitor), STATUS_OK);
    return digest.batches;
}

/* Batch 2 is an own one. */
static void waiting_batch_damaged_then_its_hash_is_mended_and_anything_else_drops_it(void **state) {
    struct twins *bench = *state;
    uint64_t all = damage_test_count_waiting(bench->whole);
    for (int id = 2; id <= 3; id++) {
        char where[32];
        (void)snprintf(where, sizeof where, "id = %d", id);
        file_flip(bench->path, "batch", "hash", where, 100);
        bench->ledger = files_open_ledger(bench->path, &bench->sample.chain);
        assert_int_equal(damage_test_count_waiting(bench->ledger), all);
        assert_string_equal(ledger_doubt(bench->ledger), "");
        twins_expect_whole(bench);
        (void)snprintf(where, sizeof where, "batch = %d", id);
        file_flip(bench->path, "body", "items", where, 100);
        bench->ledger = files_open_ledger(bench->path, &bench->sample.chain);
        assert_int_equal(damage_test_count_waiting(bench->ledger), --all);
        assert_int_equal(ledger_doubt(bench->ledger)[0] != '\0', id == 2);
        ledger_settle_doubt(bench->ledger);
        twins_expect_whole(bench);
    }
}

static void many_rows_damaged_at_once_then_all_mended(void **state) {
    struct twins *bench = *state;
    struct hash expected, found;
    assert_int_equal(read_all(bench->whole, &expected), STATUS_OK);
    file_sql(bench->path, "UPDATE leaf SET bytes = zeroblob(length(bytes)) WHERE idx % 3 <> 1;"
                          "UPDATE node SET hash = zeroblob(32) WHERE level = 2;"
                          "UPDATE body SET items = zeroblob(length(items)) WHERE batch IN (SELECT id FROM batch "
                          "WHERE height IS NOT NULL AND id > 4);"
                          "UPDATE height SET block = zeroblob(length(block)) WHERE height < 9");
    bench->ledger = files_open_ledger(bench->path, &bench->sample.chain);
    assert_true(read_and_mend(bench, &found) > 20);
    assert_true(hash_equal(&found, &expected));
    twins_expect_whole(bench);
}

static void recall_all(const struct twins *bench) {
    const struct replica_storage storage = ledger_storage(bench->ledger);
    struct hash hash;
    struct slice leaf;
    for (uint64_t i = 1; i < ledger_leaves(bench->whole); i++) {
        assert_int_equal(ledger_read_leaf(bench->whole, i, &leaf), STATUS_OK);
        merkle_leaf(leaf, &hash);
        storage.recall_leaf(storage.context, i, leaf, &hash);
    }
}

static void leaves_and_all_that_tells_of_them_damaged_then_mended_when_computed_again(void **state) {
    struct twins *bench = *state;
    struct hash expected, found;
    assert_int_equal(read_all(bench->whole, &expected), STATUS_OK);
    file_sql(bench->path,
             "UPDATE leaf SET bytes = zeroblob(length(bytes)), hash = zeroblob(32) WHERE idx BETWEEN 3 AND 12;"
             "UPDATE node SET hash = zeroblob(32) WHERE level = 1");
    bench->ledger = files_open_ledger(bench->path, &bench->sample.chain);
    assert_int_equal(read_all(bench->ledger, &found), STATUS_CORRUPT);
    recall_all(bench);
    assert_int_equal(read_all(bench->ledger, &found), STATUS_OK);
    assert_true(hash_equal(&found, &expected));
    twins_expect_whole(bench);
}

static void leaves_computed_again_then_mended_without_others(void **state) {
    struct twins *bench = *state;
    struct hash expected, found, hash;
    assert_int_equal(read_all(bench->whole, &expected), STATUS_OK);
    file_sql(bench->path, "UPDATE leaf SET bytes = zeroblob(length(bytes)) WHERE idx > 2");
    bench->ledger = files_open_ledger(bench->path, &bench->sample.chain);
    const struct replica_storage storage = ledger_storage(bench->ledger);
    recall_all(bench);
    assert_int_equal(read_all(bench->ledger, &found), STATUS_OK);
    assert_true(hash_equal(&found, &expected));
    /* What was computed wrongly changes nothing. */
    merkle_leaf(slice_of_text("another one"), &hash);
    storage.recall_leaf(storage.context, 5, slice_of_text("another one"), &hash);
    assert_int_equal(read_all(bench->ledger, &found), STATUS_OK);
    assert_true(hash_equal(&found, &expected));
    twins_expect_whole(bench);
}

static void batch_mended_then_what_was_erased_stays_so(void **state) {
    struct twins *bench = *state;
    struct hash found;
    struct slice header, body, contents;
    file_sql(bench->path, "UPDATE content SET bytes = NULL WHERE batch = 1");
    file_flip(bench->path, "body", "items", "batch = 1", 77);
    bench->ledger = files_open_ledger(bench->path, &bench->sample.chain);
    assert_int_equal(read_and_mend(bench, &found), 1);
    assert_int_equal(ledger_read_lane(bench->ledger, 0, 1, &found), STATUS_OK);
    assert_int_equal(ledger_read_batch(bench->ledger, &found, &header, &body, &contents), STATUS_OK);
    assert_int_equal(contents.bytes, 1);
    twins_expect_whole(bench);
}

/* Who sends the batch may have erased what is damaged here: then it is gone here as well. */
static void content_damaged_and_erased_elsewhere_then_erased(void **state) {
    struct twins *bench = *state;
    struct hash found;
    struct slice header, body, contents;
    ledger_close(bench->whole);
    file_sql(bench->whole_path, "UPDATE content SET bytes = NULL WHERE batch = 1");
    bench->whole = files_open_ledger(bench->whole_path, &bench->sample.chain);
    file_flip(bench->path, "content", "bytes", "batch = 1", 9);
    bench->ledger = files_open_ledger(bench->path, &bench->sample.chain);
    assert_int_equal(read_and_mend(bench, &found), 1);
    assert_int_equal(ledger_read_lane(bench->ledger, 0, 1, &found), STATUS_OK);
    assert_int_equal(ledger_read_batch(bench->ledger, &found, &header, &body, &contents), STATUS_OK);
    assert_int_equal(contents.bytes, 1);
    twins_expect_whole(bench);
}

#define CASE(name) cmocka_unit_test_setup_teardown(name, twins_set_up, twins_tear_down)

int main(void) {
    const struct CMUnitTest tests[] = {
        CASE(any_bit_flipped_then_never_read_and_mended),
        CASE(many_rows_damaged_at_once_then_all_mended),
        CASE(leaves_computed_again_then_mended_without_others),
        CASE(batch_mended_then_what_was_erased_stays_so),
        CASE(content_damaged_and_erased_elsewhere_then_erased),
        CASE(waiting_batch_damaged_then_its_hash_is_mended_and_anything_else_drops_it),
        CASE(a_damaged_newest_block_raises_no_doubt_and_is_mended),
        CASE(leaves_and_all_that_tells_of_them_damaged_then_mended_when_computed_again),
    };
    return cmocka_run_group_tests_name("damaged rows", tests, NULL, NULL);
}
