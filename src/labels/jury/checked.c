#include "jury/checked.h"

#include <stdlib.h>

#include "base/check.h"
#include "base/num.h"
#include "conformal/lottery.h"
#include "import/weigh/offline.h"
#include "publish/case_table.h"
#include "reader/evidence/vote.h"
#include "reader/guess/proposal.h"
#include "reader/layout/layouts.h"
#include "reader/table/sheet.h"
#include "text/scan.h"
#include "text/stream.h"

enum { CHECKED_SHOWN_BYTES = 80, CHECKED_HEAD_BYTES = 65536, CHECKED_TRUTH_COLUMN = 2 };

/* Writes the checked cases of a spot check's table as plain answers, each on its old line, and counts them and its verdicts. There are
 * none in any other file, or in one to which the truth was added. */
static enum status checked_copy_table(char *text, size_t bytes, FILE *out, size_t *count, size_t *verdicts,
                                      struct blame *ret_blame) {
    enum { SUBJECT, OUTCOME, STATUS, TRUTH, COLUMNS };
    static const struct sheet_column columns[COLUMNS] = {{{"subject"}}, {{"outcome"}}, {{"status"}}, {{"truth"}}};
    struct sheet sheet;
    struct sheet_row row;
    enum status status;
    TRY(sheet_open(text, bytes, columns, COLUMNS, &sheet, ret_blame));
    if (memchr(sheet.has, false, TRUTH) != NULL || sheet.has[TRUTH]) return STATUS_OK;
    (void)fputs("subject,truth", out);
    for (uint64_t line = 1; (status = sheet_next(&sheet, &row, ret_blame)) == STATUS_OK;) {
        *verdicts += scan_is(row.fields[STATUS], "decided");
        if (!scan_is(row.fields[STATUS], "checked")) continue;
        do (void)fputc('\n', out);
        while (++line < row.line);
        for (struct slice *cell = row.fields; cell <= &row.fields[OUTCOME]; cell++) {
            (void)scan_prefix(cell, "'"); /* publish/case_table.h */
            if (cell > row.fields) (void)fputc(',', out);
            if (cell->bytes > 0) case_table_put_marked(out, *cell, false);
        }
        ++*count;
    }
    (void)fputc('\n', out);
    return status == STATUS_NOT_FOUND ? STATUS_OK : status;
}

enum status checked_load_answers(struct importer *importer, const char *place, struct input *ret_input) {
    TRY(input_load_answers(importer, place, ret_input));
    if (!scan_has(slice_of(ret_input->text, num_min_size(ret_input->bytes, CHECKED_HEAD_BYTES)), "outcome"))
        return STATUS_OK;
    char *copy = malloc(ret_input->bytes), *text = NULL;
    size_t bytes = 0, count = 0, verdicts = 0;
    struct blame blame = {0};
    CHECK(copy != NULL);
    FILE *out = stream_open(&text, &bytes);
    const enum status status = checked_copy_table(memcpy(copy, ret_input->text, ret_input->bytes), ret_input->bytes,
                                                  out, &count, &verdicts, &blame);
    MUST(fclose(out));
    free(copy);
    if (count > 0) input_free(ret_input);
    if (count == 0 || status != STATUS_OK) {
        free(text);
        if (count > 0) return input_refuse(importer, ret_input->name, status, &blame, "");
        if (verdicts == 0 || guide_assigns(&importer->guide, COLUMN_TRUTH)) return STATUS_OK;
        input_free(ret_input);
        return importer_fail(
            importer, STATUS_CONFLICT,
            "%s has verdicts, which are no known answers, and no checked case; if a person has checked them all, add --column truth=outcome",
            ret_input->name);
    }
    ret_input->text = text;
    ret_input->bytes = bytes;
    importer_note(importer, "%s: a spot check's table, so only its checked cases are answers", ret_input->name);
    return STATUS_OK;
}

void checked_begin(struct importer *importer, const json_t *hypotheses, const struct credimus_votes *votes,
                   const struct credimus_draw *draw, struct checked *ret_checked) {
    const uint32_t size = draw->stamp.size;
    *ret_checked = (struct checked){
        importer,
        hypotheses,
        .count = size,
        .truths = malloc(size),
        .strangers = calloc(size, sizeof(char *)),
        .members = votes->members,
        .members_count = votes->members != NULL && votes->members_count <= MEMBERS_MAX ? votes->members_count : 0,
        .rows = draw->sample};
    CHECK(ret_checked->truths != NULL && ret_checked->strangers != NULL);
    for (uint32_t i = 0; i < size; i++) {
        const struct slice subject = lottery_subject(votes, draw->sample[i]);
        struct dictionary_entry *entry;
        dictionary_enter(&ret_checked->subjects, &subject, 1, &entry);
        entry->value = i;
        ret_checked->truths[i] = CREDIMUS_NO_ANSWER;
    }
}

void checked_free(struct checked *checked) {
    for (size_t i = 0; i < checked->count; i++) free(checked->strangers[i]);
    free(checked->strangers);
    free(checked->truths);
    dictionary_free(&checked->subjects);
}

