/* The system call filter, over libseccomp (confine/syscalls.h). Calls are given by name, because each architecture lacks
 * some of them. */
#include "confine/syscalls.h"

#include <errno.h>
#include <fcntl.h>
#include <linux/netlink.h>
#include <netinet/in.h>
#include <sched.h>
#include <seccomp.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <unistd.h>

/* clang-format off */
static const char *const syscalls_free_calls[] = {
    /* Descriptors that it has. */
    "read", "readv", "pread64", "write", "writev", "pwrite64", "lseek", "_llseek", "close", "dup", "dup2", "dup3",
    "fsync", "fdatasync", "ftruncate", "ftruncate64", "getdents64", "pipe", "pipe2", "eventfd2",
    "poll", "ppoll", "ppoll_time64", "select", "_newselect", "pselect6", "pselect6_time64",
    "recv", "recvfrom", "recvmsg", "shutdown", "getsockname", "getpeername", "getsockopt",
    /* Names of files. */
    "stat", "stat64", "lstat", "lstat64", "fstat", "fstat64", "newfstatat", "fstatat64", "statx",
    "access", "faccessat", "faccessat2", "readlink", "readlinkat", "getcwd",
    /* Memory and threads. */
    "brk", "mmap", "mmap2", "mremap", "munmap", "mprotect", "madvise",
    "futex", "futex_time64", "set_robust_list", "rseq", "sched_yield", "sched_getaffinity", "exit", "exit_group",
    /* Time and its own signals. */
    "clock_gettime", "clock_gettime64", "clock_getres", "gettimeofday", "time",
    "nanosleep", "clock_nanosleep", "clock_nanosleep_time64", "restart_syscall",
    "rt_sigaction", "rt_sigprocmask", "rt_sigreturn", "sigreturn", "sigaltstack",
    /* Itself. */
    "getpid", "gettid", "getuid", "geteuid", "getgid", "getegid", "getuid32", "geteuid32", "getgid32", "getegid32",
    "getrandom", "getrlimit", "ugetrlimit", "uname", "sysinfo",
};
/* clang-format on */

/* A call that is allowed if the bits of `mask` in one argument are `value`. */
struct syscalls_rule {
    const char *call;
    unsigned argument;
    uint64_t mask, value;
};

#define SYSCALLS_INT     UINT64_C(0xffffffff)
#define SYSCALLS_WRITING (O_ACCMODE | O_CREAT | O_TRUNC)
#if defined(__s390__)
#define SYSCALLS_CLONE_FLAGS 1
#else
#define SYSCALLS_CLONE_FLAGS 0
#endif

static const struct syscalls_rule syscalls_rules[] = {
    {"open", 1, SYSCALLS_WRITING, O_RDONLY},
    {"openat", 2, SYSCALLS_WRITING, O_RDONLY},
    {"clone", SYSCALLS_CLONE_FLAGS, CLONE_THREAD, CLONE_THREAD},
    {"prlimit64", 2, UINT64_MAX, 0},
    {"ioctl", 1, SYSCALLS_INT, TCGETS},
#ifdef __x86_64__
    {"ioctl", 1, SYSCALLS_INT, 0x802c542a}, /* TCGETS2, which newer C libraries use in isatty */
#endif
    {"ioctl", 1, SYSCALLS_INT, TIOCGWINSZ},
    {"ioctl", 1, SYSCALLS_INT, FIONREAD},
    {"ioctl", 1, SYSCALLS_INT, FIONBIO},
    /* TCP Fast Open would connect behind Landlock's back. */
    {"send", 3, MSG_FASTOPEN, 0},
    {"sendto", 3, MSG_FASTOPEN, 0},
    {"sendmsg", 2, MSG_FASTOPEN, 0},
    {"sendmmsg", 3, MSG_FASTOPEN, 0},
};

/* Not F_SETOWN or F_SETLEASE, with which it could signal or hold up another process. */
static const int syscalls_file_commands[] = {F_GETFD, F_SETFD, F_GETFL, F_SETFL, F_GETLK, F_SETLK, F_DUPFD_CLOEXEC};

static void syscalls_add(scmp_filter_ctx filter, uint32_t action, const char *call, unsigned count,
                         const struct scmp_arg_cmp *conditions) {
    int number = seccomp_syscall_resolve_name(call);
    /* A rule that can't be added leaves its call forbidden. */
    if (number != __NR_SCMP_ERROR) (void)seccomp_rule_add_array(filter, action, number, count, conditions);
}

static struct scmp_arg_cmp syscalls_bits(unsigned argument, uint64_t mask, uint64_t value) {
    return (struct scmp_arg_cmp){argument, SCMP_CMP_MASKED_EQ, mask, value};
}

