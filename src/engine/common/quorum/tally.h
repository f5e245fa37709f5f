/* Sets of members. Votes and acknowledgements are counted only this way, so no member is ever counted twice. */
#ifndef QUORUM_TALLY_H
#define QUORUM_TALLY_H

#include <stdbool.h>
#include <stdint.h>

#include "base/limits.h"
#include "quorum/quorum.h"

enum { MEMBER_SET_WORDS = 4 };

/* A set of member numbers, copied by assignment; all zeros is empty. Arguments must be below MEMBERS_MAX, which
 * decoders enforce for outside input. */
struct member_set {
    uint64_t words[MEMBER_SET_WORDS]; /* bit (member % 64) of word (member / 64) */
};

void member_set_clear(struct member_set *set);
/* True when `member` was not in the set before. */
bool member_set_add(struct member_set *set, uint32_t member);
/* Does nothing if it is absent. */
void member_set_remove(struct member_set *set, uint32_t member);
bool member_set_has(const struct member_set *set, uint32_t member);
uint32_t member_set_count(const struct member_set *set);
/* Adds all of `other` to `set`. */
void member_set_union(struct member_set *set, const struct member_set *other);
/* The smallest member of the set that is `from` or more; MEMBERS_MAX when there is none. `from` may be MEMBERS_MAX.
 *     for (uint32_t m = member_set_next(&set, 0); m < MEMBERS_MAX; m = member_set_next(&set, m + 1)) */
uint32_t member_set_next(const struct member_set *set, uint32_t from);

/* Whether the members of the set are a quorum of n. */
bool member_set_quorum(const struct member_set *set, uint32_t n, struct threshold threshold);
/* The standing of a checkpoint's signers in its state. */
struct signers {
    struct member_set who;
    struct member_set guilty; /* all proven liars, signers or not */
    uint64_t weight;
    uint64_t weight_total; /* of all members */
};

/* The condition for a certificate besides a quorum at `threshold`. Under rules 1, the signers need that share of the
 * weight. From rules 2, those with no proof against them must form a quorum at `base`, so an honest quorum can always
 * certify, whatever weight it lost to suspicion or probation. The raised threshold does not apply here: below ten
 * members it means everyone, and one proven liar would make it unreachable. */
bool signers_suffice(const struct signers *signers, uint32_t rules, uint32_t n, struct threshold base,
                     struct threshold threshold);

#endif
