/* A topic's list, read from a member. */
#ifndef CMD_TOPIC_LIST_H
#define CMD_TOPIC_LIST_H

#include "cli/client/client.h"
#include "subject/prefix.h"

/* All talk to the member of the first argument, and return as client_get does. */

/* Writes the list as the options of lists_cli/lookup/list_output.h say. `best` is as in a blocklist_choice. */
int topic_list_export(const struct invocation *invocation, const char *topic, uint32_t best, bool is_by_foresight);
/* Fills an empty set with the list's holes, for cutouts_pattern. The caller frees them, even on failure. */
int topic_list_holes(const struct invocation *invocation, const char *topic, struct prefixes *holes);

#endif
