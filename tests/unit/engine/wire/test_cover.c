/* Tests of wire/lists/cover.h. */
#include "wire/lists/cover.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>

#include <cmocka.h>

#include "cover_oracle.h"
#include "sample.h"

enum { COVER_TEST_TEXT_BYTES = 128 };

static void only_canonical_spellings_have_keys(void **state) {
    static const struct {
        const char *text;
        enum cover_kind kind;
    } rows[] = {
        {"192.0.2.1", COVER_ADDRESS},
        {"192.0.2.0/24", COVER_NETWORK},
        {"100.64.0.0/10", COVER_NETWORK},
        {"2001:db8::1", COVER_ADDRESS},
        {"::", COVER_ADDRESS},
        {"2400::/20", COVER_NETWORK},
        {"1:0:0:2::3", COVER_ADDRESS},
        {"a.example", COVER_NAME},
        {"_a.1.x-1", COVER_NAME},
        {"https://a.example/", COVER_URL},
        {"http://192.0.2.1/", COVER_URL},
        {"", COVER_NONE},
        {"0.0.0.0/0", COVER_NONE},
        {"100.0.0.0/9", COVER_NONE},
        {"2400::/19", COVER_NONE},
        {"192.0.2.1/24", COVER_NONE},
        {"192.0.2.1/32", COVER_NONE},
        {"192.0.2.01", COVER_NONE},
        {"192.0.2.256", COVER_NONE},
        {"192.0.2", COVER_NONE},
        {"192.0.2.0/024", COVER_NONE},
        {"192.0.2.0/65560", COVER_NONE},
        {"2001:DB8::1", COVER_NONE},
        {"2001:db8:0::1", COVER_NONE},
        {"1::2:0:0:0:3", COVER_NONE},
        {"1::2::3", COVER_NONE},
        {"com", COVER_NONE},
        {"A.example", COVER_NONE},
        {"a.example.", COVER_NONE},
        {".a.example", COVER_NONE},
        {"a..example", COVER_NONE},
        {"*.a.example", COVER_NONE},
        {"ftp://a.example/", COVER_NONE},
        {"http://", COVER_NONE},
    };
    struct cover_key key;
    (void)state;
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++)
        if (cover_key_of(slice_of_text(rows[i].text), &key) != rows[i].kind) fail_msg("%s", rows[i].text);
}

static void each_subject_has_the_next_wider_one_above_it(void **state) {
    static const char *const rows[][2] = {
        {"192.0.2.3", "192.0.2.2/31"},
        {"192.0.3.0/24", "192.0.2.0/23"},
        {"100.64.0.0/10", ""},
        {"2001:db8::1", "2001:db8::/127"},
        {"2400::/20", ""},
        {"a.b.example", "b.example"},
        {"b.example", ""},
        {"https://a.example:81/b.example", "a.example"},
        {"http://a.example?x", "a.example"},
        {"http://a.example:x@b.example/", ""},
        {"http://192.0.2.1/", ""},
        {"a@b.example", ""},
    };
    uint8_t bytes[SUBJECT_BYTES_MAX];
    (void)state;
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
        struct writer writer = writer_of(bytes, sizeof bytes);
        assert_int_equal(cover_above(slice_of_text(rows[i][0]), &writer), rows[i][1][0] != '\0');
        if (!slice_equal(writer_slice(&writer), slice_of_text(rows[i][1]))) fail_msg("%s", rows[i][0]);
    }
}

static void the_longest_url_fits_its_key_and_has_no_longer_twin(void **state) {
    char url[SUBJECT_BYTES_MAX + 1] = "http://";
    uint8_t bytes[SUBJECT_BYTES_MAX];
    struct writer writer = writer_of(bytes, sizeof bytes);
    (void)state;
    for (size_t at = 7; at < SUBJECT_BYTES_MAX; at++) url[at] = at >= 7 + 253 ? '/' : at % 2 == 1 ? 'a' : '.';
    assert_null(cover_oracle_check(slice_of_text(url), slice_of(url, SUBJECT_BYTES_MAX - 1)));
    assert_false(cover_twin(slice_of_text(url), &writer));
    assert_true(cover_twin(slice_of(url, SUBJECT_BYTES_MAX - 1), &writer));
    assert_int_equal(writer.bytes, SUBJECT_BYTES_MAX);
}

/* From few parts, so that two of them often contain each other. */
static struct slice cover_test_draw(struct prng *prng, uint32_t form, char text[COVER_TEST_TEXT_BYTES]) {
    static const char *const forms[][4] = {
        {"0", "1", "128", "255"}, {"0", "0", "2001", "ffff"}, {"a", "b", "ab", "example"}};
    const char *const *parts = forms[form < 2 ? form : 2];
    const uint64_t count = form == 0 ? 4 : form == 1 ? 8 : 1 + prng_below(prng, 4);
    struct writer writer = writer_of(text, COVER_TEST_TEXT_BYTES);
    if (form == 3) writer_put_text(&writer, prng_below(prng, 2) == 0 ? "http://" : "https://");
    for (uint64_t i = 0; i < count; i++) {
        if (i > 0) writer_put_u8(&writer, form == 1 ? ':' : '.');
        writer_put_text(&writer, parts[prng_below(prng, 4)]);
    }
    if (form != 2 && prng_below(prng, 2) == 0) {
        writer_put_u8(&writer, '/');
        writer_put_decimal(&writer, prng_below(prng, form == 1 ? 130 : 34));
    }
    return writer_slice(&writer);
}

static void keys_agree_with_subjects_and_prefixes(void **state) {
    struct prng prng = sample_prng();
    char first[COVER_TEST_TEXT_BYTES], second[COVER_TEST_TEXT_BYTES];
    (void)state;
    for (uint32_t i = 0; i < 8000; i++) {
        const struct slice a = cover_test_draw(&prng, i % 4, first);
        const struct slice b = cover_test_draw(&prng, (i + (i % 5 == 0)) % 4, second);
        const char *broken = cover_oracle_check(a, b);
        if (broken != NULL) fail_msg("%s: %.*s and %.*s", broken, (int)a.bytes, first, (int)b.bytes, second);
    }
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(only_canonical_spellings_have_keys),
        cmocka_unit_test(each_subject_has_the_next_wider_one_above_it),
        cmocka_unit_test(the_longest_url_fits_its_key_and_has_no_longer_twin),
        cmocka_unit_test(keys_agree_with_subjects_and_prefixes),
    };
    return cmocka_run_group_tests_name("cover", tests, NULL, NULL);
}
