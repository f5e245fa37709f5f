/* Subjects: what people and programs write for one thing comes to one text, and what differs stays apart. */
#include "subject/subject.h"

#include <setjmp.h>
#include <stdarg.h>

#include <cmocka.h>

#include "../crypto/seeded.h"
#include "quad_oracle.h"

struct subject_test_row {
    const char *written;
    enum subject_kind kind;
    const char *text;
};

static void subject_test_check(const struct subject_test_row *row) {
    struct subject subject;
    struct subject again;
    subject_of(slice_of_text(row->written), &subject);
    if (subject.kind != row->kind || strcmp(subject.text, row->text) != 0)
        fail_msg("%s: %s \"%s\"", row->written, subject_kind_name(subject.kind), subject.text);
    subject_of(subject_text(&subject), &again);
    if (again.kind != subject.kind || strcmp(again.text, subject.text) != 0)
        fail_msg("%s: its own text becomes %s \"%s\"", row->text, subject_kind_name(again.kind), again.text);
}

static void check_all(const struct subject_test_row *rows, size_t count) {
    for (size_t i = 0; i < count; i++) subject_test_check(&rows[i]);
}
#define CHECK_ALL(rows) check_all(rows, sizeof(rows) / sizeof((rows)[0]))

static void spellings_of_a_domain_are_one(void **state) {
    static const struct subject_test_row rows[] = {
        {"Login-Harbor.Example", SUBJECT_DOMAIN, "login-harbor.example"},
        {"login-harbor.example.", SUBJECT_DOMAIN, "login-harbor.example"},
        {" login-harbor.example\t", SUBJECT_DOMAIN, "login-harbor.example"},
        {"login-harbor.example:8443", SUBJECT_DOMAIN, "login-harbor.example"},
        {"login-harbor[.]example", SUBJECT_DOMAIN, "login-harbor.example"},
        {"login-harbor(dot)example", SUBJECT_DOMAIN, "login-harbor.example"},
        {"[domain-name:value = 'login-harbor.example']", SUBJECT_DOMAIN, "login-harbor.example"},
        {"[ domain-name:value='LOGIN-harbor.example' ]", SUBJECT_DOMAIN, "login-harbor.example"},
        {"[domain-name:value=\"login-harbor.example\"] // a note", SUBJECT_DOMAIN, "login-harbor.example"},
        {"münchen.example", SUBJECT_DOMAIN, "xn--mnchen-3ya.example"},
        {"Mu\xcc\x88NCHEN.example", SUBJECT_DOMAIN, "xn--mnchen-3ya.example"},
        {"XN--MNCHEN-3YA.example", SUBJECT_DOMAIN, "xn--mnchen-3ya.example"},
        {"例え。example", SUBJECT_DOMAIN, "xn--r8jz45g.example"},
        {"_dmarc.shop.example", SUBJECT_DOMAIN, "_dmarc.shop.example"},
    };
    (void)state;
    CHECK_ALL(rows);
}

static void addresses_and_networks_have_one_spelling(void **state) {
    static const struct subject_test_row rows[] = {
        {"198.51.100.7", SUBJECT_ADDRESS, "198.51.100.7"},
        {"198.51.100.7:443", SUBJECT_ADDRESS, "198.51.100.7"},
        {"198.51.100.7/32", SUBJECT_ADDRESS, "198.51.100.7"},
        {"::ffff:198.51.100.7", SUBJECT_ADDRESS, "198.51.100.7"},
        {"2001:DB8:0:0:0:0:0:1", SUBJECT_ADDRESS, "2001:db8::1"},
        {"[2001:db8::1]:443", SUBJECT_ADDRESS, "2001:db8::1"},
        {"198.51.100.7/24", SUBJECT_NETWORK, "198.51.100.0/24"},
        {"2001:db8:1::/32", SUBJECT_NETWORK, "2001:db8::/32"},
        {"0.0.0.0/0", SUBJECT_NETWORK, "0.0.0.0/0"},
        {"[ipv4-addr:value = '198.51.100.0/24']", SUBJECT_NETWORK, "198.51.100.0/24"},
        {"[ipv4-addr:value ISSUBSET '198.51.100.0/24']", SUBJECT_NETWORK, "198.51.100.0/24"},
        {"[network-traffic:dst_ref.type = 'ipv4-addr' AND network-traffic:dst_ref.value = '198.51.100.7']",
         SUBJECT_ADDRESS, "198.51.100.7"},
        {"[network-traffic:dst_ref.value = '198.51.100.7' AND network-traffic:dst_port = 8080]", SUBJECT_ADDRESS,
         "198.51.100.7"},
        /* Some programs take 010 for 8: what it means can't be known. */
        {"198.51.100.010", SUBJECT_TEXT, "198.51.100.010"},
        {"198.51.100.7/33", SUBJECT_TEXT, "198.51.100.7/33"},
    };
    (void)state;
    CHECK_ALL(rows);
}