static enum status checked_take(void *context, const struct prediction *row, struct upload *upload,
                                struct blame *ret_blame) {
    struct checked *checked = context;
    const struct dictionary_entry *entry = dictionary_find(&checked->subjects, row->subject);
    (void)upload;
    if (entry == NULL || checked->truths == NULL || (row->truth == PLAIN_NO_VOTE && row->written_truth.bytes == 0))
        return STATUS_OK;
    const int8_t truth = (int8_t)(row->truth != PLAIN_NO_VOTE ? (int)row->truth : CREDIMUS_NO_ANSWER);
    const uint32_t at = entry->value;
    if (checked->truths[at] >= 0 || checked->strangers[at] != NULL)
        return checked->truths[at] == truth
                   ? STATUS_OK
                   : blame_line(ret_blame, row->line, STATUS_CONFLICT,
                                "\"%.*s\" has a different answer already, in the sample or an earlier row",
                                (int)num_min_size(row->subject.bytes, CHECKED_SHOWN_BYTES),
                                (const char *)row->subject.data);
    checked->truths[at] = truth;
    if (truth < 0)
        checked->strangers[at] = strndup((const char *)row->written_truth.data,
                                         num_min_size(row->written_truth.bytes, HYPOTHESIS_BYTES_MAX));
    return STATUS_OK;
}

/* A crowd has no columns, and a group's checker no ballots. */
static uint32_t checked_votes_on(void *context, struct slice subject, int8_t *ret_votes) {
    const struct checked *checked = context;
    const struct dictionary_entry *entry = dictionary_find(&checked->subjects, subject);
    if (entry == NULL) return 0;
    const size_t row = checked->rows != NULL ? checked->rows[entry->value] : entry->value - 1;
    for (uint32_t m = 0; m < checked->members_count; m++)
        ret_votes[m] =
            (int8_t)(row < checked->members[m].cases ? checked->members[m].answers[row] : CREDIMUS_NO_ANSWER);
    return checked->members_count;
}

uint32_t checked_find_class(const struct checked *checked, struct slice word) {
    const struct guide *guide = &checked->importer->guide;
    const struct column column = {slice_of_text("truth"), CHECKED_TRUTH_COLUMN};
    uint32_t affirmed = vote_mapped(checked->hypotheses, guide, column);
    if (affirmed == PLAIN_NO_VOTE) affirmed = vote_affirmed(checked->hypotheses, column.name, true);
    if (checked->importer->layouts != NULL)
        proposal_hear_answer(checked->importer->layouts->proposal, vote_map(guide, column, word));
    return word.bytes > 0 ? vote_find(checked->hypotheses, vote_map(guide, column, word), affirmed) : PLAIN_NO_VOTE;
}

enum status checked_check_words(struct checked *checked, const char *name) {
    struct blame blame;
    const enum status status =
        checked->importer->layouts != NULL ? proposal_check_answers(checked->importer->layouts, &blame) : STATUS_OK;
    return status == STATUS_OK
               ? status
               : input_refuse(checked->importer, name, status, &blame, "; other classes take a new draw");
}

enum status checked_take_file(struct checked *checked, struct input *input, uint64_t *rules_met) {
    json_t *topic = json_pack("{s:O}", "hypotheses", checked->hypotheses);
    struct upload_reading reading = {.topic = topic,
                                     .predict = checked_take,
                                     .context = checked,
                                     .wants_scores = true,
                                     .wants_answers = true,
                                     .checked = &checked->subjects,
                                     .votes_on = checked_votes_on,
                                     .shares_guide = true};
    enum status status = input_plain_rows(checked->importer, input, &reading);
    *rules_met |= reading.rules_met;
    checked->passed_over += reading.unchecked;
    if (status == STATUS_OK && reading.unchecked > 0 && reading.checked_column.text[0] == '\0' &&
        checked->subjects.count > 0) {
        const struct slice subject = dictionary_text(dictionary_next(&checked->subjects, NULL));
        importer_note(
            checked->importer,
            "warning: %s has none of the wanted subjects, such as \"%.*s\". Name the ids of all files with --column subject=NAME, and check that no spreadsheet has rewritten them",
            input->name, (int)subject.bytes, (const char *)subject.data);
    }
    json_decref(topic);
    return status;
}

enum status checked_try_file(struct importer *importer, const char *place, struct predictions *predictions) {
    const struct lineup *lineup = &predictions->lineup;
    struct credimus_guesses members[MEMBERS_MAX];
    struct checked all = {.importer = importer,
                          .hypotheses = predictions->hypotheses,
                          .subjects = predictions->subjects,
                          .members = members,
                          .members_count = lineup_crowd(lineup) == NULL ? lineup->judges_count : 0};
    for (uint32_t m = 0; m < all.members_count; m++)
        members[m] = (struct credimus_guesses){lineup->judges[m].answers, NULL, lineup->count};
    struct input input;
    TRY(checked_load_answers(importer, place, &input));
    const enum status status = checked_take_file(&all, &input, &predictions->rules_met);
    input_free(&input);
    return status == STATUS_OK ? input_check_rules(importer, predictions->rules_met) : status;
}
