/* What an open question lacks, in words. */
#include "cmd/ask/undecided.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

static const char *said_of(const char *text) {
    static char out[256];
    memset(out, 0, sizeof out);
    json_t *belief = json_loads(text, 0, NULL);
    assert_non_null(belief);
    FILE *file = fmemopen(out, sizeof out, "w");
    assert_non_null(file);
    bool is_open = undecided_print(file, belief);
    assert_int_equal(fclose(file), 0);
    json_decref(belief);
    assert_int_equal(is_open, out[0] != '\0');
    return out;
}

static void open_question_then_all_that_it_lacks(void **state) {
    (void)state;
    assert_string_equal(said_of("{\"lacks\": [{\"detail\": \"a\"}]}"), "  Not enough evidence yet: a.\n");
    assert_string_equal(said_of("{\"lacks\": [{\"detail\": \"a\"}, {\"detail\": \"\\u001b[2J\"}, 7]}"),
                        "  Not enough evidence yet: a; ?[2J; ?.\n");
}

static void any_other_question_then_nothing(void **state) {
    (void)state;
    assert_string_equal(said_of("{\"status\": \"decided\", \"contributors\": 4, \"flip_margin\": 1}"), "");
    assert_string_equal(said_of("{\"status\": \"undecided\", \"contributors\": 1, \"flip_margin\": 0}"), "");
    assert_string_equal(said_of("{\"status\": \"open\", \"contributors\": 1, \"flip_margin\": 0, \"number\": {}}"),
                        "");
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(open_question_then_all_that_it_lacks),
        cmocka_unit_test(any_other_question_then_nothing),
    };
    return cmocka_run_group_tests_name("undecided", tests, NULL, NULL);
}