static void urls_are_equal_as_the_standard_says(void **state) {
    static const struct subject_test_row rows[] = {
        {"HTTP://Shop.Example", SUBJECT_URL, "http://shop.example/"},
        {"http://shop.example:80/", SUBJECT_URL, "http://shop.example/"},
        {"http://shop.example:0080/", SUBJECT_URL, "http://shop.example/"},
        {"https://shop.example:80/", SUBJECT_URL, "https://shop.example:80/"},
        {"hxxps://shop[.]example/a", SUBJECT_URL, "https://shop.example/a"},
        {"http://shop.example/a/./b/../c%7eD%2f?x=%3a#y", SUBJECT_URL, "http://shop.example/a/c~D%2F?x=%3A#y"},
        {"http://shop.example/..", SUBJECT_URL, "http://shop.example/"},
        {"http://shop.example/100%", SUBJECT_URL, "http://shop.example/100%25"},
        {"http://shop.example/%%344", SUBJECT_URL, "http://shop.example/%2544"},
        {"http://m\xc3\xbcnchen.example/\xc3\xbc", SUBJECT_URL, "http://xn--mnchen-3ya.example/%C3%BC"},
        {"http://[2001:DB8::1]:8080/a", SUBJECT_URL, "http://[2001:db8::1]:8080/a"},
        {"http://Me:Pass@shop.example/A", SUBJECT_URL, "http://Me:Pass@shop.example/A"},
        {"http://192.168.1.1./a", SUBJECT_URL, "http://192.168.1.1/a"},
        {"http://127.1:81/a", SUBJECT_URL, "http://127.0.0.1:81/a"},
        {"https://3221225991", SUBJECT_URL, "https://192.0.2.7/"},
        {"http://0X7f.0x.010.0x1/", SUBJECT_URL, "http://127.0.8.1/"},
        {"http://192.0.2.0x7../a", SUBJECT_URL, "http://192.0.2.7/a"},
        {"http://0x7f.0x1\u3002./", SUBJECT_URL, "http://127.0.0.1/"},
        {"tcp://0x7f.0x1..", SUBJECT_URL, "tcp://0x7f.0x1"},
        {"http://0300.0.519/", SUBJECT_URL, "http://192.0.2.7/"},
        {"http://%31%30.1/", SUBJECT_URL, "http://10.0.0.1/"},
        {"http://\xef\xbc\x91\xef\xbc\x90\xe3\x80\x82\xef\xbc\x91/", SUBJECT_URL, "http://10.0.0.1/"},
        {"http://sh%6Fp.example/", SUBJECT_URL, "http://shop.example/"},
        {"http://evil.example\\@shop.example/", SUBJECT_URL, "http://evil.example/@shop.example/"},
        {"http://4294967296/", SUBJECT_URL, "http://4294967296/"},
        {"http://256.1/", SUBJECT_URL, "http://256.1/"},
        {"http://1.2.3.4.5/", SUBJECT_URL, "http://1.2.3.4.5/"},
        {"http://08.1/", SUBJECT_URL, "http://08.1/"},
        {"tcp://127.1", SUBJECT_URL, "tcp://127.1"},
        {"127.1", SUBJECT_TEXT, "127.1"},
        {"http://localhost/", SUBJECT_URL, "http://localhost/"},
        {"[url:value = 'http://shop.example/it\\'s']", SUBJECT_URL, "http://shop.example/it's"},
        {"http:///a", SUBJECT_TEXT, "http:///a"},
    };
    (void)state;
    CHECK_ALL(rows);
}

