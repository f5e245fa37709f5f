/* What a cluster is too slow to show of an own list: a reader beside changes, the journal's bound, and the moment of an end. */
#include <stdio.h>

#include "../../engine/crypto/seeded.h"
#include "sightings/own_list.h"
#include "wire/lists/delta.h"

enum { OWN_TEST_SUBJECTS = 300 };

struct own_test_world {
    struct own_list *list;
    uint64_t ends_us[OWN_TEST_SUBJECTS];
};

static size_t own_test_number(struct slice subject) {
    return (size_t)(subject.data[0] - '0') * 100 + (size_t)(subject.data[1] - '0') * 10 +
           (size_t)(subject.data[2] - '0');
}

static void own_test_read(void *context, struct own_list *list, struct slice subject) {
    static const int64_t ratios[] = {INT64_C(3000000000)};
    const struct own_test_world *world = context;
    own_list_hear(list, &(struct own_report){1, REACH_ITSELF, world->ends_us[own_test_number(subject)], ratios});
}

static void own_test_open(struct own_test_world *world) {
    struct record_topic topic = {.witnesses = 3};
    topic_terms_threats(&topic.terms);
    topic.terms.list.witnesses = 3;
    *world = (struct own_test_world){.list = own_list_new(1000)};
    own_list_set_terms(world->list, &topic);
}

/* The subjects are long, to fill the journal. */
static uint64_t own_test_set(struct own_test_world *world, size_t number, uint64_t end_us) {
    char subject[SUBJECT_BYTES_MAX];
    (void)snprintf(subject, sizeof subject, "%03zu %0380d", number, 0);
    world->ends_us[number] = end_us;
    own_list_touch(world->list, slice_of_text(subject));
    return own_list_work(world->list, 10, UINT32_MAX, own_test_read, world);
}

static void own_test_apply(struct slice lines, bool listed[OWN_TEST_SUBJECTS]) {
    for (struct delta_change change; lines.bytes > 0; listed[own_test_number(change.subject)] = change.text.bytes > 0)
        assert_int_equal(delta_next_change(&lines, &change), STATUS_OK);
}

static void the_changes_make_up_for_a_slow_reader(void **state) {
    struct prng prng = seeded_prng();
    struct own_test_world world;
    (void)state;
    own_test_open(&world);
    for (size_t round = 0; round < 100; round++) {
        bool listed[OWN_TEST_SUBJECTS] = {false};
        uint64_t from = own_list_position(world.list);
        struct own_cursor cursor = {0};
        struct text text = {0};
        struct slice lines;
        do {
            (void)own_test_set(&world, (size_t)prng_below(&prng, OWN_TEST_SUBJECTS), 100);
            (void)own_test_set(&world, (size_t)prng_below(&prng, OWN_TEST_SUBJECTS), 100);
            if (cursor.bytes > 0)
                (void)own_test_set(&world, own_test_number(slice_of(cursor.subject, 3)), 100 * prng_below(&prng, 2));
        } while (!own_list_put(world.list, &cursor, 3, &text));
        own_test_apply(slice_of(text.data, text.bytes), listed);
        assert_true(own_list_changes(world.list, from, own_list_position(world.list), &lines));
        own_test_apply(lines, listed);
        for (size_t i = 0; i < OWN_TEST_SUBJECTS; i++) assert_int_equal(listed[i], world.ends_us[i] > 0);
        text_free(&text);
    }
    own_list_free(world.list);
}

static void the_journal_forgets_its_older_half(void **state) {
    struct own_test_world world;
    struct slice lines;
    uint64_t kept = 0;
    (void)state;
    own_test_open(&world);
    for (size_t i = 0; own_list_position(world.list) < 1000 + OWN_JOURNAL_BYTES_MAX + 1000; i++) {
        (void)own_test_set(&world, 0, i % 2 * 100);
        if (own_list_position(world.list) < OWN_JOURNAL_BYTES_MAX / 4 * 3) kept = own_list_position(world.list);
    }
    uint64_t end = own_list_position(world.list);
    assert_false(own_list_changes(world.list, 1000, end, &lines));
    assert_false(own_list_changes(world.list, kept + 1, end, &lines));
    assert_false(own_list_changes(world.list, end + 1, end + 1, &lines));
    assert_true(own_list_changes(world.list, kept, end, &lines));
    own_test_apply(lines, (bool[OWN_TEST_SUBJECTS]){false});
    own_list_free(world.list);
}

