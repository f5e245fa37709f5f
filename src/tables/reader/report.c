/* Reports (reader/report.h). */
#include "reader/report.h"

#include <stdio.h>
#include <stdlib.h>

#include "base/check.h"
#include "base/num.h"
#include "subject/subject.h"

static const struct {
    const char *name;
    enum report_channel channel;
} kinds[REPORT_KINDS_COUNT] = {
#define REPORT_ROW(code, name, channel) {name, channel},
    REPORT_KINDS(REPORT_ROW)
#undef REPORT_ROW
};

const char *report_kind_name(enum report_kind kind) { return kinds[kind].name; }
enum report_channel report_kind_channel(enum report_kind kind) { return kinds[kind].channel; }

enum status report_kind_find(struct slice name, enum report_kind *ret_kind) {
    for (unsigned i = 0; i < REPORT_KINDS_COUNT; i++) {
        if (!slice_equal(name, slice_of_text(kinds[i].name))) continue;
        *ret_kind = (enum report_kind)i;
        return STATUS_OK;
    }
    return STATUS_NOT_FOUND;
}

void table_notes_add(struct table_notes *notes, struct column column, enum column_role role) {
    char name[NAMES_ONE_BYTES + 1];
    size_t used = strlen(notes->columns);
    struct names cut = {""};
    if (names_add(&cut, column.name))
        (void)snprintf(name, sizeof name, "%.*s", NAMES_ONE_BYTES, cut.text);
    else
        (void)snprintf(name, sizeof name, "column %u", column.number);
    if (role == COLUMN_REMARK || role == COLUMN_IGNORE)
        (void)names_add(&notes->further, slice_of_text(name));
    else if (used + 2 * sizeof name < sizeof notes->columns)
        (void)snprintf(notes->columns + used, sizeof notes->columns - used,
                       strcmp(name, column_role_name(role)) == 0 ? "%s%s" : "%s%s (%s)", used > 0 ? ", " : "",
                       column_role_name(role), name);
}

void reports_free(struct reports *reports) {
    free(reports->list);
    free(reports->entries);
    free(reports->subjects);
    free(reports->text);
    *reports = (struct reports){0};
}

/* Makes room for one more element. Running out of memory aborts, as everywhere above floor 5. */
static void *reports_grow_list(void *list, uint32_t count, uint32_t *capacity, size_t size) {
    if (count < *capacity) return list;
    *capacity = 2 * *capacity + 64;
    list = realloc(list, *capacity * size);
    CHECK(list != NULL);
    return list;
}

enum status reports_keep(struct reports *reports, struct slice text, struct report_text *ret_text) {
    if (text.bytes > REPORTS_TEXT_BYTES_MAX - reports->text_bytes) return STATUS_TOO_LARGE;
    if (reports->text == NULL || text.bytes > reports->text_capacity - reports->text_bytes) {
        reports->text_capacity = 2 * (reports->text_bytes + (uint32_t)text.bytes) + 4096;
        reports->text = realloc(reports->text, reports->text_capacity);
        CHECK(reports->text != NULL);
    }
    if (text.bytes > 0) memcpy(reports->text + reports->text_bytes, text.data, text.bytes);
    *ret_text = (struct report_text){reports->text_bytes, (uint32_t)text.bytes};
    reports->text_bytes += (uint32_t)text.bytes;
    return STATUS_OK;
}

enum status reports_add(struct reports *reports, const struct report *report) {
    if (reports->count == REPORTS_MAX) return STATUS_TOO_MANY;
    reports->list = reports_grow_list(reports->list, reports->count, &reports->capacity, sizeof *reports->list);
    reports->list[reports->count++] = *report;
    return STATUS_OK;
}

enum status reports_add_entry(struct reports *reports, const struct report *report) {
    if (reports->count == REPORTS_MAX) return STATUS_TOO_MANY;
    reports->entries =
        reports_grow_list(reports->entries, reports->count, &reports->capacity, sizeof *reports->entries);
    reports->entries[reports->count++] = report_entry_of(report);
    return STATUS_OK;
}

void reports_unfold(struct reports *reports) {
    if (reports->entries == NULL) return;
    CHECK(reports->list == NULL);
    reports->list = reallocarray(NULL, reports->capacity, sizeof *reports->list);
    CHECK(reports->list != NULL);
    for (uint32_t i = 0; i < reports->count; i++) reports->list[i] = reports_at(reports, i);
    free(reports->entries);
    reports->entries = NULL;
}

enum status reports_add_subject(struct reports *reports, const struct report_subject *subject) {
    if (reports->subjects_count == REPORTS_MAX) return STATUS_TOO_MANY;
    reports->subjects = reports_grow_list(reports->subjects, reports->subjects_count, &reports->subjects_capacity,
                                          sizeof *reports->subjects);
    reports->subjects[reports->subjects_count++] = *subject;
    return STATUS_OK;
}

