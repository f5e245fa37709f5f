/* The truth of a row: a hypothesis by its name, "outage", "?", or a reference's number. */
#include <stdio.h>
#include <stdlib.h>
#include <strings.h>

#include "base/check.h"
#include "reader/field/meaning.h"
#include "readings/datalog_file.h"
#include "text/plain.h"
#include "text/scan.h"
#include "wire/field.h"

/* Without regard to the case of ASCII letters, unless that is all that tells two apart. -1 if it is none. */
static int32_t datalog_find_hypothesis(const struct datalog_names *hypotheses, struct slice word) {
    int32_t found = -1;
    for (uint32_t h = 0; h < hypotheses->count; h++) {
        const struct slice name = slice_of_text(hypotheses->texts[h]);
        if (slice_equal(name, word)) return (int32_t)h;
        if (name.bytes == word.bytes && strncasecmp(hypotheses->texts[h], (const char *)word.data, word.bytes) == 0)
            found = (int32_t)h;
    }
    return found;
}

static enum status datalog_refuse_truth(const struct datalog *log, const struct cell *cell, struct blame *ret_blame) {
    struct names names = {""};
    const bool is_number = scan_only(cell->value, SCAN_DIGITS "+-.,eE");
    for (uint32_t h = 0; h < log->hypotheses.count; h++)
        (void)names_add(&names, slice_of_text(log->hypotheses.texts[h]));
    if (log->are_hypotheses_open) {
        (void)advice_refuse(ret_blame, cell, STATUS_BAD_VALUE,
                            "can't be a hypothesis: there are at most 16, with names of up to 128 bytes");
    } else {
        (void)advice_refuse(ret_blame, cell, STATUS_BAD_VALUE, "is none of the hypotheses ");
        advice_add(ret_blame, "%s; say which it means, as in ", names.text);
        advice_map(ret_blame, (struct column){0}, cell->value, "HYPOTHESIS");
    }
    if (is_number)
        advice_add(ret_blame, ". If a reference has measured it, part the hypotheses by limits, as in %s--limits 3",
                   log->are_hypotheses_open ? "--hypotheses normal,high " : "");
    return STATUS_BAD_VALUE;
}

/* A spreadsheet writes a 1 as "1.0" or "1,00". */
static struct slice datalog_without_zeros(struct slice word) {
    struct slice rest = word;
    const struct slice whole = scan_until(&rest, ".,");
    return scan_only(whole, SCAN_DIGITS) && scan_only(rest, "0") && rest.bytes != 3 ? whole : word;
}

/* CREDIMUS_NO_ANSWER if the cell gives none. */
static enum status datalog_take_named(struct datalog_file *file, struct cell cell, bool is_marker, int32_t *ret_truth,
                                      struct blame *ret_blame) {
    struct datalog *log = file->log;
    size_t bytes;
    if ((*ret_truth = datalog_find_hypothesis(&log->hypotheses, cell.value)) >= 0) return STATUS_OK;
    *ret_truth = scan_is(cell.value, "?")        ? CREDIMUS_BACKTEST_UNKNOWN
                 : scan_is(cell.value, "outage") ? CREDIMUS_BACKTEST_OUTAGE
                                                 : CREDIMUS_NO_ANSWER;
    if (*ret_truth != CREDIMUS_NO_ANSWER || is_marker) return STATUS_OK;
    char *plain = plain_text(datalog_without_zeros(cell.value), &bytes);
    *ret_truth = datalog_find_hypothesis(&log->hypotheses, slice_of(plain, bytes));
    if (*ret_truth < 0 && log->are_hypotheses_open && log->hypotheses.count < CREDIMUS_TRACK_HYPOTHESES_MAX &&
        field_text_valid(slice_of(plain, bytes), HYPOTHESIS_BYTES_MAX))
        *ret_truth = (int32_t)datalog_names_enter(&log->hypotheses, slice_of(plain, bytes));
    free(plain);
    return *ret_truth >= 0 ? STATUS_OK : datalog_refuse_truth(log, &cell, ret_blame);
}

