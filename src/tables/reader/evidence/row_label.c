/* Which class a label is for. A guess takes synonyms and digits, but a pinned layout lists its labels, and any other is refused. */
#include <stdio.h>

#include "reader/evidence/row_work.h"
#include "reader/evidence/vote.h"
#include "reader/guess/survey.h"
#include "reader/layout/layouts.h"
#include "text/scan.h"
#include "text/words.h"

enum { LABEL_INEXACT_MAX = 4096, LABEL_INEXACT_BYTES = 1024 };

/* What 1, true and a fraction are for. A question has a first hypothesis by the API, but "yes" answers only one that is plainly put. */
uint32_t row_affirmed(const struct row_work *work, uint32_t column) {
    const struct evidence_row *row = work->row;
    if (row->layout.classes[column] != PLAIN_NO_VOTE || work->reading->topic != NULL)
        return row->layout.classes[column];
    bool is_a_tell =
        row->is_given[column] || row->layout.is_outspoken || row->layout.count == 0 || row->record->form != NULL;
    return is_a_tell && vote_is_even(row->terms.hypotheses) &&
                   !words_are(row->record->values[column], "yes|no|y|n|t|f|on|off")
               ? 0
               : PLAIN_NO_VOTE;
}

enum status row_refuse_side(const struct row_work *work, uint32_t column) {
    const struct evidence_row *row = work->row;
    struct cell cell = row_cell_at(work, column);
    if (row->layout.count != 2)
        return advice_refuse(work->blame, &cell, STATUS_BAD_VALUE,
                             "is one number for more than two hypotheses; give a label, or a column for each");
    /* Only a heading that says nothing leaves it to the hypotheses: a "risk" is not that of passing. */
    const struct survey_column *surveyed = row->surveyed[column];
    uint32_t meant = vote_named_in(row->terms.hypotheses, surveyed->name);
    bool is_for_all = meant == PLAIN_NO_VOTE && (row->spreads > 1 || row->has[COLUMN_TRUTH]);
    bool is_neutral = row->spreads > 1 || heading_model_of(surveyed->name).bytes == 0 ||
                      row_knows(NULL, surveyed->name) ||
                      (surveyed->kind >= HEADING_LABEL && surveyed->kind <= HEADING_TRUTH);
    for (uint32_t h = 0; h < 2 && meant == PLAIN_NO_VOTE && is_neutral; h++)
        if (vote_is_affirmative(row->terms.hypotheses, h)) meant = h;
    (void)advice_refuse(work->blame, &cell, STATUS_CONFLICT,
                        "could be for either hypothesis; say which one 1 and true stand for, with ");
    advice_map(work->blame, is_for_all && is_neutral ? (struct column){0} : cell.column, slice_of_text("1"),
               meant != PLAIN_NO_VOTE ? (const char *)row->layout.names[meant].data : "CLASS");
    advice_add(work->blame, " (%.60s or %.60s)", (const char *)row->layout.names[0].data,
               (const char *)row->layout.names[1].data);
    return STATUS_CONFLICT;
}

/* Where -1 is a vote, 0 may as well be a tie as "false". */
static bool row_is_unclear_zero(const struct guide *guide, const struct cell *cell) {
    struct slice minus = slice_of_text("-1"), zero = slice_of_text("0");
    struct slice meant = guide_map(guide, cell->column, minus);
    return meant.data != minus.data && scan_is(cell->value, "0") && !meaning_abstains(meant) &&
           guide_map(guide, cell->column, zero).data == zero.data;
}

static uint32_t label_find_exact(const struct vote_layout *layout, struct slice word) {
    for (uint32_t h = 0; h < layout->count; h++)
        if (slice_equal(word, layout->names[h])) return h;
    return PLAIN_NO_VOTE;
}

static bool label_is_listed_abstention(const struct vote_layout *layout, struct slice word) {
    return layout->pinned != NULL && layouts_lists(json_object_get(layout->pinned, "abstain"), word);
}

/* Under a heading like "is_no", true says that of the heading's class, as 1 does, although the word is also a way to say yes. A cell
 * that is the other class's very name could be meant either way. */
