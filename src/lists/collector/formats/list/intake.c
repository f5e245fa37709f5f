/* The entries and exceptions of a block list (formats/list/intake.h). */
#include "formats/list/intake.h"

#include <ctype.h>

#include "codec/ipv4.h"
#include "subject/host.h"
#include "subject/suffix.h"
#include "text/array.h"
#include "wire/field.h"

/* Each exception of addresses is compared with every listed address. Real lists have a handful. */
enum { INTAKE_HOLES_MAX = 1024 };

void intake_begin(struct intake *ret_list, struct reports *reports) {
    *ret_list = (struct intake){.reports = reports,
                                .entry = {.kind = REPORT_PUBLISHED, .confidence = CONFIDENCE_FULL, .count = 1},
                                .filters.reports = reports};
    CHECK(reports->list == NULL);
    reports->is_list = true;
    MUST(reports_keep(reports, slice_of_text(REPORT_NO_SOURCE), &ret_list->entry.source));
    MUST(reports_keep(reports, slice_of_text(REPORT_LISTED), &ret_list->entry.id));
    reports->common = ret_list->entry;
}

void intake_count(struct intake *list, enum line_outcome outcome, struct slice line) {
    struct rule_listener *listener = list->reports->listener;
    if (listener != NULL && outcome != LINE_BOILERPLATE)
        outcome = listener->line(listener, list->entry.line, line, outcome != LINE_BAD) ? LINE_LISTED : LINE_BAD;
    list->lines[outcome]++;
    if (outcome == LINE_BAD) reports_note_bad(list->reports, list->entry.line, line);
}

/* Adding. */

/* A list of nothing but entries needs no table of rules. */
static void intake_begin_filters(struct intake *list) {
    for (uint32_t i = 0; i < list->reports->count && !list->has_filters; i++)
        MUST(filters_add(&list->filters, (struct filter_rule){.subject = list->reports->entries[i].subject}));
    list->has_filters = true;
}

static void intake_add_rule(struct intake *list, struct filter_rule rule) {
    if (rule.effect != EFFECT_LIST || rule.reach != REACH_ITSELF || rule.is_switched_off) intake_begin_filters(list);
    if (list->has_filters && list->status == STATUS_OK) list->status = filters_add(&list->filters, rule);
}

/* Each hole is compared with every entry, so one too many is remembered only by the count. */
static void intake_add_hole(struct intake *list, struct address_range range, enum line_effect effect) {
    if (list->holes_count > INTAKE_HOLES_MAX) return;
    list->holes = array_extended(list->holes, list->holes_count, sizeof *list->holes);
    list->holes[list->holes_count++] = (struct intake_hole){range, effect <= EFFECT_SPARE_IN_ZONE};
}

static enum line_outcome intake_add_exception(struct intake *list, const struct subject *subject,
                                              struct filter_rule rule) {
    struct address_range range;
    rule.is_secret = list->entry.marking > list->reports->widest;
    if (!rule.is_switched_off && range_read(subject_text(subject), &range)) {
        intake_add_hole(list, range, rule.effect);
    } else {
        list->status = reports_keep(list->reports, subject_text(subject), &rule.subject);
        intake_add_rule(list, rule);
    }
    return LINE_EXCEPTION;
}

static enum line_outcome intake_add_entry(struct intake *list, const struct subject *subject,
                                          struct filter_rule rule) {
    struct report *entry = &list->entry;
    struct meaning comment = list->comment;
    meaning_settle(&comment, reports_meanings(list->reports), subject_text(subject));
    if (meaning_excepts(comment)) {
        list->reports->omitted.counts[OMISSION_REMARK]++;
        return LINE_OMITTED;
    }
    list->footer = MARKING_GREEN;
    if (entry->marking > list->reports->widest) {
        list->reports->kept_back[entry->marking]++;
        return LINE_LISTED;
    }
    if (rule.reach != REACH_ITSELF && list->reports->has_covers && suffix_is_public(subject_text(subject))) {
        if (rule.reach == REACH_ONLY_BELOW) return LINE_NARROWER;
        list->reports->suffixes++;
        rule.reach = REACH_ITSELF;
    }
    /* Policy zones pair each name with its wildcard, and the two are one entry. */
    bool is_pair = rule.reach == REACH_ONLY_BELOW && rule.effect == EFFECT_LIST_IN_ZONE &&
                   slice_equal(subject_text(subject), reports_text(list->reports, entry->subject));
    if (!is_pair) list->status = reports_keep(list->reports, subject_text(subject), &entry->subject);
    entry->about = rule.subject = entry->subject;
    intake_add_rule(list, rule);
    if (is_pair) return LINE_BOILERPLATE;
    if (list->status == STATUS_OK) list->status = reports_add_entry(list->reports, entry);
    return LINE_LISTED;
}

