/* Readings and answers come as tables, as JSON, or as lines of MQTT and InfluxDB. This hands out the rows of any of those as named fields
 * (reader/table/records.h), from a whole text, and then from the further lines of a pipe. */
#ifndef READINGS_DATALOG_ROWS_H
#define READINGS_DATALOG_ROWS_H

#include "reader/evidence/logs.h"
#include "readings/datalog_roles.h"

enum datalog_form { DATALOG_TABLE, DATALOG_JSON, DATALOG_LINES };

/* Set the first four fields, and zero the rest. */
struct datalog_rows {
    struct datalog_guide *guide;
    records_visit *visit;
    void *context;
    uint64_t now_us; /* for SenML's relative times */

    enum datalog_form form;
    bool has_form;    /* that is known, and so is a table's header */
    bool is_followed; /* it has been given a further line */
    bool has_decimal_comma;
    uint64_t line; /* the last that was read */
    /* Private. */
    bool has_rows, has_row_names;
    struct sheet sheet;
    struct named_row record;
};

/* Whether the text begins as `mosquitto_sub -v` prints it, whatever the first message says. */
bool datalog_rows_begin_with_topic(struct slice text);
/* The text is modified, and must outlive the rows. */
enum status datalog_rows_read(struct datalog_rows *rows, char *text, size_t bytes, struct blame *ret_blame) MUST_USE;
/* One more line in the same form, with its end. It is modified. A refused line does no harm to the next. */
enum status datalog_rows_read_line(struct datalog_rows *rows, char *line, size_t bytes,
                                   struct blame *ret_blame) MUST_USE;

#endif
