/* Whatever looks like a restriction is withheld, in every format. */
#include "listing.h"

#define UUID "00000000-0000-4000-8000-00000000000"
#define INDICATOR(fields)                                                                                            \
    "{\"type\":\"indicator\",\"id\":\"indicator--" UUID "1\",\"pattern\":\"[domain-name:value='a.example']\"" fields \
    "}"
#define REFERS             ",\"object_marking_refs\":[\"marking-definition--" UUID "2\"]"
#define DEFINITION(fields) "{\"type\":\"marking-definition\",\"id\":\"marking-definition--" UUID "2\"," fields "}"
#define STATEMENT(text)    DEFINITION("\"definition_type\":\"statement\",\"definition\":{\"statement\":\"" text "\"}")
#define EVENT(fields)                                                                                                \
    "{\"Event\":{\"Attribute\":[{\"uuid\":\"" UUID                                                                   \
    "1\",\"type\":\"domain\",\"value\":\"a.example\",\"to_ids\":true}]," fields "}}"

/* The file has one report. `unknown` is how its restriction is named if it is not understood. */
static void marking_test_expect(const char *text, enum marking marking, const char *unknown) {
    listing_expect(text, marking == MARKING_GREEN ? "a.example" : "");
    if (reports.kept_back[marking] != (marking != MARKING_GREEN) ||
        strcmp(reports.omitted.restrictions.text, unknown) != 0)
        fail_msg("%s is not %s, or names \"%s\"", text, marking_names[marking], reports.omitted.restrictions.text);
    char *rule;
    if (unknown[0] == '\0') return;
    assert_true(asprintf(&rule, "%s=green", unknown) > 0 && guide_add_map(&guide, rule));
    listing_expect(text, "a.example");
    guide = (struct guide){0};
    free(rule);
}

static void labels_are_known_in_any_spelling(void **state) {
    static const struct {
        const char *label;
        enum marking marking;
    } rows[] = {
        {"TLP:RED", MARKING_RED},
        {"tlp:amber+strict", MARKING_AMBER_STRICT},
        {"TLP: Amber + Strict", MARKING_AMBER_STRICT},
        {"TLP-AMBER", MARKING_AMBER},
        {"TLPAMBER", MARKING_AMBER},
        {"tlp=\"amber\"", MARKING_AMBER},
        {"TLP 2.0: AMBER", MARKING_AMBER},
        {"TLP\xef\xbc\x9a"
         "AMBER",
         MARKING_AMBER},
        {"Traffic Light Protocol: Amber", MARKING_AMBER},
        {"tlp:clear", MARKING_GREEN},
        {"[TLP:WHITE]", MARKING_GREEN},
        {"PAP:GREEN", MARKING_GREEN},
        {"red", MARKING_GREEN},
        {"tlp-rules", MARKING_GREEN},
        {"steals confidential data", MARKING_GREEN},
        {"paper", MARKING_GREEN},
        {"tlp:redder", MARKING_RED},
        {"tlp:ex:chr", MARKING_RED},
        {"PAP:AMBER", MARKING_RED},
        {"Confidential", MARKING_RED},
        {"nato:classification=\"NS\"", MARKING_RED},
        {"TLP:GREEN, do not forward", MARKING_RED},
    };
    (void)state;
    for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++)
        if (marking_of_label((struct marking_reader){0}, slice_of_text(rows[i].label)) != rows[i].marking)
            fail_msg("%s", rows[i].label);
}