static void a_large_journal_forgets_what_is_older_than_a_day(void **state) {
    struct own_test_world world;
    struct slice lines;
    (void)state;
    own_test_open(&world);
    for (uint64_t day = 1; day <= 3; day++) {
        uint64_t morning = own_list_position(world.list);
        for (size_t i = 1; i <= 1000; i++) (void)own_test_set(&world, 0, i % 2 * 100);
        (void)own_list_work(world.list, day * 86400 * 1000000, 1, own_test_read, &world);
        assert_int_equal(own_list_changes(world.list, 1000, morning, &lines), day == 1);
        assert_true(own_list_changes(world.list, morning, own_list_position(world.list), &lines));
        own_test_apply(lines, (bool[OWN_TEST_SUBJECTS]){false});
    }
    own_list_free(world.list);
}

static void a_report_ends_at_its_time(void **state) {
    struct own_test_world world;
    (void)state;
    own_test_open(&world);
    assert_int_equal(own_test_set(&world, 1, 70), 70);
    assert_int_equal(own_test_set(&world, 2, 50), 50);
    uint64_t position = own_list_position(world.list);
    assert_int_equal(own_list_work(world.list, 49, 1, own_test_read, &world), 50);
    assert_int_equal(own_list_position(world.list), position);
    assert_int_equal(own_list_work(world.list, 50, 1, own_test_read, &world), 70);
    assert_true(own_list_position(world.list) > position);
    assert_int_equal(own_list_work(world.list, 70, 1, own_test_read, &world), UINT64_MAX);
    own_list_free(world.list);
}

/* Its subjects are addresses and networks. Those with a slash are there while `has_covers` says so. */
static void own_test_read_covered(void *context, struct own_list *list, struct slice subject) {
    static const int64_t ratios[] = {INT64_C(3000000000)};
    if (*(const bool *)context || memchr(subject.data, '/', subject.bytes) == NULL)
        own_list_hear(list, &(struct own_report){1, REACH_ITSELF, 1000, ratios});
}

static void a_flickering_network_holds_up_no_other_ban(void **state) {
    enum { INSIDE = 250, PORTION = 16, PASS_TURNS = INSIDE / PORTION + 2 };
    struct record_topic topic = {.witnesses = 1};
    struct own_list *list = own_list_new(1);
    bool has_cover = false;
    char subject[32];
    (void)state;
    topic_terms_threats(&topic.terms);
    own_list_set_terms(list, &topic);
    assert_true(record_topic_has_covers(&topic));
    for (int i = 0; i < INSIDE; i++) {
        (void)snprintf(subject, sizeof subject, "198.51.100.%d", i);
        own_list_touch(list, slice_of_text(subject));
    }
    (void)own_list_work(list, 10, UINT32_MAX, own_test_read_covered, &has_cover);
    uint64_t from = own_list_position(list), shown = from;
    for (int turn = 0; turn < 2 * PASS_TURNS + 1; turn++) {
        has_cover = !has_cover;
        own_list_touch(list, slice_of_text("198.51.100.0/24"));
        if (turn == 1) {
            assert_true(own_list_is_in_pass(list));
            own_list_touch(list, slice_of_text("203.0.113.9"));
        }
        (void)own_list_work(list, 10, PORTION, own_test_read_covered, &has_cover);
        if (!own_list_is_in_pass(list)) shown = own_list_position(list);
    }
    struct slice lines;
    assert_true(own_list_changes(list, from, shown, &lines));
    assert_non_null(memmem(lines.data, lines.bytes, "203.0.113.9", strlen("203.0.113.9")));
    own_list_free(list);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(the_changes_make_up_for_a_slow_reader),
        cmocka_unit_test(the_journal_forgets_its_older_half),
        cmocka_unit_test(a_large_journal_forgets_what_is_older_than_a_day),
        cmocka_unit_test(a_report_ends_at_its_time),
        cmocka_unit_test(a_flickering_network_holds_up_no_other_ban),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
