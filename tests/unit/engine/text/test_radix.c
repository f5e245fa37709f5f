/* The radix sort gives the order of strcmp, and keeps equal texts in theirs. */
#include "text/radix.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#include "../crypto/seeded.h"

enum { RADIX_TEST_COUNT = 2000, RADIX_TEST_BYTES = 40 };

struct radix_test_row {
    const char *text;
    size_t place, unused;
};

static int radix_test_compare(const void *left, const void *right) {
    const struct radix_test_row *a = left, *b = right;
    int order = strcmp(a->text, b->text);
    return order != 0 ? order : (a->place > b->place) - (a->place < b->place);
}

static void texts_with_long_common_beginnings_are_sorted(void **state) {
    static char texts[RADIX_TEST_COUNT][RADIX_TEST_BYTES];
    static struct radix_test_row rows[RADIX_TEST_COUNT], expected[RADIX_TEST_COUNT];
    struct prng prng = seeded_prng();
    (void)state;
    for (size_t round = 0; round < 200; round++) {
        size_t count = round < 100 ? round : prng_below(&prng, RADIX_TEST_COUNT);
        uint64_t rarity = 1 + prng_below(&prng, 30);
        for (size_t i = 0; i < count; i++) {
            size_t bytes = prng_below(&prng, RADIX_TEST_BYTES);
            for (size_t at = 0; at < RADIX_TEST_BYTES; at++)
                texts[i][at] = (char)(prng_chance(&prng, 1, rarity) ? prng_between(&prng, 1, UINT8_MAX) : 'a');
            texts[i][bytes] = '\0';
            rows[i] = expected[i] = (struct radix_test_row){.text = texts[i], .place = i};
        }
        radix_sort_texts(rows, count, sizeof *rows);
        qsort(expected, count, sizeof *expected, radix_test_compare);
        for (size_t i = 0; i < count; i++) assert_int_equal(rows[i].place, expected[i].place);
    }
}

int main(void) {
    const struct CMUnitTest tests[] = {cmocka_unit_test(texts_with_long_common_beginnings_are_sorted)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
