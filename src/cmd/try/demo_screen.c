/* The demo must be believable and short. So it runs real commands and prints what they say, but only of those that tell the
 * reader something, and it spends no line on spacing within a chapter. */
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include "cli/terminal/screen.h"
#include "cmd/try/demo.h"

/* The longest output of the story's commands has about 1,200 bytes. */
enum { COLUMNS = 100, INDENT = 2, OUTPUT_BYTES = 8192, ATTEND_MS = 50 };

void demo_exec(const char *const words[DEMO_ARGUMENTS_MAX]) {
    char *arguments[DEMO_ARGUMENTS_MAX + 2] = {strdup("credimus")};
    for (size_t i = 0; i < DEMO_ARGUMENTS_MAX && words[i] != NULL; i++) arguments[i + 1] = strdup(words[i]);
    (void)execv("/proc/self/exe", arguments);
}

/* In the child. Returns only when that fails. Its spool is not the user's, which may hold real sightings. */
static void demo_become_command(const struct demo *demo, int output, pid_t parent,
                                const char *const words[DEMO_ARGUMENTS_MAX]) {
    if (dup2(output, STDOUT_FILENO) < 0 || dup2(output, STDERR_FILENO) < 0) return;
    if (chdir(demo->directory) != 0 || setpgid(0, 0) != 0 || setenv("CREDIMUS_SPOOL", "spool", 1) != 0) return;
    if (prctl(PR_SET_PDEATHSIG, SIGKILL) != 0 || getppid() != parent) return;
    processes_restore_signals(&demo->processes);
    demo_exec(words);
}

/* A command may wait minutes for silent members, and the terminal's Ctrl-C does not reach it. So this attends meanwhile. */
static int demo_read_output(struct demo *demo, int from, char ret_output[OUTPUT_BYTES]) {
    int code = COMMAND_DONE;
    size_t bytes = 0;
    for (; code == COMMAND_DONE; code = demo_attend(demo, 0)) {
        if (poll(&(struct pollfd){.fd = from, .events = POLLIN}, 1, ATTEND_MS) <= 0) continue;
        const ssize_t got = read(from, ret_output + bytes, OUTPUT_BYTES - 1 - bytes);
        if (got <= 0) break;
        bytes += (size_t)got;
    }
    ret_output[bytes] = '\0';
    return code;
}

/* The status is the command's exit status, or -1 if it has none. */
static int demo_collect(struct demo *demo, const char *const words[DEMO_ARGUMENTS_MAX], char ret_output[OUTPUT_BYTES],
                        int *ret_status) {
    int ends[2];
    int how = 0;
    pid_t parent = getpid();
    if (pipe2(ends, O_CLOEXEC) != 0) return demo_fail(demo, "cannot make a pipe: %s", strerror(errno));
    pid_t process = fork();
    if (process == 0) {
        demo_become_command(demo, ends[1], parent, words);
        _exit(127);
    }
    int code = process < 0 ? demo_fail(demo, "cannot start a process: %s", strerror(errno)) : COMMAND_DONE;
    (void)close(ends[1]);
    if (code == COMMAND_DONE) code = demo_read_output(demo, ends[0], ret_output);
    (void)close(ends[0]);
    if (process > 0 && code != COMMAND_DONE) (void)kill(process, SIGKILL);
    *ret_status = process > 0 && waitpid(process, &how, 0) == process && WIFEXITED(how) ? WEXITSTATUS(how) : -1;
    return code;
}

static bool demo_is_shown(const char *text, const char *const *shown) {
    while (shown != NULL && *shown != NULL && strncmp(text, *shown, strlen(*shown)) != 0) shown++;
    return shown == NULL || *shown != NULL;
}

/* `shown` is NULL for all lines, which are then left as they are. */
static void demo_print_output(char *output, const char *const *shown) {
    for (char *line; (line = strsep(&output, "\n")) != NULL && (output != NULL || *line != '\0');) {
        const size_t blanks = strspn(line, " "), indent = *line != '\0' ? 2 * INDENT + blanks : 0;
        if (!demo_is_shown(line + blanks, shown)) continue;
        (void)printf("%*s", (int)indent, "");
        if (shown != NULL && indent + strlen(line + blanks) > COLUMNS)
            screen_print_wrapped(stdout, line + blanks, indent, COLUMNS);
        else
            (void)puts(line + blanks);
    }
    if (shown != NULL) (void)printf("%*s...\n", 3 * INDENT, "");
    (void)fflush(stdout);
}

void demo_print_command(const struct demo *demo, const char *const words[DEMO_ARGUMENTS_MAX]) {
    (void)printf("%*s%s$ credimus", INDENT, "", demo->has_colour ? "\033[36m" : "");
    for (size_t i = 0; i < DEMO_ARGUMENTS_MAX && words[i] != NULL; i++) (void)printf(" %s", words[i]);
    (void)printf("%s\n", demo->has_colour ? "\033[0m" : "");
    (void)fflush(stdout);
}

static int demo_execute(struct demo *demo, bool is_shown, const char *const *shown, int expected,
                        const char *const words[DEMO_ARGUMENTS_MAX]) {
    char output[OUTPUT_BYTES] = "";
    int status = -1;
    int code = demo_collect(demo, words, output, &status);
    if (code != COMMAND_DONE) return code;
    if (is_shown || status != expected) {
        demo_print_command(demo, words);
        demo_print_output(output, status == expected ? shown : NULL);
    }
    /* A member that has ended is the better explanation. */
    code = demo_attend(demo, 0);
    if (code != COMMAND_DONE || status == expected) return code;
    return demo_fail(demo, "`credimus %s` exited with status %d instead of %d", words[0], status, expected);
}

int demo_run(struct demo *demo, int expected, const char *const words[DEMO_ARGUMENTS_MAX]) {
    return demo_execute(demo, true, NULL, expected, words);
}

int demo_run_abridged(struct demo *demo, const char *const *shown, const char *const words[DEMO_ARGUMENTS_MAX]) {
    return demo_execute(demo, true, shown, COMMAND_DONE, words);
}

int demo_run_unseen(struct demo *demo, int expected, const char *const words[DEMO_ARGUMENTS_MAX]) {
    return demo_execute(demo, false, NULL, expected, words);
}

void demo_say(const char *format, ...) {
    char text[2048];
    va_list arguments;
    va_start(arguments, format);
    (void)vsnprintf(text, sizeof text, format, arguments);
    va_end(arguments);
    screen_clean(text);
    (void)printf("%*s", INDENT, "");
    screen_print_wrapped(stdout, text, INDENT, COLUMNS);
    (void)fflush(stdout);
}
