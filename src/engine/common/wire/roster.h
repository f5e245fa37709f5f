/* Roster: an epoch's members, and changes to them (docs/trust/protocol.md 8). Members are identified by place;
 * places are numbered as in the genesis, and a place may be vacant. From RULES_GROWTH on, more can follow those.
 *
 * Its record is a leaf of the log, in the block that ends the epoch before:
 *     [20, epoch, height, [numerator, denominator], places, [[place, name, key] ...]]
 * It lists the members of the epoch that starts after `height`, places ascending. The epoch's rules follow, unless
 * they are 1. */
#ifndef WIRE_ROSTER_H
#define WIRE_ROSTER_H

#include "quorum/tally.h"
#include "wire/genesis.h"
#include "wire/item.h"
#include "wire/vote.h"

struct roster {
    uint64_t epoch;
    uint64_t height;            /* of the last block of the epoch before, or of the predecessor's state; else 0 */
    struct threshold threshold; /* base threshold */
    uint32_t rules;             /* base/rules.h */
    uint32_t members;           /* places */
    struct member_set absent;   /* vacant places: names and keys of zeros */
    char names[MEMBERS_MAX][MEMBER_NAME_BYTES_MAX + 1];
    uint8_t keys[MEMBERS_MAX][KEY_BYTES];
};

/* The members of the first epoch. */
void roster_of(const struct genesis *genesis, struct roster *ret_roster);
/* The member count. */
uint32_t roster_heads(const struct roster *roster);
static inline bool roster_is_small(const struct roster *roster) { return quorum_is_small(roster_heads(roster)); }
bool roster_has(const struct roster *roster, uint32_t member);
bool roster_has_name(const struct roster *roster, struct slice name);
/* Whether a member can be added at place `members`, which doubles the places, up to MEMBERS_MAX. */
bool roster_can_grow(const struct roster *roster);
/* Whether a later roster of the group can have this one's places, if an earlier one has `before`. */
bool roster_places_follow(const struct roster *roster, uint32_t before);
/* Borrows the keys from `roster`. */
struct keyring roster_keyring(const struct roster *roster);

/* Whether the change can be made to this roster:
 *     STATUS_WRONG_EPOCH     it names another epoch
 *     STATUS_UNKNOWN_MEMBER  the place is vacant, or does not exist and can't be added
 *     STATUS_CONFLICT        it adds a member at an occupied place
 *     STATUS_DUPLICATE       the name or the key is another member's, or nothing changes
 *     STATUS_STALE           the group already uses newer rules
 *     STATUS_BAD_VALUE       fewer members would be left than the rules allow */
enum status roster_check(const struct roster *roster, const struct reconfigure *change) MUST_USE;
/* Applies a change that roster_check accepts, giving the roster of the epoch that starts after `height`. */
void roster_apply(struct roster *roster, const struct reconfigure *change, uint64_t height);
bool reconfigure_equal(const struct reconfigure *a, const struct reconfigure *b);

#define RECORD_EPOCH_BYTES_MAX (MEMBERS_MAX * (MEMBER_NAME_BYTES_MAX + KEY_BYTES + 12) + 64)
void roster_put(struct writer *writer, const struct roster *roster);
/* Strict: names, keys, threshold and the numbers of members and places as in a genesis, epoch and height >= 1. Accepts any
 * rules, so check rules_known before using them. `ret_roster` is undefined on failure. */
enum status roster_read(struct slice bytes, struct roster *ret_roster) MUST_USE;

#endif
