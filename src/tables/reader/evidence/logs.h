/* Readers for what judges' tools and sensors write (credimus-tables(5)). Each hands out rows of named fields
 * (reader/table/records.h), with the roles that its format defines.
 *
 * Invariant: a reader returns STATUS_NOT_FOUND, before any visit, exactly if the text is not in its format. */
#ifndef READER_LOGS_H
#define READER_LOGS_H

#include <jansson.h>

#include "reader/table/records.h"
#include "reader/table/sheet.h"

/* Stands in place of a vote that has not been cast, unlike an abstention. */
#define LOGS_PENDING "pending"

/* A file of answers has one for each task, whatever else its annotators were asked. */
struct logs_answers {
    const json_t *classes;
    const struct guide *guide;
    bool names_controls; /* the members' subjects do, as in "17/sentiment" */
    bool is_pinned;      /* so a layout may choose the control */
};

struct logs_reader {
    records_visit *visit;
    void *context;
    uint64_t now_us; /* for relative times */
    struct blame *blame;
    const struct logs_answers *answers; /* NULL unless the file holds answers */
    bool is_known;                      /* to logs_read_lines: the text goes on from lines in its format */
};

/* JSON of promptfoo, inspect_ai and Label Studio. Rows have line 0. */
enum status logs_read_judged(struct slice text, struct logs_reader reader) MUST_USE;
/* SenML in JSON (RFC 8428): one pack, or several after one another. */
enum status logs_read_senml(struct slice text, struct logs_reader reader) MUST_USE;
/* InfluxDB's line protocol, and what `mosquitto_sub` prints: a number, or with -v a topic and a number or JSON. */
enum status logs_read_lines(struct slice text, struct logs_reader reader) MUST_USE;

/* Tables of loggers. */

/* A column's name without its unit, zone or serial numbers. */
struct slice logger_bare_name(struct slice name);
/* Fills the columns from the header, and takes the further header rows of Campbell's TOA5 from the sheet. `text` is where
 * the file begins. */
void logger_take_columns(struct slice text, struct sheet *sheet, struct named_row *ret_record);
/* If the values are a row of units, as the first below a header may be, they become those of the columns. */
bool logger_take_units(struct named_row *record);
/* The zone in a column's name such as "Date Time, GMT-05:00"; empty if there is none. */
struct slice logger_zone(struct slice name);
/* Sets the zone from that of a column of times, unless the user has given one. It refuses an abbreviation. */
enum status logger_take_zone(const struct named_row *record, uint32_t column, struct moment_style *times,
                             struct blame *ret_blame) MUST_USE;
/* Whether this make of logger writes the value where it has none. */
bool logger_lacks(const struct named_row *record, struct slice value);

#endif
