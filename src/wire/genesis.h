/* Genesis: who the members are and which threshold holds. Its canonical CBOR is what is hashed into the chain id and
 * is leaf 0 of the log; people write it as JSON (floor 8 reads that). Member i is the i-th of the list. Names are distinct
 * and valid signed-note key names; keys are distinct and checked once, here.
 *
 * A group that begins with rules 1 has version 1 of the form:
 *     [0, 1, name, created_us, [numerator, denominator], [[name, key] ...], state_bytes_max]
 * and, unless it is 0, the number of vacant places behind them, for members that are added later (docs/protocol.md 8). Newer
 * rules have version 2, in which every field is there:
 *     [0, 2, name, created_us, [numerator, denominator], [[name, key] ...], state_bytes_max, vacant, rules]
 *
 * A group that succeeds one that can't go on (docs/protocol.md 9) has version 3, which says where that one ended and with
 * which state this one begins. Places are as they were there, so there may be a vacant one among the members: null.
 *     [0, 3, name, created_us, [numerator, denominator], [[name, key] or null ...], state_bytes_max, vacant, rules,
 *      [chain, height, root, state_bytes, state]]
 *
 * A group whose blocks are ordered by another engine than the native one has version 4:
 *     [0, 4, ... as in version 3 ..., predecessor or null, engine] */
#ifndef WIRE_GENESIS_H
#define WIRE_GENESIS_H

#include <stdbool.h>

#include "base/bytes.h"
#include "base/limits.h"
#include "base/rules.h"
#include "base/status.h"
#include "quorum/quorum.h"

/* The chain that a successor goes on from, and the state that it begins with. */
struct predecessor {
    struct hash chain;
    uint64_t height;      /* of the state that was taken over; 0: there is no predecessor */
    struct hash root;     /* of its log at that height */
    uint64_t state_bytes; /* length of the founding state */
    struct hash state;    /* its root, as that of a snapshot (wire/snapshot.h) */
};

/* What orders the group's blocks. */
enum engine { ENGINE_NATIVE, ENGINE_COMETBFT, ENGINE_COUNT };
/* The first rules under which there is a choice. */
enum { ENGINE_RULES_MIN = 3 };
/* "native" or "cometbft". */
const char *engine_name(enum engine engine);
/* STATUS_BAD_VALUE for any other name. */
enum status engine_parse(struct slice name, enum engine *ret_engine) MUST_USE;

struct genesis {
    char name[MEMBER_NAME_BYTES_MAX + 1]; /* of the group */
    uint64_t created_us;
    struct threshold threshold;
    uint32_t members; /* places, the vacant ones among them: members are numbered below this */
    uint32_t vacant;  /* the last so many places are nobody's yet: names and keys of zeros */
    char member_names[MEMBERS_MAX][MEMBER_NAME_BYTES_MAX + 1];
    uint8_t keys[MEMBERS_MAX][KEY_BYTES];
    uint64_t state_bytes_max; /* budget of the replicated state: STATE_BYTES_MIN .. STATE_BYTES_MAX */
    uint32_t rules;           /* of the first epoch */
    enum engine engine;
    struct predecessor after;
};

#define GENESIS_BYTES_MAX (MEMBERS_MAX * (MEMBER_NAME_BYTES_MAX + KEY_BYTES + 8) + 256)

/* The places before those that are vacant at the end: of a group without predecessor, how many members it has. */
static inline uint32_t genesis_heads(const struct genesis *genesis) { return genesis->members - genesis->vacant; }
static inline bool genesis_succeeds(const struct genesis *genesis) { return genesis->after.height > 0; }
/* Whether there is somebody at the place at the beginning. */
static inline bool genesis_has(const struct genesis *genesis, uint32_t place) {
    return place < genesis_heads(genesis) && genesis->member_names[place][0] != '\0';
}
/* Members that there are at the beginning. */
uint32_t genesis_count(const struct genesis *genesis);

/* Counts, names, keys, threshold, distinctness; STATUS_NEWER_RULES when this release does not know its rules. */
enum status genesis_valid(const struct genesis *genesis) MUST_USE;
void genesis_put(struct writer *writer, const struct genesis *genesis);
enum status genesis_read(struct slice bytes, struct genesis *ret_genesis) MUST_USE;
/* SHA-256 of the encoding. */
void genesis_chain(const struct genesis *genesis, struct hash *ret_chain);

#endif
