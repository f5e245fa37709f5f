/* The one table of what has been removed. The changelog has each row's step for an upgrade. */
#include "text/removed.h"

#define FOR_FAMILIES "spot-check, combine and fit learn labels from a crowd"
#define FOR_SWEEP    "--pools attacks pools, and --verdicts compares all modes"

const struct removed removed_table[] = {
    {REMOVED_VARIABLE, "CREDIMUS_COMPAT", "unset it, and ask without --evidence, or ask a pool without --cap"},
    {REMOVED_FIELD, "compat", "leave it out, and ask without a mode, or ask a pool without a cap"},
    {REMOVED_OPTION, "sim --canary", "use --plant"},
    {REMOVED_OPTION, "ask --evidence same",
     "leave it out: the default question allows for evidence that members share"},
    {REMOVED_OPTION, "ask --mode panel", "leave it out: the default question allows for evidence that members share"},
    {REMOVED_FIELD, "mode panel", "ask with the mode median, which allows for evidence that members share"},
    {REMOVED_OPTION, "import --mode panel",
     "leave it out: a list needs several witnesses, and --rho allows for overlap"},
    {REMOVED_OPTION, "feed --mode panel",
     "leave it out: a list needs several witnesses, and --rho allows for overlap"},
    {REMOVED_OPTION, "ask --family", FOR_FAMILIES},
    {REMOVED_FIELD, "family", FOR_FAMILIES},
    {REMOVED_OPTION, "lab --labels", FOR_FAMILIES},
    {REMOVED_OPTION, "lab --truth", FOR_FAMILIES},
    {REMOVED_OPTION, "lab --adversaries", FOR_FAMILIES},
    {REMOVED_OPTION, "lab --canaries", FOR_FAMILIES},
    {REMOVED_OPTION, "lab --attack", FOR_SWEEP},
    {REMOVED_OPTION, "lab --fraction", FOR_SWEEP},
    {REMOVED_OPTION, "lab --hypotheses", FOR_SWEEP},
    {REMOVED_OPTION, "lab --evidence", FOR_SWEEP},
    {REMOVED_OPTION, "lab --panels", FOR_SWEEP},
    {REMOVED_OPTION, "lab --seeds", FOR_SWEEP},
    {REMOVED_OPTION, "lab --html", FOR_SWEEP},
    {REMOVED_OPTION, "lab --precision", FOR_SWEEP},
    {REMOVED_OPTION, "lab --mode panel", FOR_SWEEP},
    {REMOVED_OPTION, "lab --mode pool", FOR_SWEEP},
    {REMOVED_OPTION, "lab --mode both", FOR_SWEEP},
    {0},
};

const char *removed_instead(enum removed_kind kind, struct slice name) {
    for (const struct removed *row = removed_table; row->name != NULL; row++)
        if (row->kind == kind && slice_equal(name, slice_of_text(row->name))) return row->instead;
    return NULL;
}
