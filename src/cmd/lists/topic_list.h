/* A topic's list, read from a member. */
#ifndef CMD_TOPIC_LIST_H
#define CMD_TOPIC_LIST_H

#include "cmd/client/client.h"

/* Both talk to the member of the first argument, and return as client_get does. */

/* GET /v1/topics/TOPIC, followed by `resource`. */
int topic_list_get(const struct invocation *invocation, const char *topic, const char *resource,
                   struct reply *ret_reply);
/* Writes the list as the options of cmd/lists/list_output.h say. */
int topic_list_export(const struct invocation *invocation, const char *topic);

#endif
