/* Two hashes at once against OpenSSL's one at a time. */
#include "crypto/sha256_pair.h"

#include "crypto/merkle.h"
#include "crypto/sha256.h"
#include "seeded.h"
#include "vectors.h"

enum { LONGEST = 520 }; /* past what is hashed at once */

static void any_two_lengths_then_the_hashes_of_each_alone(void **state) {
    (void)state;
    struct prng prng = seeded_prng();
    uint8_t texts[2][1 + LONGEST];
    struct hash alone[2][LONGEST], both[2];
    for (int i = 0; i < 2; i++) {
        seeded_fill(&prng, texts[i], sizeof texts[i]);
        texts[i][0] = 7;
        for (size_t bytes = 0; bytes < LONGEST; bytes++) sha256_of(slice_of(texts[i], 1 + bytes), &alone[i][bytes]);
    }
    for (size_t a = 0; a < LONGEST; a++) {
        for (size_t b = 0; b < LONGEST; b++) {
            sha256_pair(7, (struct slice[]){slice_of(texts[0] + 1, a), slice_of(texts[1] + 1, b)}, both);
            assert_true(hash_equal(&both[0], &alone[0][a]) && hash_equal(&both[1], &alone[1][b]));
            sha256_pair(SHA256_NO_PREFIX, (struct slice[]){slice_of(texts[0], 1 + a), slice_of(texts[1], 1 + b)},
                        both);
            assert_true(hash_equal(&both[0], &alone[0][a]) && hash_equal(&both[1], &alone[1][b]));
        }
    }
}

static void entries_in_runs_then_the_root_of_one_by_one(void **state) {
    (void)state;
    enum { ENTRIES = 7 * MERKLE_RUN_MAX + 3 };
    struct prng prng = seeded_prng();
    uint8_t text[ENTRIES + LONGEST];
    struct slice entries[ENTRIES];
    struct merkle_frontier plain = {0}, full_runs = {0};
    struct hash hash, expected;
    seeded_fill(&prng, text, sizeof text);
    for (size_t i = 0; i < ENTRIES; i++) {
        struct merkle_frontier runs = full_runs;
        size_t before = i % MERKLE_RUN_MAX;
        entries[i] = slice_of(text + i, (size_t)prng_below(&prng, LONGEST));
        merkle_leaf(entries[i], &hash);
        merkle_append(&plain, &hash);
        merkle_run_root(&entries[i - before], before + 1, &hash);
        merkle_append(&runs, &hash);
        merkle_frontier_root(&plain, &expected);
        merkle_frontier_root(&runs, &hash);
        assert_true(hash_equal(&hash, &expected));
        if (before + 1 == MERKLE_RUN_MAX) full_runs = runs;
    }
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(any_two_lengths_then_the_hashes_of_each_alone),
        cmocka_unit_test(entries_in_runs_then_the_root_of_one_by_one),
    };
    return cmocka_run_group_tests_name("sha256_pair", tests, NULL, NULL);
}
