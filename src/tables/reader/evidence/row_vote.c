/* Reads one judge's cells as the layout says. Nothing is guessed here: a row that doesn't fit what its columns mean is refused. */
#include <math.h>
#include <stdio.h>

#include "reader/evidence/logs.h"
#include "reader/evidence/row_work.h"
#include "reader/evidence/vote.h"
#include "reader/field/score.h"
#include "reader/guess/survey.h"
#include "reader/layout/layouts.h"
#include "text/scan.h"
#include "text/words.h"

struct cell row_cell_at(const struct row_work *work, uint32_t column) {
    const struct named_row *record = work->row->record;
    if (column == LAYOUT_NONE) return (struct cell){.value = slice_of_text("")};
    return (struct cell){record->columns[column], work->row->roles[column], record->line,
                         scan_trim(record->values[column])};
}

static enum status row_refuse_at(const struct row_work *work, uint32_t column, enum status status, const char *why) {
    struct cell cell = row_cell_at(work, column);
    return advice_refuse(work->blame, &cell, status, why);
}

static enum status row_contradict(const struct row_work *work, uint32_t column, const char *why) {
    struct cell cell = row_cell_at(work, column);
    return advice_remedy(work->blame, &cell, advice_refuse(work->blame, &cell, STATUS_CONFLICT, why), NULL);
}

void row_abstain(struct row_work *work, struct slice cause) {
    work->abstains = !words_are(cause, LOGS_PENDING "|skip|withdrawn");
    meaning_omit(&work->meaning, row_meanings(work), OMISSION_SILENT, cause);
}

/* Numbers. */

/* A pinned layout would refuse --scores. */
static const char *row_scale_option(const struct row_work *work) {
    return work->row->layout.pinned != NULL ? "the layout's \"scale\": " : "--scores ";
}

/* Percentages become probabilities. The user may have given a word a number. */
static bool row_parse_score(const struct row_work *work, uint32_t column, struct slice text, double *ret_score) {
    const struct evidence_row *row = work->row;
    if (!score_read(text, row->has_decimal_comma, ret_score)) {
        text = guide_map(work->reading->guide, row->record->columns[column], text);
        if (words_are(text, "true|false")) text = slice_of_text(meaning_truth(text) == 1 ? "1" : "0");
        return score_read(text, row->has_decimal_comma, ret_score);
    }
    if (row->layout.scale == SCALE_PERCENTAGES && text.data[text.bytes - 1] != '%') *ret_score /= 100;
    return true;
}

/* One number as a probability. Unlike a score, it may be on a scale of the user's own, such as stars, and mapped from that. */
static enum status row_read_share(const struct row_work *work, uint32_t column, double *ret_share) {
    enum score_scale scale = work->row->layout.scale;
    struct cell cell = row_cell_at(work, column);
    struct slice meant = guide_map(work->reading->guide, cell.column, cell.value);
    bool is_mapped = meant.data != cell.value.data &&
                     vote_find_name(work->row->terms.hypotheses, meant) == PLAIN_NO_VOTE &&
                     score_read(meant, false, ret_share);
    if (!is_mapped && !row_parse_score(work, column, cell.value, ret_share)) {
        *ret_share = cell.role == COLUMN_CONFIDENCE ? vote_level(meant) : 0;
        if (*ret_share > 0) return STATUS_OK;
        return advice_remedy(work->blame, &cell,
                             advice_refuse(work->blame, &cell, STATUS_BAD_VALUE, "is not a probability"),
                             "abstain|a probability");
    }
    if (scale >= SCALE_LOGARITHMS) *ret_share = scale == SCALE_LOGITS ? 1 / (1 + exp(-*ret_share)) : exp(*ret_share);
    if (*ret_share >= 0 && *ret_share <= 1) return STATUS_OK;
    (void)advice_refuse(work->blame, &cell, STATUS_BAD_VALUE, "is not a probability; say what it is with ");
    advice_add(work->blame, "%s%s", row_scale_option(work),
               work->row->surveyed[column]->negatives > 0 ? "logits (or logarithms)" : "percentages (or logits)");
    return advice_remedy(work->blame, &cell, STATUS_BAD_VALUE, NULL);
}

