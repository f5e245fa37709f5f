/* The reports that the test of a reader has read last. */
#ifndef TESTS_UNIT_EXCHANGE_FIXTURE_H
#define TESTS_UNIT_EXCHANGE_FIXTURE_H

#include "file_text.h"
#include "reader/report.h"

static struct reports reports;

static inline int exchange_tear_down(void **state) {
    (void)state;
    reports_free(&reports);
    return 0;
}

static inline bool text_is(struct report_text text, const char *expected) {
    return slice_equal(reports_text(&reports, text), slice_of_text(expected));
}

#endif
