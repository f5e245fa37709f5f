/* Allow lists as people type them and as providers publish them. The shapes are real, and the addresses are not. */
#include "feeds/allowed.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

#include <cmocka.h>

#include "publish/allowlist_answer.h"

/* The networks and then the names; or "!" and the refusal. A warning adds " ?". `part` is NULL for a file. */
static const char *allowed_test_read(const char *text, const char *part) {
    static char said[1024];
    char network[PREFIX_TEXT_BYTES], *copy = strdup(text);
    struct allowlist list = {0};
    struct blame blame = {0};
    uint32_t narrower;
    enum status status = part == NULL ? allowed_read(&list, copy, strlen(text), &narrower, &blame)
                                      : allowed_read_ranges(&list, copy, strlen(text), part, &blame);
    FILE *out = fmemopen(said, sizeof said, "w");
    said[0] = '\0';
    allowlist_settle(&list);
    for (size_t i = 0; i < list.networks.count && status == STATUS_OK; i++) {
        prefix_text(&list.networks.at[i], network);
        (void)fprintf(out, "%s%s", i > 0 ? " " : "", network);
    }
    for (size_t i = 0; i < list.texts[ALLOW_BELOW].count && status == STATUS_OK; i++)
        (void)fprintf(out, " %s", list.texts[ALLOW_BELOW].at[i].text);
    if (status != STATUS_OK) (void)fprintf(out, "!%s", blame.text);
    if (status == STATUS_OK && blame.text[0] != '\0') (void)fprintf(out, " ?");
    (void)fclose(out);
    allowlist_free(&list);
    free(copy);
    return said;
}

static void allowed_test_expect(const char *text, const char *part, const char *expected) {
    const char *said = allowed_test_read(text, part);
    bool is_right =
        expected[0] == '!' ? said[0] == '!' && strstr(said, expected + 1) != NULL : strcmp(said, expected) == 0;
    if (!is_right) fail_msg("%s\ngives \"%s\", not \"%s\"", text, said, expected);
}

static void typed_lines_protect_what_they_name_or_are_refused(void **state) {
    static const char *const rows[][2] = {
        {"203.0.113.0/24#office", "203.0.113.0/24"},
        {"203.0.113.7;office", "203.0.113.7"},
        {"203.0.113.7;203.0.113.9", "203.0.113.7 203.0.113.9"},
        {"203.0.113.7 ; 203.0.113.9", "203.0.113.7"},
        {"203.0.113.7 // 203.0.113.9", "203.0.113.7"},
        {"2001:db8:1::/48 office", "2001:db8:1::/48"},
        {"203.0.113.0/24 198.51.100.0/24", "198.51.100.0/24 203.0.113.0/24"},
        {"203.0.113.7, 203.0.113.9 and 2001:db8::1", "203.0.113.7 203.0.113.9 2001:db8::1"},
        {"ignoreip = 127.0.0.1/8 ::1 203.0.113.7 home.example", "127.0.0.0/8 203.0.113.7 ::1 home.example"},
        {"127.0.0.1 ::1 203.0.113.7", "127.0.0.1 203.0.113.7 ::1"},
        {"allow 203.0.113.0/24;", "203.0.113.0/24"},
        {"Require ip 203.0.113.7", "203.0.113.7"},
        {"203.0.113.4 to 203.0.113.7 ours", "203.0.113.4/30"},
        {"203.0.113.4-7", "203.0.113.4/30"},
        {"203.0.113.4 \xe2\x80\x93 203.0.113.7", "203.0.113.4/30"},
        {"203.0.113.0 netmask 255.255.255.0", "203.0.113.0/24"},
        {"203.0.113.0 255.255.255.0", "203.0.113.0/24"},
        {"203.0.113.0 0.0.0.255", "203.0.113.0/24"},
        {"203.0.113.0 /24", "203.0.113.0/24"},
        {"203.0.113.7 to be removed", "203.0.113.7"},
        {"203.0.113.7 - note: 2 laptops", "203.0.113.7"},
        {"203.0.113.7 office 203.0.113.9 home", "203.0.113.7 ?"},
        {"203.0.113.x", "!looks like addresses"},
        {"203.0.113.7a", "!looks like addresses"},
        {"203.0.113.7, 203.0.113.x", "!looks like addresses"},
        {"203.0.113.0/24x", "!looks like addresses"},
        {"203.0.113.9 to 203.0.113.1", "!looks like addresses"},
        {"203.0.113.1 to 203.0.113", "!looks like addresses"},
        {"203.0.113.1 - 50 laptops", "!looks like addresses"},
        {"203.0.113.0 netmask 255.0.255.0", "!looks like addresses"},
        {"203.0.113.0 255.255.3.0", "!looks like addresses"},
        {"198.51.100.0/2", "!looks like addresses"},
        {"2001:db8:1::/4", "!looks like addresses"},
        {"2001:db8::1/12", "!looks like addresses"},
        {"224.0.0.0/4", "224.0.0.0/4"},
        {"2001:db8::x", "!looks like addresses"},
    };
    char text[256], expected[256];
    (void)state;
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
        allowed_test_expect(rows[i][0], NULL, rows[i][1]);
        /* Beside rules of a filter list, the line comes by way of the reader of block lists. */
        (void)snprintf(text, sizeof text, "@@||z.example^\r\n@@||z.example^\r\n%s\r\n", rows[i][0]);
        size_t bytes = strcspn(rows[i][1], "?");
        bool is_warned = rows[i][1][bytes] != '\0';
        (void)snprintf(expected, sizeof expected, "%.*s%s", (int)bytes, rows[i][1],
                       is_warned ? "z.example ?" : " z.example");
        allowed_test_expect(text, NULL, rows[i][1][0] == '!' ? "!line 3 looks like addresses" : expected);
    }
}

