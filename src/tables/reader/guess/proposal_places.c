/* The second check of a proposal (reader/guess/proposal.h). Files without ids are joined by the places of their rows, which gives a case the votes
 * of another if one file was sorted. A column that both have, such as a date, can show that. */
#include <math.h>

#include "reader/guess/proposal_work.h"
#include "reader/guess/row_order.h"
#include "text/scan.h"
#include "text/words.h"

enum { PROPOSAL_BINS_MAX = 20 };
enum { PROPOSAL_TELLING_VALUES = 8 }; /* two columns with so many don't have each as often by chance */

struct proposal_order {
    struct column column;
    size_t file;
    bool is_telling, may_be_own;
    bool is_no_subject; /* a cell is empty or too long for one */
    struct row_order rows;
};

void proposal_free_order(struct proposal_order *order) {
    free((void *)(uintptr_t)order->column.name.data);
    free(order);
}

static bool proposal_goes_by_place(const struct evidence_row *row, const struct upload_reading *reading) {
    const uint32_t subject = row->layout.places[COLUMN_SUBJECT];
    if (reading->is_one_judge || reading->predict == NULL || reading->subject != NULL || row->has[COLUMN_SOURCE] ||
        (reading->is_alone && !reading->shares_guide))
        return false;
    return !row->has[COLUMN_SUBJECT] ||
           (subject != LAYOUT_NONE && row->surveyed[subject]->kind == HEADING_INDEX &&
            survey_is_numeric(row->surveyed[subject]) && !guide_assigns(reading->guide, COLUMN_SUBJECT));
}

/* The first of that name, among the files from `file` on; or NULL. */
static struct proposal_order *proposal_find_order(const struct proposal_review *proposal, struct column column,
                                                  size_t file) {
    for (uint32_t i = 0; i < proposal->orders_count; i++)
        if (proposal->orders[i]->file >= file &&
            column_is((struct column){proposal->orders[i]->column.name, 0}, column.name))
            return proposal->orders[i];
    return NULL;
}

/* Deciles and folds are a few numbers in a row, each about as frequent as the next. */
static bool proposal_has_bins(const struct survey_column *column) {
    const double count = (double)column->words.count, usual = column->counted / count;
    if (column->words.count > PROPOSAL_BINS_MAX || column->scores < column->filled ||
        column->fractions + column->negatives > 0 || column->sum > count * column->filled)
        return false;
    for (const struct dictionary_entry *entry = NULL; (entry = dictionary_next(&column->words, entry)) != NULL;)
        if (fabs(entry->value - usual) > 1 + usual / 3) return false;
    return usual >= 2;
}

/* A rank or a fold is a model's own, although each has the same values. */
void proposal_watch_places(struct proposal_review *proposal, const struct evidence_row *row,
                           const struct upload_reading *reading) {
    const bool goes_by_place = proposal_goes_by_place(row, reading);
    proposal->is_placed = false;
    for (uint32_t i = 0; i < row->record->count; i++) {
        const struct survey_column *column = row->surveyed[i];
        const bool is_truth = i == proposal_truth_column(row, reading);
        const bool is_unread =
            row->roles[i] == COLUMN_REMARK || row->roles[i] == COLUMN_TIME ||
            (reading->wants_answers && row->roles[i] == COLUMN_VOTE && !proposal_has_votes(row, i));
        proposal->placed[i] = NULL;
        if (!goes_by_place || column->kind == HEADING_ASIDE || column->kind == HEADING_SCORE ||
            !(is_unread || is_truth))
            continue;
        struct proposal_order *order = proposal_find_order(proposal, row->record->columns[i], proposal->count);
        if (order == NULL && proposal->orders_count < PROPOSAL_ORDERS_MAX) {
            order = proposal->orders[proposal->orders_count++] = calloc(1, sizeof *order);
            CHECK(order != NULL);
            order->column = survey_keep_column(row->record->columns[i]);
            order->file = proposal->count;
            order->may_be_own = !is_truth && column->counted > 0 && proposal_has_bins(column);
            order->is_telling = row->roles[i] == COLUMN_TIME || column->words.count >= PROPOSAL_TELLING_VALUES ||
                                (column->counted == 0 && column->filled > 0) ||
                                (is_truth && column->filled >= SURVEY_TELLING_ROWS && !reading->takes_truth);
        }
        proposal->placed[i] = order;
        proposal->is_placed = true;
    }
}

