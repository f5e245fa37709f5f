#include "reader/guess/layout.h"

#include <math.h>

#include "reader/evidence/vote.h"
#include "reader/guess/survey.h"
#include "reader/layout/layouts.h"
#include "text/scan.h"
#include "text/words.h"

enum status layout_refuse(const struct evidence_row *row, uint32_t column, const char *why, enum column_role role,
                          struct blame *ret_blame) {
    struct cell cell = {.column = row->record->columns[column]};
    struct names name = {""};
    label_list_doubt(&row->memory->labels, cell.column);
    (void)names_add(&name, cell.column.name);
    (void)blame_line(ret_blame, row->record->line, STATUS_CONFLICT, "the column \"%s\" %s ", name.text, why);
    advice_column(ret_blame, role, cell.column);
    return role == COLUMN_IGNORE ? STATUS_CONFLICT : advice_remedy(ret_blame, &cell, STATUS_CONFLICT, NULL);
}

/* The subject. */

enum subject_claim { SUBJECT_NONE, SUBJECT_INDEX, SUBJECT_DISTINCT, SUBJECT_REPEATED_ID, SUBJECT_NAME, SUBJECT_ID };

/* An index is only the row's number, so anything that tells the rows apart goes before it. */
static enum subject_claim layout_claim_of(const struct evidence_row *row, uint32_t i) {
    const struct survey_column *column = row->surveyed[i];
    bool is_distinct = column->counted == column->words.count;
    if (!layout_is_open(row, i) || column->filled == 0 ||
        (!is_distinct && column->words.count == 1 && !row->has[COLUMN_SOURCE]))
        return SUBJECT_NONE;
    if (row->has[COLUMN_SOURCE])
        return column->kind == HEADING_ID ? SUBJECT_ID : column->kind == HEADING_NAME ? SUBJECT_NAME : SUBJECT_NONE;
    switch (column->kind) {
    case HEADING_ID: return is_distinct ? SUBJECT_ID : SUBJECT_REPEATED_ID;
    case HEADING_NAME: return is_distinct ? SUBJECT_NAME : SUBJECT_DISTINCT;
    case HEADING_INDEX: return column->scores < column->filled ? SUBJECT_NAME : SUBJECT_INDEX;
    case HEADING_OTHER:
        return column->fractions == 0 && 10 * column->words.count > (i == 0 ? 5 : 9) * (size_t)column->counted &&
                       !words_occur(column->name,
                                    "reason*|comment*|note*|remark*|explanation|rationale|ms|seconds|latency|tokens")
                   ? SUBJECT_DISTINCT
                   : SUBJECT_NONE;
    default: return SUBJECT_NONE;
    }
}

static enum status layout_find_subject(struct evidence_row *row, const struct upload_reading *reading,
                                       struct blame *ret_blame) {
    enum subject_claim best = SUBJECT_NONE;
    uint32_t found = 0, rivals = 0;
    if (reading->is_tracked) TRY(layout_check_times(row, reading, ret_blame));
    if (row->has[COLUMN_SUBJECT] || row->has[COLUMN_OBSERVATION] || reading->subject != NULL ||
        (reading->topic == NULL && row->has[COLUMN_TIME]))
        return STATUS_OK;
    for (uint32_t i = 0; i < row->record->count; i++) {
        /* An array in JSON, such as the places of the evidence, names no case. */
        const bool is_array = row->record->columns[i].number == 0 && row->surveyed[i]->lists > 0 &&
                              guide_release(reading->guide) == RELEASE_LATEST;
        enum subject_claim claim = is_array ? SUBJECT_NONE : layout_claim_of(row, i);
        rivals = claim > best ? 0 : rivals + (claim == best);
        if (claim <= best) continue;
        best = claim;
        found = i;
    }
    bool is_sure = rivals == 0 && best != SUBJECT_DISTINCT;
    if (best == SUBJECT_NONE || (!is_sure && (reading->is_alone || reading->topic == NULL))) return STATUS_OK;
    /* Where the members' rows go by their places beside this very column, so do the answers'. */
    const struct dictionary_entry *first = reading->checked != NULL ? dictionary_next(reading->checked, NULL) : NULL;
    struct slice place = first != NULL ? dictionary_text(first) : slice_of_text("");
    if (!is_sure && scan_prefix(&place, "row ") &&
        scan_is(layouts_role_in_votes(reading->layouts, row->record->columns[found].name), "remark"))
        return STATUS_OK;
    if (!is_sure && (rivals > 0 || found > 0))
        return layout_refuse(row, found, "may name the subjects; if it does, add", COLUMN_SUBJECT, ret_blame);
    layout_assign(row, found, COLUMN_SUBJECT);
    return STATUS_OK;
}

