/* The genesis: the initial members and threshold. Its canonical CBOR is leaf 0 of the log and hashes to the chain id;
 * users write it as JSON, which floor 9 parses. Member i is the i-th of the list. Names are distinct and valid
 * signed-note key names; keys are distinct and checked once, here.
 *
 * A group that begins with rules 1 uses version 1:
 *     [0, 1, name, created_us, [numerator, denominator], [[name, key] ...], state_bytes_max]
 * followed, if nonzero, by the number of vacant places for future members (docs/trust/protocol.md 8). Newer
 * rules use version 2, which has no optional fields:
 *     [0, 2, name, created_us, [numerator, denominator], [[name, key] ...], state_bytes_max, vacant, rules]
 *
 * A successor (docs/trust/protocol.md 9) uses version 3, which names the end of the old chain and the founding state.
 * Places are preserved, so the member list may contain null for a vacant one.
 *     [0, 3, name, created_us, [numerator, denominator], [[name, key] or null ...], state_bytes_max, vacant, rules,
 *      [chain, height, root, state_bytes, state]]
 *
 * A group ordered by an external engine uses version 4:
 *     [0, 4, ... as in version 3 ..., predecessor or null, engine] */
#ifndef WIRE_GENESIS_H
#define WIRE_GENESIS_H

#include <stdbool.h>

#include "base/bytes.h"
#include "base/limits.h"
#include "base/rules.h"
#include "base/status.h"
#include "quorum/quorum.h"

/* The chain that a successor continues, and its founding state. */
struct predecessor {
    struct hash chain;
    uint64_t height;      /* of the state that was taken over; 0: there is no predecessor */
    struct hash root;     /* of its log at that height */
    uint64_t state_bytes; /* length of the founding state */
    struct hash state;    /* its root, as that of a snapshot (wire/snapshot.h) */
};

/* What orders the group's blocks. */
enum engine { ENGINE_NATIVE, ENGINE_COMETBFT, ENGINE_COUNT };
/* The first rules with a choice of engine. */
enum { ENGINE_RULES_MIN = 3 };
/* "native" or "cometbft". */
const char *engine_name(enum engine engine);
/* STATUS_BAD_VALUE for any other name. */
enum status engine_parse(struct slice name, enum engine *ret_engine) MUST_USE;

/* The fewest members that a group can have. CometBFT's small groups would have no way back from a lost ledger. */
static inline uint32_t genesis_members_min(uint32_t rules, enum engine engine) {
    return rules >= RULES_SMALL_GROUPS && engine == ENGINE_NATIVE ? 1 : MEMBERS_MIN;
}
/* The vacant places that follow `listed` ones if `wanted` are asked for: at least enough to make PLACES_MIN. */
static inline uint32_t genesis_vacant_for(uint32_t listed, uint32_t wanted) {
    return listed + wanted < PLACES_MIN ? PLACES_MIN - listed : wanted;
}

struct genesis {
    char name[MEMBER_NAME_BYTES_MAX + 1]; /* of the group */
    uint64_t created_us;
    struct threshold threshold;
    uint32_t members; /* places, including vacant ones */
    uint32_t vacant;  /* trailing vacant places, with zeroed names and keys */
    char member_names[MEMBERS_MAX][MEMBER_NAME_BYTES_MAX + 1];
    uint8_t keys[MEMBERS_MAX][KEY_BYTES];
    uint64_t state_bytes_max; /* budget of the replicated state: STATE_BYTES_MIN .. STATE_BYTES_MAX */
    uint32_t rules;           /* of the first epoch */
    enum engine engine;
    struct predecessor after;
};

#define GENESIS_BYTES_MAX (MEMBERS_MAX * (MEMBER_NAME_BYTES_MAX + KEY_BYTES + 8) + 256)

/* Places other than the trailing vacant ones. Without a predecessor, this is the member count. */
static inline uint32_t genesis_heads(const struct genesis *genesis) { return genesis->members - genesis->vacant; }
static inline bool genesis_succeeds(const struct genesis *genesis) { return genesis->after.height > 0; }
/* Whether the place is initially occupied. */
static inline bool genesis_has(const struct genesis *genesis, uint32_t place) {
    return place < genesis_heads(genesis) && genesis->member_names[place][0] != '\0';
}
/* The initial number of members. */
uint32_t genesis_count(const struct genesis *genesis);

/* Counts, names, keys, threshold, distinctness; STATUS_NEWER_RULES when this release does not know its rules. */
enum status genesis_valid(const struct genesis *genesis) MUST_USE;
void genesis_put(struct writer *writer, const struct genesis *genesis);
enum status genesis_read(struct slice bytes, struct genesis *ret_genesis) MUST_USE;
/* SHA-256 of the encoding. */
void genesis_chain(const struct genesis *genesis, struct hash *ret_chain);

#endif
