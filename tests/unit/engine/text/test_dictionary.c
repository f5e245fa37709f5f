/* A dictionary agrees with a table in which each text has its own place. */
#include "text/dictionary.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdlib.h>

#include <cmocka.h>

#include "../crypto/seeded.h"

enum { DICTIONARY_TEST_TEXTS = 40000, DICTIONARY_TEST_BYTES = 64 };

/* Texts of many lengths that differ in two bytes, which lie anywhere, or only in their number of zeros. */
static struct slice dictionary_test_text(uint32_t number, uint8_t ret_bytes[DICTIONARY_TEST_BYTES]) {
    size_t bytes = 2 + number % (DICTIONARY_TEST_BYTES - 1), at = number / 7 % (bytes - 1);
    memset(ret_bytes, 0, DICTIONARY_TEST_BYTES);
    if (number < DICTIONARY_TEST_BYTES) return slice_of(ret_bytes, number);
    ret_bytes[at] = (uint8_t)(1 + number % 255);
    ret_bytes[at + 1] = (uint8_t)(1 + number / 255);
    return slice_of(ret_bytes, bytes);
}

static void each_text_has_one_entry_in_the_order_of_arrival(void **state) {
    static uint32_t seen[DICTIONARY_TEST_TEXTS], order[DICTIONARY_TEST_TEXTS];
    uint8_t bytes[DICTIONARY_BATCH_MAX][DICTIONARY_TEST_BYTES];
    struct dictionary dictionary = {0};
    struct prng prng = seeded_prng();
    size_t distinct = 0;
    (void)state;
    assert_null(dictionary_find(&dictionary, slice_of_text("")));
    assert_null(dictionary_next(&dictionary, NULL));
    for (uint32_t round = 0; round < 2000; round++) {
        struct slice texts[DICTIONARY_BATCH_MAX];
        struct dictionary_entry *entries[DICTIONARY_BATCH_MAX];
        uint32_t numbers[DICTIONARY_BATCH_MAX];
        size_t count = prng_below(&prng, DICTIONARY_BATCH_MAX + 1);
        for (size_t i = 0; i < count; i++) {
            numbers[i] = (uint32_t)prng_below(&prng, round < 20 ? 16 * round + 16 : DICTIONARY_TEST_TEXTS);
            texts[i] = dictionary_test_text(numbers[i], bytes[i]);
        }
        dictionary_enter(&dictionary, texts, count, entries);
        for (size_t i = 0; i < count; i++) {
            if (seen[numbers[i]] == 0) order[distinct++] = numbers[i];
            assert_true(slice_equal(dictionary_text(entries[i]), texts[i]));
            assert_int_equal(entries[i]->value++, seen[numbers[i]]++);
        }
    }
    const struct dictionary_entry *entry = dictionary_next(&dictionary, NULL);
    for (size_t i = 0; i < distinct; i++, entry = dictionary_next(&dictionary, entry))
        assert_ptr_equal(dictionary_find(&dictionary, dictionary_test_text(order[i], bytes[0])), entry);
    assert_null(entry);
    assert_int_equal(dictionary.count, distinct);
    for (uint32_t number = 0; number < DICTIONARY_TEST_TEXTS; number++)
        assert_int_equal(dictionary_find(&dictionary, dictionary_test_text(number, bytes[0])) != NULL,
                         seen[number] > 0);
    dictionary_free(&dictionary);
}

/* Among so many, dozens of pairs share all that a slot holds of their hashes. */
static void texts_with_one_hash_stay_apart(void **state) {
    struct dictionary dictionary = {0};
    (void)state;
    for (uint32_t number = 0; number < 200000; number++) {
        struct slice text = slice_of(&number, sizeof number);
        struct dictionary_entry *entry;
        dictionary_enter(&dictionary, &text, 1, &entry);
        assert_int_equal(dictionary.count, number + 1);
    }
    dictionary_free(&dictionary);
}

int main(void) {
    const struct CMUnitTest tests[] = {cmocka_unit_test(each_text_has_one_entry_in_the_order_of_arrival),
                                       cmocka_unit_test(texts_with_one_hash_stay_apart)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
