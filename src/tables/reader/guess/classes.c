#include "reader/guess/classes.h"

#include <math.h>
#include <stdlib.h>

#include "base/check.h"
#include "reader/evidence/vote.h"
#include "reader/field/score.h"
#include "reader/guess/word_count.h"
#include "text/scan.h"

/* A column with more different words is taken for labels only if they repeat. */
enum { CLASSES_FEW = 6 };
/* In fewer rows, judges who vote 0 or 1 may have a single 1 in each by chance. */
enum { CLASSES_ONE_HOT_ROWS = 8 };

/* Of several spellings the first in the alphabet stays, whichever came first. One too many is kept, to be refused. */
static void classes_add_word(json_t *words, struct slice word) {
    if (word.bytes > 0 && memchr(word.data, '\0', word.bytes) != NULL) return;
    json_t *text = json_stringn((const char *)word.data, vote_whole(word).bytes);
    uint32_t at = vote_find_name(words, word);
    if (text == NULL) return;
    if (at == PLAIN_NO_VOTE && json_array_size(words) <= HYPOTHESES_MAX) MUST(json_array_append(words, text));
    if (at != PLAIN_NO_VOTE && strcmp(json_string_value(text), (const char *)vote_hypothesis(words, at).data) < 0)
        MUST(json_array_set(words, at, text));
    json_decref(text);
}

static void classes_move(json_t *words, json_t *more) {
    for (uint32_t i = 0; i < json_array_size(more); i++) classes_add_word(words, vote_hypothesis(more, i));
    json_decref(more);
}

static void classes_count_spelling(json_t *spellings, struct slice word, uint32_t times) {
    json_t *text = json_stringn((const char *)word.data, vote_whole(word).bytes);
    word_count_add(spellings, json_string_value(text), times);
    json_decref(text);
}

/* So that no stray cell, and no single member's headings, spell a class for all. */
static void classes_respell(json_t *words, json_t *spellings) {
    const char *word;
    json_t *times;
    json_object_foreach(spellings, word, times) {
        const uint32_t at = vote_find_name(words, slice_of_text(word));
        if (at == PLAIN_NO_VOTE) continue;
        const char *present = json_string_value(json_array_get(words, at));
        const json_int_t lead = json_integer_value(times) - (json_int_t)word_count(spellings, present);
        if (lead > 0 || (lead == 0 && strcmp(word, present) < 0))
            MUST(json_array_set_new(words, at, json_string(word)));
    }
}

/* Headings. */

enum classes_sign {
    CLASSES_MARKED_SHARES, /* without a feature such as "credit_score" */
    CLASSES_MARKED,
    CLASSES_SHARES,
    CLASSES_FRACTIONS, /* shares, without the features of 0 and 1 beside them */
    CLASSES_LOGARITHMS,
    CLASSES_PERCENTAGES,
    CLASSES_NUMBERS,
    CLASSES_SIGNS
};

static bool classes_show(const struct survey_column *column, struct heading heading, enum classes_sign sign) {
    if (heading.word.bytes == 0 || !survey_is_numeric(column) ||
        (column->role != COLUMN_REMARK && column->role != COLUMN_VOTE))
        return false;
    if (sign == CLASSES_MARKED_SHARES && column->large + column->negatives > 0) return false;
    if (sign <= CLASSES_MARKED) return heading.is_marked && (column->kind != HEADING_MODEL || column->fractions > 0);
    if (sign == CLASSES_NUMBERS && heading.is_marked) return true;
    if (sign == CLASSES_NUMBERS && column->kind == HEADING_FLAG) return column->fractions > 0;
    if (column->kind != HEADING_OTHER && !scan_is(column->name, "true real")) return false;
    if (sign == CLASSES_FRACTIONS) return column->fractions > 0 && column->large + column->negatives == 0;
    return sign == CLASSES_SHARES ? column->large + column->negatives == 0
                                  : sign != CLASSES_LOGARITHMS || column->positives == 0;
}

