/* Filters of Adblock Plus, uBlock Origin and AdGuard, as a filter of DNS reads them. "||HOST^" blocks a host and the names
 * below it, "|HOST^" only the host. An exception beats every rule, however near, unless only the rule is "$important". */
#include "formats/list/intake.h"

struct adblock_filter {
    enum { ADBLOCK_ANYWHERE, ADBLOCK_AT_LABEL, ADBLOCK_AT_START } anchor;
    struct slice body; /* without its anchors */
    bool is_ended;
    bool is_exception, is_important, is_bad;
    bool has_page; /* it names pages among the kinds of request */
    bool is_partial;
    bool is_expression; /* a regular one, which may match a host; it has no body */
};

static bool adblock_is_cosmetic(struct slice line) {
    (void)scan_until(&line, "#");
    return scan_begins(line, "#@?$%") && scan_has(line, "#");
}

/* Options restrict a filter to some requests, unless they name the page itself as well. */
static void adblock_take_options(struct adblock_filter *filter, struct slice options) {
    bool has_type = false;
    while (options.bytes > 0) {
        struct slice option = scan_until(&options, ",");
        filter->is_important |= scan_is(option, "important");
        filter->is_bad |= scan_is(option, "badfilter");
        if (scan_is(option, "all document doc")) {
            filter->has_page = true;
        } else if (scan_is(option, "popup subdocument frame script image")) {
            has_type = true;
        } else if (!scan_is(scan_before(option, "="), "important badfilter network reason")) {
            filter->is_partial = true;
        }
    }
    filter->is_partial |= has_type && !filter->has_page;
}

/* Takes "/EXPRESSION/" and leaves its options. It may hold a "$" itself. With a further slash it is about paths. */
static bool adblock_take_expression(struct slice *line) {
    struct slice rest = *line;
    if (!scan_prefix(&rest, "/") || !scan_has(rest, "/")) return false;
    (void)scan_until(&rest, "/");
    if (rest.bytes > 0 && !scan_prefix(&rest, "$")) return false;
    *line = rest;
    return true;
}

static struct adblock_filter adblock_parse(struct slice line) {
    struct adblock_filter filter = {.is_exception = scan_prefix(&line, "@@")};
    struct slice *body = &filter.body;
    filter.is_expression = adblock_take_expression(&line);
    if (!filter.is_expression) *body = scan_until(&line, "$");
    adblock_take_options(&filter, line);
    if (filter.is_expression) return filter;
    if (scan_prefix(body, "||"))
        filter.anchor = ADBLOCK_AT_LABEL;
    else if (scan_prefix(body, "|") || scan_prefix(body, "://"))
        filter.anchor = ADBLOCK_AT_START;
    filter.is_ended = scan_suffix(body, "^|") || scan_suffix(body, "^") || scan_suffix(body, "|");
    /* "HOST/" begins every URL on the host, but "HOST/^" is only its first page. */
    if (!filter.is_ended && scan_before(*body, "/").bytes + 1 == body->bytes)
        filter.is_ended = scan_suffix(body, "/");
    return filter;
}

/* A rule blocks all that begins with its text, and so at least that URL, but a page only if it says so. */
static enum line_outcome adblock_add_url(struct intake *list, const struct adblock_filter *filter,
                                         enum line_effect effect) {
    struct slice path = filter->body;
    if (scan_before(path, "*^|").bytes < path.bytes || (effect_lists(effect) && !filter->has_page)) return LINE_BAD;
    if (filter->anchor == ADBLOCK_AT_START && !scan_prefix(&path, "http://") && !scan_prefix(&path, "https://"))
        return LINE_BAD;
    struct slice host = scan_until(&path, "/");
    if (filter->anchor == ADBLOCK_ANYWHERE || path.bytes == 0) return LINE_BAD;
    return intake_add_url(list, filter->anchor == ADBLOCK_AT_START && filter->body.data[4] == 's', host, path,
                          effect);
}

/* Of a filter that is open at either end, the name that it spells is the part that is certain. */
static enum line_outcome adblock_add_host(struct intake *list, const struct adblock_filter *filter,
                                          enum line_effect effect) {
    struct slice host = filter->body;
    bool is_below = scan_prefix(&host, "*.") || (filter->anchor == ADBLOCK_ANYWHERE && scan_prefix(&host, "."));
    enum reach_of_name reach = is_below                             ? REACH_ONLY_BELOW
                               : filter->anchor == ADBLOCK_AT_START ? REACH_ITSELF
                                                                    : REACH_AND_BELOW;
    bool is_cut = scan_suffix(&host, ".") || (!filter->is_ended && scan_suffix(&host, "-"));
    enum line_outcome outcome = is_cut ? LINE_BAD : intake_add_names(list, host, effect, reach);
    bool is_open = !filter->is_ended || (filter->anchor == ADBLOCK_ANYWHERE && !is_below);
    if (filter->is_exception && !filter->is_bad && (outcome == LINE_BAD || is_open))
        intake_add_pattern(
            list, (struct intake_pattern){filter->body, .is_label_bound = filter->anchor == ADBLOCK_AT_LABEL,
                                          .is_open_before = filter->anchor == ADBLOCK_ANYWHERE,
                                          .is_open_after = !filter->is_ended, .is_important = filter->is_important});
    return outcome;
}

/* An exception that is a regular expression can't be followed, so its line is named. */
static enum line_outcome adblock_add(struct intake *list, struct slice line) {
    struct adblock_filter filter = adblock_parse(line);
    enum line_effect effect = filter.is_exception ? (filter.is_important ? EFFECT_EXCEPT_IMPORTANT : EFFECT_EXCEPT)
                                                  : (filter.is_important ? EFFECT_LIST_IMPORTANT : EFFECT_LIST);
    enum line_outcome otherwise = filter.is_exception || filter.is_bad ? LINE_EXCEPTION : LINE_NARROWER;
    if (filter.is_partial || (filter.anchor == ADBLOCK_ANYWHERE && !filter.is_exception)) return otherwise;
    if (filter.is_expression) return LINE_BAD;
    list->is_switching_off = filter.is_bad;
    enum line_outcome outcome = scan_has(filter.body, "/")   ? adblock_add_url(list, &filter, effect)
                                : scan_has(filter.body, ":") ? LINE_BAD
                                                             : adblock_add_host(list, &filter, effect);
    list->is_switching_off = false;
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
    if (scan_begins(line, "|@")) return adblock_add(list, line);
    if (adblock_is_cosmetic(line) && !scan_has(scan_before(line, "#"), "/")) return LINE_NARROWER;
    return list->is_adblock && !scan_has(scan_before(line, "$"), " ") && adblock_is_fragment(line) ? LINE_NARROWER
                                                                                                   : LINE_OTHER;
}
