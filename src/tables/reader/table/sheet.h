/* Reads real-world tables. The separator and the header row are detected from the wanted column names. Titles, empty
 * rows, totals and extra columns are skipped.
 *
 * Invariant: everything skipped is counted or named, so that the caller can report it. */
#ifndef READER_SHEET_H
#define READER_SHEET_H

#include "reader/table/csv.h"
#include "reader/tokens.h"

enum { SHEET_COLUMNS_MAX = 16, SHEET_ALIASES_MAX = 20 };

/* A wanted column's name and then its aliases, in lower case with underscores; ends with NULL. */
struct sheet_column {
    const char *names[SHEET_ALIASES_MAX];
};

/* How much a row looks like the header; 0: it is none. It sees each line once for each separator. */
typedef uint32_t sheet_judge(void *context, const struct csv_record *record);

struct sheet {
    sheet_judge *judge; /* NULL: by the wanted names */
    void *context;
    struct csv_record header;
    struct csv_record record; /* all fields of the row that was read last */
    struct csv csv;
    const struct sheet_column *columns;
    uint32_t count;
    uint32_t width;               /* columns of the table */
    int8_t place[CSV_FIELDS_MAX]; /* the wanted column that each one maps to, or -1 */
    bool has[SHEET_COLUMNS_MAX];  /* which are there */
    uint32_t titles;              /* rows above the header */
    uint32_t totals;              /* rows below that add up or average the others */
    bool is_ragged;               /* set by the caller, who then checks the width of rows */
    uint32_t key; /* may be set: a row with anything in this column, from 1, is no total and no comment */
    bool is_unread[CSV_FIELDS_MAX]; /* may be set: plain_line_split may leave this column's quotes doubled */
    struct slice aside;             /* what sheet_next passed over last, such as comments */
    uint64_t line;                  /* of the header */
};

struct sheet_row {
    uint64_t line;
    struct slice fields[SHEET_COLUMNS_MAX]; /* without blanks around them; empty where there is none */
};

/* `text` is modified; it and `columns` must outlive the rows. Fails, with line and reason, with STATUS_BAD_FORMAT,
 * STATUS_BAD_VALUE, STATUS_TRUNCATED, STATUS_TOO_MANY, or STATUS_MISSING if there is no header. */
enum status sheet_open(char *text, size_t bytes, const struct sheet_column *columns, uint32_t count,
                       struct sheet *ret_sheet, struct blame *ret_blame) MUST_USE;
/* The same without wanted columns: the caller reads `header` and `record`. */
enum status sheet_open_judged(char *text, size_t bytes, sheet_judge *judge, void *context, struct sheet *ret_sheet,
                              struct blame *ret_blame) MUST_USE;
/* Whether that would pass over the first line for a row. A word like "test" makes one look like a header, but comes again below. */
bool sheet_would_take_row(char *text, size_t bytes, sheet_judge *judge, void *context);
/* Where a table's header is, or else its first row. */
struct sheet_start {
    uint64_t line;
    char separator;
    bool has_header;
};

/* The same, but nothing is detected. */
enum status sheet_open_at(char *text, size_t bytes, struct sheet_start start, struct sheet *ret_sheet,
                          struct blame *ret_blame) MUST_USE;
/* Finds the separator and the first row by the shape that most lines have. Whether that row is a header is left to the
 * caller, who then calls sheet_take_header. False if there is no row. */
bool sheet_open_plain(char *text, size_t bytes, struct sheet *ret_sheet);
enum status sheet_take_header(struct sheet *sheet, struct blame *ret_blame) MUST_USE;
/* Where no header was found: refuses a first line that is too wide to be one, or leaves a quote open. */
enum status sheet_check_first_line(struct slice text, struct blame *ret_blame) MUST_USE;
/* Refuses the row that was read last unless it is as wide as the header. */
enum status sheet_check_width(const struct sheet *sheet, struct blame *ret_blame) MUST_USE;
/* A column's name, without blanks or the mark of a comment. */
struct slice sheet_name(struct slice field);
/* Without blanks, no-break spaces included. */
struct slice sheet_trim(struct slice text);
/* Whether a row that begins with this field may add up the others. */
bool sheet_is_total(struct slice text);
/* STATUS_NOT_FOUND at the end. */
enum status sheet_next(struct sheet *sheet, struct sheet_row *ret_row, struct blame *ret_blame) MUST_USE;

/* Whether numbers may have a decimal comma: not where it would end the field. */
static inline bool sheet_has_decimal_comma(const struct sheet *sheet) { return sheet->csv.separator != ','; }

#endif
