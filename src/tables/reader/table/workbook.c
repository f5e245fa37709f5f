#include "reader/table/workbook.h"

#include <expat.h>
#include <jansson.h>
#include <malloc.h>
#include <math.h>
#include <stdio.h>
#include <strings.h>
#include <time.h>
#include <zip.h>

#include "base/num.h"
#include "reader/field/meaning.h"
#include "reader/field/names.h"
#include "reader/field/score.h"
#include "reader/table/csv.h"
#include "text/array.h"
#include "text/scan.h"

#define WORKBOOK_MAIN "xl/workbook.xml"

enum {
    WORKBOOK_PIECE_BYTES = 1 << 18,
    WORKBOOK_PARSER_BYTES = 8 << 20, /* a sound part needs about two pieces */
    WORKBOOK_ENTRIES_MAX = 1 << 14,  /* pictures included; each part is sought among them all */
    WORKBOOK_DEPTH_MAX = 64,
    WORKBOOK_PARTS_MAX = 1024,
    WORKBOOK_PATH_BYTES = 256,
    /* Excel's own limits. */
    WORKBOOK_ROWS_MAX = 1 << 20,
    WORKBOOK_STYLES_MAX = 1 << 16,
    WORKBOOK_DAYS_MAX = 2958465,
    /* The number of 1 January 1970, in its two calendars. */
    WORKBOOK_UNIX_DAY = 25569,
    WORKBOOK_UNIX_DAY_1904 = 24107,
    WORKBOOK_DAY_S = 86400,
    WORKBOOK_DIGITS = 13, /* of a fraction that somebody has typed, at most; Excel stores 17 */
};

/* How a number is shown. A smaller one is the width to which zeros fill it, as in the id 007. */
enum { WORKBOOK_AS_DATE = 32, WORKBOOK_AS_CLOCK, WORKBOOK_AS_CLOCK_AFTER_T, WORKBOOK_AS_TIME };

/* An element is known by its depth too, since extensions and drawings use the same names. */
enum { WORKBOOK_SHARED_DEPTH = 2, WORKBOOK_ROW_DEPTH, WORKBOOK_CELL_DEPTH };

/* A part of `texts`. */
struct workbook_text {
    uint32_t at, bytes;
};

struct workbook_cell {
    uint32_t row, column; /* from 1 */
    uint32_t last_row;    /* down to which it is merged; else 0 */
    uint32_t clock_bytes; /* of " 00:00:00" after the text, which counts if others in the column have a clock */
    struct workbook_text text;
};

/* Merged cells. */
struct workbook_range {
    struct workbook_cell corner;
    uint32_t last_column;
};

struct workbook {
    zip_t *archive;
    XML_Parser parser;
    struct blame *blame;
    enum status status;
    uint64_t unpacked;
    uint32_t depth;
    json_t *parts;                    /* their paths, by id and by type */
    json_t *sheets;                   /* their names, by id */
    json_t *hidden;                   /* the same for those that the user can't see */
    char folder[WORKBOOK_PATH_BYTES]; /* of the main part */
    bool is_1904, is_in_styles;
    bool is_as_stored;  /* cells are read as 0.8.0 did, to which a sample that it has drawn is bound */
    bool is_latest;     /* 0.9.0 read covered cells too, and kept the exponents of short numbers */
    bool is_uncomputed; /* its writer has left the formulas to the spreadsheet that opens it */
    bool has_clock[CSV_FIELDS_MAX + 1];
    uint8_t formats[WORKBOOK_STYLES_MAX], styles[WORKBOOK_STYLES_MAX];
    uint32_t styles_count;
    char *texts;
    size_t bytes, capacity;
    struct workbook_text *shared;
    struct workbook_cell *cells;   /* those that are filled */
    struct workbook_range *ranges; /* of the sheet that is open */
    size_t shared_count, count, ranges_count;
    size_t first; /* of the sheet that is open */
    uint32_t width;
    /* The cell or shared text that is open. */
    struct workbook_cell cell;
    uint8_t style;
    enum { WORKBOOK_NUMBER, WORKBOOK_SHARED, WORKBOOK_BOOLEAN, WORKBOOK_STRING, WORKBOOK_ERROR } type;
    bool is_in_value, is_phonetic, has_formula, has_result, is_inline;
};

static void workbook_refuse(struct workbook *book, uint64_t line, enum status status, const char *why) {
    if (book->status == STATUS_OK) book->status = blame_line(book->blame, line, status, "%s", why);
    if (book->parser != NULL) (void)XML_StopParser(book->parser, XML_FALSE);
}

