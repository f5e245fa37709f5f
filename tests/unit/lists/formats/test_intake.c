/* Block lists in the shapes that their publishers give them, with made-up entries. */
#include <arpa/inet.h>

#include "subject/range.h"

#include "../../engine/crypto/seeded.h"
#include "listing.h"

static void intake_test_lists(const char *text, const char *expected) {
    if (listing_read(text) != STATUS_OK) fail_msg("%s: %s", text, blame.text);
    if (reports.bad > 0) fail_msg("%s: %s", text, reports.bad_lines[0].text);
    if (strcmp(listed, expected) != 0) fail_msg("%s lists %s, not %s", text, listed, expected);
}

static void plain_lists_may_have_comments_and_remarks(void **state) {
    (void)state;
    intake_test_lists("; DROP\r\n198.51.100.0/24 ; SBL1\r\n// x\r\n! y\r\nA.example # z\r\na.example\r\n",
                      "198.51.100.0/24 a.example");
    intake_test_lists("192.0.2.1\t5\r192.0.2.2,1,127\r192.0.2.3#4#2#Malicious Host\r\"192.0.2.4\",\r",
                      "192.0.2.1 192.0.2.2 192.0.2.3 192.0.2.4");
    intake_test_lists("[2001:DB8::1]:80\n*.a.example\nhxxp://b[.]example/x#y\nc.example/p\n",
                      "2001:db8::1 a.example http://b.example/x#y http://c.example/p");
    intake_test_lists("192.0.2.2\n# URL\nhttp://d.example/x\n#192.0.2.5\n", "192.0.2.2 http://d.example/x");
    intake_test_lists("# Updated daily, source, see below\n192.0.2.1\n", "192.0.2.1");
    intake_test_lists("192.0.2.1, 192.0.2.2, 192.0.2.3\n", "192.0.2.1 192.0.2.2 192.0.2.3");
    intake_test_lists(
        "a.example,phishing\nb.example,benign\nc.example # TLP:RED\nd.example\n# TLP: AMBER\ne.example\n",
        "a.example d.example");
}

static void servers_access_files_are_lists(void **state) {
    (void)state;
    intake_test_lists("192.0.2.1\n192.0.2.2\tOK partner\n", "192.0.2.1");
    intake_test_lists(
        "table inet f {\n map s {\n elements = { 192.0.2.1 timeout 1h : drop, 192.0.2.2 timeout 1h : accept,\n"
        " 192.0.2.3 comment \"x\" : accept, 192.0.2.4 comment \"a : b\",\n"
        " 192.0.2.5 timeout 1h: accept, 192.0.2.6 : jump no_drop, 192.0.2.7 comment \"a : b\": drop }\n }\n}\n",
        "192.0.2.1 192.0.2.4 192.0.2.7");
    intake_test_lists(
        "# /etc/hosts.deny\nALL: 192.0.2.1\nsshd : 192.0.2.2, 192.0.2.3 : deny\nsshd: 192.0.2.4 : allow\n"
        "ALL: 198.51.100. [2001:db8::]/32\nALL: PARANOID\nsshd: .a.example\n",
        "192.0.2.1 192.0.2.2 192.0.2.3 198.51.100.0/24 2001:db8::/32");
    intake_test_lists("ALL: 192.0.2.0/255.255.255.254 EXCEPT 192.0.2.1\n", "192.0.2.0");
    intake_test_lists("Order Allow,Deny\nAllow from all\nDeny from 192.0.2.1 192.0.2.2\ndeny from 198.51.100\n"
                      "allow from 192.0.2.9\n",
                      "192.0.2.1 192.0.2.2 198.51.100.0/24");
    intake_test_lists(
        "<RequireAll>\nRequire all granted\nRequire not ip 192.0.2.1\nRequire ip 192.0.2.2\n</RequireAll>\n",
        "192.0.2.1");
    intake_test_lists("    312 192.0.2.1\n      7 2001:db8::1\n      1 a.example\n",
                      "192.0.2.1 2001:db8::1 a.example");
}

