/* Finds out what the columns of a table of reports hold, by their names and by their values. Private to this room. */
#ifndef READER_TABLE_LAYOUT_H
#define READER_TABLE_LAYOUT_H

#include "reader/report.h"
#include "reader/table/sheet.h"
#include "subject/subject.h"

/* What a column holds in the first rows. Each number counts cells. */
struct column_sample {
    uint32_t filled;
    uint32_t indicators;
    uint32_t kinds[SUBJECT_KINDS];
    uint32_t privates;   /* addresses */
    uint32_t hash_bytes; /* of the longest */
    uint32_t types;      /* "domain", "filename" */
    uint32_t subject_types;
    uint32_t numbers;
    uint32_t fractions; /* below 1, with a decimal mark */
    uint32_t above_one;
    uint32_t truths;
    uint32_t times;
    uint32_t clocks;
    uint32_t paths;
    uint32_t colours;
    uint32_t verdicts; /* "benign", "malicious" */
    uint32_t hosts;    /* of a URL in the same row */
};

struct table_sample {
    uint32_t rows;
    uint32_t misfits; /* rows with fewer fields than the header */
    struct column_sample columns[CSV_FIELDS_MAX];
};

static inline bool sample_is_most(const struct column_sample *sample, uint32_t count) {
    return 2 * count > sample->filled;
}
/* The rows that come next, in a copy that the caller frees, because reading unquotes in place. */
char *table_sample_copy(const struct sheet *sheet, size_t most_bytes, struct csv *ret_csv);
/* Looks at the rows that come next, at most `rows` of them, and leaves the sheet as it is. */
void table_sample_take(const struct sheet *sheet, uint32_t rows, struct table_sample *ret_sample);
/* For the columns that are empty in the sample, looks at as many of their values in all the rows. */
void table_sample_complete(const struct sheet *sheet, uint32_t values, struct table_sample *sample);

struct table_layout {
    uint32_t width;
    struct column columns[CSV_FIELDS_MAX];
    struct slice names[CSV_FIELDS_MAX]; /* by which roles are guessed; in JSON, the short ones */
    enum column_role roles[CSV_FIELDS_MAX];
    bool is_given[CSV_FIELDS_MAX]; /* its role, by the guide */
    bool is_spare[CSV_FIELDS_MAX]; /* a weaker hash, for rows that lack the subject's */
    bool is_path[CSV_FIELDS_MAX];  /* where it is filled, the row is about a URL on its host */
    uint32_t port;                 /* the column's number, or 0 */
    bool has[COLUMN_ROLES_COUNT];
    bool is_about_threats;
    bool has_guessed_time; /* which may be anything else, and so is no part of a row's id */
    bool has_fractions;    /* confidences run from 0 to 1 */
    struct table_sample sample;
};

static inline void table_layout_set(struct table_layout *layout, uint32_t column, enum column_role role) {
    layout->roles[column] = role;
    layout->has[role] = true;
}

/* Each opens the sheet and fills the layout. STATUS_NOT_FOUND: there is no header with a known name, or no row. */
enum status table_layout_open_named(char *text, size_t bytes, const struct guide *guide, struct sheet *ret_sheet,
                                    struct table_layout *ret_layout, struct blame *ret_blame) MUST_USE;
enum status table_layout_open_plain(char *text, size_t bytes, const struct guide *guide, struct sheet *ret_sheet,
                                    struct table_layout *ret_layout, struct blame *ret_blame) MUST_USE;
/* For a sheet whose header is read. `names` is NULL if they are the header's. */
enum status table_layout_find(const struct sheet *sheet, const struct slice *names, const struct guide *guide,
                              struct table_layout *ret_layout, struct blame *ret_blame) MUST_USE;

/* table_subjects.c: the place of a name among those that subjects have, best first; -1 if it is none. */
int table_subject_rank(struct slice name);
/* Gives a column the role of subject or thing, unless the guide has, or the table is a logger's and has none. */
enum status table_find_subjects(struct table_layout *layout, uint64_t line, struct blame *ret_blame) MUST_USE;
/* Whether a column without a role holds subjects. */
bool table_is_rival(const struct table_layout *layout, uint32_t column);

/* table.c: reads the rows. `lines` has each row's line in the file, or is NULL. */
enum status table_read_rows(struct sheet *sheet, const struct table_layout *layout, struct slice above,
                            const uint64_t *lines, struct reports *reports, struct blame *ret_blame) MUST_USE;

/* The first cell of a row that was made from JSON, if its subject is an object's key, or if another row has its subject. */
#define TABLE_ROW_OF_KEY   "key"
#define TABLE_ROW_OF_OTHER "other"

#endif
