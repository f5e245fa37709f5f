/* Subjects that must not be blocked (docs/use/lists.md, "Allow lists"). Files are read in feeds/allowed.h. */
#ifndef PUBLISH_ALLOWLIST_H
#define PUBLISH_ALLOWLIST_H

#include "subject/prefix.h"
#include "subject/subject.h"
#include "text/substrings.h"

/* What a text covers: that subject, a domain with all below it, every subject that contains it, or the names that match
 * it, where a star stands for anything. */
enum allowlist_reach { ALLOW_EXACT, ALLOW_BELOW, ALLOW_CONTAINING, ALLOW_MATCHING, ALLOW_REACHES };

/* An entry covers only some kinds of subject, given as bits. The bit of addresses stands for networks too. */
#define ALLOW_KIND(kind) ((uint8_t)(1U << (kind)))
#define ALLOW_ANY_KIND   UINT8_MAX
_Static_assert(SUBJECT_KINDS <= 8, "a byte has a bit for each kind");

/* Starts zeroed. */
struct allowlist {
    bool takes_text; /* a line of a plain list may be free text; otherwise that is a mistake */
    struct prefixes networks;
    struct prefixes url_networks; /* that cover the URLs on them */
    struct allowlist_texts {
        struct substring *at; /* the marks are kinds */
        size_t count;
    } texts[ALLOW_REACHES];
    /* From allowlist_settle on. */
    struct substrings parts;
    struct substrings pattern_parts; /* a name that has none of these matches no pattern */
};

/* Adds a copy of a text that is in its canonical form. */
void allowlist_keep(struct allowlist *list, enum allowlist_reach reach, const char *text, uint8_t kinds);
void allowlist_keep_network(struct allowlist *list, struct prefix network, uint8_t kinds);
void allowlist_keep_all(struct allowlist *list, const struct allowlist *other);
/* Its networks and texts. */
size_t allowlist_count(const struct allowlist *list);
/* Needed between the last entry and the first question. */
void allowlist_settle(struct allowlist *list);
/* Whether one entry covers the whole subject, or the host of a URL. */
bool allowlist_covers(const struct allowlist *list, const struct subject *subject);
/* Whether it covers every name below this one. */
bool allowlist_covers_below(const struct allowlist *list, const char *name);
void allowlist_free(struct allowlist *list);

#endif
