/* Which files the store believes. */
#include "index/store.h"

#include <fcntl.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cmocka.h>

enum { ROWS = 2000, HEIGHT = 7, MEMBER = 2, PAGE_BYTES = 4096 };
#define BOOTED_US UINT64_C(1700000000000000)

static const struct hash store_test_chain = {{1}};
static char folder[32], path[64];

static void store_test_write(struct index_store *store) {
    (void)store_open(store, folder, &store_test_chain, MEMBER, BOOTED_US);
    store_renew(store, false);
    for (int64_t i = 1; i <= ROWS; i++) (void)store_step(store, STORE_BIND(store, STORE_TALLY_ADD, 0, i, i));
    store->position.height = HEIGHT;
    store_commit(store);
}

static int store_test_begin(void **state) {
    struct index_store store = {0};
    (void)state;
    (void)snprintf(folder, sizeof folder, "/tmp/credimus-store-XXXXXX");
    if (mkdtemp(folder) == NULL) return 1;
    (void)snprintf(path, sizeof path, "%s/" STORE_FILE, folder);
    store_test_write(&store);
    store_close(&store);
    return 0;
}

static int store_test_end(void **state) {
    (void)state;
    (void)unlink(path);
    return rmdir(folder);
}

/* The objection, or "" after checking that every row reads back. */
static const char *store_test_read(uint32_t member, uint64_t booted_us) {
    struct index_store store = {0};
    int64_t rows = 0;
    const char *objection = store_open(&store, folder, &store_test_chain, member, booted_us);
    sqlite3_stmt *result = STORE_BIND(&store, STORE_TALLY_GET, 0);
    while (objection == NULL && store_step(&store, result)) assert_int_equal(sqlite3_column_int64(result, 1), ++rows);
    if (objection == NULL) objection = store_failure(&store);
    if (objection == NULL) assert_true(rows == ROWS && store.position.height == HEIGHT);
    store_close(&store);
    return objection != NULL ? objection : "";
}

static void a_closed_file_is_believed_by_its_member_after_any_boot(void **state) {
    (void)state;
    assert_string_equal(store_test_read(MEMBER, 2 * BOOTED_US), "");
    assert_string_equal(store_test_read(MEMBER + 1, BOOTED_US), "is of another member");
}

static void store_test_die_writing(void) {
    int status;
    pid_t child = fork();
    if (child == 0) {
        struct index_store store = {0};
        store_test_write(&store);
        (void)store_step(&store, STORE_BIND(&store, STORE_TALLY_ADD, 0, 1, 1));
        _exit(0);
    }
    assert_int_equal(waitpid(child, &status, 0), child);
}

static void a_file_left_open_is_believed_only_until_the_machine_goes_down(void **state) {
    (void)state;
    store_test_die_writing();
    assert_string_equal(store_test_read(MEMBER, BOOTED_US - 1000), "");
    store_test_die_writing();
    assert_string_equal(store_test_read(MEMBER, BOOTED_US + 60000000), "was open when the machine went down");
}

static void store_test_flip(off_t at) {
    uint8_t byte;
    int file = open(path, O_RDWR);
    assert_int_equal(pread(file, &byte, 1, at), 1);
    byte ^= 1;
    assert_int_equal(pwrite(file, &byte, 1, at), 1);
    assert_int_equal(close(file), 0);
}

/* The last page is full of rows, whose bytes SQLite itself would believe. */
static void a_flipped_bit_or_a_cut_is_noticed(void **state) {
    struct stat about;
    (void)state;
    assert_int_equal(stat(path, &about), 0);
    for (off_t back = 1; back < PAGE_BYTES; back += 199) {
        store_test_flip(about.st_size - back);
        assert_string_equal(store_test_read(MEMBER, BOOTED_US), "is incomplete, as after a power cut");
        store_test_flip(about.st_size - back);
    }
    assert_string_equal(store_test_read(MEMBER, BOOTED_US), "");
    for (off_t bytes = about.st_size - 1; bytes >= 0; bytes -= PAGE_BYTES - 1) {
        assert_int_equal(truncate(path, bytes), 0);
        assert_string_equal(store_test_read(MEMBER, BOOTED_US), "is incomplete, as after a power cut");
    }
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(a_closed_file_is_believed_by_its_member_after_any_boot, store_test_begin,
                                        store_test_end),
        cmocka_unit_test_setup_teardown(a_file_left_open_is_believed_only_until_the_machine_goes_down,
                                        store_test_begin, store_test_end),
        cmocka_unit_test_setup_teardown(a_flipped_bit_or_a_cut_is_noticed, store_test_begin, store_test_end),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
