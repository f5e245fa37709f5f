/* People also answer cases that were not drawn: the undecided ones, and verdicts that they doubt. Such **reviews** are not random, so
 * they only replace their own rows, and never touch the sample, a weight or the bound. */
#include <stdlib.h>

#include "base/check.h"
#include "cmd/spot/spot_job.h"
#include "conformal/lottery.h"
#include "import/jury/known.h"
#include "text/scan.h"

enum { SPOT_CONTRADICTIONS_NAMED_MAX = 50 };

/* The sheets that are being read. */
struct spot_merging {
    struct sample_cases cases;
    const char *places[1 + SPOT_REVIEWED_MAX];
    uint32_t current;
    uint8_t *sources;             /* by row: the first that has reviewed it */
    size_t contradictions, first; /* the latter among the warnings */
};

/* Its verdicts or votes would pass for a person's answers, and the report would count them as right. */
static bool spot_is_models_work(const struct invocation *invocation, const char *place, const struct input *input) {
    struct slice text = slice_of(input->text, input->bytes);
    const struct slice header = scan_line(&text);
    if (scan_has(header, "truth")) return false;
    for (uint32_t i = 0; i < invocation->arguments_count; i++)
        if (spot_is_same_file(invocation->arguments[i], place)) return true;
    return scan_has(header, "outcome") && scan_has(header, "status");
}

/* Of a table of verdicts, only what a person has put there counts. */
static enum status spot_read_table(struct spot_job *job, const struct sample_cases *cases, struct input *input,
                                   struct checked *checked) {
    int8_t *answers = malloc(job->votes.rows);
    size_t count = 0;
    CHECK(answers != NULL);
    memset(answers, (uint8_t)CREDIMUS_NO_ANSWER, job->votes.rows);
    const enum status status =
        spot_is_table(slice_of(input->text, input->bytes)) ? spot_read_typed(job, input, answers, &count) : STATUS_OK;
    for (uint32_t i = 0; i < cases->count; i++) checked->truths[i] = answers[cases->rows[i]];
    free(answers);
    if (status != STATUS_OK || count > 0) return status;
    return importer_fail(
        &job->run.importer, STATUS_CONFLICT,
        "%s has the models' own labels, which are no reviews; put a person's answers into a column \"truth\"",
        input->name);
}

static enum status spot_read_reviews(struct spot_job *job, const struct spot_merging *merging, struct input *input,
                                     struct checked *checked) {
    const struct sample_cases *cases = &merging->cases;
    const char *place = merging->places[merging->current];
    struct sample_sheet sheet = {0};
    struct blame blame;
    if (spot_is_models_work(job->run.invocation, place, input)) return spot_read_table(job, cases, input, checked);
    if (!sample_is_for_review(slice_of(input->text, input->bytes))) return spot_take_file(job, cases, input, checked);
    enum status status = sample_read(input->text, input->bytes, SAMPLE_FOR_REVIEW, &sheet, &blame);
    if (status != STATUS_OK) status = input_refuse(&job->run.importer, input->name, status, &blame, "");
    if (status == STATUS_OK && place == job->paths.of[SPOT_FILE_REVIEW])
        status = spot_adopt_sheet(job, &sheet, input->name);
    if (status == STATUS_OK) status = sample_take_reviews(checked, cases, &sheet, input->name);
    free(sheet.rows);
    return status;
}

static void spot_merge_review(struct spot_job *job, struct spot_merging *merging, uint32_t row, int8_t answer) {
    const int8_t earlier = job->reviews[row];
    if (earlier == CREDIMUS_NO_ANSWER) {
        job->reviews[row] = answer;
        merging->sources[row] = (uint8_t)merging->current;
    } else if (earlier != answer && merging->contradictions++ < SPOT_CONTRADICTIONS_NAMED_MAX) {
        const struct slice subject = lottery_subject(&job->votes, row);
        const char *first = merging->places[merging->sources[row]], *second = merging->places[merging->current];
        known_warn(job->warnings, "\"%.*s\" is \"%s\" in %s, but \"%s\" in %s", (int)subject.bytes,
                   (const char *)subject.data, spot_word(job, earlier), options_is_url(first) ? "a URL" : first,
                   spot_word(job, answer), options_is_url(second) ? "a URL" : second);
        if (merging->contradictions == 1) merging->first = json_array_size(job->warnings) - 1;
    }
}

