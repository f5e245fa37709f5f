#include "jury/exhibits.h"

#include <fts.h>
#include <stdio.h>
#include <sys/stat.h>

#include "codec/utf8.h"
#include "conformal/lottery.h"
#include "reader/evidence/vote.h"
#include "reader/layout/layouts.h"
#include "reader/table/records.h"
#include "reader/table/sheet.h"
#include "text/array.h"
#include "text/heading.h"
#include "text/scan.h"
#include "text/words.h"

enum {
    EXHIBITS_SURVEYED_ROWS = 1000,
    EXHIBITS_NAMED_MAX = 3,
    EXHIBITS_NAME_BYTES_MAX = 120,
    EXHIBITS_BY_POSITION = CSV_FIELDS_MAX
};
/* In place of a subject's row. */
#define EXHIBITS_TWICE UINT32_MAX

struct exhibits_work {
    struct importer *importer;
    const struct exhibits_request *request;
    struct exhibits *exhibits;
    const char *name;
};

/* Cells. */

static const char *exhibits_at(const struct exhibits *exhibits, uint32_t row, uint32_t column) {
    const char *cells = exhibits->cells.data;
    for (size_t at = row > 0 ? exhibits->ends[row - 1] : 0; at < exhibits->ends[row];
         at += strlen(cells + at + 1) + 2)
        if ((uint8_t)cells[at] == column) return cells + at + 1;
    return "";
}

const char *exhibits_cell(const struct exhibits *exhibits, struct slice subject, uint32_t column) {
    const struct dictionary_entry *entry = dictionary_find(&exhibits->subjects, subject);
    return entry != NULL && entry->value != EXHIBITS_TWICE && column < exhibits->count
               ? exhibits_at(exhibits, entry->value - 1, exhibits->shown[column])
               : "";
}

bool exhibits_is_image(const char *cell) {
    const char *dot = strrchr(cell, '.');
    return dot != NULL && strchr(cell, '\n') == NULL && strstr(cell, "://") == NULL &&
           scan_is(slice_of_text(dot + 1), "png jpg jpeg gif webp bmp avif");
}

static void exhibits_add_cell(struct exhibits *exhibits, uint32_t column, struct slice text) {
    const uint8_t byte = (uint8_t)column;
    if (text.bytes == 0) return;
    exhibits->cells.is_unbounded = true;
    text_put(&exhibits->cells, &byte, 1);
    text_put(&exhibits->cells, text.data, text.bytes);
    text_put(&exhibits->cells, "", 1);
    CHECK(!exhibits->cells.failed);
}

static void exhibits_end_row(struct exhibits *exhibits) {
    exhibits->ends = array_extended(exhibits->ends, exhibits->rows, sizeof *exhibits->ends);
    exhibits->ends[exhibits->rows++] = exhibits->cells.bytes;
}

static char *exhibits_copy(struct slice text, const char *ending) {
    char *copy;
    const int bytes =
        asprintf(&copy, "%.*s%s", (int)text.bytes, text.bytes > 0 ? (const char *)text.data : "", ending);
    CHECK(bytes >= 0);
    return copy;
}

void exhibits_free(struct exhibits *exhibits) {
    for (uint32_t i = 0; i < exhibits->count; i++) free(exhibits->names[i]);
    for (uint32_t i = 0; i < exhibits->width; i++) free(exhibits->headings[i]);
    free(exhibits->ends);
    text_free(&exhibits->cells);
    dictionary_free(&exhibits->subjects);
    *exhibits = (struct exhibits){0};
}

/* Tables and folders. */

static enum status exhibits_check_text(struct slice text, uint64_t line, struct blame *ret_blame) {
    if (text.bytes == 0 || (utf8_valid(text) && memchr(text.data, '\0', text.bytes) == NULL)) return STATUS_OK;
    return blame_line(ret_blame, line, STATUS_BAD_FORMAT, "this is not text in UTF-8: save the file as CSV in UTF-8");
}

