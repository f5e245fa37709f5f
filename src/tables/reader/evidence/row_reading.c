/* A sensor's number means nothing without its unit and its time. This reads the three from a row, and refuses what doesn't fit. */
#include <stdio.h>
#include <stdlib.h>

#include "base/check.h"
#include "base/decimal.h"
#include "codec/rfc3339.h"
#include "codec/utf8.h"
#include "reader/evidence/logs.h"
#include "reader/evidence/row_work.h"
#include "reader/field/unit.h"
#include "text/fields.h"
#include "text/plain.h"
#include "text/scan.h"
#include "text/words.h"
#include "wire/field.h"
#include "wire/juries/round.h"

enum status row_spell(const struct row_work *work, const struct cell *cell, struct slice text,
                      char ret_number[AMOUNT_BYTES_MAX + 1]) {
    enum status status = amount_read(text, work->row->has_decimal_comma, ret_number);
    if (status == STATUS_OK) return status;
    return advice_refuse(work->blame, cell, status,
                         status == STATUS_BAD_VALUE ? "is ambiguous (decimal or thousands comma): use a decimal point"
                                                    : "is not a valid number");
}

/* Tasmota has one unit for all temperatures of a message, and one for all pressures. Empty if there is none. */
static struct cell row_shared_unit(const struct row_work *work, struct column column) {
    static const char *const quantities[][2] = {{"temp unit", "temp*|dew point"},
                                                {"pressure unit", "pressure|sea pressure"}};
    const struct named_row *record = work->row->record;
    for (size_t q = 0; q < sizeof quantities / sizeof *quantities && column.number == 0; q++)
        for (uint32_t i = 0; i < record->count && words_occur(column.name, quantities[q][1]); i++)
            if (work->row->roles[i] == COLUMN_REMARK && words_occur(record->names[i], quantities[q][0]))
                return (struct cell){record->columns[i], COLUMN_UNIT, record->line,
                                     guide_map(work->reading->guide, record->columns[i], record->values[i])};
    return (struct cell){.value = slice_of_text("")};
}

/* A wrong one is refused and not skipped, or the humidity beside it would be left as the only quantity. */
static enum status row_take_shared_unit(const struct row_work *work, struct column column, struct slice wanted,
                                        struct slice *unit) {
    struct cell shared = row_shared_unit(work, column);
    if (wanted.bytes == 0) *unit = shared.value;
    if (shared.value.bytes == 0 || wanted.bytes == 0 || unit_same(shared.value, wanted)) return STATUS_OK;
    struct names names = {""};
    (void)names_add(&names, shared.value);
    return row_refuse_units(work->reading, names.text, wanted, shared.line, work->blame);
}

enum status row_refuse_units(const struct upload_reading *reading, const char *units, struct slice wanted,
                             uint64_t line, struct blame *ret_blame) {
    char text[sizeof ret_blame->text];
    (void)snprintf(
        text, sizeof text,
        "the readings are in %s, but the %s uses %.*s; units are not converted, but --map 'UNIT=OTHER' says that two are the same",
        units, reading->topic != NULL ? "series" : "question", (int)wanted.bytes, (const char *)wanted.data);
    enum status status = blame_line(ret_blame, line, STATUS_BAD_VALUE, "%s", text);
    /* That has kept only ASCII, which "°C" is not. */
    if (field_text_valid(slice_of_text(text), sizeof text)) memcpy(ret_blame->text, text, sizeof text);
    return status;
}

static enum status row_round(struct row_work *work, const struct cell *cell, struct evidence_terms terms,
                             char number[AMOUNT_BYTES_MAX + 1]) {
    char exact[AMOUNT_BYTES_MAX + 1];
    memcpy(exact, number, strlen(number) + 1);
    work->is_rounded = terms.has_decimals && amount_round(number, terms.decimals);
    if (!work->is_rounded || !amount_moved_beyond(exact, number, terms.share)) return STATUS_OK;
    (void)advice_refuse(work->blame, cell, STATUS_BAD_VALUE, "would be rounded by more than the tolerance");
    advice_add(work->blame,
               ", to the series' %u decimals: propose a topic with more --decimals, or an absolute --tolerance",
               terms.decimals);
    return STATUS_BAD_VALUE;
}