/* The whole. */

/* Most numbers decide, so that the refusal of an odd one names its own line. A lone column of 98 or -2 could be anything. */
static enum score_scale layout_scale_of(const struct evidence_row *row) {
    uint64_t negatives = 0, positives = 0, large = 0, rows = 0;
    double sum = 0;
    bool has_scores = row->layout.shape != LAYOUT_LABELS;
    for (uint32_t i = 0; i < row->record->count; i++) {
        const struct survey_column *column = row->surveyed[i];
        enum column_role role = row->roles[i];
        if (has_scores ? role != COLUMN_LOGLIK : role != COLUMN_PROBABILITY && role != COLUMN_CONFIDENCE) continue;
        enum score_scale named = heading_of_class(column->name).scale;
        if (named != SCALE_UNKNOWN) return named;
        if (scan_has(column->column.name, "%")) return SCALE_PERCENTAGES;
        negatives += column->negatives;
        positives += column->positives;
        large += column->large;
        sum += column->sum;
        rows += !has_scores || row->layout.leaders[i] == i ? column->filled : 0;
    }
    if (!has_scores)
        return row->has[COLUMN_VOTE] && large > 0 && sum > 10 * (double)rows ? SCALE_PERCENTAGES : SCALE_UNKNOWN;
    if (row->layout.shape == LAYOUT_ONE_OF_TWO) return SCALE_UNKNOWN;
    if (negatives > positives) return SCALE_LOGARITHMS;
    return 2 * large > rows && sum > 50 * (double)rows ? SCALE_PERCENTAGES : SCALE_UNKNOWN;
}

/* Whether the scores are shares of that whole. A lone column has no sum to show it, so it takes enough rows in the range. */
static bool layout_has_shares_of(const struct evidence_row *row, double whole) {
    double sum = 0, rows = 0;
    for (uint32_t i = 0; i < row->record->count && row->layout.shape != LAYOUT_LABELS; i++) {
        const struct survey_column *column = row->surveyed[i];
        if (row->roles[i] != COLUMN_LOGLIK) continue;
        if (column->negatives > 0 || (column->large > 0 && whole <= 1)) return false;
        sum += column->sum;
        rows += row->layout.leaders[i] == i ? column->filled : 0;
    }
    if (row->layout.shape != LAYOUT_ONE_OF_TWO) return fabs(sum - whole * rows) < 0.005 * whole * rows;
    return rows >= SURVEY_TELLING_ROWS && (whole <= 1 || sum > whole / 10 * rows);
}

/* One --scores serves all files of a calibrated jury. Taken for logits, the probabilities in one would rank below the logits in
 * another, and every new case would seem surer than every known mistake. */
bool layout_has_probabilities(const struct evidence_row *row) { return layout_has_shares_of(row, 1); }

bool layout_has_percentages(const struct evidence_row *row) { return layout_has_shares_of(row, 100); }

