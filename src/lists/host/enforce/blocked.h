/* A list's entries nest, and come and go one by one. A firewall knows no exceptions, and should be told only what has changed.
 * This keeps the entries in a binary trie, and turns each change of an entry into changes of **pieces**: the listed addresses,
 * and the widest networks that are blocked without a hole. So no two networks among the pieces overlap.
 *
 * Invariant: after a commit, the pieces hold exactly the addresses that publish/blocklist.h writes for the same entries. */
#ifndef ENFORCE_BLOCKED_H
#define ENFORCE_BLOCKED_H

#include "publish/outlet.h"

struct blocked_change {
    struct prefix piece;
    int8_t step; /* 1: it has come; -1: it has gone */
};

struct blocked_changes {
    struct blocked_change *at;
    size_t count;
};

/* Beyond this many seen addresses, those that are no longer named are forgotten. */
enum { BLOCKED_SEEN_MAX = 16384 };

/* The first member of an outlet for addresses. */
struct blocked {
    struct list_outlet outlet;
    struct blocklist judge;
    struct blocked_node *nodes; /* the first stands for none */
    uint32_t nodes_count;
    uint32_t spare;    /* the first of a chain of unused nodes */
    uint32_t roots[2]; /* IPv4 and IPv6 */
    struct blocked_changes changes;
    size_t netted_count;   /* of the changes, when those that cancel were last taken out */
    struct prefix resume;  /* where the next portion begins */
    struct prefixes seen;  /* what the outlet's `see` was told */
    struct prefixes extra; /* those of them that were taken as pieces, although no entry names them */
    bool is_rebuilding;
    bool is_committed; /* it holds a certified list, and nothing more */
};

/* Zeroes it, and sets the outlet's `begin`, `put`, `drop` and `allow`. */
void blocked_init(struct blocked *blocked);
/* For the outlet's `see`. Such an address is then a piece for as long as a network blocks it, also once it is no longer named:
 * a member knows one address for each host and network, and after a restart it needs a while to name them all. */
void blocked_on_see(struct list_outlet *outlet, const struct prefixes *addresses);
/* For the outlet's `commit`. The five functions after it need `is_committed`. */
void blocked_commit(struct blocked *blocked);
/* What has changed since the last call; the caller frees `at`. Pieces that have gone are first, so that a consumer who follows
 * this order blocks a part of the old list and then a part of the new one, but never more. */
struct blocked_changes blocked_take(struct blocked *blocked);
/* The same for a consumer in which a ban must not wait behind a large change. It has all changes of single addresses and /64s,
 * and about `count` others, which take turns. Pieces that overlap come together, so each address is blocked as it was or as it
 * should be, and one within a changing network waits for its turn.
 * Empty only if nothing is left. Not for an outlet that has `see` (checked). */
struct blocked_changes blocked_take_portion(struct blocked *blocked, size_t count);
/* The consumer's state is unknown: the changes start again from nothing, */
void blocked_restate(struct blocked *blocked);
/* and then from these pieces, which it has after all. */
void blocked_assume(struct blocked *blocked, struct prefix piece);
/* The widest piece that holds all of `wanted`. */
bool blocked_find(const struct blocked *blocked, const struct prefix *wanted, struct prefix *ret_piece);
void blocked_free(struct blocked *blocked);

#endif