/* A value that the user has mapped is taken at its word. Percent stays percent where that is the unit. */
enum status row_set_value(struct row_work *work) {
    char number[AMOUNT_BYTES_MAX + 1];
    const struct named_row *record = work->row->record;
    struct evidence_terms terms = work->row->terms;
    struct slice unit = row_cell(work, COLUMN_UNIT).value;
    struct cell cell = row_cell(work, COLUMN_VALUE);
    bool is_mapped = true;
    uint32_t column = LAYOUT_NONE;
    for (uint32_t i = 0; i < record->count; i++) {
        if (work->row->roles[i] != COLUMN_VALUE || (work->row->is_spread[i] && i != work->spread)) continue;
        column = i;
        is_mapped = cell.value.data != scan_trim(record->values[i]).data;
        if (unit.bytes == 0) unit = guide_map(work->reading->guide, cell.column, record->units[i]);
    }
    struct slice bare = cell.value, own = unit_take_from_value(&bare, terms.unit);
    if (meaning_abstains(cell.value) || (!is_mapped && (amount_is_marker(bare) || logger_lacks(record, bare)))) {
        if (!row_has_belief(work->row)) meaning_omit(&work->meaning, row_meanings(work), OMISSION_SILENT, cell.value);
        return STATUS_OK;
    }
    if (own.bytes > 0 && (terms.unit.bytes > 0 || !scan_is(own, "%")))
        unit = guide_map(work->reading->guide, cell.column, own);
    else
        bare = cell.value;
    if (unit.bytes == 0) TRY(row_take_shared_unit(work, cell.column, terms.unit, &unit));
    if (unit.bytes == 0 && column != LAYOUT_NONE) TRY(row_check_stray_unit(work, column, &unit));
    if (unit.bytes > 0 && terms.unit.bytes > 0 && !unit_same(unit, terms.unit)) {
        meaning_omit(&work->meaning, row_meanings(work), OMISSION_UNIT, utf8_valid(unit) ? unit : cell.column.name);
        return STATUS_OK;
    }
    TRY(row_spell(work, &cell, bare, number));
    int64_t unused;
    if (terms.kind == EVIDENCE_READINGS && decimal_parse(slice_of_text(number), 0, &unused) == STATUS_NOT_A_NUMBER)
        return advice_remedy(work->blame, &cell,
                             advice_refuse(work->blame, &cell, STATUS_BAD_VALUE, "is not a number"), "skip");
    TRY(row_round(work, &cell, terms, number));
    work->has_unit = unit.bytes > 0 && terms.unit.bytes > 0;
    evidence_set_text(work->tell, "value", number);
    if (work->has_unit) unit = terms.unit;
    if (!work->has_unit && terms.has_decimals) work->unit = unit;
    json_t *text = unit.bytes > 0 && (work->has_unit || !terms.has_decimals)
                       ? json_stringn((const char *)unit.data, unit.bytes)
                       : NULL;
    if (text != NULL) MUST(json_object_set_new(work->tell, "unit", text));
    return STATUS_OK;
}

/* Of when. */

/* Whether it is taken for UTC, although neither it nor anybody else has said so. */
static bool row_lacks_zone(const struct row_work *work, const struct cell *cell, uint64_t us) {
    struct moment_style style = guide_times(work->row->timing);
    uint64_t shifted_us;
    style.ahead_s = 3600;
    return !style.is_zoned && moment_in_style(cell->value, style, &shifted_us) == STATUS_OK && shifted_us != us;
}

