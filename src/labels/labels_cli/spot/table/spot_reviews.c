/* People also answer cases that were not drawn: the undecided ones, and verdicts that they doubt. Such **reviews** are not random, so
 * they only replace their own rows, and never touch the sample, a weight or the bound. */
#include <stdlib.h>

#include "base/check.h"
#include "cli/terminal/named_files.h"
#include "conformal/lottery.h"
#include "jury/known.h"
#include "labels_cli/spot/table/spot_table.h"
#include "text/scan.h"
#include "text/words.h"

enum { SPOT_CONTRADICTIONS_NAMED_MAX = 50 };

/* The sheets that are being read. */
struct spot_merging {
    struct sample_cases cases;
    const char *places[1 + SPOT_REVIEWED_MAX];
    uint32_t current;
    uint8_t *sources;             /* by row: the first that has reviewed it */
    size_t contradictions, first; /* the latter among the warnings */
};

/* Whether a header, or a line of JSON, has a field for the truth. */
static bool spot_names_truth(struct slice line) {
    const bool is_json = scan_begins(line, "{[");
    while (line.bytes > 0) {
        const struct slice name = scan_until(&line, ",;|\t\"");
        if ((!is_json || scan_begins(scan_trim(line), ":")) && words_occur(name, "truth|groundtruth") &&
            !words_occur(name, "p|prob*|score|logit|confidence|source"))
            return true;
    }
    return false;
}

/* Its verdicts or votes would pass for a person's answers, and the report would count them as right. */
static bool spot_is_models_work(const struct invocation *invocation, const char *place, const struct input *input) {
    struct slice text = slice_of(input->text, input->bytes);
    const struct slice header = scan_line(&text);
    if (spot_names_truth(header)) return false;
    for (uint32_t i = 0; i < invocation->arguments_count; i++)
        if (named_files_are_same(invocation->arguments[i], place)) return true;
    return scan_has(header, "outcome") && scan_has(header, "status");
}

/* Of a table of verdicts, only what a person has put there counts. */
static enum status spot_read_table(struct spot_table *table, const struct sample_cases *cases, struct input *input,
                                   struct checked *checked) {
    int8_t *answers = malloc(table->votes->all.rows);
    size_t count = 0;
    CHECK(answers != NULL);
    memset(answers, (uint8_t)CREDIMUS_NO_ANSWER, table->votes->all.rows);
    const enum status status = spot_is_table(slice_of(input->text, input->bytes))
                                   ? spot_read_typed(table, input, answers, &count)
                                   : STATUS_OK;
    for (uint32_t i = 0; i < cases->count; i++) checked->truths[i] = answers[cases->rows[i]];
    free(answers);
    if (status != STATUS_OK || count > 0) return status;
    return importer_fail(
        &table->session->run.importer, STATUS_CONFLICT,
        "%s has the models' own labels, which are no reviews; put a person's answers into a column \"truth\"",
        input->name);
}

static enum status spot_read_reviews(struct spot_table *table, const struct spot_merging *merging,
                                     struct input *input, struct checked *checked) {
    const struct sample_cases *cases = &merging->cases;
    const char *place = merging->places[merging->current];
    struct sample_sheet sheet = {0};
    struct blame blame;
    if (spot_is_models_work(table->session->run.invocation, place, input))
        return spot_read_table(table, cases, input, checked);
    if (!sample_is_for_review(slice_of(input->text, input->bytes)))
        return spot_take_file(table->sample, cases, input, checked);
    enum status status = sample_read(input->text, input->bytes, SAMPLE_FOR_REVIEW, &sheet, &blame);
    if (status != STATUS_OK) status = input_refuse(&table->session->run.importer, input->name, status, &blame, "");
    if (status == STATUS_OK && place == table->session->paths.of[SPOT_FILE_REVIEW])
        status = spot_adopt_sheet(table->sample, &sheet, input->name);
    if (status == STATUS_OK) status = sample_take_reviews(checked, cases, &sheet, input->name);
    free(sheet.rows);
    return status;
}

static void spot_merge_review(struct spot_table *table, struct spot_merging *merging, uint32_t row, int8_t answer) {
    const int8_t earlier = table->reviews[row];
    if (earlier == CREDIMUS_NO_ANSWER) {
        table->reviews[row] = answer;
        merging->sources[row] = (uint8_t)merging->current;
    } else if (earlier != answer && merging->contradictions++ < SPOT_CONTRADICTIONS_NAMED_MAX) {
        const struct slice subject = lottery_subject(&table->votes->all, row);
        const char *first = merging->places[merging->sources[row]], *second = merging->places[merging->current];
        known_warn(table->session->warnings, "\"%.*s\" is \"%s\" in %s, but \"%s\" in %s", (int)subject.bytes,
                   (const char *)subject.data, spot_word(table->votes, earlier),
                   options_is_url(first) ? "a URL" : first, spot_word(table->votes, answer),
                   options_is_url(second) ? "a URL" : second);
        if (merging->contradictions == 1) merging->first = json_array_size(table->session->warnings) - 1;
    }
}

