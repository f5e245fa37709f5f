/* Lines end where they do byte by byte, although they are scanned by words. */
#include "text/scan.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdlib.h>

#include <cmocka.h>

#include "../crypto/seeded.h"

static void lines_end_at_either_break(void **state) {
    static const char rare[] = "\n\r\t\v\f\x0e \x8a\x8d\xff";
    struct prng prng = seeded_prng();
    (void)state;
    for (size_t round = 0; round < 5000; round++) {
        uint8_t text[64];
        size_t bytes = prng_below(&prng, sizeof text + 1);
        for (size_t i = 0; i < bytes; i++)
            text[i] = (uint8_t)(prng_chance(&prng, 1, 1 + round % 12) ? rare[prng_below(&prng, sizeof rare)] : 'a');
        for (struct slice rest = slice_of(text, bytes); rest.bytes > 0;) {
            size_t from = bytes - rest.bytes, end = from;
            while (end < bytes && text[end] != '\n' && text[end] != '\r') end++;
            bool is_pair = end + 1 < bytes && text[end] == '\r' && text[end + 1] == '\n';
            assert_true(slice_equal(scan_line(&rest), scan_trim(slice_of(text + from, end - from))));
            assert_int_equal(bytes - rest.bytes, end + (end < bytes) + is_pair);
        }
    }
}

int main(void) {
    const struct CMUnitTest tests[] = {cmocka_unit_test(lines_end_at_either_break)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