static void tables_and_lists_are_marked_anywhere(void **state) {
    (void)state;
    marking_test_expect("domain,Sharing Level\na.example,Amber\n", MARKING_AMBER, "");
    marking_test_expect("domain,tlp\na.example,members\n", MARKING_RED, "members");
    marking_test_expect("domain,Freigabe\na.example,RED\n", MARKING_RED, "");
    marking_test_expect("domain,severity\na.example,red\n", MARKING_GREEN, "");
    marking_test_expect("domain,classification\na.example,Internal\n", MARKING_RED, "Internal");
    marking_test_expect("domain,distribution\na.example,0\n", MARKING_AMBER_STRICT, "");
    marking_test_expect("domain,note\na.example,from a partner (TLP:AMBER)\n", MARKING_AMBER, "");
    marking_test_expect("domain,note\n# TLP:AMBER\na.example,x\n", MARKING_AMBER, "");
    marking_test_expect("domain,note\na.example,x\nTLP:RED,\n", MARKING_RED, "");
    marking_test_expect("CONFIDENTIAL\ndomain,note\na.example,x\n", MARKING_RED, "CONFIDENTIAL");
    marking_test_expect("a.example\n# Do not share\n", MARKING_RED, "Do not share");
    marking_test_expect("# Confidential\na.example\n", MARKING_RED, "Confidential");
    marking_test_expect("! *** confidential ***\n||a.example^\n", MARKING_RED, "confidential");
    marking_test_expect("# Example Ltd - Confidential\na.example\n", MARKING_RED, "Confidential");
    marking_test_expect("# Restricted - Confidential\na.example\n", MARKING_RED, "Confidential");
    marking_test_expect("# Classification: Restricted\na.example\n", MARKING_RED, "Classification: Restricted");
    marking_test_expect("# Private and confidential\na.example\n", MARKING_RED, "Private and confidential");
    marking_test_expect("# Confidential - for partners\na.example\n", MARKING_RED, "Confidential");
    marking_test_expect("a.example # Confidential.\n", MARKING_RED, "Confidential");
    marking_test_expect("# Classification: Confidential\ndomain,note\na.example,x\n", MARKING_RED, "Confidential");
    marking_test_expect("# confidential.example\na.example\n", MARKING_GREEN, "");
    marking_test_expect("# Confidential data is stolen by\na.example\n", MARKING_GREEN, "");
    marking_test_expect("# their use is restricted\na.example\n", MARKING_GREEN, "");
    marking_test_expect("# Non-confidential\na.example\n", MARKING_GREEN, "");
    marking_test_expect("# Restricted (adult) sites\n# Category: Restricted\na.example\n", MARKING_GREEN, "");
    marking_test_expect("a.example,amber\n", MARKING_AMBER, "");
    listing_expect("TLP:RED\na.example\nb.example\n", "");
    marking_test_expect("[{\"domain\":\"a.example\",\"meta\":{\"tlp\":\"red\"}}]", MARKING_RED, "");
    marking_test_expect("{\"domains\":[\"a.example\"],\"TLP\":2}", MARKING_RED, "2");
}

