/* A pattern is first read as a test for a single subject and, failing that, normalised token by token. */
#include "subject/pattern.h"

#include <stdlib.h>
#include <strings.h>

#include "base/check.h"
#include "codec/utf8.h"
#include "subject/grammar.h"

enum { PATH_BYTES_MAX = 200, VALUE_RANK = 1 };

enum kind {
    KIND_END,
    KIND_SIGN,     /* one of [](), */
    KIND_OPERATOR, /* = != < and so on */
    KIND_WORD,     /* AND, ISSUBSET, 5, true */
    KIND_PATH,     /* domain-name:value */
    KIND_VALUE,    /* quoted; the text is the content, still escaped */
    KIND_CONSTANT, /* t'...', h'...', b'...' */
};

struct pattern_token {
    enum kind kind;
    struct slice text;
};

struct scan {
    const uint8_t *at;
    const uint8_t *end;
    struct pattern_token token;
};

/* Tokens. */

static bool is_word(uint8_t byte) {
    bool is_letter = (byte | 0x20) >= 'a' && (byte | 0x20) <= 'z';
    return is_letter || (byte >= '0' && byte <= '9') || (byte != '\0' && strchr("_-:.+", byte) != NULL);
}

/* Blanks and the two kinds of comments. */
static void pattern_skip(struct scan *scan) {
    while (scan->at < scan->end) {
        size_t left = (size_t)(scan->end - scan->at);
        const uint8_t *close = NULL;
        if (left >= 2 && memcmp(scan->at, "/*", 2) == 0) close = memmem(scan->at + 2, left - 2, "*/", 2);
        if (close != NULL) {
            scan->at = close + 2;
        } else if (left >= 2 && memcmp(scan->at, "//", 2) == 0) {
            const uint8_t *newline = memchr(scan->at, '\n', left);
            scan->at = newline != NULL ? newline : scan->end;
        } else if (*scan->at <= ' ') {
            scan->at++;
        } else {
            return;
        }
    }
}

/* Starts at the opening quote; the text is the content. */
static enum status pattern_take_quoted(struct scan *scan, struct slice *ret_text) {
    uint8_t quote = *scan->at++;
    const uint8_t *from = scan->at;
    for (; scan->at < scan->end && *scan->at != quote; scan->at++)
        if (*scan->at == '\\' && scan->at + 1 < scan->end) scan->at++;
    if (scan->at >= scan->end) return STATUS_BAD_FORMAT;
    *ret_text = slice_of(from, (size_t)(scan->at++ - from));
    return STATUS_OK;
}

/* The quoted names and the indices that a path may have, "hashes.'SHA-256'" and "values[*].name". */
static enum status pattern_take_rest_of_path(struct scan *scan) {
    struct slice part;
    while (scan->at < scan->end) {
        bool after_dot = scan->at[-1] == '.';
        if (is_word(*scan->at)) {
            scan->at++;
        } else if (after_dot && (*scan->at == '\'' || *scan->at == '"')) {
            TRY(pattern_take_quoted(scan, &part));
        } else if (!after_dot && *scan->at == '[') {
            const uint8_t *close = memchr(scan->at, ']', (size_t)(scan->end - scan->at));
            if (close == NULL) return STATUS_BAD_FORMAT;
            scan->at = close + 1;
        } else {
            return STATUS_OK;
        }
    }
    return STATUS_OK;
}

static enum status pattern_take_word(struct scan *scan) {
    const uint8_t *from = scan->at;
    while (scan->at < scan->end && is_word(*scan->at)) scan->at++;
    size_t bytes = (size_t)(scan->at - from);
    scan->token.kind = memchr(from, ':', bytes) != NULL ? KIND_PATH : KIND_WORD;
    if (scan->token.kind == KIND_PATH) TRY(pattern_take_rest_of_path(scan));
    bool is_constant = bytes == 1 && strchr("thb", *from) != NULL && scan->at < scan->end && *scan->at == '\'';
    if (is_constant) {
        scan->token.kind = KIND_CONSTANT;
        TRY(pattern_take_quoted(scan, &scan->token.text));
    }
    scan->token.text = slice_of(from, (size_t)(scan->at - from));
    return STATUS_OK;
}

