/* Converts one row of a file to the JSON that the API takes, or to plain rows. Private to this room. */
#ifndef READER_EVIDENCE_ROW_H
#define READER_EVIDENCE_ROW_H

#include "reader/evidence/base_rates.h"
#include "reader/evidence/upload.h"
#include "reader/layout/label_list.h"
#include "reader/table/records.h"
#include "reader/table/sheet.h"
#include "text/dictionary.h"

enum row_kind { EVIDENCE_UNKNOWN, EVIDENCE_VOTES, EVIDENCE_READINGS };

/* What a question or topic takes. All is borrowed. */
struct evidence_terms {
    enum row_kind kind;
    const json_t *hypotheses;
    struct slice unit;
    bool has_decimals;
    uint32_t decimals;
    double share; /* a series' tolerance, if that is only a share of the value; otherwise 0 */
};

/* Those of the reading's topic, or else of `question`, which may be NULL. */
struct evidence_terms evidence_terms_of(const struct upload_reading *reading, const char *question);

enum { LAYOUT_NONE = CSV_FIELDS_MAX }; /* in place of a column */

/* Where the numbers for the classes are. Their columns have the role COLUMN_LOGLIK, and a list's labels COLUMN_TYPE. */
enum layout_shape { LAYOUT_LABELS, LAYOUT_COLUMNS, LAYOUT_ONE_OF_TWO, LAYOUT_LIST };

/* What the columns of votes mean, beyond their roles (reader/layout/layouts.h). */
struct vote_layout {
    uint32_t digits[2][2];              /* what the labels 0 and 1 mean, by the class that a column affirms */
    uint32_t count;                     /* of the hypotheses; 0 if they are unknown */
    struct slice names[HYPOTHESES_MAX]; /* each with a NUL after it */
    enum layout_shape shape;
    enum score_scale scale; /* SCALE_UNKNOWN: probabilities, unless a row shows otherwise and is refused */
    bool is_shifted;        /* logarithms may be above 0 */
    bool is_marked;         /* the classes' headings are like "p_cat" */
    bool is_outspoken;      /* a column is called the vote */
    bool has_meanings;      /* a column may keep a row from counting */
    uint32_t nameless;      /* a column that votes only because no other does */
    uint32_t places[COLUMN_ROLES_COUNT]; /* the only column of each role */
    uint32_t classes[CSV_FIELDS_MAX];    /* the hypothesis that a column's numbers are for, or PLAIN_NO_VOTE */
    uint32_t leaders[CSV_FIELDS_MAX];    /* for a class's column, the first of the same judge */
    uint32_t numbers[CSV_FIELDS_MAX];    /* for a column of labels, that of its confidence */
    uint32_t
        owners[CSV_FIELDS_MAX]; /* for that one, the class that it is always the probability of, or PLAIN_NO_VOTE */
    bool is_aside[CSV_FIELDS_MAX];        /* known to hold no vote */
    bool is_watched[CSV_FIELDS_MAX];      /* passed over, but it must agree with the vote */
    bool has_shares[CSV_FIELDS_MAX];      /* votes that are probabilities, even 0 and 1 */
    bool may_be_low[CSV_FIELDS_MAX];      /* a confidence that is below chance is still its label's */
    const char *judges[CSV_FIELDS_MAX];   /* NULL: as in the heading */
    const json_t *pinned;                 /* the file of layouts that this is from; NULL for a proposal */
    bool ignores_others;                  /* than the columns that it names */
    bool is_exact;                        /* that file lists all labels, so none is interpreted */
    const json_t *labels[CSV_FIELDS_MAX]; /* then each one's class, or null; NULL: just the classes' names */
    struct guide_rules choices;           /* the layout's own */
    bool skips_odd_truths;                /* a truth that is no class is unknown */
    bool has_watched, has_rivals, has_precedent;
    bool lacks_label; /* a lone number may be the confidence of a label that was not found */
};

/* What a row must agree on with those before it. */
struct row_memory {
    json_t *agreed;
    json_t *subjects;         /* of readings, as keys */
    json_t *spellings;        /* the first spelling of each, by its folded name */
    struct dictionary votes;  /* or readings */
    unsigned ruled_out;       /* senses of the number beside a label */
    struct label_list labels; /* reader/layout/label_list.h */
    struct rivals *rivals;    /* of the truth (reader/guess/proposal.h); may be NULL */
};

/* The columns in which a tool's flat export says what has become of a task; LAYOUT_NONE where it has none. */
struct work_columns {
    uint32_t status, rejection, annotation, cancellation, reviews;
};

