/* The troubles that a member's status shows: its own causes, and what is wrong with its partners and juries. They are read from the
 * status, so that the two never disagree. */
#ifndef DIAGNOSIS_HEALTH_GROUP_H
#define DIAGNOSIS_HEALTH_GROUP_H

#include <jansson.h>
#include <stdint.h>

/* `hosts` is as for member_health_add_causes. */
void health_group_add(const json_t *status, const json_t *hosts, uint32_t self, json_t *troubles);

#endif