static void what_a_publisher_lets_through_is_not_listed(void **state) {
    (void)state;
    intake_test_lists(
        "192.000.002.000 - 192.000.002.255 , 000 , Some Net\n198.051.100.007 - 198.051.100.007 , 200 , Ours\n",
        "192.0.2.0/24");
    intake_test_lists(
        "192.0.2.1 REJECT spam\n192.0.2.2 OK\n198.51.100.0/24\tpermit\na.example\tREJECT\nb.example\tOK\n"
        "c.example\tHOLD\nme@d.example\tDUNNO\n",
        "192.0.2.1 a.example");
    intake_test_lists("\t192.0.2.1\t\t0;\n\t192.0.2.2\t\t1;\n", "192.0.2.2");
    intake_test_lists(
        "#domain,#severity,#reject_media\na.example,suspend,false\nb.example,silence,true\nc.example,noop,false\n",
        "a.example");
    intake_test_lists("PozycjaRejestru\tAdresDomeny\tDataWpisu\tDataWykreslenia\n"
                      "1\ta.example\t2020-03-23T22:11:29\t2020-04-01T00:00:00\n2\tb.example\t2020-03-23T22:11:29\t\n",
                      "b.example");
    has_covers = true;
    intake_test_lists(".a.example\n!good.a.example\n! other.a.example\n", "+.a.example !good.a.example");
    intake_test_lists("||a.example/$doc\n||b.example/^$doc\n||c.example-$doc\n", "+.a.example");
    has_covers = false;
}

static void ranges_become_networks(void **state) {
    (void)state;
    intake_test_lists("192.0.2.3 - 192.0.2.8\nSome Net:198.51.100.0-198.51.100.255\n203.0.113.0/255.255.255.128\n",
                      "192.0.2.3 192.0.2.4/30 192.0.2.8 198.51.100.0/24 203.0.113.0/25");
    intake_test_lists("::-ffff:ffff:ffff:ffff:ffff:ffff:ffff:ffff\n", "::/0");
    intake_test_lists(
        "# DShield\nStart\tEnd\tNetmask\tAttacks\tName\tCountry\temail\n192.0.2.0\t192.0.2.255\t24\t9\tA, B\tZZ\tabuse@a.example\n"
        "198.051.100.010\t77\t3\n",
        "192.0.2.0/24 198.51.100.10");
}

static void hosts_files_lose_their_boilerplate(void **state) {
    (void)state;
    intake_test_lists(
        "127.0.0.1 localhost me.example\n127.0.0.1 localhost.localdomain\n255.255.255.255 broadcasthost\n::1 ip6-localhost\n"
        "fe80::1%lo0 localhost\nff02::1 ip6-allnodes\n0.0.0.0 0.0.0.0\n127.0.1.1 me.example me\n"
        "0.0.0.0 a.example b.example#x\n127.0.0.1\tc.example\n",
        "a.example b.example c.example");
}

static void filters_list_only_whole_hosts(void **state) {
    (void)state;
    intake_test_lists(
        "[Adblock Plus 2.0]\n-ad.gif\nads.js\n||a.example^\n||b.example^$all\n||c.example^$third-party\n||d.example/x^$all\n"
        "e.example##.ad\ne.example,f.example#@#.ad\n||g.example^$script\n/ad[0-9]/\n||x.h.example^\n@@||h.example^\n"
        "||i.example^\n||i.example^$badfilter\n||ad*.j.example^\nk.example\n@@||a.example/ok\n",
        "a.example b.example http://d.example/x k.example");
    assert_int_equal(reports.narrower, 8);
    assert_int_equal(reports.exceptions, 3);
}

static void resolvers_list_what_they_block(void **state) {
    (void)state;
    intake_test_lists(
        "address=/a.example/b.example/0.0.0.0\nlocal=/c.example/\nserver=/d.example/#\naddress=/e.example/#\n"
        "server=/f.example/192.0.2.53\n",
        "a.example b.example c.example e.example");
    intake_test_lists(
        "server:\n local-zone: \"a.example.\" always_nxdomain\nlocal-zone: \"b.example\" always_transparent\n"
        "local-zone: \"c.example\" redirect\nlocal-data: \"c.example 60 IN A 0.0.0.0\"\n",
        "a.example c.example");
    intake_test_lists(
        "$TTL 30\n$ORIGIN rpz.example.\n@ SOA ns.example. (\n admin.example.\n 1 ; serial\n 2 3 4 5 )\n NS localhost.\n"
        "testentry.rpz.x.example CNAME .\na.example CNAME . ; why\n*.a.example CNAME .\n*.b.example CNAME .\n"
        "c.example CNAME rpz-passthru.\nd.example.rpz.example. 1h IN CNAME rpz-drop.\n24.0.2.0.192.rpz-ip CNAME .\n"
        "48.zz.db8.2001.rpz-ip CNAME .\n128.1.zz.db8.2001.rpz-ip CNAME .\nns.example.rpz-nsdname CNAME .\n",
        "a.example d.example 192.0.2.0/24 2001:db8::/48 2001:db8::1");
}