static enum status exhibits_take_record(void *context, const struct named_row *record, struct blame *ret_blame) {
    struct exhibits *exhibits = context;
    for (uint32_t i = 0; i < record->count; i++) {
        const struct slice name = record->columns[i].name;
        uint32_t column = 0;
        TRY(exhibits_check_text(name, record->line, ret_blame));
        TRY(exhibits_check_text(record->values[i], record->line, ret_blame));
        while (column < exhibits->width && !slice_equal(name, slice_of_text(exhibits->headings[column]))) column++;
        if (column == CSV_FIELDS_MAX)
            return blame_line(ret_blame, record->line, STATUS_TOO_MANY,
                              "more than %d fields; keep only those to show", CSV_FIELDS_MAX);
        if (column == exhibits->width) exhibits->headings[exhibits->width++] = exhibits_copy(name, "");
        exhibits_add_cell(exhibits, column, record->values[i]);
    }
    exhibits_end_row(exhibits);
    return STATUS_OK;
}

/* Free text is full of commas and line breaks, so only the first line can tell the separator. No row is taken for a comment or a total. */
static enum status exhibits_take_table(struct exhibits *exhibits, struct input *input, struct blame *ret_blame) {
    struct sheet sheet;
    enum status status;
    const char *newline = memchr(input->text, '\n', input->bytes);
    if (!sheet_open_plain(input->text, newline != NULL ? (size_t)(newline - input->text) + 1 : input->bytes, &sheet))
        return blame_line(ret_blame, 1, STATUS_MISSING, "the first line must name the columns, such as id,text");
    const char separator = sheet.csv.separator;
    sheet.csv = csv_of(input->text, input->bytes);
    sheet.csv.separator = separator;
    sheet.csv.is_lenient = true;
    TRY(sheet_take_header(&sheet, ret_blame));
    for (; exhibits->width < sheet.width; exhibits->width++) {
        TRY(exhibits_check_text(sheet.header.fields[exhibits->width], sheet.line, ret_blame));
        exhibits->headings[exhibits->width] = exhibits_copy(sheet_name(sheet.header.fields[exhibits->width]), "");
    }
    while ((status = csv_next(&sheet.csv, &sheet.record)) == STATUS_OK) {
        TRY(sheet_check_width(&sheet, ret_blame));
        for (uint32_t column = 0; column < sheet.width; column++) {
            TRY(exhibits_check_text(sheet.record.fields[column], sheet.record.line, ret_blame));
            exhibits_add_cell(exhibits, column, sheet.record.fields[column]);
        }
        exhibits_end_row(exhibits);
    }
    return status == STATUS_NOT_FOUND
               ? STATUS_OK
               : blame_line(ret_blame, sheet.csv.line, status, "this row has a misplaced quote, or too many fields");
}

/* A folder is a table of the ways in which an id can name an image. The first is its path within the folder. */
static void exhibits_add_image(struct exhibits *exhibits, const FTSENT *file, size_t folder_bytes) {
    const char *within = file->fts_path + folder_bytes + strspn(file->fts_path + folder_bytes, "/");
    const size_t ending = strlen(strrchr(file->fts_name, '.'));
    const struct slice ways[] = {slice_of_text(within), slice_of_text(file->fts_path), slice_of_text(file->fts_name),
                                 slice_of(within, strlen(within) - ending),
                                 slice_of(file->fts_name, file->fts_namelen - ending)};
    exhibits->width = sizeof ways / sizeof *ways;
    for (uint32_t i = 0; i < exhibits->width; i++) exhibits_add_cell(exhibits, i, ways[i]);
    exhibits_end_row(exhibits);
}

