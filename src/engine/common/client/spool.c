#include "client/spool.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "base/check.h"
#include "client/connection.h"
#include "crypto/sha256.h"
#include "home/keys.h"
#include "text/scan.h"

#define SPOOL_MARK "# credimus-spool/1 "
#define SPOOL_NEW  ".new"
#define SPOOL_OUT  ".out"
#define SPOOL_HUNG ".hung"

enum {
    SPOOL_NAME_HASH_BYTES = 8,
    SPOOL_BLOCK_BYTES = 16 << 10,
    /* NAME.new is held for one write, or one copy and its sync. */
    SPOOL_APPEND_WAIT_MS = 30000,
    SPOOL_RETRY_US = 2000,
};

struct spool_path {
    char text[CONFIG_PATH_BYTES + 48];
};

static struct spool_path spool_path(const struct spool *spool, const char *ending) {
    struct spool_path path;
    (void)snprintf(path.text, sizeof path.text, "%s%s", spool->stem, ending);
    return path;
}

/* The directory. */

enum status spool_prepare(const char *directory, struct config_detail *ret_detail) {
    char path[CONFIG_PATH_BYTES];
    struct stat about;
    errno = ENAMETOOLONG;
    bool fits = (size_t)snprintf(path, sizeof path, "%s/", directory) < sizeof path;
    for (char *end = path; fits && access(directory, F_OK) != 0 && (end = strchr(end + 1, '/')) != NULL; *end = '/') {
        *end = '\0';
        if (mkdir(path, 0700) == 0 ? file_sync_name(path) != STATUS_OK : errno != EEXIST) fits = false;
    }
    if (!fits || stat(directory, &about) != 0) {
        config_detail_set(ret_detail, "the spool %s can't be made: %s", directory, strerror(errno));
        return STATUS_IO;
    }
    if (S_ISDIR(about.st_mode) && about.st_uid == geteuid() && (about.st_mode & 022) == 0) return STATUS_OK;
    config_detail_set(ret_detail, "the spool %s must be a directory that only this user can write (chmod go-w)",
                      directory);
    return STATUS_NOT_ALLOWED;
}

struct spool spool_of(const char *directory, const char *label) {
    char name[2 * SPOOL_NAME_HASH_BYTES + 1];
    struct spool spool = {.out = -1};
    struct hash hash;
    CHECK(strlen(label) < SPOOL_LABEL_BYTES);
    sha256_of(slice_of_text(label), &hash);
    bytes_to_hex(hash.bytes, SPOOL_NAME_HASH_BYTES, name);
    (void)snprintf(spool.stem, sizeof spool.stem, "%s/%s", directory, name);
    (void)snprintf(spool.head, sizeof spool.head, SPOOL_MARK "%s\n", label);
    return spool;
}

/* A file without a whole line has just been made, or its maker was killed. */
static bool spool_visit_file(const char *directory, int file, const char *name, spool_visit *visit, void *context) {
    char head[sizeof SPOOL_MARK + SPOOL_LABEL_BYTES - 1];
    struct stat about;
    ssize_t bytes = read(file, head, sizeof head);
    char *end = bytes > 0 ? memchr(head, '\n', (size_t)bytes) : NULL;
    if (end == NULL) return bytes >= 0 && (size_t)bytes < sizeof head;
    *end = '\0';
    if (strncmp(head, SPOOL_MARK, strlen(SPOOL_MARK)) != 0 || fstat(file, &about) != 0) return false;
    const char *label = head + strlen(SPOOL_MARK);
    struct spool spool = spool_of(directory, label);
    if (strncmp(strrchr(spool.stem, '/') + 1, name, (size_t)2 * SPOOL_NAME_HASH_BYTES) != 0) return false;
    if (stat(spool_path(&spool, SPOOL_NEW).text, &about) != 0) (void)fstat(file, &about);
    visit(context, label, (uint64_t)about.st_mtime);
    return true;
}

unsigned spool_each(const char *directory, spool_visit *visit, void *context) {
    char path[CONFIG_PATH_BYTES + NAME_MAX + 2];
    struct dirent **names = NULL;
    unsigned strange = 0;
    int count = scandir(directory, &names, NULL, alphasort);
    for (int i = 0; i < count; i++) {
        struct slice name = slice_of_text(names[i]->d_name);
        (void)snprintf(path, sizeof path, "%s/%s", directory, names[i]->d_name);
        int file = scan_suffix(&name, SPOOL_NEW) || scan_suffix(&name, SPOOL_OUT)
                       ? open(path, O_RDONLY | O_CLOEXEC | O_NOFOLLOW | O_NONBLOCK)
                       : -1;
        strange += file >= 0 && !spool_visit_file(directory, file, names[i]->d_name, visit, context);
        if (file >= 0) (void)close(file);
        free(names[i]);
    }
    free((void *)names);
    return strange;
}

