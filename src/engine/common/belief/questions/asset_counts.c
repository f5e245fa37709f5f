#include "belief/questions/asset_counts.h"

#include "base/num.h"

enum { ASSET_FAR_WRONG_MIN = 10, ASSET_FAR_TIMES = 4 };

static void asset_counts_move(uint64_t *count, bool is_added) {
    *count = is_added ? *count + 1 : *count - (*count > 0);
}

void asset_counts_answer(struct asset_counts *all, uint32_t verdict, uint32_t truth, bool is_added) {
    if (truth >= TRACK_HYPOTHESES_MAX) return;
    struct asset_counts *of = &all[truth];
    asset_counts_move(&of->answered, is_added);
    asset_counts_move(&of->lately_answered, is_added);
    if (verdict == truth) asset_counts_move(&of->right, is_added);
    if (verdict != truth && verdict < TRACK_HYPOTHESES_MAX) {
        asset_counts_move(&all[verdict].mistaken, is_added);
        asset_counts_move(&of->wrong, is_added);
        asset_counts_move(&of->lately_wrong, is_added);
    }
    of->lately_wrong = num_min_u64(of->lately_wrong, of->lately_answered);
    if (of->lately_answered < ASSET_RECENT_ANSWERS) return;
    of->lately_answered /= 2;
    of->lately_wrong /= 2;
}

bool asset_is_far_over(const struct asset_counts *counts, uint32_t one_in) {
    const uint64_t wrong = counts->lately_wrong, answered = counts->lately_answered;
    return wrong >= ASSET_FAR_WRONG_MIN &&
           (wrong * one_in >= ASSET_FAR_TIMES * answered || 4 * wrong >= 3 * answered);
}
