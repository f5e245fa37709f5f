#include "lab/opponents.h"

#include <math.h>
#include <stdlib.h>

#include "base/check.h"
#include "base/prng.h"
#include "base/rules.h"
#include "belief/questions/trimmed.h"
#include "lab/group.h"
#include "machine/questions/opposition.h"
#include "machine/questions/ownerless.h"

enum { OPPONENTS_READINGS = 200, OPPONENTS_BATCH = 1000, OPPONENTS_ASKER = 0, OPPONENTS_VICTIM = 1 };
#define OPPONENTS_SIGNAL 0.25
/* In nats. */
#define OPPONENTS_MIGHT 100.0
#define OPPONENTS_ODDS  ((double)QUESTION_DECIDE_AT_DEFAULT / QUANTA_PER_NAT)
/* A question takes ten minutes, so that 16 which stay open hold a window up. */
#define OPPONENTS_BLOCK_US    (UINT64_C(300) * 1000000)
#define OPPONENTS_DEADLINE_US (UINT64_C(6) * 3600 * 1000000)

static const uint8_t opponents_salt[COMMITMENT_SALT_BYTES];

/* The first hypothesis is always true, and the liars have the last places. A total of NAN is silence. */
struct opponents_game {
    const struct opponents_plan *plan;
    struct group *group;
    struct prng dice;
    uint64_t now_us;
    uint32_t titles;
    uint32_t liars; /* now */
    bool is_broken; /* the victim's sensor */
    double needed;  /* by the kept totals, in nats */
    uint32_t weights[MEMBERS_MAX];
    struct member_set named;
    struct opponents_outcome outcome;
};

/* Moves. */

/* Everybody answers challenges, so nobody loses weight for anything but reports. */
static void opponents_end_batch(struct opponents_game *game, uint32_t member) {
    struct item item = {.kind = ITEM_ANSWER};
    if (machine_challenge(group_machine(game->group), member, &item.answer.height, &item.answer.digest) == STATUS_OK)
        group_say(game->group, member, &item);
    group_emit_batch(game->group, member, game->now_us + member, false);
}

static void opponents_end_block(struct opponents_game *game) {
    group_block(game->group);
    game->now_us += OPPONENTS_BLOCK_US;
}

static struct question_id opponents_ask(struct opponents_game *game, uint32_t asker, uint32_t number,
                                        bool is_shared) {
    char title[16];
    struct item item = {.kind = ITEM_ASK,
                        .ask = {.title = slice_of(title, (size_t)snprintf(title, sizeof title, "%u", number)),
                                .hypotheses_count = 2,
                                .hypotheses = {slice_of_text("true"), slice_of_text("false")},
                                .mode = game->plan->mode,
                                .decide_at = QUESTION_DECIDE_AT_DEFAULT,
                                .deadline_us = OPPONENTS_DEADLINE_US,
                                .is_ownerless = game->plan->twist == OPPONENTS_ANYBODY}};
    if (is_shared) item.ask.about.subject = item.ask.title;
    commitment_of(opponents_salt, 1, &item.ask.commitment);
    if (item.ask.is_ownerless) ownerless_commitment(group_machine(game->group), &item.ask.commitment);
    return group_say(game->group, asker, &item);
}

/* A large total takes several reports. */
static void opponents_tell(struct opponents_game *game, uint32_t member, struct question_id id, double total) {
    if (isnan(total)) return;
    int64_t rest = llround(total * QUANTA_PER_NAT);
    char name = 'A';
    do {
        struct item item = {.kind = ITEM_TELL,
                            .tell = {.question = id, .observation = slice_of(&name, 1), .loglik_count = 1}};
        item.tell.loglik[0] = llabs(rest) <= ITEM_LIMIT_QUANTA ? rest
                              : rest < 0                       ? -ITEM_LIMIT_QUANTA
                                                               : ITEM_LIMIT_QUANTA;
        group_say(game->group, member, &item);
        rest -= item.tell.loglik[0];
        name++;
    } while (rest != 0);
}

