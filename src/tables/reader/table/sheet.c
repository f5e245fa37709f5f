/* Sheets (reader/table/sheet.h). */
#include "reader/table/sheet.h"

#include <stdio.h>
#include <stdlib.h>

#include "base/check.h"
#include "base/num.h"
#include "text/scan.h"
#include "text/words.h"

enum { HEADER_LINES_MAX = 100, HEADER_BYTES_MAX = 65536, SHOWN_BYTES = 40 };

static const char sheet_separators[] = {',', ';', '\t', '|'};

struct slice sheet_trim(struct slice text) {
    if (text.bytes > 0 && (int8_t)text.data[0] > ' ' && (int8_t)text.data[text.bytes - 1] > ' ') return text;
    for (;;) {
        size_t bytes = text.bytes;
        if (bytes > 0 && (text.data[0] == ' ' || text.data[0] == '\t')) text = slice_of(text.data + 1, bytes - 1);
        (void)scan_prefix(&text, "\xc2\xa0");
        if (text.bytes > 0 && strchr(" \t", text.data[text.bytes - 1]) != NULL && text.data[text.bytes - 1] != '\0')
            text.bytes--;
        if (text.bytes > 1 && memcmp(text.data + text.bytes - 2, "\xc2\xa0", 2) == 0) text.bytes -= 2;
        if (text.bytes == bytes) return text;
    }
}

/* The header. */

/* Lists of indicators have their header in a comment. */
struct slice sheet_name(struct slice field) {
    field = sheet_trim(field);
    return scan_prefix(&field, "#") ? sheet_trim(field) : field;
}

/* The wanted column with this name, or -1. Case is ignored, and blanks, hyphens and underscores are equivalent.
 * `ret_rank` is the name's index among the column's aliases. */
static int find_column(const struct sheet *sheet, struct slice name, size_t *ret_rank) {
    char spelled[WORDS_BYTES_MAX + 1];
    words_spell(sheet_name(name), spelled);
    for (char *at = spelled; *at != '\0'; at++)
        if (*at == '-') *at = '_';
    for (uint32_t i = 0; i < sheet->count; i++)
        for (size_t n = 0; n < SHEET_ALIASES_MAX && sheet->columns[i].names[n] != NULL; n++)
            if (strcmp(spelled, sheet->columns[i].names[n]) == 0) {
                *ret_rank = n;
                return (int)i;
            }
    return -1;
}

struct sheet_header {
    char separator;
    const char *at;
    uint64_t line;
    uint32_t titles; /* non-empty lines above it */
    uint32_t found;
    bool recurs; /* a later line has as many wanted names, and one of its cells */
};

/* The length of the mark before a header in a comment, if its names are in quotes. */
static size_t sheet_mark_bytes(const char *line, size_t bytes) {
    struct slice rest = slice_of(line, bytes);
    return scan_prefix(&rest, "#\"") || scan_prefix(&rest, "# \"") ? bytes - rest.bytes - 1 : 0;
}

/* Counts the wanted names in a line, using this separator. */
static uint32_t count_names(const struct sheet *sheet, char separator, char *line, size_t bytes) {
    struct csv_record record;
    struct csv csv = csv_of(line, bytes);
    uint32_t found = 0;
    size_t rank;
    csv.separator = separator;
    csv.is_padded = true;
    if (csv_next(&csv, &record) != STATUS_OK) return 0;
    for (uint32_t i = 0; i < record.count; i++) found += find_column(sheet, record.fields[i], &rank) >= 0;
    return sheet->judge != NULL ? sheet->judge(sheet->context, &record) : found;
}

static bool sheet_is_blank(const char *line, size_t bytes) {
    size_t at = 0;
    while (at < bytes && line[at] != '\0' && strchr(" \t\r,;|", line[at]) != NULL) at++;
    return at == bytes;
}

/* The length of the record at `line`, whose quoted fields may hold further lines. It is `bytes`, that of the line, unless the record is sound. */
static size_t sheet_record_bytes(const char *line, size_t bytes, const char *end, char separator) {
    bool is_quoted = false;
    const char *at = line;
    for (; at < end && (is_quoted || *at != '\n'); at++) {
        if (*at != '"') continue;
        const char beside = (char)(is_quoted ? (at + 1 < end ? at[1] : separator) : at > line ? at[-1] : separator);
        if (beside != separator && beside != '"' && beside != '\r' && beside != '\n') return bytes;
        is_quoted = !is_quoted;
    }
    return is_quoted ? bytes : (size_t)(at - line);
}

