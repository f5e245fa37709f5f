/* An in-memory tar archive (POSIX.1-1988 ustar) of regular files with mode 0600, in one folder. */
#ifndef CMD_TAR_H
#define CMD_TAR_H

#include <stdint.h>

#include "base/bytes.h"

struct tar {
    uint8_t *data; /* malloc'ed */
    size_t bytes;
    size_t capacity;
};

/* The longest name, including its folders. */
enum { TAR_NAME_CHARACTERS = 99 };

/* `name` is relative. `time_s` is the file's time since 1970. */
void tar_add(struct tar *tar, const char *name, uint64_t time_s, struct slice bytes);
/* After the last file. */
void tar_end(struct tar *tar);
/* Frees and empties. */
void tar_free(struct tar *tar);

#endif
