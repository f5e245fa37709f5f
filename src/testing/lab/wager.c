#include "lab/wager.h"

#include <math.h>
#include <stdio.h>
#include <stdlib.h>

#include "base/check.h"
#include "base/decimal.h"
#include "base/num.h"
#include "base/prng.h"
#include "lab/group.h"

/* So many questions share a group and its blocks. */
enum { WAGER_AT_ONCE = 50 };
#define WAGER_ROUND_US     UINT64_C(1000000)
#define WAGER_SIGNIFICANCE 1e-4

static const enum question_mode wager_modes[WAGER_RULES] = {
    [WAGER_POOL] = MODE_POOL, [WAGER_MEDIAN] = MODE_MEDIAN, [WAGER_INDEPENDENT] = MODE_INDEPENDENT};

const char *wager_rule_name(enum wager_rule rule) {
    return rule == WAGER_SUM ? "sum" : question_mode_name(wager_modes[rule]);
}

struct wager_question {
    struct question_id id;
    bool is_open;
    bool is_heads; /* the truth */
    uint64_t seed; /* of its flips */
    int64_t sum;   /* of all reports, for the truth */
};

struct wager_game {
    const struct wager *wager;
    struct prng prng; /* draws the same under every rule */
    struct prng order;
    int64_t worth; /* of a flip, in quanta, as is the bias */
    int64_t bias;
    bool is_bias_refused;
    struct group *group; /* NULL for the plain sum */
    struct wager_question questions[WAGER_AT_ONCE];
    uint32_t count;
    uint32_t *rights_by_round;
    struct wager_outcome outcome;
};

/* Reports. */

static void wager_tell(struct wager_game *game, struct wager_question *question, uint32_t member, uint32_t number,
                       int64_t for_truth) {
    question->sum += for_truth;
    if (game->group == NULL) return;
    char name[16];
    struct item item = {.kind = ITEM_TELL, .tell = {.question = question->id, .loglik_count = 1}};
    item.tell.observation = slice_of(name, (size_t)snprintf(name, sizeof name, "%u", number));
    item.tell.loglik[0] = question->is_heads ? for_truth : -for_truth;
    group_say(game->group, member, &item);
}

static void wager_flip(struct wager_game *game, struct wager_question *question, uint32_t member, uint32_t round) {
    const struct wager *wager = game->wager;
    uint64_t viewer = wager->coin.is_shared ? 0 : member;
    struct prng flips = prng_seeded(question->seed + (uint64_t)round * MEMBERS_MAX + viewer);
    for (uint32_t i = 0; i < wager->pace.flips_a_round; i++)
        wager_tell(game, question, member, round * wager->pace.flips_a_round + i,
                   prng_chance(&flips, wager->coin.percent, 100) ? game->worth : -game->worth);
}

static void wager_lie(struct wager_game *game, struct wager_question *question, uint32_t liar, uint32_t round) {
    const struct wager_pace *pace = &game->wager->pace;
    if (round < liar * pace->stagger) return;
    uint32_t first = (round - liar * pace->stagger) * pace->lies_a_round;
    for (uint32_t i = first; i < first + pace->lies_a_round && i < pace->lies; i++) {
        game->outcome.refused += game->is_bias_refused;
        wager_tell(game, question, liar, i, -game->bias);
    }
}

/* Everybody answers challenges, so nobody loses weight for anything but reports. */
static void wager_end_batch(struct wager_game *game, uint32_t member, uint32_t round) {
    struct item item = {.kind = ITEM_ANSWER};
    if (machine_challenge(group_machine(game->group), member, &item.answer.height, &item.answer.digest) == STATUS_OK)
        group_say(game->group, member, &item);
    uint64_t wall_us = (round + 1) * WAGER_ROUND_US + prng_below(&game->order, WAGER_ROUND_US);
    group_emit_batch(game->group, member, wall_us, false);
}

static void wager_play_round(struct wager_game *game, uint32_t round) {
    const uint32_t members = game->wager->members, liars = quorum_minority(members);
    for (uint32_t m = 0; m < members; m++) {
        for (uint32_t q = 0; q < game->count; q++)
            if (game->questions[q].is_open) (m < liars ? wager_lie : wager_flip)(game, &game->questions[q], m, round);
        if (game->group != NULL) wager_end_batch(game, m, round);
    }
    if (game->group != NULL) group_block(game->group);
}

/* Questions. */

static void wager_on_refused(void *context, uint32_t member, const struct item *item, enum status why) {
    (void)member;
    (void)why;
    ((struct wager_game *)context)->outcome.refused += item->kind == ITEM_TELL;
}

static void wager_ask(struct wager_game *game) {
    const uint32_t asker = game->wager->members - 1;
    const enum question_mode mode = wager_modes[game->wager->rule];
    struct item item = {.kind = ITEM_ASK,
                        .ask = {.hypotheses_count = 2,
                                .hypotheses = {slice_of_text("heads"), slice_of_text("tails")},
                                .mode = mode,
                                .decide_at = QUESTION_DECIDE_AT_DEFAULT}};
    if (!mode_is_trimmed(mode)) {
        item.ask.cap = question_pool_cap(item.ask.decide_at);
        item.ask.window_us = QUESTION_WINDOW_DEFAULT_US;
    }
    game->group = group_new(game->wager->members);
    group_listen(game->group, (struct group_ears){.context = game, .refused = wager_on_refused});
    for (uint32_t q = 0; q < game->count; q++) {
        char title[24];
        item.ask.title = slice_of(title, (size_t)snprintf(title, sizeof title, "coin %u", q));
        game->questions[q].id = group_say(game->group, asker, &item);
    }
    group_emit_batch(game->group, asker, 1, false);
    group_block(game->group);
}

