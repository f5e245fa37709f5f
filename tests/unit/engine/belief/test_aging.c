/* Standing questions and numbers against what a reader of docs/trust/belief.md would do by hand: keep a list of all that was said, strike out what counts no
 * longer, and reckon the rest anew. A random story is told; now and then the question is copied, or saved and loaded, and goes on from there. */
#include "oracle.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "base/prng.h"
#include "belief/huber.h"
#include "belief/question.h"

enum { MEMBERS = 5, OBSERVATIONS = 6, EVENTS_MAX = 4096, STEPS = 400, LIFETIME = 60, WINDOW = 20 };

static _Alignas(16) uint8_t region[96 << 20];
static struct pool pool;
static const uint32_t weights[] = {65536, 65536, 40000, 65536, 65536};
static const struct question_context group = {.members = MEMBERS, .heads = MEMBERS, .quorum = 4, .weights = weights};

/* What was said. `from` is when the observation was opened, by which a later one of the same name is another one. */
struct event {
    bool is_retraction;
    uint32_t member;
    uint64_t observation;
    int64_t loglik[3];
    uint64_t at_us;
};

struct aging_story {
    struct prng prng;
    struct question_parameters parameters;
    struct question *question;
    uint64_t now_us;
    uint32_t count;
    struct event events[EVENTS_MAX];
};

static struct hash aging_name(uint64_t number) {
    struct hash hash = {{0}};
    for (size_t i = 0; i < 8; i++) hash.bytes[i] = (uint8_t)(number >> (8 * i));
    return hash;
}

static uint64_t seed(void) {
    const char *given = getenv("SEED");
    uint64_t value = given != NULL ? strtoull(given, NULL, 10) : 20261223;
    printf("SEED=%" PRIu64 "\n", value);
    return value;
}

static enum status aging_apply(struct question *question, const struct event *event) {
    struct hash observation = aging_name(event->observation);
    if (event->is_retraction)
        return question_retract(question, &pool, &group, event->member, &observation, event->at_us);
    struct question_evidence evidence = {
        .member = event->member, .observation = &observation, .loglik = event->loglik};
    return question_tell(question, &pool, &group, &evidence, event->at_us);
}

static void aging_append(void *context, struct slice piece) {
    struct writer *writer = context;
    writer_put(writer, piece.data, piece.bytes);
}

static size_t aging_save(const struct question *question, uint8_t *ret_bytes, size_t capacity) {
    uint8_t piece[64];
    struct writer writer = writer_of(ret_bytes, capacity);
    struct outlet outlet;
    outlet_open(&outlet, piece, sizeof piece, aging_append, &writer);
    question_save(question, false, &outlet);
    outlet_close(&outlet);
    assert_int_equal(writer_status(&writer), STATUS_OK);
    return writer.bytes;
}

/* The same question from its bytes, with the same charge and the same bytes again. */
static struct question *reloaded(const struct question *question) {
    static uint8_t first[1 << 20], second[1 << 20];
    struct question *loaded = NULL;
    size_t bytes = aging_save(question, first, sizeof first);
    struct reader reader = reader_of(slice_of(first, bytes));
    assert_int_equal(question_load(&pool, MEMBERS, &reader, NULL, &loaded), STATUS_OK);
    assert_int_equal(reader.bytes, 0);
    assert_int_equal(question_charge(loaded), question_charge(question));
    assert_int_equal(aging_save(loaded, second, sizeof second), bytes);
    assert_memory_equal(first, second, bytes);
    return loaded;
}

static void move_house(struct aging_story *story) {
    uint64_t how = prng_below(&story->prng, 20);
    if (how > 1) return;
    struct question *clone = NULL;
    if (how == 1) assert_int_equal(question_clone(story->question, &pool, &clone), STATUS_OK);
    struct question *other = reloaded(how == 1 ? clone : story->question);
    question_free(clone, &pool);
    question_free(story->question, &pool);
    story->question = other;
}

static void say_something(struct aging_story *story) {
    struct event event = {.is_retraction = prng_chance(&story->prng, 1, 6),
                          .member = (uint32_t)prng_below(&story->prng, MEMBERS),
                          .observation = prng_below(&story->prng, OBSERVATIONS),
                          .at_us = story->now_us};
    for (int j = 0; j < 3; j++) event.loglik[j] = prng_between(&story->prng, -3, 3) * QUANTA_PER_NAT + j;
    if (aging_apply(story->question, &event) == STATUS_OK) story->events[story->count++] = event;
}

