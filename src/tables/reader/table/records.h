/* Reads JSON as rows of named fields, so that it can be understood like a table.
 *
 * A field's name is its path, such as "meta.tlp". Arrays have no part in a path: their values share one field, with ';'
 * between them. Each top-level object, or each element of a top-level array, is a row; a file that begins with an
 * array of arrays has them one level down. With an anchor, each value at that
 * path is a row instead, and has the fields of all objects around it, wherever they stand. A "*" in an anchor is any
 * key; at its end, the keys themselves are the values. */
#ifndef READER_RECORDS_H
#define READER_RECORDS_H

#include "reader/field/guide.h"
#include "reader/table/csv.h"

/* What has become of a task in a labelling or grading tool. Only work that is done is an answer. */
enum work_state { WORK_DONE, WORK_REJECTED, WORK_SKIPPED, WORK_OPEN, WORK_FAILED, WORK_STATES };

/* Valid during the visit. */
struct named_row {
    uint64_t line;
    uint32_t count;
    uint32_t outer; /* so many of the first fields stand outside the innermost array, and other rows share them */
    struct column columns[CSV_FIELDS_MAX];
    struct slice names[CSV_FIELDS_MAX];  /* without the path, for the fields beside the anchor */
    struct slice values[CSV_FIELDS_MAX]; /* null is empty */
    /* What a format says itself; all zeros in plain JSON and tables. */
    const char *form;      /* its name */
    enum work_state state; /* from WORK_SKIPPED on, the vote is the format's word for that, and no label */
    enum column_role roles[CSV_FIELDS_MAX];
    struct slice units[CSV_FIELDS_MAX];
};

/* For the readers of formats. A field beyond CSV_FIELDS_MAX is dropped, so those with a role come first. */
void named_row_add(struct named_row *record, struct slice name, struct slice value, enum column_role role);
static inline void named_row_add_text(struct named_row *record, const char *name, const char *value,
                                      enum column_role role) {
    named_row_add(record, slice_of_text(name), slice_of_text(value != NULL ? value : ""), role);
}

typedef enum status records_visit(void *context, const struct named_row *record, struct blame *ret_blame);

/* `anchor` may be empty. Fails as tokens_next or the visit does, with STATUS_BAD_TYPE if there is no anchor and a row is no
 * object, or with STATUS_TOO_MANY or STATUS_TOO_LARGE. */
enum status records_read(struct slice text, struct slice anchor, records_visit *visit, void *context,
                         struct blame *ret_blame) MUST_USE;
/* For a log, in which an attacker writes some fields: a character that no string may hold becomes U+FFFD. */
enum status records_read_leniently(struct slice text, struct slice anchor, records_visit *visit, void *context,
                                   struct blame *ret_blame) MUST_USE;

#endif
