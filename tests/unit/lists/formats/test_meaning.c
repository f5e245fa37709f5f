/* Tables in the shapes that vendors, analysts and loggers give them, with made-up entries. */
#include <time.h>

#include "listing.h"

#define MD5       "0123456789abcdef0123456789abcdef"
#define OTHER_MD5 "fedcba9876543210fedcba9876543210"
#define SHA256    MD5 MD5

/* Follows the first option that the refusal prints, and expects the file to be read then. */
static void meaning_test_follows(const char *text, const char *advice, const char *expected) {
    if (listing_read(text) == STATUS_OK) fail_msg("%s lists %s", text, listed);
    if (strstr(blame.text, advice) == NULL) fail_msg("%s: %s", text, blame.text);
    char *rule = strdup(strchr(advice, ' ') + 1 + (strchr(advice, '\'') != NULL));
    assert_non_null(rule);
    rule[strcspn(rule, "'")] = '\0';
    assert_true((strncmp(advice, "--map", 5) == 0 ? guide_add_map : guide_add_column)(&guide, rule));
    listing_expect(text, expected);
    guide = (struct guide){0};
    free(rule);
}

static void the_subjects_column_is_the_one_that_holds_subjects(void **state) {
    (void)state;
    listing_expect("SHA-256,Malware Family\n" SHA256 ",Door\n", SHA256);
    listing_expect("MD5,SHA256,FILENAME\n" MD5 "," SHA256 ",a.zip\n" OTHER_MD5 ",,b.zip\n", SHA256 " " OTHER_MD5);
    listing_expect("n,subject,ioc_type,ioc_value\n1,Your account,domain,a.example\n", "a.example");
    listing_expect("domain,url\nsites.example,https://sites.example/x\n", "https://sites.example/x");
    listing_expect("reference,Host\nhttps://lab.example/1,a.example\n", "a.example");
    listing_expect("Adresse;Bemerkung\n192.0.2.1;Scanner\n192.0.2.2;Spam\n", "192.0.2.1 192.0.2.2");
    listing_expect("2026-03-01 10:00,desk,domain,c.example\n2026-03-01 10:01,desk,url,c.example/x\n",
                   "c.example http://c.example/x");
    listing_expect("| Type | Value |\n|---|---|\n| ip | 192.0.2[.]1 |\n", "192.0.2.1");
    listing_expect("Nick,SHA-256,IPAddress,URL,\nx," SHA256 ",192.0.2.1,a.example,\n", "a.example");
    assert_string_equal(reports.table.rivals.text, "SHA-256, IPAddress");
    assert_string_equal(reports.table.columns, "subject (URL)");
}

static void a_subject_may_stand_in_two_columns(void **state) {
    (void)state;
    listing_expect("start_ip,end_ip,source\n192.0.2.0,192.0.2.4,x\n", "192.0.2.0/30 192.0.2.4");
    assert_int_equal(reports.table.rows, 2);
    listing_expect("ip,netmask\n192.0.2.0,24\n198.51.100.0,255.255.255.128\n", "192.0.2.0/24 198.51.100.0/25");
    listing_expect("domain,path\nsites.example,/x\nb.example,\n", "b.example http://sites.example/x");
    listing_expect("type,value\nrange,192.0.2.2-192.0.2.3\n", "192.0.2.2/31");
}

static void a_type_says_what_a_value_is(void **state) {
    (void)state;
    listing_expect("type,value,context\nfilename,setup.sh,x\nimphash," OTHER_MD5 ",x\nfile," MD5 ",x\nfile,b.zip,x\n"
                   "ip:port,192.0.2.1:80,x\nnameserver,ns.example,x\nrecipient_email,me@a.example,x\n"
                   "filename|sha256,c.zip|" SHA256 ",x\ndoh,https://dns.example/q,x\n",
                   MD5 " " SHA256 " 192.0.2.1");
    assert_int_equal(reports.omitted.counts[OMISSION_TYPE], 6);
    assert_string_equal(reports.omitted.causes[OMISSION_TYPE].text,
                        "filename, imphash, file, nameserver, recipient_email, doh");
    listing_expect("[{\"type\":\"file_name\",\"value\":\"a.zip\"},{\"type\":\"phishing\",\"value\":\"a.example\"}]",
                   "a.example");
    listing_expect("indicator\na.example\nb.example\nloader.exe\n", "a.example b.example");
    assert_int_equal(reports.bad, 1);
    listing_expect("url,type\na.example/x,phishing\nb.example,benign\n", "-b.example http://a.example/x");
}

