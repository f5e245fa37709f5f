/* The report of `credimus fit`, for people. */
#include <math.h>

#include "base/num.h"
#include "cli/client/client.h"
#include "cli/terminal/screen.h"
#include "labels_cli/fit/fitting.h"
#include "verifier/accuracy.h"

enum { FIT_NAME_COLUMNS_MAX = 32, FIT_BAR_COLUMNS = 20, FIT_PAIRS_SHOWN = 5, FIT_PLOT_COLUMNS = 50 };

static double fit_view_number(const json_t *object, const char *name) {
    return json_number_value(json_object_get(object, name));
}

/* The fields with these names, which end with NULL, each `columns` wide. */
static void fit_view_percents(const json_t *object, int columns, const char *const *names) {
    for (; *names != NULL; names++)
        if (json_is_number(json_object_get(object, *names)))
            (void)printf("%*.1f %%", columns - 2, 100 * fit_view_number(object, *names));
        else
            (void)printf("%*s", columns, "-");
}

static size_t fit_view_name_columns(const json_t *judges) {
    size_t columns = sizeof "JUDGE" - 1;
    for (size_t j = 0; j < json_array_size(judges); j++)
        columns = (size_t)num_max_u64(
            columns, screen_columns(screen_name(reply_text(json_array_get(judges, j), "judge", ""))));
    return num_min_size(columns, FIT_NAME_COLUMNS_MAX);
}

static void fit_view_name(const char *name, size_t columns) {
    (void)printf("  ");
    screen_print_fitted(stdout, screen_name(name), columns);
}

static void fit_view_head(const json_t *report) {
    const json_t *outcomes = json_object_get(report, "outcomes");
    (void)printf("%zu judges and %lld known answers", json_array_size(json_object_get(report, "judges")),
                 reply_whole(report, "known"));
    for (size_t h = 0; h < json_array_size(outcomes); h++)
        (void)printf("%s%lld \"%s\"", h == 0 ? ": " : ", ", reply_whole(json_array_get(outcomes, h), "known"),
                     screen_name(reply_text(json_array_get(outcomes, h), "hypothesis", "")));
    (void)printf(".\n");
    if (reply_whole(report, "left_out") > 0)
        (void)printf("Subjects left out, for want of an answer or of any vote: %lld.\n",
                     reply_whole(report, "left_out"));
}

static void fit_view_judges(const json_t *judges, size_t columns) {
    char bar[SCREEN_BAR_BYTES];
    (void)printf("\nWhat each vote is worth\n  %-*s   VOTES    RIGHT  STRENGTH    SHARE\n", (int)columns, "JUDGE");
    for (size_t j = 0; j < json_array_size(judges); j++) {
        const json_t *judge = json_array_get(judges, j);
        fit_view_name(reply_text(judge, "judge", ""), columns);
        (void)printf("%8lld", reply_whole(judge, "votes"));
        fit_view_percents(judge, 9, (const char *[]){"observed", NULL});
        (void)printf("%10.3f", fit_view_number(judge, "strength"));
        fit_view_percents(judge, 9, (const char *[]){"share", NULL});
        screen_bar(fit_view_number(judge, "share"), FIT_BAR_COLUMNS, bar);
        (void)printf("  %s\n", bar);
    }
}

static void fit_view_errors(const json_t *errors, size_t columns) {
    const json_t *pairs = json_object_get(errors, "pairs");
    if (json_array_size(pairs) == 0) return;
    (void)printf("\nWho errs with whom\n  %*s  BOTH WRONG  BY CHANCE  CORRELATION\n", 2 * (int)columns + 2, "");
    for (size_t i = 0; i < num_min_size(json_array_size(pairs), FIT_PAIRS_SHOWN); i++) {
        const json_t *pair = json_array_get(pairs, i);
        for (size_t j = 0; j < 2; j++)
            fit_view_name(json_string_value(json_array_get(json_object_get(pair, "judges"), j)), columns);
        (void)printf("%12lld%11.0f%13.2f\n", reply_whole(pair, "both_wrong"), fit_view_number(pair, "by_chance"),
                     fit_view_number(pair, "correlation"));
    }
    (void)printf("  Over all pairs the correlation is %.2f, so these judges are worth about %.1f independent ones.\n",
                 fit_view_number(errors, "correlation"), fit_view_number(errors, "independent_judges"));
}

