/* Tests whether a member can reach the others: by asking it if it is running, and otherwise by connecting as it
 * would. */
#ifndef CMD_REACH_H
#define CMD_REACH_H

#include <jansson.h>

#include "cli/command.h"
#include "cmd/operate/trouble.h"
#include "home/config.h"

struct reach_row {
    char name[MEMBER_NAME_BYTES_MAX + 1];
    char problem[TROUBLE_TEXT_BYTES]; /* empty: there is none */
};

/* Fills one row per other member; `ret_rows` holds MEMBERS_MAX. Takes a few seconds if one doesn't answer. Returns
 * COMMAND_DONE, or prints the error and returns the exit status. */
int reach_look(const struct invocation *invocation, const char *directory, struct reach_row *ret_rows,
               uint32_t *ret_count);

#endif
