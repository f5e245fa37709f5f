/* A column full of hypotheses may be a judge's, the known answer, or a flag that happens to be 0 or 1. This gives each of them
 * its role or refuses the file, so that none is ignored and none votes by mistake (reader/guess/layout.h). */
#include <math.h>

#include "reader/evidence/vote.h"
#include "reader/guess/layout.h"
#include "reader/guess/survey.h"
#include "text/scan.h"
#include "text/words.h"

#define LABELS_OF(kind)  (1u << (kind))
#define LABELS_PREDICTED (LABELS_OF(HEADING_PREDICTION) | LABELS_OF(HEADING_MODEL))
#define LABELS_DOUBTFUL  (LABELS_OF(HEADING_LABEL) | LABELS_OF(HEADING_TARGET))
#define LABELS_VOTING    (LABELS_PREDICTED | LABELS_DOUBTFUL | LABELS_OF(HEADING_OTHER))

/* Of kappa, where Landis and Koch (1977) begin to call agreement fair, and moderate. */
#define LABELS_FAIR     0.2
#define LABELS_MODERATE 0.4

struct labels_work {
    struct evidence_row *row;
    const struct upload_reading *reading;
    struct blame *blame;
    enum heading_kind kinds[CSV_FIELDS_MAX];
    enum survey_spelling spellings[CSV_FIELDS_MAX];
};

struct labels_found {
    uint32_t count, first;
};

static bool labels_are_in(const struct labels_work *labels, uint32_t i, unsigned kinds) {
    return layout_is_open(labels->row, i) && labels->spellings[i] != SPELLED_OTHERWISE &&
           (kinds & LABELS_OF(labels->kinds[i])) != 0;
}

/* Among the columns of labels that are still free. */
static struct labels_found labels_find(const struct labels_work *labels, unsigned kinds) {
    struct labels_found found = {0};
    for (uint32_t i = labels->row->record->count; i-- > 0;)
        if (labels_are_in(labels, i, kinds)) found = (struct labels_found){found.count + 1, i};
    return found;
}

/* Among the free columns whose values pass a test. */
static struct labels_found labels_find_others(const struct labels_work *labels, unsigned kinds,
                                              bool (*test)(const struct survey_column *)) {
    struct labels_found found = {0};
    for (uint32_t i = labels->row->record->count; i-- > 0;)
        if (layout_is_open(labels->row, i) && (kinds & LABELS_OF(labels->kinds[i])) != 0 &&
            (test == NULL || test(labels->row->surveyed[i])))
            found = (struct labels_found){found.count + 1, i};
    return found;
}

static bool labels_could_be_scores(const struct survey_column *column) {
    return column->filled == 0 || survey_is_numeric(column);
}

static bool labels_have_levels(const struct survey_column *column) {
    uint32_t levels = column->numbers;
    for (const struct dictionary_entry *entry = NULL; (entry = dictionary_next(&column->words, entry)) != NULL;)
        levels += vote_level(dictionary_text(entry)) > 0 ? entry->value : 0;
    return levels == column->filled && words_occur(column->name, "conf*|certainty");
}

static bool labels_have_scores(const struct evidence_row *row) {
    return row->has[COLUMN_LOGLIK] || row->has[COLUMN_LLR];
}

/* Whether a heading names a class. "label_1" does not, beside a "label_2" that can't: those are two judges. */
static bool labels_name_class(const struct labels_work *labels, struct slice name) {
    const struct evidence_row *row = labels->row;
    const struct slice stem = scan_before(name, SCAN_DIGITS);
    if (name.bytes < 2 || scan_only(name, SCAN_DIGITS) ||
        vote_find_class(row->terms.hypotheses, NULL, name) == PLAIN_NO_VOTE)
        return false;
    if (guide_release(labels->reading->guide) == RELEASE_0_7) return true;
    for (uint32_t i = 0; i < row->record->count && stem.bytes < name.bytes; i++) {
        const struct survey_column *other = row->surveyed[i];
        if (other->name.bytes > stem.bytes && slice_equal(scan_before(other->name, SCAN_DIGITS), stem) &&
            vote_find_class(row->terms.hypotheses, NULL, other->name) == PLAIN_NO_VOTE &&
            survey_spelling_of(other, row->terms.hypotheses) != SPELLED_OTHERWISE)
            return false;
    }
    return true;
}

