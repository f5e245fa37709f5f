#include "fit/lineup.h"

#include <string.h>

#include "base/num.h"
#include "text/array.h"
#include "text/cores.h"

_Static_assert(HYPOTHESES_MAX <= INT8_MAX, "a class fits a byte");

enum { LINEUP_CAPACITY_MIN = 1024 };

static void *lineup_resized(void *column, size_t count, size_t each) {
    column = reallocarray(column, count + 1, each);
    CHECK(column != NULL);
    return column;
}

static void lineup_resize_judge(const struct lineup *lineup, struct lineup_judge *judge) {
    judge->answers = lineup_resized(judge->answers, lineup->capacity, sizeof *judge->answers);
    judge->gaps = lineup_resized(judge->gaps, lineup->capacity, sizeof *judge->gaps);
    judge->odds = lineup_resized(judge->odds, lineup->capacity, sizeof *judge->odds);
}

static uint32_t lineup_columns(const struct lineup *lineup) {
    return lineup_crowd(lineup) == NULL ? lineup->judges_count : 0;
}

void lineup_add_case(struct lineup *lineup) {
    if (lineup->count == lineup->capacity) {
        lineup->capacity = 2 * lineup->capacity + LINEUP_CAPACITY_MIN;
        lineup->truths = lineup_resized(lineup->truths, lineup->capacity, sizeof *lineup->truths);
        if (lineup_crowd(lineup) != NULL)
            lineup->crowd.rows = lineup_resized(lineup->crowd.rows, lineup->capacity, sizeof *lineup->crowd.rows);
        for (uint32_t j = 0; j < lineup_columns(lineup); j++) lineup_resize_judge(lineup, &lineup->judges[j]);
    }
    for (uint32_t j = 0; j < lineup_columns(lineup); j++) lineup->judges[j].answers[lineup->count] = LINEUP_MISSING;
    if (lineup_crowd(lineup) != NULL) lineup->crowd.rows[lineup->count] = (struct crowd_span){0};
    lineup->truths[lineup->count++] = LINEUP_MISSING;
}

void lineup_add_judge(struct lineup *lineup) {
    if (lineup_crowd(lineup) != NULL) {
        lineup->judges_count++;
        return;
    }
    CHECK(lineup->judges_count < MEMBERS_MAX);
    struct lineup_judge *judge = &lineup->judges[lineup->judges_count++];
    lineup_resize_judge(lineup, judge);
    memset(judge->answers, (uint8_t)LINEUP_MISSING, lineup->count);
}

static void lineup_free_columns(struct lineup *lineup) {
    for (struct lineup_judge *judge = lineup->judges; judge < lineup->judges + MEMBERS_MAX; judge++) {
        free(judge->answers);
        free(judge->gaps);
        free(judge->odds);
        *judge = (struct lineup_judge){0};
    }
}

void lineup_free(struct lineup *lineup) {
    lineup_free_columns(lineup);
    free(lineup->crowd.ballots);
    free(lineup->crowd.rows);
    free(lineup->truths);
    *lineup = (struct lineup){0};
}

/* Crowds. */

bool lineup_is_sparse(const struct lineup *lineup) {
    size_t missing = 0;
    for (uint32_t j = 0; j < lineup_columns(lineup); j++)
        for (size_t at = 0; at < lineup->count; at++) missing += lineup->judges[j].answers[at] == LINEUP_MISSING;
    return 2 * missing > lineup->count * lineup->judges_count;
}

/* The last span grows where it is, so a table that is sorted by case leaves no gaps. Any other moves to the end, with twice the room. */
static void lineup_widen_span(struct lineup *lineup, struct crowd_span *span) {
    if (lineup->crowd_used + 2 * (size_t)MEMBERS_MAX > lineup->crowd_capacity) {
        lineup->crowd_capacity = 2 * lineup->crowd_capacity + LINEUP_CAPACITY_MIN;
        lineup->crowd.ballots =
            lineup_resized(lineup->crowd.ballots, lineup->crowd_capacity, sizeof *lineup->crowd.ballots);
    }
    if (span->first + span->capacity != lineup->crowd_used) {
        memcpy(lineup->crowd.ballots + lineup->crowd_used, lineup->crowd.ballots + span->first,
               span->count * sizeof *lineup->crowd.ballots);
        span->first = (uint32_t)lineup->crowd_used;
        span->capacity = (uint16_t)(2 * span->capacity);
    }
    lineup->crowd_used = span->first + ++span->capacity;
}

bool lineup_add_ballot(struct lineup *lineup, size_t at, uint32_t judge, struct conformal_guess guess, uint32_t tag) {
    struct crowd_span *span = &lineup->crowd.rows[at];
    if (span->count == MEMBERS_MAX) return false;
    if (span->count == span->capacity) lineup_widen_span(lineup, span);
    if (conformal_guess_abstains(guess)) guess = (struct conformal_guess){0, CREDIMUS_NO_ANSWER};
    lineup->crowd.ballots[span->first + span->count++] =
        (struct crowd_ballot){guess.gap, tag, (uint16_t)judge, (int8_t)guess.answer};
    return true;
}

void lineup_make_crowd(struct lineup *lineup) {
    lineup->crowd.rows = calloc(lineup->capacity + 1, sizeof *lineup->crowd.rows);
    CHECK(lineup->crowd.rows != NULL);
    for (size_t at = 0; at < lineup->count; at++)
        for (uint32_t j = 0; j < lineup->judges_count; j++)
            if (lineup->judges[j].answers[at] != LINEUP_MISSING)
                (void)lineup_add_ballot(lineup, at, j, lineup_guess(&lineup->judges[j], at),
                                        lineup->judges[j].odds[at]);
    lineup_free_columns(lineup);
}

/* Calibrating. */

