#include "retired/calibration/temper.h"

#include <string.h>

#include "retired/calibration/pieces.h"
#include "retired/calibration/skill.h"

enum {
    TEMPER_RHO_MAX = FIXED_ONE / 4,
    TEMPER_INVERSION_MAX = 3 * FIXED_ONE, /* Q12: bits by which members worse than chance may move the log-odds */
    /* Pseudo-counts of the prior. */
    TEMPER_RIGHT = 2,
    TEMPER_WRONG = 1,
};

struct temper temper_take(struct arena *arena, struct em *em, const uint32_t *copy_mass) {
    const struct answers *answers = em->answers;
    struct temper temper = {.em = em, .copy_mass = copy_mass};
    temper.recall = PIECES(arena, temper.recall, answers->rows);
    temper.spread = PIECES(arena, temper.spread, answers->rows);
    temper.skill = PIECES(arena, temper.skill, answers->members);
    return temper;
}

static void measure_recalls(struct temper *temper) {
    const struct em *em = temper->em;
    uint32_t labels = em->answers->labels;
    for (uint32_t member = 0; member < em->answers->members; member++) {
        const uint32_t *count = em->count + (size_t)member * labels * labels;
        for (uint32_t c = 0; c < labels; c++) {
            uint64_t right = 0;
            for (uint32_t l = 0; l < labels; l++) right += count[l * labels + c];
            uint64_t recall =
                ((uint64_t)count[c * labels + c] + FIXED_ONE) * FIXED_ONE / (right + (uint64_t)labels * FIXED_ONE);
            temper->recall[member * labels + c] = (uint16_t)recall;
            temper->spread[member * labels + c] = (uint16_t)fixed_root(recall * (FIXED_ONE - recall));
        }
    }
}

/* Sums over pairs of good answers to a question: the products of their errors, and the same under perfect
 * correlation. Each is (a sum)^2 - a sum of squares. */
struct common {
    int64_t errors;
    int64_t spreads;
};

/* With 256 members a sum of errors is below 2^20, its square below 2^40, and over 2^19 questions below 2^59. */
static void temper_add_common(const struct temper *temper, uint32_t question, uint32_t label, struct common *common) {
    const struct answers *answers = temper->em->answers;
    int64_t error = 0;
    int64_t error_squares = 0;
    int64_t spread = 0;
    int64_t spread_squares = 0;
    for (uint32_t i = answers->begin[question]; i < answers->begin[question + 1]; i++) {
        uint32_t row = answers->row[i];
        uint32_t member = answers->row_member[row];
        if (temper->skill[member] < 0 || 4 * temper->copy_mass[i] >= FIXED_ONE) continue;
        uint32_t expected = member * answers->labels + label;
        int64_t e = (row == expected ? FIXED_ONE : 0) - temper->recall[expected];
        int64_t s = temper->spread[expected];
        error += e;
        error_squares += e * e;
        spread += s;
        spread_squares += s * s;
    }
    common->errors += error * error - error_squares;
    common->spreads += spread * spread - spread_squares;
}

static int32_t measure_rho(const struct temper *temper, const uint16_t *belief) {
    const struct answers *answers = temper->em->answers;
    struct common common = {0};
    for (uint32_t question = 0; question < answers->questions; question++, belief += answers->labels)
        temper_add_common(temper, question, fixed_first_largest(belief, answers->labels), &common);
    if (common.spreads <= 0 || common.errors <= 0) return 0;
    int128 rho = (int128)common.errors * FIXED_ONE / common.spreads;
    return rho < TEMPER_RHO_MAX ? (int32_t)rho : TEMPER_RHO_MAX;
}

static void temper_add_answer(int64_t *score, const int32_t *evidence, int64_t weight, uint32_t labels) {
    for (uint32_t c = 0; c < labels; c++) score[c] += weight * evidence[c];
}

/* An answer's evidence; `room` is scratch for a known canary. */
static const int32_t *temper_evidence_of(const struct temper *temper, uint32_t question, uint32_t row,
                                         int32_t *room) {
    const struct em *em = temper->em;
    if (temper->known == NULL || temper->known[question] == CANARIES_NONE)
        return em->evidence + (size_t)row * em->answers->labels;
    em_weigh_without(em, TEMPER_RIGHT, TEMPER_WRONG, row, temper->known[question], room);
    return room;
}

/* Sums the members above and below chance separately. */
static void temper_add_answers(const struct temper *temper, uint32_t question, int64_t *above, int64_t *below) {
    const struct answers *answers = temper->em->answers;
    uint32_t others = answers_of(answers, question) - 1;
    int32_t room[HYPOTHESES_MAX];
    for (uint32_t i = answers->begin[question]; i < answers->begin[question + 1]; i++) {
        uint32_t row = answers->row[i];
        uint32_t weight = FIXED_ONE * FIXED_ONE / (FIXED_ONE + (uint32_t)temper->rho * others + temper->copy_mass[i]);
        bool is_below = temper->skill[answers->row_member[row]] < 0;
        temper_add_answer(is_below ? below : above, temper_evidence_of(temper, question, row, room), weight,
                          answers->labels);
    }
}

/* Members below chance can set a label back by at most 3 bits. */
void temper_score(const struct temper *temper, uint32_t question, int64_t *ret_score, int64_t *ret_above) {
    uint32_t labels = temper->em->answers->labels;
    int64_t below[HYPOTHESES_MAX] = {0};
    memcpy(ret_above, temper->prior, labels * sizeof *ret_above);
    temper_add_answers(temper, question, ret_above, below);
    int64_t highest = below[0];
    for (uint32_t c = 1; c < labels; c++) highest = below[c] > highest ? below[c] : highest;
    int64_t lowest = highest - (int64_t)TEMPER_INVERSION_MAX * FIXED_ONE;
    for (uint32_t c = 0; c < labels; c++) {
        ret_score[c] = fixed_shift(ret_above[c] + (below[c] > lowest ? below[c] : lowest));
        ret_above[c] = fixed_shift(ret_above[c]);
    }
}

void temper_belief(struct temper *temper, uint16_t *belief, uint16_t *ret_above) {
    struct em *em = temper->em;
    uint32_t labels = em->answers->labels;
    if (temper->known != NULL) canaries_teach(temper->known, em->answers->questions, labels, belief);
    em_count(em, belief);
    skill_of(em, temper->skill);
    measure_recalls(temper);
    temper->rho = measure_rho(temper, belief);
    em_weigh(em, TEMPER_RIGHT, TEMPER_WRONG);
    em_prior(em, temper->prior);
    for (uint32_t question = 0; question < em->answers->questions;
         question++, belief += labels, ret_above += labels) {
        int64_t score[HYPOTHESES_MAX];
        int64_t above[HYPOTHESES_MAX];
        temper_score(temper, question, score, above);
        fixed_softmax(em->tables, score, labels, belief);
        fixed_softmax(em->tables, above, labels, ret_above);
    }
}
