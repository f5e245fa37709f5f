/* The first check of a proposal (reader/guess/proposal.h). A reviewer's sheet has the model's label beside the correction. If the former is taken
 * for the truth, the model checks itself, and the bound is void. This finds the columns to compare, and proposal_rivals.c compares them. */
#include "reader/evidence/vote.h"
#include "reader/guess/layout.h"
#include "reader/guess/proposal_work.h"
#include "text/scan.h"
#include "text/words.h"

#define PROPOSAL_CORRECTIONS                                                                                         \
    "corrected|correction|revised|final|adjudicated|override|overridden|fixed|new|updated|relabel*"
#define PROPOSAL_LABELS    "label|class|verdict|answer|truth|output|grade|judg*"
#define PROPOSAL_REVIEWERS "human|review*|expert|manual|audit*|checker|verified"
#define PROPOSAL_MISTAKES  "correct|incorrect|wrong|misclassified"
#define PROPOSAL_GRADES    PROPOSAL_MISTAKES "|right|agree|agrees|disagree|ok|accept*|reject*|approved|answer|review"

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

/* Whether its heading makes a column of classes a second truth. */
static bool proposal_is_headed(const struct evidence_row *row, const struct upload_reading *reading, uint32_t chosen,
                               uint32_t i, bool is_worded) {
    const struct survey_column *column = row->surveyed[i], *truth = row->surveyed[chosen];
    const bool is_label = is_worded || words_occur(column->name, PROPOSAL_LABELS);
    /* Flags, codes and features are 0 and 1 too. */
    if (proposal_is_predicted(column) ||
        (!is_worded &&
         (column->kind >= HEADING_SCORE || words_occur(column->name, "is|has|flag|positive|negative|id|idx|index"))))
        return false;
    if (proposal_is_called_truth(column) || (is_label && words_occur(column->name, PROPOSAL_CORRECTIONS)))
        return true;
    if (proposal_is_called_truth(truth) || row->spreads > 1) return false;
    if (words_occur(column->name, PROPOSAL_REVIEWERS "|corrected|correction"))
        return is_label || reading->wants_answers;
    return reading->wants_answers && truth->kind != HEADING_TARGET && (is_label || row->roles[i] == COLUMN_VOTE);
}

/* Whether most of its cells are like yes and no, or pass and fail, or are one and the same mark. */
static bool proposal_has_grades(const struct survey_column *column) {
    json_t *sides = json_pack("[ss]", "pass", "fail");
    uint32_t grades = 0;
    for (const struct dictionary_entry *entry = NULL; (entry = dictionary_next(&column->words, entry)) != NULL;)
        if (vote_find(sides, dictionary_text(entry), 0) != PLAIN_NO_VOTE ||
            words_are(dictionary_text(entry), PROPOSAL_GRADES))
            grades += entry->value;
    json_decref(sides);
    return column->words.count == 1 || 2 * grades > column->counted;
}

/* Whether it may say of some labels that they are wrong. */
static bool proposal_may_grade(const struct evidence_row *row, uint32_t labels, uint32_t i) {
    const struct survey_column *column = row->surveyed[i];
    return (row->roles[i] == COLUMN_REMARK || row->roles[i] == COLUMN_VOTE) &&
           (column->words.count > 1 || (column->filled > 0 && column->filled < row->surveyed[labels]->filled &&
                                        words_occur(column->name, PROPOSAL_MISTAKES))) &&
           column->words.count <= 3 && words_occur(column->name, PROPOSAL_GRADES) &&
           !words_occur(column->name, "id|round|date|time|by") && proposal_has_grades(column);
}

/* In a file of votes, other columns of classes are judges or are refused, so only a heading is left to name a rival. A spot check's own table
 * has its verdicts beside the truth that was added. */
