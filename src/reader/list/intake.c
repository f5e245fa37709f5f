/* The entries and exceptions of a block list (reader/list/intake.h). */
#include "reader/list/intake.h"

#include <stdlib.h>

#include "base/check.h"
#include "reader/field/typed.h"
#include "subject/host.h"
#include "wire/field.h"

/* Each exception of addresses is compared with every listed address. Real lists have a handful. */
enum { INTAKE_HOLES_MAX = 1024 };

void intake_begin(struct intake *ret_list, struct reports *reports) {
    *ret_list = (struct intake){.reports = reports,
                                .entry = {.kind = REPORT_PUBLISHED, .confidence = CONFIDENCE_FULL, .count = 1},
                                .exceptions = json_object()};
    reports->is_list = true;
    MUST(reports_keep(reports, slice_of_text(REPORT_NO_SOURCE), &ret_list->entry.source));
    MUST(reports_keep(reports, slice_of_text(REPORT_LISTED), &ret_list->entry.id));
}

void intake_count(struct intake *list, enum line_outcome outcome, struct slice line) {
    list->lines[outcome]++;
    if (outcome == LINE_BAD) reports_note_bad(list->reports, list->entry.line, line);
}

/* Adding. */

static enum line_outcome intake_add(struct intake *list, const struct subject *subject, enum line_effect effect) {
    struct report *entry = &list->entry;
    if (list->status != STATUS_OK || !field_text_valid(subject_text(subject), SUBJECT_BYTES_MAX)) return LINE_BAD;
    list->has_allowed_some |= list->is_allowing;
    if (effect != EFFECT_LIST || list->is_allowing) {
        if (json_object_size(list->exceptions) == REPORTS_MAX) list->status = STATUS_TOO_MANY;
        if (!json_is_true(json_object_get(list->exceptions, subject->text)))
            MUST(json_object_set_new(list->exceptions, subject->text, json_boolean(effect == EFFECT_EXCEPT_BELOW)));
        return LINE_EXCEPTION;
    }
    struct meaning comment = list->comment;
    meaning_settle(&comment, reports_meanings(list->reports), subject_text(subject));
    if (meaning_excepts(comment)) {
        list->reports->omitted.counts[OMISSION_REMARK]++;
        return LINE_OMITTED;
    }
    list->is_marked_last = false;
    if (entry->marking > list->reports->widest) {
        list->reports->kept_back[entry->marking]++;
        return LINE_LISTED;
    }
    list->status = reports_keep(list->reports, subject_text(subject), &entry->subject);
    entry->about = entry->subject;
    if (list->status == STATUS_OK) list->status = reports_add(list->reports, entry);
    return LINE_LISTED;
}

static enum line_outcome intake_add_range(struct intake *list, struct address_range range, enum line_effect effect) {
    struct subject subject;
    enum line_outcome outcome = LINE_BAD;
    while (range_next(&range, &subject)) outcome = intake_add(list, &subject, effect);
    return outcome;
}

enum line_outcome intake_add_addresses(struct intake *list, struct slice text, enum line_effect effect) {
    struct address_range range;
    return range_read(text, &range) ? intake_add_range(list, range, effect) : LINE_BAD;
}

enum line_outcome intake_add_host(struct intake *list, struct slice text, enum line_effect effect) {
    struct subject subject;
    bool is_host = subject_read(SUBJECT_DOMAIN, text, &subject) || subject_read(SUBJECT_ADDRESS, text, &subject);
    return is_host ? intake_add(list, &subject, effect) : LINE_BAD;
}

enum line_outcome intake_add_url(struct intake *list, struct slice host, struct slice path, enum line_effect effect) {
    struct subject subject;
    if (!subject_read(SUBJECT_DOMAIN, host, &subject) && !subject_read(SUBJECT_ADDRESS, host, &subject))
        return LINE_BAD;
    size_t room = sizeof "http:///" + host.bytes + path.bytes;
    struct writer url = writer_of(malloc(room), room);
    CHECK(url.data != NULL);
    writer_put_text(&url, "http://");
    writer_put(&url, host.data, host.bytes);
    writer_put_text(&url, "/");
    writer_put(&url, path.data, path.bytes);
    bool is_url = subject_read(SUBJECT_URL, writer_slice(&url), &subject);
    free(url.data);
    return is_url ? intake_add(list, &subject, effect) : LINE_BAD;
}

static enum line_outcome intake_add_text(struct intake *list, struct slice text, enum line_effect effect) {
    struct subject subject;
    struct address_range range;
    if (text.bytes == 0) return LINE_BAD;
    if (subject_of_indicator(text, &subject))
        return typed_is_file(&subject) ? LINE_BAD : intake_add(list, &subject, effect);
    if (range_read(text, &range)) return intake_add_range(list, range, effect);
    if (scan_prefix(&text, "*.") || scan_prefix(&text, ".")) return intake_add_host(list, text, effect);
    if (scan_before(text, SCAN_BLANKS ",;|^$*").bytes < text.bytes) return LINE_BAD;
    struct slice host = scan_until(&text, "/");
    /* "192.0.2.0/33" is a bad network, not a URL without its scheme. */
    bool is_network = scan_begins(text, SCAN_DIGITS "-") && range_read(host, &range);
    return text.bytes == 0 || is_network ? LINE_BAD : intake_add_url(list, host, text, effect);
}

