/* What the fuzz targets of src/tables/reader share: what must hold of a file that is taken and of one that is refused. */
#ifndef FUZZ_FUZZ_EXCHANGE_H
#define FUZZ_FUZZ_EXCHANGE_H

#include <stdlib.h>

#include "base/num.h"
#include "codec/utf8.h"
#include "formats/exchange.h"
#include "import/weigh/model.h"
#include "require.h"
#include "subject/subject.h"
#include "wire/field.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t bytes);

static inline bool is_printable(const char *text) {
    for (const char *at = text; *at != '\0'; at++) {
        if ((uint8_t)*at < ' ' || *at == 127) return false;
    }
    return utf8_valid(slice_of_text(text));
}

static inline void check_blame(const struct tokens *tokens, size_t bytes) {
    require(tokens->blame.text[0] != '\0' && is_printable(tokens->blame.text) && is_printable(tokens->blame.path));
    require(tokens->blame.line <= bytes + 1);
}

/* A taken file: everything in bounds, in order, and worth what the item limit allows. In a table a subject may be missing. */
static inline void check_table(const struct reports *reports, const struct model *model) {
    int64_t quanta[HYPOTHESES_MAX];
    uint32_t count;
    require(reports->count <= REPORTS_MAX);
    for (uint32_t i = 0; i < reports->count; i++) {
        const struct report *report = &reports->list[i];
        require(report->count >= 1 && report->count <= REPORT_COUNT_MAX && report->confidence <= CONFIDENCE_FULL);
        require(field_text_valid(reports_text(reports, report->id), OBSERVATION_BYTES_MAX));
        require(report->subject.bytes == 0 ||
                field_text_valid(reports_text(reports, report->subject), SUBJECT_BYTES_MAX));
        require(field_text_valid(reports_text(reports, report->source), OBSERVATION_BYTES_MAX));
        require(model_weigh(model, reports, report, quanta, &count) == STATUS_OK && count == 1);
        require(quanta[0] <= 4 * QUANTA_PER_NAT && quanta[0] >= -5 * QUANTA_PER_NAT);
        (void)reports_find_subject(reports, reports_text(reports, report->about));
    }
}

static inline void check_reports(const struct reports *reports, const struct model *model) {
    check_table(reports, model);
    for (uint32_t i = 0; i < reports->count; i++) require(reports->list[i].subject.bytes > 0);
}

/* Half of all inputs count as pages of a feed. */
static inline int fuzz_reader(const uint8_t *data, size_t bytes,
                              enum status (*read)(struct tokens *tokens, struct reports *reports)) {
    static struct tokens tokens;
    static struct model model;
    struct reports reports = {.is_page = bytes % 2 == 1};
    if (model.hypotheses_count == 0) model_default(&model);
    tokens_init(&tokens, slice_of(data, bytes));
    enum status status = read(&tokens, &reports);
    if (status == STATUS_OK) {
        check_reports(&reports, &model);
    } else {
        check_blame(&tokens, bytes);
    }
    reports_free(&reports);
    return 0;
}

#endif
