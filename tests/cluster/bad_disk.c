/* Preloaded by test_safe_backup.py. The disk is full when a file is to get the name $FULL_AT, except to move one back. And a file
 * whose path ends in $SPOILS gets a wrong byte when it is synced. The user credimus exists. */
#include <errno.h>
#include <fcntl.h>
#include <pwd.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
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

BAD_DISK_EXPORT int link(const char *from, const char *to) {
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