/* A time in the future, as of a source whose clock is wrong, says nothing. */
uint64_t reports_end_us(const struct reports *reports, const struct report *report) {
    uint64_t end_us = report->until_us > 0 ? report->until_us : REPORT_ENDLESS;
    bool has_span = reports->span_us > 0 && report->at_us > 0 && report->at_us <= reports->now_us;
    return has_span ? num_min_u64(end_us, report->at_us + reports->span_us) : end_us;
}

enum status reports_tolerate(struct reports *reports, enum status status, const struct blame *blame) {
    if (status == STATUS_OK || !reports->is_page) return status;
    if (reports->invalid++ == 0) reports->first_invalid = *blame;
    return STATUS_OK;
}

void reports_note_bad(struct reports *reports, uint64_t line, struct slice text) {
    enum { SHOWN_BYTES = 60 };
    if (reports->bad < REPORTS_BAD_NAMED)
        (void)blame_line(&reports->bad_lines[reports->bad], line, STATUS_BAD_VALUE,
                         "\"%.*s\" is not an indicator, or a rule that blocks one",
                         (int)num_min_size(text.bytes, SHOWN_BYTES), (const char *)text.data);
    reports->bad++;
}

enum status reports_judge_bad(const struct reports *reports, uint32_t good, struct blame *ret_blame) {
    if (reports->bad == 0 || reports->bad < good) return STATUS_OK;
    return blame_line(
        ret_blame, reports->bad_lines[0].line, STATUS_MISSING,
        "%s; with %u of %u lines like that, this is a file of an unknown kind: neither a list nor a table with a subject column",
        reports->bad_lines[0].text, reports->bad, reports->bad + good);
}

/* Order. */

static int compare_texts(const struct reports *reports, struct report_text a, struct report_text b) {
    int order = memcmp(reports->text + a.at, reports->text + b.at, num_min_u64(a.bytes, b.bytes));
    return order != 0 ? order : (a.bytes > b.bytes) - (a.bytes < b.bytes);
}

static int compare_numbers(uint64_t a, uint64_t b) { return (a > b) - (a < b); }

/* By id and subject, newest version first. */
static int by_id(const void *a, const void *b, void *context) {
    const struct report *first = a;
    const struct report *second = b;
    int order = compare_texts(context, first->id, second->id);
    if (order == 0) order = compare_texts(context, first->about, second->about);
    return order != 0 ? order : compare_numbers(second->version_us, first->version_us);
}

static int by_group(const struct reports *reports, const struct report *first, const struct report *second) {
    int order = compare_texts(reports, first->subject, second->subject);
    if (order == 0) order = compare_texts(reports, first->source, second->source);
    return order != 0 ? order : (first->kind > second->kind) - (first->kind < second->kind);
}

static int by_time(const void *a, const void *b, void *context) {
    const struct report *first = a;
    const struct report *second = b;
    int order = by_group(context, first, second);
    if (order == 0) order = compare_numbers(first->at_us, second->at_us);
    return order != 0 ? order : compare_texts(context, first->id, second->id);
}

static bool same_content(const struct reports *reports, const struct report *a, const struct report *b) {
    return a->kind == b->kind && a->count == b->count && a->at_us == b->at_us && a->confidence == b->confidence &&
           a->is_withdrawn == b->is_withdrawn && compare_texts(reports, a->source, b->source) == 0;
}

static enum status drop_repetitions(struct reports *reports, uint64_t *ret_line) {
    static const struct blame conflict = {.text = "two objects have the same id and version but differ"};
    uint32_t kept = 0;
    for (uint32_t i = 0; i < reports->count; i++) {
        const struct report *report = &reports->list[i];
        const struct report *last = kept > 0 ? &reports->list[kept - 1] : NULL;
        bool is_same = kept > 0 && compare_texts(reports, last->id, report->id) == 0 &&
                       compare_texts(reports, last->about, report->about) == 0;
        if (!is_same) {
            reports->list[kept++] = *report;
        } else if (last->version_us == report->version_us && !same_content(reports, last, report)) {
            *ret_line = report->line;
            TRY(reports_tolerate(reports, STATUS_CONFLICT, &conflict));
        } else {
            if (last->version_us == report->version_us && report->reach == REACH_AND_BELOW)
                reports->list[kept - 1].reach = REACH_AND_BELOW;
            reports->merged++;
        }
    }
    reports->count = kept;
    return STATUS_OK;
}

