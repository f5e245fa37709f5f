/* The files of loggers, as readings of a series. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>

#include <cmocka.h>

#include "codec/rfc3339.h"
#include "reader/evidence/evidence_row.h"
#include "reader/evidence/upload.h"
#include "reader/field/amount.h"
#include "reader/field/unit.h"
#include "reader/sniff.h"

#define NOW_US UINT64_C(1772366400000000) /* 2026-03-01 12:00 */

static struct upload_reading reading;
static struct guide guide;
static const char *unit = "°C", *subject;

static void readings_test_put(FILE *out, const struct upload *upload) {
    for (size_t i = 0; i < upload->count; i++) {
        char time[RFC3339_BYTES];
        size_t begin = upload_begin(upload, i);
        json_t *line = json_loadb(upload->text + begin, upload->lines[i].end - begin, 0, NULL);
        assert_string_equal(json_string_value(json_object_get(line, "topic")), "t");
        (void)rfc3339_put((uint64_t)json_integer_value(json_object_get(line, "observed_at")), RFC3339_SECONDS, time);
        (void)fprintf(out, "%s=%s@%.11s ", json_string_value(json_object_get(line, "subject")),
                      json_string_value(json_object_get(line, "value")), time + strlen("2026-"));
        json_decref(line);
    }
}

/* `expected` is "SUBJECT=VALUE@MM-DDThh:mm ...", or "!" and a part of the refusal. Clears the options. */
static void readings_test_read(const char *text, const char *expected) {
    char copy[2048], got[2048] = "";
    struct upload upload;
    struct blame blame = {0};
    json_t *topic = json_pack("{s:s,s:{s:s,s:i}}", "topic", "t", "number", "unit", unit, "decimals", 1);
    reading = (struct upload_reading){
        .topic = topic, .subject = subject, .certain = "0.9", .guide = &guide, .now_us = NOW_US};
    (void)snprintf(copy, sizeof copy, "%s", text);
    enum status status = sniff_format(slice_of_text(text)) == SNIFFED_TABLE
                             ? upload_from_csv(copy, strlen(copy), &reading, &upload, &blame)
                             : upload_from_json(copy, strlen(copy), &reading, &upload, &blame);
    FILE *out = fmemopen(got, sizeof got, "w");
    if (status == STATUS_OK) readings_test_put(out, &upload);
    assert_int_equal(fclose(out), 0);
    upload_free(&upload);
    json_decref(topic);
    guide = (struct guide){0};
    unit = "°C";
    subject = NULL;
    bool is_right = *expected == '!' ? status != STATUS_OK && strstr(blame.text, expected + 1) != NULL
                                     : status == STATUS_OK && strcmp(got, expected) == 0;
    if (!is_right) fail_msg("%s\ngives %s%s\nnot %s", text, got, status != STATUS_OK ? blame.text : "", expected);
}

static void campbell_has_units_and_markers(void **state) {
    static const char text[] = "\"TOA5\",\"pier\",\"CR1000\",\"1\",\"os\",\"CPU:a.CR1\",\"2\",\"Table\"\r\n"
                               "\"TIMESTAMP\",\"RECORD\",\"BattV\",\"AirTC_Avg\"\r\n"
                               "\"TS\",\"RN\",\"Volts\",\"Deg C\"\r\n\"\",\"\",\"Smp\",\"Avg\"\r\n"
                               "\"2026-03-01 12:00:00\",0,12.6,4.26\r\n\"2026-03-01 12:01:00\",1,12.6,\"NAN\"\r\n"
                               "\"2026-03-01 12:02:00\",2,12.6,-7999\r\n\"2026-03-01 12:03:00\",3,12.6,-1.5E-01\r\n";
    (void)state;
    readings_test_read(text, "AirTC_Avg=4.3@03-01T12:00 AirTC_Avg=-0.2@03-01T12:03 ");
    assert_int_equal(reading.notes.rows, 8);
    assert_int_equal(reading.omitted.counts[OMISSION_UNIT], 4);
    assert_string_equal(reading.omitted.causes[OMISSION_SILENT].text, "NAN, -7999");
    assert_int_equal(reading.rounded, 2);
    assert_true(reading.notes.lacks_zone);
    unit = "m";
    readings_test_read(text, "!in Volts, Deg C, but the series uses m");
}