static void a_remark_that_objects_keeps_the_row_from_counting(void **state) {
    (void)state;
    listing_expect(
        "ip,context\n192.0.2.1,shared CDN address; do not block\n192.0.2.2,Fake sign-in - NOT attacker infrastructure\n"
        "192.0.2.3,Legitimate relay\n192.0.2.8,FP\n192.0.2.4,mimics a legitimate bank\n192.0.2.5,Panel (Town, Country) \"x\"\n"
        "192.0.2.6\n10.1.2.3,the desk's computer\n192.0.2.7,hosted (Town, benign)\n",
        "192.0.2.4 192.0.2.5 192.0.2.6");
    assert_int_equal(reports.omitted.counts[OMISSION_REMARK], 5);
    assert_int_equal(reports.omitted.counts[OMISSION_PRIVATE], 1);
    listing_expect("ip\n10.0.0.1\n10.0.0.2\n", "10.0.0.1 10.0.0.2");
    listing_expect("ip,report,note\n192.0.2.1,false-positive,a false positive\n", "-192.0.2.1");
}

static void a_remark_on_what_others_use_spares_only_that(void **state) {
    (void)state;
    listing_expect(
        "ioc,note\n192.0.2.1,Cloudflare edge\n192.0.2.2,\"VPN exit, may be shared\"\na.example,on shared hosting\n"
        "192.0.2.3,origin behind the Cloudflare proxy\n192.0.2.4,low confidence; correlate only\n"
        "https://b.example/x,C2 (hosted by a legitimate service)\nc.example,C2 (hosted by a legitimate service)\n",
        "192.0.2.3 a.example https://b.example/x");
    assert_int_equal(reports.omitted.counts[OMISSION_REMARK], 4);
    listing_expect(
        "192.0.2.1 # Cloudflare edge\n192.0.2.2 ; Fehlalarm\n0.0.0.0 a.example # false positive\n192.0.2.3 # SBL1\n",
        "192.0.2.3");
    listing_expect("[{\"ip\":\"192.0.2.1\",\"note\":\"CDN edge\"},{\"ip\":\"192.0.2.2\"}]", "192.0.2.2");
}

static void free_text_is_shown_from_the_rarest_and_can_be_settled(void **state) {
    static const char text[] = "ip,country,note\n192.0.2.1,DEU,Loader C2 no. 1\n192.0.2.2,FRA,Loader C2 no. 1\n"
                               "192.0.2.3,DEU,das ist unser Proxy\n192.0.2.4,DEU,loader C2 no. 22\n192.0.2.5,DEU,\n";
    struct remarks_view view;
    (void)state;
    listing_expect(text, "192.0.2.1 192.0.2.2 192.0.2.3 192.0.2.4 192.0.2.5");
    remarks_view(&reports.remarks, &view);
    assert_string_equal(view.columns.text, "note");
    assert_int_equal(view.distinct, 2);
    assert_string_equal(view.rarest[0].text, "das ist unser Proxy");
    assert_int_equal(view.rarest[1].count, 3);
    assert_true(guide_add_map(&guide, "*UNSER proxy*=skip"));
    listing_expect(text, "192.0.2.1 192.0.2.2 192.0.2.4 192.0.2.5");
    listing_expect("192.0.2.1 # unser Proxy\n192.0.2.2 # scanner\n", "192.0.2.2");
    assert_string_equal(reports.remarks.list[0].text, "scanner");
    guide = (struct guide){0};
    assert_true(guide_add_map(&guide, "note:*=skip") && guide_add_map(&guide, "note:*loader*=malicious"));
    listing_expect(text, "192.0.2.1 192.0.2.2 192.0.2.4 192.0.2.5");
    assert_int_equal(reports.remarks.count, 0);
    guide = (struct guide){0};
    assert_true(guide_add_column(&guide, "remark=note"));
    listing_expect("ip,note\n192.0.2.1,a scanner\n192.0.2.2,do not block\n", "192.0.2.1");
    assert_int_equal(reports.remarks.count, 0);
}

