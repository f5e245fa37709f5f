#include "jury/exported.h"

#include "base/decimal.h"
#include "base/num.h"
#include "codec/rfc3339.h"
#include "reader/evidence/vote.h"
#include "reader/table/sheet.h"
#include "text/scan.h"
#include "wire/field.h"
#include "wire/item.h"
#include "wire/line.h"

/* Release 0.6 wrote only those before the position. */
enum {
    EXPORTED_SUBJECT,
    EXPORTED_MEMBER,
    EXPORTED_VOTE,
    EXPORTED_ODDS,
    EXPORTED_POSITION,
    EXPORTED_OUTCOME,
    EXPORTED_TIME,
    EXPORTED_ONE_IN,
    EXPORTED_HEADS,
    EXPORTED_BEGUN,
    EXPORTED_COLUMNS
};
enum { EXPORTED_HEADER_BYTES = 8192 };

static bool exported_open(char *text, size_t bytes, struct sheet *ret_sheet) {
    static const struct sheet_column columns[] = {
        {{"subject"}},   {{"member"}},    {{"vote"}},        {{"odds"}},      {{"position"}},
        {{"sealed_as"}}, {{"sealed_at"}}, {{"jury_one_in"}}, {{"jury_size"}}, {{"jury_begun"}}};
    struct blame unused;
    return bytes > 0 && sheet_open(text, bytes, columns, EXPORTED_COLUMNS, ret_sheet, &unused) == STATUS_OK &&
           memchr(ret_sheet->has, false, EXPORTED_POSITION) == NULL;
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

static enum status exported_take_numbers(struct minutes *minutes, const struct slice *cells,
                                         struct review_case *one) {
    struct slice check = cells[EXPORTED_POSITION];
    uint64_t begun, time_us;
    TRY(line_decimal(line_take_until(&check, '-'), &one->number));
    TRY(bytes_from_hex(check, (uint8_t *)&one->check, sizeof one->check));
    TRY(line_count(vote_whole(cells[EXPORTED_ONE_IN]), ONE_IN_MIN, ONE_IN_MAX, &one->one_in));
    TRY(line_count(vote_whole(cells[EXPORTED_HEADS]), 1, MEMBERS_MAX, &one->heads));
    if (one->number == 0 || one->number > INT64_MAX) return STATUS_BAD_VALUE;
    /* It is only shown, and a spreadsheet may have rewritten it. */
    if (rfc3339_read(cells[EXPORTED_TIME], &time_us) == STATUS_OK) one->time_s = time_us / 1000000;
    if (cells[EXPORTED_BEGUN].bytes == 0) return STATUS_OK;
    TRY(line_decimal(vote_whole(cells[EXPORTED_BEGUN]), &begun));
    minutes_add_count(minutes, one->number, begun);
    return STATUS_OK;
}

static enum status exported_take_verdict(struct minutes *minutes, const struct slice *cells, uint64_t line,
                                         struct review_case *one, struct blame *ret_blame) {
    const struct slice cell = cells[EXPORTED_OUTCOME];
    const size_t start = strlen(EXPORTED_DECIDED);
    const bool is_decided = cell.bytes > start && memcmp(cell.data, EXPORTED_DECIDED, start) == 0;
    const struct slice outcome = is_decided ? slice_of(cell.data + start, cell.bytes - start) : cell;
    if (exported_take_numbers(minutes, cells, one) != STATUS_OK ||
        !(is_decided ? field_text_valid(outcome, SUBJECT_BYTES_MAX)
                     : slice_equal(cell, slice_of_text(EXPORTED_UNDECIDED))))
        return blame_line(ret_blame, line, STATUS_BAD_VALUE,
                          "the columns from \"position\" on are not as `credimus export` writes them");
    return is_decided ? minutes_place_class(minutes, outcome, line, &one->outcome, ret_blame) : STATUS_OK;
}

static enum status exported_take(struct minutes *minutes, const struct slice *cells, bool has_verdict, uint64_t line,
                                 struct blame *ret_blame) {
    struct review_case one = {.outcome = -1, .has_ballots = true};
    const struct slice member = cells[EXPORTED_MEMBER], vote = cells[EXPORTED_VOTE];
    int8_t answer = LINEUP_ABSTAINS;
    int64_t odds = 0;
    if (!field_text_valid(member, SUBJECT_BYTES_MAX) ||
        (vote.bytes > 0 && !field_text_valid(vote, SUBJECT_BYTES_MAX)))
        return blame_line(ret_blame, line, STATUS_BAD_VALUE, "the member or the vote is not a name");
    if (vote.bytes > 0 &&
        (decimal_parse(vote_whole(cells[EXPORTED_ODDS]), 0, &odds) != STATUS_OK || odds < 1 || odds > UINT32_MAX))
        return blame_line(ret_blame, line, STATUS_BAD_VALUE, "a vote needs odds, a whole number from 1");
    if (vote.bytes > 0) TRY(minutes_place_class(minutes, vote, line, &answer, ret_blame));
    if (has_verdict) TRY(exported_take_verdict(minutes, cells, line, &one, ret_blame));
    TRY(minutes_add_case(minutes, cells[EXPORTED_SUBJECT], line, &one, ret_blame));
    return minutes_add_ballot(minutes, &one, member, (struct conformal_ballot){answer, (uint32_t)odds}, line,
                              ret_blame);
}

/* Only the header is found as in any table. Rows are exact: a subject may be "total", or begin with "#" or a blank. */
enum status exported_read(void *context, char *text, size_t bytes, struct minutes *minutes, struct blame *ret_blame) {
    struct sheet sheet;
    enum status status;
    (void)context;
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
        TRY(exported_take(minutes, cells, sheet.has[EXPORTED_OUTCOME], sheet.record.line, ret_blame));
    }
    return status == STATUS_NOT_FOUND ? STATUS_OK
                                      : blame_line(ret_blame, sheet.csv.line, status, "this row is not valid CSV");
}
