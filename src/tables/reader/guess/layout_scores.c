/* Finds the columns that hold a number for each class. The rule is that a number belongs to the hypothesis that its column is
 * named after, and never to the one in its place (reader/guess/layout.h). */
#include <math.h>

#include "reader/evidence/vote.h"
#include "reader/guess/layout.h"
#include "reader/guess/survey.h"
#include "text/scan.h"
#include "text/words.h"

/* A class may be called "error" or "question", so a role that a name has suggested gives way. */
static bool scores_may_be_in(const struct evidence_row *row, const struct guide *guide, uint32_t i) {
    const struct survey_column *column = row->surveyed[i];
    if (column->filled > 0 && !survey_is_numeric(column)) return false;
    if (guide_assigns(guide, COLUMN_VOTE) || guide_assigns(guide, COLUMN_PROBABILITY))
        return row->is_given[i] && (row->roles[i] == COLUMN_VOTE || row->roles[i] == COLUMN_PROBABILITY);
    return !row->is_given[i] && (row->roles[i] == COLUMN_REMARK || column->fractions > 0 || column->large == 0);
}

/* Sets the column's class, which may be none, and returns its heading. */
static struct heading scores_name(struct evidence_row *row, const struct guide *guide, uint32_t i) {
    const json_t *hypotheses = row->terms.hypotheses;
    struct slice name = row->record->names[i], one = slice_of_text("1");
    struct slice meant = guide_map(guide, row->record->columns[i], one);
    bool is_told = meant.data != guide_map(guide, (struct column){0}, one).data && row->surveyed[i]->fractions > 0;
    struct heading whole = {.judge = slice_of(name.data, row->spreads > 1 && is_told ? name.bytes : 0),
                            .word = is_told ? meant : name};
    row->layout.classes[i] = vote_find_class(hypotheses, guide, whole.word);
    if (row->layout.classes[i] != PLAIN_NO_VOTE) return whole;
    struct heading heading = heading_of_class(name);
    row->layout.classes[i] = vote_find_class(hypotheses, guide, heading.word);
    return heading;
}

/* Whole numbers under "0", "1" and "2" may as well be the labels of three judges, and under a lone "spam" they are labels. */
static bool scores_are_labels(const struct evidence_row *row, const struct heading *headings, uint32_t leader) {
    uint32_t count = 0, rows = row->surveyed[leader]->scores;
    double sum = 0;
    bool are_scores = false;
    for (uint32_t i = leader; i < row->record->count; i++) {
        if (row->layout.leaders[i] != leader) continue;
        are_scores |=
            row->surveyed[i]->fractions > 0 || row->surveyed[i]->kind == HEADING_SCORE || headings[i].judge.bytes > 0;
        sum += row->surveyed[i]->sum;
        count++;
    }
    /* pandas heads any Series with "0". */
    if (count == 1 && scan_is(row->record->names[leader], "0") &&
        headings[leader].word.data == row->record->names[leader].data)
        return true;
    if (are_scores) return false;
    /* Under "p_0", a 1 is for the class 0. */
    const bool is_of_zero = row->layout.count == 2 && scan_is(headings[leader].word, "0") &&
                            scan_is(scan_before(row->record->names[leader], "_0 (["), "p pr");
    if (count == 1 && !is_of_zero) return row->surveyed[leader]->large == 0 || row->layout.count > 2;
    if (!scan_only(headings[leader].word, SCAN_DIGITS)) return false;
    for (uint32_t i = 0; i < row->record->count; i++)
        if (row->layout.leaders[i] != leader && scan_only(heading_of_class(row->record->names[i]).word, SCAN_DIGITS))
            return true;
    if (count == 1) return false;
    return count < row->layout.count || (fabs(sum - rows) > 0.5 && fabs(sum - 100.0 * rows) > rows);
}

/* Takes the columns of the judge whose first is `leader`. */
static enum status scores_take_judge(struct evidence_row *row, struct heading heading, uint32_t leader,
                                     struct blame *ret_blame) {
    struct vote_layout *layout = &row->layout;
    bool has[HYPOTHESES_MAX + 1] = {0};
    uint32_t count = 0, missing = 0;
    for (uint32_t i = leader; i < row->record->count; i++) {
        if (layout->leaders[i] != leader) continue;
        if (has[layout->classes[i]])
            return layout_refuse(row, i, "is the second for its class; leave one out, as with", COLUMN_IGNORE,
                                 ret_blame);
        has[layout->classes[i]] = true;
        layout_assign(row, i, COLUMN_LOGLIK);
        count++;
    }
    while (has[missing]) missing++;
    if (count < layout->count && layout->count > 2)
        return blame_line(
            ret_blame, row->record->line, STATUS_MISSING,
            "beside \"%.*s\" there is no column of numbers for the class \"%.60s\"; if it has another name, add --map 'NAME=%.60s'; if the model lacks it, give it a column with probability 0",
            (int)row->record->names[leader].bytes, (const char *)row->record->names[leader].data,
            (const char *)layout->names[missing].data, (const char *)layout->names[missing].data);
    enum layout_shape shape = count < layout->count ? LAYOUT_ONE_OF_TWO : LAYOUT_COLUMNS;
    if (layout->shape != LAYOUT_LABELS && layout->shape != shape)
        return blame_line(ret_blame, row->record->line, STATUS_MISSING,
                          "some judges have a column for each class, and others lack one");
    layout->shape = shape;
    layout->is_marked = heading.is_marked;
    row_spread(row, leader, COLUMN_LOGLIK);
    row->name_bytes[leader] = heading.judge.bytes;
    return STATUS_OK;
}

