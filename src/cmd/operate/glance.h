/* The owner of a few servers wants to see on one screen that they are guarded, and has no use for the words of consensus. This is what
 * `credimus status` shows below its verdict at a terminal. */
#ifndef CMD_GLANCE_H
#define CMD_GLANCE_H

#include "lists_cli/lookup/inquiry.h"

/* `status` is all that --json would print. A glance leaves out too much for a group, and for a member with other work. */
bool glance_suffices(const struct ban_inquiry *inquiry, const json_t *status);
/* At most 13 lines. */
void glance_print(const struct ban_inquiry *inquiry, const json_t *status);

#endif
