/* A follower stays with the history that it has, so the first one counts. Whoever forges one would only have to answer first. So
 * before its first list, a follower takes a **canvass** of its sources' histories, and goes with most of them. It does no I/O.
 *
 * A source's vote stays until it shows another history, so that a fork is not forgotten while an honest source is down. */
#ifndef FOLLOW_CANVASS_H
#define FOLLOW_CANVASS_H

#include "home/trust.h"

struct canvass;
struct canvass *canvass_new(uint32_t sources);
/* NULL is ignored. */
void canvass_free(struct canvass *canvass);

/* Takes any certificate as that source's vote. False unless it goes on from the trusted history. */
bool canvass_hear(struct canvass *canvass, uint32_t source, const struct trust *trust, struct slice file);
/* The proof that two votes fork, or NULL. */
const char *canvass_proof(const struct canvass *canvass);
/* The newest history that more sources bear out than any of its rivals; NULL if there is none. `ret_is_sure`: most of all sources
 * have got as far in it as its last epoch. */
const struct trust *canvass_winner(const struct canvass *canvass, bool *ret_is_sure);

#endif
