/* A track record for people: a report with plots, of a live topic or of a backtest, and what a backtest has found. */
#ifndef FIGURES_TRACK_REPORT_H
#define FIGURES_TRACK_REPORT_H

#include "arrays/backtest.h"
#include "figures/prose.h"

/* All of it is borrowed. The record is valid, and no place is without a name. */
struct track_report {
    struct track_view view;
    struct slice topic, checker; /* both empty in a backtest */
    uint32_t check_one_in;
    struct slice remarks, warnings; /* a paragraph in each line */
};

void track_report_put_html(struct prose *prose, const struct track_report *report);

/* backtest_words.c: what the sensors would get, and why not more, with a paragraph in each line. */
void backtest_put_remarks(struct prose *prose, const struct credimus_backtest_record *record,
                          const struct track_view *view);
/* backtest_findings.c: the counts by outcome, the comparison, and whether a group is worth founding. The first gives sentences, without the
 * counts. In the second, the lines of a table have runs of blanks, and no other line does. */
void backtest_put_findings(struct prose *prose, const struct credimus_backtest_record *record,
                           const struct track_view *view);
void backtest_put_tables(struct prose *prose, const struct credimus_backtest_record *record,
                         const struct track_view *view);

/* A row of the table by outcome. Verdicts are those that named it, and cases the answered questions of which it was true. */
enum {
    OUTCOME_VERDICTS,
    OUTCOME_WRONG,
    OUTCOME_CASES,
    OUTCOME_FOUND,
    OUTCOME_MISSED,
    OUTCOME_UNDECIDED,
    OUTCOME_COLUMNS
};
extern const char *const outcome_headings[OUTCOME_COLUMNS];
void outcome_counts_of(const struct track_record *record, uint32_t hypothesis, uint64_t ret_counts[OUTCOME_COLUMNS]);

enum { BACKTEST_REMARKS_BYTES_MAX = 1 << 15 };

#endif
