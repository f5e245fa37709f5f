/* The demo's chapters on models: from the members' predictions, past two liars, to a signed table with a bound on its errors.
 *
 * Invariant: the group's draw is random, so these chapters demand only what holds for every sample. All else is printed as it comes. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "cmd/try/demo_digits.h"
#include "home/keys.h"

#define MODELS_CHECKER "m2"
#define MODELS_TRUTH   "truth.csv"
#define MODELS_TABLE   "labels.csv"
#define MODELS_FORGED  "forged-digits.cert"
#define MODELS_PATH    "/v1/topics/" DEMO_JURY "/spot-checks"
/* Every weight starts at 0.3, and is found to within 0.01. That of a member who is never right can only fall. */
#define MODELS_LIAR_WEIGHT_MAX 0.31

enum { MODELS_READER = 3, MODELS_NAME_BYTES = 16, MODELS_TABLE_BYTES = 64 * DIGITS_CASES };

/* The ballots. */

static bool models_all_know_jury(struct demo *demo) {
    bool all = true;
    for (uint32_t i = 0; i < DEMO_MEMBERS && all; i++) {
        json_t *checks = demo_try(demo, i, MODELS_PATH, NULL);
        all = json_object_get(checks, "ended") != NULL;
        json_decref(checks);
    }
    return all;
}

static int models_adopt_jury(struct demo *demo) {
    struct text classes = {0};
    for (uint32_t c = 0; c < DIGITS_CLASSES; c++)
        text_format(&classes, "%s%s", c == 0 ? "--hypotheses=" : ",", digits_names[c]);
    text_put(&classes, "", 1);
    CHECK(!classes.failed);
    int code = demo_adopt(demo, DEMO_JURY,
                          DEMO_WORDS("--kind=jury", "--one-in=20", "--checkers", MODELS_CHECKER, classes.data));
    text_free(&classes);
    return code == COMMAND_DONE ? demo_wait(demo, "all members know the jury", models_all_know_jury) : code;
}

static int models_import(struct demo *demo, const struct demo_digit *digits, uint32_t place) {
    char member[MODELS_NAME_BYTES], file[MODELS_NAME_BYTES];
    struct text text = {0};
    (void)snprintf(member, sizeof member, "m%u", place);
    (void)snprintf(file, sizeof file, "m%u.csv", place);
    digits_put_scores(&text, digits, place);
    int code = demo_write_text(demo, file, &text);
    if (code != COMMAND_DONE) return code;
    const char *const words[DEMO_ARGUMENTS_MAX] = {"import", member, file, "--topic", DEMO_JURY, "--ack", "final"};
    if (place == DEMO_MEMBERS - 1) demo_print_command(demo, words);
    return demo_run_unseen(demo, COMMAND_DONE, words);
}

int demo_tell_ballots(struct demo *demo) {
    demo_say(
        "Real models seldom know their true likelihoods, so this takes a spot check, at an error rate of 1 in 20. "
        "Six members have honest classifiers. m0 and m1 are certain of the most tempting wrong digit. Each submits its scores:");
    struct demo_digit *digits = digits_load();
    struct text truth = {0};
    digits_put_truth(&truth, digits);
    int code = demo_write_text(demo, MODELS_TRUTH, &truth);
    if (code == COMMAND_DONE) code = models_adopt_jury(demo);
    for (uint32_t i = 0; i < DEMO_MEMBERS && code == COMMAND_DONE; i++) code = models_import(demo, digits, i);
    free(digits);
    return code == COMMAND_DONE ? demo_wait(demo, "all members have all ballots", demo_all_are_one) : code;
}

/* The spot check. */

static int models_explain_weights(struct demo *demo) {
    double liars = 0, all = 0;
    json_t *check = demo_try(demo, MODELS_READER, MODELS_PATH "/1", NULL);
    const json_t *members = json_object_get(check, "members");
    for (size_t i = 0; i < json_array_size(members); i++) {
        const double weight = json_number_value(json_object_get(json_array_get(members, i), "weight"));
        liars += i < DEMO_LIARS ? weight : 0;
        all += weight;
    }
    json_decref(check);
    if (all <= 0 || liars > DEMO_LIARS * MODELS_LIAR_WEIGHT_MAX)
        return demo_fail(demo, "the liars should have lost weight, but have %.2f of %.2f", liars, all);
    demo_say("All signatures count alike, but in the verdicts the two liars have %.0f %% of the models' weight.",
             100 * liars / all);
    return COMMAND_DONE;
}