static void workbook_refuse_size(struct workbook *book) {
    workbook_refuse(book, 0, STATUS_TOO_LARGE, "the workbook unpacks to more than 256 MiB");
}

static void workbook_refuse_damage(struct workbook *book) {
    workbook_refuse(book, 0, STATUS_BAD_FORMAT, "the workbook is damaged; save it again, or as CSV");
}

/* XML. */

/* Programs choose their own prefixes. */
static bool workbook_is(const char *name, const char *wanted) {
    const char *colon = strchr(name, ':');
    return strcmp(colon != NULL ? colon + 1 : name, wanted) == 0;
}

/* Empty if there is none. */
static const char *workbook_attribute(const char **attributes, const char *name) {
    while (*attributes != NULL && !workbook_is(*attributes, name)) attributes += 2;
    return *attributes != NULL ? attributes[1] : "";
}

/* UINT32_MAX if it is none. */
static uint32_t workbook_number(struct slice digits) {
    uint32_t number = 0;
    if (!scan_only(digits, SCAN_DIGITS) || digits.bytes > 9) return UINT32_MAX;
    for (size_t i = 0; i < digits.bytes; i++) number = 10 * number + (uint32_t)(digits.data[i] - '0');
    return number;
}

static uint32_t workbook_index(const char **attributes, const char *name) {
    return workbook_number(slice_of_text(workbook_attribute(attributes, name)));
}

static void workbook_append(struct workbook *book, const char *text, size_t bytes) {
    if (book->bytes + bytes >= book->capacity) {
        book->capacity = 2 * (book->bytes + bytes) + 1;
        book->texts = realloc(book->texts, book->capacity);
        CHECK(book->texts != NULL);
    }
    memcpy(book->texts + book->bytes, text, bytes);
    book->bytes += bytes;
}

static void workbook_on_text(void *context, const char *text, int bytes) {
    struct workbook *book = context;
    if (book->is_in_value && !book->is_phonetic) workbook_append(book, text, (size_t)bytes);
}

/* No spreadsheet writes one, and only it could declare entities. */
static void workbook_on_doctype(void *context, const char *name, const char *system, const char *public,
                                int has_subset) {
    (void)name, (void)system, (void)public, (void)has_subset;
    workbook_refuse_damage(context);
}

/* Parts and styles. */

static void workbook_take_relation(struct workbook *book, const char **attributes) {
    const char *target = workbook_attribute(attributes, "Target"),
               *type = strrchr(workbook_attribute(attributes, "Type"), '/');
    json_t *path = target[0] == '/' ? json_string(target + 1) : json_sprintf("%s%s", book->folder, target);
    (void)json_object_set(book->parts, workbook_attribute(attributes, "Id"), path);
    (void)json_object_set_new(book->parts, type, path);
}

static uint8_t workbook_format_of(const struct workbook *book, const char *code) {
    if (scan_only(slice_of_text(code), "0") && strlen(code) < WORKBOOK_AS_DATE) return (uint8_t)strlen(code);
    const bool has_t = strstr(code, "\\T") != NULL || strstr(code, "\"T\"") != NULL || strstr(code, "dT") != NULL;
    bool has_day = false, has_hour = false;
    for (; *code != '\0'; code++) {
        has_day |= strchr("dDyY", *code) != NULL;
        has_hour |= strchr("hH", *code) != NULL;
        if (strchr("\\_*", *code) != NULL && code[1] != '\0')
            code++;
        else if (*code == '"' || *code == '[')
            code = strchr(code + 1, *code == '[' ? ']' : '"');
        if (code == NULL) break;
    }
    if (book->is_as_stored) return has_day ? WORKBOOK_AS_DATE : 0;
    if (!has_day) return has_hour ? WORKBOOK_AS_TIME : 0;
    return !has_hour ? WORKBOOK_AS_DATE : has_t ? WORKBOOK_AS_CLOCK_AFTER_T : WORKBOOK_AS_CLOCK;
}

/* The formats that a workbook need not spell out (ECMA-376, part 1, 18.8.30), with the East Asian and Thai ones. */
static void workbook_know_formats(struct workbook *book) {
    static const struct {
        uint8_t first, last, shown;
    } known[] = {{14, 17, WORKBOOK_AS_DATE},  {18, 21, WORKBOOK_AS_TIME}, {22, 22, WORKBOOK_AS_CLOCK},
                 {27, 31, WORKBOOK_AS_DATE},  {32, 33, WORKBOOK_AS_TIME}, {34, 36, WORKBOOK_AS_DATE},
                 {50, 58, WORKBOOK_AS_DATE},  {71, 74, WORKBOOK_AS_DATE}, {75, 76, WORKBOOK_AS_TIME},
                 {77, 77, WORKBOOK_AS_CLOCK}, {81, 81, WORKBOOK_AS_DATE}};
    for (size_t i = 0; i < sizeof known / sizeof *known; i++)
        memset(book->formats + known[i].first, known[i].shown, known[i].last - known[i].first + 1u);
    if (!book->is_as_stored) return;
    memset(book->formats + 18, 0, UINT8_MAX);
    book->formats[22] = WORKBOOK_AS_DATE;
}

