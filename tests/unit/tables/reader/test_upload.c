/* Files of evidence: what is sent for them, and the line that is named when they are wrong. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>

#include <cmocka.h>

#include "reader/evidence/upload.h"

static char sent[2048];
static struct blame blame;
static struct upload_reading reading;
static struct guide guide;
static const char *hypotheses = "[\"pass\", \"fail\"]";

static const json_t *upload_test_belief(void *context, const char *question) {
    return strcmp(question, "q") == 0 ? context : NULL;
}

/* What is sent for a file's text, in `sent`. */
static enum status convert(bool is_csv, const char *text, const char *question) {
    char copy[1024];
    struct upload upload;
    json_t *names = json_pack("{s:o}", "hypotheses", json_loads(hypotheses, 0, NULL));
    reading = (struct upload_reading){
        .question = question, .certain = "0.9", .guide = &guide, .belief = upload_test_belief, .context = names};
    blame = (struct blame){.line = 0};
    (void)snprintf(copy, sizeof copy, "%s", text);
    enum status status = is_csv ? upload_from_csv(copy, strlen(copy), &reading, &upload, &blame)
                                : upload_from_json(copy, strlen(copy), &reading, &upload, &blame);
    (void)snprintf(sent, sizeof sent, "%.*s", (int)upload.bytes, upload.text != NULL ? upload.text : "");
    upload_free(&upload);
    json_decref(names);
    return status;
}

static void json(const char *text, const char *expected) {
    if (convert(false, text, "q") != STATUS_OK) fail_msg("%s: %s", text, blame.text);
    assert_string_equal(sent, expected);
}

static void csv(const char *text, const char *expected) {
    if (convert(true, text, "q") != STATUS_OK) fail_msg("%s: %s", text, blame.text);
    assert_string_equal(sent, expected);
}

#define A "{\"question\":\"q\",\"observation\":\"a\",\"llr\":\"1.85\"}\n"
#define B "{\"question\":\"q\",\"observation\":\"b\",\"llr\":\"-0.4\"}\n"

static void json_comes_in_lines_lists_and_pretty(void **state) {
    (void)state;
    json("{\"observation\":\"a\",\"llr\":1.85}\r\n\n  \n{\"observation\":\"b\",\"llr\":\"-0.4\"}", A B);
    json("[{\"observation\":\"a\",\"llr\":1.85},{\"observation\":\"b\",\"llr\":-0.4}]", A B);
    json("{\n  \"observation\": \"a\",\n  \"llr\": 1.85\n}\n", A);
}

static void digits_are_kept(void **state) {
    (void)state;
    json("{\"llr\": 0.1000000000000000055}", "{\"question\":\"q\",\"llr\":\"0.1000000000000000055\"}\n");
    json("{\"loglik\": [0,-1.50,2e-1]}", "{\"question\":\"q\",\"loglik\":[\"0\",\"-1.50\",\"2e-1\"]}\n");
}

static void question_of_the_line_goes_before_that_of_the_command(void **state) {
    (void)state;
    json("{\"question\":\"b\",\"llr\":2}", "{\"question\":\"b\",\"llr\":\"2\"}\n");
    csv("question,llr\n,1\nb,2\n", "{\"question\":\"q\",\"llr\":\"1\"}\n{\"question\":\"b\",\"llr\":\"2\"}\n");
}

static void further_fields_are_named_and_empty_ones_left_out(void **state) {
    (void)state;
    json("{\"judge\":\"n\",\"observation\":\"a\",\"llr\":1.85,\"content\":\"\",\"cost\":{\"a\":[1]}}{\"judge\":\"m\","
         "\"observation\":\"b\",\"llr\":-0.4,\"content\":null}",
         A B);
    assert_string_equal(reading.notes.further.text, "cost.a");
    csv("observation,llr,remark\na,1.85,swell\nb,-0.4,\n", A B);
    assert_string_equal(reading.notes.further.text, "remark");
    csv("observation,llr,id,ID,ts\na,1.85,1,2,x\nb,-0.4,3,4,y\n", A B);
}

