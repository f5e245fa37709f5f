/* What the rules of one list say together: covers, their exceptions, and which rule wins. */
#include "listing.h"

struct filters_row {
    const char *text;
    const char *with_covers;
    const char *without;
};

static void filters_test_rows(const struct filters_row *rows, size_t count) {
    for (size_t i = 0; i < count; i++) {
        has_covers = true;
        listing_expect(rows[i].text, rows[i].with_covers);
        has_covers = false;
        listing_expect(rows[i].text, rows[i].without);
    }
}
#define FILTERS_TEST(rows) filters_test_rows(rows, sizeof(rows) / sizeof(rows)[0])

static void each_syntax_says_how_far_it_reaches(void **state) {
    static const struct filters_row rows[] = {
        {"a.test\n*.b.test\n.c.test\n0.0.0.0 d.test\n", "a.test +.b.test +.c.test d.test",
         "a.test b.test c.test d.test"},
        {"||a.test^\n|b.test^\n||*.c.test^\n||192.0.2.1^\n", "+.a.test b.test .c.test 192.0.2.1",
         "a.test b.test 192.0.2.1"},
        {"address=/a.test/\nlocal=/*.b.test/\naddress=/*c.test/\n", "+.a.test .b.test", "a.test"},
        {"local-zone: a.test refuse\nlocal-zone: b.test redirect\nlocal-data: \"c.test A 0.0.0.0\"\n"
         "local-data: \"b.test A 0.0.0.0\"\n",
         "+.a.test c.test +.b.test", "a.test c.test b.test"},
        {"a.test CNAME .\nb.test CNAME .\n*.b.test CNAME .\n*.c.test CNAME .\n*.a.test CNAME .\nd.test CNAME .\n",
         "+.a.test +.b.test .c.test d.test", "a.test b.test d.test"},
        {"alert tls any any -> any any (tls.sni; dotprefix; content:\".a.test\"; endswith;)\n", "+.a.test", "a.test"},
        {"[\"*.a.test\", \"b.test\"]", "+.a.test b.test", "a.test b.test"},
        {"domain,note\na.test,x\n*.a.test,x\nb.test,x\n", "+.a.test b.test", "a.test b.test"},
        {"a.test\n||a.test^\n||x.a.test^\ny.a.test\n", "+.a.test +.x.a.test y.a.test", "a.test x.a.test y.a.test"},
    };
    (void)state;
    FILTERS_TEST(rows);
}

static void in_an_ad_blocker_the_exception_wins(void **state) {
    static const struct filters_row rows[] = {
        {"||a.test^\n@@||x.a.test^\n||y.x.a.test^\n@@||b.test^\n", "+.a.test !+.x.a.test", "a.test"},
        {"||a.test^\n@@|a.test^\n||x.a.test^\n@@|y.a.test^|\n", ".a.test +.x.a.test !y.a.test", "x.a.test"},
        {"||a.test^\n@@||*.a.test^\n", "a.test", "a.test"},
        {"||a.test^$important\n@@||x.a.test^\n@@||y.a.test^$important\n", "+.a.test !+.y.a.test", "a.test"},
        {"||a.test^\n||x.a.test^\n||x.a.test^$badfilter\n@@||a.test^\n@@||a.test^$badfilter\n", "+.a.test", "a.test"},
        {"||a.test^\n||b.other^\n@@||test^\n", "+.b.other", "b.other"},
        {"||a.test/x$all\n||b.test/x$doc\n@@||a.test^\n|https://c.test/x|$all\n||d.test/x\n",
         "http://b.test/x https://c.test/x", "http://b.test/x https://c.test/x"},
        /* No report can say "all below, except what matches". */
        {"||a.test^\n||img1.a.test^\n||x.a.test^\n||b.test^\n@@||img*.a.test^\n", "a.test x.a.test +.b.test",
         "a.test x.a.test b.test"},
        {"||a.test^\n||b.test^\n||ab.test^\n@@||b.*^\n", "+.a.test +.ab.test", "a.test ab.test"},
        {"||a.test^\n||x-ds.b.test^\n||y.b.test^\n@@-ds.b.test^|\n", "+.a.test +.y.b.test", "a.test y.b.test"},
    };
    (void)state;
    FILTERS_TEST(rows);
}

