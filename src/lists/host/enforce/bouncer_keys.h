/* Bouncers show a key with every request. The keys stand in a file, one a line, which is read again when it has changed; so a key
 * is added or revoked without a restart. */
#ifndef ENFORCE_BOUNCER_KEYS_H
#define ENFORCE_BOUNCER_KEYS_H

#include <sys/stat.h>

#include "base/bytes.h"

enum { BOUNCER_KEYS_MAX = 256, BOUNCER_KEY_BYTES_MIN = 16, BOUNCER_KEY_BYTES_MAX = 200 };

struct bouncer_keys {
    const char *path;
    struct stat read; /* how the file stood when it was read */
    struct hash hashes[BOUNCER_KEYS_MAX];
    size_t count;
    char failure[160]; /* the first bad line, or why there are no keys; empty if all is well */
};

/* A "#" that begins a line or follows a blank begins a remark. A bad line is passed over, and the others count. */
void bouncer_keys_parse(struct bouncer_keys *keys, struct slice text);
void bouncer_keys_refresh(struct bouncer_keys *keys);
/* A positive number that stands for the key, also in later runs; 0 if it is none of them. */
int64_t bouncer_keys_find(const struct bouncer_keys *keys, struct slice key);

#endif