static enum status label_follow_heading(const struct row_work *work, uint32_t column, const struct cell *cell,
                                        uint32_t *class) {
    const struct evidence_row *row = work->row;
    const uint32_t affirmed = row->layout.classes[column];
    const int truth = meaning_truth(cell->value);
    if (row->layout.count != 2 || affirmed >= 2 || truth < 0 || *class == PLAIN_NO_VOTE ||
        vote_is_numbered(row->terms.hypotheses) || guide_release(work->reading->guide) != RELEASE_LATEST)
        return STATUS_OK;
    const uint32_t meant = truth == 1 ? affirmed : 1 - affirmed;
    if (meant == *class) return STATUS_OK;
    if (vote_find_name(row->terms.hypotheses, cell->value) == PLAIN_NO_VOTE) {
        *class = meant;
        return STATUS_OK;
    }
    (void)advice_refuse(work->blame, cell, STATUS_CONFLICT,
                        "may name a class, or answer the heading; say which class it is, as with ");
    advice_map(work->blame, cell->column, cell->value, (const char *)row->layout.names[meant].data);
    return STATUS_CONFLICT;
}

/* A name of a hypothesis is a vote, even "unknown". So is "failed" if failing is one of them. `cell` is after the user's rules. */
static enum status label_interpret(const struct row_work *work, uint32_t column, struct cell cell,
                                   uint32_t *ret_class) {
    const struct vote_layout *layout = &work->row->layout;
    const json_t *hypotheses = work->row->terms.hypotheses;
    const struct guide *guide = work->reading->guide;
    if (row_is_unclear_zero(guide, &cell))
        return advice_remedy(work->blame, &cell,
                             advice_refuse(work->blame, &cell, STATUS_BAD_VALUE, "may be a tie, since -1 is a vote"),
                             "abstain|a hypothesis");
    if (label_is_listed_abstention(layout, cell.value)) return STATUS_OK;
    const uint32_t affirmed = row_affirmed(work, column);
    *ret_class = affirmed < 2 && cell.value.bytes == 1 && (cell.value.data[0] | 1) == '1'
                     ? layout->digits[affirmed][cell.value.data[0] - '0']
                     : vote_find(hypotheses, cell.value, affirmed);
    struct slice rest = guide_map_rest(guide, cell.column);
    if (*ret_class == PLAIN_NO_VOTE && rest.bytes > 0 && !meaning_abstains(cell.value))
        *ret_class = vote_find(hypotheses, cell.value = rest, affirmed);
    if (*ret_class != PLAIN_NO_VOTE || vote_abstains(hypotheses, cell.value)) return STATUS_OK;
    if (layout->count == 2 && vote_find(hypotheses, cell.value, 0) != PLAIN_NO_VOTE)
        return row_refuse_side(work, column);
    return vote_refuse(hypotheses, &cell, work->blame);
}

/* For a warning. The short path has no layouts, and leaves a new word to the general one. */
static enum status label_note_inexact(const struct row_work *work, const struct cell *cell, uint32_t class) {
    struct label_list *list = &work->row->memory->labels;
    struct dictionary_entry *entry;
    if (cell->value.bytes > LABEL_INEXACT_BYTES || list->inexact.count >= LABEL_INEXACT_MAX ||
        dictionary_find(&list->inexact, cell->value) != NULL)
        return STATUS_OK;
    if (work->reading->layouts == NULL) return STATUS_NOT_FOUND;
    dictionary_enter(&list->inexact, &cell->value, 1, &entry);
    const json_t *hypotheses = work->row->terms.hypotheses;
    if (vote_find_name(hypotheses, cell->value) != PLAIN_NO_VOTE ||
        vote_find(hypotheses, cell->value, 0) == PLAIN_NO_VOTE)
        return STATUS_OK;
    const size_t used = strlen(list->interpreted);
    struct names shown = {""};
    (void)names_add(&shown, cell->value);
    (void)snprintf(list->interpreted + used, sizeof list->interpreted - used, "%s\"%.40s\" as \"%.64s\"",
                   used > 0 ? ", " : "", shown.text, (const char *)work->row->layout.names[class].data);
    if (used == 0) list->interpreted_line = cell->line;
    return STATUS_OK;
}

/* LABEL_LIST_UNKNOWN if the layout does not list it. */
static uint32_t label_find_listed(const struct evidence_row *row, uint32_t column, struct slice label) {
    const struct vote_layout *layout = &row->layout;
    const json_t *listed = layout->labels[column] != NULL ? label_list_find(layout->labels[column], label) : NULL;
    if (json_is_null(listed)) return PLAIN_NO_VOTE;
    if (listed != NULL) label = slice_of(json_string_value(listed), json_string_length(listed));
    const uint32_t class =
        listed != NULL || layout->labels[column] == NULL ? label_find_exact(layout, label) : PLAIN_NO_VOTE;
    return class != PLAIN_NO_VOTE ? class
           : listed != NULL       ? vote_find_name(row->terms.hypotheses, label)
                                  : LABEL_LIST_UNKNOWN;
}

