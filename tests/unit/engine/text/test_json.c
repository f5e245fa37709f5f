/* The JSON reader, against RFC 8259's grammar and against jansson as an oracle: what one refuses the other refuses,
 * and what both take has the same strings and numbers. */
#include "text/json.h"

#include <inttypes.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

#include <cmocka.h>
#include <jansson.h>

#include "base/decimal.h"
#include "base/prng.h"

/* A form with one field of each kind. */
struct json_test_sample {
    struct slice text;
    struct slice number;
    bool flag;
    uint32_t list_count;
    struct slice list[8];
};

static enum status take_text(struct json *json, void *form) {
    return json_take_string(json, &((struct json_test_sample *)form)->text);
}

static enum status take_number(struct json *json, void *form) {
    return json_take_number(json, &((struct json_test_sample *)form)->number);
}

static enum status json_test_take_flag(struct json *json, void *form) {
    return json_take_bool(json, &((struct json_test_sample *)form)->flag);
}

static enum status take_list(struct json *json, void *form) {
    struct json_test_sample *sample = form;
    bool is_first = true;
    bool more;
    sample->list_count = 0;
    TRY(json_open_array(json));
    for (;;) {
        TRY(json_next_element(json, &is_first, &more));
        if (!more) return STATUS_OK;
        if (sample->list_count == 8) return STATUS_TOO_MANY;
        TRY(json_take_number(json, &sample->list[sample->list_count++]));
    }
}

static const struct json_field fields[] = {{"t", take_text, false, NULL},
                                           {"n", take_number, false, NULL},
                                           {"b", json_test_take_flag, false, NULL},
                                           {"l", take_list, false, NULL}};

static enum status read_sample(uint8_t *text, size_t bytes, struct json_test_sample *ret_sample,
                               struct refusal *ret_refusal) {
    struct json json = json_of(text, bytes);
    uint64_t present;
    *ret_sample = (struct json_test_sample){0};
    TRY(json_take_object(&json, fields, 4, ret_sample, &present, ret_refusal));
    return json_end(&json);
}

static enum status json_test_read_text(const char *text, struct json_test_sample *ret_sample) {
    static uint8_t copy[4096];
    struct refusal refusal;
    size_t bytes = strlen(text);
    assert_true(bytes < sizeof copy);
    memcpy(copy, text, bytes);
    return read_sample(copy, bytes, ret_sample, &refusal);
}

static void json_test_expect_text(const char *text, const char *expected) {
    struct json_test_sample sample;
    enum status status = json_test_read_text(text, &sample);
    if (status != STATUS_OK) print_error("%s: %s\n", text, status_name(status));
    assert_int_equal(status, STATUS_OK);
    assert_true(slice_equal(sample.text, slice_of_text(expected)));
}

static void json_test_refuse(const char *text, enum status expected) {
    struct json_test_sample sample;
    enum status status = json_test_read_text(text, &sample);
    if (status != expected) print_error("%s: %s\n", text, status_name(status));
    assert_int_equal(status, expected);
}

static void well_formed_text_then_its_values(void **state) {
    (void)state;
    struct json_test_sample sample;
    assert_int_equal(json_test_read_text(" {\t\"n\" : -0.5e+3 ,\r\n\"b\":true,\"l\":[ 1 , 2.0,\"3\" ]}\n", &sample),
                     STATUS_OK);
    assert_true(slice_equal(sample.number, slice_of_text("-0.5e+3")));
    assert_true(sample.flag);
    assert_int_equal(sample.list_count, 3);
    assert_true(slice_equal(sample.list[2], slice_of_text("3")));
    assert_int_equal(json_test_read_text("{}", &sample), STATUS_OK);
    assert_int_equal(json_test_read_text("{\"l\":[]}", &sample), STATUS_OK);
}

static void escapes_then_the_characters_they_stand_for(void **state) {
    (void)state;
    json_test_expect_text("{\"t\":\"\"}", "");
    json_test_expect_text("{\"t\":\"a\\\"\\\\\\/\\b\\f\\n\\r\\tz\"}", "a\"\\/\b\f\n\r\tz");
    json_test_expect_text("{\"t\":\"\\u0041\\u00e9\\u20AC\\ud83C\\uDF0d.\"}",
                          "A\xc3\xa9\xe2\x82\xac\xf0\x9f\x8c\x8d.");
    json_test_expect_text("{\"t\":\"\xc3\xa9\xe2\x82\xac\"}", "\xc3\xa9\xe2\x82\xac");
    json_test_expect_text("{\"\\u0074\":\"x\"}", "x");
}