#define HOBO                                                                                                         \
    "\"Plot Title: pier\"\n\"#\",\"Date Time, GMT-05:00\",\"Temp, \260C (LGR S/N: 1, LBL: pipe)\","                  \
    "\"Stopped (LGR S/N: 1)\"\n"

static void hobo_has_its_zone_in_the_header_and_dates_in_any_order(void **state) {
    (void)state;
    readings_test_read(HOBO
                       "1,03/01/26 11:30:00 PM,4.558\n2,03/02/26 12:00:00 AM,4.4,\n3,03/02/26 12:01:00 AM,,Logged\n",
                       "pipe=4.6@03-02T04:30 pipe=4.4@03-02T05:00 ");
    readings_test_read(HOBO "1,26/03/01 23:30:00,1,\n2,26/03/02 00:00:00,-888.88,\n", "pipe=1@03-02T04:30 ");
    readings_test_read(HOBO "1,03/01/26 11:30:00 PM,1,\n", "!--dates");
    guide.times = (struct moment_style){.order = MOMENT_DAY_FIRST, .is_zoned = true};
    readings_test_read(HOBO "1,03/01/26 11:30:00 PM,1,\n", "pipe=1@01-03T23:30 ");
    readings_test_read("#,Date-Time (EDT),Temperature (°C)\n1,03/25/2026 12:00:00,1\n", "!--timezone");
    subject = "pier";
    readings_test_read("date,value\n1/1/2026,1\n2/1/2026,2\n3/1/2026,3\n", "!--dates");
}

static void home_assistant_has_several_entities(void **state) {
    static const char text[] =
        "entity_id,state,last_changed\nsensor.air,4.2,2026-03-01T12:00:00.000Z\n"
        "sensor.air,unavailable,2026-03-01T12:01:00.000Z\nsensor.damp,80,2026-03-01T12:00:00.000Z\n";
    (void)state;
    readings_test_read(text, "!--only entity_id=sensor.air");
    assert_true(guide_add_choice(&guide, "entity_id=sensor.air"));
    subject = "pier";
    readings_test_read(text, "pier=4.2@03-01T12:00 ");
    readings_test_read(
        "[[{\"entity_id\":\"a\",\"state\":\"4.2\",\"attributes\":{\"unit_of_measurement\":\"°C\",\"x\":1},"
        "\"last_changed\":\"2026-03-01T13:00:00+01:00\"}],[{\"entity_id\":\"b\",\"state\":\"80\","
        "\"attributes\":{\"unit_of_measurement\":\"%\"},\"last_changed\":\"2026-03-01T12:00:00Z\"}]]",
        "a=4.2@03-01T12:00 ");
}

static void line_protocol_has_tags_fields_and_escapes(void **state) {
    static const char text[] =
        "# DML\nsea\\ air,id=7,site=north\\,pier temp=4.25,note=\"a, b=1 \\\"c\\\"\",battery=87i 1772366400000000000\n"
        "sea\\ air,id=7,site=north\\,pier battery=86i 1772366430\n"
        "sea\\ air,id=7,site=north\\,pier temp=-9999 1772366460000\n";
    (void)state;
    readings_test_read(text, "!is a second quantity");
    assert_true(guide_add_column(&guide, "value=temp"));
    readings_test_read(text, "sea air/temp=4.2@03-01T12:00 ");
    assert_int_equal(reading.omitted.counts[OMISSION_SILENT], 2);
    readings_test_read("air,s=a value=1 1772366400\nair,s=b value=2 1772366400\n", "!--only tags=s=a");
    readings_test_read("air value=1\n", "!has no time");
    readings_test_read("air value=1 1772366400\nair value=1 2 3\n", "!this is neither");
}

static void senml_adds_its_base_fields(void **state) {
    (void)state;
    readings_test_read(
        "[{\"bn\":\"urn:dev:ow:1:\",\"bt\":1.7723664e+09,\"bu\":\"Cel\",\"bv\":4,\"n\":\"air\",\"v\":0.25},"
        "{\"n\":\"air\",\"t\":-60,\"v\":-1},{\"n\":\"damp\",\"u\":\"%RH\",\"v\":80},{\"n\":\"door\",\"vb\":true}]\n"
        "[{\"n\":\"sea\",\"u\":\"Cel\",\"t\":-120,\"v\":7}]",
        "air=4.2@03-01T12:00 air=3@03-01T11:59 sea=7@03-01T11:58 ");
    unit = "";
    readings_test_read("[{\"bn\":\"a\",\"bt\":1772366400,\"bu\":\"%RH\",\"v\":20},{\"u\":\"lon\",\"v\":24.3}]",
                       "!--only 'u=%RH'");
    readings_test_read("[{\"n\":\"air\",\"v\":1,\"t\":1772366400,\"scale_\":10}]", "!must be understood");
    readings_test_read("[{\"bn\":\"air\",\"bver\":11,\"v\":1}]", "!version");
}

