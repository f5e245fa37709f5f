#include "ledger/folder.h"

#include <errno.h>
#include <fcntl.h>
#include <libgen.h>
#include <limits.h>
#include <stdio.h>
#include <unistd.h>

int folder_open(const char *path) {
    char copy[PATH_MAX];
    if (snprintf(copy, sizeof copy, "%s", path) < PATH_MAX)
        return open(dirname(copy), O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    errno = ENAMETOOLONG;
    return -1;
}

int folder_sync(const char *path) {
    int folder = folder_open(path);
    if (folder < 0) return errno;
    int error = fsync(folder) == 0 ? 0 : errno;
    (void)close(folder);
    return error;
}
