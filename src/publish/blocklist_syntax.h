/* The table of block list formats. Private to publish/blocklist.c. */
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
};

extern const struct blocklist_syntax blocklist_syntaxes[BLOCKLIST_FORMATS];

#endif
