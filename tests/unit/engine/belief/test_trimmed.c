/* The trimmed rule against a plain model in floating point, and against brute force over coalitions.
 * SEED=N begins with that group. */
#include "oracle.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "../../seed.h"
#include "base/prng.h"
#include "belief/question.h"
#include "belief/questions/trimmed.h"
#include "quorum/quorum.h"

#define NAT QUANTA_PER_NAT

enum { GROUPS = 3000, HEADS_MAX = 10, K_MAX = 5, ONE = TRIMMED_WEIGHT_ONE };

struct trimmed_test_group {
    uint64_t seed;
    bool is_independent;
    uint32_t n, k;
    int64_t decide_at;
    int64_t prior[K_MAX];
    uint32_t weights[HEADS_MAX]; /* 0: silent */
    int64_t totals[HEADS_MAX][K_MAX];
};

/* Most members lean to one hypothesis, so that about a third of the groups have a verdict. Whole nats make ties. */
static struct trimmed_test_group trimmed_test_draw(struct prng *prng, uint64_t seed) {
    struct trimmed_test_group group = {.seed = seed, .is_independent = prng_chance(prng, 1, 2)};
    group.n = (uint32_t)prng_between(prng, 1, HEADS_MAX);
    group.k = (uint32_t)prng_between(prng, 2, K_MAX);
    group.decide_at = prng_between(prng, 1, 6 * NAT);
    const uint32_t favourite = (uint32_t)prng_below(prng, group.k);
    const int64_t grain = prng_chance(prng, 1, 3) ? NAT : 1, strength = prng_between(prng, 0, 30 * NAT);
    for (uint32_t j = 0; j < group.k; j++) group.prior[j] = seed % 2 ? prng_between(prng, -3 * NAT, 3 * NAT) : 0;
    for (uint32_t m = 0; m < group.n; m++) {
        group.weights[m] = prng_chance(prng, 3, 4) ? ONE : (uint32_t)prng_between(prng, 0, 2) * 23456;
        for (uint32_t j = 0; j < group.k; j++)
            group.totals[m][j] =
                (prng_between(prng, -6 * NAT, 6 * NAT) + (j == favourite) * strength) / grain * grain;
    }
    return group;
}

static struct trimmed_table trimmed_test_table_of(const struct trimmed_test_group *group) {
    struct trimmed_table table = {group->is_independent, group->n,         group->k, 1,
                                  group->prior,          group->decide_at, 0,        {{0}}};
    for (uint32_t m = 0; m < group->n; m++)
        if (group->weights[m] > 0)
            table.rows[table.count++] = (struct trimmed_row){group->totals[m], group->weights[m]};
    return table;
}

static struct trimmed_result trimmed_test_judge(const struct trimmed_test_group *group, uint32_t a) {
    const struct trimmed_table table = trimmed_test_table_of(group);
    struct trimmed_result result = {.ranges = {{.turned = 1}, {.turned = group->n / 2}}};
    trimmed_judge(&table, a, &result);
    return result;
}

static int64_t trimmed_test_lead(const struct trimmed_test_group *group, uint32_t a) {
    return trimmed_test_judge(group, a).lead;
}

/* The model, in quanta. */

static long double trimmed_test_price(uint32_t n, bool is_independent) {
    const uint32_t f = (n - 1) / 3, majority = n / 2 + 1;
    long double nats = is_independent ? 0 : logl((long double)(n - f) / (majority - f));
    for (uint32_t i = 0; i < f && is_independent; i++) nats += logl((long double)(n - f - i) / (f - i));
    return nats * NAT;
}

static int trimmed_test_compare(const void *a, const void *b) {
    return (*(const long double *)a > *(const long double *)b) - (*(const long double *)a < *(const long double *)b);
}

