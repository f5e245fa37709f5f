/* Tables of predictions: each is read as its author meant it, or refused with an option that settles it. */
#include <math.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>

#include <cmocka.h>

#include "reader/evidence/upload.h"
#include "reader/field/score.h"
#include "text/scan.h"

struct predictions_case {
    const char *classes; /* empty: the file's own */
    const char *text;
    /* NULL, or a part of "LINE: refusal". If it is a run of options, the file is read again with them. "?cat" is the
     * user's choice for the word CLASS. */
    const char *refusal;
    const char *rows; /* "JUDGE:SUBJECT=VOTE(NUMBERS)!TRUTH " */
};

struct predictions_run {
    json_t *classes;
    FILE *out;
};

static enum status predictions_print(void *context, const struct prediction *row, struct upload *upload,
                                     struct blame *ret_blame) {
    const struct predictions_run *run = context;
    (void)upload, (void)ret_blame;
    if (row->judge.bytes > 0) (void)fprintf(run->out, "%.*s:", (int)row->judge.bytes, row->judge.data);
    (void)fprintf(run->out, "%.*s=%s", (int)row->subject.bytes, row->subject.data,
                  row->vote == PLAIN_NO_VOTE ? "-" : json_string_value(json_array_get(run->classes, row->vote)));
    if (row->form == PREDICTION_CONFIDENCE) (void)fprintf(run->out, "(%g)", row->confidence);
    for (size_t h = 0, count = json_array_size(run->classes); h < count && row->form >= PREDICTION_PROBABILITIES; h++)
        (void)fprintf(run->out, "%s%g%s",
                      h > 0                                ? ","
                      : row->form == PREDICTION_LOGARITHMS ? "(log "
                                                           : "(",
                      row->scores[h], h + 1 == count ? ")" : "");
    if (row->truth != PLAIN_NO_VOTE)
        (void)fprintf(run->out, "!%s", json_string_value(json_array_get(run->classes, row->truth)));
    (void)fputc(' ', run->out);
    return STATUS_OK;
}

static void predictions_spell(const char *options, bool is_typed, char *ret_text) {
    for (const char *at = options; *at != '\0'; at++) {
        if (*at != '?') *ret_text++ = *at;
        if (*at != '?' || is_typed) continue;
        ret_text = stpcpy(ret_text, "CLASS");
        at += strcspn(at, " ") - 1;
    }
    *ret_text = '\0';
}

/* Whether it is read as `rows`, or with `is_refused`, refused as expected. */
static bool predictions_hold(const struct predictions_case *test, const struct guide *guide, bool is_refused) {
    char got[1024] = "", *copy = strdup(test->text);
    struct slice text = slice_of_text(test->text);
    struct predictions_run run = {test->classes[0] == '\0' ? upload_find_classes(&text, 1, guide) : json_array(),
                                  fmemopen(got, sizeof got, "w")};
    for (struct slice rest = slice_of_text(test->classes); rest.bytes > 0;) {
        struct slice name = scan_until(&rest, ",");
        assert_int_equal(json_array_append_new(run.classes, json_stringn((const char *)name.data, name.bytes)), 0);
    }
    json_t *topic = json_pack("{s:o}", "hypotheses", run.classes);
    struct upload_reading reading = {.topic = topic, .guide = guide, .predict = predictions_print, .context = &run};
    struct upload upload;
    struct blame blame = {0};
    enum status status = scan_begins(text, "{[") ? upload_from_json(copy, text.bytes, &reading, &upload, &blame)
                                                 : upload_from_csv(copy, text.bytes, &reading, &upload, &blame);
    assert_int_equal(fclose(run.out), 0);
    if (status != STATUS_OK) (void)snprintf(got, sizeof got, "%u: %s", (unsigned)blame.line, blame.text);
    json_decref(topic);
    free(copy);
    char printed[128];
    if (is_refused) predictions_spell(test->refusal, false, printed);
    bool holds = is_refused ? status != STATUS_OK && strstr(got, printed) != NULL : strcmp(got, test->rows) == 0;
    if (!holds)
        print_error("on \"%s\":\n%s\n  gives %s\n  not %s\n", test->classes, test->text, got,
                    is_refused ? test->refusal : test->rows);
    return holds;
}

