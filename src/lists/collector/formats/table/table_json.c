/* JSON of any shape as a table of reports. Its rows (reader/table/records.h) are written as CSV with a column for each path,
 * so that they are understood like any other table. */
#include <stdio.h>
#include <stdlib.h>

#include "formats/exchange.h"
#include "formats/table/table_layout.h"
#include "reader/field/typed.h"
#include "reader/table/records.h"
#include "text/array.h"
#include "text/scan.h"
#include "text/stream.h"

struct json_table {
    const struct guide *guide;
    struct slice anchor;
    uint32_t width;
    char *names[CSV_FIELDS_MAX];
    struct slice
        short_names[CSV_FIELDS_MAX]; /* after the first column's. The "count" or "id" of a whole list is no row's */
    FILE *out;                       /* NULL while the names are gathered */
    size_t rows;
    uint64_t *lines;
};

static uint32_t json_table_place(const struct json_table *table, struct slice name) {
    uint32_t at = 0;
    while (at < table->width && !slice_equal(slice_of_text(table->names[at]), name)) at++;
    return at;
}

static enum status json_table_gather(void *context, const struct named_row *record, struct blame *ret_blame) {
    struct json_table *table = context;
    for (uint32_t i = 0; i < record->count; i++) {
        struct slice name = record->columns[i].name;
        if (json_table_place(table, name) < table->width) continue;
        if (table->width == CSV_FIELDS_MAX - 2)
            return blame_line(ret_blame, record->line, STATUS_TOO_MANY, "the rows have more than %u different fields",
                              table->width);
        table->names[table->width] = strndup((const char *)name.data, name.bytes);
        CHECK(table->names[table->width] != NULL);
        struct slice own =
            slice_of(table->names[table->width] + name.bytes - record->names[i].bytes, record->names[i].bytes);
        table->short_names[++table->width] =
            i < record->outer && !scan_has(own, "confidence") ? slice_of_text("-") : own;
    }
    return STATUS_OK;
}

static void json_table_put(FILE *out, struct slice value) {
    (void)fputc_unlocked('"', out);
    for (size_t i = 0; i < value.bytes; i++) {
        if (value.data[i] == '"') (void)fputc_unlocked('"', out);
        (void)fputc_unlocked(value.data[i], out);
    }
    (void)fputs_unlocked("\",", out);
}

/* A subject at another path gets rows of its own. A word comes first, so that no row looks empty, or like a
 * comment or a total. It is one of table_layout.h. */
static enum status json_table_write(void *context, const struct named_row *record, struct blame *ret_blame) {
    struct json_table *table = context;
    struct slice cells[CSV_FIELDS_MAX] = {0}, anchor = table->anchor;
    const char *word = scan_suffix(&anchor, "*") ? TABLE_ROW_OF_KEY "," : "row,";
    if (table->rows == REPORTS_MAX || (uint64_t)ftell(table->out) > TOKENS_BYTES_MAX)
        return blame_line(ret_blame, record->line, STATUS_TOO_LARGE, "too large as a table; split the file");
    for (uint32_t i = 0; i < record->count; i++) {
        enum column_role role = COLUMN_REMARK;
        bool is_subject =
            guide_role(table->guide, record->columns[i], &role) && (role == COLUMN_SUBJECT || role == COLUMN_THING);
        if (!is_subject || column_is(record->columns[i], table->anchor))
            cells[json_table_place(table, record->columns[i].name)] = record->values[i];
        else if (record->values[i].bytes > 0)
            word = TABLE_ROW_OF_OTHER ",";
    }
    (void)fputs_unlocked(word, table->out);
    for (uint32_t i = 0; i < table->width; i++) json_table_put(table->out, cells[i]);
    (void)fputc_unlocked('\n', table->out);
    table->lines = array_extended(table->lines, table->rows, sizeof *table->lines);
    table->lines[table->rows++] = record->line;
    return STATUS_OK;
}

/* Once for each path of subjects, or of reports if there is none. Without either, top-level objects are the rows. */
static enum status json_table_visit(struct json_table *table, struct slice text, records_visit *visit,
                                    struct blame *ret_blame) {
    const struct guide *guide = table->guide;
    bool has_subjects = guide_assigns(guide, COLUMN_SUBJECT) || guide_assigns(guide, COLUMN_THING);
    if (!has_subjects && !guide_assigns(guide, COLUMN_REPORT))
        return records_read(text, slice_of(NULL, 0), visit, table, ret_blame);
    for (uint32_t i = 0; i < guide->columns.count; i++) {
        enum column_role role = guide->columns.list[i].role;
        if (has_subjects ? role != COLUMN_SUBJECT && role != COLUMN_THING : role != COLUMN_REPORT) continue;
        table->anchor = guide->columns.list[i].right;
        TRY(records_read(text, table->anchor, visit, table, ret_blame));
    }
    return STATUS_OK;
}

