/* What the command and the report need of a backtest (credimus/backtest.h), beyond its public calls. */
#ifndef ARRAYS_BACKTEST_H
#define ARRAYS_BACKTEST_H

#include "belief/questions/track_view.h"
#include "credimus/backtest.h"

/* The first byte of a report that was not made. */
enum { BACKTEST_SILENT = UINT8_MAX };
enum { BACKTEST_ANSWER_EVERY_DEFAULT = 100 };

struct credimus_backtest_record {
    struct credimus_backtest terms; /* with the defaults, and without the arrays */
    struct track track;
    uint64_t reasons[TRACK_REASONS];               /* how many questions had each */
    uint64_t first_verdicts[TRACK_HYPOTHESES_MAX]; /* the question's number from 1, or 0 */
    uint64_t silences[MEMBERS_MAX];
    uint64_t unanswered, unknown, outages; /* of the due questions */
};

/* Most topics have two hypotheses, and a call would cost more than the copy. */
static inline void backtest_copy_report(uint8_t *to, const uint8_t *from, size_t hypotheses_count) {
    if (hypotheses_count == 2)
        memcpy(to, from, 2);
    else
        memcpy(to, from, hypotheses_count);
}

/* It borrows the record and the names. */
static inline struct track_view backtest_view(const struct credimus_backtest_record *record,
                                              const struct slice *hypotheses, const struct slice *sensors) {
    return (struct track_view){
        &record->track, hypotheses, sensors, record->terms.sensors, record->terms.waiting_max, 0};
}

#endif
