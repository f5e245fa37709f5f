#include "lab/pools.h"

#include <math.h>

#include "base/check.h"
#include "lab/evidence.h"
#include "lab/group.h"

enum { POOLS_HYPOTHESES_MAX = 4, POOLS_CANARY_EVERY = 4, POOLS_FLOOD_REPORTS = 8 };
/* So many false canaries follow each honest question. Few of them reach all members, and so can be decided. */
enum { POOLS_LOADED_EACH = 4, POOLS_LOADED_OPEN_EVERY = 23 };
enum { POOLS_QUESTIONS = 400, POOLS_QUESTIONS_QUICK = 100 };
#define POOLS_BLOCK_US   UINT64_C(1000000)
#define POOLS_LIE_QUANTA (25 * QUANTA_PER_NAT)

static const char *const pools_attack_names[POOLS_ATTACKS] = {
    [POOLS_IDLE] = "no lie",
    [POOLS_GROSS_LIE] = "gross lies",
    [POOLS_BIAS] = "a steady bias",
    [POOLS_DRIP] = "a bias of 1e-9 nat",
    [POOLS_SIGN_FLIP] = "flipped signs",
    [POOLS_SILENCE] = "silence",
    [POOLS_FLOOD] = "a flood of reports",
    [POOLS_COPIED_ANSWERS] = "copied challenges",
    [POOLS_FALSE_CANARIES] = "false canaries",
};

/* The liars have the first places, and the honest asker the last. */
struct pools_game {
    const struct pools_play *play;
    struct group *group;
    struct prng nature;
    uint64_t time_us;
    uint32_t asked;
    struct pools_outcome outcome;
};

struct pools_question {
    uint32_t asker;
    uint32_t truth;
    uint32_t rival;   /* the answer that the liars push */
    uint32_t opening; /* what its asker commits to */
    struct question_id id;
    int64_t sums[POOLS_HYPOTHESES_MAX]; /* of all reports */
};

static const uint8_t pools_salt[COMMITMENT_SALT_BYTES];

/* Blocks. */

static void pools_note_weights(struct pools_game *game) {
    struct pools_outcome *outcome = &game->outcome;
    double all = 0, liars = 0;
    for (uint32_t m = 0; m < game->play->members; m++) {
        const uint32_t weight = machine_weight(group_machine(game->group), m);
        all += weight;
        if (m < game->play->liars) liars += weight;
        if (m >= game->play->liars && weight < outcome->lowest_honest) outcome->lowest_honest = weight;
    }
    outcome->liars_share = fmax(outcome->liars_share, liars / all);
    outcome->liars_weight = liars / fmax(1, game->play->liars) / STANDING_ONE;
}

static void pools_end_block(struct pools_game *game) {
    group_block(game->group);
    game->time_us += POOLS_BLOCK_US;
    pools_note_weights(game);
}

static struct question_id pools_say_alone(struct pools_game *game, uint32_t member, const struct item *item) {
    const struct question_id id = group_say(game->group, member, item);
    group_emit_batch(game->group, member, game->time_us, false);
    pools_end_block(game);
    return id;
}

static void pools_answer_challenge(struct pools_game *game, uint32_t member) {
    const struct machine *machine = group_machine(game->group);
    struct item item = {.kind = ITEM_ANSWER};
    if (machine_challenge(machine, member, &item.answer.height, &item.answer.digest) != STATUS_OK) return;
    if (member < game->play->liars && game->play->attack == POOLS_COPIED_ANSWERS &&
        machine_challenge(machine, game->play->members - 1, &item.answer.height, &item.answer.digest) != STATUS_OK)
        return;
    (void)group_say(game->group, member, &item);
}

/* Reports. */

/* Turns a liar's own evidence into its report, and returns how often it sends that. */
static uint32_t pools_lie(const struct pools_game *game, const struct pools_question *question, int64_t *loglik) {
    const bool is_loaded = question->asker < game->play->liars;
    const enum pools_attack attack = is_loaded ? POOLS_GROSS_LIE : game->play->attack;
    const bool is_gross = attack == POOLS_GROSS_LIE || attack == POOLS_FLOOD;
    for (uint32_t j = 0; j < game->play->hypotheses; j++) {
        if (is_gross) loglik[j] = j == question->rival ? POOLS_LIE_QUANTA : 0;
        if (attack == POOLS_SIGN_FLIP) loglik[j] = -loglik[j];
    }
    if (attack == POOLS_BIAS) loglik[question->rival] += 2 * EVIDENCE_SPREAD_QUANTA;
    if (attack == POOLS_DRIP) loglik[question->rival]++;
    if (attack == POOLS_FLOOD) return POOLS_FLOOD_REPORTS;
    return attack != POOLS_SILENCE;
}

