#include "jury/predictions.h"

#include <stdlib.h>

#include "base/check.h"
#include "import/layout_notes.h"
#include "import/weigh/offline.h"
#include "jury/checked.h"
#include "jury/predictions_work.h"
#include "reader/evidence/vote.h"
#include "text/array.h"
#include "wire/field.h"
#include "wire/item.h"

/* Files are searched for classes until they are this large together. By then the rest will hardly have others. */
enum { PREDICTIONS_SURVEY_BYTES = 4 << 20 };
/* After every so many judges, the columns are looked at for whether a crowd would be smaller. */
enum { PREDICTIONS_CROWD_STEP = 16 };

struct conformal_guess predictions_guess(const struct prediction *row, uint32_t classes) {
    if (row->form == PREDICTION_PROBABILITIES)
        return conformal_guess_scores(row->scores, classes, CONFORMAL_PROBABILITIES);
    if (row->form == PREDICTION_LOGARITHMS) return conformal_guess_scores(row->scores, classes, CONFORMAL_LOGARITHMS);
    if (row->vote == PLAIN_NO_VOTE) return (struct conformal_guess){.answer = -1};
    return row->form == PREDICTION_LABEL ? conformal_guess_label((int32_t)row->vote)
                                         : conformal_guess_confident((int32_t)row->vote, row->confidence);
}

enum status predictions_keep_form(const char **form, const struct prediction *row, struct blame *ret_blame) {
    static const char *const names[] = {"a bare label", "a label with a confidence", "a score for each class"};
    const char *name = names[row->form < PREDICTION_PROBABILITIES ? row->form : PREDICTION_PROBABILITIES];
    if (row->vote == PLAIN_NO_VOTE) return STATUS_OK;
    if (*form == NULL) *form = name;
    if (*form == name) return STATUS_OK;
    return blame_line(
        ret_blame, row->line, STATUS_CONFLICT,
        "this is %s, but the model's earlier cases have %s; fill the same columns in all, or leave a row's answer empty to abstain",
        name, *form);
}

void predictions_enter_cases(struct predictions *predictions, const struct slice *subjects, size_t count,
                             struct dictionary_entry **ret_entries) {
    dictionary_enter(&predictions->subjects, subjects, count, ret_entries);
    for (size_t i = 0; i < count; i++) {
        predictions->last = ret_entries[i];
        if (ret_entries[i]->value > 0) continue;
        lineup_add_case(&predictions->lineup);
        ret_entries[i]->value = (uint32_t)predictions->lineup.count;
    }
}

/* Most often it is the next case, or in a wide table the same again, and then needs no hashing. */
enum status predictions_place_case(struct predictions *predictions, struct slice subject, uint64_t line,
                                   size_t *ret_at, struct blame *ret_blame) {
    struct lineup *lineup = &predictions->lineup;
    const struct dictionary_entry *near = dictionary_next(&predictions->subjects, predictions->last);
    if (near != NULL && slice_equal(dictionary_text(near), subject)) {
        predictions->last = near;
    } else if (predictions->last == NULL || !slice_equal(dictionary_text(predictions->last), subject)) {
        struct dictionary_entry *entry;
        TRY(prediction_check_subject(subject, line, ret_blame));
        predictions_enter_cases(predictions, &subject, 1, &entry);
    }
    *ret_at = predictions->last->value - 1;
    if (predictions->may_be_crowd && !predictions_have_room(lineup, lineup->count)) lineup_make_crowd(lineup);
    if (predictions_have_room(lineup, lineup->count)) return STATUS_OK;
    return blame_line(ret_blame, line, STATUS_TOO_MANY, "more than %d ballots; split the cases",
                      PREDICTIONS_CELLS_MAX);
}