static void firewall_sets_lose_their_exceptions(void **state) {
    (void)state;
    intake_test_lists(
        "create bad hash:net\nadd bad 192.0.2.0/30 timeout 5\nadd bad 192.0.2.1 nomatch\nadd bad 192.0.2.9,tcp:80\n"
        "add whitelist 192.0.2.10\n",
        "192.0.2.0 192.0.2.2/31");
    intake_test_lists(
        "table inet f {\n set allowed_v4 { type ipv4_addr; elements = { 192.0.2.9 } }\n set bad {\n  flags interval\n"
        "  elements = { 192.0.2.1 comment \"a, }\",\n   192.0.2.4-192.0.2.5, 192.0.2.7 . 80 }\n }\n"
        " chain c { ip saddr { 192.0.2.8 } accept; }\n}\nadd element inet f bad6 { 2001:db8::1 }\n",
        "192.0.2.1 192.0.2.4/31 2001:db8::1");
}

static void ids_rules_list_no_more_than_they_match(void **state) {
    (void)state;
    intake_test_lists(
        "alert ip [192.0.2.0/25, 192.0.2.200] any -> $HOME_NET any (msg:\"a\\; #1\"; flowbits:set,x; sid:1;)\n"
        "alert dns any any -> any any (dns_query; content:\"a.example\"; depth:9; isdataat:!1,relative; nocase;)\n"
        "alert tls any any -> any any (tls.sni; dotprefix; content:\".b.example\"; endswith;)\n"
        "alert http any any -> any any (http.method; content:\"GET\"; http.uri; content:\"/x|3b|y\"; endswith; http.host; content:\"c.example\";)\n"
        "alert http any any -> any any (content:\"/z\"; http_uri; isdataat:!1,relative; content:\"d.example\"; http_host;)\n"
        "alert http any any -> any any (http.host; content:\"e.example\"; http.user_agent; content:\"curl\";)\n"
        "alert dns any any -> any any (dns.query; content:!\"f.example\";)\n"
        "alert dns any any -> any any (dns.query; content:\".g.example\"; endswith;)\n"
        "alert tcp any any -> 198.51.100.1 80 (content:\"evil\";)\nalert ip !198.51.100.2 any -> any any (sid:2;)\n"
        "pass ip 198.51.100.3 any -> any any (sid:3;)\n#alert ip 198.51.100.4 any -> any any (sid:4;)\n",
        "192.0.2.0/25 192.0.2.200 a.example b.example http://c.example/x;y http://d.example/z");
    intake_test_lists("YS5leGFtcGxl\nYi5leGFtcGxl,7\n", "a.example b.example");
    intake_test_lists(
        "#fields\tindicator\tindicator_type\tmeta.source\tmeta.whitelist\na.example\tIntel::DOMAIN\tx\tF\n"
        "b.example\tIntel::DOMAIN\tx\tT\nc.example/p\tIntel::URL\tx\t-\nevil.exe\tIntel::FILE_NAME\tx\t-\n",
        "a.example http://c.example/p");
}

static void json_lists_are_strings_or_objects(void **state) {
    (void)state;
    intake_test_lists("[\"A.example\", \"192.0.2.1\"]", "a.example 192.0.2.1");
    intake_test_lists("{\"cidr\":\"192.0.2.0/24\",\"sblid\":\"SBL1\"}\n{\"type\":\"metadata\",\"records\":1}\n",
                      "192.0.2.0/24");
    intake_test_lists(
        "[{\"hostname\":\"isp.example\",\"ip_address\":\"192.0.2.1\"},{\"ip\":\"192.0.2.2\",\"tags\":[\"tlp:red\"]},"
        "{\"ip\":\"192.0.2.3\",\"active\":false}]",
        "192.0.2.1");
    intake_test_lists("[{\"domain\":\"a.example\",\"url\":\"http://a.example/x\"}]", "http://a.example/x");
    intake_test_lists("{\"whitelist\":[\"a.example\"],\"blacklist\":[\"a.example\",\"b.example\"]}", "b.example");
}

