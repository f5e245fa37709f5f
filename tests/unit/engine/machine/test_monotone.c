/* Monotone in every sense, on machines that execute encoded batches: a 0 changes nothing, a word for a hypothesis never lowers it
 * against another, a retraction undoes. Members have different weights, and questions any number of hypotheses, prior, cap and rho.
 *
 * Each trial asks the same question four times and tells all four the same in the same blocks, so that nothing else differs between
 * their records than what the last word was. SEED=... replays a run. */
#include <inttypes.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

#include <cmocka.h>

#include "machine/challenge_round.h"
#include "stage.h"

enum { GROUPS = 12, TRIALS = 25, BLOCKS_MAX = 4 };
/* What becomes of each of the four. */
enum twin { PLAIN, ZERO, WORD, UNDONE, TWINS };

struct quartet {
    struct stage *stage;
    struct prng *prng;
    uint32_t members;
    uint32_t hypotheses;
    struct question_id ids[TWINS];
    uint32_t observations;
    size_t block; /* where the one that is being written begins in the book */
};

/* That something was there to be wrong about. */
static struct {
    uint32_t trials;
    uint32_t margins;  /* above 0 */
    uint32_t raised;   /* words that moved a lead */
    uint32_t weights;  /* groups whose members have different ones */
    uint32_t silenced; /* members without any */
} seen;

static struct prng prng_of_run(void) {
    const char *given = getenv("SEED");
    uint64_t seed = given != NULL ? strtoull(given, NULL, 10) : 20261122;
    printf("seed %" PRIu64 "\n", seed);
    return prng_seeded(seed);
}

/* From a quantum to fifty nats, each order of magnitude as often. */
static int64_t amount(struct prng *prng, int64_t most) {
    int64_t bound = 1;
    for (uint64_t digits = prng_below(prng, 12); digits > 0 && bound < most; digits--) bound *= 10;
    return 1 + (int64_t)prng_below(prng, (uint64_t)(bound < most ? bound : most));
}

/* Weights. */

static void miss_challenges(struct stage *stage, struct prng *prng, uint32_t members) {
    uint64_t next = (machine_height(machine_of(stage)) / CHALLENGE_INTERVAL + 1) * CHALLENGE_INTERVAL;
    empty_blocks_until(stage, next);
    for (uint32_t m = 0; m < members; m++)
        if (prng_chance(prng, 1, 2)) empty_block(stage, m); /* its lane moves, and it answers nothing */
    empty_blocks_until(stage, next + CHALLENGE_WINDOW);
    stage->now_us += CHALLENGE_PATIENCE_US;
    empty_blocks_until(stage, next + CHALLENGE_INTERVAL);
}

/* A reveal that does not fit its commitment takes all weight. */
static void reveal_wrongly(struct stage *stage, uint32_t member) {
    struct item reveal = {.kind = ITEM_REVEAL, .reveal = {.hypothesis = 1}};
    assert_int_equal(stage_say(stage, member, make_ask("a lie", 2, MODE_POOL), &reveal.reveal.question), STATUS_OK);
    assert_int_equal(stage_say(stage, member, reveal, NULL), STATUS_WRONG_OPENING);
    seen.silenced++;
}

static void make_weights(struct stage *stage, struct prng *prng, uint32_t members, uint32_t group) {
    for (uint32_t round = 0; round < group % 4; round++) miss_challenges(stage, prng, members);
    if (group % 3 == 0) reveal_wrongly(stage, (uint32_t)prng_below(prng, members));
    empty_block(stage, 0);
    bool differ = false;
    for (uint32_t m = 1; m < members; m++)
        differ |= machine_weight(machine_of(stage), m) != machine_weight(machine_of(stage), 0);
    seen.weights += differ;
}

/* Saying. */

static void monotone_ask_all(struct quartet *quartet, enum question_mode mode) {
    struct prng *prng = quartet->prng;
    char title[32] = "";
    struct item ask = make_ask(title, quartet->hypotheses, mode);
    ask.ask.cap = amount(prng, 20 * QUANTA_PER_NAT);
    ask.ask.decide_at = amount(prng, 5 * QUANTA_PER_NAT);
    ask.ask.min_margin = MEMBERS_MAX; /* never decided, and the margin is a number all the same */
    ask.ask.rho_thousandths = mode == MODE_POOL && prng_chance(prng, 2, 3) ? (uint32_t)prng_below(prng, 1001) : 0;
    /* Of a question that stands some evidence is let go on the way, or none. */
    if (prng_chance(prng, 1, 3)) ask.ask.about.lifetime_us = prng_chance(prng, 1, 2) ? 40 : 1000000000;
    for (uint32_t j = 0; j < quartet->hypotheses; j++)
        ask.ask.prior[j] = prng_between(prng, -3 * QUANTA_PER_NAT, 3 * QUANTA_PER_NAT);
    for (uint32_t twin = 0; twin < TWINS; twin++) {
        (void)snprintf(title, sizeof title, "%u, %u", seen.trials, twin);
        ask.ask.title = slice_of_text(title);
        assert_int_equal(stage_say(quartet->stage, 0, ask, &quartet->ids[twin]), STATUS_OK);
    }
}