/* A new version of an object may be about other things, or fewer. Its reports are adjacent. */
static void drop_superseded(struct reports *reports) {
    uint32_t kept = 0;
    for (uint32_t from = 0, to = 0; from < reports->count;) {
        struct report_text object = reports->list[from].object;
        uint64_t newest_us = 0;
        for (; to < reports->count && compare_texts(reports, reports->list[to].object, object) == 0; to++)
            newest_us = num_max_u64(newest_us, reports->list[to].version_us);
        for (; from < to; from++) {
            bool is_old = object.bytes > 0 && reports->list[from].version_us < newest_us;
            reports->superseded += is_old;
            if (!is_old) reports->list[kept++] = reports->list[from];
        }
    }
    reports->count = kept;
}

/* 2^20 counts of less than 2^30 stay below 2^50. */
static void count_before(struct reports *reports) {
    for (uint32_t i = 0; i < reports->count; i++) {
        struct report *report = &reports->list[i];
        const struct report *last = i > 0 ? &reports->list[i - 1] : NULL;
        bool goes_on = i > 0 && by_group(reports, last, report) == 0;
        report->before = goes_on ? last->before + (last->is_withdrawn ? 0 : last->count) : 0;
    }
}

/* Subjects. */

static int by_version(const void *a, const void *b, void *context) {
    const struct report_subject *first = a;
    const struct report_subject *second = b;
    int order = compare_texts(context, first->id, second->id);
    if (order == 0) order = compare_numbers(second->version_us, first->version_us);
    if (order == 0) order = compare_numbers(second->traits.marking, first->traits.marking);
    return order != 0 ? order : compare_texts(context, first->subject, second->subject);
}

/* One row an id. */
static void order_subjects(struct reports *reports) {
    uint32_t kept = 0;
    if (reports->subjects_count == 0) return;
    qsort_r(reports->subjects, reports->subjects_count, sizeof *reports->subjects, by_version, reports);
    for (uint32_t i = 0; i < reports->subjects_count; i++) {
        bool is_same =
            kept > 0 && compare_texts(reports, reports->subjects[kept - 1].id, reports->subjects[i].id) == 0;
        if (!is_same) reports->subjects[kept++] = reports->subjects[i];
    }
    reports->subjects_count = kept;
}

struct reports_key {
    const struct reports *reports;
    struct slice text;
};

static int reports_compare_key(const struct reports_key *key, struct report_text text) {
    int order = memcmp(key->text.data, key->reports->text + text.at, num_min_size(key->text.bytes, text.bytes));
    return order != 0 ? order : compare_numbers(key->text.bytes, text.bytes);
}

static int reports_key_to_id(const void *key, const void *row) {
    return reports_compare_key(key, ((const struct report_subject *)row)->id);
}

static int reports_key_to_subject(const void *key, const void *row) {
    return reports_compare_key(key, ((const struct report *)row)->subject);
}

const struct report_subject *reports_find_subject(const struct reports *reports, struct slice id) {
    const struct reports_key key = {reports, id};
    if (reports->subjects_count == 0) return NULL;
    return bsearch(&key, reports->subjects, reports->subjects_count, sizeof *reports->subjects, reports_key_to_id);
}

bool reports_mention(const struct reports *reports, struct slice subject) {
    const struct reports_key key = {reports, subject};
    return reports->count > 0 &&
           bsearch(&key, reports->list, reports->count, sizeof *reports->list, reports_key_to_subject) != NULL;
}

/* An opinion refers to an object's claim (STIX 2.1, 4.15), so agreeing that something is benign is evidence for
 * benign, and a sighting of it is no evidence. Returns false in that case. */
static bool turn_round(struct report *report) {
    static const enum report_kind opposite[REPORT_KINDS_COUNT] = {
        [REPORT_STRONGLY_DISAGREE] = REPORT_STRONGLY_AGREE,
        [REPORT_DISAGREE] = REPORT_AGREE,
        [REPORT_NEUTRAL] = REPORT_NEUTRAL,
        [REPORT_AGREE] = REPORT_DISAGREE,
        [REPORT_STRONGLY_AGREE] = REPORT_STRONGLY_DISAGREE,
    };
    if (report_kind_channel(report->kind) == CHANNEL_SIGHTING) return false;
    if (report_kind_channel(report->kind) == CHANNEL_OPINION) report->kind = opposite[report->kind];
    return true;
}

/* Resolves an id to a subject from this file or an earlier one; otherwise the id itself is the subject. A dated
 * description overrules what the report itself says about the subject. */
