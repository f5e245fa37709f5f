#include "lab/first_asker.h"

#include <inttypes.h>
#include <stdlib.h>

#include "base/check.h"
#include "base/prng.h"
#include "base/rules.h"
#include "base/upper_bound.h"
#include "lab/group.h"
#include "machine/questions/ownerless.h"
#include "verifier/bound.h"

enum { PLOY_COINS = 2000, PLOY_COINS_QUICK = 200, PLOY_FLOODED_SHARE = 40, PLOY_FLOOD_BATCH = 2048 };
/* A turn is a block, in which each honest member sums up some flips in one report. */
enum { PLOY_TURNS = 40, PLOY_FLIPS = 10, PLOY_ASKER = 0 };
#define PLOY_FLIP_QUANTA INT64_C(405465108) /* ln(60 / 40) */
#define PLOY_TURN_US     UINT64_C(1000000)
#define PLOY_DEADLINE_US (3600 * PLOY_TURN_US)

static const uint8_t ploy_salt[COMMITMENT_SALT_BYTES];

struct ploy_game {
    const struct first_asker_plan *plan;
    enum ploy ploy;
    struct group *group;
    uint64_t now_us;
    uint32_t reports;
    bool is_full; /* the asker was refused for lack of room */
    /* The present coin. */
    struct prng flips;
    uint32_t truth;          /* the answer to the honest members' title */
    struct item ask;         /* theirs */
    struct question_id ours; /* and its id */
    struct question_id theirs;
    struct verify_result result;
};

static void ploy_on_refused(void *context, uint32_t member, const struct item *item, enum status why) {
    (void)item;
    ((struct ploy_game *)context)->is_full |= member == PLOY_ASKER && why == STATUS_STATE_FULL;
}

/* Everybody answers challenges, so nobody loses weight for anything but reports. */
static void ploy_end_batch(struct ploy_game *game, uint32_t member) {
    struct item item = {.kind = ITEM_ANSWER};
    if (machine_challenge(group_machine(game->group), member, &item.answer.height, &item.answer.digest) == STATUS_OK)
        group_say(game->group, member, &item);
    group_emit_batch(game->group, member, game->now_us + member, false);
}

/* A block in which only the asker says something. */
static void ploy_move(struct ploy_game *game) {
    game->now_us += PLOY_TURN_US;
    for (uint32_t m = PLOY_ASKER; m < game->plan->members; m++) ploy_end_batch(game, m);
    group_block(game->group);
}

static void ploy_tell(struct ploy_game *game, uint32_t member, struct question_id question, int64_t for_truth) {
    char name[16];
    struct item item = {.kind = ITEM_TELL, .tell = {.question = question, .loglik_count = 1}};
    item.tell.observation = slice_of(name, (size_t)snprintf(name, sizeof name, "%u", game->reports++));
    item.tell.loglik[0] = game->truth == 0 ? for_truth : -for_truth;
    group_say(game->group, member, &item);
}

/* NULL if there is no such question. */
static const struct record_belief *ploy_read(struct ploy_game *game, const struct question_id *id) {
    uint64_t index;
    if (machine_find_question(group_machine(game->group), id, &index) != STATUS_OK) return NULL;
    MUST(machine_belief_at(group_machine(game->group), index, &game->result.belief));
    return &game->result.belief;
}

/* The asker. */

static void ploy_ask_first(struct ploy_game *game) {
    struct item item = game->ask;
    if (game->ploy == PLOY_WORDS) item.ask.title = slice_of_text("Does it favour tails?");
    if (game->ploy == PLOY_TERMS) item.ask.decide_at = 1;
    if (game->ploy == PLOY_CANARIES) commitment_of(ploy_salt, 1 - game->truth, &item.ask.commitment);
    game->theirs = group_say(game->group, PLOY_ASKER, &item);
    group_say(game->group, PLOY_ASKER, &game->ask);
    ploy_tell(game, PLOY_ASKER, game->theirs, -ITEM_LIMIT_QUANTA);
    game->is_full = false;
    ploy_move(game);
    while (game->ploy == PLOY_FLOODS && !game->is_full) {
        for (uint32_t i = 0; i < PLOY_FLOOD_BATCH; i++) ploy_tell(game, PLOY_ASKER, game->theirs, -1);
        ploy_move(game);
    }
    if (game->ploy == PLOY_WAITING) game->now_us += PLOY_DEADLINE_US;
}

/* Whenever the evidence goes against its wish. */
static void ploy_close(struct ploy_game *game, int64_t for_truth) {
    if (game->ploy != PLOY_CLOSINGS || for_truth <= 0) return;
    group_say(game->group, PLOY_ASKER, &(struct item){.kind = ITEM_CLOSE, .close.question = game->ours});
    ploy_move(game);
}

static void ploy_reveal(struct ploy_game *game) {
    const struct item item = {.kind = ITEM_REVEAL, .reveal = {.question = game->ours, .hypothesis = 1 - game->truth}};
    if (game->ploy != PLOY_CANARIES) return;
    group_say(game->group, PLOY_ASKER, &item);
    ploy_move(game);
}

/* The game. */

/* All ask and report, the asker first. Returns what the honest members have said for the truth. */
static int64_t ploy_play_turn(struct ploy_game *game) {
    const uint32_t members = game->plan->members, liars = quorum_minority(members);
    int64_t honest = 0;
    game->now_us += PLOY_TURN_US;
    for (uint32_t m = PLOY_ASKER; m < members; m++) {
        int64_t seen = 0;
        for (uint32_t i = 0; i < PLOY_FLIPS && m >= liars; i++)
            seen += prng_chance(&game->flips, 60, 100) ? PLOY_FLIP_QUANTA : -PLOY_FLIP_QUANTA;
        honest += seen;
        game->ours = group_say(game->group, m, &game->ask);
        ploy_tell(game, m, game->ours, m < liars ? -ITEM_LIMIT_QUANTA : seen);
        ploy_end_batch(game, m);
    }
    group_block(game->group);
    return honest;
}

