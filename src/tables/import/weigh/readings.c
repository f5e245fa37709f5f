/* Readings (import/weigh/readings.h). */
#include "import/weigh/readings.h"

#include <stdio.h>

#include "base/decimal.h"
#include "import/weigh/offline.h"
#include "import/weigh/places.h"
#include "quorum/quorum.h"
#include "reader/field/amount.h"
#include "reader/field/unit.h"
#include "text/array.h"
#include "wire/juries/round.h"

struct readings_work {
    struct readings *readings;
    const char *file;
    struct upload_reading reading;
};

static enum status readings_check_unit(struct readings *readings, uint32_t subject, const struct plain_row *row,
                                       struct blame *ret_blame) {
    if (subject == json_array_size(readings->units)) MUST(json_array_append(readings->units, json_null()));
    const char *known = json_string_value(json_array_get(readings->units, subject));
    if (row->unit == NULL || (known != NULL && unit_same(slice_of_text(known), slice_of_text(row->unit))))
        return STATUS_OK;
    if (known != NULL)
        return blame_line(ret_blame, row->line, STATUS_CONFLICT,
                          "\"%.60s\" is in %.32s here and in %.32s before; choose one with --unit", row->subject,
                          row->unit, known);
    MUST(json_array_set_new(readings->units, subject, json_string(row->unit)));
    return STATUS_OK;
}

static enum status readings_take(void *context, const struct plain_row *row, struct blame *ret_blame) {
    struct readings_work *work = context;
    struct readings *readings = work->readings;
    uint32_t decimals = readings->series->measure.decimals;
    char number[AMOUNT_BYTES_MAX + 1];
    struct sensor_reading reading = {
        .round_us = round_start_us(readings->series, row->at_us),
        .subject = places_find(readings->places, "subjects", readings->subjects, json_string(row->subject)),
        .sensor = places_find(readings->places, "sensors", readings->sensors,
                              json_sprintf("%s: %s", work->file, row->source)),
        .place = (uint32_t)readings->count};
    if (reading.sensor >= MEMBERS_MAX || readings->count == READINGS_MAX)
        return blame_line(ret_blame, row->line, STATUS_TOO_MANY, "more than %d sensors or %d readings", MEMBERS_MAX,
                          READINGS_MAX);
    TRY(readings_check_unit(readings, reading.subject, row, ret_blame));
    (void)snprintf(number, sizeof number, "%s", row->value);
    work->reading.rounded += amount_round(number, decimals);
    if (amount_moved_beyond(row->value, number, readings->share))
        return blame_line(ret_blame, row->line, STATUS_BAD_VALUE,
                          "%s would be rounded by more than the tolerance; use more than %u --decimals", row->value,
                          decimals);
    if (decimal_parse(slice_of_text(number), decimals, &reading.value) != STATUS_OK || reading.value > VALUE_MAX ||
        reading.value < -VALUE_MAX)
        return blame_line(ret_blame, row->line, STATUS_OVERFLOW,
                          "%s is too large for %u decimals; use fewer --decimals", number, decimals);
    readings->list = array_extended(readings->list, readings->count, sizeof reading);
    readings->list[readings->count++] = reading;
    return STATUS_OK;
}

enum status readings_add(struct importer *importer, struct input *input, struct readings *readings) {
    json_t *topic = json_pack("{s:{s:s*}}", "number", "unit", readings->unit);
    if (topic == NULL) return importer_fail(importer, STATUS_USAGE, "--unit is not UTF-8");
    struct readings_work work = {readings,
                                 input->name,
                                 {.topic = topic,
                                  .subject = readings->subject,
                                  .take = readings_take,
                                  .context = &work,
                                  .has_sensor_columns = readings->is_one_file && readings->subject != NULL}};
    if (readings->places == NULL) {
        readings->places = json_object();
        readings->sensors = json_array();
        readings->subjects = json_array();
        readings->units = json_array();
        readings->spellings = json_object();
    }
    work.reading.spellings = readings->spellings;
    enum status status = input_plain_rows(importer, input, &work.reading);
    json_decref(topic);
    return status;
}

static int readings_compare(const void *a, const void *b) {
    const struct sensor_reading *left = a, *right = b;
    if (left->round_us != right->round_us) return left->round_us < right->round_us ? -1 : 1;
    if (left->subject != right->subject) return left->subject < right->subject ? -1 : 1;
    if (left->sensor != right->sensor) return left->sensor < right->sensor ? -1 : 1;
    return (left->place > right->place) - (left->place < right->place);
}

void readings_settle(struct readings *readings) {
    size_t kept = 0;
    array_sort(readings->list, readings->count, sizeof *readings->list, readings_compare);
    for (size_t i = 0; i < readings->count; i++) {
        struct sensor_reading reading = readings->list[i];
        reading.place = 0;
        if (kept == 0 || readings_compare(&readings->list[kept - 1], &reading) != 0) readings->list[kept++] = reading;
    }
    readings->count = kept;
}

static int readings_by_value(const void *a, const void *b) {
    return (*(const int64_t *)a > *(const int64_t *)b) - (*(const int64_t *)a < *(const int64_t *)b);
}

static int64_t readings_spread_of_round(int64_t *values, uint32_t count) {
    uint32_t most = quorum_size(count, THRESHOLD_DEFAULT);
    int64_t spread = INT64_MAX;
    array_sort(values, count, sizeof *values, readings_by_value);
    for (uint32_t i = 0; i + most <= count; i++)
        if (values[i + most - 1] - values[i] < spread) spread = values[i + most - 1] - values[i];
    return spread;
}

int64_t readings_spread(const struct readings *readings) {
    int64_t values[MEMBERS_MAX], *spreads = NULL;
    size_t rounds = 0;
    uint32_t count = 0;
    for (size_t i = 0; i < readings->count; i++) {
        const struct sensor_reading *one = &readings->list[i];
        values[count++] = one->value;
        if (i + 1 < readings->count && one[1].round_us == one->round_us && one[1].subject == one->subject) continue;
        if (count > 1) {
            spreads = array_extended(spreads, rounds, sizeof *spreads);
            spreads[rounds++] = readings_spread_of_round(values, count);
        }
        count = 0;
    }
    array_sort(spreads, rounds, sizeof *spreads, readings_by_value);
    int64_t spread = rounds > 0 ? spreads[rounds - 1 - rounds / 20] : -1;
    free(spreads);
    return spread;
}

void readings_free(struct readings *readings) {
    json_decref(readings->sensors);
    json_decref(readings->subjects);
    json_decref(readings->units);
    json_decref(readings->spellings);
    json_decref(readings->places);
    free(readings->list);
    *readings = (struct readings){0};
}
