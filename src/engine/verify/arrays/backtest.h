/* What the command and the report need of a backtest (credimus/backtest.h), beyond its public calls. */
#ifndef ARRAYS_BACKTEST_H
#define ARRAYS_BACKTEST_H

#include "belief/questions/track_view.h"
#include "credimus/backtest.h"

/* The first byte of a report that was not made. */
enum { BACKTEST_SILENT = UINT8_MAX };
enum { BACKTEST_ANSWER_EVERY_DEFAULT = 100 };

/* By the truth: the answered questions, and those of them with a right and a wrong verdict. */
struct backtest_score {
    uint64_t answered[TRACK_HYPOTHESES_MAX], right[TRACK_HYPOTHESES_MAX], wrong[TRACK_HYPOTHESES_MAX];
};
/* The mean over the truths that occur, so that a rare one counts as much as a common one. */
double backtest_share_right(const struct backtest_score *score);

/* What the group's own rule would make of one source that is trusted. */
struct backtest_comparison {
    bool is_made;
    uint32_t best_station;
    struct backtest_score single, trusted;
};

struct credimus_backtest_record {
    struct credimus_backtest terms; /* with the defaults, and without the arrays */
    struct track track;
    uint64_t reasons[TRACK_REASONS];               /* how many questions had each */
    uint64_t first_verdicts[TRACK_HYPOTHESES_MAX]; /* the question's number from 1, or 0 */
    uint64_t silences[MEMBERS_MAX];
    uint64_t unanswered, unknown, outages; /* of the due questions */
    /* Only of raw readings. */
    uint32_t period_s;
    uint64_t answer_after_us;
    bool has_known_times, is_ambush;
    uint32_t liars;
    struct backtest_score plain_sum; /* with liars: all reports are added up, and the likeliest hypothesis wins */
    struct backtest_comparison comparison;
};
struct backtest_score backtest_score_of(const struct credimus_backtest_record *record);

/* What a backtest of stations has besides. A station that is silent says that it has nothing, so every question has its quorum. */
struct backtest_plan {
    const uint32_t *arrivals; /* of each question: its answer comes once so many are sealed, which includes itself */
    const uint32_t *order;    /* the questions by that */
    uint32_t liars;           /* as in credimus/dataset.h; their reports are not read */
    bool is_ambush;
    uint8_t *lies; /* with liars, room for a byte for each question */
};

/* NULL, or the fault of credimus_backtest_run. */
const char *backtest_flaw(const struct credimus_backtest *given);
/* The rest of that call. `plan` may be NULL. */
void backtest_play(const struct credimus_backtest *given, const struct backtest_plan *plan, int8_t *ret_verdicts,
                   uint8_t *ret_reasons, struct credimus_backtest_record *ret_record);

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