static void in_a_resolver_or_a_firewall_the_nearest_wins(void **state) {
    static const struct filters_row rows[] = {
        {"address=/a.test/\nserver=/x.a.test/#\naddress=/y.x.a.test/\n", "+.a.test +.y.x.a.test !+.x.a.test",
         "a.test y.x.a.test"},
        {"local-zone: a.test static\nlocal-zone: x.a.test transparent\n", "+.a.test !+.x.a.test", "a.test"},
        {"*.a.test CNAME .\na.test CNAME .\nx.y.a.test CNAME .\nok.a.test CNAME rpz-passthru.\n",
         "+.a.test x.y.a.test !+.ok.a.test !+.y.a.test", "a.test x.y.a.test"},
        {"*.a.test CNAME .\nx.a.test CNAME .\n", ".a.test !.x.a.test", "x.a.test"},
        {"add s 192.0.2.0/24\nadd s 192.0.2.0/25 nomatch\nadd s 192.0.2.7\n", "192.0.2.7 192.0.2.128/25",
         "192.0.2.7 192.0.2.128/25"},
    };
    (void)state;
    FILTERS_TEST(rows);
}

static void bind_and_proxies_are_read(void **state) {
    static const struct filters_row rows[] = {
        {"zone \"a.test\" { type master; notify no; file \"null.zone\"; };\n/*\nzone \"b.test\" {type master; file \"null\";};\n*/\n"
         "zone \"c.test\" IN\n{\n type primary ; // why\n allow-query { any; };\n file \"/etc/bind/db.blocked\";\n};\n"
         "zone \"x.a.test\" { type forward; forwarders { 192.0.2.53; }; };\n",
         "+.a.test +.c.test !+.x.a.test", "a.test c.test"},
        {"{{alias}}\nx = +block\n{ +block{ads} \\\n +handle-as-image }\n.a.test\nb.test/\nc.test/ads\n.d.\nad*.e.test\n"
         "{+filter}\n.f.test\n{-block}\n.x.a.test\n",
         "+.a.test b.test !+.x.a.test", "a.test b.test"},
        {"payload:\n  - '+.a.test'\n  - \".b.test\"\n  - '*.c.test'\n  - d.test\n  - 192.0.2.0/24\n",
         "+.a.test .b.test d.test 192.0.2.0/24", "a.test d.test 192.0.2.0/24"},
        {"DOMAIN,x.a.test,DIRECT\nDOMAIN-SUFFIX,a.test,REJECT\nDOMAIN,b.test\nDOMAIN-KEYWORD,c.test\nIP-CIDR,192.0.2.0/24,no-resolve\n"
         "SRC-IP-CIDR,198.51.100.0/24\n",
         "+.a.test b.test 192.0.2.0/24 !x.a.test", "a.test b.test 192.0.2.0/24"},
        {"domain,a.test,reject\ndomain,b.test,block\n", "a.test b.test", "a.test b.test"},
        {"DOMAIN,a.test,REJECT\nIP,192.0.2.1,REJECT\n", "192.0.2.1 a.test", "192.0.2.1 a.test"},
        {"host,a.test,reject\nhost,b.test,direct\n", "a.test", "a.test"},
        {"DOMAIN,a.test,REJECT\nDOMAIN,b.test,REJECT-DROP\nDOMAIN,c.test,DIRECT\n", "a.test b.test", "a.test b.test"},
    };
    (void)state;
    FILTERS_TEST(rows);
}

static void no_cover_takes_in_strangers_or_secrets(void **state) {
    static const struct filters_row rows[] = {
        {"||co.uk^\n||a.co.uk^\n@@||b.co.uk^\n||*.github.io^\n||com^\n", "co.uk +.a.co.uk", "co.uk a.co.uk"},
        {"||a.test^\n||b.test^\n@@||x.a.test^ # TLP:RED\n", "a.test +.b.test", "a.test b.test"},
        {"||a.test^\n@@||i*.x.a.test^ # TLP:RED\n", "a.test", "a.test"},
        {"||a.test^\n@@||x.a.test^\n! TLP:RED\n", "", ""},
    };
    (void)state;
    FILTERS_TEST(rows);
}

static void what_is_lost_is_counted(void **state) {
    static const char text[] = "||a.test^\n@@||x.a.test^\n||co.uk^\n||*.b.test^\nc.test\n";
    (void)state;
    assert_int_equal(listing_read(text), STATUS_OK);
    assert_true(reports.uncovered == 2 && reports.narrower == 1 && reports.suffixes == 0 && reports.spared == 0);
    has_covers = true;
    assert_int_equal(listing_read(text), STATUS_OK);
    assert_true(reports.uncovered == 0 && reports.narrower == 0 && reports.suffixes == 1 && reports.spared == 1);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_teardown(each_syntax_says_how_far_it_reaches, listing_tear_down),
        cmocka_unit_test_teardown(in_an_ad_blocker_the_exception_wins, listing_tear_down),
        cmocka_unit_test_teardown(in_a_resolver_or_a_firewall_the_nearest_wins, listing_tear_down),
        cmocka_unit_test_teardown(bind_and_proxies_are_read, listing_tear_down),
        cmocka_unit_test_teardown(no_cover_takes_in_strangers_or_secrets, listing_tear_down),
        cmocka_unit_test_teardown(what_is_lost_is_counted, listing_tear_down),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
