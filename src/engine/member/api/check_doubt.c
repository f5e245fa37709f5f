#include "api/check_doubt.h"

#include <inttypes.h>

#include "base/check.h"
#include "base/num.h"

/* Fewer votes show nothing. */
enum { DOUBT_VOTES_LEAST = 20 };

struct doubt_score {
    uint32_t votes, right;
    uint32_t by_chance; /* right ones, if the answers were shuffled */
    uint32_t at_best;   /* likewise, if they were in the most favourable order */
    uint32_t shifted;   /* likewise, if they were a row further up or down, whichever is more */
};

static struct doubt_score doubt_score_of(const struct group_check *check, const int8_t *answers,
                                         const int8_t *votes) {
    uint32_t voted[HYPOTHESES_MAX] = {0}, answered[HYPOTHESES_MAX] = {0}, up = 0, down = 0, pairs = 0;
    struct doubt_score score = {0};
    for (uint32_t i = 0; i < check->size; i++) {
        if (votes[i] < 0 || answers[i] < 0) continue;
        score.votes++;
        score.right += votes[i] == answers[i];
        up += i > 0 && votes[i] == answers[i - 1];
        down += i + 1 < check->size && votes[i] == answers[i + 1];
        voted[votes[i]]++;
        answered[answers[i]]++;
    }
    for (uint32_t c = 0; c < check->classes_count; c++) {
        pairs += voted[c] * answered[c];
        score.at_best += (uint32_t)num_min_u64(voted[c], answered[c]);
    }
    score.by_chance = score.votes > 0 ? pairs / score.votes : 0;
    score.shifted = (uint32_t)num_max_u64(up, down);
    return score;
}

/* By three standard deviations, each of which is at most half the root of the votes. */
static bool doubt_exceeds(uint32_t count, uint32_t other, uint32_t votes) {
    return count > other && 4 * (count - other) * (count - other) > 9 * votes;
}

/* A sudden drift also makes members no better than chance, and must be reported. But it changes the classes' shares, and shuffling does not. */
static bool doubt_is_hopeless(const struct doubt_score *score) {
    if (doubt_exceeds(score->right, score->by_chance, score->votes)) return false;
    return 4 * score->right < score->votes ||
           (5 * score->right < 3 * score->votes && 10 * score->at_best >= 9 * score->votes);
}

enum status check_doubt_answers(const struct group_check *check, const int8_t *answers, struct slice votes,
                                struct refusal *ret_refusal) {
    uint32_t judged = 0, wrong = 0, shifted = 0, all_votes = 0, all_right = 0;
    CHECK(votes.bytes == (size_t)check->members_count * check->size);
    for (size_t m = 0; m < check->members_count; m++) {
        const struct doubt_score score = doubt_score_of(check, answers, (const int8_t *)votes.data + m * check->size);
        if (score.votes < DOUBT_VOTES_LEAST) continue;
        const bool is_shifted = doubt_exceeds(score.shifted, score.right, score.votes);
        judged++;
        shifted += is_shifted && doubt_exceeds(score.shifted, score.by_chance, score.votes);
        wrong += is_shifted || doubt_is_hopeless(&score);
        all_votes += score.votes;
        all_right += score.right;
    }
    if (judged == 0 || 4 * wrong < 3 * judged) return STATUS_OK;
    return refusal_say(ret_refusal, STATUS_CONFLICT,
                       "doubtful answers: %" PRIu32 " of %" PRIu32 " members look wrong by them, and only %" PRIu32
                       " %% of the votes agree. %s",
                       wrong, judged, 100 * all_right / all_votes,
                       2 * shifted > wrong ? "They seem to have slipped by one row."
                                           : "Were classes swapped, or was one column sorted alone?");
}
