#include "import/jury/exported.h"

#include "base/check.h"
#include "base/decimal.h"
#include "base/num.h"
#include "reader/evidence/vote.h"
#include "reader/table/sheet.h"
#include "text/scan.h"
#include "wire/field.h"
#include "wire/item.h"

enum { EXPORTED_SUBJECT, EXPORTED_MEMBER, EXPORTED_VOTE, EXPORTED_ODDS, EXPORTED_COLUMNS };
enum { EXPORTED_HEADER_BYTES = 8192 };

static bool exported_open(char *text, size_t bytes, struct sheet *ret_sheet) {
    static const struct sheet_column columns[] = {{{"subject"}}, {{"member"}}, {{"vote"}}, {{"odds"}}};
    struct blame unused;
    return bytes > 0 && sheet_open(text, bytes, columns, EXPORTED_COLUMNS, ret_sheet, &unused) == STATUS_OK &&
           memchr(ret_sheet->has, false, EXPORTED_COLUMNS) == NULL;
}

bool exported_is_ballots(struct slice text) {
    char header[EXPORTED_HEADER_BYTES];
    struct sheet sheet;
    text.bytes = num_min_size(text.bytes, sizeof header);
    struct sheet_row row;
    struct blame unused;
    if (text.bytes == 0 || !exported_open(memcpy(header, text.data, text.bytes), text.bytes, &sheet)) return false;
    while (sheet_next(&sheet, &row, &unused) == STATUS_OK)
        if (row.fields[EXPORTED_VOTE].bytes > 0) return scan_begins(row.fields[EXPORTED_ODDS], "123456789");
    return true;
}

static enum status exported_place_class(json_t *hypotheses, struct slice name, uint64_t line, int8_t *ret_class,
                                        struct blame *ret_blame) {
    uint32_t h = 0;
    while (h < json_array_size(hypotheses) && !slice_equal(vote_hypothesis(hypotheses, h), name)) h++;
    if (h >= HYPOTHESES_MAX)
        return blame_line(ret_blame, line, STATUS_TOO_MANY, "a jury has at most %d classes", HYPOTHESES_MAX);
    if (h == json_array_size(hypotheses))
        MUST(json_array_append_new(hypotheses, json_stringn((const char *)name.data, name.bytes)));
    *ret_class = (int8_t)h;
    return STATUS_OK;
}

static enum status exported_take(struct predictions *predictions, const struct slice *cells, uint64_t line,
                                 struct blame *ret_blame) {
    struct lineup *lineup = &predictions->lineup;
    const struct slice member = cells[EXPORTED_MEMBER], vote = cells[EXPORTED_VOTE];
    int8_t answer = LINEUP_ABSTAINS;
    int64_t odds = 0;
    uint32_t j = 0;
    size_t at = 0;
    if (!field_text_valid(member, SUBJECT_BYTES_MAX) ||
        (vote.bytes > 0 && !field_text_valid(vote, SUBJECT_BYTES_MAX)))
        return blame_line(ret_blame, line, STATUS_BAD_VALUE, "the member or the vote is not a name");
    if (vote.bytes > 0 &&
        (decimal_parse(vote_whole(cells[EXPORTED_ODDS]), 0, &odds) != STATUS_OK || odds < 1 || odds > UINT32_MAX))
        return blame_line(ret_blame, line, STATUS_BAD_VALUE, "a vote needs odds, a whole number from 1");
    if (vote.bytes > 0) TRY(exported_place_class(predictions->hypotheses, vote, line, &answer, ret_blame));
    TRY(predictions_place_case(predictions, cells[EXPORTED_SUBJECT], line, &at, ret_blame));
    while (j < lineup->judges_count && !slice_equal(slice_of_text(json_string_value(predictions->names[j])), member))
        j++;
    if (j == lineup->judges_count) TRY(predictions_add_judge(predictions, member, line, ret_blame));
    struct lineup_judge *judge = &lineup->judges[j];
    if (judge->answers[at] != LINEUP_MISSING && (judge->answers[at] != answer || judge->odds[at] != odds))
        return blame_line(ret_blame, line, STATUS_CONFLICT,
                          "this member has a different ballot on the same case; give the ballots of one jury");
    judge->answers[at] = answer;
    judge->odds[at] = (uint32_t)odds;
    return STATUS_OK;
}

/* Only the header is found as in any table. Rows are exact: a subject may be "total", or begin with "#" or a blank. */
enum status exported_read(char *text, size_t bytes, struct predictions *predictions, struct blame *ret_blame) {
    struct sheet sheet;
    enum status status;
    if (!exported_open(text, bytes, &sheet))
        return blame_line(ret_blame, 1, STATUS_MISSING,
                          "exported ballots have the columns subject, member, vote and odds");
    while ((status = csv_next(&sheet.csv, &sheet.record)) == STATUS_OK) {
        struct slice cells[EXPORTED_COLUMNS] = {{0}};
        TRY(sheet_check_width(&sheet, ret_blame));
        for (uint32_t i = 0; i < sheet.record.count && i < sheet.width; i++) {
            const struct slice cell = sheet.record.fields[i];
            const bool is_guarded = scan_begins(cell, "'"); /* publish/case_table.h */
            if (sheet.place[i] >= 0)
                cells[(uint8_t)sheet.place[i]] = is_guarded ? slice_of(cell.data + 1, cell.bytes - 1) : cell;
        }
        TRY(exported_take(predictions, cells, sheet.record.line, ret_blame));
    }
    return status == STATUS_NOT_FOUND ? STATUS_OK
                                      : blame_line(ret_blame, sheet.csv.line, status, "this row is not valid CSV");
}

/* A class for which nobody voted is where a jury errs most. But answers that share no class with the votes are in other words,
 * and reading them says how to map those. */
static void exported_add_classes(const struct guide *guide, struct slice answers, json_t *hypotheses) {
    json_t *found = upload_find_classes(&answers, 1, guide), *further = json_array();
    for (uint32_t h = 0; h < json_array_size(found); h++)
        if (vote_find_name(hypotheses, vote_hypothesis(found, h)) == PLAIN_NO_VOTE)
            MUST(json_array_append(further, json_array_get(found, h)));
    if (json_array_size(further) < json_array_size(found)) MUST(json_array_extend(hypotheses, further));
    json_decref(found);
    json_decref(further);
}

enum status exported_load(struct importer *importer, const char *const *places, size_t count, struct input *first,
                          const char *answers, struct predictions *predictions) {
    struct input *input = first;
    const bool has_classes = predictions->hypotheses != NULL;
    if (answers == NULL)
        return importer_fail(importer, STATUS_USAGE,
                             "these are a jury's ballots; give the truth with --answers FILE");
    if (!has_classes) predictions->hypotheses = json_array();
    for (size_t i = 1; i <= count; i++) {
        struct blame blame = {0};
        enum status status = exported_read(input->text, input->bytes, predictions, &blame);
        input_free(input);
        if (status != STATUS_OK) return input_refuse(importer, input->name, status, &blame, "");
        TRY(input_load(importer, i < count ? places[i] : answers, input));
    }
    if (!has_classes)
        exported_add_classes(&importer->guide, slice_of(input->text, input->bytes), predictions->hypotheses);
    TRY(predictions_read_answers(importer, input, predictions));
    return predictions_check_known(importer, predictions, answers);
}
