/* A track record is its topic's, and can hide one asset whose sensors fail. These are an asset's own counts, as a member and a backtest
 * keep them. They are no part of consensus. */
#ifndef BELIEF_ASSET_COUNTS_H
#define BELIEF_ASSET_COUNTS_H

#include "wire/questions/answer_list.h"

/* Of one hypothesis. */
struct asset_counts {
    uint64_t said;     /* verdicts for it */
    uint64_t right;    /* those that the answer has confirmed */
    uint64_t mistaken; /* those that it has contradicted */
    uint64_t answered; /* questions whose answer was this hypothesis */
    uint64_t wrong;    /* those of them with a verdict for another */
    /* The last two again, but halved whenever the first reaches ASSET_RECENT_ANSWERS, so that years of health hide no fault. */
    uint64_t lately_answered, lately_wrong;
};
enum { ASSET_RECENT_ANSWERS = 200 };

/* Adds an answer to the counts of all hypotheses, or takes it back for a correction. Both may be TRACK_NONE and the like. */
void asset_counts_answer(struct asset_counts *all, uint32_t verdict, uint32_t truth, bool is_added);
/* Far over the bound of 1 in K:  lately_wrong >= 10  and  lately_wrong / lately_answered >= min(4 / K, 3 / 4). */
bool asset_is_far_over(const struct asset_counts *counts, uint32_t one_in);

#endif
