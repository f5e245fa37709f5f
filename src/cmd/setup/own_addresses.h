/* A firewall that blocks its own host, its member or its operator can't be mended from afar. This finds the addresses that must
 * be allowed before anything is dropped. */
#ifndef CMD_OWN_ADDRESSES_H
#define CMD_OWN_ADDRESSES_H

#include "text/text.h"

/* Adds lines to an allow list, unless it has them: for this machine's interfaces, the member at `api` (HOST:PORT), the
 * resolvers, and the client of the SSH session that this process runs in. */
void own_addresses_put(struct text *list, const char *api);

#endif
