/* The catalog against a naive filter and sort, page by page. */
#include "index/catalog.h"

#include <inttypes.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

#include <cmocka.h>

#include "base/prng.h"

enum { QUESTIONS = 300 };

static struct prng catalog_test_prng(void) {
    const char *given = getenv("SEED");
    uint64_t seed = given != NULL ? strtoull(given, NULL, 10) : 1;
    print_message("SEED=%" PRIu64 "\n", seed);
    return prng_seeded(seed);
}

static void catalog_test_select(struct catalog *catalog, const struct catalog_query *query, const struct cursor *from,
                                uint32_t limit, struct catalog_page *ret_page) {
    catalog_search_begin(catalog, query, from);
    while (!catalog_search_step(catalog, 50)) continue;
    catalog_search_end(catalog, limit, ret_page);
}

static struct record_belief catalog_test_belief_of(const char *title) {
    return (struct record_belief){.title = slice_of_text(title),
                                  .hypotheses_count = 2,
                                  .hypotheses = {slice_of_text("yes"), slice_of_text("no")}};
}

static struct record_belief drawn_belief(struct prng *prng, uint32_t index) {
    static const char *const titles[] = {"red", "green", "blue", "dark red", "yellow"};
    struct record_belief belief = catalog_test_belief_of(titles[index % 5]);
    belief.status = (enum question_status)prng_below(prng, 3);
    belief.top = (uint32_t)prng_below(prng, 2);
    belief.log_odds[1 - belief.top] = -prng_between(prng, 0, 20) * 100 * QUANTA_PER_NAT;
    belief.height = prng_below(prng, 30);
    belief.flip_margin = (uint32_t)prng_below(prng, 4);
    return belief;
}

/* Whether a question is listed before an older one. */
static bool goes_before(const struct record_belief *newer, const struct record_belief *older,
                        enum catalog_order order) {
    int64_t surer = older->log_odds[1 - older->top] - newer->log_odds[1 - newer->top];
    switch (order) {
    case CATALOG_OLDEST: return false;
    case CATALOG_CHANGED: return newer->height >= older->height;
    case CATALOG_SUREST: return surer >= 0;
    case CATALOG_UNSUREST: return surer <= 0;
    case CATALOG_MARGIN: return newer->flip_margin >= older->flip_margin;
    case CATALOG_TITLE: return newer->title.data[0] <= older->title.data[0];
    default: return true;
    }
}

static uint32_t naive_list(const struct record_belief *beliefs, const struct catalog_query *query,
                           uint32_t *ret_list) {
    uint32_t count = 0;
    for (uint32_t i = 0; i < QUESTIONS; i++) {
        if ((query->has_status && beliefs[i].status != query->status) || (query->is_own && i % 2 != 0)) continue;
        if (query->text != NULL && i % 5 != 0 && i % 5 != 3) continue;
        if (query->outcome != NULL && (beliefs[i].status != QUESTION_DECIDED || beliefs[i].top != 1)) continue;
        uint32_t at = count++;
        for (; at > 0 && goes_before(&beliefs[i], &beliefs[ret_list[at - 1]], query->order); at--)
            ret_list[at] = ret_list[at - 1];
        ret_list[at] = i;
    }
    return count;
}

static struct catalog_query catalog_test_query(struct prng *prng) {
    struct catalog_query query = {.order = (enum catalog_order)prng_below(prng, CATALOG_ORDERS)};
    query.text = prng_chance(prng, 1, 3) ? "RED" : NULL;
    query.outcome = prng_chance(prng, 1, 4) ? "no" : NULL;
    query.is_own = prng_chance(prng, 1, 3);
    query.has_status = prng_chance(prng, 1, 3);
    query.status = (enum question_status)prng_below(prng, 3);
    return query;
}

