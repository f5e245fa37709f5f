/* Every step of a layout guesses, and the user's options may be mistaken too. This last check trusts none of them, and looks for the
 * two ways in which a verdict turns (reader/guess/layout.h):
 *
 * - A column that is named after one hypothesis counts for another. That refuses the file.
 * - A column of hypotheses is passed over. That is harmless only while it repeats the vote, so it is **watched**, and the first
 *   row in which it says something else refuses the file (row_check_watched). */
#include "reader/evidence/vote.h"
#include "reader/guess/layout.h"
#include "reader/guess/survey.h"
#include "text/words.h"

/* The hypothesis that a high number in the column counts for, whatever else a row holds. */
static uint32_t layout_counted_for(const struct evidence_row *row, const struct upload_reading *reading, uint32_t i) {
    enum column_role role = row->roles[i];
    if (role == COLUMN_LLR) return 0;
    if (role == COLUMN_PROBABILITY && !row->has[COLUMN_VOTE])
        return reading->topic == NULL ? 0 : row->layout.classes[i];
    if (role != COLUMN_VOTE || survey_spelling_of(row->surveyed[i], row->terms.hypotheses) == SPELLED_IN_WORDS ||
        vote_mapped(row->terms.hypotheses, reading->guide, row->record->columns[i]) != PLAIN_NO_VOTE)
        return PLAIN_NO_VOTE;
    return reading->topic == NULL && row->layout.classes[i] == PLAIN_NO_VOTE ? 0 : row->layout.classes[i];
}

static enum status layout_check_side(const struct evidence_row *row, const struct upload_reading *reading, uint32_t i,
                                     struct blame *ret_blame) {
    const struct slice name = row->record->names[i];
    uint32_t counted = layout_counted_for(row, reading, i);
    uint32_t named = counted != PLAIN_NO_VOTE ? vote_named_in(row->terms.hypotheses, name) : PLAIN_NO_VOTE;
    if (named == PLAIN_NO_VOTE || named == counted ||
        vote_mapped(row->terms.hypotheses, reading->guide, row->record->columns[i]) == counted)
        return STATUS_OK;
    struct names shown = {""};
    (void)names_add(&shown, name);
    (void)blame_line(ret_blame, row->record->line, STATUS_CONFLICT,
                     "the column \"%s\" is named after \"%.60s\", but would count for \"%.60s\"; read it with only ",
                     shown.text, (const char *)row->layout.names[named].data,
                     (const char *)row->layout.names[counted].data);
    advice_column(ret_blame, COLUMN_VOTE, row->record->columns[i]);
    advice_add(ret_blame, row->roles[i] == COLUMN_LLR ? " --scores logits " : " ");
    advice_map(ret_blame, row->record->columns[i], slice_of_text("1"), (const char *)row->layout.names[named].data);
    return STATUS_CONFLICT;
}

/* The number that decides a row alone, although no heading says whose it is; LAYOUT_NONE if there is none. */
static uint32_t layout_lone_number(const struct evidence_row *row) {
    uint32_t i = row->layout.places[row->has[COLUMN_VOTE] ? COLUMN_VOTE : COLUMN_PROBABILITY];
    if (row->layout.shape == LAYOUT_ONE_OF_TWO) i = row->layout.places[COLUMN_LOGLIK];
    if (i == LAYOUT_NONE || (row->roles[i] == COLUMN_VOTE && row->surveyed[i]->fractions == 0)) return LAYOUT_NONE;
    return vote_named_in(row->terms.hypotheses, row->record->names[i]) == PLAIN_NO_VOTE ? i : LAYOUT_NONE;
}

static bool layout_passes_over(const struct evidence_row *row, uint32_t i) {
    const struct survey_column *column = row->surveyed[i];
    enum column_role role = row->roles[i];
    /* A "target" is the truth only by a guess. */
    if (role == COLUMN_TRUTH) return !row->is_given[i] && column->kind == HEADING_TARGET && row->layout.lacks_label;
    if (row->is_given[i] || row->layout.is_aside[i] || (role >= COLUMN_LLR && role <= COLUMN_VOTE) ||
        role == COLUMN_TYPE)
        return false;
    /* A case may be called like a class. */
    if (role == COLUMN_SUBJECT || role == COLUMN_OBSERVATION || role == COLUMN_QUESTION)
        return layout_lone_number(row) != LAYOUT_NONE;
    return column->kind != HEADING_TRUTH;
}

/* Several columns of 0 and 1 may be judges, however few the rows. */
static bool layout_may_have_judges(const struct evidence_row *row) {
    uint32_t count = 0;
    for (uint32_t i = 0; i < row->record->count; i++) {
        const struct survey_column *column = row->surveyed[i];
        count += layout_is_open(row, i) && column->kind == HEADING_OTHER && survey_has_flags(column) &&
                 (column->words.count > 1 || heading_is_a_judges(column->name));
    }
    return count > 1;
}

enum status layout_check(struct evidence_row *row, const struct upload_reading *reading, struct blame *ret_blame) {
    struct vote_layout *layout = &row->layout;
    const uint32_t lone = layout_lone_number(row);
    const bool may_be_confidence = lone != LAYOUT_NONE && survey_may_be_confidence(row->surveyed[lone]);
    layout->lacks_label = may_be_confidence;
    /* Beside the judge that was chosen, other judges may differ. */
    const bool is_chosen =
        layout->is_outspoken || guide_assigns(reading->guide, COLUMN_VOTE) || reading->wants_answers;
    const bool may_have_judges = !is_chosen && reading->topic != NULL && layout_may_have_judges(row);
    for (uint32_t i = 0; i < row->record->count; i++) {
        const struct survey_column *column = row->surveyed[i];
        TRY(layout_check_side(row, reading, i, ret_blame));
        if (!layout_passes_over(row, i) || (is_chosen && !may_be_confidence)) continue;
        uint32_t named = may_be_confidence ? vote_named_in(row->terms.hypotheses, column->name) : PLAIN_NO_VOTE;
        bool is_flag = may_be_confidence &&
                       (named != PLAIN_NO_VOTE || survey_may_be_outcome(column) ||
                        (may_have_judges && column->kind == HEADING_OTHER)) &&
                       survey_has_flags(column);
        /* A pipe's first rows may all be "ok". */
        layout->is_watched[i] = is_flag || survey_has_hypotheses(column, row->terms.hypotheses) ||
                                (lone != LAYOUT_NONE && row->roles[i] == COLUMN_STATUS && !survey_has_flags(column));
        if (!layout->is_watched[i]) continue;
        if (is_flag && named == PLAIN_NO_VOTE && layout->count == 2)
            named = vote_is_affirmative(row->terms.hypotheses, 1);
        if (row->roles[i] != COLUMN_TRUTH) layout->classes[i] = named;
        layout->has_watched = true;
    }
    return STATUS_OK;
}