/* Where that record ends, whichever separator it has. */
static const char *sheet_record_end(const char *line, size_t bytes, const char *end) {
    size_t longest = bytes;
    for (size_t i = 0; i < sizeof sheet_separators; i++)
        longest = (size_t)num_max_u64(longest, sheet_record_bytes(line, bytes, end, sheet_separators[i]));
    return line + longest;
}

/* Whether the first lines of two texts differ, but have the same in one column. */
static bool sheet_share_cell(struct slice text, struct slice other, char separator) {
    struct slice first = scan_trim(scan_line(&text)), second = scan_trim(scan_line(&other));
    const char stop[] = {separator, '\0'};
    while (first.bytes > 0 && !slice_equal(first, second)) {
        const struct slice cell = scan_until(&first, stop);
        if (slice_equal(cell, scan_until(&second, stop)) && cell.bytes > 2) return true;
        if (first.bytes > 2 && slice_equal(first, second)) return true;
    }
    return false;
}

/* The header is the line with the most wanted names. Anything may precede it. */
static struct sheet_header sheet_find_header(const struct sheet *sheet, const char *text, size_t bytes) {
    struct sheet_header best = {0};
    const char *end = text + bytes;
    uint32_t titles = 0;
    char *copy = malloc(HEADER_BYTES_MAX);
    CHECK(copy != NULL);
    uint64_t line = 1;
    const char *record_end = text; /* a line before this is within a cell */
    for (const char *at = text; at < end && line <= HEADER_LINES_MAX; line++) {
        at += sheet_mark_bytes(at, (size_t)(end - at));
        const char *newline = memchr(at, '\n', (size_t)(end - at));
        size_t line_bytes = (size_t)((newline != NULL ? newline : end) - at);
        size_t looked_at = num_min_size(line_bytes, HEADER_BYTES_MAX);
        const bool is_within = at < record_end;
        if (!is_within) record_end = sheet_record_end(at, line_bytes, end);
        for (size_t i = 0; i < sizeof sheet_separators && !is_within; i++) {
            memcpy(copy, at, looked_at);
            uint32_t found = count_names(sheet, sheet_separators[i], copy, looked_at);
            if (found > best.found) best = (struct sheet_header){sheet_separators[i], at, line, titles, found, false};
            best.recurs |= found > 0 && found == best.found && sheet_separators[i] == best.separator &&
                           sheet_share_cell(slice_of(best.at, (size_t)(end - best.at)), slice_of(at, line_bytes),
                                            best.separator);
        }
        titles += !sheet_is_blank(at, line_bytes);
        at += line_bytes + 1;
    }
    free(copy);
    return best;
}

/* If two columns are aliases of each other, the earlier alias wins. */
static enum status take_header(struct sheet *sheet, const struct csv_record *record, struct blame *ret_blame) {
    size_t ranks[SHEET_COLUMNS_MAX] = {0};
    uint32_t places[SHEET_COLUMNS_MAX] = {0};
    sheet->width = record->count;
    sheet->line = record->line;
    for (uint32_t i = 0; i < record->count; i++) {
        struct slice name = record->fields[i];
        size_t rank = 0;
        int column = find_column(sheet, name, &rank);
        sheet->place[i] = (int8_t)column;
        bool is_second = column >= 0 && sheet->has[column];
        if (is_second && ranks[column] == rank)
            return blame_line(ret_blame, record->line, STATUS_BAD_VALUE, "column \"%.*s\" appears twice",
                              (int)num_min_size(name.bytes, SHOWN_BYTES), (const char *)name.data);
        uint32_t loser = is_second && ranks[column] > rank ? places[column] : i;
        if (is_second) sheet->place[loser] = -1;
        if (column < 0 || (is_second && loser == i)) continue;
        ranks[column] = rank;
        places[column] = i;
        sheet->has[column] = true;
    }
    while (sheet->width > 0 && sheet_trim(record->fields[sheet->width - 1]).bytes == 0) sheet->width--;
    return STATUS_OK;
}

