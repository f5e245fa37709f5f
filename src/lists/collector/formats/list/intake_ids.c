/* Block lists for intrusion detection: rules of Suricata and Snort, Suricata's datasets, and Zeek's intelligence files.
 *
 * A rule lists something only if it tests nothing but addresses, one host name, or a host and its whole path. As in
 * any subject, the port beside an address is dropped. */
#include "codec/base64.h"
#include "formats/list/intake.h"

enum { IDS_CONTENTS_MAX = 3, IDS_CONTENT_BYTES_MAX = 2048 };

enum ids_buffer { IDS_PAYLOAD, IDS_HOST, IDS_PATH, IDS_METHOD, IDS_BUFFERS };

struct ids_content {
    struct slice text;
    enum ids_buffer buffer;
    bool is_to_end; /* nothing may follow it */
};

struct ids_rule {
    struct ids_content contents[IDS_CONTENTS_MAX];
    uint32_t count;
    enum ids_buffer sticky; /* for the contents that follow */
    bool has_dot_prefix;    /* ".NAME" matches NAME itself too */
    bool tests_more;
};

/* Semicolons within a value are escaped. */
static struct slice ids_take_option(struct slice *rest) {
    struct slice option = *rest;
    struct slice piece;
    do {
        piece = scan_until(rest, ";");
    } while (rest->bytes > 0 && scan_suffix(&piece, "\\"));
    option.bytes -= rest->bytes;
    (void)scan_suffix(&option, ";");
    return scan_trim(option);
}

static enum ids_buffer ids_buffer_of(struct slice name) {
    if (scan_is(name, "dns.query dns_query tls.sni tls_sni http.host http_host")) return IDS_HOST;
    if (scan_is(name, "http.uri http_uri")) return IDS_PATH;
    return scan_is(name, "http.method http_method") ? IDS_METHOD : IDS_PAYLOAD;
}

static void ids_note_option(struct ids_rule *rule, struct slice name, struct slice value) {
    struct ids_content *last = rule->count > 0 ? &rule->contents[rule->count - 1] : NULL;
    enum ids_buffer buffer = ids_buffer_of(name);
    if (buffer != IDS_PAYLOAD) {
        /* Snort 2 names the buffer after its content. */
        bool is_after = last != NULL && last->buffer == IDS_PAYLOAD && scan_prefix(&name, "http_");
        *(is_after ? &last->buffer : &rule->sticky) = buffer;
    } else if (scan_is(name, "content") && rule->count < IDS_CONTENTS_MAX && scan_prefix(&value, "\"")) {
        rule->contents[rule->count++] = (struct ids_content){scan_before(value, "\""), rule->sticky, false};
    } else if (scan_is(name, "endswith bsize") || (scan_is(name, "isdataat") && scan_is(value, "!1,relative"))) {
        if (last != NULL) last->is_to_end = true;
    } else if (!scan_is(name, "flowbits") || !scan_prefix(&value, "set,")) {
        rule->tests_more |=
            !scan_is(name, "msg sid gid rev classtype reference metadata priority target threshold tag flow "
                           "flags nocase fast_pattern depth startswith dotprefix");
    }
}

/* Undoes "|3b|" and "\;". */
static bool ids_decode(struct slice text, struct writer *writer) {
    bool is_hex = false;
    for (size_t at = 0; at < text.bytes; at++) {
        uint8_t byte = text.data[at];
        if (byte == '|') is_hex = !is_hex;
        if (byte == '|' || (is_hex && byte == ' ')) continue;
        if (is_hex || byte == '\\') {
            if (++at == text.bytes) return false;
            byte = text.data[at];
            if (is_hex && bytes_from_hex(slice_of(text.data + at - 1, 2), &byte, 1) != STATUS_OK) return false;
        }
        writer_put_u8(writer, byte);
    }
    return writer_status(writer) == STATUS_OK;
}

static enum line_outcome ids_add_contents(struct intake *list, const struct ids_rule *rule, enum line_effect effect) {
    const struct ids_content *found[IDS_BUFFERS] = {0};
    char text[IDS_CONTENT_BYTES_MAX];
    struct writer writer = writer_of(text, sizeof text);
    for (uint32_t i = 0; i < rule->count; i++) {
        if (found[rule->contents[i].buffer] != NULL) return LINE_NARROWER;
        found[rule->contents[i].buffer] = &rule->contents[i];
    }
    if (found[IDS_HOST] == NULL || found[IDS_PAYLOAD] != NULL) return LINE_NARROWER;
    if (found[IDS_METHOD] != NULL && !scan_is(found[IDS_METHOD]->text, "GET")) return LINE_NARROWER;
    struct slice host = found[IDS_HOST]->text;
    bool is_domain = scan_prefix(&host, ".");
    if ((is_domain && !rule->has_dot_prefix) || scan_suffix(&host, ".") || !scan_has(host, ".")) return LINE_NARROWER;
    if (found[IDS_PATH] == NULL)
        return intake_add_names(list, host, effect,
                                is_domain && found[IDS_HOST]->is_to_end ? REACH_AND_BELOW : REACH_ITSELF);
    struct slice path = found[IDS_PATH]->text;
    if (!found[IDS_PATH]->is_to_end || !scan_prefix(&path, "/")) return LINE_NARROWER;
    return ids_decode(path, &writer) ? intake_add_url(list, false, host, writer_slice(&writer), effect) : LINE_BAD;
}

