#include "feeds/allowed.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <time.h>

#include "base/check.h"
#include "base/num.h"
#include "feeds/allowed_ranges.h"
#include "feeds/allowed_typed.h"
#include "formats/exchange.h"
#include "subject/host.h"
#include "subject/range.h"
#include "text/scan.h"

enum { ALLOWED_QUOTED_BYTES = 60 };

#define ALLOWED_LETTERS "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ"

/* Entries. */

struct allowed_target {
    struct allowlist *list;     /* NULL: entries are only judged */
    enum allowlist_reach reach; /* of a domain */
    uint8_t kinds;
};

static void allowed_keep_subject(struct allowed_target to, const struct subject *subject) {
    if (to.list == NULL) return;
    if (subject->kind == SUBJECT_ADDRESS || subject->kind == SUBJECT_NETWORK)
        allowlist_keep_network(to.list, prefix_of(subject->text), to.kinds);
    else
        allowlist_keep(to.list, subject->kind == SUBJECT_DOMAIN ? to.reach : ALLOW_EXACT, subject->text, to.kinds);
}

static bool allowed_add_range(struct allowed_target to, struct slice text) {
    struct address_range range;
    struct subject part;
    if (!range_read(text, &range)) return false;
    while (range_next(&range, &part)) allowed_keep_subject(to, &part);
    return true;
}

/* "*.example.org", ".example.org" or, where names reach below themselves anyway, a single label. */
static bool allowed_add_suffix(struct allowed_target to, const char *text) {
    char below[SUBJECT_BYTES_MAX + 8], name[HOST_BYTES_MAX + 1];
    size_t mark = strncmp(text, "*.", 2) == 0 ? 2 : text[0] == '.';
    (void)snprintf(below, sizeof below, "x.%s", text + mark);
    if ((mark == 0 && to.reach != ALLOW_BELOW) || !host_domain(slice_of_text(below), name)) return false;
    if (to.list != NULL) allowlist_keep(to.list, ALLOW_BELOW, name + 2, to.kinds);
    return true;
}

/* False if the entry is only free text, which is kept all the same. */
static bool allowed_add(struct allowed_target to, struct slice text) {
    struct subject subject;
    bool is_indicator = subject_of_indicator(text, &subject);
    allowed_keep_subject(to, &subject);
    return is_indicator || allowed_add_range(to, text) || allowed_add_suffix(to, subject.text);
}

static bool allowed_is_entry(struct slice text) {
    return allowed_add((struct allowed_target){.reach = ALLOW_EXACT}, text);
}

static enum status allowed_refuse(struct blame *ret_blame, const char *unit, uint64_t number, struct slice text) {
    return blame_line(ret_blame, 0, STATUS_BAD_FORMAT,
                      "%s %" PRIu64 " is not an address, network, range, domain, URL or hash: %.*s", unit, number,
                      (int)num_min_size(text.bytes, ALLOWED_QUOTED_BYTES), (const char *)text.data);
}

/* Plain lists. */

/* A comment begins a word, since URLs contain both signs. */
static struct slice allowed_uncommented(struct slice line) {
    for (size_t at = 0; at < line.bytes; at++)
        if ((line.data[at] == '#' || line.data[at] == ';') && (at == 0 || line.data[at - 1] <= ' '))
            return scan_trim(slice_of(line.data, at));
    return line;
}

#define ALLOWED_WRONG                                                                                                \
    "looks like addresses, but can't be read as any; write one as 192.0.2.7, 192.0.2.0/24 or 192.0.2.1-192.0.2.9"
#define ALLOWED_HIDES                                                                                                \
    "has an address within its remark, which is not allowed; give it a line of its own, or put # before the remark"

static void allowed_blame(struct blame *ret_blame, uint64_t number, const char *words, struct slice line) {
    (void)blame_line(ret_blame, 0, STATUS_BAD_FORMAT, "line %" PRIu64 " %s: %.*s", number, words,
                     (int)num_min_size(line.bytes, ALLOWED_QUOTED_BYTES), (const char *)line.data);
}

