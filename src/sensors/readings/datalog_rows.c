#include "readings/datalog_rows.h"

#include "reader/field/advice.h"
#include "reader/sniff.h"
#include "text/scan.h"

/* Tables. */

/* The header is the widest row that names a time. */
static uint32_t datalog_rows_judge_header(void *context, const struct csv_record *header) {
    struct datalog_rows *rows = context;
    struct named_row *record = &rows->record;
    uint32_t filled = 0;
    record->count = header->count;
    for (uint32_t i = 0; i < header->count; i++) {
        record->columns[i] = (struct column){sheet_name(header->fields[i]), 0};
        record->names[i] = logger_bare_name(record->columns[i].name);
        filled += record->names[i].bytes > 0;
    }
    return filled > 0 && datalog_roles_name_time(rows->guide, record) ? filled : 0;
}

static enum status datalog_rows_open_table(struct datalog_rows *rows, char *text, size_t bytes,
                                           struct blame *ret_blame) {
    struct sheet *sheet = &rows->sheet;
    const enum status status = sheet_open_judged(text, bytes, datalog_rows_judge_header, rows, sheet, ret_blame);
    if (status != STATUS_MISSING) return status;
    TRY(sheet_check_first_line(slice_of(text, bytes), ret_blame));
    if (!sheet_open_plain(text, bytes, sheet)) return blame_line(ret_blame, 0, STATUS_NOT_FOUND, "it is empty");
    TRY(sheet_take_header(sheet, ret_blame));
    /* A spreadsheet fills a title's row with empty cells. */
    while (sheet->width <= 1 && sheet->header.count > 1 && sheet->csv.at < sheet->csv.end)
        TRY(sheet_take_header(sheet, ret_blame));
    return STATUS_OK;
}

/* R writes each row's number first, and no heading above it. Then the row's time stands one column to the right. */
static bool datalog_rows_begin_with_number(const struct datalog_rows *rows) {
    const struct csv_record *row = &rows->sheet.record;
    return row->count == rows->sheet.header.count + 1 && sheet_trim(row->fields[row->count - 1]).bytes > 0 &&
           scan_only(sheet_trim(row->fields[0]), SCAN_DIGITS) &&
           datalog_roles_is_written_time(sheet_trim(row->fields[1]));
}

/* Loggers leave out the columns for events at the end of a row. */
static enum status datalog_rows_take_values(struct datalog_rows *rows, struct blame *ret_blame) {
    struct csv_record *row = &rows->sheet.record;
    struct named_row *record = &rows->record;
    if (!rows->has_rows) rows->has_row_names = datalog_rows_begin_with_number(rows);
    if (rows->has_row_names) memmove(row->fields, row->fields + 1, --row->count * sizeof *row->fields);
    for (uint32_t i = 0; i < record->count; i++)
        record->values[i] = i < row->count ? sheet_trim(row->fields[i]) : slice_of_text("");
    record->line = row->line;
    return row->count < record->count && record->form != NULL ? STATUS_OK
                                                              : sheet_check_width(&rows->sheet, ret_blame);
}

/* Files that are joined, and a logger that starts again, repeat the header. */
static bool datalog_rows_repeat_header(const struct named_row *record) {
    for (uint32_t i = 0; i < record->count; i++)
        if (!slice_equal(record->values[i], record->columns[i].name)) return false;
    return true;
}

static enum status datalog_rows_take_table(struct datalog_rows *rows, struct blame *ret_blame) {
    struct named_row *record = &rows->record;
    for (struct sheet_row row;;) {
        const enum status status = sheet_next(&rows->sheet, &row, ret_blame);
        if (status != STATUS_OK) return status == STATUS_NOT_FOUND ? STATUS_OK : status;
        TRY(datalog_rows_take_values(rows, ret_blame));
        if (datalog_rows_repeat_header(record) ||
            (!rows->has_rows && record->form == NULL && logger_take_units(record)))
            continue;
        rows->has_rows = true;
        TRY(rows->visit(rows->context, record, ret_blame));
    }
}