static enum status refuse_record(const struct sheet *sheet, enum status status, struct blame *ret_blame) {
    const char *why = status == STATUS_TRUNCATED ? "the quote that begins here is never closed"
                      : status == STATUS_TOO_MANY
                          ? "more than 256 fields; keep only the columns that are needed"
                          : "misplaced quote; enclose the whole field in quotes and double any quotes inside it";
    return blame_line(ret_blame, sheet->csv.line, status, "%s", why);
}

static enum status refuse_header(const struct sheet *sheet, const char *text, size_t bytes, struct blame *ret_blame) {
    char names[BLAME_TEXT_BYTES] = "";
    size_t used = 0;
    const char *newline = memchr(text, '\n', bytes);
    size_t first = newline != NULL ? (size_t)(newline - text) : bytes;
    for (uint32_t i = 0; i < sheet->count && used < sizeof names; i++)
        used += (size_t)snprintf(names + used, sizeof names - used, "%s%s", i > 0 ? ", " : "",
                                 sheet->columns[i].names[0]);
    return blame_line(ret_blame, 1, STATUS_MISSING,
                      "no header row with any of the columns %s; the first row is \"%.*s\"", names,
                      (int)num_min_size(first, SHOWN_BYTES), text);
}

/* Old programs on Macs end lines with a carriage return alone. */
static void end_lines(char *text, size_t bytes) {
    if (memchr(text, '\n', bytes) != NULL) return;
    for (char *at = text; (at = memchr(at, '\r', bytes - (size_t)(at - text))) != NULL;) *at = '\n';
}

enum status sheet_take_header(struct sheet *sheet, struct blame *ret_blame) {
    enum status status = csv_next(&sheet->csv, &sheet->header);
    if (status != STATUS_OK) return refuse_record(sheet, status, ret_blame);
    return take_header(sheet, &sheet->header, ret_blame);
}

static void sheet_begin_at(struct sheet *sheet, char *text, struct sheet_header header) {
    sheet->titles = header.titles;
    sheet->csv.separator = header.separator;
    sheet->csv.at = text + (header.at - text);
    sheet->csv.is_padded = true;
    sheet->line = sheet->csv.line = header.line;
}

static enum status sheet_open_named(char *text, size_t bytes, struct sheet *sheet, struct blame *ret_blame) {
    if (bytes > 0) end_lines(text, bytes);
    struct sheet_header header = sheet_find_header(sheet, text, bytes);
    if (header.found == 0) return refuse_header(sheet, text, bytes, ret_blame);
    sheet_begin_at(sheet, text, header);
    return sheet_take_header(sheet, ret_blame);
}

bool sheet_would_take_row(char *text, size_t bytes, sheet_judge *judge, void *context) {
    const struct sheet sheet = {.judge = judge, .context = context};
    if (bytes > 0) end_lines(text, bytes);
    const struct sheet_header header = sheet_find_header(&sheet, text, bytes);
    return header.titles > 0 && header.recurs;
}

enum status sheet_open(char *text, size_t bytes, const struct sheet_column *columns, uint32_t count,
                       struct sheet *ret_sheet, struct blame *ret_blame) {
    CHECK(count <= SHEET_COLUMNS_MAX);
    *ret_sheet = (struct sheet){.csv = csv_of(text, bytes), .columns = columns, .count = count};
    return sheet_open_named(text, bytes, ret_sheet, ret_blame);
}

enum status sheet_open_judged(char *text, size_t bytes, sheet_judge *judge, void *context, struct sheet *ret_sheet,
                              struct blame *ret_blame) {
    *ret_sheet = (struct sheet){.csv = csv_of(text, bytes), .judge = judge, .context = context};
    return sheet_open_named(text, bytes, ret_sheet, ret_blame);
}

/* Tables without known names. */

/* 0 for a blank line or a comment. */
static uint32_t sheet_count_fields(struct slice line, char separator) {
    uint32_t count = 1;
    bool is_quoted = false;
    if (sheet_is_blank((const char *)line.data, line.bytes) || scan_begins(line, "#")) return 0;
    for (size_t i = 0; i < line.bytes; i++) {
        is_quoted ^= line.data[i] == '"';
        count += !is_quoted && line.data[i] == (uint8_t)separator;
    }
    return count;
}

