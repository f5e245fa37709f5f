/* credimus_rely against the rows of tests/oracle/defaults.py. */
#include <setjmp.h>
#include <stdarg.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>
#include <jansson.h>

#include "credimus/rely.h"

static const json_t *vectors;
static struct credimus_trust *trust;
static uint8_t scratch[CREDIMUS_SCRATCH_SIZE];

static const char *defaults_text(const json_t *object, const char *key) {
    return json_string_value(json_object_get(object, key));
}

static uint64_t defaults_number(const json_t *object, const char *key) {
    const json_t *value = json_object_get(object, key);
    return json_is_true(value) ? 1 : (uint64_t)json_integer_value(value);
}

static struct credimus_reliance defaults_reliance_of(const json_t *row) {
    static const char *const kinds[] = {"belief", "absence", "list", "table", "spot_check"};
    static const char *const waivers[] = {"valid_only", "allow_unpromised", "allow_partial", "allow_broken_bound",
                                          "allow_refuted"};
    const json_t *terms = json_object_get(row, "terms");
    struct credimus_reliance reliance = {.size = sizeof reliance, .now_us = defaults_number(row, "now") * 1000000};
    struct credimus_demand *demand = &reliance.inquiry.demand;
    while (strcmp(kinds[demand->kind], defaults_text(row, "claim")) != 0) demand->kind++;
    for (uint32_t i = 0; i < 5; i++) reliance.waivers |= (uint32_t)defaults_number(terms, waivers[i]) << i;
    if (demand->kind == CREDIMUS_ABSENCE) demand->subject = defaults_text(vectors, "absent");
    if (defaults_number(terms, "max_age") > 0)
        demand->not_before_us = reliance.now_us - defaults_number(terms, "max_age") * 1000000;
    demand->policy.min_probability = defaults_text(terms, "min_probability");
    reliance.inquiry.one_in = (uint32_t)defaults_number(terms, "one_in");
    reliance.inquiry.allows_independent = (uint32_t)defaults_number(terms, "allow_independent");
    reliance.checkers = defaults_text(terms, "checker");
    return reliance;
}

static int defaults_rely(const json_t *row, const struct credimus_reliance *reliance,
                         struct credimus_judgement *judgement) {
    const char *file = defaults_text(row, "file");
    return credimus_rely(trust, (const uint8_t *)file, strlen(file), reliance, scratch, sizeof scratch, judgement);
}

static bool defaults_are_same(const char *one, const char *other) {
    return one == NULL || other == NULL ? one == other : strcmp(one, other) == 0;
}

static void test_each_row_gets_its_code_and_a_refusal_writes_no_findings(void **state) {
    static struct credimus_findings findings;
    const json_t *rows = json_object_get(vectors, "rows");
    (void)state;
    assert_true(json_array_size(rows) > 0);
    for (size_t i = 0; i < json_array_size(rows); i++) {
        const json_t *row = json_array_get(rows, i);
        const char *code = defaults_text(row, "code");
        const struct credimus_reliance reliance = defaults_reliance_of(row);
        struct credimus_judgement judgement = {.size = sizeof judgement, .findings = &findings};
        findings.claim.belief.verdict.signers = 0;
        const int answer = defaults_rely(row, &reliance, &judgement);
        if (!defaults_are_same(judgement.code, code) ||
            !defaults_are_same(judgement.waiver, defaults_text(row, "waiver")))
            fail_msg("%s: %s", defaults_text(row, "about"), judgement.fault);
        assert_int_equal(answer, code == NULL ? CREDIMUS_HOLDS : CREDIMUS_UNEXPECTED);
        assert_int_equal(findings.claim.belief.verdict.signers, code == NULL ? 3 : 0);
    }
}

static void test_a_reliance_that_is_not_understood_is_misuse(void **state) {
    const json_t *row = json_array_get(json_object_get(vectors, "rows"), 1);
    struct credimus_judgement judgement = {.size = sizeof judgement};
    struct credimus_reliance wrong[3];
    (void)state;
    wrong[0] = wrong[1] = wrong[2] = defaults_reliance_of(row);
    assert_int_equal(defaults_rely(row, &wrong[0], &judgement), CREDIMUS_HOLDS);
    wrong[0].size = 0;
    wrong[1].now_us = 0;
    wrong[2].waivers |= 32;
    for (size_t i = 0; i < 3; i++) assert_int_equal(defaults_rely(row, &wrong[i], &judgement), CREDIMUS_MISUSE);
    assert_int_equal(defaults_rely(row, NULL, &judgement), CREDIMUS_MISUSE);
}

int main(int count, char **words) {
    static uint8_t genesis[CREDIMUS_GENESIS_SIZE];
    size_t size;
    vectors = count == 2 ? json_load_file(words[1], 0, NULL) : NULL;
    const char *json = defaults_text(vectors, "genesis");
    trust = malloc(credimus_trust_size());
    if (json == NULL || trust == NULL ||
        credimus_genesis_read(json, strlen(json), genesis, sizeof genesis, &size) != 0 ||
        credimus_trust_open(genesis, size, NULL, 0, trust) != 0)
        return 2;
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_each_row_gets_its_code_and_a_refusal_writes_no_findings),
        cmocka_unit_test(test_a_reliance_that_is_not_understood_is_misuse),
    };
    return cmocka_run_group_tests_name("defaults", tests, NULL, NULL);
}
