/* The tree of sealed cases, against a plain array. */
#include "index/sealed.h"

#include <inttypes.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stdlib.h>

#include <cmocka.h>

#include "base/prng.h"

enum { CASES = 30000, CASES_A_BLOCK = 50, KEPT_BLOCKS = 40 };

static struct index_store sealed_test_store;
static struct catalog sealed_test_catalog;
static struct sealed tree;
static struct question_id ids[CASES];

/* Some ids share a long path, and some their whole stored start. */
static int sealed_test_begin(void **state) {
    const char *given = getenv("SEED");
    uint64_t seed = given != NULL ? strtoull(given, NULL, 10) : 1;
    struct prng prng = prng_seeded(seed);
    (void)state;
    print_message("SEED=%" PRIu64 "\n", seed);
    for (size_t i = 0; i < CASES; i++) {
        for (size_t j = 0; j < QUESTION_ID_BYTES; j++) ids[i].bytes[j] = (uint8_t)prng_next(&prng);
        if (i % 20 == 0) memset(ids[i].bytes, 0xff, SEALED_FIELD_BYTES - 1);
        if (i % 20 == 7) memcpy(ids[i].bytes, ids[i - 1].bytes, SEALED_FIELD_BYTES);
    }
    (void)store_open(&sealed_test_store, NULL, &(struct hash){{1}}, 0, 1);
    store_renew(&sealed_test_store, true);
    sealed_test_catalog.store = &sealed_test_store;
    catalog_begin(&sealed_test_catalog);
    tree.catalog = &sealed_test_catalog;
    return 0;
}

static int sealed_test_end(void **state) {
    (void)state;
    assert_null(store_failure(&sealed_test_store));
    store_close(&sealed_test_store);
    return 0;
}

/* Cases are not sealed in the order of their numbers, half of which are negative. */
static int64_t sealed_test_number(int64_t i) { return (i ^ 0x45) - CASES / 2; }

static void sealed_test_put(int64_t i) {
    const struct catalog_row row = {
        .number = sealed_test_number(i), .verdict_height = 1 + i / CASES_A_BLOCK, .id = ids[i]};
    catalog_replace(tree.catalog, NULL, &row);
    sealed_put(&tree, &row, (uint64_t)i + 1);
}

static bool sealed_test_has(int64_t i) {
    struct sealed_case found;
    if (!sealed_find(&tree, &ids[i], &found)) return false;
    assert_true(found.number == sealed_test_number(i) && found.leaf == (uint64_t)i + 1);
    return true;
}

/* It then forgets what it has in memory, as at a restart. */
static int64_t sealed_test_count_stored(void) {
    sqlite3_stmt *sum;
    sealed_settle(&tree);
    memset(tree.upper, 0, sizeof tree.upper);
    assert_int_equal(
        sqlite3_prepare_v2(sealed_test_store.file.db, "SELECT sum(length(entries)) FROM sealed", -1, &sum, NULL),
        SQLITE_OK);
    assert_int_equal(sqlite3_step(sum), SQLITE_ROW);
    int64_t bytes = sqlite3_column_int64(sum, 0);
    (void)sqlite3_finalize(sum);
    return bytes / SEALED_ENTRY_BYTES;
}

static void each_sealed_case_is_kept_once_in_spite_of_replays(void **state) {
    (void)state;
    for (int64_t i = 0; i < CASES; i++) {
        assert_false(sealed_test_has(i));
        sealed_test_put(i);
        assert_true(sealed_test_has(i));
        if (i % 9 == 0) sealed_test_put(i / 2);
    }
    assert_int_equal(sealed_test_count_stored(), CASES);
    for (int64_t i = 0; i < CASES; i += 3) sealed_forget(&tree, &ids[i], sealed_test_number(i) + i % 2);
    for (int64_t i = 0; i < CASES; i++) assert_int_equal(sealed_test_has(i), i % 6 != 3);
}

/* Every leaf that this number divides; none if it is NULL. */
static bool sealed_test_spares(void *context, uint64_t leaf) {
    return context != NULL && leaf % *(uint64_t *)context == 0;
}

static void spared_cases_hold_no_others_back_and_go_at_a_later_look(void **state) {
    uint64_t every = 97;
    int64_t kept = 0;
    (void)state;
    for (int64_t i = 0; i < CASES / 4; i++) sealed_test_put(i);
    while (sealed_forget_below(&tree, CASES, sealed_test_spares, &every)) continue;
    for (int64_t i = 0; i < CASES / 4; i++) kept += sealed_test_has(i);
    for (int64_t i = 96; i < CASES / 4; i += 97) assert_true(sealed_test_has(i));
    assert_true(kept < CASES / 40);
    tree.spared_leaf = 0;
    while (sealed_forget_below(&tree, CASES, sealed_test_spares, NULL)) continue;
    for (int64_t i = 0; i < CASES / 4; i++) assert_false(sealed_test_has(i));
}

static void retention_drops_exactly_the_older_cases_and_frees_their_entries(void **state) {
    (void)state;
    for (int64_t i = 0; i < CASES; i++) {
        sealed_test_put(i);
        int64_t first_kept = 2 + i / CASES_A_BLOCK - KEPT_BLOCKS;
        while (first_kept > 0 && sealed_forget_below(&tree, (uint64_t)first_kept, sealed_test_spares, NULL)) continue;
    }
    assert_in_range(sealed_test_count_stored(), KEPT_BLOCKS * CASES_A_BLOCK, CASES / 3);
    for (int64_t i = 0; i < CASES; i++)
        assert_int_equal(sealed_test_has(i), i >= CASES - KEPT_BLOCKS * CASES_A_BLOCK);
}

static void a_rebuild_may_bring_the_newest_case_first(void **state) {
    (void)state;
    for (int64_t i = CASES / 4; i-- > 0;) sealed_test_put(i);
    while (sealed_forget_below(&tree, 3, sealed_test_spares, NULL)) continue;
    for (int64_t i = 0; i < CASES / 4; i++) assert_int_equal(sealed_test_has(i), i / CASES_A_BLOCK >= 2);
}

#define SEALED_TEST(test) cmocka_unit_test_setup_teardown(test, sealed_test_begin, sealed_test_end)

int main(void) {
    const struct CMUnitTest tests[] = {
        SEALED_TEST(each_sealed_case_is_kept_once_in_spite_of_replays),
        SEALED_TEST(retention_drops_exactly_the_older_cases_and_frees_their_entries),
        SEALED_TEST(spared_cases_hold_no_others_back_and_go_at_a_later_look),
        SEALED_TEST(a_rebuild_may_bring_the_newest_case_first),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
