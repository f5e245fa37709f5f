/* What each member does to the lists has to be in plain sight: the second table of `credimus members`. */
#ifndef CMD_LISTS_INFLUENCE_VIEW_H
#define CMD_LISTS_INFLUENCE_VIEW_H

#include <jansson.h>

/* For the members of /v1/members. It leaves out each list about which there is nothing to say. */
void influence_view_print(const json_t *members);

#endif