/* Columns that no role reads, but whose values say when a reading was taken or what it is; LAYOUT_NONE where there is none. */
struct stray_columns {
    uint32_t clock, zone;
    uint32_t quantity; /* a few words that come again and again */
    bool has_units;
    bool is_unit[CSV_FIELDS_MAX];
    struct slice headed_units[CSV_FIELDS_MAX]; /* in a value's heading, outside of brackets */
};

struct evidence_row {
    struct evidence_terms terms;
    struct row_memory *memory;
    const struct survey_column *surveyed[CSV_FIELDS_MAX];
    struct vote_layout layout;
    struct sheet_start start; /* of a table; else all zeros */
    struct slice anchor;      /* of JSON (reader/table/records.h) */
    struct work_columns work;
    bool watches_work; /* it is of votes, and may say that its work was rejected */
    struct stray_columns strays;
    struct base_rates rates;
    const struct named_row *record;
    uint64_t number;            /* among the file's, from 1 */
    const struct guide *timing; /* how times are written */
    enum column_role roles[CSV_FIELDS_MAX];
    bool is_given[CSV_FIELDS_MAX]; /* by the user or the format */
    bool has[COLUMN_ROLES_COUNT];
    /* Columns of votes or values that are named after their judge or quantity. Each makes a row of its own. */
    bool is_spread[CSV_FIELDS_MAX];
    size_t name_bytes[CSV_FIELDS_MAX]; /* so much of such a column's name is that */
    uint32_t spreads;
    bool has_decimal_comma;
};

/* guess/layout_names.c: whether a name is one of those that evidence has. */
bool row_knows(const struct guide *guide, struct slice name);
/* Gives each column of the record its role, by the guide, the format or its name. STATUS_BAD_VALUE: two have the same name. */
enum status row_find_roles(struct evidence_row *row, const struct upload_reading *reading, enum row_kind kind,
                           struct blame *ret_blame) MUST_USE;
void row_spread(struct evidence_row *row, uint32_t column, enum column_role role);

/* The first and the last step of any layout: its classes, and what saves each row a search. STATUS_TOO_MANY. */
enum status row_begin_layout(struct evidence_row *row, struct blame *ret_blame) MUST_USE;
void row_index_layout(struct evidence_row *row);

/* By the user's rules and the layout's. */
static inline bool row_is_chosen(const struct evidence_row *row, const struct guide *guide) {
    const struct named_row *record = row->record;
    return guide_chooses(guide, record->columns, record->values, record->count) &&
           (row->layout.choices.count == 0 ||
            choices_admit(&row->layout.choices, record->columns, record->values, record->count));
}

/* In a file of answers; LAYOUT_NONE if no one column has them. */
static inline uint32_t row_answer_column(const struct evidence_row *row) {
    const uint32_t *places = row->layout.places;
    return places[places[COLUMN_TRUTH] != LAYOUT_NONE && row->record->form == NULL ? COLUMN_TRUTH : COLUMN_VOTE];
}

/* Of a column that is spread; may be empty. */
static inline struct slice row_judge(const struct evidence_row *row, uint32_t column) {
    const char *name = row->layout.judges[column];
    return name != NULL ? slice_of_text(name) : slice_of(row->record->names[column].data, row->name_bytes[column]);
}

static inline bool row_has_belief(const struct evidence_row *row) {
    return row->has[COLUMN_LLR] || row->has[COLUMN_LOGLIK] || row->has[COLUMN_PROBABILITY] || row->has[COLUMN_VOTE];
}
/* Whether a column says what was observed. */
static inline bool row_has_amount(const struct evidence_row *row) {
    return row_has_belief(row) || row->has[COLUMN_VALUE];
}

/* Says that the readings are in these units and not in the wanted one. Returns STATUS_BAD_VALUE. */
enum status row_refuse_units(const struct upload_reading *reading, const char *units, struct slice wanted,
                             uint64_t line, struct blame *ret_blame);

/* row_strays.c: fills `strays`, once all columns have their roles. */
void row_find_strays(struct evidence_row *row);

/* row_label.c: adds the row's labels to those that a saved layout will list. */
void row_list_labels(const struct evidence_row *row, struct upload_reading *reading);

/* Appends the row or counts why not, or refuses it: STATUS_BAD_VALUE, STATUS_BAD_FORMAT, STATUS_TOO_LARGE,
 * STATUS_MISSING, STATUS_CONFLICT, STATUS_WRONG_HYPOTHESES. */
enum status row_put(const struct evidence_row *row, struct upload_reading *reading, struct upload *upload,
                    struct blame *ret_blame) MUST_USE;

#endif
