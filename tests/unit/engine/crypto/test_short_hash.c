/* The hashes of tables in memory. */
#include "crypto/short_hash.h"

#include "vectors.h"

enum { SPREAD_SLOTS = 1024 };

/* Of the slots, how many are hit by as many words that differ only from bit `shift` on. */
static unsigned spread_of(const struct hash *key, unsigned shift) {
    bool is_hit[SPREAD_SLOTS] = {false};
    unsigned hit = 0;
    for (uint64_t i = 0; i < SPREAD_SLOTS; i++) {
        uint64_t slot = short_hash_of_digest(key, i << shift) % SPREAD_SLOTS;
        hit += !is_hit[slot];
        is_hit[slot] = true;
    }
    return hit;
}

static void digests_that_share_most_bits_spread_without_a_key(void **state) {
    (void)state;
    for (unsigned shift = 0; shift <= 54; shift += 6) {
        assert_true(spread_of(NULL, shift) > SPREAD_SLOTS / 8);
        assert_int_equal(spread_of(&(struct hash){{0}}, shift), spread_of(NULL, shift));
    }
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(digests_that_share_most_bits_spread_without_a_key),
    };
    return cmocka_run_group_tests_name("short hashes", tests, NULL, NULL);
}