/* Files. */

/* The file may be renamed or removed by whoever holds it, so it is opened anew for each try. STATUS_NOT_FOUND without O_CREAT. */
static enum status spool_lock(const char *path, int flags, uint64_t wait_ms, int *ret_file) {
    for (uint64_t began_ms = client_now_ms();; (void)usleep(SPOOL_RETRY_US)) {
        struct stat held, named;
        int file = open(path, O_RDWR | O_CLOEXEC | O_NOFOLLOW | flags, 0600);
        if (file < 0) return errno == ENOENT && flags == 0 ? STATUS_NOT_FOUND : STATUS_IO;
        if (flock(file, LOCK_EX | LOCK_NB) == 0 && fstat(file, &held) == 0 && stat(path, &named) == 0 &&
            held.st_ino == named.st_ino) {
            *ret_file = file;
            return STATUS_OK;
        }
        (void)close(file);
        errno = EWOULDBLOCK;
        if (client_now_ms() - began_ms >= wait_ms) return STATUS_BUSY;
    }
}

/* Cuts off a torn line. Returns the size, or -1. */
static off_t spool_mend(int file) {
    char block[SPOOL_BLOCK_BYTES];
    const off_t size = lseek(file, 0, SEEK_END);
    off_t end = size;
    while (end > 0) {
        size_t bytes = end < SPOOL_BLOCK_BYTES ? (size_t)end : SPOOL_BLOCK_BYTES;
        end -= (off_t)bytes;
        if (pread(file, block, bytes, end) != (ssize_t)bytes) return -1;
        const char *last = memrchr(block, '\n', bytes);
        if (last == NULL) continue;
        end += last + 1 - block;
        break;
    }
    return end == size || ftruncate(file, end) == 0 ? end : -1;
}

static bool spool_write(int file, struct slice bytes, off_t *at) {
    errno = ENOSPC; /* of a short write */
    if (pwrite(file, bytes.data, bytes.bytes, *at) != (ssize_t)bytes.bytes) return false;
    *at += (off_t)bytes.bytes;
    return true;
}

static off_t spool_size(const struct spool *spool, const char *ending) {
    struct stat about;
    return stat(spool_path(spool, ending).text, &about) == 0 ? about.st_size : 0;
}

static off_t spool_head_bytes(const struct spool *spool) { return (off_t)strlen(spool->head); }

/* Writers. */

static enum status spool_append_to(const struct spool *spool, int file, struct slice lines) {
    const off_t size = spool_mend(file);
    off_t at = size;
    if (size < 0) return STATUS_IO;
    if ((size_t)(size + spool_size(spool, SPOOL_OUT)) + lines.bytes > SPOOL_BYTES_MAX) return STATUS_TOO_LARGE;
    if ((size > 0 || spool_write(file, slice_of_text(spool->head), &at)) && spool_write(file, lines, &at))
        return STATUS_OK;
    int error = errno;
    if (ftruncate(file, size) == 0) errno = error;
    return STATUS_IO;
}

enum status spool_append(const struct spool *spool, struct slice lines) {
    int file;
    if (spool_lock(spool_path(spool, SPOOL_NEW).text, O_CREAT, SPOOL_APPEND_WAIT_MS, &file) != STATUS_OK)
        return STATUS_IO;
    enum status status = spool_append_to(spool, file, lines);
    (void)close(file);
    return status;
}

/* In the order in which lines move. */
enum status spool_sync(const struct spool *spool) {
    static const char *const endings[] = {SPOOL_NEW, SPOOL_OUT};
    for (size_t i = 0; i < sizeof endings / sizeof *endings; i++) {
        int file = open(spool_path(spool, endings[i]).text, O_RDONLY | O_CLOEXEC | O_NOFOLLOW);
        bool is_synced = file >= 0 ? fdatasync(file) == 0 : errno == ENOENT;
        if (file >= 0) (void)close(file);
        if (!is_synced) return STATUS_IO;
    }
    return file_sync_name(spool->stem);
}

bool spool_is_empty(const struct spool *spool) {
    return spool_size(spool, SPOOL_NEW) <= spool_head_bytes(spool) &&
           spool_size(spool, SPOOL_OUT) <= spool_head_bytes(spool);
}

