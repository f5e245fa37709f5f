/* Descriptors, capabilities and Landlock (confine/sandbox.h). */
#include "confine/sandbox.h"

#include <dirent.h>
#include <fcntl.h>
#include <linux/capability.h>
#include <linux/landlock.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "confine/syscalls.h"

/* What was inherited. */

static bool sandbox_names(const struct sandbox *sandbox, int file) {
    struct stat held, named;
    if (fstat(file, &held) != 0) return false;
    for (size_t i = 0; i < sandbox->paths_count; i++) {
        const char *path = sandbox->paths[i];
        if (strcmp(path, "-") == 0
                ? file == STDIN_FILENO
                : stat(path, &named) == 0 && named.st_dev == held.st_dev && named.st_ino == held.st_ino)
            return true;
    }
    return false;
}

/* The shell's <(...) is a path that works only while its descriptor is open. */
static void sandbox_close_files(const struct sandbox *sandbox, int kept) {
    DIR *listing = opendir("/proc/self/fd");
    for (long file = STDERR_FILENO + 1, end = listing == NULL ? sysconf(_SC_OPEN_MAX) : 0; file < end; file++)
        if (file != kept) (void)close((int)file);
    for (const struct dirent *entry; listing != NULL && (entry = readdir(listing)) != NULL;) {
        int file = (int)strtol(entry->d_name, NULL, 10);
        if (file > STDERR_FILENO && file != kept && file != dirfd(listing) && !sandbox_names(sandbox, file))
            (void)close(file);
    }
    if (listing != NULL) (void)closedir(listing);
    if (fcntl(STDIN_FILENO, F_GETFD) < 0 || sandbox_names(sandbox, STDIN_FILENO)) return;
    (void)close(STDIN_FILENO);
    (void)open("/dev/null", O_RDONLY); /* programs that it runs need one too */
}

void sandbox_close_all_but(int kept) { sandbox_close_files(&(struct sandbox){0}, kept); }

/* Root keeps what it takes to read another user's input, and to replace his output. */
#define SANDBOX_READING (1U << CAP_DAC_OVERRIDE | 1U << CAP_DAC_READ_SEARCH)
#define SANDBOX_WRITING (SANDBOX_READING | 1U << CAP_CHOWN | 1U << CAP_FOWNER)

void sandbox_keep_capabilities(uint32_t kept) {
    struct __user_cap_header_struct header = {.version = _LINUX_CAPABILITY_VERSION_3};
    struct __user_cap_data_struct held[2] = {0}, left[2] = {0};
    (void)syscall(SYS_capget, &header, held);
    left[0].effective = left[0].permitted = held[0].effective & kept;
    (void)syscall(SYS_capset, &header, left);
    (void)prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0);
}

/* Landlock. What is newer than its first version is spelled out, since the headers may be older than the kernel. */

enum { SANDBOX_ABI_PORTS = 4, SANDBOX_ABI_SCOPES = 6, SANDBOX_RULE_PORT = 2 };
enum { SANDBOX_TCP_BIND = 1, SANDBOX_TCP_CONNECT = 2, SANDBOX_SCOPE_SOCKETS = 1, SANDBOX_SCOPE_SIGNALS = 2 };

struct sandbox_ruleset {
    uint64_t files, network, scopes;
};

struct sandbox_port_rule {
    uint64_t access, port;
};

/* These hold no secrets, unlike /etc, /etc/ssl or /usr/local as a whole. */
static const char *const sandbox_system[] = {
    /* Libraries that are loaded late, time zones and public suffixes. */
    "/lib", "/lib64", "/usr/lib", "/usr/lib64", "/usr/local/lib", "/etc/ld.so.cache", "/dev/urandom",
    "/etc/localtime", "/usr/share/zoneinfo", "/usr/share/publicsuffix",
    /* Host names. */
    "/etc/resolv.conf", "/etc/hosts", "/etc/nsswitch.conf", "/etc/host.conf", "/etc/gai.conf", "/etc/services",
    /* Certificate authorities and the settings of TLS. */
    "/etc/ssl/certs", "/etc/ssl/cert.pem", "/etc/ssl/ca-bundle.pem", "/etc/ssl/openssl.cnf", "/etc/pki/tls/certs",
    "/etc/pki/tls/openssl.cnf", "/etc/pki/ca-trust", "/etc/ca-certificates", "/usr/share/ca-certificates",
    "/usr/local/share/ca-certificates", "/var/lib/ca-certificates", "/etc/crypto-policies",
    "/usr/share/crypto-policies", "/etc/gnutls"};
static const char *const sandbox_system_variables[] = {"TZDIR", "SSL_CERT_FILE", "SSL_CERT_DIR", "OPENSSL_CONF",
                                                       "OPENSSL_MODULES"};

/* A path that is missing gets no rule, and a pipe needs none. */
static void sandbox_allow(int ruleset, int folder, const char *path, bool is_deep) {
    struct stat about;
    struct landlock_path_beneath_attr rule = {.allowed_access = LANDLOCK_ACCESS_FS_READ_FILE,
                                              .parent_fd =
                                                  path != NULL ? openat(folder, path, O_PATH | O_CLOEXEC) : -1};
    if (rule.parent_fd < 0) return;
    if (fstat(rule.parent_fd, &about) != 0 || S_ISDIR(about.st_mode))
        rule.allowed_access = LANDLOCK_ACCESS_FS_READ_DIR | (is_deep ? LANDLOCK_ACCESS_FS_READ_FILE : 0);
    (void)syscall(SYS_landlock_add_rule, ruleset, LANDLOCK_RULE_PATH_BENEATH, &rule, 0);
    (void)close(rule.parent_fd);
}

