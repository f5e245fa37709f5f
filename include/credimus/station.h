/* libcredimus: a station turns raw readings into reports for a topic of questions with a period, and learns from the group's answers
 * what its readings mean (docs/use/stations.md). This is the code of `credimus station`, of `backtest --readings` and of Python.
 *
 * It does no I/O, has no clock, and takes memory only from the heap that it is given. A station is for one thread at a time. Functions
 * with a `fault` return 0 or an error code, as in arrays.h. The same calls give the same reports. */
#ifndef CREDIMUS_STATION_H
#define CREDIMUS_STATION_H

#include "track.h"

#ifdef __cplusplus
extern "C" {
#endif

#define CREDIMUS_STATION_SENSORS_MAX  256
#define CREDIMUS_STATION_ASSETS_MAX   50000
#define CREDIMUS_STATION_TRENDS_MAX   500000 /* assets times sensors */
#define CREDIMUS_SENSOR_NAME_SIZE     256
#define CREDIMUS_STATION_EXAMPLE_SIZE 8240 /* at most */

/* What the command takes for `hold`, and for `quiet` on a file and on a pipe. */
#define CREDIMUS_STATION_HOLD       3
#define CREDIMUS_STATION_QUIET      100
#define CREDIMUS_STATION_QUIET_LIVE 10000

/* Usually {realloc, free}. */
struct credimus_heap {
    void *(*resize)(void *memory, size_t size);
    void (*release)(void *memory);
};

struct credimus_station_terms {
    struct credimus_heap heap;
    uint32_t hypotheses; /* 2 to 16; this and the next two are the topic's */
    uint32_t period_s;
    uint32_t offset_s;
    uint32_t hold; /* a sensor without a reading keeps its last one for so many periods, and is missing after that */
    uint32_t
        quiet; /* for so many further ones, an asset without any gets a report that says nothing; then it is forgotten */
    uint64_t since_us; /* readings of periods that begin earlier are late */
};

struct credimus_station;

int credimus_station_open(const struct credimus_station_terms *terms, struct credimus_station **station,
                          const char **fault);
/* NULL is ignored. */
void credimus_station_close(struct credimus_station *station);

/* What becomes of a reading. Only the first is evidence. */
enum {
    CREDIMUS_READING_TAKEN,
    CREDIMUS_READING_LATE,     /* its period has been reported */
    CREDIMUS_READING_REPEATED, /* the sensor's last reading had the same time */
    CREDIMUS_READING_UNDATED,  /* its time is in 1970, as from a clock that was never set, or after 9999 */
    CREDIMUS_READING_NOT_FINITE,
    CREDIMUS_READING_BAD_NAME,  /* too long, not UTF-8, or with a control character */
    CREDIMUS_READING_TOO_MANY,  /* sensors, assets, or readings of later periods; or the heap is exhausted */
    CREDIMUS_READING_AMBIGUOUS, /* only in a dataset: the clock has repeated its hour */
    CREDIMUS_READING_FATES
};
/* A static clause for people, such as "its period has been reported". */
const char *credimus_reading_text(int fate);

/* Takes one reading, and returns its fate. A period's readings may come in any order. Those of later periods wait.
 *
 * `asset`   what the sensor watches; NULL or empty if the topic has only one
 * `sensor`  a name that means the same quantity on every asset
 * `value`   NaN only makes the sensor known. The order in which sensors become known has a part in the model's chance */
int credimus_station_read(struct credimus_station *station, const char *asset, const char *sensor, uint64_t time_us,
                          double value);

/* One period of one asset. What it points to lasts until the next call on the station. */
struct credimus_station_report {
    uint64_t start_us;
    double loglik[CREDIMUS_TRACK_HYPOTHESES_MAX]; /* in nats; all zeros without readings, or before any answer */
    const uint8_t *example;                       /* keep it until the question's answer comes */
    size_t example_size;                          /* 0: there was no reading, and there is nothing to learn */
    const char *stuck; /* NULL, or a sensor that counts as missing from now on, until its value changes again */
    char subject[CREDIMUS_SUBJECT_SIZE];
};

/* Gives the next report on a period that has ended by `until_us`, and returns 1; or 0 if there is none. They come by their period, and
 * then by their asset's name. From then on, readings of those periods are late. */
int credimus_station_next(struct credimus_station *station, uint64_t until_us,
                          struct credimus_station_report *report);

/* Learns that this hypothesis was true of an example. Another call for the same question replaces the first, and a `truth` of -1
 * takes it back. The order of the calls between two reports makes no difference. */
int credimus_station_learn(struct credimus_station *station, const uint8_t *example, size_t example_size, int truth,
                           const char **fault);
/* Refits the model to what has been learned. The next report does that by itself, so this only serves to repeat a run from a journal. */
void credimus_station_fit(struct credimus_station *station);

/* The parts of a station. Readings of periods that have not been reported are in neither. */
#define CREDIMUS_STATION_TRENDS                                                                                      \
    1u /* the position, the sensors' names and each asset's recent means; changes with every period */
#define CREDIMUS_STATION_MODEL 2u /* the kept examples and what was fitted to them; changes with answers */

/* Writes one part if it fits, and returns its size. Call it only after credimus_station_next has returned 0. */
size_t credimus_station_save(const struct credimus_station *station, uint32_t part, uint8_t *bytes, size_t size);
/* Loads a part into a station that has just been opened, the trends first. Every later release reads it. It is refused if it is damaged,
 * or has other hypotheses or periods; then close the station. */
int credimus_station_load(struct credimus_station *station, const uint8_t *bytes, size_t size, const char **fault);

#ifdef __cplusplus
}
#endif

#endif
