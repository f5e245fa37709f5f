/* Whom a detector's log accuses, and when. Events are shaped as the detectors write them, with made-up addresses. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>

#include <cmocka.h>

#include "formats/table/detections.h"
#include "publish/sighting.h"

#define SEEN    "\t1700000000\n"
#define STAMP   "\"timestamp\":\"2023-11-14T23:13:20.000001+0100\""
#define OUTSIDE "203.0.113.7"
#define ATTACK  "\"severity\":1,\"signature\":\"ET EXPLOIT x\""

static struct guide guide;
static struct detector_home home;
static char found[1024];

static enum status detections_test_read(const char *detector, const char *text) {
    static char copy[1 << 16];
    static struct detections log;
    struct text sightings = {0};
    struct blame blame;
    enum status status = STATUS_OK;
    log = (struct detections){.guide = &guide, .detector = detector_named(detector), .home = &home};
    (void)snprintf(copy, sizeof copy, "%s", text);
    for (char *rest = copy, *line; status == STATUS_OK && (line = strsep(&rest, "\n")) != NULL;)
        status = detections_take(&log, line, strlen(line), &sightings, &blame);
    (void)snprintf(found, sizeof found, "%.*s", (int)sightings.bytes, sightings.bytes > 0 ? sightings.data : "");
    text_free(&sightings);
    detections_free(&log);
    return status;
}

static const char *detections_test_of(const char *detector, const char *text) {
    assert_int_equal(detections_test_read(detector, text), STATUS_OK);
    return found;
}

static const char *detections_test_alert(const char *from, const char *to, const char *direction, const char *alert,
                                         const char *more) {
    static char line[1 << 15];
    (void)snprintf(line, sizeof line,
                   "{" STAMP ",\"event_type\":\"alert\",\"src_ip\":\"%s\",\"dest_ip\":\"%s\",\"proto\":\"TCP\","
                   "\"alert\":{%s},\"http\":{%s},\"app_proto\":\"http\",\"direction\":\"%s\"}",
                   from, to, alert, more, direction);
    return detections_test_of("suricata", line);
}

static int detections_test_reset(void **state) {
    (void)state;
    guide = (struct guide){0};
    home = (struct detector_home){0};
    return 0;
}

static void suricata_accuses_only_who_came_from_outside(void **state) {
    (void)state;
    assert_string_equal(detections_test_alert(OUTSIDE, "10.0.0.1", "to_server", ATTACK, ""), OUTSIDE SEEN);
    assert_string_equal(detections_test_alert("10.0.0.1", OUTSIDE, "to_client", ATTACK, ""), OUTSIDE SEEN);
    assert_string_equal(detections_test_alert(OUTSIDE, "10.0.0.1", "to_client", ATTACK, ""), "");
    assert_string_equal(detections_test_alert("10.0.0.1", OUTSIDE, "to_server", ATTACK, ""), "");
    assert_string_equal(detections_test_alert(OUTSIDE, "192.0.2.1", "to_server", ATTACK, ""), OUTSIDE SEEN);
    assert_string_equal(detections_test_alert(OUTSIDE, "192.0.2.1", "to_client", ATTACK, ""), "");
    assert_string_equal(detections_test_alert("192.0.2.1", OUTSIDE, "to_server",
                                              ATTACK ",\"category\":\"A Network Trojan was detected\"", ""),
                        "");
    assert_string_equal(
        detections_test_alert(OUTSIDE, "10.0.0.1", "to_server", ATTACK ",\"target\":{\"ip\":\"" OUTSIDE "\"}", ""),
        "");
    assert_non_null(strstr(detections_test_alert(OUTSIDE, "10.0.0.1", "", ATTACK, ""), "Suricata 7"));

    home.is_complete = detector_home_add(&home, slice_of_text("192.0.2.0/24"));
    assert_string_equal(detections_test_alert("192.0.2.1", OUTSIDE, "to_server", ATTACK, ""), "");
    assert_string_equal(detections_test_alert("192.0.2.1", OUTSIDE, "to_client", ATTACK, ""), OUTSIDE SEEN);
    assert_string_equal(detections_test_alert(OUTSIDE, "198.51.100.1", "to_server", ATTACK, ""), "");
}

static void suricata_repeats_no_list_and_no_mere_notice(void **state) {
    static const char *const alerts[] = {"\"severity\":2,\"signature\":\"ET CINS Active Threat Intelligence\"",
                                         "\"severity\":2,\"signature_id\":2522001",
                                         "\"severity\":1,\"signature\":\"ET POLICY Basic Auth\"", "\"severity\":3"};
    (void)state;
    for (size_t i = 0; i < sizeof alerts / sizeof *alerts; i++)
        assert_string_equal(detections_test_alert(OUTSIDE, "10.0.0.1", "to_server", alerts[i], ""), "");
    assert_true(guide_add_choice(&guide, "alert.severity=3"));
    assert_string_equal(detections_test_alert(OUTSIDE, "10.0.0.1", "to_server", "\"severity\":3", ""), OUTSIDE SEEN);
    assert_string_equal(detections_test_alert(OUTSIDE, "10.0.0.1", "to_server", ATTACK, ""), "");
}

static void a_date_with_hyphens_needs_its_order(void **state) {
    static const char event[] =
        "{\"eventid\":\"cowrie.login.failed\",\"src_ip\":\"" OUTSIDE "\",\"timestamp\":\"03-01-2020 00:00\"}";
    (void)state;
    assert_string_equal(detections_test_of("cowrie", event),
                        "\tline 1: its time can't be read, or is ambiguous; see --dates and --midnight\n");
    guide.times.order = MOMENT_DAY_FIRST;
    assert_string_equal(detections_test_of("cowrie", event), OUTSIDE "\t1578009600\n");
    guide.times.order = MOMENT_MONTH_FIRST;
    assert_string_equal(detections_test_of("cowrie", event), OUTSIDE "\t1583020800\n");
    assert_true(guide_add_column(&guide, "subject=ip"));
    assert_string_equal(detections_test_of("", "{\"ip\":\"" OUTSIDE " # x\",\"utc_time\":\"03-01-2020\"}"),
                        OUTSIDE "\t1583020800\n");
}

static void the_hour_24_needs_its_meaning(void **state) {
    static const char event[] =
        "{\"eventid\":\"cowrie.login.failed\",\"src_ip\":\"" OUTSIDE "\",\"timestamp\":\"2020-02-29 24:00\"}";
    (void)state;
    assert_non_null(strstr(detections_test_of("cowrie", event), "--midnight"));
    guide.times.midnight = MOMENT_ENDS_DAY;
    assert_string_equal(detections_test_of("cowrie", event), OUTSIDE "\t1583020800\n");
    guide.times.midnight = MOMENT_STARTS_DAY;
    assert_string_equal(detections_test_of("cowrie", event), OUTSIDE "\t1582934400\n");
}

static void fields_that_are_not_used_spoil_nothing(void **state) {
    static char more[1 << 14] = "\"url\":\"\\u0000\\ud800\xff\",\"url\":1,\"src_ip\":\"192.0.2.66\"";
    (void)state;
    for (int i = 0; i < 600; i++) (void)snprintf(more + strlen(more), 32, ",\"h%d\":\"TLP:RED\"", i);
    assert_string_equal(detections_test_alert(OUTSIDE, "10.0.0.1", "to_server", ATTACK, more), OUTSIDE SEEN);
#define LOGIN "{\"eventid\":\"cowrie.login.failed\",\"src_ip\":\"" OUTSIDE "\"," STAMP
    assert_string_equal(detections_test_of("cowrie", LOGIN ",\"other\":1,\"other\":2}"), OUTSIDE SEEN);
    assert_int_equal(detections_test_of("cowrie", LOGIN ",\"src_ip\":\"192.0.2.66\"}")[0], '\t');
    assert_true(guide_add_column(&guide, "subject=ip"));
    assert_string_equal(detections_test_of("", "{\"ip\":\"" OUTSIDE "\",\"password\":\"\\u0000\xff\"}"),
                        OUTSIDE "\n");
    assert_int_equal(detections_test_of("", "{\"ip\":\"http://a.example/\\u0000\"}")[0], '\t');
}

static void cowrie_and_crowdsec_accuse_by_their_own_findings(void **state) {
    (void)state;
    assert_string_equal(
        detections_test_of("cowrie",
                           "{\"eventid\":\"cowrie.session.connect\",\"src_ip\":\"192.0.2.1\"," STAMP "}\n"
                           "{\"eventid\":\"cowrie.login.failed\",\"password\":\"\\u0000\",\"src_ip\":\"" OUTSIDE
                           "\"," STAMP "}"),
        OUTSIDE SEEN);
    assert_string_equal(detections_test_of("crowdsec", "id,source,ip,action,simulated,alert_id\n"
                                                       "1,crowdsec,Ip:" OUTSIDE ",ban,false,1\n"
                                                       "2,CAPI,Ip:192.0.2.2,ban,false,2\n"
                                                       "3,crowdsec,Ip:192.0.2.3,captcha,false,3\n"
                                                       "4,crowdsec,Ip:192.0.2.4,ban,true,4\n"
                                                       "5,crowdsec,Username:john.smith,ban,false,5\n"
                                                       "6,crowdsec,Range:2001:db8::/48,ban,false,6"),
                        OUTSIDE "\n2001:db8::/48\n");
    assert_int_equal(detections_test_read("crowdsec", "[\n{"), STATUS_MISSING);
    assert_int_equal(detections_test_read("crowdsec", "id,ip"), STATUS_MISSING);
    assert_int_equal(detections_test_read("cowrie", "{" STAMP ",\"event_type\":\"alert\"}"), STATUS_MISSING);
}

static void an_old_event_never_passes_for_new(void **state) {
    (void)state;
    assert_true(guide_add_column(&guide, "subject=id.orig_h") && moment_set_zone(&guide.times, "+02:00"));
    assert_string_equal(detections_test_of("",
                                           "{\"ts\":1700000000.25,\"id.orig_h\":\"" OUTSIDE "\"}\n"
                                           "{\"utc_time\":\"2023-11-14 22:13:20.5\",\"id.orig_h\":\"" OUTSIDE "\"}\n"
                                           "{\"ReportDate\":\"2023-11-15 00:13:20\",\"id.orig_h\":\"" OUTSIDE "\"}"),
                        OUTSIDE SEEN OUTSIDE SEEN OUTSIDE SEEN);
    assert_string_equal(
        detections_test_of("", "#separator \\x09\n#fields\tts\tid.orig_h\tmsg\n#types\ttime\taddr\tstring\n"
                               "1700000000.250000\t" OUTSIDE "\t\"open\n#close\t2023\n"
                               "#fields\tid.orig_h\tts\n" OUTSIDE "\t1700000000.0"),
        OUTSIDE SEEN OUTSIDE SEEN);
}

static void a_line_may_have_a_remark_a_zone_and_a_finer_time(void **state) {
    static const struct {
        const char *line, *subject;
        uint64_t seen_s;
    } lines[] = {{OUTSIDE " # ssh", OUTSIDE, 1700000100},
                 {OUTSIDE "\t# ssh", OUTSIDE, 1700000100},
                 {"2001:db8::1%eth0\t1700000000123 # ssh", "2001:db8::1", 1700000000},
                 {OUTSIDE "\t1700000000123456", OUTSIDE, 1700000000},
                 {OUTSIDE "\t1700000000.5", OUTSIDE, 1700000000},
                 {"http://a.example/a%20b", "http://a.example/a%20b", 1700000100}};
    static struct filter filter;
    const struct sighting_terms terms = {
        .now_us = UINT64_C(1700000100000000), .for_s = 1000, .ipv6_bits = 128, .filter = &filter};
    (void)state;
    for (size_t i = 0; i < sizeof lines / sizeof *lines; i++) {
        struct sighting seen;
        assert_int_equal(sighting_judge(&terms, slice_of_text(lines[i].line), &seen), SIGHTING_TAKEN);
        assert_string_equal(seen.subject.text, lines[i].subject);
        assert_int_equal(seen.seen_us / 1000000, lines[i].seen_s);
    }
}

static void a_byte_order_mark_is_no_part_of_the_first_event(void **state) {
    (void)state;
    assert_string_equal(detections_test_of("", "\xef\xbb\xbf" OUTSIDE), OUTSIDE "\n");
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup(a_byte_order_mark_is_no_part_of_the_first_event, detections_test_reset),
        cmocka_unit_test_setup(suricata_accuses_only_who_came_from_outside, detections_test_reset),
        cmocka_unit_test_setup(suricata_repeats_no_list_and_no_mere_notice, detections_test_reset),
        cmocka_unit_test_setup(a_date_with_hyphens_needs_its_order, detections_test_reset),
        cmocka_unit_test_setup(the_hour_24_needs_its_meaning, detections_test_reset),
        cmocka_unit_test_setup(fields_that_are_not_used_spoil_nothing, detections_test_reset),
        cmocka_unit_test_setup(cowrie_and_crowdsec_accuse_by_their_own_findings, detections_test_reset),
        cmocka_unit_test_setup(an_old_event_never_passes_for_new, detections_test_reset),
        cmocka_unit_test(a_line_may_have_a_remark_a_zone_and_a_finer_time),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
