/* Sniffing (exchange/sniff.h). */
#include "exchange/sniff.h"

#include <stdlib.h>

#include "base/check.h"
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
    return SNIFFED_EVIDENCE;
}

enum sniffed sniff_format(struct slice beginning) {
    struct slice rest = beginning;
    if (rest.bytes >= 4 && memcmp(rest.data, "PK\x03\x04", 4) == 0) return SNIFFED_SPREADSHEET;
    if (rest.bytes >= 2 && memcmp(rest.data, "\x1f\x8b", 2) == 0) return SNIFFED_COMPRESSED;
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
    uint8_t first = at < rest.bytes ? rest.data[at] : '{';
    if (first == '<') return SNIFFED_XML;
    if (first != '{' && first != '[') return SNIFFED_TABLE;
    struct tokens *tokens = malloc(sizeof *tokens);
    CHECK(tokens != NULL);
    tokens_init(tokens, source_of_slice(&rest));
    enum sniffed format = look_at_keys(tokens);
    free(tokens);
    return format;
}
