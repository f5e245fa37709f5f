/* Sightings of MISP in each of their wrappings, and what is refused, with line and path. */
#include "formats/exchange.h"
#include "formats/intel/misp_value.h"

#include "../../tables/reader/fixture.h"

static struct tokens tokens;

static enum status misp_test_read(struct slice text) {
    reports_free(&reports);
    tokens_init(&tokens, text);
    return exchange_read_misp(&tokens, &reports);
}

static enum status misp_test_read_text(const char *text) { return misp_test_read(slice_of_text(text)); }

#define BODY                                                                                                         \
    "\"uuid\":\"s-1\",\"date_sighting\":\"1603642925\",\"type\":\"1\",\"org_id\":\"3\",\"attribute_uuid\":\"a-1\""

static void check_body(const char *source) {
    assert_int_equal(reports.count, 1);
    assert_int_equal(reports.list[0].kind, REPORT_FALSE_POSITIVE);
    assert_true(reports.list[0].at_us == UINT64_C(1603642925000000));
    assert_true(text_is(reports.list[0].id, "s-1"));
    assert_true(text_is(reports.list[0].subject, "a-1"));
    assert_true(text_is(reports.list[0].source, source));
}

static void sighting_is_found_in_every_wrapping(void **state) {
    static const char *const texts[] = {
        "{\"response\":[{\"Sighting\":{" BODY "}}]}",
        "[{\"Sighting\":{" BODY "}}]",
        "[{" BODY "}]",
        "{" BODY "}",
        "{\"Sighting\":[{" BODY "}]}",
        "{\"Sighting\":{" BODY "}}",
    };
    (void)state;
    for (size_t i = 0; i < sizeof texts / sizeof texts[0]; i++) {
        assert_int_equal(misp_test_read(slice_of_text(texts[i])), STATUS_OK);
        check_body("org-3");
    }
}

static void organisation_within_names_the_source(void **state) {
    (void)state;
    assert_int_equal(misp_test_read_text("[{\"Sighting\":{" BODY
                                         ",\"Organisation\":{\"name\":\"x\",\"uuid\":\"o-1\",\"id\":\"9\"}}}]"),
                     STATUS_OK);
    check_body("o-1");
}

static void example_becomes_three_reports(void **state) {
    struct slice text = file_text(EXAMPLES "/misp/sightings.json");
    (void)state;
    assert_int_equal(misp_test_read(text), STATUS_OK);
    assert_int_equal(reports.count, 3);
    assert_int_equal(reports.list[1].kind, REPORT_SEEN);
    assert_true(reports.list[2].before == 1); /* the second by the same organisation */
    assert_int_equal(reports.list[0].kind, REPORT_FALSE_POSITIVE);
    assert_true(text_is(reports.list[1].about, "94f6b3cd-e397-46e7-9297-c5e308a4b6a9"));
    assert_true(text_is(reports.list[1].subject, "login-harbor.example"));
    for (size_t bytes = 0; bytes + 2 < text.bytes; bytes++)
        assert_int_equal(misp_test_read(slice_of(text.data, bytes)), STATUS_TRUNCATED);
    free((void *)(uintptr_t)text.data);
}

/* An event as MISP exports it: sightings without an id, within the attribute that they are about, in any order. */
static void sighting_within_an_attribute_is_about_it_wherever_its_uuid_stands(void **state) {
    static const char *const texts[] = {
        "{\"Event\":{\"uuid\":\"e-1\",\"Attribute\":[{\"uuid\":\"a-7\",\"type\":\"AS\",\"value\":\"AS174\","
        "\"Sighting\":"
        "[{\"date_sighting\":\"10\",\"type\":\"0\",\"Organisation\":{\"uuid\":\"o-1\"}},"
        "{\"date_sighting\":\"20\",\"type\":\"2\",\"Organisation\":{\"uuid\":\"o-2\"}}]}]}}",
        "{\"Event\":{\"Attribute\":[{\"Sighting\":"
        "[{\"date_sighting\":10,\"type\":0,\"Organisation\":{\"uuid\":\"o-1\"}},"
        "{\"Organisation\":{\"uuid\":\"o-2\"},\"date_sighting\":20,\"type\":2}],"
        "\"value\":\"AS174\",\"type\":\"AS\",\"uuid\":\"a-7\"}],\"uuid\":\"e-1\"}}",
    };
    (void)state;
    for (size_t i = 0; i < 2; i++) {
        assert_int_equal(misp_test_read_text(texts[i]), STATUS_OK);
        assert_int_equal(reports.count, 2);
        assert_true(text_is(reports.list[0].about, "a-7") && text_is(reports.list[1].about, "a-7"));
        assert_true(text_is(reports.list[0].subject, "[autonomous-system:number = '174']"));
        assert_true(text_is(reports.list[0].source, "o-1") && text_is(reports.list[1].source, "o-2"));
        assert_int_equal(reports.list[1].kind, REPORT_EXPIRED);
        assert_int_equal(reports.list[0].id.bytes, 32);
        assert_false(
            slice_equal(reports_text(&reports, reports.list[0].id), reports_text(&reports, reports.list[1].id)));
    }
}

