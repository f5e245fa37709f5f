/* JSON as tokens (reader/tokens.h). A pushdown automaton: the levels are its stack, so nothing recurses. */
#include "reader/tokens.h"

#include <stdarg.h>
#include <stdio.h>

#include "base/check.h"
#include "base/num.h"
#include "codec/json_scalar.h"
#include "codec/utf8.h"
#include "text/shown.h"

/* No field needs a longer number. */
enum { NUMBER_BYTES_MAX = 128, NOTHING = -1 };

void tokens_init(struct tokens *tokens, struct slice text) {
    memset(tokens, 0, sizeof *tokens);
    tokens->at = text.data;
    tokens->end = text.bytes > 0 ? text.data + text.bytes : text.data;
    tokens->line = 1;
    tokens->line_now = 1;
}

bool tokens_text_is(const struct tokens *tokens, const char *word) {
    return !tokens->text_cut && slice_equal(tokens_text(tokens), slice_of_text(word));
}

/* Blame. */

static void tokens_put_path(const struct tokens *tokens, char ret_path[BLAME_PATH_BYTES]) {
    size_t bytes = 0;
    ret_path[0] = '\0';
    for (uint32_t i = 0; i < tokens->depth && bytes < BLAME_PATH_BYTES; i++) {
        const struct tokens_level *level = &tokens->levels[i];
        size_t room = BLAME_PATH_BYTES - bytes;
        int put = 0;
        if (!level->is_object && !level->is_empty) {
            put = snprintf(ret_path + bytes, room, "[%llu]", (unsigned long long)level->index);
        } else if (level->is_object && level->key_bytes > 0) {
            put = snprintf(ret_path + bytes, room, "%s%.*s", i > 0 ? "." : "", (int)level->key_bytes, level->key);
        }
        bytes += (size_t)put;
    }
}

enum status tokens_blame(struct tokens *tokens, enum status status, const char *format, ...) {
    va_list arguments;
    va_start(arguments, format);
    (void)vsnprintf(tokens->blame.text, sizeof tokens->blame.text, format, arguments);
    va_end(arguments);
    tokens->blame.line = tokens->line;
    tokens_put_path(tokens, tokens->blame.path);
    return status;
}

void blame_in(struct blame *blame, const char *name, uint64_t line) {
    size_t bytes = strlen(blame->path);
    (void)snprintf(blame->path + bytes, sizeof blame->path - bytes, "%s%s", bytes > 0 ? "." : "", name);
    blame->line = line;
}

/* Blames the current byte, even if the token began on an earlier line. */
static enum status blame_here(struct tokens *tokens, enum status status, const char *text) {
    tokens->line = tokens->line_now;
    return tokens_blame(tokens, status, "%s", text);
}

static enum status blame_byte(struct tokens *tokens, int byte, const char *expected) {
    tokens->line = tokens->line_now;
    if (byte == NOTHING) return tokens_blame(tokens, STATUS_TRUNCATED, "the file ends where %s expected", expected);
    if (byte > ' ' && byte < 127)
        return tokens_blame(tokens, STATUS_BAD_FORMAT, "not JSON: '%c' where %s expected", byte, expected);
    return tokens_blame(tokens, STATUS_BAD_FORMAT, "not JSON: the byte 0x%02x where %s expected", (unsigned)byte,
                        expected);
}

/* Bytes. */

/* The next byte, without consuming it; NOTHING at the end. */
static int tokens_peek(const struct tokens *tokens) { return tokens->at < tokens->end ? *tokens->at : NOTHING; }

static int tokens_skip_space(struct tokens *tokens) {
    for (;; tokens->at++) {
        const int byte = tokens_peek(tokens);
        if (byte != ' ' && byte != '\n' && byte != '\r' && byte != '\t') return byte;
        tokens->line_now += byte == '\n';
    }
}

/* Texts. */

/* Stores as much as fits, but a character whole or not at all. A key's hash (FNV-1a) covers all of it. Equal keys always have equal
 * hashes; a crafted collision only gets its own file refused. */
static void tokens_keep(struct tokens *tokens, struct slice piece, bool is_key) {
    for (size_t i = 0; is_key && i < piece.bytes; i++)
        tokens->text_hash = (tokens->text_hash ^ piece.data[i]) * UINT64_C(0x100000001b3);
    size_t bytes = tokens->text_cut ? 0 : num_min_size(piece.bytes, sizeof tokens->text - 1 - tokens->text_bytes);
    if (bytes < piece.bytes) {
        tokens->text_cut = true;
        if (piece.data[0] >= 0x80) bytes = 0;
    }
    memcpy(tokens->text + tokens->text_bytes, piece.data, bytes);
    tokens->text_bytes += bytes;
    tokens->text[tokens->text_bytes] = '\0';
}