static enum status exhibits_take_folder(const struct exhibits_work *work) {
    char *roots[] = {exhibits_copy(slice_of_text(work->name), ""), NULL};
    FTS *walk = fts_open(roots, FTS_PHYSICAL | FTS_COMFOLLOW | FTS_NOCHDIR | FTS_NOSTAT, NULL);
    for (const FTSENT *file; walk != NULL && (file = fts_read(walk)) != NULL;)
        if (file->fts_level > 0 && file->fts_info != FTS_D && file->fts_info != FTS_DP &&
            exhibits_is_image(file->fts_name) && utf8_valid(slice_of_text(file->fts_path)))
            exhibits_add_image(work->exhibits, file, strlen(roots[0]));
    if (walk != NULL) (void)fts_close(walk);
    free(roots[0]);
    return work->exhibits->rows > 0
               ? STATUS_OK
               : importer_fail(work->importer, STATUS_MISSING,
                               "the folder %s has no readable images in PNG, JPEG, GIF, WebP, BMP or AVIF",
                               work->name);
}

/* Which column has the ids. */

static bool exhibits_are_alike(const struct exhibits *exhibits, uint32_t row, uint32_t other) {
    for (uint32_t i = 0; i < exhibits->count; i++)
        if (strcmp(exhibits_at(exhibits, row, exhibits->shown[i]),
                   exhibits_at(exhibits, other, exhibits->shown[i])) != 0)
            return false;
    return true;
}

/* Takes this column for the ids, and returns how many of the cases it has. */
static uint32_t exhibits_join(const struct exhibits_work *work, uint32_t column) {
    struct exhibits *exhibits = work->exhibits;
    uint32_t found = 0;
    dictionary_free(&exhibits->subjects);
    exhibits->subjects = (struct dictionary){0};
    for (uint32_t row = 0; row < exhibits->rows; row++) {
        char position[sizeof "row 4294967295"];
        struct dictionary_entry *entry;
        if (column == EXHIBITS_BY_POSITION) (void)snprintf(position, sizeof position, "row %u", row + 1);
        const struct slice id =
            sheet_trim(slice_of_text(column == EXHIBITS_BY_POSITION ? position : exhibits_at(exhibits, row, column)));
        if (id.bytes == 0 || id.bytes > SUBJECT_BYTES_MAX) continue;
        dictionary_enter(&exhibits->subjects, &id, 1, &entry);
        if (entry->value == 0)
            entry->value = row + 1;
        else if (entry->value != EXHIBITS_TWICE && !exhibits_are_alike(exhibits, row, entry->value - 1))
            entry->value = EXHIBITS_TWICE;
    }
    for (uint32_t i = 0; i < work->request->count; i++)
        found += dictionary_find(&exhibits->subjects,
                                 lottery_subject(work->request->votes, work->request->rows[i])) != NULL;
    return found;
}

enum { EXHIBITS_TOLD, EXHIBITS_SUBJECT, EXHIBITS_ID, EXHIBITS_LIKE_ID, EXHIBITS_NAME, EXHIBITS_INDEX, EXHIBITS_ANY };

static struct column exhibits_column(const struct exhibits_work *work, uint32_t column) {
    return (struct column){slice_of_text(work->exhibits->headings[column]),
                           work->request->holds_votes ? column + 1 : 0};
}

static int exhibits_rank(const struct exhibits_work *work, uint32_t place) {
    const struct column column = exhibits_column(work, place);
    enum column_role role;
    if (guide_role(&work->importer->guide, column, &role) && role == COLUMN_SUBJECT) return EXHIBITS_TOLD;
    if (scan_is(column.name, "subject id")) return EXHIBITS_SUBJECT + scan_rank(column.name, "subject id");
    const enum heading_kind kind = heading_kind_of(column.name);
    return kind == HEADING_ID      ? EXHIBITS_LIKE_ID
           : kind == HEADING_NAME  ? EXHIBITS_NAME
           : kind == HEADING_INDEX ? EXHIBITS_INDEX
                                   : EXHIBITS_ANY;
}

