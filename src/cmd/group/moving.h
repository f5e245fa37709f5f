/* Changes to the addresses in a member's config.json, which a running member takes up at once. */
#ifndef CMD_MOVING_H
#define CMD_MOVING_H

#include "cli/client/client.h"
#include "cmd/group/card.h"

/* After a vote to add the card's owner. A member without an address may be all that the newcomer could learn from, so it
 * must dial first, and keeps the card's address. Only warns if it can't. */
void moving_note_newcomer(const struct invocation *invocation, struct client *client, const struct card *card);

#endif