enum status predictions_add_judge(struct predictions *predictions, struct slice name, uint64_t line,
                                  struct blame *ret_blame) {
    struct lineup *lineup = &predictions->lineup;
    const uint32_t count = lineup->judges_count;
    if (predictions->may_be_crowd &&
        (count == MEMBERS_MAX ? lineup_crowd(lineup) == NULL
                              : count % PREDICTIONS_CROWD_STEP == 0 && lineup_is_sparse(lineup)))
        lineup_make_crowd(lineup);
    if (count == CROWD_MEMBERS_MAX)
        return blame_line(ret_blame, line, STATUS_TOO_MANY, "a crowd has at most %d members", CROWD_MEMBERS_MAX);
    if (count == MEMBERS_MAX && !predictions->may_be_crowd)
        return blame_line(ret_blame, line, STATUS_TOO_MANY, "a jury has at most %d members", MEMBERS_MAX);
    json_t *text = json_stringn((const char *)name.data, name.bytes);
    predictions->names = (json_t **)array_extended((void *)predictions->names, count, sizeof(json_t *));
    predictions->names[count] = text != NULL ? text : json_string("?");
    lineup_add_judge(&predictions->lineup);
    return STATUS_OK;
}

/* Rows. */

/* Whether `other` is the path `known` with "new" or "today" for "known". Any looser rule could measure one model by another's record. */
static bool predictions_is_known_of(const char *known, const char *other) {
    static const char word[] = "known", *const partners[] = {"new", "today"};
    for (const char *at = strstr(known, word); at != NULL; at = strstr(at + 1, word)) {
        size_t end = (size_t)(at - known);
        if (strncmp(known, other, end) != 0) return false;
        for (size_t i = 0; i < sizeof partners / sizeof *partners; i++) {
            size_t bytes = strlen(partners[i]);
            if (strncmp(other + end, partners[i], bytes) == 0 && strcmp(at + strlen(word), other + end + bytes) == 0)
                return true;
        }
    }
    return false;
}

static bool predictions_are_pair(const char *a, const char *b) {
    return strcmp(a, b) != 0 && (predictions_is_known_of(a, b) || predictions_is_known_of(b, a));
}

/* A named judge of an earlier file goes on in this one, unless it has had this case: then the two merely share a name. One without
 * a name goes on if the files are a pair. So does any in a spot check: by taking another's name, a liar would lower the witnesses. */
static enum status predictions_find_judge(struct predictions_work *work, const struct prediction *row, size_t at,
                                          struct blame *ret_blame) {
    struct predictions *predictions = work->predictions;
    const uint32_t count = predictions->lineup.judges_count;
    uint32_t found = count;
    struct dictionary_entry *entry;
    if (predictions_find_seat(work, row->judge)) return STATUS_OK;
    for (uint32_t tried = 0, j = work->judge; tried < count && work->seated.count < count;
         tried++, j = j + 1 < count ? j + 1 : 0) {
        if (!slice_equal(work->seats[j].name, row->judge)) continue;
        if (row->judge.bytes > 0 && !predictions->ignores_truth
                ? predictions->lineup.judges[j].answers[at] == LINEUP_MISSING
                : predictions_are_pair(work->seats[j].input->name, work->input->name))
            found = j;
    }
    if (found == count) {
        TRY(predictions_add_judge(predictions, row->judge.bytes > 0 ? row->judge : slice_of_text(work->input->name),
                                  row->line, ret_blame));
        work->seats = array_extended(work->seats, count, sizeof *work->seats);
        work->seats[found] = (struct predictions_seat){0};
        if (row->judge.bytes > 0)
            work->seats[found].name = slice_of_text(json_string_value(predictions->names[found]));
    } else {
        memset(predictions_digests(work, found), 0, predictions->lineup.count * sizeof(uint32_t));
    }
    dictionary_enter(&work->seated, &row->judge, 1, &entry);
    entry->value = found;
    work->seats[found].input = work->input;
    work->judge = found;
    return STATUS_OK;
}

