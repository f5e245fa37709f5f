#include "jury/minutes.h"

#include <inttypes.h>

#include "base/num.h"
#include "jury/checked.h"
#include "jury/known.h"
#include "reader/evidence/vote.h"
#include "text/array.h"

void minutes_free(struct minutes *minutes) {
    free(minutes->review.cases);
    free(minutes->numbers);
    json_decref(minutes->jury);
    json_decref(minutes->guilty);
}

enum status minutes_place_class(struct minutes *minutes, struct slice name, uint64_t line, int8_t *ret_class,
                                struct blame *ret_blame) {
    json_t *hypotheses = minutes->predictions->hypotheses;
    uint32_t h = 0;
    while (h < json_array_size(hypotheses) && !slice_equal(vote_hypothesis(hypotheses, h), name)) h++;
    if (h >= HYPOTHESES_MAX)
        return blame_line(ret_blame, line, STATUS_TOO_MANY, "a jury has at most %d classes", HYPOTHESES_MAX);
    if (h == json_array_size(hypotheses))
        MUST(json_array_append_new(hypotheses, json_stringn((const char *)name.data, name.bytes)));
    *ret_class = (int8_t)h;
    return STATUS_OK;
}

/* Takes a second copy of a case into the first, if they agree. */
static bool minutes_merge(struct review_case *kept, const struct review_case *other) {
    if (kept->number != other->number || kept->check != other->check || kept->at != other->at ||
        kept->outcome != other->outcome || kept->one_in != other->one_in || kept->heads != other->heads)
        return false;
    kept->has_ballots |= other->has_ballots;
    kept->has_jurors |= other->has_jurors;
    return true;
}

enum status minutes_add_case(struct minutes *minutes, struct slice subject, uint64_t line, struct review_case *one,
                             struct blame *ret_blame) {
    struct review *review = &minutes->review;
    if (minutes->subjects > 0 && review->is_recorded != (one->number > 0))
        return blame_line(
            ret_blame, line, STATUS_CONFLICT,
            "only some of these files have the jury's verdicts; give the others separately, or export them again");
    review->is_recorded = one->number > 0;
    TRY(predictions_place_case(minutes->predictions, subject, line, &one->at, ret_blame));
    if (one->at == minutes->subjects) {
        minutes->numbers = array_extended(minutes->numbers, minutes->subjects, sizeof *minutes->numbers);
        minutes->numbers[minutes->subjects++] = 0;
    }
    if (one->has_ballots && minutes->numbers[one->at] == 0) minutes->numbers[one->at] = one->number;
    if (minutes->numbers[one->at] != one->number) one->has_ballots = one->has_jurors = false;
    if (!review->is_recorded || (review->count > 0 && minutes_merge(&review->cases[review->count - 1], one)))
        return STATUS_OK;
    review->cases = array_extended(review->cases, review->count, sizeof *review->cases);
    review->cases[review->count++] = *one;
    return STATUS_OK;
}

enum status minutes_add_ballot(struct minutes *minutes, const struct review_case *one, struct slice member,
                               struct conformal_ballot ballot, uint64_t line, struct blame *ret_blame) {
    struct predictions *predictions = minutes->predictions;
    uint32_t j = 0;
    if (!one->has_ballots) return STATUS_OK;
    while (j < predictions->lineup.judges_count &&
           !slice_equal(slice_of_text(json_string_value(predictions->names[j])), member))
        j++;
    if (j == predictions->lineup.judges_count) TRY(predictions_add_judge(predictions, member, line, ret_blame));
    struct lineup_judge *judge = &predictions->lineup.judges[j];
    struct review_tenure *tenure = &minutes->review.tenures[j];
    if (judge->answers[one->at] != LINEUP_MISSING &&
        (judge->answers[one->at] != ballot.answer || judge->odds[one->at] != ballot.odds))
        return blame_line(ret_blame, line, STATUS_CONFLICT,
                          "this member has a different ballot on the same case; give the ballots of one jury");
    judge->answers[one->at] = (int8_t)ballot.answer;
    judge->odds[one->at] = ballot.odds;
    judge->gaps[one->at] = ballot.odds; /* only their order counts */
    if (tenure->first == 0 || one->number < tenure->first) tenure->first = one->number;
    tenure->last = num_max_u64(tenure->last, one->number);
    return STATUS_OK;
}

