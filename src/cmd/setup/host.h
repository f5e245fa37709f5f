/* A host: a machine that reports fail2ban's bans to its member, and drops what the list has. */
#ifndef CMD_HOST_H
#define CMD_HOST_H

#include "cmd/setup/site.h"

/* Takes back all that `setup host` has done on this machine. */
int host_undo(struct site *site);

#endif