/* The first of the lines that have the commonest number of fields above one; `found` is how many there are. */
static struct sheet_header sheet_find_shape(const char *text, size_t bytes, char separator, uint32_t *ret_width) {
    struct sheet_header firsts[CSV_FIELDS_MAX + 1] = {0};
    uint32_t titles = 0, best = 1;
    uint64_t line = 1;
    for (const char *at = text, *end, *record_end = text; at < text + bytes && titles < HEADER_LINES_MAX;
         at = end + 1, line++) {
        end = memchr(at, '\n', bytes - (size_t)(at - text));
        if (end == NULL) end = text + bytes;
        if (at < record_end) continue;
        record_end = sheet_record_end(at, (size_t)(end - at), text + bytes);
        uint32_t width = sheet_count_fields(slice_of(at, (size_t)(record_end - at)), separator);
        if (width == 0 || width > CSV_FIELDS_MAX) continue;
        if (firsts[width].found++ == 0) firsts[width] = (struct sheet_header){separator, at, line, titles, 1, false};
        if (width > 1 && (best == 1 || firsts[width].found > firsts[best].found)) best = width;
        titles++;
    }
    *ret_width = 2 * firsts[best].found > firsts[1].found ? best : 1;
    return firsts[*ret_width];
}

enum status sheet_check_first_line(struct slice text, struct blame *ret_blame) {
    const struct sheet sheet = {.csv.line = 1};
    const struct slice line = scan_line(&text);
    bool is_open = false;
    for (size_t i = 0; i < sizeof sheet_separators; i++)
        if (sheet_count_fields(line, sheet_separators[i]) > CSV_FIELDS_MAX)
            return refuse_record(&sheet, STATUS_TOO_MANY, ret_blame);
    for (size_t i = 0; i < line.bytes; i++)
        is_open ^=
            line.data[i] == '"' && (is_open || i == 0 || line.data[i - 1] == '"' ||
                                    memchr(sheet_separators, line.data[i - 1], sizeof sheet_separators) != NULL);
    return is_open && !scan_begins(line, "#") && !scan_has(text, "\"")
               ? refuse_record(&sheet, STATUS_TRUNCATED, ret_blame)
               : STATUS_OK;
}

bool sheet_open_plain(char *text, size_t bytes, struct sheet *ret_sheet) {
    struct sheet_header best = {0};
    if (bytes > 0) end_lines(text, bytes);
    *ret_sheet = (struct sheet){.csv = csv_of(text, bytes)};
    for (size_t i = 0; i < sizeof sheet_separators; i++) {
        uint32_t width;
        struct sheet_header shape = sheet_find_shape(text, bytes, sheet_separators[i], &width);
        if (best.found > 0 && (width == 1 || (ret_sheet->width > 1 && shape.found <= best.found))) continue;
        best = shape;
        ret_sheet->width = width;
    }
    memset(ret_sheet->place, -1, sizeof ret_sheet->place);
    if (best.found > 0) sheet_begin_at(ret_sheet, text, best);
    return best.found > 0;
}

enum status sheet_open_at(char *text, size_t bytes, struct sheet_start start, struct sheet *ret_sheet,
                          struct blame *ret_blame) {
    struct sheet_header header = {.separator = start.separator, .at = text, .line = 1};
    const char *end = text + bytes, *newline;
    if (bytes > 0) end_lines(text, bytes);
    for (; header.line < start.line && (newline = memchr(header.at, '\n', (size_t)(end - header.at))) != NULL;
         header.line++) {
        header.titles += !sheet_is_blank(header.at, (size_t)(newline - header.at));
        header.at = newline + 1;
    }
    header.at += sheet_mark_bytes(header.at, (size_t)(end - header.at));
    struct slice rest = slice_of(header.at, (size_t)(end - header.at));
    const size_t line_bytes =
        (newline = memchr(rest.data, '\n', rest.bytes)) != NULL ? (size_t)(newline - header.at) : rest.bytes;
    if (header.line < start.line || sheet_is_blank(header.at, line_bytes))
        return blame_line(ret_blame, start.line, STATUS_MISSING,
                          "the table should begin in this line, which is empty");
    *ret_sheet = (struct sheet){.csv = csv_of(text, bytes)};
    memset(ret_sheet->place, -1, sizeof ret_sheet->place);
    sheet_begin_at(ret_sheet, text, header);
    if (start.has_header) return sheet_take_header(ret_sheet, ret_blame);
    ret_sheet->width = sheet_count_fields(
        slice_of(header.at, sheet_record_bytes(header.at, line_bytes, end, start.separator)), start.separator);
    return ret_sheet->width <= CSV_FIELDS_MAX ? STATUS_OK : refuse_record(ret_sheet, STATUS_TOO_MANY, ret_blame);
}

