/* Which facts about a machine and its member are troubles, and what their owner should type (health/troubles.h). It asks nobody. */
#ifndef CMD_HEALTH_H
#define CMD_HEALTH_H

#include "cmd/operate/health_look.h"

/* Returns a new list. */
json_t *health_judge(const struct health_facts *facts);

#endif
