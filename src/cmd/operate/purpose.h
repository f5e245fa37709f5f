/* The sentences with which `status` and `members` begin: what this group does, and how many liars it bears. A newcomer needs these before any figure. */
#ifndef CMD_PURPOSE_H
#define CMD_PURPOSE_H

#include <jansson.h>
#include <stdbool.h>

/* Whether a topic is the block list that every group has, and nobody has used it. */
bool purpose_is_idle_list(const json_t *status, const json_t *topic);
/* `topics` may be NULL, for a member that is too old to have any. */
void purpose_print_uses(const json_t *status, const json_t *topics);
/* `group` is a status, or the answer about the members. A lone member gets no sentence. */
void purpose_print_faults(const json_t *group);

#endif