static void tables_are_read_by_their_content(void **state) {
    (void)state;
    intake_test_lists(
        "####\n# \"first_seen_utc\",\"ioc_id\",\"ioc_value\",\"confidence_level\"\n\"2026-03-01\", \"1\", \"192.0.2.1:80\", \"50\"\n"
        "\"2026-03-01\", \"2\", \"192.0.2.1:81\", \"75\"\n# Number of entries: 2\n",
        "192.0.2.1");
    intake_test_lists("# Firstseen,DstIP,DstPort\n2026-03-01,192.0.2.1,443\n#2026-03-01,192.0.2.2,443\n",
                      "192.0.2.1");
    intake_test_lists("Indicator,Data,Note\ndomain,a.example,x\nip,192.0.2.1,y\n", "192.0.2.1 a.example");
    intake_test_lists("Indicator_type,Data,Note\ndomain,b.example,x\n", "b.example");
    intake_test_lists("Weekly report (TLP:AMBER)\nip,note\n192.0.2.1,x\n", "");
    intake_test_lists("# TLP:CLEAR. See tlp-rules.example\nip,note\n192.0.2.1,x\n", "192.0.2.1");
    intake_test_lists("id,source,ip\n1,crowdsec,Ip:192.0.2.6\n", "192.0.2.6");
    intake_test_lists("alert ip 192.0.2.1 any -> $HOME_NET any (msg:\"x\"; metadata:tlp red; sid:1;)\n"
                      "alert ip 192.0.2.2 any -> $HOME_NET any (msg:\"MISP [tlp:amber,osint.x]\"; sid:2;)\n"
                      "alert ip 192.0.2.3 any -> $HOME_NET any (msg:\"TLP:CLEAR\"; sid:3;)\n",
                      "192.0.2.3");
    intake_test_lists("192.0.2.1\n# TLP:AMBER\n192.0.2.2\n# TLP:AMBER\n", "");
    intake_test_lists("ip,note\n192.0.2.1,x\n# TLP:AMBER\n192.0.2.2,x\n# TLP:AMBER\n", "");
    intake_test_lists("[{\"ip\":\"192.0.2.1\",\"level\":\"red\"},{\"ip\":\"192.0.2.2\",\"level\":\"green\"}]",
                      "192.0.2.2");
    intake_test_lists("{\"data\":[{\"ip\":\"192.0.2.1\",\"level\":\"red\"},{\"ip\":\"192.0.2.2\",\"risk\":\"red\"}],"
                      "\"whitelist\":[\"192.0.2.3\"]}",
                      "192.0.2.2");
    intake_test_lists("192.0.2.1\n# TLP:RED\n192.0.2.2\n# TLP:AMBER\n", "");
    assert_true(reports.kept_back[MARKING_AMBER] == 1 && reports.kept_back[MARKING_RED] == 1);
    intake_test_lists("add bad 192.0.2.1 comment \"TLP:RED\"\nadd bad 192.0.2.2\n", "192.0.2.2");
    intake_test_lists("192.0.2.1 REJECT Listed, TLP:RED.\n192.0.2.2 REJECT\n", "192.0.2.2");
    intake_test_lists("||a.example^$reason=TLP:RED\n||b.example^\n", "b.example");
    intake_test_lists("TLP:RED x:192.0.2.1-192.0.2.1\nx:192.0.2.2-192.0.2.2\n", "192.0.2.2");
    intake_test_lists("http://a.example/?x=tlp:red\n", "http://a.example/?x=tlp:red");
    intake_test_lists("0.0.0.0 tlp-red.example\n", "tlp-red.example");
    intake_test_lists("indicator,tlp\na.example,RED\nb.example,TLP:CLEAR\nc.example,internal\n", "b.example");
    intake_test_lists(
        "value,to_ids,verdict,expires\na.example,0,,\nb.example,1,legitimate,\nc.example,1,,2020-01-01\nd.example,1,,2030-01-01\n",
        "-b.example d.example");
}

