/* The files of a log, row by row: each row's time and asset. */
#include "readings/datalog.h"

#include <stdio.h>
#include <stdlib.h>

#include "base/check.h"
#include "learning/station.h"
#include "readings/datalog_file.h"
#include "text/array.h"
#include "text/plain.h"
#include "text/scan.h"

/* Names. */

uint32_t datalog_names_enter(struct datalog_names *names, struct slice name) {
    struct dictionary_entry *entry;
    dictionary_enter(&names->places, &name, 1, &entry);
    if (entry->value > 0) return entry->value - 1;
    names->texts = array_extended(names->texts, names->count, sizeof *names->texts);
    names->texts[names->count] = strndup(name.bytes > 0 ? (const char *)name.data : "", name.bytes);
    CHECK(names->texts[names->count] != NULL);
    entry->value = ++names->count;
    return names->count - 1;
}

void datalog_names_free(struct datalog_names *names) {
    for (uint32_t i = 0; i < names->count; i++) free(names->texts[i]);
    free(names->texts);
    dictionary_free(&names->places);
    *names = (struct datalog_names){0};
}

enum status datalog_enter_asset(struct datalog_file *file, const struct datalog_row *row, uint32_t *ret_asset,
                                struct blame *ret_blame) {
    struct datalog_names *assets = &file->log->assets;
    if (!file->has_asset || !slice_equal(row->asset, slice_of_text(assets->texts[file->last_asset]))) {
        if (assets->count == CREDIMUS_STATION_ASSETS_MAX && dictionary_find(&assets->places, row->asset) == NULL)
            return blame_line(
                ret_blame, row->record->line, STATUS_TOO_MANY,
                "more than 50,000 assets, which is a station's limit; check the column of assets, or choose some with --only");
        file->last_asset = datalog_names_enter(assets, row->asset);
        file->has_asset = true;
    }
    *ret_asset = file->last_asset;
    return STATUS_OK;
}

/* Rows. */

/* Never 0. Messages differ in their fields, and a table never does. */
static uint64_t datalog_layout_of(const struct datalog_file *file, const struct named_row *record) {
    uint64_t hash = (uintptr_t)record->form;
    for (uint32_t i = 0; i < record->count && file->rows.form != DATALOG_TABLE; i++) {
        for (size_t at = 0; at < record->columns[i].name.bytes; at++)
            hash = dice_mix(hash ^ record->columns[i].name.data[at]);
        hash = dice_mix(hash + record->roles[i] + 1);
    }
    return hash | 1;
}

/* STATUS_NOT_FOUND if the rows name questions. */
static enum status datalog_take_layout(struct datalog_file *file, const struct named_row *record,
                                       struct blame *ret_blame) {
    const struct datalog_roles *roles = &file->roles;
    struct datalog *log = file->log;
    file->layout = 0;
    TRY(datalog_roles_find(log->guide, record, !file->has_readings, &file->roles, ret_blame));
    if (file->may_have_subjects && (roles->has_subjects || !roles->has[DATALOG_TIME])) return STATUS_NOT_FOUND;
    if (!roles->has[DATALOG_TIME] && (log->now_us == 0 || !file->has_readings))
        return blame_line(ret_blame, record->line, STATUS_MISSING,
                          "no column has the time; name it with --column time=NAME");
    if (!roles->has[DATALOG_ASSET] && datalog_guide_assigns(log->guide, DATALOG_ASSET) &&
        file->rows.form == DATALOG_TABLE)
        return blame_line(
            ret_blame, record->line, STATUS_MISSING,
            "it lacks the column that --column asset= names; if it has another name here, give that too");
    memset(file->by_column, 0, sizeof file->by_column);
    file->layout = datalog_layout_of(file, record);
    log->has_truths |= file->wants_truths && (roles->has[DATALOG_TRUTH] || !file->has_readings);
    return STATUS_OK;
}

static struct slice datalog_first_value(const struct named_row *record) {
    for (uint32_t i = 0; i < record->count; i++)
        if (record->values[i].bytes > 0 && record->values[i].data[0] != ',') return record->values[i];
    return slice_of_text("");
}

/* STATUS_NOT_FOUND if the row is left out. What comes through a pipe without a time is from now, a microsecond after the row before.
 * An event is never left out, since that could hide a fault. */
