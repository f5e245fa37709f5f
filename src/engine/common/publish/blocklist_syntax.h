/* The table of block list formats. Private to publish/blocklist.c and publish/nesting.c. */
#ifndef PUBLISH_BLOCKLIST_SYNTAX_H
#define PUBLISH_BLOCKLIST_SYNTAX_H

#include "publish/blocklist.h"

struct blocklist_syntax {
    uint32_t usual_types;
    uint32_t other_types; /* written only on demand */
    char comment;         /* 0: the format has none */
    /* Whether a subject of those types means only itself in this format. NULL: each does. */
    bool (*holds)(const struct subject *subject);
    /* The rows are distinct and sorted. */
    void (*put)(FILE *out, const struct blocklist *list, const struct blocklist_label *label);
    /* The rest is about names. */
    bool has_wildcards;
    bool stops_at_names;   /* as in DNS, a wildcard does not reach below another name that exists */
    uint32_t wildcard_max; /* the bytes of the longest name that can have one; 0: any can */
    /* Frees what the format can't block by this row. NULL: it can say anything. */
    void (*narrow)(struct blocklist_row *row);
};

extern const struct blocklist_syntax blocklist_syntaxes[BLOCKLIST_FORMATS];

#endif
