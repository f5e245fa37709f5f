/* Root as the owner of a member's directory (home/owner.h).
 *
 * The owner may be unable to reach its own directory, as with a container's volume below a folder of root's. SQLite needs
 * the whole path, so root then keeps the right to search and read, but not to write. owner_open does without that right from
 * the member's directory on. */
#include "home/owner.h"

#include <errno.h>
#include <fcntl.h>
#include <grp.h>
#include <limits.h>
#include <linux/capability.h>
#include <pwd.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/fsuid.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "base/check.h"

enum { OWNER_DEPTH_MAX = 8, OWNER_GROUPS_MAX = 64, OWNER_PATH_BYTES = 2 * PATH_MAX };

/* All zeros is root. */
struct owner_identity {
    uid_t user;
    gid_t group; /* of the directory */
    bool is_out_of_reach;
};

static struct {
    struct owner_identity identity;
    struct stat directory;
    bool is_final;
    char **names; /* absolute */
    size_t names_count;
} owner_command;

static _Thread_local struct owner_identity owner_outer[OWNER_DEPTH_MAX];
static _Thread_local unsigned owner_depth;

static bool owner_applies(void) { return !owner_command.is_final && geteuid() == 0; }

/* Changing the user. */

static bool owner_has_right(unsigned right) {
    struct __user_cap_header_struct header = {.version = _LINUX_CAPABILITY_VERSION_3};
    struct __user_cap_data_struct held[2] = {0};
    return syscall(SYS_capget, &header, held) == 0 && (held[0].effective >> right & 1) != 0;
}

static void owner_set_searching(bool searches) {
    struct __user_cap_header_struct header = {.version = _LINUX_CAPABILITY_VERSION_3};
    struct __user_cap_data_struct held[2] = {0};
    const unsigned right = 1U << CAP_DAC_READ_SEARCH;
    int error = errno;
    if (syscall(SYS_capget, &header, held) == 0) {
        held[0].effective = searches ? held[0].effective | (held[0].permitted & right) : held[0].effective & ~right;
        (void)syscall(SYS_capset, &header, held);
    }
    errno = error;
}

/* A user without an account, as in a container, has only the directory's group. */
static size_t owner_groups(struct owner_identity identity, gid_t ret_groups[OWNER_GROUPS_MAX]) {
    char texts[4096];
    struct passwd entry, *account = NULL;
    int count = OWNER_GROUPS_MAX;
    ret_groups[0] = identity.group;
    if (getpwuid_r(identity.user, &entry, texts, sizeof texts, &account) != 0 || account == NULL) return 1;
    ret_groups[0] = account->pw_gid;
    return getgrouplist(account->pw_name, account->pw_gid, ret_groups, &count) > 0 ? (size_t)count : 1;
}

/* A service's filter may refuse the call, and that must not hide why a file has just failed to open. */
uid_t owner_user(void) {
    int error = errno;
    int user = owner_applies() ? setfsuid((uid_t)-1) : -1;
    errno = error;
    return user != -1 ? (uid_t)user : geteuid();
}

gid_t owner_group(void) { return owner_user() == geteuid() ? getegid() : (gid_t)setfsgid((gid_t)-1); }

static struct owner_identity owner_present(void) {
    uid_t user = owner_user();
    if (user == 0) return (struct owner_identity){0};
    return (struct owner_identity){user, (gid_t)setfsgid((gid_t)-1), owner_has_right(CAP_DAC_READ_SEARCH)};
}

/* The C library's setgroups would reach all threads. The kernel forgets the signal for a parent's death at each change. */
static void owner_switch(struct owner_identity to) {
    static _Thread_local gid_t roots[OWNER_GROUPS_MAX];
    static _Thread_local int roots_count;
    gid_t groups[OWNER_GROUPS_MAX];
    int error = errno, death = 0;
    bool is_root = owner_user() == 0;
    if (is_root && to.user == 0) return;
    (void)prctl(PR_GET_PDEATHSIG, &death);
    if (is_root) roots_count = getgroups(OWNER_GROUPS_MAX, roots);
    (void)setfsuid(0);
    if (to.user == 0) {
        (void)syscall(SYS_setgroups, roots_count > 0 ? roots_count : 0, roots);
        (void)setfsgid(getegid());
    } else if (owner_has_right(CAP_SETUID)) {
        (void)syscall(SYS_setgroups, owner_groups(to, groups), groups);
        (void)setfsgid(groups[0]);
        (void)setfsuid(to.user);
        if (to.is_out_of_reach) owner_set_searching(true);
    }
    (void)prctl(PR_SET_PDEATHSIG, death);
    errno = error;
}

