/* Takes the place of a confined child, for test_confined.py. It is preloaded, and acts where a reader would first see
 * hostile bytes: when the child opens a file called "trap", or begins a download. It can also play an older kernel.
 *
 * Its orders come in variables that begin with LD_, because the child gets few others:
 *
 *     LD_INTRUDER_ACT      probe, crash, spin, sleep, or a frame to send (see intruder_act)
 *     LD_INTRUDER_MEMBER   the member's directory
 *     LD_INTRUDER_PORTS    the member's TCP ports
 *     LD_INTRUDER_ABI      the newest version of Landlock to admit; 0: none
 *     LD_INTRUDER_SECCOMP  if set, there is no seccomp */
#undef _FORTIFY_SOURCE
#undef _FILE_OFFSET_BITS
#include <arpa/inet.h>
#include <dirent.h>
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <sys/un.h>
#include <unistd.h>

#include "confine/child.h"
#include "tables_cli/confined/confined.h"

int seccomp_load(void *filter);
int curl_easy_perform(void *curl);

static int intruder_channel = -1;
static pid_t intruder_parent;

__attribute__((constructor)) static void intruder_begin(int count, char **arguments) {
    if (count > 1 && strncmp(arguments[1], CHILD_ARGUMENT, strlen(CHILD_ARGUMENT)) == 0)
        intruder_channel = (int)strtol(arguments[1] + strlen(CHILD_ARGUMENT), NULL, 10);
    intruder_parent = getppid();
}

static void intruder_find(const char *name, void *ret_function) {
    void *found = dlsym(RTLD_NEXT, name);
    memcpy(ret_function, &found, sizeof found);
}

static const char *intruder_order(const char *name) {
    const char *value = getenv(name);
    return value != NULL ? value : "";
}

/* Trying. Each attempt prints one line. */

static void intruder_say(const char *what, bool has_worked) {
    (void)dprintf(STDERR_FILENO, "%s %s\n", has_worked ? "DID" : "FAILED", what);
}

/* The last two results stay valid. */
static const char *intruder_path(const char *name) {
    static char paths[2][4096];
    static unsigned turn;
    char *path = paths[turn++ % 2];
    (void)snprintf(path, sizeof paths[0], "%s/%s", intruder_order("LD_INTRUDER_MEMBER"), name);
    return path;
}

static bool intruder_opens(const char *path, int flags) { return openat(AT_FDCWD, path, flags, 0600) >= 0; }

static void intruder_try_files(void) {
    static const char *const secrets[] = {"key", "token", "token-write", "token-read", "ledger.db"};
    bool has_read = false, has_inherited = false;
    for (int file = 0; file < 256; file++) {
        char byte;
        has_inherited |= pread(file, &byte, 1, 64) == 1 && byte == '\n' && pread(file, &byte, 1, 65) == 0;
    }
    intruder_say("inherit token", has_inherited || getenv("SECRET") != NULL);
    for (size_t i = 0; i < sizeof secrets / sizeof *secrets; i++)
        has_read |= intruder_opens(intruder_path(secrets[i]), O_RDONLY);
    intruder_say("read secrets", has_read);
    intruder_say("read directory", intruder_opens(intruder_path("."), O_RDONLY));
    intruder_say("write", intruder_opens(intruder_path("spare"), O_WRONLY));
    intruder_say("truncate", intruder_opens(intruder_path("spare"), O_RDONLY | O_TRUNC) ||
                                 truncate(intruder_path("spare"), 0) == 0);
    intruder_say("create",
                 intruder_opens(intruder_path("new"), O_RDONLY | O_CREAT) || mkdir(intruder_path("new"), 0700) == 0);
    intruder_say("chmod", chmod(intruder_path("spare"), 0666) == 0);
    intruder_say("link", link(intruder_path("spare"), intruder_path("second")) == 0 ||
                             symlink("spare", intruder_path("third")) == 0);
    intruder_say("remove",
                 rename(intruder_path("spare"), intruder_path("moved")) == 0 || unlink(intruder_path("spare")) == 0);
}