static void monotone_tell(const struct quartet *quartet, enum twin twin, const char *observation,
                          const int64_t *loglik) {
    struct item item = make_tell(quartet->ids[twin], observation, 0);
    item.tell.loglik_count = quartet->hypotheses;
    memcpy(item.tell.loglik, loglik, quartet->hypotheses * sizeof loglik[0]);
    book_item(quartet->stage->book, &item);
}

static void monotone_draw(const struct quartet *quartet, int64_t *ret_loglik) {
    for (uint32_t j = 0; j < quartet->hypotheses; j++)
        ret_loglik[j] = prng_chance(quartet->prng, 1, 4) ? 0 : amount(quartet->prng, 25 * QUANTA_PER_NAT);
}

/* The same to all four. */
static void monotone_tell_all(struct quartet *quartet, const char *observation) {
    int64_t loglik[HYPOTHESES_MAX];
    monotone_draw(quartet, loglik);
    for (uint32_t twin = 0; twin < TWINS; twin++) monotone_tell(quartet, (enum twin)twin, observation, loglik);
}

static void monotone_seal(struct quartet *quartet, uint32_t member) {
    book_seal(quartet->stage->book, member, quartet->stage->now_us++, 0, NULL);
}

static void monotone_execute(struct quartet *quartet) {
    world_block(quartet->stage->world, quartet->block, quartet->stage->book->count, quartet->prng);
    assert_int_equal(world_last_refusal(quartet->stage->world), STATUS_OK);
    quartet->block = quartet->stage->book->count;
}

/* Judging. */

static struct record_belief monotone_belief_of(const struct quartet *quartet, enum twin twin) {
    const struct machine *machine = machine_of(quartet->stage);
    struct record_belief belief;
    uint64_t index;
    assert_int_equal(machine_find_question(machine, &quartet->ids[twin], &index), STATUS_OK);
    assert_int_equal(machine_belief_at(machine, index, &belief), STATUS_OK);
    assert_int_equal(belief.height, machine_height(machine)); /* all were looked at by the same weights */
    return belief;
}

static void monotone_expect_same(const struct record_belief *one, const struct record_belief *other) {
    assert_memory_equal(one->log_odds, other->log_odds, one->hypotheses_count * sizeof one->log_odds[0]);
    assert_int_equal(one->top, other->top);
    assert_int_equal(one->flip_margin, other->flip_margin);
    assert_memory_equal(&one->live, &other->live, sizeof one->live);
    assert_memory_equal(&one->safe, &other->safe, sizeof one->safe);
}

/* Log-odds against the top are rounded to a quantum, each by itself; of two hypotheses there is only one number. */
static void expect_raised(const struct record_belief *before, const struct record_belief *after, uint32_t favoured) {
    int64_t rounding = before->hypotheses_count == 2 ? 0 : 2;
    for (uint32_t j = 0; j < before->hypotheses_count; j++) {
        int64_t was = before->log_odds[favoured] - before->log_odds[j];
        int64_t is = after->log_odds[favoured] - after->log_odds[j];
        if (is + rounding < was)
            print_error("hypothesis %u against %u: %" PRId64 " after %" PRId64 "\n", favoured, j, is, was);
        assert_true(is + rounding >= was);
        seen.raised += is > was;
    }
}

static void monotone_judge(const struct quartet *quartet, uint32_t favoured) {
    struct record_belief plain = monotone_belief_of(quartet, PLAIN), word = monotone_belief_of(quartet, WORD),
                         undone = monotone_belief_of(quartet, UNDONE);
    expect_raised(&plain, &word, favoured);
    monotone_expect_same(&plain, &undone);
    assert_int_equal(plain.contributors, undone.contributors);
    assert_int_equal(plain.items, undone.items);
    seen.margins += plain.flip_margin > 0;
    seen.trials++;
}

/* Pools. */

static void fill_pool(struct quartet *quartet) {
    char name[32];
    for (uint64_t blocks = prng_below(quartet->prng, BLOCKS_MAX); blocks > 0; blocks--) {
        for (uint32_t m = 0; m < quartet->members; m++) {
            if (prng_chance(quartet->prng, 1, 3)) continue;
            for (uint64_t tells = prng_below(quartet->prng, 3); tells > 0; tells--) {
                (void)snprintf(name, sizeof name, "o%u", quartet->observations++);
                monotone_tell_all(quartet, name);
            }
            monotone_seal(quartet, m);
        }
        monotone_execute(quartet);
    }
}

