/* Logs each proposal that waits for this member's vote, once. A member that keeps changing its proposals gets a few
 * lines and then one every ten minutes, and can't keep anybody else's out of the log. */
#ifndef NODE_ANNOUNCE_H
#define NODE_ANNOUNCE_H

#include "machine/machine.h"

enum { ANNOUNCED_MAX = MEMBERS_MAX * (1 + TOPIC_PROPOSALS_MAX) };

/* All zeros at first. */
struct announcer {
    uint32_t count;
    uint64_t logged[ANNOUNCED_MAX];       /* digests of those that still wait */
    uint64_t spent_until_us[MEMBERS_MAX]; /* by proposer: when its allowance is whole again */
};

void announcer_look(struct announcer *announcer, const struct machine *machine, uint32_t self, uint64_t mono_us);

#endif
