/* Converts one row of a file to the JSON that the API takes. */
#ifndef IMPORT_EVIDENCE_ROW_H
#define IMPORT_EVIDENCE_ROW_H

#include "import/upload.h"

/* The fields of a tell, and "vote": what a judge said, in words or as a probability. */
enum row_field {
    ROW_QUESTION,
    ROW_OBSERVATION,
    ROW_LLR,
    ROW_LOGLIK,
    ROW_PROBABILITY,
    ROW_VOTE,
    ROW_CONTENT,
    ROW_CONTENT_BASE64,
    ROW_OBSERVED_AT,
    ROW_FIELDS
};
extern const struct sheet_column row_columns[ROW_FIELDS];

struct evidence_row {
    uint64_t line;
    bool has_decimal_comma;
    struct slice fields[ROW_FIELDS]; /* empty: not there */
};

/* Appends the row, or explains why not: STATUS_BAD_VALUE, STATUS_BAD_FORMAT, STATUS_TOO_LARGE, STATUS_MISSING. */
enum status row_put(const struct evidence_row *row, struct upload_reading *reading, struct upload *upload,
                    struct blame *ret_blame) MUST_USE;

#endif
