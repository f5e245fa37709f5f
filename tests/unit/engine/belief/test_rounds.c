/* Juries and series against brute force, and a fleet of sensors with gaps and liars. */
#include "../crypto/seeded.h"
#include "base/rules.h"
#include "belief/huber.h"
#include "belief/juries/jury.h"
#include "belief/juries/series.h"
#include "quorum/quorum.h"

enum { ROUNDS_TEST_MEMBERS = 8, ROUNDS_TEST_QUORUM = 6, ROUNDS_TEST_TOLERANCE = 500 };

static const uint32_t rounds_test_full[ROUNDS_TEST_MEMBERS] = {65536, 65536, 65536, 65536,
                                                               65536, 65536, 65536, 65536};
static const struct question_context rounds_test_context = {.members = ROUNDS_TEST_MEMBERS,
                                                            .heads = ROUNDS_TEST_MEMBERS,
                                                            .quorum = ROUNDS_TEST_QUORUM,
                                                            .weights = rounds_test_full};

static void by_default_a_jury_of_eight_needs_six_votes_of_eight(void **state) {
    struct topic_terms terms;
    struct question_result result;
    int64_t strengths[ROUNDS_TEST_MEMBERS], votes[ROUNDS_TEST_MEMBERS];
    (void)state;
    topic_terms_default(MODE_PANEL, &terms);
    assert_int_equal(jury_check(&terms), STATUS_OK);
    for (int passes = 0; passes <= ROUNDS_TEST_MEMBERS; passes++) {
        for (int m = 0; m < ROUNDS_TEST_MEMBERS; m++) {
            strengths[m] = terms.terms.cap;
            votes[m] = m >= passes;
        }
        jury_evaluate(&terms, &rounds_test_context, strengths, votes, &result);
        assert_int_equal(result.decided, passes >= 6 || passes <= 2);
        assert_int_equal(result.top, passes < 4);
    }
    votes[0] = votes[1] = votes[2] = -1;
    jury_evaluate(&terms, &rounds_test_context, strengths, votes, &result);
    assert_false(result.decided);
}

/* The lead of the first of two hypotheses, if the members in `changed` vote `instead`. */
static int64_t rounds_test_lead(const int64_t *strengths, const int64_t *votes, unsigned changed, int64_t instead) {
    int64_t lead = 0;
    for (int m = 0; m < ROUNDS_TEST_MEMBERS; m++) {
        int64_t vote = changed >> m & 1 ? instead : votes[m];
        lead += vote < 0 ? 0 : vote == 0 ? strengths[m] : -strengths[m];
    }
    return lead;
}

static uint32_t rounds_test_fewest(const int64_t *strengths, const int64_t *votes, int64_t instead, int64_t wanted) {
    uint32_t fewest = UINT32_MAX;
    for (unsigned changed = 0; changed < 1u << ROUNDS_TEST_MEMBERS; changed++)
        if (rounds_test_lead(strengths, votes, changed, instead) < wanted &&
            (uint32_t)__builtin_popcount(changed) < fewest)
            fewest = (uint32_t)__builtin_popcount(changed);
    return fewest;
}

/* Strengths are sixteenths of the strongest, so that weights are exact. */
static void a_jury_adds_strengths_and_its_margin_and_support_are_exact(void **state) {
    struct prng prng = seeded_prng();
    struct topic_terms terms;
    struct question_result result;
    (void)state;
    topic_terms_default(MODE_PANEL, &terms);
    terms.terms.rho_thousandths = 0;
    for (int trial = 0; trial < 500; trial++) {
        int64_t strengths[ROUNDS_TEST_MEMBERS], votes[ROUNDS_TEST_MEMBERS];
        for (int m = 0; m < ROUNDS_TEST_MEMBERS; m++) {
            strengths[m] = (m == 0 ? 16 : prng_between(&prng, 0, 16)) * QUANTA_PER_NAT / 8;
            votes[m] = prng_chance(&prng, 2, 3) ? 0 : prng_between(&prng, -1, 1);
        }
        int64_t lead = rounds_test_lead(strengths, votes, 0, 0);
        if (lead <= 0) continue;
        jury_evaluate(&terms, &rounds_test_context, strengths, votes, &result);
        assert_int_equal(question_log_odds(&result, 1), -lead);
        assert_int_equal(result.flip_margin, rounds_test_fewest(strengths, votes, 1, terms.terms.decide_at));
        assert_int_equal(result.support, rounds_test_fewest(strengths, votes, -1, terms.terms.decide_at));
    }
}

static struct topic_terms rounds_test_series(int64_t tolerance) {
    struct topic_terms terms;
    topic_terms_default(MODE_NUMBER, &terms);
    terms.terms.decide_at = tolerance;
    terms.terms.cap = series_cap(tolerance);
    assert_int_equal(series_check(&terms), STATUS_OK);
    return terms;
}