/* In most of the first rows, or in all. */
static bool classes_add_up(const double sums[SURVEY_FIRSTS], uint32_t rows, double total, bool wants_all) {
    uint32_t fitting = 0, count = rows < SURVEY_FIRSTS ? rows : SURVEY_FIRSTS;
    for (uint32_t r = 0; r < count; r++) fitting += fabs(sums[r] / total - 1) < 0.03;
    return wants_all ? fitting == count : 2 * fitting > count;
}

/* The classes of the columns that show the sign, if together they look like a model's scores; else NULL. */
static json_t *classes_by_sign(const struct survey *survey, const struct guide *guide, enum classes_sign sign,
                               bool is_sure) {
    json_t *words = json_array();
    double sums[SURVEY_FIRSTS] = {0};
    bool are_shares = true;
    uint32_t fractions = 0, columns = 0, negatives = 0;
    bool is_told = guide != NULL && guide->scale != SCALE_UNKNOWN;
    for (uint32_t i = 0; i < survey->count; i++) {
        const struct survey_column *column = &survey->columns[i];
        struct heading heading = heading_of_class(column->name);
        if (!classes_show(column, heading, sign) ||
            (column->role != COLUMN_VOTE && survey_has_role(survey, COLUMN_VOTE)))
            continue;
        classes_add_word(words, guide_map(guide, (struct column){0}, heading.word));
        for (uint32_t r = 0; r < SURVEY_FIRSTS; r++) sums[r] += column->firsts[r];
        are_shares &= survey_has_shares(column);
        fractions += column->fractions;
        negatives += column->negatives + (heading.scale != SCALE_UNKNOWN);
        columns++;
    }
    size_t count = json_array_size(words);
    double judges = count > 0 ? (double)columns / (double)count : 1;
    bool is_whole = classes_add_up(sums, survey->rows, judges, fractions == 0),
         is_percent = classes_add_up(sums, survey->rows, 100 * judges, false);
    bool is_exact = survey->rows >= CLASSES_ONE_HOT_ROWS && classes_add_up(sums, survey->rows, judges, true);
    const bool fits[CLASSES_SIGNS] = {
        [CLASSES_MARKED_SHARES] = is_exact,
        [CLASSES_MARKED] = is_whole || is_percent || negatives > 0 || is_told,
        [CLASSES_SHARES] = is_whole && (fractions > 0 || survey->rows >= CLASSES_ONE_HOT_ROWS),
        [CLASSES_FRACTIONS] = is_exact,
        [CLASSES_LOGARITHMS] = fractions > 0,
        [CLASSES_PERCENTAGES] = is_percent,
        [CLASSES_NUMBERS] = is_told || (fractions > 0 && (is_sure || survey_has_ids(survey)))};
    if ((count >= 2 || (sign == CLASSES_NUMBERS && count == 1 && are_shares)) && fits[sign] &&
        (is_sure || is_told || sign <= CLASSES_MARKED || !survey_has_times(survey)))
        return words;
    json_decref(words);
    return NULL;
}

/* Labels. */

/* A fraction is a probability. */
static void classes_gather(const struct survey_column *column, json_t *words) {
    for (const struct dictionary_entry *entry = NULL; (entry = dictionary_next(&column->words, entry)) != NULL;) {
        struct slice word = vote_whole(dictionary_text(entry));
        double number;
        if (!score_read(word, true, &number) || scan_only(word, SCAN_DIGITS "-")) classes_add_word(words, word);
    }
}

static bool classes_may_be_in(const struct survey_column *column) {
    return column->role == COLUMN_REMARK && column->filled > 0 &&
           (column->kind != HEADING_MODEL || column->fractions == 0) &&
           (column->kind <= HEADING_TRUTH || (column->kind <= HEADING_FLAG && column->scores == 0) ||
            (column->kind == HEADING_SCORE && column->fractions + column->large == 0));
}

static bool classes_fill(const struct survey_column *column, const json_t *hypotheses) {
    return hypotheses != NULL && classes_may_be_in(column) &&
           survey_spelling_of(column, hypotheses) != SPELLED_OTHERWISE;
}