static void syscalls_allow_if(scmp_filter_ctx filter, struct syscalls_rule rule) {
    struct scmp_arg_cmp condition = syscalls_bits(rule.argument, rule.mask, rule.value);
    syscalls_add(filter, SCMP_ACT_ALLOW, rule.call, 1, &condition);
}

static void syscalls_allow_socket(scmp_filter_ctx filter, const char *call, unsigned family, unsigned type,
                                  unsigned protocol) {
    const struct scmp_arg_cmp conditions[] = {
        syscalls_bits(0, SYSCALLS_INT, family),
        syscalls_bits(1, SYSCALLS_INT & ~(uint64_t)(SOCK_CLOEXEC | SOCK_NONBLOCK), type),
        syscalls_bits(2, SYSCALLS_INT, protocol)};
    syscalls_add(filter, SCMP_ACT_ALLOW, call, 3, conditions);
}

/* Plain TCP and UDP: Landlock doesn't see Multipath TCP. */
static void syscalls_allow_network(scmp_filter_ctx filter) {
    static const unsigned families[] = {AF_INET, AF_INET6};
    for (size_t i = 0; i < sizeof families / sizeof *families; i++) {
        syscalls_allow_socket(filter, "socket", families[i], SOCK_STREAM, 0);
        syscalls_allow_socket(filter, "socket", families[i], SOCK_STREAM, IPPROTO_TCP);
        syscalls_allow_socket(filter, "socket", families[i], SOCK_DGRAM, 0);
        syscalls_allow_socket(filter, "socket", families[i], SOCK_DGRAM, IPPROTO_UDP);
    }
    /* libcurl wakes itself through a pair. Unlike a pair for datagrams, it can't be pointed elsewhere. */
    syscalls_allow_socket(filter, "socketpair", AF_UNIX, SOCK_STREAM, 0);
    syscalls_add(filter, SCMP_ACT_ALLOW, "connect", 0, NULL);
    syscalls_add(filter, SCMP_ACT_ALLOW, "setsockopt", 0, NULL);
}

bool syscalls_load(bool has_network) {
    scmp_filter_ctx filter = seccomp_init(SCMP_ACT_ERRNO(EPERM));
    if (filter == NULL) return false;
    for (size_t i = 0; i < sizeof syscalls_free_calls / sizeof *syscalls_free_calls; i++)
        syscalls_add(filter, SCMP_ACT_ALLOW, syscalls_free_calls[i], 0, NULL);
    for (size_t i = 0; i < sizeof syscalls_rules / sizeof *syscalls_rules; i++)
        syscalls_allow_if(filter, syscalls_rules[i]);
    for (size_t i = 0; i < sizeof syscalls_file_commands / sizeof *syscalls_file_commands; i++) {
        syscalls_allow_if(filter,
                          (struct syscalls_rule){"fcntl", 1, SYSCALLS_INT, (uint64_t)syscalls_file_commands[i]});
        syscalls_allow_if(filter,
                          (struct syscalls_rule){"fcntl64", 1, SYSCALLS_INT, (uint64_t)syscalls_file_commands[i]});
    }
    /* abort() signals its own process. */
    syscalls_allow_if(filter, (struct syscalls_rule){"tgkill", 0, SYSCALLS_INT, (uint64_t)getpid()});
    /* Its flags are out of a filter's sight, and this makes the C library fall back on clone. */
    syscalls_add(filter, SCMP_ACT_ERRNO(ENOSYS), "clone3", 0, NULL);
    if (has_network) syscalls_allow_network(filter);
    bool is_loaded = seccomp_load(filter) == 0;
    seccomp_release(filter);
    return is_loaded;
}

bool syscalls_load_for_netfilter(void) {
    static const char *const calls[] = {
        "read",           "write",        "send",    "sendto",          "recv",       "recvfrom", "poll",
        "ppoll",          "ppoll_time64", "madvise", "restart_syscall", "exit_group", "close",    "clock_gettime",
        "clock_gettime64"};
    scmp_filter_ctx filter = seccomp_init(SCMP_ACT_ERRNO(EPERM));
    if (filter == NULL) return false;
    for (size_t i = 0; i < sizeof calls / sizeof *calls; i++) syscalls_add(filter, SCMP_ACT_ALLOW, calls[i], 0, NULL);
    syscalls_allow_if(filter, (struct syscalls_rule){"setsockopt", 1, SYSCALLS_INT, SOL_NETLINK});
    bool is_loaded = seccomp_load(filter) == 0;
    seccomp_release(filter);
    return is_loaded;
}
