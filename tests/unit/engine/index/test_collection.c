/* The work of finding a page of TAXII objects, counted in SQLite's instructions. */
#include "index/collection.h"

#include <setjmp.h>
#include <stdarg.h>

#include <cmocka.h>

#define EARLY "2026-01-02T03:04:05.000Z"
#define LATE  "2026-01-02T03:04:06.000Z"

enum { OBJECTS = 4000, PAGE = 10 };

static int collection_test_count(void *context) {
    ++*(unsigned *)context;
    return 0;
}

static void collection_test_visit(void *context, const struct collection_entry *entry) {
    (void)entry;
    (void)collection_test_count(context);
}

static void collection_test_fill(struct sidecar *collection) {
    for (int i = 0; i < OBJECTS; i++) {
        json_t *object =
            json_pack("{s:o, s:s}", "id", json_sprintf("i%d", i), "modified", i < OBJECTS / 2 ? EARLY : LATE);
        collection_add(collection, object, (struct collection_origin){"question", 1}, 1);
        json_decref(object);
    }
}

static void any_filter_then_work_for_one_page_only(void **state) {
    static const struct {
        struct collection_filter filter;
        unsigned found;
    } rows[] = {
        {{.versions = "last"}, PAGE},
        {{.versions = LATE}, PAGE},
        {{.versions = EARLY "," LATE}, PAGE},
        {{.versions = LATE, .added_after_us = (OBJECTS - 3) * UINT64_C(1000)}, 3},
        {{.versions = "first," LATE, .types = "indicator"}, PAGE},
        {{.versions = "last", .types = "identity"}, 0},
        {{.versions = LATE, .types = "identity"}, 0},
        {{.versions = "last", .types = "malware"}, 0},
        {{.versions = LATE, .ids = "i7,i3000"}, 1},
    };
    struct sidecar collection;
    (void)state;
    sidecar_init(&collection, &collection_layout, NULL);
    assert_true(sidecar_begin(&collection));
    collection_test_fill(&collection);
    for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
        unsigned instructions = 0, found = 0;
        sqlite3_progress_handler(collection.db, 1, collection_test_count, &instructions);
        bool has_more = collection_select(&collection, &rows[i].filter, PAGE, collection_test_visit, &found);
        sqlite3_progress_handler(collection.db, 0, NULL, NULL);
        assert_int_equal(found, rows[i].found);
        assert_int_equal(has_more, found == PAGE);
        if (instructions > 100 * PAGE) fail_msg("filter %zu takes %u instructions", i, instructions);
    }
    assert_true(sidecar_commit(&collection));
    sidecar_free(&collection);
}

static void only_what_was_revoked_before_the_time_is_forgotten(void **state) {
    static const struct {
        const char *id, *modified;
        bool is_revoked;
    } added[] = {{"old", EARLY, false}, {"live", EARLY, false}, {"late", EARLY, false},
                 {"old", LATE, true},   {"late", LATE, true},   {"newest", LATE, true}};
    static const struct {
        uint64_t before_us;
        unsigned left;
    } passes[] = {{4000, 6}, {5000, 4}, {INT64_MAX, 2}};
    struct sidecar collection;
    (void)state;
    sidecar_init(&collection, &collection_layout, NULL);
    assert_true(sidecar_begin(&collection));
    for (size_t i = 0; i < sizeof added / sizeof added[0]; i++) {
        json_t *object = json_pack("{s:s, s:s, s:b}", "id", added[i].id, "modified", added[i].modified, "revoked",
                                   added[i].is_revoked);
        collection_add(&collection, object, (struct collection_origin){added[i].id, 1}, 1);
        json_decref(object);
    }
    for (size_t i = 0; i < sizeof passes / sizeof passes[0]; i++) {
        unsigned left = 0;
        for (uint64_t added_us = 0; collection_forget(&collection, passes[i].before_us, 2, &added_us);) continue;
        (void)collection_select(&collection, &(struct collection_filter){.versions = "all"}, PAGE,
                                collection_test_visit, &left);
        assert_int_equal(left, passes[i].left);
    }
    assert_int_equal(collection_newest_us(&collection), 6000);
    sidecar_free(&collection);
}

int main(void) {
    const struct CMUnitTest tests[] = {cmocka_unit_test(any_filter_then_work_for_one_page_only),
                                       cmocka_unit_test(only_what_was_revoked_before_the_time_is_forgotten)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