static void aging_begin(struct aging_story *story, struct prng *prng, uint32_t hypotheses, uint32_t mode,
                        uint64_t lifetime_us) {
    memset(story, 0, sizeof *story);
    pool_init(&pool, region, sizeof region);
    story->prng = prng_fork(prng);
    story->parameters = question_parameters_default(hypotheses, mode);
    story->parameters.window_us = WINDOW;
    story->parameters.lifetime_us = lifetime_us;
    story->now_us = 1000;
    assert_int_equal(question_create(&pool, &story->parameters, 1000, &story->question), STATUS_OK);
}

static void assert_same_belief(const struct question *question, const struct question *anew) {
    struct question_result a, b;
    question_evaluate(question, &group, &a);
    question_evaluate(anew, &group, &b);
    for (uint32_t j = 0; j < a.hypotheses; j++) assert_true(a.posterior[j] == b.posterior[j]);
    assert_int_equal(a.contributors, b.contributors);
    assert_int_equal(a.flip_margin, b.flip_margin);
    assert_int_equal(a.decided, b.decided);
    assert_true(a.live.low == b.live.low && a.live.high == b.live.high);
    assert_int_equal(a.live.low_unbounded, b.live.low_unbounded);
    assert_true(a.safe.low == b.safe.low && a.safe.high == b.safe.high);
    assert_int_equal(a.safe.low_unbounded, b.safe.low_unbounded);
}

/* --- a pool: each member's newest word about each observation, unless it has aged or was taken back --- */

static bool is_newest_word(const struct aging_story *story, uint32_t i) {
    const struct event *word = &story->events[i];
    for (uint32_t j = i + 1; j < story->count; j++)
        if (story->events[j].member == word->member && story->events[j].observation == word->observation)
            return false;
    return !word->is_retraction && word->at_us + LIFETIME > story->now_us;
}

static void check_pool(const struct aging_story *story) {
    struct question_parameters plain = story->parameters;
    struct question *anew = NULL;
    uint64_t live = 0;
    plain.lifetime_us = 0;
    assert_int_equal(question_create(&pool, &plain, 1000, &anew), STATUS_OK);
    for (uint32_t i = 0; i < story->count; i++) {
        if (!is_newest_word(story, i)) continue;
        assert_int_equal(aging_apply(anew, &story->events[i]), STATUS_OK);
        live++;
    }
    struct question_counts counts = question_counts(story->question);
    assert_int_equal(counts.told - counts.retracted, live);
    assert_same_belief(story->question, anew);
    question_free(anew, &pool);
}

static void standing_pool_then_the_belief_of_the_words_that_count(void **state) {
    (void)state;
    struct prng prng = prng_seeded(seed());
    static struct aging_story story;
    for (uint32_t run = 0; run < 20; run++) {
        aging_begin(&story, &prng, 2 + run % 2, QUESTION_POOL, LIFETIME);
        for (int step = 0; step < STEPS; step++) {
            story.now_us += prng_below(&story.prng, 5);
            say_something(&story);
            (void)question_advance(story.question, &pool, &group, story.now_us);
            check_pool(&story);
            move_house(&story);
        }
    }
}

/* --- a panel: the observations that were sealed less than a lifetime ago, told anew in a panel that ends --- */

/* The observations by the order in which they were opened, as the test saw them. */
struct aging_seen {
    uint64_t opened_us;
    uint32_t first;      /* event */
    uint64_t settled_us; /* 0: open */
};

/* Tells the story of each observation that still counts or is open, and of no other one. An observation is its events between its opening and its end:
 * that all have reported, or that its window has. */
