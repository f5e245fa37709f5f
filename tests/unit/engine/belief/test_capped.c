/* The pool of capped words against the vectors of tests/oracle/pool.py, and its promises on random groups. */
#include "oracle.h"

#include <string.h>

#include <jansson.h>

#include "base/prng.h"
#include "belief/question.h"

enum { ROUNDS = 3000 };

static _Alignas(16) uint8_t region[64 << 20];
static struct pool pool;

static int capped_test_fresh_pool(void **state) {
    (void)state;
    pool_init(&pool, region, sizeof region);
    return 0;
}

/* What a member told in all, or NULL. */
struct capped_test_voice {
    uint32_t weight;
    bool is_silent;
    int64_t word[HYPOTHESES_MAX];
};

struct capped_test_group {
    uint32_t members;
    struct question_parameters parameters;
    struct capped_test_voice voices[MEMBERS_MAX];
};

static int64_t lesser(int64_t a, int64_t b) { return a < b ? a : b; }

/* Piece by piece, since one says 50 nats at most. Beyond the cap nothing counts, so nothing more is told. */
static void capped_test_tell(struct question *question, const struct question_context *context, uint32_t member,
                             const struct capped_test_voice *voice) {
    const struct question_parameters *p = question_parameters(question);
    int64_t best = INT64_MIN, left[HYPOTHESES_MAX], piece[HYPOTHESES_MAX];
    bool is_done = voice->is_silent;
    for (uint32_t j = 0; j < p->hypotheses; j++) best = voice->word[j] > best ? voice->word[j] : best;
    for (uint32_t j = 0; j < p->hypotheses; j++)
        left[j] = (uint64_t)best - (uint64_t)voice->word[j] > (uint64_t)p->cap ? p->cap + 1 : best - voice->word[j];
    for (uint64_t number = 0; !is_done; number++) {
        struct hash name = {{0}};
        memcpy(name.bytes, &number, sizeof number);
        is_done = true;
        for (uint32_t j = 0; j < p->hypotheses; j++) {
            piece[j] = -lesser(left[j], ITEM_LIMIT_QUANTA);
            left[j] += piece[j];
            is_done = is_done && left[j] == 0;
        }
        struct question_evidence evidence = {.member = member, .observation = &name, .loglik = piece, .seq = 1};
        assert_int_equal(question_tell(question, &pool, context, &evidence, 1000), STATUS_OK);
    }
}

static struct question_result believe(const struct capped_test_group *group) {
    struct question *question;
    struct question_result result;
    uint32_t weights[MEMBERS_MAX];
    struct question_context context = {
        .members = group->members, .heads = group->members, .quorum = group->members - group->members / 4};
    for (uint32_t i = 0; i < group->members; i++) weights[i] = group->voices[i].weight;
    context.weights = weights;
    assert_int_equal(question_create(&pool, &group->parameters, 1000, &question), STATUS_OK);
    for (uint32_t i = 0; i < group->members; i++) capped_test_tell(question, &context, i, &group->voices[i]);
    question_evaluate(question, &context, &result);
    question_free(question, &pool);
    return result;
}

/* --- vectors --- */

static int64_t capped_test_number(const json_t *object, const char *field) {
    const json_t *value = json_object_get(object, field);
    assert_true(json_is_integer(value));
    return json_integer_value(value);
}

static void read_word(const json_t *word, struct capped_test_voice *voice) {
    size_t j;
    const json_t *value;
    voice->is_silent = json_is_null(word);
    json_array_foreach(word, j, value) voice->word[j] = json_integer_value(value);
}