/* The sender. */

enum status spool_hold(struct spool *spool, uint64_t wait_ms) {
    return spool_lock(spool_path(spool, SPOOL_OUT).text, O_CREAT, wait_ms, &spool->out);
}

/* Its writers may have been promised that the lines are synced. */
static bool spool_copy(const struct spool *spool, int from, off_t from_size, off_t to) {
    char block[SPOOL_BLOCK_BYTES];
    for (off_t at = spool_head_bytes(spool); at < from_size;) {
        ssize_t bytes = pread(from, block, sizeof block, at);
        if (bytes <= 0 || !spool_write(spool->out, slice_of(block, (size_t)bytes), &to)) return false;
        at += bytes;
    }
    return fdatasync(spool->out) == 0;
}

/* A full disk only keeps the new lines where they are, until the old ones are gone. */
static enum status spool_gather(struct spool *spool) {
    const struct spool_path path = spool_path(spool, SPOOL_NEW);
    int file;
    enum status status = spool_lock(path.text, 0, SPOOL_APPEND_WAIT_MS, &file);
    if (status != STATUS_OK) return status == STATUS_NOT_FOUND ? STATUS_OK : STATUS_IO;
    off_t new_size = spool_mend(file), out_size = spool_mend(spool->out);
    bool is_sound = new_size >= 0 && out_size >= 0;
    if (is_sound && out_size <= spool_head_bytes(spool)) {
        is_sound = rename(path.text, spool_path(spool, SPOOL_OUT).text) == 0;
        int old = spool->out;
        spool->out = is_sound ? file : old;
        file = is_sound ? old : file;
    } else if (is_sound) {
        is_sound =
            (spool_copy(spool, file, new_size, out_size) ? unlink(path.text) : ftruncate(spool->out, out_size)) == 0;
    }
    (void)close(file);
    return is_sound ? STATUS_OK : STATUS_IO;
}

enum status spool_next(struct spool *spool, struct slice *ret_lines) {
    TRY(spool_gather(spool));
    off_t size = spool_mend(spool->out), left = size - spool_head_bytes(spool);
    if (left <= 0) return size < 0 ? STATUS_IO : STATUS_NOT_FOUND;
    size_t bytes = left < SPOOL_PORTION_BYTES ? (size_t)left : SPOOL_PORTION_BYTES, begin = bytes;
    if (spool->portion == NULL) spool->portion = malloc(SPOOL_PORTION_BYTES);
    CHECK(spool->portion != NULL);
    if (pread(spool->out, spool->portion, bytes, size - (off_t)bytes) != (ssize_t)bytes) return STATUS_IO;
    for (unsigned lines = 0; lines < SPOOL_PORTION_LINES && begin > 0; lines++) {
        const char *before = memrchr(spool->portion, '\n', begin - 1);
        /* The first line may have begun earlier. If it is the only one, it is damage, and the member will refuse it. */
        if (before == NULL && (off_t)bytes < left && lines > 0) break;
        begin = before != NULL ? (size_t)(before + 1 - spool->portion) : 0;
    }
    spool->portion_at = size - (off_t)(bytes - begin);
    *ret_lines = slice_of(spool->portion + begin, bytes - begin);
    return STATUS_OK;
}

enum status spool_drop(struct spool *spool) {
    return ftruncate(spool->out, spool->portion_at) == 0 ? STATUS_OK : STATUS_IO;
}

void spool_release(struct spool *spool) {
    off_t size = lseek(spool->out, 0, SEEK_END);
    if (size >= 0 && size <= spool_head_bytes(spool)) {
        (void)unlink(spool_path(spool, SPOOL_OUT).text);
        spool_note_hang(spool, false);
    }
    (void)close(spool->out);
    free(spool->portion);
    spool->portion = NULL;
    spool->out = -1;
}

void spool_note_hang(const struct spool *spool, bool hangs) {
    const struct spool_path path = spool_path(spool, SPOOL_HUNG);
    (void)unlink(path.text);
    int file = hangs ? open(path.text, O_WRONLY | O_CREAT | O_CLOEXEC | O_NOFOLLOW, 0600) : -1;
    if (file >= 0) (void)close(file);
}

bool spool_has_hung(const struct spool *spool, uint64_t within_s) {
    struct stat about;
    return stat(spool_path(spool, SPOOL_HUNG).text, &about) == 0 &&
           (uint64_t)(time(NULL) - about.st_mtime) < within_s;
}
