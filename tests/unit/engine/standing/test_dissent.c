/* The count of dissent by itself: windows, strikes, weights and their snapshot. */
#include <setjmp.h>
#include <stdarg.h>
#include <stdlib.h>

#include <cmocka.h>

#include "../../seed.h"
#include "base/prng.h"
#include "standing/dissent.h"

#define FULL ((uint32_t)STANDING_ONE)

struct dissent_rig {
    struct dissent *dissent;
    struct member_set members;
    uint32_t heads;
    uint32_t questions;
    uint64_t now_us;
};

static struct dissent_rig dissent_rig_of(uint32_t heads) {
    struct dissent_rig rig = {.dissent = calloc(1, dissent_bytes()), .heads = heads, .now_us = 1};
    for (uint32_t m = 0; m < heads; m++) member_set_add(&rig.members, m);
    dissent_begin_epoch(rig.dissent, &rig.members);
    return rig;
}

static struct question_id dissent_rig_id(uint32_t number) {
    struct question_id id = {{0}};
    memcpy(id.bytes, &number, sizeof number);
    return id;
}

static uint32_t dissent_rig_ask(struct dissent_rig *rig, uint32_t asker) {
    const struct question_id id = dissent_rig_id(++rig->questions);
    dissent_on_ask(rig->dissent, asker, &id, rig->now_us);
    return rig->questions;
}

/* `opposers` has a bit for each member. Returns the new alarms likewise. */
static uint64_t dissent_rig_end(struct dissent_rig *rig, uint32_t asker, uint32_t number, uint64_t opposers) {
    const struct question_id id = dissent_rig_id(number);
    dissent_on_end(rig->dissent, asker, &id, &(struct member_set){{opposers}});
    return dissent_end_block(rig->dissent).words[0];
}

static uint64_t dissent_rig_play(struct dissent_rig *rig, uint32_t asker, uint32_t count, uint64_t opposers) {
    uint64_t raised = 0;
    for (uint32_t i = 0; i < count; i++) raised |= dissent_rig_end(rig, asker, dissent_rig_ask(rig, asker), opposers);
    return raised;
}

/* Those in `proven` have no base. */
static uint32_t dissent_rig_weight(const struct dissent_rig *rig, uint32_t owner, uint64_t proven, uint32_t member) {
    uint32_t base[MEMBERS_MAX], weights[MEMBERS_MAX];
    for (uint32_t m = 0; m < rig->heads; m++) base[m] = m < 64 && (proven >> m & 1) != 0 ? 0 : FULL;
    dissent_weigh(rig->dissent, (struct dissent_question){owner, rig->heads, &rig->members}, base, rig->heads,
                  weights);
    return weights[member];
}

static void weight_falls_from_seven_strikes_to_nothing_at_twelve_and_returns(void **state) {
    struct dissent_rig rig = dissent_rig_of(4);
    (void)state;
    dissent_rig_play(&rig, 0, 6, 1 << 3);
    assert_int_equal(dissent_rig_weight(&rig, 0, 0, 3), FULL);
    dissent_rig_play(&rig, 0, 3, 1 << 3);
    assert_int_equal(dissent_rig_weight(&rig, 0, 0, 3), FULL / 2);
    dissent_rig_play(&rig, 0, 2, 1 << 3);
    assert_int_equal(dissent_alarms_at(rig.dissent, 0).words[0], 0);
    assert_int_equal(dissent_rig_play(&rig, 0, 1, 1 << 3), 0);
    assert_int_equal(dissent_alarms_at(rig.dissent, 0).words[0], 1 << 3);
    assert_int_equal(dissent_rig_weight(&rig, 0, 0, 3), 0);
    assert_int_equal(dissent_rig_weight(&rig, 1, 0, 3), FULL);
    assert_int_equal(dissent_rig_weight(&rig, DISSENT_NO_OWNER, 0, 3), FULL);
    dissent_rig_play(&rig, 0, 57, 0);
    assert_int_equal(dissent_alarms_at(rig.dissent, 0).words[0], 1 << 3);
    dissent_rig_play(&rig, 0, 1, 0);
    assert_int_equal(dissent_alarms_at(rig.dissent, 0).words[0], 0);
    assert_int_equal(dissent_rig_weight(&rig, 0, 0, 3), FULL);
    free(rig.dissent);
}

