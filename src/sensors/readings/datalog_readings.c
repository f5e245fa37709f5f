/* The readings of a row, and which of a file's quantities are sensors. A sensor's name is what the row says it is of, and then the
 * column's name, unless the row has one column of values. */
#include <float.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "base/check.h"
#include "base/num.h"
#include "codec/utf8.h"
#include "learning/inputs.h"
#include "readings/datalog_file.h"
#include "text/array.h"
#include "text/plain.h"
#include "text/scan.h"

/* So many rows tell a counter from a sensor that happens to rise by 1. */
enum { DATALOG_COUNTER_ROWS = 5 };

static const char datalog_no_number[] = "it is no number; --map WORD=NUMBER gives a word a value",
                  datalog_no_value[] = "it says that there is no value";

/* Names. */

/* Assets share their sensors, so a level of the name that is the asset's own is no part of it. */
static void datalog_put_levels(struct writer *writer, struct slice name, struct slice asset) {
    while (name.bytes > 0) {
        const struct slice level = scan_until(&name, "/");
        if (level.bytes == 0 || slice_equal(level, asset)) continue;
        if (writer->bytes > 0) writer_put_u8(writer, '/');
        writer_put(writer, level.data, level.bytes);
    }
}

static bool datalog_looks_like_time(const struct datalog_row *row, struct slice value) {
    uint64_t us;
    return datalog_roles_is_written_time(value) ||
           (value.bytes >= strlen("999999999") && moment_from_text(value, &us) == STATUS_OK &&
            num_max_u64(us, row->time_us) - num_min_u64(us, row->time_us) <= DATALOG_DAY_US);
}

static enum status datalog_add_sensor(struct datalog_file *file, const struct datalog_row *row, uint32_t column,
                                      struct slice name, struct blame *ret_blame) {
    struct datalog *log = file->log;
    const struct column heading = row->record->columns[column];
    size_t bytes;
    if (log->sensors_count == CREDIMUS_DATASET_COLUMNS_MAX)
        return blame_line(
            ret_blame, row->record->line, STATUS_TOO_MANY,
            "more than %d sensors, of which a station takes %d; if their names hold an asset's, add --column asset=NAME",
            CREDIMUS_DATASET_COLUMNS_MAX, CREDIMUS_STATION_SENSORS_MAX);
    if (!utf8_valid(name))
        return blame_line(ret_blame, row->record->line, STATUS_BAD_FORMAT,
                          "a name is not UTF-8: save the file as UTF-8");
    const bool is_column = file->roles.of[column] != DATALOG_VALUE || !file->roles.has[DATALOG_SENSOR];
    log->sensors = array_extended(log->sensors, log->sensors_count, sizeof *log->sensors);
    log->sensors[log->sensors_count++] = (struct datalog_sensor){
        plain_text(name, &bytes),
        log->files_count - 1,
        {.number = is_column ? heading.number : 0},
        datalog_guide_chooses(log->guide, name, is_column ? heading : (struct column){name, 0}),
        is_column,
        .is_time = datalog_looks_like_time(row, row->record->values[column]),
        .is_counter = is_column && !log->guide->keeps_chosen};
    (void)datalog_names_enter(&file->sensors, name);
    return STATUS_OK;
}

static enum status datalog_find_sensor(struct datalog_file *file, const struct datalog_row *row, uint32_t column,
                                       uint32_t values, uint32_t *ret_sensor, struct blame *ret_blame) {
    char joined[DATALOG_JOINED_BYTES], name[CREDIMUS_SENSOR_NAME_SIZE - 1];
    struct writer writer = writer_of(name, sizeof name);
    const struct column heading = row->record->columns[column];
    datalog_put_levels(&writer, datalog_roles_cell(&file->roles, row->record, DATALOG_SENSOR, joined).value,
                       row->asset);
    if (writer.bytes == 0 || values > 1 || file->roles.of[column] != DATALOG_VALUE) {
        if (writer.bytes > 0) writer_put_u8(&writer, '/');
        writer_put(&writer, heading.name.data, heading.name.bytes);
        if (heading.name.bytes == 0) writer_put_text(&writer, "column ");
        if (heading.name.bytes == 0) writer_put_decimal(&writer, heading.number);
    }
    if (writer.overflowed)
        return blame_line(ret_blame, row->record->line, STATUS_TOO_LARGE, "a sensor's name is longer than %zu bytes",
                          sizeof name);
    const struct dictionary_entry *known = dictionary_find(&file->sensors.places, writer_slice(&writer));
    if (known != NULL && heading.number > 0 && !file->roles.has[DATALOG_SENSOR])
        return blame_line(ret_blame, row->record->line, STATUS_BAD_VALUE,
                          "column \"%.*s\" appears twice; leave one out with --column ignore=%u", (int)writer.bytes,
                          name, heading.number);
    *ret_sensor = file->first_sensor + (known != NULL ? known->value - 1 : file->sensors.count);
    if (known == NULL) TRY(datalog_add_sensor(file, row, column, writer_slice(&writer), ret_blame));
    if (!file->roles.has[DATALOG_SENSOR]) file->by_column[column] = *ret_sensor + 1;
    return STATUS_OK;
}

