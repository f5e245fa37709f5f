/* Support, and the limit on an asker's prior, against trying every set of members on small random questions. */
#include "fixture.h"

#include "base/prng.h"

enum { TRIAL_MEMBERS = 7, TRIAL_ROUNDS = 3, TRIAL_HYPOTHESES = 3, TRIALS = 3000, TRIAL_QUARTER = 16384 };

/* In a pool there is one round. Values are a few quanta, so that ties and flats are common. */
struct trial {
    struct question_parameters parameters;
    struct question_context context;
    uint32_t weights[TRIAL_MEMBERS];
    bool has_equal_weights;
    uint32_t rounds;
    unsigned spoke[TRIAL_ROUNDS]; /* sets of members */
    int64_t said[TRIAL_ROUNDS][TRIAL_MEMBERS][TRIAL_HYPOTHESES];
};

static void trial_draw_terms(struct prng *prng, uint32_t mode, struct question_parameters *p) {
    *p = question_parameters_default(mode == QUESTION_NUMBER || prng_chance(prng, 2, 3) ? 2 : 3, mode);
    p->tracks_support = true;
    p->cap = prng_between(prng, 1, 12);
    p->decide_at = prng_between(prng, 1, 8);
    p->window_us = 1;
    p->min_support = (uint32_t)prng_between(prng, 1, 4);
    p->rho_thousandths = 100 * (uint32_t)prng_below(prng, 4);
    if (mode != QUESTION_NUMBER && prng_chance(prng, 1, 2))
        p->prior[prng_below(prng, p->hypotheses)] = prng_between(prng, -30, 30);
}

static void trial_draw(uint64_t seed, uint32_t mode, struct trial *trial) {
    struct prng prng = prng_seeded(seed);
    uint32_t n = (uint32_t)prng_between(&prng, 1, TRIAL_MEMBERS);
    *trial = (struct trial){.context = {.members = n, .heads = n, .quorum = 1, .weights = trial->weights}};
    trial->context.reports_must_lead = prng_chance(&prng, 1, 2);
    trial->has_equal_weights = prng_chance(&prng, 1, 2);
    trial->rounds = mode == QUESTION_PANEL ? (uint32_t)prng_between(&prng, 1, TRIAL_ROUNDS) : 1;
    trial_draw_terms(&prng, mode, &trial->parameters);
    for (uint32_t m = 0; m < n; m++) {
        trial->weights[m] = TRIAL_QUARTER * (trial->has_equal_weights ? 4 : (uint32_t)prng_between(&prng, 1, 4));
        for (uint32_t r = 0; r < trial->rounds; r++) {
            if (m == 0 || prng_chance(&prng, 4, 5)) trial->spoke[r] |= 1u << m;
            for (uint32_t j = 0; j < TRIAL_HYPOTHESES; j++)
                trial->said[r][m][j] = prng_between(&prng, -6, j == 0 ? 20 : 4);
        }
    }
}

static void trial_tell(const struct trial *trial, uint32_t round, uint64_t now_us, struct question *question) {
    struct hash observation = observation_named(now_us);
    for (uint32_t m = 0; m < trial->context.members; m++) {
        struct question_evidence evidence = {
            .member = m, .observation = &observation, .loglik = trial->said[round][m]};
        if (trial->spoke[round] >> m & 1)
            assert_int_equal(question_tell(question, &pool, &trial->context, &evidence, now_us), STATUS_OK);
    }
    question_advance(question, &pool, &trial->context, now_us + 1);
}

static struct question *trial_play(const struct trial *trial) {
    struct question *question = ask_question(&trial->parameters);
    for (uint32_t r = 0; r < trial->rounds; r++) trial_tell(trial, r, 2000 + r, question);
    return question;
}

/* Frees the question. */
static struct question_result trial_result(const struct trial *trial, struct question *question) {
    struct question_result result;
    question_evaluate(question, &trial->context, &result);
    question_free(question, &pool);
    return result;
}

