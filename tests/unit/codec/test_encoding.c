/* Encodings: the same text in each of them comes out the same, in pieces of any size. */
#include "codec/encoding.h"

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

/* As reader/tokens.c does: `piece` bytes of room at a time. */
static void decode_in_pieces(const uint8_t *data, size_t bytes, size_t piece) {
    struct encoding encoding = {ENCODING_UNKNOWN};
    char result[128];
    struct reader reader = reader_of(slice_of(data, bytes));
    size_t filled = 0;
    while (reader.bytes > 0) {
        struct writer writer = writer_of(result + filled, piece);
        assert_int_equal(encoding_decode(&encoding, &reader, &writer), STATUS_OK);
        assert_true(writer.bytes > 0);
        filled += writer.bytes;
    }
    assert_int_equal(filled, sizeof text - 1);
    assert_memory_equal(result, text, sizeof text - 1);
}

static void one_text_in_each_encoding_is_the_same(void **state) {
    uint8_t bytes[128] = "\xef\xbb\xbf";
    (void)state;
    for (size_t piece = ENCODING_CHARACTER_BYTES_MAX; piece < 64; piece++) {
        decode_in_pieces((const uint8_t *)text, sizeof text - 1, piece);
        memcpy(bytes, "\xef\xbb\xbf", 3);
        memcpy(bytes + 3, text, sizeof text - 1);
        decode_in_pieces(bytes, 3 + sizeof text - 1, piece);
        for (unsigned i = 0; i < 4; i++) decode_in_pieces(bytes, utf16(i & 1, i & 2, bytes), piece);
    }
}

static void half_characters_are_refused(void **state) {
    static const char *const bad[] = {"\xff\xfe{", "\xff\xfe\x3d\xd8", "\xff\xfe\x3d\xd8{\0", "\xff\xfe\x26\xdc"};
    static const size_t bytes[] = {3, 4, 6, 4};
    char result[16];
    size_t result_bytes;
    (void)state;
    for (size_t i = 0; i < 4; i++)
        assert_int_equal(encoding_decode_all(slice_of(bad[i], bytes[i]), result, sizeof result, &result_bytes),
                         STATUS_BAD_FORMAT);
}

static void text_that_does_not_fit_is_refused(void **state) {
    char result[8];
    size_t bytes;
    (void)state;
    assert_int_equal(encoding_decode_all(slice_of_text("12345678"), result, sizeof result, &bytes), STATUS_OK);
    assert_int_equal(encoding_decode_all(slice_of_text("123456789"), result, sizeof result, &bytes),
                     STATUS_TOO_LARGE);
    assert_int_equal(encoding_decode_all(slice_of_text(""), result, sizeof result, &bytes), STATUS_OK);
    assert_int_equal(bytes, 0);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(one_text_in_each_encoding_is_the_same),
        cmocka_unit_test(half_characters_are_refused),
        cmocka_unit_test(text_that_does_not_fit_is_refused),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
