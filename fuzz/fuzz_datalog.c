/* Fuzz target: a data log, as readings, as answers, and as a pipe's further lines. Whatever is taken has a sound asset and a finite value,
 * and comes in the order of its period. */
#include <math.h>
#include <stdlib.h>

#include "readings/datalog.h"
#include "readings/datalog_head.h"
#include "require.h"

#define FUZZ_DATALOG_DAY_US (UINT64_C(86400) * 1000000)

static void fuzz_datalog_take(void *context, const struct datalog_reading *reading) {
    uint64_t *day = context;
    require(period_asset_valid(reading->asset) && !isinf(reading->value));
    require(day == NULL || reading->time_us / FUZZ_DATALOG_DAY_US >= *day);
    if (day != NULL) *day = reading->time_us / FUZZ_DATALOG_DAY_US;
}

static char *fuzz_datalog_copy(const uint8_t *data, size_t size) {
    char *copy = malloc(size + 1);
    require(copy != NULL);
    return memcpy(copy, data, size);
}

static void fuzz_datalog_follow(struct datalog *log, const uint8_t *data, size_t size) {
    log->take = fuzz_datalog_take;
    for (const uint8_t *end; size > 0 && (end = memchr(data, '\n', size)) != NULL; data = end + 1) {
        const size_t bytes = (size_t)(end + 1 - data);
        char *line = fuzz_datalog_copy(data, bytes);
        struct blame blame = {0};
        const enum status status = datalog_read_line(log, line, bytes, &blame);
        require(status == STATUS_OK || blame.line > 0);
        free(line);
        size -= bytes;
    }
}

/* With periods of a year, no interval covers many. */
static void fuzz_datalog_read(const uint8_t *data, size_t size, bool is_of_truths, bool is_live) {
    static struct datalog_guide guide;
    static struct datalog log;
    static struct importer importer;
    const struct credimus_dataset_terms terms = {
        {realloc, free}, .period_s = is_of_truths ? PERIOD_MAX_S : 86400, .until_us = size % 2};
    struct input input = {"fuzz", fuzz_datalog_copy(data, size), .bytes = size};
    uint64_t day = 0;
    importer.ports = importer_quiet_ports();
    log = (struct datalog){&importer, &guide, .are_hypotheses_open = true,
                           .now_us = is_live ? 20000 * FUZZ_DATALOG_DAY_US : 0};
    require(credimus_dataset_open(&terms, &log.dataset, NULL) == 0);
    enum status status =
        is_of_truths ? datalog_read_truths(&log, &input, false) : datalog_read_readings(&log, &input, true);
    if (status == STATUS_OK && !is_of_truths) status = datalog_judge_sensors(&log, "fuzz");
    if (status == STATUS_OK) status = datalog_settle(&log);
    if (status == STATUS_OK) datalog_each_reading(&log, fuzz_datalog_take, &day);
    if (status == STATUS_OK && is_live) fuzz_datalog_follow(&log, data, size);
    datalog_free(&log);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size) {
    struct datalog_head head;
    if (datalog_head_find(slice_of(data, size), &head) == STATUS_OK)
        require(head.begin < head.end && head.end <= size);
    fuzz_datalog_read(data, size, false, false);
    fuzz_datalog_read(data, size, false, true);
    fuzz_datalog_read(data, size, true, false);
    return 0;
}