void minutes_add_count(struct minutes *minutes, uint64_t sealed, uint64_t begun) {
    minutes->counted_until = num_max_u64(minutes->counted_until, sealed);
    minutes->review.begun = num_max_u64(minutes->review.begun, begun);
}

/* Closing. */

static int minutes_earlier_first(const void *a, const void *b) {
    const struct review_case *left = a, *right = b;
    return (left->number > right->number) - (left->number < right->number);
}

static void minutes_warn(const struct minutes *minutes, json_t *warnings) {
    const struct review *review = &minutes->review;
    const uint64_t first = review->cases[0].number,
                   lacking = review->cases[review->count - 1].number - first + 1 - review->count;
    size_t whole = 0;
    while (whole < review->count && review->cases[whole].number == first + whole) whole++;
    if (lacking > 0)
        known_warn(warnings,
                   "sealed cases that are left out between these files: %" PRIu64
                   ". The first gap is after position %" PRIu64,
                   lacking, first + whole - 1);
    if (review->count > minutes->subjects)
        known_warn(
            warnings,
            "cases with the subject of another: %zu. Each verdict is held against the same answer, and only one case's ballots count",
            review->count - minutes->subjects);
    if (review->sealed_later > 0)
        known_warn(warnings,
                   "cases that were sealed after the last table: %" PRIu64
                   ". Wrong verdicts may have been cut off, so add a table with --after %" PRIu64,
                   review->sealed_later, review->cases[review->count - 1].number);
    if (minutes->missing > 0)
        known_warn(warnings,
                   "cases that have begun and have no row: %" PRIu64
                   ". Liars can hold back the ones that the jury would get right",
                   minutes->missing);
    if (minutes->unsettled > 0)
        known_warn(
            warnings,
            "cases that may lack ballots which came after an early verdict: %" PRIu64
            ". That misjudges the last member to vote. From rules 11 on, a table has them if it is saved after the jury's window",
            minutes->unsettled);
    if (review->lacks_count)
        known_warn(
            warnings,
            "the last table does not say how many cases have no row, or follow it. That count may have been taken off, so save the table again");
    else if (minutes->jury != NULL && !review->is_counted)
        known_warn(warnings,
                   "the last table does not say how many cases have no row; check that yours are all there");
}

enum status minutes_close(struct minutes *minutes, json_t *warnings, struct blame *ret_blame) {
    struct review *review = &minutes->review;
    minutes->predictions->lineup.classes = (uint32_t)json_array_size(minutes->predictions->hypotheses);
    if (review->count == 0) return STATUS_OK;
    array_sort(review->cases, review->count, sizeof *review->cases, minutes_earlier_first);
    struct review_case *last = review->cases;
    for (const struct review_case *one = last + 1; one < review->cases + review->count; one++) {
        if (minutes_merge(last, one)) continue;
        if (one->number == last->number ||
            (one->number == last->number + 1 && one->check_before != 0 && one->check_before != last->check))
            return blame_line(ret_blame, 0, STATUS_CONFLICT,
                              "there are two different cases at position %" PRIu64 "; give the files of one jury",
                              last->number);
        *++last = *one;
    }
    review->count = (size_t)(last - review->cases) + 1;
    review->is_counted = minutes->counted_until >= last->number;
    review->lacks_count = minutes->is_countable && !review->is_counted;
    review->sealed_later = review->is_counted ? minutes->counted_until - last->number : 0;
    review->begun = num_max_u64(review->begun, last->number);
    minutes_warn(minutes, warnings);
    return STATUS_OK;
}

/* Files. */

/* A class for which nobody voted is where a jury errs most. But answers that share no class with the votes are in other words,
 * and reading them says how to map those. */
static void minutes_add_classes(const struct guide *guide, struct slice answers, json_t *hypotheses) {
    json_t *found = upload_find_classes(&answers, 1, guide), *further = json_array();
    for (uint32_t h = 0; h < json_array_size(found); h++)
        if (vote_find_name(hypotheses, vote_hypothesis(found, h)) == PLAIN_NO_VOTE)
            MUST(json_array_append(further, json_array_get(found, h)));
    if (json_array_size(further) < json_array_size(found)) MUST(json_array_extend(hypotheses, further));
    json_decref(found);
    json_decref(further);
}

