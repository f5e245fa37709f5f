/* A cut is what members agree on: a vector clock over the lanes (Mattern 1989; docs/trust/protocol.md 3). */
#ifndef LANE_CUT_H
#define LANE_CUT_H

#include "quorum/tally.h"
#include "wire/block.h"

struct cut_tip {
    uint64_t seq; /* 0: nothing of this lane is included yet, hash zero */
    struct hash hash;
};

/* A lane's current life (wire/renewal.h). The previous one ended at `last` and this one starts after `begun`. The
 * seqs in between stay empty forever. */
struct cut_life {
    uint64_t last;
    uint64_t begun; /* 0 for the first life */
};

struct cut {
    uint32_t members;
    struct member_set sealed; /* lanes with a fork proof in a block; they never advance */
    struct cut_life lives[MEMBERS_MAX];
    struct cut_tip tips[MEMBERS_MAX]; /* a freshly renewed lane keeps its last batch's hash */
};

void cut_init(struct cut *cut, uint32_t members);
/* Adds empty lanes, up to `members`. */
void cut_widen(struct cut *cut, uint32_t members);
/* Copies only the members in use. */
void cut_copy(struct cut *to, const struct cut *from);
/* The cut after `block`, whose entries, proofs and renewals were checked. `seals` are the members whose fork proofs it
 * carries. */
void cut_apply(struct cut *cut, const struct block *block, const struct member_set *seals);
/* Restarts the lane after `seq` (lanes_reopen); its tip keeps its hash. */
void cut_reopen(struct cut *cut, uint32_t member, uint64_t seq);
/* The newest batch of the lane that the cut includes; seq 0: there is none. */
struct cut_tip cut_newest(const struct cut *cut, uint32_t member);
/* Whether a block on this cut may renew the life `begun`: it must be the current life, the lane unsealed, and the
 * key's seq range large enough for another. */
bool cut_may_renew(const struct cut *cut, uint32_t member, uint64_t begun);

#endif
