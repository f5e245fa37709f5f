/* Reads JSON as rows of named fields, so that it can be understood like a table.
 *
 * A field's name is its path, such as "meta.tlp". Arrays have no part in a path: their values share one field, with ';'
 * between them. Each top-level object, or each element of a top-level array, is a row. With an anchor, each value at that
 * path is a row instead, and has the fields of all objects around it, wherever they stand. A "*" in an anchor is any
 * key; at its end, the keys themselves are the values. */
#ifndef EXCHANGE_RECORDS_H
#define EXCHANGE_RECORDS_H

#include "exchange/csv.h"
#include "exchange/guide.h"

/* Valid during the visit. */
struct named_row {
    uint64_t line;
    uint32_t count;
    uint32_t outer; /* so many of the first fields stand outside the innermost array, and other rows share them */
    struct column columns[CSV_FIELDS_MAX];
    struct slice names[CSV_FIELDS_MAX];  /* without the path, for the fields beside the anchor */
    struct slice values[CSV_FIELDS_MAX]; /* null is empty */
};

typedef enum status records_visit(void *context, const struct named_row *record, struct blame *ret_blame);

/* `anchor` may be empty. Fails as tokens_next or the visit does, with STATUS_BAD_TYPE if there is no anchor and a row is no
 * object, or with STATUS_TOO_MANY or STATUS_TOO_LARGE. */
enum status records_read(struct slice text, struct slice anchor, records_visit *visit, void *context,
                         struct blame *ret_blame) MUST_USE;

#endif