static void one_alarm_takes_more_askers_than_may_lie(void **state) {
    struct dissent_rig rig = dissent_rig_of(7);
    (void)state;
    assert_int_equal(dissent_rig_play(&rig, 5, 64, 1) | dissent_rig_play(&rig, 6, 64, 1), 0);
    assert_int_equal(dissent_strikes(rig.dissent, 0), 0);
    assert_int_equal(dissent_rig_play(&rig, 1, 11, 1), 0);
    assert_int_equal(dissent_rig_play(&rig, 1, 1, 1), 1);
    assert_int_equal(dissent_rig_play(&rig, 1, 100000, 1), 0);
    assert_int_equal(dissent_rig_weight(&rig, 2, 0, 0), 0);
    free(rig.dissent);
}

static void only_the_f_with_most_strikes_lose_weight(void **state) {
    struct dissent_rig rig = dissent_rig_of(7);
    uint32_t base[7] = {FULL, FULL, FULL, FULL, FULL, FULL, FULL / 2}, weights[7];
    (void)state;
    dissent_rig_play(&rig, 0, 12, 1 << 1 | 1 << 2 | 1 << 3 | 1 << 4);
    dissent_rig_play(&rig, 0, 1, 1 << 4);
    for (uint32_t m = 0; m < 7; m++) assert_int_equal(dissent_rig_weight(&rig, 0, 0, m), m == 1 || m == 4 ? 0 : FULL);
    assert_int_equal(dissent_rig_weight(&rig, 0, 1 << 4, 2), 0);
    assert_int_equal(dissent_rig_weight(&rig, 0, 1 << 4, 3), FULL);
    /* A question from when they were four allows for one liar, who must be among those four. */
    dissent_weigh(rig.dissent, (struct dissent_question){0, 4, &(struct member_set){{0xf}}}, base, 7, weights);
    assert_memory_equal(weights, ((uint32_t[]){FULL, 0, FULL, FULL, FULL, FULL, FULL / 2}), sizeof weights);
    free(rig.dissent);
}

static void a_batch_keeps_its_first_slots_until_they_end_or_age(void **state) {
    struct dissent_rig rig = dissent_rig_of(4);
    (void)state;
    for (uint32_t i = 0; i < 1000; i++) dissent_rig_ask(&rig, 0);
    assert_int_equal(dissent_questions(rig.dissent, 0), 16);
    rig.now_us += DISSENT_PATIENCE_US - 1;
    dissent_rig_ask(&rig, 0);
    assert_int_equal(dissent_questions(rig.dissent, 0), 16);
    rig.now_us++;
    dissent_rig_ask(&rig, 0);
    assert_int_equal(dissent_questions(rig.dissent, 0), 17);
    for (uint32_t number = 1; number <= 1000; number++) dissent_rig_end(&rig, 0, number, 1 << 3);
    assert_int_equal(dissent_count(rig.dissent, 0, 3), 16);
    free(rig.dissent);
}

/* They hold all verdicts back, and let one go just before each question on which the victim is unlucky. */
static void liars_cannot_pick_the_questions_that_get_slots(void **state) {
    struct dissent_rig rig = dissent_rig_of(7);
    uint32_t next = 1;
    (void)state;
    for (uint32_t number = 1; number <= 20000; number++) {
        const struct question_id id = dissent_rig_id(number);
        for (; number % 99 == 0 && !dissent_has_room(rig.dissent, 0, &id, rig.now_us); next++)
            dissent_rig_end(&rig, 0, next, next % 99 == 0 ? 1 << 1 : 0);
        dissent_rig_ask(&rig, 0);
        assert_in_range(dissent_count(rig.dissent, 0, 1), 0, DISSENT_SLOTS / DISSENT_RUN);
    }
    assert_true(dissent_count(rig.dissent, 0, 1) > 0);
    free(rig.dissent);
}

static void a_window_lapses_after_thirty_days_and_only_then_wants_a_block(void **state) {
    struct dissent_rig rig = dissent_rig_of(4);
    (void)state;
    dissent_rig_play(&rig, 0, 6, 1 << 3);
    assert_int_equal(dissent_next_due_us(rig.dissent), UINT64_MAX);
    dissent_rig_play(&rig, 0, 6, 1 << 3);
    assert_int_equal(dissent_next_due_us(rig.dissent), rig.now_us + DISSENT_LIFETIME_US);
    for (uint64_t late = 0; late < 2; late++) {
        dissent_expire(rig.dissent, rig.now_us + DISSENT_LIFETIME_US - 1 + late);
        assert_int_equal(dissent_count(rig.dissent, 0, 3), 12);
        (void)dissent_end_block(rig.dissent);
    }
    assert_int_equal(dissent_count(rig.dissent, 0, 3), 0);
    assert_int_equal(dissent_alarms_at(rig.dissent, 0).words[0], 0);
    assert_int_equal(dissent_next_due_us(rig.dissent), UINT64_MAX);
    free(rig.dissent);
}

