/* A **data log** is a file or a pipe of readings, or of answers, with their times. This reads those into a dataset (learning/dataset.h), or a pipe's lines into a function
 * (credimus-station(1), "Files"). Run this in the confined child.
 *
 * Invariant: a value is either taken for the period that its time names, or counted with the reason why not. */
#ifndef READINGS_DATALOG_H
#define READINGS_DATALOG_H

#include "import/input.h"
#include "learning/dataset.h"
#include "readings/datalog_rows.h"
#include "readings/left_out.h"
#include "text/dictionary.h"

/* Distinct names, in the order in which they came. All zeros is empty. */
struct datalog_names {
    struct dictionary places;
    char **texts;
    uint32_t count;
};
/* Its place, which is new if it equals the count before. */
uint32_t datalog_names_enter(struct datalog_names *names, struct slice name);
void datalog_names_free(struct datalog_names *names);

/* One quantity of one file, which may turn out to be no sensor. */
struct datalog_sensor {
    char *name;
    uint32_t file;
    struct column column; /* it has no name, and only in a table a number */
    bool is_chosen;       /* by --sensors, if that is given */
    bool is_column;       /* of a table or a message, and not named by a column of sensors */
    bool is_time;         /* it repeats the row's */
    bool is_counter; /* so far, each row's value is one more than the last one's, and --sensors does not name it */
    bool varies;
    bool has_other_words; /* in rows that name no asset */
    uint64_t numbers, words;
    uint64_t word_hash; /* of the first word in such a row, or 0 */
    double last;
    char word[NAMES_ONE_BYTES + 1]; /* the first */
};

struct datalog_reading {
    uint32_t sensor;
    struct slice asset;
    uint64_t time_us;
    float value;
};

/* Set the first group of fields, and zero the rest. */
struct datalog {
    struct importer *importer;
    struct datalog_guide *guide;
    struct credimus_dataset *dataset; /* gets the truths, and a column for each sensor */
    bool are_hypotheses_open;         /* the truths may add to them */
    struct datalog_names hypotheses;
    /* For a pipe. Rows without a time get `now_us`, and with `take` the readings go there instead. */
    uint64_t now_us;
    bool is_stale; /* the lines have waited for long, so such rows are left out */
    void (*take)(void *context, const struct datalog_reading *reading);
    void *context;

    struct datalog_names assets;
    struct datalog_sensor *sensors; /* of all files */
    uint32_t sensors_count, files_count;
    uint64_t newest_us; /* of the readings */
    uint64_t kept;      /* readings in the dataset */
    bool has_undated;   /* a row has got `now_us` */
    bool has_truths;    /* a file has had them, even if none was filled in */
    struct left_outs left_out;
    struct datalog_file *file; /* the last that was read */
};

/* Each takes the input's text over. A file of readings may have a column of truths, which is read if `wants_truths`. */
enum status datalog_read_readings(struct datalog *log, struct input *input, bool wants_truths) MUST_USE;
/* STATUS_NOT_FOUND, without an error, if `may_have_subjects` and its rows name questions instead of times. It then leaves the input. */
enum status datalog_read_truths(struct datalog *log, struct input *input, bool may_have_subjects) MUST_USE;
/* The same for a path. The first also judges the sensors. */
enum status datalog_load_readings(struct datalog *log, const char *path, bool wants_truths) MUST_USE;
enum status datalog_load_truths(struct datalog *log, const char *path) MUST_USE;
/* The lines of a pipe that show its form. After a failure, those after the blamed one can be given singly, if the form is known. */
enum status datalog_begin_pipe(struct datalog *log, struct input *input, struct blame *ret_blame) MUST_USE;
bool datalog_knows_form(const struct datalog *log);
/* One more line of the last file. On failure nothing more of that line is taken. */
enum status datalog_read_line(struct datalog *log, char *line, size_t bytes, struct blame *ret_blame) MUST_USE;

/* Refuses the last file of readings if words in it may tell assets apart. */
enum status datalog_judge_words(const struct datalog *log, const char *name) MUST_USE;
/* After a file of readings: judges its words, and refuses one that has no sensor. Says what is used. */
enum status datalog_judge_sensors(struct datalog *log, const char *name) MUST_USE;
/* Whether it is evidence. A whole file also shows which columns never change. */
bool datalog_is_sensor(const struct datalog *log, uint32_t sensor);
/* The answers name an asset that has no readings or questions, unlike the `other`. That is refused in a log of events, where a misspelling would
 * hide a fault, and if only one of the two has no name. Otherwise it is said. */
enum status datalog_judge_stranger(const struct datalog *log, const char *stranger, const char *other) MUST_USE;
/* If the truths have named the hypotheses, sorts those, so that the order of the rows makes no difference. */
void datalog_order_hypotheses(struct datalog *log);
/* After all files: sorts the dataset, refuses what contradicts itself, and counts what that leaves out. */
enum status datalog_settle(struct datalog *log) MUST_USE;
/* Of a settled log. First a NaN names each sensor, in the order of the columns. Then the readings come period by period. An asset's name ends
 * with a NUL. */
void datalog_each_reading(const struct datalog *log,
                          void (*visit)(void *context, const struct datalog_reading *reading), void *context);
/* Says so if most periods of a settled log would have no value, as in a log of changes. */
void datalog_note_sparse(const struct datalog *log, uint32_t hold);
void datalog_free(struct datalog *log);

#endif
