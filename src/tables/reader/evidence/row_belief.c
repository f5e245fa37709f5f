/* A question weighs how sure a judge is, but takes no proofs. This turns a row's numbers into a tell's: those that the API knows
 * keep their digits, and certainty becomes a finite weight. */
#include <float.h>
#include <math.h>
#include <stdio.h>
#include <stdlib.h>

#include "base/check.h"
#include "base/decimal.h"
#include "base/num.h"
#include "reader/evidence/row_work.h"
#include "reader/evidence/vote.h"
#include "reader/field/score.h"
#include "reader/guess/survey.h"
#include "text/fields.h"
#include "text/words.h"

/* Whether it is a number. Beyond the range or the scale, only its sign and rough size are kept. */
static bool row_parse(const char *number, int64_t *ret_value) {
    enum status status = decimal_parse(slice_of_text(number), VOTE_SCALE, ret_value);
    if (status == STATUS_OK || status == STATUS_NOT_A_NUMBER) return status == STATUS_OK;
    double value = strtod(number, NULL);
    *ret_value = value > 9 ? INT64_MAX : value < -9 ? -INT64_MAX : (int64_t)(value * (double)VOTE_ONE) | 1;
    return true;
}

/* The cell has a number unless `ret_number` is empty. */
static enum status row_take_number(struct row_work *work, enum column_role role,
                                   char ret_number[AMOUNT_BYTES_MAX + 1]) {
    struct cell cell = row_cell(work, role);
    ret_number[0] = '\0';
    if (role == COLUMN_PROBABILITY && words_are(cell.value, "true|false"))
        cell.value = slice_of_text(meaning_truth(cell.value) == 1 ? "1" : "0");
    return meaning_abstains(cell.value) ? STATUS_OK : row_spell(work, &cell, cell.value, ret_number);
}

static enum status row_set_number(struct row_work *work, enum column_role role) {
    char number[AMOUNT_BYTES_MAX + 1];
    TRY(row_take_number(work, role, number));
    if (number[0] != '\0') evidence_set_text(work->tell, column_role_name(role), number);
    return STATUS_OK;
}

static enum status row_set_loglik(struct row_work *work) {
    struct cell cell = row_cell(work, COLUMN_LOGLIK);
    if (meaning_abstains(cell.value)) return STATUS_OK;
    json_t *list = json_array();
    MUST(json_object_set_new(work->tell, "loglik", list));
    struct slice parts[HYPOTHESES_MAX + 1];
    uint32_t count = score_split(cell.value, HYPOTHESES_MAX + 1, parts);
    for (uint32_t h = 0; h < count && h <= HYPOTHESES_MAX; h++) {
        char number[AMOUNT_BYTES_MAX + 1];
        TRY(row_spell(work, &cell, vote_whole(parts[h]).bytes + 1 == parts[h].bytes ? vote_whole(parts[h]) : parts[h],
                      number));
        json_t *value = json_string(number);
        MUST(json_array_append_new(list, value != NULL ? value : json_string("")));
    }
    return STATUS_OK;
}

/* By the fewest digits that give this double, which are those that were written. */
static int64_t row_exact(double share) {
    char number[32];
    int64_t value = 0;
    for (int digits = DBL_DIG; digits <= DBL_DECIMAL_DIG; digits++) {
        (void)snprintf(number, sizeof number, "%.*g", digits, share);
        if (strtod(number, NULL) == share) break;
    }
    (void)row_parse(number, &value);
    return value;
}

/* A certain vote would be a proof, so it counts as right with a given probability. But 1.0 is worth no less than the 0.999
 * in another row of its column. */
static int64_t row_certainty(const struct row_work *work, uint32_t column) {
    const struct evidence_row *row = work->row;
    int64_t right = 0;
    MUST(decimal_parse(slice_of_text(work->reading->certain), VOTE_SCALE, &right));
    for (uint32_t i = 0; i < row->record->count && column != LAYOUT_NONE; i++) {
        const struct survey_column *surveyed = row->surveyed[i];
        if (i != column && (row->layout.shape != LAYOUT_COLUMNS || row->layout.leaders[i] != column)) continue;
        bool is_percent = row->layout.scale == SCALE_PERCENTAGES && surveyed->large > 0;
        int64_t high = row_exact(is_percent ? surveyed->below_hundred / 100 : surveyed->below_one);
        int64_t low = row_exact(surveyed->above_zero / (is_percent ? 100 : 1));
        if (high > right && high < VOTE_ONE) right = high;
        if (low > 0 && VOTE_ONE - low > right) right = VOTE_ONE - low;
    }
    return right;
}

static void row_set_share(struct row_work *work, uint32_t count, uint32_t owner, int64_t share, uint32_t column) {
    bool is_certain = share == 0 || share == VOTE_ONE;
    work->reading->votes += is_certain;
    vote_weigh(count, share == 0 ? 1 - owner : owner, is_certain ? row_certainty(work, column) : share, work->tell);
}

/* The hypothesis that a tell is for; UINT32_MAX if there is no single one. */
static uint32_t row_favoured(const json_t *tell) {
    const json_t *list = json_object_get(tell, "loglik");
    const char *llr = json_string_value(json_object_get(tell, "llr"));
    const char *single = llr != NULL ? llr : json_string_value(json_object_get(tell, "probability"));
    double most = single == NULL ? 0 : strtod(single, NULL) - (llr != NULL ? 0 : 0.5);
    uint32_t favoured = most > 0 ? 0 : most < 0 ? 1 : UINT32_MAX;
    for (uint32_t h = 0; h < json_array_size(list); h++) {
        double value = strtod(json_string_value(json_array_get(list, h)), NULL);
        if (h == 0 || value >= most) favoured = h == 0 || value > most ? h : UINT32_MAX;
        if (h == 0 || value > most) most = value;
    }
    return favoured;
}

