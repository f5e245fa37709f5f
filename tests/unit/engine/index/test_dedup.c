/* What was said before, against a naive list. */
#include "index/dedup.h"

#include <inttypes.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

#include <cmocka.h>

#include "base/prng.h"

struct dedup_test_said {
    struct item item;
    uint8_t bytes[ITEM_BYTES_MAX];
    struct hashed_item hashed;
};

static void dedup_test_say(enum item_kind kind, const char *observation, int64_t llr,
                           struct dedup_test_said *ret_said) {
    struct writer writer = writer_of(ret_said->bytes, sizeof ret_said->bytes);
    ret_said->item = (struct item){.kind = kind};
    if (kind == ITEM_TELL) {
        ret_said->item.tell.observation = slice_of_text(observation);
        ret_said->item.tell.loglik_count = 1;
        ret_said->item.tell.loglik[0] = llr;
    } else if (kind == ITEM_RETRACT) {
        ret_said->item.retract.observation = slice_of_text(observation);
    }
    item_put(&writer, &ret_said->item);
    assert_int_equal(writer_status(&writer), STATUS_OK);
    ret_said->hashed = hashed_item_of(&ret_said->item, writer_slice(&writer));
}

static enum dedup_answer dedup_test_find(const struct dedup *dedup, enum item_kind kind, const char *observation,
                                         int64_t llr, struct dedup_place *ret_place) {
    static struct dedup_test_said said;
    dedup_test_say(kind, observation, llr, &said);
    return dedup_find(dedup, &said.hashed, ret_place);
}

static void dedup_test_add(struct dedup *dedup, enum item_kind kind, const char *observation, int64_t llr,
                           uint64_t seq, uint32_t index) {
    static struct dedup_test_said said;
    dedup_test_say(kind, observation, llr, &said);
    dedup_add(dedup, &said.hashed, (struct dedup_place){seq, index});
}

static void said_once_then_known_by_its_words(void **state) {
    (void)state;
    struct dedup *dedup = calloc(1, sizeof *dedup);
    struct dedup_place place = {0, 0};
    assert_int_equal(dedup_test_find(dedup, ITEM_TELL, "o", 1, &place), DEDUP_UNKNOWN);
    dedup_test_add(dedup, ITEM_TELL, "o", 1, 7, 65535);
    assert_int_equal(dedup_test_find(dedup, ITEM_TELL, "o", 1, &place), DEDUP_SAME);
    assert_true(place.seq == 7 && place.index == 65535);
    assert_int_equal(dedup_test_find(dedup, ITEM_TELL, "o", 2, &place), DEDUP_DIFFERENT);
    assert_int_equal(dedup_test_find(dedup, ITEM_TELL, "p", 1, &place), DEDUP_UNKNOWN);
    assert_int_equal(dedup_test_find(dedup, ITEM_RETRACT, "o", 0, &place), DEDUP_UNKNOWN);
    dedup_test_add(dedup, ITEM_RETRACT, "o", 0, 8, 0);
    assert_int_equal(dedup_test_find(dedup, ITEM_TELL, "o", 1, &place), DEDUP_RETRACTED);
    assert_int_equal(dedup_test_find(dedup, ITEM_RETRACT, "o", 0, &place), DEDUP_SAME);
    dedup_free(dedup);
    free(dedup);
}

static void refused_when_executed_then_as_if_not_said(void **state) {
    (void)state;
    struct dedup *dedup = calloc(1, sizeof *dedup);
    struct dedup_place place;
    dedup_test_add(dedup, ITEM_TELL, "o", 1, 7, 3);
    dedup_refused(dedup, (struct dedup_place){7, 3});
    assert_int_equal(dedup_test_find(dedup, ITEM_TELL, "o", 1, &place), DEDUP_UNKNOWN);
    dedup_test_add(dedup, ITEM_TELL, "o", 2, 9, 0);
    assert_int_equal(dedup_test_find(dedup, ITEM_TELL, "o", 2, &place), DEDUP_SAME);
    dedup_test_add(dedup, ITEM_TELL, "o", 1, 7, 3); /* read back late, it does not hide what came after it */
    assert_int_equal(dedup_test_find(dedup, ITEM_TELL, "o", 2, &place), DEDUP_SAME);
    assert_true(place.seq == 9);
    dedup_free(dedup);
    free(dedup);
}

