/* Tables of reports, from loggers or indicator lists. A row says that a source reported something about a subject at
 * some time. An indicator list has only subjects, and each counts as published.
 *
 * A row without an id gets one from its source, kind and time, so it is recognised anywhere in a later file. */
#include "exchange/exchange.h"

#include <stdio.h>
#include <stdlib.h>

#include "base/check.h"
#include "base/decimal.h"
#include "base/limits.h"
#include "base/num.h"
#include "codec/utf8.h"
#include "exchange/moment.h"
#include "exchange/plain.h"
#include "exchange/sheet.h"
#include "exchange/subject.h"
#include "exchange/words.h"

enum { SHOWN_BYTES = 40, SOURCE_BYTES_MAX = 80 };

enum table_column { SUBJECT, SOURCE, REPORT, TIME, COUNT, CONFIDENCE, OBSERVATION, ID, COLUMNS };

static const struct sheet_column columns[COLUMNS] = {
    [SUBJECT] = {{"subject", "thing", "indicator", "ioc", "value", "domain", "ip", "url", "hash"}},
    [SOURCE] = {{"source", "sensor", "station", "device", "reporter", "organisation", "organization"}},
    [REPORT] = {{"report", "kind", "state", "event", "alarm"}},
    [TIME] = {{"time", "timestamp", "date", "datetime", "observed_at", "first_seen", "dateadded", "date_added"}},
    [COUNT] = {{"count", "times"}},
    [CONFIDENCE] = {{"confidence"}},
    [OBSERVATION] = {{"observation"}},
    [ID] = {{"id", "uuid"}},
};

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
    struct sheet_row row;
    struct reports *reports;
    struct blame *blame;
};

static enum status table_refuse(struct report_table *table, enum table_column column, enum status status,
                                const char *why) {
    struct slice value = table->row.fields[column];
    *table->blame = (struct blame){.line = table->row.line};
    (void)snprintf(table->blame->path, sizeof table->blame->path, "%s", columns[column].names[0]);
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

static enum status table_take_subject(struct report_table *table, struct report *report) {
    struct subject *subject = malloc(sizeof *subject);
    CHECK(subject != NULL);
    subject_of(table->row.fields[SUBJECT], subject);
    enum status status = table_keep_text(table, SUBJECT, subject_text(subject), &report->subject);
    free(subject);
    report->about = report->subject;
    report->is_unexplained = report->subject.bytes == 0;
    return status;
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
    TRY(table_check_texts(table));
    TRY(table_take_kind(table, &report.kind));
    TRY(table_take_time(table, &report.at_us));
    TRY(table_take_whole(table, COUNT, 1, (int64_t)REPORT_COUNT_MAX, &count));
    TRY(table_take_whole(table, CONFIDENCE, 0, CONFIDENCE_FULL, &confidence));
    TRY(table_take_subject(table, &report));
    TRY(table_take_name(table, SOURCE, SOURCE_BYTES_MAX, "unknown", &report.source));
    TRY(table_take_id(table, &report));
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

/* Lists. */

/* A line of a list without a header, without its comment. */
static struct slice table_take_line(char **at, const char *end) {
    char *newline = memchr(*at, '\n', (size_t)(end - *at));
    struct slice line = slice_of(*at, (size_t)((newline != NULL ? newline : end) - *at));
    const uint8_t *comment = line.bytes > 0 ? memchr(line.data, '#', line.bytes) : NULL;
    bool is_comment = comment != NULL && (comment == line.data || comment[-1] == ' ' || comment[-1] == '\t');
    *at += line.bytes + 1;
    if (is_comment) line.bytes = (size_t)(comment - line.data);
    while (line.bytes > 0 && line.data[line.bytes - 1] <= ' ') line.bytes--;
    while (line.bytes > 0 && line.data[0] <= ' ') line = slice_of(line.data + 1, line.bytes - 1);
    return line;
}

/* Reads a blocklist. Every line must be a domain, an address or similar, or the file is not a list. */
static enum status table_take_list(struct report_table *table, char *text, size_t bytes) {
    const char *end = text + bytes;
    struct subject subject;
    table->row = (struct sheet_row){.line = 0};
    for (char *at = text; at < end;) {
        struct slice line = table_take_line(&at, end);
        table->row.line++;
        if (line.bytes == 0) continue;
        subject_of(line, &subject);
        if (subject.kind == SUBJECT_TEXT) return STATUS_MISSING;
        table->row.fields[SUBJECT] = line;
        TRY(table_take_row(table));
    }
    return STATUS_OK;
}

static enum status table_take_table(struct report_table *table, char *text, size_t bytes) {
    struct blame header;
    enum status status = sheet_open(text, bytes, columns, COLUMNS, &table->sheet, &header);
    if (status == STATUS_MISSING) {
        status = table_take_list(table, text, bytes);
        if (status == STATUS_MISSING) *table->blame = header;
        return status;
    }
    *table->blame = header;
    TRY(status);
    if (table->sheet.has[SUBJECT] || table->sheet.has[REPORT]) return table_take_rows(table);
    *table->blame =
        (struct blame){.line = table->sheet.line, .text = "the table needs a subject column or a report column"};
    return STATUS_MISSING;
}

enum status exchange_read_table(char *text, size_t bytes, struct reports *reports, struct blame *ret_blame) {
    struct report_table *table = calloc(1, sizeof *table);
    uint64_t line = 0;
    CHECK(table != NULL);
    table->reports = reports;
    table->blame = ret_blame;
    enum status status = table_take_table(table, text, bytes);
    (void)snprintf(reports->further, sizeof reports->further, "%s", table->sheet.further);
    free(table);
    TRY(status);
    *ret_blame = (struct blame){.text = "the table has no rows"};
    if (reports->count == 0) return STATUS_NOT_FOUND;
    status = reports_order(reports, &line);
    if (status != STATUS_OK)
        *ret_blame = (struct blame){.line = line, .text = "an earlier row has the same id but different content"};
    return status;
}