static struct capped_test_group group_of(const json_t *vector) {
    const json_t *prior = json_object_get(vector, "prior");
    const json_t *weights = json_object_get(vector, "weights");
    struct capped_test_group group = {.members = (uint32_t)json_array_size(weights)};
    group.parameters = question_parameters_default((uint32_t)json_array_size(prior), QUESTION_POOL);
    group.parameters.cap = capped_test_number(vector, "cap");
    group.parameters.decide_at = capped_test_number(vector, "decide_at");
    group.parameters.rho_thousandths = (uint32_t)capped_test_number(vector, "rho_thousandths");
    for (size_t j = 0; j < json_array_size(prior); j++)
        group.parameters.prior[j] = json_integer_value(json_array_get(prior, j));
    for (uint32_t i = 0; i < group.members; i++) {
        group.voices[i].weight = (uint32_t)json_integer_value(json_array_get(weights, i));
        read_word(json_array_get(json_object_get(vector, "words"), i), &group.voices[i]);
    }
    return group;
}

/* Whether the vector has a range for so many members; then it must be this one. */
static bool capped_test_check_range(const json_t *vector, const struct question_interval *interval,
                                    uint32_t hypotheses) {
    size_t i;
    const json_t *range;
    int64_t low, high;
    question_interval_quanta(interval, hypotheses, &low, &high);
    json_array_foreach(json_object_get(vector, "ranges"), i, range) {
        if (json_integer_value(json_array_get(range, 0)) != interval->turned) continue;
        assert_int_equal(low, json_integer_value(json_array_get(range, 1)));
        assert_int_equal(high, json_integer_value(json_array_get(range, 2)));
        return true;
    }
    return false;
}

static void vectors_then_the_same_numbers(void **state) {
    (void)state;
    size_t i;
    const json_t *vector;
    json_t *vectors = json_load_file(VECTORS "/pool/vectors.json", 0, NULL);
    assert_true(json_array_size(vectors) >= 200);
    json_array_foreach(vectors, i, vector) {
        struct capped_test_group group = group_of(vector);
        struct question_result result = believe(&group);
        const json_t *log_odds = json_object_get(vector, "log_odds");
        for (uint32_t j = 0; j < result.hypotheses; j++)
            assert_int_equal(question_log_odds(&result, j), json_integer_value(json_array_get(log_odds, j)));
        assert_int_equal(result.flip_margin, capped_test_number(vector, "flip_margin"));
        assert_true(capped_test_check_range(vector, &result.live, result.hypotheses));
        assert_true(capped_test_check_range(vector, &result.safe, result.hypotheses));
        bool has_quorum = result.contributors >= group.members - group.members / 4;
        assert_int_equal(result.decided, has_quorum && json_is_true(json_object_get(vector, "decided")));
    }
    json_decref(vectors);
}

/* --- promises --- */

static uint64_t seed; /* of the group that is looked at */

static void capped_test_speak(struct prng *prng, uint32_t hypotheses, struct capped_test_voice *voice) {
    voice->is_silent = prng_below(prng, 6) == 0;
    for (uint32_t j = 0; j < hypotheses; j++)
        voice->word[j] = prng_between(prng, -5 * QUANTA_PER_NAT, 5 * QUANTA_PER_NAT);
}

static struct capped_test_group random_group(struct prng *prng) {
    struct capped_test_group group = {.members = 1 + (uint32_t)prng_below(prng, 8)};
    group.parameters = question_parameters_default(2 + (uint32_t)prng_below(prng, 3), QUESTION_POOL);
    if (prng_below(prng, 2) == 0) group.parameters.rho_thousandths = (uint32_t)prng_below(prng, 1001);
    for (uint32_t j = 0; j < group.parameters.hypotheses; j++)
        group.parameters.prior[j] = prng_chance(prng, 1, 2) ? 0 : prng_between(prng, -QUANTA_PER_NAT, QUANTA_PER_NAT);
    for (uint32_t i = 0; i < group.members; i++) {
        group.voices[i].weight = prng_below(prng, 2) == 0 ? 65536 : (uint32_t)prng_below(prng, 65537);
        capped_test_speak(prng, group.parameters.hypotheses, &group.voices[i]);
    }
    return group;
}

