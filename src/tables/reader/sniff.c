/* Sniffing (reader/sniff.h). */
#include "reader/sniff.h"

#include <stdlib.h>

#include "base/check.h"
#include "base/num.h"
#include "reader/tokens.h"
#include "text/scan.h"

/* The format that only a key or a pair of key and text can belong to; SNIFFED_JSON if there is none. `depth` is that of
 * the objects around it. */
static enum sniffed sniff_key(struct slice key, uint32_t depth) {
    if (scan_is(key, "spec_version sighting_of_ref pattern_type")) return SNIFFED_STIX;
    if (scan_is(key, "date_sighting") || (scan_is(key, "event sighting attribute") && scan_begins(key, "ESA")))
        return SNIFFED_MISP;
    return depth == 1 && scan_is(key, "observation llr loglik probability vote") ? SNIFFED_EVIDENCE : SNIFFED_JSON;
}

static bool sniff_is_stix_id(struct slice text) {
    enum { UUID_BYTES = 36 };
    return text.bytes > UUID_BYTES + 2 && memcmp(text.data + text.bytes - UUID_BYTES - 2, "--", 2) == 0;
}

/* The first key that belongs to one format decides. Any JSON may have a "response" or "objects", so these say something
 * only in a server's empty answer. */
static enum sniffed look_at_keys(struct tokens *tokens) {
    enum token token = TOKEN_NULL;
    enum sniffed pending = SNIFFED_JSON, empty = SNIFFED_JSON;
    bool is_naming = false, has_others = false;
    for (uint32_t depth = 0; token != TOKEN_END && tokens_next(tokens, &token) == STATUS_OK;) {
        struct slice text = tokens_text(tokens);
        depth += (uint32_t)((token == TOKEN_OBJECT) - (token == TOKEN_OBJECT_END));
        if (pending == SNIFFED_MISP && (token == TOKEN_OBJECT || token == TOKEN_ARRAY)) return pending;
        if (is_naming && token == TOKEN_TEXT && (sniff_is_stix_id(text) || scan_is(text, "bundle")))
            return SNIFFED_STIX;
        is_naming = token == TOKEN_KEY && scan_is(text, "id type");
        pending = token == TOKEN_KEY ? sniff_key(text, depth) : SNIFFED_JSON;
        if (pending != SNIFFED_JSON && (pending != SNIFFED_MISP || scan_is(text, "date_sighting"))) return pending;
        if (token != TOKEN_KEY) continue;
        if (scan_is(text, "objects more")) empty = SNIFFED_STIX;
        if (scan_is(text, "response")) empty = SNIFFED_MISP;
        has_others |= !scan_is(text, "objects more next response");
    }
    return pending == SNIFFED_MISP ? pending : has_others ? SNIFFED_JSON : empty;
}

static bool sniff_is_binary(struct slice text) {
    size_t controls = 0;
    for (size_t i = 0; i < text.bytes; i++) controls += text.data[i] > 0 && text.data[i] < '\t';
    return controls > 2 + text.bytes / 256 || scan_prefix(&text, "%PDF-");
}

bool sniff_is_privoxy(struct slice text) {
    if (!scan_prefix(&text, "{")) return false;
    text = scan_trim(text);
    return scan_begins(text, "+-") || scan_prefix(&text, "{alias}") || scan_prefix(&text, "{settings}") ||
           scan_prefix(&text, "{description}");
}

/* "[Adblock Plus]", "[2001:db8::1]:80" and STIX patterns begin like an array. */
static bool sniff_is_json(struct slice text) {
    if (!scan_prefix(&text, "[")) return scan_begins(text, "{") && !sniff_is_privoxy(text);
    text = scan_trim(text);
    return text.bytes == 0 || scan_begins(text, "{[]\"");
}

const char *sniff_refusal(enum sniffed format) {
    static const char *const refusals[] = {
        [SNIFFED_XML] =
            "this is XML, which is not read; if it is STIX 1, convert it with: pip install stix2-elevator; stix2_elevator FILE",
        [SNIFFED_HTML] = "this is an HTML page, perhaps a server's error message or login form",
        [SNIFFED_SPREADSHEET] =
            "this is a spreadsheet or a ZIP archive of several files; save the sheet as CSV, or unpack the archive; for a log of inspect_ai, use: inspect log dump FILE",
        [SNIFFED_COMPRESSED] = "this is compressed, and not just with gzip or ZIP; unpack it first",
        [SNIFFED_PARQUET] =
            "this is Parquet, which is not read; convert it in Python: pandas.read_parquet(FILE).to_csv('table.csv')",
        [SNIFFED_ARROW] =
            "this is Arrow or Feather, which is not read; convert it in Python: pandas.read_feather(FILE).to_csv('table.csv')",
        [SNIFFED_NUMPY] =
            "this is a NumPy array (.npy), which names neither cases nor classes; convert it in Python: pandas.DataFrame(numpy.load(FILE), index=IDS, columns=CLASSES).to_csv('table.csv', index_label='id')",
        [SNIFFED_BINARY] = "this is a file of an unknown kind, and not text"};
    return refusals[format];
}

enum sniffed sniff_format(struct slice beginning) {
    struct slice rest = slice_of(beginning.data, num_min_size(beginning.bytes, SNIFF_BYTES));
    if (rest.bytes == 0) return SNIFFED_EVIDENCE;
    if (rest.bytes >= 4 && (memcmp(rest.data, "PK\x03\x04", 4) == 0 || memcmp(rest.data, "\xd0\xcf\x11\xe0", 4) == 0))
        return SNIFFED_SPREADSHEET;
    if (scan_prefix(&rest, "\x1f\x8b") || scan_prefix(&rest, "\3757zXZ") || scan_prefix(&rest, "\x28\xb5\x2f\xfd") ||
        scan_prefix(&rest, "BZh91AY&"))
        return SNIFFED_COMPRESSED;
    if (scan_prefix(&rest, "PAR1\x15")) return SNIFFED_PARQUET;
    if (rest.bytes >= sizeof "ARROW1" && memcmp(rest.data, "ARROW1", sizeof "ARROW1") == 0) return SNIFFED_ARROW;
    if (scan_prefix(&rest, "\x93NUMPY")) return SNIFFED_NUMPY;
    if (sniff_is_binary(rest)) return SNIFFED_BINARY;
    size_t at = 0;
    while (at < rest.bytes && rest.data[at] <= ' ') at++;
    /* Skip comments and Markdown fences. What follows decides the format, and its reader will refuse them. */
    while (at < rest.bytes && strchr("`#/", rest.data[at]) != NULL) {
        const uint8_t *newline = memchr(rest.data + at, '\n', rest.bytes - at);
        at = newline != NULL ? (size_t)(newline - rest.data) + 1 : rest.bytes;
        rest = slice_of(rest.data + at, rest.bytes - at);
        at = 0;
    }
    struct slice text = slice_of(rest.data + at, rest.bytes - at);
    /* Apache's rules may begin with a section. */
    if (scan_begins(text, "<") && !scan_is(scan_before(text, "> "), "<requireall <limit <files"))
        return scan_has(text, "<html") || scan_has(text, "<!doctype html") || scan_has(text, "<h1") ? SNIFFED_HTML
                                                                                                    : SNIFFED_XML;
    if (!sniff_is_json(text)) return SNIFFED_TABLE;
    struct tokens *tokens = malloc(sizeof *tokens);
    CHECK(tokens != NULL);
    tokens_init(tokens, rest);
    enum sniffed format = look_at_keys(tokens);
    free(tokens);
    return format;
}