static void predictions_check(const struct predictions_case *cases) {
    bool all_hold = true;
    for (const struct predictions_case *test = cases; test->text != NULL; test++) {
        struct guide guide = {0};
        char options[128], *rest = options;
        all_hold &= predictions_hold(test, &guide, test->refusal != NULL);
        if (test->refusal == NULL || test->rows == NULL) continue;
        predictions_spell(test->refusal, true, options);
        while (rest != NULL) {
            const char *option = strsep(&rest, " ="), *value = strsep(&rest, " ");
            if (strcmp(option, "--scores") == 0)
                guide.scale = strcmp(value, "logits") == 0 ? SCALE_LOGITS : SCALE_PERCENTAGES;
            else
                assert_true((strcmp(option, "--map") == 0 ? guide_add_map : guide_add_column)(&guide, value));
        }
        all_hold &= predictions_hold(test, &guide, false);
    }
    assert_true(all_hold);
}

static void a_number_belongs_to_the_class_of_its_column(void **state) {
    static const struct predictions_case cases[] = {
        {"legit,fraud", "id,fraud,legit\na,0.98,0.02\nb,0.5,0.5\nc,,", NULL, "a=fraud(0.02,0.98) b=-(0.5,0.5) c=- "},
        {"legit,fraud", "id,fraud\na,0.99\nb,1.0\nc,0", NULL, "a=fraud(0.01,0.99) b=fraud(0,1) c=legit(1,0) "},
        {"", "id,p_fraud\na,0.1", NULL, "a=not fraud(0.1,0.9) "},
        {"legit,fraud", "id,isFraud\na,1\nb,0", NULL, "a=fraud b=legit "},
        {"0,1", "id,vote\na,0.99\nb,1.0", NULL, "a=1(0.01,0.99) b=1(0,1) "},
        {"spam,ham", "id,pred_ham\na,1\nb,0", NULL, "a=ham b=spam "},
        {"pass,fail", "id,fail_prediction\na,1", NULL, "a=fail "},
        {"spam,ham", "id,spam_or_not\na,true", NULL, "spam_or_not:a=spam "},
        {"0,1", "id,target\na,0.2", NULL, "a=0(0.8,0.2) "},
        {"0,1", "id,y_true,y_prob\na,1,0.2", NULL, "a=0(0.8,0.2)!1 "},
        {"pass,fail", "id,probability\na,0.2", NULL, "a=fail(0.2,0.8) "},
        {"", "\"\",\".pred_class\",\".pred_dog\",\".pred_cat\"\n\"1\",\"dog\",0.7,0.3", NULL, "1=dog(0.3,0.7) "},
        {"", "predict,p0,p1\n1,0.3,0.7", NULL, "row 1=1(0.3,0.7) "},
        {"", ",1,0\n0,0.7,0.3", NULL, "0=1(0.3,0.7) "},
        {"0,1", ",0,1\n0,0.0,1.0\n1,1.0,0.0", NULL, "0=1(0,1) 1=0(1,0) "},
        {"", ",False,True\n0,0.3,0.7", NULL, "0=True(0.3,0.7) "},
        {"ok,error", "id,ok,error\na,0.3,0.7", NULL, "a=error(0.3,0.7) "},
        {"", "id,label,p(cat),p(dog),max_prob\na,cat,0.3,0.7,0.7", NULL, "a=dog(0.3,0.7)!cat "},
        {"", "id,x:cat,y:dog,y:cat,x:dog\na,0,0,-inf,-2.5", NULL, "x:a=cat(log 0,-2.5) y:a=dog(log -inf,0) "},
        {"", "id,logit_cat,logit_dog\na,3,4.5", NULL, "a=dog(log 3,4.5) "},
        {"", "Model;;\nid;cat;dog\na;30,5;69,5", NULL, "a=dog(0.305,0.695) "},
        {"", "Our run;;\n;cat;dog\na;30 %;70 %", NULL, "a=dog(0.3,0.7) "},
        {"", "{\"id\":1,\"scores\":{\"dog\":0.7,\"cat\":0.3}}", NULL, "1=dog(0.3,0.7) "},
        {"", "{\"id\":1,\"labels\":[\"dog\",\"cat\"],\"scores\":[0.7,0.3]}", NULL, "1=dog(0.3,0.7) "},
        {"", "{\"id\":1,\"out\":[{\"label\":\"dog\",\"score\":0.7},{\"label\":\"cat\",\"score\":0.3}]}", NULL,
         "1=dog(0.3,0.7) "},
        {"cat,dog", "id,loglik\na,\"[-1.5, 0.0]\"\nb,[ 0.  -2.]", NULL, "a=dog(log -1.5,0) b=cat(log 0,-2) "},
        {0}};
    (void)state;
    predictions_check(cases);
}

