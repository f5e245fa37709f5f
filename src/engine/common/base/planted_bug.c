/* Selects the planted bug. Compiled only with the build option `planted_bugs`. */
#include "base/planted_bug.h"

#include <string.h>

enum planted_bug planted_bug = PLANTED_BUG_NONE;

#define PLANTED_BUG_NAME(NAME, name) [PLANTED_BUG_##NAME] = #name,
static const char *const names[PLANTED_BUG_COUNT] = {PLANTED_BUGS(PLANTED_BUG_NAME)};
#undef PLANTED_BUG_NAME

bool planted_bug_select(const char *name) {
    for (int bug = PLANTED_BUG_NONE + 1; bug < PLANTED_BUG_COUNT; bug++) {
        if (strcmp(names[bug], name) != 0) continue;
        planted_bug = (enum planted_bug)bug;
        return true;
    }
    return false;
}
