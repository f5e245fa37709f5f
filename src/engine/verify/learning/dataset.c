#include "learning/dataset.h"

#include <math.h>

#include "learning/memory.h"
#include "learning/station.h"
#include "library/arguments.h"

static const char *dataset_flaw(const struct credimus_dataset_terms *terms) {
    const char *flaw = station_flaw(
        &(struct credimus_station_terms){terms->heap, HYPOTHESES_MIN, terms->period_s, .offset_s = terms->offset_s});
    if (flaw != NULL) return flaw;
    if (terms->limits_count >= CREDIMUS_TRACK_HYPOTHESES_MAX) return "limits: expected one fewer than the hypotheses";
    for (uint32_t i = 0; i < terms->limits_count; i++)
        if (!isfinite(terms->limits[i]) || (i > 0 && terms->limits[i] <= terms->limits[i - 1]))
            return "limits: expected finite numbers that ascend";
    if (terms->otherwise < 0 || terms->otherwise >= CREDIMUS_TRACK_HYPOTHESES_MAX)
        return "otherwise: it is no hypothesis";
    return NULL;
}

int credimus_dataset_open(const struct credimus_dataset_terms *terms, struct credimus_dataset **dataset,
                          const char **fault) {
    const char *flaw = dataset_flaw(terms);
    if (flaw != NULL) return (int)library_refuse(STATUS_BAD_VALUE, flaw, fault);
    struct credimus_dataset *opened = memory_zeroed(&terms->heap, 1, sizeof *opened);
    if (opened == NULL) return (int)library_refuse(STATUS_NO_SPACE, MEMORY_FAULT, fault);
    opened->truths.terms = *terms;
    *dataset = opened;
    return 0;
}

void credimus_dataset_close(struct credimus_dataset *dataset) {
    if (dataset == NULL) return;
    const struct dataset_questions *questions = &dataset->questions;
    void (*release)(void *) = dataset->truths.terms.heap.release;
    void *arrays[] = {
        dataset->columns,    dataset->truths.pieces, questions->starts_us, questions->assets, questions->truths,
        questions->verdicts, questions->reasons,     questions->arrivals,  questions->order,  dataset};
    for (uint32_t c = 0; c < dataset->columns_count; c++) release(dataset->columns[c].readings);
    for (size_t i = 0; i < sizeof arrays / sizeof *arrays; i++) release(arrays[i]);
}

struct dataset_column *dataset_column_at(struct credimus_dataset *dataset, uint32_t column) {
    if (column >= CREDIMUS_DATASET_COLUMNS_MAX ||
        !memory_grow(&dataset->truths.terms.heap, &dataset->columns, &dataset->columns_capacity, column,
                     sizeof *dataset->columns))
        return NULL;
    while (dataset->columns_count <= column) dataset->columns[dataset->columns_count++] = (struct dataset_column){0};
    return &dataset->columns[column];
}

static int dataset_refuse_spent(const char **ret_fault) {
    return (int)library_refuse(STATUS_NOT_ALLOWED, "dataset: it has had its backtest", ret_fault);
}

int credimus_dataset_add_readings(struct credimus_dataset *dataset, uint32_t column,
                                  const struct credimus_dataset_reading *readings, size_t count, const char **fault) {
    if (dataset->is_spent) return dataset_refuse_spent(fault);
    if (column >= CREDIMUS_DATASET_COLUMNS_MAX)
        return (int)library_refuse(STATUS_TOO_MANY, "column: a dataset has at most 4,096", fault);
    struct dataset_column *own = dataset_column_at(dataset, column);
    bool has_memory = own != NULL;
    for (size_t i = 0; i < count && has_memory; i++)
        has_memory = isnan(readings[i].value) ||
                     column_add(own, truths_period(&dataset->truths), readings[i], &dataset->truths.terms.heap);
    return has_memory ? 0 : (int)library_refuse(STATUS_NO_SPACE, MEMORY_FAULT, fault);
}

int credimus_dataset_add_truths(struct credimus_dataset *dataset, const struct credimus_dataset_truth *truths,
                                size_t count, const char **fault) {
    enum status status = STATUS_OK;
    if (dataset->is_spent) return dataset_refuse_spent(fault);
    for (size_t i = 0; i < count && status == STATUS_OK; i++) status = truths_add(&dataset->truths, &truths[i]);
    const char *why = status == STATUS_NO_SPACE ? MEMORY_FAULT
                      : status == STATUS_TOO_MANY
                          ? "truths: they cover more than 20,000,000 periods"
                          : "truths: one is no hypothesis, ends before it starts, or has no time from 1970 to 9999";
    return status == STATUS_OK ? 0 : (int)library_refuse(status, why, fault);
}

enum status dataset_settle(struct credimus_dataset *dataset, uint64_t *ret_conflict_us, const char **ret_fault) {
    enum status status = STATUS_OK;
    const char *conflict = "readings: two of one sensor and asset have one time and different values";
    if (dataset->is_spent) return (enum status)dataset_refuse_spent(ret_fault);
    dataset->is_spent = true;
    if (dataset->is_settled) return STATUS_OK;
    for (uint32_t c = 0; c < dataset->columns_count && status == STATUS_OK; c++)
        status = column_settle(&dataset->columns[c], &dataset->truths.terms.heap, ret_conflict_us);
    if (status == STATUS_OK) {
        conflict = "truths: two of one asset differ about one time";
        status = truths_settle(&dataset->truths, ret_conflict_us);
    }
    return status == STATUS_OK
               ? status
               : library_refuse(status, status == STATUS_CONFLICT ? conflict : MEMORY_FAULT, ret_fault);
}