static void stix_references_are_resolved_or_withheld(void **state) {
    (void)state;
    marking_test_expect(INDICATOR(REFERS), MARKING_RED, "marking-definition--" UUID "2");
    marking_test_expect("[" INDICATOR(REFERS) "," DEFINITION("\"definition\":{\"tlp\":\"amber\"}") "]", MARKING_AMBER,
                        "");
    marking_test_expect("[" DEFINITION("\"name\":\"TLP:CLEAR\"") "," INDICATOR(REFERS) "]", MARKING_GREEN, "");
    marking_test_expect(
        "[" DEFINITION("\"extensions\":{\"x\":{\"tlp_2_0\":\"amber+strict\"}}") "," INDICATOR(REFERS) "]",
        MARKING_AMBER_STRICT, "");
    marking_test_expect("[" DEFINITION("\"name\":\"Partners\"") "," INDICATOR(REFERS) "]", MARKING_RED, "Partners");
    marking_test_expect("[" STATEMENT("Copyright 2026, Example") "," INDICATOR(REFERS) "]", MARKING_GREEN, "");
    marking_test_expect(
        "[" STATEMENT("Copyright Example Inc. All rights reserved. Example is a trademark of ours.") "," INDICATOR(
            REFERS) "]",
        MARKING_GREEN, "");
    marking_test_expect("[" STATEMENT("(c) Acme. It stays in your team") "," INDICATOR(REFERS) "]", MARKING_RED,
                        "(c) Acme. It stays in your team");
    marking_test_expect(
        "[" STATEMENT("(c) U.S. Department of Some Affairs. Licensed under CC BY 4.0 by the whole team") "," INDICATOR(
            REFERS) "]",
        MARKING_GREEN, "");
    marking_test_expect("[" STATEMENT("CC BY 4.0. It stays in your team") "," INDICATOR(REFERS) "]", MARKING_RED,
                        "CC BY 4.0. It stays in your team");
    marking_test_expect("[" STATEMENT("(c) Acme\\nIt stays in your team") "," INDICATOR(REFERS) "]", MARKING_RED,
                        "(c) Acme");
    marking_test_expect("[" STATEMENT("Copyright Example. Customers only") "," INDICATOR(REFERS) "]", MARKING_RED,
                        "Copyright Example. Customers only");
    marking_test_expect(INDICATOR(",\"granular_markings\":[{\"selectors\":[\"pattern\"],\"marking_ref\":"
                                  "\"marking-definition--740d36e5-7714-4c30-961a-3ae632ceee0e\"}]"),
                        MARKING_RED, "PAP:RED");
    marking_test_expect(INDICATOR(",\"granular_markings\":[{\"selectors\":[\"name\"],\"lang\":\"de\"}]"),
                        MARKING_GREEN, "");
    marking_test_expect(INDICATOR(",\"x_tlp\":\"amber\""), MARKING_AMBER, "");
    marking_test_expect(INDICATOR(",\"description\":\"TLP:RED, from a partner\""), MARKING_RED, "");
    marking_test_expect("{\"type\":\"bundle\",\"objects\":[" INDICATOR("") "],\"x_tlp\":\"red\"}", MARKING_RED, "");
}

static void an_object_without_a_subject_marks_the_whole_file(void **state) {
    static const struct {
        const char *paths[2], *text, *shared;
    } rows[] = {
        {{"*.ips"}, "{'report':{'tlp':'TLP:RED'},'ssh':{'ips':['45.63.1.1']}}", ""},
        {{"*.ips"}, "{'ssh':{'ips':['45.63.1.1']},'report':{'about':{'title':'[TLP:AMBER] An incident'}}}", ""},
        {{"*.ips"}, "{'report':{'tlp':'green'},'ssh':{'ips':['45.63.1.1']}}", "45.63.1.1"},
        {{"*.ips"}, "{'web':{'tlp':'red','ips':['45.63.1.2']},'ssh':{'ips':['45.63.1.1']}}", "45.63.1.1"},
        {{"*.ips", "*.names"},
         "{'report':{'tlp':'red'},'ssh':{'ips':['45.63.1.1']},'web':{'names':['a.example']}}",
         ""},
        {{"*"}, "{'45.63.1.1':{'seen':2},'45.63.1.2':{'seen':3},'45.63.1.3':{'seen':3},'report':{'tlp':'red'}}", ""},
        {{"ip"}, "[{'tlp':'red'},{'ip':'45.63.1.1'}]", ""},
        {{"ip", "name"}, "[{'tlp':'red','name':'a.example'},{'ip':'45.63.1.1'}]", "45.63.1.1"},
        {{0}, "[{'tlp':'red'},{'ip':'45.63.1.1'},{'ip':'45.63.1.2'}]", ""},
        {{0}, "{'ip':'45.63.1.1'}\n{'ip':'45.63.1.2'}\n{'tlp':'red'}\n", ""},
        {{0}, "{'ips':['45.63.1.1'],'report':{'tlp':'red'}}", ""},
        {{0}, "{'data':[{'ip':'45.63.1.1'},{'ip':'45.63.1.2'},{'tlp':'red'}]}", ""},
    };
    (void)state;
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
        char text[256], rules[2][32];
        (void)snprintf(text, sizeof text, "%s", rows[i].text);
        for (char *quote = text; (quote = strchr(quote, '\'')) != NULL;) *quote = '"';
        guide = (struct guide){0};
        for (size_t p = 0; p < 2 && rows[i].paths[p] != NULL; p++) {
            (void)snprintf(rules[p], sizeof rules[p], "subject=%s", rows[i].paths[p]);
            assert_true(guide_add_column(&guide, rules[p]));
        }
        if (listing_read(text) == STATUS_OK || rows[i].shared[0] != '\0') listing_expect(text, rows[i].shared);
    }
}