static enum line_outcome intake_add(struct intake *list, const struct subject *subject, enum line_effect effect,
                                    enum reach_of_name reach) {
    struct filter_rule rule = {.effect = effect, .reach = reach, .is_switched_off = list->is_switching_off};
    struct cover_key key;
    if (list->status != STATUS_OK || !field_text_valid(subject_text(subject), SUBJECT_BYTES_MAX)) return LINE_BAD;
    if (reach != REACH_ITSELF && cover_key_of(subject_text(subject), &key) != COVER_NAME) {
        if (reach == REACH_ONLY_BELOW) return effect_lists(effect) ? LINE_NARROWER : LINE_EXCEPTION;
        rule.reach = REACH_ITSELF;
    }
    if (list->reports->listener != NULL) {
        if (!rule.is_switched_off && effect != EFFECT_CANCEL)
            list->reports->listener->subject(list->reports->listener, subject, rule.reach, !effect_lists(effect));
        return effect_lists(effect) ? LINE_LISTED : LINE_EXCEPTION;
    }
    list->has_allowed_some |= list->is_allowing;
    if (list->is_allowing && effect_lists(effect)) {
        rule.effect = EFFECT_EXCEPT_IMPORTANT;
        if (list->reports->headed++ == 0) list->reports->heading_line = list->heading_line;
    }
    bool is_entry = effect_lists(rule.effect) && !rule.is_switched_off;
    return (is_entry ? intake_add_entry : intake_add_exception)(list, subject, rule);
}

bool intake_add_quad(struct intake *list, struct slice text) {
    struct reports *reports = list->reports;
    struct report *entry = &list->entry;
    uint8_t address[IPV4_BYTES];
    if (list->has_filters || reports->listener != NULL || entry->marking > reports->widest ||
        !ipv4_read(text, address))
        return false;
    list->footer = MARKING_GREEN;
    list->status = reports_keep(reports, text, &entry->subject);
    if (list->status == STATUS_OK) list->status = reports_add_entry(reports, entry);
    return true;
}

static enum line_outcome intake_add_range(struct intake *list, struct address_range range, enum line_effect effect) {
    struct subject subject;
    enum line_outcome outcome = LINE_BAD;
    while (range_next(&range, &subject)) outcome = intake_add(list, &subject, effect, REACH_ITSELF);
    return outcome;
}

enum line_outcome intake_add_addresses(struct intake *list, struct slice text, enum line_effect effect) {
    struct address_range range;
    return range_read(text, &range) ? intake_add_range(list, range, effect) : LINE_BAD;
}

enum line_outcome intake_add_names(struct intake *list, struct slice host, enum line_effect effect,
                                   enum reach_of_name reach) {
    struct subject subject;
    bool is_host = subject_read(SUBJECT_DOMAIN, host, &subject) || subject_read(SUBJECT_ADDRESS, host, &subject);
    return is_host ? intake_add(list, &subject, effect, reach) : LINE_BAD;
}

void intake_add_pattern(struct intake *list, struct intake_pattern pattern) {
    char text[HOST_BYTES_MAX + 2];
    struct writer writer = writer_of(text, sizeof text);
    struct filter_pattern kept = {.is_label_bound = pattern.is_label_bound,
                                  .is_important = pattern.is_important,
                                  .is_secret = list->entry.marking > list->reports->widest};
    if (pattern.text.bytes == 0 || pattern.text.bytes > HOST_BYTES_MAX) return;
    /* Without a star, it is all that ends in a label such as "com". */
    bool is_top = !pattern.is_open_before && !pattern.is_open_after && !scan_has(pattern.text, "*");
    if (pattern.is_open_before || is_top) writer_put_text(&writer, is_top ? "*." : "*");
    for (size_t i = 0; i < pattern.text.bytes; i++) {
        if (!isalnum(pattern.text.data[i]) && strchr("-_.*", pattern.text.data[i]) == NULL) return;
        writer_put_u8(&writer, (uint8_t)tolower(pattern.text.data[i]));
    }
    if (pattern.is_open_after) writer_put_text(&writer, "*");
    if (is_top && !pattern.is_label_bound) return;
    if (list->reports->listener != NULL) {
        list->reports->listener->pattern(list->reports->listener, writer_slice(&writer), pattern.is_label_bound);
        return;
    }
    intake_begin_filters(list);
    if (list->status == STATUS_OK) list->status = reports_keep(list->reports, writer_slice(&writer), &kept.text);
    if (list->status == STATUS_OK) filters_add_pattern(&list->filters, kept);
}