static void a_link_is_its_text_and_a_slip_is_no_domain(void **state) {
    (void)state;
    listing_expect("| IP |\n| --- |\n| [192.0.2.1](https://reports.example/ip/192.0.2.1) |\n| 192.0.2.2 |\n",
                   "192.0.2.1 192.0.2.2");
    listing_expect("a[.]example|redirector\na[.]example-|redirector\nb[.]example|redirector\n",
                   "a.example b.example");
    assert_int_equal(reports.bad, 1);
    listing_expect("type,value\nurl,hxxp://a.example:80/x\nurl,HXXPS://b.example/\n",
                   "http://a.example/x https://b.example/");
}

static void columns_that_change_the_meaning_are_honoured(void **state) {
    (void)state;
    listing_expect("IndicatorType,IndicatorValue,ExpirationTime,Action\nDomainName,a.example,,Allowed\n"
                   "DomainName,b.example,2020-01-01T00:00:00Z,Block\nIpAddress,192.0.2.1,,BlockAndRemediate\n",
                   "192.0.2.1 -a.example");
    listing_expect("ip,action,signature,sid\n192.0.2.1,allowed,ET SCAN,1\n", "192.0.2.1");
    listing_expect("ip,action,user_sid\n192.0.2.1,allowed,S-1-5\n", "-192.0.2.1");
    listing_expect(
        "domain,verdict\na.example,unknown\nb.example,Phishing\nc.example,Not malicious\nd.example,clean;malicious\n",
        "b.example -c.example");
    listing_expect("domain,malicious,score\na.example,0,0\nb.example,12,7\nc.example,err,1\nd.example,1,0/70\n",
                   "b.example");
    listing_expect("domain,is_bad\na.example,false\nb.example,true\n", "b.example");
    listing_expect("domain,spam,phishing\na.example,0,1\n", "a.example");
    listing_expect("domain,list\na.example,allow\nb.example,deny\n", "-a.example b.example");
    listing_expect("domain,severity,end_date\na.example,none,\nb.example,high,\nc.example,high,2020-01-01\n",
                   "b.example");
    listing_expect("# Whitelist\n# by hand\na.example\n#c.example\nd.example\n## Trackers\nb.example\n", "b.example");
    listing_expect("Name;Urteil\na.example;benign\nb.example;malicious\n", "-a.example b.example");
    listing_expect("ip,expiration\n192.0.2.1,3h59m\n192.0.2.2,-5m3s\n", "192.0.2.1");
    listing_expect("domain,confidence\na.example,high\na.example,low\nb.example,90 %\nc.example,none\n",
                   "a.example b.example");
    assert_int_equal(reports.list[0].confidence, 15);
    assert_int_equal(reports.list[1].confidence, 90);
    assert_int_equal(reports.merged, 1);
    listing_expect(
        "{\"count\":500,\"data\":[{\"ip\":\"192.0.2.1\",\"confidence\":1},{\"ip\":\"192.0.2.2\",\"confidence\":0.25}]}",
        "192.0.2.1 192.0.2.2");
    assert_true(reports.list[0].confidence == 100 && reports.list[1].confidence == 25 && reports.list[0].count == 1);
}

static void a_refusal_prints_an_option_that_works(void **state) {
    (void)state;
    meaning_test_follows("domain,classification\na.example,parked\n", "--map classification:parked=malicious",
                         "a.example");
    meaning_test_follows("domain,verdict\na.example,not phishing\n", "--column ignore=verdict", "a.example");
    meaning_test_follows("url,label\nhttp://a.example/,1\n", "--map label:1=malicious", "http://a.example/");
    meaning_test_follows("FQDN,Landing Page\na.example,b.example\n", "--column 'subject=Landing Page'", "b.example");
    meaning_test_follows("1,a.example,b.example\n2,a.example,c.example\n", "--column subject=3",
                         "b.example c.example");
    meaning_test_follows("time,value\n1790925600,21.4\n", "--column thing=value", "21.4");
    meaning_test_follows("ip,expires\n192.0.2.1,soon\n", "--column ignore=expires", "192.0.2.1");
    meaning_test_follows("{\"case\":\"x\",\"found\":[{\"ioc\":\"a.example\",\"verdict\":\"benign\"}]}",
                         "--column subject=found.ioc", "-a.example");
    meaning_test_follows("{\"by\":{\"192.0.2.1\":{\"verdict\":\"benign\"}}}", "--column 'subject=by.*'",
                         "-192.0.2.1");
    meaning_test_follows("{\"by\":{\"7\":{\"ip\":\"192.0.2.1\"},\"tlp\":\"red\"}}", "--column 'subject=by.*.ip'", "");
    meaning_test_follows("{\"by\":{\"192.0.2.1\":{\"n\":1},\"192.0.2.2\":{\"n\":1},\"tlp\":\"red\"}}",
                         "--column 'subject=by.*'", "");
    meaning_test_follows("{\"by\":{\"7\":{\"ip\":\"192.0.2.1\"},\"8\":{\"n\":1,\"tlp\":\"red\"}}}",
                         "--column 'subject=by.*.ip'", "");
    meaning_test_follows("{\"domains\":[\"a.example\"],\"verdict\":\"benign\"}", "--column subject=domains",
                         "-a.example");
    meaning_test_follows("{\"data\":[{\"ip\":\"192.0.2.1\",\"status\":\"odd\"}]}", "--column ignore=data.status",
                         "192.0.2.1");
    meaning_test_follows("{\"data\":[{\"ip\":\"192.0.2.1\",\"status\":\"odd\"}]}", "--map data.status:odd=malicious",
                         "192.0.2.1");
}