static void attribute_within_a_sighting_names_the_subject(void **state) {
    (void)state;
    assert_int_equal(
        misp_test_read_text("{\"response\":[{\"Sighting\":{\"id\":\"4\",\"date_sighting\":\"10\",\"type\":\"0\","
                            "\"Attribute\":{\"uuid\":\"a-9\",\"type\":\"domain\",\"value\":\"x.example\"}}}]}"),
        STATUS_OK);
    assert_true(text_is(reports.list[0].about, "a-9"));
    assert_true(text_is(reports.list[0].subject, "x.example"));
    assert_true(text_is(reports.list[0].id, "misp-4"));
    assert_true(text_is(reports.list[0].source, "unknown"));
}

#define ATTRIBUTE "\"uuid\":\"a-1\",\"type\":\"domain\",\"value\":\"Shop.example\",\"timestamp\":\"100\""
#define SEEN                                                                                                         \
    "\"Sighting\":[{\"uuid\":\"s-1\",\"date_sighting\":\"10\",\"type\":\"0\"},{\"uuid\":\"s-2\",\"date_sighting\":"  \
    "\"10\",\"type\":\"1\"}]"

static void event_publishes_its_indicators_and_nothing_else(void **state) {
    (void)state;
    assert_int_equal(misp_test_read_text("{\"response\":[{\"Event\":{\"Object\":[{\"Attribute\":[{" ATTRIBUTE
                                         ",\"to_ids\":true," SEEN "}]}],"
                                         "\"Orgc\":{\"uuid\":\"o-1\"}}}]}"),
                     STATUS_OK);
    assert_int_equal(reports.count, 3);
    assert_int_equal(reports.list[0].kind, REPORT_PUBLISHED);
    assert_true(text_is(reports.list[0].source, "o-1") && text_is(reports.list[0].id, "a-1"));
    assert_true(text_is(reports.list[2].subject, "shop.example") && reports.list[0].at_us == 100000000);
    /* Context: that it was seen says nothing, that it was a mistake does. */
    assert_int_equal(misp_test_read_text("{\"Event\":{\"Attribute\":[{" ATTRIBUTE ",\"to_ids\":false," SEEN "}]}}"),
                     STATUS_OK);
    assert_int_equal(reports.count, 2);
    assert_true(reports.list[0].kind == REPORT_FALSE_POSITIVE || reports.list[0].is_withdrawn);
    assert_true(reports.list[1].kind == REPORT_FALSE_POSITIVE || reports.list[1].is_withdrawn);
    assert_int_equal(misp_test_read_text("{\"Attribute\":{" ATTRIBUTE ",\"to_ids\":\"1\",\"deleted\":\"1\"}}"),
                     STATUS_OK);
    assert_true(reports.list[0].is_withdrawn);
}

static void tags_of_event_and_attribute_keep_reports_back(void **state) {
    (void)state;
    assert_int_equal(misp_test_read_text("{\"Event\":{\"Attribute\":[{" ATTRIBUTE
                                         ",\"to_ids\":true}],\"Tag\":[{\"name\":\"tlp:red\"}]}}"),
                     STATUS_OK);
    assert_int_equal(reports.kept_back[MARKING_RED], 1);
    assert_int_equal(misp_test_read_text("{\"Event\":{\"Attribute\":[{\"Tag\":[{\"name\":\"tlp:amber\"}]," ATTRIBUTE
                                         ",\"to_ids\":true}]}}"),
                     STATUS_OK);
    assert_int_equal(reports.kept_back[MARKING_AMBER], 1);
    assert_int_equal(
        misp_test_read_text("{\"Event\":{\"distribution\":\"0\",\"Attribute\":[{" ATTRIBUTE ",\"to_ids\":true}]}}"),
        STATUS_OK);
    assert_int_equal(reports.kept_back[MARKING_AMBER_STRICT], 1);
    assert_int_equal(
        misp_test_read_text(
            "{\"Event\":{\"distribution\":\"3\",\"Tag\":[{\"name\":\"tlp:green\"}],\"Attribute\":[{" ATTRIBUTE
            ",\"to_ids\":true}]}}"),
        STATUS_OK);
    assert_int_equal(reports.count, 1);
}