static enum status predictions_take_guess(struct predictions_work *work, const struct prediction *row, size_t at,
                                          struct blame *ret_blame) {
    struct lineup *lineup = &work->predictions->lineup;
    TRY(predictions_find_judge(work, row, at, ret_blame));
    struct predictions_seat *seat = &work->seats[work->judge];
    if (predictions_find_guess(work, at) != NULL)
        return blame_line(
            ret_blame, row->line, STATUS_CONFLICT,
            "an earlier file of the same model has this case too; each case needs an id of its own, so row numbers won't do");
    TRY(predictions_keep_form(&seat->form, row, ret_blame));
    if (!predictions_put_guess(work, at, predictions_guess(row, lineup->classes), row->digest))
        return blame_line(ret_blame, row->line, STATUS_TOO_MANY,
                          "\"%.*s\" has more than %d votes, which is all that one case may have",
                          (int)row->subject.bytes, (const char *)row->subject.data, MEMBERS_MAX);
    lineup->lacks_scores |= predictions_lacks_scores(row, lineup->classes);
    seat->forms |= (unsigned)(row->vote != PLAIN_NO_VOTE) << row->form;
    return STATUS_OK;
}

static enum status predictions_take(void *context, const struct prediction *row, struct upload *upload,
                                    struct blame *ret_blame) {
    struct predictions_work *work = context;
    size_t at = 0;
    (void)upload;
    *(row->is_numbered ? &work->numbered : &work->named) = work->input->name;
    if ((row->is_numbered ? work->named : work->numbered) != NULL)
        return blame_line(
            ret_blame, row->line, STATUS_MISSING,
            "%.200s has no subjects to match with those of %.200s; name the column with --column subject=NAME",
            work->numbered, work->named);
    TRY(predictions_place_case(work->predictions, row->subject, row->line, &at, ret_blame));
    int8_t *truth = &work->predictions->lineup.truths[at];
    if (row->truth != PLAIN_NO_VOTE && predictions_takes_truth(work)) {
        if (*truth >= 0 && *truth != (int8_t)row->truth)
            return blame_line(ret_blame, row->line, STATUS_CONFLICT,
                              "\"%.*s\" has two different known answers; an id must mean the same case in all files",
                              (int)row->subject.bytes, (const char *)row->subject.data);
        *truth = (int8_t)row->truth;
    }
    return work->is_answers || row->is_pending ? STATUS_OK : predictions_take_guess(work, row, at, ret_blame);
}

static uint32_t predictions_votes_on(void *context, struct slice subject, int8_t *ret_votes) {
    const struct predictions *predictions = ((const struct predictions_work *)context)->predictions;
    const struct lineup *lineup = &predictions->lineup;
    const struct dictionary_entry *entry = dictionary_find(&predictions->subjects, subject);
    if (entry == NULL || lineup_crowd(lineup) != NULL) return 0;
    for (uint32_t j = 0; j < lineup->judges_count; j++) ret_votes[j] = lineup->judges[j].answers[entry->value - 1];
    return lineup->judges_count;
}

/* Files. */