static void a_guide_chooses_columns_rows_and_meanings(void **state) {
    (void)state;
    assert_true(guide_add_column(&guide, "subject=1") && guide_add_column(&guide, "subject=Second") &&
                guide_add_column(&guide, "verdict=Lage"));
    assert_true(guide_add_map(&guide, "gut=benign") && guide_add_map(&guide, "Lage:*=skip") &&
                guide_add_choice(&guide, "team=a"));
    listing_expect("first,second,Lage,team\na.example,b.example,gut,A\nc.example,,egal,a\nd.example,,malicious,b\n",
                   "-a.example -b.example");
    assert_int_equal(reports.table.rows, 4);
    assert_int_equal(listing_read("x,y\na.example,b.example\n"), STATUS_MISSING);
    guide = (struct guide){0};
    assert_true(guide_add_column(&guide, "subject=a[].b[].ip"));
    listing_expect(
        "{\"a\":[{\"b\":[{\"ip\":\"192.0.2.1\"}],\"revoked\":true},{\"b\":[{\"ip\":[\"192.0.2.2\",\"192.0.2.3\"]}]}],"
        "\"others\":[{\"verdict\":\"benign\"}]}",
        "192.0.2.2 192.0.2.3");
    assert_false(guide_add_column(&guide, "colour=1") || guide_add_map(&guide, "x"));
}

static void an_empty_or_failed_reading_is_no_alarm(void **state) {
    (void)state;
    listing_expect(
        "thing,ts,alarm,status\nbuoy,1790925600,,ok\nbuoy,1790925660,NaN,ok\nbuoy,1790925720,1,error\nbuoy,1790925780,0,ok\n",
        "");
    assert_int_equal(reports.omitted.counts[OMISSION_SILENT], 3);
    listing_expect("thing,alarm\nbuoy,\nbuoy,1\n", "buoy");
}

static void an_ambiguous_date_in_a_guessed_column_is_the_latest_past_day(void **state) {
    (void)state;
    listing_expect("ip,last_seen\n192.0.2.1,03-01-2020 00:00\n", "192.0.2.1");
    assert_true(reports.list[0].at_us == UINT64_C(1583020800000000));
    listing_expect("ip,last_seen\n192.0.2.1,12/01/2026 00:00\n", "192.0.2.1");
    assert_true(reports.list[0].at_us == UINT64_C(1768176000000000));
    listing_expect("ip,last_seen\n192.0.2.1,26-10-01 12:00\n", "192.0.2.1");
    assert_true(reports.list[0].at_us == UINT64_C(1790856000000000));
    listing_expect("ip,last_seen\n192.0.2.1,10/2/26 12:00\n", "192.0.2.1");
    assert_true(reports.list[0].at_us == reports.now_us);
    guide.times.order = MOMENT_MONTH_FIRST;
    listing_expect("ip,last_seen\n192.0.2.1,01/02/2025 24:00\n", "192.0.2.1");
    assert_true(reports.list[0].at_us == UINT64_C(1735862400000000));
}

