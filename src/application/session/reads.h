/* What a client's reads of signed files share. */
#ifndef SESSION_READS_H
#define SESSION_READS_H

#include "session/requests.h"

/* One try, which replaces `reply`. */
int session_fetch(struct credimus_client *client, const char *path, struct reply *reply) MUST_USE;
/* Moves the client's trust on to the epoch of a file that has verified. */
void session_follow(struct credimus_client *client, const struct reply *file);
/* Takes the text out of a reply, for credimus_client_free. */
void *session_hand_over(struct reply *file);

#endif
