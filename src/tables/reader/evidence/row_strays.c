/* A file of readings may say what it means in a column that no list of headings has: the hour, the zone, the unit or the quantity. These
 * **strays** are known by their values, and refuse a reading that would be wrong without them. So do two values at one time, which show
 * that something was dropped. A column that the user has given a role, even "ignore", is no stray. */
#include <stdio.h>

#include "base/num.h"
#include "reader/evidence/logs.h"
#include "reader/evidence/row_work.h"
#include "reader/field/unit.h"
#include "reader/guess/row_order.h"
#include "reader/guess/survey.h"
#include "text/scan.h"
#include "text/words.h"

/* Abbreviations from the tz database, without those that are also plain words. */
#define STRAYS_ZONES                                                                                                 \
    "est|edt|cst|cdt|mst|mdt|pst|pdt|akst|akdt|hst|ast|adt|nst|ndt|bst|ist|cet|cest|mez|mesz|eet|eest|msk|sast|pkt|" \
    "hkt|sgt|wib|jst|kst|awst|acst|acdt|aest|aedt|nzst|nzdt|brt"
#define STRAYS_AREAS "Africa America Antarctica Arctic Asia Atlantic Australia Europe Indian Pacific Etc US Canada"

enum { STRAYS_KEY_BYTES = 4 * SUBJECT_BYTES_MAX, STRAYS_QUANTITY_BITS = 8 };

/* Values. */

static bool strays_is_clock(struct slice word) { return scan_has(word, ":") && cell_is_clock(word); }

static bool strays_is_area(struct slice word) {
    return scan_is(scan_until(&word, "/"), STRAYS_AREAS) && word.bytes > 0;
}

static bool strays_is_offset(struct slice word) {
    const bool is_named = scan_prefix(&word, "UTC") || scan_prefix(&word, "GMT");
    if (!scan_prefix(&word, "+") && !scan_prefix(&word, "-")) return false;
    return scan_only(word, SCAN_DIGITS ":") &&
           (is_named || (word.bytes == 5 && word.data[2] == ':') || (word.bytes == 4 && scan_begins(word, "0")));
}

static bool strays_is_utc(struct slice word) {
    (void)(scan_prefix(&word, "Etc/") || scan_prefix(&word, "Z"));
    (void)(scan_prefix(&word, "UTC") || scan_prefix(&word, "GMT"));
    return word.bytes == 0 || scan_only(word, "+-0:.");
}

static bool strays_is_zone(struct slice word) {
    return words_are(word, STRAYS_ZONES) || scan_is(word, "UTC GMT Z") || strays_is_area(word) ||
           strays_is_offset(word) || words_occur(word, "standard time|daylight time|summer time");
}

/* Columns. */

static bool strays_fill(const struct survey_column *column, bool (*fits)(struct slice word)) {
    uint32_t count = 0;
    for (const struct dictionary_entry *entry = NULL; (entry = dictionary_next(&column->words, entry)) != NULL;)
        count += fits(dictionary_text(entry)) ? entry->value : 0;
    return 2 * count > column->counted;
}

static bool strays_has_whole_numbers(const struct survey_column *column) {
    return survey_is_numeric(column) && column->fractions + column->negatives == 0;
}

/* Words are likelier to name quantities than numbers, and few likelier than many. */
static bool strays_is_likelier(const struct survey_column *column, const struct survey_column *other) {
    return survey_is_numeric(column) != survey_is_numeric(other) ? survey_is_numeric(other)
                                                                 : column->words.count < other->words.count;
}

static struct slice strays_find_headed_unit(struct slice name, struct slice wanted) {
    const struct slice foreign = unit_find_foreign(name, wanted);
    return foreign.bytes > 0 ? foreign : unit_find_in_name(name, wanted);
}

