/* The report on a calibrated jury (labels_cli/fit/fit_odds.h), for people. */
#include "belief/questions/promise_words.h"
#include "cli/client/client.h"
#include "cli/terminal/screen.h"
#include "labels_cli/fit/fit_odds.h"

enum { ODDS_NAME_COLUMNS = 18 };

static void odds_view_name(const json_t *row, const char *field) {
    (void)printf("  ");
    screen_print_fitted(stdout, screen_name(reply_text(row, field, "")), ODDS_NAME_COLUMNS);
    (void)printf("%8lld", reply_whole(row, "cases"));
}

static void odds_view_share(const json_t *row, const char *field) {
    const double cases = (double)reply_whole(row, "cases");
    if (cases > 0)
        (void)printf("%8.1f %%", 100 * (double)reply_whole(row, field) / cases);
    else
        (void)printf("%10s", "-");
}

/* Predictions. */

static void odds_view_score_head(const json_t *report, const char *first, const char *second) {
    const long long liars = reply_whole(report, "liars");
    if (liars > 0)
        (void)printf("%*s      ALL ARE HONEST     THE WORST %lld LIE%s\n", ODDS_NAME_COLUMNS + 10, "", liars,
                     liars == 1 ? "S" : "");
    (void)printf("  %-10s%*s   DECIDED     WRONG%s\n", first, ODDS_NAME_COLUMNS - 2, second,
                 liars > 0 ? "     RIGHT     WRONG" : "");
}

static void odds_view_score(const json_t *report, const json_t *row, const char *ending) {
    static const char *const fields[] = {"decided", "wrong", "right_with_liars", "wrong_with_liars"};
    const json_t *measured = reply_whole(report, "shared") > 0 ? row : NULL;
    for (size_t i = 0; i < (reply_whole(report, "liars") > 0 ? 4u : 2u); i++) odds_view_share(measured, fields[i]);
    (void)puts(ending);
}

static void odds_view_choices(const json_t *report, const json_t *judges, const json_t *rows) {
    const long long one_in = reply_whole(report, "one_in");
    const bool is_by_class = json_is_true(json_object_get(report, "by_class"));
    const json_t *classes = NULL;
    bool is_exhaustive = true;
    (void)printf("\nHow often each is sure enough to count, at 1 in %lld\n  %-*s   CASES     RIGHT      SURE\n",
                 one_in, ODDS_NAME_COLUMNS, "MODEL");
    for (size_t j = 0; j < json_array_size(judges); j++) {
        odds_view_name(json_array_get(judges, j), "judge");
        odds_view_share(json_array_get(judges, j), "right");
        odds_view_share(json_array_get(judges, j), "sure");
        (void)putchar('\n');
    }
    (void)printf("\nWhat the odds would decide, of all cases; each is judged without its own answer\n");
    odds_view_score_head(report, "--one-in", is_by_class ? "NEEDED A CLASS" : "ANSWERS NEEDED");
    for (size_t i = 0; i < json_array_size(rows); i++) {
        const json_t *row = json_array_get(rows, i);
        const bool is_own = reply_whole(row, "one_in") == one_in;
        (void)printf("  %-*lld%8lld", ODDS_NAME_COLUMNS, reply_whole(row, "one_in"),
                     reply_whole(row, "known_needed"));
        odds_view_score(report, row, is_own ? "  these odds" : "");
        if (is_own) classes = json_object_get(row, "classes");
        is_exhaustive &= json_is_true(json_object_get(row, "exhaustive"));
    }
    (void)printf("\nWithin each true class, at 1 in %lld%s\n", one_in,
                 is_by_class ? "" : "; only --by-class bounds these");
    odds_view_score_head(report, "CLASS", "CASES");
    for (size_t h = 0; h < json_array_size(classes); h++) {
        odds_view_name(json_array_get(classes, h), "class");
        odds_view_score(report, json_array_get(classes, h), "");
    }
    (void)puts("\n" PROMISE_CASES_ASSUMPTION);
    if (!is_exhaustive)
        (void)printf("\nThere are too many sets of liars to try all, so others may do a little more harm.\n");
}

/* Ballots. */

static bool odds_view_finds(const json_t *row, const char *finding) {
    return strcmp(reply_text(json_object_get(row, "check"), "finding", ""), finding) == 0;
}

/* Ends a row. Returns whether its claim is broken. */
static bool odds_view_check(const json_t *row) {
    const json_t *check = json_object_get(row, "check");
    const bool is_broken = odds_view_finds(row, "broken");
    (void)printf("%9lld%9lld%9lld  %s", reply_whole(check, "odds"), reply_whole(check, "wrong"),
                 reply_whole(check, "allowed"), is_broken ? "BROKEN" : reply_text(check, "finding", ""));
    if (json_is_string(json_object_get(check, "class")))
        (void)printf(", in \"%s\"", screen_name(reply_text(check, "class", "")));
    else if (reply_whole(check, "cases") > reply_whole(row, "cases"))
        (void)printf(", in the %lld rows of its time", reply_whole(check, "cases"));
    (void)putchar('\n');
    return is_broken;
}

