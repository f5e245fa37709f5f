/* Dialler: the connecting side. The member with the lower number dials, so that a pair rarely has two links; the other one does when there has
 * been none for a while. After a
 * failure it waits, longer each time up to a bound, with jitter so that members that failed together do not come back
 * together; a link that stayed up for a while ends that. */
#ifndef TRANSPORT_DIALER_H
#define TRANSPORT_DIALER_H

#include <stdbool.h>

struct transport_peer;

/* A link that lasted this long was a good one: the next wait begins from the shortest. */
#define LINK_STABLE_MS 5000

/* Dials now who is this member's to dial, and later, if need be, who ought to dial it. */
void dialer_begin(struct transport_peer *peer);

/* Dials now, unless the member is not reachable, or linked or being dialled already. */
void dialer_dial(struct transport_peer *peer);

/* Dials after the wait that is due; `was_up`: the link that just ended had been up. */
void dialer_schedule(struct transport_peer *peer, bool was_up);

/* Gives up waiting. */
void dialer_stop(struct transport_peer *peer);

/* Lets go of the timer for good. */
void dialer_close(struct transport_peer *peer);

#endif
