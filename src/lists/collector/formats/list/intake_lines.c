/* Block lists as lines of text. Each line finds its own syntax, because published lists are often joined from several. */
#include <stdio.h>

#include "base/check.h"
#include "formats/exchange.h"
#include "formats/list/intake.h"
#include "text/words.h"

#define INTAKE_SEPARATORS ",;|#" SCAN_BLANKS

static bool intake_is_comment(struct slice text) {
    return scan_begins(text, "#;!") || (scan_begins(text, "/") && scan_prefix(&text, "//"));
}

/* A comment begins after a blank, since URLs may contain any of its marks. */
static struct slice intake_uncomment(struct slice line) {
    for (size_t at = 1; at < line.bytes; at++)
        if (line.data[at - 1] <= ' ' && intake_is_comment(slice_of(line.data + at, line.bytes - at)))
            return scan_trim(slice_of(line.data, at));
    return line;
}

/* DShield's "START END 24 ...". Without the third column, two addresses could be a range or two entries. */
static enum line_outcome intake_netblock(struct intake *list, struct slice line) {
    char text[128];
    struct address_range range, network;
    struct slice first = scan_until(&line, "," SCAN_BLANKS);
    struct slice last = scan_until(&line, "," SCAN_BLANKS);
    struct slice mask = scan_until(&line, "," SCAN_BLANKS);
    if (scan_is(first, "start") && scan_is(last, "end")) return LINE_BOILERPLATE;
    if (!range_between(first, last, &range)) return LINE_OTHER;
    (void)snprintf(text, sizeof text, "%.*s/%.*s", (int)first.bytes, (const char *)first.data, (int)mask.bytes,
                   (const char *)mask.data);
    bool agrees =
        range_read(slice_of_text(text), &network) && network.first == range.first && network.last == range.last;
    return agrees ? intake_add_addresses(list, slice_of_text(text), EFFECT_LIST) : LINE_OTHER;
}

static struct slice intake_field(struct slice *rest) {
    struct slice field;
    if (scan_prefix(rest, "\"")) {
        field = scan_until(rest, "\"");
    } else {
        field = scan_unquote(scan_until(rest, INTAKE_SEPARATORS));
    }
    while (scan_begins(*rest, INTAKE_SEPARATORS)) (void)scan_until(rest, INTAKE_SEPARATORS);
    return field;
}

static enum subject_kind intake_family(struct slice text) {
    struct subject subject;
    struct address_range range;
    if (range_read(text, &range)) return SUBJECT_ADDRESS;
    return subject_of_indicator(text, &subject) ? subject.kind : SUBJECT_TEXT;
}

/* Three or more entries of one kind. Two may as well be a range, or a name and its alias. */
static enum line_outcome intake_several(struct intake *list, struct slice line, enum subject_kind family) {
    enum line_outcome outcome = LINE_OTHER;
    size_t count = 0;
    for (struct slice rest = line; rest.bytes > 0; count++)
        if (intake_family(intake_field(&rest)) != family) return LINE_BAD;
    if (count < 3) return LINE_BAD;
    while (line.bytes > 0)
        outcome = intake_worse(outcome, intake_add_any(list, intake_field(&line), (struct meaning){0}));
    return outcome;
}

/* "/24" is no path, and a port stands right before one. */
static struct typed_place intake_find_place(struct slice remarks) {
    for (struct typed_place place = {0}; remarks.bytes > 0;) {
        place.port = scan_only(place.path, SCAN_DIGITS) ? place.path : (struct slice){0};
        place.path = intake_field(&remarks);
        if (scan_begins(place.path, "/") && !scan_only(place.path, "/" SCAN_DIGITS)) return place;
    }
    return (struct typed_place){0};
}

/* An entry and remarks on it, such as a score or a date. Words after a blank are a sentence, as in an error message. */
static enum line_outcome intake_columns(struct intake *list, struct slice line) {
    struct meaning meaning = {0};
    struct slice rest = line;
    struct slice first = intake_field(&rest);
    if (scan_has(first, "://") && !scan_begins(line, "\"'")) {
        rest = line;
        first = scan_until(&rest, "," SCAN_BLANKS);
    }
    struct slice remarks = rest;
    struct slice second = intake_field(&rest);
    enum subject_kind family = intake_family(first);
    if (family != SUBJECT_TEXT && family == intake_family(second)) return intake_several(list, line, family);
    struct slice gap = slice_of(first.data + first.bytes, (size_t)(remarks.data - first.data) - first.bytes);
    bool is_number = scan_begins(second, SCAN_DIGITS) && scan_only(second, SCAN_DIGITS ".-:TZ");
    if (scan_only(gap, " ") && !is_number) return LINE_BAD;
    if (family != SUBJECT_TEXT || scan_has(first, "/") || scan_begins(first, "*."))
        meaning_add_words(&meaning, reports_meanings(list->reports), remarks);
    return intake_add_at_path(list, first, intake_find_place(remarks), meaning);
}

