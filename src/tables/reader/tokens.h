/* A JSON tokeniser (RFC 8259) for a text that is in memory as a whole, in UTF-8.
 *
 * It builds no tree, so a large file costs only `struct tokens` more. Each error names the line and the path in the
 * document ("objects[3].count").
 *
 * Invariants: it accepts exactly the grammar of RFC 8259, with valid UTF-8 and no U+0000, lone surrogates or
 * duplicate keys, unless it is told to be lenient. Numbers are returned as text. */
#ifndef READER_TOKENS_H
#define READER_TOKENS_H

#include <stdbool.h>

#include "base/bytes.h"

/* Files of sharing platforms nest about ten deep. */
#define TOKENS_DEPTH_MAX 32
/* Keys of one object, all of which are remembered while it is open. Real objects have a few dozen. */
#define TOKENS_KEYS_MAX 512
/* How much of a string is kept; the rest is validated and dropped. It fits CONTENT_BYTES_MAX in base64, and the
 * scanner rules found in patterns. */
#define TOKENS_TEXT_BYTES_MAX 98304
/* A larger document is refused. The largest public bundles have some 50 MB,
 * and REPORTS_MAX sightings about as much. */
#define TOKENS_BYTES_MAX (UINT64_C(256) << 20)

enum { TOKENS_KEY_BYTES = 64, BLAME_PATH_BYTES = 256, BLAME_TEXT_BYTES = 640 };

/* Where and why a file is refused. All texts are UTF-8 without control characters. */
struct blame {
    uint64_t line;               /* from 1; 0: not in the file */
    char path[BLAME_PATH_BYTES]; /* empty at the root */
    char text[BLAME_TEXT_BYTES];
};

enum token {
    TOKEN_END, /* of the document */
    TOKEN_OBJECT,
    TOKEN_OBJECT_END,
    TOKEN_ARRAY,
    TOKEN_ARRAY_END,
    TOKEN_KEY,
    TOKEN_TEXT,
    TOKEN_NUMBER,
    TOKEN_TRUE,
    TOKEN_FALSE,
    TOKEN_NULL,
};

struct tokens_level {
    bool is_object;
    bool is_empty;     /* nothing in it so far */
    uint64_t index;    /* of the element in an array */
    uint32_t keys;     /* of an object so far */
    uint8_t key_bytes; /* of the newest key, cut and made printable */
    char key[TOKENS_KEY_BYTES];
};

/* Private, except that callers may read `text`, `text_bytes`, `text_cut`, `line`, `depth`, `flaws` and `blame`. */
struct tokens {
    const uint8_t *at, *end; /* what is not read yet */
    bool is_sequence;        /* set after tokens_init: any number of documents, one after another */
    /* Set after tokens_init, for what nobody can correct. A character that no string may hold becomes U+FFFD. Below the
     * root, a repeated key or one too many only adds to `flaws`. */
    bool is_lenient;
    bool is_map; /* set after tokens_init: the root may have any number of keys, which are not compared */
    uint64_t flaws;
    bool has_root;
    bool has_key; /* a key was read, its value comes next */
    uint32_t depth;
    uint64_t line; /* where the token began */
    uint64_t line_now;
    struct tokens_level levels[TOKENS_DEPTH_MAX];
    uint64_t keys[TOKENS_DEPTH_MAX][TOKENS_KEYS_MAX]; /* hashes */
    uint8_t text[TOKENS_TEXT_BYTES_MAX]; /* of a key, text or number, ended with a NUL that is not counted */
    size_t text_bytes;
    bool text_cut; /* there was more */
    uint64_t text_hash;
    struct blame blame;
};

/* The structure is about 230 KiB, so keep it off the stack. It borrows `text`. */
void tokens_init(struct tokens *tokens, struct slice text);
/* The next token; TOKEN_END once the whole document was read. On failure `tokens->blame` says where and why, and
 * nothing more can be read: BAD_FORMAT, DUPLICATE, TOO_DEEP, TOO_MANY, TOO_LARGE, TRUNCATED or TRAILING_BYTES. */
enum status tokens_next(struct tokens *tokens, enum token *ret_token) MUST_USE;
/* Reads the rest of the value that began with `token`. */
enum status tokens_skip(struct tokens *tokens, enum token token) MUST_USE;

/* The text of the token that was read last. */
static inline struct slice tokens_text(const struct tokens *tokens) {
    return slice_of(tokens->text, tokens->text_bytes);
}
/* Whether a text has U+FFFD, and so may not be what its author wrote. */
static inline bool tokens_is_mended(struct slice text) {
    return text.bytes > 0 && memmem(text.data, text.bytes, "\xef\xbf\xbd", 3) != NULL;
}
/* Whether that text is `word`. */
bool tokens_text_is(const struct tokens *tokens, const char *word);

/* Refuses what was read last: fills the blame with the place and the sentence, and returns `status`. */
enum status tokens_blame(struct tokens *tokens, enum status status, const char *format, ...) MUST_USE
    __attribute__((format(printf, 3, 4)));
/* The same for a file that is not JSON. */
enum status blame_line(struct blame *ret_blame, uint64_t line, enum status status, const char *format, ...)
    __attribute__((format(printf, 4, 5)));
/* Makes one of its texts fit to be shown. A quotation may have been cut within a letter, which must not spoil the other letters. */
void blame_clean(char *text);
/* Appends ".name" to a blame's path, and corrects its line. */
void blame_in(struct blame *blame, const char *name, uint64_t line);

#endif