static void ill_formed_strings_then_refused(void **state) {
    (void)state;
    static const char *const texts[] = {"{\"t\":\"\\ud83c\"}",
                                        "{\"t\":\"\\udf0d\"}",
                                        "{\"t\":\"\\ud83c\\u0041\"}",
                                        "{\"t\":\"\\u0000\"}",
                                        "{\"t\":\"\\u12g4\"}",
                                        "{\"t\":\"\\x41\"}",
                                        "{\"t\":\"a\nb\"}",
                                        "{\"t\":\"a\tb\"}",
                                        "{\"t\":\"\xff\"}",
                                        "{\"t\":\"\xc0\xaf\"}",
                                        "{\"t\":\"\xed\xa0\x80\"}",
                                        "{\"t\":\"abc}",
                                        "{\"t\":\"abc\\\"}",
                                        "{\"t\":\"\\",
                                        "{\"t\":'a'}"};
    for (size_t i = 0; i < sizeof texts / sizeof texts[0]; i++) json_test_refuse(texts[i], STATUS_BAD_FORMAT);
}

static void ill_formed_numbers_then_refused(void **state) {
    (void)state;
    static const char *const texts[] = {"{\"n\":01}",    "{\"n\":+1}",  "{\"n\":.5}",  "{\"n\":5.}", "{\"n\":1e}",
                                        "{\"n\":1e+}",   "{\"n\":0x1}", "{\"n\":1 2}", "{\"n\":-}",  "{\"n\":--1}",
                                        "{\"n\":1.2.3}", "{\"n\":}",    "{\"n\":1,}",  "{\"n\":bad}"};
    for (size_t i = 0; i < sizeof texts / sizeof texts[0]; i++) json_test_refuse(texts[i], STATUS_BAD_FORMAT);
    json_test_refuse("{\"n\":NaN}", STATUS_NOT_A_NUMBER);
    json_test_refuse("{\"n\":-Infinity}", STATUS_NOT_A_NUMBER);
    json_test_refuse("{\"n\":nan}", STATUS_NOT_A_NUMBER);
}

static void values_of_another_kind_then_named(void **state) {
    (void)state;
    json_test_refuse("{\"n\":null}", STATUS_BAD_TYPE);
    json_test_refuse("{\"n\":[1]}", STATUS_BAD_TYPE);
    json_test_refuse("{\"n\":{\"n\":1}}", STATUS_BAD_TYPE);
    json_test_refuse("{\"t\":1}", STATUS_BAD_TYPE);
    json_test_refuse("{\"b\":\"true\"}", STATUS_BAD_TYPE);
    json_test_refuse("{\"l\":[[1]]}", STATUS_BAD_TYPE);
    json_test_refuse("{\"l\":1}", STATUS_BAD_TYPE);
    json_test_refuse("[]", STATUS_BAD_TYPE);
    json_test_refuse("1", STATUS_BAD_TYPE);
    json_test_refuse("", STATUS_BAD_FORMAT);
    json_test_refuse("{", STATUS_BAD_FORMAT);
    json_test_refuse("{\"n\":1}}", STATUS_TRAILING_BYTES);
    json_test_refuse("{\"n\":1} x", STATUS_TRAILING_BYTES);
}

static void fields_unknown_or_twice_then_refused(void **state) {
    (void)state;
    json_test_refuse("{\"x\":1}", STATUS_BAD_VALUE);
    json_test_refuse("{\"n\":1,\"n\":1}", STATUS_DUPLICATE);
    json_test_refuse("{\"n\":1,\"\\u006e\":1}", STATUS_DUPLICATE);
    json_test_refuse("{n:1}", STATUS_BAD_FORMAT);
    json_test_refuse("{\"n\" 1}", STATUS_BAD_FORMAT);
    json_test_refuse("{,}", STATUS_BAD_FORMAT);
}

static void refusal_then_it_names_the_field(void **state) {
    (void)state;
    struct json_test_sample sample;
    struct refusal refusal;
    uint8_t text[] = "{\"evil\\u001b[31m\": 1}";
    assert_int_equal(read_sample(text, sizeof text - 1, &sample, &refusal), STATUS_BAD_VALUE);
    assert_string_equal(refusal.detail, "evil?[31m: there is no such field");
    uint8_t other[] = "{\"n\": null}";
    assert_int_equal(read_sample(other, sizeof other - 1, &sample, &refusal), STATUS_BAD_TYPE);
    assert_string_equal(refusal.detail, "n: the value has the wrong type");
}