/* Every third item counts. Those of the first batch are told last, as after a start. */
static void many_refused_then_each_is_known_or_said_to_be_forgotten(void **state) {
    (void)state;
    enum { BATCHES = 40, EACH = 900 };
    struct dedup *dedup = calloc(1, sizeof *dedup);
    struct dedup_place place;
    char name[16];
    for (uint32_t i = EACH; i < (BATCHES + 1) * EACH; i++) {
        place = (struct dedup_place){i / EACH % BATCHES + 1, i % EACH};
        (void)snprintf(name, sizeof name, "%" PRIu32, i % (BATCHES * EACH));
        dedup_test_add(dedup, ITEM_TELL, name, 1, place.seq, place.index);
        if (i % 3 != 0) dedup_refused(dedup, place);
    }
    for (uint32_t i = 0; i < BATCHES * EACH; i++) {
        (void)snprintf(name, sizeof name, "%" PRIu32, i);
        const bool is_same = dedup_test_find(dedup, ITEM_TELL, name, 1, &place) == DEDUP_SAME;
        const bool is_old = dedup_may_have_forgotten(dedup, (struct dedup_place){i / EACH + 1, i % EACH});
        assert_true(i % 3 == 0 ? is_same : !is_same || is_old);
        assert_false(is_old && i >= BATCHES * EACH - 3 * REFUSALS_RUNS_MAX / 2);
    }
    dedup_free(dedup);
    free(dedup);
}

/* Random additions and rewinds beside a list that is searched from its end. */
enum { NAMES = 512, ROUNDS = 400 };
static void random_additions_and_rewinds_then_as_a_list_has_it(void **state) {
    (void)state;
    static int64_t expected[NAMES];
    static int64_t before[NAMES];
    const char *text = getenv("SEED");
    uint64_t seed = text != NULL ? strtoull(text, NULL, 10) : 20261122;
    struct prng prng = prng_seeded(seed);
    struct dedup *dedup = calloc(1, sizeof *dedup);
    uint64_t seq = 0;
    print_message("SEED=%" PRIu64 "\n", seed);
    for (int round = 0; round < ROUNDS; round++) {
        memcpy(before, expected, sizeof before);
        dedup_mark(dedup);
        uint64_t count = prng_below(&prng, 20);
        for (uint64_t i = 0; i < count; i++) {
            char name[16];
            uint64_t n = prng_below(&prng, NAMES);
            if (expected[n] != 0) continue; /* the replica would have refused a second one */
            (void)snprintf(name, sizeof name, "n%" PRIu64, n);
            expected[n] = (int64_t)prng_below(&prng, 3) + 1;
            dedup_test_add(dedup, ITEM_TELL, name, expected[n], ++seq, 0);
        }
        if (prng_below(&prng, 3) == 0) {
            dedup_rewind(dedup);
            memcpy(expected, before, sizeof expected);
        }
        for (unsigned n = 0; n < NAMES; n++) {
            char name[16];
            struct dedup_place place;
            (void)snprintf(name, sizeof name, "n%u", n);
            enum dedup_answer answer = dedup_test_find(dedup, ITEM_TELL, name, 2, &place);
            assert_int_equal(answer, expected[n] == 0   ? DEDUP_UNKNOWN
                                     : expected[n] == 2 ? DEDUP_SAME
                                                        : DEDUP_DIFFERENT);
        }
    }
    dedup_free(dedup);
    free(dedup);
}

