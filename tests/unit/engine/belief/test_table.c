/* A table and its lazy clone, against a plain array. */
#include "belief/questions/table.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdlib.h>

#include <cmocka.h>

#include "base/prng.h"

enum { MIRROR_KEYS = 8000, MIRROR_BYTES = 1 << 20 };

struct mirror {
    _Alignas(16) uint8_t region[MIRROR_BYTES];
    struct pool pool;
    size_t charge;
    struct table table;
    uint32_t numbers[MIRROR_KEYS];
};

static struct mirror original, lazy, before;

static struct holder mirror_holder(struct mirror *mirror) { return (struct holder){&mirror->pool, &mirror->charge}; }

static void mirror_init(struct mirror *mirror) {
    memset(mirror, 0xff, sizeof *mirror);
    mirror->charge = 0;
    pool_init(&mirror->pool, mirror->region, MIRROR_BYTES);
    table_init(&mirror->table, sizeof(struct table_entry));
}

/* Adds or removes random keys. Only half of them are looked up first, since that fetches their slots. */
static void mirror_churn(struct mirror *mirror, struct prng prng, uint64_t steps) {
    const struct hash observation = {{0}};
    for (uint64_t i = 0; i < steps; i++) {
        uint32_t key = (uint32_t)prng_below(&prng, MIRROR_KEYS), *number = &mirror->numbers[key];
        if (i % 2 == 0) assert_int_equal(table_find(&mirror->table, &observation, key), *number);
        if (*number == TABLE_NONE) {
            assert_int_equal(table_reserve(&mirror->table, mirror_holder(mirror)), STATUS_OK);
            if (prng_chance(&prng, 7, 8)) *number = table_add(&mirror->table, &observation, key);
        } else {
            table_remove(&mirror->table, *number);
            *number = TABLE_NONE;
        }
    }
}

static void mirror_clone(void) {
    mirror_init(&lazy);
    table_clone(&original.table, mirror_holder(&lazy), &lazy.table);
    memcpy(lazy.numbers, original.numbers, sizeof lazy.numbers);
}

static void a_clone_behaves_as_its_original_and_leaves_it_alone(void **state) {
    (void)state;
    const char *given = getenv("SEED");
    unsigned long long seed = given != NULL ? strtoull(given, NULL, 10) : 1;
    struct prng prng = prng_seeded(seed);
    print_message("seed %llu\n", seed);
    for (int round = 0; round < 200; round++) {
        mirror_init(&original);
        mirror_churn(&original, prng_seeded(prng_next(&prng)), (uint64_t)round * (uint64_t)round / 4);
        memcpy(&before, &original, sizeof before);
        mirror_clone();
        uint64_t steps = prng_below(&prng, round % 2 == 0 ? 20 : 5000);
        mirror_churn(&lazy, prng, steps);
        size_t charge = lazy.charge;
        table_free(&lazy.table, mirror_holder(&lazy));
        assert_true(lazy.charge == 0 && lazy.pool.live == 0);
        assert_true(memcmp(before.region, original.region, MIRROR_BYTES) == 0);
        mirror_churn(&original, prng, steps);
        assert_int_equal(charge, original.charge);
        assert_memory_equal(lazy.numbers, original.numbers, sizeof lazy.numbers);
    }
}

static void a_clone_copies_only_the_entries_it_uses(void **state) {
    (void)state;
    mirror_init(&original);
    mirror_churn(&original, prng_seeded(1), 20000);
    mirror_clone();
    mirror_churn(&lazy, prng_seeded(2), 4);
    assert_true(lazy.pool.live < original.pool.live / 2);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_clone_behaves_as_its_original_and_leaves_it_alone),
        cmocka_unit_test(a_clone_copies_only_the_entries_it_uses),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
