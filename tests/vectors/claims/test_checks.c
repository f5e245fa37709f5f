/* credimus/group_check.h against the certificates of tests/oracle/checks.py. Python's tests compare what it reads; this one has
 * the released functions, and memory of exactly the promised size. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>
#include <jansson.h>

#include "credimus/group_check.h"

static json_t *vectors;
static struct credimus_trust *trust;
static uint8_t genesis[CREDIMUS_GENESIS_SIZE], scratch[CREDIMUS_SCRATCH_SIZE];
static size_t genesis_size;
static struct credimus_findings findings;
static struct credimus_account account;
static struct credimus_audit audit;

static const char *checks_text(const json_t *json, const char *name) {
    return json_string_value(json_object_get(json, name));
}

static int checks_judge(const json_t *one, uint32_t kind) {
    const char *file = checks_text(one, "file");
    return credimus_trust_audit(trust, (const uint8_t *)file, strlen(file),
                                &(struct credimus_inquiry){.demand.kind = kind}, scratch, strlen(file), &findings,
                                &account, &audit, NULL);
}

static const char *checks_repeat(void) {
    const size_t size = credimus_check_repeat_size(&audit.check);
    assert_int_equal(credimus_check_repeat(&audit.check, NULL, size - 1),
                     size > 0 ? CREDIMUS_MISUSE : CREDIMUS_UNEXPECTED);
    if (size == 0) return "holds";
    void *memory = malloc(size);
    memset(scratch, 0, sizeof scratch);
    const int answer = credimus_check_repeat(&audit.check, memory, size);
    free(memory);
    return answer == CREDIMUS_HOLDS ? "holds" : "miscomputed";
}

static void each_spot_check_gets_its_answer(void **state) {
    const json_t *all = json_object_get(vectors, "checks");
    (void)state;
    for (size_t i = 0; i < json_array_size(all); i++) {
        const json_t *one = json_array_get(all, i);
        const int judged = checks_judge(one, CREDIMUS_CHECKED_TABLE);
        const char *answer = judged == CREDIMUS_HOLDS ? checks_repeat() : "invalid";
        assert_in_range(judged, CREDIMUS_HOLDS, CREDIMUS_INVALID);
        if (strcmp(answer, checks_text(one, "answer")) != 0) fail_msg("%s: %s", checks_text(one, "about"), answer);
    }
}

static void a_finding_takes_only_the_cases_since_its_time(void **state) {
    const json_t *all = json_object_get(vectors, "checks");
    const struct credimus_check *check = &audit.check;
    size_t judged = 0, split = 0;
    (void)state;
    for (size_t i = 0; i < json_array_size(all); i++) {
        const json_t *one = json_array_get(all, i);
        struct credimus_immediate whole, last, none;
        if (checks_judge(one, CREDIMUS_CHECKED_TABLE) != CREDIMUS_HOLDS) continue;
        const size_t size = credimus_check_repeat_size(check);
        void *memory = malloc(size + 1);
        const int answer = credimus_check_since(check, check->oldest_s, memory, size, &whole);
        assert_int_equal(answer, credimus_check_repeat(check, memory, size));
        if (answer == CREDIMUS_HOLDS) {
            assert_memory_equal(&whole, &check->immediate, offsetof(struct credimus_immediate, finding));
            assert_int_equal(whole.finding == CREDIMUS_FINDING_BROKEN,
                             check->immediate.finding == CREDIMUS_FINDING_BROKEN);
            assert_int_equal(credimus_check_since(check, check->newest_s, memory, size, &last), CREDIMUS_HOLDS);
            assert_int_equal(credimus_check_since(check, check->newest_s + 1, memory, size, &none), CREDIMUS_HOLDS);
            assert_int_equal(none.decided + none.wrong + none.blank, 0);
            assert_int_equal(none.finding, CREDIMUS_FINDING_UNCLEAR);
            assert_int_equal(credimus_check_since(check, 0, memory, size - 1, &none), CREDIMUS_MISUSE);
            assert_int_equal(credimus_check_since(check, 0, memory, size, NULL), CREDIMUS_MISUSE);
            split += last.decided < whole.decided;
            judged += whole.decided > 0;
        }
        free(memory);
    }
    assert_true(judged > 0 && split > 0);
}

static void no_released_function_passes_a_spot_check(void **state) {
    const json_t *one = json_array_get(json_object_get(vectors, "checks"), 0);
    const uint8_t *file = (const uint8_t *)checks_text(one, "file");
    const size_t size = strlen((const char *)file);
    (void)state;
    for (uint32_t kind = CREDIMUS_BELIEF; kind <= CREDIMUS_CHECKED_TABLE + 2; kind++) {
        const struct credimus_inquiry inquiry = {.demand = {.kind = kind, .topic = "fraud"}};
        assert_in_range(credimus_trust_judge(trust, file, size, &inquiry, scratch, size, &findings, NULL),
                        CREDIMUS_MISUSE, CREDIMUS_UNEXPECTED);
        assert_in_range(credimus_judge_promise(file, size, genesis, genesis_size, NULL, 0, &inquiry.demand, scratch,
                                               size, &findings.claim, &findings.promise, NULL),
                        CREDIMUS_MISUSE, CREDIMUS_UNEXPECTED);
        assert_int_equal(checks_judge(one, kind) == CREDIMUS_HOLDS, kind == CREDIMUS_CHECKED_TABLE);
    }
    assert_int_equal(findings.docket.cases + findings.jury.one_in + account.is_counted, 0);
}

static void late_ballots_fit_their_memory(void **state) {
    const json_t *all = json_object_get(vectors, "dockets");
    size_t joined = 0;
    (void)state;
    for (size_t i = 0; i < json_array_size(all); i++) {
        const json_t *one = json_array_get(all, i), *late = json_object_get(one, "late");
        uint64_t lacking;
        if (late == NULL) continue;
        assert_int_equal(checks_judge(one, CREDIMUS_CHECKED_TABLE), CREDIMUS_UNEXPECTED);
        assert_int_equal(checks_judge(one, CREDIMUS_TABLE), CREDIMUS_HOLDS);
        const size_t size = audit.late.memory_size;
        void *memory = malloc(size);
        assert_int_not_equal(credimus_late_join(&audit.late, memory, size - 1, &account.calls, &lacking), 0);
        assert_int_equal(credimus_late_join(&audit.late, memory, size, &account.calls, &lacking), 0);
        assert_int_equal(lacking, json_integer_value(json_array_get(late, 1)));
        free(memory);
        joined++;
    }
    assert_true(joined > 0);
}

int main(int count, char **arguments) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(each_spot_check_gets_its_answer),
        cmocka_unit_test(a_finding_takes_only_the_cases_since_its_time),
        cmocka_unit_test(no_released_function_passes_a_spot_check),
        cmocka_unit_test(late_ballots_fit_their_memory),
    };
    vectors = count == 2 ? json_load_file(arguments[1], 0, NULL) : NULL;
    trust = malloc(credimus_trust_size());
    const char *json = checks_text(vectors, "genesis");
    if (json == NULL || credimus_genesis_read(json, strlen(json), genesis, sizeof genesis, &genesis_size) != 0 ||
        credimus_trust_open(genesis, genesis_size, NULL, 0, trust) != 0)
        return 1;
    return cmocka_run_group_tests(tests, NULL, NULL);
}
