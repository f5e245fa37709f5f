/* libcredimus against the certificates of tests/oracle/claims.py. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>

#include <cmocka.h>
#include <jansson.h>

#include "base/bytes.h"
#include "credimus/verify.h"

static const char *const answers[] = {"holds", "invalid", "misuse", "unexpected", "not checked"};
static const json_t *cases;
static uint8_t genesis[CREDIMUS_GENESIS_SIZE], scratch[CREDIMUS_SCRATCH_SIZE];
static size_t genesis_size;
static struct credimus_findings findings;

static const char *claims_text(const json_t *json, const char *name) {
    return json_string_value(json_object_get(json, name));
}

static int claims_judge(const json_t *one, struct credimus_claim *ret_claim) {
    const json_t *json = json_object_get(one, "demand");
    const char *file = claims_text(one, "file"), *roster = claims_text(one, "roster");
    const char *kind = claims_text(json, "claim"), *question = claims_text(json, "question");
    uint8_t id[16];
    char accuracy[16];
    (void)snprintf(accuracy, sizeof accuracy, "%.6f", json_number_value(json_object_get(json, "min_accuracy")));
    struct credimus_demand demand = {
        .policy = {.min_probability = claims_text(json, "min_probability")},
        .min_accuracy = accuracy,
        .topic = claims_text(json, "topic"),
        .subject = claims_text(json, "subject"),
        .question = question != NULL ? id : NULL,
        .not_before_us = (uint64_t)json_integer_value(json_object_get(json, "not_before_us")),
        .min_support = (uint32_t)json_integer_value(json_object_get(json, "min_support")),
    };
    if (kind != NULL) demand.kind = strcmp(kind, "list") == 0 ? CREDIMUS_LIST : CREDIMUS_ABSENCE;
    if (question != NULL) assert_int_equal(bytes_from_hex(slice_of_text(question), id, sizeof id), STATUS_OK);
    return credimus_judge_promise((const uint8_t *)file, strlen(file), genesis, genesis_size, (const uint8_t *)roster,
                                  roster != NULL ? strlen(roster) : 0, &demand, scratch, sizeof scratch, ret_claim,
                                  &findings.promise, NULL);
}

static void each_claim_gets_its_answer_and_only_a_valid_list_has_entries(void **state) {
    (void)state;
    assert_true(json_array_size(cases) > 0);
    for (size_t i = 0; i < json_array_size(cases); i++) {
        const json_t *one = json_array_get(cases, i);
        struct credimus_claim claim = {0};
        struct credimus_entry entry;
        const char *answer = answers[claims_judge(one, &claim)];
        if (strcmp(answer, claims_text(one, "answer")) != 0) fail_msg("%s: %s", claims_text(one, "about"), answer);
        json_t *entries = json_array();
        while (credimus_list_next(&claim.list, &entry))
            json_array_append_new(entries, json_pack("[s, i, i, b]", entry.subject, (int)entry.outcome,
                                                     (int)entry.support, (int)entry.is_disputed));
        assert_true(json_equal(entries, json_object_get(one, "entries")));
        json_decref(entries);
    }
}

static void claims_probe(const struct credimus_listing *listing, const json_t *probe) {
    static const char *const states[] = {"free", "listed", "disputed"};
    struct credimus_listing_entry entry;
    const char *subject = json_string_value(json_array_get(probe, 0));
    const char *state = states[credimus_listing_find(listing, subject, &entry)];
    json_t *found = json_pack("[s, s, s]", subject, state, entry.subject);
    if (!json_equal(found, probe)) fail_msg("%s is %s by \"%s\"", subject, state, entry.subject);
    json_decref(found);
}

static void a_listing_says_what_it_withstands_and_blocks(void **state) {
    static const struct credimus_inquiry inquiry = {.demand.kind = CREDIMUS_LIST};
    struct credimus_trust *trust = malloc(credimus_trust_size());
    size_t probed = 0;
    (void)state;
    assert_int_equal(credimus_trust_open(genesis, genesis_size, NULL, 0, trust), 0);
    for (size_t i = 0; i < json_array_size(cases); i++) {
        const json_t *one = json_array_get(cases, i), *probes = json_object_get(one, "probes");
        const struct slice file = slice_of_text(claims_text(one, "file"));
        struct credimus_listing_entry entry;
        uint64_t count = 0;
        if (probes == NULL) continue;
        assert_int_equal(
            credimus_trust_judge(trust, file.data, file.bytes, &inquiry, scratch, sizeof scratch, &findings, NULL),
            CREDIMUS_HOLDS);
        const struct credimus_listing listing = findings.listing;
        json_t *counts =
            json_pack("{s:i, s:i, s:i, s:b}", "witnesses", (int)listing.witnesses, "withstands",
                      (int)listing.withstands, "free", (int)listing.exceptions, "covers", (int)listing.has_covers);
        assert_true(json_equal(counts, json_object_get(one, "listing")));
        json_decref(counts);
        for (struct credimus_list place = listing.list; credimus_listing_next(&listing, &place, &entry);) count++;
        assert_int_equal(count, listing.entries);
        for (size_t p = 0; p < json_array_size(probes); p++, probed++)
            claims_probe(&listing, json_array_get(probes, p));
    }
    free(trust);
    assert_true(probed > 0);
}

static void functions_for_verdicts_pass_no_list_and_no_absence(void **state) {
    (void)state;
    for (size_t i = 0; i < json_array_size(cases); i++) {
        const json_t *one = json_array_get(cases, i);
        const char *text = claims_text(one, "file"), *answer = claims_text(one, "answer");
        const struct slice file = slice_of_text(text);
        struct credimus_verdict verdict;
        if (claims_text(one, "roster") != NULL) continue;
        int expected = strstr(text, "\nbelief ") != NULL ? CREDIMUS_HOLDS : CREDIMUS_UNEXPECTED;
        if (strcmp(answer, "invalid") == 0) expected = CREDIMUS_INVALID;
        if (strcmp(answer, "not checked") == 0) expected = CREDIMUS_MISUSE;
        assert_int_equal(credimus_judge(file.data, file.bytes, genesis, genesis_size, NULL, scratch, sizeof scratch,
                                        &verdict, NULL),
                         expected);
        int reason = credimus_verify(file.data, file.bytes, genesis, genesis_size, NULL, scratch, sizeof scratch,
                                     &verdict, NULL);
        assert_int_equal(reason == 0, expected == CREDIMUS_HOLDS);
    }
}

static void a_list_meets_no_demand_on_a_belief(void **state) {
    static const uint8_t zeros[16];
    static const struct {
        struct credimus_demand demand;
        int answer;
    } rows[] = {
        {{.kind = CREDIMUS_LIST}, CREDIMUS_HOLDS},
        {{.kind = CREDIMUS_LIST, .policy.expect = ""}, CREDIMUS_UNEXPECTED},
        {{.kind = CREDIMUS_LIST, .policy.min_probability = "0.1"}, CREDIMUS_UNEXPECTED},
        {{.kind = CREDIMUS_LIST, .policy.min_margin = 1}, CREDIMUS_UNEXPECTED},
        {{.kind = CREDIMUS_LIST, .min_support = 1}, CREDIMUS_UNEXPECTED},
        {{.kind = CREDIMUS_LIST, .min_accuracy = "0.1"}, CREDIMUS_UNEXPECTED},
        {{.kind = CREDIMUS_LIST, .min_accuracy = "85"}, CREDIMUS_MISUSE},
        {{.kind = CREDIMUS_LIST, .subject = ""}, CREDIMUS_UNEXPECTED},
        {{.kind = CREDIMUS_LIST, .question = zeros}, CREDIMUS_UNEXPECTED},
        {{.kind = CREDIMUS_LIST + 1}, CREDIMUS_MISUSE},
        {{.kind = CREDIMUS_ABSENCE}, CREDIMUS_MISUSE},
    };
    const struct slice file = slice_of_text(claims_text(json_array_get(cases, 0), "file"));
    struct credimus_claim claim;
    (void)state;
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++)
        assert_int_equal(credimus_judge_promise(file.data, file.bytes, genesis, genesis_size, NULL, 0,
                                                &rows[i].demand, scratch, sizeof scratch, &claim, &findings.promise,
                                                NULL),
                         rows[i].answer);
}

int main(int count, char **arguments) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(each_claim_gets_its_answer_and_only_a_valid_list_has_entries),
        cmocka_unit_test(a_listing_says_what_it_withstands_and_blocks),
        cmocka_unit_test(functions_for_verdicts_pass_no_list_and_no_absence),
        cmocka_unit_test(a_list_meets_no_demand_on_a_belief),
    };
    json_t *all = count == 2 ? json_load_file(arguments[1], 0, NULL) : NULL;
    const char *json = claims_text(all, "genesis");
    if (json == NULL || credimus_genesis_read(json, strlen(json), genesis, sizeof genesis, &genesis_size) != 0)
        return 1;
    cases = json_object_get(all, "cases");
    int failed = cmocka_run_group_tests(tests, NULL, NULL);
    json_decref(all);
    return failed;
}
