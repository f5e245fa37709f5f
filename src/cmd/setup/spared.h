/* What a host's firewall lets through whatever is listed, so that its owner and its member's partners keep a way in. */
#ifndef CMD_SPARED_H
#define CMD_SPARED_H

#include "cmd/setup/site.h"
#include "lists_cli/follow/host_settings.h"

/* Each adds what the settings lack. The first is for open sessions on sshd's ports, and the second for the ports of this machine's
 * members, if it has any. */
void spared_add_sessions(struct site *site, struct host_settings *settings);
void spared_add_members(const struct site *site, struct host_settings *settings);

#endif