/* NaN is a model that broke down, and not one that abstains. */
static bool row_lacks_number(const struct row_work *work, uint32_t column) {
    if (column == LAYOUT_NONE) return true;
    struct slice text = work->row->record->values[column];
    bool has_maps = work->reading->guide != NULL && work->reading->guide->maps.count > 0;
    if (!has_maps && text.bytes > 0 && text.data[text.bytes - 1] >= '0' && text.data[text.bytes - 1] <= '9')
        return false;
    text = guide_map(work->reading->guide, work->row->record->columns[column], scan_trim(text));
    return meaning_abstains(text) &&
           (!scan_is(text, "nan") || (work->row->layout.is_outspoken && work->reading->topic == NULL));
}

static void row_pick(struct row_vote *vote, uint32_t count, enum prediction_form form) {
    vote->prediction.form = form;
    vote->prediction.vote = prediction_likeliest(vote->scores, count);
}

static enum status row_read_one_of_two(const struct row_work *work, uint32_t column, uint32_t owner,
                                       struct row_vote *vote) {
    TRY(row_read_share(work, column, &vote->share));
    if (owner == PLAIN_NO_VOTE) return row_refuse_side(work, column);
    vote->column = column;
    vote->owner = owner;
    vote->scores[owner] = vote->share;
    vote->scores[1 - owner] = 1 - vote->share;
    /* A probability would round large logits to 1, and so make ties of them. */
    bool is_logit = work->row->layout.scale == SCALE_LOGITS &&
                    row_parse_score(work, column, row_cell_at(work, column).value, &vote->scores[owner]);
    if (is_logit) vote->scores[1 - owner] = 0;
    row_pick(vote, 2, is_logit ? PREDICTION_LOGARITHMS : PREDICTION_PROBABILITIES);
    return STATUS_OK;
}

/* The sum allows for probabilities that were rounded to two decimals. */
static enum status row_check_scores(const struct row_work *work, bool is_loglik, struct row_vote *vote) {
    const struct vote_layout *layout = &work->row->layout;
    uint64_t line = work->row->record->line;
    double sum = 0, least = 0, most = -HUGE_VAL;
    for (uint32_t h = 0; h < layout->count; h++) {
        sum += vote->scores[h];
        least = vote->scores[h] < least ? vote->scores[h] : least;
        most = vote->scores[h] > most ? vote->scores[h] : most;
    }
    bool are_logarithms = is_loglik || layout->scale >= SCALE_LOGARITHMS;
    if (isinf(most)) return blame_line(work->blame, line, STATUS_BAD_VALUE, "these scores rule out every class");
    if (are_logarithms ? most > 0 && !is_loglik && !layout->is_shifted : least < 0)
        return blame_line(
            work->blame, line, STATUS_BAD_VALUE,
            "the file has scores above and below 0, which are neither probabilities nor their logarithms; if they are logits, add %slogits",
            row_scale_option(work));
    if (!are_logarithms && layout->scale == SCALE_COUNTS) {
        for (uint32_t h = 0; h < layout->count; h++)
            vote->scores[h] = sum > 0 ? vote->scores[h] / sum : 1.0 / layout->count;
        sum = most = 1;
    }
    if (!are_logarithms && fabs(sum - 1) > (layout->count < 16 ? 0.011 + 0.005 * layout->count : 0.09))
        return blame_line(
            work->blame, line, STATUS_BAD_VALUE,
            "the probabilities add up to %.4g, not 1; perhaps a class is not among the hypotheses; for logits, add %slogits%s",
            sum, row_scale_option(work),
            layout->pinned != NULL ? ", or likewise percentages"
                                   : "; for a judge in each column, --column vote=NAME");
    for (uint32_t h = 0; h < layout->count && !are_logarithms && most > 1; h++) vote->scores[h] /= most;
    row_pick(vote, layout->count, are_logarithms ? PREDICTION_LOGARITHMS : PREDICTION_PROBABILITIES);
    return STATUS_OK;
}

