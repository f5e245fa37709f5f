/* Block lists: what is written, what is left out, and why. Real programs load them in tests/cluster/test_combine.py. */
#include "feeds/allowed.h"
#include "publish/blocklist.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

#include <cmocka.h>

#include "base/prng.h"

#define MD5 "d41d8cd98f00b204e9800998ecf8427e"

static enum status blocklist_test_read(const char *text, struct allowlist *allowed, struct blame *ret_blame) {
    uint32_t narrower;
    char *copy = strdup(text);
    enum status status = allowed_read(allowed, copy, strlen(text), &narrower, ret_blame);
    free(copy);
    return status;
}

static struct allowlist blocklist_test_allow(const char *text) {
    struct blame blame;
    struct allowlist allowed = {0};
    if (blocklist_test_read(text, &allowed, &blame) != STATUS_OK) fail_msg("%s: %s", text, blame.text);
    allowlist_settle(&allowed);
    return allowed;
}

static void blocklist_test_expect(enum blocklist_fate fate, enum blocklist_format format, const char *allow,
                                  const char *const *subjects) {
    struct allowlist allowed = blocklist_test_allow(allow);
    for (; *subjects != NULL; subjects++) {
        struct blocklist list;
        blocklist_begin(&list, &(struct blocklist_choice){.format = format}, &allowed);
        blocklist_add(&list, &(struct list_entry){.subject = slice_of_text(*subjects)});
        blocklist_settle(&list);
        if (list.counts[fate] != 1) fail_msg("%s has another fate than %d", *subjects, fate);
        assert_int_equal(list.rows_count > 0, fate == BLOCKLIST_LISTED);
        blocklist_free(&list);
    }
    allowlist_free(&allowed);
}
#define EXPECT(fate, format, allow, ...)                                                                             \
    blocklist_test_expect(BLOCKLIST_##fate, BLOCKLIST_##format, allow, (const char *const[]){__VA_ARGS__, NULL})

static void dangerous_subjects_are_never_listed_but_their_neighbours_are(void **state) {
    (void)state;
    EXPECT(RESERVED, LIST, "", "0.0.0.0", "10.1.2.3", "127.0.0.1", "169.254.0.1", "172.31.255.255", "192.168.0.0/24",
           "100.64.0.1", "224.0.0.1", "255.255.255.255", "::1", "fd00::1", "fe80::1", "ff02::1",
           "localhost.localdomain", "http://localhost/", "http://a@10.0.0.1:81/x", "http://[::1]/", "printer.local",
           "wpad.home.arpa", "http://localhost./");
    EXPECT(HUGE, LIST, "", "0.0.0.0/0", "8.0.0.0/9", "::/0", "2000::/19");
    EXPECT(SUFFIX, LIST, "", "co.uk", "github.io", "co.ck", "s3.amazonaws.com");
    EXPECT(LISTED, LIST, "", "ec2-203-0-113-7.compute-1.amazonaws.com");
    EXPECT(LISTED, LIST, "", "172.32.0.0", "223.255.255.255", "8.0.0.0/10", "2000::/20", "192.0.2.1", "2001:db8::1",
           "a.example", "example.co.uk", "example.github.io", "http://10.0.0.1@a.example/", "a@b.example");
}

static void subjects_that_a_reader_would_misread_are_left_out(void **state) {
    (void)state;
    EXPECT(OTHER_TYPE, LIST, "", "192.0.2.1 }; flush ruleset", "0.0.0.0/0 ; x", "com", "*.com", "\"", "$INCLUDE x");
    EXPECT(UNFIT, LIST, "", "A.example", "a.example.", " 192.0.2.1", "192.0.2.1/24", "::ffff:10.0.0.1",
           "a.example\nb.example", "192.0.2.1#@a.example", " ");
    EXPECT(UNFIT, RPZ, "", "1.0.0.0.0.rpz-ip", "ns.example.rpz-nsdname", MD5 "." MD5 "." MD5 "." MD5 "." MD5 "." MD5);
}

static void an_allowed_name_covers_what_is_below_it(void **state) {
    static const char plain[] =
        "# ours\r\nA.Example ; why\r*.b.example\ntest\n192.0.2.0/25\n::/8\nhttp://c.example/#x\n" MD5;
    (void)state;
    EXPECT(ALLOWED, LIST, plain, "a.example", "x.y.a.example", "x.b.example", "x.test", "https://a.example:8/x",
           "http://192.0.2.1/", "192.0.2.0/26", "http://c.example/#x", MD5);
    EXPECT(LISTED, LIST, plain, "xa.example", "a.example.org", "http://a.example@d.example/a.example", "192.0.2.128",
           "http://c.example/");
}

static void a_warninglist_matches_as_its_type_says(void **state) {
    (void)state;
    EXPECT(ALLOWED, LIST, "{\"type\": \"hostname\", \"list\": [\"a.example\"]}", "x.a.example");
    EXPECT(ALLOWED, LIST, "{\"type\": \"string\", \"list\": [\"a.example\", \".b.example\"]}", "a.example",
           "x.b.example");
    EXPECT(LISTED, LIST, "{\"type\": \"string\", \"list\": [\"a.example\", \"example\"]}", "x.a.example");
    EXPECT(ALLOWED, LIST, "{\"type\": \"substring\", \"list\": [\"Sandbox\"]}", "a-sandbox.example");
    EXPECT(LISTED, LIST, "{\"type\": \"substring\", \"list\": [\"\"]}", "a.example");
    EXPECT(ALLOWED, LIST, "{\"type\": \"cidr\", \"list\": [\"192.0.2.0/25\", \"192.0.2.128/25\"]}", "192.0.2.0/24");
}

#define WARNINGS(type, attributes, entry)                                                                            \
    "{\"type\": \"" type "\", \"matching_attributes\": [" attributes "], \"list\": [\"" entry "\"]}"

static void a_warninglist_covers_only_its_types(void **state) {
    static const char mail[] = WARNINGS("substring", "\"email-src\", \"domain|ip\"", "9x.test");
    static const char addresses[] = WARNINGS("cidr", "\"ip-dst\"", "192.0.2.0/24");
    static const char hosts[] = WARNINGS("hostname", "\"url\"", "a.example");
    (void)state;
    EXPECT(ALLOWED, LIST, mail, "a@9x.test");
    EXPECT(LISTED, LIST, mail, "bank-9x.test", "http://a.example/?9x.test");
    EXPECT(ALLOWED, LIST, addresses, "192.0.2.1", "192.0.2.0/25");
    EXPECT(LISTED, LIST, addresses, "http://192.0.2.1/");
    EXPECT(ALLOWED, LIST, hosts, "http://x.a.example/");
    EXPECT(LISTED, LIST, hosts, "a.example");
    EXPECT(ALLOWED, LIST, WARNINGS("string", "\"domain|ip\"", "a.example"), "a.example");
}

static void every_form_of_a_block_list_can_allow(void **state) {
    static const char *const forms[] = {
        "! Title: ours\n@@||a.example^\n@@||b.example^$script\n",
        "[Adblock Plus 2.0]\n||a.example^\n",
        "other.example\n@@||a.example^$important\n",
        "127.0.0.1 localhost\n0.0.0.0 a.example\n",
        "server=/a.example/#\n",
        "local-zone: \"a.example.\" always_nxdomain\n",
        "a.example CNAME rpz-passthru.\n*.a.example CNAME rpz-passthru.\n",
        "payload:\n  - DOMAIN-SUFFIX,a.example\n",
        "a.example      needed for b.example\n",
        "a.*mple\n",
        "@@||a.ex*^\n",
        "# blacklist\na.example,do not block\n",
        "domain,note\na.example,do not block\n",
        "1,a.example\n2,c.example\n",
        "[\"a.example\"]",
    };
    (void)state;
    for (size_t i = 0; i < sizeof forms / sizeof forms[0]; i++) {
        EXPECT(ALLOWED, LIST, forms[i], "a.example", "x.a.example", "http://x.a.example/y");
        EXPECT(LISTED, LIST, forms[i], "b.example", "xa.example");
    }
    EXPECT(ALLOWED, LIST, "@@|a.example^", "a.example");
    EXPECT(LISTED, LIST, "@@|a.example^", "x.a.example");
}

static struct prng blocklist_test_prng(void) {
    const char *given = getenv("SEED");
    unsigned long long seed = given != NULL ? strtoull(given, NULL, 10) : 1;
    print_message("SEED=%llu\n", seed);
    return prng_seeded(seed);
}

static void blocklist_test_word(struct prng *prng, char *ret_word, size_t bytes) {
    for (size_t i = 0; i < bytes; i++) ret_word[i] = "abAB"[prng_below(prng, 4)];
    ret_word[bytes] = '\0';
}

static void substrings_are_found_as_by_searching_for_each(void **state) {
    struct prng prng = blocklist_test_prng();
    (void)state;
    for (int round = 0; round < 2000; round++) {
        struct allowlist allowed = {0};
        struct subject subject = {.kind = SUBJECT_TEXT};
        bool is_expected = false;
        blocklist_test_word(&prng, subject.text, 12);
        for (int i = 0; i < 8; i++) {
            char part[8];
            uint8_t kinds = ALLOW_KIND(prng_below(&prng, 2) == 0 ? SUBJECT_TEXT : SUBJECT_URL);
            blocklist_test_word(&prng, part, 2 + prng_below(&prng, 6));
            allowlist_keep(&allowed, ALLOW_CONTAINING, part, kinds);
            is_expected |= kinds == ALLOW_KIND(SUBJECT_TEXT) && strcasestr(subject.text, part) != NULL;
        }
        allowlist_settle(&allowed);
        assert_int_equal(allowlist_covers(&allowed, &subject), is_expected);
        allowlist_free(&allowed);
    }
}

static void one_bad_line_refuses_an_allow_list(void **state) {
    static const char *const rows[][2] = {
        {"a.example\r\n192.0.2.256", "line 2"},
        {"<html>", "HTML"},
        {"@@||a.example^\n@@||b.example^\nb.example c.example", "line 3"},
        {"a.example\nb.example\n*.*\n", "line 3"},
        {"a.example\nb.example\n192.0.*.*\n", "line 3"},
        {"a.example\nb.example\n(\\.|^)c\\.example$\n", "line 3"},
        {"192.0.2.0/24\n192.0.3.0/24\n!192.0.2.7\n", "line 3"},
        {"||a.example^\n@@||b.example^\n", "line 1 blocks and line 2 allows"},
        {"domain,verdict\na.example,benign\nb.example,malicious\n", "line 3 blocks"},
        {"{\"blacklist\": [\"a.example\"], \"whitelist\": [\"b.example\"]}", "blocks"},
        {"192.0.2.9-192.0.2.1", "line 1"},
        {"192.0.2.1-::2", "line 1"},
        {"{\"list\": [", "JSON"},
        {"{}", ""},
        {"{\"list\": [1]}", "entry 1"},
        {"{\"type\": \"regex\", \"list\": []}", "regex"},
        {"{\"type\": \"cidr\", \"list\": [\"x\"]}", "entry 1"},
    };
    (void)state;
    for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
        struct blame blame;
        struct allowlist allowed = {0};
        if (blocklist_test_read(rows[i][0], &allowed, &blame) == STATUS_OK) fail_msg("%s is read", rows[i][0]);
        if (strstr(blame.text, rows[i][1]) == NULL) fail_msg("%s: %s", rows[i][0], blame.text);
        allowlist_free(&allowed);
    }
}

