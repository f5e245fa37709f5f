/* Samples what a table's columns hold (formats/table/table_layout.h). */
#include <stdlib.h>

#include "base/check.h"
#include "base/decimal.h"
#include "base/num.h"
#include "formats/table/table_layout.h"
#include "reader/field/amount.h"
#include "reader/field/typed.h"
#include "subject/range.h"
#include "text/scan.h"
#include "text/words.h"

enum { SAMPLE_BYTES = 1 << 20, SAMPLE_SCALE = 12 };

static void sample_add_number(struct column_sample *sample, struct slice cell) {
    char text[AMOUNT_BYTES_MAX + 1];
    int64_t value = 0;
    const int64_t one = INT64_C(1000000000000);
    if (amount_read(cell, true, text) != STATUS_OK) return;
    enum status status = decimal_parse(slice_of_text(text), SAMPLE_SCALE, &value);
    if (status == STATUS_NOT_A_NUMBER) return;
    sample->numbers++;
    sample->fractions += !scan_has(cell, "%") && scan_before(cell, ".,").bytes < cell.bytes && value <= one;
    sample->above_one += status == STATUS_OVERFLOW || value > one;
}

static void sample_add_word(struct column_sample *sample, struct slice cell) {
    enum { TYPE_BYTES_MAX = 40 };
    const uint64_t earliest_us = UINT64_C(631152000000000),
                   latest_us = UINT64_C(4102444800000000); /* 1990 and 2100 */
    uint64_t at_us = 0;
    bool names_subject = typed_names_subject(cell);
    sample_add_number(sample, cell);
    sample->subject_types += names_subject;
    sample->types += names_subject || (cell.bytes <= TYPE_BYTES_MAX && typed_names_other(cell));
    sample->truths += meaning_truth(cell) >= 0 || scan_is(cell, "-1");
    sample->paths += scan_begins(cell, "/");
    sample->colours += marking_is_colour(cell);
    sample->verdicts += words_say_benign(cell) ||
                        scan_is(cell, "malicious suspicious allow allowed deny block blacklist blocklist good bad");
    sample->clocks += scan_has(cell, ":") && scan_only(cell, SCAN_DIGITS ":., APMapm");
    enum status status = moment_in_style(
        cell, (struct moment_style){.order = MOMENT_DAY_FIRST, .midnight = MOMENT_STARTS_DAY}, &at_us);
    if (status != STATUS_OK) status = moment_from_text(cell, &at_us);
    sample->times += status == STATUS_OK && at_us > earliest_us && at_us < latest_us;
}

/* Whether a URL in the row is on this host. */
static bool sample_is_host(const struct csv_record *record, struct slice host) {
    for (uint32_t i = 0; i < record->count; i++)
        if (scan_has(record->fields[i], "/") && record->fields[i].bytes > host.bytes &&
            memmem(record->fields[i].data, record->fields[i].bytes, host.data, host.bytes) != NULL)
            return true;
    return false;
}

static void sample_add_cell(struct column_sample *sample, const struct csv_record *record, struct slice cell) {
    struct subject subject;
    if (meaning_is_blank(cell)) return;
    sample->filled++;
    struct address_range range;
    if (!typed_guess(cell, &subject) &&
        !(scan_has(cell, ".") && range_read(cell, &range) && range_next(&range, &subject))) {
        sample_add_word(sample, cell);
        return;
    }
    sample->indicators++;
    sample->kinds[subject.kind]++;
    sample->privates += typed_is_private(&subject);
    if (subject.kind == SUBJECT_HASH && subject.bytes > sample->hash_bytes) sample->hash_bytes = subject.bytes;
    sample->hosts +=
        (subject.kind == SUBJECT_DOMAIN || subject.kind == SUBJECT_ADDRESS) && sample_is_host(record, cell);
}

char *table_sample_copy(const struct sheet *sheet, size_t most_bytes, struct csv *ret_csv) {
    size_t bytes = num_min_size((size_t)(sheet->csv.end - sheet->csv.at), most_bytes);
    char *copy = malloc(bytes + 1);
    CHECK(copy != NULL);
    *ret_csv = sheet->csv;
    ret_csv->at = memcpy(copy, sheet->csv.at, bytes);
    ret_csv->end = copy + bytes;
    ret_csv->is_lenient = true;
    return copy;
}

void table_sample_take(const struct sheet *sheet, uint32_t rows, struct table_sample *ret_sample) {
    struct csv_record record;
    struct csv csv;
    char *copy = table_sample_copy(sheet, SAMPLE_BYTES, &csv);
    *ret_sample = (struct table_sample){0};
    while (ret_sample->rows < rows && csv_next(&csv, &record) == STATUS_OK) {
        if (scan_begins(record.fields[0], "#")) continue;
        ret_sample->rows++;
        ret_sample->misfits += record.count < sheet->width;
        for (uint32_t i = 0; i < record.count && i < sheet->width; i++)
            sample_add_cell(&ret_sample->columns[i], &record, sheet_trim(record.fields[i]));
    }
    free(copy);
}

void table_sample_complete(const struct sheet *sheet, uint32_t values, struct table_sample *sample) {
    bool is_empty[CSV_FIELDS_MAX] = {0}, has_empty = false;
    struct csv_record record;
    struct csv csv;
    for (uint32_t i = 0; i < sheet->width; i++) has_empty |= is_empty[i] = sample->columns[i].filled == 0;
    if (!has_empty) return;
    char *copy = table_sample_copy(sheet, SIZE_MAX, &csv);
    while (csv_next(&csv, &record) == STATUS_OK)
        for (uint32_t i = 0; i < record.count && i < sheet->width && !scan_begins(record.fields[0], "#"); i++)
            if (is_empty[i] && sample->columns[i].filled < values)
                sample_add_cell(&sample->columns[i], &record, sheet_trim(record.fields[i]));
    free(copy);
}