/* Bare numbers can't show that they are hours or offsets, so there the heading must. */
void row_find_strays(struct evidence_row *row) {
    struct stray_columns *strays = &row->strays;
    strays->clock = strays->zone = strays->quantity = LAYOUT_NONE;
    strays->has_units = false;
    for (uint32_t i = 0; i < row->record->count && row->has[COLUMN_VALUE]; i++) {
        const struct survey_column *column = row->surveyed[i];
        strays->is_unit[i] = false;
        strays->headed_units[i] = row->roles[i] == COLUMN_VALUE
                                      ? strays_find_headed_unit(column->name, row->terms.unit)
                                      : slice_of_text("");
        if (row->roles[i] != COLUMN_REMARK || row->is_given[i]) continue;
        if (strays_fill(column, strays_is_zone) ||
            (survey_is_numeric(column) && words_occur(column->name, "utc offset|gmt offset|tz")))
            strays->zone = i;
        else if (strays_fill(column, strays_is_clock) ||
                 2 * column->times > num_min_u64(column->filled, SURVEY_FIRSTS) ||
                 (strays_has_whole_numbers(column) && words_are(column->name, "hour")))
            strays->clock = strays->clock != LAYOUT_NONE ? strays->clock : i;
        else if (strays_fill(column, unit_is_known))
            strays->has_units = strays->is_unit[i] = true;
        else if (column->words.count > 1 && column->fractions == 0 &&
                 (!survey_is_numeric(column) || 2 * column->words.count <= column->counted) &&
                 (strays->quantity == LAYOUT_NONE || strays_is_likelier(column, row->surveyed[strays->quantity])))
            strays->quantity = i;
    }
}

static struct cell strays_cell(const struct row_work *work, uint32_t i) {
    const struct named_row *record = work->row->record;
    return (struct cell){record->columns[i], COLUMN_REMARK, record->line,
                         guide_map(work->reading->guide, record->columns[i], scan_trim(record->values[i]))};
}

/* Units. */

/* Of several, a value's own is the next one. Tasmota's belong to the quantities that they name. */
static uint32_t strays_find_unit(const struct evidence_row *row, uint32_t value) {
    for (uint32_t step = 1; step < row->record->count && row->strays.has_units; step++) {
        const uint32_t i = (value + step) % row->record->count;
        if (row->strays.is_unit[i] &&
            (row->record->columns[i].number > 0 || !words_occur(row->record->names[i], "temp unit|pressure unit")))
            return i;
    }
    return LAYOUT_NONE;
}

/* Where no unit is wanted, the stray one is taken, so that it can be held against those of other rows and files. */
enum status row_check_stray_unit(const struct row_work *work, uint32_t column, struct slice *ret_unit) {
    const struct evidence_row *row = work->row;
    const struct slice wanted = row->terms.unit, headed = row->strays.headed_units[column];
    const uint32_t beside = headed.bytes > 0 ? LAYOUT_NONE : strays_find_unit(row, column);
    if (row->terms.kind != EVIDENCE_READINGS || (headed.bytes == 0 && beside == LAYOUT_NONE)) return STATUS_OK;
    struct cell cell = strays_cell(work, headed.bytes > 0 ? column : beside);
    if (headed.bytes > 0) cell.value = guide_map(work->reading->guide, cell.column, headed);
    const bool is_as_headed = headed.bytes > 0 && cell.value.data == headed.data;
    if ((!is_as_headed && !unit_is_meant(cell.value, wanted)) || unit_same(cell.value, wanted)) return STATUS_OK;
    if (wanted.bytes == 0) {
        *ret_unit = cell.value;
        return STATUS_OK;
    }
    (void)advice_refuse(work->blame, &cell, STATUS_BAD_VALUE, "looks like the readings' unit");
    advice_add(work->blame, ", but they must be in %.*s, and units are not converted; ", (int)wanted.bytes,
               (const char *)wanted.data);
    if (row->spreads > 1) advice_add(work->blame, "choose a quantity with --column value=NAME; ");
    if (headed.bytes > 0) {
        advice_add(work->blame, "if it is no unit, rename the column");
        return STATUS_BAD_VALUE;
    }
    advice_add(work->blame, "to skip the rows in other units, add ");
    advice_column(work->blame, COLUMN_UNIT, cell.column);
    advice_add(work->blame, "; if it is not their unit, add ");
    advice_column(work->blame, COLUMN_IGNORE, cell.column);
    return STATUS_BAD_VALUE;
}