static void check_panel(const struct aging_story *story) {
    struct question_parameters plain = story->parameters;
    struct question *anew = NULL;
    plain.lifetime_us = 0;
    assert_int_equal(question_create(&pool, &plain, 1000, &anew), STATUS_OK);
    struct aging_seen seen[OBSERVATIONS];
    static uint32_t
        kept[EVENTS_MAX]; /* 1 + number of the opening event of the observation that an event belongs to */
    static uint64_t end_us[EVENTS_MAX];
    memset(seen, 0, sizeof seen);
    for (uint32_t i = 0; i < story->count; i++) {
        const struct event *event = &story->events[i];
        struct aging_seen *one = &seen[event->observation];
        bool is_new = one->opened_us == 0 || one->opened_us + WINDOW <= event->at_us ||
                      (one->settled_us != 0 && one->settled_us + LIFETIME <= event->at_us);
        if (is_new) {
            *one = (struct aging_seen){event->at_us, i, 0};
            end_us[i] = event->at_us + WINDOW;
        }
        kept[i] = one->first;
        uint32_t spoken = 0;
        for (uint32_t j = one->first; j <= i; j++)
            if (story->events[j].observation == event->observation && !story->events[j].is_retraction)
                spoken |= 1u << story->events[j].member;
        uint32_t live = 0;
        for (uint32_t j = one->first; j <= i; j++)
            if (story->events[j].observation == event->observation) live += story->events[j].is_retraction ? -1u : 1u;
        if (spoken == (1u << MEMBERS) - 1 && live >= group.quorum)
            one->settled_us = end_us[one->first] = event->at_us;
    }
    for (uint32_t i = 0; i < story->count; i++) {
        struct event event = story->events[i];
        if (end_us[kept[i]] + LIFETIME <= story->now_us) continue;
        event.observation += 1000 * (uint64_t)kept[i];
        assert_int_equal(aging_apply(anew, &event), STATUS_OK);
    }
    (void)question_advance(anew, &pool, &group, story->now_us);
    assert_same_belief(story->question, anew);
    question_free(anew, &pool);
}

static void standing_panel_then_the_belief_of_the_observations_that_count(void **state) {
    (void)state;
    struct prng prng = prng_seeded(seed());
    static struct aging_story story;
    for (uint32_t run = 0; run < 20; run++) {
        aging_begin(&story, &prng, 2 + run % 2, QUESTION_PANEL, LIFETIME);
        for (int step = 0; step < STEPS; step++) {
            /* Windows end in the block that comes, so time goes on in single steps. */
            for (uint64_t left = prng_below(&story.prng, 3); left > 0; left--)
                (void)question_advance(story.question, &pool, &group, ++story.now_us);
            say_something(&story);
            (void)question_advance(story.question, &pool, &group, story.now_us);
            check_panel(&story);
            move_house(&story);
        }
    }
}

/* --- numbers --- */

static struct question_parameters number_parameters(uint64_t lifetime_us) {
    struct question_parameters parameters = question_parameters_default(2, QUESTION_NUMBER);
    parameters.cap = parameters.decide_at = 5;
    parameters.window_us = WINDOW;
    parameters.lifetime_us = lifetime_us;
    return parameters;
}

static enum status aging_say(struct question *question, uint32_t member, uint64_t observation, int64_t value,
                             uint64_t now_us) {
    struct event event = {.member = member, .observation = observation, .loglik = {value}, .at_us = now_us};
    return aging_apply(question, &event);
}

static struct question_result aging_evaluate(const struct question *question) {
    struct question_result result;
    question_evaluate(question, &group, &result);
    return result;
}

static int64_t location_of(const int64_t *values) {
    struct huber_point scratch[MEMBERS];
    struct ratio location;
    huber_location(values, weights, MEMBERS, 5, scratch, &location);
    return (int64_t)ratio_round(location, 1, 1);
}

/* Where any coalition of `size` could put the location, by trying all of them with the largest lies there are. */
static void range_of(const int64_t *values, uint32_t size, int64_t *ret_low, int64_t *ret_high) {
    *ret_low = INT64_MAX;
    *ret_high = INT64_MIN;
    for (uint32_t coalition = 0; coalition < 1u << MEMBERS; coalition++) {
        if ((uint32_t)__builtin_popcount(coalition) != size) continue;
        for (int sign = -1; sign <= 1; sign += 2) {
            int64_t lies[MEMBERS];
            for (uint32_t m = 0; m < MEMBERS; m++) lies[m] = (coalition >> m & 1) != 0 ? sign * VALUE_MAX : values[m];
            int64_t location = location_of(lies);
            if (location < *ret_low) *ret_low = location;
            if (location > *ret_high) *ret_high = location;
        }
    }
}