static long double trimmed_test_model(const struct trimmed_test_group *group, uint32_t a) {
    const uint32_t n = group->n, f = (n - 1) / 3;
    long double lead = INFINITY, d[HEADS_MAX];
    for (uint32_t b = 0; b < group->k; b++) {
        for (uint32_t m = 0; m < n; m++) {
            d[m] = group->weights[m] > 0 ? (long double)(group->totals[m][a] - group->totals[m][b]) : 0;
            d[m] = fminl(d[m], d[m] * group->weights[m] / ONE);
        }
        qsort(d, n, sizeof *d, trimmed_test_compare);
        long double kept = group->is_independent ? 0 : d[n - (n / 2 + 1)];
        for (uint32_t i = f; i < n - f && group->is_independent; i++) kept += d[i];
        if (b != a) lead = fminl(lead, kept + fminl(0, (long double)(group->prior[a] - group->prior[b])));
    }
    return lead - trimmed_test_price(n, group->is_independent) - logl(group->k - 1) * NAT;
}

static void trimmed_test_each_group(void (*check)(struct prng *prng, const struct trimmed_test_group *group)) {
    const uint64_t first = seed_of_run();
    for (uint64_t seed = first; seed < first + GROUPS; seed++) {
        struct prng prng = prng_seeded(seed);
        const struct trimmed_test_group group = trimmed_test_draw(&prng, seed);
        check(&prng, &group);
    }
}

static void every_price_is_its_logarithm_rounded_up(void **state) {
    (void)state;
    for (uint32_t n = 1; n <= MEMBERS_MAX; n++) {
        assert_int_equal(trimmed_price(n, false), (int64_t)ceill(trimmed_test_price(n, false)));
        assert_int_equal(trimmed_price(n, true), (int64_t)ceill(trimmed_test_price(n, true)));
    }
    for (uint32_t k = 2; k <= HYPOTHESES_MAX; k++)
        assert_int_equal(trimmed_price_of_rivals(k), (int64_t)ceill(logl(k - 1) * NAT));
    assert_int_equal(trimmed_one_in(QUESTION_DECIDE_AT_DEFAULT), 99);
    assert_int_equal(trimmed_one_in(QUESTION_DECIDE_AT_DEFAULT - 1), 98);
    assert_int_equal(trimmed_one_in(1), 1);
    assert_int_equal(trimmed_one_in(PARAMETER_LIMIT_QUANTA), 1000000000);
}

/* Each weight and each price rounds by less than a quantum. */
static void trimmed_test_check_model(struct prng *prng, const struct trimmed_test_group *group) {
    const struct trimmed_table table = trimmed_test_table_of(group);
    (void)prng;
    for (uint32_t a = 0; a < group->k; a++) {
        const struct trimmed_result result = trimmed_test_judge(group, a);
        const long double model = trimmed_test_model(group, a), rivals = group->k - 1;
        assert_seeded(result.lead <= model + 1e-6 && result.lead > model - group->n - 2, group->seed);
        assert_seeded(result.lead <= 0 || trimmed_leader(&table) == a, group->seed);
        const long double posterior = 1 / (1 + rivals * expl(-(long double)result.log_odds / NAT));
        assert_seeded(fabsl(posterior - fmaxl(1 / (1 + expl(-model / NAT)), 1.0L / group->k)) < 1e-8, group->seed);
    }
}

static void leads_are_the_models_and_only_the_leader_has_one(void **state) {
    (void)state;
    trimmed_test_each_group(trimmed_test_check_model);
}

static void trimmed_test_check_monotone(struct prng *prng, const struct trimmed_test_group *group) {
    const uint32_t a = (uint32_t)prng_below(prng, group->k), member = (uint32_t)prng_below(prng, group->n);
    struct trimmed_test_group helped = *group, plain = *group;
    /* A report whose likeliest hypothesis is a. */
    for (uint32_t j = 0; j < group->k; j++) helped.totals[member][j] -= j == a ? 0 : prng_between(prng, 0, 50 * NAT);
    assert_seeded(trimmed_test_lead(&helped, a) >= trimmed_test_lead(group, a), group->seed);
    memset(plain.prior, 0, sizeof plain.prior);
    assert_seeded(trimmed_test_lead(&plain, a) >= trimmed_test_lead(group, a), group->seed);
    plain = *group;
    for (uint32_t m = 0; m < group->n; m++) plain.weights[m] = group->weights[m] > 0 ? ONE : 0;
    assert_seeded(trimmed_test_lead(&plain, a) >= trimmed_test_lead(group, a), group->seed);
}