static void tables_come_from_spreadsheets_and_people(void **state) {
    static const char *const texts[] = {
        "observation;llr\na;1,85\nb;-0,4\n",
        "Observation,LLR\r\na,1.85\r\nb,-0.4\r\n",
        "llr\tobservation\n1.85\ta\n-0.4\tb",
        ("Tide gauges; March\n\nobservation;llr\n;\na; +1,85 \n\nb;\xe2\x88\x92"
         "0,4\n;;\n"),
        "sep=;\nobservation;llr;\na;1,85;\nb;-0,4;\nTotal;1,45;\nAverage;0,7\n",
    };
    (void)state;
    for (size_t i = 0; i < sizeof texts / sizeof texts[0]; i++) {
        if (convert(true, texts[i], "q") != STATUS_OK) fail_msg("%s: %s", texts[i], blame.text);
        char *plus = strstr(sent, "+1.85");
        if (plus != NULL) memmove(plus, plus + 1, strlen(plus));
        assert_string_equal(sent, A B);
    }
    assert_int_equal(reading.notes.titles, 1);
    assert_int_equal(reading.notes.totals, 2);
}

static void rows_become_objects_without_their_empty_fields(void **state) {
    (void)state;
    csv("question,observation,llr,loglik,content\nq,o1,-0.50,,\"a \"\"b\"\", c\"\nq,o2,,0;-1.5;2,\n",
        "{\"question\":\"q\",\"observation\":\"o1\",\"llr\":\"-0.50\",\"content\":\"a \\\"b\\\", c\"}\n"
        "{\"question\":\"q\",\"observation\":\"o2\",\"loglik\":[\"0\",\"-1.5\",\"2\"]}\n");
}

static void names_that_look_the_same_are_the_same(void **state) {
    (void)state;
    csv("observation,llr\nZu\xcc\x88rich/4 ,1\n",
        "{\"question\":\"q\",\"observation\":\"Z\xc3\xbcrich/4\",\"llr\":\"1\"}\n");
    json("{\"observation\":\" Zu\\u0308rich/4\",\"llr\":1}",
         "{\"question\":\"q\",\"observation\":\"Z\xc3\xbcrich/4\",\"llr\":\"1\"}\n");
}

static void times_are_understood(void **state) {
    static const char *const texts[] = {"1772366400",           "1772366400000",    "1772366400000000",
                                        "2026-03-01T12:00:00Z", "2026-03-01 12:00", "1.3.2026 13:00+01:00"};
    char text[200];
    (void)state;
    for (size_t i = 0; i < sizeof texts / sizeof texts[0]; i++) {
        (void)snprintf(text, sizeof text, "observation,llr,observed_at\na,1,%s\n", texts[i]);
        csv(text, "{\"question\":\"q\",\"observation\":\"a\",\"llr\":\"1\",\"observed_at\":1772366400000000}\n");
    }
}

static void votes_without_a_doubt_leave_one(void **state) {
    (void)state;
    json("{\"probability\":1}{\"probability\":0}{\"probability\":true}{\"probability\":0.7}",
         "{\"question\":\"q\",\"probability\":\"0.9\"}\n{\"question\":\"q\",\"probability\":\"0.1\"}\n"
         "{\"question\":\"q\",\"probability\":\"0.9\"}\n{\"question\":\"q\",\"probability\":\"0.7\"}\n");
    assert_int_equal(reading.votes, 3);
    csv("observation,vote\na,Pass\nb,fail\nc,80 %\n",
        "{\"question\":\"q\",\"observation\":\"a\",\"probability\":\"0.9\"}\n{\"question\":\"q\",\"observation\":"
        "\"b\",\"probability\":\"0.1\"}\n"
        "{\"question\":\"q\",\"observation\":\"c\",\"probability\":\"0.8\"}\n");
}

/* Expects the probabilities that are sent or, after "!", a part of the refusal. */
static void upload_test_votes(const char *names, const char *text, const char *expected) {
    char got[256] = "";
    hypotheses = names;
    enum status status = convert(text[0] != '{', text, "q");
    hypotheses = "[\"pass\", \"fail\"]";
    if (status != STATUS_OK) (void)snprintf(got, sizeof got, "!%.250s", blame.text);
    for (const char *at = sent; status == STATUS_OK && (at = strstr(at, "\"probability\":\"")) != NULL;) {
        at += strlen("\"probability\":\"");
        (void)snprintf(got + strlen(got), sizeof got - strlen(got), "%s%.*s", got[0] != '\0' ? " " : "",
                       (int)strcspn(at, "\""), at);
    }
    bool is_right =
        expected[0] == '!' ? got[0] == '!' && strstr(blame.text, expected + 1) != NULL : strcmp(got, expected) == 0;
    if (!is_right) fail_msg("%s under %s gives %s, not %s", text, names, got, expected);
}

