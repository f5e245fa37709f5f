/* A **station** reports to a topic of questions from a file or a pipe: each row becomes a line of evidence that names every hypothesis. */
#ifndef IMPORT_STATION_H
#define IMPORT_STATION_H

#include "questions/track_files.h"
#include "text/text.h"

/* All zeros is one that can be freed. */
struct station {
    struct track_file file;
    const char *topic;
    struct text line;
};

/* From now on, each row of the reading becomes such a line. Its topic must pass track_file_fits. */
void station_attach(struct station *station, struct upload_reading *reading);
void station_free(struct station *station);

#endif