static void a_report_for_it_never_lowers_a_lead_and_no_prior_or_weight_raises_one(void **state) {
    (void)state;
    trimmed_test_each_group(trimmed_test_check_monotone);
}

/* Coalitions. */

/* The members of the mask say all they can for a, against it, or with a direction of 0 nothing. */
static int64_t trimmed_test_lead_with(struct trimmed_test_group group, uint32_t a, uint32_t mask, int64_t direction) {
    for (uint32_t m = 0; m < group.n; m++) {
        if ((mask >> m & 1) == 0) continue;
        group.weights[m] = ONE;
        for (uint32_t j = 0; j < group.k; j++) group.totals[m][j] = j == a ? direction * 1000000 * NAT : 0;
    }
    return trimmed_test_lead(&group, a);
}

static void trimmed_test_check_range(const struct trimmed_test_group *group, uint32_t a, struct trimmed_range range) {
    int64_t low = INT64_MAX, high = INT64_MIN;
    for (uint32_t mask = 0; mask < 1u << group->n; mask++) {
        if ((uint32_t)__builtin_popcount(mask) != range.turned) continue;
        const int64_t least = trimmed_test_lead_with(*group, a, mask, -1),
                      most = trimmed_test_lead_with(*group, a, mask, 1);
        low = least < low ? least : low;
        high = most > high ? most : high;
    }
    assert_seeded(range.low == (low < -100000 * NAT ? INT64_MIN : low), group->seed);
    /* One coalition need not be the best against all rivals. */
    assert_seeded(range.high >= high && (group->k > 2 || range.high == (high > 100000 * NAT ? INT64_MAX : high)),
                  group->seed);
}

static void trimmed_test_check_coalitions(struct prng *prng, const struct trimmed_test_group *group) {
    const struct trimmed_table table = trimmed_test_table_of(group);
    const uint32_t a = trimmed_leader(&table);
    const struct trimmed_result result = trimmed_test_judge(group, a);
    uint32_t margin = group->n + 1, support = group->n + 1;
    (void)prng;
    for (uint32_t mask = 0; mask < 1u << group->n; mask++) {
        const uint32_t size = (uint32_t)__builtin_popcount(mask);
        if (size < margin && trimmed_test_lead_with(*group, a, mask, -1) < group->decide_at) margin = size;
        if (size < support && trimmed_test_lead_with(*group, a, mask, 0) < group->decide_at) support = size;
    }
    assert_seeded(result.margin == margin && result.support == support, group->seed);
    for (int i = 0; i < TRIMMED_RANGES && group->seed % 4 == 0; i++)
        trimmed_test_check_range(group, a, result.ranges[i]);
}

static void margin_support_and_ranges_are_those_of_brute_force(void **state) {
    (void)state;
    trimmed_test_each_group(trimmed_test_check_coalitions);
}

/* The step of the proof: whatever f liars say, e^lead is at most the mean of the honest likelihood ratios, of single members or
 * of sets of n - 2f. That mean is a martingale if a is false. */
