#include "import/weigh/offline.h"

#include <time.h>

#include "import/weigh/tally.h"
#include "reader/exchange.h"

enum status input_claims(struct importer *importer, struct input *input, struct reports *ret_reports,
                         struct claims *ret_claims) {
    static struct model model;
    struct blame blame;
    struct tally tally = {0};
    *ret_reports = (struct reports){
        .guide = &importer->guide, .now_us = (uint64_t)time(NULL) * 1000000, .has_covers = !importer->is_exact};
    *ret_claims = (struct claims){0};
    if (model.hypotheses_count == 0) model_default(&model);
    enum status status = exchange_read(sniff_format(slice_of(input->text, input->bytes)), input->text, input->bytes,
                                       ret_reports, &blame);
    input_free(input);
    if (status == STATUS_NOT_FOUND) importer_note(importer, "%s: %s", input->name, blame.text);
    if (status == STATUS_OK || status == STATUS_NOT_FOUND)
        status = claims_of(ret_reports, &model, ret_claims, &blame);
    if (status != STATUS_OK) return input_refuse(importer, input->name, status, &blame, "");
    account_of_reports(ret_reports, &model, &tally.account);
    if (ret_reports->table.rows > 0 || ret_reports->remarks.count > 0)
        account_print(&tally.account, importer, input->name);
    input_print_notes(importer, input->name, ret_reports);
    tally.counts[TALLY_UNEXPLAINED] = ret_claims->unexplained;
    tally_add_reports(&tally, ret_reports);
    tally_print_notes(&tally, importer);
    return STATUS_OK;
}

enum status input_plain_rows(struct importer *importer, struct input *input, struct upload_reading *reading) {
    struct upload upload;
    struct blame blame = {0};
    struct tally tally = {0};
    enum sniffed format = sniff_format(slice_of(input->text, input->bytes));
    if (sniff_refusal(format) != NULL)
        return importer_fail(importer, STATUS_BAD_FORMAT, "%s: %s", input->name, sniff_refusal(format));
    reading->guide = &importer->guide;
    reading->certain = UPLOAD_CERTAIN_DEFAULT;
    reading->now_us = (uint64_t)time(NULL) * 1000000;
    enum status status = format == SNIFFED_TABLE
                             ? upload_from_csv(input->text, input->bytes, reading, &upload, &blame)
                             : upload_from_json(input->text, input->bytes, reading, &upload, &blame);
    upload_free(&upload);
    if (status != STATUS_OK) return input_refuse(importer, input->name, status, &blame, "");
    tally_add_evidence(&tally, reading);
    account_print(&tally.account, importer, input->name);
    if (!importer->is_json) tally_print_notes(&tally, importer);
    return STATUS_OK;
}