/* Probabilities show a class that was left out by their sum. Logarithms and a lone column don't. */
static enum status layout_check_rest(const struct evidence_row *row, const struct guide *guide,
                                     struct blame *ret_blame) {
    const struct vote_layout *layout = &row->layout;
    if (layout->shape == LAYOUT_LABELS || layout->shape == LAYOUT_LIST || guide_assigns(guide, COLUMN_VOTE))
        return STATUS_OK;
    for (uint32_t i = 0; i < row->record->count; i++) {
        const struct survey_column *column = row->surveyed[i];
        struct heading heading = heading_of_class(column->name);
        if (!layout_is_open(row, i) || !survey_is_numeric(column) || column->kind >= HEADING_FLAG ||
            (layout->is_aside[i] && column->fractions == 0) || heading.word.bytes == 0)
            continue;
        if (layout->shape == LAYOUT_COLUMNS && layout->scale <= SCALE_PROBABILITIES && column->large > 0) continue;
        bool is_alike = layout->scale >= SCALE_LOGARITHMS
                            ? column->negatives > 0 || (layout->is_shifted && column->fractions > 0)
                            : layout->shape == LAYOUT_ONE_OF_TWO && survey_has_shares(column);
        if (heading.is_marked == layout->is_marked && (heading.is_marked || is_alike))
            return layout_refuse(
                row, i, "seems to be for a class that is none of the hypotheses; if it is something else, add",
                COLUMN_IGNORE, ret_blame);
    }
    return STATUS_OK;
}

/* Whether a heading speaks against the class that 1 usually means: "not_spam" and "ham_flag" against spam, and "has_error" against
 * pass. "is_correct" is about a prediction, and says nothing of spam. */
static bool layout_speaks_against(const json_t *hypotheses, struct slice name, uint32_t usual) {
    if (usual == PLAIN_NO_VOTE || vote_find_class(hypotheses, NULL, name) == usual) return false;
    uint32_t named = vote_named_in(hypotheses, name);
    if (named != PLAIN_NO_VOTE) return named != usual;
    if (words_occur(name, "not|non|no") || heading_kind_of(name) != HEADING_FLAG ||
        meaning_truth(vote_hypothesis(hypotheses, usual)) >= 0)
        return false;
    return words_occur(name, "wrong|misclassified") ||
           words_occur(name,
                       vote_can_fail(hypotheses) ? "error*|bug*|invalid|unsafe|toxic|flagged" : "correct|incorrect");
}

/* What 1 means in a column that is named after no class. A lone "probability" is the first hypothesis's by the API, but that of 1
 * by custom. "p_legit" is for some class, and pandas heads any Series with "0". */
static uint32_t layout_affirmed(const struct evidence_row *row, const struct guide *guide, uint32_t i,
                                bool has_votes) {
    struct slice name = row->record->names[i];
    struct heading heading = heading_of_class(name);
    uint32_t told = vote_mapped(row->terms.hypotheses, guide, row->record->columns[i]);
    uint32_t named = row->surveyed[i]->kind == HEADING_MODEL && heading.word.bytes > 1 && heading.judge.bytes == 0
                         ? vote_find_class(row->terms.hypotheses, NULL, heading.word)
                         : PLAIN_NO_VOTE;
    bool is_lone_model = row->surveyed[i]->kind == HEADING_MODEL && row->surveyed[i]->scores > 0 &&
                         row->roles[i] == COLUMN_VOTE && !row->is_given[i] && !row->is_spread[i];
    uint32_t usual = named != PLAIN_NO_VOTE ? named
                                            : vote_affirmed(row->terms.hypotheses, row->record->columns[i].name,
                                                            i == row->layout.nameless || is_lone_model);
    bool names_other = i == row->layout.nameless && row->surveyed[i]->fractions > 0 &&
                       ((heading.is_marked && heading.word.bytes > 0) || scan_is(name, "0"));
    if (told == PLAIN_NO_VOTE && usual != PLAIN_NO_VOTE && row->surveyed[i]->fractions > 0 &&
        words_are(name, "label 0|class 0") && guide_release(guide) != RELEASE_0_7)
        return 1 - usual;
    bool is_custom = guide != NULL && guide->keeps_digits && usual == 1 && scan_is(row->layout.names[1], "1");
    bool is_doubtful = names_other || (!has_votes && usual == 1 && !is_custom && words_are(name, "probability")) ||
                       (named == PLAIN_NO_VOTE && row->record->form == NULL &&
                        layout_speaks_against(row->terms.hypotheses, name, usual));
    return told != PLAIN_NO_VOTE || is_doubtful ? told : usual;
}

