/* Columns and fields that change what a row means: markings, classifications, switches and expiry. */
#ifndef EXCHANGE_MEANING_H
#define EXCHANGE_MEANING_H

#include "exchange/report.h"

enum meaning_role {
    MEANING_NONE,
    MEANING_MARKING, /* a TLP level */
    MEANING_LABELS,  /* free words, among which "tlp:red" and "benign" count */
    MEANING_ON,      /* the row counts only if this is true */
    MEANING_OFF,     /* or only if it is false */
    MEANING_EXPIRY,
};

/* All zeros: nothing speaks against the row. */
struct meaning {
    enum marking marking;
    bool is_benign;
    bool is_withdrawn;
};

enum meaning_role meaning_role_of(struct slice name);
/* Adds what one value says. A marking that is not understood counts as red; any other such value gives false. */
bool meaning_add(struct meaning *meaning, enum meaning_role role, struct slice value, uint64_t now_us);
/* Whether the word names a type of indicator, such as "domain" or "sha256". */
bool meaning_is_type(struct slice word);

#endif
