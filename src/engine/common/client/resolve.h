/* A confined process can ask DNS, but not the local services through which many systems resolve names: systemd-resolved, Avahi,
 * nscd or SSSD. So it looks its server up as any program does, before it enters the sandbox. */
#ifndef CLIENT_RESOLVE_H
#define CLIENT_RESOLVE_H

#include <stdbool.h>

enum { RESOLVE_ENTRY_BYTES = 2048 };

/* The host of a URL with its addresses, as CURLOPT_RESOLVE takes them. A proxy's URL may lack its scheme. False if the host is
 * an address, or is not found. */
bool resolve_entry(const char *url, bool is_proxy, char ret_entry[RESOLVE_ENTRY_BYTES]);

#endif