static enum status pattern_take_token(struct scan *scan) {
    pattern_skip(scan);
    scan->token = (struct pattern_token){KIND_END, slice_of(scan->at, 0)};
    if (scan->at == scan->end) return STATUS_OK;
    uint8_t byte = *scan->at;
    if (byte == '\'' || byte == '"') {
        scan->token.kind = KIND_VALUE;
        return pattern_take_quoted(scan, &scan->token.text);
    }
    if (is_word(byte)) return pattern_take_word(scan);
    bool is_operator = strchr("=!<>", byte) != NULL;
    if (!is_operator && strchr("[](),", byte) == NULL) return STATUS_BAD_FORMAT;
    scan->token.kind = is_operator ? KIND_OPERATOR : KIND_SIGN;
    do {
        scan->at++;
        scan->token.text.bytes++;
    } while (is_operator && scan->at < scan->end && strchr("=>", *scan->at) != NULL && *scan->at != '\0');
    return STATUS_OK;
}

static bool token_is(const struct pattern_token *token, const char *text) {
    return token->text.bytes == strlen(text) &&
           strncasecmp((const char *)token->text.data, text, token->text.bytes) == 0;
}

/* Undoes the escapes of a value; `ret_text` has room for all of it. */
static struct slice pattern_unquote(struct slice raw, char *ret_text) {
    size_t bytes = 0;
    for (size_t i = 0; i < raw.bytes; i++) {
        bool is_escape = raw.data[i] == '\\' && i + 1 < raw.bytes && strchr("\\'\"", raw.data[i + 1]) != NULL;
        if (is_escape && raw.data[i + 1] != '\0') i++;
        ret_text[bytes++] = (char)raw.data[i];
    }
    return slice_of(ret_text, bytes);
}

void pattern_put_value(struct writer *writer, struct slice value) {
    writer_put_u8(writer, '\'');
    for (size_t i = 0; i < value.bytes; i++) {
        if (value.data[i] == '\'' || value.data[i] == '\\') writer_put_u8(writer, '\\');
        writer_put_u8(writer, value.data[i]);
    }
    writer_put_u8(writer, '\'');
}

/* Paths. */

/* Algorithms as the standard writes them (10.4), and as people do without hyphens and in any letter case. */
static const char *const algorithms[] = {"MD5",      "SHA-1",    "SHA-256", "SHA-512",
                                         "SHA3-256", "SHA3-512", "SSDEEP",  "TLSH"};

static bool is_algorithm(struct slice text, const char *algorithm) {
    size_t at = 0;
    for (; *algorithm != '\0'; algorithm++) {
        if (*algorithm == '-') continue;
        while (at < text.bytes && strchr("-_'\"", text.data[at]) != NULL) at++;
        if (at == text.bytes || (text.data[at] & ~0x20) != (*algorithm & ~0x20)) return false;
        at++;
    }
    while (at < text.bytes && strchr("-_'\"", text.data[at]) != NULL) at++;
    return at == text.bytes;
}

/* Writes the canonical path and a NUL. An overlong path is truncated, and then matches no known property. */
static void spell_path(struct slice path, char ret_path[PATH_BYTES_MAX + 1]) {
    static const char hashes[] = "hashes.";
    const uint8_t *found = memmem(path.data, path.bytes, hashes, sizeof hashes - 1);
    struct writer writer = writer_of(ret_path, PATH_BYTES_MAX);
    size_t bytes = found != NULL ? (size_t)(found - path.data) + sizeof hashes - 1 : path.bytes;
    struct slice rest = slice_of(path.data + bytes, path.bytes - bytes);
    writer_put(&writer, path.data, bytes);
    for (size_t i = 0; i < sizeof algorithms / sizeof algorithms[0]; i++) {
        if (found == NULL || !is_algorithm(rest, algorithms[i])) continue;
        bool is_quoted = strchr(algorithms[i], '-') != NULL;
        if (is_quoted) writer_put_u8(&writer, '\'');
        writer_put_text(&writer, algorithms[i]);
        if (is_quoted) writer_put_u8(&writer, '\'');
        rest.bytes = 0;
    }
    writer_put(&writer, rest.data, rest.bytes);
    ret_path[writer.overflowed ? 0 : writer.bytes] = '\0';
}

/* The kind of subject that a property names. The highest rank wins; rank 0 only says where something was seen. An
 * address may be a network, and a connection's destination may also be a domain. */