/* What the values of each column stand for. */
static void layout_find_meanings(struct evidence_row *row, const struct upload_reading *reading) {
    struct vote_layout *layout = &row->layout;
    const bool has_votes = row->has[COLUMN_VOTE];
    row_index_layout(row);
    /* A judge who calls the number its confidence may well have little, unless the label is perhaps the truth. */
    const uint32_t label = layout->places[COLUMN_VOTE];
    const bool is_predicted = label == LAYOUT_NONE || row->surveyed[label]->scores == 0 ||
                              row->surveyed[label]->kind != HEADING_LABEL || row->is_given[label] ||
                              row->has[COLUMN_TRUTH] || layout->has_precedent;
    for (uint32_t i = 0; i < row->record->count; i++) {
        const enum column_role role = row->roles[i];
        if (role != COLUMN_VOTE && role != COLUMN_TRUTH && role != COLUMN_PROBABILITY && role != COLUMN_CONFIDENCE)
            continue;
        layout->classes[i] = layout_affirmed(row, reading->guide, i, has_votes);
        layout->has_shares[i] = row->surveyed[i]->fractions > 0;
        layout->may_be_low[i] = is_predicted && words_occur(row->record->names[i], "conf*|certainty");
        /* Beside a "vote", a column such as "expected" need not have an answer in every row. */
        layout->skips_odd_truths |= role == COLUMN_TRUTH && layout->is_outspoken && !reading->wants_scores &&
                                    row->surveyed[i]->role != COLUMN_TRUTH;
    }
}

/* The number beside a label may be one class's throughout: by its heading, or, where scores go before labels, by its values. */
static void layout_find_owners(struct evidence_row *row, const struct upload_reading *reading) {
    struct vote_layout *layout = &row->layout;
    for (uint32_t i = 0; i < row->record->count; i++) {
        layout->owners[i] = PLAIN_NO_VOTE;
        layout->numbers[i] =
            row->spreads > 1 && reading->wants_scores && !guide_assigns(reading->guide, COLUMN_CONFIDENCE)
                ? LAYOUT_NONE
                : layout->places[COLUMN_CONFIDENCE];
    }
    for (uint32_t n = 0; n < row->record->count; n++) {
        if (row->roles[n] != COLUMN_CONFIDENCE && row->roles[n] != COLUMN_PROBABILITY) continue;
        bool is_confidence = words_occur(row->record->names[n], "conf*|certainty");
        if (!is_confidence) layout->owners[n] = vote_named_in(row->terms.hypotheses, row->record->names[n]);
        for (uint32_t i = 0; i < row->record->count && reading->wants_scores; i++) {
            const struct survey_column *labels = row->surveyed[i];
            if (row->roles[i] != COLUMN_VOTE || labels->partner != row->surveyed[n]) continue;
            bool is_predicted = labels->kind == HEADING_PREDICTION || labels->kind == HEADING_MODEL;
            if (row->roles[n] == COLUMN_CONFIDENCE) layout->numbers[i] = n;
            if (layout->owners[n] == PLAIN_NO_VOTE)
                layout->owners[n] = survey_owner_beside(labels, row->terms.hypotheses, layout->classes[i],
                                                        is_predicted && !is_confidence);
        }
    }
}

