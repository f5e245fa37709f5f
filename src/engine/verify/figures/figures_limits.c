/* Limits for a spot check's table as it now is, with all reviews (figures/figures.h). The sample's second half has set the threshold, so it
 * has about the same number of wrong verdicts in every draw, and an estimate from it would fall as the table gets worse. The first half has
 * set the weights, and flatters them. So all that is said here of wrong labels follows from the report's one limit on their number. */
#include "figures/figures.h"

static uint32_t figures_fewer(uint32_t a, uint32_t b) { return a < b ? a : b; }

static double figures_clamp(double value, double low, double high) {
    return value < low ? low : value > high ? high : value;
}

static uint32_t figures_open(const struct figures *figures) { return figures->undecided + figures->blanks; }

bool figures_is_refuted(const struct figures *figures) {
    return figures->corrected > figures->table->report->wrong_at_most;
}

/* Corrections are not taken off: the more a person has found, the more there are likely to be left. */
uint32_t figures_most_wrong(const struct figures *figures) {
    if (figures_is_refuted(figures)) return figures->decided;
    return figures_fewer(figures->table->report->wrong_at_most, figures->decided);
}

double figures_finished_accuracy(const struct figures *figures) {
    const uint32_t labels = figures->labelled + figures->undecided;
    return figures_ratio(labels - figures_most_wrong(figures), labels);
}

uint32_t figures_most_wrong_of(const struct figures *figures, const struct figures_class *class) {
    return figures_fewer(figures_most_wrong(figures), class->labels - class->answers);
}

/* How many of its cases can have another class as their label. */
static uint32_t figures_most_missed(const struct figures *figures, const struct figures_class *class) {
    return figures_fewer(figures_most_wrong(figures), figures->decided - (class->labels - class->answers));
}

static double figures_shortfall(const struct figures *figures, const struct figures_class *class) {
    const double expected = figures_expected(figures, class);
    return expected > class->labels ? expected - class->labels : 0;
}

/* The cases without a label go to the classes that have fewer labels than the sample suggests. */
static double figures_awaited(const struct figures *figures, const struct figures_class *class) {
    double all = 0;
    for (uint32_t c = 0; c < figures->check->votes->classes_count; c++)
        all += figures_shortfall(figures, &figures->classes[c]);
    return all > 0 ? figures_open(figures) * figures_shortfall(figures, class) / all : 0;
}

/* Counting labels is precise, but off where the verdicts err in one direction. The sample is fair, but noisy. So the count moves towards the
 * sample as far as their difference exceeds chance, in the manner of James and Stein. */
static double figures_estimate_cases(const struct figures *figures, const struct figures_class *class) {
    const double cases = figures->check->cases, drawn = figures->check->size,
                 expected = figures_expected(figures, class);
    const double counted = class->labels + figures_awaited(figures, class), gap = expected - counted;
    const double mean = (expected + counted) / 2;
    const double noise = 2 * mean * (cases - mean) / drawn * (1 - drawn / cases);
    return figures_clamp(gap * gap > noise && gap * gap > 0 ? expected - noise / gap : counted,
                         class->labels - figures_most_wrong_of(figures, class),
                         class->labels + figures_most_missed(figures, class) + figures_open(figures));
}

/* The sample's interval, less what people's answers rule out. If they rule out all of it, the limit on wrong labels gives another. */
struct figures_range figures_true_share(const struct figures *figures, const struct figures_class *class) {
    const uint32_t cases = figures->check->cases, open = figures_open(figures);
    const double least = figures_ratio(class->answers, cases),
                 most = figures_ratio(class->answers + figures->decided + open, cases);
    struct figures_range range = {.low = figures_clamp(class->share.low, least, most),
                                  .high = figures_clamp(class->share.high, least, most)};
    if (class->share.high < least || class->share.low > most) {
        range.low = figures_ratio(class->labels - figures_most_wrong_of(figures, class), cases);
        range.high = figures_ratio(class->labels + figures_most_missed(figures, class) + open, cases);
    }
    range.estimate = figures_clamp(figures_estimate_cases(figures, class) / cases, range.low, range.high);
    return range;
}

/* If so many of its labels are wrong, and all other wrong labels and all cases without one are its own. */
static double figures_recall_with(const struct figures *figures, const struct figures_class *class, uint32_t wrong) {
    const uint32_t found = class->labels - wrong;
    const uint32_t missed = figures_fewer(figures_most_missed(figures, class), figures_most_wrong(figures) - wrong);
    return figures_ratio(found, found + missed + figures_open(figures));
}

/* The worst split of the wrong labels is at one of its ends. The true share is a second limit on the class's cases. */
double figures_least_recall(const struct figures *figures, const struct figures_class *class) {
    const uint32_t wrong = figures_most_wrong_of(figures, class), missed = figures_most_missed(figures, class);
    const double found = class->labels - wrong,
                 cases = figures_true_share(figures, class).high * figures->check->cases;
    if (class->labels + missed + figures_open(figures) == 0) return -1;
    const double one = figures_recall_with(figures, class, wrong),
                 other =
                     figures_recall_with(figures, class, figures_fewer(wrong, figures_most_wrong(figures) - missed));
    const double least = one < other ? one : other;
    return found < cases && found / cases > least ? found / cases : least;
}
