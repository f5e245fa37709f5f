/* Runs against a plain array. */
#include "index/runs.h"

#include "../crypto/seeded.h"

enum {
    PLAIN_NUMBERS = 6000,
    PLAIN_PARTS = 3,
    PLAIN_STEPS = 4,
    PLAIN_KEYS = PLAIN_NUMBERS * PLAIN_PARTS * PLAIN_STEPS
};
enum { PLAIN_CROWD = 50 };

struct plain_runs {
    sqlite3 *db;
    int error;
    struct runs *runs;
    bool has[PLAIN_KEYS];
    uint8_t text[2 * CHUNK_VALUE_BYTES_MAX];
    size_t refused; /* the sieve refuses the multiples of this */
};

/* Keys ascend with their places, from negative numbers on. */
static struct chunk_key plain_key(size_t place) {
    int64_t at = (int64_t)place;
    return (struct chunk_key){(at / (PLAIN_PARTS * PLAIN_STEPS) - PLAIN_NUMBERS / 2) * 1000,
                              at / PLAIN_STEPS % PLAIN_PARTS << 20, at % PLAIN_STEPS};
}

static size_t plain_place(const struct chunk_key *key) {
    return (size_t)(((key->number / 1000 + PLAIN_NUMBERS / 2) * PLAIN_PARTS + (key->part >> 20)) * PLAIN_STEPS +
                    key->step);
}

static struct slice plain_value(const struct plain_runs *plain, size_t place) {
    return slice_of(plain->text + place % CHUNK_VALUE_BYTES_MAX,
                    place % 97 == 0 ? CHUNK_VALUE_BYTES_MAX : place % 40);
}

static int plain_open(void **state) {
    struct plain_runs *plain = *state = test_calloc(1, sizeof *plain);
    assert_int_equal(sqlite3_open(":memory:", &plain->db), SQLITE_OK);
    plain->runs = runs_open(plain->db, &plain->error, PLAIN_CROWD);
    return plain->error;
}

static int plain_close(void **state) {
    struct plain_runs *plain = *state;
    runs_close(plain->runs);
    assert_int_equal(sqlite3_close(plain->db), SQLITE_OK);
    test_free(plain);
    return 0;
}

/* Also in the middle of a merge. */
static void plain_reopen(struct plain_runs *plain) {
    runs_flush(plain->runs);
    runs_close(plain->runs);
    plain->runs = runs_open(plain->db, &plain->error, PLAIN_CROWD);
}

static void plain_put(struct plain_runs *plain, size_t place) {
    plain->has[place] = true;
    runs_put(plain->runs, &(struct chunk_entry){plain_key(place), plain_value(plain, place)});
}

static void plain_expect(struct plain_runs *plain, size_t from, size_t count) {
    struct chunk_key next = plain_key(from);
    struct chunk_entry entry;
    for (size_t place = from; place < PLAIN_KEYS; place++) {
        if (!plain->has[place]) continue;
        assert_true(runs_seek(plain->runs, next, &entry));
        assert_int_equal(plain_place(&entry.key), place);
        assert_true(slice_equal(entry.value, plain_value(plain, place)));
        next = chunk_key_after(entry.key);
        if (--count == 0) return;
    }
    assert_false(runs_seek(plain->runs, next, &entry));
    assert_int_equal(plain->error, SQLITE_OK);
}

static bool plain_keeps(void *context, const struct chunk_key *key) {
    return plain_place(key) % ((const struct plain_runs *)context)->refused != 0;
}

static void plain_refuse(struct plain_runs *plain, size_t first, size_t last) {
    for (size_t place = first; place <= last; place++) plain->has[place] &= place % plain->refused != 0;
}

static int64_t plain_ask(const struct plain_runs *plain, const char *sql) {
    sqlite3_stmt *statement;
    assert_int_equal(sqlite3_prepare_v2(plain->db, sql, -1, &statement, NULL), SQLITE_OK);
    assert_int_equal(sqlite3_step(statement), SQLITE_ROW);
    int64_t answer = sqlite3_column_int64(statement, 0);
    (void)sqlite3_finalize(statement);
    return answer;
}

/* Merges go on during a sweep. */
static void plain_sweep(struct plain_runs *plain) {
    struct runs_place place = {0};
    while (runs_sweep(plain->runs, &place, (struct runs_sieve){plain_keeps, plain}))
        if (runs_is_merge_due(plain->runs)) runs_merge(plain->runs);
    plain_refuse(plain, 0, PLAIN_KEYS - 1);
}

