#include "jury/sample_sheet.h"

#include <inttypes.h>

#include "base/num.h"
#include "codec/utf8.h"
#include "conformal/lottery.h"
#include "publish/case_table.h"
#include "reader/evidence/vote.h"
#include "reader/table/sheet.h"
#include "text/array.h"
#include "text/scan.h"

enum { SAMPLE_SUBJECT, SAMPLE_TRUTH, SAMPLE_DRAW, SAMPLE_CASE, SAMPLE_COLUMNS };
static const struct sheet_column sample_columns[SAMPLE_COLUMNS] = {
    {{"subject"}}, {{"truth"}}, {{"draw"}}, {{"case"}}};

enum { SAMPLE_SHOWN_BYTES = 80, SAMPLE_HEAD_BYTES = 65536, SAMPLE_NUMBER_DIGITS = 19 };
#define SAMPLE_BOM "\xef\xbb\xbf"
#define SAMPLE_CUT(text, most)                                                                                       \
    (int)num_min_size((text).bytes, most), (text).bytes > 0 ? (const char *)(text).data : ""
#define SAMPLE_SHOWN(text) SAMPLE_CUT(text, SAMPLE_SHOWN_BYTES)
#define SAMPLE_WHOLE(text) SAMPLE_CUT(text, SUBJECT_BYTES_MAX)

/* Its terms. */

void sample_write_terms(const struct credimus_spot_terms *terms, char ret_text[SAMPLE_TERMS_BYTES]) {
    if (terms->confidence > 0)
        (void)snprintf(ret_text, SAMPLE_TERMS_BYTES, "1 in %u with %u %% confidence", terms->one_in,
                       terms->confidence);
    else
        (void)snprintf(ret_text, SAMPLE_TERMS_BYTES, "1 in %u%s", terms->one_in,
                       terms->is_by_class ? " by class" : "");
}

static uint32_t sample_take_number(struct slice *rest) {
    uint32_t number = 0;
    for (; rest->bytes > 0 && scan_begins(*rest, SCAN_DIGITS) && number < UINT32_MAX / 100;
         *rest = slice_of(rest->data + 1, rest->bytes - 1))
        number = 10 * number + (uint32_t)(rest->data[0] - '0');
    return number;
}

/* Zeros unless this cell of the last row has terms. An older sample may have a column "terms" of the user's own. */
static struct credimus_spot_terms sample_terms_at(const struct sheet *sheet, uint32_t place) {
    struct credimus_spot_terms terms = {0};
    char again[SAMPLE_TERMS_BYTES];
    if (place >= sheet->width || !scan_is(sheet_trim(sheet->header.fields[place]), "terms")) return terms;
    const struct slice cell = sheet_trim(sheet->record.fields[place]);
    struct slice rest = cell;
    if (scan_prefix(&rest, "1 in ")) terms.one_in = sample_take_number(&rest);
    if (scan_prefix(&rest, " with ")) terms.confidence = sample_take_number(&rest);
    terms.is_by_class = scan_prefix(&rest, " by class");
    sample_write_terms(&terms, again);
    return slice_equal(cell, slice_of_text(again)) ? terms : (struct credimus_spot_terms){0};
}

/* The file. */

static bool sample_is_ascii(struct slice text) {
    bool is_ascii = true;
    for (size_t at = 0; at < text.bytes; at++) is_ascii &= text.data[at] <= '~';
    return is_ascii;
}

/* Excel takes a file for UTF-8 only by its byte order mark. */
static bool sample_needs_mark(const struct sample_cases *cases, const struct exhibits *exhibits,
                              const char *const *words) {
    bool is_ascii = true;
    for (uint32_t i = 0; i < cases->count && is_ascii; i++) {
        const struct slice subject = lottery_subject(cases->votes, cases->rows[i]);
        is_ascii = sample_is_ascii(subject) && (words[i] == NULL || sample_is_ascii(slice_of_text(words[i])));
        for (uint32_t column = 0; exhibits != NULL && column < exhibits->count; column++)
            is_ascii &= sample_is_ascii(slice_of_text(exhibits_cell(exhibits, subject, column))) &&
                        sample_is_ascii(slice_of_text(exhibits->names[column]));
    }
    return !is_ascii;
}

