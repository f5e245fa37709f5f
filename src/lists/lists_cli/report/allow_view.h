/* An owner must be able to see why an address is allowed, who put it there, and whether names and URLs still answer. */
#ifndef CMD_ALLOW_VIEW_H
#define CMD_ALLOW_VIEW_H

#include "cli/command.h"
#include "sightings/own_allowlist.h"

/* As `allow --list --json` has it. A new reference. */
json_t *allow_view_json(const struct allow_entry *entry);
/* One line, and a second one for its trouble. */
void allow_view_print(const struct allow_entry *entry);
/* Fills a zeroed list from the member's directory, so the member need not run. Returns an array of sentences about what could
 * not be read. */
json_t *allow_view_read(const struct invocation *invocation, struct own_allowlist *all);
/* `allow --list`. */
int allow_view_list(const struct invocation *invocation);

#endif
