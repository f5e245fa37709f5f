/* A spot check's figures (figures/figures.h) for programs. credimus-spot-check(1) lists the fields. */
#include "figures/figures.h"

#define FIGURES_JSON_STEPS 1e6

static void figures_json_ratio(struct prose *prose, const char *name, uint32_t part, uint32_t whole) {
    if (whole > 0)
        prose_put(prose, "'%s':%.6f,", name, figures_ratio(part, whole));
    else
        prose_put(prose, "'%s':null,", name);
}

/* Null if it is negative. */
static void figures_json_limit(struct prose *prose, const char *name, double least) {
    if (least >= 0)
        prose_put(prose, "'%s':%.6f,", name, figures_down(least, FIGURES_JSON_STEPS));
    else
        prose_put(prose, "'%s':null,", name);
}

static void figures_json_range(struct prose *prose, const char *name, struct figures_range range) {
    prose_put(prose, "'%s':{'estimate':", name);
    if (range.estimate >= 0)
        prose_put(prose, "%.6f", range.estimate);
    else
        prose_put(prose, "null");
    prose_put(prose, ",'low':%.6f,'high':%.6f}", figures_down(range.low, FIGURES_JSON_STEPS),
              figures_up(range.high, FIGURES_JSON_STEPS));
}

static void figures_json_class(struct prose *prose, const struct figures *figures, uint32_t c) {
    const struct figures_class *class = &figures->classes[c];
    const double least = figures_ratio(class->answers, figures->check->cases);
    struct figures_range share = figures_range_of(&class->share);
    if (share.estimate >= 0 && share.estimate < least) share.estimate = least;
    if (share.low < least) share.low = least;
    if (share.high < least) share.high = least;
    prose_put(prose, "{'name':'%s','verdicts':%d,'labels':%d,", figures->check->votes->classes[c],
              (int)class->verdicts, (int)class->labels);
    figures_json_range(prose, "share", share);
    prose_put(prose, "}");
}

static void figures_json_table(struct prose *prose, const struct figures *figures) {
    const struct credimus_votes *votes = figures->check->votes;
    prose_put(prose, "'table':{'undecided':%d,'no_class':%d,'wrong_at_most':%d,", (int)figures->undecided,
              (int)figures->classless, (int)figures_most_wrong(figures));
    figures_json_limit(prose, "finished_accuracy_at_least", figures_finished_accuracy(figures));
    prose_put(prose, "'recall_confidence':%.1f,'classes':[", figures_recall_confidence(figures));
    for (uint32_t c = 0; c < votes->classes_count; c++) {
        const struct figures_class *class = &figures->classes[c];
        prose_put(prose, "%s{'name':'%s','labels':%d,'by_person':%d,'wrong_at_most':%d,", c > 0 ? "," : "",
                  votes->classes[c], (int)class->labels, (int)class->answers,
                  (int)figures_most_wrong_of(figures, class));
        figures_json_limit(prose, "recall_at_least", figures_least_recall(figures, class));
        figures_json_range(prose, "share", figures_true_share(figures, class));
        prose_put(prose, "}");
    }
    prose_put(prose, "]}");
}

void figures_put_json(struct prose *prose, const struct figures *figures) {
    const struct credimus_votes *votes = figures->check->votes;
    const struct credimus_spot_report *report = figures->table->report;
    const uint32_t wrong = figures_is_refuted(figures) ? figures->verdicts : report->wrong_at_most;
    const uint32_t right = figures->labelled - figures_most_wrong(figures);
    prose_put(prose, "{'cases':%d,'labelled':%d,'unanswered':%d,'reviewed':%d,'corrected':%d,",
              (int)figures->check->cases, (int)figures->labelled, (int)figures->blanks, (int)figures->reviewed,
              (int)figures->corrected);
    figures_json_ratio(prose, "coverage", figures->verdicts, figures->unchecked);
    prose_put(prose, "'error_rate_at_most':%.6f,'accuracy_at_least':%.6f,'confidence':%d,'curve':[",
              figures_up(figures_ratio(wrong, figures->verdicts), FIGURES_JSON_STEPS),
              figures_down(figures_ratio(right, figures->labelled), FIGURES_JSON_STEPS), (int)report->confidence);
    for (uint32_t i = 0; i < figures->points_count; i++)
        prose_put(prose, "%s{'one_in':%d,'decided':%d}", i > 0 ? "," : "", (int)figures->points[i].one_in,
                  (int)figures->points[i].decided);
    prose_put(prose, "],'classes':[");
    for (uint32_t c = 0; c < votes->classes_count; c++) {
        if (c > 0) prose_put(prose, ",");
        figures_json_class(prose, figures, c);
    }
    prose_put(prose, "],'members':[");
    for (uint32_t m = 0; m < votes->members_count; m++) {
        prose_put(prose, "%s{'name':'%s','weight':%.4f,'votes':%d,", m > 0 ? "," : "", figures->table->members[m],
                  figures_weight(figures, m), (int)figures->accuracies[m].cases);
        figures_json_range(prose, "accuracy", figures_range_of(&figures->accuracies[m]));
        prose_put(prose, "}");
    }
    prose_put(prose, "],'warnings':");
    figures_put_warnings(prose, figures);
    prose_put(prose, ",");
    figures_json_table(prose, figures);
    prose_put(prose, "}");
}
