/* The first check of a proposal (reader/guess/proposal.h). A reviewer's sheet has the model's label beside the correction. If the former is taken
 * for the truth, the model checks itself, and the bound is void. */
#include <stdio.h>

#include "reader/evidence/vote.h"
#include "reader/guess/layout.h"
#include "reader/guess/proposal_work.h"
#include "text/scan.h"
#include "text/words.h"

#define PROPOSAL_CORRECTIONS                                                                                         \
    "corrected|correction|revised|final|adjudicated|override|overridden|fixed|new|updated|relabel*"
#define PROPOSAL_LABELS    "label|class|verdict|answer|truth|output|grade|judg*"
#define PROPOSAL_REVIEWERS "human|review*|expert|manual|audit*|checker|verified"

uint32_t proposal_truth_column(const struct evidence_row *row, const struct upload_reading *reading) {
    return row->layout
        .places[reading->wants_answers && (!row->has[COLUMN_TRUTH] || row->record->form != NULL) ? COLUMN_VOTE
                                                                                                 : COLUMN_TRUTH];
}

static bool proposal_is_called_truth(const struct survey_column *column) {
    return column->role == COLUMN_TRUTH || column->kind == HEADING_TRUTH;
}

static bool proposal_is_predicted(const struct survey_column *column) {
    return column->kind == HEADING_PREDICTION || column->kind == HEADING_MODEL ||
           (words_occur(column->name, "model|llm|auto|suggested|machine") &&
            words_occur(column->name, PROPOSAL_LABELS));
}

bool proposal_has_votes(const struct evidence_row *row, uint32_t i) {
    const struct survey_column *column = row->surveyed[i];
    return column->fractions > 0 ||
           (survey_spelling_of(column, row->terms.hypotheses) != SPELLED_OTHERWISE && column->kind != HEADING_FLAG);
}

/* Whether column `i` may be the truth as well as the chosen one. */
static bool proposal_is_rival(const struct evidence_row *row, const struct upload_reading *reading, uint32_t chosen,
                              uint32_t i) {
    const struct survey_column *column = row->surveyed[i], *truth = row->surveyed[chosen];
    const enum survey_spelling spelling = survey_spelling_of(column, row->terms.hypotheses);
    const enum column_role role = row->roles[i];
    if (i == chosen || row->is_given[i] || spelling == SPELLED_OTHERWISE || proposal_is_predicted(column))
        return false;
    if (role == COLUMN_LOGLIK || role == COLUMN_SUBJECT || (role == COLUMN_VOTE && !reading->wants_answers))
        return false;
    /* Flags, codes and features are 0 and 1 too. */
    const bool is_worded = spelling == SPELLED_IN_WORDS,
               is_label = is_worded || words_occur(column->name, PROPOSAL_LABELS);
    if (!is_worded &&
        (spelling != survey_spelling_of(truth, row->terms.hypotheses) || column->kind >= HEADING_SCORE ||
         words_occur(column->name, "is|has|flag|positive|negative|id|idx|index")))
        return false;
    if (proposal_is_called_truth(column) || (is_label && words_occur(column->name, PROPOSAL_CORRECTIONS)))
        return true;
    if (proposal_is_called_truth(truth) || row->spreads > 1) return false;
    if (words_occur(column->name, PROPOSAL_REVIEWERS "|corrected|correction"))
        return is_label || reading->wants_answers;
    return reading->wants_answers && truth->kind != HEADING_TARGET && (is_label || role == COLUMN_VOTE);
}

/* Whether it says of some labels that they are wrong. */
static bool proposal_is_grade(const struct evidence_row *row, uint32_t labels, uint32_t i) {
    const struct survey_column *column = row->surveyed[i];
    return i != labels && !row->is_given[i] && (row->roles[i] == COLUMN_REMARK || row->roles[i] == COLUMN_VOTE) &&
           (column->words.count > 1 || (column->filled > 0 && column->filled < row->surveyed[labels]->filled &&
                                        words_occur(column->name, "correct|incorrect|wrong|misclassified"))) &&
           column->words.count <= 3 &&
           words_occur(
               column->name,
               "correct|incorrect|right|wrong|misclassified|agree|agrees|disagree|ok|accept*|reject*|approved|answer|review") &&
           !words_occur(column->name, "id|round|date|time|by");
}

static enum status proposal_refuse_truth(const struct evidence_row *row, uint32_t chosen, const char *why,
                                         const char *other, struct blame *ret_blame) {
    (void)blame_line(
        ret_blame, row->record->line, STATUS_CONFLICT,
        "the column \"%s\" would be taken for the truth, but %s%s; give the right classes in a column \"truth\", or if these are right, add ",
        proposal_shown(row->record->columns[chosen].name).text, why, other);
    advice_column(ret_blame, COLUMN_TRUTH, row->record->columns[chosen]);
    return STATUS_CONFLICT;
}

/* The members' words say nothing of what the checker means by 1. */
static void proposal_warn_of_digits(const struct evidence_row *row, const struct upload_reading *reading,
                                    uint32_t i) {
    const uint32_t one = row->layout.classes[i];
    if (reading->layouts == NULL || !reading->layouts->proposal->doubts_classes || !reading->wants_answers ||
        row->number > 0 || one == PLAIN_NO_VOTE || !survey_has_flags(row->surveyed[i]) ||
        one == vote_affirmed(row->terms.hypotheses, row->record->names[i], true) ||
        one == vote_mapped(row->terms.hypotheses, reading->guide, row->record->columns[i]))
        return;
    proposal_warn(reading->layouts->proposal,
                  json_sprintf("%s: 1 and true are taken for \"%s\"; say what they mean with --map 1=CLASS",
                               reading->name, (const char *)row->layout.names[one].data));
}

