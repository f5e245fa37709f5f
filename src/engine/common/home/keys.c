/* Secrets on disk (home/keys.h): a secret that others could have read is refused, because whoever has a member's key
 * is that member. Files get their name only once they are synced, so that a power cut leaves a whole file or none. */
#include "home/keys.h"

#include <errno.h>
#include <fcntl.h>
#include <libgen.h>
#include <limits.h>
#include <sodium.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/check.h"
#include "crypto/ed25519.h"
#include "crypto/secret.h"
#include "home/encoding.h"
#include "home/owner.h"

#define KEY_PREFIX "credimus-key/1 "

enum {
    KEY_PREFIX_BYTES = sizeof KEY_PREFIX - 1,
    KEY_FILE_BYTES = KEY_PREFIX_BYTES + 2 * ED25519_SEED_BYTES + 1,
    TOKEN_FILE_BYTES = CONFIG_TOKEN_CHARACTERS + 1,
    /* Generous, so that a slightly longer file is reported as malformed, not truncated. */
    SECRET_FILE_BYTES_MAX = 256,
};

static enum status keys_write_all(int file, struct slice bytes) {
    while (bytes.bytes > 0) {
        ssize_t written = write(file, bytes.data, bytes.bytes);
        if (written < 0 && errno == EINTR) continue;
        if (written <= 0) return errno == ENOSPC || errno == EDQUOT ? STATUS_DISK_FULL : STATUS_IO;
        bytes = slice_of(bytes.data + written, bytes.bytes - (size_t)written);
    }
    return STATUS_OK;
}