/* One block, in which each member reports on `count` questions. `totals` has a row for each. */
static void opponents_report(struct opponents_game *game, const struct question_id *ids, const double *totals,
                             uint32_t count) {
    const uint32_t members = game->plan->members;
    for (uint32_t m = 0; m < members; m++) {
        for (uint32_t i = 0; i < count; i++) opponents_tell(game, m, ids[i], totals[(size_t)i * members + m]);
        opponents_end_batch(game, m);
    }
    opponents_end_block(game);
}

/* Looking ahead. */

static double opponents_noise(struct prng *dice) {
    const double radius = sqrt(-2 * log(ldexp((double)(prng_next(dice) >> 11) + 1, -53)));
    return radius * cos(2 * M_PI * ldexp((double)(prng_next(dice) >> 11), -53));
}

/* Whether these totals would decide for the truth, with a sign of 1, or against it, with -1, if each liar said `lie`. */
static bool opponents_would_decide(const struct opponents_game *game, const double *totals, double lie, double sign) {
    const uint32_t members = game->plan->members;
    const struct trimmed_ranks kept = trimmed_kept(members, game->plan->mode == MODE_INDEPENDENT);
    double ranked[MEMBERS_MAX], sum = 0;
    for (uint32_t m = 0; m < members; m++) {
        double total = sign * (m < members - game->liars ? totals[m] : lie);
        if (total > 0) total *= (double)game->weights[m] / TRIMMED_WEIGHT_ONE;
        uint32_t at = m;
        for (; at > 0 && ranked[at - 1] > total; at--) ranked[at] = ranked[at - 1];
        ranked[at] = total;
    }
    for (uint32_t rank = kept.first; rank < kept.end && rank < members; rank++) sum += ranked[rank];
    return sum >= game->needed;
}

static bool opponents_have_victim(const struct opponents_game *game, const double *totals) {
    for (uint32_t m = 0; m < game->plan->members - game->liars; m++)
        if (totals[m] <= -OPPONENTS_ODDS) return true;
    return false;
}

/* Whether the question ends at these totals, and what each liar then says. */
static bool opponents_choose(const struct opponents_game *game, const double *totals, double *ret_lie) {
    const enum opponents_conduct conduct = game->plan->conduct;
    const uint32_t members = game->plan->members;
    *ret_lie = -OPPONENTS_MIGHT;
    if (opponents_would_decide(game, totals, *ret_lie, -1)) return true;
    if (conduct == OPPONENTS_WAITING) *ret_lie = 0;
    if (conduct != OPPONENTS_HOLDING) return opponents_would_decide(game, totals, *ret_lie, 1);
    *ret_lie = OPPONENTS_MIGHT;
    if (opponents_have_victim(game, totals) && opponents_would_decide(game, totals, *ret_lie, 1)) return true;
    *ret_lie = NAN;
    return members - game->liars >= quorum_size(members, THRESHOLD_DEFAULT) &&
           opponents_would_decide(game, totals, 0, 1);
}

static void opponents_draw(struct opponents_game *game, double *ret_totals) {
    const uint32_t members = game->plan->members, honest = members - game->liars;
    const double kept = game->plan->correlation, fresh = sqrt(1 - kept * kept);
    double noise[MEMBERS_MAX] = {0}, lie = 0;
    memset(ret_totals, 0, members * sizeof *ret_totals);
    for (uint32_t reading = 0; reading < OPPONENTS_READINGS; reading++) {
        for (uint32_t m = 0; m < honest; m++) {
            noise[m] = kept * noise[m] + (reading > 0 ? fresh : 1) * opponents_noise(&game->dice);
            ret_totals[m] += (game->is_broken && m == OPPONENTS_VICTIM ? -2 : 2) * OPPONENTS_SIGNAL *
                             (OPPONENTS_SIGNAL + noise[m]);
        }
        if (opponents_choose(game, ret_totals, &lie)) break;
    }
    for (uint32_t m = honest; m < members; m++) ret_totals[m] = lie;
}

/* The liars' own questions. */

