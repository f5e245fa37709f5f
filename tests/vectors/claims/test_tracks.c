/* credimus/track.h against the questions and tables of tests/oracle/tracks.py, and answers.h against the lists of stakes.py. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>
#include <jansson.h>

#include "credimus/answers.h"
#include "credimus/track.h"

static const json_t *questions, *stakes;
static struct credimus_trust *trust;
static struct credimus_findings findings;
static struct credimus_track track;

/* Empty for null. */
static const char *tracks_text(const json_t *text) { return json_is_string(text) ? json_string_value(text) : ""; }

static int tracks_judge_vector(const json_t *one, const char *min_accuracy) {
    static uint8_t scratch[CREDIMUS_SCRATCH_SIZE];
    const char *file = tracks_text(json_object_get(one, "file"));
    const struct credimus_inquiry inquiry = {
        .demand = {.kind = strstr(file, "\nafter ") != NULL ? CREDIMUS_TABLE : CREDIMUS_BELIEF,
                   .min_accuracy = min_accuracy}};
    return credimus_trust_track(trust, (const uint8_t *)file, strlen(file), &inquiry, scratch, sizeof scratch,
                                &findings, NULL, NULL, &track, NULL);
}

static void tracks_compare_counts(const json_t *counts) {
    for (size_t h = 0; h < json_array_size(counts); h++) {
        const struct credimus_track_counts *of = &track.of[h];
        const uint64_t found[] = {of->answered, of->wrong,     of->right, of->mistaken,
                                  of->overdue,  of->forfeited, of->credit};
        for (size_t i = 0; i < sizeof found / sizeof *found; i++)
            assert_int_equal(found[i], json_integer_value(json_array_get(json_array_get(counts, h), i)));
    }
}

static void tracks_compare_rows(const json_t *rows) {
    struct credimus_case row;
    for (size_t i = 0; i < json_array_size(rows); i++) {
        assert_int_equal(credimus_docket_next(&findings.docket.rows, &row), 1);
        assert_string_equal(credimus_track_reason_name(row.reason),
                            tracks_text(json_array_get(json_array_get(rows, i), 2)));
    }
    assert_int_equal(credimus_docket_next(&findings.docket.rows, &row), 0);
}

static void each_question_gets_its_answer_and_its_record(void **state) {
    (void)state;
    assert_true(json_array_size(questions) > 0);
    for (size_t i = 0; i < json_array_size(questions); i++) {
        const json_t *one = json_array_get(questions, i);
        const char *wanted = tracks_text(json_object_get(one, "answer"));
        const int answer = tracks_judge_vector(one, NULL);
        if (answer != (wanted[0] == 'h'   ? CREDIMUS_HOLDS
                       : wanted[0] == 'i' ? CREDIMUS_INVALID
                                          : CREDIMUS_NOT_CHECKED))
            fail_msg("%s: %d", tracks_text(json_object_get(one, "about")), answer);
        if (answer != CREDIMUS_HOLDS) continue;
        assert_true(track.one_in == 20 && findings.jury.one_in == 0);
        assert_string_equal(credimus_track_reason_name(track.reason), tracks_text(json_object_get(one, "reason")));
        assert_string_equal(findings.claim.belief.verdict.outcome,
                            findings.claim.belief.verdict.status == CREDIMUS_DECIDED ? "fraud" : "");
        assert_string_equal(track.checker, json_object_get(one, "counts") != NULL ? "east" : "");
        tracks_compare_counts(json_object_get(one, "counts"));
        tracks_compare_rows(json_object_get(one, "rows"));
    }
}

/* The last verdict's accuracy says nothing of a table's other outcomes. */
static void only_a_single_verdict_has_an_accuracy(void **state) {
    (void)state;
    for (size_t i = 0; i < json_array_size(questions); i++) {
        const json_t *one = json_array_get(questions, i);
        if (tracks_judge_vector(one, NULL) != CREDIMUS_HOLDS) continue;
        const int is_verdict = findings.claim.belief.verdict.status == CREDIMUS_DECIDED;
        assert_int_equal(tracks_judge_vector(one, "0.875"), is_verdict ? CREDIMUS_HOLDS : CREDIMUS_UNEXPECTED);
        assert_int_equal(tracks_judge_vector(one, "0.876"), CREDIMUS_UNEXPECTED);
    }
}

static void each_list_of_answers_is_valid_or_not(void **state) {
    (void)state;
    static uint8_t scratch[CREDIMUS_SCRATCH_SIZE];
    static struct credimus_answers answers;
    const struct credimus_inquiry inquiry = {.demand.topic = "fraud"};
    for (size_t i = 0; i < json_array_size(stakes); i++) {
        const json_t *one = json_array_get(stakes, i);
        const char *file = tracks_text(json_object_get(one, "file"));
        struct credimus_answer row;
        json_int_t rows = 0;
        if (strstr(file, "\nbelief ") != NULL) continue;
        const int answer = credimus_trust_answers(trust, (const uint8_t *)file, strlen(file), &inquiry, scratch,
                                                  sizeof scratch, &answers, NULL);
        if (answer != (tracks_text(json_object_get(one, "answer"))[0] == 'h' ? CREDIMUS_HOLDS : CREDIMUS_INVALID))
            fail_msg("%s: %d", tracks_text(json_object_get(one, "about")), answer);
        while (answer == CREDIMUS_HOLDS && credimus_answers_next(&answers, &row) == 1) rows++;
        assert_int_equal(rows, json_integer_value(json_object_get(one, "listed")));
    }
}

int main(int argc, char **argv) {
    static uint8_t genesis[CREDIMUS_GENESIS_SIZE];
    size_t size;
    json_t *vectors = argc == 2 ? json_load_file(argv[1], JSON_ALLOW_NUL, NULL) : NULL;
    const char *text = tracks_text(json_object_get(vectors, "genesis"));
    questions = json_object_get(vectors, "tracks");
    stakes = json_object_get(vectors, "stakes");
    trust = malloc(credimus_trust_size());
    const struct CMUnitTest tests[] = {cmocka_unit_test(each_question_gets_its_answer_and_its_record),
                                       cmocka_unit_test(only_a_single_verdict_has_an_accuracy),
                                       cmocka_unit_test(each_list_of_answers_is_valid_or_not)};
    const int failed = credimus_genesis_read(text, strlen(text), genesis, sizeof genesis, &size) != 0 ||
                       credimus_trust_open(genesis, size, NULL, 0, trust) != 0 ||
                       cmocka_run_group_tests(tests, NULL, NULL) != 0;
    free(trust);
    json_decref(vectors);
    return failed;
}
