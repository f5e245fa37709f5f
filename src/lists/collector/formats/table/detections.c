#include "formats/table/detections.h"

#include <inttypes.h>
#include <stdlib.h>

#include "base/check.h"
#include "codec/utf8.h"
#include "formats/echo.h"
#include "reader/field/typed.h"
#include "text/plain.h"
#include "text/scan.h"

static void detections_put_clean(struct text *sightings, struct slice text) {
    size_t at = sightings->bytes;
    text_put(sightings, text.data, text.bytes);
    for (; at < sightings->bytes; at++)
        if ((uint8_t)sightings->data[at] < ' ') sightings->data[at] = '\x7f';
}

static void detections_put_bad(const struct detections *log, const char *why, struct text *sightings) {
    text_format(sightings, "\tline %" PRIu64 ": ", log->line);
    detections_put_clean(sightings, slice_of_text(why));
    text_put_text(sightings, "\n");
}

void detections_skip(struct detections *log, const char *why, struct text *sightings) {
    log->line++;
    detections_put_bad(log, why, sightings);
}

/* Events. */

/* The value of a column with one of these names, or empty. */
static struct slice detections_field(struct detector_event row, const char *names) {
    for (uint32_t i = 0; i < row.count; i++)
        if (scan_is(row.columns[i].name, names)) return scan_trim(row.values[i]);
    return slice_of_text("");
}

static bool detections_read_time(struct slice text, struct moment_style style, uint64_t *ret_us) {
    style.doubts_midnight = true;
    return moment_in_style(text, style, ret_us) == STATUS_OK && *ret_us > 0;
}

/* An old log must not pass for new, so the usual names are taken unasked. False if it has a time that can't be read. */
static bool detections_find_time(const struct guide *guide, struct detector_event row, uint64_t *ret_us) {
    const struct moment_style style = guide_times(guide);
    bool is_named = guide_assigns(guide, COLUMN_TIME);
    for (uint32_t i = 0; i < row.count; i++) {
        enum column_role role = COLUMN_REMARK;
        bool is_usual = !guide_role(guide, row.columns[i], &role) && !is_named &&
                        scan_is(row.columns[i].name, "timestamp @timestamp time observed_at");
        if (is_usual || role == COLUMN_TIME) return detections_read_time(scan_trim(row.values[i]), style, ret_us);
    }
    struct slice utc = detections_field(row, "utc_time");
    struct slice other = utc.bytes > 0 ? utc : detections_field(row, "ts reportdate report_date");
    if (is_named || other.bytes == 0) return !is_named;
    return detections_read_time(
        other, utc.bytes > 0 ? (struct moment_style){.order = style.order, .midnight = style.midnight} : style,
        ret_us);
}

/* Suricata logs every flow and query with its addresses. */
static bool detections_is_traffic(struct detector_event row) {
    struct slice type = detections_field(row, "event_type");
    return type.bytes > 0 && !scan_is(type, "alert") && detections_field(row, "flow_id").bytes > 0;
}

/* CrowdSec also lists what its vendor, a subscription or an import has decided, and what it only simulates. */
static bool detections_is_hearsay(struct detector_event row) {
    return detections_field(row, "alert_id").bytes > 0 && detections_field(row, "simulated").bytes > 0 &&
           (!scan_is(detections_field(row, "source"), "crowdsec") ||
            !scan_is(detections_field(row, "simulated"), "false"));
}

static void detections_take_event(struct detections *log, struct detector_event row, struct slice subject,
                                  struct text *sightings) {
    uint64_t time_us = 0;
    bool is_chosen = guide_chooses(log->guide, row.columns, row.values, row.count) && !detections_is_traffic(row) &&
                     !detections_is_hearsay(row);
    *(is_chosen ? &log->chosen : &log->passed) += 1;
    if (!is_chosen) return;
    if (scan_trim(subject).bytes == 0 || scan_begins(scan_trim(subject), "#")) {
        detections_put_bad(log, "it has no subject where --column says", sightings);
    } else if (tokens_is_mended(subject)) {
        detections_put_bad(log, "its subject has bytes that are no text", sightings);
    } else if (!detections_find_time(log->guide, row, &time_us)) {
        detections_put_bad(
            log,
            log->detector != NULL
                ? "its time can't be read, or is ambiguous; see --dates and --midnight"
                : "its time is missing, can't be read or is ambiguous; see --column time=NAME, --dates and --midnight",
            sightings);
    } else {
        struct subject typed;
        const uint8_t *remark = memmem(subject.data, subject.bytes, " #", 2);
        if (remark != NULL) subject.bytes = (size_t)(remark - subject.data); /* or it would take in the time */
        bool is_typed =
            scan_has(subject, ":") && !plain_has_controls(subject) && typed_guess(scan_trim(subject), &typed);
        detections_put_clean(sightings, is_typed ? subject_text(&typed) : scan_trim(subject));
        if (time_us > 0) text_format(sightings, "\t%" PRIu64, time_us / 1000000);
        text_put_text(sightings, "\n");
    }
}

