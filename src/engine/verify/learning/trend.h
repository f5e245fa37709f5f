/* One sensor of one asset: its readings in the open period, and how they have gone so far. At a period's end that gives the sensor's
 * block of inputs (learning/inputs.h). Most of those compare a reading with the same asset's past, so assets whose levels differ can
 * share one model. */
#ifndef LEARNING_TREND_H
#define LEARNING_TREND_H

#include "base/bytes.h"
#include "learning/inputs.h"

enum { TREND_MEANS = 4 };

/* All zeros: it has had no reading. */
struct trend {
    /* The open period, by Welford's method. */
    uint64_t time_us; /* of the last reading */
    double mean, squares;
    uint32_t readings;
    /* The periods before. */
    uint32_t periods;                   /* that had a value; it stops at the longest mean's span */
    uint32_t age;                       /* since the last one with a reading */
    uint32_t run, longest_run, changes; /* of periods with the same value */
    double value, activity, means[TREND_MEANS];
};

static inline void trend_add(struct trend *trend, float value) {
    const double step = value - trend->mean;
    trend->mean += step / ++trend->readings;
    trend->squares += step * (value - trend->mean);
}

enum trend_state { TREND_MISSING, TREND_NEWLY_STUCK, TREND_PRESENT };

/* Ends the open period. The inputs are INPUT_MISSING unless the result is TREND_PRESENT. */
enum trend_state trend_close(struct trend *trend, uint32_t hold, float ret_inputs[INPUTS_PER_BLOCK]);
/* The clock's block. It is all zeros for periods of a few seconds, whose kept examples span only hours, and for those of weeks. */
void trend_clock(uint64_t start_us, uint32_t period_s, float ret_inputs[INPUTS_PER_BLOCK]);

/* Without the open period. */
void trend_save(const struct trend *trend, struct writer *writer);
enum status trend_load(struct reader *reader, struct trend *ret_trend) MUST_USE;

#endif
