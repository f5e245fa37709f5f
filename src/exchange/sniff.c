/* Sniffing (exchange/sniff.h). */
#include "exchange/sniff.h"

#include <stdlib.h>

#include "base/check.h"
#include "base/num.h"
#include "exchange/scan.h"
#include "exchange/tokens.h"

/* Keys unique to one format; the first one found decides. */
static const struct {
    const char *key;
    enum sniffed format;
} keys[] = {
    {"observation", SNIFFED_EVIDENCE}, {"llr", SNIFFED_EVIDENCE},
    {"loglik", SNIFFED_EVIDENCE},      {"probability", SNIFFED_EVIDENCE},
    {"vote", SNIFFED_EVIDENCE},        {"objects", SNIFFED_STIX},
    {"spec_version", SNIFFED_STIX},    {"pattern", SNIFFED_STIX},
    {"sighting_of_ref", SNIFFED_STIX}, {"more", SNIFFED_STIX},
    {"Event", SNIFFED_MISP},           {"Sighting", SNIFFED_MISP},
    {"Attribute", SNIFFED_MISP},       {"response", SNIFFED_MISP},
    {"date_sighting", SNIFFED_MISP},   {"to_ids", SNIFFED_MISP},
};

static enum sniffed look_at_keys(struct tokens *tokens) {
    enum token token = TOKEN_NULL;
    while (token != TOKEN_END && tokens_next(tokens, &token) == STATUS_OK) {
        for (size_t i = 0; token == TOKEN_KEY && i < sizeof keys / sizeof keys[0]; i++)
            if (tokens_text_is(tokens, keys[i].key)) return keys[i].format;
    }
    return SNIFFED_JSON;
}

/* "[Adblock Plus]", "[2001:db8::1]:80" and STIX patterns begin like an array. */
static bool sniff_is_json(struct slice text) {
    if (!scan_prefix(&text, "[")) return scan_begins(text, "{");
    text = scan_trim(text);
    return text.bytes == 0 || scan_begins(text, "{[]\"");
}

const char *sniff_refusal(enum sniffed format) {
    static const char *const refusals[] = {
        [SNIFFED_XML] = "this is XML; convert STIX 1 with: pip install stix2-elevator; stix2_elevator FILE",
        [SNIFFED_HTML] = "this is an HTML page, perhaps a server's error message or login form",
        [SNIFFED_SPREADSHEET] =
            "this is a spreadsheet or a ZIP archive; save the sheet as CSV, or unpack the archive",
        [SNIFFED_COMPRESSED] = "this is compressed, and not just with gzip; unpack it first"};
    return refusals[format];
}

enum sniffed sniff_format(struct slice beginning) {
    struct slice rest = slice_of(beginning.data, num_min_size(beginning.bytes, SNIFF_BYTES));
    if (rest.bytes == 0) return SNIFFED_EVIDENCE;
    if (rest.bytes >= 4 && memcmp(rest.data, "PK\x03\x04", 4) == 0) return SNIFFED_SPREADSHEET;
    if (scan_prefix(&rest, "\x1f\x8b") || scan_prefix(&rest, "\3757zXZ") || scan_prefix(&rest, "\x28\xb5\x2f\xfd") ||
        scan_prefix(&rest, "BZh91AY&"))
        return SNIFFED_COMPRESSED;
    size_t at = 0;
    /* Marks, blanks, and the zeros of UTF-16. */
    while (at < rest.bytes &&
           (rest.data[at] <= ' ' || rest.data[at] >= 0xef || rest.data[at] == 0xbb || rest.data[at] == 0xbf))
        at++;
    /* Skip comments and Markdown fences. What follows decides the format, and its reader will refuse them. */
    while (at < rest.bytes && strchr("`#/", rest.data[at]) != NULL) {
        const uint8_t *newline = memchr(rest.data + at, '\n', rest.bytes - at);
        at = newline != NULL ? (size_t)(newline - rest.data) + 1 : rest.bytes;
        rest = slice_of(rest.data + at, rest.bytes - at);
        at = 0;
    }
    struct slice text = slice_of(rest.data + at, rest.bytes - at);
    if (scan_begins(text, "<"))
        return scan_has(text, "<html") || scan_has(text, "<!doctype html") || scan_has(text, "<h1") ? SNIFFED_HTML
                                                                                                    : SNIFFED_XML;
    if (!sniff_is_json(text)) return SNIFFED_TABLE;
    struct tokens *tokens = malloc(sizeof *tokens);
    CHECK(tokens != NULL);
    tokens_init(tokens, source_of_slice(&rest));
    enum sniffed format = look_at_keys(tokens);
    free(tokens);
    return format;
}
