#include "reader/table/json_lines.h"

#include <jansson.h>
#include <stdlib.h>

#include "base/check.h"
#include "codec/json_scalar.h"
#include "codec/utf8.h"
#include "reader/table/sheet.h"
#include "text/scan.h"

/* Values are copied in blocks of this size, so both texts need that much room after them. */
enum { JSON_LINES_BLOCK = 16 };

/* Every text that is scanned ends with a line feed, at which each loop stops. A cursor of NULL means that a line is unlike the first. */
struct json_lines {
    uint32_t fields;
    struct slice between[CSV_FIELDS_MAX + 1]; /* what stands before each value, and after the last */
};

static inline const uint8_t *json_lines_skip_bare(const uint8_t *at, const uint8_t *end) {
    if (*at > '9') {
        const char *word = *at == 't' ? "true" : *at == 'f' ? "false" : "null";
        return strncmp((const char *)at, word, strlen(word)) == 0 ? at + strlen(word) : NULL;
    }
    return json_pass_number(&at, end) ? at : NULL;
}

static const uint8_t *json_lines_skip_string(const uint8_t *at) {
    for (at++; *at != '"'; at++) {
        at += *at == '\\';
        if (*at < ' ') return NULL;
    }
    return at + 1;
}

static bool json_lines_learn(const uint8_t *at, const uint8_t *end, struct json_lines *ret_form) {
    const uint8_t *from = at;
    uint32_t count = 0, depth = 0;
    for (bool is_value = false; *at != '\n';) {
        const bool is_scalar = *at == '\0' || strchr("{}:, \r", *at) == NULL;
        const uint8_t *next = !is_scalar   ? at + 1
                              : *at == '"' ? json_lines_skip_string(at)
                                           : json_lines_skip_bare(at, end);
        if (next == NULL || (depth == 0 && count > 0 && *at > ' ')) return false;
        if (is_scalar && is_value) {
            if (count == ret_form->fields) return false;
            ret_form->between[count++] = slice_of(from, (size_t)(at - from));
            from = next;
        }
        depth += (uint32_t)((*at == '{') - (*at == '}'));
        is_value = *at == ':' || (is_value && *at <= ' ');
        at = next;
    }
    ret_form->between[count] = slice_of(from, (size_t)(at + 1 - from));
    return depth == 0 && count == ret_form->fields;
}

/* A text with blanks, commas, escapes or foreign letters. It is no longer in CSV than in JSON. Returns its end there, or NULL. */
__attribute__((noinline)) static char *json_lines_put_quoted(struct slice string, char *out) {
    const bool has_escapes = memchr(string.data, '\\', string.bytes) != NULL;
    json_t *json = has_escapes ? json_loadb((const char *)string.data, string.bytes, JSON_DECODE_ANY, NULL) : NULL;
    const struct slice text = json != NULL ? slice_of(json_string_value(json), json_string_length(json))
                                           : slice_of(string.data + 1, string.bytes - 2);
    const bool is_alike =
        (has_escapes ? json != NULL : utf8_valid(text)) && sheet_trim(text).bytes == scan_trim(text).bytes;
    *out++ = '"';
    for (size_t i = 0; i < text.bytes && is_alike; i++) {
        if (text.data[i] == '"') *out++ = '"';
        *out++ = (char)(text.data[i] == '\n' ? '\r' : text.data[i]);
    }
    *out++ = '"';
    json_decref(json);
    return is_alike ? out : NULL;
}

static inline const uint8_t *json_lines_put_value(const uint8_t *at, const uint8_t *end, char **out) {
    const uint8_t *from = at + (*at == '"'), *to = from;
    if (*at == '"') {
        while ((int8_t)*to > ',' && *to != '\\') to++;
        if (*to != '"') {
            to = json_lines_skip_string(at);
            *out = to != NULL ? json_lines_put_quoted(slice_of(at, (size_t)(to - at)), *out) : NULL;
            return *out != NULL ? to : NULL;
        }
    } else {
        to = json_lines_skip_bare(at, end);
        if (to == NULL || *at == 'n') return to;
    }
    if (to - from <= JSON_LINES_BLOCK && end - from >= JSON_LINES_BLOCK)
        memcpy(*out, from, JSON_LINES_BLOCK);
    else
        memcpy(*out, from, (size_t)(to - from));
    *out += to - from;
    return to + (*at == '"');
}

/* A table's row may be skipped if its first field is empty, so such a line is left to the parser. So is one that would be cut. */
static char *json_lines_put_all(const struct json_lines *form, const uint8_t *at, const uint8_t *end, char *out) {
    while (at < end) {
        const char *row = out;
        for (uint32_t i = 0;; i++) {
            const struct slice between = form->between[i];
            if ((size_t)(end - at) < between.bytes || memcmp(at, between.data, between.bytes) != 0) return NULL;
            at += between.bytes;
            if (i == form->fields) break;
            at = json_lines_put_value(at, end, &out);
            if (at == NULL || out == row) return NULL;
            *out++ = ',';
        }
        if (out - row >= TOKENS_TEXT_BYTES_MAX) return NULL;
        out[-1] = '\n';
    }
    return out;
}

char *json_lines_as_table(struct slice text, uint32_t fields, size_t *ret_bytes) {
    struct json_lines form = {.fields = fields};
    const uint8_t *last = scan_begins(text, "{") ? memrchr(text.data, '\n', text.bytes) : NULL;
    if (last == NULL || fields == 0 || fields > CSV_FIELDS_MAX || !json_lines_learn(text.data, last, &form))
        return NULL;
    const size_t rest = text.bytes - (size_t)(++last - text.data);
    char *table = malloc(text.bytes + JSON_LINES_BLOCK + 1);
    uint8_t *unended = malloc(rest + 1);
    CHECK(table != NULL && unended != NULL);
    memcpy(unended, last, rest);
    unended[rest] = '\n';
    char *end = json_lines_put_all(&form, text.data, last, table);
    if (end != NULL && rest > 0) end = json_lines_put_all(&form, unended, unended + rest + 1, end);
    free(unended);
    if (end == NULL) {
        free(table);
        return NULL;
    }
    *ret_bytes = (size_t)(end - table);
    return table;
}