static struct rival_signs proposal_signs_of(const struct evidence_row *row, const struct upload_reading *reading,
                                            uint32_t chosen, uint32_t i) {
    const struct survey_column *column = row->surveyed[i], *truth = row->surveyed[chosen];
    const enum column_role role = row->roles[i];
    const enum survey_spelling spelling = survey_spelling_of(column, row->terms.hypotheses);
    const bool is_vote = row->roles[chosen] == COLUMN_VOTE && !proposal_is_called_truth(truth);
    struct rival_signs signs = {.is_worded = spelling == SPELLED_IN_WORDS,
                                .is_predicted =
                                    proposal_is_predicted(column) || (row->is_spread[i] && row->spreads > 1)};
    if (row->is_given[i] || role == COLUMN_LOGLIK || role == COLUMN_SUBJECT ||
        (role == COLUMN_VOTE && !reading->wants_answers) ||
        (scan_is(column->name, "outcome") && exports_find(row->record, "one_in") != LAYOUT_NONE))
        return (struct rival_signs){0};
    signs.has_classes = signs.is_worded || (spelling != SPELLED_OTHERWISE &&
                                            spelling == survey_spelling_of(truth, row->terms.hypotheses));
    signs.is_headed = signs.has_classes && proposal_is_headed(row, reading, chosen, i, signs.is_worded);
    signs.has_classes &= reading->wants_answers || signs.is_headed;
    /* Beside a prediction, a grade is about that. */
    const uint32_t vote = row->layout.places[COLUMN_VOTE];
    signs.may_grade = !signs.is_headed && proposal_may_grade(row, chosen, i) &&
                      (is_vote || (!proposal_is_called_truth(truth) && reading->wants_answers &&
                                   vote != LAYOUT_NONE && !proposal_has_votes(row, vote)));
    signs.says_correct = signs.may_grade && words_occur(column->name, PROPOSAL_MISTAKES);
    /* Digits and flags under any other heading may be features, but also corrections or grades. */
    signs.is_doubt =
        signs.may_grade || (is_vote && truth->kind != HEADING_TARGET && layout_is_open(row, i) &&
                            column->kind < HEADING_ASIDE && column->words.count > 1 && !signs.is_predicted &&
                            (spelling != SPELLED_OTHERWISE || survey_has_flags(column)));
    return signs;
}

/* The members' words say nothing of what the checker means by 1. */
static void proposal_doubt_digits(const struct evidence_row *row, const struct upload_reading *reading, uint32_t i) {
    const uint32_t one = row->layout.classes[i];
    if (reading->layouts == NULL || !reading->layouts->proposal->doubts_classes || !reading->wants_answers ||
        row->number > 0 || one == PLAIN_NO_VOTE || !survey_has_flags(row->surveyed[i]) ||
        one == vote_affirmed(row->terms.hypotheses, row->record->names[i], true) ||
        one == vote_mapped(row->terms.hypotheses, reading->guide, row->record->columns[i]))
        return;
    label_list_doubt(&row->memory->labels, row->record->columns[i]);
    proposal_doubt(reading->layouts->proposal,
                   json_sprintf("%s: 1 and true are taken for \"%s\"; say what they mean with --map 1=CLASS",
                                reading->name, (const char *)row->layout.names[one].data));
}

/* Fractions, or whole percentages. A person's rating from 1 to 10 is no score. `column` may be NULL. */
static bool proposal_is_score(const struct survey_column *column) {
    return column != NULL && (column->fractions > 0 || column->sum > 10.0 * column->scores);
}

enum status proposal_check_truth(struct evidence_row *row, const struct upload_reading *reading,
                                 struct blame *ret_blame) {
    const uint32_t chosen = proposal_truth_column(row, reading);
    struct rival_signs signs[CSV_FIELDS_MAX];
    if (row->record->form != NULL || !(reading->wants_answers || reading->takes_truth || reading->is_one_judge))
        return STATUS_OK;
    for (uint32_t i = 0; i < row->record->count && chosen == LAYOUT_NONE && reading->wants_answers; i++)
        if (row->roles[i] >= COLUMN_LLR && row->roles[i] < COLUMN_VOTE && row->surveyed[i]->fractions > 0 &&
            !row->is_given[i])
            return blame_line(
                ret_blame, row->record->line, STATUS_MISSING,
                "no one column has the answers, and a model's scores are no truth; name it with --column truth=NAME");
    if (chosen != LAYOUT_NONE) proposal_doubt_digits(row, reading, chosen);
    if (chosen == LAYOUT_NONE || row->is_given[chosen]) return STATUS_OK;
    const struct survey_column *truth = row->surveyed[chosen];
    const bool is_vote = row->roles[chosen] == COLUMN_VOTE && !proposal_is_called_truth(truth);
    if (is_vote && survey_has_shares(truth))
        return proposal_refuse_truth(row->memory, truth->column, row->record->line, "it holds predictions", "",
                                     ret_blame);
    for (uint32_t i = 0; i < row->record->count; i++)
        signs[i] = i != chosen ? proposal_signs_of(row, reading, chosen, i)
                               : (struct rival_signs){.is_predicted = is_vote && proposal_is_predicted(truth)};
    proposal_watch_rivals(row, chosen, signs);
    if (is_vote && (row->has[COLUMN_LOGLIK] || proposal_is_score(truth->partner)))
        proposal_remark_on_column(
            row, reading, chosen, proposal_doubt,
            "is taken for the truth, but has a score, as a model's label does; if it is the truth, add",
            COLUMN_TRUTH);
    return STATUS_OK;
}