static void other_forms_are_not_taken_for_typed_addresses(void **state) {
    static const char *const rows[][2] = {
        {"1.1.1.cn\n4.3.2.1.in-addr.arpa", " 1.1.1.cn 4.3.2.1.in-addr.arpa"},
        {"0.0.0.0 a.example b.example", " a.example b.example"},
        {"27.12.26,203.0.113.7\n28.12.26,203.0.113.9", "203.0.113.7 203.0.113.9"},
        {"203.0.113.0/24,US,US-NY,New York,", "203.0.113.0/24"},
        {"203.0.113.7/a.exe", ""},
        {"ip,verdict\n203.0.113.7,benign\n203.0.113.9,malicious", "!blocks"},
    };
    (void)state;
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) allowed_test_expect(rows[i][0], NULL, rows[i][1]);
}

static const char *allowed_test_json(const char *quoted) {
    static char json[1024];
    (void)snprintf(json, sizeof json, "%s", quoted);
    for (char *at = json; (at = strchr(at, '\'')) != NULL;) *at = '"';
    return json;
}

#define V4 "'203.0.113.0/24'"
#define V6 "'2001:db8::/48'"

static void providers_documents_are_read_as_files_and_as_answers(void **state) {
    static const char *const documents[] = {
        /* AWS; Google and the crawlers; Azure; Cloudflare; Fastly; GitHub; Oracle; Microsoft 365. */
        "{'syncToken': '1', 'createDate': '2026-01-01-00-00-00', 'prefixes': [{'ip_prefix': " V4
        ", 'region': 'eu-west-1', 'service': 'S3'}], 'ipv6_prefixes': [{'ipv6_prefix': " V6 ", 'service': 'EC2'}]}",
        "\n{'creationTime': '2026-01-01T00:00:00.000000', 'prefixes': [{'ipv6Prefix': " V6 "}, {'ipv4Prefix': " V4
        "}]}",
        "{'changeNumber': 7, 'cloud': 'Public', 'values': [{'name': 'Sql', 'id': 'Sql', 'properties': {'changeNumber': 1, "
        "'addressPrefixes': [" V4 ", " V6 "], 'networkFeatures': ['API', 'NSG']}}]}",
        "{'result': {'ipv4_cidrs': [" V4 "], 'ipv6_cidrs': [" V6 "], 'etag': '38f79d050aa027e3be3865e495dcc9bc'}, "
        "'success': true, 'errors': [], 'messages': []}",
        "{'addresses': [" V4 "], 'ipv6_addresses': [" V6 "]}",
        "{'verifiable_password_authentication': false, 'ssh_keys': ['ssh-ed25519 AAAA'], 'hooks': [" V4
        "], 'web': [" V6 "], 'domains': {'website': ['*.code.example']}}",
        "{'last_updated_timestamp': '2026-01-01T00:00:00', 'regions': [{'region': 'a', 'cidrs': [{'cidr': " V4
        ", 'tags': ['OCI']}, {'cidr': " V6 ", 'tags': []}]}]}",
        "[{'id': 1, 'serviceArea': 'Mail', 'ips': [" V4 ", " V6 "], 'tcpPorts': '80,443'}]",
        "{'ips': [" V4 "], 'ipv6': [" V6 "]}",
        "{'data': {'ipv4_prefixes': [{'prefix': " V4
        ", 'parent': {'prefix': '203.0.64.0/18'}}], 'ipv6_prefixes': [{'prefix': " V6
        ", 'parent': '2001:db8::/32'}]}}",
    };
    (void)state;
    for (size_t i = 0; i < sizeof documents / sizeof *documents; i++) {
        char *json = strdup(allowed_test_json(documents[i]));
        allowed_test_expect(json, NULL, "203.0.113.0/24 2001:db8::/48");
        allowed_test_expect(json, "", "203.0.113.0/24 2001:db8::/48");
        for (size_t bytes = strlen(json) - 1; bytes > 1; bytes--) {
            json[bytes] = '\0';
            allowed_test_expect(json, "", "!");
        }
        free(json);
    }
    allowed_test_expect(allowed_test_json(documents[0]), "ec2", "2001:db8::/48");
    allowed_test_expect(allowed_test_json(documents[2]), "Sql", "203.0.113.0/24 2001:db8::/48");
    allowed_test_expect(allowed_test_json(documents[5]), "hooks", "203.0.113.0/24");
    allowed_test_expect(allowed_test_json(documents[5]), "pages", "!no networks under pages");
}

