/* JSON as tokens (reader/tokens.h). A pushdown automaton: the levels are its stack, so nothing recurses. */
#include "reader/tokens.h"

#include <stdarg.h>
#include <stdio.h>

#include "base/check.h"
#include "codec/utf8.h"
#include "text/shown.h"

/* No field needs a longer number. */
enum { NUMBER_BYTES_MAX = 128, NOTHING = -1 };

void tokens_init(struct tokens *tokens, struct slice text) {
    memset(tokens, 0, sizeof *tokens);
    tokens->bytes = text.bytes;
    tokens->rest = reader_of(text);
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

static enum status tokens_refill(struct tokens *tokens) {
    struct writer writer = writer_of(tokens->buffer, sizeof tokens->buffer);
    enum status status = encoding_decode(&tokens->encoding, &tokens->rest, &writer);
    /* What comes before half a character is read first. */
    if (status != STATUS_OK && writer.bytes == 0)
        return blame_here(tokens, status, "the text is neither UTF-8 nor UTF-16");
    if (tokens->bytes - tokens->rest.bytes > TOKENS_BYTES_MAX)
        return blame_here(tokens, STATUS_TOO_LARGE, "larger than 256 MiB; split it");
    tokens->at = 0;
    tokens->filled = writer.bytes;
    return STATUS_OK;
}

/* The next byte, without consuming it; NOTHING at the end. */
static enum status tokens_peek_byte(struct tokens *tokens, int *ret_byte) {
    if (tokens->at == tokens->filled && tokens->rest.bytes > 0) TRY(tokens_refill(tokens));
    *ret_byte = tokens->at == tokens->filled ? NOTHING : tokens->buffer[tokens->at];
    return STATUS_OK;
}

static enum status tokens_take_byte(struct tokens *tokens, int *ret_byte) {
    TRY(tokens_peek_byte(tokens, ret_byte));
    if (*ret_byte == NOTHING) return STATUS_OK;
    tokens->at++;
    if (*ret_byte == '\n') tokens->line_now++;
    return STATUS_OK;
}

static enum status tokens_skip_space(struct tokens *tokens, int *ret_byte) {
    int byte = NOTHING;
    for (;;) {
        TRY(tokens_peek_byte(tokens, &byte));
        if (byte != ' ' && byte != '\n' && byte != '\r' && byte != '\t') break;
        tokens->at++;
        if (byte == '\n') tokens->line_now++;
    }
    *ret_byte = byte;
    return STATUS_OK;
}

/* Texts. */

static void begin_text(struct tokens *tokens) {
    tokens->text_bytes = 0;
    tokens->text_cut = false;
    tokens->text_hash = UINT64_C(0xcbf29ce484222325);
}

/* Stores a whole character or none of it, and hashes it (FNV-1a). Equal keys always have equal hashes; a crafted
 * collision only gets its own file refused. */
static void tokens_keep_character(struct tokens *tokens, const uint8_t *data, size_t bytes) {
    for (size_t i = 0; i < bytes; i++) tokens->text_hash = (tokens->text_hash ^ data[i]) * UINT64_C(0x100000001b3);
    if (tokens->text_cut || tokens->text_bytes + bytes >= sizeof tokens->text) {
        tokens->text_cut = true;
        return;
    }
    memcpy(tokens->text + tokens->text_bytes, data, bytes);
    tokens->text_bytes += bytes;
}

static enum status tokens_take_hex(struct tokens *tokens, uint32_t *ret_value) {
    uint32_t value = 0;
    for (int i = 0; i < 4; i++) {
        int byte = NOTHING;
        TRY(tokens_take_byte(tokens, &byte));
        uint32_t digit = byte >= '0' && byte <= '9'   ? (uint32_t)byte - '0'
                         : byte >= 'a' && byte <= 'f' ? (uint32_t)byte - 'a' + 10
                         : byte >= 'A' && byte <= 'F' ? (uint32_t)byte - 'A' + 10
                                                      : 16;
        if (digit == 16) return blame_byte(tokens, byte, "a hexadecimal digit of \\u was");
        value = value << 4 | digit;
    }
    *ret_value = value;
    return STATUS_OK;
}

static void keep_code_point(struct tokens *tokens, uint32_t point) {
    uint8_t bytes[4];
    size_t count = point < 0x80 ? 1 : point < 0x800 ? 2 : point < 0x10000 ? 3 : 4;
    static const uint8_t leads[] = {0, 0x00, 0xc0, 0xe0, 0xf0};
    for (size_t i = count; i-- > 1;) {
        bytes[i] = (uint8_t)(0x80 | (point & 0x3f));
        point >>= 6;
    }
    bytes[0] = (uint8_t)(leads[count] | point);
    tokens_keep_character(tokens, bytes, count);
}

static enum status tokens_mend(struct tokens *tokens, const char *fault) {
    if (!tokens->is_lenient) return blame_here(tokens, STATUS_BAD_FORMAT, fault);
    keep_code_point(tokens, 0xfffd);
    return STATUS_OK;
}

static enum status tokens_take_letter(struct tokens *tokens, int byte) {
    static const char letters[] = "\"\\/bfnrt";
    static const char meanings[] = "\"\\/\b\f\n\r\t";
    const char *found = byte > 0 ? strchr(letters, byte) : NULL;
    if (found == NULL) return blame_byte(tokens, byte, "one of \"\\/bfnrtu after a backslash was");
    tokens_keep_character(tokens, (const uint8_t *)&meanings[found - letters], 1);
    return STATUS_OK;
}

/* After the "u". What follows half a pair is read as if it stood alone. */
static enum status tokens_take_code_point(struct tokens *tokens) {
    static const char unpaired[] = "an unpaired surrogate in a \\u escape";
    uint32_t point = 0;
    TRY(tokens_take_hex(tokens, &point));
    while (point >= 0xd800 && point <= 0xdbff) {
        uint32_t high = point;
        int byte = NOTHING;
        TRY(tokens_peek_byte(tokens, &byte));
        if (byte != '\\') return tokens_mend(tokens, unpaired);
        tokens->at++;
        TRY(tokens_take_byte(tokens, &byte));
        if (byte == 'u') TRY(tokens_take_hex(tokens, &point));
        if (byte == 'u' && point >= 0xdc00 && point <= 0xdfff)
            point = 0x10000 + ((high - 0xd800) << 10) + (point - 0xdc00);
        else
            TRY(tokens_mend(tokens, unpaired));
        if (byte != 'u') return tokens_take_letter(tokens, byte);
    }
    if (point == 0) return tokens_mend(tokens, "\\u0000 in a string");
    if (point >= 0xdc00 && point <= 0xdfff) return tokens_mend(tokens, unpaired);
    keep_code_point(tokens, point);
    return STATUS_OK;
}

static enum status tokens_take_escape(struct tokens *tokens) {
    int byte = NOTHING;
    TRY(tokens_take_byte(tokens, &byte));
    return byte == 'u' ? tokens_take_code_point(tokens) : tokens_take_letter(tokens, byte);
}

/* Reads a multi-byte character whose `first` byte is already consumed. */
static enum status tokens_take_character(struct tokens *tokens, int first) {
    uint8_t bytes[4] = {(uint8_t)first};
    size_t count = first >= 0xf0 ? 4 : first >= 0xe0 ? 3 : first >= 0xc0 ? 2 : 1;
    for (size_t i = 1; i < count; i++) {
        int byte = NOTHING;
        TRY(tokens_peek_byte(tokens, &byte));
        if (byte == NOTHING || byte >> 6 != 2) break;
        tokens->at++;
        bytes[i] = (uint8_t)byte;
    }
    if (!utf8_valid(slice_of(bytes, count))) return tokens_mend(tokens, "a string is not UTF-8");
    tokens_keep_character(tokens, bytes, count);
    return STATUS_OK;
}

/* After the opening quote. */
static enum status tokens_take_text(struct tokens *tokens) {
    begin_text(tokens);
    for (;;) {
        int byte = NOTHING;
        TRY(tokens_take_byte(tokens, &byte));
        if (byte == '"') break;
        if (byte == NOTHING) return blame_here(tokens, STATUS_TRUNCATED, "the file ends inside a string");
        if (byte < ' ') {
            TRY(tokens_mend(tokens, "a control character or line break in a string"));
        } else if (byte == '\\') {
            TRY(tokens_take_escape(tokens));
        } else if (byte < 0x80) {
            uint8_t plain = (uint8_t)byte;
            tokens_keep_character(tokens, &plain, 1);
        } else {
            TRY(tokens_take_character(tokens, byte));
        }
    }
    tokens->text[tokens->text_bytes] = '\0';
    return STATUS_OK;
}

/* Numbers. */

static bool tokens_is_digit(int byte) { return byte >= '0' && byte <= '9'; }

static enum status tokens_take_one(struct tokens *tokens) {
    int byte = NOTHING;
    TRY(tokens_take_byte(tokens, &byte));
    uint8_t plain = (uint8_t)byte;
    tokens_keep_character(tokens, &plain, 1);
    return STATUS_OK;
}

static enum status tokens_take_digits(struct tokens *tokens) {
    int byte = NOTHING;
    TRY(tokens_peek_byte(tokens, &byte));
    if (!tokens_is_digit(byte)) return blame_byte(tokens, byte, "a digit was");
    while (tokens_is_digit(byte)) {
        TRY(tokens_take_one(tokens));
        TRY(tokens_peek_byte(tokens, &byte));
    }
    return STATUS_OK;
}

static enum status tokens_take_fraction_and_exponent(struct tokens *tokens) {
    int byte = NOTHING;
    TRY(tokens_peek_byte(tokens, &byte));
    if (byte == '.') {
        TRY(tokens_take_one(tokens));
        TRY(tokens_take_digits(tokens));
        TRY(tokens_peek_byte(tokens, &byte));
    }
    if (byte == 'e' || byte == 'E') {
        TRY(tokens_take_one(tokens));
        TRY(tokens_peek_byte(tokens, &byte));
        if (byte == '+' || byte == '-') TRY(tokens_take_one(tokens));
        TRY(tokens_take_digits(tokens));
    }
    return STATUS_OK;
}

static enum status tokens_take_number(struct tokens *tokens) {
    int byte = NOTHING;
    begin_text(tokens);
    TRY(tokens_peek_byte(tokens, &byte));
    if (byte == '-') TRY(tokens_take_one(tokens));
    TRY(tokens_peek_byte(tokens, &byte));
    if (byte == '0') {
        TRY(tokens_take_one(tokens));
    } else {
        TRY(tokens_take_digits(tokens));
    }
    TRY(tokens_take_fraction_and_exponent(tokens));
    TRY(tokens_peek_byte(tokens, &byte));
    if (tokens_is_digit(byte) || (byte >= 'a' && byte <= 'z') || (byte >= 'A' && byte <= 'Z'))
        return blame_byte(tokens, byte, "the end of a number was");
    if (tokens->text_cut || tokens->text_bytes > NUMBER_BYTES_MAX)
        return blame_here(tokens, STATUS_TOO_LARGE, "a number of more than 128 characters");
    tokens->text[tokens->text_bytes] = '\0';
    return STATUS_OK;
}

static enum status tokens_take_word(struct tokens *tokens, const char *word) {
    for (const char *at = word; *at != '\0'; at++) {
        int byte = NOTHING;
        TRY(tokens_take_byte(tokens, &byte));
        if (byte != *at) return blame_byte(tokens, byte, "true, false or null was");
    }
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
        tokens->at++;
        *ret_token = TOKEN_TEXT;
        return tokens_take_text(tokens);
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
    tokens->at++;
    TRY(tokens_take_text(tokens));
    TRY(remember_key(tokens));
    TRY(tokens_skip_space(tokens, &byte));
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
        TRY(tokens_skip_space(tokens, &byte));
    }
    level->is_empty = false;
    if (!level->is_object) return tokens_take_value(tokens, byte, ret_token);
    *ret_token = TOKEN_KEY;
    return tokens_take_key(tokens, byte);
}

enum status tokens_next(struct tokens *tokens, enum token *ret_token) {
    int byte = NOTHING;
    TRY(tokens_skip_space(tokens, &byte));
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
