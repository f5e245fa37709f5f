#include "cmd/rounds/case_view.h"

#include <stdio.h>

#include "base/num.h"
#include "belief/questions/promise_words.h"
#include "cli/client/client.h"
#include "cli/terminal/screen.h"
#include "wire/terms.h"

enum { CASE_VIEW_NAME_COLUMNS = 20, CASE_VIEW_TEXT_BYTES = 512 };

static void case_view_print_bound(const json_t *jury) {
    char sentence[PROMISE_SENTENCE_BYTES];
    uint32_t members = (uint32_t)num_min_u64((uint64_t)reply_whole(jury, "members"), MEMBERS_MAX);
    (void)printf("  %s\n", promise_of_cases((uint32_t)reply_whole(jury, "one_in"),
                                            json_is_true(json_object_get(jury, "by_class")), members, sentence));
}

void case_view_print_promise(const json_t *jury) {
    case_view_print_bound(jury);
    (void)puts("  " PROMISE_CASES_ASSUMPTION);
}

void case_view_print_terms(const json_t *terms, bool has_checkers) {
    case_view_print_bound(terms);
    (void)puts(
        has_checkers
            ? "  A spot check keeps that bound by a random sample that a person labels, even if cases drift.\n"
              "  A verdict comes before the check only if members calibrate their models on labelled cases.\n"
              "  Such a verdict assumes that new cases are like those."
            : "  Each member calibrates its model on labelled cases, and the bound assumes that new cases are like those.");
}

const char *case_view_voter(const json_t *ballot, char buffer[CASE_VIEW_PLACE_BYTES]) {
    const char *name = reply_text(ballot, "name", "");
    if (name[0] != '\0') return name;
    (void)snprintf(buffer, CASE_VIEW_PLACE_BYTES, "place %lld", reply_whole(ballot, "member"));
    return buffer;
}

void case_view_print_ballot(const json_t *ballot) {
    char text[CASE_VIEW_TEXT_BYTES];
    const char *vote = reply_text(ballot, "vote", NULL);
    (void)fputs("    ", stdout);
    screen_print_cell(stdout, screen_name(case_view_voter(ballot, text)), CASE_VIEW_NAME_COLUMNS);
    if (vote == NULL)
        (void)puts(json_is_false(json_object_get(ballot, "cast")) ? "  had cast no ballot" : "  abstains");
    else
        (void)printf("  %s, with odds of %lld\n", screen_cleaned(vote, text, sizeof text),
                     reply_whole(ballot, "odds"));
}

void case_view_print(const json_t *belief) {
    const json_t *jury = json_object_get(belief, "jury"), *ballots = json_object_get(belief, "ballots");
    if (strcmp(reply_text(belief, "status", ""), "open") == 0)
        (void)puts("  The case is still open, and has no verdict yet.");
    else if (reply_whole(jury, "odds") == 0)
        (void)puts("  No majority backs one answer with any odds.");
    else
        (void)printf("  Its ballots reach odds of %lld, and a verdict takes %lld.\n", reply_whole(jury, "odds"),
                     reply_whole(jury, "one_in"));
    for (size_t i = 0; i < json_array_size(ballots); i++) case_view_print_ballot(json_array_get(ballots, i));
    case_view_print_promise(jury);
}

void case_view_add_last_checks(struct client *client, json_t *juries) {
    char path[CASE_VIEW_TEXT_BYTES];
    for (size_t i = 0; i < json_array_size(juries); i++) {
        json_t *jury = json_array_get(juries, i);
        const char *topic = reply_text(jury, "topic", "");
        const long long number = reply_whole(json_object_get(jury, "spot_checks"), "last_final");
        if (number <= 0 || !topic_name_valid(slice_of_text(topic))) continue;
        (void)snprintf(path, sizeof path, "/v1/topics/%s/spot-checks/%lld", topic, number);
        (void)json_object_set_new(jury, "last_check", client_peek(client, path));
    }
}