static void what_is_taken_off_or_denied_is_not_freed(void **state) {
    (void)state;
    allowed_test_expect(allowed_test_json("{'ips': [" V4 "], 'removed': [" V6 "]}"), NULL, "203.0.113.0/24");
    allowed_test_expect(allowed_test_json("{'exclusions': [" V4 "], 'unexpired': [" V6 "]}"), "",
                        "203.0.113.0/24 2001:db8::/48");
    allowed_test_expect(allowed_test_json("{'ips': [" V4 "], 'toremove': [" V6 "]}"), NULL, "203.0.113.0/24");
    static const char *const flagged[] = {
        "{'prefixes': [{'cidr': " V4 ", 'removed': false, 'removable': true}, {'cidr': " V6 ", 'removed': true}]}",
        "{'prefixes': [{'cidr': " V4 ", 'status': 'active'}, {'cidr': " V6 ", 'status': 'Deleted'}]}",
        "{'prefixes': [{'cidr': " V4 ", 'active': true}, {'cidr': " V6 ", 'active': false}]}",
    };
    for (size_t i = 0; i < sizeof flagged / sizeof *flagged; i++) {
        allowed_test_expect(allowed_test_json(flagged[i]), NULL, "203.0.113.0/24");
        allowed_test_expect(allowed_test_json(flagged[i]), "", "203.0.113.0/24");
    }
    allowed_test_expect(allowed_test_json("{'hooks': [" V4 "], 'deny': [" V6 "]}"), NULL, "!blocks");
    allowed_test_expect(allowed_test_json("{'ips': [" V4 "], 'deny': {'v6': [" V6 "]}}"), NULL, "!blocks");
    allowed_test_expect(allowed_test_json("{'data': [{'ip': " V4 "}], 'parent': [" V6 "]}"), NULL, "203.0.113.0/24");
    allowed_test_expect(allowed_test_json("[{'ip': " V4 "}, {'ip': " V6 ", 'removed': true}]"), NULL,
                        "203.0.113.0/24");
    allowed_test_expect(
        allowed_test_json("[{'ip': " V4 ", 'whitelisted': true}, {'ip': " V6 ", 'whitelisted': false}]"), NULL,
        "203.0.113.0/24");
    allowed_test_expect("ip,whitelisted\n192.0.2.1,true\n192.0.2.2,false\n", NULL, "192.0.2.1");
    allowed_test_expect("ip,blocked,deleted\n192.0.2.1,0,0\n192.0.2.3,3,0\n192.0.2.5,0,1\n", NULL,
                        "192.0.2.1 192.0.2.3");
    allowed_test_expect("ip,whitelist_removed\n192.0.2.1,true\n192.0.2.2,false\n", NULL, "192.0.2.2");
    allowed_test_expect(
        allowed_test_json("{'ips': [" V4 "], 'deny': {'ips': []}, 'stats': {'blocked': {'today': 3}}}"), NULL,
        "203.0.113.0/24");
    allowed_test_expect(allowed_test_json("{'prefixes': [{'block': " V4 "}]}"), "", "203.0.113.0/24");
    allowed_test_expect(allowed_test_json("{'cidr_blocks': [" V4 "], 'blocked_ips': [" V6 "]}"), "", "!blocks");
    allowed_test_expect(allowed_test_json("{'a': {'ips': [" V4 "]}, 'b': {'active': false, 'ips': [" V6 "]}}"), "",
                        "203.0.113.0/24");
    static const char changes[] = "{'data': {'current': [" V4 "], 'removedPrefixes': [{'cidr': " V6 "}]}}";
    allowed_test_expect(allowed_test_json(changes), NULL, "203.0.113.0/24");
    allowed_test_expect(allowed_test_json(changes), "", "203.0.113.0/24");
    allowed_test_expect(allowed_test_json(changes), "removedPrefixes", "2001:db8::/48");
}

