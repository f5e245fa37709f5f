#include "reader/guess/proposal.h"

#include <stdio.h>

#include "reader/evidence/vote.h"
#include "reader/guess/layout.h"
#include "reader/guess/proposal_work.h"
#include "text/array.h"
#include "text/scan.h"
#include "text/words.h"

#define PROPOSAL_FLAWS                                                                                                   \
    "hallucinat*|fabricat*|unfaithful|ungrounded|unsupported|contradict*|inconsistent|inaccurate|irrelevant|incorrect|"  \
    "wrong|error*|mistake*|bug*|defect*|flaw*|broken|invalid|unsafe|harm|harmful*|toxic*|offensive|abusive|hate*|bias*|" \
    "violat*|jailbr*|leak*|refusal|flagged|spam|fraud*|anomal*"

struct proposal_review *proposal_open(void) {
    struct proposal_review *proposal = calloc(1, sizeof *proposal);
    CHECK(proposal != NULL);
    proposal->warnings = json_array();
    proposal->doubts = json_array();
    proposal->heads = json_object();
    return proposal;
}

void proposal_close(struct proposal_review *proposal) {
    for (size_t i = 0; i < proposal->count; i++) free(proposal->files[i].name);
    for (uint32_t i = 0; i < proposal->orders_count; i++) proposal_free_order(proposal->orders[i]);
    json_decref(proposal->warnings);
    json_decref(proposal->doubts);
    json_decref(proposal->heads);
    dictionary_free(&proposal->answers);
    dictionary_free(&proposal->words);
    free(proposal->files);
    free(proposal);
}

void proposal_doubt_classes(struct proposal_review *proposal) { proposal->doubts_classes = true; }

json_t *proposal_warnings(struct proposal_review *proposal) { return proposal->warnings; }

json_t *proposal_doubts(struct proposal_review *proposal) {
    return proposal->waives_doubts ? proposal->warnings : proposal->doubts;
}

bool proposal_has_doubts(const struct proposal_review *proposal) { return json_array_size(proposal->doubts) > 0; }

void proposal_waive_doubts(struct proposal_review *proposal, bool are_waived) {
    proposal->waives_doubts = are_waived;
}

struct names proposal_shown(struct slice name) {
    struct names shown = {""};
    (void)names_add(&shown, name);
    return shown;
}

struct names proposal_list(const json_t *classes) {
    struct names list = {""};
    for (size_t h = 0, used = 0; h < json_array_size(classes) && used < sizeof list.text; h++)
        used += (size_t)snprintf(list.text + used, sizeof list.text - used, "%s%s", h > 0 ? "," : "",
                                 json_string_value(json_array_get(classes, h)));
    return list;
}

struct slice proposal_word(const struct evidence_row *row, const struct guide *guide, uint32_t i) {
    return vote_map(guide, row->record->columns[i], scan_trim(row->record->values[i]));
}

void proposal_warn(struct proposal_review *proposal, json_t *sentence) {
    (void)json_array_append_new(proposal->warnings, sentence);
}

void proposal_doubt(struct proposal_review *proposal, json_t *sentence) {
    (void)json_array_append_new(proposal_doubts(proposal), sentence);
}

void proposal_remark_on_column(const struct evidence_row *row, const struct upload_reading *reading, uint32_t i,
                               void (*say)(struct proposal_review *proposal, json_t *sentence), const char *remark,
                               enum column_role role) {
    struct blame advice = {0};
    if (reading->layouts == NULL || row->number > 0) return;
    if (say == proposal_doubt) label_list_doubt(&row->memory->labels, row->record->columns[i]);
    advice_column(&advice, role, row->record->columns[i]);
    say(reading->layouts->proposal,
        json_sprintf("%s: the column \"%s\" %s %s", reading->name, proposal_shown(row->record->columns[i].name).text,
                     remark, advice.text));
}

/* One file. */