static void number_then_its_location_and_the_range_of_all_coalitions(void **state) {
    (void)state;
    struct prng prng = prng_seeded(seed());
    for (int run = 0; run < 500; run++) {
        int64_t values[MEMBERS], low, high;
        struct question_parameters parameters = number_parameters(0);
        struct question *question;
        pool_init(&pool, region, sizeof region);
        assert_int_equal(question_create(&pool, &parameters, 1000, &question), STATUS_OK);
        for (uint32_t m = 0; m < MEMBERS; m++) {
            values[m] = 200 + prng_between(&prng, -8, 8);
            assert_int_equal(aging_say(question, m, 1, values[m], 1000), STATUS_OK);
        }
        struct question_result result = aging_evaluate(question);
        assert_int_equal(result.value, location_of(values));
        range_of(values, result.live.turned, &low, &high);
        assert_int_equal(result.live.turned, 1);
        /* Unequal weights make flats, where the bound is the careful end. */
        assert_true(result.live.low <= low && low - result.live.low <= 2 * 5);
        assert_true(result.live.high >= high && result.live.high - high <= 2 * 5);
        bool moves = result.live.low < result.value - 5 || result.live.high > result.value + 5;
        assert_int_equal(result.flip_margin == 1, moves);
        assert_int_equal(result.decided, result.flip_margin >= 2);
    }
}

static void newer_reading_then_it_is_the_answer_until_it_has_aged(void **state) {
    (void)state;
    struct question_parameters parameters = number_parameters(LIFETIME);
    struct question *question;
    pool_init(&pool, region, sizeof region);
    assert_int_equal(question_create(&pool, &parameters, 1000, &question), STATUS_OK);
    for (uint32_t m = 0; m < MEMBERS; m++) assert_int_equal(aging_say(question, m, 1, 210, 1000), STATUS_OK);
    assert_int_equal(aging_evaluate(question).value, 210);
    assert_int_equal(aging_say(question, 0, 1, 210, 1001), STATUS_SEALED);
    for (uint32_t m = 0; m < 4; m++) assert_int_equal(aging_say(question, m, 2, 230, 1010), STATUS_OK);
    for (uint32_t m = 0; m < MEMBERS; m++) assert_int_equal(aging_say(question, m, 3, 250, 1011), STATUS_OK);
    assert_int_equal(aging_evaluate(question).value, 250);
    /* The one before it is sealed later, by the end of its window, and is no answer any more. */
    (void)question_advance(question, &pool, &group, 1010 + WINDOW);
    assert_int_equal(aging_evaluate(question).value, 250);
    struct question *loaded = reloaded(question);
    question_free(question, &pool);
    question = loaded;
    assert_int_equal(question_next_due_us(question), 1000 + LIFETIME);
    (void)question_advance(question, &pool, &group, 1011 + LIFETIME - 1);
    assert_int_equal(aging_evaluate(question).contributors, MEMBERS);
    (void)question_advance(question, &pool, &group, 1011 + LIFETIME);
    assert_int_equal(aging_evaluate(question).contributors, 0);
    assert_false(aging_evaluate(question).decided);
    (void)question_advance(question, &pool, &group, 1010 + WINDOW + LIFETIME);
    assert_int_equal(question_next_due_us(question), UINT64_MAX);
}

static void number_beyond_its_range_then_refused(void **state) {
    (void)state;
    struct question_parameters parameters = number_parameters(0);
    struct question *question;
    pool_init(&pool, region, sizeof region);
    assert_int_equal(question_create(&pool, &parameters, 1000, &question), STATUS_OK);
    assert_int_equal(aging_say(question, 0, 1, VALUE_MAX, 1000), STATUS_OK);
    assert_int_equal(aging_say(question, 1, 1, VALUE_MAX + 1, 1000), STATUS_OVER_ITEM_LIMIT);
    assert_int_equal(aging_say(question, 1, 1, -VALUE_MAX - 1, 1000), STATUS_OVER_ITEM_LIMIT);
    assert_int_equal(aging_say(question, 1, 1, -VALUE_MAX, 1000), STATUS_OK);
}

/* --- who keeps a verdict --- */