/* Leaves this thread as that owner. */
static struct owner_identity owner_take(const char *directory, const struct stat *about) {
    struct owner_identity identity = {about->st_uid, about->st_gid, false};
    struct stat reached;
    owner_switch(identity);
    identity.is_out_of_reach = stat(directory, &reached) != 0 && errno == EACCES;
    if (identity.is_out_of_reach) owner_set_searching(true);
    return identity;
}

/* Paths. */

/* Links and dots stay, since the way matters. A path that is too long becomes empty. */
static void owner_absolute(const char *path, char ret_path[OWNER_PATH_BYTES]) {
    char here[PATH_MAX] = "";
    if (path[0] != '/' && (getcwd(here, sizeof here) == NULL || here[1] == '\0')) here[0] = '\0';
    if (snprintf(ret_path, OWNER_PATH_BYTES, "%s%s%s", here, path[0] != '/' ? "/" : "", path) >= OWNER_PATH_BYTES)
        ret_path[0] = '\0';
}

/* A directory of root's counts as the user's who has put a link to it there. */
static bool owner_look(const char *directory, struct stat *ret_about) {
    struct stat link;
    if (stat(directory, ret_about) != 0 || !S_ISDIR(ret_about->st_mode)) return false;
    if (ret_about->st_uid == 0 && lstat(directory, &link) == 0) {
        ret_about->st_uid = link.st_uid;
        ret_about->st_gid = link.st_gid;
    }
    return ret_about->st_uid != 0;
}

static bool owner_holds(const char *directory, const char *name) {
    char path[OWNER_PATH_BYTES + 32];
    struct stat about;
    (void)snprintf(path, sizeof path, "%s/%s", directory, name);
    return lstat(path, &about) == 0;
}

static bool owner_is_members(const char *directory, struct stat *ret_about) {
    const struct stat *own = &owner_command.directory;
    if (!owner_look(directory, ret_about)) return false;
    if (owner_command.identity.user != 0 && ret_about->st_dev == own->st_dev && ret_about->st_ino == own->st_ino)
        return true;
    return owner_holds(directory, "joining.json") ||
           (owner_holds(directory, "config.json") && owner_holds(directory, "genesis.json"));
}

/* The length of the first member's directory on the way along an absolute path, or 0. "DIR/.." does not lead into DIR. */
static size_t owner_find_member(char *path, struct stat *ret_about) {
    for (size_t end = 0; path[end] != '\0';) {
        end += 1 + strcspn(path + end + 1, "/");
        const char after = path[end], *rest = path + end;
        while (strncmp(rest, "//", 2) == 0 || strncmp(rest, "/./", 3) == 0) rest += rest[1] == '/' ? 1 : 2;
        if (strncmp(rest, "/../", 4) == 0 || strcmp(rest, "/..") == 0) continue;
        path[end] = '\0';
        bool is_found = owner_is_members(path, ret_about);
        path[end] = after;
        if (is_found) return end;
    }
    return 0;
}

/* `ends` are the characters with which the path may go on. */
static bool owner_is_named(const char *path, const char *ends) {
    for (size_t i = 0; i < owner_command.names_count; i++) {
        size_t bytes = strlen(owner_command.names[i]);
        if (strncmp(path, owner_command.names[i], bytes) == 0 && strchr(ends, path[bytes]) != NULL) return true;
    }
    return false;
}

static void owner_keep_name(const char *path) {
    if (path[0] == '\0' || owner_is_named(path, "/")) return;
    owner_command.names = realloc(owner_command.names, (owner_command.names_count + 1) * sizeof *owner_command.names);
    char *copy = strdup(path);
    CHECK(owner_command.names != NULL && copy != NULL);
    owner_command.names[owner_command.names_count++] = copy;
}

void owner_name(const char *path) {
    char whole[OWNER_PATH_BYTES];
    if (path == NULL || path[0] == '\0' || !owner_applies()) return;
    owner_absolute(path, whole);
    for (size_t bytes = strlen(whole); bytes > 0 && whole[bytes - 1] == '/';) whole[--bytes] = '\0';
    owner_keep_name(whole);
}

void owner_forget_names(void) {
    while (owner_command.names_count > 0) free(owner_command.names[--owner_command.names_count]);
    free(owner_command.names);
    owner_command.names = NULL;
}

/* A whole command. */

void owner_act_as_root(void) {
    owner_command.identity = (struct owner_identity){0};
    if (owner_applies()) owner_switch(owner_command.identity);
}