static void entries_are_found_in_order_whatever_was_merged_sifted_or_reopened(void **state) {
    struct plain_runs *plain = *state;
    struct prng prng = seeded_prng();
    seeded_fill(&prng, plain->text, sizeof plain->text);
    for (unsigned round = 0; round < 600; round++) {
        size_t first = (size_t)prng_below(&prng, PLAIN_KEYS),
               last = first + prng_below(&prng, PLAIN_KEYS - first) / 8;
        uint64_t chance = prng_below(&prng, 100);
        for (uint64_t left = prng_below(&prng, chance % 5 == 0 ? 20000 : 100); left > 0; left--)
            plain_put(plain, (size_t)prng_below(&prng, PLAIN_KEYS));
        plain->refused = 1 + (size_t)prng_below(&prng, 3);
        if (round / 100 % 2 == 0 && runs_is_merge_due(plain->runs)) runs_merge(plain->runs);
        if (chance < 20) {
            runs_sift(plain->runs, plain_key(first), plain_key(last), (struct runs_sieve){plain_keeps, plain});
            plain_refuse(plain, first, last);
        }
        if (chance > 90) plain_reopen(plain);
        if (chance >= 40 && chance < 44) plain_sweep(plain);
        plain_expect(plain, (size_t)prng_below(&prng, PLAIN_KEYS), round % 50 == 0 ? PLAIN_KEYS : 30);
    }
    plain_expect(plain, 0, PLAIN_KEYS + 1);
}

static void an_entry_is_rewritten_only_a_few_times_while_the_runs_stay_few(void **state) {
    struct plain_runs *plain = *state;
    enum { FLUSHES = 256 };
    for (size_t flush = 0; flush < FLUSHES; flush++) {
        for (size_t place = flush; place < PLAIN_KEYS; place += FLUSHES) plain_put(plain, place);
        runs_flush(plain->runs);
        while (runs_is_merge_due(plain->runs)) runs_merge(plain->runs);
    }
    assert_in_range(plain_ask(plain, "SELECT count(DISTINCT run) FROM chunk"), 1, 12);
    /* A rewrite deletes a chunk and writes one. */
    assert_in_range(sqlite3_total_changes64(plain->db) / plain_ask(plain, "SELECT count(*) FROM chunk"), 1, 2 * 5);
    plain_expect(plain, 0, PLAIN_KEYS + 1);
}

static void many_steps_of_one_part_are_reported_as_a_crowd(void **state) {
    struct plain_runs *plain = *state;
    struct chunk_key key;
    for (int64_t part = 0; part < 3; part++)
        for (int64_t step = 0; step < PLAIN_CROWD - (part != 1); step++)
            runs_put(plain->runs, &(struct chunk_entry){.key = {7, part, step}});
    runs_flush(plain->runs);
    assert_true(runs_take_crowded(plain->runs, &key) && key.number == 7 && key.part == 1);
    assert_false(runs_take_crowded(plain->runs, &key));
}

static void a_damaged_chunk_is_a_failure_of_the_file(void **state) {
    static const char *const damages[] = {"bytes = substr(bytes, 1, 100)", "bytes = x'ff' || bytes", "bytes = NULL",
                                          "bytes = zeroblob(5000)",        "number = number + 1",    "run = -run"};
    for (size_t i = 0; i < sizeof damages / sizeof *damages; i++) {
        struct plain_runs *plain = *state;
        struct chunk_entry entry = {.key = CHUNK_KEY_FIRST};
        char *sql = sqlite3_mprintf("UPDATE chunk SET %s", damages[i]);
        for (size_t place = 0; place < 1000; place++) plain_put(plain, place);
        runs_flush(plain->runs);
        assert_int_equal(sqlite3_exec(plain->db, sql, NULL, NULL, NULL), SQLITE_OK);
        sqlite3_free(sql);
        plain_reopen(plain);
        while (runs_seek(plain->runs, chunk_key_after(entry.key), &entry)) continue;
        assert_int_equal(plain->error, SQLITE_CORRUPT);
        assert_int_equal(plain_close(state) + plain_open(state), 0);
    }
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(entries_are_found_in_order_whatever_was_merged_sifted_or_reopened, plain_open,
                                        plain_close),
        cmocka_unit_test_setup_teardown(an_entry_is_rewritten_only_a_few_times_while_the_runs_stay_few, plain_open,
                                        plain_close),
        cmocka_unit_test_setup_teardown(many_steps_of_one_part_are_reported_as_a_crowd, plain_open, plain_close),
        cmocka_unit_test_setup_teardown(a_damaged_chunk_is_a_failure_of_the_file, plain_open, plain_close),
    };
    return cmocka_run_group_tests_name("runs", tests, NULL, NULL);
}
