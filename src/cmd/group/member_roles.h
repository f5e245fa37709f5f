/* The warning that a change of members leaves a topic of questions too few stations or checkers. Afterwards its verdicts just stop. */
#ifndef CMD_MEMBER_ROLES_H
#define CMD_MEMBER_ROLES_H

#include "cli/client/client.h"

/* For a proposal as it is posted. It says nothing of other changes than adding or removing a member. */
void member_roles_warn(struct client *client, const json_t *proposal);

#endif
