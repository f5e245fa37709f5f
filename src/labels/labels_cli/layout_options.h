/* The options with which a user sees, saves and pins the layouts of a run (reader/layout/layouts.h). They may stand anywhere in a command's table.
 * Its job needs confined_add_layouts. */
#ifndef CMD_LAYOUT_OPTIONS_H
#define CMD_LAYOUT_OPTIONS_H

#include "tables_cli/confined/confined.h"
#include "tables_cli/engine.h"

/* clang-format off */
#define LAYOUT_OPTION_SPECS \
    {"layout", "FILE", "read votes and answers only by these layouts, and guess nothing", 0}, \
    {"save-layout", "FILE", "write how they were read, as JSON to edit and give to --layout", 0}
#define LAYOUT_DRY_RUN_SPEC \
    {"dry-run", NULL, "only show each file's layout, and three rows as they would count", 0}
/* clang-format on */

/* Each returns an exit status. */

/* After the guide is read: gives the importer its layouts. */
int layout_options_begin(struct engine_run *run);
/* After the files are read, with what that came to: saves the layouts or a draft, and in a dry run shows them, also those that were refused. */
int layout_options_finish(struct engine_run *run, enum status status);
/* Only the refusal, if it is one, before which it saves a draft. */
int layout_options_refuse(struct engine_run *run, enum status status);
/* Only the saving. */
int layout_options_save(struct engine_run *run);
void layout_options_end(struct engine_run *run);

bool layout_options_is_dry(const struct invocation *invocation);

#endif
