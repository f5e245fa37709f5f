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

struct membership {
    struct roster roster;
    struct roster next; /* of the next epoch, once the change is decided */
    bool is_decided;
    struct proposal proposals[MEMBERS_MAX];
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
 * O(keys used). */
enum status membership_check(const struct membership *membership, uint32_t member,
                             const struct reconfigure *change) MUST_USE;
/* Executes a proposal at `height`, with the same refusals, or STATUS_WRONG_EPOCH if the epoch's change is already
 * decided. A change is decided once a quorum has proposed it; all proposals then lapse. */
enum status membership_propose(struct membership *membership, uint32_t member, const struct reconfigure *change,
                               uint64_t height) MUST_USE;
/* The member's proposal, or STATUS_NOT_FOUND. The name is valid until the next execution. */
enum status membership_proposal(const struct membership *membership, uint32_t member,
                                struct reconfigure *ret_change) MUST_USE;
/* Starts the next epoch. */
void membership_begin(struct membership *membership);
/* Whether the proof is against the current holder of the place rather than a former one. */
bool membership_convicts(const struct membership *membership, const struct proof *proof);

/* For snapshots (machine/snapshot.c), which are never taken at an epoch's last block, so no change may be decided
 * (checked). `scratch` has MEMBERSHIP_SCRATCH_BYTES, for one record. Load into a freshly initialised membership. */
#define MEMBERSHIP_SCRATCH_BYTES RECORD_EPOCH_BYTES_MAX
_Static_assert(MEMBERSHIP_SCRATCH_BYTES >= ITEM_BYTES_MAX, "a proposal fits");
void membership_save(const struct membership *membership, uint8_t *scratch, struct outlet *outlet);
enum status membership_load(struct membership *membership, uint64_t epoch, struct reader *reader) MUST_USE;

#endif
