/* Describes a group file: its members and its fingerprint. */
#ifndef CMD_GROUP_ABOUT_H
#define CMD_GROUP_ABOUT_H

#include <jansson.h>
#include <stdio.h>

#include "home/group_file.h"

/* Its members with their addresses, and how many may join later. */
void group_about_print(FILE *out, const struct group_file *group);
/* The fingerprint, and what to do with it. */
void group_about_print_fingerprint(FILE *out, const struct group_file *group);
/* The same as an object. A new reference. */
json_t *group_about_json(const struct group_file *group);

#endif