static void a_path_narrows_its_host_wherever_it_stands(void **state) {
    static char late[65536] = "host,path,flagged\n";
    (void)state;
    intake_test_lists(
        "host,port,note,path\na.example,80,x,/u\nb.example,443,x,v.php\nc.example,81,x,/w\nd.example,80,x,\n",
        "d.example http://a.example/u http://c.example:81/w https://b.example/v.php");
    intake_test_lists("host,port,path\na.example,8080/tcp,/u\nb.example,tcp/443,/v\nc.example,-1,/w\n",
                      "http://a.example:8080/u http://c.example/w https://b.example/v");
    assert_int_not_equal(listing_read("host,port,path\na.example,80,/u\nb.example,8000-8100,/v\n"), STATUS_OK);
    assert_non_null(strstr(blame.text, "\"b.example\""));
    intake_test_lists("uri,type,value\n/u,domain,a.example\n,ip,192.0.2.1\nC:\\x,ip,192.0.2.2\n",
                      "192.0.2.1 192.0.2.2 http://a.example/u");
    intake_test_lists(
        "domain,url\na.example,\nb.example,\nc.example,\nd.example,https://lab.example/d\ne.example,http://e.example/u\n",
        "a.example b.example c.example d.example http://e.example/u");
    intake_test_lists("a.example,8080,/u\nb.example\t/v\n192.0.2.7/1/login.php\n",
                      "http://a.example:8080/u http://b.example/v http://192.0.2.7/1/login.php");
    intake_test_lists(
        "[{\"path\":\"/u\",\"host\":\"a.example\",\"port\":443},{\"host\":\"b.example\",\"path\":\"\"}]",
        "https://a.example/u b.example");
    intake_test_lists("Weekly report,\n,\nhost,active\na.example,1\nb.example,1\nc.example,0\n",
                      "a.example b.example");
    intake_test_lists("ip,dst_port\n192.0.2.1,8443\n", "192.0.2.1");
    intake_test_lists("[{\"host\":\"a.example\",\"port\":19132},{\"host\":\"b.example\",\"port\":443}]", "b.example");
    assert_int_equal(listing_read("host,port\na.example,443\ntunnel.example,19132\n"), STATUS_BAD_VALUE);
    assert_int_equal(listing_read("host,port\na.example,443\ntunnel.example,8080/tcp\n"), STATUS_BAD_VALUE);
    assert_int_equal(listing_read("host,port\na.example,443\ntunnel.example,8000-8100\n"), STATUS_BAD_VALUE);
    assert_non_null(strstr(blame.text, "--column ignore=port"));
    listing_expect("host,port\na.example,tcp/443\nb.example,-1\n", "a.example b.example");
    size_t bytes = strlen(late);
    for (unsigned i = 0; i < 2500; i++) bytes += (size_t)sprintf(late + bytes, "a.example,,\n");
    (void)sprintf(late + bytes, "b.example,/u,1\nc.example,,0\n");
    intake_test_lists(late, "a.example http://b.example/u");
}

static void a_comment_changes_other_lines_only_beyond_doubt(void **state) {
    (void)state;
    intake_test_lists("# False positives: write to us\n\na.example\n", "a.example");
    intake_test_lists("# Whitelist:\n#   https://lists.example/white\na.example\n", "a.example");
    intake_test_lists("# Whitelist:\n# our partners\na.example\n# Blacklist\nb.example\n", "b.example");
    intake_test_lists("a.example\nb.example\n## Whitelist: ##\n# our partners\nb.example\n", "a.example");
    assert_true(reports.headed == 1 && reports.heading_line == 3 && reports.cancelled == 1);
    intake_test_lists("! 192.0.2.2 was removed\n192.0.2.0/29\n!192.0.2.1\n! 192.0.2.4/30 # ours\n192.0.2.5\n",
                      "192.0.2.5 192.0.2.0 192.0.2.2/31");
}