static void plain_tables_name_units_in_headers_or_values(void **state) {
    (void)state;
    readings_test_read("Time;Air (°C);Sea [degC];Damp (%)\n1.3.2026 12:00;4,2;7;80\n",
                       "Air=4.2@03-01T12:00 Sea=7@03-01T12:00 ");
    readings_test_read("time,air,damp\n2026-03-01 12:00,4.2,80\n", "!(of: air, damp)");
    readings_test_read("time,value\n2026-03-01 12:00,4.2\n", "!--subject");
    readings_test_read("time,subject,value\n2026-03-01 12:00,a,warm\n", "!is not a number");
    unit = "m";
    subject = "pier";
    readings_test_read("time,waves (FT),swell (CM)\n2026-03-01 12:00,4,3\n", "!the readings are in FT, CM");
    unit = "%";
    readings_test_read("time,subject,value\n2026-03-01 12:00,a,80 %\n2026-03-01 12:00,b,3 m\n", "a=80@03-01T12:00 ");
    unit = "m";
    readings_test_read("time,subject,value\n2026-03-01 12:00,a,80 m\n2026-03-01 12:00,b,-999 m\n",
                       "a=80@03-01T12:00 ");
    assert_true(guide_add_map(&guide, "-999=-999"));
    readings_test_read("time,subject,value\n2026-03-01 12:00,a,-999\n2026-03-01 12:00,b,-999.0\n",
                       "a=-999@03-01T12:00 ");
    assert_false(unit_same(slice_of_text("mV"), slice_of_text("MV")));
    assert_false(unit_same(slice_of_text("µS/cm"), slice_of_text("S/cm")));
}

/* Against integer arithmetic, with a point and with an exponent. */
static void rounding_takes_halves_to_even(void **state) {
    (void)state;
    for (int thousandths = -20000; thousandths <= 20000; thousandths++) {
        char texts[2][AMOUNT_BYTES_MAX + 1];
        int size = abs(thousandths), tenths = size / 100, rest = size % 100;
        tenths += rest > 50 || (rest == 50 && tenths % 2 == 1);
        (void)snprintf(texts[0], sizeof texts[0], "%s%d.%03d", thousandths < 0 ? "-" : "", size / 1000, size % 1000);
        (void)snprintf(texts[1], sizeof texts[1], "%de-3", thousandths);
        for (size_t i = 0; i < 2; i++) {
            assert_int_equal(amount_round(texts[i], 1), rest != 0);
            assert_true(strtod(texts[i], NULL) == (thousandths < 0 ? -tenths : tenths) / 10.0);
        }
    }
}

static void a_period_alone_makes_no_series(void **state) {
    json_t *topic = json_pack("{s:s,s:i,s:[s,s]}", "kind", "question", "period", 60, "hypotheses", "sound", "worn");
    (void)state;
    assert_int_equal(evidence_terms_of(&(struct upload_reading){.topic = topic}, NULL).kind, EVIDENCE_VOTES);
    assert_int_equal(json_object_set_new(topic, "kind", json_string("series")), 0);
    assert_int_equal(evidence_terms_of(&(struct upload_reading){.topic = topic}, NULL).kind, EVIDENCE_READINGS);
    json_decref(topic);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(campbell_has_units_and_markers),
        cmocka_unit_test(hobo_has_its_zone_in_the_header_and_dates_in_any_order),
        cmocka_unit_test(home_assistant_has_several_entities),
        cmocka_unit_test(line_protocol_has_tags_fields_and_escapes),
        cmocka_unit_test(senml_adds_its_base_fields),
        cmocka_unit_test(plain_tables_name_units_in_headers_or_values),
        cmocka_unit_test(a_period_alone_makes_no_series),
        cmocka_unit_test(rounding_takes_halves_to_even),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
