/* The answers to a spot check's sample come from its sheet, from any other file, or from both. */
#include <stdlib.h>
#include <unistd.h>

#include "base/check.h"
#include "cmd/spot/spot_job.h"
#include "conformal/lottery.h"
#include "import/jury/known.h"
#include "import/weigh/offline.h"

enum status spot_adopt_sheet(struct spot_job *job, struct sample_sheet *sheet, const char *name) {
    sheet->has_exact_words = true;
    if (!sheet->has_more_columns) return STATUS_OK;
    return importer_fail(&job->run.importer, STATUS_CONFLICT,
                         "%s has further columns, which the page would lose; keep a copy, and remove them", name);
}

enum status spot_load_sample(struct spot_job *job) {
    const struct invocation *invocation = job->run.invocation;
    struct importer *importer = &job->run.importer;
    const struct credimus_stamp typed = job->sheet.stamp, *drawn = &job->sheet.stamp;
    struct blame blame;
    job->is_resumed = spot_has_page(job) && access(job->paths.of[SPOT_FILE_SAMPLE], F_OK) == 0;
    const char *place = job->is_resumed ? job->paths.of[SPOT_FILE_SAMPLE] : invocation->values[SPOT_SAMPLE];
    if (spot_has_page(job) && !job->is_resumed && access(job->paths.of[SPOT_FILE_REVIEW], F_OK) == 0)
        return importer_fail(importer, STATUS_CONFLICT,
                             "%s is there without its sample, %s; put that back, or give -o another name",
                             job->paths.of[SPOT_FILE_REVIEW], job->paths.of[SPOT_FILE_SAMPLE]);
    if (place == NULL) return STATUS_OK;
    const bool is_of_group = invocation->command->remote ||
                             !(option_given(invocation, SPOT_DRAW) || option_given(invocation, SPOT_SAMPLE));
    TRY(input_load(importer, place, &job->sample));
    const enum status status = sample_read(job->sample.text, job->sample.bytes,
                                           is_of_group ? SAMPLE_OF_GROUP : SAMPLE_OF_FILES, &job->sheet, &blame);
    if (status != STATUS_OK) return input_refuse(importer, job->sample.name, status, &blame, "");
    if (typed.size > 0 && typed.size != job->sheet.count)
        importer_note(importer,
                      "warning: %s has %u cases, and a sample can't grow or shrink, so --draw %u is passed over",
                      job->sample.name, job->sheet.count, typed.size);
    if (job->is_resumed) {
        TRY(spot_adopt_sheet(job, &job->sheet, place));
        importer_note(
            importer,
            "resuming: the sample and its answers come only from %s. For another batch, give -o another name", place);
    }
    if ((typed.witnesses == 0 || typed.witnesses == drawn->witnesses) &&
        (!option_given(invocation, SPOT_SEED) || strcmp(typed.seed, drawn->seed) == 0))
        return STATUS_OK;
    return importer_fail(
        importer, STATUS_CONFLICT,
        "%s was drawn with --witnesses %u --seed %s, which can't be changed afterwards; leave them out",
        job->sample.name, drawn->witnesses, drawn->seed);
}

void spot_begin_answers(struct spot_job *job, const struct sample_cases *cases, struct checked *ret_checked) {
    const struct credimus_draw listed = {.stamp.size = cases->count, .sample = cases->rows};
    checked_begin(&job->run.importer, job->predictions.hypotheses, &job->votes, &listed, ret_checked);
}

/* In a group's check a subject can recur. An answer by subject then serves those of its cases that have no answer of their own. */
enum status spot_take_file(struct spot_job *job, const struct sample_cases *cases, struct input *input,
                           struct checked *checked) {
    struct checked by_subject;
    if (checked->subjects.count == cases->count)
        return checked_take_file(checked, input, &job->predictions.rules_met);
    spot_begin_answers(job, cases, &by_subject);
    const enum status status = checked_take_file(&by_subject, input, &job->predictions.rules_met);
    for (uint32_t i = 0; i < cases->count; i++) {
        const uint32_t at =
            dictionary_find(&by_subject.subjects, lottery_subject(&job->votes, cases->rows[i]))->value;
        if (checked->truths[i] >= 0 || checked->strangers[i] != NULL) continue;
        checked->truths[i] = by_subject.truths[at];
        if (by_subject.strangers[at] != NULL) checked->strangers[i] = strdup(by_subject.strangers[at]);
    }
    checked->passed_over += by_subject.passed_over;
    checked_free(&by_subject);
    known_warn(job->warnings, "some subjects have several cases, and %s gives all of them the same answer",
               input->name);
    return status;
}

enum status spot_load_answers(struct spot_job *job) {
    struct importer *importer = &job->run.importer;
    const char *place = option_text(job->run.invocation, SPOT_ANSWERS, NULL);
    const struct sample_cases cases = spot_cases(job, job->draw->sample, job->draw->stamp.size);
    struct input answers;
    spot_begin_answers(job, &cases, &job->checked);
    if (job->sheet.count > 0) TRY(sample_take_answers(&job->checked, &cases, &job->sheet, job->sample.name));
    if (place == NULL || job->is_resumed) return STATUS_OK;
    TRY(checked_load_answers(importer, place, &answers));
    const enum status status = spot_take_file(job, &cases, &answers, &job->checked);
    input_free(&answers);
    TRY(status);
    job->passed_over = job->checked.passed_over;
    for (uint32_t i = 0; spot_reviewed_file(job->run.invocation, i) != NULL; i++)
        if (spot_is_same_file(place, spot_reviewed_file(job->run.invocation, i))) job->passed_over = 0;
    if (job->passed_over > 0 && !importer->is_json)
        importer_note(
            importer,
            "%s: answers that were passed over, since their cases were not drawn: %zu. --reviewed puts such answers into the table",
            answers.name, job->passed_over);
    return input_check_rules(importer, job->predictions.rules_met);
}

enum status spot_check_answers(struct spot_job *job) {
    struct importer *importer = &job->run.importer;
    const uint32_t lacking = spot_warn_of_answers(job);
    if (lacking < job->draw->stamp.size && (lacking == 0 || !job->terms.is_by_class)) return STATUS_OK;
    known_print_warnings(importer, job->warnings, 0);
    if (lacking < job->draw->stamp.size)
        return importer_fail(importer, STATUS_MISSING,
                             "--by-class needs one of the members' classes for every drawn case; cases without: %u",
                             lacking);
    return importer_fail(importer, STATUS_MISSING, "no drawn case has one of the classes as its answer; %s",
                         option_given(job->run.invocation, SPOT_ANSWERS)
                             ? "--answers must have the same subjects and classes as the other files"
                             : "fill in the sample's column \"truth\"");
}