/* The oracle: the formulas of docs/trust/belief.md on the reports of the members in `kept`. */

static struct oracle_ratio trial_capped_lead(const struct trial *trial, unsigned kept, uint32_t a, uint32_t b) {
    const struct question_parameters *p = &trial->parameters;
    wide difference = 0, all = 0;
    for (uint32_t m = 0; m < trial->context.members; m++) {
        const int64_t *said = trial->said[0][m];
        int64_t best = INT64_MIN, penalty[TRIAL_HYPOTHESES] = {0}, largest = 0;
        if (((kept & trial->spoke[0]) >> m & 1) == 0) continue;
        for (uint32_t j = 0; j < p->hypotheses; j++) best = said[j] > best ? said[j] : best;
        for (uint32_t j = 0; j < p->hypotheses; j++) {
            penalty[j] = best - said[j] < p->cap ? best - said[j] : p->cap;
            if (penalty[j] > largest) largest = penalty[j];
        }
        difference += (wide)trial->weights[m] * (penalty[b] - penalty[a]);
        all += (wide)trial->weights[m] * largest;
    }
    return (struct oracle_ratio){difference * 1000 * p->cap, (wide)65536 * 1000 * p->cap + p->rho_thousandths * all};
}

static wide trial_location(const struct trial *trial, unsigned kept, uint32_t round, uint32_t hypothesis) {
    const struct question_parameters *p = &trial->parameters;
    int64_t x[TRIAL_MEMBERS] = {0};
    uint32_t quarters[TRIAL_MEMBERS] = {0};
    wide all = 0;
    for (uint32_t m = 0; m < trial->context.members; m++) {
        const int64_t *said = trial->said[round][m];
        for (uint32_t j = 0; j < p->hypotheses; j++) x[m] += said[hypothesis] - said[j];
        if (p->mode == QUESTION_NUMBER) x[m] = said[0];
        if ((kept & trial->spoke[round]) >> m & 1) quarters[m] = trial->weights[m] / TRIAL_QUARTER;
        all += quarters[m];
    }
    if (all == 0) return 0;
    struct oracle_ratio t = oracle_location(x, quarters, trial->context.members, p->cap * p->hypotheses / 2);
    if (p->mode != QUESTION_POOL_1) return oracle_round(t.numerator, t.denominator);
    return oracle_round(t.numerator * all * 1000,
                        t.denominator * (4000 + (all > 4 ? all - 4 : 0) * p->rho_thousandths));
}

static struct oracle_ratio trial_lead(const struct trial *trial, unsigned kept, uint32_t a, uint32_t b) {
    struct oracle_ratio lead = {0, trial->parameters.hypotheses};
    if (trial->parameters.mode == QUESTION_POOL) return trial_capped_lead(trial, kept, a, b);
    for (uint32_t r = 0; r < trial->rounds; r++)
        lead.numerator += trial_location(trial, kept, r, a) - trial_location(trial, kept, r, b);
    return lead;
}

static bool trial_holds(const struct trial *trial, unsigned kept, const struct question_result *result) {
    const struct question_parameters *p = &trial->parameters;
    if ((kept & (trial->spoke[0] | trial->spoke[1] | trial->spoke[2])) == 0) return false;
    if (p->mode == QUESTION_NUMBER)
        return llabs((long long)trial_location(trial, kept, 0, 0) - result->value) <= p->decide_at;
    for (uint32_t j = 0; j < p->hypotheses; j++) {
        if (j == result->top) continue;
        struct oracle_ratio lead = trial_lead(trial, kept, result->top, j);
        if (lead.numerator < lead.denominator * (p->decide_at - p->prior[result->top] + p->prior[j])) return false;
        if (trial->context.reports_must_lead && lead.numerator < lead.denominator) return false;
    }
    return true;
}

