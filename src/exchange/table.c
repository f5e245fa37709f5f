/* Tables of reports, from loggers or indicator lists. A row says that a source reported something about a subject at
 * some time. An indicator list has only subjects, and each counts as published.
 *
 * A row without an id gets one from its source, kind and time, so it is recognised anywhere in a later file. */
#include "exchange/exchange.h"

#include <stdio.h>
#include <stdlib.h>

#include "base/decimal.h"
#include "base/limits.h"
#include "base/num.h"
#include "codec/utf8.h"
#include "exchange/moment.h"
#include "exchange/plain.h"
#include "exchange/scan.h"
#include "exchange/table_layout.h"
#include "exchange/words.h"

enum { SHOWN_BYTES = 40, SOURCE_BYTES_MAX = 80 };

/* The words that loggers use for each kind of report. */
static const struct {
    const char *word;
    enum report_kind kind;
} words[] = {
    {"1", REPORT_SEEN},
    {"true", REPORT_SEEN},
    {"on", REPORT_SEEN},
    {"yes", REPORT_SEEN},
    {"alarm", REPORT_SEEN},
    {"alert", REPORT_SEEN},
    {"detected", REPORT_SEEN},
    {"0", REPORT_NOT_SEEN},
    {"false", REPORT_NOT_SEEN},
    {"off", REPORT_NOT_SEEN},
    {"no", REPORT_NOT_SEEN},
    {"ok", REPORT_NOT_SEEN},
    {"normal", REPORT_NOT_SEEN},
    {"clear", REPORT_NOT_SEEN},
    {"false-alarm", REPORT_FALSE_POSITIVE},
    {"malicious", REPORT_PUBLISHED},
};

struct report_table {
    struct sheet sheet;
    struct table_layout layout;
    struct sheet_row row;
    struct reports *reports;
    struct blame *blame;
};

static enum status table_refuse(struct report_table *table, enum table_column column, enum status status,
                                const char *why) {
    struct slice value = table->row.fields[column];
    *table->blame = (struct blame){.line = table->row.line};
    (void)snprintf(table->blame->path, sizeof table->blame->path, "%s", table->sheet.columns[column].names[0]);
    (void)snprintf(table->blame->text, sizeof table->blame->text, "\"%.*s\" %s",
                   (int)num_min_size(value.bytes, SHOWN_BYTES), (const char *)value.data, why);
    for (char *at = table->blame->text; *at != '\0'; at++)
        if (*at < ' ' || *at > 126) *at = '?';
    return status;
}

static enum status table_keep_text(struct report_table *table, enum table_column column, struct slice text,
                                   struct report_text *ret_text) {
    enum status status = reports_keep(table->reports, text, ret_text);
    return status == STATUS_OK
               ? status
               : table_refuse(table, column, status,
                              "is one too many: the texts of all rows take more than 256 MiB; split the file");
}

/* Fields. */

static enum status table_take_kind(struct report_table *table, enum report_kind *ret_kind) {
    char word[WORDS_BYTES_MAX + 1];
    *ret_kind = table->sheet.has[REPORT] ? REPORT_SEEN : REPORT_PUBLISHED;
    if (table->row.fields[REPORT].bytes == 0) return STATUS_OK;
    words_spell(table->row.fields[REPORT], word);
    if (report_kind_find(slice_of_text(word), ret_kind) == STATUS_OK) return STATUS_OK;
    for (size_t i = 0; i < sizeof words / sizeof words[0]; i++) {
        if (strcmp(word, words[i].word) != 0) continue;
        *ret_kind = words[i].kind;
        return STATUS_OK;
    }
    int64_t number; /* "1.0", as spreadsheets may have it */
    if (decimal_parse(table->row.fields[REPORT], 0, &number) == STATUS_OK && (number == 0 || number == 1)) {
        *ret_kind = number == 1 ? REPORT_SEEN : REPORT_NOT_SEEN;
        return STATUS_OK;
    }
    return table_refuse(table, REPORT, STATUS_BAD_VALUE,
                        "is not a kind of report; use seen, not-seen, false-positive, published ...");
}

static enum status table_take_time(struct report_table *table, uint64_t *ret_us) {
    if (table->row.fields[TIME].bytes == 0) return STATUS_OK;
    enum status status = moment_from_text(table->row.fields[TIME], ret_us);
    return status == STATUS_OK
               ? status
               : table_refuse(
                     table, TIME, status,
                     "is not a time, or its day and month are ambiguous, or it is a spreadsheet's day number: "
                     "write it as 2026-03-01T12:00:00Z");
}

