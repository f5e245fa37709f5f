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
enum { BACKTEST_REMARKS_BYTES_MAX = 1 << 15 };

#endif
