/* Lanes: this member's copy of each member's hash chain of batches (docs/trust/protocol.md 2).
 *
 * A batch is *accepted* once its header is valid and all its ancestors and deps are held, so it can be served and
 * included in a cut. Only accepted batches are kept here. Versions of a forked lane are held side by side, by hash.
 *
 * Invariants: an accepted batch links by `parent` down to the base, the lane's last executed batch. The tip is the
 * newest batch of the version we follow, and stops moving when the lane forks or is sealed.
 *
 * The caller verifies signatures, Merkle roots and bodies. */
#ifndef LANE_LANE_H
#define LANE_LANE_H

#include "base/pool.h"
#include "lane/cut.h"
#include "wire/header.h"

struct batch {
    struct hash hash;
    struct hash prev;
    uint32_t member;
    uint64_t seq;
    uint64_t wall_us;
    uint32_t count;
    uint32_t bytes;
    uint32_t deps_count;
    uint32_t deps_room;
    struct tip *deps;
    struct batch *parent; /* NULL when the previous one is the base */
    struct batch *other;  /* next version at the same seq */
};

/* Executed batch hashes cached per lane; older ones are read from the ledger. */
enum { LANE_HISTORY = 512 };

struct lane {
    struct cut_tip base;
    uint64_t base_wall_us;
    uint64_t begun;    /* its life starts after this seq; 0 for the first */
    struct batch *tip; /* NULL: at the base */
    uint32_t held;
    /* Hashes up to this seq may be unknown, after a snapshot or pruning. */
    uint64_t forgotten;
    struct hash expected; /* a final or notarized batch that is still to come, zeros for none */
    bool expects_final;
    bool forked;
    bool sealed;
    /* Large arrays live elsewhere to keep this compact, since most inputs scan every lane. */
    struct batch **versions; /* LANE_OUTSTANDING_MAX of them, by seq modulo that, base < seq */
    struct hash *history;    /* LANE_HISTORY hashes by seq % LANE_HISTORY */
    uint64_t *frontier;      /* per member: highest seq named by a dep of this lane, up to the tip */
    uint64_t *base_frontier;
};

/* Hash of an executed batch that is older than the history: STATUS_NOT_FOUND when there is none. */
typedef enum status lane_history_read(void *context, uint32_t member, uint64_t seq, struct hash *ret_hash);

struct lanes {
    uint32_t members;
    uint32_t places; /* the roster's, which share a block; at most `members` */
    struct lane *lanes;
    struct cut_tip *acked; /* members * members: [peer * members + lane] */
    struct pool pool;
    lane_history_read *read;
    void *read_context;
};

/* Region for lanes_init, aligned to 16, zeroed, mostly untouched. */
size_t lanes_bytes(uint32_t members);
void lanes_init(struct lanes *lanes, void *memory, size_t bytes, uint32_t members, lane_history_read *read,
                void *read_context);
/* Adds empty lanes, up to `members`, in such a region. The old one stays in use. */
void lanes_widen(struct lanes *lanes, void *memory, size_t bytes, uint32_t members);

/* A lane's position in a snapshot. */
struct lane_start {
    struct cut_tip base;
    uint64_t begun;
    uint64_t wall_us;
    const uint64_t *frontier; /* per member: the newest batch that the executed ones refer to */
    bool sealed;
};
/* Call before offering any batch. An executed batch whose hash is neither cached (lanes_remember) nor in the ledger
 * counts as held. */
void lanes_take_up(struct lanes *lanes, uint32_t member, const struct lane_start *start);
/* Extends that to everything executed, after pruning. */
void lanes_forget(struct lanes *lanes);
/* Withdraws it: the ledger has the full history despite the snapshot. */
void lanes_recall(struct lanes *lanes);
/* The hash of an executed batch, one of the newest LANE_HISTORY of its lane. */
void lanes_remember(struct lanes *lanes, uint32_t member, uint64_t seq, const struct hash *hash);

/* Offers a header whose signature and body were verified. On STATUS_OK it is accepted and `ret_batch` points to it
 * (owned by the lanes, until it is executed). Refusals:
 *     STATUS_MISSING           the previous batch or a dep is not held: `ret_missing` names the first
 *     STATUS_CLOCK_AHEAD       more than CLOCK_AHEAD_MAX_US ahead of `wall_us`: offer again later
 *     STATUS_DUPLICATE         held already, or executed
 *     STATUS_STALE             the lane is sealed, or this position is executed with another hash
 *     STATUS_NOT_LINKED, STATUS_CLOCK_BACKWARDS, STATUS_DEPS_BACKWARDS, STATUS_UNKNOWN_MEMBER, what header_valid says
 *                              never valid
 *     STATUS_TOO_MANY          too far beyond the base, or too many versions: offer again later
 * When another batch is held or executed at the same position, `ret_rival` is its hash (else zeros): with both headers
 * that is a fork proof. It is set whatever the status is. `wall_us` is UINT64_MAX for a batch that is final or was accepted before. */
enum status lanes_offer(struct lanes *lanes, const struct header *header, const struct hash *hash, uint64_t wall_us,
                        struct batch **ret_batch, struct tip *ret_missing, struct hash *ret_rival) MUST_USE;