static void an_old_row_with_a_doubtful_hour_does_not_pass_for_fresh(void **state) {
    (void)state;
    listing_expect("ip,last_seen\n192.0.2.1,2020-03-01 24:30\n", "192.0.2.1");
    assert_true(reports.list[0].at_us == UINT64_C(1583022600000000));
    listing_expect("ip,last_seen\n192.0.2.1,03/01/2020 24:30\n", "192.0.2.1");
    assert_true(reports.list[0].at_us == UINT64_C(1583022600000000));
    assert_true(moment_set_midnight(&guide.times, "start"));
    listing_expect("ip,last_seen\n192.0.2.1,03/01/2020 24:00\n", "192.0.2.1");
    assert_true(reports.list[0].at_us == UINT64_C(1583020800000000));
    guide.times.is_local = setenv("TZ", "CET-1CEST,M3.5.0,M10.5.0/3", 1) == 0;
    tzset();
    listing_expect("ip,last_seen\n192.0.2.1,2020-10-25 02:30\n", "192.0.2.1");
    assert_true(reports.list[0].at_us == UINT64_C(1603589400000000));
}

static void times_follow_the_zone_and_order_that_are_given(void **state) {
    static const char text[] = "date,time,thing,alarm\n1/7/2026,12:00,buoy,1\n";
    (void)state;
    assert_int_equal(listing_read(text), STATUS_BAD_VALUE);
    assert_non_null(strstr(blame.text, "--dates dmy"));
    guide.times.order = MOMENT_DAY_FIRST;
    assert_true(moment_set_zone(&guide.times, "+02:00"));
    listing_expect(text, "buoy");
    assert_true(reports.list[0].at_us == UINT64_C(1782900000000000));
    assert_false(moment_set_zone(&guide.times, "Nowhere/Town"));
    /* A rule in place of a name needs no files. */
    assert_int_equal(setenv("TZ", "CET-1CEST,M3.5.0,M10.5.0/3", 1), 0);
    tzset();
    guide.times = (struct moment_style){.order = MOMENT_MONTH_FIRST, .is_local = true};
    listing_expect(text, "buoy");
    assert_true(reports.list[0].at_us == UINT64_C(1767783600000000));
    assert_int_equal(listing_read("time,alarm\n2026-10-25 02:30,1\n"), STATUS_CONFLICT);
    assert_int_equal(listing_read("time,alarm\n2026-03-29 02:30,1\n"), STATUS_CONFLICT);
    assert_int_equal(listing_read("time,alarm\n2026-10-25 02:30+01:00,1\n2026-10-25 03:00,1\n"), STATUS_OK);
}

static void two_spellings_of_a_name_are_one_subject(void **state) {
    (void)state;
    listing_expect(
        "i\xe2\x9d\xa4.example\nxn--i-7iq.example\nr3---sn.m\xc3\xbcnchen.example\nr3---sn.xn--mnchen-3ya.example\nfa\xc3\x9f.example\n",
        "xn--i-7iq.example r3---sn.xn--mnchen-3ya.example xn--fa-hia.example");
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_teardown(the_subjects_column_is_the_one_that_holds_subjects, listing_tear_down),
        cmocka_unit_test_teardown(a_subject_may_stand_in_two_columns, listing_tear_down),
        cmocka_unit_test_teardown(a_type_says_what_a_value_is, listing_tear_down),
        cmocka_unit_test_teardown(a_remark_that_objects_keeps_the_row_from_counting, listing_tear_down),
        cmocka_unit_test_teardown(a_remark_on_what_others_use_spares_only_that, listing_tear_down),
        cmocka_unit_test_teardown(free_text_is_shown_from_the_rarest_and_can_be_settled, listing_tear_down),
        cmocka_unit_test_teardown(a_link_is_its_text_and_a_slip_is_no_domain, listing_tear_down),
        cmocka_unit_test_teardown(columns_that_change_the_meaning_are_honoured, listing_tear_down),
        cmocka_unit_test_teardown(a_refusal_prints_an_option_that_works, listing_tear_down),
        cmocka_unit_test_teardown(a_guide_chooses_columns_rows_and_meanings, listing_tear_down),
        cmocka_unit_test_teardown(an_empty_or_failed_reading_is_no_alarm, listing_tear_down),
        cmocka_unit_test_teardown(an_ambiguous_date_in_a_guessed_column_is_the_latest_past_day, listing_tear_down),
        cmocka_unit_test_teardown(an_old_row_with_a_doubtful_hour_does_not_pass_for_fresh, listing_tear_down),
        cmocka_unit_test_teardown(times_follow_the_zone_and_order_that_are_given, listing_tear_down),
        cmocka_unit_test_teardown(two_spellings_of_a_name_are_one_subject, listing_tear_down),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
