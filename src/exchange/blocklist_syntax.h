/* The table of block list formats. Private to exchange/blocklist.c. */
#ifndef EXCHANGE_BLOCKLIST_SYNTAX_H
#define EXCHANGE_BLOCKLIST_SYNTAX_H

#include "exchange/blocklist.h"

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
