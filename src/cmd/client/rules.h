/* By which rules a group goes, and which ones its members know (base/rules.h). */
#ifndef CMD_RULES_H
#define CMD_RULES_H

#include <jansson.h>

/* The newest rules that a member knows, from its own status or from what another says of it; 0: nobody knows. */
json_int_t rules_known_of(const json_t *member);

/* "rules 1; m0, m1 know rules up to 2; m2 knows rules up to 1; m3 is not heard of": `group` has "rules", each of `members` its
 * "name" and "rules_known". */
void rules_print(const json_t *group, const json_t *members);

#endif