static void sandbox_allow_files(int ruleset, const struct sandbox *sandbox) {
    for (size_t i = 0; i < sizeof sandbox_system / sizeof *sandbox_system; i++)
        sandbox_allow(ruleset, AT_FDCWD, sandbox_system[i], true);
    for (size_t i = 0; i < sizeof sandbox_system_variables / sizeof *sandbox_system_variables; i++)
        sandbox_allow(ruleset, AT_FDCWD, getenv(sandbox_system_variables[i]), true);
    for (size_t i = 0; i < sandbox->paths_count; i++) sandbox_allow(ruleset, AT_FDCWD, sandbox->paths[i], false);
    DIR *listing = sandbox->folder != NULL ? opendir(sandbox->folder) : NULL;
    if (listing == NULL) return;
    for (const struct dirent *entry; (entry = readdir(listing)) != NULL;)
        if (entry->d_name[0] != '.') sandbox_allow(ruleset, dirfd(listing), entry->d_name, false);
    (void)closedir(listing);
}

static bool sandbox_closes(const struct sandbox *sandbox, uint64_t port) {
    for (size_t i = 0; i < SANDBOX_PORTS_MAX; i++)
        if (sandbox->closed_ports[i] == port) return true;
    return false;
}

static bool sandbox_closes_any(const struct sandbox *sandbox) {
    for (size_t i = 0; i < SANDBOX_PORTS_MAX; i++)
        if (sandbox->closed_ports[i] != 0) return true;
    return false;
}

/* Landlock can only allow, and a server may redirect to any port. */
static void sandbox_allow_ports(int ruleset, const struct sandbox *sandbox) {
    for (struct sandbox_port_rule rule = {SANDBOX_TCP_CONNECT, 1}; rule.port <= UINT16_MAX; rule.port++)
        if (!sandbox_closes(sandbox, rule.port))
            (void)syscall(SYS_landlock_add_rule, ruleset, SANDBOX_RULE_PORT, &rule, 0);
}

static uint64_t sandbox_file_rights(long abi) {
    return (UINT64_C(1) << (13 + (abi >= 2) + (abi >= 3) + (abi >= 5))) - 1;
}

/* Returns the version of Landlock that is in force, or 0. */
static long sandbox_landlock(const struct sandbox *sandbox) {
    long abi = syscall(SYS_landlock_create_ruleset, NULL, 0, LANDLOCK_CREATE_RULESET_VERSION);
    if (abi < 1) return 0;
    bool is_online = sandbox->has_network, picks_ports = is_online && sandbox_closes_any(sandbox);
    struct sandbox_ruleset handled = {.files = sandbox_file_rights(abi)};
    if (abi >= SANDBOX_ABI_PORTS)
        handled.network = SANDBOX_TCP_BIND | (picks_ports || !is_online ? SANDBOX_TCP_CONNECT : 0);
    if (abi >= SANDBOX_ABI_SCOPES) handled.scopes = SANDBOX_SCOPE_SOCKETS | SANDBOX_SCOPE_SIGNALS;
    int ruleset = (int)syscall(SYS_landlock_create_ruleset, &handled, sizeof handled, 0);
    if (ruleset < 0) return 0;
    sandbox_allow_files(ruleset, sandbox);
    if (abi >= SANDBOX_ABI_PORTS && picks_ports) sandbox_allow_ports(ruleset, sandbox);
    if (syscall(SYS_landlock_restrict_self, ruleset, 0) != 0) abi = 0;
    (void)close(ruleset);
    return abi;
}

unsigned sandbox_enter(const struct sandbox *sandbox, int kept) {
    sandbox_close_files(sandbox, kept);
    sandbox_keep_capabilities(SANDBOX_READING);
    long abi = sandbox_landlock(sandbox);
    unsigned missing = abi == 0 ? SANDBOX_NO_FILES : 0;
    if (abi < SANDBOX_ABI_PORTS && sandbox->has_network && sandbox_closes_any(sandbox)) missing |= SANDBOX_NO_PORTS;
    return syscalls_load(sandbox->has_network) ? missing : missing | SANDBOX_NO_CALLS;
}

static void sandbox_allow_writing(int ruleset, const char *path, uint64_t access) {
    struct landlock_path_beneath_attr rule = {.allowed_access = access, .parent_fd = open(path, O_PATH | O_CLOEXEC)};
    if (rule.parent_fd < 0) return;
    (void)syscall(SYS_landlock_add_rule, ruleset, LANDLOCK_RULE_PATH_BENEATH, &rule, 0);
    (void)close(rule.parent_fd);
}

/* A child may have to mute itself. */
void sandbox_limit_writing(const char *const *folders, size_t count) {
    const uint64_t reading = LANDLOCK_ACCESS_FS_EXECUTE | LANDLOCK_ACCESS_FS_READ_FILE | LANDLOCK_ACCESS_FS_READ_DIR;
    sandbox_keep_capabilities(SANDBOX_WRITING);
    long abi = syscall(SYS_landlock_create_ruleset, NULL, 0, LANDLOCK_CREATE_RULESET_VERSION);
    const struct sandbox_ruleset handled = {.files = sandbox_file_rights(abi) & ~reading};
    int ruleset = abi >= 1 ? (int)syscall(SYS_landlock_create_ruleset, &handled, sizeof handled, 0) : -1;
    if (ruleset < 0) return;
    for (size_t i = 0; i < count; i++) sandbox_allow_writing(ruleset, folders[i], handled.files);
    sandbox_allow_writing(ruleset, "/dev/null", LANDLOCK_ACCESS_FS_WRITE_FILE);
    (void)syscall(SYS_landlock_restrict_self, ruleset, 0);
    (void)close(ruleset);
}