static void addresses_of_people_and_hashes_of_files_too(void **state) {
    static const struct subject_test_row rows[] = {
        {"Billing@Shop.Example", SUBJECT_EMAIL, "billing@shop.example"},
        {"mailto:billing@shop.example", SUBJECT_EMAIL, "billing@shop.example"},
        {"mailto:\ufeffbilling@shop.example", SUBJECT_EMAIL, "billing@shop.example"},
        {"[email-addr:value = '\u00a0billing@shop.example']", SUBJECT_EMAIL, "billing@shop.example"},
        {"mailto:\u00a0@shop.example", SUBJECT_TEXT, "mailto:\u00a0@shop.example"},
        /* Only the small letter has a composed form. */
        {"J\u030c@shop.example", SUBJECT_EMAIL, "\u01f0@shop.example"},
        {"billing[@]shop[.]example", SUBJECT_EMAIL, "billing@shop.example"},
        {"[email-message:from_ref.value = 'billing@shop.example']", SUBJECT_EMAIL, "billing@shop.example"},
        {"D41D8CD98F00B204E9800998ECF8427E", SUBJECT_HASH, "d41d8cd98f00b204e9800998ecf8427e"},
        {"[file:hashes.md5 = 'D41D8CD98F00B204E9800998ECF8427E']", SUBJECT_HASH, "d41d8cd98f00b204e9800998ecf8427e"},
        /* One file, by all that is known of it: SHA-256 names it best. */
        {"[file:hashes.'SHA-1' = 'da39a3ee5e6b4b0d3255bfef95601890afd80709' AND file:hashes.SHA256 = "
         "'E3B0C44298FC1C149AFBF4C8996FB92427AE41E4649B934CA495991B7852B855' AND file:name = 'empty']",
         SUBJECT_HASH, "e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855"},
    };
    (void)state;
    CHECK_ALL(rows);
}

static void patterns_that_say_more_stay_patterns_in_one_spelling(void **state) {
    static const struct subject_test_row rows[] = {
        {"[domain-name:value='A.example'or domain-name:value = 'b.example']", SUBJECT_PATTERN,
         "[domain-name:value = 'a.example' OR domain-name:value = 'b.example']"},
        {"[file:name = 'README.md']", SUBJECT_PATTERN, "[file:name = 'README.md']"},
        {"[file:hashes.\"sha-256\" MATCHES 'ab']", SUBJECT_PATTERN, "[file:hashes.'SHA-256' MATCHES 'ab']"},
        {"[domain-name:value != 'a.example']", SUBJECT_PATTERN, "[domain-name:value != 'a.example']"},
        {"[domain-name:value = 'a.example' AND domain-name:value = 'b.example']", SUBJECT_PATTERN,
         "[domain-name:value = 'a.example' AND domain-name:value = 'b.example']"},
        {"[ipv4-addr:value = '198.51.100.7'] repeats 5 times within 60 seconds", SUBJECT_PATTERN,
         "[ipv4-addr:value = '198.51.100.7'] REPEATS 5 TIMES WITHIN 60 SECONDS"},
        {"[ipv4-addr:value IN ('198.51.100.7','198.51.100.8')]", SUBJECT_PATTERN,
         "[ipv4-addr:value IN ('198.51.100.7', '198.51.100.8')]"},
        {"( [mutex:name=='a\\\\b'] FOLLOWEDBY [process:pid<>5] ) START t'2026-01-01T00:00:00Z' STOP "
         "t'2026-01-02T00:00:00Z'",
         SUBJECT_PATTERN,
         "([mutex:name = 'a\\\\b'] FOLLOWEDBY [process:pid != 5]) START t'2026-01-01T00:00:00Z' STOP "
         "t'2026-01-02T00:00:00Z'"},
        {"[domain-name:value = 'localhost']", SUBJECT_PATTERN, "[domain-name:value = 'localhost']"},
    };
    (void)state;
    CHECK_ALL(rows);
}

static void any_other_text_stays_as_it_is(void **state) {
    static const struct subject_test_row rows[] = {
        {"Is the lift stuck?", SUBJECT_TEXT, "Is the lift stuck?"},
        {"Patch 52", SUBJECT_TEXT, "Patch 52"},
        {"  Zu\xcc\x88rich/4 ", SUBJECT_TEXT, "Z\xc3\xbcrich/4"},
        {"[this] is no pattern", SUBJECT_TEXT, "[this] is no pattern"},
        {"two\nlines", SUBJECT_TEXT, "two lines"},
        {"v1.2", SUBJECT_TEXT, "v1.2"},
        {"[unclosed:path = 'x", SUBJECT_TEXT, "[unclosed:path = 'x"},
        {"", SUBJECT_TEXT, ""},
        {" \t", SUBJECT_TEXT, ""},
    };
    (void)state;
    CHECK_ALL(rows);
}