/* Of the vocabularies of unnamed columns, the smallest of those that most of them share; NULL if there is none. */
static const struct survey_column *classes_find_shared(const struct survey *survey, bool is_sure) {
    const struct survey_column *best = NULL;
    uint32_t most = 0;
    bool may_be_readings = !is_sure && survey_has_times(survey) && !survey_has_ids(survey);
    for (const struct survey_column *column = survey->columns; column < survey->columns + survey->count; column++) {
        if (!classes_may_be_in(column) || column->fractions > 0 || column->words.count > HYPOTHESES_MAX ||
            (column->words.count > CLASSES_FEW && 2 * column->words.count > column->filled) ||
            (may_be_readings && (column->large > 0 || column->words.count > CLASSES_FEW)))
            continue;
        json_t *words = json_array();
        classes_gather(column, words);
        json_t *hypotheses = vote_hypotheses_of(words);
        uint32_t judges = 0;
        for (uint32_t i = 0; i < survey->count; i++)
            judges += classes_fill(&survey->columns[i], hypotheses) &&
                      (survey->columns[i].scores > 0) == (column->scores > 0);
        bool is_enough =
            judges > 1 ||
            (survey->count == 1 && (is_sure || (column->scores == column->filled && column->large == 0))) ||
            (survey->count == 2 && (is_sure || survey_has_ids(survey))) || vote_can_fail(hypotheses) ||
            (survey_has_role(survey, COLUMN_SOURCE) && (is_sure || column->large > 0 || column->scores == 0));
        if (is_enough &&
            (judges > most || (judges == most && best != NULL && column->words.count < best->words.count))) {
            best = column;
            most = judges;
        }
        json_decref(hypotheses);
        json_decref(words);
    }
    return best;
}

/* Judges' words go before a "class" or an "answer", which may be what they judge. Only grades go before a prediction. */
static bool classes_judge_others(const struct survey *survey, const struct survey_column *shared) {
    json_t *words = json_array();
    classes_gather(shared, words);
    json_t *hypotheses = vote_hypotheses_of(words);
    bool are_grades = vote_can_fail(hypotheses), has_votes = survey->count <= 2;
    json_decref(hypotheses);
    json_decref(words);
    for (const struct survey_column *column = survey->columns; column < survey->columns + survey->count; column++)
        has_votes |= column->kind == HEADING_PREDICTION || column->kind == HEADING_MODEL ||
                     scan_is(column->name, "label choice");
    return shared->kind == HEADING_OTHER && shared->scores == 0 && (are_grades || !has_votes);
}

/* Beside a lone number that is never below one half, the labels may be under any heading. */
static void classes_gather_outcomes(const struct survey *survey, json_t *words) {
    for (const struct survey_column *column = survey->columns; column < survey->columns + survey->count; column++)
        if (column->partner != NULL && survey_may_be_confidence(column->partner) && survey_may_be_outcome(column) &&
            (column->role == COLUMN_REMARK || column->role == COLUMN_STATUS) && column->scores == 0 &&
            column->words.count > 1 && column->words.count <= CLASSES_FEW && json_array_size(words) == 0)
            classes_gather(column, words);
}

