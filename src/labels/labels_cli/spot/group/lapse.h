/* The warning that a vote or a successor can let an open spot check lapse. Its cases would never get a table, and whoever causes that may not know of it. */
#ifndef CMD_LAPSE_H
#define CMD_LAPSE_H

#include "cli/client/client.h"

/* For a vote that removes this member, or gives it a new key. */
void lapse_warn_of_member(struct client *client, const char *name, bool is_new_key);
/* For a vote that leaves a jury with the names in this array as its checkers. NULL: it ends the jury. */
void lapse_warn_of_checkers(struct client *client, const char *jury, const json_t *checkers);
/* For a successor in which at least so many cases lose their check. It says nothing of 0. */
void lapse_warn_of_successor(uint64_t cases);

#endif