static void labels_look(struct labels_work *labels) {
    const struct evidence_row *row = labels->row;
    for (uint32_t i = 0; i < row->record->count; i++) {
        const struct survey_column *column = row->surveyed[i];
        enum heading_kind kind = column->kind;
        enum survey_spelling spelling =
            layout_is_open(row, i) ? survey_spelling_of(column, row->terms.hypotheses) : SPELLED_OTHERWISE;
        if (spelling == SPELLED_IN_WORDS && (kind == HEADING_SCORE || kind == HEADING_FLAG)) kind = HEADING_OTHER;
        /* A column "spam" of 0 and 1 is like one called "label". */
        if (kind == HEADING_OTHER && spelling != SPELLED_IN_WORDS && labels_name_class(labels, column->name))
            kind = HEADING_LABEL;
        /* What has lost another role votes only in words. */
        bool is_aside = row->layout.is_aside[i] || (layout_is_open(row, i) && column->role != COLUMN_REMARK &&
                                                    spelling != SPELLED_IN_WORDS && kind == HEADING_OTHER);
        labels->kinds[i] = is_aside ? HEADING_ASIDE : kind;
        labels->spellings[i] = spelling;
    }
    /* Several scores that are all 0 or 1 are graders' votes, if there are no others. */
    if (row_has_belief(row) || labels_find(labels, LABELS_VOTING).count > 0 ||
        labels_find(labels, LABELS_OF(HEADING_SCORE)).count < 2)
        return;
    for (uint32_t i = 0; i < row->record->count; i++)
        if (labels_are_in(labels, i, LABELS_OF(HEADING_SCORE))) labels->kinds[i] = HEADING_OTHER;
}

/* Takes the one column that its name makes the vote, even if the values are no hypotheses: the rows will say so. But beside
 * a column of pass and fail, a prediction in words is what was graded. */
static void labels_take_named(struct labels_work *labels) {
    struct evidence_row *row = labels->row;
    struct labels_found named = labels_find(labels, LABELS_OF(HEADING_PREDICTION));
    if (named.count == 0 && !labels_have_scores(row) && labels_find(labels, LABELS_PREDICTED).count == 0) {
        bool has_others = labels_find(labels, LABELS_OF(HEADING_OTHER)).count > 0;
        named = labels_find_others(labels, has_others ? LABELS_OF(HEADING_PREDICTION) : LABELS_PREDICTED,
                                   has_others && vote_can_fail(row->terms.hypotheses) ? survey_is_numeric : NULL);
        if (named.count == 0 && (row->has[COLUMN_SOURCE] || !has_others))
            named = labels_find(labels, LABELS_OF(HEADING_LABEL));
        if (named.count == 0 && labels_find(labels, LABELS_VOTING).count == 0 &&
            (labels->reading->topic != NULL || !row_has_belief(row)))
            named = labels_find_others(labels, LABELS_OF(HEADING_LABEL), NULL);
    }
    if (named.count == 1) layout_assign(row, named.first, COLUMN_VOTE);
}

/* Beside a vote or scores, an unnamed column of 0 and 1 is a flag, unless the hypotheses are spelled so themselves. */
static void labels_drop_flags(struct labels_work *labels) {
    const struct evidence_row *row = labels->row;
    bool are_worded = !scan_only(row->layout.names[0], SCAN_DIGITS "-") && meaning_truth(row->layout.names[0]) < 0;
    bool has_one_vote = row->layout.is_outspoken || (row->has[COLUMN_SOURCE] && row->has[COLUMN_VOTE]);
    for (uint32_t i = 0; i < row->record->count && row_has_belief(row); i++)
        if (labels->kinds[i] == HEADING_OTHER && labels->spellings[i] != SPELLED_IN_WORDS &&
            (are_worded || has_one_vote))
            labels->spellings[i] = SPELLED_OTHERWISE;
}