/* Begins with the columns whose names say most. */
static void classes_gather_named(struct classes *classes, const struct survey *survey, bool is_sure, json_t *words) {
    const struct survey_column *end = survey->columns + survey->count;
    for (const struct survey_column *column = survey->columns; column < end; column++) {
        bool is_truth = column->role == COLUMN_TRUTH;
        if (is_truth || column->role == COLUMN_VOTE) classes_gather(column, words);
        classes->is_open |= column->role == COLUMN_PROBABILITY || column->role == COLUMN_LLR ||
                            column->role == COLUMN_LOGLIK || column->role == COLUMN_VOTE;
        /* These count for the first hypothesis, which would be 0. */
        classes->keeps_digits &= column->role != COLUMN_LLR && column->role != COLUMN_LOGLIK;
        classes->is_signed |= (is_truth || column->kind == HEADING_TRUTH) && column->negatives > 0;
    }
    if (survey_has_role(survey, COLUMN_VOTE)) return;
    const struct survey_column *shared = json_array_size(words) < 2 ? classes_find_shared(survey, is_sure) : NULL;
    bool is_judged = shared != NULL && classes_judge_others(survey, shared);
    bool has_named = false;
    for (enum heading_kind kind = HEADING_PREDICTION; kind <= HEADING_TRUTH && !is_judged && !has_named; kind++) {
        for (const struct survey_column *column = survey->columns; column < end; column++) {
            if (!classes_may_be_in(column) || column->kind != kind || !(is_sure || survey_has_ids(survey)) ||
                (kind >= HEADING_LABEL && survey_has_role(survey, COLUMN_TRUTH) &&
                 !scan_is(column->name, "label choice")))
                continue;
            if (!survey_has_shares(column)) classes_gather(column, words);
            classes->has_shares |= survey_has_shares(column);
            classes->is_open |= survey_has_shares(column) && kind == HEADING_LABEL;
            has_named |= !survey_has_shares(column);
        }
    }
    if (shared != NULL && !has_named) classes_gather(shared, words);
    if (is_sure) classes_gather_outcomes(survey, words);
    for (const struct survey_column *column = survey->columns; column < end && (is_sure || survey_has_ids(survey));
         column++)
        classes->has_shares |= column->kind == HEADING_SCORE && survey_has_shares(column);
}

/* Beside a model's prediction and its score, other numbers are its features, and their codes are no classes. */
static bool classes_is_feature(const struct survey *survey, const struct survey_column *column) {
    for (uint32_t i = 0; i < survey->count && column->kind == HEADING_OTHER && column->scores == column->filled; i++)
        if (survey->columns[i].kind == HEADING_PREDICTION && survey->columns[i].partner != NULL) return true;
    return false;
}

/* A judge may use a class that the others don't. But beside a usual pair, such as pass and fail, a third word is a mistake. */
void classes_add_labels(struct classes *classes, const struct survey *survey, bool is_sure) {
    json_t *words = json_array();
    classes_gather_named(classes, survey, is_sure, words);
    json_t *first = json_copy(words), *pair = vote_hypotheses_of(words);
    for (uint32_t i = 0; i < survey->count && !survey_has_role(survey, COLUMN_VOTE) && !vote_can_fail(pair); i++)
        if (survey->columns[i].kind != HEADING_FLAG && survey->columns[i].words.count <= HYPOTHESES_MAX &&
            survey_shares_words(&survey->columns[i], first) && classes_may_be_in(&survey->columns[i]) &&
            !classes_is_feature(survey, &survey->columns[i]))
            classes_gather(&survey->columns[i], words);
    json_decref(first);
    json_decref(pair);
    for (uint32_t i = 0; i < survey->count && classes->spellings != NULL; i++) {
        const struct survey_column *column = &survey->columns[i];
        if ((column->role != COLUMN_VOTE && !classes_may_be_in(column)) || !survey_shares_words(column, words))
            continue;
        for (const struct dictionary_entry *entry = NULL; (entry = dictionary_next(&column->words, entry)) != NULL;)
            classes_count_spelling(classes->spellings, dictionary_text(entry), entry->value);
    }
    classes_move(classes->labelled, words);
}

/* Numbers beside labels of quite other classes are something else, such as each judge's confidence, or a place. */
static bool classes_agree(const json_t *headed, const struct survey *survey, bool is_sure) {
    struct classes own = {.labelled = json_array()};
    bool has_words = false, has_same = false;
    classes_add_labels(&own, survey, is_sure);
    for (uint32_t i = 0; i < json_array_size(own.labelled); i++) {
        has_words |= !scan_only(vote_hypothesis(own.labelled, i), SCAN_DIGITS);
        has_same |= vote_find(headed, vote_hypothesis(own.labelled, i), PLAIN_NO_VOTE) != PLAIN_NO_VOTE;
    }
    json_decref(own.labelled);
    return has_same || !has_words;
}