#define PASS_FAIL "[\"pass\", \"fail\"]"
#define FAIL_PASS "[\"fail\", \"pass\"]"

static void votes_count_for_their_side_in_any_spelling_and_order(void **state) {
    static const char words[] = "vote\nPASS\n**Fail.**\napproved\nrejected\nfailed\n\xe2\x9c\x85\n";
    (void)state;
    upload_test_votes(PASS_FAIL, words, "0.9 0.1 0.9 0.1 0.1 0.9");
    upload_test_votes(FAIL_PASS, words, "0.1 0.9 0.1 0.9 0.9 0.1");
    upload_test_votes(PASS_FAIL, "vote\nyes\nFALSE\n1\n0.00\n", "0.9 0.1 0.9 0.1");
    upload_test_votes("[\"no\", \"yes\"]", "vote\ntrue\n0\nY\n", "0.1 0.9 0.1");
    upload_test_votes("[\"not guilty\", \"guilty\"]", "{\"Verdict\":\"NOT_GUILTY\"}", "0.9");
    upload_test_votes("[\"benign\", \"malicious\"]", "vote\nclean\nmalware\n", "0.9 0.1");
    upload_test_votes(FAIL_PASS, "{\"vote\":true}", "!--map vote:1=pass");
    upload_test_votes(FAIL_PASS, "vote\n1\n", "!either");
    upload_test_votes("[\"adrift\", \"moored\"]", "vote\nyes\n", "!either");
    upload_test_votes(PASS_FAIL, "vote\nnot pass\n", "!neither");
}

static void a_number_beside_a_vote_says_how_sure_it_is(void **state) {
    (void)state;
    upload_test_votes(PASS_FAIL, "vote,probability\nfail,0.95\npass,0.95\nfail,1\nfail,\n", "0.05 0.95 0.05 0.1");
    upload_test_votes(PASS_FAIL, "vote,probability\npass,0.95\nfail,0.05\n,0.3\n", "0.95 0.05 0.3");
    upload_test_votes(FAIL_PASS, "vote,probability\npass,0.95\nfail,0.05\n", "0.05 0.95");
    upload_test_votes(PASS_FAIL, "vote,probability\nfail,0.95\nfail,0.05\n", "!as in the rows above");
    upload_test_votes(PASS_FAIL, "question,label,probability\nq,fail,0.97\n", "0.03");
    upload_test_votes(PASS_FAIL, "probability\n1.0\n0.999\n0\n", "0.999 0.999 0.001");
    upload_test_votes(PASS_FAIL, "id,fail\na,0.98\n", "0.02");
    upload_test_votes("[\"a\", \"b\", \"c\"]", "id,c,a,b\nx,0.5,0.25,0.25\n", "");
    assert_non_null(strstr(sent, "[\"-0.693147181\",\"-0.693147181\",\"0\"]"));
    upload_test_votes(PASS_FAIL, "vote,confidence\nfail,80\npass,70 %\nfail,0.6\n", "0.2 0.7 0.4");
    upload_test_votes(PASS_FAIL, "vote,probability\npass,0.2\n", "!contradicts");
    upload_test_votes(FAIL_PASS, "vote,probability\npass,0.2\n", "!contradicts");
    upload_test_votes(PASS_FAIL, "vote,confidence\nfail,4\n", "!--column ignore=confidence");
    upload_test_votes(PASS_FAIL, "vote,llr\nfail,2\n", "!contradicts");
    upload_test_votes(FAIL_PASS, "vote,loglik\nfail,0;-2\n", "");
    upload_test_votes("[\"a\", \"b\", \"c\"]", "vote,probability\nb,0.5\n", "");
    assert_non_null(strstr(sent, "[\"-0.693147181\",\"0\",\"-0.693147181\"]"));
}

