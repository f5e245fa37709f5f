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

int main(void) {
    const struct CMUnitTest tests[] = {cmocka_unit_test(any_filter_then_work_for_one_page_only)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
