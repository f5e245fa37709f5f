#include "home/backup_mark.h"

#include <fcntl.h>
#include <unistd.h>

#include "home/config.h"
#include "home/owner.h"

static int backup_mark_open(const char *directory, int flags) {
    char path[CONFIG_PATH_BYTES];
    if (directory == NULL || config_path(directory, BACKUP_MARK_FILE, path, sizeof path) != STATUS_OK) return -1;
    return open(path, O_RDONLY | O_CLOEXEC | O_NOFOLLOW | O_NONBLOCK | flags, 0600);
}

/* Unlike flock's, this lock can be looked at without being taken. */
int backup_mark_begin(const char *directory) {
    char key[CONFIG_PATH_BYTES];
    if (config_path(directory, KEY_FILE, key, sizeof key) != STATUS_OK || owner_access(key, F_OK) != 0) return -1;
    int file = backup_mark_open(directory, O_CREAT);
    if (file >= 0) (void)fcntl(file, F_OFD_SETLK, &(struct flock){.l_type = F_RDLCK});
    return file;
}

void backup_mark_end(const char *directory, int lock, bool has_succeeded) {
    char path[CONFIG_PATH_BYTES];
    if (has_succeeded && config_path(directory, BACKUP_MARK_FILE, path, sizeof path) == STATUS_OK) (void)unlink(path);
    if (lock >= 0) (void)close(lock);
}

bool backup_mark_tells_failure(const char *directory) {
    struct flock lock = {.l_type = F_WRLCK};
    int file = backup_mark_open(directory, 0);
    if (file < 0) return false;
    bool is_running = fcntl(file, F_OFD_GETLK, &lock) == 0 && lock.l_type != F_UNLCK;
    (void)close(file);
    return !is_running;
}