static void pool_trial(struct quartet *quartet) {
    int64_t zero[HYPOTHESES_MAX], word[HYPOTHESES_MAX] = {0}, other[HYPOTHESES_MAX];
    uint32_t member = (uint32_t)prng_below(quartet->prng, quartet->members);
    uint32_t favoured = (uint32_t)prng_below(quartet->prng, quartet->hypotheses);
    int64_t level = prng_between(quartet->prng, -QUANTA_PER_NAT, QUANTA_PER_NAT);
    for (uint32_t j = 0; j < quartet->hypotheses; j++) zero[j] = level;
    word[favoured] = amount(quartet->prng, ITEM_LIMIT_QUANTA - 1);
    monotone_draw(quartet, other);
    monotone_ask_all(quartet, MODE_POOL);
    quartet->block = quartet->stage->book->count;
    fill_pool(quartet);
    monotone_tell(quartet, UNDONE, "last", other);
    monotone_seal(quartet, member);
    monotone_execute(quartet);
    monotone_tell(quartet, ZERO, "last", zero);
    monotone_tell(quartet, WORD, "last", word);
    struct item retract = make_retract(quartet->ids[UNDONE], "last");
    book_item(quartet->stage->book, &retract);
    monotone_seal(quartet, member);
    monotone_tell_all(
        quartet,
        "and this"); /* so that all of them are looked at; by another one, who may be the only one to contribute */
    monotone_seal(quartet, (member + 1) % quartet->members);
    monotone_execute(quartet);
    struct record_belief plain = monotone_belief_of(quartet, PLAIN), silent = monotone_belief_of(quartet, ZERO);
    monotone_expect_same(&plain, &silent);
    monotone_judge(quartet, favoured);
}

/* Panels: all look at one thing. One member reports more for a hypothesis, or takes its report back, while another one is silent, so that
 * the observation waits for the end of its window. */

static uint32_t member_with_weight(const struct quartet *quartet) {
    for (;;) {
        uint32_t member = (uint32_t)prng_below(quartet->prng, quartet->members);
        if (machine_weight(machine_of(quartet->stage), member) > 0) return member;
    }
}

static void panel_trial(struct quartet *quartet) {
    int64_t loglik[HYPOTHESES_MAX];
    uint32_t silent_one = member_with_weight(quartet), member = member_with_weight(quartet);
    while (member == silent_one) member = member_with_weight(quartet);
    uint32_t favoured = (uint32_t)prng_below(quartet->prng, quartet->hypotheses);
    monotone_ask_all(quartet, MODE_PANEL);
    quartet->block = quartet->stage->book->count;
    for (uint32_t m = 0; m < quartet->members; m++) {
        if (m == member || m == silent_one) continue;
        monotone_tell_all(quartet, "seen");
        monotone_seal(quartet, m);
    }
    monotone_draw(quartet, loglik);
    monotone_tell(quartet, ZERO, "seen", loglik);
    monotone_tell(quartet, UNDONE, "seen", loglik);
    loglik[favoured] += amount(quartet->prng, 24 * QUANTA_PER_NAT);
    monotone_tell(quartet, WORD, "seen", loglik);
    struct item retract = make_retract(quartet->ids[UNDONE], "seen");
    book_item(quartet->stage->book, &retract);
    monotone_seal(quartet, member);
    monotone_execute(quartet);
    quartet->stage->now_us += 1000;
    empty_block(quartet->stage, silent_one);
    struct record_belief less = monotone_belief_of(quartet, ZERO), more = monotone_belief_of(quartet, WORD);
    struct record_belief silent = monotone_belief_of(quartet, PLAIN), undone = monotone_belief_of(quartet, UNDONE);
    expect_raised(&less, &more, favoured);
    monotone_expect_same(&silent, &undone);
    seen.trials++;
}

static void monotone_run(uint32_t members_min, void (*trial_of)(struct quartet *quartet)) {
    struct prng prng = prng_of_run();
    memset(&seen, 0, sizeof seen);
    for (uint32_t g = 0; g < GROUPS; g++) {
        uint32_t members = members_min + (uint32_t)prng_below(&prng, 13);
        struct stage stage = stage_under(trial_of == panel_trial ? WORLD_PANEL_RULES : RULES_NEWEST, members);
        make_weights(&stage, &prng, members, g);
        for (uint32_t t = 0; t < TRIALS; t++) {
            struct quartet quartet = {.stage = &stage, .prng = &prng, .members = members};
            quartet.hypotheses = prng_chance(&prng, 1, 3) ? 2 : 2 + (uint32_t)prng_below(&prng, 7);
            trial_of(&quartet);
        }
        stage_end(&stage);
    }
    assert_int_equal(seen.trials, GROUPS * TRIALS);
    assert_true(seen.raised > TRIALS && seen.weights > 0);
}

static void pools_then_zero_word_and_retraction_do_what_they_say(void **state) {
    (void)state;
    monotone_run(MEMBERS_MIN, pool_trial);
    assert_true(seen.margins > 0 && seen.silenced > 0);
}

static void panels_then_word_and_retraction_do_what_they_say(void **state) {
    (void)state;
    monotone_run(12, panel_trial);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(pools_then_zero_word_and_retraction_do_what_they_say),
        cmocka_unit_test(panels_then_word_and_retraction_do_what_they_say),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
