/* The inside of a station (credimus/station.h), for its stored form and for a backtest, which needs no names or bytes. */
#ifndef LEARNING_STATION_H
#define LEARNING_STATION_H

#include "learning/learner.h"
#include "learning/trend.h"
#include "wire/questions/period.h"

/* Readings that wait for a later period. At 24 bytes each, they stay a small part of a station's memory. */
enum { STATION_QUEUE_MAX = 1000000 };

struct station_asset {
    uint64_t hash;   /* of its name */
    uint32_t silent; /* reported periods since the last one with a reading */
    uint32_t queued; /* of its readings */
    bool has_begun;  /* it has had a reading in the open period or before, and is not forgotten */
    bool is_heard;   /* in the open period */
    uint32_t number; /* the caller's */
    uint32_t trends_count;
    struct trend *trends; /* by sensor */
    uint32_t name_bytes;
    char name[];
};

struct station_reading {
    uint64_t time_us;
    struct station_asset *asset;
    uint32_t sensor;
    float value;
};

struct credimus_station {
    struct credimus_station_terms terms;
    struct period period;
    struct learner learner;
    /* The open period is the earliest that has not been reported. There may be none while no asset has begun. */
    bool is_open, is_closing;
    uint64_t start_us; /* of that period; in any case, earlier readings are late */
    size_t next_asset; /* to report on, while it is closing */

    uint32_t sensors_count, last_sensor;
    char sensors[CREDIMUS_STATION_SENSORS_MAX][CREDIMUS_SENSOR_NAME_SIZE];
    struct station_asset **assets; /* by name */
    size_t assets_count, assets_capacity, last_asset;
    struct station_reading *queue; /* a heap with the earliest on top */
    size_t queue_count, queue_capacity;

    float inputs[INPUTS_MAX];
    uint8_t example[CREDIMUS_STATION_EXAMPLE_SIZE];
};
_Static_assert(CREDIMUS_STATION_EXAMPLE_SIZE == 2 * sizeof(uint64_t) + INPUTS_MAX * sizeof(float),
               "a key and the inputs");

/* NULL, or a sentence on the term that is out of range. */
const char *station_flaw(const struct credimus_station_terms *terms);

/* Finds or adds one. Both return a reading's fate. */
int station_find_sensor(struct credimus_station *station, struct slice name, uint32_t *ret_sensor);
int station_find_asset(struct credimus_station *station, struct slice name, struct station_asset **ret_asset);
/* Gives the asset a trend for each sensor. False without memory. */
bool station_fill_trends(struct credimus_station *station, struct station_asset *asset) MUST_USE;
/* The rest of credimus_station_read, for a reading that station_judge has passed. */
int station_take(struct credimus_station *station, struct station_reading reading);
/* The fate of any reading with this time and value, whatever came before. `ret_value` is clamped. */
int station_judge(struct period period, uint64_t time_us, double value, float *ret_value);

/* For a clock that was ahead: forgets all assets and readings, and takes readings from this period on. The model stays. */
void station_turn_back(struct credimus_station *station, uint64_t start_us);

/* A report, whose inputs are the station's. */
struct station_step {
    const struct station_asset *asset;
    struct learner_key key;
    bool has_readings;
    const char *stuck;
};
/* As credimus_station_next. The caller asks the learner for the log-likelihoods. */
bool station_advance(struct credimus_station *station, uint64_t until_us, struct station_step *ret_step);

#endif
