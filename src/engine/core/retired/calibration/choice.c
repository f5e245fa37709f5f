#include "retired/calibration/choice.h"

#include <string.h>

enum {
    CHOICE_HEADS_MAX = FIXED_ONE / 2, /* Q12: the mean head is clamped to 1/2, one threshold */
    CHOICE_BITS = 8,                  /* canary bits per threshold */
    CHOICE_HIT = 4 * FIXED_ONE,       /* counted: what one right canary is worth, in bits */
    CHOICE_BITS_MAX = 4 * FIXED_ONE,  /* weighed: the most that one canary can cost */
};

/* ---- Leaks ---- */

/* One side's most common label, the first on a tie; `labels` if it is silent. */
static uint32_t side_says(const uint32_t *votes, uint32_t labels) {
    uint32_t most = 0;
    for (uint32_t c = 1; c < labels; c++)
        if (votes[c] > votes[most]) most = c;
    return votes[most] > 0 ? most : labels;
}

/* Both sides answered, and whether they agree. */
struct meeting {
    bool met;
    bool agreed;
};

static struct meeting meet_sides(const struct answers *answers, const bool *low, uint32_t question) {
    uint32_t votes[2][HYPOTHESES_MAX] = {{0}};
    for (uint32_t i = answers->begin[question]; i < answers->begin[question + 1]; i++) {
        uint32_t row = answers->row[i];
        votes[low[answers->row_member[row]]][answers->row_label[row]]++;
    }
    uint32_t others = side_says(votes[0], answers->labels);
    uint32_t lows = side_says(votes[1], answers->labels);
    bool met = others < answers->labels && lows < answers->labels;
    return (struct meeting){met, met && others == lows};
}

/* Two proportions: x is their difference times both sample sizes, and a / b the one elsewhere with a pseudo-count of
 * each kind. Counts are at most 2^19, so 4 x^2 is below 2^82. */
static uint32_t choice_deviations(int64_t agreed, int64_t met, int64_t agreed_elsewhere, int64_t met_elsewhere) {
    int64_t a = agreed_elsewhere + 1;
    int64_t b = met_elsewhere + 2;
    int64_t x = agreed * b - met * a;
    int128 variance = 4 * (int128)met * a * (b - a) + (int128)b * b;
    if (x <= 0) return 0;
    if (4 * (int128)x * x > 9 * variance) return 3;
    return (int128)x * x > variance ? 2 : 0;
}

uint32_t choice_leak(const struct answers *answers, const bool *low, struct canaries canaries) {
    int64_t met[2] = {0};
    int64_t agreed[2] = {0};
    uint32_t next = 0;
    for (uint32_t question = 0; question < answers->questions; question++) {
        bool is_canary = next < canaries.count && canaries.list[next].question == question;
        struct meeting meeting = meet_sides(answers, low, question);
        met[is_canary] += meeting.met;
        agreed[is_canary] += meeting.agreed;
        next += is_canary;
    }
    return choice_deviations(agreed[1], met[1], agreed[0], met[0]);
}

/* ---- The winner ---- */

static const uint16_t *choice_shares_of(const uint16_t *belief, uint32_t labels, uint32_t question) {
    return belief + (size_t)question * labels;
}

/* Sums the log-probabilities of the true labels, limiting what one canary can cost. */
static int64_t choice_weighted_score(const struct fixed_tables *tables, const uint16_t *above, uint32_t labels,
                                     struct canaries canaries) {
    int64_t bits = 0;
    for (uint32_t i = 0; i < canaries.count; i++) {
        const uint16_t *share = choice_shares_of(above, labels, canaries.list[i].question);
        int32_t cost = fixed_bits(tables, share[canaries.list[i].label]);
        bits += cost > -CHOICE_BITS_MAX ? cost : -CHOICE_BITS_MAX;
    }
    return bits;
}

static int64_t choice_counted_score(const uint16_t *above, uint32_t labels, struct canaries canaries) {
    int64_t hits = 0;
    for (uint32_t i = 0; i < canaries.count; i++) {
        const uint16_t *share = choice_shares_of(above, labels, canaries.list[i].question);
        hits += fixed_first_largest(share, labels) == canaries.list[i].label;
    }
    return hits * CHOICE_HIT;
}

int64_t choice_canary_bits(const struct fixed_tables *tables, enum calibration_rule rule, const uint16_t *above,
                           uint32_t labels, struct canaries canaries) {
    if (rule == CALIBRATION_COUNTED) return choice_counted_score(above, labels, canaries);
    return choice_weighted_score(tables, above, labels, canaries);
}

