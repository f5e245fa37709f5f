/* A pool alone lets three liars list anything in a group of any size, and lets one object to everything. From RULES_WITNESSES on, a list
 * keeps the pool's arithmetic, but derives its terms from a number of **witnesses**, and lets a minority's objections weigh as
 * one (docs/trust/belief.md, "Witnesses"). A witness is a member whose reports together favour the first hypothesis.
 *
 * Invariant: whatever a minority says, a subject that the others' reports list is listed or disputed, and it is disputed only at
 * the cost of one objector's budget. */
#ifndef BELIEF_WITNESSES_H
#define BELIEF_WITNESSES_H

#include "belief/lists/listing.h"
#include "wire/record.h"

#define WITNESSES_NOBODY MEMBERS_MAX

/* What WITNESSES_AUTO stands for: more than a minority, and three as soon as a group can spare a member. */
uint32_t witnesses_default(uint32_t heads);

/* A list's terms as they apply to a group of some size. */
struct list_rule {
    struct topic_terms
        terms;          /* with the min_support, and perhaps a lower decide_at, that make it so many witnesses */
    uint32_t witnesses; /* the fewest members who can list a subject; more than all if nobody can */
    uint32_t minority;
};
/* The terms passed listing_check. */
void witnesses_rule(struct listing *scratch, const struct topic_terms *terms, uint32_t heads,
                    struct list_rule *ret_rule);

/* Whose objections can hold a subject back while they are a minority's. */
struct objections {
    struct member_set direct;    /* who object to the subject itself, and not just to a cover */
    struct member_set with_room; /* those of them whose budget allows it */
    uint32_t holder;             /* who holds it back so far, and is preferred among equals */
    /* From RULES_BUDGETS on. */
    bool counts_heads;
    struct member_set by_hand;       /* who object by hand to the subject itself */
    struct member_set by_hand_above; /* or to a cover */
    struct member_set insisting;     /* who report the subject itself by hand */
};

struct finding {
    enum list_place place;
    uint32_t outcome; /* of a verdict for another hypothesis than the first; otherwise 0 */
    uint32_t support; /* as in struct list_entry */
    uint32_t witnesses;
    uint32_t holder; /* whose objection makes it disputed, unless it is more than a minority's */
};

/* The listing was begun with the rule's terms, and all weights are full or 0. */
void witnesses_judge(const struct listing *listing, const struct list_rule *rule,
                     const struct question_context *context, const struct objections *objections,
                     struct question_result *ret_belief, struct finding *ret_finding);
/* Members with weight who favour the first hypothesis, and those who object. */
void witnesses_sides(const struct listing *listing, const struct question_context *context,
                     struct member_set *ret_witnesses, struct member_set *ret_objectors);

#endif
