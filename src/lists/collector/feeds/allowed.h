/* Allow lists are published in all the forms of block lists, and as MISP warninglists. This reads any of them into the
 * entries of publish/allowlist.h (docs/use/lists.md, "Allow lists"). */
#ifndef IMPORT_ALLOWED_H
#define IMPORT_ALLOWED_H

#include "publish/allowlist.h"
#include "reader/report.h"
#include "subject/host.h"

/* Adds the entries of a text in UTF-8, which reading may modify. One bad line refuses it, because skipping that would block
 * what it was meant to protect. `ret_narrower` counts the rules about less than a whole subject, which free nothing.
 * On success, a blame with a text is a warning. */
enum status allowed_read(struct allowlist *list, char *text, size_t bytes, uint32_t *ret_narrower,
                         struct blame *ret_blame) MUST_USE;
/* The same for what a provider serves, of which `part` chooses some (feeds/allowed_ranges.h). */
enum status allowed_read_ranges(struct allowlist *list, char *text, size_t bytes, const char *part,
                                struct blame *ret_blame) MUST_USE;
/* One line that the owner has typed, and that is neither a host name nor a URL. The blame's text continues the quoted line. */
enum status allowed_read_entry(struct allowlist *list, struct slice line, struct blame *ret_blame) MUST_USE;
/* Whether a name server could be asked for it. Only then is `ret_name` set, to its canonical spelling. */
bool allowed_is_host_name(struct slice text, char ret_name[HOST_BYTES_MAX + 1]);

#endif
