#include "labels_cli/spot/answers/spot_answers.h"

#include <stdlib.h>

#include "base/check.h"
#include "cli/terminal/named_files.h"
#include "conformal/lottery.h"
#include "import/weigh/offline.h"
#include "jury/known.h"

void spot_begin_answers(const struct spot_sample *sample, const struct sample_cases *cases,
                        struct checked *ret_checked) {
    const struct credimus_draw listed = {.stamp.size = cases->count, .sample = cases->rows};
    checked_begin(&sample->session->run.importer, sample->votes->predictions.hypotheses, &sample->votes->all, &listed,
                  ret_checked);
}

/* In a group's check a subject can recur. An answer by subject then serves those of its cases that have no answer of their own. */
enum status spot_take_file(const struct spot_sample *sample, const struct sample_cases *cases, struct input *input,
                           struct checked *checked) {
    struct checked by_subject;
    if (checked->subjects.count == cases->count)
        return checked_take_file(checked, input, &sample->session->rules_met);
    spot_begin_answers(sample, cases, &by_subject);
    const enum status status = checked_take_file(&by_subject, input, &sample->session->rules_met);
    for (uint32_t i = 0; i < cases->count; i++) {
        const uint32_t at =
            dictionary_find(&by_subject.subjects, lottery_subject(&sample->votes->all, cases->rows[i]))->value;
        if (checked->truths[i] >= 0 || checked->strangers[i] != NULL) continue;
        checked->truths[i] = by_subject.truths[at];
        if (by_subject.strangers[at] != NULL) checked->strangers[i] = strdup(by_subject.strangers[at]);
    }
    checked->passed_over += by_subject.passed_over;
    checked_free(&by_subject);
    known_warn(sample->session->warnings,
               "some subjects have several cases, and %s gives all of them the same answer", input->name);
    return status;
}

enum status spot_load_answers(struct spot_answers *answers) {
    struct importer *importer = &answers->session->run.importer;
    const char *place = option_text(answers->session->run.invocation, SPOT_ANSWERS, NULL);
    const struct sample_cases cases =
        spot_cases(answers->sample, answers->sample->draw->sample, answers->sample->draw->stamp.size);
    struct input file;
    spot_begin_answers(answers->sample, &cases, &answers->checked);
    if (answers->sample->sheet.count > 0)
        TRY(sample_take_answers(&answers->checked, &cases, &answers->sample->sheet, answers->sample->input.name));
    if (place == NULL || answers->sample->is_resumed) return STATUS_OK;
    TRY(checked_load_answers(importer, place, &file));
    const enum status status = spot_take_file(answers->sample, &cases, &file, &answers->checked);
    input_free(&file);
    TRY(status);
    answers->passed_over = answers->checked.passed_over;
    for (uint32_t i = 0; spot_reviewed_file(answers->session->run.invocation, i) != NULL; i++)
        if (named_files_are_same(place, spot_reviewed_file(answers->session->run.invocation, i)))
            answers->passed_over = 0;
    if (answers->passed_over > 0 && !importer->is_json)
        importer_note(
            importer,
            "%s: answers that were passed over, since their cases were not drawn: %zu. --reviewed puts such answers into the table",
            file.name, answers->passed_over);
    return input_check_rules(importer, answers->session->rules_met);
}

enum status spot_check_answers(const struct spot_answers *answers) {
    struct importer *importer = &answers->session->run.importer;
    const uint32_t lacking = spot_warn_of_answers(answers);
    if (lacking < answers->sample->draw->stamp.size && (lacking == 0 || !answers->sample->terms.is_by_class))
        return STATUS_OK;
    known_print_warnings(importer, answers->session->warnings, 0);
    if (lacking < answers->sample->draw->stamp.size)
        return importer_fail(importer, STATUS_MISSING,
                             "--by-class needs one of the members' classes for every drawn case; cases without: %u",
                             lacking);
    return importer_fail(importer, STATUS_MISSING, "no drawn case has one of the classes as its answer; %s",
                         option_given(answers->session->run.invocation, SPOT_ANSWERS)
                             ? "--answers must have the same subjects and classes as the other files"
                             : "fill in the sample's column \"truth\"");
}
