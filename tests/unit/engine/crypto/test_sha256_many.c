/* Every path that this processor has, against OpenSSL's one at a time. */
#include "crypto/sha256_many.h"

#include "crypto/merkle.h"
#include "crypto/sha256.h"
#include "seeded.h"
#include "vectors.h"

enum { LONGEST = 600 }; /* past what is hashed side by side */
enum { MOST = 50, PREFIX = 7 };

/* SHA256_PATHS stands for the choice of sha256_many. */
static void many_test_compare(enum sha256_path path, int prefix, const struct slice *messages, size_t count) {
    struct hash hashes[MOST + 1] = {0}, expected;
    if (path == SHA256_PATHS)
        sha256_many(prefix, messages, count, hashes);
    else
        sha256_many_on(path, prefix, messages, count, hashes);
    for (size_t i = 0; i < count; i++) {
        struct sha256 alone;
        sha256_begin(&alone);
        sha256_add(&alone, &(uint8_t){PREFIX}, prefix == PREFIX);
        sha256_add(&alone, messages[i].data, messages[i].bytes);
        sha256_end(&alone, &expected);
        assert_true(hash_equal(&hashes[i], &expected));
    }
    assert_true(hash_is_zero(&hashes[count]));
}

static void every_path_agrees_with_openssl_for_all_lengths_in_every_lane(void **state) {
    (void)state;
    struct prng prng = seeded_prng();
    uint8_t text[MOST + 2 * LONGEST];
    struct slice messages[MOST];
    seeded_fill(&prng, text, sizeof text);
    for (enum sha256_path path = 0; path < SHA256_PATHS; path++) {
        print_message("%s: %s\n", sha256_path_name(path),
                      sha256_path_exists(path) ? "tested" : "not on this processor");
        for (size_t bytes = 0; bytes < LONGEST && sha256_path_exists(path); bytes++) {
            for (size_t i = 0; i < 16; i++) messages[i] = slice_of(text + i, (bytes + 37 * i) % LONGEST);
            many_test_compare(path, PREFIX, messages, 16);
            many_test_compare(path, SHA256_NO_PREFIX, messages, 16);
        }
    }
}

static void any_number_of_messages_gets_its_own_hashes(void **state) {
    (void)state;
    struct prng prng = seeded_prng();
    uint8_t text[MOST + LONGEST];
    struct slice messages[MOST];
    seeded_fill(&prng, text, sizeof text);
    for (enum sha256_path path = 0; path <= SHA256_PATHS; path++) {
        for (size_t count = 0; count <= MOST && (path == SHA256_PATHS || sha256_path_exists(path)); count++) {
            for (size_t i = 0; i < MOST; i++)
                messages[i] = i % 9 == 4 ? slice_of(NULL, 0) : slice_of(text + i, (size_t)prng_below(&prng, LONGEST));
            many_test_compare(path, count % 2 == 0 ? PREFIX : SHA256_NO_PREFIX, messages, count);
        }
    }
}

static void entries_in_runs_then_the_root_of_one_by_one(void **state) {
    (void)state;
    enum { ENTRIES = 3 * MERKLE_RUN_MAX + 3 };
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
        cmocka_unit_test(every_path_agrees_with_openssl_for_all_lengths_in_every_lane),
        cmocka_unit_test(any_number_of_messages_gets_its_own_hashes),
        cmocka_unit_test(entries_in_runs_then_the_root_of_one_by_one),
    };
    return cmocka_run_group_tests_name("sha256_many", tests, NULL, NULL);
}