static void dissent_rig_keep(void *context, struct slice piece) { writer_put(context, piece.data, piece.bytes); }

static struct slice dissent_rig_save(const struct dissent_rig *rig, uint8_t *bytes, size_t capacity) {
    struct writer writer = writer_of(bytes, capacity);
    struct outlet outlet;
    uint8_t chunk[256];
    outlet_open(&outlet, chunk, sizeof chunk, dissent_rig_keep, &writer);
    dissent_save(rig->dissent, &outlet);
    outlet_close(&outlet);
    assert_int_equal(writer_status(&writer), STATUS_OK);
    return writer_slice(&writer);
}

/* Whatever loads must be saved as the same bytes. */
static enum status dissent_rig_reload(const struct dissent_rig *rig, struct slice saved) {
    static uint8_t again[1 << 20];
    struct dissent_rig twin = dissent_rig_of(rig->heads);
    struct reader reader = reader_of(saved);
    enum status status = dissent_load(twin.dissent, rig->now_us, &reader);
    if (status == STATUS_OK) status = reader_end(&reader);
    if (status == STATUS_OK) assert_true(slice_equal(dissent_rig_save(&twin, again, sizeof again), saved));
    free(twin.dissent);
    return status;
}

/* The liars' windows say what they like. */
static void strikes_stay_within_an_honest_count_and_snapshots_are_strict(void **state) {
    static uint8_t bytes[1 << 16];
    struct prng prng = prng_seeded(seed_of_run());
    uint32_t refused = 0;
    (void)state;
    for (uint32_t run = 0; run < 40; run++) {
        struct dissent_rig rig = dissent_rig_of(1 + (uint32_t)prng_below(&prng, 13));
        const uint32_t liars = quorum_minority(rig.heads);
        for (uint32_t step = 0; step < 600; step++) {
            const uint32_t asker = (uint32_t)prng_below(&prng, rig.heads),
                           member = (uint32_t)prng_below(&prng, rig.heads);
            const uint32_t number = dissent_rig_ask(&rig, asker);
            uint32_t highest = 0;
            const uint64_t opposers = asker < liars || prng_chance(&prng, 1, 3) ? prng_next(&prng) : 0;
            dissent_rig_end(&rig, asker, prng_chance(&prng, 9, 10) ? number : 0, opposers);
            for (uint32_t honest = liars; honest < rig.heads; honest++)
                if (dissent_count(rig.dissent, honest, member) > highest)
                    highest = dissent_count(rig.dissent, honest, member);
            assert_true(dissent_strikes(rig.dissent, member) <= highest);
        }
        const struct slice saved = dissent_rig_save(&rig, bytes, sizeof bytes);
        assert_int_equal(dissent_rig_reload(&rig, saved), STATUS_OK);
        for (uint32_t i = 0; i < 20; i++) {
            const size_t at = (size_t)prng_below(&prng, saved.bytes);
            const uint8_t flip = (uint8_t)(1u << prng_below(&prng, 8));
            bytes[at] ^= flip;
            refused += dissent_rig_reload(&rig, saved) != STATUS_OK;
            bytes[at] ^= flip;
        }
        free(rig.dissent);
    }
    assert_true(refused > 0);
}

static void the_largest_group_takes_under_a_mebibyte(void **state) {
    static uint8_t bytes[1 << 20];
    struct dissent_rig rig = dissent_rig_of(MEMBERS_MAX);
    (void)state;
    for (uint32_t asker = 0; asker < MEMBERS_MAX; asker++) dissent_rig_play(&rig, asker, 64, 1);
    const struct slice saved = dissent_rig_save(&rig, bytes, sizeof bytes);
    print_message("memory %zu bytes, snapshot %zu\n", dissent_bytes(), saved.bytes);
    assert_true(dissent_bytes() <= 1 << 20);
    assert_int_equal(dissent_rig_reload(&rig, saved), STATUS_OK);
    free(rig.dissent);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(weight_falls_from_seven_strikes_to_nothing_at_twelve_and_returns),
        cmocka_unit_test(one_alarm_takes_more_askers_than_may_lie),
        cmocka_unit_test(only_the_f_with_most_strikes_lose_weight),
        cmocka_unit_test(a_batch_keeps_its_first_slots_until_they_end_or_age),
        cmocka_unit_test(liars_cannot_pick_the_questions_that_get_slots),
        cmocka_unit_test(a_window_lapses_after_thirty_days_and_only_then_wants_a_block),
        cmocka_unit_test(strikes_stay_within_an_honest_count_and_snapshots_are_strict),
        cmocka_unit_test(the_largest_group_takes_under_a_mebibyte),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
