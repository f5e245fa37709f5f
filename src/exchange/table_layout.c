/* The layout of tables (exchange/table_layout.h). */
#include "exchange/table_layout.h"

#include <stdio.h>
#include <stdlib.h>

#include "base/check.h"
#include "base/num.h"
#include "exchange/scan.h"

enum { LAYOUT_SAMPLE_BYTES = 1 << 18, LAYOUT_SAMPLE_ROWS = 200 };

static const struct sheet_column columns[COLUMNS] = {
    [SUBJECT] = {{"subject", "thing", "indicator", "ioc", "value", "domain", "ip", "url", "hash", "ioc_value",
                  "dst_ip", "dstip", "ip_address", "ipaddress", "cidr", "sha256_hash", "sha256", "sha1", "md5"}},
    [SOURCE] = {{"source", "sensor", "station", "device", "reporter", "organisation", "organization"}},
    [REPORT] = {{"report", "kind", "state", "event", "alarm"}},
    [TIME] = {{"time", "timestamp", "date", "datetime", "observed_at", "first_seen", "dateadded", "date_added"}},
    [COUNT] = {{"count", "times"}},
    [CONFIDENCE] = {{"confidence", "confidence_level"}},
    [OBSERVATION] = {{"observation"}},
    [ID] = {{"id", "uuid", "ioc_id"}},
};

bool table_layout_subject(struct slice cell, struct subject *ret_subject) {
    struct slice value = cell;
    if (meaning_is_type(scan_until(&value, ":")) && subject_of_indicator(value, ret_subject)) return true;
    return subject_of_indicator(cell, ret_subject);
}

/* "# URL" heads a section of a list, "domain,a.example" is a row, and "#fields" is Zeek's. */
static uint32_t layout_judge_header(const struct csv_record *record, uint32_t found) {
    struct subject subject;
    uint32_t indicators = 0;
    if (record->count == 1) return scan_begins(scan_trim(record->fields[0]), "#") ? 0 : found;
    if (scan_is(record->fields[0], "#fields")) return 0;
    for (uint32_t i = 0; i < record->count; i++) {
        struct slice name = scan_trim(record->fields[i]);
        found += scan_is(name, "type indicator_type ioc_type tlp to_ids classification verdict");
        /* Names such as "source.ip" are spelled like domains. */
        if (table_layout_subject(name, &subject)) indicators += subject.kind == SUBJECT_DOMAIN ? 1 : CSV_FIELDS_MAX;
    }
    return indicators == 0 || (found > 1 && indicators < CSV_FIELDS_MAX) ? found : 0;
}

/* What the first rows hold. */
struct layout_sample {
    uint32_t rows;
    uint32_t misfits; /* rows with fewer fields than the header */
    uint32_t types;   /* rows whose supposed subject is a word such as "domain" */
    uint32_t indicators[CSV_FIELDS_MAX];
};

/* On a copy, because reading unquotes in place. */
static void layout_take_sample(const struct sheet *sheet, struct layout_sample *sample) {
    struct csv_record record;
    struct subject subject;
    struct csv csv = sheet->csv;
    size_t bytes = num_min_size((size_t)(csv.end - csv.at), LAYOUT_SAMPLE_BYTES);
    char *copy = malloc(bytes + 1);
    CHECK(copy != NULL);
    csv.at = memcpy(copy, csv.at, bytes);
    csv.end = copy + bytes;
    while (sample->rows < LAYOUT_SAMPLE_ROWS && csv_next(&csv, &record) == STATUS_OK) {
        if (scan_begins(record.fields[0], "#")) continue;
        sample->rows++;
        sample->misfits += record.count < sheet->width;
        for (uint32_t i = 0; i < record.count && i < sheet->width; i++) {
            sample->indicators[i] += table_layout_subject(record.fields[i], &subject);
            sample->types += sheet->place[i] == SUBJECT && meaning_is_type(scan_trim(record.fields[i]));
        }
    }
    free(copy);
}

static bool layout_is_most(const struct layout_sample *sample, uint32_t count) { return 2 * count > sample->rows; }