/* STATUS_NOT_FOUND at the first line that is neither an entry nor typed addresses. With a NULL list, lines are only judged. */
static enum status allowed_read_plain(struct allowlist *list, struct slice text, struct blame *warning,
                                      struct blame *ret_blame) {
    for (uint64_t number = 1; text.bytes > 0; number++) {
        struct slice line = allowed_uncommented(scan_line(&text));
        if (line.bytes == 0) continue;
        enum typed_line typed = allowed_typed_read(list, line);
        if (typed == TYPED_WRONG) allowed_blame(ret_blame, number, ALLOWED_WRONG, line);
        if (typed == TYPED_WRONG) return STATUS_BAD_FORMAT;
        if (typed == TYPED_HIDES && warning->text[0] == '\0') allowed_blame(warning, number, ALLOWED_HIDES, line);
        if (typed == TYPED_OTHER && !allowed_add((struct allowed_target){list, ALLOW_BELOW, ALLOW_ANY_KIND}, line))
            return STATUS_NOT_FOUND;
    }
    return STATUS_OK;
}

static void allowed_read_texts(struct allowlist *list, struct slice text) {
    while (text.bytes > 0) {
        struct slice entry = allowed_uncommented(scan_line(&text));
        if (entry.bytes > 0) (void)allowed_add((struct allowed_target){list, ALLOW_BELOW, ALLOW_ANY_KIND}, entry);
    }
}

/* Warninglists. */

/* By MISP's name of a type of attribute. Any that is unknown here is imported as text or as a pattern. */
static uint8_t allowed_kinds_of(struct slice type) {
    if (scan_is(type, "all")) return ALLOW_ANY_KIND;
    if (scan_is(type, "ip ip-src ip-dst")) return ALLOW_KIND(SUBJECT_ADDRESS);
    if (scan_is(type, "domain hostname")) return ALLOW_KIND(SUBJECT_DOMAIN);
    if (scan_is(type, "url uri link")) return ALLOW_KIND(SUBJECT_URL);
    if (scan_has(type, "email")) return ALLOW_KIND(SUBJECT_EMAIL);
    uint8_t other = ALLOW_KIND(SUBJECT_TEXT) | ALLOW_KIND(SUBJECT_PATTERN);
    return scan_has(type, "md5") || scan_has(type, "sha") ? other | ALLOW_KIND(SUBJECT_HASH) : other;
}

/* A list for "domain|ip" is not one for domains, unless it names nothing but such pairs. */
static uint8_t allowed_kinds(const json_t *types) {
    uint8_t singles = 0, pairs = 0;
    for (size_t i = 0; i < json_array_size(types); i++) {
        const json_t *type = json_array_get(types, i);
        struct slice rest = slice_of(json_string_value(type), json_string_length(type));
        uint8_t *kinds = scan_has(rest, "|") ? &pairs : &singles;
        while (rest.bytes > 0) *kinds |= allowed_kinds_of(scan_until(&rest, "|"));
    }
    return singles != 0 ? singles : pairs != 0 ? pairs : ALLOW_ANY_KIND;
}

static enum status allowed_read_warnings(struct allowlist *list, const json_t *document, struct blame *ret_blame) {
    const json_t *entries = json_object_get(document, "list");
    const char *type = json_string_value(json_object_get(document, "type"));
    if (type == NULL) type = "string";
    bool is_cidr = strcmp(type, "cidr") == 0, is_part = strcmp(type, "substring") == 0;
    struct allowed_target to = {list, strcmp(type, "hostname") == 0 ? ALLOW_BELOW : ALLOW_EXACT,
                                allowed_kinds(json_object_get(document, "matching_attributes"))};
    if (!is_cidr && !is_part && to.reach != ALLOW_BELOW && strcmp(type, "string") != 0)
        return blame_line(ret_blame, 0, STATUS_BAD_FORMAT,
                          "a warninglist's type must be cidr, hostname, string or substring, not \"%.40s\"", type);
    for (size_t i = 0; i < json_array_size(entries); i++) {
        const char *entry = json_string_value(json_array_get(entries, i));
        if (entry != NULL && entry[0] == '\0') continue;
        if (entry != NULL && is_part) allowlist_keep(list, ALLOW_CONTAINING, entry, to.kinds);
        if (entry != NULL && (is_part || allowed_add(to, slice_of_text(entry)) || !is_cidr)) continue;
        return allowed_refuse(ret_blame, "entry", i + 1, slice_of_text(entry != NULL ? entry : "it is not a string"));
    }
    return STATUS_OK;
}

