/* The readings of several sensors by subject and round, from any files that hold readings (credimus-tables(5)).
 *
 * Invariant: a subject's readings are in one unit. */
#ifndef IMPORT_READINGS_H
#define IMPORT_READINGS_H

#include "import/input.h"

enum { READINGS_MAX = 1 << 24 };

struct sensor_reading {
    uint64_t round_us; /* its start */
    int64_t value;     /* in the series' decimals */
    uint32_t subject;
    uint32_t sensor; /* below MEMBERS_MAX */
    uint32_t place;  /* among all that were added */
};

/* All zeros but for the first five is empty. Names are in arrays of texts, in the order in which they first came. */
struct readings {
    const struct series_terms *series; /* for its period and decimals */
    double share;                      /* the tolerance, if it is only a share of the value; otherwise 0 */
    const char *unit;                  /* NULL: whichever the files have */
    const char *subject;               /* may be NULL: for files that name none */
    bool is_one_file;                  /* with a subject, its columns are then the sensors */
    json_t *sensors;
    json_t *subjects;
    json_t *units; /* by subject; null if no file says */
    struct sensor_reading *list;
    size_t count;
    json_t *places;    /* private */
    json_t *spellings; /* of the subjects, which all files must share */
};

/* Adds a loaded file, which is modified, and says in notes how it was read. No two files share a sensor. Always call
 * readings_free. */
enum status readings_add(struct importer *importer, struct input *input, struct readings *readings);
/* Sorts by round, subject and sensor, and keeps a sensor's first reading in each round, as a member does. */
void readings_settle(struct readings *readings);
/* Once they are settled: how far apart the closest three quarters of a round's readings are, in 19 rounds of 20. -1 if no round
 * has two. */
int64_t readings_spread(const struct readings *readings);
void readings_free(struct readings *readings);

#endif
