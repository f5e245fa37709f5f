/* Members that upload many reports at a time: one upload is one event for the detectors of timing and omission. */
#include "crowd.h"

#include "base/rules.h"
#include "standing/standing.h"

enum { MEMBERS = 7, RULES_BEFORE = RULES_BATCH_TIMING - 1, NOBODY = MEMBERS, SAVED_BYTES_MAX = 1 << 16 };

struct uploading {
    struct standing *standing;
    struct test_crowd *crowd;
    uint64_t height;
};

static struct standing *uploads_test_standing(uint32_t rules) {
    struct standing *standing = standing_init(calloc(1, standing_bytes(MEMBERS)), standing_bytes(MEMBERS), MEMBERS);
    standing_begin_epoch(standing, rules);
    return standing;
}

static struct uploading uploads_test_begin(uint32_t rules) {
    return (struct uploading){uploads_test_standing(rules), crowd_new(MEMBERS, 2, SPREAD, 61), 0};
}

static void uploads_test_end(struct uploading *group) {
    free(group->standing);
    free(group->crowd);
}

/* The members' batches are in as many blocks as there are members. `late` misses them all, and the first `together` members
 * upload at one moment. */
static void uploads_test_round(struct uploading *group, uint32_t reports, uint32_t late, uint32_t together) {
    struct test_crowd *crowd = group->crowd;
    struct standing_alarm alarm;
    for (uint32_t i = 0; i < MEMBERS; i++) {
        crowd->offset[i] = i > 0 && i < together ? crowd->offset[0] : (int32_t)prng_below(&crowd->prng, STANDING_ONE);
        crowd->absent[i] = i == late;
    }
    crowd->sealed.missed[0] = late == NOBODY ? 0 : UINT64_C(1) << late;
    crowd->sealed.opened_us = group->height + 1;
    crowd->sealed.latest_us = group->height += MEMBERS;
    for (uint32_t r = 0; r < reports; r++) {
        (void)crowd_honest(crowd);
        standing_on_panel(group->standing, crowd_speak(crowd));
    }
    standing_end_block(group->standing, group->height, false);
    while (standing_take_alarm(group->standing, &alarm)) continue;
}

static struct standing_member uploads_test_member(const struct uploading *group, uint32_t member) {
    struct standing_member found;
    standing_member(group->standing, member, &found);
    return found;
}

static uint32_t uploads_test_highest(const struct uploading *group, enum detector detector) {
    uint32_t most = 0;
    for (uint32_t i = 0; i < MEMBERS; i++) {
        uint32_t ratio = uploads_test_member(group, i).ratios[detector];
        if (ratio > most) most = ratio;
    }
    return most;
}

static void honest_uploads_then_no_alarm_even_if_some_are_late(void **state) {
    (void)state;
    struct uploading group = uploads_test_begin(RULES_BATCH_TIMING);
    for (uint32_t round = 0; round < 400; round++) {
        uploads_test_round(&group, 200, round % 10 == 3 ? 2 : NOBODY, 0);
        for (uint32_t i = 0; i < MEMBERS; i++) assert_false(uploads_test_member(&group, i).alarmed);
        assert_true(uploads_test_highest(&group, DETECTOR_TIMING) < STANDING_ONE / 5);
        assert_true(uploads_test_highest(&group, DETECTOR_OMISSION) < STANDING_ONE / 5);
    }
    uploads_test_end(&group);
}

static void older_rules_then_alarms_that_the_move_clears(void **state) {
    (void)state;
    struct uploading group = uploads_test_begin(RULES_BEFORE);
    for (uint32_t round = 0; round < 8 || uploads_test_highest(&group, DETECTOR_TIMING) < STANDING_ONE; round++) {
        assert_true(round < 1000); /* the false alarm comes by chance */
        uploads_test_round(&group, 200, 2, 0);
    }
    assert_true(uploads_test_highest(&group, DETECTOR_OMISSION) >= STANDING_ONE);
    standing_begin_epoch(group.standing, RULES_BATCH_TIMING);
    for (uint32_t round = 0; round < 70; round++) {
        for (uint32_t i = 0; i < MEMBERS; i++) assert_false(uploads_test_member(&group, i).alarmed);
        assert_int_equal(uploads_test_highest(&group, DETECTOR_TIMING), 0);
        uploads_test_round(&group, 2, NOBODY, 0);
    }
    uploads_test_end(&group);
}

static void uploads_at_one_moment_or_always_late_then_alarmed(void **state) {
    (void)state;
    struct uploading group = uploads_test_begin(RULES_BATCH_TIMING);
    for (uint32_t round = 0; round < 2000; round++) uploads_test_round(&group, 3, NOBODY, 2);
    for (uint32_t round = 0; round < 11; round++) uploads_test_round(&group, 3, 6, 2);
    standing_begin_epoch(group.standing, RULES_BATCH_TIMING); /* a further epoch clears nothing */
    for (uint32_t i = 0; i < MEMBERS; i++) {
        assert_int_equal(uploads_test_member(&group, i).ratios[DETECTOR_TIMING] >= STANDING_ONE, i < 2);
        assert_int_equal(uploads_test_member(&group, i).ratios[DETECTOR_OMISSION] >= STANDING_ONE, i == 6);
    }
    uploads_test_end(&group);
}

static void uploads_test_append(void *context, struct slice piece) { writer_put(context, piece.data, piece.bytes); }

static void saved_within_an_upload_then_the_rest_is_not_counted(void **state) {
    (void)state;
    static uint8_t bytes[SAVED_BYTES_MAX];
    struct uploading group = uploads_test_begin(RULES_BATCH_TIMING);
    struct writer writer = writer_of(bytes, sizeof bytes);
    struct outlet outlet;
    uint8_t piece[100];
    uploads_test_round(&group, 1, 2, 0);
    uint32_t once = uploads_test_highest(&group, DETECTOR_OMISSION);
    outlet_open(&outlet, piece, sizeof piece, uploads_test_append, &writer);
    standing_save(group.standing, &outlet);
    outlet_close(&outlet);
    free(group.standing);
    group.standing = uploads_test_standing(RULES_BATCH_TIMING);
    struct reader reader = reader_of(writer_slice(&writer));
    assert_int_equal(standing_load(group.standing, &reader, group.height, false, &(struct member_set){{0}}),
                     STATUS_OK);
    assert_int_equal(reader_end(&reader), STATUS_OK);
    standing_on_panel(group.standing, &group.crowd->sealed);
    standing_end_block(group.standing, group.height + 1, false);
    assert_true(once > 0 && uploads_test_highest(&group, DETECTOR_OMISSION) == once);
    uploads_test_end(&group);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(honest_uploads_then_no_alarm_even_if_some_are_late),
        cmocka_unit_test(older_rules_then_alarms_that_the_move_clears),
        cmocka_unit_test(uploads_at_one_moment_or_always_late_then_alarmed),
        cmocka_unit_test(saved_within_an_upload_then_the_rest_is_not_counted),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