/* Whether it has a score that names the same model, as "Pred_svm" has in "Prob_svm". */
static bool labels_have_own_score(const struct survey_column *column) {
    const struct survey_column *score = column->partner;
    struct slice model = heading_model_of(column->name);
    return score != NULL && model.bytes > 0 && slice_equal(model, heading_model_of(score->name));
}

static bool labels_average_to(const struct evidence_row *row, const uint32_t *columns, uint32_t count,
                              const struct survey_column *score) {
    for (uint32_t r = 0; r < SURVEY_FIRSTS; r++) {
        double sum = 0;
        for (uint32_t i = 0; i < count; i++) sum += row->surveyed[columns[i]]->firsts[r];
        if (fabs(sum / count - score->firsts[r]) > 0.051) return false;
    }
    return true;
}

/* Whether the score is far higher beside its 1 than beside its 0, as that of an ensemble is beside each of its judges. */
static bool labels_follow_score(const struct survey_column *column) {
    const struct survey_range *ranges = column->beside;
    if (ranges[0].count == 0 || ranges[1].count == 0 || column->filled < SURVEY_TELLING_ROWS) return false;
    double lead = ranges[0].sum / ranges[0].count - ranges[1].sum / ranges[1].count;
    return (meaning_truth(dictionary_text(dictionary_next(&column->words, NULL))) == 1 ? lead : -lead) > 1.0 / 3;
}

/* Several are judges by their headings, by agreeing, or if the score is their mean. Two features may well agree, but a confidence
 * needs some label. A single one may be that. */
static bool labels_may_explain(const struct evidence_row *row, const uint32_t *columns, uint32_t count,
                               const struct survey_column *score, bool has_truth) {
    const struct survey_column *first = row->surveyed[columns[0]];
    bool are_named = true, is_telling = first->filled >= SURVEY_TELLING_ROWS;
    for (uint32_t i = 0; i < count; i++) are_named &= heading_is_a_judges(row->record->names[columns[i]]);
    if (count > 1)
        return are_named || labels_average_to(row, columns, count, score) ||
               (words_occur(score->name, "conf*|certainty")
                    ? !is_telling || survey_agreement(row, columns, count) >= LABELS_FAIR
                    : is_telling && count > 2 && survey_agreement(row, columns, count) >= LABELS_MODERATE);
    return !has_truth || survey_may_be_confidence(score) || !is_telling ||
           survey_owner_beside(first, row->terms.hypotheses, 0, false) != PLAIN_NO_VOTE;
}

/* Beside a model's score, columns of 0 and 1 that no heading calls predictions are its features. */
static enum status labels_drop_features(struct labels_work *labels) {
    struct evidence_row *row = labels->row;
    struct labels_found scores =
        labels_find_others(labels, LABELS_OF(HEADING_SCORE) | LABELS_PREDICTED, survey_has_shares);
    uint32_t features[CSV_FIELDS_MAX], count = 0;
    for (uint32_t i = 0; i < row->record->count; i++) {
        const struct survey_column *column = row->surveyed[i];
        if (row->roles[i] == COLUMN_PROBABILITY || row->roles[i] == COLUMN_LOGLIK)
            scores = (struct labels_found){1, i};
        if (labels_are_in(labels, i, LABELS_OF(HEADING_OTHER)) &&
            (survey_has_flags(column) || (row->layout.count == 2 && column->scores == column->filled)) &&
            !labels_have_own_score(column))
            features[count++] = i;
    }
    if (count == 0 || scores.count == 0) return STATUS_OK;
    bool has_truth = row->has[COLUMN_TRUTH] || labels_find(labels, LABELS_DOUBTFUL).count > 0;
    bool has_votes =
        row->has[COLUMN_VOTE] || labels_have_scores(row) || labels_find(labels, LABELS_PREDICTED).count > 0;
    if (has_votes ? !labels->reading->wants_scores || (count == 1 && !has_truth)
                  : labels_may_explain(row, features, count, row->surveyed[scores.first], has_truth))
        return STATUS_OK;
    bool are_judges = !labels->reading->wants_scores;
    for (uint32_t i = 0; i < count; i++) are_judges &= labels_follow_score(row->surveyed[features[i]]);
    if (are_judges) return STATUS_OK;
    if (!has_votes && words_occur(row->record->names[scores.first], "conf*|certainty"))
        return layout_refuse(
            row, scores.first,
            "stands beside columns of 0 and 1 that may be features; name the votes with --column vote=NAME, or if all are judges, add",
            COLUMN_IGNORE, labels->blame);
    if (!labels->reading->wants_scores ||
        (!has_votes && count > 1 && survey_agreement(row, features, count) >= LABELS_FAIR))
        return layout_refuse(row, scores.first, "may be a model's score beside its features; if it is, add",
                             COLUMN_VOTE, labels->blame);
    while (count > 0) labels->kinds[features[--count]] = HEADING_ASIDE;
    return STATUS_OK;
}

