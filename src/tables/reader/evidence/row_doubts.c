/* Columns that hold no vote may still speak against a row's: by saying that the judge broke down, or by naming another hypothesis.
 * Where that can be meant in two ways, the row is refused. */
#include "reader/evidence/row_work.h"
#include "reader/evidence/vote.h"
#include "reader/guess/survey.h"
#include "text/scan.h"
#include "text/words.h"

static uint32_t row_watched_class(const struct row_work *work, uint32_t column) {
    const struct evidence_row *row = work->row;
    if (!row->layout.is_watched[column]) return PLAIN_NO_VOTE;
    struct slice word =
        vote_map(work->reading->guide, row->record->columns[column], scan_trim(row->record->values[column]));
    if (vote_may_be_of_a_run(row->terms.hypotheses, word) && row->roles[column] != COLUMN_REMARK)
        return PLAIN_NO_VOTE;
    return vote_find(row->terms.hypotheses, word, row->layout.classes[column]);
}

enum status row_check_watched(const struct row_work *work, uint32_t vote) {
    const struct evidence_row *row = work->row;
    for (uint32_t i = 0; row->layout.has_watched && i < row->record->count && vote != PLAIN_NO_VOTE; i++) {
        uint32_t named = row_watched_class(work, i);
        if (named == PLAIN_NO_VOTE || named == vote) continue;
        struct cell cell = {row->record->columns[i], row->roles[i], row->record->line, row->record->values[i]};
        (void)advice_refuse(work->blame, &cell, STATUS_CONFLICT,
                            "is passed over, and the row would count for another hypothesis; ");
        advice_add(work->blame, !row->layout.lacks_label ? "name the votes with --column vote=NAME"
                                : guide_assigns(work->reading->guide, COLUMN_VOTE)
                                    ? "if it is the vote, name no other than "
                                    : "if it is the vote, add ");
        if (row->layout.lacks_label) advice_column(work->blame, COLUMN_VOTE, cell.column);
        if (cell.role == COLUMN_TRUTH) advice_add(work->blame, "; if it is the known answer: ");
        if (cell.role == COLUMN_TRUTH) advice_column(work->blame, COLUMN_TRUTH, cell.column);
        return advice_remedy(work->blame, &cell, STATUS_CONFLICT, NULL);
    }
    return STATUS_OK;
}

static bool row_has_answer(const struct row_work *work) {
    const struct evidence_row *row = work->row;
    for (uint32_t i = 0; i < row->record->count; i++)
        if ((row->has[COLUMN_VOTE] ? row->roles[i] == COLUMN_VOTE
                                   : row->roles[i] >= COLUMN_LLR && row->roles[i] < COLUMN_VOTE) &&
            (!meaning_abstains(vote_map(work->reading->guide, row->record->columns[i], row->record->values[i])) ||
             vote_find_name(row->terms.hypotheses, row->record->values[i]) != PLAIN_NO_VOTE))
            return true;
    return false;
}

/* "error" may as well mark a model's mistakes. If those abstained, its known cases would show it as flawless. */
static bool row_may_mark_mistake(const struct row_work *work, const struct cell *cell) {
    const struct evidence_row *row = work->row;
    const struct upload_reading *reading = work->reading;
    if (words_are(cell->column.name, "timed out|abstain*|exception") ||
        words_occur(
            cell->value,
            "skip*|timeout|timed out|crash*|abort*|cancel*|offline|unavailable|quota|rate limit*|exception|traceback|http|api|connection|pars*|memory"))
        return false;
    /* A flag on a new case can't flatter the model's record. */
    const uint32_t truth = row->layout.places[COLUMN_TRUTH];
    if (reading->wants_scores && !reading->is_measured && words_are(cell->column.name, "error|valid") &&
        !row->layout.lacks_label &&
        (truth == LAYOUT_NONE ? reading->precedent != NULL : row->record->values[truth].bytes == 0))
        return false;
    bool may_be_known = row->has[COLUMN_TRUTH] || (reading->wants_scores && reading->precedent == NULL);
    bool is_flag = meaning_truth(cell->value) >= 0 || scan_only(cell->value, SCAN_DIGITS);
    bool is_log =
        !reading->wants_scores && (row->layout.is_outspoken || (reading->topic == NULL && !row->has[COLUMN_VOTE]));
    /* Only known answers show a mistake. But a "status" may be the label, and "is_valid" marks a validation set. */
    bool is_failure = !reading->is_measured && !reading->wants_scores && !row->layout.lacks_label &&
                      words_are(cell->column.name, "error|valid");
    return is_flag ? may_be_known || !(is_log || is_failure) : may_be_known && !is_log;
}

enum status row_take_failure(struct row_work *work, uint32_t column) {
    const struct evidence_row *row = work->row;
    struct cell cell = {row->record->columns[column], row->roles[column], row->record->line,
                        scan_trim(row->record->values[column])};
    struct meaning meaning = {0};
    bool may_be_vote =
        cell.role == COLUMN_STATUS && words_are(cell.value, "failed|failure") && vote_can_fail(row->terms.hypotheses);
    /* "failed" beside the vote "fail" is that vote once more. */
    if (row_watched_class(work, column) != PLAIN_NO_VOTE ||
        (may_be_vote && words_are(row_cell(work, COLUMN_VOTE).value, "fail*|reject*")))
        return STATUS_OK;
    TRY(meaning_add(&meaning, row_meanings(work), &cell, work->blame));
    meaning_join(&work->meaning, meaning);
    if (meaning.omission == OMISSION_NONE || row->terms.kind != EVIDENCE_VOTES || row->is_given[column] ||
        row->record->form != NULL || !row_has_answer(work))
        return STATUS_OK;
    may_be_vote &= row->layout.lacks_label;
    cell.value = guide_map(work->reading->guide, cell.column, cell.value);
    if (!may_be_vote && !row_may_mark_mistake(work, &cell)) return STATUS_OK;
    (void)advice_refuse(work->blame, &cell, STATUS_CONFLICT,
                        may_be_vote
                            ? "may be the vote; if it is, add "
                            : "stands beside an answer, and may only mark it as wrong; to count such answers, add ");
    advice_column(work->blame, may_be_vote ? COLUMN_VOTE : COLUMN_IGNORE, cell.column);
    advice_add(work->blame, "; or if the judge broke down: ");
    advice_column(work->blame, cell.role, cell.column);
    return STATUS_CONFLICT;
}
