/* Tar archives (POSIX.1-1988 ustar) of regular files: their headers, and a whole one in memory, whose files have mode 0600. */
#ifndef RECOVERY_TAR_H
#define RECOVERY_TAR_H

#include <stdint.h>

#include "base/bytes.h"
#include "base/status.h"

struct tar {
    uint8_t *data; /* malloc'ed */
    size_t bytes;
    size_t capacity;
};

/* The longest name, including its folders. */
enum { TAR_NAME_CHARACTERS = 99 };
/* A header is one block, and an archive ends with two of zeros. */
enum { TAR_BLOCK_BYTES = 512, TAR_END_BYTES = 2 * TAR_BLOCK_BYTES };

/* The longest that is read: other programs put folders in front. */
enum { TAR_PATH_BYTES = 512 };

enum tar_kind { TAR_PLAIN, TAR_FOLDER, TAR_LONG_NAME, TAR_EXTENSION, TAR_COMMENT, TAR_OTHER };

struct tar_file {
    char name[TAR_PATH_BYTES];
    unsigned mode;
    uint64_t bytes; /* below 2^63 */
    uint64_t time_s;
    enum tar_kind kind; /* only plain files are written */
};

void tar_put_header(const struct tar_file *file, uint8_t ret_header[TAR_BLOCK_BYTES]);
/* As this program, GNU tar or any of POSIX writes it. The time is not read. STATUS_BAD_FORMAT. */
enum status tar_read_header(const uint8_t header[TAR_BLOCK_BYTES], struct tar_file *ret_file) MUST_USE;
/* Applies the content of a TAR_LONG_NAME or TAR_EXTENSION to the file that follows it. STATUS_BAD_FORMAT. */
enum status tar_extend(enum tar_kind kind, struct slice content, struct tar_file *file) MUST_USE;
/* The zeros after a file's bytes. */
static inline size_t tar_padding(uint64_t bytes) { return (size_t)(-bytes % TAR_BLOCK_BYTES); }

/* `name` is relative. `time_s` is the file's time since 1970. */
void tar_add(struct tar *tar, const char *name, uint64_t time_s, struct slice bytes);
/* After the last file. */
void tar_end(struct tar *tar);
/* Frees and empties. */
void tar_free(struct tar *tar);

#endif