int demo_tell_spot_check(struct demo *demo) {
    demo_say("No member can choose the sample. A person at " MODELS_CHECKER " would label it; here a file does. "
             "Half of the sample weighs the models, and the other half shows how sure they must be for a verdict.");
    const char *const check[DEMO_ARGUMENTS_MAX] = {"spot-check", MODELS_CHECKER, "--topic",   DEMO_JURY,
                                                   "--draw",     "200",          "--answers", MODELS_TRUTH,
                                                   "-o",         MODELS_TABLE};
    demo_print_command(demo, check);
    int code = demo_run_unseen(demo, COMMAND_DONE, check);
    if (code == COMMAND_DONE) code = demo_wait(demo, "all members have the table", demo_all_are_one);
    if (code == COMMAND_DONE)
        code = demo_run_unseen(demo, COMMAND_DONE,
                               DEMO_WORDS("certificate", "m3", "--topic", DEMO_JURY, "--spot-check", "last",
                                          "--ballots", "-o", DEMO_DIGITS));
    if (code != COMMAND_DONE) return code;
    demo_say("The members sign the table. Anybody can verify it offline, with their public keys in " GENESIS_FILE
             ":");
    code = demo_run_abridged(
        demo,
        (const char *const[]){"OK", "At most", "That holds", "With 95", "MEMBER", "m", "It has", "signed", NULL},
        DEMO_WORDS("verify", DEMO_DIGITS, "--genesis", GENESIS_FILE, "--topic", DEMO_JURY, "--spot-check"));
    return code == COMMAND_DONE ? models_explain_weights(demo) : code;
}

/* The truth. */

struct models_tally {
    uint32_t right, wrong, undecided;
};

/* Counts an unchecked case for the group's table, in which each row is SUBJECT,STATUS,OUTCOME,... and for the average. */
static bool models_count(const char *table, const struct demo_digit *digit, struct models_tally *ours,
                         struct models_tally *average) {
    char start[DIGITS_ID_BYTES + 2], status[MODELS_NAME_BYTES], outcome[MODELS_NAME_BYTES] = "";
    (void)snprintf(start, sizeof start, "\n%.*s,", DIGITS_ID_BYTES - 1, digit->id);
    const char *row = strstr(table, start);
    if (row == NULL || sscanf(row + strlen(start), "%15[a-z],%15[a-z]", status, outcome) < 1) return false;
    if (strcmp(status, "checked") == 0) return true;
    const bool is_decided = strcmp(status, "decided") == 0,
               is_right = strcmp(outcome, digits_names[digit->truth]) == 0;
    ++*(!is_decided ? &ours->undecided : is_right ? &ours->right : &ours->wrong);
    ++*(digits_average(digit) == digit->truth ? &average->right : &average->wrong);
    return true;
}

static void models_print_tally(const char *method, struct models_tally tally) {
    (void)printf("    %-28s%5u%7u%11u%10.1f %%\n", method, tally.right, tally.wrong, tally.undecided,
                 100.0 * tally.wrong / (tally.right + tally.wrong + tally.undecided));
}

static int models_compare(struct demo *demo, const char *table) {
    struct models_tally ours = {0}, average = {0};
    struct demo_digit *digits = digits_load();
    uint32_t counted = 0;
    while (counted < DIGITS_CASES && models_count(table, &digits[counted], &ours, &average)) counted++;
    free(digits);
    if (counted < DIGITS_CASES) return demo_fail(demo, "the table should have every case, but lacks some");
    (void)printf("    %-28sRIGHT  WRONG  UNDECIDED  ERROR RATE\n", "");
    models_print_tally("the signed table", ours);
    models_print_tally("averaging the eight scores", average);
    return COMMAND_DONE;
}

int demo_tell_errors(struct demo *demo) {
    char path[CONFIG_PATH_BYTES];
    struct config_detail detail;
    size_t bytes;
    demo_say("The demo knows the true digits of the 400 unchecked cases too. The figures vary with the draw. "
             "The promised 5 %% is an average over all draws, so a single table can exceed it.");
    char *table = calloc(1, MODELS_TABLE_BYTES);
    CHECK(table != NULL);
    MUST(config_path(demo->directory, MODELS_TABLE, path, sizeof path));
    int code = file_read(path, false, table, MODELS_TABLE_BYTES - 1, &bytes, &detail) == STATUS_OK
                   ? models_compare(demo, table)
                   : demo_fail(demo, "%s", detail.text);
    free(table);
    return code;
}

/* The forgery. */

/* Gives the first row that has a class the next one. A row is SUBJECT, NUMBER, STATUS and the class's index, between tabs. */
static int models_forge(struct demo *demo, struct reply *certificate) {
    char *at = strstr(certificate->text, "\tdecided\t");
    if (at == NULL) at = strstr(certificate->text, "\tchecked\t");
    if (at == NULL) return demo_fail(demo, "the certificate should have rows, but has none");
    at = strchr(at + 1, '\t') + 1;
    const uint32_t real = (uint32_t)(*at - '0'), forged = (real + 1) % DIGITS_CLASSES;
    if (real >= DIGITS_CLASSES) return demo_fail(demo, "a row of the certificate should have a digit, but has none");
    *at = (char)('0' + forged);
    demo_say("The liars pass on a copy of the table in which they have changed a label from %s to %s.",
             digits_names[real], digits_names[forged]);
    return demo_write_file(demo, MODELS_FORGED, slice_of(certificate->text, certificate->bytes));
}

int demo_tell_forged_table(struct demo *demo) {
    struct reply reply;
    int code = demo_call(demo, MODELS_READER, MODELS_PATH "/1/certificate", NULL, &reply);
    if (code != COMMAND_DONE) return code;
    code = models_forge(demo, &reply);
    reply_free(&reply);
    if (code != COMMAND_DONE) return code;
    return demo_run(
        demo, COMMAND_REFUSED,
        DEMO_WORDS("verify", MODELS_FORGED, "--genesis", GENESIS_FILE, "--topic", DEMO_JURY, "--spot-check"));
}
