/* One bound on all cases can hide a class that is never found, or verdicts that are often wrong. A spot check's **figures** show that.
 * They are computed only here, for the terminal, --json, the HTML report and Python. No verdict depends on them. */
#ifndef FIGURES_FIGURES_H
#define FIGURES_FIGURES_H

#include "conformal/spot_check.h"
#include "credimus/spot_report.h"
#include "figures/prose.h"

enum { FIGURES_CONFIDENCE = 95, FIGURES_POINTS_MAX = 32 };

/* Of some cases, `drawn` are in the sample. `hits` of these have a property, and `blanks` may have it. */
struct figures_share {
    uint32_t cases, drawn, hits, blanks;
    double low, high; /* the exact interval of the share among all `cases` */
};

/* An estimate is negative if there is none. */
struct figures_range {
    double estimate, low, high;
};

struct figures_class {
    uint32_t verdicts, labels,
        answers;                /* its labels are people's answers, and the verdicts that nobody has reviewed */
    struct figures_share share; /* by the sample alone */
};

/* It borrows all that it points to. */
struct figures {
    const struct spot_check *check;
    const struct credimus_spot_table *table;
    const char *stamp;
    struct credimus_spot_caption caption; /* may be set after counting */
    const char *const *remarks;           /* likewise: a few paragraphs on a group's check */
    size_t remarks_count;

    uint32_t blanks, unchecked, verdicts; /* the verdicts include those that were reviewed */
    uint32_t decided, undecided, reviewed, corrected, labelled;
    uint32_t classless;                     /* reviews which say that no class fits */
    uint32_t tested_verdicts, tested_wrong; /* in the second half, without its blanks */
    struct figures_class classes[HYPOTHESES_MAX];
    struct withholding_tally tally; /* of the table as it now is */

    /* These and the intervals take longer, and are set by figures_complete. */
    struct figures_share *accuracies; /* by member */
    uint32_t points_count;
    struct figures_point {
        uint32_t one_in, decided;
    } points[FIGURES_POINTS_MAX]; /* by rising odds, among which are those of the terms */
};

/* The check has `tested` and `ret_members`. */
void figures_count(const struct spot_check *check, const struct credimus_spot_table *table, const char *stamp,
                   struct figures *ret_figures);
/* It borrows `room`, which has a place for each member. */
void figures_complete(struct figures *figures, struct figures_share *room);

static inline double figures_ratio(uint32_t part, uint32_t whole) { return whole > 0 ? (double)part / whole : 0; }
/* A limit is never rounded in its own favour. `steps` is 1000 for tenths of a percent. */
static inline double figures_down(double share, double steps) {
    return (double)(uint64_t)(share * steps + 1e-7) / steps;
}
static inline double figures_up(double share, double steps) { return 1 - figures_down(1 - share, steps); }
static inline struct figures_range figures_range_of(const struct figures_share *share) {
    const uint32_t answered = share->drawn - share->blanks;
    return (struct figures_range){answered > 0 ? figures_ratio(share->hits, answered) : -1, share->low, share->high};
}
/* How many cases of a class the whole sample suggests, whatever the threshold is. */
static inline double figures_expected(const struct figures *figures, const struct figures_class *class) {
    return figures->check->cases * figures_ratio(class->share.hits, figures->check->size - figures->blanks);
}
/* A member that never votes keeps the weight at which all begin, to no effect. */
static inline double figures_weight(const struct figures *figures, uint32_t member) {
    return figures->accuracies[member].cases > 0 ? figures->check->ret_members[member].weight : 0;
}

/* figures_limits.c: the table as it now is, if people's answers are right. Each holds with the report's confidence. */
/* Whether reviews have found more wrong verdicts than the report allows. No limit below rests on the report then. */
bool figures_is_refuted(const struct figures *figures);
uint32_t figures_most_wrong(const struct figures *figures);
/* Of all labels, once a person has given the undecided cases theirs. */
double figures_finished_accuracy(const struct figures *figures);
/* Of a class's labels. */
uint32_t figures_most_wrong_of(const struct figures *figures, const struct figures_class *class);
/* These two need figures_complete. The share holds with FIGURES_CONFIDENCE. The recall is negative if the class can have no case. */
struct figures_range figures_true_share(const struct figures *figures, const struct figures_class *class);
double figures_least_recall(const struct figures *figures, const struct figures_class *class);
/* In percent. It rests on the report, and on one end of the share. */
static inline double figures_recall_confidence(const struct figures *figures) {
    return figures->table->report->confidence - (100 - FIGURES_CONFIDENCE) / 2.0;
}

/* Paragraphs, or a JSON array. This needs only the counts. */
void figures_put_warnings(struct prose *prose, const struct figures *figures);
void figures_put_json(struct prose *prose, const struct figures *figures);
void figures_put_html(struct prose *prose, const struct figures *figures);

#endif