enum line_outcome intake_add_any(struct intake *list, struct slice text, struct meaning meaning) {
    enum marking marking = list->entry.marking;
    meaning_settle(&meaning, reports_meanings(list->reports), text);
    if (meaning.omission != OMISSION_NONE && !meaning.is_benign && !meaning.is_withdrawn) {
        list->reports->omitted.counts[meaning.omission]++;
        return LINE_OMITTED;
    }
    list->entry.marking = marking_stricter(marking, meaning.marking);
    enum line_outcome outcome =
        intake_add_text(list, text, meaning.is_benign || meaning.is_withdrawn ? EFFECT_EXCEPT : EFFECT_LIST);
    list->entry.marking = marking;
    return outcome;
}

enum line_effect intake_effect_of(struct slice name) {
    while (name.bytes > 0)
        if (scan_is(scan_until(&name, "-_." SCAN_DIGITS),
                    "allow allowed allowlist allowlistv white whitelist whitelisted trusted exceptions"))
            return EFFECT_EXCEPT;
    return EFFECT_LIST;
}

/* Exceptions. */

static bool intake_is_excepted(const struct intake *list, struct slice subject) {
    char text[SUBJECT_BYTES_MAX + 1] = "";
    char host[HOST_BYTES_MAX + 1];
    memcpy(text, subject.data, subject.bytes);
    if (json_object_get(list->exceptions, text) != NULL) return true;
    for (const char *dot = strchr(text, '.'); dot != NULL; dot = strchr(dot + 1, '.'))
        if (json_is_true(json_object_get(list->exceptions, dot + 1))) return host_domain(subject, host);
    return false;
}

struct intake_holes {
    struct address_range list[INTAKE_HOLES_MAX]; /* by their first address */
    size_t count;
};

static int intake_by_first(const void *a, const void *b) {
    const struct address_range *left = a;
    const struct address_range *right = b;
    return (left->first > right->first) - (left->first < right->first);
}

static bool intake_find_holes(const struct intake *list, struct intake_holes *ret_holes) {
    struct address_range range;
    ret_holes->count = 0;
    for (void *at = json_object_iter(list->exceptions); at != NULL;
         at = json_object_iter_next(list->exceptions, at)) {
        if (!range_read(slice_of_text(json_object_iter_key(at)), &range)) continue;
        if (ret_holes->count == INTAKE_HOLES_MAX) return false;
        ret_holes->list[ret_holes->count++] = range;
    }
    qsort(ret_holes->list, ret_holes->count, sizeof range, intake_by_first);
    return true;
}

/* If the entry overlaps holes, lists what remains of it and returns true. */
static bool intake_cut(struct intake *list, const struct intake_holes *holes, struct slice subject) {
    struct address_range rest;
    bool is_cut = false;
    if (holes->count == 0 || !range_read(subject, &rest)) return false;
    for (const struct address_range *hole = holes->list; hole < holes->list + holes->count; hole++) {
        if (hole->bits != rest.bits || hole->last < rest.first || hole->first > rest.last) continue;
        if (hole->first > rest.first)
            (void)intake_add_range(list, (struct address_range){rest.first, hole->first - 1, rest.bits}, EFFECT_LIST);
        if (hole->last >= rest.last) return true;
        rest.first = hole->last + 1;
        is_cut = true;
    }
    if (is_cut) (void)intake_add_range(list, rest, EFFECT_LIST);
    return is_cut;
}

static enum status intake_apply_exceptions(struct intake *list, struct blame *ret_blame) {
    struct reports *reports = list->reports;
    struct intake_holes holes;
    uint32_t kept = 0;
    if (!intake_find_holes(list, &holes))
        return blame_line(ret_blame, 0, STATUS_TOO_MANY, "more than %d exceptions for addresses", INTAKE_HOLES_MAX);
    for (uint32_t i = 0; i < reports->count && list->status == STATUS_OK; i++) {
        list->entry = reports->list[i];
        struct slice subject = reports_text(reports, list->entry.subject);
        if (!intake_is_excepted(list, subject) && !intake_cut(list, &holes, subject))
            reports->list[kept++] = list->entry;
        else
            reports->merged++;
    }
    reports->count = kept;
    return STATUS_OK;
}

/* A marking below the last entry is the whole file's. */
static void intake_apply_footer(struct intake *list) {
    struct reports *reports = list->reports;
    uint32_t kept = 0;
    for (uint32_t i = 0; i < reports->count; i++) {
        enum marking marking = reports->list[i].marking =
            marking_stricter(reports->list[i].marking, list->entry.marking);
        if (marking > reports->widest)
            reports->kept_back[marking]++;
        else
            reports->list[kept++] = reports->list[i];
    }
    reports->count = kept;
}

enum status intake_end(struct intake *list, enum status status, struct blame *blame) {
    const uint32_t *lines = list->lines;
    list->is_allowing = false;
    if (list->is_marked_last) intake_apply_footer(list);
    if (status == STATUS_OK && json_object_size(list->exceptions) > 0) status = intake_apply_exceptions(list, blame);
    json_decref(list->exceptions);
    TRY(status);
    if (list->status != STATUS_OK)
        return blame_line(blame, list->entry.line, list->status, "too many entries; split the file");
    list->reports->exceptions = lines[LINE_EXCEPTION];
    list->reports->narrower = lines[LINE_NARROWER];
    TRY(reports_judge_bad(list->reports,
                          lines[LINE_LISTED] + lines[LINE_EXCEPTION] + lines[LINE_NARROWER] + lines[LINE_OMITTED],
                          blame));
    if (lines[LINE_LISTED] + lines[LINE_OMITTED] > 0 || list->reports->count > 0) return STATUS_OK;
    return blame_line(blame, 0, STATUS_NOT_FOUND, "the list is empty%s",
                      lines[LINE_NARROWER] > 0 ? ": none of its rules blocks a whole address, domain or URL" : "");
}