/* Times. */

static enum status strays_refuse_clock(const struct row_work *work, const struct cell *day,
                                       const struct cell *clock) {
    const bool is_clock = strays_is_clock(clock->value);
    (void)advice_refuse(work->blame, clock, STATUS_CONFLICT, "would be dropped, and the reading be at midnight; ");
    advice_add(work->blame, scan_has(clock->value, ":") ? "if it is the reading's time, add "
                                                        : "write the hours like 06:00, and add ");
    if (is_clock || !scan_has(clock->value, ":")) {
        advice_column(work->blame, COLUMN_TIME, day->column);
        advice_add(work->blame, " ");
    }
    advice_column(work->blame, COLUMN_TIME, clock->column);
    return advice_remedy(work->blame, clock, STATUS_CONFLICT, NULL);
}

/* An abbreviation may stand for several zones, and an offset holds only if it is every row's. */
static enum status strays_refuse_zone(const struct row_work *work, const struct cell *zone, bool is_only) {
    (void)advice_refuse(work->blame, zone, STATUS_CONFLICT, "would be dropped, and the time be taken for UTC; ");
    if (is_only && (strays_is_area(zone->value) || strays_is_offset(zone->value)) &&
        zone->value.bytes <= NAMES_ONE_BYTES &&
        scan_before(zone->value, " '\"$`;&|<>()\\").bytes == zone->value.bytes)
        advice_add(work->blame, "add --timezone %.*s", (int)zone->value.bytes, (const char *)zone->value.data);
    else
        advice_add(
            work->blame,
            "add --timezone ZONE, with a name like America/New_York; if the rows are from several zones, write its offset into each time");
    return STATUS_CONFLICT;
}

/* Eight digits are a day, and more are a Unix time or have a clock. */
enum status row_check_stray_time(const struct row_work *work, const struct cell *time, bool lacks_zone) {
    const struct stray_columns *strays = &work->row->strays;
    const bool is_day = !scan_has(time->value, ":") && !(scan_only(scan_before(time->value, "."), SCAN_DIGITS) &&
                                                         scan_before(time->value, ".").bytes > strlen("20260301"));
    if (is_day && strays->clock != LAYOUT_NONE) {
        const struct cell clock = strays_cell(work, strays->clock);
        if (!meaning_is_blank(clock.value)) return strays_refuse_clock(work, time, &clock);
    }
    if (!lacks_zone) return STATUS_OK;
    if (strays->zone != LAYOUT_NONE) {
        const struct cell zone = strays_cell(work, strays->zone);
        if (!meaning_is_blank(zone.value) && !strays_is_utc(zone.value))
            return strays_refuse_zone(work, &zone, work->row->surveyed[strays->zone]->words.count == 1);
    }
    struct cell headed = *time;
    headed.value = words_find(time->column.name, STRAYS_ZONES);
    return headed.value.bytes > 0 ? strays_refuse_zone(work, &headed, false) : STATUS_OK;
}

/* Quantities. */

/* With --subject, the rows of all other quantities must go. Without it, each can be a subject. */
static enum status strays_advise_quantity(const struct row_work *work, bool is_named) {
    const uint32_t i = work->row->strays.quantity;
    const struct dictionary *words = &work->row->surveyed[i]->words;
    struct names all = {""};
    for (const struct dictionary_entry *entry = NULL; (entry = dictionary_next(words, entry)) != NULL;)
        (void)names_add(&all, dictionary_text(entry));
    advice_add(work->blame, "; choose its rows with ");
    advice_only(work->blame, work->row->record->columns[i], slice_of_text(is_named ? work->reading->subject : ""));
    advice_add(work->blame, " (of: %.100s)", all.text);
    if (work->reading->take == NULL) return STATUS_CONFLICT;
    advice_add(work->blame, ", or if these are sensors of one quantity, add ");
    advice_column(work->blame, COLUMN_SOURCE, work->row->record->columns[i]);
    return STATUS_CONFLICT;
}

