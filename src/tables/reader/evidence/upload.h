/* Converts a file of evidence to JSON Lines for `import`. Each line remembers its origin, so that a refusal can name
 * FILE:LINE.
 *
 * Column names, numbers and times are normalised here; amounts stay text, so that no digit is lost. */
#ifndef READER_UPLOAD_H
#define READER_UPLOAD_H

#include <jansson.h>
#include <stddef.h>
#include <stdint.h>

#include "reader/evidence/short_path.h"
#include "reader/guess/precedent.h"
#include "reader/report.h"
#include "reader/table/records.h"

struct upload_line {
    size_t end;    /* of the line in `text`, newline included */
    uint64_t line; /* in the file, from 1 */
};

struct upload {
    char *text;
    size_t bytes;
    size_t capacity;
    struct upload_line *lines;
    size_t count;
    size_t lines_capacity;
};

enum upload_side { UPLOAD_FOR, UPLOAD_AGAINST, UPLOAD_NEITHER, UPLOAD_SIDES };

enum { UPLOAD_SAMPLES = 5, UPLOAD_SAMPLE_BYTES = 512 };

/* A reading, in whatever form it came. Its texts last as long as the call that it is passed to. */
struct plain_row {
    uint64_t line;
    const char *source;  /* the sensor; empty if the file names none */
    const char *subject; /* what is measured */
    const char *value;   /* a plain decimal */
    const char *unit;    /* may be NULL */
    uint64_t at_us;
};

/* Even a judge who has no doubts is seldom right more often than this. */
#define UPLOAD_CERTAIN_DEFAULT "0.9"

/* Where the files go that are no log-likelihoods, or no answers by subject. Each is a clause. */
#define UPLOAD_RAW_READINGS "raw readings go to `credimus station`, or to `credimus backtest --readings`"
#define UPLOAD_ANSWERS_BY_TIME                                                                                       \
    "answers by time, intervals and events take a topic with --period, or `credimus backtest --readings`"

/* How to read a file, and how it was read. */
struct upload_reading {
    const char *question; /* for lines that name none; may be NULL */
    /* Instead of questions: a jury or series as the API has it, or just its "hypotheses" or "number". */
    const json_t *topic;
    const char *subject;   /* for a file that names none; may be NULL */
    bool may_name_subject; /* the command has --subject, so advice may offer it */
    json_t *
        spellings; /* an object whose values become the subjects of readings; several files may share it. May be NULL */
    /* With a series, gets the rows of all sensors, and the upload stays empty. May be NULL. */
    enum status (*take)(void *context, const struct plain_row *row, struct blame *ret_blame);
    /* With a jury, gets the rows of all judges, and the upload has only what this adds to it. A repeated row comes once, and
     * a different one on the same subject is refused. May be NULL. */
    enum status (*predict)(void *context, const struct prediction *row, struct upload *upload,
                           struct blame *ret_blame);
    /* With `wants_scores`, gets a table's plain rows instead. May be NULL. */
    const struct short_receiver *short_path;
    bool is_one_judge; /* `predict` is a member's: as without it, a second judge or a missing subject is refused */
    bool wants_scores; /* for a calibrated jury: subjects are exact, and no label's score is passed over */
    bool
        is_tracked; /* with that, for a topic of questions: log-likelihoods by name, or each answer as it is written */
    bool is_measured;        /* against known answers in another file */
    bool takes_truth;        /* the answers in this file of votes will be used */
    bool wants_answers;      /* a file of known answers: each row's is in `truth`, whatever its column is called */
    bool shares_guide;       /* with files of other columns, so a rule for a column that is not here is passed over */
    bool is_alone;           /* no other file is joined to it, so rows need no names */
    bool has_sensor_columns; /* several columns of readings are so many sensors, and not quantities */
    bool is_fresh;           /* a reading without a time is from now */
    bool lacks_header;       /* each line stands alone */
    /* With `wants_answers`, or NULL: only these subjects' rows are read, and their answer need not be a class. */
    const struct dictionary *checked;
    /* With `wants_answers`, or NULL: writes each member's vote on a subject, or a negative number, and returns how many members there
     * are, at most MEMBERS_MAX. 0: the votes are not known. */
    uint32_t (*votes_on)(void *context, struct slice subject, int8_t *ret_votes);
    bool may_round;      /* the member is asked to round log-likelihoods that are too fine */
    const char *certain; /* the probability that an all-or-nothing vote is right */
    const struct guide *guide;
    struct layouts *layouts; /* with a jury: gives or gets the layout (reader/layout/layouts.h); may be NULL */
    const char *name;        /* of the file, for those */
    const char *sheet;       /* NULL unless it is a workbook: the sheet that a layout has named, or empty */
    const struct precedent *precedent; /* of the model's known cases; may be NULL */
    struct precedent *ret_precedent;   /* gets this file's; may be NULL */
    enum marking widest;               /* the strictest marking that is shared */
    uint64_t now_us;
    /* Returns a question as the API has it, borrowed, or NULL if it is unavailable. */
    const json_t *(*belief)(void *context, const char *question);
    void *context;

