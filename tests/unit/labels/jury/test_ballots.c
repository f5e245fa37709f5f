/* Votes of several judges, with known answers, from files of each shape. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>

#include <cmocka.h>

#include "jury/ballots.h"

static char notes[4096];
static struct ballots ballots;

static void ballots_test_note(void *context, char *sentence) {
    (void)context;
    (void)snprintf(notes + strlen(notes), sizeof notes - strlen(notes), "%s\n", sentence);
}

static const struct importer_ports ports = {.note = ballots_test_note};
static struct importer importer = {.ports = &ports};

/* A form feed begins the next file. */
static enum status ballots_test_add(const char *text, bool has_answers) {
    char copy[4096], *rest = copy;
    struct input inputs[] = {{.name = "file"}, {.name = "next"}};
    size_t count = 0;
    (void)snprintf(copy, sizeof copy, "%s", text);
    for (; rest != NULL; count++) inputs[count].bytes = strlen(inputs[count].text = strsep(&rest, "\f"));
    notes[0] = '\0';
    return ballots_read(&importer, inputs, count, has_answers, &ballots);
}

static const char *ballots_test_name(const json_t *names, uint32_t place) {
    return place == PLAIN_NO_VOTE ? "-" : json_string_value(json_array_get(names, place));
}

/* Compares all that was added with "JUDGE:SUBJECT=VOTE ... SUBJECT!ANSWER ", and starts afresh. */
static void ballots_test_expect(const char *expected) {
    char text[2048] = "";
    FILE *out = fmemopen(text, sizeof text, "w");
    for (size_t i = 0; i < ballots.count; i++)
        (void)fprintf(out, "%s:%s=%s ", ballots_test_name(ballots.judges, ballots.list[i].judge),
                      ballots_test_name(ballots.subjects, ballots.list[i].subject),
                      ballots_test_name(ballots.hypotheses, ballots.list[i].vote));
    for (uint32_t i = 0; i < json_array_size(ballots.subjects); i++)
        if (ballots.truths[i] != PLAIN_NO_VOTE)
            (void)fprintf(out, "%s!%s ", ballots_test_name(ballots.subjects, i),
                          ballots_test_name(ballots.hypotheses, ballots.truths[i]));
    assert_int_equal(fclose(out), 0);
    ballots_free(&ballots);
    importer.guide = (struct guide){0};
    assert_string_equal(text, expected);
}

static void ballots_test_read(const char *text, const char *expected) {
    if (ballots_test_add(text, false) != STATUS_OK) {
        ballots_free(&ballots);
        fail_msg("%s: %s", text, importer.error.text);
    }
    ballots_test_expect(expected);
}

static void ballots_test_refuse(const char *text, const char *says) {
    assert_int_not_equal(ballots_test_add(text, false), STATUS_OK);
    if (strstr(importer.error.text, says) == NULL) fail_msg("%s: %s", text, importer.error.text);
    ballots_free(&ballots);
    importer.guide = (struct guide){0};
}

static void an_id_like_a_comment_counts_if_lines_end_in_a_separator(void **state) {
    (void)state;
    ballots_test_read("item,vote,\n# a remark\n# a padded one,,\n#1,pass,\n2,fail,\n", "file:#1=pass file:2=fail ");
}

static void a_rule_that_skips_stray_replies_leaves_their_rows_open(void **state) {
    static const char text[] = "item,vote\na,blah\nb,pass\nc,unsure\nd,fail\n";
    (void)state;
    ballots.hypotheses = json_pack("[ss]", "pass", "fail");
    assert_true(guide_add_map(&importer.guide, "*=skip"));
    ballots_test_read(text, "file:b=pass file:c=- file:d=fail ");
    ballots.hypotheses = json_pack("[ss]", "pass", "fail");
    assert_true(guide_add_map(&importer.guide, "*=abstain"));
    ballots_test_read(text, "file:a=- file:b=pass file:c=- file:d=fail ");
}