/* Addresses or ports: a word, or a list in brackets. */
static struct slice ids_take_group(struct slice *rest) {
    struct slice group = *rest;
    int64_t depth = 0;
    do {
        struct slice word = scan_word(rest);
        for (size_t i = 0; i < word.bytes; i++) depth += (word.data[i] == '[') - (word.data[i] == ']');
    } while (depth > 0 && rest->bytes > 0);
    group.bytes -= rest->bytes;
    return scan_trim(group);
}

static bool ids_is_anybody(struct slice group) { return scan_is(group, "any") || scan_has(group, "$"); }

static enum line_outcome ids_add_group(struct intake *list, struct slice group, enum line_effect effect) {
    enum line_outcome outcome = LINE_OTHER;
    if (scan_has(group, "!")) return LINE_NARROWER;
    while (group.bytes > 0) {
        struct slice addresses = scan_until(&group, "[],");
        if (addresses.bytes > 0) outcome = intake_worse(outcome, intake_add_addresses(list, addresses, effect));
    }
    return outcome;
}

enum line_outcome intake_rule(struct intake *list, struct slice line) {
    struct ids_rule rule = {0};
    struct slice action = scan_word(&line);
    if (!scan_is(action, "alert drop reject sdrop block pass")) return LINE_OTHER;
    enum line_effect effect = scan_is(action, "pass") ? EFFECT_EXCEPT : EFFECT_LIST;
    struct slice header = scan_until(&line, "(");
    (void)scan_word(&header);
    struct slice from = ids_take_group(&header);
    (void)ids_take_group(&header);
    if (!scan_is(scan_word(&header), "-> <>") || !scan_suffix(&line, ")")) return LINE_BAD;
    struct slice to = ids_take_group(&header);
    for (line = scan_trim(line); line.bytes > 0;) {
        struct slice value = ids_take_option(&line);
        struct slice name = scan_until(&value, ":");
        rule.has_dot_prefix |= scan_is(name, "dotprefix");
        ids_note_option(&rule, name, scan_trim(value));
    }
    int tests = !ids_is_anybody(from) + !ids_is_anybody(to) + (rule.count > 0);
    if (rule.tests_more || tests != 1) return LINE_NARROWER;
    return rule.count > 0 ? ids_add_contents(list, &rule, effect)
                          : ids_add_group(list, ids_is_anybody(from) ? to : from, effect);
}

/* A dataset of strings is in base64, perhaps with a reputation after a comma. */
enum line_outcome intake_dataset(struct intake *list, struct slice line) {
    uint8_t text[IDS_CONTENT_BYTES_MAX];
    size_t bytes;
    if (base64_decode(scan_before(line, ","), text, sizeof text, &bytes) != STATUS_OK) return LINE_OTHER;
    if (scan_only(scan_before(line, ","), SCAN_DIGITS "abcdefABCDEF")) return LINE_OTHER;
    return intake_add_any(list, slice_of(text, bytes), (struct meaning){0});
}

/* The indicator and its type come first; "#fields" says which column marks exceptions. */
enum line_outcome intake_zeek(struct intake *list, struct slice line) {
    struct meaning meaning = {0};
    struct slice indicator = scan_until(&line, "\t");
    struct slice type = scan_until(&line, "\t");
    if (!scan_prefix(&type, "Intel::")) return LINE_OTHER;
    if (!scan_is(type, "ADDR SUBNET DOMAIN URL EMAIL FILE_HASH")) return LINE_NARROWER;
    struct slice names = list->fields;
    meaning_add_words(&meaning, reports_meanings(list->reports), line);
    while (line.bytes > 0) {
        bool is_true = scan_is(scan_until(&line, "\t"), "T");
        meaning.is_withdrawn |= scan_is(scan_until(&names, "\t"), "meta.whitelist meta.remove") && is_true;
    }
    if (!scan_is(type, "URL") || scan_has(scan_before(indicator, "."), "://"))
        return intake_add_any(list, indicator, meaning);
    struct slice host = scan_until(&indicator, "/");
    list->entry.marking = marking_stricter(list->entry.marking, meaning.marking);
    return intake_add_url(list, false, host, indicator, meaning_excepts(meaning) ? EFFECT_EXCEPT : EFFECT_LIST);
}
