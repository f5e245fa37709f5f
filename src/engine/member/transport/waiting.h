/* A second process with a member's key must not take the link of one that is alive, or both would get their partners'
 * replies and sign. Its link **waits** instead: nothing is sent on it, and its frames are dropped, except that presences
 * (wire/presence.h) pass between the two. It takes over when it speaks while the other has fallen silent, so the half-open
 * link of a crashed machine holds nobody up. */
#ifndef TRANSPORT_WAITING_H
#define TRANSPORT_WAITING_H

#include "transport/link.h"

/* For a link that has just been authenticated: whether it has to wait, and now does. It displaces one that waited before. */
bool waiting_begin(struct link *link);

/* For each frame of a link that is up: whether to deliver it. May make the link its peer's current one, or end it. */
bool waiting_admits(struct link *link, struct slice frame);

/* The link has brought a frame that is no presence, or part of a long one. */
void waiting_note_life(struct link *link);

#endif