/* Values. */

/* Long names may differ only in their ends, which are not kept. */
static void datalog_note_word(struct datalog_sensor *sensor, const struct datalog_row *row, struct slice word) {
    uint64_t hash = 1;
    if (sensor->words++ == 0) memcpy(sensor->word, word.data, num_min_size(word.bytes, NAMES_ONE_BYTES));
    if (row->asset.bytes > 0) return;
    for (size_t i = 0; i < word.bytes; i++) hash = dice_mix(hash + word.data[i]);
    if (sensor->word_hash == 0) sensor->word_hash = hash;
    sensor->has_other_words |= hash != sensor->word_hash;
}

static void datalog_note_number(struct datalog_sensor *sensor, double number) {
    if (sensor->numbers++ > 0) {
        sensor->varies |= number != sensor->last;
        sensor->is_counter &= number == sensor->last + 1;
    }
    sensor->last = number;
}

static bool datalog_may_name_assets(const struct datalog_file *file, const struct datalog_sensor *sensor) {
    return sensor->is_column && sensor->numbers == 0 && sensor->has_other_words && file->log->assets.count <= 1;
}

static bool datalog_counts_rows(const struct datalog_sensor *sensor) {
    return sensor->is_counter && sensor->numbers >= DATALOG_COUNTER_ROWS;
}

static enum status datalog_hand_over(struct datalog_file *file, const struct datalog_row *row, uint32_t sensor,
                                     double number, struct blame *ret_blame) {
    struct datalog *log = file->log;
    const struct timeline *truths = &log->dataset->truths;
    struct credimus_dataset_reading reading = {row->time_us,
                                               number > FLT_MAX    ? FLT_MAX
                                               : number < -FLT_MAX ? -FLT_MAX
                                                                   : (float)number,
                                               0};
    log->newest_us = num_max_u64(log->newest_us, row->time_us);
    if (log->take != NULL) {
        if (datalog_counts_rows(&log->sensors[sensor]))
            left_outs_add(
                &log->left_out,
                "it has risen by 1 in each row, as a row's number does; --sensors keeps it if you name it with the others, and --column ignore=NAME leaves it out",
                1, "%s", log->sensors[sensor].name);
        else
            log->take(log->context, &(struct datalog_reading){sensor, row->asset, row->time_us, reading.value});
        return STATUS_OK;
    }
    TRY(datalog_enter_asset(file, row, &reading.asset, ret_blame));
    struct dataset_column *column = dataset_column_at(log->dataset, sensor);
    CHECK(column != NULL);
    const bool has_memory = column_add(column, truths_period(truths), reading, &truths->terms.heap);
    CHECK(has_memory);
    log->kept++;
    return STATUS_OK;
}

/* A column that is not among --sensors may still tell assets apart. How it spells its numbers is of no concern. */
static void datalog_note_unchosen(const struct datalog_file *file, const struct datalog_row *row, uint32_t column,
                                  struct datalog_sensor *sensor) {
    struct datalog_spelling own = {0};
    enum datalog_value kind;
    struct blame unused;
    double number;
    if (datalog_take_value(file, &own, row->record, column, &kind, &number, &unused) != STATUS_OK ||
        kind == DATALOG_NUMBER)
        sensor->numbers++;
    else if (kind == DATALOG_WORD)
        datalog_note_word(sensor, row, row->record->values[column]);
}

static enum status datalog_take_reading(struct datalog_file *file, const struct datalog_row *row, uint32_t column,
                                        uint32_t values, struct blame *ret_blame) {
    const struct slice written = row->record->values[column];
    uint32_t at = file->by_column[column] - 1;
    enum datalog_value kind;
    double number;
    if (file->by_column[column] == 0) TRY(datalog_find_sensor(file, row, column, values, &at, ret_blame));
    struct datalog_sensor *sensor = &file->log->sensors[at];
    if (!sensor->is_chosen && sensor->is_column && !sensor->is_time && sensor->numbers == 0)
        datalog_note_unchosen(file, row, column, sensor);
    if (!sensor->is_chosen || sensor->is_time) return STATUS_OK;
    TRY(datalog_take_value(file, &file->spelling, row->record, column, &kind, &number, ret_blame));
    if (kind == DATALOG_MARKER) datalog_leave_out(file, row->record, datalog_no_value, written);
    if (kind == DATALOG_WORD) datalog_note_word(sensor, row, written);
    if (kind == DATALOG_WORD && (sensor->numbers > 0 || !sensor->is_column))
        datalog_leave_out(file, row->record, datalog_no_number, written);
    if (kind != DATALOG_NUMBER) return STATUS_OK;
    if (sensor->numbers == 0 && sensor->is_column)
        left_outs_add(&file->log->left_out, datalog_no_number, sensor->words, "\"%s\" in %.700s", sensor->word,
                      file->input.name);
    datalog_note_number(sensor, number);
    return datalog_hand_over(file, row, at, number, ret_blame);
}

