/* A member chooses the address that it announces, and could aim the others' dials at hosts that only they can reach. The
 * scope of an address says how far inside it lies. */
#ifndef TRANSPORT_SCOPE_H
#define TRANSPORT_SCOPE_H

#include <sys/socket.h>

/* Bits of a set. No member can be at an address without a scope: unspecified, link-local, multicast or reserved. */
enum scope { SCOPE_NONE = 0, SCOPE_PUBLIC = 1, SCOPE_PRIVATE = 2, SCOPE_LOOPBACK = 4 };

/* An IPv6 address that stands for an IPv4 one has that one's scope. */
enum scope scope_of(const struct sockaddr *address);
/* SCOPE_NONE for a name. */
enum scope scope_of_host(const char *host);

#endif