void proposal_hear_places(struct proposal_review *proposal, const struct evidence_row *row) {
    const struct named_row *record = row->record;
    const uint32_t subject = row->layout.places[COLUMN_SUBJECT];
    const uint64_t place = subject != LAYOUT_NONE ? row_order_hash(record->values[subject]) : row->number;
    for (uint32_t i = 0; i < record->count; i++) {
        struct proposal_order *order = proposal->placed[i];
        if (order == NULL) continue;
        order->is_no_subject |= record->values[i].bytes == 0 || record->values[i].bytes > SUBJECT_BYTES_MAX;
        if (record->values[i].bytes > 0) row_order_add(&order->rows, record->values[i], place, record->line);
    }
}

/* Only the first file's column of each name is kept. 0.7.0 drew its samples without this check. */
enum status proposal_check_places(struct proposal_review *proposal, const struct upload_reading *reading,
                                  struct blame *ret_blame) {
    for (uint32_t i = proposal->orders_count; i-- > 0 && proposal->orders[i]->file == proposal->count;) {
        struct proposal_order *order = proposal->orders[i];
        const struct proposal_order *first = proposal_find_order(proposal, order->column, 0);
        uint64_t line = proposal->file.line;
        row_order_finish(&order->rows);
        if (first == NULL || first->file == proposal->count) continue;
        if (row_order_differs(&first->rows, &order->rows, order->is_telling, &line)) {
            (void)blame_line(
                ret_blame, line, STATUS_CONFLICT,
                "rows would be joined by their places, but the column \"%s\" has another order than in %.200s; sort the files alike, or ",
                proposal_shown(order->column.name).text, proposal->files[first->file].name);
            const bool can_join = !order->is_no_subject && !first->is_no_subject;
            advice_add(ret_blame, can_join ? "join by it with " : "give both a column of ids");
            if (can_join) advice_column(ret_blame, COLUMN_SUBJECT, order->column);
            advice_add(ret_blame, "; if it says nothing about the cases, add ");
            advice_column(ret_blame, COLUMN_IGNORE, order->column);
            if (!order->may_be_own && guide_release(reading->guide) != RELEASE_0_7) return STATUS_CONFLICT;
            proposal_warn(proposal, json_sprintf("%s: %s", reading->name, ret_blame->text));
        }
        proposal->orders[i] = proposal->orders[--proposal->orders_count];
        proposal_free_order(order);
    }
    return STATUS_OK;
}

/* Label Studio numbers its tasks by their places too, and keeps the cases' own ids in their data. */
enum status proposal_check_task(const struct evidence_row *row, const struct upload_reading *reading,
                                struct blame *ret_blame) {
    const struct named_row *record = row->record;
    const uint32_t id = row->layout.places[COLUMN_SUBJECT];
    if (id == LAYOUT_NONE || !scan_is(record->columns[id].name, "id") || row->layout.pinned != NULL ||
        guide_assigns(reading->guide, COLUMN_SUBJECT))
        return STATUS_OK;
    for (uint32_t i = 0; i < record->count; i++) {
        if (!words_are(record->columns[i].name,
                       "data id|data subject|data case|data case id|data item id|data sample id|data uid") ||
            slice_equal(record->values[i], record->values[id]) ||
            dictionary_find(reading->checked, record->values[i]) == NULL)
            continue;
        (void)blame_line(ret_blame, record->line, STATUS_CONFLICT,
                         "task %s would be joined by its number, but its data names another case; choose ",
                         proposal_shown(record->values[id]).text);
        advice_column(ret_blame, COLUMN_SUBJECT, record->columns[i]);
        advice_add(ret_blame, " or --column subject=id");
        return STATUS_CONFLICT;
    }
    return STATUS_OK;
}