/* A calibrated jury ranks a model's cases by its scores, so bare labels would decide next to nothing. */
static void labels_take_own_scores(struct evidence_row *row) {
    for (uint32_t i = 0; i < row->record->count; i++) {
        const struct survey_column *column = row->surveyed[i], *score = column->partner;
        if (row->roles[i] != COLUMN_VOTE || column->fractions > 0 || !labels_have_own_score(column) ||
            score->scores < column->filled ||
            (score->large + score->negatives > 0 && !words_occur(score->name, "conf*|prob*|logprob")))
            continue;
        for (uint32_t n = 0; n < row->record->count; n++)
            if (row->surveyed[n] == score && layout_is_open(row, n) && !row->layout.is_aside[n])
                layout_assign(row, n, COLUMN_CONFIDENCE);
    }
}

/* Nor does it need "svm_pred" beside that model's score for each class. */
static void labels_drop_scored(struct labels_work *labels) {
    struct evidence_row *row = labels->row;
    for (uint32_t i = 0; i < row->record->count && row->spreads > 1; i++)
        for (uint32_t n = 0; n < row->record->count && labels_are_in(labels, i, LABELS_OF(HEADING_MODEL)); n++)
            if (row->is_spread[n] && row->roles[n] == COLUMN_LOGLIK &&
                slice_equal(heading_model_of(row->record->names[i]),
                            slice_of(row->record->names[n].data, row->name_bytes[n]))) {
                labels->kinds[i] = HEADING_ASIDE;
                row->layout.is_aside[i] = true;
            }
}

/* Judges of one table are headed and spelled alike. */
static enum status labels_check_alike(const struct labels_work *labels) {
    const struct evidence_row *row = labels->row;
    enum survey_spelling plainest = SPELLED_OTHERWISE;
    bool has_models = labels_find(labels, LABELS_PREDICTED).count > 0;
    for (uint32_t i = 0; i < row->record->count; i++)
        if (labels_are_in(labels, i, LABELS_VOTING) && labels->spellings[i] > plainest)
            plainest = labels->spellings[i];
    for (uint32_t i = 0; i < row->record->count; i++)
        if (labels_are_in(labels, i, LABELS_OF(HEADING_OTHER)) && (has_models || labels->spellings[i] != plainest))
            return layout_refuse(
                row, i,
                "may be a judge, a flag or the truth; name every judge with --column vote=NAME, or leave it out with",
                COLUMN_IGNORE, labels->blame);
    return STATUS_OK;
}

static void labels_take_truth(struct labels_work *labels) {
    struct evidence_row *row = labels->row;
    bool has_votes = row->has[COLUMN_VOTE] || labels_have_scores(row) ||
                     labels_find(labels, LABELS_VOTING & ~LABELS_DOUBTFUL).count > 0;
    bool has_number = row->has[COLUMN_PROBABILITY] ||
                      labels_find_others(labels, LABELS_OF(HEADING_SCORE), survey_has_shares).count > 0;
    struct labels_found found = labels_find(labels, has_votes    ? LABELS_DOUBTFUL
                                                    : has_number ? LABELS_OF(HEADING_TARGET)
                                                                 : 0);
    if (found.count != 1 || row->has[COLUMN_TRUTH]) return;
    /* Beside a "vote", a label of 0 or 1 may be about anything. */
    bool is_aside = row->layout.is_outspoken && labels->spellings[found.first] != SPELLED_IN_WORDS;
    layout_assign(row, found.first, is_aside ? COLUMN_IGNORE : COLUMN_TRUTH);
}