static void a_table_may_have_a_column_for_each_judge(void **state) {
    (void)state;
    ballots_test_read("commit,ann,bob,cost\nc1,pass,Rejected,0.3\nc2,,FAIL,0.2\n",
                      "ann:c1=pass bob:c1=fail ann:c2=- bob:c2=fail ");
    assert_non_null(strstr(notes, "ignored columns: cost"));
    assert_non_null(strstr(notes, "4 votes: 1 for pass, 2 for fail, 1 abstaining"));
    ballots_test_read(
        "ann,bob\nleft,right\nleft,left\nright,right\n",
        "ann:row 1=left bob:row 1=right ann:row 2=left bob:row 2=left ann:row 3=right bob:row 3=right ");
    ballots_test_read("id,label,ann,bob\n7,1,1,0\n", "ann:7=yes bob:7=no 7!yes ");
    ballots_test_read("{\"item\":\"a\",\"ann\":\"pass\",\"bob\":\"fail\"}", "ann:a=pass bob:a=fail ");
    ballots_test_refuse("{\"item\":\"a\",\"ann\":\"pass\",\"bob\":false}", "may be a judge, a flag or the truth");
    ballots_test_refuse(
        "id,ann,bob\n1,pass,pass\n2,pass,fail\n3,fail,fail\n4,pass,pass\n5,fail,passable\n6,fail,fail\n",
        "file:6: bob: \"passable\"");
}

static void zero_between_one_and_minus_one_is_a_tie(void **state) {
    (void)state;
    ballots_test_read("subset,truth,ann,bob\n3,1,1,0\n2,-1,-1,1\n",
                      "ann:row 1=1 bob:row 1=- ann:row 2=-1 bob:row 2=1 row 1!1 row 2!-1 ");
    ballots.hypotheses = json_pack("[ss]", "first", "second");
    assert_true(guide_add_map(&importer.guide, "-1=second"));
    ballots_test_refuse("item,vote\na,-1\nb,0\n", "may be a tie");
}

static void known_answers_may_come_in_a_file_of_their_own(void **state) {
#define VOTES "task,worker,label\n1,7,2\n1,8,1\n2,7,1\n\f"
    static const char *const answers[] = {VOTES "task,label\n1,2\n2,1\n", VOTES "task,truth\n1,2\n2,1\n"};
    (void)state;
    for (size_t i = 0; i < 2; i++) {
        assert_int_equal(ballots_test_add(answers[i], true), STATUS_OK);
        ballots_test_expect("7:1=2 8:1=1 7:2=1 1!2 2!1 ");
    }
    ballots_test_refuse("item,judge,vote,truth\na,x,pass,pass\na,y,pass,fail\n", "two different known answers");
}

static void files_share_their_classes_ids_and_options(void **state) {
    (void)state;
    ballots_test_read("ImageId,Label\n7,cat\n8,dog\n\fLabel,ImageId\neel,8\ncat,7\n",
                      "file:7=cat file:8=dog next:8=eel next:7=cat ");
    ballots_test_refuse("id,vote\na,pass\n\fvote\npass\n", "can't be matched");
    assert_true(guide_add_column(&importer.guide, "vote=said"));
    assert_int_equal(ballots_test_add("task,said\n1,cat\n\ftask,truth\n1,dog\n", true), STATUS_OK);
    ballots_test_expect("said:1=cat 1!dog ");
    assert_true(guide_add_column(&importer.guide, "vote=sad"));
    ballots_test_refuse("id,vote\na,pass\n\fid,vote\na,pass\n", "no column \"sad\"");
}

static void a_judge_votes_once(void **state) {
    (void)state;
    ballots_test_read("item,vote\na,pass\na,approved\n", "file:a=pass ");
    assert_non_null(strstr(notes, "1 merged"));
    ballots_test_refuse("item,vote\na,pass\na,fail\n", "second, different vote");
    ballots_test_refuse("item,judge,vote\na,x,pass\n\fitem,judge,vote\na,x,pass\n", "an earlier file");
}

#define FOO(number, provider, rest) "{\"testIdx\":" #number ",\"provider\":{\"id\":\"" provider "\"}," rest "}"
#define NAMED(name)                 "\"testCase\":{\"description\":\"" name "\"},"
#define PASSED                      "\"success\":true,\"gradingResult\":{\"pass\":true}"
#define FAILED                      "\"success\":false,\"error\":\"rude\",\"failureReason\":1,\"gradingResult\":{}"

