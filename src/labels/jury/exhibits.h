/* Nobody can judge a case by its id. Its **exhibits** are what the checker gets to see: the cells of its row in a table, or the path of
 * its image in a folder.
 *
 * Invariant: no column that holds votes, scores or answers is among them, since that would sway the checker. */
#ifndef IMPORT_EXHIBITS_H
#define IMPORT_EXHIBITS_H

#include "credimus/spot_check.h"
#include "import/input.h"
#include "reader/table/csv.h"
#include "text/dictionary.h"
#include "text/text.h"

/* A sheet needs room for its own. */
enum { EXHIBITS_COLUMNS_MAX = CSV_FIELDS_MAX - 8 };

/* All zeros shows nothing. */
struct exhibits {
    uint32_t count;
    char *names[EXHIBITS_COLUMNS_MAX]; /* UTF-8; none is that of a sheet's own column */
    /* Private. */
    uint8_t shown[EXHIBITS_COLUMNS_MAX]; /* places among `headings` */
    uint32_t width;
    char *headings[CSV_FIELDS_MAX];
    struct text cells; /* for each that is filled: its column in a byte, its text and a NUL */
    size_t *ends;      /* of each row there */
    uint32_t rows;
    struct dictionary subjects; /* each with its row, from 1 */
};

struct exhibits_request {
    const char *place;
    const struct credimus_votes *votes; /* only its subjects are read */
    const uint32_t *rows;               /* that need exhibits */
    uint32_t count;
    const json_t *hypotheses;
    bool holds_votes; /* it is one of the members' files */
};

/* Refuses a place that lacks one of the cases, or has it twice in different ways. Always call exhibits_free. */
enum status exhibits_load(struct importer *importer, const struct exhibits_request *request,
                          struct exhibits *exhibits) MUST_USE;
/* The same for the bytes of a table in CSV or JSON, which it modifies. */
enum status exhibits_read(struct importer *importer, const struct exhibits_request *request, struct input *input,
                          struct exhibits *exhibits) MUST_USE;
/* The same refusals, for further cases. */
enum status exhibits_check(struct importer *importer, const struct exhibits_request *request,
                           struct exhibits *exhibits) MUST_USE;
void exhibits_free(struct exhibits *exhibits);

/* UTF-8; empty if there is none. */
const char *exhibits_cell(const struct exhibits *exhibits, struct slice subject, uint32_t column);
/* Whether it is the path of a raster image, by its ending. */
bool exhibits_is_image(const char *cell);

#endif
