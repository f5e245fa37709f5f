/* credimus/report.h against the proofs of tests/oracle/reports.py. */
#include <math.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>
#include <jansson.h>

#include "base/bytes.h"
#include "credimus/report.h"

static json_t *vectors;
static struct credimus_trust *trust;
static uint8_t genesis[CREDIMUS_GENESIS_SIZE], scratch[CREDIMUS_SCRATCH_SIZE];
static size_t genesis_size;
static struct credimus_logged logged;

/* Without data if it is missing or null. */
static struct slice reports_field(const json_t *json, const char *name) {
    const json_t *field = json_object_get(json, name);
    return slice_of(json_string_value(field), json_string_length(field));
}

static const char *reports_string(const json_t *json, const char *name) {
    return (const char *)reports_field(json, name).data;
}

static void reports_trust(struct slice roster) {
    assert_int_equal(credimus_trust_open(genesis, genesis_size, roster.data, roster.bytes, trust), 0);
}

static struct slice reports_good(void) {
    reports_trust(slice_of(NULL, 0));
    return reports_field(json_array_get(json_object_get(vectors, "reports"), 0), "file");
}

static const char *reports_judge(struct slice file, const uint8_t *question, const char *observation) {
    const char *reason = credimus_reason_name(
        credimus_trust_report(trust, file.data, file.bytes, question, observation, scratch, file.bytes, &logged));
    if (strcmp(reason, "OK") == 0) return "holds";
    if (strcmp(reason, "WRONG_OUTCOME") == 0) return "unexpected";
    return strcmp(reason, "VERSION") == 0 || strcmp(reason, "MISSING") == 0 ? "not checked" : "invalid";
}

static void each_report_gets_its_answer(void **state) {
    const json_t *all = json_object_get(vectors, "reports");
    (void)state;
    assert_true(json_array_size(all) > 0);
    for (size_t i = 0; i < json_array_size(all); i++) {
        const json_t *one = json_array_get(all, i), *demand = json_object_get(one, "demand");
        uint8_t question[CREDIMUS_QUESTION_SIZE];
        const bool has_question =
            bytes_from_hex(reports_field(demand, "question"), question, sizeof question) == STATUS_OK;
        reports_trust(reports_field(one, "roster"));
        logged.name[0] = '\0';
        const char *answer = reports_judge(reports_field(one, "file"), has_question ? question : NULL,
                                           reports_string(demand, "observation"));
        if (strcmp(answer, reports_string(one, "answer")) != 0)
            fail_msg("%s: %s", reports_string(one, "about"), answer);
        assert_string_equal(logged.name, strcmp(answer, "holds") == 0 ? reports_string(one, "name") : "");
    }
}

static void a_report_shows_its_values_and_its_clock(void **state) {
    uint8_t hash[CREDIMUS_HASH_SIZE];
    (void)state;
    assert_string_equal(reports_judge(reports_good(), NULL, NULL), "holds");
    assert_true(logged.author == 1 && logged.log_index == 1 && logged.signers == 3 && logged.members == 4);
    assert_true(logged.loglik_count == 1 && logged.loglik[0] == 7000000000 && logged.has_content);
    assert_int_equal(credimus_hash("a reading", 9, hash), 0);
    assert_memory_equal(logged.content, hash, sizeof hash);
    assert_true(logged.seq == 2 && logged.deps_count == 2 && logged.deps[1].member == 2 &&
                logged.deps[1].seq == (UINT64_C(1) << 32) + 4);
    assert_int_equal(credimus_hash("south", 5, hash), 0);
    assert_memory_equal(logged.deps[1].hash, hash, sizeof hash);
}

static void no_changed_byte_of_a_report_passes(void **state) {
    const struct slice good = reports_good();
    uint8_t *file = malloc(good.bytes);
    (void)state;
    for (size_t at = 0; at < good.bytes; at++) {
        memcpy(file, good.data, good.bytes);
        file[at] ^= (uint8_t)(1 << at % 7);
        if (strcmp(reports_judge(slice_of(file, good.bytes), NULL, NULL), "holds") == 0) fail_msg("byte %zu", at);
    }
    free(file);
}

static void no_function_for_verdicts_passes_a_report(void **state) {
    static struct credimus_findings findings;
    const struct slice file = reports_good();
    (void)state;
    for (uint32_t kind = CREDIMUS_BELIEF; kind <= CREDIMUS_TABLE + 4; kind++) {
        const struct credimus_inquiry inquiry = {.demand = {.kind = kind}};
        assert_in_range(
            credimus_trust_judge(trust, file.data, file.bytes, &inquiry, scratch, file.bytes, &findings, NULL),
            CREDIMUS_MISUSE, CREDIMUS_UNEXPECTED);
    }
    assert_int_not_equal(credimus_verify(file.data, file.bytes, genesis, genesis_size, NULL, scratch, file.bytes,
                                         &findings.claim.belief.verdict, NULL),
                         0);
}