bool owner_act_for(const char *directory) {
    char whole[OWNER_PATH_BYTES];
    owner_act_as_root();
    if (!owner_applies()) return true;
    owner_absolute(directory, whole);
    for (size_t bytes = strlen(whole); bytes > 1 && whole[bytes - 1] == '/';) whole[--bytes] = '\0';
    if (!owner_look(whole, &owner_command.directory)) return true;
    if (!owner_has_right(CAP_SETUID)) return !owner_has_right(CAP_DAC_OVERRIDE);
    owner_command.identity = owner_take(whole, &owner_command.directory);
    return true;
}

void owner_stay_root(void) {
    owner_act_as_root();
    owner_command.is_final = true;
}

bool owner_become(void) {
    struct owner_identity to = owner_applies() ? owner_present() : (struct owner_identity){0};
    int death = 0;
    owner_command.is_final = true;
    return to.user == 0 || (prctl(PR_GET_PDEATHSIG, &death) == 0 && setresgid(to.group, to.group, to.group) == 0 &&
                            setresuid(to.user, to.user, to.user) == 0 && prctl(PR_SET_PDEATHSIG, death) == 0);
}

/* One path. */

/* Returns as owner_find_member does. */
static size_t owner_enter_at(char *whole) {
    struct stat about;
    int error = errno;
    CHECK(owner_depth < OWNER_DEPTH_MAX);
    owner_outer[owner_depth++] = owner_present();
    owner_switch((struct owner_identity){0});
    size_t end = owner_find_member(whole, &about);
    const char after = whole[end];
    if (end > 0) {
        whole[end] = '\0';
        (void)owner_take(whole, &about);
        whole[end] = after;
    } else if (!owner_is_named(whole, "/.-")) {
        owner_switch(owner_command.identity);
    }
    errno = error;
    return end;
}

void owner_enter(const char *path) {
    char whole[OWNER_PATH_BYTES];
    if (!owner_applies()) return;
    owner_absolute(path, whole);
    (void)owner_enter_at(whole);
}

void owner_leave(void) {
    if (!owner_applies()) return;
    CHECK(owner_depth > 0);
    owner_switch(owner_outer[--owner_depth]);
}

/* Root may have put a file of its own there, and named it. A second hard link could make it any file of root's. */
static int owner_open_roots(int folder, const char *name, int flags) {
    struct stat about;
    owner_switch((struct owner_identity){0});
    int file = strchr(name, '/') == NULL ? openat(folder, name, flags | O_NOFOLLOW) : -1;
    if (file >= 0 && fstat(file, &about) == 0 && S_ISREG(about.st_mode) && about.st_nlink == 1) return file;
    if (file >= 0) (void)close(file);
    errno = EACCES;
    return -1;
}

int owner_open(const char *path, int flags) {
    char whole[OWNER_PATH_BYTES];
    if (!owner_applies() || path[0] == '\0') return open(path, flags);
    owner_absolute(path, whole);
    size_t end = owner_enter_at(whole);
    if (end == 0 || whole[end] == '\0') {
        if (end == 0 && owner_user() != 0) owner_set_searching(false);
        return owner_leave_with(open(path, flags));
    }
    const char *name = whole + end + strspn(whole + end, "/");
    bool is_named = owner_is_named(whole, "");
    whole[end] = '\0';
    int folder = open(whole, O_PATH | O_DIRECTORY | O_CLOEXEC);
    if (folder < 0) return owner_leave_with(-1);
    if (owner_user() != 0) owner_set_searching(false);
    int file = openat(folder, name[0] != '\0' ? name : ".", flags);
    if (file < 0 && errno == EACCES && is_named) file = owner_open_roots(folder, name, flags);
    int error = errno;
    (void)close(folder);
    errno = error;
    return owner_leave_with(file);
}

int owner_access(const char *path, int mode) {
    bool searches = owner_applies() && owner_present().is_out_of_reach;
    if (searches) owner_set_searching(false);
    int result = faccessat(AT_FDCWD, path, mode, AT_EACCESS);
    if (searches) owner_set_searching(true);
    return result;
}

bool owner_is_denied(const char *directory, const char *path) {
    struct stat about;
    if (!owner_applies() || !owner_look(directory, &about)) return false;
    const struct owner_identity before = owner_present();
    owner_switch((struct owner_identity){about.st_uid, about.st_gid, false});
    bool is_denied = owner_access(path, R_OK) != 0 && errno == EACCES;
    owner_switch(before);
    return is_denied;
}
