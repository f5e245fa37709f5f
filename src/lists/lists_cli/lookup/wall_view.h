/* An owner who only observes, or whose customer complains, needs to know who has come and was dropped. This shows a host's table and its
 * record as the kernel has them (enforce/wall.h). */
#ifndef CMD_WALL_VIEW_H
#define CMD_WALL_VIEW_H

#include "cli/client/local.h"
#include "subject/subject.h"

/* {"state"} and, if there is a table that can be read, "entries", "is_full" and "visitors", the busiest first. With `only`, it has just
 * the visitors that this address or network concerns, and no entries. NULL if the follower has no table of its own. */
json_t *wall_view_read(const struct subject *only);

/* For `status`. False, without a word, if the kernel could not be asked. */
bool wall_view_print(const json_t *wall, const char *topic);
/* Only its first line. */
bool wall_view_print_head(const json_t *wall, const char *topic);
/* For `why`. */
void wall_view_print_visits(const json_t *wall, bool is_blocked);

#endif