/* A column's number would also apply to the files that come with the answers, so those need a header. */
static enum status labels_refuse_headless(const struct labels_work *labels, uint32_t column) {
    const struct named_row *record = labels->row->record;
    if (labels->reading->wants_answers)
        return blame_line(
            labels->blame, record->line, STATUS_MISSING,
            "this is an answer, and no header; put the line \"%s\" above it, or in its place if it is meant as the header",
            record->count == 1 ? "truth"
            : column == 0      ? "truth,subject"
                               : "subject,truth");
    return blame_line(labels->blame, record->line, STATUS_MISSING,
                      "this is a vote, and no header; give the columns by number, as in --column vote=%u%s",
                      column + 1,
                      record->count == 1 ? ""
                      : column == 0      ? " --column subject=2"
                                         : " --column subject=1");
}

/* Whatever labels are left are judges', if nothing else votes. */
static enum status labels_take_judges(struct labels_work *labels) {
    struct evidence_row *row = labels->row;
    struct labels_found left = labels_find(labels, LABELS_VOTING),
                        odd = labels_find(labels, LABELS_DOUBTFUL | LABELS_OF(HEADING_PREDICTION));
    if (left.count == 0) return STATUS_OK;
    if (!row->has[COLUMN_SUBJECT] && row->record->count <= 2 && left.count == 1 &&
        dictionary_find(&row->surveyed[left.first]->words, row->record->names[left.first]) != NULL)
        return labels_refuse_headless(labels, left.first);
    bool repeats_scores = left.count == 1 && row->spreads <= 1 && labels->kinds[left.first] != HEADING_OTHER;
    if (row->has[COLUMN_VOTE] || (labels_have_scores(row) && !repeats_scores))
        return row->has[COLUMN_TRUTH]
                   ? layout_refuse(
                         row, left.first,
                         "is full of hypotheses too; name every judge with --column vote=NAME, or leave it out with",
                         COLUMN_IGNORE, labels->blame)
                   : layout_refuse(
                         row, left.first,
                         "is full of hypotheses too; name every judge with --column vote=NAME, or if these are the known answers, add",
                         COLUMN_TRUTH, labels->blame);
    if (left.count > 1 && (odd.count > 0 || row->has[COLUMN_PROBABILITY]))
        return layout_refuse(row, odd.count > 0 ? odd.first : left.first,
                             "is one of several that may hold the votes; if it does, add", COLUMN_VOTE,
                             labels->blame);
    bool is_alone = left.count == 1 &&
                    (row_has_belief(row) || odd.count > 0 || labels->spellings[left.first] == SPELLED_IN_DIGITS);
    for (uint32_t i = 0; i < row->record->count && !is_alone; i++)
        if (labels_are_in(labels, i, LABELS_VOTING)) row_spread(row, i, COLUMN_VOTE);
    if (is_alone) layout_assign(row, left.first, COLUMN_VOTE);
    if (is_alone && labels->kinds[left.first] == HEADING_OTHER) row->layout.nameless = left.first;
    return STATUS_OK;
}

