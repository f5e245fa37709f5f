/* Text is checked a word at a time; no byte may hide behind its neighbour. */
#include "wire/field.h"

#include <setjmp.h>
#include <stdarg.h>

#include <cmocka.h>

static void any_two_bytes_at_any_place_then_only_printable_text_is_valid(void **state) {
    (void)state;
    uint8_t text[35];
    for (size_t at = 0; at + 1 < sizeof text; at++) {
        for (unsigned pair = 0; pair <= 0xffff; pair++) {
            memset(text, 'a', sizeof text);
            uint8_t a = text[at] = (uint8_t)(pair >> 8), b = text[at + 1] = (uint8_t)pair;
            bool is_ascii = a >= ' ' && a <= '~' && b >= ' ' && b <= '~';
            bool is_one_character = pair >= 0xc2a0 && a <= 0xdf && b >= 0x80 && b <= 0xbf;
            assert_int_equal(field_text_valid(slice_of(text, sizeof text), sizeof text),
                             is_ascii || is_one_character);
        }
    }
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(any_two_bytes_at_any_place_then_only_printable_text_is_valid)};
    return cmocka_run_group_tests_name("field", tests, NULL, NULL);
}