int64_t choice_score(int32_t heads, int64_t canary_bits) {
    int64_t head = fixed_clamp(heads, -CHOICE_HEADS_MAX, CHOICE_HEADS_MAX) * FIXED_ONE / CHOICE_HEADS_MAX;
    return head + fixed_divide(canary_bits, CHOICE_BITS);
}

uint32_t choice_winner(struct calibration_candidate *candidates, uint32_t count) {
    int64_t largest = 0;
    uint32_t winner = count;
    for (uint32_t i = 0; i < count; i++) largest = candidates[i].mass > largest ? candidates[i].mass : largest;
    for (uint32_t i = 0; i < count; i++) {
        candidates[i].kept = 2 * candidates[i].mass >= largest;
        if (!candidates[i].kept) continue;
        if (winner == count || candidates[i].score > candidates[winner].score) winner = i;
    }
    return winner;
}

static bool is_rival(const struct calibration_candidate *candidates, uint32_t winner, uint32_t i) {
    return candidates[i].kept && candidates[winner].score - candidates[i].score < FIXED_ONE;
}

uint32_t choice_rivals(const struct calibration_candidate *candidates, uint32_t count, uint32_t winner,
                       uint32_t *ret_rivals) {
    uint32_t rivals = 0;
    for (uint32_t i = 0; i < count; i++) {
        if (i == winner || !is_rival(candidates, winner, i)) continue;
        uint32_t place = rivals++;
        for (; place > 0 && candidates[ret_rivals[place - 1]].score < candidates[i].score; place--)
            ret_rivals[place] = ret_rivals[place - 1];
        ret_rivals[place] = i;
    }
    return rivals;
}

int64_t choice_margin(const struct calibration_candidate *candidates, uint32_t count, uint32_t winner) {
    int64_t margin = INT64_MAX;
    for (uint32_t i = 0; i < count; i++) {
        if (!candidates[i].kept || candidates[i].differs == 0) continue;
        int64_t ahead = candidates[winner].score - candidates[i].score;
        if (ahead < margin) margin = ahead;
    }
    return margin;
}

/* ---- What is decided ---- */

bool choice_overconfident(const uint16_t *above, uint32_t labels, struct canaries canaries) {
    int64_t gap = 0;
    int64_t variance = 0;
    for (uint32_t i = 0; i < canaries.count; i++) {
        const uint16_t *share = choice_shares_of(above, labels, canaries.list[i].question);
        uint32_t first = fixed_first_largest(share, labels);
        int64_t sure = share[first];
        gap += sure - (first == canaries.list[i].label ? FIXED_ONE : 0);
        variance += sure * (FIXED_ONE - sure);
    }
    return gap > 0 && gap * gap > 9 * FIXED_ONE * (variance / FIXED_ONE + FIXED_ONE / 4);
}

static bool has_large_majority(const struct answers *answers, uint32_t question) {
    uint32_t votes[HYPOTHESES_MAX] = {0};
    uint32_t most = 0;
    for (uint32_t i = answers->begin[question]; i < answers->begin[question + 1]; i++) {
        uint32_t count = ++votes[answers->row_label[answers->row[i]]];
        if (count > most) most = count;
    }
    return 4 * most >= 3 * answers_of(answers, question);
}

void choice_clear(const struct answers *answers, bool alarm, uint8_t *ret_clear) {
    for (uint32_t question = 0; question < answers->questions; question++)
        ret_clear[question] = answers_of(answers, question) > 0 && (!alarm || has_large_majority(answers, question));
}

static uint32_t compare_labels(uint32_t questions, const uint8_t *label, const uint8_t *winners, bool disputes,
                               uint8_t *decided) {
    uint32_t differs = 0;
    for (uint32_t question = 0; question < questions; question++) {
        if (label[question] == winners[question]) continue;
        differs++;
        if (disputes) decided[question] = 0;
    }
    return differs;
}

uint32_t choice_decide(uint32_t questions, uint8_t *const *label, struct calibration_candidate *candidates,
                       uint32_t count, uint32_t winner, uint8_t *decided) {
    uint32_t left = 0;
    for (uint32_t i = 0; i < count; i++)
        candidates[i].differs =
            compare_labels(questions, label[i], label[winner], is_rival(candidates, winner, i), decided);
    for (uint32_t question = 0; question < questions; question++) left += decided[question];
    return left;
}