static void case_view_print_checks(const json_t *jury) {
    const json_t *checks = json_object_get(jury, "spot_checks"), *last = json_object_get(jury, "last_check");
    const char *finding = reply_text(checks, "finding", "lapsed");
    if (checks == NULL) return;
    if (json_object_get(last, "decided") != NULL)
        (void)printf(
            "  spot check %lld has signed %lld verdicts; %lld cases were labelled as its sample, and %lld are undecided\n",
            reply_whole(last, "number"), reply_whole(last, "decided"), reply_whole(last, "size"),
            reply_whole(last, "undecided"));
    (void)printf("  spot checks: %lld ended, %lld of them without a table%s; %lld cases await the next\n",
                 reply_whole(checks, "ended"), reply_whole(checks, "lapsed"),
                 reply_whole(checks, "open") > 0 ? ", and one is open" : "", reply_whole(checks, "unchecked"));
    if (reply_whole(jury, "decided") > 0 && strcmp(finding, "lapsed") != 0)
        (void)printf("  the last one calls the bound on immediate verdicts %s\n", screen_name(finding));
}

void case_view_print_jury(const json_t *jury) {
    const bool has_checkers = json_object_get(jury, "spot_checks") != NULL;
    (void)printf("jury %s: ", screen_name(reply_text(jury, "topic", "?")));
    if (has_checkers && reply_whole(jury, "decided") == 0)
        (void)printf("%lld cases, which get their verdicts from spot checks, ", reply_whole(jury, "sealed"));
    else
        (void)printf("%lld of %lld cases %s, ", reply_whole(jury, "decided"), reply_whole(jury, "sealed"),
                     has_checkers ? "have an immediate verdict, before any spot check" : "decided");
    if (reply_whole(jury, "one_in") > 0)
        (void)printf("at 1 in %lld%s\n", reply_whole(jury, "one_in"),
                     json_is_true(json_object_get(jury, "by_class")) ? " by class" : "");
    else
        (void)puts("with no bound on wrong verdicts");
    if (reply_whole(jury, "pending") > 0 || reply_whole(jury, "lapsed") > 0)
        (void)printf("  in no table: %lld pending (%lld of them stalled), %lld lapsed\n",
                     reply_whole(jury, "pending"), reply_whole(jury, "stalled"), reply_whole(jury, "lapsed"));
    if (reply_whole(jury, "inquorate") > 0)
        (void)printf("  ended without a quorum: %lld\n", reply_whole(jury, "inquorate"));
    case_view_print_checks(jury);
}

/* How often it was right on the sample of the jury's last check. */
static void case_view_print_accuracy(const json_t *juror, const json_t *checked) {
    for (size_t i = 0; i < json_array_size(checked); i++) {
        const json_t *one = json_array_get(checked, i);
        if (strcmp(reply_text(one, "name", ""), reply_text(juror, "name", "?")) == 0 && reply_whole(one, "votes") > 0)
            (void)printf("  right in %lld of %lld", reply_whole(one, "right"), reply_whole(one, "votes"));
    }
}

static void case_view_print_juror(const json_t *juror, const json_t *checked) {
    char text[CASE_VIEW_TEXT_BYTES];
    const char *detail = reply_text(juror, "detail", NULL);
    screen_print_cell(stdout, screen_name(reply_text(juror, "name", "?")), CASE_VIEW_NAME_COLUMNS);
    (void)printf("  %10lld  %10lld  %12lld", reply_whole(juror, "answered"), reply_whole(juror, "missed"),
                 reply_whole(juror, "contradicted"));
    case_view_print_accuracy(juror, checked);
    if (reply_whole(juror, "stalled") > 0) (void)printf("  awaited in %lld stalled", reply_whole(juror, "stalled"));
    if (detail != NULL) (void)printf("  WARNING: %s", screen_cleaned(detail, text, sizeof text));
    (void)putchar('\n');
}

void case_view_print_jurors(const json_t *juries) {
    for (size_t i = 0; i < json_array_size(juries); i++) {
        const json_t *jury = json_array_get(juries, i), *jurors = json_object_get(jury, "members");
        (void)putchar('\n');
        case_view_print_jury(jury);
        const json_t *checked = json_object_get(json_object_get(jury, "last_check"), "members");
        (void)printf("%-*s  %10s  %10s  %12s%s\n", CASE_VIEW_NAME_COLUMNS, "MEMBER", "ANSWERED", "MISSED",
                     "CONTRADICTED", checked != NULL ? "  IN THE LAST SAMPLE" : "");
        for (size_t m = 0; m < json_array_size(jurors); m++)
            case_view_print_juror(json_array_get(jurors, m), checked);
    }
    if (json_array_size(juries) > 0)
        (void)puts(
            "ANSWERED and MISSED count the cases on which a member has voted in time, and has not.\n"
            "CONTRADICTED counts its votes against the verdicts that a jury gives at once, before any spot check.");
}
