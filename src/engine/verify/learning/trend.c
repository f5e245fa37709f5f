#include "learning/trend.h"

#include "learning/stored.h"

/* The spans of the moving means, in periods, and that of the activity: the mean size of a step from one period to the next. */
enum { TREND_SHORT, TREND_MIDDLE, TREND_LONG, TREND_LASTING };
static const uint32_t trend_spans[TREND_MEANS] = {3, 24, 168, 2048};
enum { TREND_ACTIVITY_SPAN = 8 };

/* A sensor is stuck if its value has changed so often, and has now stayed the same for so many periods, and for so many times longer than
 * ever before. Zero is exempt, since that is where a light or a flow rests. */
enum { TREND_STUCK_CHANGES = 100, TREND_STUCK_PERIODS = 100, TREND_STUCK_FACTOR = 8 };

/* Less than this is 0. A mean that creeps towards a constant would otherwise reach subnormal numbers, which are slow. */
#define TREND_TINY 1e-15

static double trend_flushed(double value) { return fabs(value) < TREND_TINY ? 0 : value; }

/* mean += (value - mean) / span, but the plain mean while there are fewer values than that. */
static double trend_moved(double mean, double value, uint32_t periods, uint32_t span) {
    return trend_flushed(mean + (value - mean) / (periods < span ? periods : span));
}

static uint64_t trend_stuck_from(const struct trend *trend) {
    const uint64_t periods = (uint64_t)TREND_STUCK_FACTOR * trend->longest_run;
    if (trend->changes < TREND_STUCK_CHANGES || trend->value == 0) return UINT64_MAX;
    return periods > TREND_STUCK_PERIODS ? periods : TREND_STUCK_PERIODS;
}

static enum trend_state trend_count_run(struct trend *trend, double value) {
    if (value == trend->value) {
        trend->run += trend->run < UINT32_MAX;
        const uint64_t stuck_from = trend_stuck_from(trend);
        return trend->run < stuck_from ? TREND_PRESENT : trend->run == stuck_from ? TREND_NEWLY_STUCK : TREND_MISSING;
    }
    if (trend->run > trend->longest_run) trend->longest_run = trend->run;
    trend->changes += trend->changes < TREND_STUCK_CHANGES;
    trend->run = 0;
    return TREND_PRESENT;
}

static void trend_advance(struct trend *trend, double value, double spread, float ret_inputs[INPUTS_PER_BLOCK]) {
    double *means = trend->means;
    const double step = trend->periods > 0 ? fabs(value - trend->value) : 0;
    trend->periods += trend->periods < trend_spans[TREND_LASTING];
    trend->value = value;
    trend->activity = trend_moved(trend->activity, step, trend->periods, TREND_ACTIVITY_SPAN);
    for (size_t i = 0; i < TREND_MEANS; i++) means[i] = trend_moved(means[i], value, trend->periods, trend_spans[i]);
    const double inputs[INPUTS_PER_BLOCK] = {value,
                                             means[TREND_SHORT],
                                             value - means[TREND_SHORT],
                                             value - means[TREND_MIDDLE],
                                             means[TREND_SHORT] - means[TREND_LONG],
                                             trend->activity,
                                             spread,
                                             value - means[TREND_LASTING]};
    for (size_t i = 0; i < INPUTS_PER_BLOCK; i++) ret_inputs[i] = (float)trend_flushed(inputs[i]);
}

enum trend_state trend_close(struct trend *trend, uint32_t hold, float ret_inputs[INPUTS_PER_BLOCK]) {
    const bool is_fresh = trend->readings > 0;
    const double value = is_fresh ? trend->mean : trend->value;
    const double spread = trend->readings > 1 ? __builtin_sqrt(fabs(trend->squares) / trend->readings) : 0;
    trend->age = is_fresh ? 0 : trend->age + (trend->age < UINT32_MAX);
    trend->mean = trend->squares = 0;
    trend->readings = 0;
    enum trend_state state = TREND_MISSING;
    if (is_fresh)
        state = trend_count_run(trend, value);
    else if (trend->periods > 0 && trend->age <= hold && trend->run < trend_stuck_from(trend))
        state = TREND_PRESENT;
    if (state == TREND_PRESENT) trend_advance(trend, value, spread, ret_inputs);
    if (state != TREND_PRESENT) inputs_pad(ret_inputs, 0, 1);
    return state;
}

/* The time of day comes four times, each with its midnight elsewhere, so that one cut can set any part of a day apart. 1970 began
 * on a Thursday. */
void trend_clock(uint64_t start_us, uint32_t period_s, float ret_inputs[INPUTS_PER_BLOCK]) {
    enum { DAY_S = 86400, WEEK_S = 7 * DAY_S, THURSDAY_S = 3 * DAY_S, SHIFTS = 4, SHORTEST_S = 10 };
    const uint64_t start_s = start_us / 1000000;
    memset(ret_inputs, 0, INPUTS_PER_BLOCK * sizeof *ret_inputs);
    if (period_s < SHORTEST_S || period_s >= WEEK_S) return;
    for (uint32_t i = 0; i < SHIFTS; i++) ret_inputs[i] = (float)((start_s + i * (DAY_S / SHIFTS)) % DAY_S);
    ret_inputs[SHIFTS] = (float)((start_s + THURSDAY_S) % WEEK_S);
}

void trend_save(const struct trend *trend, struct writer *writer) {
    const uint32_t counts[] = {trend->periods, trend->age, trend->run, trend->longest_run, trend->changes};
    for (size_t i = 0; i < sizeof counts / sizeof *counts; i++) stored_put_u32(writer, counts[i]);
    stored_put_double(writer, trend->value);
    stored_put_double(writer, trend->activity);
    for (size_t i = 0; i < TREND_MEANS; i++) stored_put_double(writer, trend->means[i]);
}

enum status trend_load(struct reader *reader, struct trend *ret_trend) {
    struct trend trend = {0};
    uint32_t *counts[] = {&trend.periods, &trend.age, &trend.run, &trend.longest_run, &trend.changes};
    double *numbers[] = {&trend.value,    &trend.activity, &trend.means[0],
                         &trend.means[1], &trend.means[2], &trend.means[3]};
    for (size_t i = 0; i < sizeof counts / sizeof *counts; i++) TRY(reader_u32(reader, counts[i]));
    for (size_t i = 0; i < sizeof numbers / sizeof *numbers; i++) {
        TRY(stored_take_double(reader, numbers[i]));
        if (fabs(*numbers[i]) > 2 * (double)INPUT_LARGEST) return STATUS_BAD_VALUE;
    }
    if (trend.periods > trend_spans[TREND_LASTING]) return STATUS_BAD_VALUE;
    *ret_trend = trend;
    return STATUS_OK;
}
