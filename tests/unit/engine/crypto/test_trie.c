/* The trie against the definition of its root, under random changes of keys that share long prefixes. */
#include "crypto/trie.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdlib.h>

#include <cmocka.h>

#include "base/num.h"
#include "crypto/sha256.h"
#include "seeded.h"

enum { TRIE_TEST_KEYS = 64, TRIE_TEST_ROUNDS = 300 };

struct trie_test {
    struct trie trie;
    struct pool pool;
    _Alignas(16) uint8_t region[TRIE_TEST_KEYS * TRIE_NODE_BYTES];
    struct trie_leaf leaves[TRIE_TEST_KEYS]; /* ascending */
    uint8_t values[TRIE_TEST_KEYS];          /* also the due time; 0: absent */
    uint64_t visited;
};

static struct slice trie_test_value(const struct trie_test *test, size_t i) { return slice_of(&test->values[i], 1); }

/* The six bits of a key's number, spread from the first bit to the last. */
static const uint8_t trie_test_bits[] = {0, 7, 8, 100, 254, 255};

// NOLINTNEXTLINE(misc-no-recursion): six deep.
static struct hash trie_test_root(const struct trie_test *test, uint32_t first, uint32_t depth) {
    struct hash hash = {{0}};
    uint8_t bytes[2 + 2 * HASH_BYTES] = {2};
    if (depth == sizeof trie_test_bits) {
        if (test->values[first] == 0) return hash;
        sha256_of(trie_test_value(test, first), &hash);
        memcpy(bytes + 1, test->leaves[first].key.bytes, HASH_BYTES);
        memcpy(bytes + 1 + HASH_BYTES, hash.bytes, HASH_BYTES);
        sha256_of(slice_of(bytes, sizeof bytes - 1), &hash);
        return hash;
    }
    struct hash left = trie_test_root(test, first, depth + 1);
    struct hash right = trie_test_root(test, first + (32u >> depth), depth + 1);
    if (hash_is_zero(&left) || hash_is_zero(&right)) return hash_is_zero(&left) ? right : left;
    bytes[0] = 3;
    bytes[1] = trie_test_bits[depth];
    memcpy(bytes + 2, left.bytes, HASH_BYTES);
    memcpy(bytes + 2 + HASH_BYTES, right.bytes, HASH_BYTES);
    sha256_of(slice_of(bytes, sizeof bytes), &hash);
    return hash;
}

/* The trie fills and empties in turn. */
static void trie_test_run(void (*check)(struct trie_test *test)) {
    struct trie_test test = {.visited = 0};
    struct prng prng = seeded_prng();
    pool_init(&test.pool, test.region, sizeof test.region);
    for (uint32_t i = 0; i < TRIE_TEST_KEYS; i++) {
        struct hash key = {{0}};
        for (uint32_t b = 0; b < sizeof trie_test_bits; b++)
            if (i & 32u >> b) key.bytes[trie_test_bits[b] / 8] |= (uint8_t)(0x80 >> trie_test_bits[b] % 8);
        test.leaves[i] = trie_leaf_new(&key);
    }
    for (uint32_t round = 0; round < TRIE_TEST_ROUNDS; round++) {
        check(&test);
        for (uint64_t changes = prng_below(&prng, 16); changes > 0; changes--) {
            size_t i = prng_below(&prng, TRIE_TEST_KEYS);
            uint8_t value = round % 100 < 40 ? (uint8_t)prng_below(&prng, 5) : 0;
            if (value == 0 && test.values[i] > 0) trie_remove(&test.trie, &test.pool, &test.leaves[i].key);
            test.values[i] = value;
            trie_leaf_set(&test.leaves[i], trie_test_value(&test, i), value);
            if (value > 0) trie_put(&test.trie, &test.pool, &test.leaves[i]);
        }
        trie_seal(&test.trie);
    }
}

