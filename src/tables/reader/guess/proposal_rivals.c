/* The second half of the first check (reader/guess/proposal.h): what the rows show of the columns beside a guessed truth. A data set's old label
 * and a person's new one may have any headings, but both hold the classes, and they mostly agree. A model's label does too, and is told from
 * them by repeating a member's votes. */
#include <math.h>

#include "reader/evidence/vote.h"
#include "reader/guess/proposal_work.h"
#include "text/scan.h"

/* Of kappa, where Landis and Koch (1977) begin to call agreement fair, and moderate. A feature of 0 and 1 must reach the latter. */
#define RIVALS_FAIR     0.2
#define RIVALS_MODERATE 0.4
/* Standard errors by which a finding must exceed chance. */
#define RIVALS_SURE 3.0
/* A model's label may differ from its vote so often, since votes go by scores, and labels may be cut elsewhere. */
#define RIVALS_RECUT 0.03

/* How a column compares with each member's votes. */
struct rival_echo {
    uint32_t compared[MEMBERS_MAX], differing[MEMBERS_MAX];
};

struct rival {
    const struct survey_column *column;
    struct rival_signs signs;
    struct rival_echo echo;
    /* Of the rows in which both it and the truth have a class. */
    uint32_t both, agreeing, classes[HYPOTHESES_MAX], truths[HYPOTHESES_MAX];
    uint64_t line; /* of the first difference */
    /* As a grade: by whether a row has its first word, the rows that members have voted on, and those on which most deny the truth. */
    uint32_t graded[2], denied[2];
};

struct rivals {
    uint64_t line; /* of the header */
    uint32_t truth, members, count;
    bool has_concluded;
    struct rival *list[CSV_FIELDS_MAX];   /* the truth too; the columns of JSON may come and go */
    struct rival *placed[CSV_FIELDS_MAX]; /* by the row's columns */
};

void proposal_free_rivals(struct rivals *rivals) {
    for (uint32_t i = 0; rivals != NULL && i < rivals->count; i++) free(rivals->list[i]);
    free(rivals);
}

static struct rival *rivals_enter(struct rivals *rivals, const struct survey_column *column,
                                  struct rival_signs signs) {
    for (uint32_t i = 0; i < rivals->count; i++)
        if (rivals->list[i]->column == column) return rivals->list[i];
    if (rivals->count == CSV_FIELDS_MAX) return NULL;
    struct rival *rival = rivals->list[rivals->count++] = calloc(1, sizeof *rival);
    CHECK(rival != NULL);
    rival->column = column;
    rival->signs = signs;
    return rival;
}

void proposal_watch_rivals(struct evidence_row *row, uint32_t truth, const struct rival_signs *signs) {
    bool has_any = signs[truth].is_predicted;
    for (uint32_t i = 0; i < row->record->count; i++) has_any |= signs[i].has_classes || signs[i].is_doubt;
    if (!has_any) return;
    if (row->memory->rivals == NULL) row->memory->rivals = calloc(1, sizeof *row->memory->rivals);
    struct rivals *rivals = row->memory->rivals;
    CHECK(rivals != NULL);
    if (rivals->count == 0) rivals->line = row->record->line;
    rivals->truth = truth;
    rivals->placed[truth] = rivals_enter(rivals, row->surveyed[truth], signs[truth]);
    for (uint32_t i = 0; i < row->record->count; i++)
        if (i != truth)
            rivals->placed[i] =
                signs[i].has_classes || signs[i].is_doubt ? rivals_enter(rivals, row->surveyed[i], signs[i]) : NULL;
    row->layout.has_rivals = rivals->placed[truth] != NULL;
}

/* Rows. */

static uint32_t rivals_class_at(const struct evidence_row *row, const struct guide *guide, uint32_t i,
                                uint32_t affirmed) {
    const struct slice word = proposal_word(row, guide, i);
    for (uint32_t h = 0; h < row->layout.count; h++)
        if (slice_equal(word, row->layout.names[h])) return h;
    if (affirmed < 2 && word.bytes == 1 && (word.data[0] | 1) == '1')
        return row->layout.digits[affirmed][word.data[0] - '0'];
    return word.bytes > 0 ? vote_find(row->terms.hypotheses, word, affirmed) : PLAIN_NO_VOTE;
}

static void rivals_hear_votes(struct rival_echo *echo, uint32_t class, const int8_t *votes, uint32_t members) {
    for (uint32_t m = 0; m < members && class != PLAIN_NO_VOTE; m++) {
        echo->compared[m] += votes[m] >= 0;
        echo->differing[m] += votes[m] >= 0 && (uint32_t)votes[m] != class;
    }
}

static void rivals_hear_grade(struct rival *rival, struct slice word, uint32_t truth, const int8_t *votes,
                              uint32_t members) {
    const struct dictionary_entry *first = dictionary_next(&rival->column->words, NULL);
    const bool side = first != NULL && slice_equal(dictionary_text(first), word);
    uint32_t voting = 0, denying = 0;
    for (uint32_t m = 0; m < members; m++) {
        voting += votes[m] >= 0;
        denying += votes[m] >= 0 && (uint32_t)votes[m] != truth;
    }
    rival->graded[side] += voting > 0;
    rival->denied[side] += 2 * denying > voting;
}