static void long_texts_that_end_differently_stay_apart(void **state) {
    char text[2000];
    struct subject first;
    struct subject second;
    (void)state;
    memset(text, 'a', sizeof text);
    subject_of(slice_of(text, sizeof text), &first);
    text[sizeof text - 1] = 'b';
    subject_of(slice_of(text, sizeof text), &second);
    assert_int_equal(first.kind, SUBJECT_TEXT);
    assert_true(first.bytes <= SUBJECT_BYTES_MAX && first.bytes == strlen(first.text));
    assert_string_not_equal(first.text, second.text);
    subject_test_check(&(struct subject_test_row){first.text, SUBJECT_TEXT, first.text});
}

static void a_subject_becomes_a_pattern_and_comes_back(void **state) {
    static const char *const rows[][2] = {
        {"shop.example", "[domain-name:value = 'shop.example']"},
        {"198.51.100.7", "[ipv4-addr:value = '198.51.100.7']"},
        {"2001:db8::1", "[ipv6-addr:value = '2001:db8::1']"},
        {"198.51.100.0/24", "[ipv4-addr:value ISSUBSET '198.51.100.0/24']"},
        {"http://shop.example/it's", "[url:value = 'http://shop.example/it\\'s']"},
        {"billing@shop.example", "[email-addr:value = 'billing@shop.example']"},
        {"d41d8cd98f00b204e9800998ecf8427e", "[file:hashes.MD5 = 'd41d8cd98f00b204e9800998ecf8427e']"},
        {"da39a3ee5e6b4b0d3255bfef95601890afd80709",
         "[file:hashes.'SHA-1' = 'da39a3ee5e6b4b0d3255bfef95601890afd80709']"},
        {"[file:name = 'a']", "[file:name = 'a']"},
        {"Is it on?", ""},
    };
    char pattern[SUBJECT_PATTERN_BYTES];
    struct subject subject;
    (void)state;
    for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
        subject_of(slice_of_text(rows[i][0]), &subject);
        assert_int_equal(subject_pattern(&subject, pattern), strlen(rows[i][1]));
        assert_string_equal(pattern, rows[i][1]);
        if (pattern[0] != '\0') subject_test_check(&(struct subject_test_row){pattern, subject.kind, subject.text});
    }
}

static void a_property_without_a_kind_names_its_value(void **state) {
    struct subject subject;
    (void)state;
    subject_of_property("file:name", slice_of_text("it's.zip"), &subject);
    assert_int_equal(subject.kind, SUBJECT_PATTERN);
    assert_string_equal(subject.text, "[file:name = 'it\\'s.zip']");
    subject_of_property("domain-name:value", slice_of_text("Shop.example"), &subject);
    assert_string_equal(subject.text, "shop.example");
}

static void dotted_quads_end_where_the_long_way_does(void **state) {
    static const char *const odd[] = {"", "0", "00", "256", "1000", ".", "/", ":", "/32", " ", "a", "-", "\xb1"};
    struct prng prng = seeded_prng();
    (void)state;
    for (size_t round = 0; round < 100000; round++) {
        char text[64];
        struct writer writer = writer_of(text, sizeof text);
        for (size_t piece = 0; piece < 9; piece++) {
            if (prng_chance(&prng, 1, 10))
                writer_put_text(&writer, odd[prng_below(&prng, sizeof odd / sizeof *odd)]);
            else if (piece % 2 == 1)
                writer_put_decimal(&writer, prng_below(&prng, prng_chance(&prng, 1, 2) ? 12 : 270));
            else if (piece % 8 != 0)
                writer_put_text(&writer, ".");
        }
        const char *wrong = quad_oracle_check(writer_slice(&writer));
        if (wrong != NULL) fail_msg("%.*s: %s", (int)writer.bytes, text, wrong);
    }
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(spellings_of_a_domain_are_one),
        cmocka_unit_test(addresses_and_networks_have_one_spelling),
        cmocka_unit_test(dotted_quads_end_where_the_long_way_does),
        cmocka_unit_test(urls_are_equal_as_the_standard_says),
        cmocka_unit_test(addresses_of_people_and_hashes_of_files_too),
        cmocka_unit_test(patterns_that_say_more_stay_patterns_in_one_spelling),
        cmocka_unit_test(any_other_text_stays_as_it_is),
        cmocka_unit_test(long_texts_that_end_differently_stay_apart),
        cmocka_unit_test(a_subject_becomes_a_pattern_and_comes_back),
        cmocka_unit_test(a_property_without_a_kind_names_its_value),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