static enum status row_read_columns(const struct row_work *work, struct row_vote *vote) {
    const struct evidence_row *row = work->row;
    uint32_t lacking = 0, last = 0;
    for (uint32_t i = work->spread, left = row->layout.count; left > 0; i++) {
        if (row->layout.leaders[i] != work->spread) continue;
        left--;
        if (row_parse_score(work, i, row->record->values[i], &vote->scores[row->layout.classes[i]])) continue;
        if (!row_lacks_number(work, i)) return row_refuse_at(work, i, STATUS_BAD_VALUE, "is not a number");
        lacking++;
        last = i;
    }
    if (lacking == 0) return row_check_scores(work, false, vote);
    return lacking == row->layout.count
               ? STATUS_OK
               : row_refuse_at(work, last, STATUS_BAD_VALUE, "leaves this class without a number");
}

/* A loglik is in the order of the hypotheses. */
static enum status row_read_list(const struct row_work *work, uint32_t column, struct row_vote *vote) {
    const struct vote_layout *layout = &work->row->layout;
    struct slice scores[HYPOTHESES_MAX], labels[HYPOTHESES_MAX];
    bool has[HYPOTHESES_MAX] = {0}, is_loglik = layout->shape != LAYOUT_LIST;
    uint32_t named = is_loglik ? LAYOUT_NONE : layout->places[COLUMN_TYPE];
    if (score_split(row_cell_at(work, column).value, HYPOTHESES_MAX, scores) != layout->count ||
        (named != LAYOUT_NONE &&
         score_split(row_cell_at(work, named).value, HYPOTHESES_MAX, labels) != layout->count))
        return row_refuse_at(work, column, STATUS_WRONG_HYPOTHESES,
                             "does not have one score for each of the hypotheses");
    for (uint32_t i = 0; i < layout->count; i++) {
        char place[16];
        (void)snprintf(place, sizeof place, "%u", i);
        uint32_t h = is_loglik ? i
                               : vote_find_class(work->row->terms.hypotheses, work->reading->guide,
                                                 named != LAYOUT_NONE ? labels[i] : slice_of_text(place));
        if (named != LAYOUT_NONE && (h == PLAIN_NO_VOTE || has[h]))
            return row_refuse_at(work, named, STATUS_BAD_VALUE,
                                 "does not name each hypothesis once; --map LABEL=HYPOTHESIS renames one");
        if (h == PLAIN_NO_VOTE || has[h]) {
            (void)row_refuse_at(work, column, STATUS_CONFLICT, "does not say which score is for which class");
            vote_advise_order(work->row->terms.hypotheses, NULL, work->blame);
            return STATUS_CONFLICT;
        }
        has[h] = true;
        if (!row_parse_score(work, column, scores[i], &vote->scores[h]))
            return row_refuse_at(work, column, STATUS_BAD_VALUE, "has a part that is not a number");
    }
    return row_check_scores(work, is_loglik, vote);
}

/* Leaves the form as it is if the row has none. A question's llr and loglik are the member's to judge. */
static enum status row_read_scores(const struct row_work *work, struct row_vote *vote) {
    const struct vote_layout *layout = &work->row->layout;
    bool is_spread = work->spread != LAYOUT_NONE && work->row->roles[work->spread] == COLUMN_LOGLIK;
    uint32_t column = is_spread ? work->spread : layout->places[COLUMN_LOGLIK], llr = layout->places[COLUMN_LLR];
    vote->column = column;
    if (layout->shape == LAYOUT_COLUMNS) return is_spread ? row_read_columns(work, vote) : STATUS_OK;
    if (layout->shape == LAYOUT_ONE_OF_TWO)
        return is_spread && !row_lacks_number(work, column)
                   ? row_read_one_of_two(work, column, layout->classes[column], vote)
                   : STATUS_OK;
    if (layout->shape == LAYOUT_LABELS && work->reading->topic == NULL) return STATUS_OK;
    if (!row_lacks_number(work, column)) return row_read_list(work, column, vote);
    if (row_lacks_number(work, llr)) return STATUS_OK;
    if (layout->count != 2) return row_refuse_side(work, llr);
    vote->scores[1] = 0;
    return row_parse_score(work, llr, row_cell_at(work, llr).value, &vote->scores[0])
               ? row_check_scores(work, true, vote)
               : row_refuse_at(work, llr, STATUS_BAD_VALUE, "is not a number");
}