/* Only a column for each hypothesis will do, so no order can flip a log-likelihood, and a label beside them says nothing. */
static enum status layout_find_logliks(struct evidence_row *row, const struct upload_reading *reading,
                                       struct blame *ret_blame) {
    bool has[HYPOTHESES_MAX] = {0};
    uint32_t missing = 0;
    TRY(layout_find_scores(row, reading->guide, ret_blame));
    for (uint32_t i = 0; i < row->record->count; i++) {
        const enum column_role role = row->roles[i];
        const uint32_t named = vote_named_in(row->terms.hypotheses, row->record->names[i]);
        if (named != PLAIN_NO_VOTE) has[named] = true;
        if (role == COLUMN_LOGLIK && row->layout.classes[i] != PLAIN_NO_VOTE)
            has[row->layout.classes[i]] = true;
        else if ((role >= COLUMN_LLR && role <= COLUMN_VOTE) || role == COLUMN_TRUTH)
            layout_assign(row, i, COLUMN_IGNORE);
    }
    layout_recount(row);
    if (row->layout.shape == LAYOUT_COLUMNS) return layout_find_subject(row, reading, ret_blame);
    while (missing + 1 < row->layout.count && has[missing]) missing++;
    for (uint32_t i = 0; i < row->record->count; i++)
        if (row->layout.classes[i] != PLAIN_NO_VOTE && !survey_is_numeric(row->surveyed[i]) &&
            row->surveyed[i]->filled > 0)
            return blame_line(ret_blame, row->record->line, STATUS_BAD_VALUE,
                              "most cells of \"%.*s\" are not numbers like -3.2", (int)row->record->names[i].bytes,
                              (const char *)row->record->names[i].data);
    const char *name = (const char *)row->layout.names[missing].data;
    return blame_line(
        ret_blame, row->record->line, STATUS_MISSING,
        "no column has the log-likelihoods of \"%.60s\"; each hypothesis needs a column of numbers, called like \"loglik_%.60s\"; " UPLOAD_RAW_READINGS,
        name, name);
}

/* Negated log-likelihoods would favour the least likely hypothesis. */
static enum status layout_check_signs(const struct evidence_row *row, struct blame *ret_blame) {
    for (uint32_t i = 0; i < row->record->count; i++) {
        const struct slice name = row->record->names[i];
        const struct heading heading = heading_of_class(name);
        if (row->roles[i] != COLUMN_LOGLIK || !heading.is_marked) continue;
        if (words_occur(heading.judge, "neg|negative|negated|minus|nll") ||
            (name.data[0] == '-' && heading.word.data != name.data))
            return blame_line(ret_blame, row->record->line, STATUS_CONFLICT,
                              "\"%.*s\" seems to hold negated log-likelihoods; change their signs, and the heading",
                              (int)name.bytes, (const char *)name.data);
    }
    return STATUS_OK;
}

/* Likelihoods need not add up to 1. */
static bool layout_has_likelihoods(const struct evidence_row *row) {
    bool has_fractions = false;
    for (uint32_t i = 0; i < row->record->count; i++) {
        if (row->roles[i] != COLUMN_LOGLIK) continue;
        if (row->surveyed[i]->negatives + row->surveyed[i]->large > 0) return false;
        has_fractions |= row->surveyed[i]->fractions > 0;
    }
    return has_fractions;
}

/* Log-likelihoods may be above 0. But probabilities that were taken for them would say next to nothing. */
static enum status layout_scale_logliks(struct evidence_row *row, enum score_scale given, struct blame *ret_blame) {
    struct vote_layout *layout = &row->layout;
    const enum score_scale seen = layout_scale_of(row);
    layout->scale = given != SCALE_UNKNOWN ? given : SCALE_LOGARITHMS;
    layout->is_shifted = layout->scale >= SCALE_LOGARITHMS;
    const bool belies_heading = layout_has_probabilities(row) && layout_has_likelihoods(row);
    if (given != SCALE_UNKNOWN || (seen >= SCALE_LOGARITHMS && !belies_heading)) return STATUS_OK;
    if (seen != SCALE_PERCENTAGES && !layout_has_probabilities(row))
        return layout_has_likelihoods(row)
                   ? blame_line(
                         ret_blame, row->record->line, STATUS_CONFLICT,
                         "these numbers look like likelihoods; if they are, give their logarithms, and else add --scores logarithms")
                   : STATUS_OK;
    const char *likely = seen == SCALE_PERCENTAGES ? "percentages" : "probabilities";
    return blame_line(
        ret_blame, row->record->line, STATUS_CONFLICT,
        "these numbers look like %s; if they are, add --scores %s, and else --scores logarithms; " UPLOAD_RAW_READINGS,
        likely, likely);
}