static enum status datalog_rows_read_table(struct datalog_rows *rows, char *text, size_t bytes,
                                           struct blame *ret_blame) {
    rows->form = DATALOG_TABLE;
    rows->has_form = false;
    TRY(datalog_rows_open_table(rows, text, bytes, ret_blame));
    logger_take_columns(slice_of(text, bytes), &rows->sheet, &rows->record);
    rows->has_form = rows->sheet.is_ragged = true;
    rows->has_decimal_comma = sheet_has_decimal_comma(&rows->sheet);
    return datalog_rows_take_table(rows, ret_blame);
}

/* JSON and lines. */

static struct logs_reader datalog_rows_reader(const struct datalog_rows *rows, struct blame *ret_blame) {
    return (struct logs_reader){rows->visit, rows->context, rows->now_us, ret_blame,
                                .is_known = rows->form == DATALOG_LINES};
}

static enum status datalog_rows_read_json(struct datalog_rows *rows, struct slice text, struct blame *ret_blame) {
    const enum status status = logs_read_senml(text, datalog_rows_reader(rows, ret_blame));
    return status != STATUS_NOT_FOUND ? status
                                      : records_read(text, slice_of(NULL, 0), rows->visit, rows->context, ret_blame);
}

/* Takes the line's first word. */
static bool datalog_rows_take_topic(struct slice *line) {
    const struct slice topic = scan_word(line);
    return scan_has(topic, "/") && !scan_begins(topic, SCAN_DIGITS "#\"") &&
           scan_before(topic, ",;\t|").bytes == topic.bytes;
}

/* The message may be a word, as in "plant/door open". With several it could be a title, so only the next line tells. */
bool datalog_rows_begin_with_topic(struct slice text) {
    struct slice first = {0};
    while (first.bytes == 0 && text.bytes > 0) first = scan_line(&text);
    struct slice second = scan_line(&text);
    if (!datalog_rows_take_topic(&first) || first.bytes == 0 || scan_before(first, ",;\t|").bytes < first.bytes)
        return false;
    return second.bytes > 0 ? datalog_rows_take_topic(&second) : !scan_has(first, " ");
}

enum status datalog_rows_read(struct datalog_rows *rows, char *text, size_t bytes, struct blame *ret_blame) {
    const struct slice all = slice_of(text, bytes);
    const enum sniffed format = sniff_format(all);
    const char *refusal = sniff_refusal(format);
    if (refusal != NULL) return blame_line(ret_blame, 0, STATUS_BAD_FORMAT, "%s", refusal);
    for (const char *at = text; bytes > 0 && (at = memchr(at, '\n', bytes - (size_t)(at - text))) != NULL; at++)
        rows->line++;
    rows->form = format != SNIFFED_TABLE              ? DATALOG_JSON
                 : datalog_rows_begin_with_topic(all) ? DATALOG_LINES
                                                      : DATALOG_TABLE;
    rows->has_form = true;
    if (rows->form == DATALOG_JSON) return datalog_rows_read_json(rows, all, ret_blame);
    const struct logs_reader reader = datalog_rows_reader(rows, ret_blame);
    rows->form = DATALOG_LINES;
    const enum status status = logs_read_lines(all, reader);
    return status != STATUS_NOT_FOUND ? status : datalog_rows_read_table(rows, text, bytes, ret_blame);
}

enum status datalog_rows_read_line(struct datalog_rows *rows, char *line, size_t bytes, struct blame *ret_blame) {
    enum status status;
    rows->is_followed = true;
    rows->line++;
    if (scan_trim(scan_before(slice_of(line, bytes), "\r\n")).bytes == 0) return STATUS_OK;
    if (rows->form == DATALOG_TABLE) {
        rows->sheet.csv.at = line;
        rows->sheet.csv.end = line + bytes;
        rows->sheet.csv.line = rows->line;
        status = datalog_rows_take_table(rows, ret_blame);
    } else if (rows->form == DATALOG_JSON) {
        status = datalog_rows_read_json(rows, slice_of(line, bytes), ret_blame);
    } else {
        status = logs_read_lines(slice_of(line, bytes), datalog_rows_reader(rows, ret_blame));
    }
    ret_blame->line = rows->line;
    return status;
}
