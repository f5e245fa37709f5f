/* The connecting side. The lower-numbered member dials, so a pair rarely has two links; the other dials only after a
 * while without one. Retries use capped backoff, with jitter so that members don't reconnect in lockstep. A stable link
 * resets the backoff. */
#ifndef TRANSPORT_DIALER_H
#define TRANSPORT_DIALER_H

#include <stdbool.h>
#include <stdint.h>

struct transport_peer;

/* A link that lasts this long resets the backoff. */
#define LINK_STABLE_MS 5000

/* Dials now if that is our role; otherwise schedules a fallback dial. */
void dialer_begin(struct transport_peer *peer);

/* Dials now, unless the member is not reachable, or linked or being dialled already. */
void dialer_dial(struct transport_peer *peer);

/* Dials after the backoff; `was_up`: the link that just ended had been up. */
void dialer_schedule(struct transport_peer *peer, bool was_up);

/* Cancels the wait. */
void dialer_stop(struct transport_peer *peer);

/* Closes the timer. */
void dialer_close(struct transport_peer *peer);

/* Port 0, or a host that does not fit: nowhere. */
struct transport_way;
void dialer_set_way(struct transport_way *way, const char *host, uint16_t port);

/* Schedules a dial if the peer has neither a link nor a dial, running or due. */
void dialer_resume(struct transport_peer *peer);

#endif