/* Returns how many answers there were. */
static size_t spot_keep_reviews(struct spot_job *job, struct spot_merging *merging, const struct checked *checked,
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
            if (unknown.count++ == 0) unknown.first = lottery_subject(&job->votes, row);
        } else if (job->fates[row] != CREDIMUS_SPOT_CHECKED) {
            spot_merge_review(job, merging, row, answer);
        } else if ((answer >= 0 ? answer : CREDIMUS_NO_ANSWER) != job->verdicts.answers[row] && drawn.count++ == 0) {
            drawn.first = lottery_subject(&job->votes, row);
        }
    }
    for (size_t i = 0; i < 2; i++)
        if (causes[i]->count > 0)
            known_warn(job->warnings, "%s: answers that were passed over, since %s: %zu. The first is for \"%.*s\"",
                       name, causes[i]->why, causes[i]->count, (int)causes[i]->first.bytes,
                       (const char *)causes[i]->first.data);
    if (checked->passed_over > 0)
        known_warn(job->warnings, "%s: answers that were passed over, since the table has no such case: %zu", name,
                   checked->passed_over);
    job->passed_over += unknown.count + drawn.count + checked->passed_over;
    return answers;
}

static enum status spot_load_sheet(struct spot_job *job, struct spot_merging *merging) {
    struct importer *importer = &job->run.importer;
    const bool is_own = merging->places[merging->current] == job->paths.of[SPOT_FILE_REVIEW];
    const size_t passed_before = job->passed_over;
    struct input input;
    struct checked checked;
    TRY(input_load(importer, merging->places[merging->current], &input));
    spot_begin_answers(job, &merging->cases, &checked);
    enum status status = spot_read_reviews(job, merging, &input, &checked);
    if (status == STATUS_OK && spot_keep_reviews(job, merging, &checked, input.name) == 0 && !is_own)
        known_warn(job->warnings, "%s has no answer to any case; fill in its column \"truth\"", input.name);
    if (status == STATUS_OK && is_own && job->passed_over > passed_before)
        status =
            importer_fail(importer, STATUS_CONFLICT, "%s. The page would lose them, so correct or remove those rows",
                          json_string_value(json_array_get(job->warnings, json_array_size(job->warnings) - 1)));
    checked_free(&checked);
    input_free(&input);
    return status;
}

enum status spot_load_reviews(struct spot_job *job, const char *page_sheet) {
    struct spot_merging merging = {.places = {page_sheet}};
    uint32_t sheets = page_sheet != NULL, count;
    enum status status = STATUS_OK;
    for (uint32_t i = 0; spot_reviewed_file(job->run.invocation, i) != NULL; i++)
        merging.places[sheets++] = spot_reviewed_file(job->run.invocation, i);
    if (sheets == 0) return STATUS_OK;
    uint32_t *rows = spot_list_rows(job, spot_is_case, &count);
    merging.cases = spot_cases(job, rows, count);
    merging.sources = calloc(job->votes.rows, 1);
    CHECK(merging.sources != NULL);
    for (; merging.current < sheets && status == STATUS_OK; merging.current++)
        status = spot_load_sheet(job, &merging);
    free(merging.sources);
    free(rows);
    if (status != STATUS_OK || merging.contradictions == 0) return status;
    known_print_warnings(&job->run.importer, job->warnings, merging.first + 1);
    return importer_fail(
        &job->run.importer, STATUS_CONFLICT,
        "answers that contradict each other: %zu. %s. Agree on each, and correct or remove the other answer",
        merging.contradictions, json_string_value(json_array_get(job->warnings, merging.first)));
}
