#include "home/reserve.h"

#include <fcntl.h>
#include <libgen.h>
#include <stdio.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include "home/config.h"
#include "home/owner.h"

/* A file system without a size, such as ramfs, says 0 blocks of 0. */
uint64_t reserve_disk_room(const char *directory) {
    struct statvfs disk;
    return statvfs(directory, &disk) == 0 && disk.f_blocks > 0 ? (uint64_t)disk.f_bavail * disk.f_frsize : UINT64_MAX;
}

/* -1 unless it is a regular file that has no other name. */
static int reserve_open(const char *directory, int flags, off_t *ret_bytes) {
    char path[CONFIG_RESOLVED_BYTES];
    struct stat about;
    if (config_path(directory, RESERVE_FILE, path, sizeof path) != STATUS_OK) return -1;
    int file = OWNER_CALL(path, open(path, O_WRONLY | O_CLOEXEC | O_NOFOLLOW | O_NONBLOCK | flags, 0600));
    if (file < 0) return -1;
    if (fstat(file, &about) == 0 && S_ISREG(about.st_mode) && about.st_nlink == 1) {
        *ret_bytes = about.st_size;
        return file;
    }
    (void)close(file);
    return -1;
}

void reserve_fill(const char *directory) {
    off_t bytes = 0;
    int file = reserve_open(directory, O_CREAT, &bytes);
    if (file < 0) return;
    if (bytes < RESERVE_BYTES) (void)posix_fallocate(file, 0, RESERVE_BYTES);
    (void)close(file);
}

/* A journalling file system hands out freed blocks only once the freeing is durable. */
bool reserve_draw(const char *directory) {
    off_t bytes = 0;
    int file = reserve_disk_room(directory) < RESERVE_PORTION_BYTES / 2 ? reserve_open(directory, 0, &bytes) : -1;
    if (file < 0) return false;
    bool is_drawn =
        bytes > 0 && ftruncate(file, bytes > RESERVE_PORTION_BYTES ? bytes - RESERVE_PORTION_BYTES : 0) == 0;
    if (is_drawn) (void)fsync(file);
    (void)close(file);
    return is_drawn;
}

bool reserve_draw_beside(const char *path) {
    char copy[CONFIG_RESOLVED_BYTES];
    return snprintf(copy, sizeof copy, "%s", path) < (int)sizeof copy && reserve_draw(dirname(copy));
}
