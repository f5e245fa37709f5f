/* The headers of loggers' tables (reader/evidence/logs.h).
 *
 *     "TOA5","station","CR1000",...         "Plot Title: pier"
 *     "TIMESTAMP","RECORD","AirTC_Avg"      "#","Date Time, GMT-05:00","Temp, °F (LGR S/N: 1, LBL: pipe)"
 *     "TS","RN","Deg C"
 *     "","","Avg"
 */
#include "reader/evidence/logs.h"

#include <stdio.h>

#include "base/num.h"
#include "reader/field/meaning.h"
#include "reader/field/unit.h"
#include "text/scan.h"
#include "text/words.h"

static const char logger_toa5[] = "Campbell TOA5", logger_hobo[] = "HOBO";

#define LOGGER_TIMES "date time|time|timestamp|date"

struct slice logger_zone(struct slice name) {
    if (!words_are(scan_until(&name, ",(["), LOGGER_TIMES)) return slice_of_text("");
    struct slice zone = scan_until(&name, ")]"), rest = zone;
    bool is_offset = scan_prefix(&rest, "GMT") || scan_prefix(&rest, "UTC");
    bool is_abbreviation =
        zone.bytes > 2 && scan_only(zone, "ABCDEFGHIJKLMNOPQRSTUVWXYZ/") && zone.data[zone.bytes - 1] == 'T';
    return is_offset || is_abbreviation ? zone : slice_of_text("");
}

enum status logger_take_zone(const struct named_row *record, uint32_t column, struct moment_style *times,
                             struct blame *ret_blame) {
    char name[NAMES_ONE_BYTES + 1];
    struct slice zone = logger_zone(record->columns[column].name), rest = zone;
    if (times->is_zoned || zone.bytes == 0) return STATUS_OK;
    (void)snprintf(name, sizeof name, "%.*s", (int)num_min_size(zone.bytes, NAMES_ONE_BYTES),
                   (const char *)zone.data);
    if ((scan_prefix(&rest, "GMT") || scan_prefix(&rest, "UTC")) && moment_set_zone(times, name)) return STATUS_OK;
    return blame_line(ret_blame, record->line, STATUS_BAD_VALUE,
                      "the zone \"%s\" is ambiguous; give it, as in --timezone -05:00 or --timezone America/New_York",
                      name);
}

struct slice logger_bare_name(struct slice name) {
    if (logger_zone(name).bytes > 0) return scan_before(name, ",([");
    (void)unit_take_from_name(&name);
    return name;
}

static bool logger_is_named_twice(const struct named_row *record, uint32_t column) {
    for (uint32_t i = 0; i < record->count; i++)
        if (i != column && slice_equal(record->names[i], record->names[column])) return true;
    return false;
}

/* A column is known by its label, or else by its quantity, unless several have that. */
static void logger_take_hobo(struct named_row *record) {
    record->form = logger_hobo;
    for (uint32_t i = 2; i < record->count; i++) {
        struct slice details = record->columns[i].name;
        struct slice quantity = scan_until(&details, "(");
        if (!scan_has(quantity, ",") && !scan_has(details, "S/N")) continue;
        record->names[i] = scan_until(&quantity, ",");
        record->units[i] = scan_trim(quantity);
        struct slice label = words_find(details, "lbl");
        if (label.bytes == 0) continue;
        details = slice_of(label.data, details.bytes - (size_t)(label.data - details.data));
        if (scan_prefix(&details, "LBL:") && scan_before(details, ")").bytes > 0)
            record->names[i] = scan_before(details, ")");
    }
    for (uint32_t i = 2; i < record->count; i++)
        if (!logger_is_named_twice(record, i)) record->columns[i].name = record->names[i];
    for (uint32_t i = 2; i < record->count; i++) record->names[i] = record->columns[i].name;
}

/* Rows begin with a time, so whatever begins otherwise is the line of units, and then that of processing. */
static void logger_take_toa5(struct sheet *sheet, struct named_row *record) {
    record->form = logger_toa5;
    for (unsigned row = 0; row < 2; row++) {
        struct slice rest = slice_of(sheet->csv.at, (size_t)(sheet->csv.end - sheet->csv.at));
        (void)scan_prefix(&rest, "\"");
        if (scan_begins(rest, SCAN_DIGITS) || csv_next(&sheet->csv, &sheet->record) != STATUS_OK) return;
        for (uint32_t i = 0; row == 0 && i < record->count && i < sheet->record.count; i++)
            record->units[i] = sheet_trim(sheet->record.fields[i]);
    }
}

void logger_take_columns(struct slice text, struct sheet *sheet, struct named_row *ret_record) {
    struct named_row *record = ret_record;
    *record = (struct named_row){.count = sheet->width, .line = sheet->line};
    for (uint32_t i = 0; i < record->count; i++) {
        struct slice name = i < sheet->header.count ? sheet_name(sheet->header.fields[i]) : slice_of_text("");
        record->columns[i] = (struct column){name, i + 1};
        record->names[i] = logger_bare_name(name);
        record->units[i] = unit_take_from_name(&name);
    }
    (void)scan_prefix(&text, "\"");
    if (scan_prefix(&text, "TOA5") && sheet->line > 1)
        logger_take_toa5(sheet, record);
    else if (record->count > 2 && sheet->header.count > 2 && scan_is(sheet_trim(sheet->header.fields[0]), "#") &&
             words_are(record->names[1], LOGGER_TIMES))
        logger_take_hobo(record);
}

static struct slice logger_bare_unit(struct slice cell) {
    return scan_begins(cell, "([") ? scan_before(slice_of(cell.data + 1, cell.bytes - 1), ")]") : cell;
}

/* A reading would have a digit in its time or its value. */
bool logger_take_units(struct named_row *record) {
    bool has_unit = false;
    for (uint32_t i = 0; i < record->count; i++) {
        const struct slice cell = logger_bare_unit(record->values[i]);
        has_unit |= unit_is_known(cell);
        if (!unit_is_known(cell) && scan_before(cell, SCAN_DIGITS).bytes < cell.bytes) return false;
    }
    for (uint32_t i = 0; i < record->count && has_unit; i++)
        if (!meaning_abstains(logger_bare_unit(record->values[i])))
            record->units[i] = logger_bare_unit(record->values[i]);
    return has_unit;
}

bool logger_lacks(const struct named_row *record, struct slice value) {
    if (record->form == logger_toa5) return scan_is(value, "7999 -7999 6999 -6999");
    return record->form == logger_hobo && scan_is(value, "-888.88 -888.880 -888.9 -888,88");
}
