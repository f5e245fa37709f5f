#include "belief/juries/conformal_jury.h"

#include "base/check.h"
#include "base/planted_bug.h"
#include "quorum/quorum.h"

static uint32_t conformal_majority(uint32_t members) { return members / 2 + 1; }

/* The only answer that can have a majority, by Boyer and Moore's vote. */
static int32_t conformal_candidate(const struct conformal_ballot *ballots, uint32_t count) {
    int32_t candidate = -1, surplus = 0;
    for (uint32_t i = 0; i < count; i++) {
        candidate = surplus == 0 ? ballots[i].answer : candidate;
        surplus += 2 * (ballots[i].answer == candidate) - 1;
    }
    return candidate;
}

/* The odds that would stand at `rank` in ascending order. This selection does not branch on them, since no processor
 * could predict it. */
static uint32_t conformal_select(uint32_t *odds, uint32_t count, uint32_t rank) {
    for (uint32_t first = 0;; first++) {
        uint32_t least = odds[first]; // NOLINT(clang-analyzer-core.uninitialized.Assign): a majority is never 0.
        for (uint32_t i = first + 1; i < count; i++) {
            const uint32_t other = odds[i];
            odds[i] = other > least ? other : least;
            least = other < least ? other : least;
        }
        if (first == rank) return least;
    }
}

struct conformal_ballot conformal_leader(const struct conformal_ballot *ballots, uint32_t count, uint32_t members) {
    CHECK(members >= 1 && members <= MEMBERS_MAX && count <= members);
    const uint32_t majority = conformal_majority(members), liars = quorum_minority(members);
    const int32_t answer = conformal_candidate(ballots, count);
    uint32_t odds[MEMBERS_MAX], backers = 0;
    for (uint32_t i = 0; i < count; i++) {
        odds[backers] = ballots[i].odds;
        backers += ballots[i].answer == answer;
    }
    if (answer < 0 || backers < majority) return CONFORMAL_NO_BALLOT;
    const uint64_t reached = conformal_select(odds, backers, backers - majority);
    if (PLANTED_BUG(ODDS_IGNORE_LIARS)) return (struct conformal_ballot){answer, (uint32_t)reached};
    return (struct conformal_ballot){answer, (uint32_t)(reached * (majority - liars) / (members - liars))};
}

uint64_t conformal_odds_needed(uint32_t members, uint32_t one_in) {
    CHECK(members >= 1 && members <= MEMBERS_MAX);
    const uint32_t liars = quorum_minority(members), honest_backers = conformal_majority(members) - liars;
    return ((uint64_t)one_in * (members - liars) + honest_backers - 1) / honest_backers;
}

bool conformal_is_settled(const struct conformal_ballot *ballots, uint32_t count, uint32_t awaited, uint32_t members,
                          uint32_t one_in) {
    const uint64_t needed = conformal_odds_needed(members, one_in);
    uint32_t backers[HYPOTHESES_MAX] = {0}, most = 0;
    for (uint32_t i = 0; i < count; i++) {
        CHECK(ballots[i].answer < HYPOTHESES_MAX);
        if (ballots[i].answer >= 0 && ballots[i].odds >= needed && ++backers[ballots[i].answer] > most) most++;
    }
    return most >= conformal_majority(members) || most + awaited < conformal_majority(members);
}