static bool workbook_says(const char **attributes, const char *name, const char *words) {
    return scan_is(slice_of_text(workbook_attribute(attributes, name)), words);
}

static void workbook_open_setting(struct workbook *book, const char *name, const char **attributes) {
    const uint32_t format = workbook_index(attributes, "numFmtId") % WORKBOOK_STYLES_MAX;
    if (workbook_is(name, "Relationship")) workbook_take_relation(book, attributes);
    if (workbook_is(name, "sheet"))
        (void)json_object_set_new(
            workbook_says(attributes, "state", "hidden veryHidden") ? book->hidden : book->sheets,
            workbook_attribute(attributes, "id"), json_string(workbook_attribute(attributes, "name")));
    if (workbook_is(name, "workbookPr")) book->is_1904 |= workbook_says(attributes, "date1904", "1 true");
    if (workbook_is(name, "calcPr")) book->is_uncomputed |= workbook_says(attributes, "fullCalcOnLoad", "1 true");
    if (workbook_is(name, "numFmt"))
        book->formats[format] = workbook_format_of(book, workbook_attribute(attributes, "formatCode"));
    if (workbook_is(name, "cellXfs")) book->is_in_styles = true;
    if (workbook_is(name, "xf") && book->is_in_styles && book->styles_count < WORKBOOK_STYLES_MAX)
        book->styles[book->styles_count++] = book->formats[format];
    if (json_object_size(book->parts) + json_object_size(book->sheets) + json_object_size(book->hidden) >
        WORKBOOK_PARTS_MAX)
        workbook_refuse(book, 0, STATUS_TOO_MANY, "the workbook has too many sheets");
}

/* Cells. Rows and cells may leave out their places, and then follow the one before. */

static void workbook_open_row(struct workbook *book, const char **attributes) {
    const uint32_t row =
        workbook_attribute(attributes, "r")[0] != '\0' ? workbook_index(attributes, "r") : book->cell.row + 1;
    if (row <= book->cell.row || row > WORKBOOK_ROWS_MAX) workbook_refuse_damage(book);
    book->cell.row = row;
    book->cell.column = 0;
}

/* Takes the letters of a place such as "B7". */
static uint32_t workbook_take_column(struct slice *place) {
    uint32_t column = 0;
    for (size_t i = 0; i < 3 && place->bytes > 0 && place->data[0] >= 'A' && place->data[0] <= 'Z'; i++) {
        column = 26 * column + (uint32_t)(place->data[0] - 'A' + 1);
        *place = slice_of(place->data + 1, place->bytes - 1);
    }
    return column;
}

static void workbook_open_cell(struct workbook *book, const char **attributes) {
    struct slice place = slice_of_text(workbook_attribute(attributes, "r"));
    const char *type = workbook_attribute(attributes, "t");
    const uint32_t style = workbook_index(attributes, "s");
    const uint32_t column = place.bytes == 0 ? book->cell.column + 1 : workbook_take_column(&place);
    if (column <= book->cell.column || book->cell.row == 0) workbook_refuse_damage(book);
    book->cell.column = column;
    book->style = style < book->styles_count ? book->styles[style] : 0;
    book->type = type[0] == '\0' || type[0] == 'n'       ? WORKBOOK_NUMBER
                 : strcmp(type, "s") == 0                ? WORKBOOK_SHARED
                 : type[0] == 'b'                        ? WORKBOOK_BOOLEAN
                 : type[0] == 'e' && !book->is_as_stored ? WORKBOOK_ERROR
                                                         : WORKBOOK_STRING;
    book->has_formula = book->has_result = book->is_inline = false;
    book->cell.clock_bytes = 0;
}

static int workbook_compare_cells(const void *left, const void *right) {
    const struct workbook_cell *a = left, *b = right;
    return a->row != b->row ? (a->row > b->row) - (a->row < b->row)
                            : (a->column > b->column) - (a->column < b->column);
}

