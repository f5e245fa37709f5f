#include "labels_cli/spot/parent/spot_backup.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/xattr.h>
#include <unistd.h>

#include "crypto/sha256.h"
#include "home/encoding.h"
#include "home/owner.h"
#include "text/scan.h"

#define BACKUP_ATTRIBUTE "user.credimus.sha256"
enum { BACKUP_HEAD_BYTES = 4096, BACKUP_PIECE_BYTES = 16384, BACKUP_COPIES_MAX = 100000 };

/* The file is a stranger's, so this parses nothing. A beginning that can't be decoded may be a table's. */
static bool backup_is_table(int file) {
    char head[2 * BACKUP_HEAD_BYTES];
    const ssize_t got = pread(file, head, BACKUP_HEAD_BYTES, 0);
    size_t bytes = got > 0 ? (size_t)got : 0;
    return encoding_decode(head, sizeof head, &bytes) != NULL || scan_has(slice_of(head, bytes), "outcome") ||
           scan_has(slice_of(head, bytes), "one_in");
}

/* `ret_found` gets the file's hash, unless it can't be read. */
static enum spot_mark backup_read_mark(int file, struct hash *ret_found) {
    uint8_t piece[BACKUP_PIECE_BYTES];
    struct sha256 sha256;
    struct hash known;
    ssize_t bytes;
    sha256_begin(&sha256);
    while ((bytes = read(file, piece, sizeof piece)) > 0) sha256_add(&sha256, piece, (size_t)bytes);
    if (bytes < 0) return SPOT_MARK_LOST;
    sha256_end(&sha256, ret_found);
    bytes = fgetxattr(file, BACKUP_ATTRIBUTE, &known, sizeof known);
    if (bytes < 0 && errno == ENOTSUP) return SPOT_MARK_IMPOSSIBLE;
    return bytes == (ssize_t)sizeof known && memcmp(ret_found, &known, sizeof known) == 0 ? SPOT_MARK_FITS
                                                                                          : SPOT_MARK_LOST;
}

static bool backup_is_needless(int file, struct slice next) {
    struct hash found = {0}, coming;
    if (backup_read_mark(file, &found) == SPOT_MARK_FITS) return true;
    sha256_of(next, &coming);
    return memcmp(&found, &coming, sizeof coming) == 0;
}

enum spot_mark spot_backup_judge(const char *path) {
    struct hash found;
    const int file = owner_open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK);
    if (file < 0) return SPOT_MARK_LOST;
    struct stat about;
    const enum spot_mark mark =
        fstat(file, &about) == 0 && S_ISREG(about.st_mode) ? backup_read_mark(file, &found) : SPOT_MARK_LOST;
    (void)close(file);
    return mark;
}

/* Creates it empty, and for its owner alone. */
static bool backup_reserve(const char *path, char ret_copy[PATH_MAX]) {
    const char *slash = strrchr(path, '/'), *dot = strrchr(slash != NULL ? slash : path, '.');
    const int stem = (int)(dot != NULL ? (size_t)(dot - path) : strlen(path));
    for (uint32_t number = 1; number <= BACKUP_COPIES_MAX; number++) {
        errno = ENAMETOOLONG;
        if (snprintf(ret_copy, PATH_MAX, "%.*s.old-%u%s", stem, path, number, path + stem) >= PATH_MAX) return false;
        const int file = OWNER_CALL(path, open(ret_copy, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600));
        if (file >= 0) return close(file) == 0;
        if (errno != EEXIST) return false;
    }
    return false;
}

static int backup_refuse(const struct invocation *invocation, const char *path) {
    return command_refuse(invocation, status_name(STATUS_IO),
                          "%s may have been edited, and no copy of it can be kept: %s; move it away", path,
                          strerror(errno));
}

static int backup_copy(const struct invocation *invocation, const char *path, int file) {
    uint8_t piece[BACKUP_PIECE_BYTES];
    char copy[PATH_MAX];
    ssize_t bytes = 0;
    int code = COMMAND_DONE;
    if (!backup_reserve(path, copy)) return backup_refuse(invocation, path);
    struct output_file output = output_of(invocation, copy);
    for (off_t at = 0; code == COMMAND_DONE && (bytes = pread(file, piece, sizeof piece, at)) > 0; at += bytes)
        code = output_put(&output, slice_of(piece, (size_t)bytes));
    code = output_end(&output, bytes < 0 ? backup_refuse(invocation, path) : code);
    if (code == COMMAND_DONE)
        (void)fprintf(stderr, "%s may have been edited, so a copy of it is kept as %s.\n", path, copy);
    else
        (void)OWNER_CALL(path, unlink(copy));
    return code;
}

int spot_backup_make(const struct invocation *invocation, const char *path, struct slice next) {
    struct stat about;
    /* Writing replaces a link, and not the file that it leads to. */
    if (OWNER_CALL(path, lstat(path, &about)) != 0 || !S_ISREG(about.st_mode) || about.st_size == 0)
        return COMMAND_DONE;
    const int file = owner_open(path, O_RDONLY | O_CLOEXEC | O_NOFOLLOW | O_NONBLOCK);
    if (file < 0) return backup_refuse(invocation, path);
    const int code =
        backup_is_table(file) && !backup_is_needless(file, next) ? backup_copy(invocation, path, file) : COMMAND_DONE;
    (void)close(file);
    return code;
}

void spot_backup_mark(const char *path, struct slice bytes) {
    struct hash hash;
    sha256_of(bytes, &hash);
    (void)OWNER_CALL(path, lsetxattr(path, BACKUP_ATTRIBUTE, &hash, sizeof hash, 0));
}
