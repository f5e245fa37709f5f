/* A page of a member's own reports is read without a tree, and may come from a newer member. */
#include "feeds/submit/own_page.h"

#include <inttypes.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>

#include <cmocka.h>

static const char PAGE[] =
    "{\"more\": {\"subjects\": [1, {\"next\": \"no\"}], \"x\": [[], null, true, -1.5e3]}, \"subjects\": [\n"
    "{\"subject\": \"a\\\"b\", \"question\": \"01\", \"exists\": true, \"reports\": [{\"tag\": \"ff\", \"age\": 7,"
    " \"ratios_quanta\": [-5, 6], \"then\": {\"age\": 1}}, {\"age\": 2, \"ratios_quanta\": [3]}]},\n"
    "{\"reports\": [], \"subject\": \"c\"}], \"next\": \"abc\", \"recovering\": false}";

static void own_page_test_note(struct text *seen, const struct own_page *page,
                               const struct own_page_subject *subject) {
    text_format(seen, "%.*s/%.*s/%d ", (int)subject->subject.bytes, (const char *)subject->subject.data,
                (int)subject->question.bytes, (const char *)subject->question.data, subject->exists);
    for (size_t i = subject->from; i < subject->to; i++) {
        const struct own_page_report *report = &page->reports[i];
        text_format(seen, "%.*s:%" PRId64 ":%" PRId64 " ", (int)report->tag.bytes, (const char *)report->tag.data,
                    report->age_s, report->ratio_quanta);
    }
}

/* `expected` has the reports and then the cursor; NULL for a page that is refused. */
static void own_page_test_read(struct slice page, const char *expected) {
    struct text copy = {0}, seen = {0};
    struct own_page read;
    text_put(&copy, page.data, page.bytes);
    struct json json = json_of((uint8_t *)copy.data, copy.bytes);
    enum status status = own_page_read(&json, &read);
    assert_int_equal(status == STATUS_OK, expected != NULL);
    if (status == STATUS_OK) {
        for (size_t i = 0; i < read.count; i++) own_page_test_note(&seen, &read, &read.subjects[i]);
        text_put(&seen, read.next.data, read.next.bytes);
        text_put(&seen, "", 1);
        assert_string_equal(seen.data, expected);
    }
    own_page_free(&read);
    text_free(&copy);
    text_free(&seen);
}

static void known_fields_are_read_and_others_skipped(void **state) {
    (void)state;
    own_page_test_read(slice_of_text(PAGE), "a\"b/01/1 ff:7:-5 :2:3 c//0 abc");
    own_page_test_read(slice_of_text("{\"subjects\": [], \"next\": null}"), "");
}

static void a_page_that_is_cut_or_malformed_is_refused(void **state) {
    (void)state;
    static const char *const bad[] = {"{\"subjects\": [{},]}",
                                      "{\"subjects\": {}}",
                                      "{\"a\" 1}",
                                      "{} {}",
                                      "{\"subjects\": [{\"reports\": [{\"age\": 1.5}]}]}",
                                      "{\"a\": [[[[[[[[[[[[[[[[[]]]]]]]]]]]]]]]]]}"};
    for (size_t bytes = 0; bytes < strlen(PAGE); bytes++) own_page_test_read(slice_of(PAGE, bytes), NULL);
    for (size_t i = 0; i < sizeof bad / sizeof bad[0]; i++) own_page_test_read(slice_of_text(bad[i]), NULL);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(known_fields_are_read_and_others_skipped),
        cmocka_unit_test(a_page_that_is_cut_or_malformed_is_refused),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
