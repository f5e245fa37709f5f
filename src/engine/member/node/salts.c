#include "node/salts.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "crypto/secret.h"
#include "home/keys.h"

enum { COMMITMENT_DIGITS = 2 * HASH_BYTES, LINE_BYTES = COMMITMENT_DIGITS + 1 + 2 * COMMITMENT_SALT_BYTES + 1 };

static void salts_write_line(FILE *file, const struct salt *salt) {
    char commitment[COMMITMENT_DIGITS + 1];
    char digits[2 * COMMITMENT_SALT_BYTES + 1];
    bytes_to_hex(salt->commitment.bytes, HASH_BYTES, commitment);
    bytes_to_hex(salt->salt, COMMITMENT_SALT_BYTES, digits);
    (void)fprintf(file, "%s %s\n", commitment, digits);
    crypto_wipe(digits, sizeof digits);
}

/* Lines have a fixed length, so a partial one left by a crash is detected and cut off. */
static enum status salts_append_lines(int descriptor, FILE *file, const struct salt *salts, size_t count) {
    struct stat about;
    if (fstat(descriptor, &about) != 0) return STATUS_IO;
    if (ftruncate(descriptor, about.st_size - about.st_size % LINE_BYTES) != 0) return STATUS_IO;
    for (size_t i = 0; i < count; i++) salts_write_line(file, &salts[i]);
    if (fflush(file) == 0 && fsync(descriptor) == 0) return STATUS_OK;
    return errno == ENOSPC || errno == EDQUOT ? STATUS_DISK_FULL : STATUS_IO;
}

enum status salts_add(const char *directory, const struct salt *salts, size_t count,
                      struct config_detail *ret_detail) {
    char path[CONFIG_PATH_BYTES];
    config_detail_set(ret_detail, "the path %s is too long", directory);
    TRY(config_path(directory, SALTS_FILE, path, sizeof path));
    int descriptor = open(path, O_WRONLY | O_APPEND | O_CREAT | O_CLOEXEC | O_NOFOLLOW, 0600);
    FILE *file = descriptor < 0 ? NULL : fdopen(descriptor, "a");
    enum status status = file == NULL ? STATUS_IO : salts_append_lines(descriptor, file, salts, count);
    if (status == STATUS_OK) status = file_sync_name(path);
    if (status != STATUS_OK) config_detail_set(ret_detail, "%s cannot be written: %s", path, strerror(errno));
    if (file != NULL)
        (void)fclose(file);
    else if (descriptor >= 0)
        (void)close(descriptor);
    return status;
}

static enum status find_line(FILE *file, const struct hash *commitment, uint8_t ret_salt[COMMITMENT_SALT_BYTES]) {
    char line[LINE_BYTES];
    char wanted[COMMITMENT_DIGITS + 1];
    enum status status = STATUS_NOT_FOUND;
    bytes_to_hex(commitment->bytes, HASH_BYTES, wanted);
    while (status == STATUS_NOT_FOUND && fread(line, sizeof line, 1, file) == 1) {
        if (memcmp(line, wanted, COMMITMENT_DIGITS) != 0) continue;
        status = bytes_from_hex(slice_of(line + COMMITMENT_DIGITS + 1, 2 * (size_t)COMMITMENT_SALT_BYTES), ret_salt,
                                COMMITMENT_SALT_BYTES);
    }
    crypto_wipe(line, sizeof line);
    return status;
}

enum status salts_find(const char *directory, const struct hash *commitment, uint8_t ret_salt[COMMITMENT_SALT_BYTES],
                       struct config_detail *ret_detail) {
    char path[CONFIG_PATH_BYTES];
    int descriptor;
    config_detail_set(ret_detail, "the path %s is too long", directory);
    TRY(config_path(directory, SALTS_FILE, path, sizeof path));
    TRY(file_open(path, true, &descriptor, ret_detail));
    FILE *file = fdopen(descriptor, "r");
    if (file == NULL) {
        (void)close(descriptor);
        return STATUS_IO;
    }
    enum status status = find_line(file, commitment, ret_salt);
    (void)fclose(file);
    return status;
}
