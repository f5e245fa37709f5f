/* Searches of the catalog against a naive filter and sort, page by page. */
#include "index/search.h"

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

static struct catalog catalog_test_open(struct index_store *store) {
    struct catalog catalog = {.store = store};
    assert_string_equal(store_open(store, NULL, &(struct hash){0}, 0, 0), "is missing");
    store_renew(store, true);
    catalog_begin(&catalog);
    return catalog;
}

/* The id spells the number. */
static void catalog_test_note(struct catalog *catalog, uint32_t number, const struct record_belief *belief) {
    struct catalog_row old, row = {.number = number};
    bool is_known = catalog_get(catalog, number, &old);
    if (belief != NULL) catalog_describe(belief, number % 2 == 0, &row);
    memcpy(row.id.bytes + 8, &number, sizeof number);
    catalog_replace(catalog, is_known ? &old : NULL, belief != NULL ? &row : NULL);
}

static uint32_t catalog_test_number(const struct question_id *id) {
    uint32_t number;
    memcpy(&number, id->bytes + 8, sizeof number);
    return number;
}

/* Returns the number of steps. */
static unsigned catalog_test_select(struct catalog *catalog, const struct search_query *query,
                                    const struct cursor *from, uint32_t limit, struct search_page *ret_page) {
    struct search *search = search_begin(catalog, query, from, limit);
    const struct search_page *page = NULL;
    unsigned steps = 0;
    while (!catalog_rank_all(catalog, search_needs(search))) continue;
    for (; page == NULL; steps++) {
        assert_null(store_failure(catalog->store));
        page = search_step(search);
    }
    *ret_page = *page;
    search_free(search);
    return steps;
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
                        enum search_order order) {
    int64_t surer = older->log_odds[1 - older->top] - newer->log_odds[1 - newer->top];
    switch (order) {
    case SEARCH_OLDEST: return false;
    case SEARCH_CHANGED: return newer->height >= older->height;
    case SEARCH_SUREST: return surer >= 0;
    case SEARCH_UNSUREST: return surer <= 0;
    case SEARCH_MARGIN: return newer->flip_margin >= older->flip_margin;
    case SEARCH_TITLE: return newer->title.data[0] <= older->title.data[0];
    default: return true;
    }
}