static int64_t lead(const struct question_result *result, uint32_t a, uint32_t b) {
    return question_log_odds(result, a) - question_log_odds(result, b);
}

static void capped_test_check_same(const struct question_result *a, const struct question_result *b) {
    for (uint32_t j = 0; j < a->hypotheses; j++)
        assert_seeded(question_log_odds(a, j) == question_log_odds(b, j), seed);
    assert_seeded(a->flip_margin == b->flip_margin, seed);
    assert_seeded(a->live.low == b->live.low && a->live.high == b->live.high, seed);
    assert_seeded(a->safe.low == b->safe.low && a->safe.high == b->safe.high, seed);
}

/* Who says 0 has said nothing about the question. */
static void check_zero_is_silence(struct capped_test_group group, uint32_t member) {
    group.voices[member].is_silent = true;
    struct question_result silent = believe(&group);
    group.voices[member].is_silent = false;
    for (uint32_t j = 0; j < group.parameters.hypotheses; j++) group.voices[member].word[j] = QUANTA_PER_NAT;
    struct question_result zero = believe(&group);
    capped_test_check_same(&silent, &zero);
}

/* Another word for a hypothesis never lowers it against any other. One quantum is for rounding. */
static void check_support_helps(struct capped_test_group group, uint32_t member, uint32_t hypothesis) {
    struct question_result before = believe(&group);
    if (group.voices[member].is_silent) memset(group.voices[member].word, 0, sizeof group.voices[member].word);
    group.voices[member].is_silent = false;
    group.voices[member].word[hypothesis] += QUANTA_PER_NAT;
    struct question_result after = believe(&group);
    for (uint32_t j = 0; j < group.parameters.hypotheses; j++)
        assert_seeded(lead(&after, hypothesis, j) >= lead(&before, hypothesis, j) - 1, seed);
}

/* Whoever lies, speaks first or falls silent: the lead stays in the ranges, and is not flipped by fewer than the margin. */
static void check_liars(struct prng *prng, struct capped_test_group group) {
    int64_t low, high;
    uint32_t k = group.parameters.hypotheses;
    struct question_result honest = believe(&group);
    const struct question_interval *interval = &honest.live;
    if (interval->turned == 0 && honest.flip_margin <= 1) return;
    uint32_t liars = interval->turned;
    if (honest.flip_margin > liars + 1 && honest.flip_margin <= group.members) liars = honest.flip_margin - 1;
    for (uint32_t i = 0; i < liars; i++) {
        struct capped_test_voice *voice = &group.voices[prng_below(prng, group.members)];
        capped_test_speak(prng, k, voice);
        if (prng_below(prng, 2) == 0) voice->word[honest.runner_up] = 40 * QUANTA_PER_NAT;
    }
    struct question_result forged = believe(&group);
    int64_t least = INT64_MAX;
    for (uint32_t j = 0; j < k; j++)
        if (j != honest.top) least = lesser(least, lead(&forged, honest.top, j));
    if (honest.flip_margin > liars) assert_seeded(least >= group.parameters.decide_at, seed);
    if (liars > interval->turned) return;
    question_interval_quanta(interval, k, &low, &high);
    assert_seeded(least >= low && lead(&forged, honest.top, honest.runner_up) <= high, seed);
}

static void random_groups_then_every_promise_holds(void **state) {
    (void)state;
    for (seed = 1; seed <= ROUNDS; seed++) {
        struct prng prng = prng_seeded(seed);
        struct capped_test_group group = random_group(&prng);
        uint32_t member = (uint32_t)prng_below(&prng, group.members);
        check_zero_is_silence(group, member);
        check_support_helps(group, member, (uint32_t)prng_below(&prng, group.parameters.hypotheses));
        check_liars(&prng, group);
    }
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup(vectors_then_the_same_numbers, capped_test_fresh_pool),
        cmocka_unit_test_setup(random_groups_then_every_promise_holds, capped_test_fresh_pool),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
