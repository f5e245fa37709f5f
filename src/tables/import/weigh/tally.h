/* The tally of an import or a feed: what was submitted, and everything that was not, so that nobody mistakes a part
 * for the whole. */
#ifndef IMPORT_TALLY_H
#define IMPORT_TALLY_H

#include "import/weigh/account.h"
#include "reader/report.h"

enum tally_kind {
    TALLY_ITEMS,
    TALLY_ASKED,
    TALLY_INVALID,
    TALLY_BAD,
    TALLY_EXCEPTIONS,
    TALLY_CANCELLED,
    TALLY_NARROWER,
    TALLY_UNCOVERED,
    TALLY_SUFFIXES,
    TALLY_HUGE,
    TALLY_SILENT, /* these six as in enum row_omission */
    TALLY_REMARK,
    TALLY_TYPE,
    TALLY_PRIVATE,
    TALLY_UNIT,
    TALLY_UNCHOSEN,
    TALLY_IGNORED,
    TALLY_EXPIRED,
    TALLY_OUTDATED,
    TALLY_SUPERSEDED,
    TALLY_AMBER,
    TALLY_AMBER_STRICT,
    TALLY_RED,
    TALLY_CLOSED,
    TALLY_UNASKED,
    TALLY_UNEXPLAINED,
    TALLY_REISSUED,
    TALLY_FULL,
    TALLY_APART,
    TALLY_OWN_TERMS,
    TALLY_SHORTENED,
    TALLY_VANISHED,
    TALLY_KNOWN,
    TALLY_ROUNDED,
    TALLY_ABSTENTIONS,
    TALLY_RENEWED,
    TALLY_LATE,
    TALLY_REPLACED,
    TALLY_RETRACTED,
    TALLY_KINDS,
};

struct tally {
    uint64_t counts[TALLY_KINDS];
    uint64_t freed;  /* those of the retracted ones that `recall` has ended (feeds/convert.h) */
    uint64_t unsure; /* reports with less than full confidence */
    struct blame first_invalid;
    uint64_t understood; /* reports that were read, whatever became of them */
    struct names causes[OMISSIONS];
    struct names restrictions;
    struct import_account account; /* of one file; it is not added up */
    const char *file;              /* that the notes name; may be NULL */
    uint64_t claims_digest;        /* of all that a feed's file claims */
};

/* Adds what the reader left out. */
void tally_add_reports(struct tally *tally, const struct reports *reports);
/* The same for evidence, whose account becomes the tally's. */
void tally_add_evidence(struct tally *tally, const struct upload_reading *reading);
void tally_add(struct tally *tally, const struct tally *more);

/* One line on standard error for each count that is not zero. */
void tally_print_notes(const struct tally *tally, struct importer *importer);
/* One more, to end with: how many of the member's reports were added, removed and unchanged. */
void tally_print_change(const struct tally *tally, struct importer *importer);
/* The result in JSON: the fields of `head`, whose reference it takes, and then all counts. */
void tally_print_json(const struct tally *tally, const struct importer *importer, json_t *head);

static inline const char *tally_plural(uint64_t count) { return count == 1 ? "" : "s"; }

#endif
