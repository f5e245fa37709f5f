/* Verdicts as indicators: only threats, and only valid patterns. */
#include "publish/indicator.h"

#include <setjmp.h>
#include <stdarg.h>

#include <cmocka.h>

static const struct indicator_options defaults;

static struct indicator_verdict decided(const char *title, const char *winner, const char *loser) {
    return (struct indicator_verdict){.chain = "c",
                                      .question = "q",
                                      .title = slice_of_text(title),
                                      .hypotheses_count = 2,
                                      .hypotheses = {slice_of_text(winner), slice_of_text(loser)},
                                      .posterior = {0.995, 0.005},
                                      .is_decided = true};
}

static enum indicator_objection judged(const char *title, const char *winner, const char *loser) {
    struct indicator_verdict verdict = decided(title, winner, loser);
    return indicator_judge(&verdict, &defaults);
}

static void title_with_brackets_is_no_pattern(void **state) {
    static const char *const titles[] = {"[this]",
                                         "Is [this] hostile?",
                                         "See [this]",
                                         "[TLP:RED do not share]",
                                         "[ticket:INC1 is open] Phishing wave",
                                         "[at 10:30 UTC]",
                                         "[a:b = 'c'] or not?",
                                         "[a:b = c]",
                                         "[a:b = 'c'",
                                         "([a:b = 'c']",
                                         "[a:b = 'c')]",
                                         "[a:b =]",
                                         "[a:b = 'c' AND]",
                                         "[a: = 1]",
                                         "[a:b-c = 1]",
                                         "[a:b[x] = 1]",
                                         "[a:b LIKE 5]",
                                         "[a:b > true]",
                                         "[a:b = 007]",
                                         "[a:b IN (1,)]",
                                         "[a:b = h'f']",
                                         "[a:b = t'today']",
                                         "[a:b = 1] WITHIN 5"};
    (void)state;
    for (size_t i = 0; i < sizeof titles / sizeof titles[0]; i++)
        if (judged(titles[i], "malicious", "benign") != INDICATOR_NO_PATTERN) fail_msg("%s", titles[i]);
}

static void title_that_is_a_pattern_is_one(void **state) {
    static const char *const titles[] = {"[a:b='it\\'s']",
                                         "[EXISTS a:b]",
                                         "[x-a:b[*].'c-d'[0] not in (1,-2.5,'x',TRUE)]",
                                         "[(a:b>=1 or a:b!=h'ff') and a:c=b'YQ==']",
                                         "([a:b LIKE 'c%'] FOLLOWEDBY [a:b=1] REPEATS 2 TIMES) WITHIN 5 SECONDS",
                                         "[a:b=1] START t'2020-01-01T00:00:00Z' STOP t'2021-01-01T00:00:00Z'",
                                         "indicator--1 [a:b = 1]"};
    (void)state;
    for (size_t i = 0; i < sizeof titles / sizeof titles[0]; i++)
        if (judged(titles[i], "malicious", "benign") != INDICATOR_FITS) fail_msg("%s", titles[i]);
}

static void harmless_verdict_is_no_threat(void **state) {
    (void)state;
    assert_int_equal(judged("shop.example", "benign", "malicious"), INDICATOR_NOT_BELIEVED);
    assert_int_equal(judged("[a:b = 1]", "not malicious", "bad"), INDICATOR_NOT_BELIEVED);
    assert_int_equal(judged("[this] shop.example", "reachable", "down"), INDICATOR_NO_HYPOTHESIS);
    assert_int_equal(judged("shop[.]example", "reachable", "down"), INDICATOR_NO_HYPOTHESIS);
}

static void subject_wins_over_title(void **state) {
    struct indicator_verdict verdict = decided("Imitates bank.example", "phishing", "benign");
    (void)state;
    verdict.subject = slice_of_text("bank-login.example");
    json_t *object =
        indicator_of(&verdict, &defaults, &(struct indicator_version){.id = "i", .modified_us = 1500999});
    assert_string_equal(json_string_value(json_object_get(object, "pattern")),
                        "[domain-name:value = 'bank-login.example']");
    assert_string_equal(json_string_value(json_object_get(object, "modified")), "1970-01-01T00:00:01.500Z");
    json_decref(object);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(title_with_brackets_is_no_pattern),
        cmocka_unit_test(title_that_is_a_pattern_is_one),
        cmocka_unit_test(harmless_verdict_is_no_threat),
        cmocka_unit_test(subject_wins_over_title),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