static void sample_put_cell(FILE *out, const char *text) {
    if (text != NULL) case_table_put_cell(out, slice_of_text(text));
    (void)fputc(',', out);
}

/* The exhibits come first. A script that takes their byte order mark for part of a heading still finds the columns that count. */
void sample_write(FILE *out, const struct sample_cases *cases, bool is_for_review, const struct exhibits *exhibits,
                  const char *const *words) {
    const uint32_t shown = exhibits != NULL ? exhibits->count : 0;
    if (sample_needs_mark(cases, exhibits, words)) (void)fputs(SAMPLE_BOM, out);
    for (uint32_t column = 0; column < shown; column++) sample_put_cell(out, exhibits->names[column]);
    char terms[1 + SAMPLE_TERMS_BYTES] = "";
    if (cases->terms.one_in > 0 && !is_for_review) {
        terms[0] = ',';
        sample_write_terms(&cases->terms, terms + 1);
    }
    (void)fprintf(out, "subject,%struth,draw%s\n", cases->numbers != NULL ? "case," : "",
                  terms[0] != '\0' ? ",terms" : "");
    for (uint32_t i = 0; i < cases->count; i++) {
        const struct slice subject = lottery_subject(cases->votes, cases->rows[i]);
        for (uint32_t column = 0; column < shown; column++)
            sample_put_cell(out, exhibits_cell(exhibits, subject, column));
        case_table_put_marked(out, subject, credimus_needs_apostrophe((const char *)subject.data, subject.bytes));
        (void)fputc(',', out);
        if (cases->numbers != NULL) (void)fprintf(out, "%" PRIu64 ",", cases->numbers[cases->rows[i]]);
        sample_put_cell(out, words[i]);
        (void)fprintf(out, "%s%s%s\n", is_for_review ? SAMPLE_REVIEW_MARK : "", cases->stamp, terms);
    }
}

/* The length of the first line, if that is a header as it was written; otherwise 0. */
static size_t sample_header_bytes(struct slice text) {
    struct slice rest = text;
    struct slice line = scan_line(&rest);
    (void)scan_suffix(&line, ",terms");
    if (!scan_suffix(&line, "subject,truth,draw") && !scan_suffix(&line, "subject,case,truth,draw")) return 0;
    return text.data[text.bytes - rest.bytes - 1] != '\r' ? text.bytes - rest.bytes : 0;
}

bool sample_is_stamped(struct slice text) {
    text.bytes = num_min_size(text.bytes, SAMPLE_HEAD_BYTES);
    return scan_has(text, "spot1-") || scan_has(text, "spot2-") || scan_has(text, "spot3-") ||
           scan_has(text, SAMPLE_GROUP_MARK);
}

/* A labelling tool's export has the sheet's columns too, but its answers stand elsewhere. */
bool sample_is_for_review(struct slice text) {
    struct slice head = slice_of(text.data, num_min_size(text.bytes, SAMPLE_HEAD_BYTES));
    if (sample_header_bytes(text) > 0) return true;
    if (!sample_is_stamped(text) || !scan_has(head, "truth") || scan_begins(scan_trim(head), "[{")) return false;
    return !scan_has(scan_line(&head), "annotation_id");
}

/* No line within a shown text may pass for the header. */
static enum status sample_open(char *text, size_t bytes, uint32_t columns, struct sheet *ret_sheet,
                               struct blame *ret_blame) {
    const size_t header_bytes = sample_header_bytes(slice_of(text, bytes));
    TRY(sheet_open(text, header_bytes > 0 ? header_bytes : bytes, sample_columns, columns, ret_sheet, ret_blame));
    ret_sheet->csv.end = text + bytes;
    ret_sheet->is_ragged = ret_sheet->csv.is_lenient = true;
    for (uint32_t i = 0; i < ret_sheet->width; i++)
        if (ret_sheet->place[i] == SAMPLE_DRAW) ret_sheet->key = i + 1;
    return STATUS_OK;
}

