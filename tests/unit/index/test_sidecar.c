/* Rows that a sidecar gathers, against a plain array. */
#include "index/sidecar.h"

#include <setjmp.h>
#include <stdarg.h>

#include <cmocka.h>

#include "../crypto/seeded.h"

enum { GATHERED_KEYS = 300, GATHERED_BYTES_MAX = 3000 };

static const struct sidecar_layout gathered_layout = {
    .file = "unused",
    .setup = "CREATE TABLE pair (key INTEGER PRIMARY KEY, value); CREATE TABLE once (key PRIMARY KEY)",
    .tables = {{"pair", "REPLACE", 2}, {"once", "FAIL", 1}},
    .statements = {"SELECT value FROM pair WHERE key = ?", "DELETE FROM pair WHERE key = ?"},
};

static void gathered_expect(struct sidecar *sidecar, size_t key, struct slice value) {
    sqlite3_stmt *row = sidecar->statements[0];
    (void)sqlite3_bind_int64(row, 1, (int64_t)key);
    assert_int_equal(sidecar_step(sidecar, row), value.data != NULL);
    if (value.data == NULL) return;
    assert_int_equal(sqlite3_column_type(row, 0), SQLITE_BLOB);
    assert_true(slice_equal(slice_of(sqlite3_column_blob(row, 0), (size_t)sqlite3_column_bytes(row, 0)), value));
    (void)sqlite3_reset(row);
}

static void statements_see_every_row_that_was_inserted_before_them(void **state) {
    (void)state;
    struct prng prng = seeded_prng();
    struct slice values[GATHERED_KEYS] = {0};
    uint8_t text[2 * GATHERED_BYTES_MAX];
    struct sidecar sidecar;
    seeded_fill(&prng, text, sizeof text);
    sidecar_init(&sidecar, &gathered_layout, NULL);
    for (size_t round = 0; round < 200; round++) {
        size_t key = 0, rows = (size_t)prng_below(&prng, 150);
        assert_true(sidecar_begin(&sidecar));
        int64_t changes = sidecar_changes(&sidecar);
        for (size_t i = 0; i < rows; i++) {
            key = (size_t)prng_below(&prng, GATHERED_KEYS);
            values[key] = slice_of(text + i, (size_t)prng_below(&prng, round % 2 == 0 ? 9 : GATHERED_BYTES_MAX));
            SIDECAR_INSERT(&sidecar, 0, {.number = (int64_t)key}, {.blob = values[key]});
        }
        assert_int_equal(sidecar_changes(&sidecar) - changes, rows);
        if (round % 3 == 0) {
            (void)sqlite3_bind_int64(sidecar.statements[1], 1, (int64_t)key);
            assert_false(sidecar_step(&sidecar, sidecar.statements[1]));
            values[key] = slice_of(NULL, 0);
        }
        for (key = 0; key < GATHERED_KEYS; key++) gathered_expect(&sidecar, key, values[key]);
    }
    sidecar_free(&sidecar);
}

static void a_gathered_row_that_fails_makes_the_commit_fail(void **state) {
    (void)state;
    struct sidecar sidecar;
    sidecar_init(&sidecar, &gathered_layout, NULL);
    assert_true(sidecar_begin(&sidecar));
    for (int i = 0; i < 2; i++) SIDECAR_INSERT(&sidecar, 1, {.number = 7});
    assert_false(sidecar_commit(&sidecar));
    sidecar_free(&sidecar);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(statements_see_every_row_that_was_inserted_before_them),
        cmocka_unit_test(a_gathered_row_that_fails_makes_the_commit_fail),
    };
    return cmocka_run_group_tests_name("sidecar", tests, NULL, NULL);
}
