/* A refused run still saves a draft of its layouts, for the user to correct (import/layout_notes.h). */
#ifndef IMPORT_LAYOUT_DRAFT_H
#define IMPORT_LAYOUT_DRAFT_H

#include "import/importer.h"

/* After a refusal: gives the draft a layout for this file too, if it has none. Nothing is said, and the error stays. `hypotheses` may be NULL. */
void layouts_draft(const struct importer *importer, const char *place, const json_t *hypotheses, bool is_answers);

#endif