static void a_number_beside_a_label_has_one_sense_in_a_file(void **state) {
    static const struct predictions_case cases[] = {
        {"pass,fail", "id,label,probability\na,fail,0.97\nb,,0.97", NULL, "a=fail(0.97) b=- "},
        {"pass,fail", "id,result,probability\na,fail,0.97", NULL, "a=fail(0.97) "},
        {"pass,fail", "{\"id\":1,\"probability\":0.97}\n{\"id\":2,\"label\":\"fail\",\"probability\":0.97}", NULL,
         "1=- 2=fail(0.97) "},
        {"0,1", "id,prediction,probability\na,0,0.1\nb,1,0.8", NULL, "a=0(0.9) b=1(0.8) "},
        {"0,1", "{\"id\":1,\"label\":\"LABEL_0\",\"score\":0.8}", NULL, "1=0(0.8) "},
        {"cat,dog", "id,label,confidence\na,cat,80", NULL, "a=cat(0.8) "},
        {"0,1", "id,label,score\na,0,0.1\nb,0,0.8", "--column truth=label", "a=0(0.9,0.1)!0 b=1(0.2,0.8)!0 "},
        {"", "[{\"label\":\"pos\",\"score\":0.9},{\"label\":\"neg\",\"score\":0.1}]", "contradicts", NULL},
        {0}};
    (void)state;
    predictions_check(cases);
}

static void only_judges_vote_and_ids_name_the_rows(void **state) {
    static const struct predictions_case cases[] = {
        {"", ",ImageId,Label\n0,7,cat\n1,8,dog", NULL, "7=cat 8=dog "},
        {"", "PassengerId,Survived\n892,0\n893,1", NULL, "892=no 893=yes "},
        {"0,1,2", "id,a,b\nx,2,2.0\ny,1,", NULL, "a:x=2 b:x=2 a:y=1 b:y=- "},
        {"", "id,y_true,e,f,is_hard,trust,fold\nx,1,1,0,1,1,0", NULL, "e:x=yes!yes f:x=no!yes "},
        {"0,1", "id,p_0\na,1.0\nb,0.0", NULL, "a=0(1,0) b=1(0,1) "},
        {"0,1", "id,0,1,2\nx,1,0,1", NULL, "0:x=1 1:x=0 2:x=1 "},
        {"", "id,label,prediction,correct\na,cat,dog,False\nb,dog,dog,True", NULL, "a=dog!cat b=dog!dog "},
        {"", "_unit_id,_golden,_trust,_worker_id,pet\n7,false,1,3,cat\n7,true,1,4,dog", NULL, "3:7=cat 4:7=dog "},
        {"", "id,a,b,logprob_a,logprob_b\nx,pass,fail,-0.1,-0.2", NULL, "a:x=pass b:x=fail "},
        {"", "id,category,a_score,b_score\nx,sums,1,0\ny,code,1,1", NULL,
         "a_score:x=yes b_score:x=no a_score:y=yes b_score:y=yes "},
        {"", "frame,prediction\n0.jpg,lame\n0.jpg,lame\n1.jpg,lame", NULL, "0.jpg=lame 1.jpg=lame "},
        {"", "id,vote,expected\na,pass,fail\nb,pass,either", NULL, "a=pass!fail b=pass "},
        {"", "{\"id\":1,\"vote\":\"pass\"}{\"id\":2,\"verdict\":\"fail\"}", NULL, "1=pass 2=fail "},
        {"", "id,model,site,prediction\nx,m,east,cat\nz,m,west,dog", NULL, "m:x=cat m:z=dog "},
        {"pass,fail", "id,vote,score,cached\na,pass,0.1,true", NULL, "a=pass "},
        {0}};
    (void)state;
    predictions_check(cases);
}