/* A cell that is merged downwards stands for each of those rows. One that is merged sideways is a title, and stays one cell. */
static void workbook_merge(struct workbook *book, const char **attributes) {
    struct slice last = slice_of_text(workbook_attribute(attributes, "ref")), first = scan_until(&last, ":");
    struct workbook_cell corner = {.column = workbook_take_column(&first)};
    corner.row = workbook_number(first);
    if (book->count == book->first || book->is_as_stored) return;
    struct workbook_cell *cell =
        bsearch(&corner, book->cells + book->first, book->count - book->first, sizeof corner, workbook_compare_cells);
    const uint32_t last_column = workbook_take_column(&last);
    corner.last_row = workbook_number(last);
    if (last_column == 0 || corner.last_row > WORKBOOK_ROWS_MAX) return;
    if (cell != NULL) cell->last_row = corner.last_row;
    if (!book->is_latest) return;
    book->ranges = array_extended(book->ranges, book->ranges_count, sizeof *book->ranges);
    book->ranges[book->ranges_count++] =
        (struct workbook_range){corner, last_column < book->width ? last_column : book->width};
}

/* Only the corner of merged cells can be seen, but LibreOffice saves what the others held before. */
static void workbook_drop_covered(struct workbook *book) {
    uint32_t covered_rows[CSV_FIELDS_MAX + 1] = {0}; /* the last one, by column */
    size_t kept = book->first, next = 0;
    if (book->ranges_count == 0) return;
    array_sort(book->ranges, book->ranges_count, sizeof *book->ranges, workbook_compare_cells);
    for (const struct workbook_cell *cell = book->cells + kept; cell < book->cells + book->count; cell++) {
        for (; next < book->ranges_count && workbook_compare_cells(&book->ranges[next].corner, cell) < 0; next++)
            for (uint32_t c = book->ranges[next].corner.column; c <= book->ranges[next].last_column; c++)
                covered_rows[c] = book->ranges[next].corner.last_row;
        if (covered_rows[cell->column] < cell->row) book->cells[kept++] = *cell;
    }
    book->count = kept;
    book->ranges_count = 0;
}

/* All that was appended since the last call. */
static struct workbook_text workbook_take_text(struct workbook *book) {
    const uint32_t at = book->cell.text.at;
    book->cell.text.at = (uint32_t)book->bytes;
    return (struct workbook_text){at, (uint32_t)book->bytes - at};
}

/* Dates become ISO 8601, as the models' files will have them. Less than a day is a time alone. */
static void workbook_show_moment(struct workbook *book, double days, char *ret_text, size_t bytes) {
    struct tm day;
    const time_t time_s =
        llround((days - (book->is_1904 ? WORKBOOK_UNIX_DAY_1904 : WORKBOOK_UNIX_DAY)) * WORKBOOK_DAY_S);
    const bool is_time = !book->is_as_stored && days < 1 && (days > 0 || book->style == WORKBOOK_AS_TIME),
               has_t = book->style == WORKBOOK_AS_CLOCK_AFTER_T;
    const bool is_midnight = time_s % WORKBOOK_DAY_S == 0 && !is_time && !has_t;
    if (is_midnight && book->style == WORKBOOK_AS_CLOCK) book->cell.clock_bytes = sizeof " 00:00:00" - 1;
    if (!is_midnight && book->cell.column <= CSV_FIELDS_MAX) book->has_clock[book->cell.column] = true;
    (void)strftime(ret_text, bytes,
                   is_time                                      ? "%T"
                   : has_t                                      ? "%FT%T"
                   : is_midnight && book->cell.clock_bytes == 0 ? "%F"
                                                                : "%F %T",
                   gmtime_r(&time_s, &day));
}

/* Excel stores 1.1 as 1.1000000000000001, and 0.001 as 1E-3. Whatever needs more digits to stay the same number keeps them. */
static void workbook_show_shortest(const struct workbook *book, struct slice written, double number, char *ret_text,
                                   size_t bytes) {
    char stored[2 * WORKBOOK_AS_DATE] = "";
    /* Most scores are told apart without printing them: they differ from their first digits by more than a rounding. */
    const double scaled = fabs(number) * pow(10, WORKBOOK_DIGITS - 1 - floor(log10(fabs(number))));
    if ((written.bytes <= WORKBOOK_DIGITS && !(book->is_latest && scan_has(written, "e"))) ||
        written.bytes >= sizeof stored || fabs(scaled - round(scaled)) > scaled * 1e-15)
        return;
    memcpy(stored, written.data, written.bytes);
    (void)snprintf(ret_text, bytes, "%.*g", WORKBOOK_DIGITS, number);
    const double shown = strtod(ret_text, NULL), exact = strtod(stored, NULL);
    if (shown < exact || shown > exact || fabs(number) >= 1e13) ret_text[0] = '\0';
}

