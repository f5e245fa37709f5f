/* Filters of Adblock Plus, uBlock Origin and AdGuard. Only "||HOST^" blocks a whole host. */
#include "reader/list/intake.h"

static bool adblock_is_cosmetic(struct slice line) {
    (void)scan_until(&line, "#");
    return scan_begins(line, "#@?$%") && scan_has(line, "#");
}

/* Options restrict a filter to some requests, unless they name the page itself as well. */
static bool adblock_covers_host(struct slice options) {
    bool has_page = false;
    bool has_type = false;
    while (options.bytes > 0) {
        struct slice option = scan_until(&options, ",");
        if (scan_is(option, "all document doc")) {
            has_page = true;
        } else if (scan_is(option, "popup subdocument frame script image")) {
            has_type = true;
        } else if (!scan_is(scan_before(option, "="), "important badfilter network reason")) {
            return false;
        }
    }
    return has_page || !has_type;
}

static enum line_outcome adblock_filter(struct intake *list, struct slice line) {
    enum line_effect effect = scan_prefix(&line, "@@") ? EFFECT_EXCEPT_BELOW : EFFECT_LIST;
    struct slice host = scan_until(&line, "$");
    if (scan_has(line, "badfilter")) effect = EFFECT_EXCEPT;
    enum line_outcome otherwise = effect == EFFECT_LIST ? LINE_NARROWER : LINE_EXCEPTION;
    bool is_anchored = scan_prefix(&host, "||") || scan_prefix(&host, "|") || effect != EFFECT_LIST;
    (void)(scan_suffix(&host, "^|") || scan_suffix(&host, "^") || scan_suffix(&host, "/"));
    if (!is_anchored || scan_has(host, ":") || scan_suffix(&host, ".") || !adblock_covers_host(line))
        return otherwise;
    enum line_outcome outcome = intake_add_host(list, host, effect);
    return outcome == LINE_BAD ? otherwise : outcome;
}

/* Among filters, "-banner.gif" and "ads.js" are parts of URLs, though they are spelled like hosts. */
static bool adblock_is_fragment(struct slice line) {
    struct slice ending = line;
    struct address_range range;
    if (range_read(line, &range)) return false;
    for (struct slice rest = line; rest.bytes > 0;) ending = scan_until(&rest, ".");
    return scan_begins(line, "-_.&?=/:,%") || scan_before(line, "^$*|").bytes < line.bytes ||
           scan_suffix(&line, ".") ||
           (!scan_has(line, "://") &&
            (scan_has(line, "/") || scan_is(ending, "js css gif jpg jpeg png svg swf htm html php asp aspx cgi")));
}

enum line_outcome intake_adblock(struct intake *list, struct slice line) {
    if (scan_prefix(&line, "[Adblock") || scan_prefix(&line, "[uBlock") || scan_prefix(&line, "[AdGuard")) {
        list->is_adblock = true;
        return LINE_BOILERPLATE;
    }
    if (scan_begins(line, "|@")) return adblock_filter(list, line);
    if (adblock_is_cosmetic(line) && !scan_has(scan_before(line, "#"), "/")) return LINE_NARROWER;
    return list->is_adblock && !scan_has(scan_before(line, "$"), " ") && adblock_is_fragment(line) ? LINE_NARROWER
                                                                                                   : LINE_OTHER;
}