static struct slice detections_value(struct detector_event row, struct slice name) {
    for (uint32_t i = 0; i < row.count; i++)
        if (column_is(row.columns[i], name)) return row.values[i];
    return slice_of_text("");
}

/* Detectors by name. */

static void detections_judge(struct detections *log, struct detector_event row, struct text *sightings) {
    struct detector_verdict verdict = log->detector->judge(row, log->guide, log->home);
    if (verdict.fault != NULL)
        detections_put_bad(log, verdict.fault, sightings);
    else if (verdict.attacker.bytes > 0)
        detections_take_event(log, row, verdict.attacker, sightings);
    else
        log->passed++;
}

static enum status detections_refuse_log(const struct detections *log, struct blame *ret_blame) {
    return blame_line(ret_blame, log->line, STATUS_MISSING, "--from %s takes %s, and this is something else",
                      log->detector->name, log->detector->input);
}

/* Every event has the detector's first two fields. A log that is cut off may begin in the middle of a line. */
static enum status detections_take_known(struct detections *log, struct slice line, struct text *sightings,
                                         struct blame *ret_blame) {
    if (log->fields == NULL) log->fields = malloc(sizeof *log->fields);
    struct detector_fields *fields = log->fields;
    CHECK(fields != NULL);
    enum status status = detector_read_event(log->detector, log->guide, line, fields);
    if (status != STATUS_OK)
        detections_put_bad(
            log, scan_begins(line, "{") ? fields->tokens.blame.text : "it is not JSON with one event a line",
            sightings);
    else if (fields->values[0].bytes > 0 && fields->values[1].bytes > 0)
        detections_judge(log, (struct detector_event){fields->count, fields->columns, fields->values}, sightings);
    else if (log->chosen + log->passed > 0)
        detections_put_bad(log, "it has no time or no type", sightings);
    else
        return detections_refuse_log(log, ret_blame);
    return STATUS_OK;
}

/* JSON. */

struct detections_json {
    struct detections *log;
    struct text *sightings;
    struct slice anchor; /* the subject's path; empty: the event has none */
    uint64_t rows;
};

static enum status detections_visit(void *context, const struct named_row *record, struct blame *ret_blame) {
    struct detections_json *json = context;
    const struct detector_event row = {record->count, record->columns, record->values};
    (void)ret_blame;
    json->rows++;
    detections_take_event(json->log, row, json->anchor.bytes > 0 ? detections_value(row, json->anchor) : json->anchor,
                          json->sightings);
    return STATUS_OK;
}

/* An event without a subject is read once more, since that is a fault only if it is a chosen one. */
static enum status detections_take_json(struct detections *log, struct slice line, struct text *sightings,
                                        struct blame *ret_blame) {
    const struct guide_rules *rules = &log->guide->columns;
    struct detections_json json = {log, sightings, .rows = 0};
    struct blame blame = {0};
    enum status status = STATUS_OK;
    size_t before = sightings->bytes;
    if (!guide_assigns(log->guide, COLUMN_SUBJECT))
        return blame_line(ret_blame, log->line, STATUS_MISSING,
                          "this is JSON, so say where its subject is, like --column subject=src_ip");
    for (uint32_t i = 0; i < rules->count && status == STATUS_OK; i++) {
        json.anchor = rules->list[i].right;
        if (rules->list[i].role == COLUMN_SUBJECT)
            status = records_read_leniently(line, json.anchor, detections_visit, &json, &blame);
    }
    json.anchor = slice_of_text("");
    if (status == STATUS_OK && json.rows == 0)
        log->passed += records_read_leniently(line, json.anchor, detections_visit, &json, &blame) != STATUS_OK;
    if (status == STATUS_OK) return STATUS_OK;
    sightings->bytes = before;
    detections_put_bad(log, blame.text, sightings);
    return STATUS_OK;
}

/* Tables. */

static bool detections_split_zeek(struct slice line, struct csv_record *ret_record) {
    for (ret_record->count = 0; ret_record->count < CSV_FIELDS_MAX;) {
        const uint8_t *tab = memchr(line.data, '\t', line.bytes);
        size_t bytes = tab != NULL ? (size_t)(tab - line.data) : line.bytes;
        ret_record->fields[ret_record->count++] = slice_of(line.data, bytes);
        if (tab == NULL) return true;
        line = slice_of(tab + 1, line.bytes - bytes - 1);
    }
    return false;
}

static bool detections_split(const struct detections *log, char *line, size_t bytes, struct csv_record *ret_record) {
    struct csv csv = csv_of(line, bytes);
    if (log->is_zeek) return detections_split_zeek(slice_of(line, bytes), ret_record);
    csv.separator = log->separator;
    return csv_next(&csv, ret_record) == STATUS_OK;
}

