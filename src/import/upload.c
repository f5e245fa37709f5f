/* Files of evidence as lines of JSON (import/upload.h). */
#include "import/upload.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "exchange/scan.h"
#include "exchange/sheet.h"
#include "import/evidence_row.h"

static void upload_append(struct upload *upload, const void *data, size_t bytes) {
    if (upload->bytes + bytes > upload->capacity) {
        upload->capacity = 2 * (upload->bytes + bytes) + 4096;
        upload->text = realloc(upload->text, upload->capacity);
        CHECK(upload->text != NULL);
    }
    memcpy(upload->text + upload->bytes, data, bytes);
    upload->bytes += bytes;
}

static void end_line(struct upload *upload, uint64_t line) {
    upload_append(upload, "\n", 1);
    if (upload->count == upload->lines_capacity) {
        upload->lines_capacity = 2 * upload->lines_capacity + 64;
        upload->lines = realloc(upload->lines, upload->lines_capacity * sizeof *upload->lines);
        CHECK(upload->lines != NULL);
    }
    upload->lines[upload->count++] = (struct upload_line){upload->bytes, line};
}

void upload_add(struct upload *upload, const json_t *object, uint64_t line) {
    char *text = json_dumps(object, JSON_COMPACT);
    CHECK(text != NULL);
    upload_append(upload, text, strlen(text));
    free(text);
    end_line(upload, line);
}

void upload_free(struct upload *upload) {
    free(upload->text);
    free(upload->lines);
    *upload = (struct upload){0};
}

size_t upload_begin(const struct upload *upload, size_t index) {
    return index == 0 ? 0 : upload->lines[index - 1].end;
}

size_t upload_chunk(const struct upload *upload, size_t from, size_t bytes, size_t count) {
    size_t begin = upload_begin(upload, from);
    size_t to = from + 1;
    while (to < upload->count && to - from < count && upload->lines[to].end - begin <= bytes) to++;
    return to;
}

void upload_drop(struct upload *upload, const bool *is_dropped) {
    size_t count = upload->count, begin = 0;
    upload->count = upload->bytes = 0;
    for (size_t i = 0; i < count; i++) {
        struct upload_line line = upload->lines[i];
        if (!is_dropped[i]) {
            memmove(upload->text + upload->bytes, upload->text + begin, line.end - begin);
            upload->bytes += line.end - begin;
            upload->lines[upload->count++] = (struct upload_line){upload->bytes, line.line};
        }
        begin = line.end;
    }
}

/* Reading. */

struct upload_work {
    struct upload_reading *reading;
    struct upload *upload;
    struct evidence_row row;
    struct blame lack; /* about the first row that has no amount */
    uint32_t count;    /* of the fields seen so far */
    struct column columns[CSV_FIELDS_MAX];
};

static enum status upload_refuse_lack(const struct evidence_row *row, struct blame *ret_blame) {
    struct names names = {""};
    const struct named_row *record = row->record;
    for (uint32_t i = 0; i < record->count; i++)
        if (row->roles[i] == COLUMN_REMARK) (void)names_add(&names, record->columns[i].name);
    bool is_evidence = row->has[COLUMN_OBSERVATION] || row->has[COLUMN_QUESTION];
    return blame_line(
        ret_blame, record->line, STATUS_BAD_VALUE,
        "%sno column is called llr, loglik, probability, vote or value%s%s; name one, as in --column vote=NAME",
        is_evidence ? "" : "this is a file of an unknown kind: ", names.text[0] != '\0' ? "; unknown: " : "",
        names.text);
}

/* Notes each column when it is first seen. The names are copied, since those of JSON don't last. */
static void upload_note_columns(struct upload_work *work) {
    const struct named_row *record = work->row.record;
    for (uint32_t i = 0; i < record->count; i++) {
        struct column column = record->columns[i];
        uint32_t at = 0;
        while (at < work->count &&
               !(work->columns[at].number == column.number && slice_equal(work->columns[at].name, column.name)))
            at++;
        if (at < work->count || at == CSV_FIELDS_MAX) continue;
        table_notes_add(&work->reading->notes, column, work->row.roles[i]);
        uint8_t *copy = malloc(column.name.bytes + 1);
        CHECK(copy != NULL);
        if (column.name.bytes > 0) memcpy(copy, column.name.data, column.name.bytes);
        work->columns[work->count++] = (struct column){slice_of(copy, column.name.bytes), column.number};
    }
}

static struct upload_work *upload_work_begin(struct upload_reading *reading, struct upload *ret_upload) {
    struct upload_work *work = calloc(1, sizeof *work);
    CHECK(work != NULL);
    *ret_upload = (struct upload){0};
    work->reading = reading;
    work->upload = ret_upload;
    reading->sources = json_object();
    return work;
}

static enum status upload_work_end(struct upload_work *work, enum status status) {
    for (uint32_t i = 0; i < work->count; i++) free((void *)(uintptr_t)work->columns[i].name.data);
    json_decref(work->reading->sources);
    work->reading->sources = NULL;
    free(work);
    return status;
}

/* JSON. A row that lacks an amount is refused last, since a fault in the syntax says more. */