    struct table_notes notes;
    struct omissions omitted;
    uint32_t kept_back[MARKINGS];
    uint32_t sides[UPLOAD_SIDES];                      /* of the first hypothesis */
    uint32_t classes[HYPOTHESES_MAX];                  /* votes for each of `hypotheses` */
    const json_t *hypotheses;                          /* borrowed; NULL unless all rows are about the same */
    char samples[UPLOAD_SAMPLES][UPLOAD_SAMPLE_BYTES]; /* how the first votes were understood */
    const char *name_of_one;          /* "yes" or "pass", if labels of 1 were read as that; else NULL */
    uint64_t rules_met;               /* with `shares_guide`, a bit for each of the guide's columns that is here */
    uint64_t choices_met;             /* the same for its choices of rows */
    uint32_t unanswered[WORK_STATES]; /* rows of a file of answers that a tool says are none */
    uint32_t votes;                   /* without a doubt */
    uint32_t readings;                /* those of the sides that are numbers */
    uint32_t merged;                  /* repeated votes */
    uint32_t rounded;
    uint32_t unchecked;          /* answers to other subjects than the `checked` */
    struct names checked_column; /* that has the answers */
    uint64_t first_line;         /* of a table's rows */
    uint32_t surveyed;           /* rows that were looked at, even if the file is refused */
    /* Private. */
    struct evidence_file *memory; /* of earlier texts */
    enum marking marking;         /* of the whole file */
};

/* While classes are guessed, every file is looked at as if it held answers. */
static inline bool upload_takes_answers(const struct upload_reading *reading) {
    return reading->wants_answers && reading->predict != NULL;
}

static inline bool upload_takes_written(const struct upload_reading *reading) {
    return reading->checked != NULL || (reading->is_tracked && reading->wants_answers);
}
static inline bool upload_takes_logliks(const struct upload_reading *reading) {
    return reading->is_tracked && !reading->wants_answers;
}

/* Both readers take a whole file in UTF-8 and may modify it. On failure `blame` says where and why, and the status is
 * STATUS_BAD_VALUE, STATUS_BAD_TYPE, or one from tokens_next or sheet_next. Always call upload_free.
 *
 * JSON: objects with the fields of a tell, as JSON Lines or in arrays, and the formats of reader/evidence/logs.h. */
enum status upload_from_json(const char *text, size_t bytes, struct upload_reading *reading,
                             struct upload *ret_upload, struct blame *ret_blame) MUST_USE;
/* Any other text: lines of readings, or a table with the same names. The parts of a loglik are separated by ';' or '|'. */
enum status upload_from_csv(char *text, size_t bytes, struct upload_reading *reading, struct upload *ret_upload,
                            struct blame *ret_blame) MUST_USE;
/* Fills only `ret_precedent`, as reading the text would. */
void upload_find_precedent(struct slice text, struct upload_reading reading);
/* Whether the text has a header row that upload_from_csv knows without a guide. It may be modified. */
bool upload_has_header(char *text, size_t bytes);
/* Between these two, the texts that are read are pieces of one file, which must agree with each other. */
void upload_remember(struct upload_reading *reading);
void upload_forget(struct upload_reading *reading);

/* What a file holds, as far as it shows: an object with "hypotheses", or one with "number". NULL if
 * it has neither votes nor readings, or lists indicators. */
json_t *upload_guess_topic(struct slice text, const struct guide *guide);
/* The classes that these files of votes or answers name between them, as an array. The order of files, rows and columns makes
 * no difference. Without any it is pass and fail, and reading the files will say what they lack. */
json_t *upload_find_classes(const struct slice *texts, size_t count, const struct guide *guide);
/* The hypotheses that a file has a column of log-likelihoods for, as an array in the order of those. It may be empty. Unless
 * the headings say what they are, all columns of numbers are taken. */
json_t *upload_find_hypotheses(struct slice text, const struct guide *guide, bool *ret_are_unmarked);
/* Whether it is a table with too many fields, or with a quote that is never closed. */
bool upload_is_broken(struct slice text);
/* Appends one object as a line that stands for the file's line `line`. */
void upload_add(struct upload *upload, const json_t *object, uint64_t line);
/* The same for a line that is written already, with its newline. */
void upload_add_line(struct upload *upload, struct slice text, uint64_t line);
void upload_free(struct upload *upload);
/* Removes the lines for which `is_dropped` is set. */
void upload_drop(struct upload *upload, const bool *is_dropped);
void upload_drop_first(struct upload *upload, size_t count);

/* Where line `index` begins in the text; `index` may be the count. */
size_t upload_begin(const struct upload *upload, size_t index);
struct slice upload_line_at(const struct upload *upload, size_t index);
/* The end of the longest run of lines from `from` of at most `bytes` bytes and `count` lines, at least one line. */
size_t upload_chunk(const struct upload *upload, size_t from, size_t bytes, size_t count);

#endif