static enum status predictions_read(struct importer *importer, struct input *input, struct predictions_work *work,
                                    const struct precedent *precedent, struct precedent *ret_precedent) {
    const json_t *hypotheses = work->predictions->hypotheses;
    const size_t classes = json_array_size(hypotheses);
    if (classes < HYPOTHESES_MIN || classes > HYPOTHESES_MAX)
        return importer_fail(
            importer, STATUS_BAD_VALUE, "there must be %d to %d classes (--hypotheses), and there are %s",
            HYPOTHESES_MIN, HYPOTHESES_MAX,
            classes > HYPOTHESES_MAX
                ? "more: merge the rare classes, or if they are stray replies, add --map '*=skip' and name the others. If ids were taken for labels, add --column subject=NAME"
                : "fewer");
    for (uint32_t h = 0; h < classes; h++)
        for (uint32_t other = 0; other < classes; other++)
            if (vote_hypothesis(hypotheses, h).bytes == 0 ||
                (other != h && slice_equal(vote_hypothesis(hypotheses, h), vote_hypothesis(hypotheses, other))))
                return importer_fail(importer, STATUS_USAGE, "--hypotheses takes different names, like legit,fraud");
    json_t *topic = json_pack("{s:O}", "hypotheses", hypotheses);
    struct upload_reading reading = {.topic = topic,
                                     .predict = predictions_take,
                                     .context = work,
                                     .wants_scores = true,
                                     .precedent = precedent,
                                     .ret_precedent = ret_precedent,
                                     .wants_answers = work->is_answers,
                                     .votes_on = work->is_answers ? predictions_votes_on : NULL,
                                     .takes_truth = predictions_takes_truth(work),
                                     .shares_guide = !work->is_alone || work->predictions->ignores_truth,
                                     .is_alone = work->is_alone};
    work->predictions->lineup.classes = (uint32_t)classes;
    const uint32_t judges = work->predictions->lineup.judges_count;
    work->input = input;
    dictionary_free(&work->seated);
    work->earlier_cases = work->predictions->lineup.count;
    struct short_receiver receiver = predictions_receiver;
    if (work->predictions->piece_bytes > 0) receiver.piece_bytes = work->predictions->piece_bytes;
    if (!work->is_answers && receiver.piece_bytes < SIZE_MAX) reading.short_path = &receiver;
    enum status status = input_grouped_rows(importer, input, &reading, &work->accounts);
    work->predictions->rules_met |= reading.shares_guide ? reading.rules_met : UINT64_MAX;
    if (status == STATUS_OK && work->has_new_classes) input_note_digits(importer, &reading);
    work->has_new_classes = false;
    if (status == STATUS_OK && work->predictions->ignores_truth && judges > 0 &&
        work->predictions->lineup.judges_count > judges &&
        work->predictions->lineup.count - work->earlier_cases == reading.notes.rows - reading.merged)
        importer_note(
            importer,
            "warning: %s has none of the cases of the files before it. If it names them otherwise, each counts twice; choose the ids with --column subject=NAME",
            input->name);
    json_decref(topic);
    if (status != STATUS_OK || work->is_answers || work->seated.count > 0) return status;
    return importer_fail(importer, STATUS_MISSING,
                         "%s holds no predictions; a file of known answers goes after --answers", input->name);
}

enum status predictions_read_answers(struct importer *importer, struct input *input,
                                     struct predictions *predictions) {
    struct predictions_work work = {.predictions = predictions,
                                    .is_answers = true,
                                    .has_answers = true,
                                    .is_alone = true,
                                    .named = "the ballots"};
    enum status status = predictions_read(importer, input, &work, NULL, NULL);
    account_groups_print(&work.accounts, importer);
    input_free(input);
    return status;
}

/* Reads a file like that of its known cases: its pair, wherever that stands, or the first of two tables of several models. */
static enum status predictions_read_alike(struct importer *importer, const char *const *places, size_t count,
                                          size_t i, struct input *inputs, struct precedent *precedents,
                                          struct predictions_work *work) {
    size_t known = count == 2 && i == 1 && work->predictions->lineup.judges_count > 1 &&
                           !predictions_is_known_of(places[1], places[0])
                       ? 0
                       : i;
    for (size_t k = 0; k < count && i < count; k++)
        if (predictions_is_known_of(places[k], places[i])) known = k;
    if (known > i) {
        if (inputs[known].name[0] == '\0') TRY(input_load(importer, places[known], &inputs[known]));
        json_t *topic = json_pack("{s:O}", "hypotheses", work->predictions->hypotheses);
        upload_find_precedent(slice_of(inputs[known].text, inputs[known].bytes),
                              (struct upload_reading){.topic = topic,
                                                      .guide = &importer->guide,
                                                      .wants_scores = true,
                                                      .shares_guide = true,
                                                      .ret_precedent = &precedents[known]});
        json_decref(topic);
    }
    return predictions_read(importer, &inputs[i], work, known != i ? &precedents[known] : NULL, &precedents[i]);
}