/* Exempts a final or notarized batch from the limits on versions; one per lane at a time. */
void lanes_expect(struct lanes *lanes, uint32_t member, const struct hash *hash, bool is_final);

/* Takes a batch of a block that was judged elsewhere, without looking at its clock, its deps or other versions.
 * STATUS_DUPLICATE; STATUS_TOO_MANY, STATUS_MISSING or STATUS_NOT_LINKED if it does not follow what is held. */
enum status lanes_adopt(struct lanes *lanes, const struct header *header, const struct hash *hash,
                        struct batch **ret_batch, struct hash *ret_rival) MUST_USE;

/* The accepted batch, or NULL when it is not held beyond the base. */
struct batch *lanes_find(const struct lanes *lanes, uint32_t member, uint64_t seq, const struct hash *hash);
/* Whether this exact batch is held or executed. */
bool lanes_holds(const struct lanes *lanes, uint32_t member, uint64_t seq, const struct hash *hash);
/* The ancestor of `batch` at `seq` <= batch->seq; NULL at or below the base. */
const struct batch *lane_ancestor(const struct batch *batch, uint64_t seq);

/* Newest held tip of a lane: the base when nothing is held beyond it. */
struct cut_tip lanes_tip(const struct lanes *lanes, uint32_t member);
uint64_t lanes_tip_wall_us(const struct lanes *lanes, uint32_t member);
/* Fills in seq, prev and deps of this member's next header. Deps are the lanes whose tip moved since its last
 * batch. */
void lanes_next_header(const struct lanes *lanes, uint32_t self, uint64_t wall_us, struct header *ret_header);
/* Batches accepted beyond the base, in our version. */
uint32_t lanes_outstanding(const struct lanes *lanes, uint32_t member);

/* A fork proof is known: the tip stops moving. */
void lanes_fork(struct lanes *lanes, uint32_t member);
/* A fork proof was executed: the lane accepts nothing more. */
void lanes_seal(struct lanes *lanes, uint32_t member);
/* The owner was removed: seals the lane and clears its deps for the place's next owner. */
void lanes_vacate(struct lanes *lanes, uint32_t member);

/* Restarts the lane for a renewal or a new key, after `seq`, which is above anything signed in it. The next batch
 * links to the last executed one. Drops unexecuted batches and clears `forked` and `sealed` (docs/trust/protocol.md 2,
 * 8). */
void lanes_reopen(struct lanes *lanes, uint32_t member, uint64_t seq);
/* Whether this position, at or below the lane's base, was skipped by a renewal. */
bool lanes_skipped(const struct lanes *lanes, uint32_t member, uint64_t seq);

/* Whether the position is of a former life, or older than the hashes that every snapshot has. Not all members can check a
 * dep on it, so none does. */
bool lanes_bygone(const struct lanes *lanes, uint32_t member, uint64_t seq);

/* Records a peer's acknowledged tip. Unknown tips are kept too, as they show whom to ask. */
void lanes_ack(struct lanes *lanes, uint32_t peer, const struct tip *tip);
/* Counts the members that acknowledged batch `seq` in our version of the lane, plus this member if it holds it.
 * Acknowledgements of other versions don't count. */
uint32_t lanes_holders(const struct lanes *lanes, uint32_t self, uint32_t member, uint64_t seq);
bool lanes_peer_claims(const struct lanes *lanes, uint32_t peer, uint32_t member, uint64_t seq);

/* A block was executed: the bases move to its entries, everything at or below them is freed, and so are versions that
 * do not descend from them. */
void lanes_execute(struct lanes *lanes, const struct block *block);

/* --- cuts (cut.c) --- */

/* Builds the largest consistent cut of held batches that extends `parent` within a block's limits. If not all fit,
 * the parent determines which lanes go first. `most`, unless NULL, caps each lane's seq. Returns the number of
 * entries, which are in member order. */
uint32_t lanes_build_cut(const struct lanes *lanes, const struct cut *parent, const uint64_t *most,
                         struct tip ret_entries[MEMBERS_MAX]);
/* The seq of the newest batch, in our version of the lane, that the given number of members hold; else the base. */
uint64_t lanes_held_by(const struct lanes *lanes, uint32_t self, uint32_t member, uint32_t holders);
/* Whether `block`'s entries are a valid extension of `parent` made of held batches: STATUS_MISSING (with the first
 * one in `ret_missing`; what `parent` itself includes has to be held as well), STATUS_INCONSISTENT_CUT, STATUS_NOT_LINKED, STATUS_STALE, STATUS_FORKED (sealed lane),
 * STATUS_TOO_LARGE. */
enum status lanes_check_cut(const struct lanes *lanes, const struct cut *parent, const struct member_set *seals,
                            const struct block *block, struct tip *ret_missing) MUST_USE;
/* Calls `visit` for every batch that `block` newly includes over `parent`, lane by lane, each lane from its oldest on; all must
 * be held (lanes_check_cut). */
typedef void lanes_visit(void *context, const struct batch *batch);
void lanes_each_included(const struct lanes *lanes, const struct cut *parent, const struct block *block,
                         lanes_visit *visit, void *context);
/* What one lane may add to one block, bytes. */
uint64_t lane_share_bytes(uint32_t members);

#endif
