/* A spot check's reports (labels_cli/spot/outputs/spot_report.c) for people, each on one screen. */
#include <math.h>

#include "cli/terminal/screen.h"
#include "labels_cli/spot/outputs/spot_outputs.h"

/* Of a crowd, only the heaviest and the lightest members are shown. */
enum { SPOT_VIEW_ENDS = 5, SPOT_VIEW_NAME_COLUMNS = 28, SPOT_VIEW_COLUMNS = 80 };

static double spot_view_percent(long long part, long long whole) {
    return whole > 0 ? 100.0 * (double)part / (double)whole : 0;
}

static void spot_view_classes(FILE *out, const json_t *report) {
    const json_t *classes = json_object_get(report, "classes");
    for (size_t c = 0; c < json_array_size(classes); c++)
        (void)fprintf(out, "%s %s", c > 0 ? "," : "", screen_name(json_string_value(json_array_get(classes, c))));
}

static void spot_view_abstentions(FILE *out, json_t *words) {
    const char *word, *lead = "\nThese words abstain, and are no classes:";
    const json_t *count;
    json_object_foreach(words, word, count) {
        (void)fprintf(out, "%s \"%s\" (%lld)", lead, screen_name(word), json_integer_value(count));
        lead = ",";
    }
}

void spot_view_outlook(FILE *out, const json_t *report) {
    const json_t *reach = json_object_get(report, "reach"), *check = json_object_get(report, "spot_check");
    if (json_object_get(check, "lapses") != NULL)
        (void)fprintf(out, "Spot check %lld is open. It lapses unless it is final by %s.\n",
                      reply_whole(check, "number"), screen_name(reply_text(check, "lapses", "")));
    (void)fprintf(out, "%lld of %lld cases drawn.\nThis sample can reach 1 in %lld at best",
                  reply_whole(report, "drawn"), reply_whole(report, "cases"), reply_whole(reach, "on_average"));
    if (check == NULL && reply_whole(reach, "with_confidence") > 1 &&
        reply_whole(report, "drawn") < reply_whole(report, "cases"))
        (void)fprintf(out, ", or 1 in %lld with --confidence %lld", reply_whole(reach, "with_confidence"),
                      reply_whole(reach, "confidence"));
    if (json_object_get(report, "backed") != NULL)
        (void)fprintf(out, ".\nIn %lld cases, enough members agree to allow a verdict",
                      reply_whole(report, "backed"));
    (void)fputs(".\nThe classes are:", out);
    spot_view_classes(out, report);
    spot_view_abstentions(out, json_object_get(report, "abstentions"));
    (void)fputc('\n', out);
}

void spot_view_draw(FILE *out, const json_t *report) {
    spot_view_outlook(out, report);
    (void)fprintf(out, "\nFill in the column \"truth\" of %s, with a class in every row.",
                  screen_name(reply_text(report, "sample", "")));
    (void)fprintf(out, "\nThen run:\n  %s\n", reply_text(report, "next", ""));
}

static void spot_view_promise(FILE *out, const json_t *report) {
    const json_t *limit = json_object_get(report, "upper_limit"), *table = json_object_get(report, "table");
    const long long wrong = reply_whole(table, "wrong_at_most"), undecided = reply_whole(report, "undecided");
    const long long unchecked = reply_whole(report, "cases") - reply_whole(report, "checked");
    if (unchecked == 0) return;
    (void)fprintf(out, "\nAt most 1 in %lld of the unchecked cases%s gets a wrong verdict, ",
                  reply_whole(report, "one_in"),
                  json_is_true(json_object_get(report, "by_class")) ? " of each class" : "");
    if (reply_whole(report, "confidence") > 0)
        (void)fprintf(out, "in %lld of 100 draws.\n", reply_whole(report, "confidence"));
    else
        (void)fputs("on average.\n", out);
    (void)fprintf(out, "In this table, at most %lld do (%.1f %%), with %lld %% confidence.\n", wrong,
                  ceil(spot_view_percent(10 * wrong, unchecked)) / 10, reply_whole(limit, "confidence"));
    if (json_object_get(report, "spot_check") == NULL)
        (void)fputs("Both hold whatever the members voted, if you drew once and answered rightly.\n", out);
    (void)fprintf(out, "%s at least %.1f %% of all labels are right.\n",
                  undecided > 0 ? "Once the undecided cases are answered," : "So",
                  100 * figures_down(json_number_value(json_object_get(table, "finished_accuracy_at_least")), 1000));
}

