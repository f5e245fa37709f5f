/* The belief about one subject of a topic, from its current reports alone (docs/trust/belief.md, "Topics"). A listing is a
 * scratch pool that is filled and evaluated for one subject after another, by the machine and by `credimus combine`. */
#ifndef BELIEF_LISTING_H
#define BELIEF_LISTING_H

#include "belief/question.h"
#include "quorum/tally.h"
#include "wire/terms.h"

struct listing;

/* The caller provides this much memory, aligned to 16. */
size_t listing_bytes(void);
/* STATUS_BAD_VALUE unless the terms are those of a standing pool without window or deadline. */
enum status listing_check(const struct topic_terms *terms) MUST_USE;

/* Begins a subject under terms that passed the check. */
void listing_begin(struct listing *listing, const struct topic_terms *terms, uint32_t members);
/* One report: k - 1 log-likelihood ratios against the last hypothesis, each within ITEM_LIMIT_QUANTA. A member may
 * have SUBJECT_VALUES_MAX of them. */
void listing_add(struct listing *listing, uint32_t member, const int64_t *ratios);
/* Whether the member's reports together favour some hypothesis over the first. */
bool listing_objects(const struct listing *listing, uint32_t member);
/* By how much they favour the first over every other, at scale k and up to the cap; below 0 if the member objects. */
int64_t listing_lead(const struct listing *listing, uint32_t member);
/* The same evidence as a question, for reading. Valid until the next subject. */
const struct question *listing_question(const struct listing *listing);

struct listing_result {
    struct question_result belief;
    bool is_disputed; /* undecided, but decided for the first hypothesis without the members who object */
    uint32_t support; /* of the belief or, if it is disputed, without those members */
};
void listing_evaluate(const struct listing *listing, const struct question_context *context,
                      struct listing_result *ret_result);
/* The belief if those members had said nothing either way, and no other favoured the first hypothesis by more than `lead_max`,
 * which is in quanta; 0: no limit. */
void listing_evaluate_muted(const struct listing *listing, const struct question_context *context,
                            const struct member_set *muted, int64_t lead_max, struct question_result *ret_belief);

#endif