static void fit_view_rules(const json_t *report) {
    static const char *const rules[][2] = {{"jury", "these terms"},
                                           {"majority", "majority"},
                                           {"best_judge", "best single judge"},
                                           {"commonest_answer", "commonest answer"}};
    const json_t *outcomes = json_object_get(report, "outcomes");
    if (reply_whole(report, "folds") > 0)
        (void)printf("\nOn answers that the fit had not seen (%lld-fold cross-validation)\n",
                     reply_whole(report, "folds"));
    else
        (void)printf("\nOn the %lld answers that were held out\n", reply_whole(report, "judged"));
    (void)printf("  %-18s     DECIDED       RIGHT      OF ALL\n", "RULE");
    for (size_t i = 0; i < sizeof rules / sizeof rules[0]; i++) {
        (void)printf("  %-18s", rules[i][1]);
        fit_view_percents(json_object_get(report, rules[i][0]), 12,
                          (const char *[]){"decided", "observed", "right_of_all", NULL});
        (void)putchar('\n');
    }
    for (size_t h = 0; h < json_array_size(outcomes); h++) {
        const json_t *outcome = json_array_get(outcomes, h);
        (void)printf("  Of %lld verdicts for \"%s\", %lld were right.\n", reply_whole(outcome, "verdicts"),
                     screen_name(reply_text(outcome, "hypothesis", "")), reply_whole(outcome, "right"));
    }
    for (size_t h = 0; h < json_array_size(outcomes); h++) {
        const json_t *outcome = json_array_get(outcomes, h);
        (void)printf("  Of %lld known answers \"%s\", %lld were caught.\n", reply_whole(outcome, "judged"),
                     screen_name(reply_text(outcome, "hypothesis", "")), reply_whole(outcome, "right"));
    }
}

static void fit_view_lying(const char *label, const json_t *rule) {
    (void)printf("  %-18s", label);
    fit_view_percents(json_object_get(rule, "minority_lying"), 12,
                      (const char *[]){"decided", "observed", "right_of_all", NULL});
    (void)putchar('\n');
}

/* The price of the default is what the freest terms get right beyond it. */
static void fit_view_minority(const json_t *report) {
    const json_t *minority = json_object_get(report, "minority"), *jury = json_object_get(report, "jury");
    const json_t *unbounded = json_array_get(json_object_get(report, "by_max_share"), 0);
    if (reply_whole(minority, "judges") == 0) return;
    (void)printf("\nIf the strongest %lld of %zu always lied, with %.1f %% of the strength\n",
                 reply_whole(minority, "judges"), json_array_size(json_object_get(report, "judges")),
                 100 * fit_view_number(minority, "share"));
    (void)printf("  %-18s     DECIDED       RIGHT      OF ALL\n", "RULE");
    fit_view_lying("these terms", jury);
    fit_view_lying("majority", json_object_get(report, "majority"));
    fit_view_lying("--max-share 1", unbounded);
    (void)printf(
        "  The cost of limiting shares, if nobody lies: %.1f %% of all are right, and %.1f %% with --max-share 1.\n",
        100 * fit_view_number(jury, "right_of_all"), 100 * fit_view_number(unbounded, "right_of_all"));
}

static void fit_view_worst(const json_t *report) {
    const json_t *variants = json_object_get(report, "by_min_support");
    long long liars = reply_whole(json_object_get(report, "minority"), "judges");
    size_t judges = json_array_size(json_object_get(report, "judges"));
    if (liars == 0) {
        (void)printf("\nWith %zu judges, one liar is a third or more. It takes 4 to withstand one.\n", judges);
        return;
    }
    (void)printf("\nWhat the worst %lld of %zu could do, chosen anew for each subject\n", liars, judges);
    (void)printf("  %-18s          ALL ARE HONEST            WITH LIARS, OF ALL\n", "");
    (void)printf("  %-18s     DECIDED       RIGHT          WRONG   ONLY BY THEM\n", "--min-support");
    for (size_t i = 0; i < json_array_size(variants); i++) {
        const json_t *variant = json_array_get(variants, i);
        long long support = reply_whole(variant, "min_support");
        (void)printf("  %-3lld%-15s", support, support == liars + 1 ? " (auto)" : "");
        fit_view_percents(variant, 12, (const char *[]){"decided", "observed", NULL});
        fit_view_percents(json_object_get(variant, "worst_liars"), 15,
                          (const char *[]){"wrong", "only_by_them", NULL});
        (void)printf("%s\n",
                     support == reply_whole(json_object_get(report, "jury"), "min_support") ? "  these terms" : "");
    }
    (void)printf("  ONLY BY THEM: wrong verdicts that the other judges' votes would not give.\n");
}