static enum status json_table_read(const struct json_table *table, char *csv, size_t bytes, struct reports *reports,
                                   struct blame *ret_blame) {
    struct {
        struct sheet sheet;
        struct table_layout layout;
    } *work = calloc(1, sizeof *work);
    CHECK(work != NULL);
    work->sheet.csv = csv_of(csv, bytes);
    enum status status = sheet_take_header(&work->sheet, ret_blame);
    work->sheet.line = 0;
    if (status == STATUS_OK)
        status = table_layout_find(&work->sheet, table->short_names, table->guide, &work->layout, ret_blame);
    work->layout.roles[0] = COLUMN_IGNORE;
    if (status == STATUS_OK)
        status = table_read_rows(&work->sheet, &work->layout, slice_of(NULL, 0), table->lines, reports, ret_blame);
    free(work);
    return status;
}

enum status exchange_read_json_table(struct slice text, struct reports *reports, struct blame *ret_blame) {
    struct json_table table = {.guide = reports->guide, .short_names = {slice_of_text("-")}};
    char *csv = NULL;
    size_t bytes = 0;
    enum status status = json_table_visit(&table, text, json_table_gather, ret_blame);
    table.out = stream_open(&csv, &bytes);
    (void)fputs(",", table.out);
    for (uint32_t i = 0; i < table.width; i++) json_table_put(table.out, slice_of_text(table.names[i]));
    (void)fputc('\n', table.out);
    if (status == STATUS_OK) status = json_table_visit(&table, text, json_table_write, ret_blame);
    MUST(fclose(table.out));
    if (status == STATUS_OK)
        status = table.rows > 0 ? json_table_read(&table, csv, bytes, reports, ret_blame)
                                : blame_line(ret_blame, 0, STATUS_NOT_FOUND, "the list is empty");
    for (uint32_t i = 0; i < table.width; i++) free(table.names[i]);
    free(table.lines);
    free(csv);
    return status;
}

/* Advice. */

struct json_advice {
    struct blame *blame;
    struct names paths;
    uint32_t count;
};

/* Keys that are indicators, or numbers, are no part of a path. */
static void json_advise_path(struct json_advice *advice, struct slice name, bool holds_indicator) {
    char path[NAMES_BYTES];
    struct subject subject;
    struct writer writer = writer_of(path, sizeof path);
    for (bool is_key = false; name.bytes > 0 && !is_key;) {
        size_t bytes = 0;
        while (bytes < name.bytes &&
               !(is_key = typed_guess(slice_of(name.data, ++bytes), &subject) && subject.kind != SUBJECT_DOMAIN &&
                          (bytes == name.bytes || name.data[bytes] == '.')))
            continue;
        struct slice part = scan_until(&name, ".");
        if (writer.bytes > 0) writer_put_text(&writer, ".");
        if (is_key || scan_only(part, SCAN_DIGITS)) part = slice_of_text("*");
        writer_put(&writer, part.data, part.bytes);
        holds_indicator |= is_key;
    }
    if (!holds_indicator || writer_status(&writer) != STATUS_OK || !names_add(&advice->paths, writer_slice(&writer)))
        return;
    advice_add(advice->blame, advice->count++ == 0 ? "; indicators are found with one or more of: " : " ");
    advice_column(advice->blame, COLUMN_SUBJECT, (struct column){writer_slice(&writer), 0});
}

static enum status json_advise_record(void *context, const struct named_row *record, struct blame *ret_blame) {
    enum { ADVISED_MAX = 6 };
    struct json_advice *advice = context;
    struct subject subject;
    (void)ret_blame;
    for (uint32_t i = 0; i < record->count && advice->count < ADVISED_MAX; i++) {
        bool holds_indicator = false;
        struct slice rest = record->values[i];
        for (unsigned tries = 0; tries < 8 && rest.bytes > 0; tries++)
            holds_indicator |= typed_guess(scan_until(&rest, ";"), &subject);
        json_advise_path(advice, record->columns[i].name, holds_indicator);
    }
    return advice->count > 0 ? STATUS_DUPLICATE : STATUS_OK;
}

void exchange_advise_json(struct slice text, struct blame *blame) {
    struct json_advice advice = {.blame = blame};
    struct blame unused;
    enum status status = records_read(text, slice_of(NULL, 0), json_advise_record, &advice, &unused);
    if (status == STATUS_OK) advice_add(blame, "; no field holds an indicator");
}