static void trie_test_check_roots(struct trie_test *test) {
    struct trie_builder builder = {.count = 0};
    struct hash expected = trie_test_root(test, 0, 0), kept = trie_root(&test->trie), built;
    for (uint32_t i = 0; i < TRIE_TEST_KEYS; i++) {
        if (test->values[i] == 0) continue;
        const struct slice value = trie_test_value(test, i);
        assert_int_equal(trie_builder_add(&builder, &test->leaves[i].key, &value, 1), STATUS_OK);
        assert_int_equal(trie_builder_add(&builder, &test->leaves[i].key, &value, 1), STATUS_NOT_CANONICAL);
    }
    trie_builder_root(&builder, &built);
    assert_true(hash_equal(&kept, &expected) && hash_equal(&built, &expected));
    assert_int_equal(test->trie.count, builder.count);
}

static void a_root_depends_only_on_keys_and_values(void **state) {
    (void)state;
    trie_test_run(trie_test_check_roots);
}

static int trie_test_compare(const void *a, const void *b) { return hash_compare(a, b); }

/* The keys with a single bit make the deepest trie there is, and those with one bit missing its mirror image. */
static void leaves_in_runs_give_the_root_of_one_by_one(void **state) {
    (void)state;
    enum { KEYS = 2 * TRIE_KEY_BITS + 1000 };
    static struct trie_run run;
    static struct trie_leaf leaves[2][KEYS];
    static _Alignas(16) uint8_t region[2 * KEYS * TRIE_NODE_BYTES];
    static struct hash keys[KEYS];
    static struct slice values[KEYS];
    struct prng prng = seeded_prng();
    struct trie tries[2] = {0};
    struct trie_builder builder = {0};
    struct pool pool;
    pool_init(&pool, region, sizeof region);
    seeded_fill(&prng, (uint8_t *)keys, sizeof keys);
    for (size_t i = 0; i < (size_t)2 * TRIE_KEY_BITS; i++) {
        memset(keys[i].bytes, i % 2 == 0 ? 0 : 0xff, HASH_BYTES);
        keys[i].bytes[i / 16] ^= (uint8_t)(1 << i / 2 % 8);
    }
    qsort(keys, KEYS, sizeof keys[0], trie_test_compare);
    for (size_t i = 0; i < KEYS; i++) {
        values[i] = slice_of((uint8_t *)keys + i, (size_t)prng_below(&prng, 600));
        leaves[0][i] = leaves[1][i] = trie_leaf_new(&keys[i]);
        trie_leaf_set(&leaves[0][i], values[i], i);
        trie_run_add(&run, &leaves[1][i], values[i], i);
        for (size_t t = 0; t < 2; t++) trie_put(&tries[t], &pool, &leaves[t][i]);
    }
    trie_run_finish(&run);
    for (size_t at = 0, count; at < KEYS; at += count) {
        count = num_min_size(KEYS - at, (size_t)prng_below(&prng, TRIE_RUN_MAX + 1));
        assert_int_equal(trie_builder_add(&builder, keys + at, values + at, count), STATUS_OK);
    }
    for (size_t t = 0; t < 2; t++) trie_seal(&tries[t]);
    struct hash expected = trie_root(&tries[0]), in_runs = trie_root(&tries[1]), built;
    trie_builder_root(&builder, &built);
    assert_true(hash_equal(&in_runs, &expected) && hash_equal(&built, &expected));
    builder = (struct trie_builder){0};
    assert_int_equal(trie_builder_add(&builder, (struct hash[]){keys[1], keys[0]}, values, 2), STATUS_NOT_CANONICAL);
}

static void trie_test_check_proofs(struct trie_test *test) {
    struct hash root = trie_root(&test->trie);
    for (uint32_t i = 0; i < TRIE_TEST_KEYS; i++) {
        const struct hash *key = &test->leaves[i].key;
        struct trie_absence proof = {.path.count = 0};
        const struct trie_leaf *end = trie_prove(&test->trie, key, &proof.path);
        if (end != NULL) {
            proof.key = end->key;
            sha256_of(trie_test_value(test, (size_t)(end - test->leaves)), &proof.value);
        }
        assert_int_equal(trie_check_presence(&root, key, trie_test_value(test, i), &proof.path) == STATUS_OK,
                         test->values[i] > 0);
        assert_int_equal(trie_check_presence(&root, key, slice_of_text("x"), &proof.path), STATUS_BAD_PROOF);
        assert_int_equal(trie_check_absence(&root, key, &proof) == STATUS_OK, test->values[i] == 0);
        for (uint32_t bit = 1; bit < TRIE_TEST_KEYS; bit *= 2)
            if (test->values[i ^ bit] > 0)
                assert_int_equal(trie_check_absence(&root, &test->leaves[i ^ bit].key, &proof), STATUS_BAD_PROOF);
    }
}