static void blocklist_test_mark(bool addresses[256], const char *network) {
    char *end;
    unsigned long first = strtoul(network + strlen("192.0.2."), &end, 10);
    unsigned long size = *end == '/' ? 1ul << (32 - strtoul(end + 1, NULL, 10)) : 1;
    for (unsigned long i = first; i < first + size; i++) addresses[i] = true;
}

static void blocklist_test_cut(struct prng *prng) {
    char allow[256] = "", network[32];
    bool is_allowed[256] = {0}, is_listed[256] = {0}, is_written[256] = {0};
    struct blocklist list;
    for (int i = 0; i < 4; i++) {
        int first = (int)prng_below(prng, 256), last = (int)prng_between(prng, first, first < 225 ? first + 30 : 255);
        (void)snprintf(allow + strlen(allow), 32, "192.0.2.%hhu - 192.0.2.%hhu\n", (uint8_t)first, (uint8_t)last);
        while (first <= last) is_allowed[first++] = true;
    }
    struct allowlist allowed = blocklist_test_allow(allow);
    blocklist_begin(&list, &(struct blocklist_choice){0}, &allowed);
    for (int i = 0; i < 4; i++) {
        unsigned spare = (unsigned)prng_between(prng, 1, 8);
        (void)snprintf(network, sizeof network, "192.0.2.%u/%u", (unsigned)prng_below(prng, 256) >> spare << spare,
                       32 - spare);
        blocklist_test_mark(is_listed, network);
        blocklist_add(&list, &(struct list_entry){.subject = slice_of_text(network)});
    }
    blocklist_settle(&list);
    for (size_t i = 0; i < list.rows_count; i++) blocklist_test_mark(is_written, list.rows[i].text);
    for (size_t i = 0; i < 256; i++) assert_int_equal(is_written[i], is_listed[i] && !is_allowed[i]);
    blocklist_free(&list);
    allowlist_free(&allowed);
}