static void missing_and_short_arguments_are_refused(void **state) {
    static struct credimus_logged older = {.size = sizeof older - 1};
    const struct slice file = reports_good();
    uint32_t member;
    const int reasons[] = {
        credimus_trust_report(NULL, file.data, file.bytes, NULL, NULL, scratch, file.bytes, &logged),
        credimus_trust_report(trust, NULL, file.bytes, NULL, NULL, scratch, file.bytes, &logged),
        credimus_trust_report(trust, file.data, file.bytes, NULL, NULL, NULL, file.bytes, &logged),
        credimus_trust_report(trust, file.data, file.bytes, NULL, NULL, scratch, file.bytes - 1, &logged),
        credimus_trust_report(trust, file.data, file.bytes, NULL, NULL, scratch, file.bytes, NULL),
        credimus_trust_report(trust, file.data, file.bytes, NULL, NULL, scratch, file.bytes, &older),
        credimus_trust_misbehaviour(trust, NULL, 1, scratch, sizeof scratch, &member),
        credimus_trust_misbehaviour(trust, file.data, file.bytes, scratch, 100, &member),
        credimus_trust_misbehaviour(trust, file.data, file.bytes, scratch, sizeof scratch, &member),
    };
    (void)state;
    for (size_t i = 0; i < sizeof reasons / sizeof *reasons; i++) assert_int_not_equal(reasons[i], 0);
}

static void each_proof_of_misbehaviour_gets_its_answer(void **state) {
    static struct credimus_roster newest;
    const json_t *all = json_object_get(vectors, "misbehaviour");
    (void)state;
    assert_true(json_array_size(all) > 0);
    for (size_t i = 0; i < json_array_size(all); i++) {
        const json_t *one = json_array_get(all, i);
        const struct slice file = reports_field(one, "file"), history = reports_field(one, "history");
        uint32_t member = UINT32_MAX;
        reports_trust(slice_of(NULL, 0));
        assert_int_equal(credimus_trust_follow(trust, history.data, history.bytes, scratch, sizeof scratch, &newest),
                         0);
        const int reason =
            credimus_trust_misbehaviour(trust, file.data, file.bytes, scratch, sizeof scratch, &member);
        if (strcmp(credimus_reason_name(reason), reports_string(one, "reason")) != 0)
            fail_msg("%s: %s", reports_string(one, "about"), credimus_reason_name(reason));
        assert_int_equal(member, reason == 0 ? json_integer_value(json_object_get(one, "member")) : UINT32_MAX);
    }
}

static void nats_round_to_the_nearest_quantum(void **state) {
    const struct {
        double nats;
        int64_t quanta;
    } good[] = {{0.29, 290000000}, {-0.25, -250000000}, {1.6e-9, 2},
                {-1.6e-9, -2},     {4e-10, 0},          {9e9, 9000000000000000000}};
    const double bad[] = {NAN, INFINITY, -INFINITY, 1e10, -1e10};
    int64_t quanta;
    (void)state;
    for (size_t i = 0; i < sizeof good / sizeof *good; i++)
        assert_true(credimus_quanta(good[i].nats, &quanta) == 0 && quanta == good[i].quanta);
    for (size_t i = 0; i < sizeof bad / sizeof *bad; i++) assert_int_not_equal(credimus_quanta(bad[i], &quanta), 0);
    assert_int_not_equal(credimus_quanta(1, NULL), 0);
}

int main(int count, char **arguments) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(each_report_gets_its_answer),
        cmocka_unit_test(a_report_shows_its_values_and_its_clock),
        cmocka_unit_test(no_changed_byte_of_a_report_passes),
        cmocka_unit_test(no_function_for_verdicts_passes_a_report),
        cmocka_unit_test(missing_and_short_arguments_are_refused),
        cmocka_unit_test(each_proof_of_misbehaviour_gets_its_answer),
        cmocka_unit_test(nats_round_to_the_nearest_quantum),
    };
    vectors = count == 2 ? json_load_file(arguments[1], 0, NULL) : NULL;
    trust = malloc(credimus_trust_size());
    const char *json = reports_string(vectors, "genesis");
    if (json == NULL || credimus_genesis_read(json, strlen(json), genesis, sizeof genesis, &genesis_size) != 0)
        return 1;
    return cmocka_run_group_tests(tests, NULL, NULL);
}