static enum status tokens_take_character(struct tokens *tokens, bool is_key) {
    static const char *const flaws[] = {[JSON_CONTROL] = "a control character or line break in a string",
                                        [JSON_NUL] = "\\u0000 in a string",
                                        [JSON_UNPAIRED] = "an unpaired surrogate in a \\u escape",
                                        [JSON_NOT_UTF8] = "a string is not UTF-8",
                                        [JSON_BAD_ESCAPE] = "one of \"\\/bfnrtu after a backslash was",
                                        [JSON_BAD_HEX] = "a hexadecimal digit of \\u was"};
    struct json_character character;
    tokens->line_now += *tokens->at == '\n';
    const enum json_flaw flaw = json_take_character(&tokens->at, tokens->end, &character);
    if (flaw >= JSON_BAD_ESCAPE) return blame_byte(tokens, tokens_peek(tokens), flaws[flaw]);
    if (flaw != JSON_SOUND && !tokens->is_lenient) return blame_here(tokens, STATUS_BAD_FORMAT, flaws[flaw]);
    tokens_keep(tokens, flaw == JSON_SOUND ? slice_of(character.data, character.bytes) : slice_of_text("\ufffd"),
                is_key);
    return STATUS_OK;
}

/* From the opening quote on. */
static enum status tokens_take_text(struct tokens *tokens, bool is_key) {
    tokens->at++;
    tokens->text_bytes = 0;
    tokens->text_cut = false;
    tokens->text_hash = UINT64_C(0xcbf29ce484222325);
    for (;;) {
        const size_t plain = json_plain_bytes(tokens->at, tokens->end);
        tokens_keep(tokens, slice_of(tokens->at, plain), is_key);
        tokens->at += plain;
        if (json_pass_either(&tokens->at, tokens->end, '"', '"')) return STATUS_OK;
        if (tokens->at == tokens->end) return blame_here(tokens, STATUS_TRUNCATED, "the file ends inside a string");
        TRY(tokens_take_character(tokens, is_key));
    }
}

/* Numbers and words. */

static bool tokens_is_digit(int byte) { return byte >= '0' && byte <= '9'; }

static enum status tokens_take_number(struct tokens *tokens) {
    const uint8_t *first = tokens->at;
    const bool is_whole = json_pass_number(&tokens->at, tokens->end);
    const int byte = tokens_peek(tokens);
    if (!is_whole) return blame_byte(tokens, byte, "a digit was");
    if (tokens_is_digit(byte) || (byte >= 'a' && byte <= 'z') || (byte >= 'A' && byte <= 'Z'))
        return blame_byte(tokens, byte, "the end of a number was");
    if (tokens->at - first > NUMBER_BYTES_MAX)
        return blame_here(tokens, STATUS_TOO_LARGE, "a number of more than 128 characters");
    tokens->text_bytes = 0;
    tokens->text_cut = false;
    tokens_keep(tokens, slice_of(first, (size_t)(tokens->at - first)), false);
    return STATUS_OK;
}

static enum status tokens_take_word(struct tokens *tokens, const char *word) {
    for (; *word != '\0'; word++, tokens->at++)
        if (tokens_peek(tokens) != *word) return blame_byte(tokens, tokens_peek(tokens), "true, false or null was");
    return STATUS_OK;
}

/* Structure. */

static enum status tokens_open_level(struct tokens *tokens, bool is_object) {
    if (tokens->depth == TOKENS_DEPTH_MAX)
        return tokens_blame(tokens, STATUS_TOO_DEEP, "nested more than %d deep", TOKENS_DEPTH_MAX);
    tokens->levels[tokens->depth++] = (struct tokens_level){.is_object = is_object, .is_empty = true};
    return STATUS_OK;
}

static enum status tokens_take_value(struct tokens *tokens, int byte, enum token *ret_token) {
    static const struct {
        const char *word;
        enum token token;
    } words[] = {{"true", TOKEN_TRUE}, {"false", TOKEN_FALSE}, {"null", TOKEN_NULL}};
    tokens->line = tokens->line_now;
    tokens->has_key = false;
    if (byte == '{' || byte == '[') {
        tokens->at++;
        *ret_token = byte == '{' ? TOKEN_OBJECT : TOKEN_ARRAY;
        return tokens_open_level(tokens, byte == '{');
    }
    if (byte == '"') {
        *ret_token = TOKEN_TEXT;
        return tokens_take_text(tokens, false);
    }
    if (byte == '-' || tokens_is_digit(byte)) {
        *ret_token = TOKEN_NUMBER;
        return tokens_take_number(tokens);
    }
    for (size_t i = 0; i < sizeof words / sizeof words[0]; i++) {
        if (byte != words[i].word[0]) continue;
        *ret_token = words[i].token;
        return tokens_take_word(tokens, words[i].word);
    }
    return blame_byte(tokens, byte, "a value was");
}