void lineup_calibrate(const struct lineup *lineup, const struct lineup_judge *judge, bool is_by_class,
                      struct conformal_calibration *ret_calibration) {
    size_t known = 0;
    for (size_t at = 0; at < lineup->count; at++) known += lineup_is_known(lineup, judge, at);
    conformal_begin(lineup_resized(NULL, known, sizeof(struct conformal_step)), lineup->classes, ret_calibration);
    for (size_t at = 0; at < lineup->count; at++)
        if (lineup_is_known(lineup, judge, at))
            conformal_add(ret_calibration, lineup_guess(judge, at), (uint32_t)lineup->truths[at]);
    conformal_finish(ret_calibration, is_by_class);
}

void lineup_begin_shift(const struct lineup *lineup, const struct lineup_judge *judge, struct shift *ret_shift) {
    struct conformal_guess *known = NULL;
    size_t count = 0;
    for (size_t at = 0; at < lineup->count; at++) {
        if (!lineup_is_known(lineup, judge, at)) continue;
        known = array_extended(known, count, sizeof *known);
        known[count++] = lineup_guess(judge, at);
    }
    shift_begin(known, count, ret_shift);
    free(known);
}

/* Leaving one out. */

struct lineup_rank {
    double gap;
    size_t at;
};

static int lineup_surest_first(const void *a, const void *b) {
    const struct lineup_rank *left = a, *right = b;
    return (left->gap < right->gap) - (left->gap > right->gap);
}

/* `surer_of` counts the mistakes with at least the case's gap. In its own class, the case is among those counted already. */
static uint32_t lineup_odds_by_class(const struct conformal_calibration *calibration, const uint32_t *surer_of,
                                     int32_t answer, int32_t truth) {
    uint32_t least = UINT32_MAX;
    for (int32_t other = 0; other < (int32_t)calibration->classes; other++) {
        if (other == answer) continue;
        const uint32_t with_itself = surer_of[other] + (other != truth);
        CHECK(with_itself > 0);
        const uint32_t odds = (calibration->known_of[other] + (other != truth)) / with_itself;
        if (odds < least) least = odds;
    }
    return least;
}

/* One walk along the mistakes gives what a calibration without each case would. */
static void lineup_cast_known(const struct lineup *lineup, const struct conformal_calibration *calibration,
                              bool is_by_class, struct lineup_judge *judge) {
    struct lineup_rank *ranks = lineup_resized(NULL, calibration->known, sizeof *ranks);
    uint32_t count = 0, surer = 0, surer_of[HYPOTHESES_MAX] = {0};
    for (size_t at = 0; at < lineup->count; at++)
        if (lineup->truths[at] >= 0 && judge->answers[at] >= 0)
            ranks[count++] = (struct lineup_rank){judge->gaps[at], at};
    array_sort(ranks, count, sizeof *ranks, lineup_surest_first);
    for (uint32_t i = 0; i < count; i++) {
        const size_t at = ranks[i].at;
        while (calibration->steps[surer].gap >= ranks[i].gap) surer_of[calibration->steps[surer++].truth]++;
        const uint32_t with_itself = surer + (judge->answers[at] == lineup->truths[at]);
        CHECK(with_itself > 0);
        judge->odds[at] = is_by_class
                              ? lineup_odds_by_class(calibration, surer_of, judge->answers[at], lineup->truths[at])
                              : calibration->known / with_itself;
    }
    free(ranks);
}

struct lineup_casting {
    const struct lineup *lineup;
    const struct conformal_calibration *calibration;
    struct lineup_judge *judge;
    uint32_t surer[CONFORMAL_BINS + 1]; /* the mistakes in each bin and above it */
};

/* Only the mistakes in a gap's own bin are searched, and mostly there are none. */
static void lineup_cast_block(void *context, size_t block) {
    const struct lineup_casting *job = context;
    const struct lineup_judge judge = *job->judge;
    const struct conformal_step *steps = job->calibration->steps;
    for (size_t at = block * LINEUP_BLOCK, end = num_min_size(at + LINEUP_BLOCK, job->lineup->count); at < end;
         at++) {
        const struct conformal_guess guess = lineup_guess(&judge, at);
        const uint32_t *surer = &job->surer[conformal_bin(guess.gap)];
        judge.odds[at] = guess.answer >= 0 ? conformal_search(steps + surer[1], surer[0] - surer[1], guess) : 0;
    }
}

void lineup_cast(const struct lineup *lineup, const struct conformal_calibration *calibration, bool is_by_class,
                 struct lineup_judge *judge) {
    struct lineup_casting job = {lineup, calibration, judge, {0}};
    for (uint32_t i = 0; i < calibration->mistakes; i++) job.surer[conformal_bin(calibration->steps[i].gap)]++;
    for (size_t bin = CONFORMAL_BINS; bin-- > 0;) job.surer[bin] += job.surer[bin + 1];
    cores_run(lineup_blocks(lineup), lineup_cast_block, &job);
    lineup_cast_known(lineup, calibration, is_by_class, judge);
}

struct conformal_ballot lineup_leader(const struct lineup *lineup, size_t at, uint32_t *ret_ballots) {
    struct conformal_ballot ballots[MEMBERS_MAX];
    uint32_t count = 0, cast = 0;
    for (const struct lineup_judge *judge = lineup->judges; judge < lineup->judges + lineup->judges_count; judge++) {
        cast += judge->answers[at] != LINEUP_MISSING;
        if (judge->answers[at] >= 0)
            ballots[count++] = (struct conformal_ballot){judge->answers[at], judge->odds[at]};
    }
    *ret_ballots = cast;
    return count > 0 ? conformal_leader(ballots, count, lineup->judges_count) : CONFORMAL_NO_BALLOT;
}