static void two_meanings_are_refused_with_options_that_work(void **state) {
    static const struct predictions_case cases[] = {
        {"ham,spam", "id,probability\n1,0.9\n2,1", "--map probability:1=spam", "1=spam(0.1,0.9) 2=spam(0,1) "},
        {"0,1", "id,probability\na,0.9", "--map probability:1=1", "a=1(0.1,0.9) "},
        {"0,1", ",0\na,0.9", "--map 2:1=?1", "a=1(0.1,0.9) "},
        {"spam,ham", "id,not_spam\na,true", "either hypothesis", NULL},
        {"spam,ham", "id,ham_flag\na,true", "either hypothesis", NULL},
        {"spam,ham", "id,is_correct\na,true", "either hypothesis", NULL},
        {"pass,fail", "id,has_error\na,True", "--map has_error:1=?fail", "a=fail "},
        {"fraud,other", "id,pred_legit\na,0.9", "either hypothesis", NULL},
        {"yes,no", "id,p_0\na,0.9", "either hypothesis", NULL},
        {"", "id,actual,a_prob,b_prob\nx,1,0.9,0.8", "--column vote=a_prob --column vote=b_prob",
         "a_prob:x=pass(0.9,0.1)!pass b_prob:x=pass(0.8,0.2)!pass "},
        {"", "file,idx,pred\nx,0,cat\nx,1,dog\nz,0,dog", "--column subject=file --column subject=idx",
         "x/0=cat x/1=dog z/0=dog "},
        {"pass,fail", "id,risk\na,0.9", "--map risk:1=?fail", "a=fail(0.1,0.9) "},
        {"cat,dog", "id,a,b\n1,1,0", "--map 1=?dog", "a:1=dog b:1=cat "},
        {"cat,dog", ",0,1\n0,0.9,0.1\n1,0,1", "--map 0=?cat --map 1=?dog", "0=cat(0.9,0.1) 1=dog(0,1) "},
        {"cat,dog", "{\"id\":1,\"probs\":[0.9,0.1]}", "--map 0=?cat --map 1=?dog", "1=cat(0.9,0.1) "},
        {"cat,dog", "id,cat,dog\na,-1.5,2", "--scores logits", "a=dog(log -1.5,2) "},
        {"", "id,cat,dog\na,-1.5,2", "--scores logits", "a=dog(log -1.5,2) "},
        {"cat,dog", "id,dog\na,98\nb,1", "--scores percentages", "a=dog(0.02,0.98) b=cat(0.99,0.01) "},
        {"cat,dog", "id,pet,prediction\na,cat,dog", "--column truth=pet", "a=dog!cat "},
        {"cat,dog", "id,pet,cat,dog\na,cat,0.1,0.9", "--column truth=pet", "a=dog(0.1,0.9)!cat "},
        {"cat,dog", "id,pred,cat,dog\na,cat,0.1,0.9", "--column ignore=pred", "a=dog(0.1,0.9) "},
        {"pass,fail", "id,a,b,cached\nx,pass,fail,true", "--column ignore=cached", "a:x=pass b:x=fail "},
        {"", "id,a,b\nx,1,-1\ny,0,0", "--map=-1=abstain", "a:x=yes b:x=- a:y=no b:y=no "},
        {"cat,dog", "label,photo\ncat,x\ndog,z", "--column subject=photo", "x=cat z=dog "},
        {"0,1", "id,ratio,logit\na,0.9,-2.5", "--column vote=NAME", NULL},
        {"0,1", "id,label,svm,knn\na,1,0.2,0.3", "may be the truth", NULL},
        {0}};
    (void)state;
    predictions_check(cases);
}

static void bad_predictions_are_refused_by_line(void **state) {
    static const struct predictions_case cases[] = {
        {"cat,dog,eel", "id,cat,dog\na,0.1,0.9",
         "1: beside \"cat\" there is no column of numbers for the class \"eel\"", NULL},
        {"cat,dog", "id,p_cat,p_dog,p_eel\na,0.1,0.9,0", "1: the column \"p_eel\"", NULL},
        {"cat,dog", "id,cat,dog,eel\na,-2,-3,-0.1", "1: the column \"eel\"", NULL},
        {"cat,dog", "id,cat,eel\na,0.1,0.9", "1: the column \"eel\"", NULL},
        {"cat,dog", "id,label\na,cat\nb,eel", "3: \"eel\"", NULL},
        {"cat,dog", "id,cat,dog\na,0.1,0.9\nb,NaN,NaN", "3: \"NaN\"", NULL},
        {"cat,dog", "id,dog\na,0.9\nb,nan", "3: \"nan\"", NULL},
        {"cat,dog", "id,label,score\na,cat,NaN", "2: \"NaN\"", NULL},
        {"cat,dog", "id,cat,dog\na,0.1,0.9\nb,,1", "3: \"\" leaves", NULL},
        {"cat,dog", "id,cat,dog\na,-inf,-inf", "2: these scores rule out", NULL},
        {"", "id,cat,dog\na,0.1,0.9\nb,0.1,0.3", "3: the probabilities add up to 0.4", NULL},
        {"", "id,cat,dog\na,0.1,0.9\na,0.10,0.9\na,0.2,0.8", "4: \"a\" has a second", NULL},
        {"cat,dog,eel", "id,probability\na,0.9", "2: \"0.9\" is one number", NULL},
        {"cat,dog", "a,cat\nb,dog\nc,cat", "--column vote=2 --column subject=1", "a=cat b=dog c=cat "},
        {0}};
    (void)state;
    predictions_check(cases);
}