static enum status table_take_whole(struct report_table *table, enum table_column column, int64_t least, int64_t most,
                                    int64_t *ret_whole) {
    if (table->row.fields[column].bytes == 0) return STATUS_OK;
    enum status status = decimal_parse(table->row.fields[column], 0, ret_whole);
    if (status == STATUS_OK && *ret_whole >= least && *ret_whole <= most) return STATUS_OK;
    return table_refuse(table, column, STATUS_BAD_VALUE,
                        column == COUNT ? "is not a count of 1 or more" : "is not a confidence from 0 to 100");
}

static enum status table_take_meaning(struct report_table *table, struct meaning *meaning) {
    const struct sheet *sheet = &table->sheet;
    for (uint32_t i = 0; i < sheet->width; i++) {
        struct slice name = sheet->header.fields[i];
        struct slice value = sheet->record.fields[i];
        if (meaning_add(meaning, table->layout.roles[i], value, table->reports->now_us)) continue;
        return blame_line(table->blame, table->row.line, STATUS_BAD_VALUE,
                          "the column \"%.*s\" decides whether a row counts, but \"%.*s\" is not %s", (int)name.bytes,
                          (const char *)name.data, (int)num_min_size(value.bytes, SHOWN_BYTES),
                          (const char *)value.data,
                          table->layout.roles[i] == MEANING_EXPIRY ? "a time" : "yes or no");
    }
    return STATUS_OK;
}

/* The id stays what it would be without the meaning, so that the row replaces its earlier version. */
static void table_apply_meaning(struct report_table *table, struct meaning meaning, struct report *report) {
    report->marking = meaning.marking;
    report->is_withdrawn = meaning.is_withdrawn || (meaning.is_benign && report->kind == REPORT_SEEN);
    if (meaning.is_benign && report->kind == REPORT_PUBLISHED) report->kind = REPORT_BENIGN;
    table->reports->exceptions += report->is_withdrawn;
    /* Of rows with one id, the most cautious counts. */
    report->version_us = 3 * (uint64_t)meaning.marking + (meaning.is_withdrawn ? 1 : meaning.is_benign ? 2 : 0);
}

static enum status table_take_name(struct report_table *table, enum table_column column, size_t most,
                                   const char *otherwise, struct report_text *ret_text) {
    size_t bytes;
    struct slice text = table->row.fields[column];
    char *plain = plain_text(text.bytes > 0 ? text : slice_of_text(otherwise), &bytes);
    enum status status = bytes == 0     ? table_refuse(table, column, STATUS_BAD_VALUE, "is not a valid name")
                         : bytes > most ? table_refuse(table, column, STATUS_TOO_LARGE, "is too long for a name")
                                        : table_keep_text(table, column, slice_of(plain, bytes), ret_text);
    free(plain);
    return status;
}

/* ".../1790925600.25": microseconds since 1970, without zeros at the end. */
static void table_put_time(struct writer *writer, uint64_t at_us) {
    enum { MICRO = 6 };
    if (at_us == 0) return;
    writer_put_text(writer, "/");
    decimal_put(writer, (int64_t)at_us, MICRO);
}

/* A row number is not enough for an id, because the next file may start from 1 again. */
static enum status table_take_id(struct report_table *table, struct report *report) {
    char id[OBSERVATION_BYTES_MAX + 1];
    enum { LONG_BYTES = 32 };
    struct writer writer = writer_of(id, OBSERVATION_BYTES_MAX);
    struct slice source = reports_text(table->reports, report->source);
    struct slice own = table->row.fields[ID];
    if (own.bytes >= LONG_BYTES) return table_take_name(table, ID, OBSERVATION_BYTES_MAX, "", &report->id);
    writer_put(&writer, source.data, source.bytes);
    writer_put_text(&writer, "/");
    writer_put_text(&writer, report_kind_name(report->kind));
    table_put_time(&writer, report->at_us);
    if (own.bytes > 0) writer_put_text(&writer, "#");
    writer_put(&writer, own.data, own.bytes);
    if (writer_status(&writer) != STATUS_OK)
        return table_refuse(table, SOURCE, STATUS_TOO_LARGE, "is too long for a name");
    id[writer.bytes] = '\0';
    return table_take_name(table, OBSERVATION, OBSERVATION_BYTES_MAX, id, &report->id);
}