static enum status reports_resolve_subject(struct reports *reports, struct report *report,
                                           struct report_traits *ret_traits) {
    char subject[SUBJECT_BYTES_MAX + 1];
    struct slice about = reports_text(reports, report->about);
    const struct report_subject *found = reports_find_subject(reports, about);
    bool is_named = report->subject.bytes > 0;
    *ret_traits = found != NULL ? found->traits : (struct report_traits){0};
    if (found != NULL && (!is_named || found->version_us > 0)) report->subject = found->subject;
    if (found != NULL || (is_named && report->object.bytes == 0)) return STATUS_OK;
    bool is_known =
        reports->explain != NULL && reports->explain(reports->explain_context, about, subject, ret_traits);
    if (is_named) return STATUS_OK;
    report->subject = report->about;
    report->is_unexplained = !is_known;
    return is_known ? reports_keep(reports, slice_of_text(subject), &report->subject) : STATUS_OK;
}

/* Passes the end of each publication on to the reports about it. */
static void reports_pass_on_ends(struct reports *reports) {
    for (uint32_t i = 0; i < reports->count; i++) {
        const struct report *report = &reports->list[i];
        if (report->until_us == 0) continue;
        const struct report_subject *found = reports_find_subject(reports, reports_text(reports, report->about));
        if (found != NULL) reports->subjects[found - reports->subjects].traits.until_us = report->until_us;
    }
}

static bool reports_has_passed(const struct reports *reports, uint64_t until_us) {
    return until_us > 0 && reports->now_us > until_us;
}

static void report_void(struct report *report, uint32_t *count) {
    *count += report_is_counted(report);
    report->is_void = report->is_withdrawn = true;
}

static bool report_falls(const struct reports *reports, const struct report *report, struct report_traits traits) {
    if (traits.fate == FATE_VANISHED) return true;
    return report_kind_leans(report->kind) &&
           (traits.fate == FATE_WITHDRAWN || reports_has_passed(reports, traits.until_us));
}

static enum status find_subjects(struct reports *reports) {
    for (uint32_t i = 0; i < reports->count; i++) {
        struct report *report = &reports->list[i];
        struct report_traits traits;
        TRY(reports_resolve_subject(reports, report, &traits));
        report->marking = marking_stricter(report->marking, traits.marking);
        if (report->until_us == REPORT_ENDED || reports_has_passed(reports, report->until_us))
            report_void(report, &reports->expired);
        else if (report->kind != REPORT_REVOKED && reports_end_us(reports, report) <= reports->now_us)
            report_void(report, &reports->outdated);
        else if (report_falls(reports, report, traits) || (traits.is_benign && !turn_round(report)))
            report_void(report, &reports->ignored);
    }
    return STATUS_OK;
}

static void drop_void(struct reports *reports) {
    uint32_t kept = 0;
    for (uint32_t i = 0; i < reports->count; i++)
        if (!reports->list[i].is_void) reports->list[kept++] = reports->list[i];
    reports->count = kept;
}

static void drop_marked(struct reports *reports) {
    uint32_t kept = 0;
    for (uint32_t i = 0; i < reports->count; i++) {
        struct report *report = &reports->list[i];
        if (report->marking > reports->widest) {
            reports->kept_back[report->marking] += report_is_counted(report);
            if (reports->withhold == NULL || !reports->withhold(reports->explain_context, reports, report)) continue;
        }
        reports->list[kept++] = *report;
    }
    reports->count = kept;
}

/* Finds the end of the reports on the subject at `from`, and whether any is an individual sighting. */
static uint32_t end_of_subject(const struct reports *reports, uint32_t from, bool *ret_has_single) {
    uint32_t to = from;
    *ret_has_single = false;
    for (; to < reports->count; to++) {
        const struct report *report = &reports->list[to];
        if (compare_texts(reports, report->subject, reports->list[from].subject) != 0) break;
        *ret_has_single |= report->kind == REPORT_SEEN && !report->is_summary && !report->is_withdrawn;
    }
    return to;
}

static void void_summaries(struct reports *reports) {
    for (uint32_t from = 0; from < reports->count;) {
        bool has_single;
        uint32_t to = end_of_subject(reports, from, &has_single);
        for (; from < to; from++)
            if (reports->list[from].is_summary && has_single) report_void(&reports->list[from], &reports->ignored);
    }
}

static void reports_sort_by(struct reports *reports, int (*compare)(const void *a, const void *b, void *context)) {
    if (reports->count > 0) qsort_r(reports->list, reports->count, sizeof *reports->list, compare, reports);
}

enum status reports_order(struct reports *reports, uint64_t *ret_line) {
    CHECK(reports->entries == NULL);
    order_subjects(reports);
    reports_sort_by(reports, by_id);
    TRY(drop_repetitions(reports, ret_line));
    drop_superseded(reports);
    reports_pass_on_ends(reports);
    if (reports->recall != NULL) TRY(reports->recall(reports->explain_context, reports));
    TRY(find_subjects(reports));
    drop_marked(reports);
    reports_sort_by(reports, by_time);
    void_summaries(reports);
    if (!reports->keeps_void) drop_void(reports);
    count_before(reports);
    return STATUS_OK;
}