/* Of 2,000 rounds, with honest readings no further apart than the tolerance, each missing once in 30. The first members
 * are dead or lie. */
static uint32_t rounds_test_decided(struct prng *prng, int dead, int liars, int64_t lie) {
    const struct topic_terms terms = rounds_test_series(ROUNDS_TEST_TOLERANCE);
    uint32_t decided = 0;
    for (int trial = 0; trial < 2000; trial++) {
        struct member_set heard = {0}, honest = {0};
        struct question_result all, own;
        int64_t values[ROUNDS_TEST_MEMBERS], truth = prng_between(prng, -100000, 100000);
        for (int m = dead; m < ROUNDS_TEST_MEMBERS; m++) {
            values[m] = truth + prng_between(prng, -ROUNDS_TEST_TOLERANCE / 2, ROUNDS_TEST_TOLERANCE / 2) +
                        (m < liars ? lie : 0);
            if (prng_chance(prng, 1, 30)) continue;
            (void)member_set_add(&heard, (uint32_t)m);
            if (m >= liars) (void)member_set_add(&honest, (uint32_t)m);
        }
        (void)series_evaluate(&terms, RULES_NEWEST, &rounds_test_context, &heard, values, &all);
        (void)series_evaluate(&terms, RULES_NEWEST, &rounds_test_context, &honest, values, &own);
        assert_true(all.live.low_unbounded || (all.live.low <= own.value && own.value <= all.live.high));
        if (all.decided) assert_true(llabs(all.value - own.value) <= ROUNDS_TEST_TOLERANCE);
        decided += all.decided;
    }
    return decided;
}

static void most_rounds_are_decided_and_each_range_holds_the_honest_value(void **state) {
    struct prng prng = seeded_prng();
    (void)state;
    uint32_t one_dead = rounds_test_decided(&prng, 1, 0, 0), two_liars = rounds_test_decided(&prng, 0, 2, 10000);
    print_message("of 2000 rounds, %u are decided with one dead, and %u with two liars\n", one_dead, two_liars);
    assert_true(one_dead >= 1900 && two_liars >= 1800);
    for (int64_t lie = -1500; lie <= 1500; lie += 300) (void)rounds_test_decided(&prng, 0, 2, lie);
}

static void a_fleet_that_is_split_decides_nothing(void **state) {
    const struct topic_terms terms = rounds_test_series(ROUNDS_TEST_TOLERANCE);
    const int64_t values[ROUNDS_TEST_MEMBERS] = {0, 0, 0, 0, 0, VALUE_MAX, VALUE_MAX, VALUE_MAX};
    const struct member_set heard = {{0xff}};
    struct question_result result;
    (void)state;
    (void)series_evaluate(&terms, RULES_NEWEST, &rounds_test_context, &heard, values, &result);
    assert_false(result.decided);
    assert_true(result.live.high > ROUNDS_TEST_TOLERANCE);
}

static void liars_cannot_widen_a_relative_tolerance(void **state) {
    struct topic_terms terms = rounds_test_series(1);
    const int64_t values[ROUNDS_TEST_MEMBERS] = {-9900,  -9950,  -10000,     -10000,
                                                 -10000, -10100, -VALUE_MAX, -VALUE_MAX};
    const struct member_set heard = {{0xff}};
    struct question_result result;
    (void)state;
    terms.series.relative = SERIES_RELATIVE_ONE / 50;
    assert_int_equal(series_evaluate(&terms, RULES_NEWEST, &rounds_test_context, &heard, values, &result), 200);
    assert_true(result.decided);
}

/* A group of any size and weights, in which some are silent and fewer than a third lie. */
struct rounds_test_fleet {
    struct topic_terms terms;
    struct question_context context;
    uint32_t weights[MEMBERS_MAX];
    int64_t values[MEMBERS_MAX];
    struct member_set heard, honest;
    uint32_t liars;
    int64_t least, most; /* of the honest readings */
};