static struct workbook_text workbook_show_number(struct workbook *book, struct workbook_text written) {
    char text[2 * WORKBOOK_AS_DATE] = "";
    const struct slice digits = slice_of(book->texts + written.at, written.bytes);
    double number;
    if (!score_read(digits, false, &number) || !isfinite(number)) return written;
    if (book->type == WORKBOOK_BOOLEAN) {
        (void)snprintf(text, sizeof text, "%s", number > 0 ? "TRUE" : "FALSE");
    } else if (book->style >= WORKBOOK_AS_DATE && number >= 0 &&
               (book->style == WORKBOOK_AS_TIME ? number < 1 : number <= WORKBOOK_DAYS_MAX)) {
        workbook_show_moment(book, number, text, sizeof text);
    } else if (number == floor(number) && number >= 0 && number < 1e15) {
        (void)snprintf(text, sizeof text, "%0*.0f", book->style < WORKBOOK_AS_DATE ? book->style : 0, number);
    } else if (!book->is_as_stored) {
        workbook_show_shortest(book, digits, number, text, sizeof text);
    }
    workbook_append(book, text, strlen(text));
    if (text[0] == '\0') return written;
    written = workbook_take_text(book);
    written.bytes -= book->cell.clock_bytes;
    return written;
}

/* A writer that computes nothing stores no result, or 0. Only a computed text can be empty. */
static bool workbook_is_uncomputed(const struct workbook *book, struct workbook_text result) {
    if (!book->has_formula || book->is_as_stored) return false;
    if (result.bytes == 0) return book->type != WORKBOOK_STRING || !book->has_result || book->is_uncomputed;
    return book->is_uncomputed && book->type == WORKBOOK_NUMBER && result.bytes == 1 && book->texts[result.at] == '0';
}

static void workbook_close_cell(struct workbook *book) {
    struct workbook_text text = workbook_take_text(book);
    if (workbook_is_uncomputed(book, text))
        workbook_refuse(
            book, book->cell.row, STATUS_MISSING,
            "a formula here was never computed; open the workbook in a spreadsheet, recalculate it (Ctrl+Shift+F9 in LibreOffice), and save it");
    if (text.bytes == 0) return;
    if (book->type == WORKBOOK_SHARED) {
        const uint32_t index = workbook_number(slice_of(book->texts + text.at, text.bytes));
        if (index < book->shared_count)
            text = book->shared[index];
        else
            workbook_refuse_damage(book);
    } else if (book->type == WORKBOOK_ERROR && !meaning_is_blank(slice_of(book->texts + text.at, text.bytes))) {
        workbook_append(book, "#N/A", strlen("#N/A"));
        text = workbook_take_text(book);
    } else if (book->type != WORKBOOK_STRING) {
        text = workbook_show_number(book, text);
    }
    if (text.bytes == 0) return;
    if (book->cell.column > CSV_FIELDS_MAX)
        workbook_refuse(book, book->cell.row, STATUS_TOO_MANY,
                        "more than 256 columns; keep only those that are needed");
    if (book->cell.column > book->width) book->width = book->cell.column;
    book->cells = array_extended(book->cells, book->count, sizeof *book->cells);
    book->cells[book->count++] =
        (struct workbook_cell){book->cell.row, book->cell.column, 0, book->cell.clock_bytes, text};
}

/* Of a cell that has both a value and a text of its own, the text is shown. */
static void workbook_open_value(struct workbook *book, const char *name) {
    const bool is_text = workbook_is(name, "t");
    if (is_text && !book->is_inline && !book->is_as_stored && book->depth > WORKBOOK_CELL_DEPTH + 1 &&
        book->cell.row > 0) {
        book->bytes = book->cell.text.at;
        book->type = WORKBOOK_STRING;
        book->is_inline = true;
    }
    book->is_in_value = is_text || (workbook_is(name, "v") && !book->is_inline);
    book->has_result |= book->is_in_value;
}

static void workbook_on_open(void *context, const char *name, const char **attributes) {
    struct workbook *book = context;
    if (++book->depth > WORKBOOK_DEPTH_MAX) workbook_refuse_damage(book);
    if (book->depth == WORKBOOK_ROW_DEPTH && workbook_is(name, "row"))
        workbook_open_row(book, attributes);
    else if (book->depth == WORKBOOK_CELL_DEPTH && workbook_is(name, "c"))
        workbook_open_cell(book, attributes);
    else if (book->depth == WORKBOOK_ROW_DEPTH && workbook_is(name, "mergeCell"))
        workbook_merge(book, attributes);
    else if (book->depth <= WORKBOOK_ROW_DEPTH)
        workbook_open_setting(book, name, attributes);
    workbook_open_value(book, name);
    book->is_phonetic |= workbook_is(name, "rPh");
    book->has_formula |= workbook_is(name, "f");
}