static void exactly_the_allowed_addresses_are_cut_out_of_networks(void **state) {
    struct prng prng = blocklist_test_prng();
    (void)state;
    for (int run = 0; run < 500; run++) blocklist_test_cut(&prng);
}

static void blocklist_test_file(struct blocklist_choice choice, const char *expected) {
    static const char *const lines[] = {"b.example\t0\t3\tdecided",      "2001:db8::/48\t0\t2\tdecided",
                                        "192.0.2.1\t0\t2\tdecided",      "2001:db8:1::5\t0\t2\tdecided",
                                        "benign.example\t1\t5\tdecided", "a.example\t0\t3\tdisputed"};
    struct blocklist list;
    struct list_entry entry;
    size_t bytes;
    blocklist_begin(&list, &choice, NULL);
    for (size_t i = 0; i < sizeof lines / sizeof lines[0]; i++) {
        assert_int_equal(list_entry_read(slice_of_text(lines[i]), &entry), STATUS_OK);
        blocklist_add(&list, &entry);
    }
    char *text = blocklist_text(&list, &(struct blocklist_label){slice_of_text("t"), MARKING_AMBER, 7}, &bytes);
    assert_string_equal(text, expected);
    free(text);
    blocklist_free(&list);
}

static void files_are_sorted_marked_and_have_only_the_first_hypothesis(void **state) {
    (void)state;
    blocklist_test_file((struct blocklist_choice){.min_support = 3, .takes_disputed = true},
                        "# Credimus list: t\n# TLP:AMBER\na.example\nb.example\n");
    blocklist_test_file((struct blocklist_choice){.format = BLOCKLIST_HOSTS},
                        "# Credimus list: t\n# TLP:AMBER\n0.0.0.0 b.example\n");
    blocklist_test_file((struct blocklist_choice){.format = BLOCKLIST_SURICATA}, "Yi5leGFtcGxl\n");
    blocklist_test_file(
        (struct blocklist_choice){.format = BLOCKLIST_RPZ},
        "; Credimus list: t\n; TLP:AMBER\n$TTL 300\n@ SOA localhost. hostmaster.localhost. 7 300 60 604800 300\n"
        "@ NS localhost.\n32.1.2.0.192.rpz-ip CNAME .\n128.5.zz.1.db8.2001.rpz-ip CNAME .\n"
        "48.zz.db8.2001.rpz-ip CNAME .\nb.example CNAME .\n");
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(dangerous_subjects_are_never_listed_but_their_neighbours_are),
        cmocka_unit_test(subjects_that_a_reader_would_misread_are_left_out),
        cmocka_unit_test(an_allowed_name_covers_what_is_below_it),
        cmocka_unit_test(a_warninglist_matches_as_its_type_says),
        cmocka_unit_test(a_warninglist_covers_only_its_types),
        cmocka_unit_test(every_form_of_a_block_list_can_allow),
        cmocka_unit_test(substrings_are_found_as_by_searching_for_each),
        cmocka_unit_test(one_bad_line_refuses_an_allow_list),
        cmocka_unit_test(exactly_the_allowed_addresses_are_cut_out_of_networks),
        cmocka_unit_test(files_are_sorted_marked_and_have_only_the_first_hypothesis),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