static uint32_t naive_list(const struct record_belief *beliefs, const struct search_query *query,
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

static struct search_query catalog_test_query(struct prng *prng) {
    struct search_query query = {.order = (enum search_order)prng_below(prng, SEARCH_ORDERS)};
    query.text = prng_chance(prng, 1, 3) ? "RED" : NULL;
    query.outcome = prng_chance(prng, 1, 4) ? "no" : NULL;
    query.is_own = prng_chance(prng, 1, 3);
    query.has_status = prng_chance(prng, 1, 3);
    query.status = (enum question_status)prng_below(prng, 3);
    return query;
}

static void expect_pages(struct catalog *catalog, const struct record_belief *beliefs, struct prng *prng) {
    struct search_query query = catalog_test_query(prng);
    struct search_page page = {.has_next = true};
    uint32_t expected[QUESTIONS], seen = 0;
    uint32_t count = naive_list(beliefs, &query, expected);
    for (; page.has_next; seen += page.count) {
        struct cursor from = prng_chance(prng, 1, 2) ? page.next : (struct cursor){.major = seen};
        uint32_t limit = (uint32_t)prng_between(prng, 1, 60);
        catalog_test_select(catalog, &query, &from, limit, &page);
        assert_int_equal(page.matched, count);
        assert_int_equal(page.count, limit < count - seen ? limit : count - seen);
        for (uint32_t i = 0; i < page.count; i++)
            assert_int_equal(catalog_test_number(&page.questions[i]), expected[seen + i]);
    }
    assert_int_equal(seen, count);
    query.has_status = true;
    assert_int_equal(page.by_status[query.status], naive_list(beliefs, &query, expected));
}

static void catalog_test_change(struct catalog *catalog, struct record_belief *beliefs, uint32_t i,
                                struct prng *prng) {
    beliefs[i] = drawn_belief(prng, i);
    catalog_test_note(catalog, i, &beliefs[i]);
}

static void any_query_then_the_pages_of_a_naive_sort(void **state) {
    static struct record_belief beliefs[QUESTIONS];
    struct prng prng = catalog_test_prng();
    struct index_store store = {0};
    struct catalog catalog = catalog_test_open(&store);
    (void)state;
    for (uint32_t step = 0; step < 3 * QUESTIONS; step++) {
        catalog_test_change(&catalog, beliefs, step % QUESTIONS, &prng);
        if (step >= QUESTIONS) expect_pages(&catalog, beliefs, &prng);
    }
    store_close(&store);
}

static void catalog_test_fill(struct catalog *catalog, uint32_t count, struct prng *prng) {
    for (uint32_t i = 0; i < count; i++) {
        struct record_belief belief = drawn_belief(prng, i);
        catalog_test_note(catalog, i, &belief);
    }
}

/* SQLite's own count of the instructions that the store's statements have run since the last call. */
static int catalog_test_work(const struct index_store *store) {
    int work = 0;
    for (size_t i = 0; i < SIDECAR_STATEMENTS_MAX && store->file.statements[i] != NULL; i++)
        work += sqlite3_stmt_status(store->file.statements[i], SQLITE_STMTSTATUS_VM_STEP, 1);
    return work;
}

static void a_page_costs_its_length_among_many_questions(void **state) {
    enum { COUNT = 6000, LIMIT = 10, WORK_PER_ROW = 200 };
    struct prng prng = catalog_test_prng();
    struct index_store store = {0};
    struct catalog catalog = catalog_test_open(&store);
    struct search_page page;
    (void)state;
    catalog_test_fill(&catalog, COUNT, &prng);
    for (int round = 0; round < 100; round++) {
        struct search_query query = catalog_test_query(&prng);
        query.text = query.outcome = NULL;
        catalog_test_select(&catalog, &query, &(struct cursor){.major = prng_below(&prng, 500)}, LIMIT, &page);
        (void)catalog_test_work(&store);
        catalog_test_select(&catalog, &query, &page.next, LIMIT, &page);
        assert_int_equal(page.count, LIMIT);
        assert_in_range(catalog_test_work(&store), LIMIT, LIMIT * WORK_PER_ROW);
    }
    assert_in_range(
        catalog_test_select(&catalog, &(struct search_query){.text = "red"}, &(struct cursor){0}, LIMIT, &page), 2,
        COUNT);
    assert_int_equal(page.matched, COUNT * 2 / 5);
    store_close(&store);
}

static void rows_that_change_while_a_key_is_ranked_appear_once_and_in_order(void **state) {
    enum { COUNT = 3000 };
    static struct record_belief beliefs[COUNT];
    struct prng prng = catalog_test_prng();
    struct index_store store = {0};
    struct catalog catalog = catalog_test_open(&store);
    struct catalog_place place = {-1, 0};
    struct catalog_row row;
    uint32_t count = 0;
    (void)state;
    for (uint32_t i = 0; i < COUNT; i++) catalog_test_change(&catalog, beliefs, i, &prng);
    while (!catalog_rank_all(&catalog, CATALOG_BY_VERDICT))
        for (int i = 0; i < 300; i++)
            catalog_test_change(&catalog, beliefs, (uint32_t)prng_below(&prng, COUNT), &prng);
    for (; catalog_next_verdict(&catalog, &place, &row); count++) {
        const struct record_belief *belief = &beliefs[row.number];
        assert_int_equal(place.verdict_height, belief->status != QUESTION_OPEN ? belief->height : 0);
    }
    assert_int_equal(count, COUNT);
    store_close(&store);
}

static void text_in_another_case_or_form_then_found(void **state) {
    static const char *const rows[][2] = {
        {"Straße", "STRASSE"}, {"Москва", "мОСК"}, {"ΟΔΟΣ", "οδος"}, {"Café", "CAFE\xcc\x81"}, {"東京都", "京"}};
    struct index_store store = {0};
    struct catalog catalog = catalog_test_open(&store);
    struct search_page page;
    (void)state;
    for (uint32_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
        struct record_belief belief = catalog_test_belief_of(rows[i][0]);
        catalog_test_note(&catalog, i, &belief);
        catalog_test_select(&catalog, &(struct search_query){.text = rows[i][1]}, &(struct cursor){0}, 10, &page);
        assert_int_equal(page.count, 1);
        assert_int_equal(catalog_test_number(&page.questions[0]), i);
    }
    store_close(&store);
}

/* Two of three questions leave while the pages are read. */
static void pages_skip_no_question_while_others_are_forgotten(void **state) {
    (void)state;
    enum { COUNT = 600 };
    struct prng prng = catalog_test_prng();
    for (unsigned round = 0; round < 2 * SEARCH_ORDERS; round++) {
        const struct search_query query = {.order = round / 2, .text = round % 2 == 0 ? NULL : "e"};
        struct index_store store = {0};
        struct catalog catalog = catalog_test_open(&store);
        struct search_page page = {.has_next = true};
        uint32_t shown[COUNT] = {0}, passed = 0, left = COUNT;
        catalog_test_fill(&catalog, COUNT, &prng);
        while (page.has_next) {
            catalog_test_select(&catalog, &query, &page.next, 10, &page);
            assert_int_equal(page.matched, left);
            for (uint32_t i = 0; i < page.count; i++) {
                uint32_t number = catalog_test_number(&page.questions[i]);
                assert_true(number % 3 == 0 || number > passed);
                shown[number]++;
            }
            for (int i = 0; i < 20 && ++passed < COUNT; i++) {
                if (passed % 3 != 0) catalog_test_note(&catalog, passed, NULL);
                left -= passed % 3 != 0;
            }
        }
        for (uint32_t i = 0; i < COUNT; i += 3) assert_in_range(shown[i], 1, query.order == SEARCH_TITLE ? COUNT : 1);
        store_close(&store);
    }
}

/* Row `number` is "Pump N", about "Plant N"; its id begins with N. */
static void catalog_test_note_pump(struct catalog *catalog, uint32_t number, uint32_t n) {
    char title[32], subject[32];
    struct catalog_row old, row = {.number = number};
    (void)snprintf(title, sizeof title, "Pump %" PRIu32, n);
    (void)snprintf(subject, sizeof subject, "Plant %" PRIu32, n);
    struct record_belief belief = catalog_test_belief_of(title);
    belief.about.subject = slice_of_text(subject);
    struct writer id = writer_of(belief.question.bytes, QUESTION_ID_BYTES);
    writer_put_u32(&id, n << 8);
    catalog_describe(&belief, false, &row);
    memcpy(row.id.bytes + 8, &number, sizeof number);
    catalog_replace(catalog, catalog_get(catalog, number, &old) ? &old : NULL, &row);
}

static unsigned catalog_test_select_whole(struct catalog *catalog, const char *text, struct search_page *ret_page) {
    return catalog_test_select(catalog, &(struct search_query){.text = text, .is_whole = true}, &(struct cursor){0},
                               SEARCH_PAGE_MAX, ret_page);
}

static void whole_title_subject_or_id_then_few_rows_are_read(void **state) {
    enum { COUNT = 20000 };
    static const char *const texts[] = {"PUMP 1234", "plant 1234", "0004d2", "0004D200"};
    struct index_store store = {0};
    struct catalog catalog = catalog_test_open(&store);
    struct search_page page;
    (void)state;
    for (uint32_t i = 0; i < COUNT; i++) catalog_test_note_pump(&catalog, i, i);
    (void)catalog_test_work(&store);
    assert_in_range(catalog_test_select_whole(&catalog, "pump", &page), 2, COUNT);
    assert_int_equal(page.count, 0);
    const int first_work = catalog_test_work(&store);
    for (size_t i = 0; i < sizeof texts / sizeof *texts; i++) {
        assert_int_equal(catalog_test_select_whole(&catalog, texts[i], &page), 1);
        assert_in_range(catalog_test_work(&store), 1, first_work / 20);
        assert_int_equal(page.count, 1);
        assert_int_equal(catalog_test_number(&page.questions[0]), 1234);
    }
    catalog_test_select_whole(&catalog, "0004d", &page);
    assert_int_equal(page.count, 16);
    sieve_free(&catalog.sieve);
    store_close(&store);
}

static void rows_come_change_and_go_then_a_whole_text_finds_all_of_its_own(void **state) {
    enum { COUNT = 1500, PUMPS = 200, GAP = 7 };
    uint32_t pumps[COUNT] = {0}; /* 0: there is no row */
    struct prng prng = catalog_test_prng();
    struct index_store store = {0};
    struct catalog catalog = catalog_test_open(&store);
    struct search_page page;
    (void)state;
    for (uint32_t step = 0; step < 4 * COUNT; step++) {
        const uint32_t i = (uint32_t)prng_below(&prng, step < COUNT ? step + 1 : COUNT);
        const uint32_t n = 1 + (uint32_t)prng_below(&prng, PUMPS);
        const bool goes = pumps[i] != 0 && prng_chance(&prng, 1, 3);
        char text[32];
        uint32_t found = 0;
        if (goes)
            catalog_test_note(&catalog, GAP * i, NULL);
        else
            catalog_test_note_pump(&catalog, GAP * i, n);
        pumps[i] = goes ? 0 : n;
        if (!prng_chance(&prng, 1, 5)) continue;
        (void)snprintf(text, sizeof text, "pump %" PRIu32, n);
        catalog_test_select_whole(&catalog, text, &page);
        for (uint32_t j = 0; j < COUNT; j++)
            if (pumps[j] == n) assert_int_equal(catalog_test_number(&page.questions[found++]), GAP * j);
        assert_int_equal(page.count, found);
    }
    sieve_free(&catalog.sieve);
    store_close(&store);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(any_query_then_the_pages_of_a_naive_sort),
        cmocka_unit_test(a_page_costs_its_length_among_many_questions),
        cmocka_unit_test(rows_that_change_while_a_key_is_ranked_appear_once_and_in_order),
        cmocka_unit_test(text_in_another_case_or_form_then_found),
        cmocka_unit_test(whole_title_subject_or_id_then_few_rows_are_read),
        cmocka_unit_test(rows_come_change_and_go_then_a_whole_text_finds_all_of_its_own),
        cmocka_unit_test(pages_skip_no_question_while_others_are_forgotten),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
