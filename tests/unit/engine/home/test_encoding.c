/* Encodings: the same text in each of them comes out the same. */
#include "home/encoding.h"

#include <setjmp.h>
#include <stdarg.h>

#include <cmocka.h>

static const char text[] = "{\"a\": \"Z\xc3\xbcrich \xe2\x82\xac \xf0\x9f\x90\xa6\"}";

/* By hand: each unit of UTF-16, as two bytes, the high one first. */
static const uint16_t units[] = {'{', '"', 'a', '"', ':',    ' ', '"',    'Z',    0xfc, 'r',
                                 'i', 'c', 'h', ' ', 0x20ac, ' ', 0xd83d, 0xdc26, '"',  '}'};
enum { UNITS = sizeof units / sizeof units[0] };

static size_t utf16(bool is_little, bool has_mark, uint8_t *ret_bytes) {
    size_t bytes = 0;
    for (size_t i = 0; i < UNITS + (size_t)has_mark; i++) {
        uint16_t unit = has_mark ? (i == 0 ? 0xfeff : units[i - 1]) : units[i];
        ret_bytes[bytes++] = (uint8_t)(is_little ? unit : unit >> 8);
        ret_bytes[bytes++] = (uint8_t)(is_little ? unit >> 8 : unit);
    }
    return bytes;
}

static void assert_decodes_to_the_text(uint8_t *file, size_t bytes) {
    assert_null(encoding_decode((char *)file, encoding_room(slice_of(file, bytes)), &bytes));
    assert_int_equal(bytes, sizeof text - 1);
    assert_memory_equal(file, text, bytes);
}

static void one_text_in_each_encoding_is_the_same(void **state) {
    uint8_t file[128];
    (void)state;
    for (size_t marks = 0; marks < 3; marks++) {
        memcpy(file, "\xef\xbb\xbf\xef\xbb\xbf", 7);
        memcpy(file + 3 * marks, text, sizeof text);
        assert_decodes_to_the_text(file, 3 * marks + sizeof text - 1);
    }
    assert_decodes_to_the_text(file, utf16(true, true, file));
    assert_decodes_to_the_text(file, utf16(false, true, file));
}

static void nothing_is_guessed_without_a_mark(void **state) {
    uint8_t file[128], before[128];
    size_t bytes = utf16(true, false, file);
    (void)state;
    assert_null(encoding_decode((char *)file, sizeof file, &bytes));
    assert_int_equal(bytes, utf16(true, false, before));
    assert_memory_equal(file, before, bytes);
}

static void a_mark_alone_is_empty_and_the_widest_text_fits_its_room(void **state) {
    char file[128] = "\xff\xfe";
    size_t bytes = 2;
    (void)state;
    assert_null(encoding_decode(file, bytes, &bytes));
    assert_int_equal(bytes, 0);
    memset(file, 0x4e, sizeof file);
    memcpy(file, "\xff\xfe", bytes = 2);
    bytes = 82;
    assert_null(encoding_decode(file, encoding_room(slice_of(file, bytes)), &bytes));
    assert_int_equal(bytes, 120);
}

static void a_refusal_names_the_encoding(void **state) {
    static const struct {
        const char file[16];
        size_t bytes;
        const char *says;
    } rows[] = {{"\xff\xfe{", 3, "UTF-16, but is damaged"},
                {"\xff\xfe\x3d\xd8", 4, "UTF-16, but is damaged"},
                {"\xff\xfe\x3d\xd8{\0", 6, "UTF-16, but is damaged"},
                {"\xff\xfe\x26\xdc", 4, "UTF-16, but is damaged"},
                {"\xff\xfeNNNNNN", 8, "UTF-16, and too long"},
                {"\xff\xfe\0\0{\0\0\0", 8, "UTF-32"},
                {"\0\0\xfe\xff\0\0\0{", 8, "UTF-32"}};
    (void)state;
    for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
        char file[16];
        size_t bytes = rows[i].bytes;
        const char *refusal = encoding_decode(memcpy(file, rows[i].file, sizeof file), bytes, &bytes);
        if (refusal == NULL || strstr(refusal, rows[i].says) == NULL) fail_msg("row %zu", i);
    }
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(one_text_in_each_encoding_is_the_same),
        cmocka_unit_test(nothing_is_guessed_without_a_mark),
        cmocka_unit_test(a_mark_alone_is_empty_and_the_widest_text_fits_its_room),
        cmocka_unit_test(a_refusal_names_the_encoding),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