static uint32_t trial_support(const struct trial *trial, const struct question_result *result) {
    int fewest = TRIAL_MEMBERS;
    for (unsigned out = 0; out < 1u << trial->context.members; out++)
        if (oracle_popcount(out) < fewest && !trial_holds(trial, ~out, result)) fewest = oracle_popcount(out);
    return (uint32_t)fewest;
}

/* The tests. */

static void trial_compare(uint32_t mode, uint32_t percent_equal) {
    uint32_t firm = 0, equal = 0;
    for (uint64_t seed = 1; seed <= TRIALS; seed++) {
        struct trial trial;
        trial_draw(seed, mode, &trial);
        struct question_result result = trial_result(&trial, trial_play(&trial));
        uint32_t support = trial_support(&trial, &result);
        bool is_simple = trial.has_equal_weights && trial.rounds == 1 && trial.parameters.hypotheses == 2;
        assert_seeded(result.support <= support, seed);
        if (mode == QUESTION_POOL || (is_simple && mode != QUESTION_POOL_1))
            assert_seeded(result.support == support, seed);
        assert_seeded(result.decided == (result.support >= trial.parameters.min_support), seed);
        if (trial.context.reports_must_lead && mode != QUESTION_POOL_1)
            assert_seeded(result.flip_margin <= support, seed);
        assert_seeded((result.flip_margin == 0) == (support == 0), seed);
        firm += support > 1;
        equal += support > 1 && result.support == support;
    }
    print_message("%u of %u supports above 1 are exact\n", equal, firm);
    assert_true(firm > TRIALS / 4 && 100 * equal >= percent_equal * firm);
}

static void support_of_a_pool_equals_brute_force(void **state) {
    (void)state;
    trial_compare(QUESTION_POOL, 100);
}

static void support_of_a_panel_never_exceeds_brute_force(void **state) {
    (void)state;
    trial_compare(QUESTION_PANEL, 50);
}

static void support_of_a_number_never_exceeds_brute_force(void **state) {
    (void)state;
    trial_compare(QUESTION_NUMBER, 90);
}

static void support_of_a_pool_of_rules_1_never_exceeds_brute_force(void **state) {
    (void)state;
    trial_compare(QUESTION_POOL_1, 75);
}

static void a_panel_from_older_rules_has_its_margin_for_support(void **state) {
    (void)state;
    for (uint64_t seed = 1; seed <= TRIALS; seed++) {
        struct trial trial;
        trial_draw(seed, seed % 2 == 0 ? QUESTION_PANEL : QUESTION_NUMBER, &trial);
        trial.parameters.tracks_support = false;
        struct question_result result = trial_result(&trial, trial_play(&trial));
        assert_seeded(result.support == result.flip_margin && result.support <= trial_support(&trial, &result), seed);
    }
}

static void expired_observations_leave_no_trace_in_the_support(void **state) {
    (void)state;
    for (uint64_t seed = 1; seed <= TRIALS; seed++) {
        struct trial trial;
        trial_draw(seed, QUESTION_PANEL, &trial);
        struct question_result fresh = trial_result(&trial, trial_play(&trial));
        trial.parameters.lifetime_us = 100;
        struct question *question = trial_play(&trial), *copy;
        for (uint32_t r = 0; r < trial.rounds; r++) trial_tell(&trial, r, 2050 + r, question);
        assert_int_equal(question_clone(question, &pool, &copy), STATUS_OK);
        question_advance(copy, &pool, &trial.context, 2120);
        assert_seeded(trial_result(&trial, copy).support == fresh.support, seed);
        question_free(question, &pool);
    }
}