static void history_pruned_then_its_items_and_their_memory_go(void **state) {
    (void)state;
    enum { BATCHES = 5000, KEPT_FROM = 4900 };
    struct dedup *dedup = calloc(1, sizeof *dedup);
    struct dedup_place place;
    char name[16];
    for (unsigned seq = 1; seq <= BATCHES; seq++) {
        (void)snprintf(name, sizeof name, "%u", seq);
        dedup_test_add(dedup, ITEM_TELL, name, 1, seq, seq % 3);
    }
    size_t slots = dedup->young.slots;
    dedup_forget_before(dedup, KEPT_FROM);
    assert_true(dedup->young.slots < slots / 8);
    for (unsigned seq = 1; seq <= BATCHES; seq++) {
        (void)snprintf(name, sizeof name, "%u", seq);
        assert_int_equal(dedup_test_find(dedup, ITEM_TELL, name, 1, &place),
                         seq < KEPT_FROM ? DEDUP_UNKNOWN : DEDUP_SAME);
    }
    dedup_free(dedup);
    free(dedup);
}

static void passing_item_is_known_until_it_is_executed(void **state) {
    (void)state;
    static struct dedup_test_said said;
    struct dedup *dedup = calloc(1, sizeof *dedup);
    struct dedup_place place;
    dedup_test_add(dedup, ITEM_TELL, "o", 1, 3, 0);
    dedup_test_add(dedup, ITEM_TELL, "p", 1, 3, 1);
    dedup_test_say(ITEM_TELL, "o", 2, &said);
    dedup_mark(dedup);
    dedup_add_passing(dedup, &said.hashed, (struct dedup_place){7, 0});
    dedup_forget_passing(dedup, 7);
    assert_true(dedup_find(dedup, &said.hashed, &place) == DEDUP_SAME && place.seq == 7);
    dedup_forget_passing(dedup, 8);
    assert_int_equal(dedup->passing.count, 0);
    assert_int_equal(dedup_test_find(dedup, ITEM_TELL, "p", 1, &place), DEDUP_SAME);
    dedup_add_passing(dedup, &said.hashed, (struct dedup_place){9, 0});
    dedup_rewind(dedup);
    assert_int_not_equal(dedup_find(dedup, &said.hashed, &place), DEDUP_SAME);
    dedup_free(dedup);
    free(dedup);
}

/* No request ends exactly with a generation. */
static void ballots_take_level_memory(void **state) {
    static struct dedup dedup;
    static struct dedup_test_said said;
    enum { BALLOTS = 2 * DEDUP_BALLOTS + 5000 };
    struct dedup_place place;
    char name[16];
    (void)state;
    for (uint32_t i = 0; i < BALLOTS; i++) {
        if (i % 1000 == 0) dedup_mark(&dedup);
        (void)snprintf(name, sizeof name, "%" PRIu32, i);
        dedup_test_say(ITEM_TELL, name, 1, &said);
        dedup_add_ballot(&dedup, &said.hashed, (struct dedup_place){1 + i, 0});
        assert_true(dedup.young_ballots.slots / 2 <= DEDUP_BALLOTS);
    }
    (void)snprintf(name, sizeof name, "%" PRIu32, BALLOTS - DEDUP_BALLOTS);
    assert_int_equal(dedup_test_find(&dedup, ITEM_TELL, name, 1, &place), DEDUP_SAME);
    assert_int_equal(dedup_test_find(&dedup, ITEM_TELL, "0", 1, &place), DEDUP_UNKNOWN);
    dedup_free(&dedup);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(ballots_take_level_memory),
        cmocka_unit_test(said_once_then_known_by_its_words),
        cmocka_unit_test(passing_item_is_known_until_it_is_executed),
        cmocka_unit_test(refused_when_executed_then_as_if_not_said),
        cmocka_unit_test(many_refused_then_each_is_known_or_said_to_be_forgotten),
        cmocka_unit_test(history_pruned_then_its_items_and_their_memory_go),
        cmocka_unit_test(random_additions_and_rewinds_then_as_a_list_has_it),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
