/* Readers for other tools' formats (credimus-exchange(5)). Each turns a file, which is in memory as a whole, into a list
 * of reports. Nothing is weighed or submitted here, so a refused file has no effect.
 *
 * Invariant: memory besides the file's text is bounded by the limits of reader/tokens.h and reader/report.h. */
#ifndef READER_EXCHANGE_H
#define READER_EXCHANGE_H

#include "reader/report.h"
#include "reader/sniff.h"

/* Each fills and orders `reports`, which must start empty and always needs reports_free. On failure `tokens->blame`
 * says where and why. Besides the statuses of tokens_next: BAD_TYPE, BAD_VALUE, BAD_FORMAT, MISSING, VERSION,
 * CONFLICT, and NOT_FOUND if the file has no reports. */

/* STIX 2.1 or 2.0, in a bundle, the answer of a TAXII server, or a list: indicators as publications, sightings with
 * count, first_seen, where_sighted_refs, opinions; confidence and revoked of each. Other objects are counted and
 * skipped. */
enum status exchange_read_stix(struct tokens *tokens, struct reports *reports) MUST_USE;
/* Events and sightings as MISP writes them, wherever they appear: an answer of events/restSearch,
 * attributes/restSearch or sightings/restSearch, a list, an export. Attributes with to_ids are publications. Types of
 * sightings: 0 seen, 1 false positive, 2 expiration; any other is refused. */
enum status exchange_read_misp(struct tokens *tokens, struct reports *reports) MUST_USE;

/* A table from a logger or an indicator list (credimus-tables(5)), or else a block list. `text` is UTF-8 and is
 * modified. */
enum status exchange_read_table(char *text, size_t bytes, struct reports *reports, struct blame *ret_blame) MUST_USE;

/* The same for JSON, of which the guide names the subject's path (reader/table/records.h). */
enum status exchange_read_json_table(struct slice text, struct reports *reports, struct blame *ret_blame) MUST_USE;
/* Appends the options with which JSON of an unknown kind could be read. */
void exchange_advise_json(struct slice text, struct blame *blame);

/* Block lists, as lines and in JSON. These leave the reports unordered, and set `is_list`. */
enum status exchange_read_list(struct slice text, struct reports *reports, struct blame *ret_blame) MUST_USE;
enum status exchange_read_json_list(struct slice text, struct tokens *tokens, struct reports *reports) MUST_USE;

/* Any of the above. `text` may be modified. */
enum status exchange_read(enum sniffed format, char *text, size_t bytes, struct reports *reports,
                          struct blame *ret_blame) MUST_USE;

#endif
