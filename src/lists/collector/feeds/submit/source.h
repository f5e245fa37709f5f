/* A named source: one report a subject, all on one observation (credimus-import(1), "Named lists"). A file is compared with
 * the group's state, and only the difference is submitted.
 *
 * Invariant: no local file decides what is submitted. Of imports.db a source needs only the lock and what ids stand for,
 * and it notes there what it retracts. Functions return as convert_file does. */
#ifndef IMPORT_SOURCE_H
#define IMPORT_SOURCE_H

#include "feeds/convert.h"

/* Shrinking by more needs --force, unless few entries are at stake. A real list has been seen to drop 89 % of its entries
 * in a day. */
enum { SOURCE_RETRACTED_PERCENT_MAX = 95, SOURCE_UNGUARDED_MAX = 20 };
enum { SOURCE_NAME_BYTES_MAX = 64 };

/* Reads the file and submits the difference, or in a dry run prints it. Adds to `total` if it succeeds. */
enum status source_import(const struct convert *convert, struct past *past, int64_t now_s, struct tally *total);

/* Retracts all of a source's reports in that list, or with NULL in every list, and adds their number to `retracted`. */
enum status source_retract(struct importer *importer, const char *topic, const char *name, uint64_t *retracted);

/* What the group holds of a source. */
struct source_state {
    uint64_t digest; /* as `claims_digest` of the tally is for a file */
    bool is_due;     /* a report needs renewing */
};
enum status source_look(const struct convert *convert, struct source_state *ret_state);

/* The observation of a source's reports. The source "unknown" is what lists are imported as without a name. */
void source_observation(const char *name, char ret_observation[OBSERVATION_BYTES_MAX + 1]);

#endif