void proposal_hear_rivals(const struct evidence_row *row, const struct upload_reading *reading,
                          struct slice subject) {
    struct rivals *rivals = row->memory->rivals;
    int8_t votes[MEMBERS_MAX];
    const uint32_t members = reading->votes_on != NULL ? reading->votes_on(reading->context, subject, votes) : 0;
    const uint32_t affirmed = row->layout.classes[rivals->truth],
                   truth = rivals_class_at(row, reading->guide, rivals->truth, affirmed);
    if (members > rivals->members) rivals->members = members;
    rivals_hear_votes(&rivals->placed[rivals->truth]->echo, truth, votes, members);
    for (uint32_t i = 0; i < row->record->count; i++) {
        struct rival *rival = rivals->placed[i];
        if (rival == NULL || i == rivals->truth) continue;
        if (rival->signs.may_grade && truth != PLAIN_NO_VOTE)
            rivals_hear_grade(rival, proposal_word(row, reading->guide, i), truth, votes, members);
        const uint32_t class =
            rival->signs.has_classes ? rivals_class_at(row, reading->guide, i, affirmed) : PLAIN_NO_VOTE;
        rivals_hear_votes(&rival->echo, class, votes, members);
        if (class == PLAIN_NO_VOTE || truth == PLAIN_NO_VOTE) continue;
        if (class != truth && rival->agreeing == rival->both) rival->line = row->record->line;
        rival->both++;
        rival->agreeing += class == truth;
        rival->classes[class]++;
        rival->truths[truth]++;
    }
}

/* Findings. */

struct rival_repeats {
    uint32_t members, repeated; /* that it could be compared with, and whose votes it has */
    uint32_t rows;              /* the most that bear one of those out */
};

static struct rival_repeats rivals_repeats(const struct rivals *rivals, const struct rival *rival, double slack) {
    struct rival_repeats repeats = {0};
    for (uint32_t m = 0; m < rivals->members; m++) {
        const uint32_t compared = rival->echo.compared[m];
        repeats.members += compared > 0;
        if (compared == 0 || rival->echo.differing[m] > slack * compared) continue;
        repeats.repeated++;
        if (compared > repeats.rows) repeats.rows = compared;
    }
    return repeats;
}

/* What all members say is as likely the truth as any one's work. */
static bool rivals_is_unanimous(struct rival_repeats repeats) {
    return repeats.members > 1 && repeats.repeated == repeats.members;
}

static bool rivals_is_a_members(const struct rival *rival, struct rival_repeats repeats) {
    return repeats.repeated > 0 &&
           (rival->signs.is_predicted || (!rivals_is_unanimous(repeats) && repeats.rows >= SURVEY_TELLING_ROWS));
}

/* By Cohen's kappa, since a rare class makes any two columns agree. */
static bool rivals_mostly_agree(const struct rival *rival) {
    const double rows = rival->both;
    double chance = 0;
    for (uint32_t h = 0; h < HYPOTHESES_MAX; h++) chance += rival->classes[h] / rows * rival->truths[h] / rows;
    const double kappa = chance < 1 ? (rival->agreeing / rows - chance) / (1 - chance) : 0;
    const bool is_label = rival->signs.is_worded || rival->signs.is_headed;
    return 2 * rival->agreeing > rival->both && kappa >= (is_label ? RIVALS_FAIR : RIVALS_MODERATE) &&
           (rival->signs.is_worded || kappa * sqrt(rows) >= RIVALS_SURE);
}

/* A column of corrections is filled only where it differs. And a poor model's label may seldom agree with the truth beside it. */
static bool rivals_contests(const struct rivals *rivals, const struct rival *truth, const struct rival *rival) {
    const struct rival_signs *signs = &rival->signs;
    const struct rival_repeats repeats = rivals_repeats(rivals, rival, 0);
    const bool is_sparse = 2 * rival->column->filled <= truth->column->filled,
               varies = rival->column->words.count > 1;
    if (rivals_mostly_agree(rival) || (rivals_is_unanimous(repeats) && repeats.rows >= SURVEY_TELLING_ROWS && varies))
        return true;
    if (is_sparse && (signs->is_headed || (signs->is_worded && 2 * rival->agreeing < rival->both))) return true;
    if (signs->is_headed && varies && (signs->is_worded || rival->both < SURVEY_TELLING_ROWS)) return true;
    return signs->is_worded && varies && rivals_is_a_members(truth, rivals_repeats(rivals, truth, 0));
}

