/* A log after all its files: in order, without contradictions, and ready to be replayed. */
#include <math.h>
#include <stdlib.h>
#include <strings.h>

#include "base/check.h"
#include "base/num.h"
#include "codec/rfc3339.h"
#include "readings/datalog.h"
#include "text/array.h"

enum status datalog_judge_stranger(const struct datalog *log, const char *stranger, const char *other) {
    if (stranger[0] == '\0' || other[0] == '\0')
        return importer_fail(
            log->importer, STATUS_CONFLICT,
            "the %s name assets, such as \"%s\", but the %s don't; name that column with --column asset=NAME",
            other[0] == '\0' ? "answers" : "readings", other[0] == '\0' ? stranger : other,
            other[0] == '\0' ? "readings" : "answers");
    if (log->dataset->truths.terms.until_us > 0)
        return importer_fail(
            log->importer, STATUS_CONFLICT,
            "the events name the asset \"%s\", but the readings only others, such as \"%s\". Spell it as they do, with --map COLUMN:NAME=OTHER, or leave its rows out",
            stranger, other);
    importer_note(log->importer, "the answers name assets without readings, such as \"%s\"; the readings have \"%s\"",
                  stranger, other);
    return STATUS_OK;
}

static int datalog_compare_names(const void *a, const void *b) {
    return strcasecmp(*(char *const *)a, *(char *const *)b);
}

void datalog_order_hypotheses(struct datalog *log) {
    struct timeline *truths = &log->dataset->truths;
    struct datalog_names *names = &log->hypotheses;
    int32_t places[CREDIMUS_TRACK_HYPOTHESES_MAX] = {0};
    if (!log->are_hypotheses_open) return;
    array_sort(names->texts, names->count, sizeof *names->texts, datalog_compare_names);
    for (uint32_t h = 0; h < names->count; h++)
        places[dictionary_find(&names->places, slice_of_text(names->texts[h]))->value - 1] = (int32_t)h;
    for (size_t i = 0; i < truths->count; i++)
        if (truths->pieces[i].truth >= 0) truths->pieces[i].truth = places[truths->pieces[i].truth];
    truths->terms.otherwise = places[truths->terms.otherwise];
}

static enum status datalog_refuse_conflict(const struct datalog *log, const char *what, const char *name,
                                           uint64_t time_us) {
    char time[RFC3339_BYTES];
    return importer_fail(
        log->importer, STATUS_CONFLICT,
        "two rows have different %s%s at %s. If they are about different things, name the column that tells those apart: --column asset=NAME%s. If the clocks changed then, add --timezone ZONE",
        what, name, rfc3339_put(time_us, RFC3339_SECONDS, time), name[0] != '\0' ? ", or --column sensor=NAME" : "");
}

enum status datalog_settle(struct datalog *log) {
    struct credimus_dataset *dataset = log->dataset;
    char time[RFC3339_BYTES];
    uint64_t conflict_us;
    for (uint32_t s = 0; s < dataset->columns_count; s++) {
        struct dataset_column *column = &dataset->columns[s];
        if (!datalog_is_sensor(log, s)) column->count = 0;
        const enum status status = column_settle(column, &dataset->truths.terms.heap, &conflict_us);
        CHECK(status != STATUS_NO_SPACE);
        if (status != STATUS_OK) return datalog_refuse_conflict(log, "values of ", log->sensors[s].name, conflict_us);
        for (int fate = 0; fate < CREDIMUS_READING_FATES && datalog_is_sensor(log, s); fate++)
            left_outs_add(&log->left_out, credimus_reading_text(fate), column->left_out[fate], "%s at %s",
                          log->sensors[s].name, rfc3339_put(column->first_us[fate], RFC3339_SECONDS, time));
    }
    const enum status status = truths_settle(&dataset->truths, &conflict_us);
    CHECK(status != STATUS_NO_SPACE);
    dataset->is_settled = true;
    return status == STATUS_OK ? status : datalog_refuse_conflict(log, "answers", "", conflict_us);
}

void datalog_each_reading(const struct datalog *log,
                          void (*visit)(void *context, const struct datalog_reading *reading), void *context) {
    const struct credimus_dataset *dataset = log->dataset;
    const struct period period = truths_period(&dataset->truths);
    struct column_cursor *cursors = calloc(dataset->columns_count + 1, sizeof *cursors);
    CHECK(cursors != NULL);
    for (uint32_t s = 0; s < dataset->columns_count; s++) {
        cursors[s] = column_cursor_of(&dataset->columns[s]);
        if (datalog_is_sensor(log, s)) visit(context, &(struct datalog_reading){s, slice_of_text(""), 0, NAN});
    }
    for (uint64_t start_us; column_next_period(cursors, dataset->columns_count, period, &start_us);)
        for (uint32_t s = 0; s < dataset->columns_count; s++)
            for (struct column_cursor *it = &cursors[s];
                 it->at != it->end && it->at->time_us - start_us < period_length_us(period); it->at++)
                visit(context, &(struct datalog_reading){s, slice_of_text(log->assets.texts[it->at->asset]),
                                                         it->at->time_us, it->at->value});
    free(cursors);
}

/* Whether the hold covers less than half of the time between an asset's readings. Of a long gap, only the part with questions counts. */
static bool datalog_is_sparse(const struct datalog *log, const struct dataset_column *column, uint64_t held_us) {
    uint64_t *lasts_us = calloc(log->assets.count + 1, sizeof *lasts_us), covered_us = 0, all_us = 0;
    CHECK(lasts_us != NULL);
    for (size_t i = 0; i < column->count; i++) {
        uint64_t *last_us = &lasts_us[column->readings[i].asset];
        const uint64_t step_us = *last_us > 0 ? column->readings[i].time_us - *last_us : 0;
        covered_us += num_min_u64(step_us, held_us) / 1024;
        all_us += num_min_u64(step_us, held_us + CREDIMUS_STATION_QUIET *
                                                     period_length_us(truths_period(&log->dataset->truths))) /
                  1024;
        *last_us = column->readings[i].time_us;
    }
    free(lasts_us);
    return 2 * covered_us < all_us;
}

void datalog_note_sparse(const struct datalog *log, uint32_t hold) {
    const struct credimus_dataset *dataset = log->dataset;
    const uint64_t held_us = (num_min_u64(hold, 100000) + 1) * period_length_us(truths_period(&dataset->truths));
    struct names sparse = {""};
    for (uint32_t s = 0; s < dataset->columns_count; s++)
        if (datalog_is_sparse(log, &dataset->columns[s], held_us))
            (void)names_add(&sparse, slice_of_text(log->sensors[s].name));
    if (sparse.text[0] != '\0')
        importer_note(
            log->importer,
            "most periods have no reading of %s. If the log has only changes, keep each value longer, as with --hold 1d; else take a longer period",
            sparse.text);
}
