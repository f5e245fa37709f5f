/* The grammar of STIX patterns (subject/grammar.h). Precedence does not affect validity, so parentheses are only
 * counted and nothing recurses. Each function consumes what it recognises. */
#include "subject/grammar.h"

#include "codec/rfc3339.h"

#define GRAMMAR_DIGITS  "0123456789"
#define GRAMMAR_LETTERS "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ"

static void grammar_skip(struct slice *rest, size_t bytes) {
    *rest = slice_of(rest->data + bytes, rest->bytes - bytes);
}

static bool grammar_take(struct slice *rest, const char *word) {
    size_t bytes = strlen(word);
    if (rest->bytes < bytes || memcmp(rest->data, word, bytes) != 0) return false;
    grammar_skip(rest, bytes);
    return true;
}

static bool grammar_take_any(struct slice *rest, const char *const *words) {
    while (*words != NULL && !grammar_take(rest, *words)) words++;
    return *words != NULL;
}

static size_t grammar_span(struct slice *rest, const char *alphabet) {
    size_t bytes = 0;
    while (bytes < rest->bytes && rest->data[bytes] != '\0' && strchr(alphabet, rest->data[bytes]) != NULL) bytes++;
    grammar_skip(rest, bytes);
    return bytes;
}

/* Constants (9.2). */

/* After the opening quote. Only quotes and backslashes can be escaped. */
static bool grammar_string(struct slice *rest) {
    while (rest->bytes > 0 && rest->data[0] != '\'') {
        if (grammar_take(rest, "\\\\") || grammar_take(rest, "\\'")) continue;
        if (rest->data[0] == '\\') return false;
        grammar_skip(rest, 1);
    }
    return grammar_take(rest, "'");
}

static bool grammar_timestamp(struct slice *rest) {
    const uint8_t *from = rest->data;
    uint64_t time_us;
    size_t bytes = grammar_span(rest, GRAMMAR_DIGITS "-:.TZ");
    return rfc3339_read_utc(slice_of(from, bytes), &time_us) == STATUS_OK && grammar_take(rest, "'");
}

static bool grammar_whole(struct slice *rest) {
    return grammar_take(rest, "0") || grammar_span(rest, GRAMMAR_DIGITS) > 0;
}

static bool grammar_number(struct slice *rest) {
    bool has_whole = grammar_whole(rest);
    return grammar_take(rest, ".") ? grammar_span(rest, GRAMMAR_DIGITS) > 0 : has_whole;
}

static bool grammar_base64(struct slice *rest) {
    size_t digits = grammar_span(rest, GRAMMAR_LETTERS GRAMMAR_DIGITS "+/");
    size_t padding = grammar_span(rest, "=");
    return digits > 0 && padding <= 2 && (digits + padding) % 4 == 0 && grammar_take(rest, "'");
}

static bool grammar_orderable(struct slice *rest) {
    if (grammar_take(rest, "'")) return grammar_string(rest);
    if (grammar_take(rest, "t'")) return grammar_timestamp(rest);
    if (grammar_take(rest, "b'")) return grammar_base64(rest);
    if (grammar_take(rest, "h'"))
        return grammar_span(rest, GRAMMAR_DIGITS "abcdefABCDEF") % 2 == 0 && grammar_take(rest, "'");
    return grammar_span(rest, "+-") <= 1 && grammar_number(rest);
}

static bool grammar_constant(struct slice *rest) {
    return grammar_take(rest, "true") || grammar_take(rest, "false") || grammar_orderable(rest);
}

static bool grammar_set(struct slice *rest) {
    if (grammar_take(rest, ")")) return true;
    do {
        if (!grammar_constant(rest)) return false;
    } while (grammar_take(rest, ", "));
    return grammar_take(rest, ")");
}

/* Object paths (9.7). */

static bool grammar_property(struct slice *rest) {
    if (grammar_take(rest, "'")) return grammar_string(rest);
    bool has_begun = grammar_span(rest, GRAMMAR_LETTERS "_") > 0;
    (void)grammar_span(rest, GRAMMAR_LETTERS GRAMMAR_DIGITS "_");
    return has_begun;
}

static bool grammar_path(struct slice *rest) {
    if (grammar_span(rest, GRAMMAR_LETTERS "_") == 0) return false;
    (void)grammar_span(rest, GRAMMAR_LETTERS GRAMMAR_DIGITS "_-");
    if (!grammar_take(rest, ":")) return false;
    do {
        if (!grammar_property(rest)) return false;
        while (grammar_take(rest, "[")) {
            bool is_index = grammar_take(rest, "*") || (grammar_span(rest, "+-") <= 1 && grammar_whole(rest));
            if (!is_index || !grammar_take(rest, "]")) return false;
        }
    } while (grammar_take(rest, "."));
    return true;
}

/* Comparison expressions (9.6). */

static bool grammar_comparison(struct slice *rest) {
    static const char *const orders[] = {" < ", " <= ", " > ", " >= ", NULL};
    static const char *const matches[] = {" LIKE '", " MATCHES '", " ISSUBSET '", " ISSUPERSET '", NULL};
    if (grammar_take(rest, "EXISTS ") || grammar_take(rest, "NOT EXISTS ")) return grammar_path(rest);
    if (!grammar_path(rest)) return false;
    (void)grammar_take(rest, " NOT");
    if (grammar_take(rest, " = ") || grammar_take(rest, " != ")) return grammar_constant(rest);
    if (grammar_take_any(rest, orders)) return grammar_orderable(rest);
    if (grammar_take_any(rest, matches)) return grammar_string(rest);
    return grammar_take(rest, " IN (") && grammar_set(rest);
}

/* Observation expressions (9.5). */

static bool grammar_observation(struct slice *rest) {
    size_t depth = 0;
    if (!grammar_take(rest, "[")) return false;
    do {
        depth += grammar_span(rest, "(");
        if (!grammar_comparison(rest)) return false;
        while (depth > 0 && grammar_take(rest, ")")) depth--;
    } while (grammar_take(rest, " AND ") || grammar_take(rest, " OR "));
    return depth == 0 && grammar_take(rest, "]");
}

/* Qualifiers and closing parentheses, in any order. */
static bool grammar_qualifiers(struct slice *rest, size_t *depth) {
    for (bool is_valid = true; is_valid;) {
        if (grammar_take(rest, " WITHIN ")) {
            is_valid = grammar_number(rest) && grammar_take(rest, " SECONDS");
        } else if (grammar_take(rest, " REPEATS ")) {
            is_valid = grammar_whole(rest) && grammar_take(rest, " TIMES");
        } else if (grammar_take(rest, " START t'")) {
            is_valid = grammar_timestamp(rest) && grammar_take(rest, " STOP t'") && grammar_timestamp(rest);
        } else if (*depth > 0 && grammar_take(rest, ")")) {
            --*depth;
        } else {
            return true;
        }
    }
    return false;
}

bool grammar_is_pattern(struct slice text) {
    static const char *const operators[] = {" AND ", " OR ", " FOLLOWEDBY ", NULL};
    size_t depth = 0;
    do {
        depth += grammar_span(&text, "(");
        if (!grammar_observation(&text) || !grammar_qualifiers(&text, &depth)) return false;
    } while (grammar_take_any(&text, operators));
    return depth == 0 && text.bytes == 0;
}
