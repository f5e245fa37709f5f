/* Starts and watches a child (confine/child.h). */
#include "confine/child.h"

#include <errno.h>
#include <fcntl.h>
#include <fnmatch.h>
#include <limits.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/auxv.h>
#include <sys/fsuid.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#include "base/check.h"
#include "base/num.h"

enum { CHILD_TICK_MS = 250, CHILD_FIRST_PAUSE_US = 50, CHILD_NOT_STARTED = 127 };

/* Starting. */

/* Any other variable may hold a secret. */
static const char *const child_variables[] = {
    /* This program. */
    "CREDIMUS_MEMBER=*", "CREDIMUS_ROOT=*", "CREDIMUS_BOOT_ID=*", "CREDIMUS_ALLOW_HTTP=*", "NO_COLOR=*", "TERM=*",
    /* The C library and its loader. */
    "TZ=*", "TZDIR=*", "LANG=*", "LC_*", "LD_*", "GLIBC_TUNABLES=*", "RES_OPTIONS=*", "LOCALDOMAIN=*",
    /* Downloads. */
    "http_proxy=*", "https_proxy=*", "all_proxy=*", "no_proxy=*", "HTTPS_PROXY=*", "ALL_PROXY=*", "NO_PROXY=*",
    "SSL_CERT_FILE=*", "SSL_CERT_DIR=*", "OPENSSL_CONF=*", "OPENSSL_MODULES=*",
    /* Sanitizers, and clocks under test. */
    "[AMT]SAN_OPTIONS=*", "UBSAN_OPTIONS=*", "FAKETIME*"};

static size_t child_count(char *const *list) {
    size_t count = 0;
    while (list[count] != NULL) count++;
    return count;
}

static char **child_environment(void) {
    char **kept = calloc(child_count(environ) + 1, sizeof *kept);
    size_t count = 0;
    CHECK(kept != NULL);
    for (char **variable = environ; *variable != NULL; variable++) {
        bool is_kept = false;
        for (size_t i = 0; i < sizeof child_variables / sizeof *child_variables; i++)
            is_kept |= fnmatch(child_variables[i], *variable, 0) == 0;
        if (is_kept) kept[count++] = *variable;
    }
    return kept;
}

/* By its name, which valgrind and ps understand. After an upgrade only the link leads to this version, and a chroot may
 * lack /proc. */
static void child_run_program(char **arguments, char **environment) {
    static const char link[] = "/proc/self/exe";
    char path[PATH_MAX] = "";
    if (readlink(link, path, sizeof path - 1) > 0) (void)execve(path, arguments, environment);
    (void)execve(link, arguments, environment);
    (void)execve((const char *)getauxval(AT_EXECFN), arguments, environment); /* NOLINT(performance-no-int-to-ptr) */
}

static _Noreturn void child_become(const struct child *child, pid_t parent, int end, char *const *arguments,
                                   bool has_output) {
    static const int ignored[] = {SIGINT, SIGTERM, SIGHUP};
    char name[] = "credimus", mark[40];
    size_t count = child_count(arguments);
    char **all = calloc(count + 3, sizeof *all);
    CHECK(all != NULL);
    for (size_t i = 0; i < sizeof ignored / sizeof *ignored; i++) (void)signal(ignored[i], SIG_IGN);
    (void)snprintf(mark, sizeof mark, CHILD_ARGUMENT "%d%s", fcntl(end, F_DUPFD, STDERR_FILENO + 1),
                   child->is_offline ? CHILD_OFFLINE : "");
    all[0] = name;
    all[1] = mark;
    memcpy(all + 2, arguments, count * sizeof *all);
    if (!has_output && dup2(open("/dev/null", O_WRONLY | O_CLOEXEC), STDOUT_FILENO) < 0) (void)close(STDOUT_FILENO);
    /* Otherwise execve would do this, and forget the signal (home/owner.h). */
    (void)setfsuid(geteuid());
    (void)setfsgid(getegid());
    (void)prctl(PR_SET_PDEATHSIG, SIGKILL);
    if (getppid() == parent) child_run_program(all, child_environment());
    _exit(CHILD_NOT_STARTED);
}

/* Watching. */

static uint64_t child_cpu_ms(const struct child *child) {
    clockid_t clock;
    struct timespec used;
    if (clock_getcpuclockid(child->pid, &clock) != 0 || clock_gettime(clock, &used) != 0) return child->cpu_ms;
    return (uint64_t)used.tv_sec * 1000 + (uint64_t)used.tv_nsec / 1000000;
}

static bool child_output_is_full(void) {
    struct pollfd outputs[] = {{.fd = STDOUT_FILENO, .events = POLLOUT}, {.fd = STDERR_FILENO, .events = POLLOUT}};
    return poll(outputs, 2, 0) < 2;
}

/* Ticks are counted, not the clock's time, so that neither Ctrl-Z nor a suspended machine looks like a hang. */
static void child_count_tick(struct child *child) {
    uint64_t cpu_ms = child_cpu_ms(child);
    bool may_wait = child->reads_stream || child_output_is_full();
    child->silent_ms += may_wait ? num_min_u64(cpu_ms - child->cpu_ms, CHILD_TICK_MS) : CHILD_TICK_MS;
    child->cpu_ms = cpu_ms;
}

static bool child_wait(void *context, short events) {
    struct child *child = context;
    child->on_wait(child);
    if (poll(&(struct pollfd){.fd = child->channel.socket, .events = events}, 1, CHILD_TICK_MS) == 0)
        child_count_tick(child);
    return !child_hangs(child);
}

enum status child_start(struct child *child, char *const *arguments, bool has_output) {
    int ends[2];
    pid_t parent = getpid();
    if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends) != 0) return STATUS_IO;
    /* Even without Landlock, this closes the parent's memory and environment in /proc to the child. */
    (void)prctl(PR_SET_DUMPABLE, 0);
    (void)signal(SIGCHLD, SIG_DFL);
    child->pid = fork();
    if (child->pid == 0) child_become(child, parent, ends[1], arguments, has_output);
    int error = errno;
    /* With a standard stream closed, the channel could take its place. */
    child->channel =
        (struct channel){.socket = child->pid > 0 ? fcntl(ends[0], F_DUPFD_CLOEXEC, STDERR_FILENO + 1) : -1,
                         .wait = child_wait,
                         .context = child};
    (void)close(ends[0]);
    (void)close(ends[1]);
    errno = error;
    return child->pid > 0 ? STATUS_OK : STATUS_IO;
}

int child_end(struct child *child, bool kills) {
    int status = 0;
    pid_t ended = 0;
    for (uint64_t pause_us = CHILD_FIRST_PAUSE_US; !kills && !child_hangs(child);) {
        ended = waitpid(child->pid, &status, WNOHANG);
        if (ended != 0) break;
        (void)usleep((useconds_t)pause_us);
        child->silent_ms += pause_us / 1000;
        pause_us = num_min_u64(pause_us + pause_us / 4, CHILD_TICK_MS * UINT64_C(1000));
    }
    if (ended == 0) (void)kill(child->pid, SIGKILL);
    while (ended <= 0 && (ended = waitpid(child->pid, &status, 0)) < 0) CHECK(errno == EINTR);
    (void)close(child->channel.socket);
    return status;
}
