/* The verdict on health, as a terminal, a monitoring system and the owner's notifier get it. */
#ifndef CMD_HEALTH_VIEW_H
#define CMD_HEALTH_VIEW_H

#include <stdio.h>

#include "health/troubles.h"

/* One line with the verdict, and then the troubles, the worst first. */
void health_print(FILE *out, json_t *troubles, bool with_notices);

#endif