static enum status table_check_texts(struct report_table *table) {
    for (unsigned i = 0; i < COLUMNS; i++) {
        struct slice text = table->row.fields[i];
        if (!utf8_valid(text))
            return table_refuse(table, (enum table_column)i, STATUS_BAD_FORMAT,
                                "is not UTF-8: save the file as UTF-8");
        if (plain_has_controls(text))
            return table_refuse(table, (enum table_column)i, STATUS_BAD_FORMAT, "contains control characters");
    }
    return STATUS_OK;
}

static enum status table_take_row(struct report_table *table) {
    struct report report = {.line = table->row.line};
    int64_t count = 1;
    int64_t confidence = CONFIDENCE_FULL;
    struct meaning meaning = {.marking = table->layout.marking};
    struct subject subject;
    if (table->layout.has_indicators && scan_begins(table->sheet.record.fields[0], "#")) return STATUS_OK;
    TRY(table_check_texts(table));
    if (!table_layout_subject(table->row.fields[SUBJECT], &subject) && table->layout.has_indicators) {
        reports_note_bad(table->reports, report.line, table->row.fields[SUBJECT]);
        return STATUS_OK;
    }
    TRY(table_take_meaning(table, &meaning));
    TRY(table_take_kind(table, &report.kind));
    TRY(table_take_time(table, &report.at_us));
    TRY(table_take_whole(table, COUNT, 1, (int64_t)REPORT_COUNT_MAX, &count));
    TRY(table_take_whole(table, CONFIDENCE, 0, CONFIDENCE_FULL, &confidence));
    TRY(table_keep_text(table, SUBJECT, subject_text(&subject), &report.subject));
    TRY(table_take_name(table, SOURCE, SOURCE_BYTES_MAX, REPORT_NO_SOURCE, &report.source));
    TRY(table_take_id(table, &report));
    table_apply_meaning(table, meaning, &report);
    report.about = report.subject;
    report.is_unexplained = report.subject.bytes == 0;
    report.count = (uint64_t)count;
    report.confidence = (uint32_t)confidence;
    enum status status = reports_add(table->reports, &report);
    return status == STATUS_OK ? status : table_refuse(table, SUBJECT, status, "is one row too many; split the file");
}

static enum status table_take_rows(struct report_table *table) {
    for (;;) {
        enum status status = sheet_next(&table->sheet, &table->row, table->blame);
        if (status == STATUS_NOT_FOUND) return STATUS_OK;
        if (status != STATUS_OK) return status;
        TRY(table_take_row(table));
    }
}

/* The newest revocation by a source withdraws what it has published on the subject until then; one without a time
 * withdraws all. In the ordered list, revocations follow the publications. */
static void table_apply_revocations(struct reports *reports) {
    const struct report *revocation = NULL;
    for (uint32_t i = reports->count; i-- > 0;) {
        struct report *report = &reports->list[i];
        bool applies =
            revocation != NULL &&
            slice_equal(reports_text(reports, report->subject), reports_text(reports, revocation->subject)) &&
            slice_equal(reports_text(reports, report->source), reports_text(reports, revocation->source));
        if (!applies && report->kind == REPORT_REVOKED) revocation = report;
        if (applies && report->kind == REPORT_PUBLISHED &&
            (revocation->at_us == 0 || report->at_us <= revocation->at_us))
            report->is_withdrawn = true;
    }
}

static enum status table_take_table(struct report_table *table) {
    struct reports *reports = table->reports;
    uint64_t line = 0;
    TRY(table_take_rows(table));
    TRY(reports_judge_bad(reports, reports->count, table->blame));
    if (reports->count == 0) return blame_line(table->blame, 0, STATUS_NOT_FOUND, "the table has no rows");
    enum status status = reports_order(reports, &line);
    if (status != STATUS_OK)
        return blame_line(table->blame, line, status, "an earlier row has the same id but different content");
    table_apply_revocations(reports);
    return STATUS_OK;
}

enum status exchange_read_table(char *text, size_t bytes, struct reports *reports, struct blame *ret_blame) {
    struct report_table table = {.reports = reports, .blame = ret_blame};
    enum status status = table_layout_open(text, bytes, reports, &table.sheet, &table.layout, ret_blame);
    if (status == STATUS_NOT_FOUND) return exchange_read_list(slice_of(text, bytes), reports, ret_blame);
    return status == STATUS_OK ? table_take_table(&table) : status;
}
