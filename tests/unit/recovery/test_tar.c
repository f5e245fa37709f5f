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
            struct tar_file written = {"member/ledger.db", 0600, (UINT64_C(1) << bits) - less, UINT64_MAX}, read;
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
    tar_put_header(&(struct tar_file){"big", 0600, (UINT64_C(9) << 30) + 5, 0}, header);
    assert_memory_equal(header + TEST_TAR_SIZE_AT, "\x80\0\0\0\0\0\0\x02\x40\0\0\x05", 12);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(any_size_then_its_header_reads_back),
        cmocka_unit_test(size_beyond_octal_then_the_form_of_gnu_tar),
    };
    return cmocka_run_group_tests_name("tar", tests, NULL, NULL);
}
