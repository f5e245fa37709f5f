/* Runs against a plain array. */
#include "index/runs.h"

#include "../crypto/seeded.h"

enum {
    MODEL_NUMBERS = 6000,
    MODEL_PARTS = 3,
    MODEL_STEPS = 4,
    MODEL_KEYS = MODEL_NUMBERS * MODEL_PARTS * MODEL_STEPS
};
enum { MODEL_CROWD = 50 };

struct model {
    sqlite3 *db;
    int error;
    struct runs *runs;
    bool has[MODEL_KEYS];
    uint8_t text[2 * CHUNK_VALUE_BYTES_MAX];
    size_t refused; /* the sieve refuses the multiples of this */
};

/* Keys ascend with their places, from negative numbers on. */
static struct chunk_key model_key(size_t place) {
    int64_t at = (int64_t)place;
    return (struct chunk_key){(at / (MODEL_PARTS * MODEL_STEPS) - MODEL_NUMBERS / 2) * 1000,
                              at / MODEL_STEPS % MODEL_PARTS << 20, at % MODEL_STEPS};
}

static size_t model_place(const struct chunk_key *key) {
    return (size_t)(((key->number / 1000 + MODEL_NUMBERS / 2) * MODEL_PARTS + (key->part >> 20)) * MODEL_STEPS +
                    key->step);
}

static struct slice model_value(const struct model *model, size_t place) {
    return slice_of(model->text + place % CHUNK_VALUE_BYTES_MAX,
                    place % 97 == 0 ? CHUNK_VALUE_BYTES_MAX : place % 40);
}

static int model_open(void **state) {
    struct model *model = *state = test_calloc(1, sizeof *model);
    assert_int_equal(sqlite3_open(":memory:", &model->db), SQLITE_OK);
    model->runs = runs_open(model->db, &model->error, MODEL_CROWD);
    return model->error;
}

static int model_close(void **state) {
    struct model *model = *state;
    runs_close(model->runs);
    assert_int_equal(sqlite3_close(model->db), SQLITE_OK);
    test_free(model);
    return 0;
}

/* Also in the middle of a merge. */
static void model_reopen(struct model *model) {
    runs_flush(model->runs);
    runs_close(model->runs);
    model->runs = runs_open(model->db, &model->error, MODEL_CROWD);
}

static void model_put(struct model *model, size_t place) {
    model->has[place] = true;
    runs_put(model->runs, &(struct chunk_entry){model_key(place), model_value(model, place)});
}

static void model_expect(struct model *model, size_t from, size_t count) {
    struct chunk_key next = model_key(from);
    struct chunk_entry entry;
    for (size_t place = from; place < MODEL_KEYS; place++) {
        if (!model->has[place]) continue;
        assert_true(runs_seek(model->runs, next, &entry));
        assert_int_equal(model_place(&entry.key), place);
        assert_true(slice_equal(entry.value, model_value(model, place)));
        next = chunk_key_after(entry.key);
        if (--count == 0) return;
    }
    assert_false(runs_seek(model->runs, next, &entry));
    assert_int_equal(model->error, SQLITE_OK);
}

static bool model_keeps(void *context, const struct chunk_key *key) {
    return model_place(key) % ((const struct model *)context)->refused != 0;
}

static void model_refuse(struct model *model, size_t first, size_t last) {
    for (size_t place = first; place <= last; place++) model->has[place] &= place % model->refused != 0;
}

static int64_t model_ask(const struct model *model, const char *sql) {
    sqlite3_stmt *statement;
    assert_int_equal(sqlite3_prepare_v2(model->db, sql, -1, &statement, NULL), SQLITE_OK);
    assert_int_equal(sqlite3_step(statement), SQLITE_ROW);
    int64_t answer = sqlite3_column_int64(statement, 0);
    (void)sqlite3_finalize(statement);
    return answer;
}

/* Merges go on during a sweep. */
static void model_sweep(struct model *model) {
    struct runs_place place = {0};
    while (runs_sweep(model->runs, &place, (struct runs_sieve){model_keeps, model}))
        if (runs_is_merge_due(model->runs)) runs_merge(model->runs);
    model_refuse(model, 0, MODEL_KEYS - 1);
}

