/* What the child of `backtest` gives out, whether it has read log-likelihoods or raw readings: the table, the text, and the record as JSON
 * for its parent. */
#ifndef CMD_BACKTEST_OUTPUT_H
#define CMD_BACKTEST_OUTPUT_H

#include "arrays/backtest.h"
#include "cli/command.h"

/* All of it is borrowed, and names end with a NUL. */
struct backtest_job {
    const struct credimus_backtest_record *record;
    const int8_t *truths, *verdicts;
    const uint8_t *reasons;
    /* On any thread. The subject may be in `room`. */
    struct slice (*subject_at)(const void *context, size_t question, char room[SUBJECT_BYTES_MAX]);
    const void *context;
    struct slice hypotheses[TRACK_HYPOTHESES_MAX], names[MEMBERS_MAX];
    struct slice assets; /* a JSON array of their counts, or empty */
};

/* Returns the exit status. */
int backtest_conclude(const struct invocation *invocation, const struct backtest_job *job);

#endif
