/* The epoch's roster, the changes that members propose, and the one that ends the epoch (docs/trust/protocol.md 8).
 *
 * Everything follows from the executed items alone, so all members end an epoch with the same block and begin the next
 * one with the same roster. */
#ifndef MACHINE_MEMBERSHIP_H
#define MACHINE_MEMBERSHIP_H

#include "base/outlet.h"
#include "wire/item.h"
#include "wire/proof.h"
#include "wire/roster.h"

/* What a member proposed last in this epoch. */
struct proposal {
    bool is_made;
    struct reconfigure change;            /* its name is unused, since the slice would dangle */
    char name[MEMBER_NAME_BYTES_MAX + 1]; /* of the member to add; otherwise empty */
};

/* An admitted key has a week to get ready. Its word is good for this many blocks. */
#define ADMISSION_US (UINT64_C(7) * 24 * 3600 * 1000000)
enum { READINESS_BLOCKS = 256 };

/* All members of a small group propose the same new key, whose holder is not ready yet (wire/readiness.h). */
struct admission {
    uint64_t height;   /* of the last of these proposals; 0: nobody is admitted */
    uint64_t until_us; /* the block time at which they lapse */
};

/* The block in which an item is executed. */
struct membership_moment {
    const struct hash *chain;
    uint64_t height;
    uint64_t now_us;
};

struct membership {
    struct roster roster;
    struct roster next; /* of the next epoch, once the change is decided */
    bool is_decided;
    struct proposal proposals[MEMBERS_MAX];
    struct admission admission;
    uint64_t spares_since;        /* the epoch after the last in which the group was small; 0: it never was */
    uint64_t filled[MEMBERS_MAX]; /* the epoch in which each place's current member joined */
    uint32_t keys_count;
    uint8_t keys[KEYS_USED_MAX][KEY_BYTES]; /* the present keys and the newest retired ones */
};

/* Initialises the first epoch. */
void membership_init(struct membership *membership, const struct genesis *genesis);
/* The roster that the next block has. */
const struct roster *membership_coming(const struct membership *membership);

/* Between blocks: checks a proposal by `member` for the next block. Returns roster_check's status for that block's
 * roster, or
 *     STATUS_UNKNOWN_MEMBER  the proposer's place is vacant
 *     STATUS_KEY_USED        the key was used before
 *     STATUS_TOO_MANY        KEYS_USED_MAX keys were used, before rules 5
 *     STATUS_DUPLICATE       the member has already proposed this
 * For a withdrawal or a readiness:
 *     STATUS_OLDER_RULES, STATUS_WRONG_EPOCH
 *     STATUS_NOT_FOUND       there is no proposal to withdraw, or nobody is admitted
 *     STATUS_STALE           the readiness is older than the admission or than READINESS_BLOCKS, or is from the future
 *     STATUS_BAD_SIGNATURE
 * O(keys used). */
enum status membership_check(const struct membership *membership, uint32_t member, const struct reconfigure *change,
                             struct membership_moment moment) MUST_USE;
/* Executes a proposal, with the same refusals, or STATUS_WRONG_EPOCH if the epoch's change is already
 * decided. A change is decided once a quorum has proposed it; all proposals then lapse. If the group is or becomes small,
 * everybody in the next roster must agree too: members by proposing it, and a new key by being ready. */
enum status membership_propose(struct membership *membership, uint32_t member, const struct reconfigure *change,
                               struct membership_moment moment) MUST_USE;
/* The change that waits for its key to be ready, or STATUS_NOT_FOUND. The name is valid until the next execution. */
enum status membership_admitted(const struct membership *membership, struct reconfigure *ret_change) MUST_USE;
/* Lets an admission lapse when its time is up. */
void membership_expire(struct membership *membership, uint64_t now_us);
/* The member's proposal, or STATUS_NOT_FOUND. The name is valid until the next execution. */
enum status membership_proposal(const struct membership *membership, uint32_t member,
                                struct reconfigure *ret_change) MUST_USE;
/* Starts the next epoch. */
void membership_begin(struct membership *membership);
/* Whether two conflicting votes in that epoch are misbehaviour. In a small group they are harmless, and a member that has
 * lost its ledger can't avoid them (docs/trust/protocol.md 2). */
bool membership_votes_bind(const struct membership *membership, uint64_t epoch);
/* Whether the proof is against the current holder of the place rather than a former one, and counts. */
bool membership_convicts(const struct membership *membership, const struct proof *proof);

/* For snapshots (machine/snapshot.c), which are never taken at an epoch's last block, so no change may be decided
 * (checked). `scratch` has MEMBERSHIP_SCRATCH_BYTES, for one record. Load into a freshly initialised membership. */
#define MEMBERSHIP_SCRATCH_BYTES RECORD_EPOCH_BYTES_MAX
_Static_assert(MEMBERSHIP_SCRATCH_BYTES >= ITEM_BYTES_MAX, "a proposal fits");
void membership_save(const struct membership *membership, uint8_t *scratch, struct outlet *outlet);
enum status membership_load(struct membership *membership, uint64_t epoch, struct reader *reader) MUST_USE;

#endif
