#include "retired/calibration/sharpness.h"

enum {
    SHARPNESS_COMMON = FIXED_ONE / 16,    /* the least error correlation assumed */
    SHARPNESS_COMMON_MAX = FIXED_ONE / 3, /* the most that is assumed */
    SHARPNESS_BITS_MAX = 8 * FIXED_ONE,   /* the most that one canary can cost */
    SHARPNESS_STEPS = 10,
    SHARPNESS_USUAL = 6, /* index of the factor 1 */
};

static const int32_t sharpness_steps[SHARPNESS_STEPS] = {512,  768,       1024, 1536, 2048,
                                                         3072, FIXED_ONE, 6144, 8192, 12288};

/* The answers were weighed by 1 / (1 + rho * others); they are worth 1 / (2 + common * others). */
void sharpness_apply(const struct temper *temper, int32_t sharpness, uint32_t question, int64_t *score) {
    const struct answers *answers = temper->em->answers;
    if (answers_of(answers, question) == 0) return;
    int64_t others = answers_of(answers, question) - 1;
    int64_t common = fixed_clamp(SHARPNESS_COMMON + 3 * temper->rho, 0, SHARPNESS_COMMON_MAX);
    int64_t factor = (FIXED_ONE + temper->rho * others) * sharpness / (2 * FIXED_ONE + common * others);
    for (uint32_t c = 0; c < answers->labels; c++) score[c] = fixed_shift(score[c] * factor);
}

/* Adds the canary's log-likelihood at each sharpness. */
static void add_canary(const struct temper *temper, const struct calibration_canary *canary, int64_t *bits) {
    uint32_t labels = temper->em->answers->labels;
    int64_t score[HYPOTHESES_MAX];
    int64_t above[HYPOTHESES_MAX];
    if (answers_of(temper->em->answers, canary->question) == 0) return;
    temper_score(temper, canary->question, score, above);
    for (uint32_t i = 0; i < SHARPNESS_STEPS; i++) {
        int64_t sharpened[HYPOTHESES_MAX];
        uint16_t share[HYPOTHESES_MAX];
        for (uint32_t c = 0; c < labels; c++) sharpened[c] = score[c];
        sharpness_apply(temper, sharpness_steps[i], canary->question, sharpened);
        fixed_softmax(temper->em->tables, sharpened, labels, share);
        bits[i] += fixed_clamp(fixed_bits(temper->em->tables, share[canary->label]), -SHARPNESS_BITS_MAX, 0);
    }
}

int64_t sharpness_learn(const struct temper *temper, struct canaries canaries, int32_t *ret_sharpness) {
    int64_t bits[SHARPNESS_STEPS];
    uint32_t best = 0;
    for (int32_t i = 0; i < SHARPNESS_STEPS; i++)
        bits[i] = -(int64_t)FIXED_ONE * (i < SHARPNESS_USUAL ? SHARPNESS_USUAL - i : i - SHARPNESS_USUAL);
    for (uint32_t i = 0; i < canaries.count; i++) add_canary(temper, &canaries.list[i], bits);
    for (uint32_t i = 1; i < SHARPNESS_STEPS; i++)
        if (bits[i] > bits[best]) best = i;
    *ret_sharpness = sharpness_steps[best];
    return bits[best];
}