static void spot_view_members(FILE *out, const json_t *members) {
    const size_t count = json_array_size(members), shown = 2 * (size_t)SPOT_VIEW_ENDS;
    (void)fprintf(out, "\n  %-*s  WEIGHT   VOTES    RIGHT\n", SPOT_VIEW_NAME_COLUMNS, "MEMBER");
    for (size_t m = 0; m < count; m++) {
        if (m == SPOT_VIEW_ENDS && count > shown + 1) {
            (void)fprintf(out, "  ... and %zu more, which --json lists\n", count - shown);
            m = count - SPOT_VIEW_ENDS;
        }
        const json_t *member = json_array_get(members, m);
        (void)fputs("  ", out);
        screen_print_fitted(out, screen_name(reply_text(member, "member", "")), SPOT_VIEW_NAME_COLUMNS);
        if (reply_whole(member, "votes") == 0)
            (void)fprintf(out, "%8s%8d", "-", 0);
        else
            (void)fprintf(out, "%8.2f%8lld%7.1f %%", json_number_value(json_object_get(member, "weight")),
                          reply_whole(member, "votes"),
                          spot_view_percent(reply_whole(member, "right"), reply_whole(member, "votes")));
        (void)fputc('\n', out);
    }
}

static void spot_view_counts(FILE *out, const json_t *report) {
    const long long blank = (long long)json_array_size(json_object_get(report, "blank"));
    const long long classless = reply_whole(json_object_get(report, "table"), "no_class");
    (void)fprintf(out, "%lld cases: %lld checked, ", reply_whole(report, "cases"),
                  reply_whole(report, "checked") - blank);
    if (blank > 0) (void)fprintf(out, "%lld blank, ", blank);
    (void)fprintf(out, "%lld decided, ", reply_whole(report, "decided"));
    if (reply_whole(report, "reviewed") > 0) (void)fprintf(out, "%lld reviewed, ", reply_whole(report, "reviewed"));
    (void)fprintf(out, "%lld undecided\n", reply_whole(report, "undecided"));
    if (classless > 0) (void)fprintf(out, "Reviewed cases that fit no class, and have no label: %lld.\n", classless);
    if (blank == 0) return;
    /* A group's checker leaves blank what fits no class, and can't add to its answers. */
    (void)fprintf(out, "%s blanks count as mistakes, so fewer cases are decided.\n",
                  json_object_get(report, "spot_check") != NULL ? "The sample's" : "The sample is unfinished. Its");
}

void spot_view_verdicts(FILE *out, const json_t *report) {
    const json_t *reasons = json_object_get(report, "reasons"), *jury = json_object_get(report, "jury");
    spot_view_counts(out, report);
    spot_view_promise(out, report);
    const json_t *remarks = json_object_get(report, "remarks");
    for (size_t i = 0; i < json_array_size(remarks); i++) {
        (void)fputc('\n', out);
        screen_print_wrapped(out, json_string_value(json_array_get(remarks, i)), 0, SPOT_VIEW_COLUMNS);
    }
    if (jury != NULL) spot_view_jury(out, jury);
    spot_view_members(out, json_object_get(report, "members"));
    for (size_t i = 0; i < json_array_size(reasons); i++) {
        (void)fputs(i == 0 ? "\nWhy most cases are undecided:\n- " : "- ", out);
        screen_print_wrapped(out, json_string_value(json_array_get(reasons, i)), 2, SPOT_VIEW_COLUMNS);
    }
    (void)fprintf(out, "\nThe draw's seed was %s.\n", reply_text(report, "seed", ""));
    if (json_object_get(report, "to_review") != NULL && reply_whole(report, "undecided") > 0)
        (void)fprintf(
            out,
            "\nTo finish the table, fill in the column \"truth\" of %s.\nThen run this again, with --reviewed in place of --to-review.\n",
            screen_name(reply_text(report, "to_review", "")));
}