/* --- jansson as the oracle --- */

static bool same_text(const json_t *value, struct slice text) {
    return json_is_string(value) && slice_equal(slice_of(json_string_value(value), json_string_length(value)), text);
}

/* Integers are compared exactly, reals as the nearest double of the text. */
static bool same_number(const json_t *value, struct slice text) {
    if (json_is_string(value)) return same_text(value, text);
    if (json_is_integer(value)) {
        int64_t number;
        return decimal_parse(text, 0, &number) == STATUS_OK && number == json_integer_value(value);
    }
    char copy[128];
    if (!json_is_real(value) || text.bytes >= sizeof copy) return false;
    memcpy(copy, text.data, text.bytes);
    copy[text.bytes] = '\0';
    return strtod(copy, NULL) == json_real_value(value);
}

static bool same_list(const json_t *list, const struct json_test_sample *sample) {
    if (json_array_size(list) != sample->list_count) return false;
    for (uint32_t i = 0; i < sample->list_count; i++) {
        if (!same_number(json_array_get(list, i), sample->list[i])) return false;
    }
    return true;
}

/* Whether jansson's object is one of the form: then it must be accepted, and only then. */
static bool is_of_form(json_t *root) {
    const char *key;
    json_t *value;
    if (!json_is_object(root)) return false;
    json_object_foreach(root, key, value) {
        bool is_number = json_is_number(value) || json_is_string(value);
        bool fits = (strcmp(key, "t") == 0 && json_is_string(value)) || (strcmp(key, "n") == 0 && is_number) ||
                    (strcmp(key, "b") == 0 && json_is_boolean(value)) ||
                    (strcmp(key, "l") == 0 && json_is_array(value) && json_array_size(value) <= 8);
        if (!fits) return false;
        for (size_t i = 0; strcmp(key, "l") == 0 && i < json_array_size(value); i++) {
            const json_t *element = json_array_get(value, i);
            if (!json_is_number(element) && !json_is_string(element)) return false;
        }
    }
    return true;
}

static bool same_sample(const json_t *root, const struct json_test_sample *sample) {
    const json_t *text = json_object_get(root, "t");
    const json_t *number = json_object_get(root, "n");
    const json_t *flag = json_object_get(root, "b");
    const json_t *list = json_object_get(root, "l");
    return (text == NULL || same_text(text, sample->text)) &&
           (number == NULL || same_number(number, sample->number)) &&
           (flag == NULL || json_is_true(flag) == sample->flag) && (list == NULL || same_list(list, sample));
}

/* jansson holds no integer beyond 64 bits and no real beyond a double; such numbers are judged later here. */
static bool is_range_error(const json_error_t *error) {
    return json_error_code(error) == json_error_numeric_overflow;
}

static size_t json_test_append(uint8_t *text, size_t bytes, const char *piece) {
    memcpy(text + bytes, piece, strlen(piece));
    return bytes + strlen(piece);
}

static const char *any_of(struct prng *prng, const char *const *pieces, size_t count) {
    return pieces[prng_below(prng, count)];
}
#define ANY_OF(prng, pieces) any_of(prng, pieces, sizeof(pieces) / sizeof(pieces)[0])

static size_t random_value(struct prng *prng, uint8_t *text, size_t bytes) {
    static const char *const values[] = {"\"\"",
                                         "\"abc\"",
                                         "\"\\u0041\\n\"",
                                         "\"\\ud83c\\udf0d\"",
                                         "\"\\ud83c\"",
                                         "\"\xc3\xa9\"",
                                         "\"\xff\"",
                                         "0",
                                         "-0",
                                         "12",
                                         "-1.5",
                                         "1e3",
                                         "1E-3",
                                         "0.1",
                                         "01",
                                         "1.",
                                         "9223372036854775807",
                                         "123456789012345678901234567890",
                                         "0.30000000000000004",
                                         "1e400",
                                         "true",
                                         "false",
                                         "null",
                                         "[]",
                                         "{}",
                                         "\"a\\qb\"",
                                         "[1,2,3]",
                                         "[1,\"2\"]",
                                         "[1,]",
                                         "[[1]]",
                                         "[1 2]",
                                         "\"0.5\"",
                                         "NaN",
                                         "\"a\x01\"",
                                         "tru",
                                         "truex",
                                         "-",
                                         "\"\\/\"",
                                         "[1,2,3,4,5,6,7,8,9]"};
    return json_test_append(text, bytes, ANY_OF(prng, values));
}