/* STATUS_NOT_FOUND if it is something else. */
static enum status allowed_try_warnings(struct allowlist *list, struct slice text, struct blame *ret_blame) {
    json_error_t error;
    if (!scan_begins(scan_trim(text), "{") || !scan_has(text, "\"list\"")) return STATUS_NOT_FOUND;
    json_t *document = json_loadb((const char *)text.data, text.bytes, JSON_REJECT_DUPLICATES, &error);
    if (document == NULL)
        return blame_line(ret_blame, 0, STATUS_BAD_FORMAT, "line %d is not valid JSON: %s", error.line, error.text);
    enum status status = json_is_array(json_object_get(document, "list"))
                             ? allowed_read_warnings(list, document, ret_blame)
                             : STATUS_NOT_FOUND;
    json_decref(document);
    return status;
}

/* The forms of block lists. A file of nothing but rules that block, or of nothing but exceptions, names what is allowed. One
 * with both could mean either. */

struct allowed_rules {
    struct rule_listener listener;         /* first, for its calls */
    struct allowlist heard;                /* it counts only if the file turns out to be a list */
    bool is_json;                          /* where a value alone doesn't show which kind it is */
    bool has_listed, has_excepted;         /* the current line */
    uint64_t listing_line, excepting_line; /* the first ones; 0: none */
    uint32_t narrower;
    bool has_withdrawn;
    bool has_wrong; /* an entry only resembles addresses */
    struct blame first_bad, warning;
};

/* A name covers those below it, unless an exception is for it alone. */
static void allowed_hear_subject(struct rule_listener *listener, const struct subject *subject,
                                 enum reach_of_name reach, bool is_exception) {
    struct allowed_rules *rules = (struct allowed_rules *)listener;
    bool is_exact = is_exception && reach == REACH_ITSELF;
    allowed_keep_subject((struct allowed_target){&rules->heard, is_exact ? ALLOW_EXACT : ALLOW_BELOW, ALLOW_ANY_KIND},
                         subject);
    *(is_exception ? &rules->has_excepted : &rules->has_listed) = true;
}

/* A pattern without letters would free every name, or was meant for addresses. */
static bool allowed_add_pattern(struct allowlist *list, struct slice pattern, bool covers_below) {
    char below[HOST_BYTES_MAX + 5];
    if (pattern.bytes > HOST_BYTES_MAX + 2 || !scan_only(pattern, ALLOWED_LETTERS SCAN_DIGITS "-_.*") ||
        scan_only(pattern, SCAN_DIGITS "-_.*") || !scan_has(pattern, "*"))
        return false;
    (void)snprintf(below, sizeof below, "*.%.*s", (int)pattern.bytes, (const char *)pattern.data);
    allowlist_keep(list, ALLOW_MATCHING, below + 2, ALLOW_ANY_KIND);
    if (covers_below) allowlist_keep(list, ALLOW_MATCHING, below, ALLOW_ANY_KIND);
    return true;
}

static void allowed_hear_pattern(struct rule_listener *listener, struct slice pattern, bool covers_below) {
    struct allowed_rules *rules = (struct allowed_rules *)listener;
    rules->has_excepted |= allowed_add_pattern(&rules->heard, pattern, covers_below);
}