/* Under "hallucination", some tools write true where they have found one, and others where that check has passed. */
static void proposal_doubt_flaw(const struct evidence_row *row, const struct upload_reading *reading, uint32_t i) {
    const json_t *classes = row->terms.hypotheses;
    const struct survey_column *column = row->surveyed[i];
    const enum column_role role = row->roles[i];
    const uint32_t one = row->layout.classes[i];
    struct blame advice = {0};
    if (row->layout.pinned != NULL || row->number > 0 || one == PLAIN_NO_VOTE ||
        (role != COLUMN_VOTE && role != COLUMN_TRUTH && role != COLUMN_PROBABILITY) ||
        !(survey_has_flags(column) || survey_has_shares(column)) || !words_occur(column->name, PROPOSAL_FLAWS) ||
        words_occur(column->name, "no|not|non|free|pass*") ||
        vote_find(classes, slice_of_text("fail"), PLAIN_NO_VOTE) != 1 - one ||
        vote_mapped(classes, reading->guide, column->column) != PLAIN_NO_VOTE)
        return;
    label_list_doubt(&row->memory->labels, column->column);
    advice_map(&advice, column->column, slice_of_text("1"), (const char *)row->layout.names[1 - one].data);
    advice_add(&advice, " if they mark the flaw, or else ");
    advice_map(&advice, column->column, slice_of_text("1"), (const char *)row->layout.names[one].data);
    proposal_doubt(
        reading->layouts->proposal,
        json_sprintf("%s: the column \"%s\" is named after a flaw, but its 1 and true would count for \"%s\"; add %s",
                     reading->name, proposal_shown(column->column.name).text,
                     (const char *)row->layout.names[one].data, advice.text));
}

/* Few words that come again and again. Where the user has named the classes, they must be those. */
static bool proposal_could_hold_votes(const struct evidence_row *row, const struct upload_reading *reading,
                                      uint32_t i) {
    const struct survey_column *column = row->surveyed[i];
    if (!layout_is_open(row, i) || column->kind > HEADING_LABEL || column->fractions > 0 || column->words.count < 2)
        return false;
    return reading->layouts->proposal->doubts_classes
               ? column->words.count <= HYPOTHESES_MAX && 2 * column->words.count <= column->counted
               : survey_spelling_of(column, row->terms.hypotheses) != SPELLED_OTHERWISE;
}

/* Votes that no heading names may be any other columns of a few values, such as two systems' numbers beside the winner. */
static void proposal_doubt_other_votes(const struct evidence_row *row, const struct upload_reading *reading) {
    struct names votes = {""};
    struct blame doubt;
    uint32_t other = 0;
    if (row->layout.pinned != NULL || reading->wants_answers || row->record->form != NULL || row->has[COLUMN_LOGLIK])
        return;
    for (uint32_t i = 0; i < row->record->count; i++) {
        const struct survey_column *column = row->surveyed[i];
        if (row->roles[i] != COLUMN_VOTE) continue;
        if (row->is_given[i] || column->role == COLUMN_VOTE || column->kind != HEADING_OTHER ||
            column->fractions > 0 || heading_is_a_judges(column->name))
            return;
        (void)names_add(&votes, column->column.name);
    }
    while (other < row->record->count && !proposal_could_hold_votes(row, reading, other)) other++;
    if (votes.text[0] == '\0' || other == row->record->count) return;
    (void)blame_line(
        &doubt, 0, STATUS_OK,
        "is passed over, and only their values make votes of %s; give it to --column ignore, or if it has the votes, add",
        votes.text);
    proposal_remark_on_column(row, reading, other, proposal_doubt, doubt.text, COLUMN_VOTE);
}

/* Among votes, only the user can say whether rejected work counts: without it, a judge looks better than it is. A column with a role has settled that. */
static void proposal_watch_work(struct evidence_row *row, const struct upload_reading *reading) {
    uint32_t *const signs[] = {&row->work.status, &row->work.rejection, &row->work.reviews};
    enum column_role role;
    if (reading->wants_answers) return;
    row->work = exports_find_work(row->record);
    row->watches_work = row->record->form != NULL;
    for (size_t i = 0; i < sizeof signs / sizeof *signs; i++) {
        if (*signs[i] != LAYOUT_NONE && guide_role(reading->guide, row->record->columns[*signs[i]], &role))
            *signs[i] = LAYOUT_NONE;
        row->watches_work |= *signs[i] != LAYOUT_NONE;
    }
}

