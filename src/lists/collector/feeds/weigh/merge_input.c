/* Reads a file of reports as one source of a merger (feeds/weigh/merge.h). */
#include <time.h>

#include "feeds/weigh/merge.h"
#include "formats/exchange.h"
#include "import/weigh/tally.h"

static void input_print_reading(struct importer *importer, const char *name, const struct reports *reports,
                                const struct model *model, uint32_t unexplained) {
    struct tally tally = {.counts[TALLY_UNEXPLAINED] = unexplained};
    account_of_reports(reports, model, &tally.account);
    if (reports->table.rows > 0 || reports->remarks.count > 0) account_print(&tally.account, importer, name);
    input_print_notes(importer, name, reports);
    tally_add_reports(&tally, reports);
    tally_print_notes(&tally, importer);
}

enum status input_merge(struct importer *importer, struct input *input, struct merger *merger) {
    static struct model model;
    struct blame blame;
    uint32_t unexplained = 0;
    struct reports reports = {.guide = &importer->guide,
                              .now_us = (uint64_t)time(NULL) * 1000000,
                              .has_covers = !importer->is_exact,
                              .keeps_entries = true};
    if (model.hypotheses_count == 0) model_default(&model);
    enum status status =
        exchange_read(input->is_workbook ? SNIFFED_SPREADSHEET : sniff_format(slice_of(input->text, input->bytes)),
                      input->text, input->bytes, &reports, &blame);
    input_free(input);
    if (status == STATUS_NOT_FOUND) importer_note(importer, "%s: %s", input->name, blame.text);
    if (status == STATUS_OK || status == STATUS_NOT_FOUND)
        status = merger_add(merger, &reports, &model, &unexplained, &blame);
    if (status == STATUS_OK) input_print_reading(importer, input->name, &reports, &model, unexplained);
    reports_free(&reports);
    return status == STATUS_OK ? STATUS_OK : input_refuse(importer, input->name, status, &blame, "");
}