static void a_task_that_nobody_has_annotated_gets_no_vote(void **state) {
    char text[] = "id,annotator,annotation_id,choice\n1,a,1,pass\n2,,,\n";
    struct upload upload;
    json_t *topic = json_pack("{s:s,s:s,s:[ss]}", "topic", "t", "kind", "jury", "hypotheses", "pass", "fail");
    (void)state;
    reading = (struct upload_reading){.topic = topic, .certain = "0.9", .guide = &guide};
    assert_int_equal(upload_from_csv(text, strlen(text), &reading, &upload, &blame), STATUS_OK);
    assert_int_equal(upload.count, 1);
    assert_int_equal(reading.omitted.counts[OMISSION_SILENT], 1);
    upload_free(&upload);
    json_decref(topic);
}

static void empty_unknown_and_failed_votes_abstain(void **state) {
    (void)state;
    upload_test_votes(PASS_FAIL, "observation,vote,probability\na,,\nb,unknown,0.9\nc,ERROR,\nd,n/a,\ne,pass,\n",
                      "0.9");
    assert_int_equal(reading.omitted.counts[OMISSION_SILENT], 4);
    assert_int_equal(reading.notes.rows, 5);
    upload_test_votes(PASS_FAIL,
                      "{\"vote\":null}{\"vote\":0,\"error\":\"timeout\"}{\"vote\":\"pass\",\"status\":\"failed\"}"
                      "{\"error\":\"quota\"}{\"vote\":\"fail\",\"status\":\"failed\"}{\"vote\":1,\"error\":null}",
                      "0.1 0.9");
    upload_test_votes("[\"adrift\", \"moored\"]", "vote\nfailed\n", "");
    upload_test_votes("[\"known\", \"unknown\"]", "vote\nunknown\n", "0.1");
}

static void marked_evidence_is_withheld(void **state) {
    (void)state;
    upload_test_votes(PASS_FAIL, "vote,tlp,content\npass,amber,\npass,,TLP:RED: the key leaked\nfail,clear,\n",
                      "0.1");
    assert_int_equal(reading.kept_back[MARKING_AMBER] + reading.kept_back[MARKING_RED], 2);
    upload_test_votes(PASS_FAIL, "vote\npass\n# TLP:AMBER,\n", "");
}

static void rows_of_several_sources_are_not_mixed(void **state) {
    (void)state;
    upload_test_votes(PASS_FAIL, "observation,judge,vote\na,x,pass\na,y,fail\n", "!--only judge=x");
    upload_test_votes(PASS_FAIL, "time,sensor,value\n1772366400,x,1\n1772366460,y,2\n", "!--only sensor=x");
    assert_true(guide_add_choice(&guide, "sensor=y"));
    csv("date,time,sensor,value,unit\n1.3.2026,12:00,x,1,m\n1.3.2026,12:00,y,2.5,m\n",
        "{\"question\":\"q\",\"value\":\"2.5\",\"unit\":\"m\",\"observed_at\":1772366400000000,\"observation\":\"2026-03-01T12:00:00Z\"}\n");
    guide = (struct guide){0};
}

static void votes_are_found_by_their_path(void **state) {
    (void)state;
    assert_true(guide_add_column(&guide, "vote=results[].passed"));
    upload_test_votes(
        FAIL_PASS,
        "{\"results\":[{\"passed\":true},{\"passed\":false,\"confidence\":0.7},{\"passed\":false,\"error\":\"x\"}]}",
        "0.1 0.7");
    upload_test_votes(FAIL_PASS, "{\"results\":[{\"passed\":true}],\"tlp\":\"red\"}", "");
    upload_test_votes(FAIL_PASS, "{\"result\":[{\"passed\":true}]}", "!there is no column");
    guide = (struct guide){0};
}