/* `inputs` has the first file, and the answers after the last. */
static enum status predictions_read_all(struct importer *importer, const char *const *places, size_t count,
                                        struct input *inputs, struct precedent *precedents,
                                        struct predictions_work *work) {
    size_t loaded = 1;
    for (size_t bytes = inputs[0].bytes; loaded < count && bytes < PREDICTIONS_SURVEY_BYTES;
         bytes += inputs[loaded++].bytes)
        TRY(input_load(importer, places[loaded], &inputs[loaded]));
    importer->guide.keeps_digits = work->predictions->ignores_truth;
    work->has_new_classes = work->predictions->hypotheses == NULL;
    if (work->has_new_classes) work->predictions->hypotheses = layouts_find_classes(importer, inputs, count + 1);
    for (size_t i = 0; i < count + work->has_answers; i++) {
        work->is_answers = i == count;
        importer_progress(importer, "reading", i, count);
        if (i > 0 && inputs[i].name[0] == '\0') TRY(input_load_over(importer, places[i], &inputs[i - 1], &inputs[i]));
        if (i > 0) input_free(&inputs[i - 1]);
        if (i < count) layouts_meet(importer, &inputs[i]);
        TRY(predictions_read_alike(importer, places, count, i, inputs, precedents, work));
        if (work->seated.count > 1 && count > 1 && work->predictions->crowded == NULL)
            work->predictions->crowded = strdup(inputs[i].name);
    }
    return STATUS_OK;
}

/* After a refusal, the files that were not reached may show that it is another's fault. */
static void predictions_meet_rest(struct importer *importer, const char *const *places, size_t count,
                                  struct input *inputs) {
    struct importer aside = *importer;
    for (size_t i = 0; i < count; i++) {
        if (inputs[i].name[0] == '\0' && input_load(&aside, places[i], &inputs[i]) != STATUS_OK) return;
        layouts_meet(importer, &inputs[i]);
        input_free(&inputs[i]);
    }
}

enum status predictions_load(struct importer *importer, const char *const *places, size_t count, struct input *first,
                             const char *answers, struct predictions *predictions) {
    struct predictions_work work = {
        .predictions = predictions, .has_answers = answers != NULL, .is_alone = count == 1 && answers == NULL};
    struct input *inputs = calloc(count + 1, sizeof *inputs);
    struct precedent *precedents = calloc(count + 1, sizeof *precedents);
    CHECK(inputs != NULL && precedents != NULL && count >= 1 && count <= MEMBERS_MAX);
    const bool is_guessed = predictions->hypotheses == NULL;
    inputs[0] = *first;
    first->text = NULL;
    enum status status = answers != NULL ? checked_load_answers(importer, answers, &inputs[count]) : STATUS_OK;
    if (status == STATUS_OK) status = predictions_read_all(importer, places, count, inputs, precedents, &work);
    importer_progress(importer, NULL, 0, 0);
    account_groups_print(&work.accounts, importer);
    if (status != STATUS_OK && work.input != NULL && is_guessed)
        predictions_meet_rest(importer, places, count, inputs);
    status = layouts_conclude(importer, status);
    for (size_t i = 0; i <= count; i++) input_free(&inputs[i]);
    dictionary_free(&work.seated);
    free(work.seats);
    free(precedents);
    free(inputs);
    if (status != STATUS_OK || predictions->ignores_truth) return status;
    TRY(input_check_rules(importer, predictions->rules_met));
    return predictions_check_known(importer, predictions, answers);
}

enum status predictions_check_known(struct importer *importer, const struct predictions *predictions,
                                    const char *answers) {
    const struct lineup *lineup = &predictions->lineup;
    for (uint32_t j = 0; j < lineup->judges_count; j++)
        for (size_t at = 0; at < lineup->count; at++)
            if (lineup_is_known(lineup, &lineup->judges[j], at)) return STATUS_OK;
    return importer_fail(
        importer, STATUS_MISSING, "no case has a known answer; %s",
        answers == NULL ? "give some in a column \"truth\", or with --answers FILE"
                        : "the other files must have the cases of --answers too, with exactly the same subjects");
}

void predictions_free(struct predictions *predictions) {
    for (uint32_t j = 0; j < predictions->lineup.judges_count; j++) json_decref(predictions->names[j]);
    json_decref(predictions->hypotheses);
    free((void *)predictions->names);
    free(predictions->crowded);
    dictionary_free(&predictions->subjects);
    lineup_free(&predictions->lineup);
}