/* A decide-at of one quantum under a uniform prior measures what it takes to cancel the lead of the reports. */
static void a_prior_adds_nothing_beyond_the_lead_of_the_reports(void **state) {
    (void)state;
    for (uint64_t seed = 1; seed <= TRIALS; seed++) {
        struct trial trial;
        trial_draw(seed, (uint32_t)(seed % QUESTION_NUMBER), &trial);
        trial.context.reports_must_lead = true;
        struct question_result loaded = trial_result(&trial, trial_play(&trial));
        memset(trial.parameters.prior, 0, sizeof trial.parameters.prior);
        struct question_result uniform = trial_result(&trial, trial_play(&trial));
        trial.context.reports_must_lead = false;
        struct question_result released = trial_result(&trial, trial_play(&trial));
        assert_seeded(uniform.flip_margin == released.flip_margin && uniform.decided == released.decided, seed);
        trial.parameters.decide_at = 1;
        struct question_result reports = trial_result(&trial, trial_play(&trial));
        assert_seeded(loaded.flip_margin <= reports.flip_margin && loaded.support <= reports.support, seed);
        assert_seeded(loaded.top == reports.top || (!loaded.decided && loaded.flip_margin == 0), seed);
    }
}

/* Whether a verdict for the first hypothesis, or for the number 100, stands with these reports of four members. */
static bool trial_keeps(uint32_t mode, uint32_t min_support, int64_t prior, const int64_t said[4]) {
    struct trial trial = {
        .parameters = question_parameters_default(2, mode), .context = four, .rounds = 1, .spoke = {15}};
    struct question_result result;
    trial.context.reports_must_lead = trial.parameters.tracks_support = true;
    trial.parameters.cap = 30;
    trial.parameters.decide_at = 10;
    trial.parameters.min_support = min_support;
    trial.parameters.prior[0] = prior;
    for (uint32_t m = 0; m < 4; m++) trial.said[0][m][0] = said[m];
    struct question *question = trial_play(&trial);
    question_evaluate(question, &trial.context, &result);
    return question_keeps(question, &trial.context, &result, 0, 100);
}

static void one_member_cannot_hold_up_a_verdict_by_support(void **state) {
    (void)state;
    for (uint32_t mode = QUESTION_POOL; mode <= QUESTION_PANEL; mode++) {
        assert_true(trial_keeps(mode, 0, 0, (int64_t[]){0, 0, 0, 99}));
        assert_false(trial_keeps(mode, 2, 0, (int64_t[]){0, 0, 0, 99}));
    }
    assert_true(trial_keeps(QUESTION_POOL, 2, 0, (int64_t[]){0, 0, 5, 99}));
    assert_false(trial_keeps(QUESTION_POOL, 2, 0, (int64_t[]){0, 0, 4, 99}));
    assert_true(trial_keeps(QUESTION_PANEL, 2, 0, (int64_t[]){5, 5, 5, 5}));
    assert_true(trial_keeps(QUESTION_NUMBER, 0, 0, (int64_t[]){111, 111, 111, 0}));
    assert_false(trial_keeps(QUESTION_NUMBER, 2, 0, (int64_t[]){111, 111, 111, 0}));
    assert_true(trial_keeps(QUESTION_NUMBER, 2, 0, (int64_t[]){110, 110, 110, 0}));
}

static void a_prior_cannot_hold_up_a_verdict(void **state) {
    (void)state;
    assert_true(trial_keeps(QUESTION_POOL, 0, 1000, (int64_t[]){0, 0, 0, 1}));
    assert_false(trial_keeps(QUESTION_POOL, 0, 1000, (int64_t[]){0, 0, -1, 1}));
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(support_of_a_pool_equals_brute_force),
        cmocka_unit_test(support_of_a_panel_never_exceeds_brute_force),
        cmocka_unit_test(support_of_a_number_never_exceeds_brute_force),
        cmocka_unit_test(support_of_a_pool_of_rules_1_never_exceeds_brute_force),
        cmocka_unit_test(a_panel_from_older_rules_has_its_margin_for_support),
        cmocka_unit_test(expired_observations_leave_no_trace_in_the_support),
        cmocka_unit_test(a_prior_adds_nothing_beyond_the_lead_of_the_reports),
        cmocka_unit_test(one_member_cannot_hold_up_a_verdict_by_support),
        cmocka_unit_test(a_prior_cannot_hold_up_a_verdict),
    };
    return cmocka_run_group_tests(tests, fresh_pool, NULL);
}
