/* Exported ballots are one member's word, and members prune them. A saved table's certificate is the group's word, and lasts. This
 * verifies such files as `credimus verify` does, and takes their verdicts and any ballots. */
#ifndef IMPORT_CERTIFIED_H
#define IMPORT_CERTIFIED_H

#include "import/jury/minutes.h"

/* Whether it begins like a certificate. */
bool certified_is_named(const struct input *input);
/* As minutes_load. `genesis` is the path of a genesis or a trust file; NULL is refused. */
enum status certified_load(struct importer *importer, const struct minutes_files *files, const char *genesis,
                           struct minutes *minutes);

#endif