static void expect_pages(struct catalog *catalog, const struct record_belief *beliefs, struct prng *prng) {
    struct catalog_query query = catalog_test_query(prng);
    struct catalog_page page = {.has_next = true};
    uint32_t expected[QUESTIONS], seen = 0;
    uint32_t count = naive_list(beliefs, &query, expected);
    for (; page.has_next; seen += page.count) {
        struct cursor from = prng_chance(prng, 1, 2) ? page.next : (struct cursor){.major = seen};
        uint32_t limit = (uint32_t)prng_between(prng, 1, 60);
        catalog_test_select(catalog, &query, &from, limit, &page);
        assert_int_equal(page.matched, count);
        assert_int_equal(page.count, limit < count - seen ? limit : count - seen);
        assert_memory_equal(page.questions, expected + seen, page.count * sizeof *expected);
    }
    assert_int_equal(seen, count);
    query.has_status = true;
    assert_int_equal(page.by_status[query.status], naive_list(beliefs, &query, expected));
}

static void catalog_test_change(struct catalog *catalog, struct record_belief *beliefs, uint32_t i,
                                struct prng *prng) {
    beliefs[i] = drawn_belief(prng, i);
    catalog_note(catalog, i, &beliefs[i], i % 2 == 0);
}

static void any_query_then_the_pages_of_a_naive_sort(void **state) {
    static struct record_belief beliefs[QUESTIONS];
    struct prng prng = catalog_test_prng();
    struct catalog catalog = {0};
    (void)state;
    for (uint32_t step = 0; step < 3 * QUESTIONS; step++) {
        catalog_test_change(&catalog, beliefs, step % QUESTIONS, &prng);
        if (step >= QUESTIONS) expect_pages(&catalog, beliefs, &prng);
    }
    catalog_free(&catalog);
}

/* A search that is never interrupted is the reference; the test above checks that one. */
static void catalog_test_interrupt(struct catalog *catalog, struct record_belief *beliefs, struct prng *prng) {
    struct catalog_query query = catalog_test_query(prng);
    struct cursor from = {.major = prng_below(prng, 1u << prng_below(prng, 9))};
    struct catalog_page page, expected;
    catalog_test_select(catalog, &query, &from, 1, &page);
    if (prng_chance(prng, 1, 2)) from = page.next;
    catalog_search_begin(catalog, &query, &from);
    while (!catalog_search_step(catalog, 1 + prng_below(prng, 40))) {
        catalog_test_change(catalog, beliefs, (uint32_t)prng_below(prng, catalog->count), prng);
        if (catalog->count < QUESTIONS) catalog_test_change(catalog, beliefs, catalog->count, prng);
    }
    catalog_search_end(catalog, 30, &page);
    catalog_test_select(catalog, &query, &from, 30, &expected);
    assert_memory_equal(&page, &expected, offsetof(struct catalog_page, has_next));
    assert_int_equal(page.has_next, expected.has_next);
    assert_memory_equal(&page.next, &expected.next, sizeof page.next);
}

static void rows_change_during_a_search_then_the_page_is_current(void **state) {
    static struct record_belief beliefs[QUESTIONS];
    struct prng prng = catalog_test_prng();
    (void)state;
    for (int round = 0; round < 2000; round++) {
        struct catalog catalog = {0};
        uint32_t count = (uint32_t)prng_between(&prng, 1, QUESTIONS);
        for (uint32_t i = 0; i < count; i++) catalog_test_change(&catalog, beliefs, i, &prng);
        catalog_search_begin(&catalog, &(struct catalog_query){0}, &(struct cursor){.major = 5});
        (void)catalog_search_step(&catalog, 100); /* abandoned */
        catalog_test_interrupt(&catalog, beliefs, &prng);
        catalog_free(&catalog);
    }
}

static void many_questions_then_no_step_exceeds_its_work(void **state) {
    enum { DEPTH = 14, WORK = 500 };
    struct prng prng = catalog_test_prng();
    struct catalog catalog = {0};
    const struct catalog_search *search = &catalog.search;
    (void)state;
    for (uint32_t i = 0; i < 1u << DEPTH; i++) {
        struct record_belief belief = drawn_belief(&prng, i);
        catalog_note(&catalog, i, &belief, i % 2 == 0);
    }
    for (int round = 0; round < 60; round++) {
        struct catalog_query query = catalog_test_query(&prng);
        catalog_search_begin(&catalog, &query, &(struct cursor){.major = prng_below(&prng, catalog.count)});
        for (bool is_done = false; !is_done;) {
            uint64_t comparisons = catalog.ranking.comparisons, unvisited = search->high - search->low;
            is_done = catalog_search_step(&catalog, WORK);
            uint64_t visits = unvisited - (search->high - search->low);
            assert_in_range(visits + catalog.ranking.comparisons - comparisons, 0, WORK + 3 * DEPTH);
        }
    }
    catalog_free(&catalog);
}