static bool exhibits_columns_differ(const struct exhibits *exhibits, uint32_t column, uint32_t other) {
    for (uint32_t row = 0; row < exhibits->rows; row++)
        if (strcmp(exhibits_at(exhibits, row, column), exhibits_at(exhibits, row, other)) != 0) return true;
    return false;
}

/* A less likely heading counts only if the likelier ones have no case at all: row numbers must not stand in for incomplete ids. */
static enum status exhibits_find_ids(const struct exhibits_work *work, uint32_t *ret_column) {
    const struct exhibits *exhibits = work->exhibits;
    const struct slice first = lottery_subject(work->request->votes, work->request->rows[0]);
    uint32_t most = 0, best = EXHIBITS_BY_POSITION, rival = best;
    for (int rank = 0; rank <= EXHIBITS_ANY && most == 0; rank++) {
        for (uint32_t column = 0; column < exhibits->width; column++) {
            const uint32_t found = exhibits_rank(work, column) == rank ? exhibits_join(work, column) : 0;
            if (found > 0 && found == most && exhibits_columns_differ(exhibits, column, best)) rival = column;
            if (found <= most) continue;
            best = rival = column;
            most = found;
        }
    }
    *ret_column = best;
    if (rival != best)
        return importer_fail(
            work->importer, STATUS_CONFLICT,
            "%s: both \"%s\" and \"%s\" could hold the cases' ids; rename the right one to \"subject\"", work->name,
            exhibits->headings[best], exhibits->headings[rival]);
    if (most > 0) return STATUS_OK;
    if (exhibits_join(work, best) == 0)
        return importer_fail(work->importer, STATUS_MISSING, "%s has no column with the cases' ids, such as \"%.*s\"",
                             work->name, (int)first.bytes, (const char *)first.data);
    if (exhibits->rows == work->request->votes->rows) return STATUS_OK;
    return importer_fail(work->importer, STATUS_CONFLICT,
                         "the cases have no ids, so %s needs a row for each in the same order, but it has %u for %zu",
                         work->name, exhibits->rows, work->request->votes->rows);
}

static enum status exhibits_check_cases(const struct exhibits_work *work) {
    char names[EXHIBITS_NAMED_MAX * (SUBJECT_BYTES_MAX + 4) + 1] = "";
    uint32_t lacking = 0;
    for (uint32_t i = 0; i < work->request->count; i++) {
        const struct slice subject = lottery_subject(work->request->votes, work->request->rows[i]);
        const struct dictionary_entry *entry = dictionary_find(&work->exhibits->subjects, subject);
        if (entry != NULL && entry->value == EXHIBITS_TWICE)
            return importer_fail(work->importer, STATUS_DUPLICATE,
                                 "%s has \"%.*s\" twice, with different contents; keep one", work->name,
                                 (int)subject.bytes, (const char *)subject.data);
        if (entry == NULL && lacking++ < EXHIBITS_NAMED_MAX)
            (void)snprintf(names + strlen(names), sizeof names - strlen(names), "%s\"%.*s\"", lacking > 1 ? ", " : "",
                           (int)subject.bytes, (const char *)subject.data);
    }
    if (lacking == 0) return STATUS_OK;
    return importer_fail(work->importer, STATUS_MISSING,
                         "%s lacks %u of the %u cases: %s%s. Nobody could check a case that --show does not have",
                         work->name, lacking, work->request->count, names,
                         lacking > EXHIBITS_NAMED_MAX ? " and more" : "");
}

enum status exhibits_check(struct importer *importer, const struct exhibits_request *request,
                           struct exhibits *exhibits) {
    return exhibits_check_cases(&(struct exhibits_work){importer, request, exhibits, "--show"});
}

/* Which columns are shown. */

/* How many of a column's first cells are of each sort. */
struct exhibits_survey {
    uint32_t filled, classes, votes, numbers, sentences;
};

