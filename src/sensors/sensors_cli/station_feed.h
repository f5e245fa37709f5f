/* The confined child of `credimus station` reads the files and the pipe. It tells its parent, who has the station, what they hold. A frame of
 * the kind CONFINED_READINGS is a run of these records; a text ends with a NUL. */
#ifndef CMD_STATION_FEED_H
#define CMD_STATION_FEED_H

#include "cli/command.h"

enum feed_record {
    FEED_TERMS,   /* asks for: u8 is new, u64 begun_us, u32 period_s, u32 offset_s, and the hypotheses */
    FEED_LEARNED, /* u32 size, and a part of the station that has learned from --learn */
    FEED_IDLE,    /* u64 now_us; the pipe has brought nothing yet */
    FEED_START,   /* u64 now_us, u8 is live */
    FEED_READING, /* u64 time_us, the float, the sensor, the asset; NaN only names the sensor */
    FEED_TICK,    /* u64 now_us */
    FEED_END,     /* u64 now_us */
};

/* The places of the command's options. */
enum {
    STATION_TOPIC,
    STATION_LEARN,
    STATION_ANSWERS,
    STATION_ANSWER_EVERY,
    STATION_STATE,
    STATION_GENESIS,
    STATION_GUIDE
};

/* The child's work. */
int station_feed_work(const struct invocation *invocation);

#endif