static void workbook_on_close(void *context, const char *name) {
    struct workbook *book = context;
    if (book->depth == WORKBOOK_CELL_DEPTH && workbook_is(name, "c")) workbook_close_cell(book);
    if (book->depth-- == WORKBOOK_SHARED_DEPTH && workbook_is(name, "si")) {
        book->shared = array_extended(book->shared, book->shared_count, sizeof *book->shared);
        book->shared[book->shared_count++] = workbook_take_text(book);
    }
    book->is_in_value = false;
    book->is_phonetic &= !workbook_is(name, "rPh");
    book->is_in_styles &= !workbook_is(name, "cellXfs");
}

/* The whole. */

/* Expat keeps a whole tag and every name that it has met, at ten times their size. Its allocator gets no context. */
static _Thread_local size_t workbook_parser_bytes;

static void *workbook_reallocate(void *block, size_t bytes) {
    const size_t others = workbook_parser_bytes - malloc_usable_size(block);
    block =
        bytes <= WORKBOOK_PARSER_BYTES && others + bytes <= WORKBOOK_PARSER_BYTES ? realloc(block, bytes + 1) : NULL;
    if (block != NULL) workbook_parser_bytes = others + malloc_usable_size(block);
    return block;
}

static void *workbook_allocate(size_t bytes) { return workbook_reallocate(NULL, bytes); }

static void workbook_release(void *block) {
    workbook_parser_bytes -= malloc_usable_size(block);
    free(block);
}

static void workbook_parse(struct workbook *book, zip_file_t *stream, uint64_t left) {
    static const XML_Memory_Handling_Suite memory = {workbook_allocate, workbook_reallocate, workbook_release};
    book->parser = XML_ParserCreate_MM(NULL, &memory, NULL);
    CHECK(book->parser != NULL);
    XML_SetUserData(book->parser, book);
    XML_SetElementHandler(book->parser, workbook_on_open, workbook_on_close);
    XML_SetCharacterDataHandler(book->parser, workbook_on_text);
    XML_SetStartDoctypeDeclHandler(book->parser, workbook_on_doctype);
    for (zip_int64_t bytes = 1; bytes > 0 && book->status == STATUS_OK; left -= (uint64_t)bytes) {
        const uint64_t wanted = num_min_u64(WORKBOOK_PIECE_BYTES, left + 1);
        void *piece = XML_GetBuffer(book->parser, (int)wanted);
        bytes = piece != NULL ? zip_fread(stream, piece, wanted) : -1;
        if (bytes < 0 || (uint64_t)bytes > left ||
            XML_ParseBuffer(book->parser, (int)bytes, bytes == 0) != XML_STATUS_OK)
            workbook_refuse_damage(book);
    }
    XML_ParserFree(book->parser);
    book->parser = NULL;
}

static enum status workbook_read_part(struct workbook *book, const char *path) {
    zip_stat_t part = {0};
    const bool is_plain = path != NULL && zip_stat(book->archive, path, ZIP_FL_NOCASE, &part) == 0 &&
                          (part.comp_method == ZIP_CM_STORE || part.comp_method == ZIP_CM_DEFLATE);
    zip_file_t *stream = is_plain ? zip_fopen_index(book->archive, part.index, 0) : NULL;
    book->cell = (struct workbook_cell){.text.at = (uint32_t)book->bytes};
    book->first = book->count;
    if (stream == NULL)
        workbook_refuse_damage(book);
    else if (part.size > TOKENS_BYTES_MAX - book->unpacked)
        workbook_refuse_size(book);
    else
        workbook_parse(book, stream, part.size);
    book->unpacked += part.size;
    if (stream != NULL) (void)zip_fclose(stream);
    if (book->status == STATUS_OK) workbook_drop_covered(book);
    return book->status;
}

