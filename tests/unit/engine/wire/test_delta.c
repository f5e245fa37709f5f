/* Tests of wire/lists/delta.h: the form of the file. The keys of "c", "b" and "a" ascend in that order. */
#include "wire/lists/delta.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

#include <cmocka.h>

#define HEAD    "credimus/delta/1\nsince 7\n"
#define STATE   "state Aw==\nstate-index 0\nparameters Bw==\nmember BA==\n"
#define LIST    "credimus/certificate/2\ntopic AQ==\n" STATE
#define BARE    LIST "\nnote"
#define ENTRY_A "entry a\t0\t3\tdecided\n"

static uint8_t delta_scratch[CERTIFICATE_BYTES_MAX];

static enum status delta_test_read(const char *text, struct delta *ret_delta) {
    return delta_read(slice_of_text(text), delta_scratch, sizeof delta_scratch, ret_delta);
}

static void delta_written_then_the_lines_of_its_description(void **state) {
    (void)state;
    uint8_t buffer[256];
    struct writer writer = writer_of(buffer, sizeof buffer);
    delta_put_head(&writer, 7);
    delta_put_gone(&writer, slice_of_text("b"));
    certificate_put_entry(&writer, &(struct list_entry){.subject = slice_of_text("a"), .support = 3});
    assert_true(slice_equal(writer_slice(&writer), slice_of_text(HEAD "gone b\n" ENTRY_A)));
}

static void delta_read_then_its_changes_and_certificate(void **state) {
    (void)state;
    struct delta delta;
    struct delta_change gone, entry;
    assert_int_equal(delta_test_read(HEAD "gone b\n" ENTRY_A BARE, &delta), STATUS_OK);
    assert_true(delta.since == 7 && delta.changes_count == 2);
    assert_true(slice_equal(delta.certificate, slice_of_text(BARE)));
    assert_int_equal(delta_next_change(&delta.changes, &gone), STATUS_OK);
    assert_int_equal(delta_next_change(&delta.changes, &entry), STATUS_OK);
    const struct hash key = topic_key_of_text(slice_of_text("b"));
    assert_true(gone.text.bytes == 0 && hash_equal(&gone.key, &key) && delta.changes.bytes == 0);
    assert_true(slice_equal(entry.text, slice_of_text("a\t0\t3\tdecided")) && entry.entry.support == 3);
    assert_int_equal(delta_test_read(HEAD BARE, &delta), STATUS_OK);
    assert_int_equal(delta.changes_count, 0);
}

static void delta_out_of_form_then_refused(void **state) {
    (void)state;
    static const struct {
        const char *text;
        enum status status;
    } cases[] = {
        {BARE, STATUS_VERSION},
        {"credimus/delta/2\nsince 7\n" BARE, STATUS_VERSION},
        {"credimus/delta/1\n" BARE, STATUS_BAD_FORMAT},
        {"credimus/delta/1\nsince 07\n" BARE, STATUS_BAD_FORMAT},
        {HEAD ENTRY_A "gone b\n" BARE, STATUS_BAD_FORMAT},
        {HEAD ENTRY_A "gone a\n" BARE, STATUS_BAD_FORMAT},
        {HEAD "gone \n" BARE, STATUS_BAD_FORMAT},
        {HEAD "gone a\tb\n" BARE, STATUS_BAD_FORMAT},
        {HEAD "entry a\n" BARE, STATUS_BAD_FORMAT},
        {HEAD LIST ENTRY_A "\nnote", STATUS_BAD_FORMAT},
        {HEAD "credimus/certificate/1\nbelief AQ==\nindex 0\n" STATE "\nnote", STATUS_BAD_FORMAT},
        {HEAD HEAD BARE, STATUS_VERSION},
        {HEAD "gone b\n", STATUS_BAD_FORMAT},
    };
    struct delta delta;
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++)
        assert_int_equal(delta_test_read(cases[i].text, &delta), cases[i].status);
}

static void delta_taken_for_a_certificate_then_refused(void **state) {
    (void)state;
    const struct slice file = slice_of_text(HEAD ENTRY_A BARE);
    struct certificate certificate;
    assert_true(delta_is_named(file) && !delta_is_named(slice_of_text(BARE)));
    assert_int_equal(certificate_read(file, delta_scratch, sizeof delta_scratch, &certificate), STATUS_VERSION);
}

static int delta_test_compare(const void *a, const void *b) {
    const struct hash first = topic_key_of_text(slice_of_text(a)), second = topic_key_of_text(slice_of_text(b));
    return memcmp(first.bytes, second.bytes, HASH_BYTES);
}

static void delta_with_one_change_too_many_then_refused(void **state) {
    (void)state;
    static char subjects[DELTA_CHANGES_MAX + 1][8];
    static uint8_t file[sizeof subjects * 2];
    struct delta delta;
    for (unsigned i = 0; i <= DELTA_CHANGES_MAX; i++) (void)snprintf(subjects[i], sizeof *subjects, "%u", i);
    qsort(subjects, DELTA_CHANGES_MAX + 1, sizeof *subjects, delta_test_compare);
    for (unsigned count = DELTA_CHANGES_MAX; count <= DELTA_CHANGES_MAX + 1; count++) {
        struct writer writer = writer_of(file, sizeof file);
        delta_put_head(&writer, 7);
        for (unsigned i = 0; i < count; i++) delta_put_gone(&writer, slice_of_text(subjects[i]));
        writer_put_text(&writer, BARE);
        assert_int_equal(delta_read(writer_slice(&writer), delta_scratch, sizeof delta_scratch, &delta),
                         count == DELTA_CHANGES_MAX ? STATUS_OK : STATUS_TOO_MANY);
    }
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(delta_written_then_the_lines_of_its_description),
        cmocka_unit_test(delta_read_then_its_changes_and_certificate),
        cmocka_unit_test(delta_out_of_form_then_refused),
        cmocka_unit_test(delta_taken_for_a_certificate_then_refused),
        cmocka_unit_test(delta_with_one_change_too_many_then_refused),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