static void paths_prove_presence_or_absence_but_never_both(void **state) {
    (void)state;
    trie_test_run(trie_test_check_proofs);
}

static bool trie_test_visit(void *context, struct trie_leaf *leaf) {
    struct trie_test *test = context;
    uint64_t bit = UINT64_C(1) << (leaf - test->leaves);
    assert_true(bit > test->visited);
    test->visited |= bit;
    return true;
}

static void trie_test_check_order(struct trie_test *test) {
    const struct trie_leaf *next = NULL;
    uint64_t due = 0, later = 0, earliest = TRIE_NEVER;
    for (uint32_t i = TRIE_TEST_KEYS; i-- > 0;) {
        assert_ptr_equal(trie_next(&test->trie, &test->leaves[i].key), next);
        test->visited = 0;
        trie_each_after(&test->trie, &test->leaves[i].key, trie_test_visit, test);
        assert_int_equal(test->visited, later);
        if (test->values[i] == 0) continue;
        later |= UINT64_C(1) << i;
        next = &test->leaves[i];
        if (test->values[i] <= 2) due |= UINT64_C(1) << i;
        if (test->values[i] < earliest) earliest = test->values[i];
    }
    assert_ptr_equal(trie_next(&test->trie, NULL), next);
    test->visited = 0;
    trie_each_after(&test->trie, NULL, trie_test_visit, test);
    assert_int_equal(test->visited, later);
    test->visited = 0;
    trie_each(&test->trie, 2, trie_test_visit, test);
    assert_int_equal(test->visited, due);
    assert_int_equal(trie_next_due_us(&test->trie), earliest);
}

static void next_and_due_leaves_come_in_key_order(void **state) {
    (void)state;
    trie_test_run(trie_test_check_order);
}

static void trie_test_check_build(struct trie_test *test) {
    static _Alignas(16) uint8_t region[2 * (TRIE_TEST_KEYS + 1) * TRIE_NODE_BYTES];
    struct trie_pending pending[TRIE_TEST_KEYS + 1];
    struct trie built = {.count = 0}, twice = {.count = 0};
    struct pool pool;
    size_t count = 0;
    pool_init(&pool, region, sizeof region);
    for (uint32_t i = 0; i < TRIE_TEST_KEYS; i++) {
        uint32_t scattered = i * 37 % TRIE_TEST_KEYS;
        if (test->values[scattered] > 0) pending[count++] = trie_pending_of(&test->leaves[scattered]);
    }
    assert_true(trie_build(&built, &pool, pending, count));
    trie_seal(&built);
    struct hash root = trie_root(&built), expected = trie_root(&test->trie);
    assert_true(hash_equal(&root, &expected) && built.count == count);
    if (count == 0) return;
    for (size_t i = 0; i <= count; i++) pending[i] = trie_pending_of(pending[i % count].leaf);
    assert_false(trie_build(&twice, &pool, pending, count + 1));
    assert_null(twice.top);
}

static void a_trie_built_at_once_has_the_same_root_and_refuses_a_key_twice(void **state) {
    (void)state;
    trie_test_run(trie_test_check_build);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_root_depends_only_on_keys_and_values),
        cmocka_unit_test(leaves_in_runs_give_the_root_of_one_by_one),
        cmocka_unit_test(paths_prove_presence_or_absence_but_never_both),
        cmocka_unit_test(a_trie_built_at_once_has_the_same_root_and_refuses_a_key_twice),
        cmocka_unit_test(next_and_due_leaves_come_in_key_order),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