/* Columns that are called log-likelihoods, or else all unnamed ones of numbers. */
static void classes_add_logliks(struct classes *classes, const struct survey *survey, const struct guide *guide) {
    for (int pass = 0; pass < 2 && json_array_size(classes->headed) == 0; pass++) {
        classes->are_unmarked = pass > 0;
        for (const struct survey_column *column = survey->columns; column < survey->columns + survey->count;
             column++) {
            const struct heading heading = heading_of_class(column->name);
            const bool is_unnamed = column->scores > 0 && (heading.is_marked || column->kind == HEADING_OTHER);
            if (column->role == COLUMN_REMARK && heading.word.bytes > 0 &&
                (pass == 0 ? heading.scale != SCALE_UNKNOWN : is_unnamed))
                classes_add_word(classes->headed, guide_map(guide, (struct column){0}, heading.word));
        }
    }
}

bool classes_add_headings(struct classes *classes, const struct survey *survey, const struct guide *guide,
                          bool is_sure) {
    if (classes->wants_logliks) {
        classes_add_logliks(classes, survey, guide);
        return true;
    }
    for (enum classes_sign sign = 0; sign < CLASSES_SIGNS && survey->form == NULL; sign++) {
        json_t *words = classes_by_sign(survey, guide, sign, is_sure);
        if (words == NULL) continue;
        bool are_scores = json_array_size(words) > 1 &&
                          (sign != CLASSES_NUMBERS || (guide != NULL && guide->scale != SCALE_UNKNOWN)) &&
                          classes_agree(words, survey, is_sure);
        const uint32_t count = (uint32_t)json_array_size(words);
        for (uint32_t h = 0; h < count && are_scores && classes->spellings != NULL; h++)
            classes_count_spelling(classes->spellings, vote_hypothesis(words, h), 1 + survey->rows / count);
        classes_move(are_scores ? classes->headed : classes->numbered, words);
        return are_scores;
    }
    return false;
}

/* Files may name only one class: by a column of probabilities, or since all labels agree. */
static json_t *classes_pair_of(const json_t *words) {
    struct slice word = vote_hypothesis(words, 0);
    json_t *pair = scan_is(word, "0 1") ? json_pack("[ss]", "0", "1") : vote_hypotheses_of(words);
    return pair != NULL ? pair : json_pack("[ss+]", word.data, "not ", word.data);
}

static bool classes_are_digits(const struct classes *classes) {
    for (uint32_t i = 0; i < json_array_size(classes->labelled); i++)
        if (!scan_is(vote_hypothesis(classes->labelled, i), "0 1")) return false;
    return json_array_size(classes->labelled) > 0 || classes->is_open ||
           (classes->has_shares && json_array_size(classes->numbered) == 0);
}

/* Snorkel abstains with -1, and others with the 0 between 1 and -1. Unless the truth tells, reading refuses the -1. */
json_t *classes_settle(struct classes *classes) {
    json_t *words = classes->labelled;
    classes_respell(words, classes->spellings);
    classes_respell(classes->headed, classes->spellings);
    uint32_t minus = vote_find_name(words, slice_of_text("-1")), zero = vote_find_name(words, slice_of_text("0"));
    if (minus != PLAIN_NO_VOTE && zero != PLAIN_NO_VOTE)
        MUST(json_array_remove(words, classes->is_signed ? zero : minus));
    if (classes->keeps_digits && json_array_size(classes->headed) == 0 && classes_are_digits(classes))
        classes_move(classes->headed, json_pack("[ss]", "0", "1"));
    if (classes->is_open && json_array_size(words) == 0) classes_add_word(words, slice_of_text("pass"));
    json_t *hypotheses =
        json_array_size(classes->headed) > 0 ? vote_sorted(classes->headed) : vote_hypotheses_of(words);
    if (hypotheses == NULL)
        hypotheses = json_array_size(classes->numbered) == 1 ? classes_pair_of(classes->numbered)
                                                             : vote_sorted(classes->numbered);
    if (hypotheses == NULL && json_array_size(words) == 1) hypotheses = classes_pair_of(words);
    if (hypotheses == NULL && classes->has_shares) hypotheses = json_pack("[ss]", "yes", "no");
    json_decref(classes->spellings);
    json_decref(classes->numbered);
    json_decref(classes->headed);
    json_decref(words);
    return hypotheses;
}
