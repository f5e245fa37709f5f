/* The cells of a log as numbers and times. The usual spellings take a short path, since a file has millions. */
#include <inttypes.h>
#include <math.h>
#include <stdlib.h>

#include "base/num.h"
#include "codec/rfc3339.h"
#include "reader/field/amount.h"
#include "reader/field/meaning.h"
#include "reader/field/unit.h"
#include "readings/datalog_file.h"
#include "text/scan.h"

void datalog_leave_out(const struct datalog_file *file, const struct named_row *record, const char *why,
                       struct slice shown) {
    left_outs_add(&file->log->left_out, why, 1, "\"%.*s\" in %.700s:%" PRIu64,
                  (int)num_min_size(shown.bytes, NAMES_ONE_BYTES), (const char *)shown.data, file->input.name,
                  file->rows.is_followed ? file->rows.line : record->line);
}

/* Numbers. */

/* Up to 15 digits with a point and a sign. Both the digits and the power of ten are exact then, so the quotient is rounded as by strtod. */
static bool datalog_read_plain(struct slice text, double *ret_number, bool *ret_may_be_thousands) {
    static const double powers[] = {1e0, 1e1, 1e2,  1e3,  1e4,  1e5,  1e6,  1e7,
                                    1e8, 1e9, 1e10, 1e11, 1e12, 1e13, 1e14, 1e15};
    const size_t first = text.bytes > 0 && text.data[0] == '-';
    size_t point = text.bytes;
    uint64_t digits = 0;
    if (text.bytes == first || text.bytes - first >= sizeof powers / sizeof *powers) return false;
    for (size_t i = first; i < text.bytes; i++) {
        const uint8_t digit = (uint8_t)(text.data[i] - '0');
        if (digit <= 9)
            digits = 10 * digits + digit;
        else if (text.data[i] == '.' && point == text.bytes && i > first)
            point = i;
        else
            return false;
    }
    const size_t decimals = point < text.bytes ? text.bytes - point - 1 : 0;
    *ret_number = (first > 0 ? -(double)digits : (double)digits) / powers[decimals];
    *ret_may_be_thousands = decimals == 3 && point - first <= 3 && text.data[first] != '0';
    return true;
}

/* STATUS_NOT_A_NUMBER, or STATUS_BAD_VALUE for "1,234" where commas part the fields. */
static enum status datalog_read_number(const struct datalog_file *file, struct datalog_spelling *spelling,
                                       struct slice text, double *ret_number) {
    char plain[AMOUNT_BYTES_MAX + 1], *end;
    bool may_be_thousands;
    if (datalog_read_plain(text, ret_number, &may_be_thousands)) {
        spelling->has_thousands |= may_be_thousands;
        return STATUS_OK;
    }
    if (!scan_begins(text, SCAN_DIGITS "+-.,\xe2")) return STATUS_NOT_A_NUMBER;
    (void)unit_take_from_value(&text, slice_of_text(""));
    if (scan_has(text, " ") && !scan_has(text, ",") && scan_has(text, "-")) return STATUS_NOT_A_NUMBER;
    const enum status status = amount_read(text, file->rows.has_decimal_comma, plain);
    if (status != STATUS_OK) return status == STATUS_BAD_VALUE ? status : STATUS_NOT_A_NUMBER;
    *ret_number = strtod(plain, &end);
    if (end == plain || *end != '\0' || strpbrk(plain, "xX") != NULL) return STATUS_NOT_A_NUMBER;
    spelling->has_decimal_commas |= file->rows.has_decimal_comma && scan_has(text, ",") && !scan_has(text, ".");
    return STATUS_OK;
}

static bool datalog_is_given_as_missing(const struct datalog_guide *guide, struct slice text, const double *number) {
    for (uint32_t i = 0; i < guide->missing_count; i++) {
        double meant;
        bool unused;
        if (number != NULL && datalog_read_plain(guide->missing[i], &meant, &unused)
                ? meant == *number
                : column_is((struct column){text, 0}, guide->missing[i]))
            return true;
    }
    return false;
}

