#include "import/secrets.h"

#include <stdio.h>

#include "base/num.h"
#include "text/scan.h"

/* A shorter secret can't be told from the words around it, and a shorter piece of a key is of no use. */
enum { SECRETS_BYTES_MIN = 6, SECRETS_PIECE_BYTES = 8 };
/* A file's name has a date at most, and a few capitals. */
enum { SECRETS_DIGITS_MAX = 8, SECRETS_CHANGES_MAX = 4, SECRETS_WORD_BYTES_MAX = 19 };

static char secrets_lines[2 * SECRET_BYTES_MAX];
static size_t secrets_bytes;

static int secrets_class_of(uint8_t byte) {
    if (byte >= '0' && byte <= '9') return '0';
    return byte >= 'a' && byte <= 'z' ? 'a' : byte >= 'A' && byte <= 'Z' ? 'A' : 0;
}

static bool secrets_may_be_key(struct slice text) {
    size_t digits = 0, changes = 0, word = 0, longest = 0;
    for (size_t i = 0; i < text.bytes; i++) {
        int class = secrets_class_of(text.data[i]);
        digits += class == '0';
        changes += word > 0 && class != 0 && class != secrets_class_of(text.data[i - 1]);
        word = class != 0 ? word + 1 : 0;
        if (word > longest) longest = word;
    }
    return digits > SECRETS_DIGITS_MAX || changes > SECRETS_CHANGES_MAX || longest > SECRETS_WORD_BYTES_MAX;
}

void secrets_add(struct slice secret) {
    secret.bytes = num_min_size(secret.bytes, SECRET_BYTES_MAX);
    if (secret.bytes < SECRETS_BYTES_MIN) return;
    size_t kept = num_min_size(secrets_bytes, sizeof secrets_lines - secret.bytes - 1);
    memmove(secrets_lines, secrets_lines + secrets_bytes - kept, kept);
    memcpy(secrets_lines + kept, secret.data, secret.bytes);
    secrets_bytes = kept + secret.bytes + 1;
    secrets_lines[secrets_bytes - 1] = '\n';
}

void secrets_add_url(const char *url) {
    const char *host = strstr(url, "://");
    if (host == NULL) return;
    for (const char *at = host + 3 + strcspn(host + 3, "/?#"); *at++ != '\0';) {
        struct slice part = slice_of(at, strcspn(at, "/?#&=;"));
        if (secrets_may_be_key(part)) secrets_add(part);
        at += part.bytes;
    }
}

static void secrets_hide_one(struct slice secret, char *sentence) {
    size_t piece = num_min_size(secret.bytes, SECRETS_PIECE_BYTES), bytes = strlen(sentence), hidden_to = 0;
    for (size_t at = 0; at < bytes && piece >= SECRETS_BYTES_MIN; at++) {
        if (at + piece <= bytes && memmem(secret.data, secret.bytes, sentence + at, piece) != NULL)
            hidden_to = at + piece;
        if (at < hidden_to) sentence[at] = '*';
    }
}

void secrets_hide(char *sentence) {
    for (struct slice rest = slice_of(secrets_lines, secrets_bytes); rest.bytes > 0;)
        secrets_hide_one(scan_line(&rest), sentence);
}

void secrets_name_place(const char *place, char *ret_name, size_t capacity) {
    const char *host = strstr(place, "://");
    if (host == NULL) {
        (void)snprintf(ret_name, capacity, "%s", place);
        return;
    }
    host += 3;
    int scheme_bytes = (int)(host - place);
    const char *path = host + strcspn(host, "/?#"), *end = path + strcspn(path, "?#;"), *file = end;
    const char *user_end = memrchr(host, '@', (size_t)(path - host));
    if (user_end != NULL) host = user_end + 1;
    while (file > path && file[-1] != '/') file--;
    if (secrets_may_be_key(slice_of(file, (size_t)(end - file)))) file = end;
    const char *gap = file == path ? "" : file == path + 1 ? "/" : file == end ? "/..." : "/.../";
    (void)snprintf(ret_name, capacity, "%.*s%.*s%s%.*s", scheme_bytes, place, (int)(path - host), host, gap,
                   (int)(end - file), file);
}