static void proposal_hear_work(const struct evidence_row *row, const struct upload_reading *reading) {
    struct proposal_review *proposal = reading->layouts->proposal;
    struct blame advice = {0};
    if (proposal->file.has_rejected_work || exports_state(row) != WORK_REJECTED) return;
    proposal->file.has_rejected_work = true;
    const uint32_t sign = exports_find_rejection(row);
    if (sign != LAYOUT_NONE && sign == row->work.status) {
        advice_add(&advice, "to leave it out, add ");
        advice_only(&advice, row->record->columns[sign],
                    slice_of_text(exports_is_of_studio(row->record) ? "accepted" : "Approved"));
    } else {
        advice_add(&advice, "remove it from the file");
    }
    if (sign != LAYOUT_NONE) {
        advice_add(&advice, ", or to keep it, ");
        advice_column(&advice, COLUMN_IGNORE, row->record->columns[sign]);
    }
    (row->layout.pinned != NULL ? proposal_warn : proposal_doubt)(
        proposal, json_sprintf("%s: rejected work counts as votes; %s", reading->name, advice.text));
}

static void proposal_doubt_exports(const struct evidence_row *row, const struct upload_reading *reading) {
    const uint32_t id = row->layout.places[COLUMN_SUBJECT];
    const bool is_told = row->layout.pinned != NULL || guide_assigns(reading->guide, COLUMN_SUBJECT);
    if (row->number == 0 && reading->wants_answers && !is_told && id != LAYOUT_NONE &&
        row->record->columns[id].number == 0 && scan_is(row->record->columns[id].name, "id") &&
        exports_is_of_studio(row->record) &&
        layouts_role_in_votes(reading->layouts, slice_of_text("annotation_id")).bytes +
                layouts_role_in_votes(reading->layouts, slice_of_text("completed_by")).bytes ==
            0)
        proposal_doubt(
            reading->layouts->proposal,
            json_sprintf(
                "%s: in JSON-MIN, Label Studio overwrites a task's own \"id\" with its number, so the answers may land on other cases; export CSV or JSON, or if the numbers are the cases' ids, add --column subject=id",
                reading->name));
}

/* Bare labels decide far less than labels with their scores. A column whose heading says nothing is a score only if it is never below one
 * half, or follows the label, and even then it may be a feature. */
static void proposal_doubt_score(const struct evidence_row *row, const struct upload_reading *reading, uint32_t i) {
    const struct survey_column *column = row->surveyed[i];
    const uint32_t vote = row->layout.places[COLUMN_VOTE];
    const bool is_headed =
        column->kind == HEADING_PREDICTION || column->kind == HEADING_MODEL || column->kind == HEADING_SCORE;
    if (row->roles[i] != COLUMN_REMARK || !survey_has_shares(column)) return;
    if (is_headed)
        proposal_remark_on_column(
            row, reading, i, proposal_doubt,
            "is passed over; give it to --column ignore, or if it says how sure the label is, add",
            COLUMN_CONFIDENCE);
    else if (column->kind == HEADING_OTHER && column->fractions >= SURVEY_TELLING_ROWS &&
             column->large + column->negatives == 0 &&
             (survey_may_be_confidence(column) ||
              (survey_has_flags(row->surveyed[vote]) && survey_agreement(row, (uint32_t[]){i, vote}, 2) > 0.8)))
        proposal_remark_on_column(row, reading, i, proposal_warn,
                                  "is passed over. If it says how sure the label is, add", COLUMN_CONFIDENCE);
}

static void proposal_warn_of_columns(const struct evidence_row *row, const struct upload_reading *reading) {
    const bool lacks_numbers =
        row->layout.places[COLUMN_VOTE] != LAYOUT_NONE && !row->layout.has_shares[row->layout.places[COLUMN_VOTE]] &&
        !row->has[COLUMN_CONFIDENCE] && !row->has[COLUMN_PROBABILITY] && !row->has[COLUMN_LOGLIK];
    for (uint32_t i = 0; i < row->record->count; i++) {
        const struct survey_column *column = row->surveyed[i];
        proposal_doubt_flaw(row, reading, i);
        if (row->is_given[i]) continue;
        /* Prodigy keeps the labels that the annotator has turned down. */
        if (row->roles[i] == COLUMN_REMARK && scan_is(column->name, "answer") &&
            dictionary_find(&column->words, slice_of_text("reject")) != NULL &&
            !choices_name(&reading->guide->choices, column->column) &&
            !choices_name(&row->layout.choices, column->column))
            proposal_remark_on_column(row, reading, i, proposal_doubt,
                                      "rejects some rows, which would still count; add --only answer=accept, or",
                                      COLUMN_IGNORE);
        if (reading->wants_answers) continue;
        if (row->spreads > 1 && row->roles[i] == COLUMN_VOTE &&
            words_occur(column->name, "final|overall|maj|majority|consensus|aggregate*|adjudicated|corrected"))
            proposal_remark_on_column(row, reading, i, proposal_warn,
                                      "counts as a judge, but may sum up the others. If it does, add", COLUMN_IGNORE);
        if (reading->wants_scores && lacks_numbers) proposal_doubt_score(row, reading, i);
    }
}