static enum status sample_check_stamp(const struct sheet_row *row, enum sample_kind kind, struct sample_sheet *sample,
                                      struct blame *ret_blame) {
    const struct slice stamp = row->fields[SAMPLE_DRAW];
    struct slice rest = stamp;
    const char *fault;
    if (stamp.bytes == 0 && kind == SAMPLE_FOR_REVIEW) return STATUS_OK;
    if (stamp.bytes == 0)
        return blame_line(
            ret_blame, row->line, STATUS_CONFLICT,
            "\"%.*s\" has nothing in the column \"draw\". If the row was added, remove it: only drawn cases may count",
            SAMPLE_SHOWN(row->fields[SAMPLE_SUBJECT]));
    if (slice_equal(stamp, sample->draw)) return STATUS_OK;
    if (scan_prefix(&rest, SAMPLE_REVIEW_MARK) && kind != SAMPLE_FOR_REVIEW)
        return blame_line(ret_blame, row->line, STATUS_CONFLICT,
                          "this case was not drawn, but left for review; give such a sheet after --reviewed");
    if (kind != SAMPLE_FOR_REVIEW && scan_prefix(&rest, SAMPLE_GROUP_MARK) != (kind == SAMPLE_OF_GROUP))
        return blame_line(ret_blame, row->line, STATUS_CONFLICT, "this sample was %s",
                          kind == SAMPLE_OF_GROUP ? "not drawn by a group; give its files in place of --topic"
                                                  : "drawn by a group; give --topic in place of the files");
    if (kind == SAMPLE_OF_FILES &&
        credimus_stamp_read((const char *)stamp.data, stamp.bytes, &sample->stamp, &fault) != 0)
        return blame_line(
            ret_blame, row->line, STATUS_BAD_FORMAT,
            "the column \"draw\" can't be read (%s). It must stay as --draw wrote it, the same in every row", fault);
    if (sample->draw.bytes > 0)
        return blame_line(ret_blame, row->line, STATUS_CONFLICT,
                          "this row is from another draw than line %" PRIu64 "; samples can't be joined",
                          sample->rows[0].line);
    sample->draw = stamp;
    return STATUS_OK;
}

enum status sample_read(char *text, size_t bytes, enum sample_kind kind, struct sample_sheet *ret_sheet,
                        struct blame *ret_blame) {
    struct sheet sheet;
    struct sheet_row row;
    enum status status;
    *ret_sheet = (struct sample_sheet){0};
    TRY(sample_open(text, bytes, kind == SAMPLE_OF_FILES ? SAMPLE_CASE : SAMPLE_COLUMNS, &sheet, ret_blame));
    for (uint32_t column = kind == SAMPLE_OF_GROUP ? SAMPLE_COLUMNS : SAMPLE_CASE; column-- > 0;)
        if (!sheet.has[column])
            return blame_line(
                ret_blame, sheet.line, STATUS_MISSING,
                "there is no column \"%s\". A sample keeps the columns that --draw wrote; other files of answers go after --answers",
                sample_columns[column].names[0]);
    while ((status = sheet_next(&sheet, &row, ret_blame)) == STATUS_OK) {
        if (row.fields[SAMPLE_SUBJECT].bytes + row.fields[SAMPLE_DRAW].bytes == 0) continue;
        uint32_t own = sheet.has[SAMPLE_CASE] ? SAMPLE_COLUMNS : SAMPLE_CASE;
        for (uint32_t i = 0; i < sheet.record.count; i++) {
            const struct credimus_spot_terms terms = sample_terms_at(&sheet, i);
            own += terms.one_in > 0;
            if (ret_sheet->terms.one_in == 0) ret_sheet->terms = terms;
        }
        ret_sheet->has_more_columns |= sheet.record.count > own;
        TRY(sample_check_stamp(&row, kind, ret_sheet, ret_blame));
        if (!utf8_valid(row.fields[SAMPLE_SUBJECT]) || !utf8_valid(row.fields[SAMPLE_TRUTH]))
            return blame_line(ret_blame, row.line, STATUS_BAD_FORMAT,
                              "this row is not UTF-8: save the file as CSV in UTF-8");
        ret_sheet->rows = array_extended(ret_sheet->rows, ret_sheet->count, sizeof *ret_sheet->rows);
        ret_sheet->rows[ret_sheet->count++] = (struct sample_row){row.line, row.fields[SAMPLE_SUBJECT],
                                                                  row.fields[SAMPLE_TRUTH], row.fields[SAMPLE_CASE]};
    }
    if (status != STATUS_NOT_FOUND) return status;
    return ret_sheet->count > 0 || kind == SAMPLE_FOR_REVIEW
               ? STATUS_OK
               : blame_line(ret_blame, sheet.line, STATUS_MISSING, "the sample has no rows");
}

