/* Preloaded by test_safe_backup.py and test_losses.py. The disk is full when a file is to get the name $FULL_AT, except to move one back. And a file
 * whose path ends in $SPOILS gets a wrong byte when it is synced. The user credimus exists.
 *
 * $ODD_DISK names a file system to imitate: "fat" has no links, "nfs" can't rename without replacing and turns an flock on a file into a
 * lock on all its bytes, and "fuse" is FAT through FUSE, which has neither way to give a new name. */
#include <errno.h>
#include <fcntl.h>
#include <pwd.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#define BAD_DISK_EXPORT __attribute__((visibility("default")))

enum { BAD_DISK_SPOILT_AT = 3000, BAD_DISK_NOBODY = 65534 };

static bool bad_disk_has_failed;

static bool bad_disk_is_full(const char *name) {
    const char *full_at = getenv("FULL_AT");
    errno = ENOSPC;
    return !bad_disk_has_failed && full_at != NULL && strcmp(name, full_at) == 0;
}

static bool bad_disk_is(const char *name) {
    const char *disk = getenv("ODD_DISK");
    return disk != NULL && strcmp(disk, name) == 0;
}

static int bad_disk_fail(int error) {
    errno = error;
    return -1;
}

BAD_DISK_EXPORT int renameat2(int oldfd, const char *old, int newfd, const char *new, unsigned flags) {
    if (flags != 0 && (bad_disk_is("nfs") || bad_disk_is("fuse"))) return bad_disk_fail(EINVAL);
    return (int)syscall(SYS_renameat2, oldfd, old, newfd, new, flags);
}

BAD_DISK_EXPORT int flock(int fd, int operation) {
    struct stat about;
    if (!bad_disk_is("nfs") || fstat(fd, &about) != 0 || !S_ISREG(about.st_mode))
        return (int)syscall(SYS_flock, fd, operation);
    struct flock all = {.l_type = (short)(operation & LOCK_UN ? F_UNLCK : operation & LOCK_EX ? F_WRLCK : F_RDLCK)};
    return fcntl(fd, operation & LOCK_NB ? F_OFD_SETLK : F_OFD_SETLKW, &all);
}

BAD_DISK_EXPORT int link(const char *from, const char *to) {
    if (bad_disk_is("fat") || bad_disk_is("fuse")) return bad_disk_fail(EPERM);
    return bad_disk_is_full(to) ? -1 : linkat(AT_FDCWD, from, AT_FDCWD, to, 0);
}

BAD_DISK_EXPORT int rename(const char *old, const char *new) {
    if (!bad_disk_is_full(new)) return renameat(AT_FDCWD, old, AT_FDCWD, new);
    bad_disk_has_failed = true;
    return -1;
}

BAD_DISK_EXPORT int fsync(int fd) {
    char name[64], path[4096] = "", byte;
    const char *ending = getenv("SPOILS");
    (void)snprintf(name, sizeof name, "/proc/self/fd/%d", fd);
    if (ending != NULL && readlink(name, path, sizeof path - 1) > 0 && strcmp(strrchr(path, '/'), ending) == 0 &&
        pread(fd, &byte, 1, BAD_DISK_SPOILT_AT) == 1 && pwrite(fd, &(char){(char)~byte}, 1, BAD_DISK_SPOILT_AT) != 1)
        abort();
    return (int)syscall(SYS_fsync, fd);
}

BAD_DISK_EXPORT struct passwd *getpwnam(const char *name) {
    return strcmp(name, "credimus") == 0 ? getpwuid(BAD_DISK_NOBODY) : NULL;
}
