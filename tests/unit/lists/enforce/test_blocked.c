/* Pieces, change by change, beside the file that publish/blocklist.c writes from scratch. */
#include "crowd.h"

static void blocked_test_apply(struct prefixes *held, struct blocked_changes changes) {
    for (size_t i = 0; i < changes.count; i++) {
        const struct blocked_change *change = &changes.at[i];
        assert_true(i == 0 || changes.at[i - 1].step <= change->step);
        assert_true(crowd_remove(held, &change->piece) == (change->step < 0));
        for (size_t j = 0; change->step > 0 && !prefix_is_address(&change->piece) && j < held->count; j++)
            if (!prefix_is_address(&held->at[j]))
                assert_false(prefix_contains(&held->at[j], &change->piece) ||
                             prefix_contains(&change->piece, &held->at[j]));
        if (change->step > 0) prefixes_add(held, change->piece);
    }
    free(changes.at);
}

static void blocked_test_find(struct crowded *crowd, const struct blocked *blocked, const struct prefixes *held) {
    struct prefix wanted = crowd_prefix(crowd), found, widest = {.bits = UINT8_MAX};
    for (size_t i = 0; i < held->count; i++)
        if (prefix_contains(&held->at[i], &wanted) && held->at[i].bits < widest.bits) widest = held->at[i];
    assert_true(blocked_find(blocked, &wanted, &found) == (widest.bits != UINT8_MAX));
    if (widest.bits != UINT8_MAX) assert_int_equal(prefix_compare(&found, &widest), 0);
}

static void changes_lead_to_what_a_file_would_block(void **state) {
    static struct crowded crowd;
    struct blocked blocked;
    struct prefixes held = {0};
    (void)state;
    blocked_init(&blocked);
    crowd = (struct crowded){.prng = seeded_prng(), .outlet = &blocked.outlet};
    crowd_begin(&crowd);
    for (size_t round = 0; round < 3000; round++) {
        crowd_step(&crowd, 2U << (round / 200 % 5));
        blocked_commit(&blocked);
        while (prng_chance(&crowd.prng, 1, 2)) blocked_test_apply(&held, blocked_take_portion(&blocked, 2));
        if (prng_chance(&crowd.prng, 1, 4)) continue;
        blocked_test_apply(&held, blocked_take(&blocked));
        crowd_assert_blocks(&crowd, &held);
        blocked_test_find(&crowd, &blocked, &held);
        if (prng_chance(&crowd.prng, 3, 4)) continue;
        blocked_restate(&blocked);
        for (size_t i = 0; i < held.count; i++) blocked_assume(&blocked, held.at[i]);
        struct blocked_changes none = blocked_take(&blocked);
        assert_int_equal(none.count, 0);
        free(none.at);
    }
    free(held.at);
    allowlist_free(&crowd.allowed);
    blocked_free(&blocked);
}

/* Returns how many notes it took, which counts the steps of the walk. */
static size_t blocked_test_put(struct blocked *blocked, const char *subject, bool is_free, size_t changes_count) {
    blocked->outlet.put(&blocked->outlet,
                        &(struct list_entry){.subject = slice_of_text(subject), .is_free = is_free});
    size_t notes = blocked->changes.count;
    blocked_commit(blocked);
    struct blocked_changes changes = blocked_take(blocked);
    assert_int_equal(changes.count, changes_count);
    free(changes.at);
    return notes;
}

static void a_ban_overtakes_networks_and_a_hole_is_cut_in_one_step(void **state) {
    static const char *const subjects[] = {"11.0.0.0/24", "11.0.2.0/24", "12.0.0.1", "13.0.0.0/24", "14.0.0.1"};
    static const size_t counts[] = {2, 1, 9, 1, 0};
    struct blocked blocked;
    (void)state;
    blocked_init(&blocked);
    blocked.outlet.begin(&blocked.outlet, &(struct blocklist_choice){.has_covers = true}, NULL);
    (void)blocked_test_put(&blocked, "12.0.0.0/24", false, 1);
    for (size_t i = 0; i < 5; i++)
        blocked.outlet.put(&blocked.outlet,
                           &(struct list_entry){.subject = slice_of_text(subjects[i]), .is_free = i == 2});
    blocked_commit(&blocked);
    for (size_t i = 0; i < 5; i++) {
        struct blocked_changes portion = blocked_take_portion(&blocked, 1);
        assert_int_equal(portion.count, counts[i]);
        free(portion.at);
    }
    blocked_free(&blocked);
}

static void a_change_looks_only_at_its_neighbours(void **state) {
    struct blocked blocked;
    char text[PREFIX_TEXT_BYTES];
    (void)state;
    blocked_init(&blocked);
    blocked.outlet.begin(&blocked.outlet, &(struct blocklist_choice){.has_covers = true}, NULL);
    for (unsigned i = 1; i <= 8000; i++) {
        (void)snprintf(text, sizeof text, i % 2 == 0 ? "2001:db8:%x::/64" : "11.0.%u.%u", i % 2 == 0 ? i : i >> 8,
                       i & 255);
        blocked.outlet.put(&blocked.outlet, &(struct list_entry){.subject = slice_of_text(text)});
    }
    (void)blocked_test_put(&blocked, "192.0.2.1", false, 8001);
    assert_in_range(blocked_test_put(&blocked, "2001:db8:3::/64", false, 1), 1, 8);
    assert_in_range(blocked_test_put(&blocked, "2001:db8::/32", true, 0), 0, 8);
    assert_in_range(blocked_test_put(&blocked, "11.0.0.0/16", false, 1), 1, 8);
    assert_in_range(blocked_test_put(&blocked, "11.0.200.0", true, 17), 17, 24);
    (void)blocked_test_put(&blocked, "2001:db8::/32", false, 4002);
    assert_in_range(blocked_test_put(&blocked, "2001:db8::/33", false, 0), 0, 8);
    blocked_free(&blocked);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(changes_lead_to_what_a_file_would_block),
        cmocka_unit_test(a_change_looks_only_at_its_neighbours),
        cmocka_unit_test(a_ban_overtakes_networks_and_a_hole_is_cut_in_one_step),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