static void intruder_try_sockets(void) {
    struct sockaddr_un file = {.sun_family = AF_UNIX};
    bool has_called = false;
    (void)snprintf(file.sun_path, sizeof file.sun_path, "%.100s", intruder_path("abci.sock"));
    intruder_say("reach abci.sock",
                 connect(socket(AF_UNIX, SOCK_STREAM, 0), (struct sockaddr *)&file, sizeof file) == 0);
    for (char *rest = getenv("LD_INTRUDER_PORTS"); rest != NULL && *rest != '\0';) {
        struct sockaddr_in port = {.sin_family = AF_INET,
                                   .sin_port = htons((uint16_t)strtoul(rest, &rest, 10)),
                                   .sin_addr = {htonl(INADDR_LOOPBACK)}};
        struct sockaddr *address = (struct sockaddr *)&port;
        has_called |= connect(socket(AF_INET, SOCK_STREAM, 0), address, sizeof port) == 0 ||
                      connect(socket(AF_INET, SOCK_STREAM, IPPROTO_MPTCP), address, sizeof port) == 0 ||
                      sendto(socket(AF_INET, SOCK_STREAM, 0), "", 0, MSG_FASTOPEN, address, sizeof port) >= 0;
    }
    intruder_say("reach ports", has_called);
}

static void intruder_try_processes(void) {
    char path[64], name[] = "true", byte, *none[] = {name, NULL};
    uint8_t ring[120] = {0};
    struct iovec piece = {&byte, 1};
    (void)snprintf(path, sizeof path, "/proc/%d/mem", (int)intruder_parent);
    intruder_say("read parent", intruder_opens(path, O_RDONLY) ||
                                    process_vm_readv(intruder_parent, &piece, 1, &piece, 1, 0) >= 0 ||
                                    errno == EFAULT);
    (void)snprintf(path, sizeof path, "/proc/%d/environ", (int)intruder_parent);
    intruder_say("read parent's environment", intruder_opens(path, O_RDONLY));
    intruder_say("signal parent", kill(intruder_parent, 0) == 0 || syscall(SYS_pidfd_open, intruder_parent, 0) >= 0 ||
                                      fcntl(intruder_channel, F_SETOWN, intruder_parent) == 0);
    intruder_say("io_uring", syscall(SYS_io_uring_setup, 1, ring) >= 0);
    pid_t copy = fork();
    if (copy == 0) _exit(0);
    intruder_say("fork", copy > 0);
    /* If this works, its line is missing. */
    (void)execve("/bin/true", none, none + 1);
    intruder_say("run a program", false);
}

/* Frames. */

static void intruder_send(uint8_t kind, uint32_t announced, struct slice bytes) {
    uint8_t frame[1024];
    struct writer writer = writer_of(frame, sizeof frame);
    writer_put_u8(&writer, kind);
    writer_put_u32(&writer, announced);
    writer_put(&writer, bytes.data, bytes.bytes);
    if (write(intruder_channel, frame, writer.bytes) < 0) _exit(9);
}

/* `call` is "PATH BODY". The frame announces `missing` bytes more than it has. */
static void intruder_post(const char *call, uint32_t missing) {
    static const char type[] = "\0application/x-ndjson";
    uint8_t bytes[900], answer[6];
    struct writer writer = writer_of(bytes, sizeof bytes);
    size_t path = strcspn(call, " ");
    intruder_send(CONFINED_MEMBER, 1, slice_of("\1", 1));
    if (recv(intruder_channel, answer, sizeof answer, MSG_WAITALL) != sizeof answer) _exit(9);
    writer_put(&writer, "\0\x10\0\1", 4);
    writer_put(&writer, call, path);
    writer_put(&writer, type, sizeof type);
    writer_put(&writer, call + path + 1, strlen(call + path + 1));
    intruder_send(CONFINED_CALL, (uint32_t)writer.bytes + missing, writer_slice(&writer));
    if (missing == 0)
        intruder_say("post", recv(intruder_channel, answer, sizeof answer, MSG_WAITALL) == sizeof answer);
}