/* A label that is graded is a model's. If that is no member, the members still deny it more often where it is marked as wrong. */
static bool rivals_grades(const struct rivals *rivals, const struct rival *truth, const struct rival *rival) {
    const double first = rival->graded[0], second = rival->graded[1];
    if (rival->signs.says_correct || first + second < SURVEY_TELLING_ROWS ||
        rivals_repeats(rivals, truth, RIVALS_RECUT).repeated > 0)
        return true;
    if (rival->graded[0] == 0 || rival->graded[1] == 0) return false;
    const double rate = (rival->denied[0] + rival->denied[1]) / (first + second);
    return fabs(rival->denied[0] / first - rival->denied[1] / second) >
           RIVALS_SURE * sqrt(rate * (1 - rate) * (1 / first + 1 / second));
}

enum status proposal_refuse_truth(struct row_memory *memory, struct column truth, uint64_t line, const char *why,
                                  const char *other, struct blame *ret_blame) {
    label_list_doubt(&memory->labels, truth);
    (void)blame_line(
        ret_blame, line, STATUS_CONFLICT,
        "the column \"%s\" would be taken for the truth, but %s%s; give the right classes in a column \"truth\", or if these are right, add ",
        proposal_shown(truth.name).text, why, other);
    advice_column(ret_blame, COLUMN_TRUTH, truth);
    return STATUS_CONFLICT;
}

static enum status rivals_refuse(struct row_memory *memory, struct column truth, const struct rival *rival,
                                 struct blame *ret_blame) {
    label_list_doubt(&memory->labels, truth);
    label_list_doubt(&memory->labels, rival->column->column);
    (void)blame_line(
        ret_blame, rival->line, STATUS_CONFLICT,
        "the columns \"%s\" and \"%s\" differ here, and either may be the truth (earlier releases took \"%s\"); choose ",
        proposal_shown(truth.name).text, proposal_shown(rival->column->column.name).text,
        proposal_shown(truth.name).text);
    /* People take the first advice, so that is never a prediction. */
    advice_column(ret_blame, COLUMN_TRUTH, rival->signs.is_predicted ? truth : rival->column->column);
    advice_add(ret_blame, " or ");
    advice_column(ret_blame, COLUMN_TRUTH, rival->signs.is_predicted ? rival->column->column : truth);
    return STATUS_CONFLICT;
}

static void rivals_warn(const struct upload_reading *reading, const struct rival *truth, const struct rival *doubt) {
    struct blame text;
    (void)blame_line(&text, 0, STATUS_OK, "the column \"%s\" is taken for the truth, although ",
                     proposal_shown(truth->column->column.name).text);
    if (doubt == truth)
        advice_add(&text, "it is headed like a prediction; if it is the truth, add ");
    else
        advice_add(&text, "\"%s\" may correct or grade it. If it is the truth, add ",
                   proposal_shown(doubt->column->column.name).text);
    advice_column(&text, COLUMN_TRUTH, truth->column->column);
    (doubt == truth ? proposal_doubt : proposal_warn)(reading->layouts->proposal,
                                                      json_sprintf("%s: %s", reading->name, text.text));
}

/* A prediction beside our own heading "truth" is the manual's format, and one that no member's votes can be compared with may be a member's. Those
 * two only get a warning. */
enum status proposal_check_rivals(struct row_memory *memory, const struct upload_reading *reading,
                                  struct blame *ret_blame) {
    struct rivals *rivals = memory->rivals;
    if (rivals == NULL) return STATUS_OK;
    const struct rival *truth = rivals->list[0], *doubt = truth->signs.is_predicted ? truth : NULL;
    const struct column column = truth->column->column;
    const struct rival_repeats own = rivals_repeats(rivals, truth, RIVALS_RECUT);
    if (truth->signs.is_predicted && (own.repeated > 0 || own.members == 0))
        return proposal_refuse_truth(memory, column, rivals->line, "it holds predictions", "", ret_blame);
    for (uint32_t i = 1; i < rivals->count; i++) {
        const struct rival *rival = rivals->list[i];
        const struct rival_signs *signs = &rival->signs;
        const struct rival_repeats repeats = rivals_repeats(rivals, rival, signs->is_predicted ? RIVALS_RECUT : 0);
        const bool differs = rival->agreeing < rival->both,
                   is_members = differs && rivals_is_a_members(rival, repeats) &&
                                (signs->is_predicted || rivals_mostly_agree(rival));
        const bool contests = differs && !is_members && rivals_contests(rivals, truth, rival);
        if (contests && !(signs->is_predicted && (repeats.members == 0 || scan_is(column.name, "truth"))))
            return rivals_refuse(memory, column, rival, ret_blame);
        if (signs->may_grade && rivals_grades(rivals, truth, rival))
            return proposal_refuse_truth(memory, column, rivals->line, "it seems to be graded in the column ",
                                         proposal_shown(rival->column->column.name).text, ret_blame);
        const bool is_label =
            !signs->is_predicted && (signs->is_worded || signs->is_headed) && rival->column->words.count > 1;
        if (doubt == NULL && ((contests && repeats.members > 0) || (differs && is_label) ||
                              (signs->is_doubt && (differs || rival->both == 0))))
            doubt = rival;
    }
    if (doubt != NULL && reading->layouts != NULL && !rivals->has_concluded) rivals_warn(reading, truth, doubt);
    rivals->has_concluded = doubt != NULL;
    return STATUS_OK;
}