/* What only allow lists have: stars within a name, and words after an entry. A second entry there would be lost. */
static bool allowed_add_loosely(struct allowlist *list, struct slice line) {
    struct allowed_target to = {list, ALLOW_BELOW, ALLOW_ANY_KIND};
    struct slice rest = allowed_uncommented(line), first = scan_word(&rest);
    if (rest.bytes > 0 && (!scan_begins(rest, ALLOWED_LETTERS "(") || !scan_has(first, ".") ||
                           allowed_is_entry(scan_before(rest, "," SCAN_BLANKS))))
        return false;
    if (allowed_add((struct allowed_target){.reach = ALLOW_BELOW}, first)) return allowed_add(to, first);
    return allowed_add_pattern(list, first, true);
}

static void allowed_note_wrong(struct allowed_rules *rules, uint64_t number, struct slice line) {
    rules->has_wrong = true;
    if (rules->first_bad.text[0] == '\0') allowed_blame(&rules->first_bad, number, ALLOWED_WRONG, line);
}

static bool allowed_hear_line(struct rule_listener *listener, uint64_t number, struct slice line, bool is_valid) {
    struct allowed_rules *rules = (struct allowed_rules *)listener;
    enum typed_line typed =
        rules->has_excepted ? TYPED_OTHER : allowed_typed_read(&rules->heard, allowed_uncommented(line));
    bool is_typed = typed == TYPED_READ || typed == TYPED_HIDES;
    bool is_taken = is_typed || rules->has_listed || rules->has_excepted || allowed_add_loosely(&rules->heard, line);
    if (typed == TYPED_HIDES && rules->warning.text[0] == '\0')
        allowed_blame(&rules->warning, number, ALLOWED_HIDES, line);
    if (typed == TYPED_WRONG) allowed_note_wrong(rules, number, line);
    bool is_negation = rules->has_excepted && scan_begins(line, "!");
    if (rules->has_excepted && rules->excepting_line == 0) rules->excepting_line = number;
    if (rules->has_listed && rules->listing_line == 0 &&
        (rules->is_json || !(is_typed || allowed_is_entry(allowed_uncommented(line)))))
        rules->listing_line = number;
    rules->has_listed = rules->has_excepted = false;
    rules->narrower += !is_taken && is_valid;
    bool is_good = !is_negation && typed != TYPED_WRONG && (is_taken || is_valid);
    if (!is_good && rules->first_bad.text[0] == '\0') (void)allowed_refuse(&rules->first_bad, "line", number, line);
    return is_good;
}

/* The rows of a table, or the objects of STIX and MISP. What would keep a row off a block list is the reason why it is here. */
static void allowed_take_reports(struct allowed_rules *rules, const struct reports *reports) {
    allowlist_free(&rules->heard);
    *rules = (struct allowed_rules){0};
    for (const struct report *report = reports->list; report != NULL && report < reports->list + reports->count;
         report++) {
        bool is_spared = report->omission == OMISSION_REMARK || report->omission == OMISSION_PRIVATE;
        rules->has_withdrawn |= report->is_withdrawn && !is_spared;
        if ((report->is_withdrawn && !is_spared) || report->is_unexplained) continue;
        bool is_exception = report->kind == REPORT_BENIGN || report->kind == REPORT_FALSE_POSITIVE;
        if (!is_exception && report->kind != REPORT_PUBLISHED) continue;
        uint64_t *first = is_exception ? &rules->excepting_line : &rules->listing_line;
        if (*first == 0 && !is_spared) *first = num_max_u64(report->line, 1);
        const struct slice subject = reports_text(reports, report->subject);
        if (!scan_has(subject, " ") && allowed_typed_read(NULL, subject) == TYPED_WRONG)
            allowed_note_wrong(rules, report->line, subject);
        (void)allowed_add((struct allowed_target){&rules->heard, ALLOW_BELOW, ALLOW_ANY_KIND}, subject);
    }
}

static bool allowed_is_mixed(const struct allowed_rules *rules) {
    return rules->listing_line > 0 && rules->excepting_line > 0;
}