static enum status label_read_listed(const struct row_work *work, uint32_t column, struct cell cell,
                                     uint32_t *ret_class) {
    const uint32_t class = label_find_listed(work->row, column, cell.value);
    if (class != LABEL_LIST_UNKNOWN) *ret_class = class;
    if (class != LABEL_LIST_UNKNOWN || label_is_listed_abstention(&work->row->layout, cell.value)) return STATUS_OK;
    const struct slice rest = guide_map_rest(work->reading->guide, cell.column);
    if (rest.bytes == 0)
        return advice_refuse(
            work->blame, &cell, STATUS_BAD_VALUE,
            "is unknown to --layout; add it there to this column's \"labels\" with its class, or to \"abstain\"");
    if (meaning_abstains(cell.value)) return STATUS_OK;
    cell.value = rest;
    return label_interpret(work, column, cell, ret_class);
}

/* A tool's word for a task without a vote is no label, even if a class has that name. */
static bool label_is_mark(const struct row_work *work, uint32_t column) {
    const struct named_row *record = work->row->record;
    return record->state >= WORK_SKIPPED && record->roles[column] == COLUMN_VOTE &&
           guide_release(work->reading->guide) < RELEASE_0_8;
}

enum status row_read_label(const struct row_work *work, uint32_t column, uint32_t *ret_class) {
    const struct vote_layout *layout = &work->row->layout;
    const struct cell written = row_cell_at(work, column);
    struct cell cell = written;
    cell.value = vote_map(work->reading->guide, cell.column, cell.value);
    const bool is_mapped = cell.value.data != written.value.data;
    *ret_class = PLAIN_NO_VOTE;
    if (cell.value.bytes == 0 || (!is_mapped && label_is_mark(work, column))) return STATUS_OK;
    if (layout->is_exact && !is_mapped) return label_read_listed(work, column, cell, ret_class);
    *ret_class = label_find_exact(layout, cell.value);
    const bool is_exact = *ret_class != PLAIN_NO_VOTE;
    if (!is_exact) TRY(label_interpret(work, column, cell, ret_class));
    if (!is_mapped) TRY(label_follow_heading(work, column, &cell, ret_class));
    if (!is_exact && layout->pinned != NULL && !is_mapped && *ret_class != PLAIN_NO_VOTE)
        return label_note_inexact(work, &cell, *ret_class);
    const uint32_t listed =
        layout->labels[column] != NULL ? label_find_listed(work->row, column, written.value) : *ret_class;
    if (listed == LABEL_LIST_UNKNOWN || listed == *ret_class) return STATUS_OK;
    return advice_refuse(work->blame, &written, STATUS_CONFLICT,
                         "means one thing by the \"labels\" in --layout, and another by a rule of --map; remove one");
}

/* Stray replies that a rule for all others takes are not worth listing. */
static void label_list_one(struct row_work *work, uint32_t column) {
    const struct evidence_row *row = work->row;
    const struct upload_reading *reading = work->reading;
    const struct cell cell = row_cell_at(work, column);
    uint32_t class;
    if (!label_list_wants(&row->memory->labels, cell.column, cell.value) || label_is_mark(work, column) ||
        (cell.role == COLUMN_VOTE && !(reading->checked != NULL && column == row_answer_column(row)) &&
         row_has_share(work, column)))
        return;
    const bool is_truth = cell.role == COLUMN_TRUTH || (reading->wants_answers && column == row_answer_column(row));
    enum status status = row_read_label(work, column, &class);
    if (status == STATUS_OK && class == PLAIN_NO_VOTE && is_truth && reading->wants_scores)
        status = row_check_unanswered(work, column);
    if (status != STATUS_OK)
        class = is_truth && !row->layout.is_exact && (reading->checked != NULL || row->layout.skips_odd_truths)
                    ? PLAIN_NO_VOTE
                    : LABEL_LIST_UNKNOWN;
    if (class != PLAIN_NO_VOTE || guide_map_rest(reading->guide, cell.column).bytes == 0 ||
        vote_map(reading->guide, cell.column, cell.value).data != cell.value.data)
        label_list_add(&row->memory->labels, cell.column, cell.value, class);
}

void row_list_labels(const struct evidence_row *row, struct upload_reading *reading) {
    struct blame unused;
    struct row_work work = {.row = row, .reading = reading, .blame = &unused, .spread = LAYOUT_NONE};
    if (!row_is_chosen(row, reading->guide)) return;
    for (uint32_t i = 0; i < row->record->count; i++)
        if (row->roles[i] == COLUMN_VOTE || row->roles[i] == COLUMN_TRUTH) label_list_one(&work, i);
}