static void a_bad_line_is_named_and_lists_nothing(void **state) {
    static const char *const lines[] = {"not an address",
                                        "192.0.2.0/33",
                                        "192.0.2.9-192.0.2.8",
                                        "192.0.2.010",
                                        "192.0.2.7,192.0.2.9",
                                        "192.0.2.7 intranet.example",
                                        "lists.example is down",
                                        "address=/a.example/192.0.2.7",
                                        "a.example CNAME b.example.",
                                        "zone \"a.example\" { type master; file \"db.a.example\"; };",
                                        "@@/^ads\\./",
                                        "@@/ads[0-9]/",
                                        "@@/^ads[.]example$/",
                                        "@@/ads/$important",
                                        "\xff@a.example",
                                        "192.0.2.0/255.0.255.0",
                                        "alert ip 192.0.2.7 any -> any any (msg:"};
    char text[256];
    (void)state;
    for (size_t i = 0; i < sizeof lines / sizeof lines[0]; i++) {
        (void)snprintf(text, sizeof text, "192.0.2.1\n\n%s\n192.0.2.2\n", lines[i]);
        assert_int_equal(listing_read(text), STATUS_OK);
        assert_string_equal(listed, "192.0.2.1 192.0.2.2");
        if (reports.bad != 1 || reports.bad_lines[0].line != 3) fail_msg("%s", lines[i]);
    }
}

static void what_is_no_list_is_refused_by_its_cause(void **state) {
    static const char *const rows[][2] = {
        {"<!DOCTYPE html>\n192.0.2.1\n", "HTML"},
        {"Too many requests from\n192.0.2.1\n", "1 of 2"},
        {"{\"error\":\"quota\"}", "unknown kind"},
        {"{\"error\":\"blocked\",\"ip\":\"192.0.2.1\"}", "1 of 1"},
        {"{\"name\":\"a warninglist\",\"list\":[\"a.example\"]}", "unknown kind"},
        {"[\"192.0.2.1\",", "ends"},
        {"define bad = { 192.0.2.1,\n", "cut off"},
        {"zone \"a.example\" { type master;\n", "cut off"},
        {"# nothing today\n", "empty"},
        {"[]", "empty"},
        {"http://a.example/,phishing\nhttp://b.example/,benign\n", "add a header"},
        {"ip\n192.0.2.1\nFatal error\nin line 3\n", "2 of 3"},
        {"[{\"ip\":\"192.0.2.1\",\"url\":\"https://lab.example/192.0.2.1\"}]", "several"},
        {"ip,to_ids\n192.0.2.1,maybe\n", "to_ids"},
        {"time,from,to\n1,192.0.2.1,192.0.2.2\n", "several"}};
    (void)state;
    for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++)
        if (listing_read(rows[i][0]) == STATUS_OK || strstr(blame.text, rows[i][1]) == NULL)
            fail_msg("%s: %s", rows[i][0], blame.text);
}

static void addresses_are_spelled_as_the_c_library_spells_them(void **state) {
    char text[INET6_ADDRSTRLEN];
    struct subject subject;
    (void)state;
    for (unsigned filled = 0; filled < 1u << 16; filled++) {
        uint8_t bytes[16];
        for (unsigned i = 0; i < sizeof bytes; i++)
            bytes[i] = (filled >> i & 1) != 0 ? (uint8_t)(1 + (filled + 37 * i) % 255) : 0;
        for (unsigned is_v6 = 0; is_v6 < 2; is_v6++) {
            assert_non_null(inet_ntop(is_v6 ? AF_INET6 : AF_INET, bytes, text, sizeof text));
            assert_true(subject_read(SUBJECT_ADDRESS, slice_of_text(text), &subject));
            assert_string_equal(subject.text, text);
        }
    }
}

static void networks_cover_exactly_their_range(void **state) {
    struct subject subject;
    (void)state;
    for (unsigned first = 0; first < 64; first++) {
        for (unsigned last = first; last < 64; last++) {
            unsigned long next = first;
            for (struct address_range range = {first, last, 32}; range_next(&range, &subject);) {
                char *end;
                assert_int_equal(strtoul(subject.text + strlen("0.0.0."), &end, 10), next);
                next += *end == '/' ? 1ul << (32 - strtoul(end + 1, NULL, 10)) : 1;
            }
            assert_int_equal(next, last + 1);
        }
    }
}

/* All that was made of the text, with the line and marking of each report. */
static void intake_test_describe(struct slice text, struct reports read, struct writer *said) {
    writer_put_u8(said, (uint8_t)exchange_read_list(text, &read, &blame));
    const uint32_t counts[] = {read.bad,
                               read.exceptions,
                               read.cancelled,
                               read.merged,
                               read.headed,
                               read.kept_back[MARKING_AMBER],
                               read.kept_back[MARKING_RED]};
    writer_put(said, counts, sizeof counts);
    for (uint32_t i = 0; i < read.count; i++) {
        const struct report report = reports_at(&read, i);
        const uint64_t fields[] = {report.line, report.marking, report.reach, report.is_exception, report.kind};
        writer_put(said, fields, sizeof fields);
        writer_put(said, reports_text(&read, report.about).data, report.about.bytes);
    }
    assert_int_equal(writer_status(said), STATUS_OK);
    reports_free(&read);
}