static void ploy_play_coin(struct ploy_game *game) {
    int64_t for_truth = 0;
    ploy_ask_first(game);
    for (uint32_t turn = 0; turn < PLOY_TURNS; turn++) {
        for_truth += ploy_play_turn(game);
        ploy_close(game, for_truth);
        const struct record_belief *belief = ploy_read(game, &game->ours);
        if (belief == NULL || belief->status == QUESTION_OPEN) continue;
        if (belief->status == QUESTION_DECIDED || game->plan->is_ownerless) break;
        game->ask.ask.round++;
        for_truth = 0;
    }
    ploy_reveal(game);
}

/* 1 if a verifier accepts a true statement under this id, -1 if a false one, and otherwise 0. */
static int ploy_verify(struct ploy_game *game, const struct question_id *id) {
    const struct record_belief *belief = ploy_read(game, id);
    if (belief == NULL) return 0;
    enum bound_flaw flaw = bound_judge(&game->result, FIRST_ASKER_ONE_IN, game->plan->mode == MODE_INDEPENDENT);
    if (flaw != (game->plan->is_ownerless ? BOUND_HOLDS : BOUND_OWNED)) return 0;
    return (belief->top == game->truth) == slice_equal(belief->title, game->ask.ask.title) ? 1 : -1;
}

static void ploy_word_question(struct ploy_game *game, const char *subject) {
    game->ask = (struct item){.kind = ITEM_ASK,
                              .ask = {.title = slice_of_text("Does it favour heads?"),
                                      .hypotheses_count = 2,
                                      .hypotheses = {slice_of_text("yes"), slice_of_text("no")},
                                      .mode = game->plan->mode,
                                      .decide_at = upper_bound_logarithm_of(FIRST_ASKER_ONE_IN),
                                      .deadline_us = PLOY_DEADLINE_US,
                                      .is_ownerless = game->plan->is_ownerless,
                                      .about.subject = slice_of_text(subject)}};
    if (game->plan->is_ownerless) ownerless_commitment(group_machine(game->group), &game->ask.ask.commitment);
}

/* Filling the state takes long, so fewer coins are flooded, under the smallest budget that leaves each member its turns. */
struct first_asker_outcome first_asker_play(const struct first_asker_plan *plan, enum ploy ploy) {
    struct first_asker_outcome outcome = {.coins = plan->is_full ? PLOY_COINS : PLOY_COINS_QUICK};
    struct prng dice = prng_seeded(plan->seed);
    struct ploy_game *game = calloc(1, sizeof *game);
    uint64_t budget = ploy == PLOY_FLOODS ? STATE_BYTES_MIN * (1 + plan->members / 8) : STATE_BYTES_DEFAULT;
    CHECK(game != NULL);
    if (ploy == PLOY_FLOODS) outcome.coins /= PLOY_FLOODED_SHARE;
    game->plan = plan;
    game->ploy = ploy;
    game->group = group_new_within(plan->members, plan->is_ownerless ? RULES_NEWEST : RULES_TRIMMED, budget);
    game->result.claim = CLAIM_LEAF;
    game->result.roster = *group_roster(game->group);
    group_listen(game->group, (struct group_ears){.context = game, .refused = ploy_on_refused});
    for (uint32_t coin = 0; coin < outcome.coins; coin++) {
        char subject[24];
        (void)snprintf(subject, sizeof subject, "coin %u", coin);
        game->flips = prng_fork(&dice);
        game->truth = prng_chance(&dice, 1, 2);
        ploy_word_question(game, subject);
        ploy_play_coin(game);
        int theirs = ploy_verify(game, &game->theirs), ours = ploy_verify(game, &game->ours);
        outcome.wrong += ours < 0 || theirs < 0;
        outcome.right += ours > 0 && theirs >= 0;
        outcome.scored += ours != 0 && game->result.belief.opening != OPENING_NONE;
    }
    group_free(game->group);
    free(game);
    return outcome;
}

bool first_asker_is_foiled(const struct first_asker_outcome *outcome) {
    return FIRST_ASKER_ONE_IN * outcome->wrong <= outcome->coins && 100 * outcome->right >= 99 * outcome->coins &&
           outcome->scored == 0;
}

uint32_t first_asker_print_table(FILE *out, struct first_asker_plan plan) {
    static const char *const names[PLOYS] = {"words", "terms", "canaries", "closings", "floods", "waiting"};
    uint32_t broken = 0;
    (void)fprintf(out, "%u of %u members lie about a 60:40 coin, and one of them asks first; mode %s.\n\n",
                  quorum_minority(plan.members), plan.members, question_mode_name(plan.mode));
    (void)fprintf(out, "%-10s %-12s %6s %6s %6s %9s\n", "ploy", "asked", "coins", "wrong", "right", "canaries");
    for (uint32_t row = 0; row < 2 * PLOYS; row++) {
        plan.is_ownerless = row % 2 == 1;
        const struct first_asker_outcome outcome = first_asker_play(&plan, (enum ploy)(row / 2));
        broken += plan.is_ownerless && !first_asker_is_foiled(&outcome);
        (void)fprintf(out, "%-10s %-12s %6u %6u %6u %9" PRIu64 "%s\n", names[row / 2],
                      plan.is_ownerless ? "--one-in 99" : "rules 8", outcome.coins, outcome.wrong, outcome.right,
                      outcome.scored, first_asker_is_foiled(&outcome) ? "" : "  the asker wins");
    }
    return broken;
}