/* The number beside a label.
 *
 * It is that label's confidence. With two classes, many programs write the probability of one of them instead, whatever the
 * label is. Each row rules out the senses that it contradicts, and one sense must fit the whole file. Those that fit a row
 * all give it the same meaning, so no row depends on the ones before it. */

enum { SENSE_CONFIDENCE = 4, SENSE_ANY = 7 }; /* beside 1 << class */

static enum status row_keep_senses(const struct row_work *work, uint32_t column, unsigned senses) {
    const struct evidence_row *row = work->row;
    if ((senses & ~row->memory->ruled_out) != 0) {
        if (!row->has[COLUMN_QUESTION]) row->memory->ruled_out |= SENSE_ANY & ~senses;
        return STATUS_OK;
    }
    uint32_t label = row->layout.places[COLUMN_VOTE];
    struct cell cell = row_cell_at(work, column);
    (void)advice_refuse(work->blame, &cell, STATUS_CONFLICT,
                        senses == 0 ? "contradicts the vote beside it"
                                    : "contradicts the vote beside it, if it is meant as in the rows above");
    if (label != LAYOUT_NONE && !row->layout.is_outspoken && !row->is_given[label] && row->layout.count == 2) {
        enum heading_kind kind = row->surveyed[label]->kind;
        bool may_be_truth = !row->has[COLUMN_TRUTH] && kind != HEADING_PREDICTION && kind != HEADING_MODEL;
        if (may_be_truth || work->reading->wants_scores) {
            advice_add(work->blame, may_be_truth ? "; if the labels are the known answers, add "
                                                 : "; if it is always the probability of one class, add ");
            advice_column(work->blame, may_be_truth ? COLUMN_TRUTH : COLUMN_IGNORE, row->record->columns[label]);
        }
    }
    return advice_remedy(work->blame, &cell, STATUS_CONFLICT, NULL);
}

/* A label that was cut elsewhere than at one half gives way to its score, if scores are wanted. */
static enum status row_read_owned(const struct row_work *work, uint32_t column, struct row_vote *vote) {
    const uint32_t owner = work->row->layout.owners[column], label = vote->prediction.vote;
    const uint32_t side = vote->share > 0.5 ? owner : vote->share < 0.5 ? 1 - owner : label;
    /* The file's 0.97 is no percentage, although its known cases have those. */
    bool is_off_scale = work->row->layout.scale == SCALE_PERCENTAGES && work->row->surveyed[column]->large == 0 &&
                        vote->share <= 0.01;
    if (side != label && is_off_scale)
        return row_refuse_at(
            work, column, STATUS_CONFLICT,
            "contradicts the vote beside it, if it is a percentage as in the known cases; write both files on one scale");
    if (side != label && !work->reading->wants_scores) return row_keep_senses(work, column, 0);
    vote->owner = owner;
    vote->prediction.vote = side;
    vote->prediction.confidence = side == owner ? vote->share : 1 - vote->share;
    return STATUS_OK;
}

