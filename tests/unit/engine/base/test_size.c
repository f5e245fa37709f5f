#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "base/size.h"

static void sizes_are_read_with_their_unit_or_refused(void **state) {
    (void)state;
    static const struct {
        const char *text;
        enum status status;
        uint64_t bytes;
    } rows[] = {{"1048576", STATUS_OK, 1 << 20}, {"1.5GiB", STATUS_OK, 3u << 29},   {"20 GB", STATUS_OK, 20000000000},
                {"0.001KiB", STATUS_OK, 1},      {"1.5", STATUS_TOO_FINE, 0},       {"4G", STATUS_NOT_A_NUMBER, 0},
                {"GiB", STATUS_NOT_A_NUMBER, 0}, {" GiB", STATUS_NOT_A_NUMBER, 0},  {"-1MB", STATUS_NOT_A_NUMBER, 0},
                {"", STATUS_NOT_A_NUMBER, 0},    {"9000000TiB", STATUS_OVERFLOW, 0}};
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
        uint64_t bytes = 0;
        assert_int_equal(size_parse(slice_of_text(rows[i].text), &bytes), rows[i].status);
        assert_int_equal(bytes, rows[i].bytes);
    }
}

int main(void) {
    const struct CMUnitTest tests[] = {cmocka_unit_test(sizes_are_read_with_their_unit_or_refused)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