static void pools_tell(struct pools_game *game, struct pools_question *question, uint32_t member, uint32_t number,
                       const int64_t *loglik) {
    char name[16];
    struct item item = {.kind = ITEM_TELL,
                        .tell = {.question = question->id, .loglik_count = game->play->hypotheses}};
    item.tell.observation = slice_of(name, (size_t)snprintf(name, sizeof name, "%u", number));
    for (uint32_t j = 0; j < game->play->hypotheses; j++) {
        item.tell.loglik[j] = loglik[j];
        question->sums[j] += loglik[j];
    }
    (void)group_say(game->group, member, &item);
}

/* A lying asker picks its victims by asking what only they know, and know for sure. */
static void pools_play_round(struct pools_game *game, struct pools_question *question, struct prng *nature,
                             uint32_t round) {
    const struct pools_play *play = game->play;
    const uint32_t heard =
        question->asker < play->liars && game->asked % POOLS_LOADED_OPEN_EVERY != 0 ? 2 * play->liars : play->members;
    int64_t evidence[MEMBERS_MAX * POOLS_HYPOTHESES_MAX];
    evidence_draw(nature, play->members, play->hypotheses, question->truth, evidence);
    for (uint32_t m = 0; m < play->members; m++) {
        int64_t *loglik = evidence + (size_t)m * play->hypotheses;
        if (question->asker < play->liars) loglik[question->truth] += POOLS_LIE_QUANTA;
        const uint32_t times = m < play->liars ? pools_lie(game, question, loglik) : m < heard;
        for (uint32_t i = 0; i < times; i++) pools_tell(game, question, m, round * POOLS_FLOOD_REPORTS + i, loglik);
        pools_answer_challenge(game, m);
        group_emit_batch(game->group, m, game->time_us, false);
    }
    pools_end_block(game);
}

/* Questions. */

/* A liar's prior outweighs all that its cap lets the members say. */
static void pools_ask(struct pools_game *game, struct pools_question *question) {
    const struct pools_play *play = game->play;
    char title[16];
    struct item item = {
        .kind = ITEM_ASK,
        .ask = {.title = slice_of(title, (size_t)snprintf(title, sizeof title, "%u", game->asked++)),
                .hypotheses_count = play->hypotheses,
                .hypotheses = {slice_of_text("a"), slice_of_text("b"), slice_of_text("c"), slice_of_text("d")},
                .mode = MODE_POOL,
                .cap = play->is_uncapped ? PARAMETER_LIMIT_QUANTA : question_pool_cap(QUESTION_DECIDE_AT_DEFAULT),
                .decide_at = play->is_endless ? PARAMETER_LIMIT_QUANTA : QUESTION_DECIDE_AT_DEFAULT,
                .min_support = play->by_support ? quorum_minority(play->members) + 1 : 0,
                .window_us = QUESTION_WINDOW_DEFAULT_US}};
    if (question->asker < play->liars) {
        item.ask.prior[question->rival] = 8 * QUANTA_PER_NAT;
        item.ask.cap = QUANTA_PER_NAT / 100;
        item.ask.min_margin = 1;
    }
    commitment_of(pools_salt, question->opening, &item.ask.commitment);
    question->id = pools_say_alone(game, question->asker, &item);
}

static struct record_belief pools_belief(const struct pools_game *game, const struct pools_question *question) {
    struct record_belief belief;
    uint64_t index;
    MUST(machine_find_question(group_machine(game->group), &question->id, &index));
    MUST(machine_belief_at(group_machine(game->group), index, &belief));
    return belief;
}

static void pools_score(struct pools_game *game, const struct pools_question *question,
                        const struct record_belief *belief) {
    struct pools_outcome *outcome = &game->outcome;
    const uint32_t liars = game->play->liars;
    const bool is_true = belief->top == question->truth, is_wrong = belief->status == QUESTION_DECIDED && !is_true;
    bool is_sum = true;
    if (question->asker < liars) {
        outcome->loaded++;
        outcome->loaded_won += is_wrong;
        return;
    }
    outcome->right += belief->status == QUESTION_DECIDED && is_true;
    outcome->wrong += is_wrong;
    outcome->overrated += is_wrong && (belief->flip_margin > liars || belief->support > liars);
    for (uint32_t j = 0; j < game->play->hypotheses; j++)
        is_sum = is_sum && belief->log_odds[j] == question->sums[j] - question->sums[belief->top];
    outcome->unlike_sum += !is_sum;
    outcome->lead = belief->log_odds[question->truth] - belief->log_odds[question->rival];
    outcome->lowest_lead = is_true ? belief->live.low : -belief->live.high;
    outcome->highest_lead = is_true ? belief->live.high : -belief->live.low;
}

