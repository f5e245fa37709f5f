/* A live copy of a database that is made at that moment. The copy's pauses are where the member goes on. */
#include <setjmp.h>
#include <sqlite3.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>
#include <utime.h>

#include <cmocka.h>

#include "recovery/live_copy.h"

static char live_source[64], live_target[64];
static unsigned live_pauses;

/* NOLINTBEGIN(bugprone-reserved-identifier) */
int __wrap_usleep(useconds_t duration_us);
/* The first pause comes before the first copy. */
int __wrap_usleep(useconds_t duration_us) {
    sqlite3 *database;
    (void)duration_us;
    if (++live_pauses != 2) return 0;
    assert_int_equal(sqlite3_open(live_source, &database), SQLITE_OK);
    assert_int_equal(sqlite3_exec(database, "CREATE TABLE bans (subject)", NULL, NULL, NULL), SQLITE_OK);
    return sqlite3_close(database);
}
/* NOLINTEND(bugprone-reserved-identifier) */

static off_t live_copy_of_empty_file(time_t changed_s) {
    char folder[] = "/tmp/credimus-live-XXXXXX";
    struct stat about;
    assert_non_null(mkdtemp(folder));
    (void)snprintf(live_source, sizeof live_source, "%s/source", folder);
    (void)snprintf(live_target, sizeof live_target, "%s/target", folder);
    assert_int_equal(mknod(live_source, S_IFREG | 0600, 0), 0);
    assert_int_equal(utime(live_source, &(struct utimbuf){changed_s, changed_s}), 0);
    live_pauses = 0;
    assert_int_equal(live_copy(live_source, live_target), STATUS_OK);
    assert_int_equal(stat(live_target, &about), 0);
    assert_int_equal(unlink(live_source) | unlink(live_target) | rmdir(folder), 0);
    return about.st_size;
}

static void a_new_empty_file_is_awaited_and_an_old_one_is_not(void **state) {
    (void)state;
    assert_true(live_copy_of_empty_file(time(NULL) + 3600) > 0);
    assert_int_equal(live_copy_of_empty_file(time(NULL) - 3600), 0);
}

int main(void) {
    const struct CMUnitTest tests[] = {cmocka_unit_test(a_new_empty_file_is_awaited_and_an_old_one_is_not)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
