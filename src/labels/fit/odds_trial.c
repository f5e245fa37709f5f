#include "fit/odds_trial.h"

#include "quorum/quorum.h"
#include "quorum/tally.h"
#include "text/array.h"

/* All sets of liars are tried if that takes at most so many steps, a fraction of a second. */
#define ODDS_STEPS_MAX 3e7

uint32_t odds_ladder(uint32_t rung) {
    static const uint32_t first[] = {2, 5, 10};
    uint32_t odds = first[rung % 3];
    for (; rung >= 3; rung -= 3) odds *= 10;
    return odds;
}

uint32_t odds_that_decide(const struct lineup *lineup, bool is_known, uint32_t one_in, double *ret_share) {
    size_t cases = 0, decided[ODDS_RUNGS] = {0};
    uint32_t best = 0, ballots;
    for (size_t at = 0; at < lineup->count; at++) {
        if ((lineup->truths[at] >= 0) != is_known) continue;
        const uint32_t reached = lineup_leader(lineup, at, &ballots).odds;
        cases += ballots > 0;
        for (uint32_t rung = 0; rung < ODDS_RUNGS && odds_ladder(rung) <= reached; rung++) decided[rung]++;
    }
    if (decided[0] == 0) return 0;
    while (best + 1 < ODDS_RUNGS && odds_ladder(best + 1) < one_in && 10 * decided[best + 1] >= cases) best++;
    *ret_share = (double)decided[best] / (double)cases;
    return odds_ladder(best);
}

/* Liars. They can add their own ballots to a wrong answer, and withhold them from the right one. */

/* An answer whose fate depends on who lies. Those of one case are neighbours. */
struct odds_stake {
    struct member_set backers; /* with odds that count */
    size_t at;
    uint8_t truth;
    uint8_t spare; /* it can be a verdict as long as at most so many of them are liars */
    bool is_right;
};

struct odds_search {
    struct odds_trial *trial;
    uint32_t judges, liars;
    struct odds_stake *stakes;
    size_t count;
};

static void odds_find_stakes(const struct lineup *lineup, size_t at, uint64_t needed, struct odds_search *search) {
    const uint32_t majority = search->judges / 2 + 1;
    struct member_set backers[HYPOTHESES_MAX] = {0};
    for (uint32_t j = 0; j < search->judges; j++)
        if (lineup->judges[j].answers[at] >= 0 && lineup->judges[j].odds[at] >= needed)
            (void)member_set_add(&backers[(uint8_t)lineup->judges[j].answers[at]], j);
    for (uint32_t answer = 0; answer < lineup->classes; answer++) {
        const uint8_t truth = (uint8_t)lineup->truths[at];
        const bool is_right = answer == truth;
        const uint32_t count = member_set_count(&backers[answer]) + (is_right ? 0 : search->liars);
        if (count < majority || (is_right && count >= majority + search->liars)) continue;
        search->stakes = array_extended(search->stakes, search->count, sizeof *search->stakes);
        search->stakes[search->count++] =
            (struct odds_stake){backers[answer], at, truth, (uint8_t)(count - majority), is_right};
    }
}

struct odds_harm {
    uint32_t wrong, withheld;
};

/* The harm of a full set of liars goes into the trial. */
static struct odds_harm odds_try_liars(const struct odds_search *search, const uint32_t *liars, uint32_t count) {
    struct odds_harm of[ODDS_ALL + 1] = {{0}};
    size_t last_wrong = SIZE_MAX;
    for (size_t s = 0; s < search->count; s++) {
        const struct odds_stake *stake = &search->stakes[s];
        uint32_t lost = 0;
        for (uint32_t i = 0; i < count; i++) lost += member_set_has(&stake->backers, liars[i]);
        const bool is_withheld = stake->is_right && lost > stake->spare;
        const bool is_wrong = !stake->is_right && lost <= stake->spare && stake->at != last_wrong;
        if (is_wrong) last_wrong = stake->at;
        of[stake->truth].wrong += is_wrong;
        of[stake->truth].withheld += is_withheld;
        of[ODDS_ALL].wrong += is_wrong;
        of[ODDS_ALL].withheld += is_withheld;
    }
    for (uint32_t truth = 0; truth <= ODDS_ALL && count == search->liars; truth++) {
        struct odds_score *score = &search->trial->of[truth];
        const uint32_t right = score->decided - score->wrong - of[truth].withheld;
        if (of[truth].wrong > score->worst_wrong) score->worst_wrong = of[truth].wrong;
        if (right < score->worst_right) score->worst_right = right;
    }
    return of[ODDS_ALL];
}

static void odds_try_all_liars(const struct odds_search *search) {
    uint32_t liars[MEMBERS_MAX] = {0};
    for (uint32_t kept = 1; kept > 0;) {
        for (; kept < search->liars; kept++) liars[kept] = liars[kept - 1] + 1;
        (void)odds_try_liars(search, liars, search->liars);
        kept = search->liars;
        while (kept > 0 && liars[kept - 1]++ == search->judges - search->liars + kept - 1) kept--;
    }
}

static void odds_pick_liars(const struct odds_search *search, bool withholds) {
    uint32_t liars[MEMBERS_MAX];
    struct member_set picked = {0};
    for (uint32_t count = 0; count < search->liars; count++) {
        uint32_t worst = 0, most = 0;
        for (liars[count] = 0; liars[count] < search->judges; liars[count]++) {
            if (member_set_has(&picked, liars[count])) continue;
            const struct odds_harm harm = odds_try_liars(search, liars, count + 1);
            if ((withholds ? harm.withheld : harm.wrong) < most) continue;
            most = withholds ? harm.withheld : harm.wrong;
            worst = liars[count];
        }
        liars[count] = worst;
        (void)member_set_add(&picked, worst);
    }
}

void odds_count_case(struct odds_score *score, bool is_decided, bool is_right) {
    score->cases++;
    score->decided += is_decided;
    score->wrong += is_decided && !is_right;
    score->worst_right += is_decided && is_right;
}

void odds_trial_run(const struct lineup *lineup, uint32_t one_in, struct odds_trial *ret_trial) {
    struct odds_search search = {ret_trial, lineup->judges_count, quorum_minority(lineup->judges_count), NULL, 0};
    const uint64_t needed = conformal_odds_needed(search.judges, one_in);
    *ret_trial = (struct odds_trial){.is_exhaustive = false};
    for (size_t at = 0; at < lineup->count; at++) {
        uint32_t ballots;
        if (lineup->truths[at] < 0) continue;
        const struct conformal_ballot leader = lineup_leader(lineup, at, &ballots);
        if (ballots == 0) continue;
        const uint8_t truth = (uint8_t)lineup->truths[at];
        odds_count_case(&ret_trial->of[truth], leader.odds >= one_in, leader.answer == truth);
        odds_count_case(&ret_trial->of[ODDS_ALL], leader.odds >= one_in, leader.answer == truth);
        odds_find_stakes(lineup, at, needed, &search);
    }
    double steps = (double)(search.count + ODDS_ALL);
    for (uint32_t i = 0; i < search.liars; i++) steps *= (double)(search.judges - i) / (i + 1);
    ret_trial->is_exhaustive = steps <= ODDS_STEPS_MAX || search.liars <= 2;
    if (ret_trial->is_exhaustive) {
        odds_try_all_liars(&search);
    } else {
        odds_pick_liars(&search, false);
        odds_pick_liars(&search, true);
    }
    free(search.stakes);
}