static bool sample_is_exhibit(const struct sheet *sheet, uint32_t place, const struct exhibits *exhibits) {
    for (uint32_t column = 0; column < exhibits->count && place < sheet->width; column++)
        if (slice_equal(sheet->header.fields[place], slice_of_text(exhibits->names[column]))) return true;
    return false;
}

/* Answers may stand in a column of the checker's own, so any further cell counts. */
bool sample_has_answers(char *text, size_t bytes, const struct exhibits *exhibits) {
    struct sheet sheet;
    struct sheet_row row;
    struct blame unused;
    const bool is_stamped = sample_is_stamped(slice_of(text, bytes));
    enum status status = sample_open(text, bytes, SAMPLE_CASE, &sheet, &unused);
    if (status != STATUS_OK) return is_stamped;
    if (!sheet.has[SAMPLE_TRUTH] && !is_stamped) return false;
    while ((status = sheet_next(&sheet, &row, &unused)) == STATUS_OK) {
        uint32_t filled = 0;
        for (uint32_t i = 0; i < sheet.record.count; i++)
            filled += sheet_trim(sheet.record.fields[i]).bytes > 0 && !sample_is_exhibit(&sheet, i, exhibits) &&
                      sample_terms_at(&sheet, i).one_in == 0;
        const uint32_t written = scan_has(row.fields[SAMPLE_DRAW], SAMPLE_GROUP_MARK) ? 3 : 2;
        if (filled > written || row.fields[SAMPLE_TRUTH].bytes > 0) return true;
    }
    return status != STATUS_NOT_FOUND;
}

/* Its answers. */

/* Some spreadsheets save the apostrophe, and others drop it. */
static const struct dictionary_entry *sample_find(const struct checked *checked, struct slice cell) {
    struct slice bare = cell;
    const struct dictionary_entry *entry = scan_prefix(&bare, "'") ? dictionary_find(&checked->subjects, bare) : NULL;
    return entry != NULL || cell.bytes == 0 ? entry : dictionary_find(&checked->subjects, cell);
}

/* The row's place among the cases, or their count. A number counts only beside its own subject. */
static uint32_t sample_place(const struct checked *checked, const struct sample_cases *cases,
                             const struct sample_row *row) {
    const struct dictionary_entry *entry = sample_find(checked, row->subject);
    uint64_t number = 0;
    uint32_t low = 0;
    if (entry == NULL) return cases->count;
    if (cases->numbers == NULL || (row->number.bytes == 0 && checked->subjects.count == cases->count))
        return entry->value;
    if (!scan_only(row->number, SCAN_DIGITS) || row->number.bytes > SAMPLE_NUMBER_DIGITS) return cases->count;
    for (size_t i = 0; i < row->number.bytes; i++) number = 10 * number + (uint64_t)(row->number.data[i] - '0');
    for (uint32_t left = cases->count; left > 1; left -= left / 2)
        if (cases->numbers[cases->rows[low + left / 2]] <= number) low += left / 2;
    const uint32_t found = cases->rows[low];
    return cases->numbers[found] == number &&
                   slice_equal(lottery_subject(cases->votes, found), dictionary_text(entry))
               ? low
               : cases->count;
}

static uint32_t sample_find_class(const struct checked *checked, const struct sample_sheet *sheet,
                                  struct slice word) {
    const uint32_t meant = checked_find_class(checked, word);
    if (meant != PLAIN_NO_VOTE && !sheet->has_exact_words) return meant;
    (void)scan_prefix(&word, "'");
    for (uint32_t c = 0; c < json_array_size(checked->hypotheses); c++)
        if (slice_equal(vote_hypothesis(checked->hypotheses, c), word)) return c;
    return meant;
}

/* False if the case has another answer. */
static bool sample_take_word(struct checked *checked, const struct sample_sheet *sheet, uint32_t at,
                             struct slice word) {
    if (word.bytes == 0) return true;
    const uint32_t class = sample_find_class(checked, sheet, word);
    const int8_t truth = (int8_t)(class != PLAIN_NO_VOTE ? (int)class : CREDIMUS_NO_ANSWER);
    size_t bytes = num_min_size(word.bytes, HYPOTHESIS_BYTES_MAX);
    if (checked->truths[at] >= 0 || checked->strangers[at] != NULL) return checked->truths[at] == truth;
    while (bytes < word.bytes && (word.data[bytes] & 0xc0) == 0x80) bytes--;
    checked->truths[at] = truth;
    if (truth < 0) checked->strangers[at] = strndup((const char *)word.data, bytes);
    return true;
}