enum status file_sync_name(const char *path) {
    char copy[CONFIG_PATH_BYTES];
    if (snprintf(copy, sizeof copy, "%s", path) >= (int)sizeof copy) return STATUS_TOO_LARGE;
    int directory = OWNER_CALL(path, open(dirname(copy), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
    if (directory < 0) return STATUS_IO;
    enum status status = fsync(directory) == 0 ? STATUS_OK : STATUS_IO;
    (void)close(directory);
    return status;
}

static enum status file_fill(int file, unsigned mode, struct slice bytes, bool is_synced) {
    /* The mode given to open is narrowed by the umask. */
    if (fchmod(file, mode) != 0) return STATUS_IO;
    TRY(keys_write_all(file, bytes));
    return !is_synced || fsync(file) == 0 ? STATUS_OK : STATUS_IO;
}

/* Errors name `path`, which is what the draft will be called. */
static enum status file_write_draft(const char *draft, const char *path, unsigned mode, struct slice bytes,
                                    bool is_synced, struct config_detail *ret_detail) {
    (void)OWNER_CALL(path, unlink(draft));
    int file = OWNER_CALL(path, open(draft, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC | O_NOFOLLOW, mode));
    if (file < 0) return config_refuse(ret_detail, STATUS_IO, "%s cannot be created: %s", path, strerror(errno));
    enum status status = (enum status)OWNER_CALL(path, file_fill(file, mode, bytes, is_synced));
    int error = errno;
    if (close(file) != 0 && status == STATUS_OK) status = STATUS_IO;
    if (status == STATUS_OK) return STATUS_OK;
    (void)OWNER_CALL(path, unlink(draft));
    return config_refuse(ret_detail, status, "%s cannot be written: %s", path, strerror(error));
}

/* NFS can't rename without replacing, FAT has no links, and FAT through FUSE can do neither. There, only a race can replace a file. */
bool file_rename_new(const char *from, const char *to) {
    struct stat about;
    if (renameat2(AT_FDCWD, from, AT_FDCWD, to, RENAME_NOREPLACE) == 0) return true;
    if (errno != EINVAL && errno != ENOSYS) return false;
    if (link(from, to) == 0) {
        (void)unlink(from);
        return true;
    }
    if (errno != EPERM && errno != ENOSYS && errno != EOPNOTSUPP) return false;
    if (lstat(to, &about) != 0) return rename(from, to) == 0;
    errno = EEXIST;
    return false;
}

/* Returns 0 or an errno, and leaves no draft. */
static int file_name_draft(const char *draft, const char *path) {
    int error = file_rename_new(draft, path) ? 0 : errno;
    (void)unlink(draft);
    if (error != 0 || file_sync_name(path) == STATUS_OK) return error;
    (void)unlink(path);
    return EIO;
}

/* Two that create one file have a draft each, and one of them wins. */
enum status file_create(const char *path, unsigned mode, struct slice bytes, struct config_detail *ret_detail) {
    char draft[PATH_MAX + 32];
    struct stat about;
    int error = EEXIST;
    (void)snprintf(draft, sizeof draft, "%s.%d.part", path, (int)getpid());
    if (OWNER_CALL(path, lstat(path, &about)) != 0) {
        TRY(file_write_draft(draft, path, mode, bytes, true, ret_detail));
        error = OWNER_CALL(path, file_name_draft(draft, path));
    }
    if (error == EEXIST)
        return config_refuse(ret_detail, STATUS_CONFLICT, "%s already exists and was not overwritten", path);
    return error == 0 ? STATUS_OK
                      : config_refuse(ret_detail, STATUS_IO, "%s cannot be created: %s", path, strerror(error));
}

static enum status file_swap(const char *path, unsigned mode, struct slice bytes, bool is_synced,
                             struct config_detail *ret_detail) {
    char draft[2 * CONFIG_PATH_BYTES];
    CHECK(strlen(path) + sizeof ".part" <= sizeof draft);
    (void)snprintf(draft, sizeof draft, "%s.part", path);
    TRY(file_write_draft(draft, path, mode, bytes, is_synced, ret_detail));
    if (OWNER_CALL(path, rename(draft, path)) == 0 && (!is_synced || file_sync_name(path) == STATUS_OK))
        return STATUS_OK;
    config_detail_set(ret_detail, "%s cannot be replaced: %s", path, strerror(errno));
    (void)OWNER_CALL(path, unlink(draft));
    return STATUS_IO;
}

enum status file_replace(const char *path, unsigned mode, struct slice bytes, struct config_detail *ret_detail) {
    return file_swap(path, mode, bytes, true, ret_detail);
}

enum status file_replace_unsynced(const char *path, unsigned mode, struct slice bytes,
                                  struct config_detail *ret_detail) {
    return file_swap(path, mode, bytes, false, ret_detail);
}

/* Reads to the end; STATUS_TOO_LARGE when there is more than fits. */
static enum status keys_read_all(int file, void *data, size_t capacity, size_t *ret_bytes) {
    size_t bytes = 0;
    for (;;) {
        uint8_t beyond;
        bool full = bytes == capacity;
        ssize_t got = read(file, full ? &beyond : (uint8_t *)data + bytes, full ? 1 : capacity - bytes);
        if (got < 0 && errno == EINTR) continue;
        if (got < 0) return STATUS_IO;
        if (got == 0) break;
        if (full) return STATUS_TOO_LARGE;
        bytes += (size_t)got;
    }
    *ret_bytes = bytes;
    return STATUS_OK;
}

/* Checks the open descriptor, since the path could change between a check and the open. */
static enum status file_judge(int file, const char *path, bool secret, struct config_detail *ret_detail) {
    struct stat about;
    if (fstat(file, &about) != 0 || !S_ISREG(about.st_mode)) {
        config_detail_set(ret_detail, "%s is not a regular file", path);
        return STATUS_IO;
    }
    /* Its group may read it, since that is how containers are given secrets. */
    if (secret && (about.st_mode & 037) != 0) {
        config_detail_set(ret_detail,
                          "%s is accessible to other users (mode %04o); "
                          "run chmod 600 %s, or replace it if someone may have read it",
                          path, (unsigned)(about.st_mode & 07777), path);
        return STATUS_NOT_ALLOWED;
    }
    return STATUS_OK;
}

enum status file_open(const char *path, bool secret, int *ret_file, struct config_detail *ret_detail) {
    /* Without O_NONBLOCK, opening a named pipe would block forever. */
    int file = owner_open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK | O_NOCTTY);
    if (file < 0) {
        enum status status = errno == ENOENT || errno == ENOTDIR ? STATUS_NOT_FOUND : STATUS_IO;
        config_detail_set(ret_detail, "%s cannot be read: %s", path, strerror(errno));
        return status;
    }
    enum status status = file_judge(file, path, secret, ret_detail);
    if (status == STATUS_OK)
        *ret_file = file;
    else
        (void)close(file);
    return status;
}

static enum status file_read_and_close(int file, const char *path, void *ret_data, size_t capacity, size_t *ret_bytes,
                                       struct config_detail *ret_detail) {
    enum status status = keys_read_all(file, ret_data, capacity, ret_bytes);
    if (status == STATUS_TOO_LARGE) config_detail_set(ret_detail, "%s is longer than %zu bytes", path, capacity);
    if (status == STATUS_IO) config_detail_set(ret_detail, "%s cannot be read: %s", path, strerror(errno));
    (void)close(file);
    return status;
}

enum status file_read(const char *path, bool secret, void *ret_data, size_t capacity, size_t *ret_bytes,
                      struct config_detail *ret_detail) {
    int file;
    TRY(file_open(path, secret, &file, ret_detail));
    return file_read_and_close(file, path, ret_data, capacity, ret_bytes, ret_detail);
}

enum status file_read_piped(const char *path, void *ret_data, size_t capacity, size_t *ret_bytes,
                            struct config_detail *ret_detail) {
    struct stat about;
    const bool is_pipe = OWNER_CALL(path, stat(path, &about)) == 0 && S_ISFIFO(about.st_mode);
    const int file = is_pipe ? owner_open(path, O_RDONLY | O_CLOEXEC | O_NOCTTY) : -1;
    return file < 0 ? file_read(path, false, ret_data, capacity, ret_bytes, ret_detail)
                    : file_read_and_close(file, path, ret_data, capacity, ret_bytes, ret_detail);
}

enum status file_decode(const char *path, char *text, size_t capacity, size_t *bytes,
                        struct config_detail *ret_detail) {
    const char *refusal = encoding_decode(text, capacity, bytes);
    if (refusal != NULL) config_detail_set(ret_detail, "%s: %s", path, refusal);
    return refusal != NULL ? STATUS_BAD_FORMAT : STATUS_OK;
}

enum status file_read_text(const char *path, char *ret_text, size_t capacity, size_t *ret_bytes,
                           struct config_detail *ret_detail) {
    size_t raw_capacity = 2 * capacity + 4; /* as UTF-16, with a mark */
    size_t raw_bytes;
    char *raw = malloc(raw_capacity);
    if (raw == NULL) return config_refuse(ret_detail, STATUS_NO_SPACE, "out of memory");
    enum status status = file_read(path, false, raw, raw_capacity, &raw_bytes, ret_detail);
    if (status == STATUS_OK) status = file_decode(path, raw, raw_capacity, &raw_bytes, ret_detail);
    if (status == STATUS_OK && raw_bytes > capacity) {
        config_detail_set(ret_detail, "%s is longer than %zu bytes", path, capacity);
        status = STATUS_TOO_LARGE;
    } else if (status == STATUS_OK) {
        memcpy(ret_text, raw, raw_bytes);
        *ret_bytes = raw_bytes;
    }
    free(raw);
    return status;
}

static void random_fill(void *ret_data, size_t bytes) {
    int initialised = sodium_init();
    CHECK(initialised >= 0);
    randombytes_buf(ret_data, bytes);
}

enum status key_create(const char *path, uint8_t ret_key[KEY_BYTES], struct config_detail *ret_detail) {
    uint8_t seed[ED25519_SEED_BYTES];
    uint8_t secret[SECRET_BYTES];
    uint8_t key[KEY_BYTES];
    char line[KEY_FILE_BYTES + 1] = KEY_PREFIX;
    random_fill(seed, sizeof seed);
    bytes_to_hex(seed, sizeof seed, line + KEY_PREFIX_BYTES);
    line[KEY_FILE_BYTES - 1] = '\n';
    enum status status = file_create(path, 0600, slice_of(line, KEY_FILE_BYTES), ret_detail);
    if (status == STATUS_OK) {
        ed25519_from_seed(seed, secret, key);
        memcpy(ret_key, key, KEY_BYTES);
        crypto_wipe(secret, sizeof secret);
    }
    crypto_wipe(seed, sizeof seed);
    crypto_wipe(line, sizeof line);
    return status;
}

/* "credimus-key/1 ", the seed in hex, and a newline that an editor may have dropped. */
static enum status seed_parse(struct slice line, uint8_t ret_seed[ED25519_SEED_BYTES]) {
    if (line.bytes > 0 && line.data[line.bytes - 1] == '\n') line.bytes--;
    if (line.bytes != KEY_FILE_BYTES - 1) return STATUS_BAD_FORMAT;
    if (memcmp(line.data, KEY_PREFIX, KEY_PREFIX_BYTES) != 0) return STATUS_BAD_FORMAT;
    struct slice hex = slice_of(line.data + KEY_PREFIX_BYTES, line.bytes - KEY_PREFIX_BYTES);
    return bytes_from_hex(hex, ret_seed, ED25519_SEED_BYTES);
}

enum status key_load(const char *path, uint8_t ret_secret[SECRET_BYTES], uint8_t ret_key[KEY_BYTES],
                     struct config_detail *ret_detail) {
    char line[SECRET_FILE_BYTES_MAX];
    uint8_t seed[ED25519_SEED_BYTES];
    size_t bytes = 0;
    enum status status = file_read(path, true, line, sizeof line, &bytes, ret_detail);
    if (status == STATUS_OK) {
        status = seed_parse(slice_of(line, bytes), seed);
        if (status == STATUS_OK) {
            ed25519_from_seed(seed, ret_secret, ret_key);
        } else {
            config_detail_set(ret_detail,
                              "%s is not a key file: expected one line, \"" KEY_PREFIX "\" and 64 hex digits", path);
        }
    }
    crypto_wipe(seed, sizeof seed);
    crypto_wipe(line, sizeof line);
    return status;
}

/* --- destroying a secret --- */

/* Skips a file that still has another hard link. */
static enum status write_over(int file) {
    static const uint8_t zeros[SECRET_FILE_BYTES_MAX];
    struct stat about;
    if (fstat(file, &about) != 0) return STATUS_IO;
    if (about.st_nlink > 0) return STATUS_OK;
    for (off_t left = about.st_size; left > 0; left -= (off_t)sizeof zeros) {
        size_t bytes = left < (off_t)sizeof zeros ? (size_t)left : sizeof zeros;
        TRY(keys_write_all(file, slice_of(zeros, bytes)));
    }
    return fsync(file) == 0 ? STATUS_OK : STATUS_IO;
}

/* Makes a read-only file writable if necessary. */
static int open_to_write(const char *path) {
    enum { FLAGS = O_WRONLY | O_CLOEXEC | O_NOFOLLOW | O_NONBLOCK };
    int file = open(path, FLAGS);
    return file < 0 && errno == EACCES && chmod(path, 0600) == 0 ? open(path, FLAGS) : file;
}

/* Unlink first: a crash must not leave a zeroed file, which would stop the member from starting. */
enum status secret_destroy(const char *path, struct config_detail *ret_detail) {
    int file = open_to_write(path);
    if (file < 0 && errno == ENOENT) return STATUS_OK;
    enum status status = file < 0 || unlink(path) != 0 ? STATUS_IO : file_sync_name(path);
    if (status == STATUS_OK) status = write_over(file);
    if (status != STATUS_OK) config_detail_set(ret_detail, "%s can't be destroyed: %s", path, strerror(errno));
    if (file >= 0) (void)close(file);
    return status;
}

/* --- key rotation --- */

struct rotation {
    char key[CONFIG_PATH_BYTES];
    char next[CONFIG_PATH_BYTES];
    char old[CONFIG_PATH_BYTES];
};

static enum status rotation_of(const char *directory, struct rotation *ret_rotation) {
    TRY(config_path(directory, KEY_FILE, ret_rotation->key, sizeof ret_rotation->key));
    TRY(config_path(directory, KEY_NEXT_FILE, ret_rotation->next, sizeof ret_rotation->next));
    return config_path(directory, KEY_OLD_FILE, ret_rotation->old, sizeof ret_rotation->old);
}

static bool holds_key(const char *path, const uint8_t key[KEY_BYTES]) {
    uint8_t secret[SECRET_BYTES];
    uint8_t found[KEY_BYTES];
    struct config_detail detail;
    enum status status = key_load(path, secret, found, &detail);
    crypto_wipe(secret, sizeof secret);
    return status == STATUS_OK && memcmp(found, key, KEY_BYTES) == 0;
}

/* `key` is always a complete file: it is linked to its second name, then replaced atomically. */
static enum status keys_run_rotation(const struct rotation *rotation) {
    struct config_detail detail;
    /* If it can't be wiped, at least unlink it. */
    if (secret_destroy(rotation->old, &detail) != STATUS_OK && unlink(rotation->old) != 0 && errno != ENOENT)
        return STATUS_IO;
    if (link(rotation->key, rotation->old) != 0) return STATUS_IO;
    TRY(file_sync_name(rotation->key));
    if (rename(rotation->next, rotation->key) != 0) return STATUS_IO;
    return file_sync_name(rotation->key);
}

enum status key_rotate(const char *directory, const uint8_t key[KEY_BYTES], struct config_detail *ret_detail) {
    struct rotation rotation;
    TRY(rotation_of(directory, &rotation));
    if (holds_key(rotation.key, key)) return STATUS_OK;
    if (!holds_key(rotation.next, key)) {
        config_detail_set(ret_detail, "%s is not the expected key", rotation.next);
        return STATUS_NOT_FOUND;
    }
    enum status status = keys_run_rotation(&rotation);
    if (status != STATUS_OK)
        config_detail_set(ret_detail, "%s can't replace %s: %s", rotation.next, rotation.key, strerror(errno));
    return status;
}

void token_draw(char ret_token[CONFIG_TOKEN_CHARACTERS + 1]) {
    uint8_t random[CONFIG_TOKEN_CHARACTERS / 2];
    random_fill(random, sizeof random);
    bytes_to_hex(random, sizeof random, ret_token);
    crypto_wipe(random, sizeof random);
}

enum status token_create(const char *path, struct config_detail *ret_detail) {
    char line[TOKEN_FILE_BYTES];
    token_draw(line);
    line[TOKEN_FILE_BYTES - 1] = '\n';
    enum status status = file_create(path, 0600, slice_of(line, TOKEN_FILE_BYTES), ret_detail);
    crypto_wipe(line, sizeof line);
    return status;
}

/* Editors add CRLF, blanks or empty lines. */
static struct slice token_as_saved(const char *text, size_t end) {
    size_t first = 0;
    while (first < end && memchr(" \t\r\n", text[first], 4) != NULL) first++;
    while (end > first && memchr(" \t\r\n", text[end - 1], 4) != NULL) end--;
    return slice_of(text + first, end - first);
}

enum status token_load(const char *path, char ret_token[CONFIG_TOKEN_CHARACTERS + 1],
                       struct config_detail *ret_detail) {
    char line[SECRET_FILE_BYTES_MAX];
    uint8_t token[CONFIG_TOKEN_CHARACTERS / 2];
    size_t bytes = 0;
    enum status status = file_read(path, true, line, sizeof line, &bytes, ret_detail);
    if (status == STATUS_OK) status = file_decode(path, line, sizeof line, &bytes, ret_detail);
    if (status == STATUS_OK) {
        status = bytes_from_hex(token_as_saved(line, bytes), token, sizeof token);
        if (status == STATUS_OK) {
            bytes_to_hex(token, sizeof token, ret_token);
        } else {
            config_detail_set(ret_detail, "%s is not a token: expected one line of 64 hex digits", path);
        }
    }
    crypto_wipe(token, sizeof token);
    crypto_wipe(line, sizeof line);
    return status;
}