enum line_outcome intake_add_url(struct intake *list, bool is_secure, struct slice host, struct slice path,
                                 enum line_effect effect) {
    struct subject subject;
    if (!subject_read(SUBJECT_DOMAIN, host, &subject) && !subject_read(SUBJECT_ADDRESS, host, &subject))
        return LINE_BAD;
    size_t room = sizeof "https:///" + host.bytes + path.bytes;
    struct writer url = writer_of(malloc(room), room);
    CHECK(url.data != NULL);
    writer_put_text(&url, is_secure ? "https://" : "http://");
    writer_put(&url, host.data, host.bytes);
    writer_put_text(&url, "/");
    writer_put(&url, path.data, path.bytes);
    bool is_url = subject_read(SUBJECT_URL, writer_slice(&url), &subject);
    free(url.data);
    return is_url ? intake_add(list, &subject, effect, REACH_ITSELF) : LINE_BAD;
}

static enum line_outcome intake_add_text(struct intake *list, struct slice text, enum line_effect effect) {
    struct subject subject;
    struct address_range range;
    if (text.bytes == 0) return LINE_BAD;
    if (subject_of_indicator(text, &subject))
        return typed_is_file(&subject) ? LINE_BAD : intake_add(list, &subject, effect, REACH_ITSELF);
    if (range_read(text, &range)) return intake_add_range(list, range, effect);
    if (scan_prefix(&text, "*.") || scan_prefix(&text, "."))
        return intake_add_names(list, text, effect, REACH_AND_BELOW);
    if (scan_before(text, SCAN_BLANKS ",;|^$*").bytes < text.bytes) return LINE_BAD;
    struct slice host = scan_until(&text, "/");
    /* "192.0.2.0/33" is a bad network, not a URL without its scheme. */
    bool is_network = scan_only(text, SCAN_DIGITS "-./") && range_read(host, &range);
    return text.bytes == 0 || is_network ? LINE_BAD : intake_add_url(list, false, host, text, effect);
}

enum line_outcome intake_add_any(struct intake *list, struct slice text, struct meaning meaning) {
    enum marking marking = list->entry.marking;
    meaning_settle(&meaning, reports_meanings(list->reports), text);
    bool is_omitted = meaning.omission != OMISSION_NONE && !meaning.is_benign && !meaning.is_withdrawn;
    if (is_omitted && list->reports->listener == NULL) {
        list->reports->omitted.counts[meaning.omission]++;
        return LINE_OMITTED;
    }
    list->entry.marking = marking_stricter(marking, meaning.marking);
    enum line_outcome outcome = intake_add_text(list, text,
                                                meaning.is_benign      ? EFFECT_EXCEPT
                                                : meaning.is_withdrawn ? EFFECT_CANCEL
                                                                       : EFFECT_LIST);
    list->entry.marking = marking;
    return outcome;
}

enum line_outcome intake_add_at_path(struct intake *list, struct slice text, struct typed_place place,
                                     struct meaning meaning) {
    struct subject subject;
    if (place.path.bytes + place.port.bytes == 0 || !typed_guess(text, &subject))
        return intake_add_any(list, text, meaning);
    if (place.path.bytes == 0 || !typed_is_narrowed(&subject, place.path))
        return typed_is_one_port(&subject, place.port) ? LINE_NARROWER : intake_add_any(list, text, meaning);
    return typed_narrow(text, place, &subject) ? intake_add_any(list, subject_text(&subject), meaning) : LINE_BAD;
}

enum line_effect intake_effect_of(struct slice name) {
    while (name.bytes > 0)
        if (scan_is(scan_until(&name, "-_." SCAN_DIGITS),
                    "allow allowed allowlist allowlistv white whitelist whitelisted trusted exceptions"))
            return EFFECT_EXCEPT;
    return EFFECT_LIST;
}

/* Exceptions. */

static int intake_by_first(const void *a, const void *b) {
    const struct address_range *left = &((const struct intake_hole *)a)->range;
    const struct address_range *right = &((const struct intake_hole *)b)->range;
    return (left->first > right->first) - (left->first < right->first);
}

