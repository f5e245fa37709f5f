/* What an output file leaves behind when a signal ends its writer, at the moments that a test with a real command hits only by chance;
 * and what becomes of the file that it replaces. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/inotify.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include "cli/terminal/output.h"

static const struct command writer_command = {.name = "write", .arguments = ""};
static const struct invocation writer_invocation = {.command = &writer_command};

/* The kernel sends the signal, so it arrives before the call that has caused the event returns. */
static bool signal_on_event(const char *folder, uint32_t event, int number) {
    const int watch = inotify_init();
    return inotify_add_watch(watch, folder, event) >= 0 && fcntl(watch, F_SETFL, O_ASYNC) == 0 &&
           fcntl(watch, F_SETOWN, getpid()) == 0 && fcntl(watch, F_SETSIG, number) == 0;
}

static void assert_signal_leaves_nothing(uint32_t event, int number) {
    char folder[] = "/tmp/credimus-output-XXXXXX";
    int ending;
    assert_non_null(mkdtemp(folder));
    const pid_t writer = fork();
    assert_true(writer >= 0);
    if (writer == 0) {
        (void)signal(number, SIG_DFL);
        if (chdir(folder) != 0 || !signal_on_event(".", event | IN_ONESHOT, number)) _exit(COMMAND_USAGE);
        _exit(output_write(&writer_invocation, "all.json", slice_of_text("{}")));
    }
    assert_int_equal(waitpid(writer, &ending, 0), writer);
    assert_true(WIFSIGNALED(ending));
    assert_int_equal(WTERMSIG(ending), number);
    assert_int_equal(rmdir(folder), 0);
}

static void signal_as_the_file_is_created_or_written_leaves_nothing(void **state) {
    static const int numbers[] = {SIGHUP, SIGINT, SIGTERM};
    (void)state;
    for (size_t i = 0; i < sizeof numbers / sizeof *numbers; i++) {
        assert_signal_leaves_nothing(IN_CREATE, numbers[i]);
        assert_signal_leaves_nothing(IN_MODIFY, numbers[i]);
    }
}

static void output_that_cannot_be_created_gives_the_signals_back(void **state) {
    (void)state;
    (void)signal(SIGTERM, SIG_DFL);
    assert_int_equal(output_write(&writer_invocation, "/dev/null/all.json", slice_of_text("{}")), COMMAND_REFUSED);
    assert_true(signal(SIGTERM, SIG_DFL) == SIG_DFL);
}

static int write_through_link_to_standard_output(void) {
    if (freopen("redirected", "w", stdout) == NULL || symlink("/proc/self/fd/1", "out") != 0) return COMMAND_USAGE;
    return output_write(&writer_invocation, "out", slice_of_text("{}"));
}

static int write_with_late_marking(void) {
    if (close(creat("out", 0600)) != 0 || chmod("out", 0640) != 0) return COMMAND_USAGE;
    struct output_file output = output_of(&writer_invocation, "out");
    const int code = output_put(&output, slice_of_text("{"));
    output_mark(MARKING_AMBER, false);
    return output_end(&output, code == COMMAND_DONE ? output_put(&output, slice_of_text("}")) : code);
}

/* Runs the writer in a child and a folder of its own, checks that "{}" has arrived in `target`, and returns the mode of "out". */
static mode_t mode_after(int (*write_out)(void), const char *target) {
    char folder[] = "/tmp/credimus-output-XXXXXX";
    struct stat about;
    int ending;
    assert_non_null(mkdtemp(folder));
    assert_int_equal(fflush(NULL), 0);
    const pid_t writer = fork();
    if (writer == 0) _exit(chdir(folder) == 0 ? write_out() : COMMAND_USAGE);
    assert_int_equal(waitpid(writer, &ending, 0), writer);
    assert_int_equal(ending, 0);
    const int inside = open(folder, O_RDONLY | O_DIRECTORY);
    assert_int_equal(fstatat(inside, target, &about, 0), 0);
    assert_int_equal(about.st_size, 2);
    assert_int_equal(fstatat(inside, "out", &about, AT_SYMLINK_NOFOLLOW), 0);
    (void)unlinkat(inside, target, 0);
    (void)unlinkat(inside, "out", 0);
    assert_int_equal(close(inside) | rmdir(folder), 0);
    return about.st_mode;
}

static void link_to_redirected_standard_output_is_not_replaced(void **state) {
    (void)state;
    assert_true(S_ISLNK(mode_after(write_through_link_to_standard_output, "redirected")));
}

static void late_marking_keeps_the_group_that_the_owner_chose(void **state) {
    (void)state;
    assert_int_equal(mode_after(write_with_late_marking, "out") & 0777, 0640);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(signal_as_the_file_is_created_or_written_leaves_nothing),
        cmocka_unit_test(output_that_cannot_be_created_gives_the_signals_back),
        cmocka_unit_test(link_to_redirected_standard_output_is_not_replaced),
        cmocka_unit_test(late_marking_keeps_the_group_that_the_owner_chose),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