/* Digits and flags under any other heading may be features, but also corrections or grades. */
static void proposal_warn_of_others(const struct evidence_row *row, const struct upload_reading *reading,
                                    uint32_t chosen) {
    for (uint32_t i = 0; i < row->record->count && row->surveyed[chosen]->kind != HEADING_TARGET; i++) {
        const struct survey_column *column = row->surveyed[i];
        char doubt[2 * NAMES_ONE_BYTES + 128];
        if (!layout_is_open(row, i) || row->layout.is_rival[i] || column->kind >= HEADING_ASIDE ||
            column->words.count < 2 || proposal_is_predicted(column) ||
            (survey_spelling_of(column, row->terms.hypotheses) == SPELLED_OTHERWISE && !survey_has_flags(column)))
            continue;
        (void)snprintf(doubt, sizeof doubt,
                       "is taken for the truth, although \"%.*s\" may correct or grade it. If it is the truth, add",
                       2 * NAMES_ONE_BYTES, proposal_shown(column->column.name).text);
        proposal_warn_of_column(row, reading, chosen, doubt, COLUMN_TRUTH);
        return;
    }
}

enum status proposal_check_truth(struct evidence_row *row, const struct upload_reading *reading,
                                 struct blame *ret_blame) {
    const uint32_t chosen = proposal_truth_column(row, reading);
    if (row->record->form != NULL || !(reading->wants_answers || reading->takes_truth || reading->is_one_judge))
        return STATUS_OK;
    for (uint32_t i = 0; i < row->record->count && chosen == LAYOUT_NONE && reading->wants_answers; i++)
        if (row->roles[i] >= COLUMN_LLR && row->roles[i] < COLUMN_VOTE && row->surveyed[i]->fractions > 0 &&
            !row->is_given[i])
            return blame_line(
                ret_blame, row->record->line, STATUS_MISSING,
                "no one column has the answers, and a model's scores are no truth; name it with --column truth=NAME");
    if (chosen != LAYOUT_NONE) proposal_warn_of_digits(row, reading, chosen);
    if (chosen == LAYOUT_NONE || row->is_given[chosen]) return STATUS_OK;
    const bool is_called_so = proposal_is_called_truth(row->surveyed[chosen]),
               is_vote = row->roles[chosen] == COLUMN_VOTE && !is_called_so;
    if (is_vote && (proposal_is_predicted(row->surveyed[chosen]) || survey_has_shares(row->surveyed[chosen])))
        return proposal_refuse_truth(row, chosen, "it holds predictions", "", ret_blame);
    /* Beside a prediction, a grade is about that. */
    const uint32_t vote = row->layout.places[COLUMN_VOTE];
    const bool may_be_graded =
        is_vote || (!is_called_so && reading->wants_answers && vote != LAYOUT_NONE && !proposal_has_votes(row, vote));
    for (uint32_t i = 0; i < row->record->count; i++) {
        row->layout.has_rivals |= row->layout.is_rival[i] = proposal_is_rival(row, reading, chosen, i);
        if (may_be_graded && !row->layout.is_rival[i] && proposal_is_grade(row, chosen, i))
            return proposal_refuse_truth(row, chosen, "it seems to be graded in the column ",
                                         proposal_shown(row->record->columns[i].name).text, ret_blame);
    }
    if (is_vote) proposal_warn_of_others(row, reading, chosen);
    if (is_vote && (row->has[COLUMN_LOGLIK] ||
                    (row->surveyed[chosen]->partner != NULL && row->surveyed[chosen]->partner->fractions > 0)))
        proposal_warn_of_column(
            row, reading, chosen,
            "is taken for the truth, but has a score, as a model's label does. If it is the truth, add",
            COLUMN_TRUTH);
    return STATUS_OK;
}

/* A rival does no harm while it says the same. */
enum status proposal_check_rivals(const struct evidence_row *row, const struct upload_reading *reading,
                                  struct blame *ret_blame) {
    const uint32_t chosen = proposal_truth_column(row, reading), affirmed = row->layout.classes[chosen];
    const uint32_t truth = vote_find(row->terms.hypotheses, proposal_word(row, reading->guide, chosen), affirmed);
    for (uint32_t i = 0; i < row->record->count && truth != PLAIN_NO_VOTE; i++) {
        const uint32_t other = row->layout.is_rival[i]
                                   ? vote_find(row->terms.hypotheses, proposal_word(row, reading->guide, i), affirmed)
                                   : truth;
        if (other == truth || other == PLAIN_NO_VOTE) continue;
        (void)blame_line(ret_blame, row->record->line, STATUS_CONFLICT,
                         "the columns \"%s\" and \"%s\" differ here, and either may be the truth; choose ",
                         proposal_shown(row->record->columns[chosen].name).text,
                         proposal_shown(row->record->columns[i].name).text);
        advice_column(ret_blame, COLUMN_TRUTH, row->record->columns[i]);
        advice_add(ret_blame, " or ");
        advice_column(ret_blame, COLUMN_TRUTH, row->record->columns[chosen]);
        return STATUS_CONFLICT;
    }
    return STATUS_OK;
}