static enum line_outcome intake_plain(struct intake *list, struct slice line) {
    enum line_outcome outcome = intake_add_any(list, line, (struct meaning){0});
    list->comma_urls += outcome == LINE_LISTED && scan_has(line, ",") && !scan_begins(line, "[(");
    if (outcome != LINE_BAD) return outcome;
    /* "COUNT ENTRY", from `uniq -c`. */
    struct slice counted = line, count = scan_word(&counted);
    if (scan_only(count, SCAN_DIGITS) && !scan_begins(count, "0") && intake_family(counted) != SUBJECT_TEXT)
        return intake_add_any(list, counted, (struct meaning){0});
    /* PeerGuardian's "NAME:FIRST-LAST". */
    const uint8_t *colon = memrchr(line.data, ':', line.bytes);
    struct slice range = colon != NULL ? slice_of(colon + 1, line.bytes - (size_t)(colon + 1 - line.data)) : line;
    if (scan_has(range, "-")) outcome = intake_add_addresses(list, range, EFFECT_LIST);
    return outcome != LINE_BAD ? outcome : intake_columns(list, line);
}

/* Nothing but an address, a network, a name or a hash can be written with these characters. */
static bool intake_is_bare(struct slice line) {
    unsigned others = 0;
    for (size_t i = 0; i < line.bytes; i++)
        others |= (unsigned)((uint8_t)(line.data[i] - '-') > ':' - '-') &
                  (unsigned)((uint8_t)(line.data[i] - 'a') > 'z' - 'a');
    return others == 0;
}

/* A marking in a comment holds from there on. */
static void intake_read_comment(struct intake *list, struct slice comment) {
    enum marking marking = marking_in_text(reports_markings(list->reports), comment);
    list->footer = marking_stricter(list->footer, marking);
    list->entry.marking = marking_stricter(list->entry.marking, marking);
}

/* A rule may be marked in a text of its own: its message, its reply, or a comment in quotes. A name like tlp-red.example is no marking. */
static enum marking intake_marking_of_rule(const struct intake *list, struct slice line) {
    if (!scan_has(line, "tlp") && !scan_has(line, "pap")) return MARKING_GREEN;
    /* An attacker chooses the path of a URL. */
    if (scan_has(scan_before(line, SCAN_BLANKS), "/")) (void)scan_word(&line);
    for (struct slice rest = line; rest.bytes > 0; line = rest) {
        struct slice word = scan_until(&rest, " \t\";,[]()=");
        (void)scan_suffix(&word, ".");
        if (!scan_has(word, ".") && words_occur(word, "tlp*|pap"))
            return marking_of_protocols(reports_markings(list->reports), line);
    }
    return MARKING_GREEN;
}

static bool intake_is_within(const struct intake *list) {
    return list->braces > 0 || list->is_in_soa || list->zone.is_open || list->is_in_comment;
}

static enum line_outcome intake_try_syntaxes(struct intake *list, struct slice line) {
    static intake_syntax *const syntaxes[] = {
        intake_privoxy, intake_clash,  intake_nft,     intake_hosts,    intake_dnsmasq,  intake_unbound,
        intake_zone,    intake_ipset,  intake_zeek,    intake_netblock, intake_ipfilter, intake_wrappers,
        intake_apache,  intake_access, intake_adblock, intake_dataset,  intake_plain};
    enum marking marking = list->entry.marking, footer = list->footer;
    struct slice text = intake_uncomment(line);
    struct cell comment = {.value = scan_trim(slice_of(text.data + text.bytes, line.bytes - text.bytes))};
    intake_read_comment(list, comment.value);
    list->entry.marking = marking_stricter(list->entry.marking, intake_marking_of_rule(list, line));
    /* In a rule, the marks of comments mean other things. */
    enum line_outcome outcome = intake_rule(list, line);
    while (scan_begins(comment.value, "#;!/"))
        comment.value = slice_of(comment.value.data + 1, comment.value.bytes - 1);
    if (outcome == LINE_OTHER) MUST(meaning_add(&list->comment, reports_meanings(list->reports), &comment, NULL));
    /* The commonest line of the longest lists need not be tried in every syntax. */
    if (scan_begins(text, "|") && !intake_is_within(list)) outcome = intake_adblock(list, text);
    if (outcome == LINE_OTHER) outcome = intake_bind(list, line);
    for (size_t i = 0; i < sizeof syntaxes / sizeof syntaxes[0] && outcome == LINE_OTHER; i++)
        outcome = syntaxes[i](list, text);
    list->comment = (struct meaning){0};
    list->entry.marking = marking;
    list->footer = outcome != LINE_LISTED ? footer : MARKING_GREEN;
    /* A title such as "TLP:RED" needs no mark of a comment. */
    if (outcome == LINE_BAD || outcome == LINE_BOILERPLATE) intake_read_comment(list, line);
    return outcome;
}

/* The words of a comment without the rules around them. A field with a value, as in "Whitelisted: 12", keeps both. */
static struct slice intake_heading_of(struct slice line) {
    while (scan_begins(line, "#;!/-=*[ \t")) line = slice_of(line.data + 1, line.bytes - 1);
    while (line.bytes > 0 && strchr("#-=*]: \t", line.data[line.bytes - 1]) != NULL) line.bytes--;
    return line;
}

