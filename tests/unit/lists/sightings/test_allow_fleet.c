/* What hosts and partners can get allowed, and for how long. */
#include "sightings/allow_fleet.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>

#include <cmocka.h>

enum { ALLOW_TEST_NOW_S = 1800000000 };

static bool allow_test_covers(struct own_allowlist *watch, const char *text, uint64_t now_s) {
    struct subject subject;
    subject_of(slice_of_text(text), &subject);
    return allowlist_covers(own_allowlist_look(watch, NULL, now_s), &subject);
}

static void a_partner_that_calls_from_everywhere_gets_a_few_addresses(void **state) {
    const struct allow_holder liar = allow_fleet_partner(1, "liar"), other = allow_fleet_partner(257, "other");
    struct own_allowlist watch = {0};
    struct filter filter = {0};
    uint64_t now_s = ALLOW_TEST_NOW_S;
    char address[32];
    (void)state;
    assert_false(allow_fleet_see(&watch, &filter, &liar, "10.0.0.1", now_s));
    assert_false(allow_fleet_see(&watch, &filter, &liar, "203.0.113.0/24", now_s));
    for (unsigned i = 0; i < 200; i++) {
        (void)snprintf(address, sizeof address, "::ffff:203.0.113.%u", i);
        assert_int_equal(allow_fleet_see(&watch, &filter, &liar, address, ++now_s), i < ALLOW_SEEN_MAX);
        assert_int_equal(allow_test_covers(&watch, address, now_s), i < ALLOW_SEEN_MAX);
    }
    assert_int_equal(watch.changes, ALLOW_SEEN_MAX);
    assert_true(allow_fleet_see(&watch, &filter, &other, "2001:db8::1", now_s));
    assert_false(allow_test_covers(&watch, "2001:db8::2", now_s));

    now_s += ALLOW_SEEN_IDLE_S;
    assert_false(allow_fleet_see(&watch, &filter, &liar, "203.0.113.0", now_s));
    assert_true(allow_fleet_see(&watch, &filter, &liar, "198.51.100.1", now_s));
    assert_true(allow_test_covers(&watch, "198.51.100.1", now_s) && allow_test_covers(&watch, "203.0.113.0", now_s));
    assert_false(allow_test_covers(&watch, "203.0.113.1", now_s));

    assert_true(allow_test_covers(&watch, "198.51.100.1", now_s + ALLOW_SEEN_LASTS_S - 1));
    assert_false(allow_test_covers(&watch, "198.51.100.1", now_s + ALLOW_SEEN_LASTS_S));
    assert_true(watch.is_empty);
    own_allowlist_free(&watch);
    filter_free(&filter);
}

/* Returns how many networks were taken of `count`, which begin at 11.`second`.0.0. */
static size_t allow_test_declare(struct allow_book *book, uint8_t host, unsigned second, size_t count,
                                 unsigned bits) {
    const struct allow_holder holder = {ALLOW_FROM_HOST, "web", {{host}}};
    struct filter filter = {0};
    char texts[40][32];
    const char *all[40];
    size_t taken = 0;
    for (size_t i = 0; i < count; i++) {
        (void)snprintf(texts[i], sizeof texts[i], "11.%u.%zu.0/%u", second, i, bits);
        all[i] = texts[i];
    }
    size_t first = allow_fleet_declare(book, &filter, &holder, &(struct allow_wish){all, count, .has_line = true},
                                       ALLOW_TEST_NOW_S);
    allow_fleet_trim_refusals(book, first, ALLOW_TEST_NOW_S);
    for (size_t i = first; i < book->count; i++) taken += book->at[i].covers.networks.count;
    assert_true(book->count - first - taken <= ALLOW_REFUSALS_KEPT);
    filter_free(&filter);
    return taken;
}

static void declarations_are_bounded_for_each_host_and_for_all(void **state) {
    struct allow_book book = {0};
    (void)state;
    assert_int_equal(allow_test_declare(&book, 0, 0, 1, 23), 0);
    assert_int_equal(allow_test_declare(&book, 0, 0, 40, 32), ALLOW_DECLARED_MAX);
    for (uint8_t host = 0; host < 20; host++)
        assert_int_equal(allow_test_declare(&book, host, host, 9, 24), host < 16 ? 4 : 0);
    assert_int_equal(allow_test_declare(&book, 20, 3, 2, 24), 2);
    assert_int_equal(allow_test_declare(&book, 0, 0, 0, 24), 0);
    assert_int_equal(allow_test_declare(&book, 19, 19, 9, 24), 4);
    allow_book_free(&book);
}

