#include "labels_cli/spot/table/spot_match.h"

#include <math.h>
#include <stdlib.h>

#include "base/check.h"
#include "conformal/lottery.h"
#include "reader/table/sheet.h"
#include "text/scan.h"

enum { MATCH_NUMBER_BYTES = 64 };

struct spot_number {
    double value;
    uint32_t row;
};

double spot_read_number(struct slice text) {
    char digits[MATCH_NUMBER_BYTES], *end;
    if (text.bytes == 0 || text.bytes >= sizeof digits) return NAN;
    (void)snprintf(digits, sizeof digits, "%.*s", (int)text.bytes, (const char *)text.data);
    const double value = strtod(digits, &end);
    if (*end != '\0' || strspn(digits, "0123456789+-.eE") < text.bytes) return NAN;
    (void)snprintf(digits, sizeof digits, "%.15g", value);
    return strtod(digits, NULL);
}

static int match_compare(const void *first, const void *second) {
    const struct spot_number *a = first, *b = second;
    return (a->value > b->value) - (a->value < b->value);
}

static struct slice match_subject(const struct spot_match *match, uint32_t row) {
    return sheet_trim(lottery_subject(&match->table->votes->all, row));
}

static void match_index(struct spot_match *match) {
    uint32_t count;
    match->rows = spot_list_cases(match->table->sample, &count);
    const struct sample_cases cases = spot_cases(match->table->sample, match->rows, count);
    spot_begin_answers(match->table->sample, &cases, &match->subjects);
    match->has_twins = match->subjects.subjects.count < count;
    match->numbers = calloc((size_t)count + 1, sizeof *match->numbers);
    CHECK(match->numbers != NULL);
    for (uint32_t i = 0; i < count; i++) {
        const struct spot_number number = {spot_read_number(match_subject(match, match->rows[i])), match->rows[i]};
        if (!isnan(number.value)) match->numbers[match->numbers_count++] = number;
    }
    qsort(match->numbers, match->numbers_count, sizeof *match->numbers, match_compare);
}

static uint32_t match_by_subject(const struct spot_match *match, struct slice text) {
    const struct dictionary_entry *entry = text.bytes > 0 ? dictionary_find(&match->subjects.subjects, text) : NULL;
    return entry != NULL ? match->rows[entry->value] : SPOT_NO_ROW;
}

/* Only if no other case has that number. */
static uint32_t match_by_number(const struct spot_match *match, double value) {
    const struct spot_number wanted = {.value = value}, *end = match->numbers + match->numbers_count;
    const struct spot_number *found =
        isnan(value) ? NULL : bsearch(&wanted, match->numbers, match->numbers_count, sizeof wanted, match_compare);
    if (found == NULL || (found > match->numbers && match_compare(found - 1, found) == 0) ||
        (found + 1 < end && match_compare(found + 1, found) == 0))
        return SPOT_NO_ROW;
    return found->row;
}

/* SPOT_NO_ROW after the last. */
static uint32_t match_next(struct spot_match *match) {
    const size_t rows = match->table->votes->all.rows;
    while (match->next < rows && match->table->fates[match->next] == CREDIMUS_SPOT_LEFT_OUT) match->next++;
    return match->next < rows ? match->next : SPOT_NO_ROW;
}

static uint32_t match_search(struct spot_match *match, struct slice cell, uint32_t next) {
    const double number = spot_read_number(cell);
    const bool has_place = next != SPOT_NO_ROW && !match->is_sorted;
    if (match->rows == NULL) match_index(match);
    uint32_t row = SPOT_NO_ROW;
    /* Among the cases 0107 and 107, the cell 107 may be either. */
    const bool fits_place = has_place && islessequal(fabs(number - spot_read_number(match_subject(match, next))), 0);
    if (!fits_place) row = match_by_subject(match, spot_unmark(cell));
    if (!fits_place && row == SPOT_NO_ROW) row = match_by_subject(match, cell);
    if (row == SPOT_NO_ROW) row = match_by_number(match, number);
    if (row != SPOT_NO_ROW || !has_place) return row;
    match->is_guessed = true;
    return next;
}

uint32_t spot_match_row(struct spot_match *match, struct slice cell) {
    const uint32_t next = match_next(match);
    const uint32_t row = next != SPOT_NO_ROW && slice_equal(match_subject(match, next), spot_unmark(cell))
                             ? next
                             : match_search(match, cell, next);
    if (row == SPOT_NO_ROW) return row;
    match->is_sorted |= row != next;
    match->next = row + 1;
    return row;
}

bool spot_match_end(struct spot_match *match) {
    free(match->rows);
    free(match->numbers);
    checked_free(&match->subjects);
    if (match->is_sorted) return !match->is_guessed && !match->has_twins;
    return !match->is_guessed || match_next(match) == SPOT_NO_ROW;
}
