/* The accepting side. Unauthenticated connections are limited in number, lifetime and bytes read. When there are too
 * many the oldest is dropped, since an honest member authenticates quickly. */
#ifndef TRANSPORT_LISTENER_H
#define TRANSPORT_LISTENER_H

#include <stddef.h>
#include <stdint.h>

#include "base/status.h"

struct link;
struct transport_peer;
struct transport;

/* Binds and listens on the transport's listener, which is initialised. UNAVAILABLE or IO; `ret_detail` says why. */
enum status listener_open(struct transport *transport, const char *host, uint16_t port, char *ret_detail,
                          size_t detail_bytes) MUST_USE;

/* Accepts a pending connection. */
void listener_accept(struct transport *transport);

/* Ends all unauthenticated incoming connections. */
void listener_end_all(struct transport *transport);

/* Ends those that claim to be this member. */
void listener_end_claims(struct transport_peer *peer);

/* Stops tracking a link that is now up or ended. */
void listener_forget(struct link *link);

#endif