static void minutes_mark_blanks(struct minutes *minutes, const bool *is_named, json_t *warnings) {
    size_t blanks = 0;
    for (size_t i = 0; i < minutes->review.count; i++) {
        struct review_case *one = &minutes->review.cases[i];
        one->is_blank = is_named[one->at] && minutes->predictions->lineup.truths[one->at] < 0;
        blanks += one->is_blank;
    }
    if (blanks > 0)
        known_warn(
            warnings,
            "cases whose answer is blank: %zu. Their verdicts may be wrong; fill them in, or delete their rows if they were never in your sample",
            blanks);
}

/* They are read apart from the cases, so that a blank answer can be told from none. */
static enum status minutes_take_answers(struct importer *importer, struct input *input, struct minutes *minutes,
                                        json_t *warnings) {
    struct predictions *cases = minutes->predictions, answers = {.hypotheses = json_incref(cases->hypotheses)};
    const struct dictionary_entry *entry = NULL;
    struct blame blame = {0};
    enum status status = predictions_read_answers(importer, input, &answers);
    bool *is_named = calloc(cases->lineup.count + answers.lineup.count + 1, sizeof *is_named);
    CHECK(is_named != NULL);
    cases->lineup.classes = answers.lineup.classes;
    while (status == STATUS_OK && (entry = dictionary_next(&answers.subjects, entry)) != NULL) {
        size_t at = 0;
        status = predictions_place_case(cases, dictionary_text(entry), 0, &at, &blame);
        if (status != STATUS_OK) {
            status = input_refuse(importer, input->name, status, &blame, "");
            break;
        }
        cases->lineup.truths[at] = answers.lineup.truths[entry->value - 1];
        is_named[at] = true;
    }
    if (status == STATUS_OK) minutes_mark_blanks(minutes, is_named, warnings);
    free(is_named);
    predictions_free(&answers);
    return status;
}

enum status minutes_load(struct importer *importer, const struct minutes_files *files, minutes_reader *read,
                         void *context, struct minutes *minutes) {
    struct predictions *predictions = minutes->predictions;
    struct input *input = files->first;
    struct blame blame = {0};
    const bool has_classes = predictions->hypotheses != NULL;
    if (!has_classes) predictions->hypotheses = json_array();
    for (size_t i = 0; i < files->count; i++) {
        if (i > 0) TRY(input_load(importer, files->places[i], input));
        enum status status = read(context, input->text, input->bytes, minutes, &blame);
        input_free(input);
        if (status != STATUS_OK) return input_refuse(importer, input->name, status, &blame, "");
    }
    if (minutes_close(minutes, files->warnings, &blame) != STATUS_OK)
        return importer_fail(importer, STATUS_CONFLICT, "%s", blame.text);
    if (minutes->jury != NULL && minutes->subjects == 0)
        return importer_fail(importer, STATUS_MISSING,
                             "there are no cases here; save a table with an earlier --after");
    if (files->answers == NULL) return STATUS_OK;
    const uint32_t classes = predictions->lineup.classes;
    TRY(checked_load_answers(importer, files->answers, input));
    if (!has_classes)
        minutes_add_classes(&importer->guide, slice_of(input->text, input->bytes), predictions->hypotheses);
    TRY(minutes_take_answers(importer, input, minutes, files->warnings));
    for (uint32_t h = classes; minutes->jury != NULL && h < predictions->lineup.classes; h++)
        if (memchr(predictions->lineup.truths, (int)h, minutes->subjects) != NULL)
            known_warn(
                files->warnings,
                "the answer \"%s\" is not a class of this jury, so every verdict and ballot there counts as wrong. If it is misspelt, correct it",
                json_string_value(json_array_get(predictions->hypotheses, h)));
    for (size_t at = 0; at < minutes->subjects; at++)
        if (predictions->lineup.truths[at] >= 0) return STATUS_OK;
    return predictions_check_known(importer, predictions, files->answers);
}