/* A column in which the subject's own name stands has the names of other quantities too. */
static enum status strays_check_name(const struct row_work *work, const struct cell *cell) {
    const char *subject = work->reading->subject;
    if (subject == NULL || cell->value.bytes == 0 || slice_equal(cell->value, slice_of_text(subject)) ||
        dictionary_find(&work->row->surveyed[work->row->strays.quantity]->words, slice_of_text(subject)) == NULL)
        return STATUS_OK;
    (void)advice_refuse(work->blame, cell, STATUS_CONFLICT, "is another quantity than the --subject");
    return strays_advise_quantity(work, true);
}

/* A heading such as InfluxDB's "_value" names no quantity, so a column of words beside it may. */
static enum status strays_check_heading(const struct row_work *work, const struct cell *cell) {
    const struct evidence_row *row = work->row;
    if (cell->value.bytes == 0 || work->spread == LAYOUT_NONE || row->has[COLUMN_SUBJECT] ||
        survey_is_numeric(row->surveyed[row->strays.quantity]) ||
        choices_name(&work->reading->guide->choices, cell->column))
        return STATUS_OK;
    struct slice heading = row->record->names[work->spread];
    if (!scan_prefix(&heading, "_") || !row_knows(NULL, heading)) return STATUS_OK;
    (void)advice_refuse(work->blame, cell, STATUS_CONFLICT,
                        "may name one of several quantities; for a series of each, add ");
    advice_column(work->blame, COLUMN_SUBJECT, cell->column);
    return advice_remedy(work->blame, cell, strays_advise_quantity(work, false), NULL);
}

/* Trailing zeros after the point don't make another value. */
static uint32_t strays_digest(const char *value) {
    struct slice digits = slice_of_text(value);
    const bool has_point = strchr(value, '.') != NULL && strpbrk(value, "eE") == NULL;
    while (has_point && scan_suffix(&digits, "0")) continue;
    (void)scan_suffix(&digits, ".");
    return (uint32_t)row_order_hash(digits) | UINT32_C(1) << 31;
}

/* A reading is remembered by a digest of its value, whose lowest bits are those of its stray quantity. A pipe's sensor may be quicker than its
 * clock, so there only another quantity refuses a line. */
enum status row_check_stray_quantity(const struct row_work *work, const struct plain_row *plain) {
    const uint32_t mask = (1u << STRAYS_QUANTITY_BITS) - 1, column = work->row->strays.quantity;
    const struct cell stray = column != LAYOUT_NONE ? strays_cell(work, column) : (struct cell){0};
    uint8_t room[STRAYS_KEY_BYTES];
    struct dictionary_entry *entry;
    TRY(strays_check_name(work, &stray));
    TRY(strays_check_heading(work, &stray));
    if (!work->is_dated) return STATUS_OK;
    struct writer writer = writer_of(room, sizeof room);
    writer_put(&writer, &plain->at_us, sizeof plain->at_us);
    writer_put(&writer, plain->subject, num_min_size(strlen(plain->subject) + 1, SUBJECT_BYTES_MAX + 1));
    writer_put(&writer, plain->source, num_min_size(strlen(plain->source), 2 * SUBJECT_BYTES_MAX));
    const struct slice key = writer_slice(&writer);
    dictionary_enter(&work->row->memory->votes, &key, 1, &entry);
    const uint32_t digest = (strays_digest(plain->value) & ~mask) | ((uint32_t)row_order_hash(stray.value) & mask);
    if (entry->value == 0) entry->value = digest;
    const bool is_other_quantity = ((entry->value ^ digest) & mask) != 0;
    if ((entry->value ^ digest) <= mask || (work->reading->memory != NULL && !is_other_quantity)) return STATUS_OK;
    (void)blame_line(work->blame, plain->line, STATUS_CONFLICT,
                     "\"%.60s\" has a second, different value at the same time", plain->subject);
    if (is_other_quantity) return strays_advise_quantity(work, false);
    advice_add(
        work->blame,
        "; remove the wrong row, name their sensors in a column \"sensor\", or give each its whole time, with the hour and the offset from UTC");
    return STATUS_CONFLICT;
}