static void a_book_that_is_cut_off_or_changed_is_refused(void **state) {
    struct allow_book book = {0}, again;
    (void)state;
    assert_int_equal(allow_test_declare(&book, 7, 1, 2, 24), 2);
    struct text file = allow_book_encode(ALLOW_BOOK_DECLARED, &book);
    for (size_t at = 0; at < file.bytes; at++) {
        assert_int_not_equal(allow_book_decode(ALLOW_BOOK_DECLARED, slice_of(file.data, at), &again), STATUS_OK);
        file.data[at] ^= 1;
        assert_int_not_equal(allow_book_decode(ALLOW_BOOK_DECLARED, slice_of(file.data, file.bytes), &again),
                             STATUS_OK);
        file.data[at] ^= 1;
    }
    assert_int_not_equal(allow_book_decode(ALLOW_BOOK_ENTRIES, slice_of(file.data, file.bytes), &again), STATUS_OK);
    assert_int_equal(allow_book_decode(ALLOW_BOOK_DECLARED, slice_of(file.data, file.bytes), &again), STATUS_OK);
    assert_int_equal(again.count, 2);
    assert_string_equal(again.at[1].text, "11.1.1.0/24");
    text_free(&file);
    allow_book_free(&book);
    allow_book_free(&again);
}

/* The entries as "TEXT", with + for a session's, - for one that is removed, and ! for one that is refused. */
static void allow_test_wish(struct allow_book *book, struct allow_wish wish, uint64_t now_s, const char *expected) {
    struct filter filter = {0};
    char all[256] = "";
    (void)allow_fleet_declare(book, &filter, &(struct allow_holder){ALLOW_FROM_HOST, "web", {{1}}}, &wish, now_s);
    for (const struct allow_entry *entry = book->at; entry < book->at + book->count; entry++)
        (void)snprintf(all + strlen(all), sizeof all - strlen(all), "%s%s ", entry->text,
                       entry->trouble[0] != '\0'       ? "!"
                       : allow_entry_is_removed(entry) ? "-"
                       : entry->until_s != 0           ? "+"
                                                       : "");
    assert_string_equal(all, expected);
    filter_free(&filter);
}

static void a_host_changes_only_what_follows_it(void **state) {
    static const char *const texts[] = {"11.0.0.1", "11.0.0.2", "11.0.0.3"};
    struct allow_book book = {0};
    uint64_t now_s = ALLOW_TEST_NOW_S;
    (void)state;
    allow_test_wish(&book, (struct allow_wish){texts, 2, .sessions = 0}, now_s, "11.0.0.1 11.0.0.2 ");
    book.at[0].tried_s = book.at[1].tried_s = 0; /* as release 0.4 has stored them */
    allow_test_wish(&book, (struct allow_wish){texts + 1, 2, .sessions = 1}, now_s, "11.0.0.1 11.0.0.2 11.0.0.3+ ");
    allowlist_free(&book.at[1].covers);
    allow_test_wish(&book, (struct allow_wish){texts + 1, 1, .has_line = true}, now_s,
                    "11.0.0.1 11.0.0.2- 11.0.0.3+ ");
    allow_test_wish(&book, (struct allow_wish){texts, 1, .sessions = 1}, now_s, "11.0.0.1 11.0.0.3+ ");
    allow_test_wish(&book, (struct allow_wish){texts + 1, 1, .sessions = 0}, now_s + ALLOW_DECLARED_LASTS_S,
                    "11.0.0.1 11.0.0.2 ");
    allow_book_free(&book);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_partner_that_calls_from_everywhere_gets_a_few_addresses),
        cmocka_unit_test(declarations_are_bounded_for_each_host_and_for_all),
        cmocka_unit_test(a_host_changes_only_what_follows_it),
        cmocka_unit_test(a_book_that_is_cut_off_or_changed_is_refused),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
