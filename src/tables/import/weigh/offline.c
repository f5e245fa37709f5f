#include "import/weigh/offline.h"

#include <time.h>

#include "import/layout_notes.h"
#include "import/weigh/tally.h"
#include "reader/sniff.h"
#include "text/scan.h"

static void input_note_unanswered(struct importer *importer, const struct upload_reading *reading) {
    static const char *const kinds[WORK_STATES] = {
        [WORK_REJECTED] = "rejected", [WORK_SKIPPED] = "skipped", [WORK_OPEN] = "open", [WORK_FAILED] = "failed"};
    struct blame counts = {0};
    for (enum work_state state = WORK_REJECTED; state < WORK_STATES; state++)
        if (reading->unanswered[state] > 0)
            advice_add(&counts, "%s%u %s", counts.text[0] != '\0' ? ", " : "", reading->unanswered[state],
                       kinds[state]);
    if (counts.text[0] != '\0') importer_note(importer, "%s: work that is no answer: %s", reading->name, counts.text);
}

enum status input_plain_rows(struct importer *importer, struct input *input, struct upload_reading *reading) {
    return input_grouped_rows(importer, input, reading, NULL);
}

enum status input_grouped_rows(struct importer *importer, struct input *input, struct upload_reading *reading,
                               struct account_groups *groups) {
    struct upload upload;
    struct blame blame = {0};
    struct tally tally = {0};
    enum sniffed format = sniff_format(slice_of(input->text, input->bytes));
    if (sniff_refusal(format) != NULL)
        return importer_fail(importer, STATUS_BAD_FORMAT, "%s: %s", input->name, sniff_refusal(format));
    reading->guide = &importer->guide;
    reading->layouts = reading->predict != NULL ? importer->layouts : NULL;
    reading->name = input->name;
    reading->sheet = input->sheet;
    importer->has_read_workbook |= input->is_workbook;
    reading->certain = UPLOAD_CERTAIN_DEFAULT;
    reading->now_us = (uint64_t)time(NULL) * 1000000;
    enum status status = format == SNIFFED_TABLE
                             ? upload_from_csv(input->text, input->bytes, reading, &upload, &blame)
                             : upload_from_json(input->text, input->bytes, reading, &upload, &blame);
    upload_free(&upload);
    if (status != STATUS_OK && input->bytes == 0) return importer_fail(importer, status, "%s is empty", input->name);
    if (status != STATUS_OK) return input_refuse(importer, input->name, status, &blame, "");
    importer->choices_met |= reading->choices_met;
    TRY(layouts_judge_guesses(importer));
    input_note_unanswered(importer, reading);
    tally_add_evidence(&tally, reading);
    if (upload_takes_written(reading)) { /* only the receiver knows which rows count */
        const char *heading = reading->checked_column.text;
        if (!importer->is_json && heading[0] != '\0' && !scan_is(slice_of_text(heading), "truth"))
            importer_note(importer, "%s: the truth is in the column \"%s\"", input->name, heading);
        return STATUS_OK;
    }
    if (groups != NULL) {
        account_groups_add(groups, &tally.account, importer, input->name);
        tally.file = input->name;
        tally.counts[TALLY_ABSTENTIONS] *= tally.causes[OMISSION_SILENT].text[0] != '\0'; /* the group counts ties */
    } else {
        account_print(&tally.account, importer, input->name);
    }
    if (!importer->is_json) tally_print_notes(&tally, importer);
    return STATUS_OK;
}

void input_note_digits(struct importer *importer, const struct upload_reading *reading) {
    if (reading->name_of_one != NULL && !importer->is_json)
        importer_note(importer, "the class 1 is called \"%s\"; to keep the digits, add --hypotheses 0,1",
                      reading->name_of_one);
}

enum status input_check_rules(struct importer *importer, uint64_t rules_met) {
    for (uint32_t r = 0; r < importer->guide.columns.count; r++) {
        struct slice name = importer->guide.columns.list[r].right;
        if ((rules_met >> r & 1) == 0)
            return importer_fail(importer, STATUS_MISSING, "there is no column \"%.*s\" in any of the files",
                                 (int)name.bytes, (const char *)name.data);
    }
    for (uint32_t r = 0; r < importer->guide.choices.count; r++) {
        struct slice name = importer->guide.choices.list[r].left;
        if ((importer->choices_met >> r & 1) == 0)
            return importer_fail(importer, STATUS_MISSING, "there is no column \"%.*s\" in any of the files (--only)",
                                 (int)name.bytes, (const char *)name.data);
    }
    return STATUS_OK;
}
