#include "conformal/spot_check.h"

#include "base/check.h"
#include "base/num.h"
#include "conformal/conformal.h"
#include "conformal/urn.h"
#include "wire/terms.h"

/* Of the upper limit that goes with a bound on average. */
enum { SPOT_CONFIDENCE_DEFAULT = 95 };

_Static_assert(CREDIMUS_SPOT_MEMBERS_MAX == MEMBERS_MAX, "the report has room for all");

struct spot_rule {
    const struct spot_check *check;
    struct opinion_pool pool;
    struct conformal_calibration calibration;
    uint64_t withheld; /* the classes that are no verdicts */
};

static struct urn spot_urn(uint32_t cases, uint32_t size, uint32_t confidence) {
    return (struct urn){size - size / 2, cases - size, (100 - confidence) / 100.0};
}

/* The odds that hold for this very table, if its verdicts end before the tested mistake at that depth. */
static uint32_t spot_odds_at(struct urn urn, uint32_t depth) {
    const uint32_t wrong = urn_limit(urn, depth);
    return wrong > 0 ? urn.others / wrong : ONE_IN_MAX;
}

uint32_t spot_reach(uint32_t cases, uint32_t size, uint32_t confidence) {
    const struct urn urn = spot_urn(cases, size, confidence);
    return confidence > 0 ? spot_odds_at(urn, 1) : urn.tested + 1;
}

size_t spot_bytes(uint32_t members, uint32_t size) {
    return ((size_t)size + 1) * sizeof(struct conformal_step) + opinion_bytes(members, size / 2);
}

static struct conformal_guess spot_guess(const struct spot_rule *rule, uint32_t row) {
    const struct spot_check *check = rule->check;
    struct crowd_ballot room[MEMBERS_MAX];
    return opinion_guess(&rule->pool, crowd_row(check->votes, check->crowd, row, room), check->witnesses,
                         check->ties[row]);
}

static void spot_calibrate(struct spot_rule *rule, struct conformal_step *steps) {
    const struct spot_check *check = rule->check;
    conformal_begin(steps, rule->pool.classes, &rule->calibration);
    for (uint32_t i = check->size / 2; i < check->size; i++) {
        const struct conformal_guess guess = spot_guess(rule, check->sample[i].row);
        /* A blank could hide any mistake, so it stands for a class other than the answer. */
        const int8_t truth = check->sample[i].truth;
        conformal_add(&rule->calibration, guess, truth >= 0 ? (uint32_t)truth : guess.answer == 0);
    }
    conformal_finish(&rule->calibration, check->terms.is_by_class != 0);
    if (check->terms.confidence == 0) return;
    const struct urn urn = spot_urn(check->cases, check->size, check->terms.confidence);
    for (uint32_t surer = 0, odds = 0, depth = 0; surer <= rule->calibration.mistakes; surer++) {
        if (surer >= depth) {
            odds = spot_odds_at(urn, surer + 1);
            depth = urn_depth(urn, urn.others / odds);
        }
        steps[surer].odds = odds;
    }
}

static void spot_judge(const struct spot_rule *rule, uint8_t *fates, const struct credimus_ballots *verdicts) {
    const struct spot_check *check = rule->check;
    for (uint32_t row = 0; row < check->votes->rows; row++) {
        fates[row] = check->ballots[row] < check->witnesses ? CREDIMUS_SPOT_LEFT_OUT : CREDIMUS_SPOT_UNBACKED;
        verdicts->answers[row] = CREDIMUS_NO_ANSWER;
        verdicts->odds[row] = 0;
    }
    for (const struct opinion_known *known = check->sample; known < check->sample + check->size; known++) {
        fates[known->row] = CREDIMUS_SPOT_CHECKED;
        verdicts->answers[known->row] = known->truth;
    }
    for (uint32_t row = 0; row < check->votes->rows; row++) {
        if (fates[row] != CREDIMUS_SPOT_UNBACKED) continue;
        const struct conformal_guess guess = spot_guess(rule, row);
        if (guess.answer < 0) continue;
        verdicts->odds[row] = conformal_cast(&rule->calibration, guess).odds;
        const bool is_decided = verdicts->odds[row] >= check->terms.one_in;
        fates[row] = is_decided ? CREDIMUS_SPOT_DECIDED : CREDIMUS_SPOT_UNSURE;
        verdicts->answers[row] = (int8_t)(is_decided ? guess.answer : CREDIMUS_NO_ANSWER);
    }
}

/* What a case of the second half would get without its own truth. */
static int8_t spot_test(const struct spot_rule *rule, const struct opinion_known *known) {
    struct conformal_guess guess = spot_guess(rule, known->row);
    guess.gap += 1; /* so that a mistake does not hold itself back */
    if (guess.answer < 0 || rule->withheld >> guess.answer & 1) return CREDIMUS_NO_ANSWER;
    const bool is_decided = conformal_cast(&rule->calibration, guess).odds >= rule->check->terms.one_in;
    return (int8_t)(is_decided ? guess.answer : CREDIMUS_NO_ANSWER);
}

static struct withholding spot_find_doubts(const struct spot_rule *rule, const uint8_t *fates,
                                           const int8_t *answers) {
    const struct spot_check *check = rule->check;
    struct withholding_tally tally = {.cases = check->cases};
    for (uint32_t row = 0; row < check->votes->rows; row++) {
        tally.verdicts += fates[row] == CREDIMUS_SPOT_DECIDED;
        if (answers[row] >= 0) tally.classes[answers[row]].labels++;
    }
    tally.undecided = check->cases - check->size - tally.verdicts;
    for (uint32_t i = 0; i < check->size; i++) {
        const struct opinion_known *known = &check->sample[i];
        if (known->truth < 0) continue;
        tally.answered++;
        tally.classes[known->truth].hits++;
        if (i >= check->size / 2) withholding_test(&tally, (uint32_t)known->truth, spot_test(rule, known));
    }
    return withholding_find(&tally, rule->pool.classes, check->terms.is_by_class != 0);
}