/* Words like "none" and "error" may be hypotheses, so where those are open, only what is blank or given as missing is no truth. */
static enum status datalog_take_cell(struct datalog_file *file, const struct named_row *record, uint32_t column,
                                     struct credimus_dataset_truth *truth, struct blame *ret_blame) {
    const struct datalog *log = file->log;
    const struct guide *guide = &log->guide->guide;
    struct cell cell = {record->columns[column], COLUMN_TRUTH, record->line, record->values[column]};
    enum datalog_value kind;
    truth->truth = CREDIMUS_NO_ANSWER;
    if (cell.value.bytes == 0) return STATUS_OK;
    const struct slice meant = guide_map(guide, cell.column, datalog_without_zeros(cell.value));
    if (meant.data != cell.value.data) cell.value = meant;
    if (log->dataset->truths.terms.limits_count == 0 && log->guide->missing_count == 0 &&
        (truth->truth = datalog_find_hypothesis(&log->hypotheses, cell.value)) >= 0)
        return STATUS_OK;
    TRY(datalog_take_value(file, &file->spelling, record, column, &kind, &truth->number, ret_blame));
    truth->truth = CREDIMUS_DATASET_NUMBER;
    if (kind == DATALOG_NUMBER && log->dataset->truths.terms.limits_count > 0 &&
        meant.data == record->values[column].data)
        return STATUS_OK;
    const bool may_be_name = meaning_abstains(cell.value) &&
                             !scan_is(cell.value, "unavailable unknown skip pending") &&
                             (!meaning_is_blank(cell.value) || scan_is(cell.value, "none"));
    if (kind == DATALOG_MARKER && may_be_name && log->are_hypotheses_open) kind = DATALOG_WORD;
    if (kind == DATALOG_MARKER && may_be_name && datalog_find_hypothesis(&log->hypotheses, cell.value) < 0 &&
        !scan_is(cell.value, "none"))
        return datalog_refuse_truth(log, &cell, ret_blame);
    return datalog_take_named(file, cell, kind == DATALOG_MARKER, &truth->truth, ret_blame);
}

/* In a log of events without a column for the truth, each row means the other of two hypotheses. */
static enum status datalog_take_what(struct datalog_file *file, const struct named_row *record,
                                     struct credimus_dataset_truth *truth, struct blame *ret_blame) {
    const struct datalog *log = file->log;
    const struct credimus_dataset_terms *terms = &log->dataset->truths.terms;
    for (uint32_t i = 0; i < record->count; i++) {
        if (file->roles.of[i] != DATALOG_TRUTH) continue;
        TRY(datalog_take_cell(file, record, i, truth, ret_blame));
        /* Otherwise the usual state would be claimed for it. */
        if (truth->truth == CREDIMUS_NO_ANSWER && terms->until_us > 0) truth->truth = CREDIMUS_BACKTEST_UNKNOWN;
        if (truth->truth == CREDIMUS_NO_ANSWER && record->values[i].bytes > 0)
            datalog_leave_out(file, record, "it says that there is no truth", record->values[i]);
        return STATUS_OK;
    }
    truth->truth = 1 - terms->otherwise;
    if (terms->until_us > 0 && log->hypotheses.count == 2 && !log->are_hypotheses_open) return STATUS_OK;
    return blame_line(
        ret_blame, record->line, STATUS_MISSING,
        "no column has the truth; call it \"truth\", or add --column truth=NAME. For a log of events alone, give two hypotheses, and --otherwise HYPOTHESIS --until TIME");
}

/* An interval without an end lasts to the end of a log of events. */
static enum status datalog_take_end(const struct datalog_file *file, const struct named_row *record,
                                    struct credimus_dataset_truth *truth, struct blame *ret_blame) {
    const uint64_t until_us = file->log->dataset->truths.terms.until_us;
    int fate;
    if (!file->roles.has[DATALOG_END]) return STATUS_OK;
    const enum status status = datalog_take_time(file, record, DATALOG_END, &truth->end_us, &fate, ret_blame);
    if (status == STATUS_NOT_FOUND && until_us == 0)
        return blame_line(ret_blame, record->line, STATUS_MISSING,
                          "this interval has no end; fill it in, or add --otherwise and --until");
    if (status == STATUS_NOT_FOUND) truth->end_us = until_us > truth->start_us ? until_us : truth->start_us;
    if (status != STATUS_OK && status != STATUS_NOT_FOUND) return STATUS_BAD_VALUE;
    return truth->end_us >= truth->start_us
               ? STATUS_OK
               : blame_line(ret_blame, record->line, STATUS_BAD_VALUE, "this interval ends before it starts");
}

enum status datalog_take_truth(struct datalog_file *file, const struct datalog_row *row, struct blame *ret_blame) {
    struct credimus_dataset_truth truth = {.start_us = row->time_us};
    const uint64_t line = row->record->line;
    int fate;
    TRY(datalog_take_what(file, row->record, &truth, ret_blame));
    if (truth.truth == CREDIMUS_NO_ANSWER) return STATUS_OK;
    TRY(datalog_take_end(file, row->record, &truth, ret_blame));
    enum status status = datalog_take_time(file, row->record, DATALOG_KNOWN, &truth.known_us, &fate, ret_blame);
    if (status != STATUS_OK && status != STATUS_NOT_FOUND) return STATUS_BAD_VALUE;
    TRY(datalog_enter_asset(file, row, &truth.asset, ret_blame));
    status = truths_add(&file->log->dataset->truths, &truth);
    CHECK(status != STATUS_NO_SPACE);
    if (status == STATUS_TOO_MANY)
        return blame_line(
            ret_blame, line, status,
            "the answers cover more than 20,000,000 periods; check this row's years, or split the file");
    return status == STATUS_OK ? status : blame_line(ret_blame, line, status, "this time is not from 1970 to 9999");
}
