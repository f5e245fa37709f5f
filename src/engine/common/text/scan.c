/* Scanning (text/scan.h). */
#include "text/scan.h"

static uint8_t scan_lower(uint8_t byte) { return byte >= 'A' && byte <= 'Z' ? byte | 0x20 : byte; }

/* Unlike strncasecmp, it is the same in every locale that a host of libcredimus may set. */
static bool scan_is_alike(const uint8_t *text, const char *word, size_t bytes) {
    for (size_t i = 0; i < bytes; i++)
        if (scan_lower(text[i]) != scan_lower((uint8_t)word[i])) return false;
    return true;
}

static bool scan_is_among(uint8_t byte, const char *characters) {
    while (*characters != '\0' && (uint8_t)*characters != byte) characters++;
    return *characters != '\0';
}

static struct slice scan_from(struct slice text, size_t at) {
    return at == 0 ? text : slice_of(text.data + at, text.bytes - at);
}

struct slice scan_trim(struct slice text) {
    while (text.bytes > 0 && text.data[text.bytes - 1] <= ' ') text.bytes--;
    while (text.bytes > 0 && text.data[0] <= ' ') text = scan_from(text, 1);
    return text;
}

struct slice scan_unquote(struct slice text) {
    bool is_quoted = text.bytes >= 2 && scan_begins(text, "\"'") && text.data[text.bytes - 1] == text.data[0];
    return is_quoted ? slice_of(text.data + 1, text.bytes - 2) : text;
}

struct slice scan_until(struct slice *rest, const char *ends) {
    struct slice piece = slice_of(rest->data, 0);
    while (piece.bytes < rest->bytes && !scan_is_among(rest->data[piece.bytes], ends)) piece.bytes++;
    *rest = scan_from(*rest, piece.bytes + (piece.bytes < rest->bytes));
    return scan_trim(piece);
}

struct slice scan_before(struct slice text, const char *ends) {
    return scan_until(&text, ends);
}

struct slice scan_word(struct slice *rest) {
    *rest = scan_trim(*rest);
    struct slice word = scan_until(rest, SCAN_BLANKS);
    *rest = scan_trim(*rest);
    return word;
}

/* Whether one of eight bytes is a control character up to the carriage return (Hacker's Delight, 6-1). */
static bool scan_may_end_line(const uint8_t *bytes) {
    const uint64_t ones = UINT64_MAX / UINT8_MAX;
    uint64_t word;
    memcpy(&word, bytes, sizeof word);
    return ((word - ones * ('\r' + 1)) & ~word & ones * 0x80) != 0;
}

struct slice scan_line(struct slice *rest) {
    const struct slice text = *rest;
    size_t bytes = 0;
    while (text.bytes - bytes >= sizeof(uint64_t) && !scan_may_end_line(text.data + bytes)) bytes += sizeof(uint64_t);
    while (bytes < text.bytes && text.data[bytes] != '\n' && text.data[bytes] != '\r') bytes++;
    size_t end = bytes + (bytes < text.bytes && text.data[bytes] == '\r');
    *rest = scan_from(text, end + (end < text.bytes && text.data[end] == '\n'));
    return scan_trim(slice_of(text.data, bytes));
}

bool scan_prefix(struct slice *text, const char *prefix) {
    size_t bytes = strlen(prefix);
    if (text->bytes < bytes || !scan_is_alike(text->data, prefix, bytes)) return false;
    *text = scan_from(*text, bytes);
    return true;
}

bool scan_suffix(struct slice *text, const char *suffix) {
    size_t bytes = strlen(suffix);
    if (text->bytes < bytes || !scan_is_alike(text->data + text->bytes - bytes, suffix, bytes)) return false;
    text->bytes -= bytes;
    return true;
}

int scan_rank(struct slice text, const char *words) {
    for (int rank = 0; *words != '\0'; rank++) {
        size_t bytes = 0;
        while (words[bytes] != ' ' && words[bytes] != '\0') bytes++;
        if (bytes == text.bytes && scan_is_alike(text.data, words, bytes)) return rank;
        words += bytes + (words[bytes] == ' ');
    }
    return -1;
}

bool scan_has(struct slice text, const char *part) {
    for (; text.bytes > 0; text = scan_from(text, 1))
        if ((text.data[0] | 0x20) == ((uint8_t)part[0] | 0x20) && scan_prefix(&text, part)) return true;
    return false;
}

bool scan_begins(struct slice text, const char *characters) {
    return text.bytes > 0 && scan_is_among(text.data[0], characters);
}

bool scan_only(struct slice text, const char *characters) {
    for (size_t i = 0; i < text.bytes; i++)
        if (!scan_is_among(text.data[i], characters)) return false;
    return text.bytes > 0;
}