/* No odds decide such a case. */
static void spot_withhold(struct spot_rule *rule, uint8_t *fates, const struct credimus_ballots *verdicts) {
    const struct spot_check *check = rule->check;
    *check->ret_withheld = spot_find_doubts(rule, fates, verdicts->answers);
    rule->withheld = check->ret_withheld->doubted;
    for (uint32_t row = 0; row < check->votes->rows && rule->withheld != 0; row++) {
        if (fates[row] != CREDIMUS_SPOT_DECIDED || !(rule->withheld >> verdicts->answers[row] & 1)) continue;
        fates[row] = CREDIMUS_SPOT_UNSURE;
        verdicts->answers[row] = CREDIMUS_NO_ANSWER;
        verdicts->odds[row] = 1;
        check->ret_withheld->verdicts++;
    }
}

/* The report. */

/* By class, the draw decides how deep each class's verdicts reach, so the risk is shared among all classes and depths. */
static uint64_t spot_limit(const struct spot_rule *rule, uint32_t confidence) {
    const struct credimus_spot_terms *terms = &rule->check->terms;
    struct urn urn = spot_urn(rule->check->cases, rule->check->size, confidence);
    if (terms->confidence > 0) return urn.others / terms->one_in;
    const uint32_t depth = (urn.tested + 1) / terms->one_in;
    if (!terms->is_by_class) return urn_limit(urn, depth);
    uint64_t sum = 0;
    urn.risk /= rule->pool.classes * depth;
    for (uint32_t c = 0; c < rule->pool.classes; c++)
        sum += urn_limit(urn, (rule->calibration.known_of[c] + 1) / terms->one_in);
    return sum;
}

static void spot_report_test(const struct spot_rule *rule, struct credimus_spot_report *report) {
    const struct spot_check *check = rule->check;
    uint32_t tested_of[HYPOTHESES_MAX] = {0};
    report->tested = rule->calibration.known;
    report->mistakes = rule->calibration.mistakes;
    for (uint32_t i = check->size / 2; i < check->size; i++) {
        const int8_t verdict = spot_test(rule, &check->sample[i]);
        if (check->tested != NULL) check->tested[i] = verdict;
        report->tested_decided += verdict >= 0;
        report->tested_wrong += verdict >= 0 && verdict != check->sample[i].truth;
        if (check->sample[i].truth >= 0) tested_of[check->sample[i].truth]++;
    }
    for (uint32_t c = 1; c < rule->pool.classes; c++)
        if (tested_of[c] < tested_of[report->rarest]) report->rarest = c;
    report->rarest_tested = tested_of[report->rarest];
}

static void spot_report_members(const struct spot_rule *rule, struct credimus_spot_member *ret_members) {
    const struct spot_check *check = rule->check;
    struct crowd_ballot room[MEMBERS_MAX];
    for (uint32_t m = 0; m < rule->pool.members; m++)
        ret_members[m] = (struct credimus_spot_member){.weight = (double)rule->pool.weights[m] / OPINION_ONE};
    for (const struct opinion_known *known = check->sample; known < check->sample + check->size; known++) {
        const struct crowd_row row = crowd_row(check->votes, check->crowd, known->row, room);
        for (uint32_t b = 0; b < row.count && known->truth >= 0; b++) {
            ret_members[row.ballots[b].member].votes += row.ballots[b].answer >= 0;
            ret_members[row.ballots[b].member].right += row.ballots[b].answer == known->truth;
        }
    }
}

void spot_decide(const struct spot_check *check, void *memory, uint8_t *ret_fates,
                 const struct credimus_ballots *ret_verdicts, struct credimus_spot_report *ret_report) {
    struct spot_rule rule = {.check = check};
    struct conformal_step *steps = memory;
    opinion_learn(check->votes, check->crowd, check->sample, check->size / 2, steps + check->size + 1, &rule.pool);
    if (check->terms.is_by_class) opinion_balance(&rule.pool, check->sample, check->size / 2);
    spot_calibrate(&rule, steps);
    spot_judge(&rule, ret_fates, ret_verdicts);
    if (check->ret_withheld != NULL) spot_withhold(&rule, ret_fates, ret_verdicts);

    *ret_report = (struct credimus_spot_report){.confidence = check->terms.confidence > 0 ? check->terms.confidence
                                                                                          : SPOT_CONFIDENCE_DEFAULT};
    for (size_t row = 0; row < check->votes->rows; row++) ret_report->rows[ret_fates[row]]++;
    ret_report->wrong_at_most =
        (uint32_t)num_min_u64(spot_limit(&rule, ret_report->confidence), ret_report->rows[CREDIMUS_SPOT_DECIDED]);
    spot_report_test(&rule, ret_report);
    struct credimus_spot_member *members = check->ret_members != NULL ? check->ret_members : ret_report->members;
    CHECK(check->ret_members != NULL || rule.pool.members <= MEMBERS_MAX);
    spot_report_members(&rule, members);
    memmove(ret_report->members, members, num_min_size(rule.pool.members, MEMBERS_MAX) * sizeof *members);
}