static enum status datalog_find_time(struct datalog_file *file, struct datalog_row *row, struct blame *ret_blame) {
    const struct named_row *record = row->record;
    char room[DATALOG_JOINED_BYTES];
    float unused;
    int fate = CREDIMUS_READING_TAKEN;
    const bool is_event = file->log->dataset->truths.terms.until_us > 0 && !file->has_readings;
    enum status status = datalog_take_time(file, record, DATALOG_TIME, &row->time_us, &fate, ret_blame);
    if (status == STATUS_NOT_FOUND && file->log->now_us > 0 && file->has_readings &&
        (!file->roles.has[DATALOG_TIME] || file->rows.form != DATALOG_TABLE)) {
        row->time_us = file->log->now_us++;
        file->log->has_undated = true;
        if (file->log->is_stale)
            datalog_leave_out(file, record, "it has no time, and has waited in the pipe",
                              datalog_first_value(record));
        return file->log->is_stale ? STATUS_NOT_FOUND : STATUS_OK;
    }
    if (status == STATUS_OK)
        fate = station_judge(truths_period(&file->log->dataset->truths), row->time_us, 0, &unused);
    if (status == STATUS_OK && fate == CREDIMUS_READING_TAKEN) return status;
    if (status != STATUS_OK && status != STATUS_EXPIRED && status != STATUS_NOT_FOUND) return status;
    if (status == STATUS_NOT_FOUND && datalog_first_value(record).bytes == 0) return status;
    const char *why = status == STATUS_NOT_FOUND ? "its row has no time" : credimus_reading_text(fate);
    if (is_event) return blame_line(ret_blame, record->line, STATUS_BAD_VALUE, "this event can't be placed: %s", why);
    datalog_leave_out(file, record, why,
                      status == STATUS_NOT_FOUND
                          ? datalog_first_value(record)
                          : datalog_roles_cell(&file->roles, record, DATALOG_TIME, room).value);
    return STATUS_NOT_FOUND;
}

static enum status datalog_take_about(struct datalog_file *file, struct datalog_row *row, struct blame *ret_blame) {
    const struct datalog_roles *roles = &file->roles;
    if (!period_asset_valid(row->asset))
        return blame_line(ret_blame, row->record->line, STATUS_BAD_VALUE,
                          "an asset's name is UTF-8 of at most %d bytes", PERIOD_ASSET_BYTES_MAX);
    if (row->asset.bytes == 0 &&
        (roles->has[DATALOG_ASSET] || datalog_guide_assigns(file->log->guide, DATALOG_ASSET))) {
        if (!file->has_readings)
            return blame_line(ret_blame, row->record->line, STATUS_MISSING, "this answer names no asset");
        datalog_leave_out(file, row->record, "its row names no asset", datalog_first_value(row->record));
        return STATUS_OK;
    }
    if (file->has_readings) TRY(datalog_take_readings(file, row, ret_blame));
    return file->wants_truths && (roles->has[DATALOG_TRUTH] || !file->has_readings)
               ? datalog_take_truth(file, row, ret_blame)
               : STATUS_OK;
}

static bool datalog_is_plain(struct slice text) {
    for (size_t i = 0; i < text.bytes; i++)
        if (text.data[i] <= ' ' || text.data[i] > '~') return false;
    return true;
}

/* Only by a map that names the column, since "--map 1=worn" is not about the asset that is called 1. */
static struct slice datalog_map_asset(const struct guide *guide, struct cell cell) {
    const struct slice meant = guide_map(guide, cell.column, cell.value);
    return meant.data == guide_map(guide, (struct column){0}, cell.value).data ? cell.value : meant;
}