/* STATUS_NOT_FOUND for any other archive, such as a text document or a binary workbook. */
static enum status workbook_read_main(struct workbook *book) {
    char path[WORKBOOK_PATH_BYTES] = WORKBOOK_MAIN, relations[3 * WORKBOOK_PATH_BYTES];
    const bool is_usual = zip_name_locate(book->archive, WORKBOOK_MAIN, 0) >= 0;
    if (zip_get_num_entries(book->archive, 0) > WORKBOOK_ENTRIES_MAX)
        return !is_usual
                   ? STATUS_NOT_FOUND
                   : blame_line(book->blame, 0, STATUS_TOO_MANY,
                                "the workbook has more than %d parts; save its sheet as CSV", WORKBOOK_ENTRIES_MAX);
    if (!is_usual) {
        if (workbook_read_part(book, "_rels/.rels") != STATUS_OK) return STATUS_NOT_FOUND;
        const char *named = json_string_value(json_object_get(book->parts, "/officeDocument"));
        (void)snprintf(path, sizeof path, "%s", named != NULL ? named : "");
    }
    const char *slash = strrchr(path, '/'), *name = slash != NULL ? slash + 1 : path;
    memcpy(book->folder, path, (size_t)(name - path));
    const enum status status = workbook_read_part(book, path);
    if (!is_usual && json_object_size(book->sheets) == 0) return STATUS_NOT_FOUND;
    TRY(status);
    (void)snprintf(relations, sizeof relations, "%s_rels/%s.rels", book->folder, name);
    return workbook_read_part(book, relations);
}

/* Reads those of these sheets that are wanted, and names the filled ones, or else the others. */
static enum status workbook_read_sheets(struct workbook *book, json_t *sheets, const char *wanted,
                                        struct names *names, uint32_t *filled) {
    for (void *at = json_object_iter(sheets); at != NULL; at = json_object_iter_next(sheets, at)) {
        const char *name = json_string_value(json_object_iter_value(at));
        const bool is_wanted = wanted == NULL || strcasecmp(wanted, name) == 0;
        if (is_wanted)
            TRY(workbook_read_part(book, json_string_value(json_object_get(book->parts, json_object_iter_key(at)))));
        if (!is_wanted || book->count > book->first) (void)names_add(names, slice_of_text(name));
        *filled += is_wanted && book->count > book->first;
    }
    return STATUS_OK;
}

static enum status workbook_read_cells(struct workbook *book, const char *wanted) {
    static const char *const settings[] = {"/styles", "/sharedStrings"};
    struct names names = {""};
    uint32_t filled = 0;
    workbook_know_formats(book);
    TRY(workbook_read_main(book));
    for (size_t i = 0; i < sizeof settings / sizeof *settings; i++)
        if (json_object_get(book->parts, settings[i]) != NULL)
            TRY(workbook_read_part(book, json_string_value(json_object_get(book->parts, settings[i]))));
    book->count = 0;
    TRY(workbook_read_sheets(book, book->sheets, wanted, &names, &filled));
    if (filled == 0) TRY(workbook_read_sheets(book, book->hidden, wanted, &names, &filled));
    if (filled == 0 && wanted != NULL)
        return blame_line(book->blame, 0, STATUS_MISSING, "the workbook has no filled sheet named \"%s\"%s%s", wanted,
                          names.text[0] != '\0' ? "; its other sheets are " : "", names.text);
    if (filled == 0) return blame_line(book->blame, 0, STATUS_MISSING, "the workbook has no filled sheet");
    return filled == 1
               ? STATUS_OK
               : blame_line(
                     book->blame, 0, STATUS_TOO_MANY,
                     "the workbook has %u filled sheets (%s); hide the others, or name one as \"sheet\" in a --layout, which --save-layout drafts",
                     filled, names.text);
}

/* Spreadsheets write "_x000D_" for a carriage return, and "_x005F_" for a "_" that would begin such an escape. Returns -1 if none begins here. */
static int workbook_escaped(struct slice text) {
    if (text.bytes < 7 || memcmp(text.data, "_x00", 4) != 0 || text.data[6] != '_' ||
        !scan_only(slice_of(text.data + 4, 2), SCAN_DIGITS "ABCDEFabcdef"))
        return -1;
    const long code = strtol((const char *)text.data + 4, NULL, 16);
    return code < ' ' ? ' ' : code == '_' ? '_' : -1;
}

/* A line break within a cell becomes a blank. */
static void workbook_put_cell(struct writer *writer, const char *text, size_t bytes) {
    writer_put_u8(writer, '"');
    for (size_t i = 0; i < bytes; i++) {
        const int escaped = text[i] == '_' ? workbook_escaped(slice_of(text + i, bytes - i)) : -1;
        if (text[i] == '"') writer_put_u8(writer, '"');
        writer_put_u8(writer, (uint8_t)(escaped >= 0 ? escaped : text[i] == '\n' || text[i] == '\r' ? ' ' : text[i]));
        if (escaped >= 0) i += sizeof "x000D_" - 1;
    }
    writer_put_u8(writer, '"');
}

