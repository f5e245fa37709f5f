#include "jury/known_answers.h"

#include "import/weigh/offline.h"
#include "jury/checked.h"
#include "reader/evidence/vote.h"

static enum status known_answers_take(void *context, const struct prediction *row, struct upload *upload,
                                      struct blame *ret_blame) {
    struct known_answers *answers = context;
    struct dictionary_entry *entry;
    (void)upload;
    if (row->truth == PLAIN_NO_VOTE) return STATUS_OK;
    TRY(prediction_check_subject(row->subject, row->line, ret_blame));
    dictionary_enter(&answers->subjects, &row->subject, 1, &entry);
    if (entry->value > 0 && entry->value != row->truth + 1)
        return blame_line(ret_blame, row->line, STATUS_CONFLICT,
                          "an earlier row has a different answer to this case");
    entry->value = row->truth + 1;
    answers->is_numbered = row->is_numbered;
    return STATUS_OK;
}

enum status known_answers_load(struct importer *importer, const char *place, const json_t *topic,
                               struct known_answers *answers) {
    const struct guide_rules *rules = &importer->guide.columns;
    struct input input;
    struct upload_reading reading = {.topic = topic,
                                     .predict = known_answers_take,
                                     .context = answers,
                                     .wants_scores = true,
                                     .wants_answers = true,
                                     .shares_guide = true,
                                     .widest = MARKING_RED};
    TRY(checked_load_answers(importer, place, &input));
    enum status status = input_plain_rows(importer, &input, &reading);
    input_free(&input);
    TRY(status);
    for (uint32_t r = 0; r < rules->count; r++)
        if (rules->list[r].role == COLUMN_TRUTH) answers->rules_met |= reading.rules_met & UINT64_C(1) << r;
    return answers->subjects.count > 0 ? STATUS_OK
                                       : importer_fail(importer, STATUS_MISSING, "%s has no answers", input.name);
}

enum status known_answers_find(const struct known_answers *answers, const struct prediction *row, uint32_t *ret_truth,
                               struct blame *ret_blame) {
    const struct dictionary_entry *entry = dictionary_find(&answers->subjects, row->subject);
    if (row->is_numbered != answers->is_numbered)
        return blame_line(
            ret_blame, row->line, STATUS_MISSING,
            "only one of --known and --answers has subjects; name the other's column with --column subject=NAME");
    *ret_truth = entry != NULL ? entry->value - 1 : PLAIN_NO_VOTE;
    return STATUS_OK;
}