static void trimmed_test_check_promise(struct prng *prng, const struct trimmed_test_group *group) {
    const uint32_t n = group->n, f = (n - 1) / 3, size = group->is_independent ? n - 2 * f : 1;
    const uint32_t a = (uint32_t)prng_below(prng, group->k), truth = (a + 1) % group->k;
    for (uint32_t liars = 0; liars < 1u << n; liars++) {
        long double sum = 0, sets = 0;
        if ((uint32_t)__builtin_popcount(liars) != f) continue;
        for (uint32_t set = 0; set < 1u << n; set++) {
            int64_t total = 0;
            if ((set & liars) != 0 || (uint32_t)__builtin_popcount(set) != size) continue;
            for (uint32_t m = 0; m < n; m++)
                if (set >> m & 1 && group->weights[m] > 0) total += group->totals[m][a] - group->totals[m][truth];
            sum += expl((long double)total / NAT);
            sets++;
        }
        const long double bound = logl(sum / sets / (group->k - 1)) * NAT;
        assert_seeded(trimmed_test_lead_with(*group, a, liars, 1) <= bound + 1e-3, group->seed);
    }
}

static void no_liars_lift_a_lead_above_the_honest_martingale(void **state) {
    (void)state;
    trimmed_test_each_group(trimmed_test_check_promise);
}

/* In a question. */

static void trimmed_test_tell(struct question *question, struct pool *pool, const struct question_context *context,
                              uint32_t member, const int64_t *loglik) {
    static uint64_t number;
    struct hash name = {{0}};
    number++;
    memcpy(name.bytes, &number, sizeof number);
    const struct question_evidence evidence = {.member = member, .observation = &name, .loglik = loglik};
    assert_int_equal(question_tell(question, pool, context, &evidence, 1), STATUS_OK);
}

static void trimmed_test_check_division(struct prng *prng, const struct trimmed_test_group *group) {
    static _Alignas(16) uint8_t region[1 << 20];
    const struct trimmed_table table = trimmed_test_table_of(group);
    const struct question_context context = {
        .members = group->n, .heads = group->n, .quorum = 1, .weights = group->weights};
    struct question_parameters parameters =
        question_parameters_default(group->k, group->is_independent ? QUESTION_INDEPENDENT : QUESTION_MEDIAN);
    struct question_result result;
    struct question *question;
    struct pool pool;
    memset(region, 0, 1 << 17);
    pool_init(&pool, region, 1 << 17);
    memcpy(parameters.prior, group->prior, sizeof group->prior);
    parameters.decide_at = group->decide_at;
    parameters.heads = group->n;
    for (uint32_t m = 0; m < group->n; m++) member_set_add(&parameters.asked, m);
    assert_int_equal(question_create(&pool, &parameters, 1, &question), STATUS_OK);
    for (uint32_t m = 0; m < group->n; m++) {
        int64_t rest[K_MAX], piece[K_MAX];
        memcpy(rest, group->totals[m], sizeof rest);
        for (uint64_t pieces = prng_below(prng, 8); pieces > 0; pieces--) {
            for (uint32_t j = 0; j < group->k; j++) rest[j] -= piece[j] = prng_between(prng, -NAT / 2, NAT / 2);
            trimmed_test_tell(question, &pool, &context, m, piece);
        }
        trimmed_test_tell(question, &pool, &context, m, rest);
    }
    question_evaluate(question, &context, &result);
    assert_seeded(result.top == trimmed_leader(&table), group->seed);
    const int64_t lead = trimmed_test_lead(group, result.top);
    assert_seeded(result.lead == (int128)lead * group->k && result.decided == (lead >= group->decide_at),
                  group->seed);
}

static void how_a_member_divides_its_total_changes_no_lead(void **state) {
    (void)state;
    trimmed_test_each_group(trimmed_test_check_division);
}

static void textbook_bayes_sums_independent_totals_and_averages_others(void **state) {
    static const int64_t prior[] = {0, NAT, 0}, first[] = {9 * NAT, 0, NAT}, second[] = {-NAT, 0, 0};
    struct trimmed_table table = {true, 4, 3, 1, prior, NAT, 2, {{first, 1}, {second, ONE}}};
    int64_t log_odds[3];
    (void)state;
    trimmed_textbook(&table, log_odds);
    assert_memory_equal(log_odds, ((int64_t[]){0, -7 * NAT, -7 * NAT}), sizeof log_odds);
    table.is_independent = false;
    trimmed_textbook(&table, log_odds);
    assert_memory_equal(log_odds, ((int64_t[]){0, -3 * NAT, -7 * NAT / 2}), sizeof log_odds);
    table.count = 0;
    trimmed_textbook(&table, log_odds);
    assert_memory_equal(log_odds, ((int64_t[]){-NAT, 0, -NAT}), sizeof log_odds);
}

