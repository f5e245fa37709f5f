#include "cli/terminal/pager.h"

#include <errno.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

/* One thread, one pager. */
static pid_t pager;
static int terminal = -1;

static bool is_installed(const char *name) {
    char path[1024];
    const char *at = getenv("PATH");
    while (at != NULL && *at != '\0') {
        size_t bytes = strcspn(at, ":");
        int written = snprintf(path, sizeof path, "%.*s/%s", (int)bytes, at, name);
        if (bytes > 0 && written < (int)sizeof path && access(path, X_OK) == 0) return true;
        at += bytes + (at[bytes] == ':');
    }
    return false;
}

/* NULL: none. */
static const char *pager_command(void) {
    const char *wanted = getenv("PAGER");
    if (wanted != NULL) return *wanted != '\0' && strcmp(wanted, "cat") != 0 ? wanted : NULL;
    return is_installed("less") ? "less" : NULL;
}

static _Noreturn void pager_exec(const char *program, const int pipe_ends[2]) {
    (void)dup2(pipe_ends[0], STDIN_FILENO);
    (void)close(pipe_ends[0]);
    (void)close(pipe_ends[1]);
    /* Exit if everything fits on one screen, and leave the text visible. */
    (void)setenv("LESS", "FRX", 0);
    (void)execl("/bin/sh", "sh", "-c", program, (char *)NULL);
    _exit(127);
}

void pager_begin(void) {
    int pipe_ends[2];
    const char *program = isatty(STDOUT_FILENO) == 1 ? pager_command() : NULL;
    if (program == NULL || pager != 0 || pipe(pipe_ends) != 0) return;
    (void)fflush(stdout);
    pager = fork();
    if (pager == 0) pager_exec(program, pipe_ends);
    if (pager > 0) {
        terminal = dup(STDOUT_FILENO);
        (void)dup2(pipe_ends[1], STDOUT_FILENO);
    } else {
        pager = 0;
    }
    (void)close(pipe_ends[0]);
    (void)close(pipe_ends[1]);
}

void pager_end(void) {
    if (pager == 0) return;
    /* In less, Ctrl-C only cancels a search. If it ended this process, the shell and less would share the terminal. */
    void (*const before)(int) = signal(SIGINT, SIG_IGN);
    if (fflush(stdout) != 0 && errno == EPIPE) clearerr(stdout);
    (void)dup2(terminal, STDOUT_FILENO);
    (void)close(terminal);
    while (waitpid(pager, NULL, 0) < 0 && errno == EINTR) continue;
    (void)signal(SIGINT, before);
    pager = 0;
}
