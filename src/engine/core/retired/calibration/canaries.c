#include "retired/calibration/canaries.h"

#include <string.h>

void canaries_mark(struct canaries canaries, uint32_t questions, uint8_t *ret_known) {
    memset(ret_known, CANARIES_NONE, questions);
    for (uint32_t i = 0; i < canaries.count; i++) ret_known[canaries.list[i].question] = canaries.list[i].label;
}

void canaries_teach(const uint8_t *known, uint32_t questions, uint32_t labels, uint16_t *belief) {
    for (uint32_t question = 0; question < questions; question++, belief += labels) {
        if (known[question] == CANARIES_NONE) continue;
        memset(belief, 0, labels * sizeof *belief);
        belief[known[question]] = FIXED_ONE;
    }
}

/* A member's answers to canaries. */
struct record {
    uint32_t right;
    uint32_t all;
};

static void read_records(const struct answers *answers, const uint8_t *known, struct record *ret_records) {
    for (uint32_t question = 0; question < answers->questions; question++) {
        if (known[question] == CANARIES_NONE) continue;
        for (uint32_t i = answers->begin[question]; i < answers->begin[question + 1]; i++) {
            struct record *record = &ret_records[answers->row_member[answers->row[i]]];
            record->right += answers->row_label[answers->row[i]] == known[question];
            record->all++;
        }
    }
}

/* In tenths, so that 1.4 and 0.6 are whole numbers; a wrong answer may be any of the other labels. */
static int32_t log_odds(const struct fixed_tables *tables, struct record record, uint32_t labels) {
    return fixed_log2(tables, (uint64_t)(10 * record.right + 14) * (labels - 1)) -
           fixed_log2(tables, 10 * (record.all - record.right) + 6);
}

static struct record canaries_record_without(struct record record, bool was_right) {
    return (struct record){record.right - was_right, record.all - 1};
}

void canaries_vote(const struct answers *answers, const struct fixed_tables *tables, const uint8_t *known,
                   uint16_t *ret_belief) {
    struct record records[MEMBERS_MAX] = {0};
    uint32_t labels = answers->labels;
    read_records(answers, known, records);
    for (uint32_t question = 0; question < answers->questions; question++, ret_belief += labels) {
        int64_t score[HYPOTHESES_MAX] = {0};
        for (uint32_t i = answers->begin[question]; i < answers->begin[question + 1]; i++) {
            uint32_t said = answers->row_label[answers->row[i]];
            struct record record = records[answers->row_member[answers->row[i]]];
            if (known[question] != CANARIES_NONE) record = canaries_record_without(record, said == known[question]);
            score[said] += log_odds(tables, record, labels);
        }
        fixed_softmax(tables, score, labels, ret_belief);
    }
}