static enum status row_read_confidence(const struct row_work *work, uint32_t column, struct row_vote *vote) {
    const struct evidence_row *row = work->row;
    uint32_t label = vote->prediction.vote, count = row->layout.count > 2 ? row->layout.count : 2;
    TRY(row_read_share(work, column, &vote->share));
    vote->column = column;
    vote->prediction.form = PREDICTION_CONFIDENCE;
    if (row->layout.owners[column] != PLAIN_NO_VOTE) return row_read_owned(work, column, vote);
    /* No label is chosen with less than 1 %. */
    if (row->layout.scale == SCALE_PERCENTAGES && vote->share < 0.01 &&
        words_occur(row->record->names[column], "conf*"))
        (void)score_read(row_cell_at(work, column).value, row->has_decimal_comma, &vote->share);
    bool is_low = vote->share < (count == 2 ? 0.5 : 1.0 / count - 0.005);
    if (is_low && row->layout.may_be_low[column]) {
        vote->prediction.confidence = vote->share;
        vote->share = 1.0 / count; /* as evidence it weighs nothing, and never counts against its label */
        return STATUS_OK;
    }
    unsigned senses = is_low ? 0 : SENSE_CONFIDENCE | (count == 2 ? 1u << label : 0);
    /* Objects without a name may be the scores of one subject's classes, one after another. */
    bool may_be_other = count == 2 && vote->share <= 0.5 && !words_occur(row->record->names[column], "conf*") &&
                        (row->roles[column] == COLUMN_PROBABILITY || row->has[COLUMN_SUBJECT] ||
                         row->record->columns[column].number > 0);
    if (may_be_other && (row->layout.classes[column] == 1 - label || vote_is_objection(row->terms.hypotheses, label)))
        senses |= 1u << (1 - label);
    TRY(row_keep_senses(work, column, senses));
    vote->owner = is_low ? 1 - label : label;
    vote->prediction.confidence = is_low ? 1 - vote->share : vote->share;
    return STATUS_OK;
}

/* The whole vote. */

/* In a column of fractions, 0 and 1 are probabilities too. */
bool row_has_share(const struct row_work *work, uint32_t column) {
    const struct evidence_row *row = work->row;
    if (!row->layout.has_shares[column] && row->layout.pinned != NULL && work->reading->guide->maps.count == 0)
        return false;
    struct cell cell = row_cell_at(work, column);
    double share;
    bool has_fractions = row->layout.has_shares[column];
    if (!score_read(cell.value, row->has_decimal_comma, &share)) {
        if (has_fractions && work->reading->topic != NULL && scan_is(cell.value, "nan") && row->record->form == NULL)
            return !row_lacks_number(work, column);
    } else if (has_fractions && row->layout.count <= 2 && (share == 0 || share == 1) &&
               !row_lacks_number(work, column)) {
        return row_affirmed(work, column) != PLAIN_NO_VOTE;
    }
    struct slice meant = vote_map(work->reading->guide, cell.column, cell.value);
    if (!has_fractions && row->layout.is_exact && meant.data == cell.value.data) return false;
    return score_read(meant, row->has_decimal_comma, &share) &&
           ((share > 0 && share < 1) || (has_fractions && row->layout.scale > SCALE_PROBABILITIES)) &&
           vote_find_name(row->terms.hypotheses, meant) == PLAIN_NO_VOTE;
}

uint32_t row_label_column(const struct row_work *work) {
    const struct evidence_row *row = work->row;
    uint32_t column = row->layout.places[COLUMN_VOTE];
    if (work->spread != LAYOUT_NONE && row->roles[work->spread] == COLUMN_VOTE) column = work->spread;
    if (column == LAYOUT_NONE || (row->is_spread[column] && column != work->spread)) return LAYOUT_NONE;
    return scan_trim(row->record->values[column]).bytes > 0 ? column : LAYOUT_NONE;
}