/* Returns how many answers there were. */
static size_t spot_keep_reviews(struct spot_table *table, struct spot_merging *merging, const struct checked *checked,
                                const char *name) {
    const struct sample_cases *cases = &merging->cases;
    struct {
        const char *why;
        size_t count;
        struct slice first;
    } unknown = {.why = "they are none of the classes"},
      drawn = {.why = "they differ from the sample, which can't be changed afterwards"},
      *const causes[] = {&unknown, &drawn};
    size_t answers = 0;
    for (uint32_t i = 0; i < cases->count; i++) {
        const uint32_t row = cases->rows[i];
        const char *stranger = checked->strangers[i];
        const bool fits_none = stranger != NULL && strcmp(stranger, SPOT_NO_CLASS) == 0;
        const int8_t answer = (int8_t)(fits_none ? CREDIMUS_SPOT_NO_CLASS : checked->truths[i]);
        if (answer == CREDIMUS_NO_ANSWER && stranger == NULL) continue;
        answers++;
        if (answer == CREDIMUS_NO_ANSWER) {
            if (unknown.count++ == 0) unknown.first = lottery_subject(&table->votes->all, row);
        } else if (table->fates[row] != CREDIMUS_SPOT_CHECKED) {
            spot_merge_review(table, merging, row, answer);
        } else if ((answer >= 0 ? answer : CREDIMUS_NO_ANSWER) != table->verdicts.answers[row] &&
                   drawn.count++ == 0) {
            drawn.first = lottery_subject(&table->votes->all, row);
        }
    }
    for (size_t i = 0; i < 2; i++)
        if (causes[i]->count > 0)
            known_warn(table->session->warnings,
                       "%s: answers that were passed over, since %s: %zu. The first is for \"%.*s\"", name,
                       causes[i]->why, causes[i]->count, (int)causes[i]->first.bytes,
                       (const char *)causes[i]->first.data);
    if (checked->passed_over > 0)
        known_warn(table->session->warnings,
                   "%s: answers that were passed over, since the table has no such case: %zu", name,
                   checked->passed_over);
    table->passed_over += unknown.count + drawn.count + checked->passed_over;
    return answers;
}

static enum status spot_load_sheet(struct spot_table *table, struct spot_merging *merging) {
    struct importer *importer = &table->session->run.importer;
    const bool is_own = merging->places[merging->current] == table->session->paths.of[SPOT_FILE_REVIEW];
    const size_t passed_before = table->passed_over;
    struct input input;
    struct checked checked;
    TRY(input_load(importer, merging->places[merging->current], &input));
    spot_begin_answers(table->sample, &merging->cases, &checked);
    enum status status = spot_read_reviews(table, merging, &input, &checked);
    if (status == STATUS_OK && spot_keep_reviews(table, merging, &checked, input.name) == 0 && !is_own)
        known_warn(table->session->warnings, "%s has no answer to any case; fill in its column \"truth\"",
                   input.name);
    if (status == STATUS_OK && is_own && table->passed_over > passed_before)
        status =
            importer_fail(importer, STATUS_CONFLICT, "%s. The page would lose them, so correct or remove those rows",
                          json_string_value(json_array_get(table->session->warnings,
                                                           json_array_size(table->session->warnings) - 1)));
    checked_free(&checked);
    input_free(&input);
    return status;
}

enum status spot_load_reviews(struct spot_table *table, const char *page_sheet) {
    struct spot_merging merging = {.places = {page_sheet}};
    uint32_t sheets = page_sheet != NULL, count;
    enum status status = STATUS_OK;
    for (uint32_t i = 0; spot_reviewed_file(table->session->run.invocation, i) != NULL; i++)
        merging.places[sheets++] = spot_reviewed_file(table->session->run.invocation, i);
    if (sheets == 0) return STATUS_OK;
    uint32_t *rows = spot_list_cases(table->sample, &count);
    merging.cases = spot_cases(table->sample, rows, count);
    merging.sources = calloc(table->votes->all.rows, 1);
    CHECK(merging.sources != NULL);
    for (; merging.current < sheets && status == STATUS_OK; merging.current++)
        status = spot_load_sheet(table, &merging);
    free(merging.sources);
    free(rows);
    if (status != STATUS_OK || merging.contradictions == 0) return status;
    known_print_warnings(&table->session->run.importer, table->session->warnings, merging.first + 1);
    return importer_fail(
        &table->session->run.importer, STATUS_CONFLICT,
        "answers that contradict each other: %zu. %s. Agree on each, and correct or remove the other answer",
        merging.contradictions, json_string_value(json_array_get(table->session->warnings, merging.first)));
}
