/* What the columns of a file of evidence hold, for all that their names don't tell. Private to this room. */
#ifndef READER_SURVEY_H
#define READER_SURVEY_H

#include "reader/evidence/evidence_row.h"
#include "text/heading.h"

enum { SURVEY_ROWS = 2000, SURVEY_FIRSTS = 32, SURVEY_TELLING_ROWS = 20, SURVEY_ORDERS = MOMENT_YEAR_FIRST + 1 };

/* Numbers count cells that are no abstentions. */
struct survey_column {
    struct column column; /* its name is a copy */
    struct slice name;    /* a copy too: without a unit or a path */
    enum column_role role;
    enum heading_kind kind;
    uint32_t filled;
    uint32_t numbers;
    uint32_t indicators;
    uint32_t times;        /* among its first cells */
    uint32_t rises, falls; /* of those times, each from the one before */
    uint64_t last_us;
    uint32_t lists;
    struct dictionary words; /* the first distinct values, and how often each came */
    uint32_t counted;        /* all those together */
    uint32_t scores;         /* cells that are numbers as they are written */
    /* Of those, and of the numbers in lists. A large one is above 1. */
    uint32_t fractions, negatives, positives, large;
    double firsts[SURVEY_FIRSTS];                     /* by row */
    double sum, above_zero, below_one, below_hundred; /* the nearest to each; 0 if there is none */
    bool was_low;                                     /* in the model's known cases, too low for a confidence */
    uint64_t sides[2][SURVEY_ROWS / 64 + 1]; /* a bit for each of the first rows that is nearer to 0, and to 1 */
    /* If these are labels: the column with their score, and what that holds beside each of the first two. */
    const struct survey_column *partner;
    struct survey_range {
        uint32_t count;
        uint32_t below_half[2], above_half[2]; /* as fractions, and as percentages */
        double least, most, sum;
    } beside[2];
};

/* All zeros is empty. */
struct survey {
    uint32_t rows;
    uint32_t count;
    struct survey_column columns[CSV_FIELDS_MAX];
    const char *form;
    /* Under each order of day, month and year. */
    struct {
        bool fails;
        bool leaps;
        uint64_t last_us;
    } orders[SURVEY_ORDERS];
};

/* Whether a survey or a reading has met this column before. Unlike column_is, it takes the name as it is spelled. */
static inline bool survey_is_same(struct column a, struct column b) {
    return a.number == b.number && slice_equal(a.name, b.name);
}
/* With a copy of its name, since those of JSON don't last. Free that. */
struct column survey_keep_column(struct column column);

void survey_add(struct survey *survey, const struct evidence_row *row, const struct guide *guide);
/* For a conclusive survey of a table: passes over the next plain rows, as long as it knows their labels. */
void survey_skim(const struct survey *survey, struct sheet *sheet);
void survey_free(struct survey *survey);

/* An empty one if the survey has not met it. `place` is where it probably is. */
const struct survey_column *survey_column_of(const struct survey *survey, struct column column, uint32_t place);

/* Whether its first cells are all times with a clock. */
bool survey_holds_times(const struct survey_column *column);
static inline bool survey_is_numeric(const struct survey_column *column) {
    return column->scores > 0 && 2 * column->scores >= column->filled;
}
/* Whether it looks like probabilities. */
static inline bool survey_has_shares(const struct survey_column *column) {
    return column->fractions > 0 && 2 * (column->large + column->negatives) < column->scores;
}

/* Whether it is never below one half, or 50 %. */
static inline bool survey_may_be_confidence(const struct survey_column *column) {
    return !column->was_low && column->positives == column->scores &&
           column->above_zero >= (column->large > 0 ? 50 : 0.5);
}
/* Whether, beside such a number, its name or the number of rows suggests that it is the label. */
bool survey_may_be_outcome(const struct survey_column *column);
/* Whether it has only 0 and 1, or words for them. */
bool survey_has_flags(const struct survey_column *column);
/* Cohen's kappa over all pairs of these columns of 0 and 1, in the first rows: 0 by chance, and 1 if they never differ. */
double survey_agreement(const struct evidence_row *row, const uint32_t *columns, uint32_t count);
/* Whether it is full of hypotheses in words, whatever it is called. */
bool survey_has_hypotheses(const struct survey_column *column, const json_t *hypotheses);
/* The one of two classes that the partner of these labels is the probability of, wherever they were cut; else PLAIN_NO_VOTE. Unless
 * `may_overlap`, one cut must explain every label; otherwise one half may explain nine in ten of each. */
uint32_t survey_owner_beside(const struct survey_column *labels, const json_t *hypotheses, uint32_t affirmed,
                             bool may_overlap);

/* How a column's votes are written, the plainest last. Otherwise, it is not full of votes. */
enum survey_spelling { SPELLED_OTHERWISE, SPELLED_AS_TRUTHS, SPELLED_IN_DIGITS, SPELLED_IN_WORDS };
enum survey_spelling survey_spelling_of(const struct survey_column *column, const json_t *hypotheses);
/* Whether it is full of these very words. */
bool survey_shares_words(const struct survey_column *column, const json_t *words);

/* In a row without an amount, finds the columns that hold readings. */
void survey_find_quantities(struct evidence_row *row);
/* Sets the order of dates, if the times allow only one. */
void survey_settle_order(const struct survey *survey, struct moment_style *style);
/* If a row of readings has no column that is called a time, takes the first that is full of them. */
void survey_find_time(struct evidence_row *row);

/* Whether further rows have nothing to add: the headings name a subject, judge, label, probability and truth, or some of them,
 * and the rows so far bear that out and are not sorted. */
bool survey_is_conclusive(const struct survey *survey, const json_t *hypotheses);
bool survey_has_role(const struct survey *survey, enum column_role role);
/* Whether it has an id, a label or a class's column. A "subject" is not enough, since a table of reports has one too. */
bool survey_has_ids(const struct survey *survey);
bool survey_has_times(const struct survey *survey);
bool survey_has_numbers(const struct survey *survey, enum column_role role);
/* Whether it is a table of threats. */
bool survey_has_indicators(const struct survey *survey, const struct guide *guide);

#endif
