/* Detectors write logs that never end: addresses alone, rows under a header, or JSON with one event a line. This reads such a
 * log line by line, by a guide, and writes a sighting (publish/sighting.h) for each subject of each chosen event.
 *
 * A line that can't be read becomes a sighting without a subject, whose time says why, so that it is counted and shown like
 * any other that is refused. */
#ifndef READER_DETECTIONS_H
#define READER_DETECTIONS_H

#include "formats/table/detectors.h"
#include "reader/table/records.h"
#include "text/text.h"

/* Starts zeroed, but for the guide, and a detector with its home. */
struct detections {
    const struct guide *guide;
    const struct detector_log *detector; /* may be NULL */
    const struct detector_home *home;
    struct detector_fields *fields;
    uint64_t line;
    uint64_t chosen; /* events */
    uint64_t passed; /* events that the guide has not chosen */
    char *header;    /* of a table; the columns point into it */
    char separator;
    bool is_zeek; /* no value is quoted */
    uint32_t columns_count;
    struct column columns[CSV_FIELDS_MAX];
};

/* The line has no line feed, and may be modified. A failure is for the whole log: STATUS_MISSING if the guide does not fit it,
 * STATUS_CONFLICT if it is a group's own output. */
enum status detections_take(struct detections *log, char *line, size_t bytes, struct text *sightings,
                            struct blame *ret_blame) MUST_USE;
/* Counts the next line as one that can't be read. */
void detections_skip(struct detections *log, const char *why, struct text *sightings);
void detections_free(struct detections *log);

#endif
