/* The rules that a group uses, and the versions that its members support (base/rules.h). */
#ifndef CMD_RULES_H
#define CMD_RULES_H

#include <jansson.h>

/* Prints the rules in use and who supports which. `group` has "rules"; each of `members` has "name" and
 * "rules_known". */
void rules_print(const json_t *group, const json_t *members);

/* Prints what a move from the rules of `group` to `rules` changes for users, if anything. */
void rules_print_move(const json_t *group, json_int_t rules);

#endif