static void a_statement_is_open_only_if_all_of_it_is_known(void **state) {
    static const struct {
        const char *text;
        bool is_open;
    } rows[] = {
        {"Copyright 2015-2024, The MITRE Corporation. MITRE ATT&CK and ATT&CK are registered trademarks of The MITRE Corporation.",
         true},
        {"Copyright (c) 2026, ACME", true},
        {"\xc2\xa9 2019\xe2\x80\x93"
         "2026 ACME; CC BY 4.0",
         true},
        {"TLP: CLEAR", true},
        {"Public", true},
        {"This is marked TLP:CLEAR. Disclosure is not limited. Subject to standard copyright rules, it may be distributed without restriction.",
         true},
        {"Copyright 2026 ACME. Embargoed.", false},
        {"Copyright 2026, Embargoed", false},
        {"Copyright ACME. Hush.", false},
        {"(c) 2026 ACME, Vertraulich", false},
        {"Copyright ACME (partners)", false},
        {"Copyright ACME - subscribers", false},
        {"Copyright 2026, ACME, Subscribers", false},
        {"Licensed to ACME", false},
        {"Public, once we have said so", false},
        {"For the public sector", false},
        {"TLP:GREEN. Hold until Friday", false},
        {"Copyright ACME. Ask us before you pass it on without restrictions", false},
    };
    (void)state;
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
        char *text;
        assert_true(asprintf(&text, "[" STATEMENT("%s") "," INDICATOR(REFERS) "]", rows[i].text) > 0);
        listing_expect(text, rows[i].is_open ? "a.example" : "");
        free(text);
    }
}

static void misp_restrictions_are_found_wherever_they_stand(void **state) {
    (void)state;
    marking_test_expect(EVENT("\"Tag\":[{\"name\":\"tlp:ex:chr\"}]"), MARKING_RED, "tlp:ex:chr");
    marking_test_expect(EVENT("\"Tag\":[{\"name\":\"PAP:RED\"}]"), MARKING_RED, "PAP:RED");
    marking_test_expect(EVENT("\"Tag\":[\"TLP: amber\"]"), MARKING_AMBER, "");
    marking_test_expect(EVENT("\"EventTag\":[{\"Tag\":{\"name\":\"tlp:red\"}}]"), MARKING_RED, "");
    marking_test_expect(EVENT("\"info\":\"[TLP:AMBER] A campaign\""), MARKING_AMBER, "");
    marking_test_expect(EVENT("\"distribution\":\"7\""), MARKING_RED, "7");
    marking_test_expect(EVENT("\"distribution\":\"3\",\"Tag\":[{\"name\":\"tlp:white\"},{\"name\":\"type:OSINT\"}]"),
                        MARKING_GREEN, "");
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_teardown(labels_are_known_in_any_spelling, listing_tear_down),
        cmocka_unit_test_teardown(tables_and_lists_are_marked_anywhere, listing_tear_down),
        cmocka_unit_test_teardown(stix_references_are_resolved_or_withheld, listing_tear_down),
        cmocka_unit_test_teardown(a_statement_is_open_only_if_all_of_it_is_known, listing_tear_down),
        cmocka_unit_test_teardown(an_object_without_a_subject_marks_the_whole_file, listing_tear_down),
        cmocka_unit_test_teardown(misp_restrictions_are_found_wherever_they_stand, listing_tear_down),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