static void only_blocked_subjects_make_a_list_unclear(void **state) {
    static const char *const rows[][2] = {
        {"{'ips': [" V4 "], 'blocked_countries': ['CN'], 'blocked_ports': [25]}", "203.0.113.0/24"},
        {"{'never_blocked': [" V4 "], 'blocklist_exceptions': [" V6 "]}", "203.0.113.0/24 2001:db8::/48"},
        {"{'white': [" V4 "], 'black': [" V6 "]}", "203.0.113.0/24"},
        {"{'allow': [" V4 "], 'blocked_extensions': ['.exe']}", "203.0.113.0/24"},
        {"{'rules': [{'allow': " V4 "}, {'deny': " V6 "}]}", "!blocks"},
        {"{'ips': [" V4 "], 'banned_ips': [" V6 "]}", "!blocks"},
        {"{'ips': [" V4 "], 'deny': ['a.example']}", "!blocks"},
        {"203.0.113.7 OK\n203.0.113.9 REJECT spam\n", "!blocks"},
    };
    (void)state;
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++)
        allowed_test_expect(allowed_test_json(rows[i][0]), NULL, rows[i][1]);
}

static void what_resembles_an_address_is_refused_in_any_format(void **state) {
    (void)state;
    allowed_test_expect("ip,note\n203.0.113.7,a\n203.0.113.x,b\n", NULL, "!line 3 looks like addresses");
    allowed_test_expect(allowed_test_json("['203.0.113.7', '203.0.113.x']"), NULL, "!looks like addresses");
}

static void a_list_of_withdrawn_entries_frees_nothing(void **state) {
    (void)state;
    allowed_test_expect(allowed_test_json("[{'ip': " V4 ", 'whitelisted': false}]"), NULL, "");
    allowed_test_expect(allowed_test_json("[{'ip': " V4 ", 'enabled': 0}]"), NULL, "");
    allowed_test_expect(allowed_test_json("[{'ip': " V4 ", 'expires': '2020-01-01T00:00:00Z'}]"), NULL, "");
    allowed_test_expect(allowed_test_json("{'prefixes': [{'cidr': " V4 ", 'removed': true}]}"), "", "!taken off");
}

static void errors_and_huge_networks_are_no_answers(void **state) {
    static const char *const rows[][2] = {
        {"<!DOCTYPE html><html><body>Your address: 203.0.113.7</body></html>", "!web page"},
        {"{'message': 'rate limit', 'ip': '203.0.113.7'}", "!no networks"},
        {"{'success': false, 'result': ['203.0.113.7']}", "!error message"},
        {"{'prefixes': [{'ipv4Prefix': '0.0.0.0/0'}]}", "!0.0.0.0/0, which is too wide"},
        {"{'prefixes': [" V4 ", '2000::/3']}", "!2000::/3, which is too wide"},
        {"{'prefixes': [" V4 ", '203.0.113.256/24']}", "!is not a network"},
        {"{'allow': [" V4 "], 'deny': [" V6 "]}", "!blocks"},
    };
    (void)state;
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++)
        allowed_test_expect(allowed_test_json(rows[i][0]), "", rows[i][1]);
}

static void an_answer_cannot_cover_the_world_in_pieces(void **state) {
    char why[ALLOWLIST_WHY_BYTES];
    struct prefixes answer = {0};
    (void)state;
    assert_false(allowlist_answer_fits(&answer, false, why));
    for (uint8_t first = 11; first < 11 + 33; first++) {
        prefixes_add(&answer, (struct prefix){.bytes = {first}, .bits = 8});
        assert_int_equal(allowlist_answer_fits(&answer, false, why), answer.count <= 32);
        assert_false(allowlist_answer_fits(&answer, true, why));
    }
    free(answer.at);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(typed_lines_protect_what_they_name_or_are_refused),
        cmocka_unit_test(other_forms_are_not_taken_for_typed_addresses),
        cmocka_unit_test(providers_documents_are_read_as_files_and_as_answers),
        cmocka_unit_test(what_is_taken_off_or_denied_is_not_freed),
        cmocka_unit_test(only_blocked_subjects_make_a_list_unclear),
        cmocka_unit_test(what_resembles_an_address_is_refused_in_any_format),
        cmocka_unit_test(a_list_of_withdrawn_entries_frees_nothing),
        cmocka_unit_test(errors_and_huge_networks_are_no_answers),
        cmocka_unit_test(an_answer_cannot_cover_the_world_in_pieces),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