static enum status allowed_judge(const struct allowed_rules *rules, const struct reports *reports, enum status status,
                                 struct blame *ret_blame) {
    if (reports->bad > 0 || rules->has_wrong) {
        *ret_blame = reports->is_list || rules->has_wrong ? rules->first_bad : reports->bad_lines[0];
        return STATUS_BAD_FORMAT;
    }
    if (status != STATUS_NOT_FOUND || (rules->is_json && reports->exceptions == 0)) TRY(status);
    if (!allowed_is_mixed(rules)) return STATUS_OK;
    return blame_line(ret_blame, 0, STATUS_BAD_FORMAT,
                      "line %" PRIu64 " blocks and line %" PRIu64 " allows, " ALLOWED_UNCLEAR, rules->listing_line,
                      rules->excepting_line);
}

/* The value of ignoreip begins as a hosts file does, and the reader of block lists passes over it without a word. */
static void allowed_hear_ignoreip(struct allowed_rules *rules, struct slice text) {
    for (uint64_t number = 1; text.bytes > 0; number++) {
        struct slice line = scan_line(&text), rest = line;
        const struct slice first = scan_word(&rest), second = scan_word(&rest);
        if (!scan_is(first, "127.0.0.1 ::1") || !scan_is(second, "127.0.0.1 ::1")) continue;
        if (allowed_typed_read(&rules->heard, allowed_uncommented(line)) == TYPED_WRONG)
            allowed_blame(&rules->warning, number, ALLOWED_WRONG, line);
    }
}

/* What a file has beside its entries. */
struct allowed_rest {
    uint32_t narrower;
    bool has_withdrawn;
    bool is_flawed; /* it is a list, but mixes kinds or has a wrong address, so no other reading may take it */
};

static enum status allowed_read_rules(struct allowlist *list, char *text, size_t bytes, struct allowed_rest *ret_rest,
                                      struct blame *ret_blame) {
    enum sniffed format = sniff_format(slice_of(text, bytes));
    struct allowed_rules rules = {.listener = {allowed_hear_subject, allowed_hear_pattern, allowed_hear_line},
                                  .is_json = format != SNIFFED_TABLE};
    struct reports reports = {.listener = &rules.listener,
                              .widest = MARKING_RED,
                              .keeps_void = true,
                              .now_us = (uint64_t)time(NULL) * 1000000};
    allowed_hear_ignoreip(&rules, slice_of(text, bytes));
    enum status status = exchange_read(format, text, bytes, &reports, ret_blame);
    if (status == STATUS_OK && !reports.is_list) allowed_take_reports(&rules, &reports);
    status = allowed_judge(&rules, &reports, status, ret_blame);
    if (status == STATUS_OK) allowlist_keep_all(list, &rules.heard);
    if (status == STATUS_OK) *ret_blame = rules.warning;
    *ret_rest = (struct allowed_rest){.narrower = rules.narrower,
                                      .has_withdrawn = rules.has_withdrawn || reports.exceptions > 0,
                                      .is_flawed = rules.has_wrong || (reports.bad == 0 && allowed_is_mixed(&rules))};
    allowlist_free(&rules.heard);
    reports_free(&reports);
    return status;
}

/* JSON. A list of subjects or of STIX and MISP objects is read as such, so that a verdict or a withdrawal counts.
 * Anything else may be a provider's ranges. */
static enum status allowed_read_json(struct allowlist *list, char *text, size_t bytes, struct allowed_rest *ret_rest,
                                     struct blame *ret_blame) {
    struct allowlist outer = {0}, ranges = {0}, listed = {0};
    struct blame blame = {0};
    allowed_ranges_read_outer(&outer, slice_of(text, bytes));
    enum status found = allowed_ranges_read(&ranges, slice_of(text, bytes), "", &blame);
    enum status status = allowed_read_rules(&listed, text, bytes, ret_rest, ret_blame);
    bool has_blocked = found != STATUS_OK && strstr(blame.text, ALLOWED_UNCLEAR) != NULL;
    bool is_list = status == STATUS_OK && (allowlist_count(&listed) > 0 || ret_rest->has_withdrawn) && !has_blocked;
    if (is_list) {
        allowlist_keep_all(list, &listed);
        allowlist_keep_all(list, &outer);
    } else if (found != STATUS_NOT_FOUND && !ret_rest->is_flawed) {
        allowlist_keep_all(list, &ranges);
        *ret_blame = blame;
        ret_rest->narrower = 0;
        status = found;
    }
    allowlist_free(&outer);
    allowlist_free(&ranges);
    allowlist_free(&listed);
    return status;
}

