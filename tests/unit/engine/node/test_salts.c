/* The salts of commitments whose key is destroyed. */
#include "node/salts.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "../home/folder.h"

static struct salt salt_of(uint8_t byte) {
    struct salt salt;
    memset(&salt, byte, sizeof salt);
    salt.salt[0] ^= 1;
    return salt;
}

static void salts_test_expect_found(const struct folder *folder, uint8_t byte) {
    struct config_detail detail;
    struct salt wanted = salt_of(byte);
    uint8_t found[COMMITMENT_SALT_BYTES];
    assert_int_equal(salts_find(folder->path, &wanted.commitment, found, &detail), STATUS_OK);
    assert_memory_equal(found, wanted.salt, sizeof found);
}

static void salts_are_found_by_their_commitment_and_nobody_else_reads_them(void **state) {
    struct folder folder = folder_new();
    struct config_detail detail;
    const struct salt salts[] = {salt_of(1), salt_of(2), salt_of(3)};
    const struct salt none = salt_of(4);
    uint8_t found[COMMITMENT_SALT_BYTES];
    struct stat about;
    (void)state;
    assert_int_equal(salts_find(folder.path, &salts[0].commitment, found, &detail), STATUS_NOT_FOUND);
    assert_int_equal(salts_add(folder.path, salts, 2, &detail), STATUS_OK);
    assert_int_equal(salts_add(folder.path, salts + 1, 2, &detail), STATUS_OK);
    for (uint8_t i = 1; i <= 3; i++) salts_test_expect_found(&folder, i);
    assert_int_equal(salts_find(folder.path, &none.commitment, found, &detail), STATUS_NOT_FOUND);
    assert_int_equal(stat(folder_file(&folder, SALTS_FILE), &about), 0);
    assert_int_equal(about.st_mode & 07777, 0600);
    assert_int_equal(chmod(folder.file, 0644), 0);
    assert_int_equal(salts_find(folder.path, &salts[0].commitment, found, &detail), STATUS_NOT_ALLOWED);
    folder_delete(&folder);
}

static void line_that_a_crash_cut_off_makes_room_for_the_next(void **state) {
    struct folder folder = folder_new();
    struct config_detail detail;
    const struct salt salts[] = {salt_of(1), salt_of(2)};
    struct stat about;
    (void)state;
    assert_int_equal(salts_add(folder.path, salts, 2, &detail), STATUS_OK);
    assert_int_equal(stat(folder_file(&folder, SALTS_FILE), &about), 0);
    assert_int_equal(truncate(folder.file, about.st_size - 5), 0);
    const struct salt third = salt_of(3);
    assert_int_equal(salts_add(folder.path, &third, 1, &detail), STATUS_OK);
    salts_test_expect_found(&folder, 1);
    salts_test_expect_found(&folder, 3);
    folder_delete(&folder);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(salts_are_found_by_their_commitment_and_nobody_else_reads_them),
        cmocka_unit_test(line_that_a_crash_cut_off_makes_room_for_the_next),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