/* Scores in one cell are named by a list of labels beside them, or else by their places: 0, 1 and so on. */
static enum status scores_find_list(struct evidence_row *row, struct blame *ret_blame) {
    for (uint32_t i = 0; i < row->record->count; i++) {
        const struct survey_column *column = row->surveyed[i];
        bool is_named = column->kind == HEADING_SCORE || column->kind == HEADING_PREDICTION;
        if (2 * column->lists <= column->filled || column->negatives + column->positives == 0 ||
            !(row->roles[i] == COLUMN_PROBABILITY || (layout_is_open(row, i) && is_named)))
            continue;
        if (row->layout.shape == LAYOUT_LIST)
            return layout_refuse(row, i, "is a second list of scores; leave one out, as with", COLUMN_IGNORE,
                                 ret_blame);
        row->layout.shape = LAYOUT_LIST;
        row->layout.leaders[i] = i;
        layout_assign(row, i, COLUMN_LOGLIK);
    }
    for (uint32_t i = 0; i < row->record->count && row->layout.shape == LAYOUT_LIST && !row->has[COLUMN_TYPE]; i++)
        if (layout_is_open(row, i) && row->surveyed[i]->lists > 0 &&
            words_occur(row->record->names[i], "label*|class*"))
            layout_assign(row, i, COLUMN_TYPE);
    return STATUS_OK;
}

enum status layout_find_scores(struct evidence_row *row, const struct guide *guide, struct blame *ret_blame) {
    struct vote_layout *layout = &row->layout;
    struct heading headings[CSV_FIELDS_MAX] = {0};
    for (uint32_t i = 0; i < row->record->count; i++) {
        uint32_t leader = 0;
        headings[i] = scores_name(row, guide, i);
        while (leader < i &&
               (layout->leaders[leader] != leader || !slice_equal(headings[leader].judge, headings[i].judge)))
            leader++;
        layout->leaders[i] =
            layout->classes[i] != PLAIN_NO_VOTE && scores_may_be_in(row, guide, i) ? leader : LAYOUT_NONE;
    }
    for (uint32_t i = 0; i < row->record->count; i++)
        if (layout->leaders[i] == i && !scores_are_labels(row, headings, i))
            TRY(scores_take_judge(row, headings[i], i, ret_blame));
    if (layout->shape == LAYOUT_LABELS && !guide_assigns(guide, COLUMN_VOTE)) TRY(scores_find_list(row, ret_blame));
    /* The chosen class's score once more says nothing new. */
    for (uint32_t i = 0; i < row->record->count && layout->shape != LAYOUT_LABELS; i++)
        if (row->roles[i] == COLUMN_PROBABILITY || row->roles[i] == COLUMN_CONFIDENCE)
            layout_assign(row, i, COLUMN_IGNORE);
    layout_recount(row);
    return STATUS_OK;
}

enum status layout_check_unnamed(const struct evidence_row *row, struct blame *ret_blame) {
    struct slice names[CSV_FIELDS_MAX];
    struct names classes = {""};
    uint32_t count = 0, scores = 0;
    double sum = 0;
    bool are_shares = true;
    /* Beside columns that are called scores, other numbers are features. A single one is no class's. */
    for (uint32_t i = 0; i < row->record->count; i++)
        scores += layout_is_open(row, i) && row->surveyed[i]->kind == HEADING_SCORE;
    for (uint32_t i = 0; i < row->record->count; i++) {
        if (!layout_is_open(row, i) || row->surveyed[i]->fractions == 0 || row->surveyed[i]->filled == 0) continue;
        if ((scores >= 2) != (row->surveyed[i]->kind == HEADING_SCORE)) continue;
        are_shares &= survey_has_shares(row->surveyed[i]);
        names[count++] = row->record->names[i];
        sum += row->surveyed[i]->sum / row->surveyed[i]->filled;
    }
    if (count < 2 || row->layout.count == 0) return STATUS_OK;
    for (uint32_t h = 0; h < row->layout.count; h++) (void)names_add(&classes, row->layout.names[h]);
    (void)blame_line(
        ret_blame, row->record->line, STATUS_BAD_VALUE,
        "no column is called vote, or named after one of the hypotheses (%.100s); --map NAME=HYPOTHESIS renames one",
        classes.text);
    if (count == row->layout.count && (count > 2 || fabs(sum - 1) < 0.01 || sum < 0 || sum > count)) {
        vote_advise_order(row->terms.hypotheses, names, ret_blame);
    } else if (!are_shares) {
        advice_add(ret_blame, "; or name each judge with --column vote=NAME");
    } else if (row->layout.count == 2) {
        advice_add(ret_blame, "; or if each is a judge's probability, add");
        for (uint32_t i = 0; i < count; i++) {
            advice_add(ret_blame, " ");
            advice_column(ret_blame, COLUMN_VOTE, (struct column){names[i], 0});
        }
    }
    return STATUS_BAD_VALUE;
}