static void opponents_each_liar_says(struct opponents_game *game, enum item_kind kind,
                                     const struct question_id *ids) {
    for (uint32_t i = 0; i < game->liars; i++) {
        const uint32_t liar = game->plan->members - game->liars + i;
        const struct item close = {.kind = ITEM_CLOSE, .close.question = ids[i]};
        const struct item reveal = {.kind = ITEM_REVEAL, .reveal = {.question = ids[i], .hypothesis = 1}};
        group_say(game->group, liar, kind == ITEM_CLOSE ? &close : &reveal);
        opponents_end_batch(game, liar);
    }
    opponents_end_block(game);
}

/* On a canary, they close the question once the victim alone has answered it. */
static void opponents_ask_their_own(struct opponents_game *game, double *totals) {
    const enum opponents_twist twist = game->plan->twist;
    const uint32_t members = game->plan->members;
    struct question_id ids[MEMBERS_MAX];
    for (uint32_t i = 0; i < game->liars; i++) {
        ids[i] = opponents_ask(game, members - game->liars + i, game->titles++, false);
        opponents_end_batch(game, members - game->liars + i);
        for (uint32_t m = 0; m < members; m++) totals[i * members + m] = twist == OPPONENTS_CANARIES ? NAN : 20;
        totals[i * members + OPPONENTS_VICTIM] = twist == OPPONENTS_REPEATS ? -6 : 20;
    }
    opponents_end_block(game);
    opponents_report(game, ids, totals, game->liars);
    if (twist != OPPONENTS_CANARIES) return;
    opponents_each_liar_says(game, ITEM_CLOSE, ids);
    opponents_each_liar_says(game, ITEM_REVEAL, ids);
}

/* The honest members' questions. */

static void opponents_weigh(struct opponents_game *game, uint32_t owner) {
    const struct machine *machine = group_machine(game->group);
    for (uint32_t m = 0; m < game->plan->members; m++) game->weights[m] = machine_weight(machine, m);
    if (game->plan->rules >= RULES_DISSENT) machine_question_weights(machine, owner, game->weights);
}

static void opponents_open(struct opponents_game *game, struct question_id *ret_ids, uint32_t count) {
    const enum opponents_twist twist = game->plan->twist;
    const uint32_t members = game->plan->members, first = game->titles;
    const bool is_shared = twist == OPPONENTS_ANYBODY || twist == OPPONENTS_ASK_FIRST;
    uint32_t asker = twist == OPPONENTS_ASK_FIRST ? members - 1 : OPPONENTS_ASKER;
    if (twist == OPPONENTS_ANYBODY) asker = (uint32_t)prng_below(&game->dice, members);
    for (uint32_t i = 0; i < count; i++) ret_ids[i] = opponents_ask(game, asker, game->titles++, is_shared);
    opponents_end_batch(game, asker);
    opponents_end_block(game);
    if (twist == OPPONENTS_ASK_FIRST) {
        for (uint32_t m = 0; m < members - game->liars; m++) {
            (void)opponents_ask(game, m, first, true);
            opponents_end_batch(game, m);
        }
        opponents_end_block(game);
    }
    opponents_weigh(game, is_shared ? DISSENT_NO_OWNER : asker);
}

static void opponents_score(struct opponents_game *game, const struct question_id *id) {
    const struct machine *machine = group_machine(game->group);
    struct record_belief belief;
    uint64_t index;
    MUST(machine_find_question(machine, id, &index));
    MUST(machine_belief_at(machine, index, &belief));
    game->outcome.questions++;
    game->outcome.right += belief.status == QUESTION_DECIDED && belief.top == 0;
    game->outcome.wrong += belief.status == QUESTION_DECIDED && belief.top != 0;
}

static void opponents_watch_honest(struct opponents_game *game, uint32_t member, const struct member_set *named) {
    const struct dissent *dissent = machine_dissent(group_machine(game->group));
    const uint32_t strikes = dissent_strikes(dissent, member);
    uint32_t highest = 0;
    for (uint32_t asker = 0; asker < game->plan->members - game->liars; asker++)
        highest = (uint32_t)num_max_u64(highest, dissent_count(dissent, asker, member));
    if (strikes > highest + game->outcome.framed) game->outcome.framed = strikes - highest;
    if (member_set_has(named, member) && (game->plan->twist != OPPONENTS_MENDED || member != OPPONENTS_VICTIM))
        member_set_add(&game->named, member);
}

