#include "retired/calibration/report.h"

#include "retired/calibration/sharpness.h"

enum {
    REPORT_SURE = 3891,     /* Q12: 0.95, the probability needed to decide */
    REPORT_DOUBT_SHIFT = 7, /* mixes in a uniform distribution with weight 1/128 */
};

/* Gives equal probability to the labels of the winner and the best dissenting rival. */
static void share_with_rival(const struct posterior_report *report, uint32_t question, uint16_t *share) {
    uint32_t label = report->label[question];
    for (uint32_t i = 0; i < report->rivals; i++) {
        uint32_t other = report->rival[i][question];
        if (other == label) continue;
        uint32_t both = (uint32_t)share[label] + share[other];
        share[other] = (uint16_t)(both / 2);
        share[label] = (uint16_t)(both - both / 2);
        return;
    }
}

/* The rounding remainder goes to the first labels. */
static void report_doubt(uint16_t *share, uint32_t labels) {
    uint32_t given = 0;
    for (uint32_t c = 0; c < labels; c++) given += share[c] >> REPORT_DOUBT_SHIFT;
    for (uint32_t c = 0; c < labels; c++)
        share[c] = (uint16_t)(share[c] - (share[c] >> REPORT_DOUBT_SHIFT) + given / labels + (c < given % labels));
}

void report_write(const struct posterior_report *report, const struct temper *temper, uint16_t *ret_belief,
                  uint8_t *ret_clear) {
    const struct answers *answers = temper->em->answers;
    uint32_t labels = answers->labels;
    for (uint32_t question = 0; question < answers->questions; question++, ret_belief += labels) {
        int64_t score[HYPOTHESES_MAX];
        int64_t above[HYPOTHESES_MAX];
        temper_score(temper, question, score, above);
        sharpness_apply(temper, report->sharpness, question, score);
        fixed_softmax(temper->em->tables, score, labels, ret_belief);
        share_with_rival(report, question, ret_belief);
        report_doubt(ret_belief, labels);
        uint16_t most = ret_belief[fixed_first_largest(ret_belief, labels)];
        ret_clear[question] = answers_of(answers, question) > 0 && most >= REPORT_SURE;
    }
}