static size_t random_document(struct prng *prng, uint8_t *text) {
    static const char *const spaces[] = {"", "", "", " ", "\n", "\t \r\n"};
    static const char *const names[] = {"\"t\"", "\"n\"", "\"b\"", "\"l\"", "\"x\"", "\"\\u0074\"", "t"};
    static const char *const colons[] = {":", ":", ":", ":", ":", " : ", "", ";"};
    static const char *const commas[] = {",", ",", ",", ",", " ,\n", "", ",,"};
    static const char *const ends[] = {"}", "}", "}", "}", "}\n", "", ",}", "}}", "]"};
    size_t bytes = json_test_append(text, 0, ANY_OF(prng, spaces));
    bytes = json_test_append(text, bytes, "{");
    uint64_t count = prng_below(prng, 4);
    for (uint64_t i = 0; i < count; i++) {
        if (i > 0) bytes = json_test_append(text, bytes, ANY_OF(prng, commas));
        bytes = json_test_append(text, bytes, ANY_OF(prng, spaces));
        bytes = json_test_append(text, bytes, ANY_OF(prng, names));
        bytes = json_test_append(text, bytes, ANY_OF(prng, colons));
        bytes = random_value(prng, text, bytes);
        bytes = json_test_append(text, bytes, ANY_OF(prng, spaces));
    }
    bytes = json_test_append(text, bytes, ANY_OF(prng, ends));
    if (prng_chance(prng, 1, 8) && bytes > 0) text[prng_below(prng, bytes)] = (uint8_t)prng_next(prng);
    return bytes;
}

static void any_document_then_accepted_exactly_when_jansson_does(void **state) {
    (void)state;
    const char *given = getenv("SEED");
    uint64_t seed = given != NULL ? strtoull(given, NULL, 10) : 20260302;
    printf("SEED=%" PRIu64 "\n", seed);
    struct prng prng = prng_seeded(seed);
    unsigned accepted = 0;
    for (int i = 0; i < 60000; i++) {
        uint8_t text[1024];
        uint8_t copy[1024];
        struct json_test_sample sample;
        struct refusal refusal;
        json_error_t error;
        size_t bytes = random_document(&prng, text);
        memcpy(copy, text, bytes);
        json_t *root = json_loadb((const char *)text, bytes, JSON_REJECT_DUPLICATES, &error);
        bool takes = read_sample(copy, bytes, &sample, &refusal) == STATUS_OK;
        /* Jansson overlooks a NUL after a number, which JSON does not allow. */
        bool oracle_takes = root != NULL && is_of_form(root) && memchr(text, 0, bytes) == NULL;
        if (takes != oracle_takes && !(root == NULL && is_range_error(&error))) {
            print_error("document %.*s: here %d, jansson %d\n", (int)bytes, (const char *)text, takes, oracle_takes);
            fail();
        }
        if (takes && root != NULL) assert_true(same_sample(root, &sample));
        accepted += takes;
        json_decref(root);
    }
    assert_true(accepted > 1000);
}

static void any_byte_at_any_place_of_a_long_string_is_noticed(void **state) {
    (void)state;
    for (size_t at = 1; at <= 24; at++) {
        for (unsigned byte = 0; byte < 256; byte++) {
            uint8_t text[] = "\"nnnnnnnnnnnnnnnnnnnnnnnnn\"";
            struct json json = json_of(text, sizeof text - 1);
            struct slice taken = {NULL, 0};
            bool is_allowed = byte >= 0x20 && byte < 0x80;
            text[at] = (uint8_t)byte;
            assert_int_equal(json_take_string(&json, &taken), is_allowed ? STATUS_OK : STATUS_BAD_FORMAT);
            if (is_allowed) assert_int_equal(taken.bytes, byte == '"' ? at - 1 : byte == '\\' ? 24 : 25);
        }
    }
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(any_byte_at_any_place_of_a_long_string_is_noticed),
        cmocka_unit_test(well_formed_text_then_its_values),
        cmocka_unit_test(escapes_then_the_characters_they_stand_for),
        cmocka_unit_test(ill_formed_strings_then_refused),
        cmocka_unit_test(ill_formed_numbers_then_refused),
        cmocka_unit_test(values_of_another_kind_then_named),
        cmocka_unit_test(fields_unknown_or_twice_then_refused),
        cmocka_unit_test(refusal_then_it_names_the_field),
        cmocka_unit_test(any_document_then_accepted_exactly_when_jansson_does),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