static bool intake_heads_entries(struct slice heading) {
    return words_are(heading, "black list|block list|deny list");
}

/* Above the first entry, such words and a colon may be a field of the header whose value follows on the next line. They are a heading
 * if entries follow at once, or if a later one says where the blocked entries begin. */
static bool intake_is_beyond_doubt(struct intake *list, struct slice line) {
    struct slice rest = list->rest, next = slice_of_text("");
    if (!scan_suffix(&line, ":") || list->lines[LINE_LISTED] > 0 || list->has_later_heading) return true;
    while (rest.bytes > 0 && intake_heading_of(next).bytes == 0) next = scan_line(&rest);
    if (!intake_is_comment(next)) return true;
    for (; !list->has_looked_ahead && !list->has_later_heading && rest.bytes > 0; next = scan_line(&rest))
        list->has_later_heading = intake_is_comment(next) && intake_heads_entries(intake_heading_of(next));
    list->has_looked_ahead = true;
    return list->has_later_heading;
}

/* A heading such as "# whitelist" holds until the next one below its entries. */
static void intake_read_heading(struct intake *list, struct slice comment) {
    struct subject subject;
    struct slice line = intake_heading_of(comment);
    bool allows = words_are(line, "white list|allow list|whitelisted|allowlisted|false positives") &&
                  intake_is_beyond_doubt(list, comment);
    bool is_heading = line.bytes > 0 && list->has_allowed_some && !subject_of_indicator(line, &subject);
    if (!allows && !is_heading && !intake_heads_entries(line)) return;
    list->is_allowing = allows;
    list->has_allowed_some = false;
    if (allows) list->heading_line = list->entry.line;
}

/* Among filters, the same mark begins a part of a URL. */
static bool intake_is_in_long_comment(struct intake *list, struct slice line) {
    struct slice start = line;
    if (!list->is_in_comment && (line.data[0] != '/' || list->is_adblock || list->privoxy.section != PRIVOXY_NONE ||
                                 !scan_prefix(&start, "/*")))
        return false;
    list->is_in_comment = !scan_has(start, "*/");
    return true;
}

static enum line_outcome intake_line(struct intake *list, struct slice line) {
    bool is_alone = !list->is_adblock && !intake_is_within(list) && list->privoxy.section == PRIVOXY_NONE &&
                    !list->is_clash && !list->is_allowing;
    if (line.bytes == 0) return LINE_BOILERPLATE;
    if (is_alone && intake_add_quad(list, line)) return LINE_LISTED;
    if (intake_is_in_long_comment(list, line)) {
        intake_read_comment(list, line);
        return LINE_BOILERPLATE;
    }
    if (intake_is_comment(line)) {
        intake_read_comment(list, line);
        if (intake_pf(list, line) == LINE_EXCEPTION) return LINE_EXCEPTION;
        if (!list->is_adblock) intake_read_heading(list, line);
        if (scan_prefix(&line, "#fields\tindicator\tindicator_type\t")) list->fields = line;
        return LINE_BOILERPLATE;
    }
    if (line.data[0] == 'l' && scan_is(line, "localhost localhost.localdomain")) return LINE_BOILERPLATE;
    if (is_alone && intake_is_bare(line) && intake_add_any(list, line, (struct meaning){0}) == LINE_LISTED)
        return LINE_LISTED;
    return scan_only(line, ",;\t -=*") ? LINE_BOILERPLATE : intake_try_syntaxes(list, line);
}

static bool intake_has_filters(struct slice text) {
    const uint8_t *bar = text.bytes > 0 ? memchr(text.data, '|', text.bytes) : NULL;
    return bar != NULL && (bar == text.data || memmem(text.data, text.bytes, "\n||", 3) != NULL);
}

enum status exchange_read_list(struct slice text, struct reports *reports, struct blame *ret_blame) {
    struct intake list;
    enum status status = STATUS_OK;
    intake_begin(&list, reports);
    list.is_adblock = intake_has_filters(text);
    list.is_clash = intake_looks_like_clash(text);
    list.rest = text;
    if (text.bytes > 0 && memchr(text.data, '\0', text.bytes) != NULL)
        status = blame_line(ret_blame, 0, STATUS_BAD_FORMAT,
                            "it has NUL bytes, so it is binary or was not written to its end");
    while (list.rest.bytes > 0 && status == STATUS_OK && list.status == STATUS_OK) {
        struct slice line = scan_line(&list.rest);
        list.entry.line++;
        intake_count(&list, intake_line(&list, line), line);
    }
    if (list.status == STATUS_OK && intake_is_within(&list))
        status =
            blame_line(ret_blame, list.entry.line, STATUS_TRUNCATED, "the file is cut off: a bracket is still open");
    if (list.comma_urls > 1 && list.comma_urls == list.lines[LINE_LISTED])
        status = blame_line(
            ret_blame, 0, STATUS_MISSING,
            "every URL has a comma, so this looks like a table; add a header such as \"url,note\", or --column subject=1");
    return intake_end(&list, status, ret_blame);
}
