/* The table of `credimus members` for default questions: who opposed how many verdicts, and the weights that follow. */
#ifndef CMD_ASK_DISSENT_TABLE_H
#define CMD_ASK_DISSENT_TABLE_H

#include <jansson.h>

/* `members` is the list of /v1/members. Prints nothing under older rules. */
void dissent_table_print(const json_t *members, int name_columns);

#endif