/* A pinned layout lists the words that abstain, unless a rule or the format says that one does. */
static enum status row_take_abstention(struct row_work *work, uint32_t column) {
    const struct cell cell = row_cell_at(work, column);
    const struct slice meant = vote_map(work->reading->guide, cell.column, cell.value);
    const json_t *pinned = work->row->layout.pinned;
    const struct slice rest = guide_map_rest(work->reading->guide, cell.column);
    const bool is_stray = rest.bytes > 0 && meaning_abstains(rest) && !meaning_abstains(meant) &&
                          guide_release(work->reading->guide) == RELEASE_LATEST;
    row_abstain(work, is_stray ? rest : meant);
    if (meant.data != cell.value.data || work->row->record->form != NULL || rest.bytes > 0) return STATUS_OK;
    layouts_note_abstention(work->reading, meant);
    if (pinned == NULL || work->row->layout.is_exact || layouts_lists(json_object_get(pinned, "abstain"), meant))
        return STATUS_OK;
    return advice_refuse(work->blame, &cell, STATUS_BAD_VALUE,
                         "is unknown to --layout; add it there to \"classes\" or to \"abstain\"");
}

static enum status row_read_labelled(struct row_work *work, uint32_t column, struct row_vote *vote) {
    const struct vote_layout *layout = &work->row->layout;
    struct prediction *prediction = &vote->prediction;
    uint32_t label, number = layout->places[COLUMN_PROBABILITY];
    TRY(row_read_label(work, column, &label));
    /* With two classes, the label may have been cut elsewhere than at one half. */
    if (work->reading->wants_scores && layout->count == 2 && label != PLAIN_NO_VOTE &&
        prediction->vote != PLAIN_NO_VOTE)
        return STATUS_OK;
    prediction->vote = label;
    if (label == PLAIN_NO_VOTE) {
        prediction->form = PREDICTION_LABEL;
        return row_take_abstention(work, column);
    }
    for (uint32_t h = 0; h < layout->count && prediction->form != PREDICTION_LABEL; h++)
        if (vote->scores[h] > vote->scores[label])
            return row_contradict(work, column, "contradicts the scores beside it");
    if (prediction->form != PREDICTION_LABEL) return STATUS_OK;
    vote->owner = label;
    vote->column = LAYOUT_NONE;
    if (row_lacks_number(work, number)) number = layout->numbers[column];
    return row_lacks_number(work, number) ? STATUS_OK : row_read_confidence(work, number, vote);
}

static enum status row_read_as_written(struct row_work *work, struct row_vote *vote) {
    const struct evidence_row *row = work->row;
    uint32_t label = row_label_column(work), number = row->layout.places[COLUMN_PROBABILITY];
    TRY(row_read_scores(work, vote));
    if (label != LAYOUT_NONE && !row_has_share(work, label)) return row_read_labelled(work, label, vote);
    if (vote->prediction.form != PREDICTION_LABEL) return STATUS_OK;
    if (label != LAYOUT_NONE)
        return row_read_one_of_two(work, row_lacks_number(work, number) ? label : number, row_affirmed(work, label),
                                   vote);
    /* A confidence without its label is for nothing. */
    if (row_lacks_number(work, number) || (row->has[COLUMN_VOTE] && !row->layout.is_outspoken)) {
        struct cell cell = row_cell_at(work, row->has[COLUMN_VOTE]         ? LAYOUT_NONE
                                             : vote->column != LAYOUT_NONE ? vote->column
                                                                           : number);
        row_abstain(work, guide_map(work->reading->guide, cell.column, cell.value));
        return STATUS_OK;
    }
    TRY(row_read_one_of_two(work, number, row_affirmed(work, number), vote));
    return row_keep_senses(work, number, 1u << vote->owner);
}

enum status row_read_vote(struct row_work *work, struct row_vote *vote) {
    TRY(row_read_as_written(work, vote));
    if (work->row->layout.has_watched) TRY(row_check_watched(work, vote->prediction.vote));
    if (work->row->rates.classes == 0 || work->meaning.omission != OMISSION_NONE) return STATUS_OK;
    TRY(base_rates_divide(&work->row->rates, &vote->prediction, vote->scores, work->blame));
    if (vote->prediction.form == PREDICTION_LOGARITHMS) vote->owner = PLAIN_NO_VOTE;
    if (vote->owner != PLAIN_NO_VOTE) vote->share = vote->scores[vote->owner];
    return STATUS_OK;
}