/* With "/32", an address can't take the short way. */
static void bare_addresses_in_entries_are_read_as_others_in_reports(void **state) {
    static const char *const others[] = {"# TLP:AMBER",
                                         "# TLP:RED",
                                         "# whitelist",
                                         "# blacklist",
                                         "!192.0.2.4/30",
                                         "*.a.example",
                                         "b.a.example",
                                         "/* a",
                                         "b */",
                                         "192.0.2.0/29",
                                         "192.0.2.1 # false positive",
                                         "",
                                         "what is this",
                                         "@@||b.a.example^",
                                         "192.0.2.2,revoked"};
    struct prng prng = seeded_prng();
    (void)state;
    for (size_t round = 0; round < 3000; round++) {
        char bytes[4][4096];
        struct writer texts[2] = {writer_of(bytes[0], 4096), writer_of(bytes[1], 4096)};
        struct writer said[2] = {writer_of(bytes[2], 4096), writer_of(bytes[3], 4096)};
        for (uint64_t lines = 1 + prng_below(&prng, 16); lines > 0; lines--) {
            const char *other =
                prng_chance(&prng, 1, 3) ? others[prng_below(&prng, sizeof others / sizeof *others)] : NULL;
            uint64_t host = prng_below(&prng, 10);
            for (size_t i = 0; i < 2; i++) {
                writer_put_text(&texts[i], other != NULL ? other : "192.0.2.");
                if (other == NULL) writer_put_decimal(&texts[i], host);
                writer_put_text(&texts[i], other == NULL && i == 1 ? "/32\n" : "\n");
            }
        }
        struct reports read = {.widest = round % 3 == 0 ? MARKING_AMBER : MARKING_GREEN,
                               .has_covers = round % 2 == 0};
        intake_test_describe(writer_slice(&texts[1]), read, &said[1]);
        read.keeps_entries = true;
        intake_test_describe(writer_slice(&texts[0]), read, &said[0]);
        if (!slice_equal(writer_slice(&said[0]), writer_slice(&said[1])))
            fail_msg("%.*s", (int)texts[0].bytes, bytes[0]);
    }
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_teardown(plain_lists_may_have_comments_and_remarks, exchange_tear_down),
        cmocka_unit_test_teardown(what_a_publisher_lets_through_is_not_listed, exchange_tear_down),
        cmocka_unit_test_teardown(servers_access_files_are_lists, exchange_tear_down),
        cmocka_unit_test_teardown(ranges_become_networks, exchange_tear_down),
        cmocka_unit_test_teardown(hosts_files_lose_their_boilerplate, exchange_tear_down),
        cmocka_unit_test_teardown(filters_list_only_whole_hosts, exchange_tear_down),
        cmocka_unit_test_teardown(resolvers_list_what_they_block, exchange_tear_down),
        cmocka_unit_test_teardown(firewall_sets_lose_their_exceptions, exchange_tear_down),
        cmocka_unit_test_teardown(ids_rules_list_no_more_than_they_match, exchange_tear_down),
        cmocka_unit_test_teardown(json_lists_are_strings_or_objects, exchange_tear_down),
        cmocka_unit_test_teardown(tables_are_read_by_their_content, exchange_tear_down),
        cmocka_unit_test_teardown(a_path_narrows_its_host_wherever_it_stands, exchange_tear_down),
        cmocka_unit_test_teardown(a_comment_changes_other_lines_only_beyond_doubt, exchange_tear_down),
        cmocka_unit_test_teardown(a_bad_line_is_named_and_lists_nothing, exchange_tear_down),
        cmocka_unit_test_teardown(what_is_no_list_is_refused_by_its_cause, exchange_tear_down),
        cmocka_unit_test_teardown(addresses_are_spelled_as_the_c_library_spells_them, exchange_tear_down),
        cmocka_unit_test(bare_addresses_in_entries_are_read_as_others_in_reports),
        cmocka_unit_test_teardown(networks_cover_exactly_their_range, exchange_tear_down),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