/* Names that look the same are the same (text/plain.h). */
static enum status datalog_take_row(void *context, const struct named_row *record, struct blame *ret_blame) {
    struct datalog_file *file = context;
    struct datalog_row row = {.record = record};
    char room[DATALOG_JOINED_BYTES];
    if (record->count == 0) return STATUS_OK;
    if (file->layout != datalog_layout_of(file, record)) TRY(datalog_take_layout(file, record, ret_blame));
    if (!choices_admit(&file->roles.choices, record->columns, record->values, record->count)) return STATUS_OK;
    enum status status = datalog_find_time(file, &row, ret_blame);
    if (status != STATUS_OK) return status == STATUS_NOT_FOUND ? STATUS_OK : status;
    const struct cell cell = datalog_roles_cell(&file->roles, record, DATALOG_ASSET, room);
    row.asset = datalog_map_asset(&file->log->guide->guide, cell);
    char *plain = datalog_is_plain(row.asset) ? NULL : plain_text(row.asset, &row.asset.bytes);
    if (plain != NULL) row.asset.data = (const uint8_t *)plain;
    status = datalog_take_about(file, &row, ret_blame);
    free(plain);
    return status;
}

/* Files. */

static void datalog_close_file(struct datalog *log) {
    if (log->file == NULL) return;
    input_free(&log->file->input);
    datalog_names_free(&log->file->sensors);
    free(log->file);
    log->file = NULL;
}

static enum status datalog_read(struct datalog *log, struct datalog_file begun, struct blame *ret_blame) {
    datalog_close_file(log);
    struct datalog_file *file = log->file = malloc(sizeof *file);
    CHECK(file != NULL);
    *file = begun;
    file->log = log;
    file->first_sensor = log->sensors_count;
    file->rows = (struct datalog_rows){log->guide, datalog_take_row, file, .now_us = log->now_us};
    log->files_count += file->has_readings;
    const enum status status = datalog_rows_read(&file->rows, file->input.text, file->input.bytes, ret_blame);
    if (log->now_us == 0) input_free(&file->input);
    return status;
}

enum status datalog_begin_pipe(struct datalog *log, struct input *input, struct blame *ret_blame) {
    const enum status status =
        datalog_read(log, (struct datalog_file){.input = *input, .has_readings = true}, ret_blame);
    input->text = NULL;
    if (status != STATUS_OK) log->file->rows.line = ret_blame->line;
    return status;
}

bool datalog_knows_form(const struct datalog *log) { return log->file->rows.has_form; }

enum status datalog_read_readings(struct datalog *log, struct input *input, bool wants_truths) {
    struct blame blame = {0};
    const enum status status = datalog_read(
        log, (struct datalog_file){.input = *input, .has_readings = true, .wants_truths = wants_truths}, &blame);
    input->text = NULL;
    return status == STATUS_OK ? status : input_refuse(log->importer, input->name, status, &blame, "");
}

enum status datalog_read_truths(struct datalog *log, struct input *input, bool may_have_subjects) {
    struct blame blame = {0};
    struct datalog_file file = {.input = *input, .wants_truths = true, .may_have_subjects = may_have_subjects};
    if (may_have_subjects) {
        file.input.text = malloc(input->bytes + 1);
        CHECK(file.input.text != NULL);
        if (input->bytes > 0) memcpy(file.input.text, input->text, input->bytes);
    }
    const enum status status = datalog_read(log, file, &blame);
    if (status == STATUS_NOT_FOUND && may_have_subjects) return status;
    if (may_have_subjects) free(input->text);
    input->text = NULL;
    log->has_truths = true;
    return status == STATUS_OK ? status : input_refuse(log->importer, input->name, status, &blame, "");
}

enum status datalog_load_readings(struct datalog *log, const char *path, bool wants_truths) {
    struct input input;
    TRY(input_load(log->importer, path, &input));
    TRY(datalog_read_readings(log, &input, wants_truths));
    return datalog_judge_sensors(log, input.name);
}

enum status datalog_load_truths(struct datalog *log, const char *path) {
    struct input input;
    TRY(input_load_answers(log->importer, path, &input));
    return datalog_read_truths(log, &input, false);
}

enum status datalog_read_line(struct datalog *log, char *line, size_t bytes, struct blame *ret_blame) {
    log->file->rows.now_us = log->now_us;
    return datalog_rows_read_line(&log->file->rows, line, bytes, ret_blame);
}

void datalog_free(struct datalog *log) {
    datalog_close_file(log);
    for (uint32_t s = 0; s < log->sensors_count; s++) free(log->sensors[s].name);
    free(log->sensors);
    datalog_names_free(&log->assets);
    datalog_names_free(&log->hypotheses);
    credimus_dataset_close(log->dataset);
}