static void wrong_files_are_refused_by_line_and_reason(void **state) {
    static const struct {
        bool is_csv;
        const char *text;
        enum status status;
        uint64_t line;
        const char *says;
    } cases[] = {
        {false, "{}\n\n{\"llr\":}\n", STATUS_BAD_FORMAT, 3, "not JSON"},
        {false, "{}\n[1]\n", STATUS_BAD_TYPE, 2, "must be an object"},
        {false, "{}\n[[{}]]\n", STATUS_BAD_TYPE, 2, "must be an object"},
        {false, "{\"llr\":1,\"llr\":2}\n", STATUS_DUPLICATE, 1, "twice"},
        {false, "{\"llr\":{}}\n", STATUS_BAD_VALUE, 1, "no column is called"},
        {false, "\n{\"vote\":\"maybe\"}\n", STATUS_BAD_VALUE, 2, "nor one of the hypotheses"},
        {false, "{\"question\":\"b\",\"vote\":\"pass\"}\n", STATUS_MISSING, 1, "could not be fetched"},
        {false, "{\"observed_at\":\"1/2/2026\"}\n", STATUS_BAD_VALUE, 1, "day and month"},
        {true, "observation,lrr\n", STATUS_BAD_VALUE, 1, "unknown: lrr"},
        {true, "name,size\na,1\n", STATUS_MISSING, 1, "no header row"},
        {true, "llr,llr\n", STATUS_BAD_VALUE, 1, "appears twice"},
        {true, "observation,llr\no1,1\no2\n", STATUS_BAD_FORMAT, 3, "1 fields, but the header has 2"},
        {true, "observation,llr\no1,1,2\n", STATUS_BAD_FORMAT, 2, "3 fields"},
        {true, "observation,llr\no1,\"1,234\"\n", STATUS_BAD_VALUE, 2, "decimal or thousands"},
        {true, "observation,llr\no\"1,1\n", STATUS_BAD_FORMAT, 2, "quote"},
        {true, "observation,llr\no1,1\n\"o2,2\n", STATUS_TRUNCATED, 3, "never closed"},
        {true, "llr,content\n1,\xff\n", STATUS_BAD_FORMAT, 2, "UTF-8"},
    };
    (void)state;
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        enum status status = convert(cases[i].is_csv, cases[i].text, "q");
        if (status != cases[i].status || blame.line != cases[i].line || strstr(blame.text, cases[i].says) == NULL)
            fail_msg("%s: %s at %u: %s", cases[i].text, status_name(status), (unsigned)blame.line, blame.text);
    }
}

static void chunks_cover_every_line_and_remember_where_it_stood(void **state) {
    struct upload upload = {0};
    static const uint64_t lines[] = {1, 3, 4, 5};
    static const char *const texts[] = {"aaaa", "bb", "cccccccccccc", "d"};
    (void)state;
    for (size_t i = 0; i < 4; i++) {
        json_t *text = json_pack("[s]", texts[i]);
        upload_add(&upload, text, lines[i]);
        json_decref(text);
    }
    assert_int_equal(upload.count, 4);
    assert_int_equal(upload.lines[1].line, 3);
    assert_int_equal(upload_chunk(&upload, 0, 16, 10), 2); /* 9 + 7 bytes */
    assert_int_equal(upload_chunk(&upload, 0, 15, 10), 1);
    assert_int_equal(upload_chunk(&upload, 2, 1, 10), 3); /* a line is never split */
    assert_int_equal(upload_chunk(&upload, 0, 1000, 3), 3);
    assert_int_equal(upload_chunk(&upload, 3, 1000, 10), 4);
    assert_int_equal(upload_begin(&upload, 2), 16);
    upload_free(&upload);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(json_comes_in_lines_lists_and_pretty),
        cmocka_unit_test(digits_are_kept),
        cmocka_unit_test(question_of_the_line_goes_before_that_of_the_command),
        cmocka_unit_test(further_fields_are_named_and_empty_ones_left_out),
        cmocka_unit_test(tables_come_from_spreadsheets_and_people),
        cmocka_unit_test(rows_become_objects_without_their_empty_fields),
        cmocka_unit_test(names_that_look_the_same_are_the_same),
        cmocka_unit_test(times_are_understood),
        cmocka_unit_test(votes_without_a_doubt_leave_one),
        cmocka_unit_test(votes_count_for_their_side_in_any_spelling_and_order),
        cmocka_unit_test(a_number_beside_a_vote_says_how_sure_it_is),
        cmocka_unit_test(a_task_that_nobody_has_annotated_gets_no_vote),
        cmocka_unit_test(empty_unknown_and_failed_votes_abstain),
        cmocka_unit_test(marked_evidence_is_withheld),
        cmocka_unit_test(rows_of_several_sources_are_not_mixed),
        cmocka_unit_test(votes_are_found_by_their_path),
        cmocka_unit_test(wrong_files_are_refused_by_line_and_reason),
        cmocka_unit_test(chunks_cover_every_line_and_remember_where_it_stood),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
