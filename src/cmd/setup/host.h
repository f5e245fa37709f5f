/* A host: a machine that reports fail2ban's bans to its member, and drops what the list has. */
#ifndef CMD_HOST_H
#define CMD_HOST_H

#include "cmd/setup/site.h"

/* Takes back all that `setup host` has done on this machine. */
int host_undo(struct site *site);
/* Stops the follower, and takes its table out of the kernel. */
int host_stop_blocking(struct site *site);
/* If this machine is a host, has its firewall spare the ports of the machine's members. Its other options stay. */
int host_spare_members(struct site *site);

#endif
