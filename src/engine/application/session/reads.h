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
/* Asks the judge, with this machine's clock and the client's waivers. The findings go to the client. */
int session_rely(struct credimus_client *client, struct slice file, struct credimus_reliance reliance,
                 struct credimus_judgement *judgement) MUST_USE;
/* Notes CREDIMUS_E_UNEXPECTED. `what` goes before the judge's clause. A default's refusal has its code as the error's name. */
int session_refuse_unexpected(struct credimus_client *client, const char *what,
                              const struct credimus_judgement *judgement);

#endif