static void types_say_what_a_value_is(void **state) {
    static const char *const rows[][3] = {
        {"ip-dst|port", "198.51.100.7|443", "198.51.100.7"},
        {"domain|ip", "shop.example|198.51.100.7", "shop.example"},
        {"filename|sha1", "a|DA39A3EE5E6B4B0D3255BFEF95601890AFD80709", "da39a3ee5e6b4b0d3255bfef95601890afd80709"},
        {"filename", "readme.md", "[file:name = 'readme.md']"},
        {"url", "shop.example/a", "[url:value = 'shop.example/a']"},
        {"phone-number", "5551234", "[x-misp-phone-number:value = '5551234']"},
        {"", "shop.example|198.51.100.7", "shop.example"},
        {"", "a.exe|d41d8cd98f00b204e9800998ecf8427e", "d41d8cd98f00b204e9800998ecf8427e"},
    };
    struct subject subject;
    (void)state;
    for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
        misp_value_subject(slice_of_text(rows[i][0]), slice_of_text(rows[i][1]), &subject);
        assert_string_equal(subject.text, rows[i][2]);
    }
}

static void same_sighting_in_two_places_counts_once(void **state) {
    (void)state;
    assert_int_equal(misp_test_read_text("[{" BODY "},{\"Sighting\":{" BODY "}}]"), STATUS_OK);
    assert_int_equal(reports.count, 1);
    assert_int_equal(misp_test_read_text("[{" BODY
                                         "},\n{\"uuid\":\"s-1\",\"date_sighting\":\"1603642925\",\"type\":\"0\","
                                         "\"org_id\":\"3\",\"attribute_uuid\":\"a-1\"}]"),
                     STATUS_CONFLICT);
}

static void what_is_wrong_is_refused_with_line_and_path(void **state) {
#define FIELDS(type, date) "\"uuid\":\"s\",\"attribute_uuid\":\"a\",\"type\":" type ",\"date_sighting\":" date
    static const struct {
        const char *text;
        enum status status;
        const char *path;
        uint64_t line;
    } rows[] = {
        {"[\n{\"Sighting\":{" FIELDS("\"3\"", "1") "}}]", STATUS_BAD_VALUE, "[0].Sighting.type", 2},
        {"[{\"Sighting\":{" FIELDS("3", "1") "}}]", STATUS_BAD_VALUE, "[0].Sighting.type", 1},
        {"[{\"Sighting\":{" FIELDS("-1", "1") "}}]", STATUS_BAD_VALUE, "[0].Sighting.type", 1},
        {"[{\"Sighting\":{" FIELDS("\"00\"", "1") "}}]", STATUS_BAD_VALUE, "[0].Sighting.type", 1},
        {"[{\"Sighting\":{" FIELDS("\"\"", "1") "}}]", STATUS_BAD_VALUE, "[0].Sighting.type", 1},
        {"[{\"Sighting\":{" FIELDS("\"seen\"", "1") "}}]", STATUS_BAD_VALUE, "[0].Sighting.type", 1},
        {"[{\"Sighting\":{" FIELDS("true", "1") "}}]", STATUS_BAD_TYPE, "[0].Sighting.type", 1},
        {"[{\"Sighting\":{" FIELDS("null", "1") "}}]", STATUS_BAD_TYPE, "[0].Sighting.type", 1},
        {"[{\"Sighting\":{" FIELDS("[0]", "1") "}}]", STATUS_BAD_TYPE, "[0].Sighting.type", 1},
        {"[{\"Sighting\":{" FIELDS("{}", "1") "}}]", STATUS_BAD_TYPE, "[0].Sighting.type", 1},
        {"[{\"Sighting\":{" FIELDS("0", "\"soon\"") "}}]", STATUS_BAD_VALUE, "[0].Sighting.date_sighting", 1},
        {"[{\"Sighting\":{" FIELDS("0", "-1") "}}]", STATUS_BAD_VALUE, "[0].Sighting.date_sighting", 1},
        {"[{\"Sighting\":{" FIELDS("0", "9223372036854775808") "}}]", STATUS_BAD_VALUE, "[0].Sighting.date_sighting",
         1},
        {"[{\"Sighting\":{" FIELDS("0", "1e9") "}}]", STATUS_BAD_VALUE, "[0].Sighting.date_sighting", 1},
        {"[{\"Sighting\":{" FIELDS("0", "{}") "}}]", STATUS_BAD_TYPE, "[0].Sighting.date_sighting", 1},
        {"[{\"Sighting\":{" FIELDS("0", "null") "}}]", STATUS_BAD_TYPE, "[0].Sighting.date_sighting", 1},
        {"[{\"Sighting\":{\"type\":\"0\"}}]", STATUS_MISSING, "[0].Sighting", 1},
        {"[{\"Sighting\":{\"date_sighting\":\"0\"}}]", STATUS_MISSING, "[0].Sighting", 1},
        {"[{\"Sighting\":{\"type\":\"0\",\"date_sighting\":\"0\"}}]", STATUS_MISSING, "[0].Sighting", 1},
        {"[{\"Sighting\":{\"uuid\":\"a\\u0007\",\"type\":\"0\",\"date_sighting\":\"0\"}}]", STATUS_BAD_FORMAT,
         "[0].Sighting.uuid", 1},
        {"{\"Sighting\":7}", STATUS_BAD_TYPE, "Sighting", 1},
        {"{\"Sighting\":[\"x\"]}", STATUS_BAD_TYPE, "Sighting[0]", 1},
        {"{\"Sighting\":null}", STATUS_BAD_TYPE, "Sighting", 1},
        {"{\"Attribute\":[{\"Sighting\":[{\"type\":\"0\",\"date_sighting\":\"0\"}]}]}", STATUS_MISSING,
         "Attribute[0]", 1},
        {"{\"Sighting\":[]}", STATUS_NOT_FOUND, "", 0},
        {"[]", STATUS_NOT_FOUND, "", 0},
        {"{\"response\":{}}", STATUS_NOT_FOUND, "", 0},
        {"\"x\"", STATUS_BAD_TYPE, "", 1},
        {"[{\"Sighting\":{" FIELDS("0", "1") ",\"type\":1}}]", STATUS_DUPLICATE, "[0].Sighting.type", 1},
        {"[{\"Sighting\":{" FIELDS("0", "1") "}}", STATUS_TRUNCATED, "[0]", 1},
        {"[{\"x\":\"\\udfff\"}]", STATUS_BAD_FORMAT, "[0].x", 1},
        {"[{\"x\":\"\xe2\x28\xa1\"}]", STATUS_BAD_FORMAT, "[0].x", 1},
    };
    (void)state;
    for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
        enum status status = misp_test_read_text(rows[i].text);
        if (status != rows[i].status || strcmp(tokens.blame.path, rows[i].path) != 0 ||
            tokens.blame.line != rows[i].line)
            fail_msg("%s: %s at %s: %s", rows[i].text, status_name(status), tokens.blame.path, tokens.blame.text);
    }
}

