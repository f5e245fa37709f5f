/* The formula, over lists that are tables. tests/cluster/test_blocking.py compares it with a real follower. */
#include "sightings/blocking.h"

#include "../../engine/crypto/seeded.h"

static const struct {
    enum blocking_list list;
    const char *subject;
    bool is_free, lists_below;
} formula_entries[] = {
    {BLOCKING_GROUP, "198.51.100.0/24", false, false},
    {BLOCKING_GROUP, "198.51.100.0/28", true, false},
    {BLOCKING_OWN, "198.51.100.7", false, false},
    {BLOCKING_OWN, "2001:db8:7::/64", false, false},
    {BLOCKING_GROUP, "bad.example.com", false, false},
    {BLOCKING_GROUP, "wide.example.com", true, true},
    {BLOCKING_GROUP, "co.uk", false, true},
    {BLOCKING_GROUP, "10.1.0.0/16", false, false},
};

static bool formula_entry(void *context, enum blocking_list list, struct slice subject,
                          struct list_entry *ret_entry) {
    (void)context;
    for (size_t i = 0; i < sizeof formula_entries / sizeof *formula_entries; i++) {
        if (formula_entries[i].list != list || !slice_equal(subject, slice_of_text(formula_entries[i].subject)))
            continue;
        *ret_entry = (struct list_entry){.subject = subject,
                                         .is_free = formula_entries[i].is_free,
                                         .below = {formula_entries[i].lists_below, LIST_LISTED, 1, 1}};
        return true;
    }
    return false;
}

static enum blocking_sparer formula_spare(void *context, const struct subject *subject,
                                          struct blocking_sparing *ret_reason) {
    (void)context;
    (void)ret_reason;
    return strcmp(subject->text, "198.51.100.200") == 0 ? SPARED_BY_ALLOW : SPARED_BY_NOTHING;
}

/* More than are named, in no order. */
static void formula_bans(void *context, struct slice subject, struct blocking *blocking) {
    (void)context;
    for (uint64_t i = 0; i < 40 && slice_equal(subject, slice_of_text("2001:db8:7::/64")); i++)
        blocking_add_ban(blocking, &(struct blocking_ban){.since_us = 1 + i * 7 % 40});
}

static struct blocking formula_explain(const char *text, bool has_covers) {
    struct filter filter = {0};
    const struct blocking_view view = {.filter = &filter,
                                       .has_covers = {has_covers, has_covers},
                                       .entry = formula_entry,
                                       .spare = formula_spare,
                                       .bans = formula_bans};
    struct subject subject;
    struct blocking blocking;
    subject_of(slice_of_text(text), &subject);
    blocking_explain(&view, &subject, &blocking);
    filter_free(&filter);
    return blocking;
}

static void each_list_goes_by_its_nearest_entry(void **state) {
    static const struct {
        const char *subject;
        bool has_covers, is_blocked;
        const char *own, *group;
    } rows[] = {
        {"198.51.100.99", true, true, "", "198.51.100.0/24"},
        {"198.51.100.8", true, false, "", ""},
        {"198.51.100.8", false, true, "", "198.51.100.0/24"},
        {"198.51.100.7", true, true, "198.51.100.7", ""},
        {"198.51.100.200", true, false, "", "198.51.100.0/24"},
        {"2001:db8:7::beef", true, true, "2001:db8:7::/64", ""},
        {"2001:db8:7:1::beef", true, false, "", ""},
        {"10.1.2.3", true, false, "", ""},
        {"a.bad.example.com", true, false, "", ""},
        {"https://bad.example.com/x", true, true, "", "bad.example.com"},
        {"wide.example.com", true, false, "", ""},
        {"a.b.wide.example.com", true, true, "", "wide.example.com"},
        {"a.b.wide.example.com", false, false, "", ""},
        {"shop.co.uk", true, false, "", ""},
    };
    (void)state;
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
        const struct blocking blocking = formula_explain(rows[i].subject, rows[i].has_covers);
        if (blocking.is_blocked != rows[i].is_blocked ||
            strcmp(blocking.lists[BLOCKING_OWN].entry, rows[i].own) != 0 ||
            strcmp(blocking.lists[BLOCKING_GROUP].entry, rows[i].group) != 0)
            fail_msg("row %zu: %s", i, rows[i].subject);
    }
}

static void the_newest_bans_of_a_cover_are_named(void **state) {
    const struct blocking blocking = formula_explain("2001:db8:7::beef", true);
    (void)state;
    assert_int_equal(blocking.bans_count, 40);
    for (uint64_t i = 0; i < BLOCKING_BANS_MAX; i++) assert_int_equal(blocking.bans[i].since_us, 40 - i);
    assert_int_equal(blocking.remedy, REMEDY_UNBAN);
    assert_int_equal(formula_explain("198.51.100.99", true).remedy, REMEDY_UNBLOCK);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(each_list_goes_by_its_nearest_entry),
        cmocka_unit_test(the_newest_bans_of_a_cover_are_named),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