/* Puts the cells of the filled row that begins at `cell` into `row`, where merged ones from above stay. Returns the next row's first. */
static const struct workbook_cell *workbook_next_row(const struct workbook *book, const struct workbook_cell *cell,
                                                     struct workbook_cell row[CSV_FIELDS_MAX + 1]) {
    const uint32_t number = cell->row;
    for (uint32_t column = 1; column <= book->width; column++)
        if (row[column].last_row < number) row[column].text.bytes = 0;
    for (; cell < book->cells + book->count && cell->row == number; cell++) {
        row[cell->column] = *cell;
        if (book->has_clock[cell->column]) row[cell->column].text.bytes += cell->clock_bytes;
    }
    return cell;
}

/* Shared texts, merged cells and empty ones can make the table far larger than its parts. */
static enum status workbook_write(struct workbook *book, char **ret_text, size_t *ret_bytes) {
    const struct workbook_cell *cell = book->cells, *end = cell + book->count;
    struct workbook_cell row[CSV_FIELDS_MAX + 1] = {0};
    uint64_t bytes = end[-1].row;
    while (cell < end && bytes <= TOKENS_BYTES_MAX) {
        cell = workbook_next_row(book, cell, row);
        for (uint32_t column = 1; column <= book->width; column++)
            bytes += 1 + (row[column].text.bytes > 0 ? row[column].text.bytes + 2u : 0);
    }
    if (bytes > TOKENS_BYTES_MAX) workbook_refuse_size(book);
    TRY(book->status);
    *ret_text = calloc(2, bytes + 1);
    CHECK(*ret_text != NULL);
    struct writer writer = writer_of(*ret_text, 2 * bytes);
    memset(row, 0, sizeof row);
    cell = book->cells;
    for (uint32_t number = 1; cell < end; number++) {
        const bool is_filled = cell->row == number;
        if (is_filled) cell = workbook_next_row(book, cell, row);
        for (uint32_t column = 1; column <= book->width && is_filled; column++) {
            if (column > 1) writer_put_u8(&writer, ',');
            if (row[column].text.bytes > 0)
                workbook_put_cell(&writer, book->texts + row[column].text.at, row[column].text.bytes);
        }
        writer_put_u8(&writer, '\n');
    }
    *ret_bytes = writer.bytes;
    return STATUS_OK;
}

/* NULL if the file is no ZIP archive. */
static struct workbook *workbook_open(struct slice file, struct blame *ret_blame) {
    if (file.bytes < 4 || memcmp(file.data, "PK\x03\x04", 4) != 0) return NULL;
    zip_source_t *source = zip_source_buffer_create(file.data, file.bytes, 0, NULL);
    struct workbook *book = calloc(1, sizeof *book);
    CHECK(source != NULL && book != NULL);
    book->archive = zip_open_from_source(source, ZIP_RDONLY, NULL);
    if (book->archive == NULL) {
        zip_source_free(source);
        free(book);
        return NULL;
    }
    book->blame = ret_blame;
    book->parts = json_object();
    book->sheets = json_object();
    book->hidden = json_object();
    return book;
}

static void workbook_close(struct workbook *book) {
    zip_discard(book->archive);
    json_decref(book->parts);
    json_decref(book->sheets);
    json_decref(book->hidden);
    free(book->texts);
    free(book->shared);
    free(book->cells);
    free(book->ranges);
    free(book);
}

enum status workbook_read(struct slice file, const char *sheet, enum reading_release release, char **ret_text,
                          size_t *ret_bytes, struct blame *ret_blame) {
    struct workbook *book = workbook_open(file, ret_blame);
    if (book == NULL) return STATUS_NOT_FOUND;
    book->is_as_stored = release >= RELEASE_0_8;
    book->is_latest = release == RELEASE_LATEST;
    enum status status = workbook_read_cells(book, sheet);
    if (status == STATUS_OK && book->count > 0) status = workbook_write(book, ret_text, ret_bytes);
    workbook_close(book);
    return status;
}

json_t *workbook_list_sheets(struct slice file) {
    struct blame unused;
    struct workbook *book = workbook_open(file, &unused);
    json_t *names = json_array();
    if (book == NULL) return names;
    for (void *at = workbook_read_main(book) == STATUS_OK ? json_object_iter(book->sheets) : NULL; at != NULL;
         at = json_object_iter_next(book->sheets, at))
        MUST(json_array_append(names, json_object_iter_value(at)));
    workbook_close(book);
    return names;
}