static void restriction_holds_wherever_it_stands(void **state) {
#define DOMAIN  "\"uuid\":\"a-1\",\"type\":\"domain\",\"value\":\"a.example\",\"to_ids\":true"
#define RED_TAG "\"Tag\":[{\"name\":\"tlp:red\"}]"
    static const char *const texts[] = {
        "{\"Attribute\":[{" DOMAIN "}]," RED_TAG "}",
        "{\"Attribute\":[{" DOMAIN ",\"distribution\":\"0\"}]}",
        "{\"Attribute\":[{" DOMAIN ",\"distribution\":4}]}",
        "{\"Attribute\":[{" DOMAIN ",\"Event\":{" RED_TAG "}}]}",
        "{\"Attribute\":[{" DOMAIN ",\"Object\":{\"distribution\":\"0\"}}]}",
        "{\"Event\":{\"Object\":[{\"distribution\":\"0\",\"Attribute\":[{" DOMAIN "}]}]}}",
        "[{\"Attribute\":{" DOMAIN "," RED_TAG "}},{\"Sighting\":{" BODY "}}]",
    };
    (void)state;
    for (size_t i = 0; i < sizeof texts / sizeof texts[0]; i++)
        if (misp_test_read_text(texts[i]) != STATUS_OK || reports.count != 0) fail_msg("%s", texts[i]);
    assert_int_equal(misp_test_read_text("{\"Event\":{\"Attribute\":[{" RED_TAG "},{" DOMAIN "}]}}"), STATUS_OK);
    assert_int_equal(reports.count, 1);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_teardown(restriction_holds_wherever_it_stands, exchange_tear_down),
        cmocka_unit_test_teardown(sighting_is_found_in_every_wrapping, exchange_tear_down),
        cmocka_unit_test_teardown(organisation_within_names_the_source, exchange_tear_down),
        cmocka_unit_test_teardown(example_becomes_three_reports, exchange_tear_down),
        cmocka_unit_test_teardown(sighting_within_an_attribute_is_about_it_wherever_its_uuid_stands,
                                  exchange_tear_down),
        cmocka_unit_test_teardown(attribute_within_a_sighting_names_the_subject, exchange_tear_down),
        cmocka_unit_test_teardown(event_publishes_its_indicators_and_nothing_else, exchange_tear_down),
        cmocka_unit_test_teardown(tags_of_event_and_attribute_keep_reports_back, exchange_tear_down),
        cmocka_unit_test(types_say_what_a_value_is),
        cmocka_unit_test_teardown(same_sighting_in_two_places_counts_once, exchange_tear_down),
        cmocka_unit_test_teardown(what_is_wrong_is_refused_with_line_and_path, exchange_tear_down),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