/* A device's local time, taken for UTC, is hours ahead or behind. Unless a stray column tells, that shows only for a recent reading. */
static enum status row_check_zone(const struct row_work *work, const struct cell *cell, uint64_t us) {
    const uint64_t zones_us = UINT64_C(15) * 3600 * 1000000;
    struct upload_reading *reading = work->reading;
    const uint64_t apart_us = us > reading->now_us ? us - reading->now_us : reading->now_us - us;
    const bool lacks_zone = row_lacks_zone(work, cell, us);
    TRY(row_check_stray_time(work, cell, lacks_zone));
    if (!lacks_zone || apart_us <= ROUND_EARLY_US || apart_us > zones_us) return STATUS_OK;
    reading->notes.lacks_zone = true;
    if (us < reading->now_us || reading->topic == NULL || reading->take != NULL) return STATUS_OK;
    return advice_refuse(
        work->blame, cell, STATUS_CONFLICT,
        "names no zone, and is in the future if it is UTC: give the device's, as in --timezone Europe/Berlin");
}

/* A small number under a name such as "time" is a duration. Without an observation, the time names it. */
enum status row_set_time(struct row_work *work) {
    struct upload_reading *reading = work->reading;
    uint64_t us = reading->now_us;
    struct cell cell = row_cell(work, COLUMN_TIME);
    bool is_guessed = !words_are(cell.column.name, "observed at") && !guide_assigns(reading->guide, COLUMN_TIME);
    bool is_reading = json_object_get(work->tell, "value") != NULL;
    bool is_duration =
        is_guessed && scan_only(cell.value, SCAN_DIGITS ".") && scan_before(cell.value, ".").bytes < strlen("46097");
    bool has_time = !is_duration && !meaning_is_blank(cell.value);
    if (!has_time && (!is_reading || !reading->is_fresh)) return STATUS_OK;
    work->is_dated = has_time;
    if (has_time)
        TRY(advice_take_time(work->row->timing, &cell, is_reading && reading->topic != NULL, &us, work->blame));
    if (has_time && is_reading) TRY(row_check_zone(work, &cell, us));
    MUST(json_object_set_new(work->tell, "observed_at", json_integer((json_int_t)us)));
    if (work->row->has[COLUMN_OBSERVATION] || json_object_get(work->tell, "observation") != NULL) return STATUS_OK;
    char name[RFC3339_BYTES];
    evidence_set_text(work->tell, "observation",
                      rfc3339_put(us, us % 1000000 > 0 ? RFC3339_MICROS : RFC3339_SECONDS, name));
    return STATUS_OK;
}

/* For a series. */

enum status row_put_reading(struct row_work *work, struct upload *upload) {
    const struct upload_reading *reading = work->reading;
    const json_t *tell = work->tell;
    size_t bytes;
    struct plain_row plain = {.line = work->row->record->line,
                              .subject = json_string_value(json_object_get(tell, "subject")),
                              .value = json_string_value(json_object_get(tell, "value")),
                              .unit = json_string_value(json_object_get(tell, "unit")),
                              .at_us = (uint64_t)json_integer_value(json_object_get(tell, "observed_at"))};
    if (plain.value == NULL)
        return blame_line(work->blame, plain.line, STATUS_BAD_VALUE, "this is a vote, but a series takes readings");
    if (plain.at_us == 0)
        return blame_line(work->blame, plain.line, STATUS_MISSING,
                          "this reading has no time; name its column with --column time=NAME");
    char *source = plain_text(row_name(work, COLUMN_SOURCE).value, &bytes);
    plain.source = source;
    enum status status =
        !utf8_valid(slice_of(source, bytes))
            ? blame_line(work->blame, plain.line, STATUS_BAD_FORMAT, "a name is not UTF-8: save the file as UTF-8")
            : row_check_stray_quantity(work, &plain);
    if (status == STATUS_OK && reading->take != NULL) status = reading->take(reading->context, &plain, work->blame);
    free(source);
    if (status != STATUS_OK || reading->take != NULL) return status;
    json_t *line = json_pack("{s:O?,s:s,s:s,s:I}", "topic", json_object_get(reading->topic, "topic"), "subject",
                             plain.subject, "value", plain.value, "observed_at", (json_int_t)plain.at_us);
    upload_add(upload, line, plain.line);
    json_decref(line);
    return STATUS_OK;
}
