/* Converts one row of a file to the JSON that the API takes. */
#ifndef IMPORT_EVIDENCE_ROW_H
#define IMPORT_EVIDENCE_ROW_H

#include "exchange/records.h"
#include "import/upload.h"

struct evidence_row {
    const struct named_row *record;
    enum column_role roles[CSV_FIELDS_MAX];
    bool has[COLUMN_ROLES_COUNT];
    bool has_decimal_comma;
};

/* Whether a name is one of those that evidence has. */
bool row_knows(const struct guide *guide, struct slice name);
/* Gives each column of the record its role. STATUS_BAD_VALUE: two have the same name. */
enum status row_find_roles(struct evidence_row *row, const struct guide *guide, struct blame *ret_blame) MUST_USE;
/* Whether one of them says what was observed. */
static inline bool row_has_amount(const struct evidence_row *row) {
    return row->has[COLUMN_LLR] || row->has[COLUMN_LOGLIK] || row->has[COLUMN_PROBABILITY] || row->has[COLUMN_VOTE] ||
           row->has[COLUMN_VALUE];
}

/* Appends the row or counts why not, or refuses it: STATUS_BAD_VALUE, STATUS_BAD_FORMAT, STATUS_TOO_LARGE,
 * STATUS_MISSING, STATUS_CONFLICT. */
enum status row_put(const struct evidence_row *row, struct upload_reading *reading, struct upload *upload,
                    struct blame *ret_blame) MUST_USE;

#endif