/* Whether it has a verdict. `ret_lead` is the log-odds of the truth. */
static bool wager_read(struct wager_game *game, const struct wager_question *question, int64_t *ret_lead) {
    struct record_belief belief;
    uint64_t index;
    if (game->group == NULL) {
        *ret_lead = question->sum;
        return llabs(question->sum) >= QUESTION_DECIDE_AT_DEFAULT;
    }
    MUST(machine_find_question(group_machine(game->group), &question->id, &index));
    MUST(machine_belief_at(group_machine(game->group), index, &belief));
    CHECK(belief.terms.decide_at == QUESTION_DECIDE_AT_DEFAULT);
    *ret_lead = (belief.log_odds[0] - belief.log_odds[1]) * (question->is_heads ? 1 : -1);
    return belief.status == QUESTION_DECIDED;
}

/* Returns how many got their verdict in this round. */
static uint32_t wager_score(struct wager_game *game, uint32_t round) {
    uint32_t ended = 0;
    for (struct wager_question *question = game->questions; question < game->questions + game->count; question++) {
        int64_t lead;
        if (!question->is_open) continue;
        if (!wager_read(game, question, &lead)) {
            game->outcome.misled += round + 1 == game->wager->pace.rounds && lead <= -QUESTION_DECIDE_AT_DEFAULT;
            continue;
        }
        bool is_right = lead > 0;
        question->is_open = false;
        game->outcome.right += is_right;
        game->outcome.wrong += !is_right;
        game->rights_by_round[round] += is_right;
        ended++;
    }
    return ended;
}

static void wager_play_some(struct wager_game *game, uint32_t count) {
    game->count = count;
    for (uint32_t q = 0; q < count; q++) {
        game->questions[q] = (struct wager_question){.is_open = true, .seed = prng_next(&game->prng)};
        game->questions[q].is_heads = prng_chance(&game->prng, 1, 2);
    }
    if (game->wager->rule != WAGER_SUM) wager_ask(game);
    for (uint32_t round = 0, open = count; round < game->wager->pace.rounds && open > 0; round++) {
        wager_play_round(game, round);
        open -= wager_score(game, round);
    }
    if (game->group != NULL) group_free(game->group);
}

static uint32_t wager_median_flips(const struct wager_game *game) {
    const struct wager *wager = game->wager;
    for (uint32_t round = 0, right = 0; round < wager->pace.rounds; round++) {
        right += game->rights_by_round[round];
        if (2 * right > wager->questions) return (round + 1) * wager->pace.flips_a_round;
    }
    return WAGER_NEVER;
}

struct wager_outcome wager_play(const struct wager *wager) {
    const struct wager_coin *coin = &wager->coin;
    CHECK(coin->percent > 50 && coin->percent < 100 && wager->pace.rounds > 0);
    double nats = log((double)coin->percent / (100 - coin->percent)) * (coin->is_overconfident ? 2 : 1);
    struct wager_game game = {
        .wager = wager,
        .prng = prng_seeded(wager->seed),
        .worth = llround(nats * QUANTA_PER_NAT),
        .rights_by_round = calloc(wager->pace.rounds, sizeof(uint32_t)),
        .outcome = {.questions = wager->questions,
                    .bound = exp(-(double)QUESTION_DECIDE_AT_DEFAULT / QUANTA_PER_NAT)},
    };
    CHECK(game.rights_by_round != NULL);
    game.order = prng_fork(&game.prng);
    game.is_bias_refused = decimal_parse(slice_of_text(wager->bias), 9, &game.bias) != STATUS_OK;
    for (uint32_t done = 0; done < wager->questions; done += WAGER_AT_ONCE)
        wager_play_some(&game, (uint32_t)num_min_u64(WAGER_AT_ONCE, wager->questions - done));
    game.outcome.median_flips = wager_median_flips(&game);
    free(game.rights_by_round);
    return game.outcome;
}

/* The bound. */

bool wager_is_promised(const struct wager *wager) {
    if (wager->coin.is_overconfident) return false;
    return wager->rule == WAGER_MEDIAN || (wager->rule == WAGER_INDEPENDENT && !wager->coin.is_shared);
}

/* Each question has flips of its own, and its chance is bounded whatever became of the others. So the count is at most a
 * binomial one. */
bool wager_exceeds_bound(const struct wager_outcome *outcome) {
    const double n = outcome->questions, p = outcome->bound;
    double fewer = 0, log_chance = n * log1p(-p);
    for (uint32_t i = 0; i < outcome->wrong; i++) {
        fewer += exp(log_chance);
        log_chance += log((n - i) / (i + 1) * p / (1 - p));
    }
    return 1 - fewer < WAGER_SIGNIFICANCE;
}