/* The number beside the one label, and whether that label is perhaps the truth beside models' numbers. */
static enum status labels_take_confidence(struct labels_work *labels, uint32_t vote) {
    struct evidence_row *row = labels->row;
    bool is_doubtful = !row->is_given[vote] && !row->layout.is_outspoken && !row->has[COLUMN_TRUTH] &&
                       (LABELS_OF(labels->kinds[vote]) & LABELS_PREDICTED) == 0 &&
                       row->surveyed[vote]->fractions == 0;
    bool is_worded = labels->spellings[vote] == SPELLED_IN_WORDS;
    bool is_wanted = labels->reading->wants_scores || (is_doubtful && !is_worded && !row->has[COLUMN_SOURCE]);
    if (row->has[COLUMN_PROBABILITY] || row->has[COLUMN_CONFIDENCE] ||
        (!is_wanted && (row->layout.is_outspoken || row->is_given[vote])))
        return STATUS_OK;
    struct labels_found scores = labels_find_others(labels, LABELS_OF(HEADING_SCORE), labels_could_be_scores);
    if (scores.count == 0 && labels->reading->topic != NULL)
        scores = labels_find_others(labels, LABELS_OF(HEADING_SCORE), labels_have_levels);
    if (scores.count == 1) {
        const struct survey_column *column = row->surveyed[scores.first];
        if (is_wanted || 2 * (column->large + column->negatives) <= column->scores ||
            words_occur(column->name, "conf*|prob*|logprob"))
            layout_assign(row, scores.first, COLUMN_CONFIDENCE);
        return STATUS_OK;
    }
    if (scores.count > 1 && labels->reading->wants_scores)
        return layout_refuse(row, scores.first,
                             "is one of several that may say how sure the label is; if it does, add",
                             COLUMN_CONFIDENCE, labels->blame);
    bool has_numbers =
        labels_find_others(labels,
                           LABELS_OF(HEADING_SCORE) | LABELS_PREDICTED | (is_worded ? 0 : LABELS_OF(HEADING_OTHER)),
                           survey_has_shares)
            .count > 0;
    has_numbers |= labels->kinds[vote] != HEADING_OTHER &&
                   labels_find_others(labels, LABELS_OF(HEADING_OTHER), survey_has_shares).count > 1;
    bool is_one_of_many = vote == row->layout.nameless &&
                          labels_find_others(labels, LABELS_OF(HEADING_OTHER), survey_is_numeric).count > 0;
    if (!is_doubtful || row->has[COLUMN_SOURCE] || !(has_numbers || is_one_of_many)) return STATUS_OK;
    return layout_refuse(
        row, vote,
        "may be the truth beside a model's numbers; name the votes with --column vote=NAME, or if it is, add",
        COLUMN_TRUTH, labels->blame);
}

/* A file without labels may have one number, or one flag, for one of two classes. */
static void labels_take_last(struct labels_work *labels) {
    struct evidence_row *row = labels->row;
    unsigned kinds = LABELS_VOTING | LABELS_OF(HEADING_SCORE) | LABELS_OF(HEADING_FLAG);
    struct labels_found found = labels_find_others(labels, kinds, survey_has_shares);
    if (found.count > 1 && labels->reading->wants_scores)
        found = labels_find_others(labels, LABELS_OF(HEADING_SCORE) | LABELS_PREDICTED, survey_has_shares);
    else if (found.count == 0 && !row->has[COLUMN_TRUTH])
        found = labels_find(labels, kinds);
    if (found.count != 1 || row->layout.count != 2 || words_occur(row->record->names[found.first], "conf*|certainty"))
        return;
    /* Beside a logit, some other fraction is a feature. */
    if (labels->kinds[found.first] == HEADING_OTHER &&
        labels_find_others(labels, LABELS_OF(HEADING_SCORE), survey_is_numeric).count > 0)
        return;
    layout_assign(row, found.first, COLUMN_VOTE);
    if (row->surveyed[found.first]->scores > 0) row->layout.nameless = found.first;
}

static bool labels_may_be_nameless_score(const struct labels_work *labels, uint32_t i) {
    const struct survey_column *column = labels->row->surveyed[i];
    return layout_is_open(labels->row, i) && labels->kinds[i] == HEADING_OTHER &&
           column->fractions >= SURVEY_TELLING_ROWS && column->large + column->negatives == 0;
}

/* A flag such as "is_fraud", or a score such as "risk", gives way to any column of 0 and 1. That is a mistake if it alone follows
 * the known answers. */