/* A spreadsheet can leave separators of another kind at the end of its lines. */
static bool datalog_is_filled(struct slice cell) {
    return cell.bytes > 0 && (cell.data[0] != ',' || !scan_only(cell, ","));
}

enum status datalog_take_readings(struct datalog_file *file, const struct datalog_row *row, struct blame *ret_blame) {
    const struct named_row *record = row->record;
    const enum datalog_role role =
        file->roles.has[DATALOG_VALUE] || datalog_guide_assigns(file->log->guide, DATALOG_VALUE) ? DATALOG_VALUE
                                                                                                 : DATALOG_OTHER;
    uint32_t values = 0;
    for (uint32_t i = 0; i < record->count && role == DATALOG_VALUE; i++) values += file->roles.of[i] == role;
    for (uint32_t i = 0; i < record->count; i++)
        if (file->roles.of[i] == role && datalog_is_filled(record->values[i]))
            TRY(datalog_take_reading(file, row, i, values, ret_blame));
    return STATUS_OK;
}

/* Judging. */

static bool datalog_has_numbers(const struct datalog_sensor *sensor) {
    return sensor->is_chosen && sensor->numbers > 0 && !datalog_counts_rows(sensor);
}

/* What never changes is no evidence, unless nothing in its file does, or it may yet. */
bool datalog_is_sensor(const struct datalog *log, uint32_t sensor) {
    const struct datalog_sensor *own = &log->sensors[sensor];
    if (!datalog_has_numbers(own)) return false;
    if (own->varies || log->now_us > 0 || log->guide->keeps_chosen) return true;
    for (const struct datalog_sensor *it = log->sensors; it < log->sensors + log->sensors_count; it++)
        if (it->file == own->file && it->varies && datalog_has_numbers(it)) return false;
    return true;
}

static enum status datalog_refuse_words(const struct datalog *log, const char *name,
                                        const struct datalog_sensor *sensor) {
    const char *field = sensor->column.number == 0 && strrchr(sensor->name, '/') != NULL
                            ? strrchr(sensor->name, '/') + 1
                            : sensor->name;
    const struct column column = {slice_of_text(field), sensor->column.number};
    struct blame blame;
    (void)blame_line(
        &blame, 0, STATUS_CONFLICT,
        "the column \"%s\" has words such as \"%s\", which may tell assets or sensors apart. Say what it is with --column asset=, sensor= or truth=; give its words numbers with --map WORD=NUMBER; or leave it out with ",
        field, sensor->word);
    advice_column(&blame, COLUMN_IGNORE, column);
    struct names others = {""};
    char more[NAMES_BYTES + 128] = "";
    for (const struct datalog_sensor *it = sensor + 1; it < log->sensors + log->sensors_count; it++)
        if (datalog_may_name_assets(log->file, it)) (void)names_add(&others, slice_of_text(it->name));
    if (others.text[0] != '\0')
        (void)snprintf(more, sizeof more, ". A * at either end of a name takes many, and these have words too: %s",
                       others.text);
    return input_refuse(log->importer, name, STATUS_CONFLICT, &blame, more);
}

enum status datalog_judge_words(const struct datalog *log, const char *name) {
    for (uint32_t s = log->file->first_sensor; s < log->sensors_count; s++)
        if (datalog_may_name_assets(log->file, &log->sensors[s]))
            return datalog_refuse_words(log, name, &log->sensors[s]);
    return STATUS_OK;
}

enum status datalog_judge_sensors(struct datalog *log, const char *name) {
    const struct datalog_file *file = log->file;
    struct names used = {""}, unused = {""};
    uint32_t count = 0;
    TRY(datalog_judge_words(log, name));
    for (uint32_t s = file->first_sensor; s < log->sensors_count; s++) {
        const struct datalog_sensor *sensor = &log->sensors[s];
        count += datalog_is_sensor(log, s);
        (void)names_add(datalog_is_sensor(log, s) ? &used : &unused, slice_of_text(sensor->name));
    }
    if (count == 0 && log->now_us == 0 && (log->guide->keeps_chosen || log->guide->chosen_count == 0))
        return importer_fail(log->importer, STATUS_NOT_FOUND, "%s has no readings%s%s%s", name,
                             unused.text[0] != '\0' ? "; these hold none, or are not among --sensors: " : "",
                             unused.text, unused.text[0] != '\0' ? ". --map WORD=NUMBER gives a word a value" : "");
    if (count > CREDIMUS_STATION_SENSORS_MAX)
        return importer_fail(
            log->importer, STATUS_TOO_MANY,
            "%s has %" PRIu32
            " sensors, but a station takes at most %d; choose some with --sensors, or if their names hold an asset's, add --column asset=NAME",
            name, count, CREDIMUS_STATION_SENSORS_MAX);
    if (count > 0)
        importer_note(log->importer, "%s: %s %s%s%s", name, count == 1 ? "the sensor is" : "the sensors are",
                      used.text, unused.text[0] != '\0' ? "; not used: " : "", unused.text);
    return STATUS_OK;
}
