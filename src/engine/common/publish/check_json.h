/* A member's API and an offline reader should say the same about a group's spot check, so both get its JSON here. */
#ifndef PUBLISH_CHECK_JSON_H
#define PUBLISH_CHECK_JSON_H

#include "text/text.h"
#include "wire/juries/group_check.h"

/* Both write an object's fields, without its braces. */
void check_json_put(struct text *text, const struct group_check *check);
void check_json_put_history(struct text *text, const struct check_history *history);

/* , "name": an RFC 3339 time, or null for 0. */
void check_json_put_time(struct text *text, const char *name, uint64_t time_us);

#endif
