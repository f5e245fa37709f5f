/* One file of a log while it is read. Private to this room. */
#ifndef READINGS_DATALOG_FILE_H
#define READINGS_DATALOG_FILE_H

#include "readings/datalog.h"

#define DATALOG_DAY_US (UINT64_C(86400) * 1000000)

/* Whether there has been a number like 2,5; one like 1.234. */
struct datalog_spelling {
    bool has_decimal_commas, has_thousands;
};

struct datalog_file {
    struct datalog *log;
    struct input input;
    struct datalog_rows rows;
    bool has_readings, wants_truths, may_have_subjects;
    uint64_t layout; /* a hash of the names that the roles are for; 0: there are none yet */
    struct datalog_roles roles;
    uint32_t first_sensor;
    struct datalog_names sensors;       /* by their place after that one */
    uint32_t by_column[CSV_FIELDS_MAX]; /* each column's sensor from 1, where that is the same in all rows */
    struct datalog_spelling spelling;
    uint32_t last_asset;
    bool has_asset;
};

/* What a row is about. */
struct datalog_row {
    const struct named_row *record;
    uint64_t time_us;
    struct slice asset;
};

enum datalog_value { DATALOG_NUMBER, DATALOG_NOTHING, DATALOG_MARKER, DATALOG_WORD };

/* datalog_values.c. After the guide's maps; "on" is 1. DATALOG_MARKER: it says that there is none. It refuses a number that is ambiguous. */
enum status datalog_take_value(const struct datalog_file *file, struct datalog_spelling *spelling,
                               const struct named_row *record, uint32_t column, enum datalog_value *ret_kind,
                               double *ret_number, struct blame *ret_blame) MUST_USE;
/* STATUS_NOT_FOUND if the cell is empty. STATUS_EXPIRED, with a reading's fate, for a time that is no slip in the writing. */
enum status datalog_take_time(const struct datalog_file *file, const struct named_row *record, enum datalog_role role,
                              uint64_t *ret_us, int *ret_fate, struct blame *ret_blame) MUST_USE;
/* Counts one value of the row. */
void datalog_leave_out(const struct datalog_file *file, const struct named_row *record, const char *why,
                       struct slice shown);

/* datalog.c. Its index, unless there are too many. */
enum status datalog_enter_asset(struct datalog_file *file, const struct datalog_row *row, uint32_t *ret_asset,
                                struct blame *ret_blame) MUST_USE;
/* datalog_readings.c and datalog_truths.c. */
enum status datalog_take_readings(struct datalog_file *file, const struct datalog_row *row,
                                  struct blame *ret_blame) MUST_USE;
enum status datalog_take_truth(struct datalog_file *file, const struct datalog_row *row,
                               struct blame *ret_blame) MUST_USE;

#endif