static const struct property {
    const char *path;
    enum subject_kind kinds[3];
    unsigned rank;
} properties[] = {
    {"domain-name:value", {SUBJECT_DOMAIN, SUBJECT_DOMAIN, SUBJECT_DOMAIN}, VALUE_RANK},
    {"ipv4-addr:value", {SUBJECT_ADDRESS, SUBJECT_NETWORK, SUBJECT_NETWORK}, VALUE_RANK},
    {"ipv6-addr:value", {SUBJECT_ADDRESS, SUBJECT_NETWORK, SUBJECT_NETWORK}, VALUE_RANK},
    {"url:value", {SUBJECT_URL, SUBJECT_URL, SUBJECT_URL}, VALUE_RANK},
    {"email-addr:value", {SUBJECT_EMAIL, SUBJECT_EMAIL, SUBJECT_EMAIL}, VALUE_RANK},
    {"email-message:from_ref.value", {SUBJECT_EMAIL, SUBJECT_EMAIL, SUBJECT_EMAIL}, VALUE_RANK},
    {"email-message:sender_ref.value", {SUBJECT_EMAIL, SUBJECT_EMAIL, SUBJECT_EMAIL}, VALUE_RANK},
    {"network-traffic:dst_ref.value", {SUBJECT_ADDRESS, SUBJECT_NETWORK, SUBJECT_DOMAIN}, VALUE_RANK},
    {"network-traffic:src_ref.value", {SUBJECT_ADDRESS, SUBJECT_NETWORK, SUBJECT_DOMAIN}, VALUE_RANK},
    {"file:hashes.'SHA-256'", {SUBJECT_HASH, SUBJECT_HASH, SUBJECT_HASH}, 4},
    {"file:hashes.'SHA-512'", {SUBJECT_HASH, SUBJECT_HASH, SUBJECT_HASH}, 3},
    {"file:hashes.'SHA-1'", {SUBJECT_HASH, SUBJECT_HASH, SUBJECT_HASH}, 2},
    {"file:hashes.MD5", {SUBJECT_HASH, SUBJECT_HASH, SUBJECT_HASH}, VALUE_RANK},
    {"file:hashes.SSDEEP", {0}, 0},
    {"file:hashes.TLSH", {0}, 0},
    {"file:name", {0}, 0},
    {"file:size", {0}, 0},
    {"file:mime_type", {0}, 0},
    {"domain-name:resolves_to_refs[*].value", {0}, 0},
    {"network-traffic:dst_ref.type", {0}, 0},
    {"network-traffic:src_ref.type", {0}, 0},
    {"network-traffic:dst_port", {0}, 0},
    {"network-traffic:src_port", {0}, 0},
    {"network-traffic:protocols[*]", {0}, 0},
    {"network-traffic:protocols[0]", {0}, 0},
};

static const struct property *pattern_property_of(struct slice path) {
    char spelled[PATH_BYTES_MAX + 1];
    spell_path(path, spelled);
    for (size_t i = 0; i < sizeof properties / sizeof properties[0]; i++)
        if (strcmp(spelled, properties[i].path) == 0) return &properties[i];
    return NULL;
}

static bool read_thing(const struct property *property, struct slice value, struct subject *ret_subject) {
    for (size_t i = 0; i < 3; i++)
        if (subject_read(property->kinds[i], value, ret_subject)) return true;
    return false;
}

/* One thing. */

struct thing {
    unsigned rank; /* 0: none so far */
    struct subject subject;
};

/* "PATH = VALUE"; `scratch` has room for the value. STATUS_NOT_FOUND: it is about something else, or about two things. */
static enum status pattern_take_comparison(struct scan *scan, char *scratch, struct thing *thing) {
    struct subject subject;
    const struct property *property = scan->token.kind == KIND_PATH ? pattern_property_of(scan->token.text) : NULL;
    if (property == NULL) return STATUS_NOT_FOUND;
    TRY(pattern_take_token(scan));
    if (!token_is(&scan->token, "=") && !token_is(&scan->token, "==") && !token_is(&scan->token, "ISSUBSET"))
        return STATUS_NOT_FOUND;
    TRY(pattern_take_token(scan));
    bool is_value = scan->token.kind == KIND_VALUE;
    if (property->rank == 0) return is_value || scan->token.kind == KIND_WORD ? STATUS_OK : STATUS_NOT_FOUND;
    if (!is_value || !read_thing(property, pattern_unquote(scan->token.text, scratch), &subject))
        return STATUS_NOT_FOUND;
    bool is_same = slice_equal(subject_text(&subject), subject_text(&thing->subject));
    if (thing->rank == property->rank && !is_same) return STATUS_NOT_FOUND;
    if (thing->rank < property->rank) *thing = (struct thing){property->rank, subject};
    return STATUS_OK;
}

static enum status read_thing_alone(struct scan *scan, char *scratch, struct thing *thing) {
    TRY(pattern_take_token(scan));
    if (!token_is(&scan->token, "[")) return STATUS_NOT_FOUND;
    do {
        TRY(pattern_take_token(scan));
        TRY(pattern_take_comparison(scan, scratch, thing));
        TRY(pattern_take_token(scan));
    } while (token_is(&scan->token, "AND"));
    if (!token_is(&scan->token, "]")) return STATUS_NOT_FOUND;
    TRY(pattern_take_token(scan));
    return scan->token.kind == KIND_END && thing->rank > 0 ? STATUS_OK : STATUS_NOT_FOUND;
}