static void odds_view_end(const char *word, const json_t *one) {
    char subject[SUBJECT_BYTES_MAX + 1];
    const char *time = reply_text(one, "time", "");
    (void)printf("  %-4s case %lld, \"%s\"%s%s\n", word, reply_whole(one, "number"),
                 screen_cleaned(reply_text(one, "subject", ""), subject, sizeof subject),
                 time[0] != '\0' ? ", sealed at " : "", time);
}

static void odds_view_stretch(const json_t *stretch) {
    const json_t *check = json_object_get(stretch, "check");
    if (reply_whole(check, "wrong") < 2) return;
    (void)printf("\nThe worst stretch at 1 in %lld has %lld wrong of %lld: %s\n", reply_whole(check, "odds"),
                 reply_whole(check, "wrong"), reply_whole(check, "cases"),
                 odds_view_finds(stretch, "broken")
                     ? "TOO MANY FOR CHANCE. Something drifted, or hard cases were sealed together"
                     : "some such run is to be expected");
    odds_view_end("from", json_object_get(stretch, "first"));
    odds_view_end("to", json_object_get(stretch, "last"));
}

static void odds_view_checks(const json_t *judges, const json_t *rows) {
    bool has_bad_member = false, is_unclear = false, is_unlucky = false, is_broken = false, is_partial = false;
    if (json_array_size(judges) == 0)
        (void)puts("To check the members too, save tables with --ballots.");
    else
        (void)printf(
            "\nEach member's odds, where they fare worst\n  %-*s   CASES     RIGHT     ODDS    WRONG  ALLOWED\n",
            ODDS_NAME_COLUMNS, "MEMBER");
    for (size_t j = 0; j < json_array_size(judges); j++) {
        odds_view_name(json_array_get(judges, j), "judge");
        odds_view_share(json_array_get(judges, j), "right");
        has_bad_member |= odds_view_check(json_array_get(judges, j));
        is_unclear |= odds_view_finds(json_array_get(judges, j), "unclear");
        is_unlucky |= odds_view_finds(json_array_get(judges, j), "within chance");
    }
    (void)printf("\nThe group's bound\n  %*s   CASES   DECIDED     1 IN    WRONG  ALLOWED\n", ODDS_NAME_COLUMNS, "");
    for (size_t i = 0; i < json_array_size(rows); i++) {
        odds_view_name(json_array_get(rows, i), "");
        odds_view_share(json_array_get(rows, i), "decided");
        is_broken |= odds_view_check(json_array_get(rows, i));
        is_partial |= odds_view_finds(json_array_get(rows, i), "unclear");
    }
    for (size_t i = 0; i < json_array_size(rows); i++)
        odds_view_stretch(json_object_get(json_array_get(rows, i), "worst_stretch"));
    if (is_partial)
        (void)puts("\nThe bound is unclear because cases or answers are lacking. The warnings say which.");
    if (is_unclear)
        (void)puts(
            "\nUnclear odds fail in these rows, but liars could have picked the rows. Give this table with its count, once its open cases are sealed, and the table that you saved before it.");
    if (has_bad_member)
        (void)printf(
            "\nBroken odds mean drift, a faulty model or a liar. Ask that member to check its columns and renew its known answers.\n");
    if (is_broken && is_unlucky)
        (void)puts(
            "\nFor a member, chance includes bad luck with its known answers. That lasts until it renews them.");
    if (is_broken)
        (void)printf(
            "\nThe bound did not hold in these rows, unless these answers were picked for being hard. Don't rely on it until the members' odds are kept.\n");
}

void fit_odds_print(const json_t *report) {
    const json_t *judges = json_object_get(report, "judges"), *rows = json_object_get(report, "odds");
    const json_t *sealed = json_object_get(report, "sealed");
    const bool is_ballots = strcmp(reply_text(report, "input", ""), "ballots") == 0;
    if (sealed != NULL)
        (void)printf("%lld %s, and %lld with known answers.\n", reply_whole(sealed, "count"),
                     json_is_true(json_object_get(sealed, "certified")) ? "certified cases"
                                                                        : "sealed cases, by one member's word",
                     reply_whole(report, "shared"));
    else
        (void)printf("A jury of %zu, and %lld cases with known answers.\n", json_array_size(judges),
                     reply_whole(json_array_get(rows, 0), "cases"));
    if (is_ballots && sealed == NULL)
        (void)puts(
            "These ballots lack the jury's verdicts, so they are decided again. That is right only if no member or term changed.");
    if (is_ballots)
        odds_view_checks(judges, rows);
    else
        odds_view_choices(report, judges, rows);
}