static void the_mean_gives_back_the_sum_even_at_the_limits(void **state) {
    static const int64_t prior[] = {-7 * NAT, 0}, totals[] = {3 * NAT + 1, 0}, silent[] = {0, 0};
    const struct trimmed_table table = {false, 4,   2, 1,
                                        prior, NAT, 4, {{totals, ONE}, {totals, ONE}, {totals, ONE}, {silent, ONE}}};
    int64_t mean[2], sum[2];
    (void)state;
    trimmed_textbook(&table, mean);
    trimmed_textbook_sum(mean, prior, 2, table.count, sum);
    assert_true(mean[0] < 0 && sum[0] == 0);
    assert_in_range(-sum[1], 2 * NAT + 3 - table.count, 2 * NAT + 3 + table.count);
    trimmed_textbook_sum((const int64_t[]){0, INT64_MIN}, (const int64_t[]){INT64_MIN, INT64_MAX}, 2, UINT32_MAX,
                         sum);
    assert_true(sum[0] == 0 && sum[1] == -TRIMMED_LEAD_MAX);
}

static void the_largest_group_at_every_limit_overflows_nothing(void **state) {
    int64_t prior[HYPOTHESES_MAX], totals[HYPOTHESES_MAX], log_odds[HYPOTHESES_MAX];
    struct trimmed_table table = {true,        MEMBERS_MAX, HYPOTHESES_MAX, 1, prior, PARAMETER_LIMIT_QUANTA,
                                  MEMBERS_MAX, {{0}}};
    struct trimmed_result result = {.ranges = {{.turned = 64}, {.turned = MEMBERS_MAX}}};
    (void)state;
    for (uint32_t j = 0; j < HYPOTHESES_MAX; j++) {
        totals[j] = j == 7 ? TOTAL_LIMIT_QUANTA : -TOTAL_LIMIT_QUANTA;
        prior[j] = j == 7 ? -PARAMETER_LIMIT_QUANTA : PARAMETER_LIMIT_QUANTA;
    }
    for (uint32_t m = 0; m < MEMBERS_MAX; m++) table.rows[m] = (struct trimmed_row){totals, ONE};
    assert_int_equal(trimmed_leader(&table), 7);
    trimmed_judge(&table, 7, &result);
    assert_true(result.lead == TRIMMED_LEAD_MAX && result.margin == 86 && result.support == 171);
    assert_true(result.ranges[0].low == TRIMMED_LEAD_MAX && result.ranges[1].low == INT64_MIN);
    trimmed_judge(&table, 0, &result);
    assert_true(result.lead == -TRIMMED_LEAD_MAX && result.rival == 7 && result.log_odds == 0);
    trimmed_textbook(&table, log_odds);
    assert_true(log_odds[7] == 0 && log_odds[0] == -TRIMMED_LEAD_MAX);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(every_price_is_its_logarithm_rounded_up),
        cmocka_unit_test(leads_are_the_models_and_only_the_leader_has_one),
        cmocka_unit_test(a_report_for_it_never_lowers_a_lead_and_no_prior_or_weight_raises_one),
        cmocka_unit_test(margin_support_and_ranges_are_those_of_brute_force),
        cmocka_unit_test(no_liars_lift_a_lead_above_the_honest_martingale),
        cmocka_unit_test(how_a_member_divides_its_total_changes_no_lead),
        cmocka_unit_test(textbook_bayes_sums_independent_totals_and_averages_others),
        cmocka_unit_test(the_mean_gives_back_the_sum_even_at_the_limits),
        cmocka_unit_test(the_largest_group_at_every_limit_overflows_nothing),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