/* A missing row can be put back only by its whole subject, in its own letters, for which a `blame` has no room. */
static enum status sample_take_rows(struct checked *checked, const struct sample_cases *cases,
                                    const struct sample_sheet *sheet, bool *is_there, const char *name) {
    const struct sample_row *stray = NULL;
    for (const struct sample_row *row = sheet->rows; row < sheet->rows + sheet->count; row++) {
        const uint32_t at = sample_place(checked, cases, row);
        if (at == cases->count && stray == NULL) stray = row;
        if (at == cases->count) continue;
        if (is_there[at] || !sample_take_word(checked, sheet, at, row->truth))
            return importer_fail(checked->importer, STATUS_DUPLICATE,
                                 "%s:%" PRIu64 ": \"%.*s\" has a second row; keep one", name, row->line,
                                 SAMPLE_WHOLE(row->subject));
        is_there[at] = true;
    }
    const bool *gap = memchr(is_there, false, cases->count);
    const struct slice missing =
        gap != NULL ? lottery_subject(cases->votes, cases->rows[gap - is_there]) : slice_of(NULL, 0);
    if (stray != NULL && gap != NULL)
        return importer_fail(
            checked->importer, STATUS_CONFLICT,
            "%s:%" PRIu64
            ": \"%.*s\" was not drawn, and \"%.*s\" is missing. No case may stand in for another; if a spreadsheet has rewritten the subject, put it back",
            name, stray->line, SAMPLE_WHOLE(stray->subject), SAMPLE_WHOLE(missing));
    if (stray != NULL)
        return importer_fail(checked->importer, STATUS_CONFLICT,
                             "%s:%" PRIu64 ": \"%.*s\" was not drawn; remove the added row", name, stray->line,
                             SAMPLE_WHOLE(stray->subject));
    if (gap == NULL) return checked_check_words(checked, name);
    return importer_fail(
        checked->importer, STATUS_MISSING,
        "%s: it has %u of the %u drawn rows, and \"%.*s\" is missing. Keep every row, even if its truth stays empty",
        name, sheet->count, cases->count, SAMPLE_WHOLE(missing));
}

enum status sample_take_answers(struct checked *checked, const struct sample_cases *cases,
                                const struct sample_sheet *sheet, const char *name) {
    bool *is_there = calloc(cases->count, sizeof *is_there);
    CHECK(is_there != NULL);
    enum status status = sample_take_rows(checked, cases, sheet, is_there, name);
    free(is_there);
    return status;
}

/* Another batch may use the same ids for other cases. */
enum status sample_take_reviews(struct checked *checked, const struct sample_cases *cases,
                                const struct sample_sheet *sheet, const char *name) {
    struct slice draw = sheet->draw;
    if (sheet->count == 0) return STATUS_OK;
    (void)scan_prefix(&draw, SAMPLE_REVIEW_MARK);
    if (sheet->draw.bytes > 0 && !slice_equal(draw, slice_of_text(cases->stamp)))
        return importer_fail(
            checked->importer, STATUS_CONFLICT,
            "%s belongs to another draw. If its subjects are these very cases, empty its column \"draw\"", name);
    for (const struct sample_row *row = sheet->rows; row < sheet->rows + sheet->count; row++) {
        const uint32_t at = sample_place(checked, cases, row);
        if (row->truth.bytes == 0 || (at < cases->count && sample_take_word(checked, sheet, at, row->truth)))
            continue;
        return importer_fail(
            checked->importer, STATUS_CONFLICT, "%s:%" PRIu64 ": \"%.*s\" %s", name, row->line,
            SAMPLE_WHOLE(row->subject),
            at < cases->count ? "has a different answer in an earlier row; keep one"
            : cases->numbers != NULL
                ? "is no case of this table, or lacks its number in the column \"case\""
                : "is no case of this table; if a spreadsheet has rewritten the subject, put it back");
    }
    return STATUS_OK;
}