static void a_pipe_keeps_the_meaning_of_its_first_row(void **state) {
    static const char *const rows[] = {"a,1,0", "b,-2,-1", "c,-2,-1", "d,0.2,0.8"};
    char got[128] = "", text[64];
    struct predictions_run run = {json_pack("[ss]", "cat", "dog"), fmemopen(got, sizeof got, "w")};
    json_t *topic = json_pack("{s:o}", "hypotheses", run.classes);
    struct upload_reading reading = {.topic = topic, .predict = predictions_print, .context = &run};
    struct upload upload;
    struct blame blame;
    (void)state;
    upload_remember(&reading);
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
        (void)snprintf(text, sizeof text, "id,cat,dog\n%s", rows[i]);
        if (upload_from_csv(text, strlen(text), &reading, &upload, &blame) != STATUS_OK)
            (void)fputs("refused ", run.out);
    }
    upload_forget(&reading);
    json_decref(topic);
    assert_int_equal(fclose(run.out), 0);
    assert_string_equal(got, "a=cat(1,0) refused refused d=dog(0.2,0.8) ");
}

static void scores_are_the_doubles_of_strtod(void **state) {
    unsigned short seed[3] = {1, 2, 3};
    char text[64];
    double score;
    (void)state;
    for (int i = 0; i < 50000; i++) {
        (void)snprintf(text, sizeof text, i % 2 == 0 ? "%.*g" : "%.*f", 1 + i % 23,
                       ldexp(erand48(seed) - 0.5, 66 - i % 151));
        if (!score_read(slice_of_text(text), false, &score) || score != strtod(text, NULL)) fail_msg("%s", text);
        (void)snprintf(text, sizeof text, "%.*f", 5 + i % 19, ldexp(erand48(seed), 3 - i % 20));
        const struct slice field = slice_of_text(text);
        if (!score_read_all(&field, (uint8_t[]){0}, 1, false, &score) || score != strtod(text, NULL))
            fail_msg("%s", text);
        text[(size_t)nrand48(seed) % field.bytes] = i % 2 == 0 ? '/' : ':';
        assert_false(score_read_all(&field, (uint8_t[]){0}, 1, false, &score));
    }
    for (int i = 0; i < 100000; i++) {
        char brief[9] = "";
        double all;
        for (int k = 0; k <= i % 8; k++) brief[k] = "0123456789012345..--+e/:"[nrand48(seed) % 24];
        const struct slice field = slice_of_text(brief);
        const bool is_number = score_read(field, false, &score);
        assert_int_equal(score_read_all(&field, (uint8_t[]){0}, 1, false, &all), is_number);
        if (is_number) assert_memory_equal(&all, &score, sizeof score);
    }
    for (struct slice rest = slice_of_text("nan inf 1e999 . - 1e 0x1 1.2.3 %"); rest.bytes > 0;)
        assert_false(score_read(scan_word(&rest), false, &score));
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_number_belongs_to_the_class_of_its_column),
        cmocka_unit_test(a_number_beside_a_label_has_one_sense_in_a_file),
        cmocka_unit_test(only_judges_vote_and_ids_name_the_rows),
        cmocka_unit_test(two_meanings_are_refused_with_options_that_work),
        cmocka_unit_test(bad_predictions_are_refused_by_line),
        cmocka_unit_test(a_pipe_keeps_the_meaning_of_its_first_row),
        cmocka_unit_test(scores_are_the_doubles_of_strtod),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
