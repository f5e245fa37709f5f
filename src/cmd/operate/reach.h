/* Whether a member finds the others, and why not: by what it says itself while it runs, else by trying as it would. */
#ifndef CMD_REACH_H
#define CMD_REACH_H

#include <jansson.h>

#include "cmd/command.h"
#include "cmd/operate/trouble.h"
#include "node/config.h"

struct reach_row {
    char name[MEMBER_NAME_BYTES_MAX + 1];
    char problem[TROUBLE_TEXT_BYTES]; /* empty: there is none */
};

/* One row for each other member; `ret_rows` has MEMBERS_MAX. Takes some seconds when somebody doesn't answer. COMMAND_DONE, or what to
 * return after the reason was said. */
int reach_look(const struct invocation *invocation, const char *directory, struct reach_row *ret_rows,
               uint32_t *ret_count);

#endif