static void row_set_divided(struct row_work *work, double share) {
    double scores[2] = {share, 1 - share};
    MUST(base_rates_divide(&work->row->rates, &(struct prediction){.form = PREDICTION_PROBABILITIES}, scores,
                           work->blame));
    row_set_share(work, 2, 0, row_exact(scores[0]), work->row->layout.places[COLUMN_PROBABILITY]);
}

/* As in the API, it is the first hypothesis's. */
static enum status row_set_probability(struct row_work *work) {
    char number[AMOUNT_BYTES_MAX + 1];
    int64_t value = -1;
    TRY(row_take_number(work, COLUMN_PROBABILITY, number));
    if (row_parse(number, &value) && (value == 0 || value == VOTE_ONE))
        row_set_share(work, 2, 0, value, work->row->layout.places[COLUMN_PROBABILITY]);
    else if (number[0] != '\0')
        evidence_set_text(work->tell, "probability", number);
    TRY(row_check_watched(work, row_favoured(work->tell)));
    if (work->row->rates.classes == 2 && value > 0 && value < VOTE_ONE) row_set_divided(work, strtod(number, NULL));
    return STATUS_OK;
}

static void row_set_scores(struct row_work *work, const struct row_vote *vote) {
    enum { NATS_SCALE = 9, NATS_MAX = 50 };
    uint32_t count = work->row->layout.count;
    double nats[HYPOTHESES_MAX], most = -HUGE_VAL;
    for (uint32_t h = 0; h < count; h++) {
        nats[h] = vote->prediction.form == PREDICTION_LOGARITHMS ? vote->scores[h] : log(vote->scores[h]);
        if (isinf(nats[h]) && vote->prediction.form == PREDICTION_PROBABILITIES)
            nats[h] = log((double)(VOTE_ONE - row_certainty(work, vote->column)) / (double)VOTE_ONE / (count - 1));
        most = fmax(most, nats[h]);
    }
    json_t *list = json_array();
    for (uint32_t h = 0; h < count; h++)
        MUST(json_array_append_new(list,
                                   evidence_decimal(llround(fmax(nats[h] - most, -NATS_MAX) * 1e9), NATS_SCALE)));
    MUST(json_object_set_new(work->tell, "loglik", list));
}

static enum status row_check_ratio(struct row_work *work, uint32_t column) {
    uint32_t label, favoured = row_favoured(work->tell);
    if (row_has_share(work, column)) return STATUS_OK;
    enum status status = row_read_label(work, column, &label);
    if (status != STATUS_OK) return status == STATUS_MISSING ? STATUS_OK : status;
    if (label == PLAIN_NO_VOTE) row_abstain(work, row_cell(work, COLUMN_VOTE).value);
    if (label == PLAIN_NO_VOTE || favoured == label || favoured == UINT32_MAX) return STATUS_OK;
    struct cell cell = row_cell(work, json_object_get(work->tell, "llr") != NULL ? COLUMN_LLR : COLUMN_LOGLIK);
    return advice_remedy(work->blame, &cell,
                         advice_refuse(work->blame, &cell, STATUS_CONFLICT, "contradicts the vote beside it"), NULL);
}

static enum status row_set_vote(struct row_work *work) {
    struct row_vote vote;
    struct prediction *prediction = row_vote_begin(work, &vote);
    TRY(row_read_vote(work, &vote));
    if (work->meaning.omission != OMISSION_NONE) return STATUS_OK;
    if (vote.owner != PLAIN_NO_VOTE)
        row_set_share(work, (uint32_t)num_max_u64(work->row->layout.count, 2), vote.owner, row_exact(vote.share),
                      vote.column);
    else
        row_set_scores(work, &vote);
    prediction->subject =
        row_cell(work, work->row->has[COLUMN_OBSERVATION] ? COLUMN_OBSERVATION : COLUMN_SUBJECT).value;
    row_note_sample(work, prediction);
    return STATUS_OK;
}

enum status row_set_amounts(struct row_work *work) {
    const struct evidence_row *row = work->row;
    bool has_scores = row->layout.shape != LAYOUT_LABELS;
    uint32_t label = row_label_column(work);
    TRY(row_set_number(work, COLUMN_LLR));
    if (!has_scores) TRY(row_set_loglik(work));
    if (row->has[COLUMN_VALUE]) TRY(row_set_value(work));
    bool has_ratio = json_object_get(work->tell, "llr") != NULL || json_object_get(work->tell, "loglik") != NULL;
    if (guide_has_base_rates(work->reading->guide) && (has_ratio || row->rates.classes == 0))
        return blame_line(
            work->blame, row->record->line, STATUS_CONFLICT,
            "--base-rates divides the probabilities of a question's hypotheses, and this row has none; leave the option out");
    if (has_ratio && label != LAYOUT_NONE)
        TRY(row_check_ratio(work, label));
    else if (has_scores || label != LAYOUT_NONE ||
             (!has_ratio && !row->has[COLUMN_VALUE] &&
              (row->has[COLUMN_VOTE] || row->layout.scale > SCALE_PROBABILITIES)))
        TRY(row_set_vote(work));
    else
        TRY(row_set_probability(work));
    work->favoured = row_favoured(work->tell);
    return STATUS_OK;
}