static enum status upload_take_record(void *context, const struct named_row *record, struct blame *ret_blame) {
    struct upload_work *work = context;
    size_t count = work->upload->count;
    work->row.record = record;
    TRY(row_find_roles(&work->row, work->reading->guide, ret_blame));
    upload_note_columns(work);
    TRY(row_put(&work->row, work->reading, work->upload, ret_blame));
    /* Of a row that has nothing else, the member says what it lacks. */
    bool has_others = work->row.has[COLUMN_REMARK] || !work->row.has[COLUMN_QUESTION];
    if (work->upload->count > count && !row_has_amount(&work->row) && has_others && work->lack.text[0] == '\0')
        (void)upload_refuse_lack(&work->row, &work->lack);
    return STATUS_OK;
}

/* The rows are where the votes or numbers are. */
static struct slice upload_anchor(const struct guide *guide) {
    for (uint32_t i = 0; guide != NULL && i < guide->columns.count; i++) {
        enum column_role role = guide->columns.list[i].role;
        if (role == COLUMN_VOTE || role == COLUMN_LLR || role == COLUMN_PROBABILITY || role == COLUMN_VALUE)
            return guide->columns.list[i].right;
    }
    return slice_of(NULL, 0);
}

enum status upload_from_json(const char *text, size_t bytes, struct upload_reading *reading,
                             struct upload *ret_upload, struct blame *ret_blame) {
    struct upload_work *work = upload_work_begin(reading, ret_upload);
    enum status status =
        records_read(slice_of(text, bytes), upload_anchor(reading->guide), upload_take_record, work, ret_blame);
    if (status == STATUS_OK) status = guide_check(reading->guide, work->columns, work->count, ret_blame);
    if (status == STATUS_OK && work->lack.text[0] != '\0') {
        *ret_blame = work->lack;
        status = STATUS_BAD_VALUE;
    }
    return upload_work_end(work, status);
}

/* Tables. */

static uint32_t upload_judge_header(void *context, const struct csv_record *record) {
    const struct upload_reading *reading = context;
    uint32_t found = 0;
    for (uint32_t i = 0; i < record->count; i++) found += row_knows(reading->guide, sheet_name(record->fields[i]));
    return found;
}

/* A table without any known name has no header, and the guide gives its columns by number. */
static enum status upload_open(char *text, size_t bytes, struct upload_reading *reading, struct sheet *ret_sheet,
                               struct blame *ret_blame) {
    enum status status = sheet_open_judged(text, bytes, upload_judge_header, reading, ret_sheet, ret_blame);
    if (status != STATUS_MISSING) return status;
    if (upload_anchor(reading->guide).bytes == 0 || !sheet_open_plain(text, bytes, ret_sheet))
        return blame_line(
            ret_blame, 1, status,
            "this is a file of an unknown kind: there is no header row with llr, loglik, probability, vote or value; name a column, as in --column vote=2");
    return STATUS_OK;
}

static enum status upload_take_rows(struct upload_work *work, struct sheet *sheet, struct named_row *record,
                                    struct blame *ret_blame) {
    for (uint32_t i = 0; i < sheet->width; i++)
        record->columns[i] =
            (struct column){i < sheet->header.count ? sheet_name(sheet->header.fields[i]) : slice_of_text(""), i + 1};
    for (uint32_t i = 0; i < sheet->width; i++) record->names[i] = record->columns[i].name;
    record->count = sheet->width;
    record->line = sheet->line;
    work->row = (struct evidence_row){.record = record, .has_decimal_comma = sheet_has_decimal_comma(sheet)};
    TRY(guide_check(work->reading->guide, record->columns, record->count, ret_blame));
    TRY(row_find_roles(&work->row, work->reading->guide, ret_blame));
    if (!row_has_amount(&work->row)) return upload_refuse_lack(&work->row, ret_blame);
    upload_note_columns(work);
    for (struct sheet_row row;;) {
        enum status status = sheet_next(sheet, &row, ret_blame);
        if (status != STATUS_OK) return status == STATUS_NOT_FOUND ? STATUS_OK : status;
        record->line = row.line;
        for (uint32_t i = 0; i < sheet->width; i++) record->values[i] = sheet_trim(sheet->record.fields[i]);
        TRY(row_put(&work->row, work->reading, work->upload, ret_blame));
    }
}

/* A marking in a title or in any comment is the whole table's. */
static void upload_find_marking(struct upload_reading *reading, struct slice text, const char *rows) {
    struct marking_reader reader = {reading->guide, &reading->omitted.restrictions};
    while (text.bytes > 0) {
        bool is_above = (const char *)text.data < rows;
        struct slice line = scan_line(&text);
        if (is_above || scan_begins(line, "#"))
            reading->marking = marking_stricter(reading->marking, marking_in_text(reader, line));
    }
}

enum status upload_from_csv(char *text, size_t bytes, struct upload_reading *reading, struct upload *ret_upload,
                            struct blame *ret_blame) {
    struct sheet sheet;
    struct named_row record;
    struct upload_work *work = upload_work_begin(reading, ret_upload);
    enum status status = upload_open(text, bytes, reading, &sheet, ret_blame);
    if (status != STATUS_OK) return upload_work_end(work, status);
    upload_find_marking(reading, slice_of(text, bytes), sheet.csv.at);
    status = upload_take_rows(work, &sheet, &record, ret_blame);
    reading->notes.titles = sheet.titles;
    reading->notes.totals = sheet.totals;
    return upload_work_end(work, status);
}