enum status allowed_read(struct allowlist *list, char *text, size_t bytes, uint32_t *ret_narrower,
                         struct blame *ret_blame) {
    struct slice whole = slice_of(text, bytes);
    struct blame warning = {0};
    *ret_narrower = 0;
    *ret_blame = (struct blame){0};
    enum status status = allowed_try_warnings(list, whole, ret_blame);
    if (status != STATUS_NOT_FOUND) return status;
    if (list->takes_text) allowed_read_texts(list, whole);
    if (list->takes_text) return STATUS_OK;
    status = allowed_read_plain(NULL, whole, &warning, ret_blame);
    if (status == STATUS_NOT_FOUND) {
        enum sniffed format = sniff_format(whole);
        bool is_json = format == SNIFFED_JSON || format == SNIFFED_EVIDENCE;
        struct allowed_rest rest;
        status = (is_json ? allowed_read_json : allowed_read_rules)(list, text, bytes, &rest, ret_blame);
        *ret_narrower = rest.narrower;
        return status;
    }
    TRY(status);
    MUST(allowed_read_plain(list, whole, &warning, ret_blame));
    *ret_blame = warning;
    return STATUS_OK;
}

enum status allowed_read_ranges(struct allowlist *list, char *text, size_t bytes, const char *part,
                                struct blame *ret_blame) {
    struct slice whole = slice_of(text, bytes);
    enum sniffed format = sniff_format(whole);
    uint32_t narrower;
    if (format == SNIFFED_HTML || format == SNIFFED_XML)
        return blame_line(ret_blame, 0, STATUS_BAD_FORMAT, "it answers with a web page, not with networks");
    if (format != SNIFFED_TABLE || part[0] != '\0') return allowed_ranges_read(list, whole, part, ret_blame);
    return allowed_read(list, text, bytes, &narrower, ret_blame);
}

enum status allowed_read_entry(struct allowlist *list, struct slice line, struct blame *ret_blame) {
    struct allowed_target to = {list, ALLOW_BELOW, ALLOW_ANY_KIND};
    struct subject subject;
    line = allowed_uncommented(line);
    enum typed_line typed = allowed_typed_read(list, line);
    if (typed == TYPED_READ) return STATUS_OK;
    if (typed != TYPED_OTHER)
        return blame_line(ret_blame, 0, STATUS_BAD_FORMAT, "%s",
                          typed == TYPED_WRONG ? ALLOWED_WRONG : ALLOWED_HIDES);
    subject_of(line, &subject);
    if (subject.kind == SUBJECT_URL || subject.kind == SUBJECT_DOMAIN)
        return blame_line(ret_blame, 0, STATUS_BAD_FORMAT,
                          "is neither a host name nor a URL that begins with https:// or http://");
    if (allowed_add((struct allowed_target){.reach = ALLOW_BELOW}, line) ? allowed_add(to, line)
                                                                         : allowed_add_pattern(list, line, true))
        return STATUS_OK;
    return blame_line(ret_blame, 0, STATUS_BAD_FORMAT, "is not an address, network, range, name, URL or hash");
}

bool allowed_is_host_name(struct slice text, char ret_name[HOST_BYTES_MAX + 1]) {
    char name[HOST_BYTES_MAX + 1];
    struct subject subject;
    subject_of(text, &subject);
    bool is_label = subject.kind == SUBJECT_TEXT && text.bytes < sizeof name && scan_begins(text, ALLOWED_LETTERS) &&
                    scan_only(text, ALLOWED_LETTERS SCAN_DIGITS "-");
    if (is_label) (void)snprintf(name, sizeof name, "%.*s", (int)text.bytes, (const char *)text.data);
    if (!is_label && (allowed_typed_read(NULL, text) != TYPED_OTHER || !host_domain(text, name))) return false;
    memcpy(ret_name, name, strlen(name) + 1);
    return true;
}
