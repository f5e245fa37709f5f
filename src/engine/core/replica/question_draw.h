/* A checker who chose its own questions could hide the failures. So in a topic that checks only one question in several, the checker's
 * replica draws them, and publishes the draw after each seal (machine/questions/tracks.h).
 *
 * Nothing is stored: the draw follows from the member's key, and nobody else can foresee it. */
#ifndef REPLICA_QUESTION_DRAW_H
#define REPLICA_QUESTION_DRAW_H

#include "replica/replica.h"

/* The secret of this member's draws, which the caller wipes. STATUS_NOT_ALLOWED without a key in the roster. */
enum status replica_draw_secret(const struct replica *r, struct hash *ret_secret) MUST_USE;
bool question_draw_takes(const struct hash *secret, const struct question_id *id, uint32_t check_one_in);

#endif