static struct exhibits_survey exhibits_survey_column(const struct exhibits_work *work, uint32_t column) {
    const json_t *classes = work->request->hypotheses;
    struct exhibits_survey survey = {0};
    for (uint32_t row = 0; row < work->exhibits->rows && survey.filled < EXHIBITS_SURVEYED_ROWS; row++) {
        const struct slice cell = sheet_trim(slice_of_text(exhibits_at(work->exhibits, row, column)));
        if (cell.bytes == 0) continue;
        const struct slice word = vote_map(&work->importer->guide, exhibits_column(work, column), cell);
        const bool is_number = scan_only(cell, SCAN_DIGITS "+-.,;eE%[] "),
                   is_short = word.bytes <= HYPOTHESIS_BYTES_MAX;
        const bool is_class = is_short && vote_find_name(classes, word) != PLAIN_NO_VOTE;
        if (is_short && !is_class && vote_abstains(classes, word)) continue;
        survey.filled++;
        survey.classes += is_class;
        survey.votes +=
            is_short && vote_find(classes, word, json_array_size(classes) == 2 ? 0 : PLAIN_NO_VOTE) != PLAIN_NO_VOTE;
        survey.numbers += is_number;
        survey.sentences += !is_number && !is_class && scan_has(cell, " ");
    }
    return survey;
}

/* Whether a member's file has votes, scores or answers under this name. */
static bool exhibits_was_read(const struct layouts *layouts, struct slice name) {
    const json_t *file, *layout, *column;
    size_t f, l, c;
    if (layouts == NULL) return false;
    json_array_foreach(layouts->files, f, file) {
        json_array_foreach(json_object_get(file, "layouts"), l, layout) {
            json_array_foreach(json_object_get(layout, "columns"), c, column) {
                if (slice_equal(name, slice_of_text(reply_text(column, "name", ""))) &&
                    !scan_is(slice_of_text(reply_text(column, "role", "")),
                             "remark ignore subject thing question id time content source type"))
                    return true;
            }
        }
    }
    return false;
}

/* A column "answer" or "prediction" may hold the very text that is to be judged, so its cells decide. */
static bool exhibits_would_sway(const struct exhibits_work *work, uint32_t place) {
    const struct exhibits_request *request = work->request;
    const struct column column = exhibits_column(work, place);
    const struct exhibits_survey survey = exhibits_survey_column(work, place);
    const enum heading_kind kind = heading_kind_of(column.name);
    const uint32_t half = survey.filled / 2;
    enum column_role role;
    if (scan_is(column.name, "truth") || kind == HEADING_JUDGE || survey.classes > half) return true;
    if (guide_role(&work->importer->guide, column, &role) && role != COLUMN_IGNORE && role != COLUMN_REMARK &&
        role != COLUMN_CONTENT && role != COLUMN_TIME)
        return true;
    if ((request->holds_votes || survey.sentences <= half) && exhibits_was_read(work->importer->layouts, column.name))
        return true;
    if (survey.sentences > half) return false;
    if (kind == HEADING_PREDICTION || kind == HEADING_MODEL || kind == HEADING_SCORE || kind == HEADING_TRUTH)
        return true;
    if (kind == HEADING_LABEL || kind == HEADING_TARGET || kind == HEADING_FLAG)
        return survey.votes > half || words_occur(column.name, "label|labels|class");
    return survey.numbers > half && vote_find_class(request->hypotheses, &work->importer->guide,
                                                    heading_of_class(column.name).word) != PLAIN_NO_VOTE;
}

