#include "belief/questions/votes.h"

#include "base/check.h"

_Static_assert(TRACK_OUTAGE + 1 < VOTE_CORRECTION && (TRUTH_CORRECTIONS_MAX + 1) * VOTE_CORRECTION <= UINT8_MAX + 1,
               "a vote fits a byte");

bool vote_valid(uint8_t vote, uint32_t hypotheses_count) {
    const uint32_t value = vote_value(vote);
    return vote == 0 || (vote_corrections(vote) <= TRUTH_CORRECTIONS_MAX &&
                         (value < hypotheses_count || value == TRACK_UNKNOWN || value == TRACK_OUTAGE));
}

struct poll_count {
    uint32_t leader, most, second;
    uint32_t silent, corrected; /* checkers who have not voted, and who have corrected their vote */
};

static struct poll_count poll_count(const struct poll *poll) {
    uint16_t votes[TRACK_OUTAGE + 1] = {0};
    struct poll_count count = {.leader = TRACK_NONE};
    for (uint32_t m = member_set_next(&poll->checkers, 0); m < MEMBERS_MAX;
         m = member_set_next(&poll->checkers, m + 1)) {
        const uint32_t value = vote_value(poll->votes[m]);
        count.silent += value == TRACK_NONE;
        count.corrected += vote_corrections(poll->votes[m]) > 0;
        if (value == TRACK_NONE || value == TRACK_UNKNOWN) continue;
        if (++votes[value] > count.most) {
            if (value != count.leader) count.second = count.most;
            count.leader = value;
            count.most = votes[value];
        } else if (votes[value] > count.second) {
            count.second = votes[value];
        }
    }
    return count;
}

static bool poll_is_won(const struct poll *poll, struct poll_count count) {
    return count.most >= poll->needed && count.most > count.second;
}

uint32_t poll_winner(const struct poll *poll) {
    const struct poll_count count = poll_count(poll);
    return poll_is_won(poll, count) ? count.leader : TRACK_NONE;
}

static bool poll_has_vote_for(const struct poll *poll, uint32_t value) {
    for (uint32_t m = member_set_next(&poll->checkers, 0); m < MEMBERS_MAX;
         m = member_set_next(&poll->checkers, m + 1))
        if (vote_value(poll->votes[m]) == value) return true;
    return false;
}

/* Without a winner, a question waits only while a value can still get enough votes. An answer stands until values with enough votes tie,
 * or its last vote is taken back. If it fell sooner, a liar could join each first honest vote and leave again, and so forfeit every stake.
 * An answer may rest on the votes of earlier checkers, so its last vote takes it along only once enough present ones have corrected theirs. */
uint32_t poll_cast(struct poll *poll, uint32_t checker, uint32_t value, uint32_t answer) {
    const uint8_t before = poll->votes[checker];
    CHECK(member_set_has(&poll->checkers, checker) && vote_corrections(before) < TRUTH_CORRECTIONS_MAX);
    poll->votes[checker] = (uint8_t)(value + 1 + (before > 0 ? vote_corrections(before) + 1 : 0) * VOTE_CORRECTION);
    const struct poll_count count = poll_count(poll);
    if (poll_is_won(poll, count)) return count.leader;
    if (answer == TRACK_NONE) return count.most + count.silent < poll->needed ? TRACK_UNKNOWN : TRACK_NONE;
    const bool is_deserted =
        vote_value(before) == answer && !poll_has_vote_for(poll, answer) && count.corrected >= poll->needed;
    return count.most >= poll->needed || poll->needed == 1 || is_deserted ? TRACK_UNKNOWN : answer;
}
