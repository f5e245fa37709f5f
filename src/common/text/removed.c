/* The one table of what has been removed. The changelog has each row's step for an upgrade. */
#include "text/removed.h"

const struct removed removed_table[] = {
    {REMOVED_VARIABLE, "CREDIMUS_COMPAT", "unset it, and ask without --evidence, or ask a pool without --cap"},
    {REMOVED_FIELD, "compat", "leave it out, and ask without a mode, or ask a pool without a cap"},
    {REMOVED_OPTION, "sim --canary", "use --plant"},
    {0},
};

const char *removed_instead(enum removed_kind kind, struct slice name) {
    for (const struct removed *row = removed_table; row->name != NULL; row++)
        if (row->kind == kind && slice_equal(name, slice_of_text(row->name))) return row->instead;
    return NULL;
}