static enum status layout_find_subjects(struct sheet *sheet, const struct layout_sample *sample,
                                        struct reports *reports, struct blame *ret_blame) {
    uint32_t count = 0;
    for (uint32_t i = 0; i < sheet->width; i++) {
        struct slice name = scan_trim(sheet->header.fields[i]);
        if (sheet->place[i] == SUBJECT) sheet->place[i] = -1;
        bool is_remark =
            scan_has(name, "ref") || scan_has(name, "link") || scan_has(name, "file") || scan_has(name, "contact");
        if (sheet->place[i] >= 0 || is_remark || !layout_is_most(sample, sample->indicators[i])) continue;
        sheet->place[i] = SUBJECT;
        (void)snprintf(reports->found, sizeof reports->found, "%.*s", (int)name.bytes, (const char *)name.data);
        count++;
    }
    sheet->has[SUBJECT] = true;
    if (count == 1) return STATUS_OK;
    return blame_line(ret_blame, sheet->line, STATUS_MISSING, "%s",
                      count == 0 ? "the table needs a subject column or a report column"
                                 : "several columns hold indicators; name the right one \"subject\"");
}

/* A logger's "status" or "active" says nothing about threats, so only markings count in every table. */
static void layout_assign_roles(struct sheet *sheet, const struct layout_sample *sample,
                                struct table_layout *layout) {
    bool is_about_threats = false;
    for (uint32_t i = 0; i < sheet->width; i++) {
        if (sheet->place[i] != SUBJECT) continue;
        is_about_threats = sample->indicators[i] > 0 || !sheet->has[REPORT];
        struct slice name = scan_trim(sheet->header.fields[i]);
        layout->has_indicators =
            scan_is(name, "ip dst_ip dstip cidr") ||
            (layout_is_most(sample, sample->indicators[i]) && !scan_is(name, "subject thing indicator ioc value"));
    }
    sheet->further[0] = '\0';
    for (uint32_t i = 0; i < sheet->width; i++) {
        enum meaning_role role = meaning_role_of(sheet->header.fields[i]);
        layout->roles[i] = is_about_threats || role == MEANING_MARKING ? role : MEANING_NONE;
        if (sheet->place[i] < 0 && layout->roles[i] == MEANING_NONE)
            sheet_add_further(sheet, sheet->header.fields[i]);
    }
}

/* A comment that merely mentions a column, or a heading below the first entries. */
static bool layout_is_list(const struct sheet *sheet, const struct layout_sample *sample, struct slice text) {
    struct subject subject;
    struct slice line = slice_of(NULL, 0);
    for (uint64_t i = 0; i < sheet->line; i++) {
        line = scan_line(&text);
        if (sheet->width == 1 && !scan_begins(line, "#") && subject_of_indicator(line, &subject)) return true;
    }
    return scan_begins(line, "#;!") && layout_is_most(sample, sample->misfits);
}

enum status table_layout_open(char *text, size_t bytes, struct reports *reports, struct sheet *ret_sheet,
                              struct table_layout *ret_layout, struct blame *ret_blame) {
    struct layout_sample sample = {0};
    enum status status = sheet_open_judged(text, bytes, columns, COLUMNS, layout_judge_header, ret_sheet, ret_blame);
    if (status != STATUS_OK) return status == STATUS_MISSING ? STATUS_NOT_FOUND : status;
    layout_take_sample(ret_sheet, &sample);
    if (layout_is_list(ret_sheet, &sample, slice_of(text, bytes))) return STATUS_NOT_FOUND;
    if (ret_sheet->has[SUBJECT] ? layout_is_most(&sample, sample.types) : !ret_sheet->has[REPORT])
        TRY(layout_find_subjects(ret_sheet, &sample, reports, ret_blame));
    struct meaning above = {0};
    (void)meaning_add(&above, MEANING_LABELS, slice_of(text, (size_t)(ret_sheet->csv.at - text)), 0);
    ret_layout->marking = above.marking;
    layout_assign_roles(ret_sheet, &sample, ret_layout);
    (void)snprintf(reports->further, sizeof reports->further, "%s", ret_sheet->further);
    return STATUS_OK;
}
