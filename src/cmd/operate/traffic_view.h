/* "Is it working, and for whom?" in a terminal: where a member's reports come from, and who follows its lists. Each table has
 * at most `rows`, those in trouble first, and ends with an empty line. */
#ifndef CMD_TRAFFIC_VIEW_H
#define CMD_TRAFFIC_VIEW_H

#include <jansson.h>
#include <stdbool.h>

/* Of GET /v1/sources, or NULL. False if there was nothing to print. */
bool traffic_view_print_sources(const json_t *answer, size_t rows);
/* Of GET /v1/followers, or NULL. */
void traffic_view_print_followers(const json_t *answer, size_t rows);

#endif