static enum datalog_value datalog_kind_of_word(struct slice text, double *ret_number) {
    const int truth = meaning_truth(text);
    *ret_number = truth;
    return truth >= 0                                         ? DATALOG_NUMBER
           : meaning_abstains(text) || amount_is_marker(text) ? DATALOG_MARKER
                                                              : DATALOG_WORD;
}

enum status datalog_take_value(const struct datalog_file *file, struct datalog_spelling *spelling,
                               const struct named_row *record, uint32_t column, enum datalog_value *ret_kind,
                               double *ret_number, struct blame *ret_blame) {
    const struct datalog_guide *guide = file->log->guide;
    struct cell cell = {record->columns[column], COLUMN_VALUE, record->line, record->values[column]};
    *ret_kind = DATALOG_NOTHING;
    if (cell.value.bytes == 0) return STATUS_OK;
    /* "--map 1=occupied" is about the truth, and not about a reading of 1. */
    const struct slice meant =
        guide->guide.maps.count > 0 ? guide_map(&guide->guide, cell.column, cell.value) : cell.value;
    const bool had_thousands = spelling->has_thousands;
    enum status status = datalog_read_number(file, spelling, meant, ret_number);
    if (status == STATUS_NOT_A_NUMBER && meant.data != cell.value.data &&
        datalog_kind_of_word(meant, ret_number) == DATALOG_WORD)
        status = datalog_read_number(file, spelling, cell.value, ret_number);
    else
        cell.value = meant;
    if (status == STATUS_BAD_VALUE)
        return advice_refuse(ret_blame, &cell, status,
                             "is ambiguous: write it without a thousands separator, and with a decimal point");
    if (spelling->has_decimal_commas && spelling->has_thousands) {
        /* A pipe goes on in the spelling that it had before. */
        *spelling = (struct datalog_spelling){!had_thousands, had_thousands};
        return advice_refuse(
            ret_blame, &cell, STATUS_BAD_VALUE,
            "shows that this file has both decimal commas and numbers like 1.234: save it without thousands separators");
    }
    *ret_kind = status == STATUS_OK ? DATALOG_NUMBER : datalog_kind_of_word(cell.value, ret_number);
    const bool is_marker =
        status == STATUS_OK && (!isfinite(*ret_number) || (*ret_number <= -99 && amount_is_marker(cell.value)) ||
                                (record->form != NULL && logger_lacks(record, cell.value)));
    if (is_marker || datalog_is_given_as_missing(guide, cell.value, status == STATUS_OK ? ret_number : NULL))
        *ret_kind = DATALOG_MARKER;
    return STATUS_OK;
}

/* Times. */

enum status datalog_take_time(const struct datalog_file *file, const struct named_row *record, enum datalog_role role,
                              uint64_t *ret_us, int *ret_fate, struct blame *ret_blame) {
    char room[DATALOG_JOINED_BYTES];
    const struct cell cell = datalog_roles_cell(&file->roles, record, role, room);
    if (cell.value.bytes == 0) return STATUS_NOT_FOUND;
    if (rfc3339_read_utc(cell.value, ret_us) == STATUS_OK) return STATUS_OK;
    const enum status status = advice_take_time(&file->roles.timing, &cell, true, ret_us, ret_blame);
    if (status == STATUS_OK) return status;
    if (meaning_is_blank(cell.value)) return STATUS_NOT_FOUND;
    *ret_fate = status == STATUS_CONFLICT ? CREDIMUS_READING_AMBIGUOUS : CREDIMUS_READING_UNDATED;
    return status == STATUS_CONFLICT || scan_has(cell.value, "1970-01") || scan_has(cell.value, "1969-12")
               ? STATUS_EXPIRED
               : status;
}