/* A sheet's header must stay one line, in which no other separator finds more of its own columns. */
static void exhibits_show(struct exhibits *exhibits, uint32_t column, const char *heading) {
    char line[EXHIBITS_NAME_BYTES_MAX + 1] = "";
    size_t bytes = strnlen(heading, EXHIBITS_NAME_BYTES_MAX);
    while (((uint8_t)heading[bytes] & 0xc0) == 0x80) bytes--;
    for (size_t i = 0; i < bytes; i++)
        line[i] = (char)((uint8_t)heading[i] < ' ' || strchr("|;#", heading[i]) != NULL ? ' ' : heading[i]);
    const struct slice name = sheet_trim(slice_of_text(line));
    exhibits->shown[exhibits->count] = (uint8_t)column;
    exhibits->names[exhibits->count++] =
        exhibits_copy(name, name.bytes == 0 || words_are(name, "subject|case|truth|draw|terms") ? "_shown" : "");
}

static void exhibits_choose_columns(const struct exhibits_work *work, uint32_t ids) {
    struct exhibits *exhibits = work->exhibits;
    struct text shown = {0}, hidden = {0};
    for (uint32_t column = 0; column < exhibits->width; column++) {
        const char *heading = exhibits->headings[column];
        if (column == ids ? !exhibits_is_image(exhibits_at(exhibits, 0, column)) : heading[0] == '\0') continue;
        const bool is_shown =
            exhibits->count < EXHIBITS_COLUMNS_MAX && (column == ids || !exhibits_would_sway(work, column));
        struct text *list = is_shown ? &shown : &hidden;
        text_format(list, "%s\"%.80s\"",
                    list->bytes > 0 ? ", "
                    : is_shown      ? ""
                                    : "; hidden as votes, scores or answers: ",
                    heading);
        if (is_shown) exhibits_show(exhibits, column, heading);
    }
    text_put(&shown, "", 1);
    text_put(&hidden, "", 1);
    importer_note(work->importer, "%s: joined by %s; the checker sees %s%s", work->name,
                  ids == EXHIBITS_BY_POSITION          ? "position"
                  : exhibits->headings[ids][0] != '\0' ? exhibits->headings[ids]
                                                       : "its unnamed column",
                  exhibits->count > 0 ? shown.data : "only the ids", hidden.data);
    text_free(&shown);
    text_free(&hidden);
}

enum status exhibits_read(struct importer *importer, const struct exhibits_request *request, struct input *input,
                          struct exhibits *exhibits) {
    const struct exhibits_work work = {importer, request, exhibits, input->name};
    struct slice text = slice_of(input->text, input->bytes);
    struct blame blame = {0};
    uint32_t ids;
    if (text.bytes == 0) return importer_fail(importer, STATUS_MISSING, "%s is empty", input->name);
    const enum status status =
        scan_begins(scan_trim(text), "[{")
            ? records_read_leniently(text, slice_of_text(""), exhibits_take_record, exhibits, &blame)
            : exhibits_take_table(exhibits, input, &blame);
    if (status != STATUS_OK) return input_refuse(importer, input->name, status, &blame, "");
    TRY(exhibits_find_ids(&work, &ids));
    exhibits_choose_columns(&work, ids);
    (void)exhibits_join(&work, ids);
    return exhibits_check_cases(&work);
}

static enum status exhibits_load_folder(const struct exhibits_work *work) {
    uint32_t way = 0;
    TRY(exhibits_take_folder(work));
    exhibits_show(work->exhibits, 0, "image");
    for (uint32_t other = 0, most = 0; other < work->exhibits->width; other++) {
        const uint32_t found = exhibits_join(work, other);
        if (found <= most) continue;
        way = other;
        most = found;
    }
    (void)exhibits_join(work, way);
    return exhibits_check_cases(work);
}

enum status exhibits_load(struct importer *importer, const struct exhibits_request *request,
                          struct exhibits *exhibits) {
    struct stat about;
    struct input input;
    if (stat(request->place, &about) == 0 && S_ISDIR(about.st_mode))
        return exhibits_load_folder(&(struct exhibits_work){importer, request, exhibits, request->place});
    TRY(input_load(importer, request->place, &input));
    const enum status status = exhibits_read(importer, request, &input, exhibits);
    input_free(&input);
    return status;
}