static void verdict_then_kept_by_half_its_lead_and_more_than_may_lie(void **state) {
    (void)state;
    struct question_parameters parameters = question_parameters_default(2, QUESTION_POOL);
    struct question *question;
    parameters.lifetime_us = LIFETIME;
    pool_init(&pool, region, sizeof region);
    assert_int_equal(question_create(&pool, &parameters, 1000, &question), STATUS_OK);
    const int64_t sure = 10 * QUANTA_PER_NAT;
    for (uint32_t m = 0; m < MEMBERS; m++)
        assert_int_equal(aging_say(question, m, m, m != 2 && m != 4 ? sure : 0, 1000 + m), STATUS_OK);
    struct question_result result = aging_evaluate(question);
    assert_true(result.decided && question_keeps(question, &group, &result, 0, 0));
    assert_false(question_keeps(question, &group, &result, 1, 0));
    /* Words age one after the other: two are left, of whom one is sure and says half of what decides. */
    (void)question_advance(question, &pool, &group, 1002 + LIFETIME);
    result = aging_evaluate(question);
    assert_false(result.decided);
    assert_true(question_keeps(question, &group, &result, 0, 0));
    (void)question_advance(question, &pool, &group, 1003 + LIFETIME);
    result = aging_evaluate(question);
    assert_int_equal(result.contributors, 1);
    assert_false(question_keeps(question, &group, &result, 0, 0));
}

static void aging_upset_reading(struct question *question, struct prng *prng, const struct question_context *context,
                                uint64_t now_us) {
    struct hash name = aging_name(prng_below(prng, OBSERVATIONS));
    int64_t value = prng_between(prng, 0, 20);
    uint32_t member = (uint32_t)prng_below(prng, MEMBERS);
    struct question_evidence evidence = {.member = member,
                                         .observation = &name,
                                         .loglik = &value,
                                         .clock_us = now_us + 20 - prng_below(prng, 60),
                                         .content = prng_next(prng)};
    (void)question_advance(question, &pool, context, now_us);
    enum status foreseen = question_check_tell(question, context, member, &name, &value);
    if (prng_chance(prng, 1, 15))
        question_depart(question, member);
    else if (prng_chance(prng, 1, 10))
        assert_int_not_equal(question_retract(question, &pool, context, member, &name, now_us), STATUS_STATE_FULL);
    else
        assert_int_equal(question_tell(question, &pool, context, &evidence, now_us), foreseen);
}

/* The group moves to dated readings halfway through, while members leave and weights change. */
static void dated_readings_are_saved_and_loaded_in_every_state(void **state) {
    (void)state;
    struct prng prng = prng_seeded(seed());
    struct question_parameters parameters = number_parameters(LIFETIME);
    uint32_t dated = 0;
    parameters.tracks_support = true;
    for (int run = 0; run < 20; run++) {
        uint32_t changing[MEMBERS];
        struct question_context context = {.members = MEMBERS, .heads = MEMBERS, .quorum = 3, .weights = changing};
        struct question_result before, after;
        struct question *question;
        memcpy(changing, weights, sizeof changing);
        pool_init(&pool, region, sizeof region);
        assert_int_equal(question_create(&pool, &parameters, 1000, &question), STATUS_OK);
        for (uint64_t step = 0; step < STEPS; step++) {
            context.dates_readings = step >= STEPS / 2;
            changing[step % 2] = (uint32_t)prng_below(&prng, 3) * 30000;
            aging_upset_reading(question, &prng, &context, 1000 + step);
            struct question *loaded = reloaded(question);
            question_evaluate(question, &context, &before);
            question_evaluate(loaded, &context, &after);
            assert_true(before.value == after.value && before.observed_us == after.observed_us);
            assert_true(before.contributors == after.contributors && before.flip_margin == after.flip_margin);
            assert_true(before.support == after.support && before.observed_us <= 1000 + step);
            question_free(step % 7 == 0 ? question : loaded, &pool);
            question = step % 7 == 0 ? loaded : question;
            dated += before.observed_us > 0;
        }
    }
    assert_true(dated > STEPS);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(standing_pool_then_the_belief_of_the_words_that_count),
        cmocka_unit_test(standing_panel_then_the_belief_of_the_observations_that_count),
        cmocka_unit_test(number_then_its_location_and_the_range_of_all_coalitions),
        cmocka_unit_test(newer_reading_then_it_is_the_answer_until_it_has_aged),
        cmocka_unit_test(dated_readings_are_saved_and_loaded_in_every_state),
        cmocka_unit_test(number_beyond_its_range_then_refused),
        cmocka_unit_test(verdict_then_kept_by_half_its_lead_and_more_than_may_lie),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
