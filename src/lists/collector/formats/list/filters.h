/* The rules of one block list overlap, and each program settles that in its own way: in a resolver the nearest rule wins, in
 * an ad blocker the exception, and in a policy zone any name hides the wildcard above it. The group knows one way only, that
 * the nearest report decides. This table takes the rules as their programs mean them, and says which report each name needs.
 *
 * Invariant: read by "the nearest decides", those reports block what the rules block. Where no report can say that, as for an
 * exception with a wildcard, they block less. */
#ifndef READER_FILTERS_H
#define READER_FILTERS_H

#include "reader/report.h"
#include "text/dictionary.h"

/* What a line does with the subjects that it names. Those that list come first. */
enum line_effect {
    EFFECT_LIST,
    EFFECT_LIST_IN_ZONE,     /* a wildcard ends at every name that the zone has (RFC 4592) */
    EFFECT_LIST_IMPORTANT,   /* despite EFFECT_EXCEPT */
    EFFECT_REDIRECT,         /* frees it from rules further up */
    EFFECT_SPARE,            /* frees it from all but nearer rules */
    EFFECT_SPARE_IN_ZONE,    /* as EFFECT_SPARE, and ends as EFFECT_LIST_IN_ZONE */
    EFFECT_EXCEPT,           /* frees it from nearer rules too */
    EFFECT_EXCEPT_IMPORTANT, /* frees it from all */
    EFFECT_CANCEL,           /* switches off the rules that list the same with the same reach */
};

static inline bool effect_lists(enum line_effect effect) { return effect <= EFFECT_LIST_IMPORTANT; }

struct filter_rule {
    struct report_text subject;
    enum line_effect effect;
    enum reach_of_name reach; /* REACH_ITSELF unless the subject is a name */
    bool is_switched_off;     /* it only takes back the same rule, wherever that stands */
    bool is_secret;           /* an exception whose marking forbids naming it */
};

/* An exception for all names that match. */
struct filter_pattern {
    struct report_text text; /* in lower case; "*" stands for anything, also dots */
    bool is_label_bound;     /* it matches from the start of any label, not only of the name */
    bool is_important;
    bool is_secret;
};

/* All zeros, but for `reports`, is an empty table. */
struct filters {
    struct reports *reports; /* has the texts */
    struct filter_subject *subjects;
    uint32_t count;
    struct dictionary places; /* a subject's index plus one */
    struct filter_pattern *patterns;
    uint32_t patterns_count;
    uint32_t effects; /* a bit for each that occurs */
};

/* STATUS_TOO_MANY. */
enum status filters_add(struct filters *filters, struct filter_rule rule) MUST_USE;
void filters_add_pattern(struct filters *filters, struct filter_pattern pattern);
bool filters_have(const struct filters *filters, struct slice name, enum line_effect effect);

/* Every entry of `reports` has its rule here. Drops those that are freed or repeated, gives the others their reach, and adds
 * the exceptions that lie within a cover, as copies of `model`. Without `reports->has_covers`, it leaves the entries that
 * are blocked by name. STATUS_TOO_MANY. */
enum status filters_apply(struct filters *filters, const struct report *model) MUST_USE;
void filters_free(struct filters *filters);

#endif