/* Rows. */

bool sheet_is_total(struct slice text) {
    text = sheet_trim(text);
    if (text.bytes > 0 && text.data[text.bytes - 1] == ':') text.bytes--;
    return words_are(text, "total|totals|grand total|sum|summe|gesamt|subtotal|average|mean|mittelwert|durchschnitt");
}

/* The first non-empty field, if any. */
static struct slice first_field(const struct csv_record *record) {
    for (uint32_t i = 0; i < record->count; i++)
        if (sheet_trim(record->fields[i]).bytes > 0) return record->fields[i];
    return slice_of(NULL, 0);
}

/* Whether only totals follow. The rows are examined raw, because unquoting would modify the text. */
static bool only_totals_follow(const struct sheet *sheet) {
    const char *at = sheet->csv.at;
    while (at < sheet->csv.end) {
        const char *newline = memchr(at, '\n', (size_t)(sheet->csv.end - at));
        const char *end = newline != NULL ? newline : sheet->csv.end;
        while (at < end && (*at == sheet->csv.separator || strchr(" \t\r\"", *at) != NULL)) at++;
        const char *to = at;
        while (to < end && *to != sheet->csv.separator && *to != '"' && *to != '\r') to++;
        if (at < to && !sheet_is_total(slice_of(at, (size_t)(to - at)))) return false;
        at = end + 1;
    }
    return true;
}

/* Empty fields beyond the header's last name don't count. */
static bool sheet_record_fits(const struct sheet *sheet) {
    uint32_t count = sheet->record.count;
    while (count > sheet->width && sheet_trim(sheet->record.fields[count - 1]).bytes == 0) count--;
    return count == sheet->width;
}

enum status sheet_check_width(const struct sheet *sheet, struct blame *ret_blame) {
    const struct csv_record *record = &sheet->record;
    if (sheet_record_fits(sheet)) return STATUS_OK;
    return blame_line(ret_blame, record->line, STATUS_BAD_FORMAT, "%u fields, but the header has %u",
                      (unsigned)record->count, (unsigned)sheet->width);
}

/* Of a line that begins with '#'. A spreadsheet pads a comment with empty fields. */
static bool sheet_is_comment(const struct sheet *sheet) {
    const struct csv_record *record = &sheet->record;
    uint32_t filled = 0;
    for (uint32_t i = 0; i < record->count; i++) filled += sheet_trim(record->fields[i]).bytes > 0;
    return record->count != sheet->width && (filled == 1 || !sheet_record_fits(sheet));
}

enum status sheet_next(struct sheet *sheet, struct sheet_row *ret_row, struct blame *ret_blame) {
    struct csv_record *record = &sheet->record;
    for (const char *from = sheet->csv.at;;) {
        sheet->aside = slice_of(from, (size_t)(sheet->csv.at - from));
        enum status status = csv_next(&sheet->csv, record);
        if (status == STATUS_NOT_FOUND) return status;
        if (status != STATUS_OK) return refuse_record(sheet, status, ret_blame);
        struct slice first = first_field(record);
        if (sheet->key > 0 && sheet->key <= record->count && record->fields[sheet->key - 1].bytes > 0) break;
        if (first.bytes == 0) continue;
        if (first.data[0] == '#' && sheet_is_comment(sheet)) continue;
        if (!sheet_is_total(first) || !only_totals_follow(sheet)) break;
        sheet->totals++;
    }
    if (!sheet->is_ragged) TRY(sheet_check_width(sheet, ret_blame));
    *ret_row = (struct sheet_row){.line = record->line};
    for (uint32_t i = 0; i < sheet->width && i < record->count; i++)
        if (sheet->place[i] >= 0) ret_row->fields[sheet->place[i]] = sheet_trim(record->fields[i]);
    return STATUS_OK;
}