enum status proposal_check_columns(struct evidence_row *row, const struct upload_reading *reading,
                                   struct blame *ret_blame) {
    if (row->layout.pinned == NULL) TRY(proposal_check_truth(row, reading, ret_blame));
    if (reading->layouts == NULL) return STATUS_OK;
    struct proposal_review *proposal = reading->layouts->proposal;
    if (proposal->doubts_classes) TRY(proposal_check_counts(row, ret_blame));
    if (proposal->file.line == 0) proposal->file.line = row->record->line;
    proposal->file.has_scores |= row->layout.shape != LAYOUT_LABELS;
    proposal->has_usual_pair = vote_has_synonyms(row->terms.hypotheses);
    proposal->keeps_digits = reading->guide->keeps_digits;
    proposal_warn_of_columns(row, reading);
    proposal_doubt_other_votes(row, reading);
    proposal_doubt_exports(row, reading);
    proposal_watch_work(row, reading);
    proposal_watch_places(proposal, row, reading);
    return STATUS_OK;
}

bool proposal_wants_rows(const struct evidence_row *row, const struct upload_reading *reading) {
    return reading->layouts != NULL && (row->watches_work || reading->layouts->proposal->is_placed ||
                                        proposal_wants_words(reading->layouts->proposal, row));
}

void proposal_hear_row(const struct evidence_row *row, const struct upload_reading *reading) {
    if (!proposal_wants_rows(row, reading) || !row_is_chosen(row, reading->guide)) return;
    struct proposal_review *proposal = reading->layouts->proposal;
    if (row->watches_work) proposal_hear_work(row, reading);
    if (proposal->is_placed) proposal_hear_places(proposal, row);
    if (proposal_wants_words(proposal, row)) proposal_hear_words(row, reading);
}

enum status proposal_check_row(const struct evidence_row *row, const struct upload_reading *reading,
                               struct blame *ret_blame) {
    proposal_hear_row(row, reading);
    return row->record->form != NULL && reading->checked != NULL ? proposal_check_task(row, reading, ret_blame)
                                                                 : STATUS_OK;
}

enum status proposal_check_file(const struct upload_reading *reading, struct blame *ret_blame) {
    if (reading->layouts == NULL || reading->predict == NULL || reading->is_one_judge) return STATUS_OK;
    struct proposal_review *proposal = reading->layouts->proposal;
    struct proposal_file file = proposal->file;
    TRY(proposal_check_places(proposal, reading, ret_blame));
    TRY(proposal_check_answers(reading->layouts, ret_blame));
    proposal_sum_up_words(&proposal->words, reading->hypotheses, &file);
    file.name = strdup(reading->name);
    file.is_answers = reading->wants_answers;
    CHECK(file.name != NULL);
    memcpy(file.votes, reading->classes, sizeof file.votes);
    proposal->votes += file.is_answers ? 0 : reading->notes.rows;
    proposal->files = array_extended(proposal->files, proposal->count, sizeof file);
    proposal->files[proposal->count++] = file;
    proposal->file = (struct proposal_file){0};
    proposal->is_placed = false;
    return STATUS_OK;
}

/* All files. */

enum status proposal_check_classes(struct layouts *layouts, const char **ret_file, struct blame *ret_blame) {
    const struct proposal_review *proposal = layouts->proposal;
    size_t members = 0;
    if (!proposal->doubts_classes) return STATUS_OK;
    for (size_t i = 0; i < proposal->count; i++) members += !proposal->files[i].is_answers;
    TRY(proposal_check_words(layouts, members, ret_file, ret_blame));
    return proposal_check_names(layouts, members, ret_file, ret_blame);
}