static bool intake_hole_cuts(const struct intake_hole *hole, struct address_range entry) {
    const struct address_range *range = &hole->range;
    bool is_wider = range->first <= entry.first && range->last >= entry.last &&
                    (range->first != entry.first || range->last != entry.last);
    return range->bits == entry.bits && !(hole->spares_narrower && is_wider);
}

/* If the entry overlaps holes, lists what remains of it and returns true. */
static bool intake_cut(struct intake *list, struct slice subject) {
    struct address_range whole;
    bool is_cut = false;
    if (!range_read(subject, &whole)) return false;
    struct address_range rest = whole;
    for (const struct intake_hole *at = list->holes; at < list->holes + list->holes_count; at++) {
        const struct address_range *hole = &at->range;
        if (hole->last < rest.first || hole->first > rest.last || !intake_hole_cuts(at, whole)) continue;
        if (hole->first > rest.first)
            (void)intake_add_range(list, (struct address_range){rest.first, hole->first - 1, rest.bits}, EFFECT_LIST);
        if (hole->last >= rest.last) return true;
        rest.first = hole->last + 1;
        is_cut = true;
    }
    if (is_cut) (void)intake_add_range(list, rest, EFFECT_LIST);
    return is_cut;
}

/* The pieces that are appended are not cut again: a hole that is wider than a piece may be narrower than its entry. */
static void intake_cut_holes(struct intake *list) {
    struct reports *reports = list->reports;
    uint32_t kept = 0, count = reports->count;
    array_sort(list->holes, list->holes_count, sizeof *list->holes, intake_by_first);
    for (uint32_t i = 0; i < reports->count && list->status == STATUS_OK; i++) {
        list->entry = reports_at(reports, i);
        if (i >= count || !intake_cut(list, reports_text(reports, list->entry.subject)))
            reports->entries[kept++] = reports->entries[i];
        else
            reports->cancelled++;
    }
    reports->count = kept;
}

static enum status intake_apply_rules(struct intake *list, struct blame *ret_blame) {
    struct report exception = list->entry;
    if (exception.marking > list->reports->widest) exception.marking = list->reports->widest;
    if (list->holes_count > INTAKE_HOLES_MAX)
        return blame_line(ret_blame, 0, STATUS_TOO_MANY, "more than %d exceptions for addresses", INTAKE_HOLES_MAX);
    if (list->has_filters && filters_apply(&list->filters, &exception) != STATUS_OK)
        return blame_line(ret_blame, 0, STATUS_TOO_MANY, "too many exceptions for so many entries; split the file");
    list->has_filters = false;
    if (list->holes_count > 0) intake_cut_holes(list);
    return STATUS_OK;
}

/* A marking below the last entry is the whole file's. */
static void intake_apply_footer(struct intake *list) {
    struct reports *reports = list->reports;
    uint32_t kept = 0;
    for (uint32_t i = 0; i < reports->count; i++) {
        enum marking marking = marking_stricter((enum marking)reports->entries[i].marking, list->footer);
        reports->entries[i].marking = (uint8_t)marking;
        if (marking > reports->widest)
            reports->kept_back[marking]++;
        else
            reports->entries[kept++] = reports->entries[i];
    }
    reports->count = kept;
}

enum status intake_end(struct intake *list, enum status status, struct blame *blame) {
    const uint32_t *lines = list->lines;
    list->is_allowing = false;
    list->footer = marking_stricter(list->footer, list->whole);
    if (list->footer > MARKING_GREEN) intake_apply_footer(list);
    if (status == STATUS_OK && list->status == STATUS_OK) status = intake_apply_rules(list, blame);
    filters_free(&list->filters);
    free(list->holes);
    if (!list->reports->keeps_entries) reports_unfold(list->reports);
    TRY(status);
    if (list->status != STATUS_OK)
        return blame_line(blame, list->entry.line, list->status, "too many entries; split the file");
    list->reports->exceptions = lines[LINE_EXCEPTION];
    list->reports->narrower += lines[LINE_NARROWER];
    TRY(reports_judge_bad(list->reports,
                          lines[LINE_LISTED] + lines[LINE_EXCEPTION] + lines[LINE_NARROWER] + lines[LINE_OMITTED],
                          blame));
    bool is_all_narrower = list->reports->narrower == lines[LINE_NARROWER] + lines[LINE_LISTED];
    if (!is_all_narrower || lines[LINE_OMITTED] > 0 || list->reports->count > 0) return STATUS_OK;
    return blame_line(blame, 0, STATUS_NOT_FOUND, "the list is empty%s",
                      list->reports->narrower > 0 ? ": none of its rules blocks a whole address, domain or URL" : "");
}
