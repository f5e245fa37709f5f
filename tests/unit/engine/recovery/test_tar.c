/* Tests of recovery/tar.h, for sizes that no other test can afford. */
#include "recovery/tar.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdlib.h>

#include <cmocka.h>

enum { TEST_TAR_SIZE_AT = 124 };

static void any_size_then_its_header_reads_back(void **state) {
    (void)state;
    for (unsigned bits = 0; bits < 63; bits++) {
        for (uint64_t less = 0; less < 2; less++) {
            uint8_t header[TAR_BLOCK_BYTES];
            struct tar_file written = {"member/ledger.db", 0600, (UINT64_C(1) << bits) - less, UINT64_MAX, TAR_PLAIN},
                            read;
            tar_put_header(&written, header);
            assert_int_equal(tar_read_header(header, &read), STATUS_OK);
            assert_true(read.bytes == written.bytes);
            assert_string_equal(read.name, written.name);
        }
    }
}

static void size_beyond_octal_then_the_form_of_gnu_tar(void **state) {
    uint8_t header[TAR_BLOCK_BYTES];
    (void)state;
    tar_put_header(&(struct tar_file){"big", 0600, (UINT64_C(9) << 30) + 5, 0, TAR_PLAIN}, header);
    assert_memory_equal(header + TEST_TAR_SIZE_AT, "\x80\0\0\0\0\0\0\x02\x40\0\0\x05", 12);
}

static void extension_then_its_path_and_size_count(void **state) {
    struct tar_file file = {0};
    (void)state;
    assert_int_equal(tar_extend(TAR_EXTENSION, slice_of_text("11 mtime=1\n12 path=a/b\n19 size=9663676421\n"), &file),
                     STATUS_OK);
    assert_string_equal(file.name, "a/b");
    assert_true(file.bytes == (UINT64_C(9) << 30) + 5);
    static const char *const wrong[] = {"13 path=a/b\n", "0 path=a\n",  "1",
                                        "path=a\n",      "10 size=x\n", "11 size=1x\n"};
    for (size_t i = 0; i < sizeof wrong / sizeof *wrong; i++)
        assert_int_equal(tar_extend(TAR_EXTENSION, slice_of_text(wrong[i]), &file), STATUS_BAD_FORMAT);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(any_size_then_its_header_reads_back),
        cmocka_unit_test(size_beyond_octal_then_the_form_of_gnu_tar),
        cmocka_unit_test(extension_then_its_path_and_size_count),
    };
    return cmocka_run_group_tests_name("tar", tests, NULL, NULL);
}