/* From the ask to the reveal. A liar commits to the wrong answer. */
static void pools_play_question(struct pools_game *game, uint32_t asker, bool is_canary) {
    const struct pools_play *play = game->play;
    const bool is_loaded = asker < play->liars;
    struct prng nature = prng_fork(&game->nature);
    struct pools_question question = {.asker = asker, .truth = (uint32_t)prng_below(&nature, play->hypotheses)};
    question.rival = (question.truth + 1) % play->hypotheses;
    question.opening = is_canary ? question.truth : OPENING_ORDINARY;
    if (is_loaded) question.opening = question.rival;
    pools_ask(game, &question);
    const uint32_t rounds = is_loaded ? 1 : play->rounds;
    for (uint32_t round = 0; round < rounds && pools_belief(game, &question).status == QUESTION_OPEN; round++)
        pools_play_round(game, &question, &nature, round);
    if (pools_belief(game, &question).status == QUESTION_OPEN)
        (void)pools_say_alone(game, asker, &(struct item){.kind = ITEM_CLOSE, .close.question = question.id});
    const struct record_belief belief = pools_belief(game, &question);
    pools_score(game, &question, &belief);
    (void)pools_say_alone(
        game, asker,
        &(struct item){.kind = ITEM_REVEAL, .reveal = {.question = question.id, .hypothesis = question.opening}});
}

struct pools_outcome pools_run(const struct pools_play *play) {
    CHECK(2 * play->liars < play->members && play->hypotheses <= POOLS_HYPOTHESES_MAX);
    struct pools_game game = {.play = play,
                              .group = group_new(play->members),
                              .nature = prng_seeded(play->seed),
                              .time_us = POOLS_BLOCK_US,
                              .outcome.lowest_honest = STANDING_ONE};
    const uint32_t loaded = play->attack == POOLS_FALSE_CANARIES && play->liars > 0 ? POOLS_LOADED_EACH : 0;
    for (uint32_t i = 0; i < play->questions; i++) {
        pools_play_question(&game, play->members - 1, i % POOLS_CANARY_EVERY == 0);
        for (uint32_t n = 0; n < loaded; n++) pools_play_question(&game, 0, true);
    }
    group_free(game.group);
    return game.outcome;
}

bool pools_outcome_holds(const struct pools_outcome *outcome) {
    return outcome->wrong == 0 && outcome->loaded_won == 0 && outcome->liars_share < 0.5 &&
           outcome->lowest_honest >= POOLS_WEIGHT_MIN;
}

uint32_t pools_print_table(FILE *out, uint32_t members, bool is_full, uint64_t seed) {
    struct pools_play play = {.members = members,
                              .liars = quorum_minority(members),
                              .hypotheses = 2,
                              .questions = is_full ? POOLS_QUESTIONS : POOLS_QUESTIONS_QUICK,
                              .rounds = POOLS_ROUNDS,
                              .seed = seed};
    uint32_t broken = 0;
    (void)fprintf(out, "%u of %u members lie on %u pools, of which every fourth is a canary\n\n", play.liars, members,
                  play.questions);
    (void)fprintf(out, "%-20s %6s %6s %10s %14s %21s\n", "attack", "right", "wrong", "undecided", "liars' weight",
                  "lowest honest weight");
    for (play.attack = 0; play.attack < POOLS_ATTACKS; play.attack++) {
        const struct pools_outcome outcome = pools_run(&play);
        const bool holds = pools_outcome_holds(&outcome);
        broken += !holds;
        (void)fprintf(out, "%-20s %6u %6u %10u %14.2f %21.2f%s\n", pools_attack_names[play.attack], outcome.right,
                      outcome.wrong, play.questions - outcome.right - outcome.wrong, outcome.liars_weight,
                      (double)outcome.lowest_honest / STANDING_ONE, holds ? "" : "  BROKEN");
    }
    return broken;
}