/* Stores the key for error paths, sanitised and truncated. */
static void name_level(struct tokens_level *level, const struct tokens *tokens) {
    level->key_bytes = 0;
    for (size_t i = 0; i < tokens->text_bytes && level->key_bytes < TOKENS_KEY_BYTES; i++) {
        uint8_t byte = tokens->text[i];
        level->key[level->key_bytes++] = byte > ' ' && byte < 127 ? (char)byte : '?';
    }
}

static enum status remember_key(struct tokens *tokens) {
    struct tokens_level *level = &tokens->levels[tokens->depth - 1];
    uint64_t *keys = tokens->keys[tokens->depth - 1];
    name_level(level, tokens);
    if (tokens->is_map && tokens->depth == 1) return STATUS_OK;
    bool is_repeated = false;
    for (uint32_t i = 0; i < level->keys && !is_repeated; i++) is_repeated = keys[i] == tokens->text_hash;
    if (tokens->is_lenient && tokens->depth > 1 && (is_repeated || level->keys == TOKENS_KEYS_MAX)) {
        tokens->flaws++;
        return STATUS_OK;
    }
    if (is_repeated) return tokens_blame(tokens, STATUS_DUPLICATE, "this key appears twice in one object");
    if (level->keys == TOKENS_KEYS_MAX)
        return tokens_blame(tokens, STATUS_TOO_MANY, "an object with more than %d keys", TOKENS_KEYS_MAX);
    keys[level->keys++] = tokens->text_hash;
    return STATUS_OK;
}

static enum status tokens_take_key(struct tokens *tokens, int byte) {
    if (byte != '"') return blame_byte(tokens, byte, "a key was");
    tokens->line = tokens->line_now;
    TRY(tokens_take_text(tokens, true));
    TRY(remember_key(tokens));
    byte = tokens_skip_space(tokens);
    if (byte != ':') return blame_byte(tokens, byte, "':' was");
    tokens->at++;
    tokens->has_key = true;
    return STATUS_OK;
}

static enum status close_level(struct tokens *tokens, enum token *ret_token) {
    tokens->line = tokens->line_now;
    tokens->at++;
    *ret_token = tokens->levels[--tokens->depth].is_object ? TOKEN_OBJECT_END : TOKEN_ARRAY_END;
    return STATUS_OK;
}

/* Reads the next element of an object or array, or its end. */
static enum status tokens_take_inside(struct tokens *tokens, int byte, enum token *ret_token) {
    struct tokens_level *level = &tokens->levels[tokens->depth - 1];
    if (byte == (level->is_object ? '}' : ']')) return close_level(tokens, ret_token);
    if (!level->is_empty) {
        if (byte != ',') return blame_byte(tokens, byte, level->is_object ? "',' or '}' was" : "',' or ']' was");
        tokens->at++;
        level->index++;
        byte = tokens_skip_space(tokens);
    }
    level->is_empty = false;
    if (!level->is_object) return tokens_take_value(tokens, byte, ret_token);
    *ret_token = TOKEN_KEY;
    return tokens_take_key(tokens, byte);
}

enum status tokens_next(struct tokens *tokens, enum token *ret_token) {
    if ((size_t)(tokens->end - tokens->at) > TOKENS_BYTES_MAX)
        return blame_here(tokens, STATUS_TOO_LARGE, "larger than 256 MiB; split it");
    const int byte = tokens_skip_space(tokens);
    if (tokens->has_key) return tokens_take_value(tokens, byte, ret_token);
    if (tokens->depth > 0) return tokens_take_inside(tokens, byte, ret_token);
    if (!tokens->has_root || (tokens->is_sequence && byte != NOTHING)) {
        tokens->has_root = true;
        return tokens_take_value(tokens, byte, ret_token);
    }
    if (byte != NOTHING)
        return blame_here(tokens, STATUS_TRAILING_BYTES, "unexpected data after the end of the document");
    *ret_token = TOKEN_END;
    return STATUS_OK;
}

enum status tokens_skip(struct tokens *tokens, enum token token) {
    if (token != TOKEN_OBJECT && token != TOKEN_ARRAY) return STATUS_OK;
    uint32_t outside = tokens->depth - 1;
    while (tokens->depth > outside) TRY(tokens_next(tokens, &token));
    return STATUS_OK;
}

void blame_clean(char *text) {
    for (char *at = text; *at != '\0';) {
        const uint8_t first = (uint8_t)*at;
        const size_t bytes = strnlen(at, 1u + (first >= 0xc0) + (first >= 0xe0) + (first >= 0xf0));
        if (utf8_valid(slice_of(at, bytes)))
            at += bytes;
        else
            *at++ = '?';
    }
    shown_clean(text);
}

enum status blame_line(struct blame *ret_blame, uint64_t line, enum status status, const char *format, ...) {
    va_list arguments;
    *ret_blame = (struct blame){.line = line};
    va_start(arguments, format);
    (void)vsnprintf(ret_blame->text, sizeof ret_blame->text, format, arguments);
    va_end(arguments);
    blame_clean(ret_blame->text);
    return status;
}
