/* Each sensor's file has its own rows in its own order, and may lack some. A **logbook** joins them and their answers by subject, into the columns
 * that a backtest takes (credimus/backtest.h).
 *
 * Invariant: the questions come in an order that agrees with every sensor's. If there is none, earlier files decide, and a note says so. */
#ifndef IMPORT_LOGBOOK_H
#define IMPORT_LOGBOOK_H

#include "import/importer.h"

/* All zeros is empty. */
struct logbook {
    json_t *hypotheses; /* may be set; the files give them otherwise */
    size_t questions;
    uint32_t count;
    char *names[MEMBERS_MAX]; /* as in its file, or that file's; not safe for a terminal */
    uint8_t *reports[MEMBERS_MAX];
    int8_t *truths;
    /* Private. */
    char *subjects;
    uint64_t *offsets;
    uint32_t *order; /* for each question its place among the subjects; NULL if that is the same */
};

/* Reads files, URLs or "-", and says in notes how. Always call logbook_free. */
enum status logbook_load(struct importer *importer, const char *const *places, size_t count, const char *answers,
                         struct logbook *logbook) MUST_USE;
void logbook_free(struct logbook *logbook);

static inline struct slice logbook_subject(const struct logbook *logbook, size_t question) {
    const uint64_t *offset = &logbook->offsets[logbook->order != NULL ? logbook->order[question] : question];
    return slice_of(logbook->subjects + offset[0], offset[1] - offset[0]);
}

#endif