/* Anything else. */

static void pattern_put_word(struct writer *writer, const struct pattern_token *token) {
    static const char *const keywords[] = {"AND",      "OR",         "NOT",    "IN",         "LIKE",   "MATCHES",
                                           "ISSUBSET", "ISSUPERSET", "EXISTS", "REPEATS",    "WITHIN", "SECONDS",
                                           "TIMES",    "START",      "STOP",   "FOLLOWEDBY", "true",   "false"};
    for (size_t i = 0; i < sizeof keywords / sizeof keywords[0]; i++) {
        if (!token_is(token, keywords[i])) continue;
        writer_put_text(writer, keywords[i]);
        return;
    }
    writer_put(writer, token->text.data, token->text.bytes);
}

static void pattern_put_path(struct writer *writer, struct slice path) {
    char spelled[PATH_BYTES_MAX + 1];
    spell_path(path, spelled);
    writer_put(writer, spelled[0] != '\0' ? (const uint8_t *)spelled : path.data,
               spelled[0] != '\0' ? strlen(spelled) : path.bytes);
}

/* Writes the value in its kind's canonical spelling, if it is valid. */
static void pattern_put_literal(struct writer *writer, const struct property *property, struct slice value) {
    struct subject subject;
    bool is_known = property != NULL && property->rank > 0 && read_thing(property, value, &subject) &&
                    subject.kind != SUBJECT_TEXT;
    pattern_put_value(writer, is_known ? subject_text(&subject) : value);
}

static void pattern_put_token(struct writer *writer, const struct pattern_token *token,
                              const struct property *property, char *scratch) {
    switch (token->kind) {
    case KIND_VALUE: pattern_put_literal(writer, property, pattern_unquote(token->text, scratch)); break;
    case KIND_PATH: pattern_put_path(writer, token->text); break;
    case KIND_WORD: pattern_put_word(writer, token); break;
    case KIND_OPERATOR:
        writer_put_text(writer, token_is(token, "==") ? "=" : "");
        if (token_is(token, "<>")) writer_put_text(writer, "!=");
        if (!token_is(token, "==") && !token_is(token, "<>")) writer_put(writer, token->text.data, token->text.bytes);
        break;
    case KIND_SIGN:
    case KIND_CONSTANT:
    case KIND_END: writer_put(writer, token->text.data, token->text.bytes); break;
    }
}

static bool pattern_is_one_of(const struct pattern_token *token, const char *signs) {
    return token->kind == KIND_SIGN && strchr(signs, token->text.data[0]) != NULL;
}

static enum status pattern_put_all(struct scan *scan, struct writer *writer, char *scratch) {
    const struct property *property = NULL;
    struct pattern_token last = {.kind = KIND_END};
    for (;;) {
        TRY(pattern_take_token(scan));
        const struct pattern_token *token = &scan->token;
        if (token->kind == KIND_END) break;
        if (last.kind != KIND_END && !pattern_is_one_of(&last, "[(") && !pattern_is_one_of(token, "]),"))
            writer_put_u8(writer, ' ');
        if (token->kind == KIND_PATH) property = pattern_property_of(token->text);
        pattern_put_token(writer, token, property, scratch);
        last = *token;
    }
    TRY(writer_status(writer));
    return grammar_is_pattern(writer_slice(writer)) ? STATUS_OK : STATUS_BAD_FORMAT;
}

enum status pattern_read(struct slice text, struct writer *writer, struct subject *ret_subject) {
    struct scan scan = {.at = text.data, .end = text.data + text.bytes};
    struct thing thing = {0};
    char *scratch = malloc(text.bytes + 1);
    CHECK(scratch != NULL);
    enum status status = read_thing_alone(&scan, scratch, &thing);
    if (status == STATUS_OK) {
        *ret_subject = thing.subject;
    } else {
        scan = (struct scan){.at = text.data, .end = text.data + text.bytes};
        status = pattern_put_all(&scan, writer, scratch);
        if (status == STATUS_OK) status = STATUS_NOT_FOUND;
    }
    free(scratch);
    return status;
}

bool pattern_is_valid(struct slice text) {
    struct subject subject;
    struct writer writer = writer_of(malloc(pattern_room(text)), pattern_room(text));
    CHECK(writer.data != NULL);
    enum status status = pattern_read(text, &writer, &subject);
    free(writer.data);
    return utf8_valid(text) && (status == STATUS_OK || status == STATUS_NOT_FOUND);
}