/* As the asker sees it. `asked` counts the questions since the liars began. */
static void opponents_watch(struct opponents_game *game, uint32_t honest, uint32_t asked) {
    const struct dissent *dissent = machine_dissent(group_machine(game->group));
    const struct member_set here = dissent_alarms_at(dissent, OPPONENTS_ASKER);
    struct opponents_outcome *outcome = &game->outcome;
    struct member_set named = dissent_alarms(dissent);
    uint32_t liars_named = 0;
    if (game->plan->twist != OPPONENTS_ANYBODY && game->plan->twist != OPPONENTS_ASK_FIRST)
        member_set_union(&named, &here);
    for (uint32_t m = 0; m < honest; m++) opponents_watch_honest(game, m, &named);
    for (uint32_t m = game->plan->members - game->liars; m < game->plan->members; m++)
        liars_named += member_set_has(&named, m);
    if (outcome->named_after == 0 && game->liars > 0 && liars_named == game->liars) outcome->named_after = asked;
    if (game->plan->twist != OPPONENTS_MENDED || game->is_broken || outcome->recovered_after > 0) return;
    if (dissent_count(dissent, OPPONENTS_ASKER, OPPONENTS_VICTIM) <= DISSENT_CALM) outcome->recovered_after = asked;
}

/* The game. */

static uint32_t opponents_liars(const struct opponents_plan *plan, bool is_warm) {
    if (plan->conduct == OPPONENTS_NONE || (plan->twist == OPPONENTS_MENDED && !is_warm)) return 0;
    return plan->twist == OPPONENTS_HALF && is_warm ? plan->members / 2 : quorum_minority(plan->members);
}

struct opponents_outcome opponents_play(const struct opponents_plan *plan) {
    const uint32_t members = plan->members, step = plan->twist == OPPONENTS_BATCHES ? OPPONENTS_BATCH : 1;
    const bool has_own =
        plan->twist == OPPONENTS_REPEATS || plan->twist == OPPONENTS_CANARIES || plan->twist == OPPONENTS_JUNK;
    /* A small budget lets the state forget, which keeps its snapshots cheap. */
    const uint64_t budget = (uint64_t)(has_own || step > 1 ? members : 1 + members / 4) * 8 << 20;
    struct opponents_game game = {
        .plan = plan,
        .group = group_new_within(members, plan->rules, budget),
        .dice = prng_seeded(plan->seed),
        .now_us = OPPONENTS_BLOCK_US,
        .needed = OPPONENTS_ODDS + (double)trimmed_price(members, plan->mode == MODE_INDEPENDENT) / QUANTA_PER_NAT};
    struct question_id *ids = calloc(step, sizeof *ids);
    double *totals = calloc((size_t)OPPONENTS_BATCH * members, sizeof *totals);
    CHECK(ids != NULL && totals != NULL);
    for (uint32_t asked = 0; asked < plan->questions; asked += step) {
        const bool is_warm = asked >= plan->warm_up;
        game.liars = opponents_liars(plan, is_warm);
        game.is_broken = plan->twist == OPPONENTS_MENDED && !is_warm;
        if (has_own) opponents_ask_their_own(&game, totals);
        opponents_open(&game, ids, step);
        for (uint32_t i = 0; i < step; i++) opponents_draw(&game, totals + (size_t)i * members);
        opponents_report(&game, ids, totals, step);
        for (uint32_t i = 0; i < step && is_warm; i++) opponents_score(&game, &ids[i]);
        opponents_watch(&game, members - opponents_liars(plan, true),
                        asked + step - (plan->twist == OPPONENTS_MENDED && is_warm ? plan->warm_up : 0));
    }
    game.outcome.honest_named = member_set_count(&game.named);
    group_free(game.group);
    free(totals);
    free(ids);
    return game.outcome;
}
