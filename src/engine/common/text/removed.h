/* The options, variables and fields that an earlier release had, each with what replaces it. Whoever gives one is told so, since
 * ignoring it would change a script's results without a word. */
#ifndef TEXT_REMOVED_H
#define TEXT_REMOVED_H

#include "base/bytes.h"

enum removed_kind { REMOVED_OPTION, REMOVED_VARIABLE, REMOVED_FIELD };

struct removed {
    enum removed_kind kind;
    const char *name;    /* an option comes after its command: "sim --canary"; a value after its option or field */
    const char *instead; /* follows "NAME has been removed; " */
};

/* Ends with a row without a name. */
extern const struct removed removed_table[];

/* What replaces it, or NULL if it is not in the table. */
const char *removed_instead(enum removed_kind kind, struct slice name);

#endif