static void promptfoo_tells_failed_tests_from_broken_calls(void **state) {
    (void)state;
    // clang-format off
    ballots_test_read("{\"evalId\":\"e\",\"results\":{\"version\":3,\"results\":["
                      FOO(0, "m", NAMED("polite") PASSED) ","
                      FOO(1, "m", "\"vars\":{\"q\":\"why\"}," FAILED) ","
                      FOO(2, "m", NAMED("late") "\"success\":false,\"error\":\"timeout\",\"failureReason\":2") ","
                      FOO(3, "m", NAMED("bare") "\"success\":true,\"gradingResult\":{\"reason\":\"No assertions\"}") "]}}",
                      "file:polite=pass file:why=fail file:late=- file:bare=- ");
    ballots_test_read(FOO(0, "m", NAMED("t") PASSED) "\n" FOO(0, "n", NAMED("t") FAILED) "\n",
                      "file:t/m=pass file:t/n=fail ");
    ballots_test_read(FOO(0, "m", NAMED("t") PASSED) FOO(1, "m", NAMED("t") FAILED), "file:t #0=pass file:t #1=fail ");
    assert_true(guide_add_column(&importer.guide, "source=provider"));
    ballots_test_read(FOO(0, "m", NAMED("t") PASSED) FOO(0, "n", NAMED("t") FAILED), "m:t=pass n:t=fail ");
    ballots_test_read(FOO(0, "m", NAMED("t") PASSED) FOO(1, "m", "\"testCase\":{\"metadata\":{\"tlp\":\"red\"}}," PASSED),
                      "file:t=pass ");
    // clang-format on
}

static void each_scorer_of_inspect_is_a_judge(void **state) {
    (void)state;
    ballots_test_read(
        "{\"eval\":{\"task\":\"qa\",\"scorers\":[{\"name\":\"a\"}]},\"results\":{\"stderr\":NaN},\"samples\":["
        "{\"id\":1,\"epoch\":1,\"scores\":{\"a\":{\"value\":\"C\"},\"b\":{\"value\":{\"x\":0.0,\"y\":\"P\"}}}},"
        "{\"id\":1,\"epoch\":2,\"scores\":{\"a\":{\"value\":\"I\"}}},"
        "{\"id\":\"NaN\",\"epoch\":1,\"error\":{\"message\":\"x\"}}]}",
        "a:qa/1=pass b.x:qa/1=fail b.y:qa/1=- a:qa/1 #2=fail a:qa/NaN=- ");
    ballots_test_refuse("{\"eval\":{\"task\":\"qa\"}}", "has no samples");
}

#define CHOICE(word) "\"result\":[{\"from_name\":\"ok\",\"type\":\"choices\",\"value\":{\"choices\":[\"" word "\"]}}]"

static void label_studio_has_votes_skips_and_ground_truth(void **state) {
    (void)state;
    // clang-format off
    static const char tasks[] = "[{\"id\":5,\"data\":{\"text\":\"hi\"},\"annotations\":["
                                "{\"completed_by\":1," CHOICE("Cat") "},"
                                "{\"completed_by\":{\"id\":2,\"email\":\"b@x.example\"}," CHOICE("Dog") "},"
                                "{\"completed_by\":3,\"was_cancelled\":true," CHOICE("Dog") "},"
                                "{\"completed_by\":4,\"ground_truth\":true," CHOICE("Cat") "}]},"
                                "{\"id\":6,\"data\":{\"text\":\"ho\"},\"annotations\":[]}]";
    // clang-format on
    ballots_test_read(tasks, "1:5=Cat b@x.example:5=Dog 3:5=- 5!Cat ");
    assert_true(guide_add_column(&importer.guide, "subject=data.text"));
    ballots_test_read(tasks, "1:hi=Cat b@x.example:hi=Dog 3:hi=- hi!Cat ");
    ballots_test_read("annotation_id,annotator,created_at,id,lead_time,pet,text\n"
                      "1,1,2026-03-01T12:00:00Z,5,2.5,Cat,hi\n2,2,2026-03-01T12:00:00Z,5,1.5,Dog,hi\n",
                      "1:5=Cat 2:5=Dog ");
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(an_id_like_a_comment_counts_if_lines_end_in_a_separator),
        cmocka_unit_test(a_rule_that_skips_stray_replies_leaves_their_rows_open),
        cmocka_unit_test(a_table_may_have_a_column_for_each_judge),
        cmocka_unit_test(zero_between_one_and_minus_one_is_a_tie),
        cmocka_unit_test(known_answers_may_come_in_a_file_of_their_own),
        cmocka_unit_test(files_share_their_classes_ids_and_options),
        cmocka_unit_test(a_judge_votes_once),
        cmocka_unit_test(promptfoo_tells_failed_tests_from_broken_calls),
        cmocka_unit_test(each_scorer_of_inspect_is_a_judge),
        cmocka_unit_test(label_studio_has_votes_skips_and_ground_truth),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