static enum status layout_find_all(struct evidence_row *row, const struct upload_reading *reading,
                                   struct blame *ret_blame) {
    /* A column that is called the vote has the last word, whatever scores the judge had. */
    row->layout.is_outspoken = row->has[COLUMN_VOTE] && !guide_assigns(reading->guide, COLUMN_VOTE);
    for (uint32_t i = 0; i < row->record->count && !row->has[COLUMN_SOURCE] && reading->topic != NULL; i++)
        if (layout_is_open(row, i) && row->surveyed[i]->kind == HEADING_JUDGE) layout_assign(row, i, COLUMN_SOURCE);
    if (upload_takes_logliks(reading)) return layout_find_logliks(row, reading, ret_blame);
    if (!row->has[COLUMN_LLR] && !row->has[COLUMN_LOGLIK] && (reading->wants_scores || !row->layout.is_outspoken))
        TRY(layout_find_scores(row, reading->guide, ret_blame));
    precedent_give_roles(reading->precedent, row);
    TRY(layout_find_labels(row, reading, ret_blame));
    return row_has_belief(row) ? layout_find_subject(row, reading, ret_blame) : STATUS_OK;
}

enum status layout_propose(struct evidence_row *row, const struct upload_reading *reading, struct blame *ret_blame) {
    struct vote_layout *layout = &row->layout;
    enum score_scale given = reading->guide != NULL ? reading->guide->scale : SCALE_UNKNOWN;
    TRY(row_begin_layout(row, ret_blame));
    bool is_guessed = row->terms.kind == EVIDENCE_VOTES && row->record->form == NULL &&
                      !guide_assigns(reading->guide, COLUMN_VALUE);
    if (is_guessed && reading->topic != NULL) TRY(exports_review(row, reading, ret_blame));
    if (is_guessed) TRY(layout_review_roles(row, reading, ret_blame));
    bool has_value = row->has[COLUMN_VALUE];
    if (is_guessed && !has_value) TRY(layout_find_all(row, reading, ret_blame));
    layout_find_meanings(row, reading);
    layout_find_owners(row, reading);
    row->has[COLUMN_VALUE] = has_value;
    if (upload_takes_logliks(reading)) {
        TRY(layout_check_signs(row, ret_blame));
        TRY(layout_scale_logliks(row, given, ret_blame));
        return layout_check_rest(row, reading->guide, ret_blame);
    }
    if (given >= SCALE_LOGARITHMS && reading->wants_scores && layout_has_probabilities(row))
        given = SCALE_PROBABILITIES;
    layout->scale = given != SCALE_UNKNOWN ? given : layout_scale_of(row);
    layout->is_shifted = given >= SCALE_LOGARITHMS || layout->scale == SCALE_LOGITS;
    TRY(precedent_give_numbers(reading->precedent, row, ret_blame));
    TRY(layout_check_rest(row, reading->guide, ret_blame));
    if (is_guessed) TRY(layout_check(row, reading, ret_blame));
    if (reading->ret_precedent != NULL) precedent_set(row, reading->ret_precedent);
    return STATUS_OK;
}

bool layout_draft(struct evidence_row *row, const struct upload_reading *reading) {
    struct vote_layout *layout = &row->layout;
    struct blame unused;
    if (layout->count == 0 || layout->count > HYPOTHESES_MAX) {
        if (row_begin_layout(row, &unused) != STATUS_OK) return false;
    }
    for (uint32_t i = 0; i < row->record->count; i++)
        if (row->roles[i] == COLUMN_LOGLIK && layout->leaders[i] >= row->record->count) layout->leaders[i] = i;
    layout_find_meanings(row, reading);
    layout_find_owners(row, reading);
    layout->scale = reading->guide->scale != SCALE_UNKNOWN ? reading->guide->scale : layout_scale_of(row);
    return true;
}
