/* Only hashes are compared, so the time that it takes says nothing about a key. */
#include "enforce/bouncer_keys.h"

#include <ctype.h>
#include <errno.h>
#include <stdio.h>

#include "crypto/sha256.h"
#include "home/encoding.h"

enum { BOUNCER_KEYS_FILE_BYTES_MAX = 65536 };

static bool bouncer_is_key(struct slice line) {
    for (size_t i = 0; i < line.bytes; i++)
        if (line.data[i] <= ' ' || line.data[i] > '~') return false;
    return line.bytes >= BOUNCER_KEY_BYTES_MIN && line.bytes <= BOUNCER_KEY_BYTES_MAX;
}

static struct slice bouncer_strip_line(struct slice line) {
    for (size_t i = 0; i < line.bytes; i++)
        if (line.data[i] == '#' && (i == 0 || isspace(line.data[i - 1]))) line.bytes = i;
    while (line.bytes > 0 && isspace(line.data[line.bytes - 1])) line.bytes--;
    while (line.bytes > 0 && isspace(line.data[0])) line = slice_of(line.data + 1, line.bytes - 1);
    return line;
}

void bouncer_keys_parse(struct bouncer_keys *keys, struct slice text) {
    keys->count = 0;
    keys->failure[0] = '\0';
    for (size_t begin = 0, end = 0, number = 1; begin < text.bytes; begin = ++end, number++) {
        while (end < text.bytes && text.data[end] != '\n') end++;
        struct slice line = bouncer_strip_line(slice_of(text.data + begin, end - begin));
        if (bouncer_is_key(line) && keys->count < BOUNCER_KEYS_MAX)
            sha256_of(line, &keys->hashes[keys->count++]);
        else if (line.bytes > 0 && keys->failure[0] == '\0')
            (void)snprintf(keys->failure, sizeof keys->failure,
                           "line %zu: it takes up to %d keys, one a line, each of %d to %d characters without spaces",
                           number, BOUNCER_KEYS_MAX, BOUNCER_KEY_BYTES_MIN, BOUNCER_KEY_BYTES_MAX);
    }
    if (keys->count == 0 && keys->failure[0] == '\0')
        (void)snprintf(keys->failure, sizeof keys->failure, "it has no key");
}

static int bouncer_keys_load(struct bouncer_keys *keys) {
    char text[BOUNCER_KEYS_FILE_BYTES_MAX];
    FILE *file = fopen(keys->path, "re");
    if (file == NULL) return errno;
    size_t bytes = fread(text, 1, sizeof text, file);
    int error = ferror(file) ? errno : bytes == sizeof text ? EFBIG : 0;
    (void)fclose(file);
    const char *refusal = error == 0 ? encoding_decode(text, sizeof text, &bytes) : NULL;
    if (error == 0) bouncer_keys_parse(keys, slice_of(text, refusal == NULL ? bytes : 0));
    if (refusal != NULL) (void)snprintf(keys->failure, sizeof keys->failure, "%s", refusal);
    explicit_bzero(text, sizeof text);
    return error;
}

void bouncer_keys_refresh(struct bouncer_keys *keys) {
    struct stat now = {0};
    int error = stat(keys->path, &now) == 0 ? 0 : errno;
    if (error == 0 && keys->count > 0 && now.st_ino == keys->read.st_ino && now.st_size == keys->read.st_size &&
        now.st_ctim.tv_sec == keys->read.st_ctim.tv_sec && now.st_ctim.tv_nsec == keys->read.st_ctim.tv_nsec)
        return;
    keys->read = now;
    if (error == 0) error = bouncer_keys_load(keys);
    if (error == 0) return;
    keys->count = 0;
    (void)snprintf(keys->failure, sizeof keys->failure, "%s", strerror(error));
}

int64_t bouncer_keys_find(const struct bouncer_keys *keys, struct slice key) {
    struct hash hash;
    int64_t number = 1;
    sha256_of(key, &hash);
    for (size_t i = 0; i < 7; i++) number = number << 8 | hash.bytes[i];
    for (size_t i = 0; i < keys->count; i++)
        if (hash_equal(&keys->hashes[i], &hash)) return number;
    return 0;
}
