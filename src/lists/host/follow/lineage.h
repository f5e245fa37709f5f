/* A member that was restored alone, or has dropped a dead partner, goes on under a new genesis, and nobody should have to visit its
 * hosts. A host believes its member anyway, so it also believes the member's key about which group is its group (wire/successor.h).
 * Its **lineage** is what it knows of that: the newest chain, and the chains that it has left. It does no I/O.
 *
 * Two restores from one backup give rivals, of which neither succeeds the other. The one that was signed later wins. A wrong
 * clock at the first can't lock the second out, since no statement counts as newer than the moment at which the host took it.
 *
 * A backup may be older than the member's partners. The host then stays with them, unless its owner has meant to leave them.
 *
 * Invariants: a chain that was left is never taken again. What is refused changes nothing but `refusal`. */
#ifndef FOLLOW_LINEAGE_H
#define FOLLOW_LINEAGE_H

#include "follow/copy.h"
#include "text/text.h"
#include "wire/successor.h"

#define LINEAGE_FILE "group"

/* Beyond these, the order of rivals keeps the old ones out. */
enum { LINEAGE_LEFT_MAX = 4 * SUCCESSORS_MAX };

struct lineage {
    struct verified_copy *copy; /* borrowed */
    struct hash given;          /* the chain of the genesis that the owner gave */
    struct hash chain;          /* the newest, whose first list the copy may still await */
    uint64_t since_us;          /* a rival must be signed after this */
    uint32_t place;             /* the member's; MEMBERS_MAX: it has not said yet */
    uint32_t left_count;
    struct hash left[LINEAGE_LEFT_MAX]; /* oldest first */
    const char *refusal;                /* of the member's last answer, in static storage; NULL: none */
    bool is_unsaved;
};

/* For a copy that is still empty, and has the genesis that the owner gave. */
void lineage_init(struct lineage *lineage, struct verified_copy *copy);
/* Right after that. STATUS_WRONG_CHAIN: the owner has given another genesis since. A failure changes nothing. */
enum status lineage_read(struct lineage *lineage, struct slice file) MUST_USE;
/* Store it before the first list of a new chain. It names the genesis of the list before too, so either can be read back. */
void lineage_put(const struct lineage *lineage, struct text *text);

bool lineage_has_left(const struct lineage *lineage, const struct hash *chain);
/* Takes the member's successors. If they lead to a new chain, the copy awaits its first list. */
void lineage_hear(struct lineage *lineage, struct slice answer, uint64_t now_us);

#endif
