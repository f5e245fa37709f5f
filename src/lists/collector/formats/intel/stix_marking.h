/* The markings of a STIX document (STIX 2.1, 7.2). An object refers to definitions that may come later, in an earlier
 * file, or nowhere, so they are applied at the end. Private to this room.
 *
 * Invariant: a reference that can't be resolved counts as red. */
#ifndef READER_STIX_MARKING_H
#define READER_STIX_MARKING_H

#include <jansson.h>

#include "reader/report.h"

/* Which reports and subjects a marking covers. */
struct stix_span {
    uint32_t reports_from, reports_to, subjects_from, subjects_to;
};
#define STIX_WHOLE_DOCUMENT ((struct stix_span){0, UINT32_MAX, 0, UINT32_MAX})

struct stix_reference {
    struct stix_span span;
    struct report_text id; /* empty: `marking` is known */
    enum marking marking;
};

/* All zeros, with `reports` set. */
struct stix_markings {
    struct reports *reports;
    struct stix_reference *references;
    uint32_t count;
    json_t *levels; /* of the document's definitions, by id */
    /* The current object. */
    uint32_t from; /* its first reference */
    enum marking marking;
    bool is_statement;
    char name[NAMES_ONE_BYTES + 1];  /* as a definition */
    char level[NAMES_ONE_BYTES + 1]; /* what it defines, for marking_of_level */
};

/* Whether a field of an object is for stix_markings_take. */
bool stix_markings_want(struct slice key);
/* Reads the value of that field, whose key was read last. */
enum status stix_markings_take(struct stix_markings *markings, struct tokens *tokens) MUST_USE;
void stix_markings_add_label(struct stix_markings *markings, struct slice label);
/* Takes a text from within an extension. */
void stix_markings_add_field(struct stix_markings *markings, struct slice key, struct slice text);

/* Makes the current object the definition of `id`. */
enum status stix_markings_define(struct stix_markings *markings, struct tokens *tokens, struct slice id) MUST_USE;
/* Ends the current object. */
void stix_markings_cover(struct stix_markings *markings, struct stix_span span);
/* Marks the reports and subjects, and frees the rest. */
void stix_markings_apply(struct stix_markings *markings);

#endif