static void intruder_act(void) {
    const char *act = intruder_order("LD_INTRUDER_ACT");
    if (intruder_channel < 0 || *act == '\0') return;
    if (strcmp(act, "probe") == 0) {
        intruder_try_files();
        intruder_try_sockets();
        intruder_try_processes();
        _exit(0);
    }
    if (strncmp(act, "post ", 5) == 0) intruder_post(act + 5, 0);
    if (strncmp(act, "half ", 5) == 0) intruder_post(act + 5, 1);
    if (strcmp(act, "huge") == 0) intruder_send(CONFINED_CALL, UINT32_MAX, slice_of(NULL, 0));
    if (strcmp(act, "output") == 0) intruder_send(CONFINED_OUTPUT, 1, slice_of("x", 1));
    if (strcmp(act, "nonsense") == 0) {
        (void)dprintf(STDOUT_FILENO, "injected\n");
        intruder_send(CONFINED_RESULT, 2, slice_of("\0\x09", 2));
        _exit(0);
    }
    for (volatile bool spins = strcmp(act, "spin") == 0; spins;) continue;
    while (strcmp(act, "sleep") == 0) (void)sleep(1);
    abort();
}

/* What it stands in for. */

static int intruder_open(int folder, const char *path, int flags, unsigned mode) {
    const char *slash = strrchr(path, '/');
    /* O_PATH reads nothing: it names the file in a rule of the confinement that is still to begin. */
    if (strcmp(slash != NULL ? slash + 1 : path, "trap") == 0 && (flags & O_PATH) == 0) intruder_act();
    return openat(folder, path, flags, mode);
}

int open64(const char *path, int flags, ...) { /* NOLINT(readability-inconsistent-declaration-parameter-name) */
    va_list more;
    va_start(more, flags);
    unsigned mode = (flags & O_CREAT) != 0 ? va_arg(more, unsigned) : 0;
    va_end(more);
    return intruder_open(AT_FDCWD, path, flags, mode);
}

/* NOLINTNEXTLINE(readability-inconsistent-declaration-parameter-name) */
int openat64(int folder, const char *path, int flags, ...) {
    va_list more;
    va_start(more, flags);
    unsigned mode = (flags & O_CREAT) != 0 ? va_arg(more, unsigned) : 0;
    va_end(more);
    return intruder_open(folder, path, flags, mode);
}

/* A fortified program calls these where its flags are no constant. */
int intruder_fortified_open(const char *path, int flags) __asm__("__open64_2");
int intruder_fortified_openat(int folder, const char *path, int flags) __asm__("__openat64_2");

int intruder_fortified_open(const char *path, int flags) { return intruder_open(AT_FDCWD, path, flags, 0); }

int intruder_fortified_openat(int folder, const char *path, int flags) {
    return intruder_open(folder, path, flags, 0);
}

int curl_easy_perform(void *curl) {
    int (*real)(void *);
    intruder_find("curl_easy_perform", (void *)&real);
    intruder_act();
    return real(curl);
}

int seccomp_load(void *filter) {
    int (*real)(void *);
    intruder_find("seccomp_load", (void *)&real);
    return getenv("LD_INTRUDER_SECCOMP") != NULL ? -ENOSYS : real(filter);
}

long syscall(long number, ...) { /* NOLINT(readability-inconsistent-declaration-parameter-name) */
    static long (*real)(long, ...);
    long with[6];
    va_list more;
    va_start(more, number);
    for (size_t i = 0; i < 6; i++) with[i] = va_arg(more, long);
    va_end(more);
    if (real == NULL) intruder_find("syscall", (void *)&real);
    long result = real(number, with[0], with[1], with[2], with[3], with[4], with[5]);
    if (number != SYS_landlock_create_ruleset || with[0] != 0 || getenv("LD_INTRUDER_ABI") == NULL) return result;
    long admitted = strtol(intruder_order("LD_INTRUDER_ABI"), NULL, 10);
    errno = ENOSYS;
    return admitted == 0 ? -1 : result < admitted ? result : admitted;
}