static void entries_are_found_in_order_whatever_was_merged_sifted_or_reopened(void **state) {
    struct model *model = *state;
    struct prng prng = seeded_prng();
    seeded_fill(&prng, model->text, sizeof model->text);
    for (unsigned round = 0; round < 600; round++) {
        size_t first = (size_t)prng_below(&prng, MODEL_KEYS),
               last = first + prng_below(&prng, MODEL_KEYS - first) / 8;
        uint64_t chance = prng_below(&prng, 100);
        for (uint64_t left = prng_below(&prng, chance % 5 == 0 ? 20000 : 100); left > 0; left--)
            model_put(model, (size_t)prng_below(&prng, MODEL_KEYS));
        model->refused = 1 + (size_t)prng_below(&prng, 3);
        if (round / 100 % 2 == 0 && runs_is_merge_due(model->runs)) runs_merge(model->runs);
        if (chance < 20) {
            runs_sift(model->runs, model_key(first), model_key(last), (struct runs_sieve){model_keeps, model});
            model_refuse(model, first, last);
        }
        if (chance > 90) model_reopen(model);
        if (chance >= 40 && chance < 44) model_sweep(model);
        model_expect(model, (size_t)prng_below(&prng, MODEL_KEYS), round % 50 == 0 ? MODEL_KEYS : 30);
    }
    model_expect(model, 0, MODEL_KEYS + 1);
}

static void an_entry_is_rewritten_only_a_few_times_while_the_runs_stay_few(void **state) {
    struct model *model = *state;
    enum { FLUSHES = 256 };
    for (size_t flush = 0; flush < FLUSHES; flush++) {
        for (size_t place = flush; place < MODEL_KEYS; place += FLUSHES) model_put(model, place);
        runs_flush(model->runs);
        while (runs_is_merge_due(model->runs)) runs_merge(model->runs);
    }
    assert_in_range(model_ask(model, "SELECT count(DISTINCT run) FROM chunk"), 1, 12);
    /* A rewrite deletes a chunk and writes one. */
    assert_in_range(sqlite3_total_changes64(model->db) / model_ask(model, "SELECT count(*) FROM chunk"), 1, 2 * 5);
    model_expect(model, 0, MODEL_KEYS + 1);
}

static void many_steps_of_one_part_are_reported_as_a_crowd(void **state) {
    struct model *model = *state;
    struct chunk_key key;
    for (int64_t part = 0; part < 3; part++)
        for (int64_t step = 0; step < MODEL_CROWD - (part != 1); step++)
            runs_put(model->runs, &(struct chunk_entry){.key = {7, part, step}});
    runs_flush(model->runs);
    assert_true(runs_take_crowded(model->runs, &key) && key.number == 7 && key.part == 1);
    assert_false(runs_take_crowded(model->runs, &key));
}

static void a_damaged_chunk_is_a_failure_of_the_file(void **state) {
    static const char *const damages[] = {"bytes = substr(bytes, 1, 100)", "bytes = x'ff' || bytes", "bytes = NULL",
                                          "bytes = zeroblob(5000)",        "number = number + 1",    "run = -run"};
    for (size_t i = 0; i < sizeof damages / sizeof *damages; i++) {
        struct model *model = *state;
        struct chunk_entry entry = {.key = CHUNK_KEY_FIRST};
        char *sql = sqlite3_mprintf("UPDATE chunk SET %s", damages[i]);
        for (size_t place = 0; place < 1000; place++) model_put(model, place);
        runs_flush(model->runs);
        assert_int_equal(sqlite3_exec(model->db, sql, NULL, NULL, NULL), SQLITE_OK);
        sqlite3_free(sql);
        model_reopen(model);
        while (runs_seek(model->runs, chunk_key_after(entry.key), &entry)) continue;
        assert_int_equal(model->error, SQLITE_CORRUPT);
        assert_int_equal(model_close(state) + model_open(state), 0);
    }
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(entries_are_found_in_order_whatever_was_merged_sifted_or_reopened, model_open,
                                        model_close),
        cmocka_unit_test_setup_teardown(an_entry_is_rewritten_only_a_few_times_while_the_runs_stay_few, model_open,
                                        model_close),
        cmocka_unit_test_setup_teardown(many_steps_of_one_part_are_reported_as_a_crowd, model_open, model_close),
        cmocka_unit_test_setup_teardown(a_damaged_chunk_is_a_failure_of_the_file, model_open, model_close),
    };
    return cmocka_run_group_tests_name("runs", tests, NULL, NULL);
}