static enum status labels_check_flags(const struct labels_work *labels) {
    const struct evidence_row *row = labels->row;
    uint32_t truth = 0;
    double best = 0;
    while (truth < row->record->count && row->roles[truth] != COLUMN_TRUTH) truth++;
    if (truth == row->record->count || !row->has[COLUMN_VOTE] || row->layout.is_outspoken ||
        row->layout.has_precedent || !survey_has_flags(row->surveyed[truth]))
        return STATUS_OK;
    for (uint32_t i = 0; i < row->record->count; i++) {
        if (row->roles[i] != COLUMN_VOTE) continue;
        if (labels->kinds[i] != HEADING_OTHER || heading_is_a_judges(row->record->names[i])) return STATUS_OK;
        best = fmax(best, survey_agreement(row, (uint32_t[]){i, truth}, 2));
    }
    for (uint32_t i = 0; i < row->record->count && best < LABELS_MODERATE; i++)
        if ((labels_are_in(labels, i, LABELS_OF(HEADING_FLAG)) || labels_may_be_nameless_score(labels, i)) &&
            !words_occur(row->record->names[i], "correct|match|hit|wrong|misclassified|missed") &&
            survey_agreement(row, (uint32_t[]){i, truth}, 2) >= best + LABELS_FAIR)
            return layout_refuse(row, i, "may hold the votes; if it does, add", COLUMN_VOTE, labels->blame);
    return STATUS_OK;
}

/* Returns the only column of votes, or LAYOUT_NONE. A heading such as "prediction" names no judge. */
static uint32_t labels_name_judges(struct labels_work *labels) {
    struct evidence_row *row = labels->row;
    struct labels_found votes = {0};
    for (uint32_t i = 0; i < row->record->count; i++)
        if (row->roles[i] == COLUMN_VOTE) votes = (struct labels_found){votes.count + 1, i};
    for (uint32_t i = 0; i < row->record->count; i++) {
        if (row->roles[i] != COLUMN_VOTE) continue;
        if (votes.count > 1 && !row->is_spread[i]) row_spread(row, i, COLUMN_VOTE);
        if (votes.count == 1 &&
            (labels->kinds[i] == HEADING_PREDICTION || (labels_have_scores(row) && row->surveyed[i]->fractions == 0)))
            layout_assign(row, i, COLUMN_VOTE);
    }
    return votes.count == 1 ? votes.first : LAYOUT_NONE;
}

enum status layout_find_labels(struct evidence_row *row, const struct upload_reading *reading,
                               struct blame *ret_blame) {
    struct labels_work labels = {.row = row, .reading = reading, .blame = ret_blame};
    bool is_told = guide_assigns(reading->guide, COLUMN_VOTE);
    labels_look(&labels);
    struct labels_found truths = labels_find(&labels, LABELS_OF(HEADING_TRUTH));
    if (truths.count == 1 && !row->has[COLUMN_TRUTH]) layout_assign(row, truths.first, COLUMN_TRUTH);
    for (uint32_t i = 0; i < row->record->count && reading->wants_answers && !row_has_belief(row); i++) {
        if (row->roles[i] != COLUMN_TRUTH) continue;
        layout_assign(row, i, COLUMN_VOTE);
        return STATUS_OK;
    }
    if (!is_told && !row->has[COLUMN_VOTE] && row->spreads <= 1) labels_take_named(&labels);
    labels_drop_flags(&labels);
    if (!is_told) TRY(labels_drop_features(&labels));
    if (reading->wants_scores) labels_drop_scored(&labels);
    if (!row_has_belief(row)) TRY(labels_check_alike(&labels));
    if (!is_told || reading->wants_scores) labels_take_truth(&labels);
    if (!is_told) TRY(labels_take_judges(&labels));
    if (!is_told && !row_has_belief(row)) labels_take_last(&labels);
    if (!is_told) TRY(labels_check_flags(&labels));
    uint32_t vote = labels_name_judges(&labels);
    if (reading->wants_scores && !labels_have_scores(row) && !row->has[COLUMN_CONFIDENCE])
        labels_take_own_scores(row);
    return vote == LAYOUT_NONE || labels_have_scores(row) || reading->wants_answers
               ? STATUS_OK
               : labels_take_confidence(&labels, vote);
}