static void verdicts_above_a_height_then_those_of_a_plain_scan(void **state) {
    enum { ROWS = 3000, VERDICTS = 40 };
    struct prng prng = catalog_test_prng();
    struct record_belief belief = catalog_test_belief_of("red");
    struct catalog catalog = {0};
    (void)state;
    for (uint32_t i = 0; i < ROWS; i++) catalog_note(&catalog, i, &belief, false);
    for (belief.verdict_height = 1; belief.verdict_height <= VERDICTS; belief.verdict_height++)
        catalog_note(&catalog, (uint32_t)prng_below(&prng, ROWS), &belief, false);
    for (uint64_t height = 0; height <= VERDICTS; height++) {
        for (uint32_t i = ROWS, expected = ROWS; i-- > 0;) {
            if (catalog.rows[i].verdict_height > height) expected = i;
            assert_int_equal(catalog_next_verdict(&catalog, i, height), expected);
        }
    }
    /* With nothing new, no row is read. */
    struct catalog without_rows = {.verdict_heights = catalog.verdict_heights, .count = ROWS};
    assert_int_equal(catalog_next_verdict(&without_rows, 0, VERDICTS), ROWS);
    catalog_free(&catalog);
}

static void text_in_another_case_or_form_then_found(void **state) {
    static const char *const rows[][2] = {
        {"Straße", "STRASSE"}, {"Москва", "мОСК"}, {"ΟΔΟΣ", "οδος"}, {"Café", "CAFE\xcc\x81"}, {"東京都", "京"}};
    struct catalog catalog = {0};
    struct catalog_page page;
    (void)state;
    for (uint32_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
        struct record_belief belief = catalog_test_belief_of(rows[i][0]);
        catalog_note(&catalog, i, &belief, false);
        catalog_test_select(&catalog, &(struct catalog_query){.text = rows[i][1]}, &(struct cursor){0}, 10, &page);
        assert_int_equal(page.count, 1);
        assert_int_equal(page.questions[0], i);
    }
    catalog_free(&catalog);
}

/* Two of three questions leave while the pages are read, some in the middle of a search. */
static void pages_skip_no_question_while_others_are_forgotten(void **state) {
    (void)state;
    enum { COUNT = 1800 };
    struct prng prng = catalog_test_prng();
    for (enum catalog_order order = 0; order < CATALOG_ORDERS; order++) {
        struct catalog catalog = {0};
        struct catalog_page page = {.has_next = true};
        uint32_t shown[COUNT] = {0}, passed = 0;
        for (uint32_t i = 0; i < COUNT; i++) {
            struct record_belief belief = drawn_belief(&prng, i);
            catalog_note(&catalog, i, &belief, false);
        }
        while (page.has_next) {
            catalog_search_begin(&catalog, &(struct catalog_query){.order = order}, &page.next);
            while (!catalog_search_step(&catalog, 20))
                if (++passed < COUNT && passed % 3 != 0) catalog_forget(&catalog, catalog_seek(&catalog, passed));
            catalog_search_end(&catalog, 10, &page);
            assert_int_equal(page.matched, catalog.count - catalog.gone);
            for (uint32_t i = 0; i < page.count; i++) {
                uint64_t number = catalog.rows[page.questions[i]].number;
                assert_true(number % 3 == 0 || number > passed);
                shown[number]++;
            }
        }
        for (uint32_t i = 0; i < COUNT; i += 3) assert_in_range(shown[i], 1, order == CATALOG_TITLE ? COUNT : 1);
        assert_true(catalog.count < 2 * COUNT / 3);
        catalog_free(&catalog);
    }
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(any_query_then_the_pages_of_a_naive_sort),
        cmocka_unit_test(rows_change_during_a_search_then_the_page_is_current),
        cmocka_unit_test(many_questions_then_no_step_exceeds_its_work),
        cmocka_unit_test(verdicts_above_a_height_then_those_of_a_plain_scan),
        cmocka_unit_test(text_in_another_case_or_form_then_found),
        cmocka_unit_test(pages_skip_no_question_while_others_are_forgotten),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
