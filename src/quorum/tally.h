/* Sets of members. Votes and acknowledgements are counted only this way, so no member is ever counted twice. */
#ifndef QUORUM_TALLY_H
#define QUORUM_TALLY_H

#include <stdbool.h>
#include <stdint.h>

#include "base/limits.h"
#include "quorum/quorum.h"

enum { MEMBER_SET_WORDS = 4 };

/* A set of member numbers 0 .. MEMBERS_MAX - 1. All zeros is the empty set. A value type: copy by assignment. Member
 * numbers handed in must be below MEMBERS_MAX; what comes from outside is bounded where it is decoded. */
struct member_set {
    uint64_t words[MEMBER_SET_WORDS]; /* bit (member % 64) of word (member / 64) */
};

void member_set_clear(struct member_set *set);
/* True when `member` was not in the set before. */
bool member_set_add(struct member_set *set, uint32_t member);
/* Nothing happens when it is not in the set. */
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
/* What the signers of a checkpoint are worth in the state that it names. */
struct signers {
    struct member_set who;
    struct member_set guilty; /* all against whom something is proven, signers or not */
    uint64_t weight;
    uint64_t weight_total; /* of all members */
};

/* Whether they carry enough for a certificate, besides being a quorum of n heads at `threshold`. By rules 1: this share of all weight. From
 * rules 2 on: as many of them as make a quorum at `base` are not proven guilty, whatever the others' suspicion or a new key takes of their
 * weight; so whoever has a quorum of honest members has a certificate. More than that is not asked for when the threshold is raised: below ten
 * members it means everybody, and one proven liar would keep it out of reach. */
bool signers_suffice(const struct signers *signers, uint32_t rules, uint32_t n, struct threshold base,
                     struct threshold threshold);

#endif
