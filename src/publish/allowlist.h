/* Subjects that must not be blocked (docs/use/lists.md, "Allow lists"). */
#ifndef PUBLISH_ALLOWLIST_H
#define PUBLISH_ALLOWLIST_H

#include "subject/prefix.h"
#include "subject/subject.h"

enum { ALLOWLIST_ERROR_BYTES = 256 };

/* What a text covers: that subject, a domain with all below it, or every subject that contains it. */
enum allowlist_reach { ALLOW_EXACT, ALLOW_BELOW, ALLOW_CONTAINING, ALLOW_REACHES };

/* Starts zeroed. */
struct allowlist {
    bool takes_text; /* a line of a plain list may be free text; otherwise that is a mistake */
    struct prefixes networks;
    struct allowlist_texts {
        char **at;
        size_t count;
    } texts[ALLOW_REACHES];
};

/* Adds a plain list or a MISP warninglist, in UTF-8. One bad line gives STATUS_BAD_FORMAT, because skipping it would
 * block what it was meant to protect. `ret_error` may quote the file. */
enum status allowlist_read(struct allowlist *list, struct slice text, char ret_error[ALLOWLIST_ERROR_BYTES]) MUST_USE;
/* Adds a copy of a text that is in its canonical form. */
void allowlist_keep(struct allowlist *list, enum allowlist_reach reach, const char *text);
/* Needed between the last read and the first question. */
void allowlist_settle(struct allowlist *list);
/* Whether one entry covers the whole subject, or the host of a URL. */
bool allowlist_covers(const struct allowlist *list, const struct subject *subject);
/* Whether it covers every name below this one. */
bool allowlist_covers_below(const struct allowlist *list, const char *name);
void allowlist_free(struct allowlist *list);

#endif
