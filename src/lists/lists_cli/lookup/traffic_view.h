/* "Is it working, and for whom?" in a terminal: where a member's reports come from, and who follows its lists. Each table has
 * at most `rows`, those in trouble first, and ends with an empty line. */
#ifndef CMD_TRAFFIC_VIEW_H
#define CMD_TRAFFIC_VIEW_H

#include <jansson.h>
#include <stdbool.h>
#include <stdint.h>

/* Of GET /v1/sources, or NULL. False if there was nothing to print. */
bool traffic_view_print_sources(const json_t *answer, size_t rows);
/* Of GET /v1/followers, or NULL. */
void traffic_view_print_followers(const json_t *answer, size_t rows);
/* That of GET /v1/hosts. It takes their rows out of the two above, so that each has one. */
void traffic_view_print_hosts(json_t *answer, size_t rows);

enum { TRAFFIC_AGE_BYTES = 32 };
/* "5 min ago", or "never" for 0. */
const char *traffic_age(uint64_t time_us, char ret_text[TRAFFIC_AGE_BYTES]);

#endif
