/* Tables of reports, as loggers and lists of indicators write them. */
#include "formats/exchange.h"

#include "../../tables/reader/fixture.h"

static struct blame blame;

static enum status table_test_read_text(const char *text) {
    char *copy = strdup(text);
    assert_non_null(copy);
    reports_free(&reports);
    enum status status = exchange_read_table(copy, strlen(text), &reports, &blame);
    free(copy);
    return status;
}

static void alarms_of_a_logger_become_reports(void **state) {
    static const char *const texts[] = {
        "time,sensor,alarm\n1790925600,gps-3,1\n1790926200,gps-3,0\n",
        ("Buoy log\n\nTimestamp;Sensor;Alarm;battery\n1790925600000;gps-3;ALARM;98\n2026-10-02 "
         "07:30;gps-3;ok;97\n;;;\nTotal;2;;\n"),
        "Sensor\tState\tDate\ngps-3\tseen\t02.10.2026 07:20\ngps-3\tnot seen\t2.10.2026 07:30:00\n",
    };
    (void)state;
    for (size_t i = 0; i < sizeof texts / sizeof texts[0]; i++) {
        if (table_test_read_text(texts[i]) != STATUS_OK) fail_msg("%s: %s", texts[i], blame.text);
        assert_int_equal(reports.count, 2);
        assert_int_equal(reports.list[0].kind, REPORT_SEEN);
        assert_int_equal(reports.list[1].kind, REPORT_NOT_SEEN);
        assert_true(reports.list[0].at_us == UINT64_C(1790925600000000));
        assert_true(text_is(reports.list[0].id, "gps-3/seen/1790925600"));
        assert_true(reports.list[0].is_unexplained);
    }
}

static void list_of_indicators_publishes_them(void **state) {
    (void)state;
    assert_int_equal(
        table_test_read_text(
            "\"id\",\"dateadded\",\"url\",\"threat\"\n\"3\",\"2026-10-02 07:20:00\",\"http://Shop.example\",\"x\"\n"),
        STATUS_OK);
    assert_int_equal(reports.list[0].kind, REPORT_PUBLISHED);
    assert_true(text_is(reports.list[0].subject, "http://shop.example/"));
    assert_true(text_is(reports.list[0].id, "unknown/published/1790925600#3"));
    assert_false(reports.list[0].is_unexplained);
    assert_int_equal(table_test_read_text("domain,observation,confidence,count\nshop.example,list 7,30,2\n"),
                     STATUS_OK);
    assert_true(text_is(reports.list[0].id, "list 7"));
    assert_int_equal(reports.list[0].confidence, 30);
    assert_int_equal(reports.list[0].count, 2);
    assert_int_equal(table_test_read_text("domain,count\nshop.example,\"1,300\"\n"), STATUS_OK);
    assert_int_equal(reports.list[0].count, 1300);
}

static void lists_to_be_blocked_are_taken(void **state) {
    (void)state;
    assert_int_equal(table_test_read_text("# Terms: see \"here\"\r\n#\r\n# id,dateadded,url,threat\r\n"
                                          "\"3\",\"2026-10-02 07:20:00\",\"http://Shop.example\",\"x\"\r\n"
                                          "# Number of entries: 1\r\n"),
                     STATUS_OK);
    assert_int_equal(reports.count, 1);
    assert_true(text_is(reports.list[0].subject, "http://shop.example/"));
    assert_int_equal(
        table_test_read_text("# blocked\n\nShop.example\n198.51.100.0/24 # a network\nhttp://a.example/#top\n"),
        STATUS_OK);
    assert_int_equal(reports_order(&reports, &blame.line), STATUS_OK);
    assert_int_equal(reports.count, 3);
    assert_true(text_is(reports.list[0].subject, "198.51.100.0/24") &&
                text_is(reports.list[1].subject, "http://a.example/#top"));
    assert_int_equal(reports.list[2].kind, REPORT_PUBLISHED);
    assert_int_equal(table_test_read_text("Shop.example\nand other words\n"), STATUS_MISSING);
}

static void wrong_rows_are_refused_by_line_and_reason(void **state) {
    static const struct {
        const char *text;
        enum status status;
        uint64_t line;
        const char *path;
    } rows[] = {
        {"time,sensor,alarm\n1,a,4.2\n", STATUS_BAD_VALUE, 2, "alarm"},
        {"time,sensor,alarm\n1/2/2026,a,1\n", STATUS_BAD_VALUE, 2, "time"},
        {"sensor,alarm,count\na,1,0\n", STATUS_BAD_VALUE, 2, "count"},
        {"sensor,alarm,count\na,1,\"1,30\"\n", STATUS_BAD_VALUE, 2, "count"},
        {"sensor,alarm,count\na,1,\"0,300\"\n", STATUS_BAD_VALUE, 2, "count"},
        {"sensor,alarm,confidence\na,1,150\n", STATUS_BAD_VALUE, 2, "confidence"},
        {"sensor,alarm\n\xff,1\n", STATUS_BAD_FORMAT, 2, "sensor"},
        {"sensor,time\na,1\n", STATUS_MISSING, 1, ""},
        {"a,b\n1,2\n", STATUS_MISSING, 1, ""},
        {"sensor,alarm\n", STATUS_NOT_FOUND, 0, ""},
        {"observation,alarm\na,1\na,0\n", STATUS_CONFLICT, 3, ""},
    };
    (void)state;
    for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
        enum status status = table_test_read_text(rows[i].text);
        bool has_line = blame.line == rows[i].line || (status == STATUS_CONFLICT && blame.line == 2);
        if (status != rows[i].status || !has_line || strcmp(blame.path, rows[i].path) != 0)
            fail_msg("%s: %s at %u %s: %s", rows[i].text, status_name(status), (unsigned)blame.line, blame.path,
                     blame.text);
    }
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_teardown(alarms_of_a_logger_become_reports, exchange_tear_down),
        cmocka_unit_test_teardown(list_of_indicators_publishes_them, exchange_tear_down),
        cmocka_unit_test_teardown(lists_to_be_blocked_are_taken, exchange_tear_down),
        cmocka_unit_test_teardown(wrong_rows_are_refused_by_line_and_reason, exchange_tear_down),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