/* Columns that are all given by number need no header. */
static bool detections_needs_header(const struct guide *guide) {
    for (uint32_t i = 0; i < guide->columns.count; i++)
        if (!scan_only(guide->columns.list[i].right, SCAN_DIGITS)) return true;
    for (uint32_t i = 0; i < guide->choices.count; i++)
        if (!scan_only(guide->choices.list[i].left, SCAN_DIGITS)) return true;
    return false;
}

static enum status detections_take_header(struct detections *log, struct slice line, struct blame *ret_blame) {
    struct csv_record record;
    free(log->header);
    log->header = malloc(line.bytes + 1);
    CHECK(log->header != NULL);
    log->separator = memchr(line.data, '\t', line.bytes) != NULL ? '\t' : ',';
    if (!detections_split(log, memcpy(log->header, line.data, line.bytes), line.bytes, &record))
        return blame_line(ret_blame, log->line, STATUS_MISSING, "this is neither JSON nor the first row of a table");
    for (log->columns_count = 0; log->columns_count < record.count; log->columns_count++)
        log->columns[log->columns_count] =
            (struct column){scan_trim(record.fields[log->columns_count]), log->columns_count + 1};
    for (struct slice names = slice_of_text(log->detector != NULL ? log->detector->fields : ""); names.bytes > 0;) {
        struct slice name = scan_word(&names);
        bool is_there = false;
        for (uint32_t i = 0; i < log->columns_count; i++) is_there |= column_is(log->columns[i], name);
        if (!is_there) return detections_refuse_log(log, ret_blame);
    }
    if (log->detector == NULL && !guide_assigns(log->guide, COLUMN_SUBJECT))
        return blame_line(ret_blame, log->line, STATUS_MISSING,
                          "say which column is the subject, like --column subject=ip");
    return guide_check(log->guide, log->columns, log->columns_count, ret_blame);
}

static void detections_take_row(struct detections *log, char *line, size_t bytes, struct text *sightings) {
    const struct guide_rules *rules = &log->guide->columns;
    struct csv_record record;
    if (!detections_split(log, line, bytes, &record) || record.count != log->columns_count) {
        detections_put_bad(log, "it does not have the columns of the first row", sightings);
        return;
    }
    const struct detector_event row = {record.count, log->columns, record.fields};
    if (log->detector != NULL) detections_judge(log, row, sightings);
    for (uint32_t i = 0; i < rules->count; i++)
        if (rules->list[i].role == COLUMN_SUBJECT)
            detections_take_event(log, row, detections_value(row, rules->list[i].right), sightings);
}

/* Lines. */

enum status detections_take(struct detections *log, char *line, size_t bytes, struct text *sightings,
                            struct blame *ret_blame) {
    struct slice whole = utf8_unmarked(slice_of(line, bytes));
    line += bytes - whole.bytes;
    (void)scan_suffix(&whole, "\r");
    const struct slice text = scan_trim(whole);
    log->line++;
    if (echo_in_line(text, log->line == 1))
        return blame_line(
            ret_blame, log->line, STATUS_CONFLICT,
            "Credimus has written this, and a list must not come back as evidence; report only what this host has seen");
    struct slice names = text;
    if (log->detector == NULL && guide_has_columns(log->guide) && scan_prefix(&names, "#fields\t")) {
        log->is_zeek = true;
        return detections_take_header(log, names, ret_blame);
    }
    if (text.bytes == 0 || scan_begins(text, "#")) return STATUS_OK;
    if (log->detector != NULL && !log->detector->is_table)
        return detections_take_known(log, text, sightings, ret_blame);
    if (log->detector != NULL && log->header == NULL)
        return scan_begins(text, "{[+") ? detections_refuse_log(log, ret_blame)
                                        : detections_take_header(log, whole, ret_blame);
    if (log->header == NULL && scan_begins(text, guide_has_columns(log->guide) ? "{[" : "{"))
        return detections_take_json(log, text, sightings, ret_blame);
    if (log->detector == NULL && !guide_has_columns(log->guide)) {
        log->chosen++;
        text_put(sightings, text.data, text.bytes);
        text_put_text(sightings, "\n");
    } else if (log->header != NULL) {
        detections_take_row(log, line, whole.bytes, sightings);
    } else if (log->chosen + log->passed > 0 || scan_has(text, "\":")) {
        detections_put_bad(log, "it is not JSON with one event a line", sightings);
    } else {
        TRY(detections_take_header(log, whole, ret_blame));
        if (!detections_needs_header(log->guide)) detections_take_row(log, line, whole.bytes, sightings);
    }
    return STATUS_OK;
}

void detections_free(struct detections *log) {
    free(log->header);
    free(log->fields);
}