static void fit_view_answers(const json_t *outcomes) {
    (void)printf("A verdict carries the record of its own answer, which --min-accuracy judges:\n");
    for (size_t h = 0; h < json_array_size(outcomes); h++) {
        const json_t *outcome = json_array_get(outcomes, h);
        struct measured_accuracy record = {(uint32_t)reply_whole(outcome, "verdicts"),
                                           (uint32_t)reply_whole(outcome, "right")};
        uint32_t thousandths = accuracy_bound(record) / (ACCURACY_ONE / 1000);
        (void)printf("  \"%s\": %u of %u, at least %u.%u %%\n", screen_name(reply_text(outcome, "hypothesis", "")),
                     record.right, record.verdicts, thousandths / 10, thousandths % 10);
    }
}

static long fit_view_column(const json_t *band, const char *name) {
    return lround(fit_view_number(band, name) * FIT_PLOT_COLUMNS);
}

/* A line runs from the lower bound to what was observed. */
static void fit_view_band(const json_t *band, const char *label) {
    long claimed = fit_view_column(band, "claimed"), observed = fit_view_column(band, "observed");
    (void)printf("  %-3s%5lld", label, reply_whole(band, "verdicts"));
    fit_view_percents(band, 10, (const char *[]){"claimed", "observed", NULL});
    (void)printf("  ");
    for (long at = 0; at <= FIT_PLOT_COLUMNS; at++) {
        const char *mark = at >= fit_view_column(band, "at_least") && at < observed ? "─" : "·";
        if (at == claimed) mark = "○";
        if (at == observed) mark = at == claimed ? "◉" : "●";
        (void)fputs(mark, stdout);
    }
    (void)putchar('\n');
}

static void fit_view_calibration(const json_t *report) {
    const json_t *bands = json_object_get(report, "calibration");
    (void)printf("\nClaimed (○) against observed (●), with a line down to its 95 %% bound\n");
    (void)printf("  VERDICTS   CLAIMED  OBSERVED  %-23s%-23s100 %%\n", "0 %", "50 %");
    for (size_t i = 0; i < json_array_size(bands); i++) fit_view_band(json_array_get(bands, i), "");
    fit_view_band(json_object_get(report, "jury"), "all");
}

static void fit_view_variants(const json_t *report, const char *name, const char *field, const char *option) {
    const json_t *variants = json_object_get(report, name);
    (void)printf("  %-12s     DECIDED       RIGHT  SUPPORT 2+   MARGIN 2+\n", option);
    for (size_t i = 0; i < json_array_size(variants); i++) {
        const json_t *variant = json_array_get(variants, i);
        bool is_chosen = fit_view_number(variant, field) == fit_view_number(json_object_get(report, "jury"), field);
        (void)printf("  %-12.3g", fit_view_number(variant, field));
        fit_view_percents(variant, 12,
                          (const char *[]){"decided", "observed", "support_above_1", "margin_above_1", NULL});
        (void)printf("%s\n", is_chosen ? "  these terms" : "");
    }
}

void fitting_print(const json_t *report) {
    char sentence[ACCURACY_SENTENCE_BYTES];
    const json_t *judges = json_object_get(report, "judges"), *jury = json_object_get(report, "jury");
    struct measured_accuracy record = {(uint32_t)reply_whole(jury, "verdicts"), (uint32_t)reply_whole(jury, "right")};
    size_t columns = fit_view_name_columns(judges);
    fit_view_head(report);
    fit_view_judges(judges, columns);
    fit_view_errors(json_object_get(report, "errors"), columns);
    fit_view_rules(report);
    fit_view_minority(report);
    fit_view_worst(report);
    fit_view_calibration(report);
    (void)printf("\nWhat other terms would give\n");
    fit_view_variants(report, "by_max_share", "max_share", "--max-share");
    fit_view_variants(report, "by_decide_at", "decide_at", "--decide-at");
    (void)printf(
        "  SUPPORT 2+: verdicts that hold without any one judge. MARGIN 2+: whatever any one judge votes.\n");
    (void)printf("\n%s\n", accuracy_sentence(record, sentence));
    fit_view_answers(json_object_get(report, "outcomes"));
}