static void rounds_test_draw_fleet(struct prng *prng, struct rounds_test_fleet *fleet) {
    const uint32_t n = (uint32_t)prng_between(prng, 1, 25);
    const int64_t spread = INT64_C(1) << prng_between(prng, 0, 30), truth = prng_between(prng, -1000000, 1000000);
    const int64_t reach = prng_chance(prng, 1, 4) ? VALUE_MAX / 2 : 3 * spread;
    const bool are_equal = prng_chance(prng, 1, 2), lie_one_way = prng_chance(prng, 2, 3);
    *fleet = (struct rounds_test_fleet){.terms = rounds_test_series(prng_between(prng, 1, 20 * spread)),
                                        .liars = (uint32_t)prng_between(prng, 0, quorum_minority(n)),
                                        .least = INT64_MAX,
                                        .most = INT64_MIN};
    fleet->context = (struct question_context){
        .members = n, .heads = n, .quorum = quorum_size(n, THRESHOLD_DEFAULT), .weights = fleet->weights};
    for (uint32_t m = 0; m < n; m++) {
        const bool lies = m < fleet->liars;
        fleet->weights[m] = are_equal || lies ? HUBER_WEIGHT_ONE : (uint32_t)prng_between(prng, 1, HUBER_WEIGHT_ONE);
        fleet->values[m] = truth + (lies ? prng_between(prng, lie_one_way ? reach / 2 : -reach, reach)
                                         : prng_between(prng, -spread, spread));
        if (prng_chance(prng, 1, 8)) continue;
        (void)member_set_add(&fleet->heard, m);
        if (lies) continue;
        (void)member_set_add(&fleet->honest, m);
        if (fleet->values[m] < fleet->least) fleet->least = fleet->values[m];
        if (fleet->values[m] > fleet->most) fleet->most = fleet->values[m];
    }
}

static void no_liars_move_a_value_out_of_the_honest_readings(void **state) {
    struct prng prng = seeded_prng();
    uint32_t decided = 0, outside_before = 0;
    (void)state;
    for (int trial = 0; trial < 20000; trial++) {
        struct rounds_test_fleet fleet;
        struct question_result all, own, before;
        rounds_test_draw_fleet(&prng, &fleet);
        (void)series_evaluate(&fleet.terms, RULES_HONEST_RANGE, &fleet.context, &fleet.heard, fleet.values, &all);
        (void)series_evaluate(&fleet.terms, RULES_HONEST_RANGE, &fleet.context, &fleet.honest, fleet.values, &own);
        (void)series_evaluate(&fleet.terms, RULES_HONEST_RANGE - 1, &fleet.context, &fleet.heard, fleet.values,
                              &before);
        const uint32_t lies = all.contributors - own.contributors;
        if (all.decided || own.contributors > lies) assert_true(fleet.least <= all.value && all.value <= fleet.most);
        if (!all.live.low_unbounded) assert_true(all.live.low <= all.value && all.value <= all.live.high);
        if (!all.live.low_unbounded && lies <= all.live.turned)
            assert_true(all.live.low <= own.value && own.value <= all.live.high);
        decided += all.decided;
        outside_before += before.decided && (before.value < fleet.least || before.value > fleet.most);
    }
    assert_true(decided > 10000 && outside_before > 100);
}

/* Fewer members than the margin can't move the value by more than the tolerance, whatever they say instead. */
static void the_margin_of_a_held_value_holds(void **state) {
    struct prng prng = seeded_prng();
    (void)state;
    for (int trial = 0; trial < 10000; trial++) {
        struct rounds_test_fleet fleet;
        struct question_result first, second;
        rounds_test_draw_fleet(&prng, &fleet);
        const int64_t tolerance =
            series_evaluate(&fleet.terms, RULES_NEWEST, &fleet.context, &fleet.heard, fleet.values, &first);
        const int64_t lie = prng_chance(&prng, 1, 2) ? VALUE_MAX : -VALUE_MAX;
        for (uint32_t turned = 1; turned < first.flip_margin; turned++)
            fleet.values[prng_between(&prng, 0, fleet.context.members - 1)] = lie;
        (void)series_evaluate(&fleet.terms, RULES_NEWEST, &fleet.context, &fleet.heard, fleet.values, &second);
        assert_true(llabs(first.value - second.value) <= tolerance);
    }
}

static void older_rules_keep_their_value(void **state) {
    const struct topic_terms terms = rounds_test_series(6500);
    const struct question_context five = {.members = 5, .heads = 5, .quorum = 4, .weights = rounds_test_full};
    const int64_t values[] = {100, 6499930, 6500010, 6500060, 6500120};
    const struct member_set heard = {{0x1f}};
    struct question_result result;
    (void)state;
    (void)series_evaluate(&terms, RULES_HONEST_RANGE - 1, &five, &heard, values, &result);
    assert_int_equal(result.value, 6499218);
    (void)series_evaluate(&terms, RULES_HONEST_RANGE, &five, &heard, values, &result);
    assert_int_equal(result.value, 6499930);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(by_default_a_jury_of_eight_needs_six_votes_of_eight),
        cmocka_unit_test(a_jury_adds_strengths_and_its_margin_and_support_are_exact),
        cmocka_unit_test(most_rounds_are_decided_and_each_range_holds_the_honest_value),
        cmocka_unit_test(no_liars_move_a_value_out_of_the_honest_readings),
        cmocka_unit_test(the_margin_of_a_held_value_holds),
        cmocka_unit_test(older_rules_keep_their_value),
        cmocka_unit_test(a_fleet_that_is_split_decides_nothing),
        cmocka_unit_test(liars_cannot_widen_a_relative_tolerance),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
