/* Sets of addresses for ipset, nftables and pf. */
#include "formats/list/intake.h"

/* In pf's tables, "!" takes addresses out of a wider entry. With anything more, the line is a comment. */
enum line_outcome intake_pf(struct intake *list, struct slice line) {
    struct address_range range;
    bool is_close = line.bytes > 1 && line.data[1] > ' ';
    if (list->is_adblock || !scan_prefix(&line, "!")) return LINE_OTHER;
    line = scan_before(line, "#");
    (void)scan_suffix(&line, ",");
    if (range_read(line, &range)) return intake_add_addresses(list, line, EFFECT_SPARE);
    /* rbldnsd takes a name out of a wildcard so. Without one, it is an entry that was commented out. */
    bool is_excepted =
        list->has_filters && is_close && intake_add_names(list, line, EFFECT_SPARE, REACH_ITSELF) != LINE_BAD;
    return is_excepted ? LINE_EXCEPTION : LINE_OTHER;
}

/* "add SET ENTRY [OPTION...]", as `ipset save` writes it or as a command. */
enum line_outcome intake_ipset(struct intake *list, struct slice line) {
    struct slice verb = scan_word(&line);
    while (scan_is(verb, "ipset -exist -! -q")) verb = scan_word(&line);
    if (scan_is(verb, "create -N flush swap destroy")) return LINE_BOILERPLATE;
    if (!scan_is(verb, "add -A del")) return LINE_OTHER;
    enum line_effect effect = intake_effect_of(scan_word(&line));
    struct slice entry = scan_word(&line);
    if (scan_has(line, "nomatch")) effect = EFFECT_SPARE;
    if (scan_is(verb, "del")) effect = EFFECT_EXCEPT;
    return scan_has(entry, ",") ? LINE_NARROWER : intake_add_addresses(list, entry, effect);
}

/* Takes an element with its options, whose comment may hold commas and braces. */
static struct slice firewall_take_element(struct intake *list, struct slice *rest) {
    struct slice element = slice_of(rest->data, 0);
    for (bool is_quoted = false; element.bytes < rest->bytes; element.bytes++) {
        uint8_t byte = rest->data[element.bytes];
        if (byte == '"') is_quoted = !is_quoted;
        if (!is_quoted && (byte == ',' || byte == '}')) break;
    }
    *rest = slice_of(rest->data + element.bytes, rest->bytes - element.bytes);
    if (!scan_prefix(rest, ",") && scan_prefix(rest, "}")) {
        list->is_in_elements = false;
        list->braces--;
    }
    return scan_trim(element);
}

static enum line_outcome firewall_add_element(struct intake *list, struct slice element) {
    struct slice options = element;
    struct slice addresses = scan_word(&options);
    if (element.bytes == 0) return LINE_BOILERPLATE;
    if (scan_begins(options, "-")) addresses = element;
    /* A concatenation, as with a port, or a map to anything but "drop". The verdict follows all options, and a comment may hold any text. */
    const uint8_t *quote = options.bytes > 0 ? memrchr(options.data, '"', options.bytes) : NULL;
    const struct slice end =
        quote != NULL ? slice_of(quote, (size_t)(options.data + options.bytes - quote)) : options;
    struct slice verdict = end;
    (void)scan_until(&verdict, ":");
    const bool is_mapped = scan_begins(options, ":") || (!scan_begins(options, "-") && scan_has(end, ":"));
    if (scan_begins(options, ".") || (is_mapped && !scan_is(scan_trim(verdict), "drop"))) return LINE_NARROWER;
    return intake_add_addresses(list, addresses, list->set_effect);
}

/* Takes the words up to the next brace or semicolon. */
static enum line_outcome firewall_take_statement(struct intake *list, struct slice *rest) {
    struct slice words = scan_until(rest, "{};");
    uint8_t end = rest->data[-1];
    bool is_rule = (scan_has(words, "saddr") || scan_has(words, "daddr")) && !scan_has(words, "@");
    bool deletes = scan_prefix(&words, "delete ");
    (void)(scan_prefix(&words, "add ") || scan_prefix(&words, "create "));
    words = scan_before(words, "=");
    struct slice keyword = scan_word(&words);
    struct slice name = keyword;
    while (words.bytes > 0) name = scan_word(&words);
    if (scan_is(keyword, "set map define element"))
        list->set_effect = deletes ? EFFECT_EXCEPT : intake_effect_of(name);
    list->is_in_elements = end == '{' && scan_is(keyword, "elements element define");
    list->braces += (end == '{') - (end == '}' && list->braces > 0);
    return is_rule ? LINE_NARROWER : LINE_BOILERPLATE;
}

static bool firewall_begins_nft(struct slice line) {
    struct slice word = scan_word(&line);
    if (!scan_is(word, "add create flush delete destroy"))
        return scan_is(word, "table") || (scan_is(word, "set define elements") && scan_has(line, "{"));
    return scan_is(scan_word(&line), "table set element chain rule ruleset") && !scan_begins(line, SCAN_DIGITS);
}

enum line_outcome intake_nft(struct intake *list, struct slice line) {
    enum line_outcome outcome = LINE_BOILERPLATE;
    (void)scan_prefix(&line, "nft ");
    if (list->braces == 0 && !firewall_begins_nft(line)) return LINE_OTHER;
    while (line.bytes > 0)
        outcome = intake_worse(outcome, list->is_in_elements
                                            ? firewall_add_element(list, firewall_take_element(list, &line))
                                            : firewall_take_statement(list, &line));
    return outcome;
}
