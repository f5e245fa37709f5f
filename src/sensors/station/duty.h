/* One run of a station, from its start to its end: it takes readings, and has each period reported and each answer learned in time.
 *
 * On a pipe, the clock ends the periods. On a file of the past, the readings do, and the station waits for the answers after each batch
 * of periods, exactly where a backtest lets them come (learning/replay.h). */
#ifndef STATION_DUTY_H
#define STATION_DUTY_H

#include "readings/left_out.h"
#include "station/uplink.h"

/* Set the link as it says and the next four fields, and zero the rest. */
struct station_duty {
    struct uplink link;
    const char *path; /* of the file */
    uint32_t hold, answer_every;
    uint64_t since_us;

    bool is_live;
    struct left_outs left_out;
    uint64_t reports; /* that it has made */
    /* Private. */
    struct credimus_station *station;
    struct state_file *file;
    uint64_t first_us;  /* no earlier period is reported: the station was not running then */
    uint64_t newest_us; /* of the readings that it has taken */
    uint64_t batch_us;  /* the first period of the batch that is being reported; 0 before the first */
    uint64_t looked_us; /* when it last asked for answers */
    uint64_t rested_us; /* when it may look at the open questions again */
    /* Since when, by the monotonic clock, each of these tasks has been refused; 0 if it is not. */
    uint64_t sending_refused_us, learning_refused_us;
    uint32_t known_sensors,
        noted_sensors; /* those that it had at its start, and the later ones that it has warned of */
    bool has_uncommitted;
};

/* Every failure is explained in the link's error. After an interrupt they return STATUS_UNAVAILABLE. */

/* Waits for the member, and reads the topic's terms. It needs only the link. */
enum status duty_meet(struct station_duty *duty) MUST_USE;
/* Opens the file. */
enum status duty_begin(struct station_duty *duty) MUST_USE;
/* Whether it has never reported, or learned from a past of its own. */
bool duty_is_new(const struct station_duty *duty);
bool duty_has_reported_since(const struct station_duty *duty, uint64_t time_us);
/* Begins the readings. A new station may be given the parts that were learned from a past of its own; otherwise those are empty. */
enum status duty_start(struct station_duty *duty, bool is_live, uint64_t now_us,
                       const struct slice parts[2]) MUST_USE;
/* Of a file, in the order of time. */
enum status duty_read(struct station_duty *duty, const char *asset, const char *sensor, uint64_t time_us,
                      double value, uint64_t now_us) MUST_USE;
/* Of a pipe: all lines up to this time have been read. */
enum status duty_tick(struct station_duty *duty, uint64_t now_us) MUST_USE;
/* Reports on the periods that have readings and have ended by now, and waits until the group has those. */
enum status duty_finish(struct station_duty *duty) MUST_USE;
void duty_free(struct station_duty *duty);

#endif
