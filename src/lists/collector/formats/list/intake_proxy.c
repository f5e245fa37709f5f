/* Lists for proxies: Privoxy's action files, and the rule sets of Clash and Surge. In both, the order of the lines settles
 * which rule wins. Here an exception always does, so a list may block less than in its proxy, and never more. */
#include "formats/list/intake.h"
#include "reader/sniff.h"

/* Privoxy. */

/* "{ +block{reason} +handle-as-image }", which may go on after a backslash. An alias counts by how its name begins. */
static void privoxy_take_actions(struct intake *list, struct slice line) {
    if (!list->privoxy.goes_on) list->privoxy.section = scan_prefix(&line, "{{") ? PRIVOXY_SETTINGS : PRIVOXY_OTHER;
    list->privoxy.goes_on = scan_suffix(&line, "\\");
    while (line.bytes > 0 && list->privoxy.section != PRIVOXY_SETTINGS) {
        struct slice action = scan_until(&line, "{}" SCAN_BLANKS);
        if (scan_prefix(&action, "+block")) list->privoxy.section = PRIVOXY_BLOCK;
        if (scan_prefix(&action, "-block") || scan_is(action, "fragile")) list->privoxy.section = PRIVOXY_UNBLOCK;
    }
}

/* A dot at either end of a host stands for any further labels. What follows the slash is a regular expression. */
static enum line_outcome privoxy_add(struct intake *list, struct slice path, enum line_effect effect) {
    struct slice host = scan_until(&path, "/");
    enum line_outcome otherwise = effect == EFFECT_LIST ? LINE_NARROWER : LINE_EXCEPTION;
    if ((path.bytes > 0 && !scan_is(path, ".*")) || host.bytes == 0 || scan_has(host, ":")) return otherwise;
    bool is_below = scan_prefix(&host, ".");
    struct slice name = host;
    bool is_open = scan_suffix(&name, ".") || scan_has(name, "*");
    if (scan_has(host, "?") || scan_has(host, "[")) return effect == EFFECT_LIST ? LINE_NARROWER : LINE_BAD;
    if (!is_open && scan_has(name, "."))
        return intake_add_names(list, name, effect, is_below ? REACH_AND_BELOW : REACH_ITSELF);
    if (effect != EFFECT_LIST)
        intake_add_pattern(list, (struct intake_pattern){host, .is_label_bound = is_below,
                                                         .is_open_after = name.bytes < host.bytes});
    return otherwise;
}

enum line_outcome intake_privoxy(struct intake *list, struct slice line) {
    bool is_known = list->privoxy.section != PRIVOXY_NONE;
    if (list->privoxy.goes_on || (is_known ? scan_begins(line, "{") : sniff_is_privoxy(line))) {
        privoxy_take_actions(list, line);
        return LINE_BOILERPLATE;
    }
    switch (list->privoxy.section) {
    case PRIVOXY_BLOCK: return privoxy_add(list, line, EFFECT_LIST);
    case PRIVOXY_UNBLOCK: return privoxy_add(list, line, EFFECT_EXCEPT);
    case PRIVOXY_SETTINGS: return LINE_BOILERPLATE;
    case PRIVOXY_OTHER: return LINE_NARROWER;
    case PRIVOXY_NONE: break;
    }
    return LINE_OTHER;
}

/* Clash. */

/* "+.NAME" is the name and all below it, ".NAME" only those, and a star is one label. */
static enum line_outcome clash_add_bare(struct intake *list, struct slice text) {
    struct address_range range;
    if (range_read(text, &range)) return intake_add_addresses(list, text, EFFECT_LIST);
    enum reach_of_name reach = scan_prefix(&text, "+.")  ? REACH_AND_BELOW
                               : scan_prefix(&text, ".") ? REACH_ONLY_BELOW
                                                         : REACH_ITSELF;
    if (scan_has(text, "*") || (reach != REACH_ITSELF && !scan_has(text, "."))) return LINE_NARROWER;
    return intake_add_names(list, text, EFFECT_LIST, reach);
}

/* "TYPE,VALUE[,POLICY][,OPTION]". A rule without a policy gets that of its whole set. */
static enum line_outcome clash_add_rule(struct intake *list, struct slice rule) {
    struct slice type = scan_until(&rule, ","), value = scan_until(&rule, ","), policy = scan_until(&rule, ",");
    bool blocks = policy.bytes == 0 || scan_prefix(&policy, "REJECT") ||
                  scan_is(policy, "no-resolve extended-matching pre-matching");
    enum line_effect effect = blocks ? EFFECT_LIST : EFFECT_EXCEPT;
    if (scan_is(type, "IP-CIDR IP-CIDR6 IP6-CIDR")) return intake_add_addresses(list, value, effect);
    if (scan_is(type, "DOMAIN HOST")) return intake_add_names(list, value, effect, REACH_ITSELF);
    bool is_suffix = scan_is(type, "DOMAIN-SUFFIX HOST-SUFFIX");
    if (is_suffix && scan_has(value, ".")) return intake_add_names(list, value, effect, REACH_AND_BELOW);
    if (!blocks && (is_suffix || scan_is(type, "DOMAIN-KEYWORD HOST-KEYWORD")))
        intake_add_pattern(list, (struct intake_pattern){value, .is_label_bound = is_suffix,
                                                         .is_open_before = !is_suffix, .is_open_after = !is_suffix});
    return scan_only(type, "ABCDEFGHIJKLMNOPQRSTUVWXYZ-" SCAN_DIGITS) ? LINE_NARROWER : LINE_BAD;
}

enum line_outcome intake_clash(struct intake *list, struct slice line) {
    if (!list->is_clash)
        return scan_prefix(&line, "+.") ? intake_add_names(list, line, EFFECT_LIST, REACH_AND_BELOW) : LINE_OTHER;
    if (scan_is(line, "payload: rules:")) return LINE_BOILERPLATE;
    (void)scan_prefix(&line, "- ");
    line = scan_unquote(scan_trim(line));
    return scan_has(line, ",") ? clash_add_rule(list, line) : clash_add_bare(list, line);
}

/* A table may have the type "domain" too, and would list the same names as rules that all block. So only an exception tells. */
static bool clash_is_exception_for_name(struct slice line) {
    const struct slice type = scan_until(&line, ",");
    (void)scan_until(&line, ",");
    return scan_is(type, "DOMAIN HOST") && scan_is(scan_before(line, ","), "DIRECT PROXY");
}

bool intake_looks_like_clash(struct slice text) {
    enum { LOOKED_AT_LINES = 200 };
    for (unsigned i = 0; i < LOOKED_AT_LINES && text.bytes > 0; i++) {
        struct slice line = scan_line(&text);
        if (scan_is(line, "payload:")) return true;
        (void)scan_prefix(&line, "- ");
        if (scan_has(line, ",") &&
            scan_is(scan_before(line, ","), "DOMAIN-SUFFIX DOMAIN-KEYWORD HOST-SUFFIX IP-CIDR"))
            return true;
        if (clash_is_exception_for_name(line)) return true;
    }
    return false;
}
