/* A member that has lost its record of hosts can't tell whose the older bans are, so taking back a host's bans may leave some.
 * The two commands that do so must not let that pass for success. */
#ifndef CMD_REPORT_TAKEN_BACK_H
#define CMD_REPORT_TAKEN_BACK_H

#include <jansson.h>

/* Names those bans on standard error, if the member's answer has any. */
void taken_back_warn(const json_t *answer);

#endif
